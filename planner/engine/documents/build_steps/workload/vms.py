"""Build steps for the planned VMs, or a test VM where they do not exist yet."""

from collections.abc import Iterator
from dataclasses import replace

from planner.engine.analysis.placement.live_migration import can_live_migrate
from planner.engine.core.plan import Plan, at_least
from planner.engine.core.text.formatting import and_list, join_names, pluralize
from planner.engine.core.workload.backup import without_backup_vm
from planner.engine.core.workload.host_devices import uses_gpu_partition, vms_with_gpu
from planner.engine.core.workload.vm_origins import new_rows, new_vm_count
from planner.engine.core.workload.vms import clustered_vms
from planner.engine.documents.acceptance.conditions import declines_backup
from planner.engine.documents.build_steps.added_steps import CREATE_NEW_VMS
from planner.engine.documents.build_steps.command_line import OMIT, command, literal, placeholder
from planner.engine.documents.build_steps.data_values import Entry, entries, texts
from planner.engine.documents.build_steps.model import Step, once, run
from planner.engine.documents.build_steps.name_lists import vm_list
from planner.engine.documents.build_steps.nodes.hyper_v_settings import GPU_POOL
from planner.engine.documents.build_steps.plan_terms import (
    cluster_manager,
    hyper_v_manager,
    is_2008r2,
)
from planner.engine.documents.build_steps.psd1 import is_usable
from planner.engine.documents.build_steps.repetition import Variable, per_item
from planner.engine.documents.build_steps.workload.vm_commands import (
    create_commands,
    device_settings,
    eject_commands,
    role_commands,
    special_settings,
)
from planner.engine.documents.build_steps.workload.vm_data import (
    TEST_VM,
    data_for_test_vm,
    placement_data,
    vm_groups,
    vm_names,
)
from planner.engine.documents.content.steps import Instruction


def virtual_machines(plan: Plan) -> Iterator[Step]:
    """Yield the steps that create the VMs and set their anti-affinity and start order."""
    plan = without_backup_vm(plan)
    if plan.vms:
        if is_2008r2(plan):
            yield from _create_by_hand(plan)
        else:
            yield _create_with_cmdlets(plan)
        yield from assign_gpus(plan)
        yield from place_vms(plan)
    if clustered_vms(plan) and not is_2008r2(plan):
        yield once(
            "Eject the installation media",
            key="eject-media",
            script="Eject-media.ps1",
            automatic=True,
            before_script="Finish installing the guest operating systems.",
            commands=(
                "Get-VM -ComputerName (Get-ClusterNode).Name | Get-VMDvdDrive | Set-VMDvdDrive "
                "-Path $null",
            ),
            expected="Every DVD drive is empty.",
        )


def create_new_vms(plan: Plan) -> Iterator[Step]:
    """Yield the step for the VMs that join no wave. It has no script, which would create all."""
    plan = without_backup_vm(plan)
    count = new_vm_count(plan)
    if not count:
        return
    new = replace(plan, vms=new_rows(plan))
    how: list[Instruction] = []
    if not new.vms:
        how.append(f"Create the {pluralize(count, 'additional VM')}.")
    elif is_2008r2(plan):
        how.append(f"Create {vm_list([vm.name for vm in new.vms])} in {cluster_manager(plan)}.")
    else:
        how += _creation(new)
    sized = new if new.vms else plan
    how.append(_install_guests(sized))
    if new.vms and not is_2008r2(plan):
        how.append(run(*eject_commands(vm_groups(new)), lead="Eject the installation media."))
    else:
        how.append("Eject their ISO files.")
    for gpu_step in assign_gpus(new):
        how += gpu_step.body
    step = once(
        "Create the new VMs",
        key=CREATE_NEW_VMS,
        how=(*how, _back_up(plan)),
        expected=_expected_state(sized),
    )
    yield replace(step, sold_as="new_vms")


def _live_migration_networks(plan: Plan) -> Step:
    """Return the step for Windows Server 2008 R2, which shows this setting only for a VM."""
    names = plan.live_migration.networks
    return once(
        "Select the live migration networks",
        key="select-live-migration-networks",
        how=(
            f"In {cluster_manager(plan)}, open the properties of any VM resource.",
            "On the “Network for live migration” tab, select only "
            f"{and_list(names)}{', in that order' if len(names) > 1 else ''}.",
        ),
        expected="The tab shows the same selection for every clustered VM.",
    )


