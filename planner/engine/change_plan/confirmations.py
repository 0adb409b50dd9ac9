"""Lists what to check on site before the work starts. ``guesses/`` has what to ask the client."""

from collections.abc import Iterator, Sequence

from planner.engine.analysis.connections.cable_counts import cable_kinds
from planner.engine.analysis.connections.port_overlap import port_overlap
from planner.engine.analysis.placement.live_migration import can_live_migrate
from planner.engine.analysis.placement.model import vm_instances
from planner.engine.analysis.unnamed_vms import describe_vms
from planner.engine.change_plan.effects.array_claims import drains_for_claim
from planner.engine.change_plan.effects.unset_values import (
    cabling_assumptions,
    drain_assumptions,
    size_assumptions,
)
from planner.engine.change_plan.effects.vm_versions import (
    drops_old_versions,
    knows_all_versions,
    outdated_vms,
)
from planner.engine.change_plan.model import (
    Confirmation,
    Task,
    moves_to_new_processors,
    task_numbers,
)
from planner.engine.change_plan.new_cluster.copying import fastest_link
from planner.engine.change_plan.operations.config_store import config_store_confirmations
from planner.engine.change_plan.operations.lun_replacement import replacement_lun
from planner.engine.change_plan.operations.routines import Routine
from planner.engine.change_plan.operations.slots import occupants
from planner.engine.change_plan.upgrade_summary import is_in_place
from planner.engine.change_plan.work import (
    AddDrives,
    AddNode,
    MoveStorage,
    Reconnect,
    UpdateVmVersions,
    UpgradeWindows,
    Validate,
    VisitNode,
)
from planner.engine.core.editing.assumptions import assumed_fields, is_assumed
from planner.engine.core.grouping import by_key
from planner.engine.core.hardware.known_hardware.nodes import unlisted_processor_note
from planner.engine.core.hardware.rooms import rooms_of
from planner.engine.core.paths import parts_at
from planner.engine.core.plan import Plan, at_least
from planner.engine.core.text.formatting import and_list, gbps, gib, join_names, pluralize
from planner.engine.core.text.labels import version_name
from planner.engine.core.workload.vms import MIN_VM_VERSION, has_shared_disk
from planner.engine.schema.fields import Version

ALL_VMS = "Get-VM -ComputerName (Get-ClusterNode).Name"


def confirmations(today: Plan, target: Plan, tasks: Sequence[Task]) -> tuple[Confirmation, ...]:
    found = list(_single_paths(tasks))
    if any(task.drain or drains_for_claim(task.before, task.work) for task in tasks):
        is_quick_only = len(today.nodes) > 1 and not can_live_migrate(today)
        found += [
            *(_quick_migration(target) if is_quick_only else _live_migration(tasks)),
            *_drains(today),
            *drain_assumptions(today),
        ]
    found += [
        *cabling_assumptions(today, target, tasks),
        *size_assumptions(tasks),
        *_hardware(today, tasks),
        *array_speeds(today, target),
        *_vm_vlans(today, tasks),
        *vendor_support(today, tasks),
        *_in_place_upgrade(tasks),
        *_core_scheduler(today, target),
        *routine_assumptions(tasks),
        *_vm_features(today, tasks),
        *_lun_space(tasks),
        *config_store_confirmations(today, tasks),
        *_surroundings(today, target, tasks),
    ]
    return tuple(found)


def free_ports(change: Plan) -> Iterator[Confirmation]:
    overlaps = by_key((port_overlap(change, switch), switch.name) for switch in change.switches)
    for overlap, names in overlaps.items():
        if overlap:
            ports = pluralize(overlap.added, "free port")
            if overlap.added_gbps:
                ports += f" at {and_list(map(gbps, overlap.added_gbps))}"
            verb = "has" if len(names) == 1 else "each have"
            yield Confirmation(
                f"free-ports:{names[0]}",
                f"{and_list(names)} {verb} {ports} in addition to the {overlap.in_use} that the "
                "cluster uses today.",
                "Ask the network team.",
            )


