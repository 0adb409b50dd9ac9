"""Steps that recable, connect or disconnect a storage array while the nodes use it."""

from collections.abc import Iterator
from dataclasses import replace

from planner.engine.analysis.connections.storage_paths import array_cables, network_of
from planner.engine.change_plan.effects.live_paths import reached_ports
from planner.engine.change_plan.model import Task, task_numbers
from planner.engine.change_plan.work import AddArray, ArrayPortChange, CableArray, RemoveArray
from planner.engine.core.paths import copy_value, find_item
from planner.engine.core.plan import Plan
from planner.engine.core.text.formatting import and_list
from planner.engine.documents.build_steps.command_line import NO_PROMPT, Code, command
from planner.engine.documents.build_steps.model import Step, once, run
from planner.engine.documents.build_steps.nodes.features import initiators
from planner.engine.documents.build_steps.nodes.joining import reworded
from planner.engine.documents.build_steps.nodes.leaving import drain_actions, health_check
from planner.engine.documents.build_steps.plan_terms import BLOCK, is_2008r2, uses_mpio
from planner.engine.documents.build_steps.storage.arrays import INITIATOR_IDS
from planner.engine.documents.build_steps.storage.storage_data import claims_disks
from planner.engine.documents.change_steps.blanks import shown
from planner.engine.documents.change_steps.cabling import (
    added_zones,
    cable_changes,
    new_cables,
    port_warning,
    zoning_actions,
)
from planner.engine.documents.change_steps.storage_paths import (
    close_sessions,
    open_sessions,
    path_check,
)
from planner.engine.documents.change_steps.transition import (
    RACK,
    STORAGE_TEAM,
    Transition,
    on,
    when_drained,
)
from planner.engine.documents.content.steps import Caution, Instruction
from planner.engine.documents.installers import array_setup
from planner.engine.schema import ArrayPort


def cable_array(change: Transition, work: CableArray) -> Iterator[Step]:
    nodes = change.before.nodes
    if not any(_close_on_all_nodes(change)):
        yield _move_cables(change, work)
        yield from open_sessions(change, nodes)
        return
    # Closing the sessions to all changed ports at once could take away a node's last path.
    networks = change.after.network_by_name | change.before.network_by_name
    state = replace(change.before, networks=tuple(networks.values()))
    for port in work.ports:
        names = ("storage", "arrays", work.array, "ports", port.name)
        part = replace(change, before=state, after=copy_value(state, change.after, names))
        for step in (
            *_close_on_all_nodes(part),
            _move_cables(part, replace(work, ports=(port,))),
            *open_sessions(part, nodes),
        ):
            yield replace(step, key=f"{step.key}:{port.name}", title=f"{step.title} ({port.name})")
        state = part.after


def restore_array(change: Transition, work: CableArray) -> Iterator[Step]:
    """Yield the steps that undo ``work``, unless it takes no more than moving the cables back."""
    if any(_close_on_all_nodes(change)) or any(open_sessions(change, change.after.nodes)):
        ports = tuple(ArrayPortChange(name, new, old) for name, old, new in reversed(work.ports))
        yield from cable_array(change, replace(work, ports=ports))


def _close_on_all_nodes(change: Transition) -> Iterator[Step]:
    return close_sessions(change, change.before.nodes, is_drained=False)


def _move_cables(change: Transition, work: CableArray) -> Step:
    cables = cable_changes(change, work.array)
    rows = tuple(row for port in work.ports for row in cables.rows if row[0] == port.name)
    array = change.after.array_by_name[work.array.casefold()]
    addresses = [
        _address_action(change.after, find_item(array.ports, name))
        for name, old, new in work.ports
        if new and new.address and (old is None or old.address != new.address)
    ]
    how: list[Instruction] = []
    if not change.is_rollback and any(port.old is None for port in work.ports):
        how.append("Follow the vendor's procedure to install any new controller or port.")
    if any(port.old for port in work.ports):
        how.append(_unplugging_warning(change, work))
    how += [
        *zoning_actions(added_zones(change)),
        port_warning(change.before),
        replace(cables, rows=rows),
        *addresses,
    ]
    if added_zones(change.reversed()).rows:
        how.append("Remove each array port from the zones of any fabric that it has left.")
    expected = path_check(change.after, change.after.nodes)
    if any(open_sessions(change, change.after.nodes)):
        expected = "Each cabled port responds to a ping from the nodes on its network."
    return once(
        "Change the array's cables", STORAGE_TEAM, key="recable", how=how, expected=expected
    )


def _address_action(plan: Plan, port: ArrayPort) -> str:
    network = network_of(plan, port)
    subnet = f" in {shown(network.subnet)}" if network and network.subnet else ""
    return f"Give {port.name} the address {shown(port.address)}{subnet}."


def _reachable_ports(plan: Plan, array_name: str) -> set[tuple[str, str]]:
    """Return the names of each node and array port that have a path between them."""
    array = plan.array_by_name.get(array_name.casefold())
    if array is None:
        return set()
    return {
        (node.name, port.name) for node in plan.nodes for port in reached_ports(plan, node, array)
    }