def create_test_vm(plan: Plan) -> Iterator[Step]:
    vm = data_for_test_vm(plan)
    folder = vm["Folder"] or "a folder on cluster storage"
    by_hand = (
        f"In {hyper_v_manager(plan)}, create a small VM named {TEST_VM} in {folder}, and connect "
        "it to a VM network."
    )
    create = () if is_2008r2(plan) else create_commands(plan, [vm])
    # Both sets of commands start by setting $name, which is needed only once.
    commands = dict.fromkeys((*create, *role_commands(plan, [vm])))
    yield once(
        "Create a test VM",
        key="create-test-vm",
        how=(
            by_hand if is_2008r2(plan) else "",
            run(*commands, lead="Create the clustered VM."),
            "Start it, install Windows and eject the ISO file.",
            "Give it an unused IP address, and allow pings through its firewall.",
        ),
        expected="It responds to a client's ping.",
    )
    if is_2008r2(plan) and plan.live_migration.networks:
        yield _live_migration_networks(plan)


def _create_by_hand(plan: Plan) -> Iterator[Step]:
    create = (
        f"In {hyper_v_manager(plan)}, create the VMs with the values in “Virtual machines”. "
        "Select “Store the virtual machine in a different location” to put each VM "
        "on its planned volume."
    )
    if any(disk.kind == "fixed" for vm in plan.vms for disk in vm.disks):
        create += " Create the fixed-size disks first, because the wizard creates dynamic ones."
    yield once(
        "Create the VMs",
        key="create-vms",
        how=(create, *special_settings(plan)),
        expected="Hyper-V Manager lists every VM, and its files are on the planned volume.",
    )
    if any(vm.highly_available for vm in plan.vms):
        yield once(
            "Make the VMs highly available",
            key="make-vms-available",
            script="Make-VMs-highly-available.ps1",
            how=(
                "On the node where you created the VMs, add a clustered role for each one.",
                run(*role_commands(plan, vm_groups(plan))),
                _install_guests(plan),
                "Eject all ISO files.",
                _back_up(plan),
            ),
            expected=_expected_state(plan),
        )


def _creation(plan: Plan) -> list[Instruction]:
    groups = vm_groups(plan)
    commands = (*create_commands(plan, groups), *role_commands(plan, groups))
    how: list[Instruction] = [run(*commands, lead="Create the VMs.")]
    unusable = [name for vm in plan.vms for name in vm_names(vm) if not is_usable(name)]
    if unusable:
        how.append(f"Create {vm_list(unusable)} manually, because PowerShell misreads such names.")
    return [*how, *device_settings(plan)]


def _create_with_cmdlets(plan: Plan) -> Step:
    how = _creation(plan)
    how.append(_install_guests(plan))
    if any(vm.has_virtual_hba for vm in clustered_vms(plan)) and can_live_migrate(plan):
        how.append(
            "Live migrate a VM with virtual Fibre Channel, and confirm that its LUNs stay "
            "connected."
        )
    how.append(_back_up(plan))
    return once(
        "Create the VMs",
        key="create-vms",
        script="Create-VMs.ps1",
        how=how,
        expected=_expected_state(plan),
    )


def _install_guests(plan: Plan) -> str:
    start = "Start the VMs"
    if len(plan.nodes) > 1 and any(vm.highly_available for vm in plan.vms):
        start = "Spread the VMs across the nodes, start them"
    text = f"{start} and install the guest operating systems."
    if not at_least(plan.oldest_version, "2016"):
        text += " Install or update Integration Services in each guest."
    return text


def _back_up(plan: Plan) -> str:
    return "" if declines_backup(plan) else "Have the VMs backed up."


def _expected_state(plan: Plan) -> str:
    if all(vm.highly_available for vm in plan.vms):
        return "Every VM runs as a clustered role."
    if any(vm.highly_available for vm in plan.vms):
        return "Every highly available VM runs as a clustered role."
    return "Every VM is running on its host."


def place_vms(plan: Plan) -> Iterator[Step]:
    """Yield the steps that set anti-affinity and startup order, once all VMs are on the cluster."""
    yield from _placement(plan)
    dependent_vms = [vm.name for vm in plan.vms if vm.depends_on and vm.highly_available]
    if dependent_vms and not at_least(plan.oldest_version, "2016"):
        yield once(
            "Set startup delays",
            key="set-start-delays",
            how=(
                "This Windows Server version has no startup dependencies between VMs. Set a "
                f"startup delay for {join_names(dependent_vms, 8)} instead."
            ),
            expected="The startup delay appears in each dependent VM's settings.",
        )


