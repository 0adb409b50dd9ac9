from dataclasses import replace

from planner.engine.documents.build_steps import steps
from tests.documents.build_steps.plans import read


def step(plan, title):
    found = [s for phase in steps(plan) for s in phase.steps if s.title == title]
    return found[0] if found else None


def with_first_vm(**values):
    plan = read("iscsi-2node-2025")
    return replace(plan, vms=(replace(plan.vms[0], name="VM1", count=1, **values),))


def test_backup_step_adds_instructions_for_sharepoint_vms():
    plain = step(with_first_vm(roles=()), "Set up backup and monitoring")
    farm = step(with_first_vm(roles=("sharepoint",)), "Set up backup and monitoring")

    assert farm.how == (
        f"{plain.how} For VM1, shut down all servers in the farm before backing up their VMs, or "
        "take an in-guest farm backup once the VMs exist."
    )


def test_migration_step_includes_settings_for_exchange_vms():
    plan = with_first_vm(guest_os="Windows Server 2022 with Exchange Server 2019", roles=())

    how = step(replace(plan, scenario="vmware_migration"), "Configure the migrated VMs").how

    assert "Disable checkpoints for VM1." in how
    assert "stop action and the cluster's offline action to “Shut down” for VM1." in how


def test_gpu_steps_partition_every_node_and_assign_gpus_to_vms():
    plan = with_first_vm(local_device="GPU partition, NVIDIA L4")
    plan = replace(plan, nodes=tuple(replace(node, gpu_partitions=4) for node in plan.nodes))

    prepared = step(plan, "Partition the GPUs")

    assert prepared.nodes == tuple(node.name for node in plan.nodes)
    assert prepared.commands[0].endswith("-PartitionCount 4")
    assert "VM1" in step(plan, "Add GPU partitions to VMs").how
    assert step(plan, "Create the GPU pool") is None


def test_plan_without_gpus_has_no_gpu_steps():
    titles = [s.title for phase in steps(with_first_vm()) for s in phase.steps]

    assert [title for title in titles if "GPU" in title] == []