def free_fibers(change: Plan, tasks: Sequence[Task]) -> Iterator[Confirmation]:
    """Ask for the cables that the work adds between the rooms, even if only for a while."""
    if not rooms_of(change):
        return
    states = [task.after for task in tasks if task.after.switches != task.before.switches]
    peak = max(map(_cables_between_sites, states), default=0)
    added = peak - _cables_between_sites(tasks[0].before)
    if added > 0:
        yield Confirmation(
            "free-fibers",
            f"The routes between the rooms have {pluralize(added, 'free fiber pair')} (or "
            "equivalent) for the new switch links.",
            "Ask the network team.",
        )


def _cables_between_sites(cluster: Plan) -> int:
    return sum(kind.purpose == "site_link" for _, kind in cable_kinds(cluster))


def assumes(plan: Plan, *patterns: str) -> bool:
    return any(
        value is not None and is_assumed(plan, *names)
        for pattern in patterns
        if pattern in assumed_fields(plan)
        for names, value in parts_at(plan, pattern)
    )


def _command(key: str, statement: str, command: str) -> Confirmation:
    return Confirmation(key, statement, command, is_command=True)


def _single_paths(tasks: Sequence[Task]) -> Iterator[Confirmation]:
    if exposed := [task for task in tasks if task.has_single_path]:
        yield Confirmation(
            "single-path",
            f"A single storage path is acceptable throughout {task_numbers(exposed)}.",
            "Ask the client, and check that each controller is healthy and can serve every LUN. "
            "Otherwise, plan more storage ports.",
        )


def _live_migration(tasks: Sequence[Task]) -> Iterator[Confirmation]:
    is_mixed = any(task.mixes_processors for task in tasks)
    scope = "between nodes with the same processors" if is_mixed else "in both directions"
    yield Confirmation(
        "live-migration", f"Live migration works {scope}.", "Move a test VM there and back."
    )
    if moves_to_new_processors(tasks):
        yield Confirmation(
            "new-processors",
            "Running VMs can move to the new processors. A VM that was started there needs a "
            "shutdown to move back.",
            "Ask the server vendor whether the new processors lack any feature of the old ones.",
        )


def _quick_migration(target: Plan) -> Iterator[Confirmation]:
    yield Confirmation(
        "quick-migration",
        "Quick migration works in both directions. It interrupts each VM, but a workgroup cluster "
        "has no live migration until every node runs Windows Server 2025.",
        "Move a test VM there and back.",
    )
    if target.directory.mode == "workgroup" and can_live_migrate(target):
        yield Confirmation(
            "workgroup-migration",
            "The upgraded workgroup cluster can use certificates for live migration without being "
            "created again.",
            "Try the upgrade in a lab, or ask Microsoft before you order.",
        )


def _drains(today: Plan) -> Iterator[Confirmation]:
    tied = [vm for vm in vm_instances(today).values() if vm.tied]
    if unplaced := [instance.name for instance in tied if len(instance.vm.owners) != 1]:
        statement = (
            f"The tasks name the right host for {describe_vms(today, unplaced, max_items=4)}."
        )
        yield _command("hosts", statement, f"{ALL_VMS} | Format-Table Name, ComputerName")
    if today.live_migration.processor_compatibility and assumes(
        today, "live_migration/processor_compatibility"
    ):
        statement = "Every VM uses processor compatibility mode."
        yield _command("compatibility", statement, f"{ALL_VMS} | Get-VMProcessor")