def _reconnecting_tasks(change: Transition, array: str, lost: set[tuple[str, str]]) -> list[Task]:
    """Return the tasks that give the nodes their ``lost`` paths back."""
    return [
        task
        for task in change.overview.tasks
        if lost & (_reachable_ports(task.after, array) - _reachable_ports(task.before, array))
    ]


def _unplugging_warning(change: Transition, work: CableArray) -> Caution:
    lost = _reachable_ports(change.before, work.array) - _reachable_ports(change.after, work.array)
    if ports := and_list(sorted({port for _, port in lost})):
        tasks = [] if change.is_rollback else _reconnecting_tasks(change, work.array, lost)
        fate = f"stay down until {task_numbers(tasks)}" if tasks else "do not return in this task"
        return Caution(
            f"The paths through {ports} {fate}. Before you unplug each cable, check that every "
            "node has working paths through the other ports."
        )
    return Caution(
        "An array cable serves every node. Unplug one at a time, and only while every node has "
        "a working path through another port."
    )


def add_array(change: Transition, work: AddArray) -> Iterator[Step]:
    plan, array = change.after, work.array
    kind = plan.type_of(array)
    cables = new_cables(plan, array.name)
    waits_for_ports = array_cables(plan) and not cables.rows
    yield once(
        f"Install {array.name}",
        RACK,
        key="install-array",
        how=(
            f"Mount it. {array_setup()}",
            "Check that its addresses and switch ports are free before you cable it.",
            "Leave its host ports unplugged. Later tasks cable one drained node at a time."
            if waits_for_ports
            else cables,
        ),
        expected="It reports no fault, and every cabled port has a link.",
    )
    if kind not in BLOCK:
        return
    existing = {step.key for step in initiators(change.before)}
    yield from (reworded(step) for step in initiators(plan) if step.key not in existing)
    if uses_mpio(plan):
        yield _claim_array(plan, kind)
    yield once(
        "Register the nodes",
        STORAGE_TEAM,
        key="zone",
        how=(
            *zoning_actions(added_zones(change)),
            f"On {array.name}, register each node with its {INITIATOR_IDS[kind]}, in one host "
            "group.",
        ),
        expected="The host group contains this cluster's nodes and no other server.",
    )
    yield from open_sessions(change, plan.nodes)


def _claim_array(plan: Plan, kind: str) -> Step:
    claim: list[Instruction] = ["Add the array to MPIO as its vendor describes."]
    has_commands = claims_disks(plan) and not is_2008r2(plan)
    if has_commands and kind == "fibre_channel":
        claim = list(_claim_hardware_id(plan))
    elif has_commands:
        line = command("Enable-MSDSMAutomaticClaim", BusType="SAS" if kind == "sas" else "iSCSI")
        lead = "Let MPIO claim its LUNs, unless mpclaim -h already lists the array."
        claim = [run(line, lead=lead)]
    return on(
        plan.nodes,
        "Prepare MPIO for the new array",
        Caution(
            "MPIO timers apply to all arrays, so use values that both vendors support. Drain a "
            "node before you install a DSM or restart it, and do one node at a time."
        ),
        *claim,
        key="claim-disks",
        expected="The existing LUNs still have all of their paths.",
    )


def _claim_hardware_id(plan: Plan) -> Iterator[Instruction]:
    node = Code("$env:COMPUTERNAME")
    yield (
        "Skip any node on which mpclaim -h already lists the array. Otherwise, pause the "
        f"backups, and start only if {health_check(plan)}."
    )
    if len(plan.nodes) > 1:
        yield "If the other nodes cannot take all VMs, first shut down the least important."
        yield from drain_actions(plan, node, plan.node_versions[-1], pauses_drives=False)
    else:
        yield "Shut down the VMs."
    yield when_drained(
        plan,
        "New-MSDSMSupportedHW -VendorId <vendor ID> -ProductId <product ID>",
        f"Update-MPIOClaimedHW {NO_PROMPT}",
        lead="Let MPIO claim the array, with the IDs from its vendor's guide.",
    )
    yield "Restart the node if Windows or the vendor asks for it."
    if len(plan.nodes) > 1:
        resume = command("Resume-ClusterNode", Name=node, Failback="Immediate")
        yield run(resume, lead="Once mpclaim shows every path again, resume the node.")
    yield "Start any VMs that you shut down. After the last node, resume the backups."


def remove_array(change: Transition, work: RemoveArray) -> Iterator[Step]:
    name = work.array.name
    yield once(
        f"Confirm that {name} is idle",
        STORAGE_TEAM,
        key="check-array-idle",
        how="List all of its LUNs or shares, including unmapped ones. Look for any that guests, "
        "backups or servers outside this plan still need.",
        expected="The array shows no I/O, and every VM has been backed up since its files moved.",
    )
    yield from _close_on_all_nodes(change)
    yield once(
        f"Disconnect {name}",
        STORAGE_TEAM,
        key="remove-array",
        how=(
            "Remove its discovery portals from the nodes."
            if change.before.type_of(work.array) == "iscsi"
            else "",
            "Remove its zones." if added_zones(change.reversed()).rows else "",
            "Unplug it. Keep its data until the client agrees to its disposal.",
        ),
        expected="Every volume is Online, with all of its paths.",
    )