def _placement(plan: Plan) -> Iterator[Step]:
    settings = placement_data(plan)
    anti_affinity_groups = entries(settings["KeepApart"])
    group_sets = entries(settings["StartOrder"])
    has_start_order = any(group_set["After"] for group_set in group_sets)
    if not anti_affinity_groups and not has_start_order:
        return
    subjects = ["anti-affinity"] if anti_affinity_groups else []
    commands = list(per_item("KeepApart", anti_affinity_groups, _anti_affinity_commands))
    if plan.cluster.properties.enforced_anti_affinity and not is_2008r2(plan):
        commands.append("(Get-Cluster).ClusterEnforcedAntiAffinity = 1")
    if has_start_order:
        subjects.append("startup order")
        commands += _start_order_commands(group_sets)
    how: list[Instruction] = [run(*commands)]
    if anti_affinity_groups:
        how.append("Move the VMs of each anti-affinity group to different nodes.")
        verify = "Get-ClusterGroup"
        expected = "shows each group's VMs spread across the nodes."
    else:
        verify = "Get-ClusterGroupSet"
        expected = "lists the providers of each dependent set."
    yield once(
        f"Configure {and_list(subjects)}",
        key="set-vm-placement",
        script="Set-VM-placement.ps1",
        automatic=not anti_affinity_groups,
        how=how,
        verify=verify,
        expected=expected,
    )


def _start_order_commands(group_sets: list[Entry]) -> Iterator[str]:
    for group_set in group_sets:
        yield command("New-ClusterGroupSet", Name=group_set["Name"], Group=group_set["Members"])
    for group_set in group_sets:
        for provider in texts(group_set["After"]):
            yield command(
                "Add-ClusterGroupSetDependency", Name=group_set["Name"], Provider=provider
            )


def _anti_affinity_commands(group: Entry, var: Variable) -> Iterator[str]:
    """Yield the commands that assign a class name, which lets VMs share a node if they must."""
    name = var("group", group["Name"])
    yield "$classes = New-Object -TypeName Collections.Specialized.StringCollection"
    yield f"$classes.Add({literal(name, 'group')})"
    names = literal(var("names", group["Members"]), "VM")
    assign = "(Get-ClusterGroup -Name $_).AntiAffinityClassNames = $classes"
    yield f"{names} | ForEach-Object {{ {assign} }}"


def assign_gpus(plan: Plan) -> Iterator[Step]:
    cluster_manages_gpus = at_least(plan.oldest_version, "2025")
    partition_vms = []
    if cluster_manages_gpus:
        partition_vms = [vm.name for vm in vms_with_gpu(plan) if uses_gpu_partition(vm)]
    whole_gpu_vms = []
    if at_least(plan.oldest_version, "2016"):
        whole_gpu_vms = [vm.name for vm in vms_with_gpu(plan) if not uses_gpu_partition(vm)]
    if not partition_vms and not whole_gpu_vms:
        return
    name = placeholder("VM name")
    how = [f"Shut down {and_list([*partition_vms, *whole_gpu_vms])}."]
    commands = []
    if partition_vms:
        how.append(f"Add a GPU partition to {and_list(partition_vms)}.")
        commands.append(command("Add-VMGpuPartitionAdapter", VMName=name))
    if whole_gpu_vms:
        how.append(f"Assign a whole GPU to {and_list(whole_gpu_vms)}.")
        space = placeholder("size from the GPU vendor")
        commands += [
            command("Set-VM", Name=name, HighMemoryMappedIoSpace=space),
            command(
                "Add-VMAssignableDevice",
                VMName=name,
                ResourcePoolName=GPU_POOL if cluster_manages_gpus else OMIT,
                LocationPath=OMIT if cluster_manages_gpus else placeholder("location path"),
            ),
        ]
    yield once(
        "Add GPUs to VMs" if whole_gpu_vms else "Add GPU partitions to VMs",
        key="assign-gpus",
        how=(*how, run(*commands), "Install the GPU vendor's driver in each guest OS."),
        expected="Each guest OS detects its GPU.",
    )