def _hardware(today: Plan, tasks: Sequence[Task]) -> Iterator[Confirmation]:
    visits = [task.work for task in tasks if isinstance(task.work, VisitNode)]
    gets_hbas = any(
        change.field == "nodes/*/hbas/*" and change.new
        for task in tasks
        if isinstance(task.work, Reconnect)
        for change in task.work.differences
    )
    needs = {
        "PCIe slots": gets_hbas or any(visit.installed_ports for visit in visits),
        "memory slots": any(visit.added_memory_gib > 0 for visit in visits),
        "drive bays": any(isinstance(task.work, AddDrives) for task in tasks),
    }
    if slots := join_names(name for name, is_needed in needs.items() if is_needed):
        statement = f"The nodes have free {slots} for the new parts."
        yield Confirmation("slots", statement, "See the hardware inventory in each BMC.")
    new_nodes = [task.work.node for task in tasks if isinstance(task.work, AddNode)]
    new_nodes += [visit.new for visit in visits if visit.changes_processors]
    lacks_model = any(not node.processor.model for node in (*today.nodes, *new_nodes))
    if new_nodes and (lacks_model or assumes(today, "nodes/*/processor/model")):
        is_compatible = tasks[-1].after.live_migration.processor_compatibility
        age = "" if is_compatible else ", and of the same or a newer generation"
        statement = f"The new processors are from the same vendor{age}."
        yield _command("processors", statement, "Get-CimInstance Win32_Processor")


def array_speeds(today: Plan, target: Plan) -> Iterator[Confirmation]:
    """Name each kept array that the nodes will reach over faster Ethernet links than today."""
    for array in target.arrays_of("iscsi", "smb"):
        kind = target.type_of(array) or ""
        old, new = fastest_link(today, kind), fastest_link(target, kind)
        is_kept = array.name.casefold() in today.array_by_name and not array.runs_on_nodes
        if is_kept and 0 < old < new:
            yield Confirmation(
                f"array-speed:{array.name}",
                f"{array.name} has {gbps(new)} ports. The nodes reach it at {gbps(old)} today.",
                "Check the array's console before you order.",
            )


def _vm_vlans(today: Plan, tasks: Sequence[Task]) -> Iterator[Confirmation]:
    recables = any(isinstance(task.work, VisitNode) and task.work.recabled_ports for task in tasks)
    sets_up_ports = recables or any(task.kind in ("add_node", "add_switch") for task in tasks)
    if sets_up_ports and assumes(today, "vms/*/nics/*/vlan"):
        vlans = sorted({nic.vlan or 0 for vm in today.vms for nic in vm.nics})
        names = and_list(f"VLAN {vlan}" if vlan else "the untagged network" for vlan in vlans)
        command = f"{ALL_VMS} | Get-VMNetworkAdapterVlan"
        yield _command("vm-vlans", f"The VMs use only {names}.", command)


def vendor_support(today: Plan, tasks: Sequence[Task]) -> Iterator[Confirmation]:
    newest = tasks[-1].after.node_versions[-1]
    if newest not in today.node_versions:
        products = "The servers, the storage and the backup software support"
    elif any(task.kind == "add_node" for task in tasks):
        products = "The new hardware supports"
    else:
        return
    how = "See the vendors' support matrices before you order."
    installed = [task.work.new for task in tasks if isinstance(task.work, UpgradeWindows)]
    versions = and_list(version_name(version) for version in dict.fromkeys((*installed, newest)))
    yield Confirmation("vendor-support", f"{products} {versions}.", how)
    if installed and (note := unlisted_processor_note(tasks[-1].after.nodes, newest)):
        yield Confirmation(
            "processor-list",
            f"The server vendor supports these processors after the upgrade. {note}",
            "Look up the servers in the Windows Server Catalog, and ask the vendor.",
        )


def _lun_space(tasks: Sequence[Task]) -> Iterator[Confirmation]:
    luns = filter(None, (replacement_lun(task.work) for task in tasks))
    for array, sizes in by_key((lun.array, lun.size_gib or 0) for lun in luns).items():
        amount = gib(max(sizes)) if all(sizes) else "enough space"
        yield Confirmation(
            f"lun-space:{array}",
            f"{array} has {amount} unallocated, so that each new LUN fits beside the old one.",
            "Check the array's console.",
        )


def _in_place_upgrade(tasks: Sequence[Task]) -> Iterator[Confirmation]:
    if any(map(is_in_place, tasks)):
        yield Confirmation(
            "in-place-upgrade",
            "The nodes' drivers, agents and storage software support an in-place upgrade, and no "
            "node boots from a VHD or runs an evaluation edition.",
            "Ask the vendors, and run bcdedit and DISM /Online /Get-CurrentEdition on each node.",
        )


