"""Decides which operations must precede which, however little downtime another order would cost."""

from dataclasses import replace

from planner.engine.analysis.connections.multipath import has_paths_without_mpio
from planner.engine.analysis.connections.storage_paths import array_cables, paths_to
from planner.engine.change_plan.effects.direct_cables import (
    could_shift_cables,
    with_cable_ends_named,
)
from planner.engine.change_plan.effects.states import Operation, States, edited, with_changed_nodes
from planner.engine.change_plan.operations.from_differences import Approach, list_operations
from planner.engine.change_plan.operations.slots import Slot, occupants, with_spare
from planner.engine.change_plan.operations.urgent_work import is_urgent
from planner.engine.change_plan.order_reasons import hands_over_drives, places_vms
from planner.engine.change_plan.starting_point import StartingPoint
from planner.engine.change_plan.work import (
    AddArray,
    AddVolumes,
    CableArray,
    Kind,
    SetWitness,
    VisitNode,
    Work,
)
from planner.engine.core.grouping import by_key
from planner.engine.core.plan import Plan

CAPACITY: set[Kind] = {"add_array", "add_drives", "add_node", "move_storage"}
# The kinds that an operation cannot overtake in the usual order
FOLLOWS: dict[Kind, set[Kind]] = {
    "set_witness": {"add_array"},
    "add_switch": {"add_switch", "set_witness"},
    "cable_array": {"add_switch", "set_witness"},
    "add_node": {"add_switch", "set_witness"},
    "visit_node": {"add_array", "add_switch", "move_storage", "set_witness"},
    "upgrade_windows": {"set_witness", "visit_node"},
    "remove_node": {"add_drives", "set_witness"},
    "add_drives": set(),
    "add_array": {"add_switch"},
    "extend_volumes": CAPACITY,
    "add_volumes": CAPACITY,
    "move_storage": {*CAPACITY, "add_volumes", "extend_volumes", "set_witness", "visit_node"},
}  # Every other kind keeps its place: it overtakes nothing, and nothing overtakes it.


class NoSpareError(Exception):
    """Two operations wait for each other's port or address, and there is no spare one."""


def plan_operations(start: StartingPoint, target: Plan, approach: Approach) -> States:
    """Return the operations with their prerequisites.

    If a port or an address cannot be freed in time, its new holder starts on a spare one.
    """
    if could_shift_cables(start.cluster, target):
        start = replace(start, cluster=with_cable_ends_named(start.cluster))
        target = with_cable_ends_named(target)
    interim = target
    while True:
        states = list_operations(start, interim, target, approach)
        _keep_usual_order(states)
        _require_array_ports(states)
        _require_mpio(states)
        contested = _require_free_slots(states)
        if not contested:
            return states
        for slot in contested:
            moved = with_spare(interim, slot, (start.cluster, target))
            if moved is None:
                raise NoSpareError(
                    f"Two devices would use {slot} at the same time. Plan another one for the "
                    "device that does not have it today."
                )
            interim = moved


def _keep_usual_order(states: States) -> None:
    for index, later in enumerate(states.operations):
        must_follow = _edit_same_values if is_urgent(states, later) else _must_follow
        for earlier in states.operations[:index]:
            if must_follow(later, earlier):
                later.needs[earlier] = ""


def _must_follow(later: Operation, earlier: Operation) -> bool:
    kind, earlier_kind = later.work.kind, earlier.work.kind
    if hands_over_drives(later.work) or hands_over_drives(earlier.work):
        return True
    if places_vms(later.work):
        return earlier_kind not in FOLLOWS or earlier_kind == "add_node"
    if places_vms(earlier.work) and kind in ("visit_node", "upgrade_windows"):
        return False  # New possible owners may help a drain or hinder it, so the search decides.
    if kind not in FOLLOWS or earlier_kind not in FOLLOWS:
        return True
    if kind == "remove_node" and earlier_kind == "add_node":
        # A retired server remains the way back, unless its successor needs its name.
        return not any(need.subject == earlier.subject for need in earlier.needs)
    return earlier_kind in FOLLOWS[kind] or _edit_same_values(later, earlier)


def _edit_same_values(first: Operation, second: Operation) -> bool:
    for names, value in first.edits.items():
        for other_names, other_value in second.edits.items():
            pairs = zip(names, other_names, strict=False)
            if all(a.casefold() == b.casefold() for a, b in pairs) and value != other_value:
                return True
    return False


def _require(later: Operation, earlier: Operation, reason: str) -> bool:
    """Add a prerequisite and return True, unless the two would then wait for each other."""
    seen, unvisited = {earlier}, [earlier]
    while unvisited:
        needs = unvisited.pop().needs.keys() - seen
        seen |= needs
        unvisited += needs
    if later in seen:
        return False
    later.needs[earlier] = reason
    return True


def _require_array_ports(states: States) -> None:
    """Keep a directly cabled server behind the removal that frees its ports on the array."""
    removals = []
    for operation in states.operations if array_cables(states.start) else ():
        if operation.work.kind == "remove_node":
            removals.append(operation)
        elif operation.work.kind == "add_node":
            for removal in reversed(removals):
                _require(operation, removal, f"{removal.subject} must first free its array ports.")


def _require_mpio(states: States) -> None:
    """Let a second path, or a new LUN on several paths, wait until every node has MPIO."""
    visits = [
        operation
        for operation in states.operations
        if isinstance(operation.work, VisitNode) and operation.work.enables_mpio
    ]
    for operation in states.operations if visits else ():
        if isinstance(operation.work, AddArray | CableArray) and _adds_paths(states, operation):
            reason = "MPIO must claim the disks before a second path appears."
        elif _creates_volumes(operation.work) and has_paths_without_mpio(states.start):
            reason = "Every node needs MPIO first, or it would see a new LUN once for each path."
        else:
            continue
        for visit in visits:
            _require(operation, visit, reason)


def _creates_volumes(work: Work) -> bool:
    return isinstance(work, AddVolumes) or (isinstance(work, SetWitness) and bool(work.new_volume))


def _adds_paths(states: States, operation: Operation) -> bool:
    before, after = states.start, states.completed(edited(states.start, operation.edits))
    key = operation.subject.casefold()
    if key not in before.array_by_name:
        return True
    return any(
        paths_to(after, new, after.array_by_name[key])
        > paths_to(before, old, before.array_by_name[key])
        for old, new in zip(before.nodes, after.nodes, strict=True)
    )


def _require_free_slots(states: States) -> list[Slot]:
    """Let operations wait for the ports and addresses they take. Return those that they cannot."""
    taken, freed = [], []
    cluster = states.start
    for operation in states.operations:
        earlier, cluster = cluster, edited(cluster, operation.edits)
        before = _holders(with_changed_nodes(earlier, cluster))
        after = _holders(with_changed_nodes(cluster, earlier))
        taken += [(slot, holder, operation) for slot, holder in sorted(after - before)]
        freed += [(slot, (holder, operation)) for slot, holder in sorted(before - after)]
    releases = by_key(freed)
    held_today = _holders(states.start)
    contested = []
    for slot, holder, operation in taken:
        for old_holder, release in releases.get(slot, ()):
            is_at_once = release is operation and operation.work.kind == "manual"
            if old_holder == holder or is_at_once or (slot, old_holder) not in held_today:
                continue
            if not _require(operation, release, f"{old_holder} must first free {slot}."):
                contested.append(slot)
    return list(dict.fromkeys(contested))


def _holders(plan: Plan) -> set[tuple[Slot, str]]:
    return {(occupant.slot, occupant.holder) for occupant in occupants(plan)}
