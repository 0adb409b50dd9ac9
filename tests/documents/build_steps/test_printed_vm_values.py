"""Values and commands in the later build steps that must be exact, or visibly still open."""

from dataclasses import replace

from planner.engine.documents.build_steps.workload.vm_data import data_for_test_vm, vm_groups
from planner.engine.documents.chapters.configuration.vms import vms
from planner.engine.documents.content.blocks import Table
from planner.engine.schema import RecoveryGroup, Vm, VmDisk, VmNic
from tests.documents.build_steps.plans import by_key, read
from tests.documents.corpus import plan_named

VM = Vm(name="APP", vcpus=2, memory_gib=4, generation=2, nics=(VmNic(name="NIC 1"),))


def with_vms(*machines, vlan=10, **changes):
    plan = read("iscsi-6node-2022")
    networks = tuple(replace(n, vlan=vlan) if "vm" in n.purposes else n for n in plan.networks)
    return replace(plan, vms=machines, networks=networks, **changes)


def rows(plan, caption):
    (table,) = (each for each in vms(plan) if isinstance(each, Table) and each.caption == caption)
    return [[cell.text.replace("\u202f", " ") for cell in row] for row in table.rows]


def commands(plan, key):
    return "\n".join(by_key(plan)[key].commands)


def test_vlan_that_is_not_set_stays_open_where_vm_traffic_is_tagged():
    plan = with_vms(VM)

    assert rows(plan, "VM network adapters")[0][-1].lower() == "to be confirmed"
    assert "-VlanId <VlanId>" in commands(plan, "create-vms")
    assert vm_groups(plan)[0]["Nics"][0]["VlanId"] is None


def test_vlan_that_is_not_set_is_untagged_where_all_vm_traffic_is():
    plan = with_vms(VM, vlan=0)

    assert rows(plan, "VM network adapters")[0][-1].lower() == "untagged"
    assert "VlanId" not in commands(plan, "create-vms")


def test_test_vm_uses_the_vlan_of_a_defined_network():
    assert data_for_test_vm(with_vms(VM))["Nics"][0]["VlanId"] == 10


def test_fractional_memory_is_printed_exactly():
    plan = with_vms(replace(VM, memory_gib=16.875))

    assert "17,280 MiB" in rows(plan, "VM sizes")[0]
    assert "-MemoryStartupBytes 17280MB" in commands(plan, "create-vms")


def test_chapter_names_the_vms_on_each_volume():
    first, second, *_ = (e.name for e in with_vms().storage.volumes if e.purpose == "csv")
    disks = (VmDisk(name="System", size_gib=40, volume=first),)
    plan = with_vms(replace(VM, count=3, disks=disks, more_volumes=(second,)))

    assert rows(plan, "Distribution across volumes") == [
        ["APP-1 and APP-3", "2", first],
        ["APP-2", "1", second],
    ]


def test_initial_replication_time_covers_all_groups_that_share_a_link():
    disks = (VmDisk(name="System", size_gib=4000, kind="fixed"),)
    machines = [replace(VM, name=name, disks=disks) for name in "AB"]
    groups = tuple(
        RecoveryGroup(name=name, vms=(name,), method="hyper_v_replica", line_mbps=1000)
        for name in "AB"
    )

    one, both = (
        int(by_key(with_vms(*machines, recovery=each))["replicate-vms"].how.split()[-2])
        for each in (groups[:1], groups)
    )

    assert abs(both - 2 * one) <= 1 < one


def test_updating_role_is_added_with_a_schedule_and_only_resumed_after_an_upgrade():
    plan = with_vms(VM)
    plan = replace(plan, operations=replace(plan.operations, updating="cluster_aware"))

    assert "-DaysOfWeek <day>" in commands(plan, "set-up-cau")
    assert "Add-CauClusterRole" not in commands(plan_named("design:upgrading_2019"), "set-up-cau")


def test_cluster_without_live_migration_sets_no_live_migration_options():
    plan = with_vms(VM)
    plan = replace(plan, directory=replace(plan.directory, mode="workgroup"))
    step = by_key(plan)["configure-vm-settings"]

    assert "migration" not in " ".join((step.title, step.how, *step.commands)).lower()


def test_shares_admit_the_hyper_v_administrators_and_the_cluster():
    plan = with_vms(VM)
    plan = replace(plan, storage=replace(plan.storage, type="smb"))

    assert "<Hyper-V administrators group>" in commands(plan, "create-shares")
    assert f"{plan.cluster.name}$" in commands(plan, "grant-cluster-access")