def _core_scheduler(today: Plan, target: Plan) -> Iterator[Confirmation]:
    """Name the cost of the scheduler that is the default as of 2019 (fact HVS-07)."""
    is_new = at_least(target.oldest_version, "2019") and not at_least(today.oldest_version, "2019")
    if is_new and any(node.processor.threads_per_core != 1 for node in target.nodes):
        yield Confirmation(
            "core-scheduler",
            "The nodes can carry the load under the core scheduler, where each busy vCPU of an "
            "older VM occupies an entire core.",
            "Measure the peak processor load, and allow for a drained node. After the upgrade, "
            "each VM needs a shutdown before it can use both threads of a core.",
        )


def routine_assumptions(tasks: Sequence[Task]) -> list[Confirmation]:
    by_statement: dict[str, Confirmation] = {}
    for task in tasks:
        if isinstance(task.work, Routine) and task.work.assumption:
            statement = task.work.worded(task.work.assumption)
            key = f"{task.kind}:{task.subject}"
            by_statement[statement] = Confirmation(key, statement, task.work.how_to_confirm)
    return list(by_statement.values())


def vm_versions(today: Plan, new: Version) -> Iterator[Confirmation]:
    """Ask about the VMs that may be too old for the ``new`` Windows version."""
    if drops_old_versions(today.oldest_version, new) and not knows_all_versions(today):
        vms = "Every VM that no task updates" if outdated_vms(today) else "Every VM"
        statement = (
            f"{vms} has configuration version {MIN_VM_VERSION} or later. Updating one takes a "
            "shutdown."
        )
        yield _command("vm-versions", statement, f"{ALL_VMS} | Format-Table Name, Version")


def _vm_features(today: Plan, tasks: Sequence[Task]) -> Iterator[Confirmation]:
    updates_all = any(
        isinstance(task.work, UpdateVmVersions) and not task.work.vms for task in tasks
    )
    if not updates_all:
        yield from vm_versions(today, tasks[-1].after.node_versions[-1])
    if any(isinstance(task.work, MoveStorage | UpgradeWindows) for task in tasks):
        command = f"{ALL_VMS} | Get-VMHardDiskDrive | Where-Object SupportPersistentReservations"
        sharing = join_names(vm.name for vm in today.vms if has_shared_disk(vm))
        vms = f"No VMs other than {sharing}" if sharing else "No VMs"
        yield _command("shared-disks", f"{vms} share a virtual disk.", command)
    if arrays := [task.subject for task in tasks if task.kind == "remove_array"]:
        statement = f"No guest OS or other server has its own LUN on {join_names(arrays)}."
        yield Confirmation("other-luns", statement, "List the connected hosts on the array.")
    lacks_format = any(disk.format is None for vm in today.vms for disk in vm.disks)
    if arrays or (lacks_format and any(task.kind == "move_storage" for task in tasks)):
        statement = "The plan lists every pass-through disk, since moving one takes a shutdown."
        command = f"{ALL_VMS} | Get-VMHardDiskDrive | Where-Object DiskNumber -ne $null"
        yield _command("pass-through", statement, command)


def _surroundings(today: Plan, target: Plan, tasks: Sequence[Task]) -> Iterator[Confirmation]:
    known = {occupant.slot for plan in (today, target) for occupant in occupants(plan)}
    spare = {occupant.slot for task in tasks for occupant in occupants(task.after)} - known
    if spare:
        slots = join_names(str(slot) if slot.switch else slot.value for slot in sorted(spare))
        statement = f"Nothing else uses {slots}, which the work needs temporarily."
        yield Confirmation("spare", statement, "Ask the network team.")
    for task in tasks:
        if isinstance(task.work, Validate):
            old = [
                name
                for name in task.work.tested_switches
                if name.casefold() in today.switch_by_name
            ]
            if old:
                statement = (
                    f"No other device depends on {join_names(old)}, which the last test turns off."
                )
                how = "See which of the switch ports have a link."
                yield Confirmation("switch-users", statement, how)
