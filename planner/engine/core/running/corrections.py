"""Carries the corrections of a running cluster's description into a planned change.

This is a three-way merge of the change's baseline, the corrected description (``today``) and the
change. Merging pairs items by name, so all three plans first get the same names for the same
things. In a conflict, "mine" is Today's value and "theirs" is the planned one.
"""

from collections.abc import Mapping
from dataclasses import dataclass, replace
from functools import partial
from itertools import cycle
from typing import Any, NamedTuple

from planner.engine.core.editing.assumptions import assumed_places, follow_assumed
from planner.engine.core.editing.derived_values import DERIVATIONS, derived_value, is_affected
from planner.engine.core.editing.edit_merge import merge_edits
from planner.engine.core.editing.merge import Conflict, Side
from planner.engine.core.editing.plan_edit import PlanEdit
from planner.engine.core.editing.rename_detection import LISTS, apply_renames, moved_paths
from planner.engine.core.editing.renaming import (
    rename_all_references,
    rename_nics,
    without_broken_references,
)
from planner.engine.core.paths import (
    Names,
    map_parts,
    names_in,
    part_at,
    path,
    replace_at,
    values_at,
)
from planner.engine.core.plan import Plan
from planner.engine.core.references import reference_faults
from planner.engine.core.running.baseline import (
    DEVICE_LISTS,
    Device,
    existing_device,
    with_baseline,
)
from planner.engine.core.running.corrected_volumes import (
    DROPPED_EXTENSION,
    with_added_vms_moved,
    without_void_extensions,
)
from planner.engine.core.running.device_ids import with_keys_updated
from planner.engine.core.running.health import without_health
from planner.engine.core.running.stored_baseline import cluster_description, with_shareable_baseline
from planner.engine.core.running.taken_names import without_taken_names
from planner.engine.core.text.subject_labels import position_text
from planner.engine.schema import Node, Witness

DEVICE_PATHS = {device_list.names for device_list in DEVICE_LISTS.values()}


@dataclass(frozen=True, slots=True)
class Correction:
    """A change with Today as its baseline, and what a user must review before it is saved.

    ``plan`` has the planned value for each conflict that was not decided otherwise.
    """

    plan: Plan
    conflicts: tuple[Conflict, ...] = ()
    warnings: tuple[str, ...] = ()

    @property
    def needs_review(self) -> bool:
        return bool(self.conflicts or self.warnings)


class _States(NamedTuple):
    baseline: Plan
    today: Plan
    planned: Plan


class _Item(NamedTuple):
    """The names of a list item of the baseline. ``planned`` is None if the change retires it."""

    baseline: str
    today: str
    planned: str | None
    merged: str


def apply_corrections(
    change: Plan, today: Plan, choices: Mapping[str, Side] | None = None
) -> Correction:
    """Return ``change`` with everything that was corrected in ``today`` since its baseline.

    ``choices`` decides conflicts by their key.
    """
    baseline = change.baseline
    if baseline is None:
        raise ValueError("only a planned change has a baseline to correct")
    change, name_conflicts = without_taken_names(change, today, choices or {})
    states = _States(
        cluster_description(without_health(baseline)),
        cluster_description(without_health(today)),
        replace(change, baseline=None),
    )
    items_by_list = _match_items(change, states)
    warnings = []
    for list_path, kind in LISTS:
        states, taken_names = _align_names(states, list_path, kind, items_by_list[list_path])
        warnings += [
            f"Today now has {name}, and this option uses that name for something else. Rename it "
            "in this option first, unless both are the same."
            for name in taken_names
        ]
    planned = without_void_extensions(*states)
    if planned.storage != states.planned.storage:
        warnings.append(DROPPED_EXTENSION)
    states = states._replace(planned=with_added_vms_moved(states.baseline, states.today, planned))
    states = _align_vm_volumes(_align_interfaces(_align_nic_names(states)))

    merged = merge_edits(*_align_witness(states), choices, protects_theirs=True)
    plan = _follow_in_additions(states, merged.plan)
    warnings += [
        f"{position_text(plan, fault.place)} {fault.message}. The update clears this value."
        for fault in reference_faults(plan)
    ]
    plan = with_baseline(without_broken_references(plan), today)
    for list_path in DEVICE_PATHS:
        plan = _record_identities(plan, change, list_path, items_by_list[list_path])
    plan = with_keys_updated(change, plan)
    conflicts = (*name_conflicts, *merged.clashes)
    return Correction(with_shareable_baseline(plan), conflicts, tuple(warnings))


def _match_items(change: Plan, states: _States) -> dict[Names, list[_Item]]:
    corrected_paths = moved_paths(states.baseline, states.today)
    items_by_list: dict[Names, list[_Item]] = {}
    for list_path, _ in LISTS:
        planned_names = _planned_names(change, states.baseline, list_path)
        used_names = {part.name.casefold() for part in part_at(change, list_path)}
        items = items_by_list[list_path] = []
        for part in part_at(states.baseline, list_path):
            corrected_path = corrected_paths.get(path(*list_path, part.name).casefold())
            corrected_name = names_in(corrected_path)[-1] if corrected_path else part.name
            planned_name = planned_names.get(part.name)
            merged_name = planned_name or part.name
            if planned_name == part.name and corrected_name.casefold() not in used_names:
                merged_name = corrected_name
            elif planned_name is None and part.name in planned_names.values():
                merged_name = f"{part.name} (retired)"
            items.append(_Item(part.name, corrected_name, planned_name, merged_name))
    return items_by_list


def _planned_names(change: Plan, baseline: Plan, list_path: Names) -> dict[str, str]:
    """Map the baseline's names in one list to the change's, leaving out retired devices."""
    if list_path not in DEVICE_PATHS:  # The merge itself finds what became of the other items.
        return {part.name: part.name for part in part_at(baseline, list_path)}
    names = {}
    for device in part_at(change, list_path):
        if existing := existing_device(change, device):
            names[existing.name] = device.name
    return names


def _align_names(
    states: _States, list_path: Names, kind: str, items: list[_Item]
) -> tuple[_States, list[str]]:
    """Give the items of one list their merged names, and return the names that are used twice."""

    rename = partial(rename_at_once, list_path=list_path, kind=kind)
    known_names = {item.baseline.casefold() for item in items}
    known_names |= {item.today.casefold() for item in items if item.today == item.planned}
    added_names = {part.name.casefold() for part in part_at(states.planned, list_path)}
    added_names -= known_names
    taken_names = [
        part.name
        for part in part_at(states.today, list_path)
        if part.name.casefold() in added_names
    ]
    baseline = rename(states.baseline, {item.baseline: item.merged for item in items})
    today = rename(states.today, {item.today: item.merged for item in items})
    planned = rename(states.planned, {item.planned: item.merged for item in items if item.planned})

    # What is corrected on a retired device does not concern its replacement.
    if retired_names := {item.merged for item in items if item.planned is None}:
        corrected = {part.name: part for part in part_at(today, list_path)}
        for device in part_at(baseline, list_path):
            if device.name in retired_names:
                corrected[device.name] = device
        today = replace_at(today, list_path, tuple(corrected.values()))
    return _States(baseline, today, planned), taken_names


def rename_at_once(plan: Plan, names: Mapping[str, str], *, list_path: Names, kind: str) -> Plan:
    """Rename items by way of temporary names, so that two can swap. A taken name is not given."""
    temporary = {old: f"{old} (renaming)" for old, new in names.items() if old != new}
    if not temporary:
        return plan
    new_names = {name: names[old] for old, name in temporary.items()}
    old_names = {name: old for old, name in temporary.items()}
    renamed = plan
    for renames in (temporary, new_names, old_names):
        renamed = apply_renames(renamed, list_path, kind, renames)
    return replace(renamed, assumed=follow_assumed(plan, renamed).assumed)


def _align_nic_names(states: _States) -> _States:
    """Repeat the corrected NIC names. A name that no node has any more changes on new nodes too."""
    corrected_paths = moved_paths(states.baseline, states.today)
    remaining_names = {nic.name for node in states.today.nodes for nic in node.nics}
    new_names: dict[tuple[str | None, str], str] = {}  # by node (None for any) and former name
    for node in states.baseline.nodes:
        for nic in node.nics:
            if new_path := corrected_paths.get(
                path("nodes", node.name, "nics", nic.name).casefold()
            ):
                new_names[node.name, nic.name] = names_in(new_path)[-1]
                if nic.name not in remaining_names:
                    new_names[None, nic.name] = names_in(new_path)[-1]
    if not new_names:
        return states
    return states._replace(
        baseline=_with_nic_names(states.baseline, new_names),
        planned=_with_nic_names(states.planned, new_names),
    )


def _with_nic_names(plan: Plan, new_names: Mapping[tuple[str | None, str], str]) -> Plan:
    renames = []
    nodes = []
    for node in plan.nodes:
        used_names = {nic.name.casefold() for nic in node.nics}
        nics = list(node.nics)
        for index, nic in enumerate(node.nics):
            new_name = new_names.get((node.name, nic.name)) or new_names.get((None, nic.name))
            if new_name and new_name.casefold() not in used_names:
                used_names.add(new_name.casefold())
                renames.append((node.name, nic.name, new_name))
                nics[index] = replace(nic, name=new_name)
        nodes.append(replace(node, nics=tuple(nics)))
    renamed = rename_nics(replace(plan, nodes=tuple(nodes)), renames)
    return replace(renamed, assumed=follow_assumed(plan, renamed).assumed)


def _align_interfaces(states: _States) -> _States:
    """Put each host interface on the adapter that the change moves it to, or else on Today's.

    An interface is identified by its network and adapter, so a moved one would look new.
    """
    before, corrected, planned = map(_adapters, states)
    adapters = {}
    for key in before.keys() & corrected.keys() & planned.keys():
        adapters[key] = corrected[key] if planned[key] == before[key] else planned[key]

    def move(_: Names, node: Node) -> Node:
        interfaces = tuple(
            replace(interface, via=adapters.get((node.name, interface.network), interface.via))
            for interface in node.interfaces
        )
        return replace(node, interfaces=interfaces)

    return _States(*(map_parts(plan, "nodes/*", move) for plan in states))


def _adapters(plan: Plan) -> dict[tuple[str, str], str]:
    """Return the adapters by node and network, where a node has one interface on the network."""
    adapters = {}
    for node in plan.nodes:
        networks = [interface.network for interface in node.interfaces]
        for interface in node.interfaces:
            if networks.count(interface.network) == 1:
                adapters[node.name, interface.network] = interface.via
    return adapters


def _align_vm_volumes(states: _States) -> _States:
    """Move Today's VMs off the volumes that the change replaces, so that new ones have a place."""
    before, _, planned = (
        [volume.name for volume in plan.storage.volumes if volume.purpose == "csv"]
        for plan in states
    )
    removed = [name for name in before if name not in planned]
    added = [name for name in planned if name not in before]
    if not (removed and added):
        return states
    successors = dict(zip(removed, cycle(added)))

    def move_vms(plan: Plan) -> Plan:
        return replace(plan, vms=rename_all_references(plan, "volumes", successors).vms)

    return states._replace(baseline=move_vms(states.baseline), today=move_vms(states.today))


def _align_witness(states: _States) -> _States:
    """Keep what is corrected about today's witness share from the witness that replaces it."""
    before, corrected, planned = (plan.quorum.witness for plan in states)
    if _witness_host(planned) in (_witness_host(before), _witness_host(corrected)):
        return states
    corrected = replace(corrected, on_cluster=before.on_cluster, uses_dfs=before.uses_dfs)
    return states._replace(today=replace_at(states.today, ("quorum", "witness"), corrected))


def _witness_host(witness: Witness) -> tuple[str | None, ...]:
    parent_path, _, _ = (witness.path or "").casefold().rpartition("\\")
    return witness.type, witness.site, parent_path


def _follow_in_additions(states: _States, plan: Plan) -> Plan:
    """Let the values that only the change has follow, such as a new node's address its subnet."""
    edit = PlanEdit(states.planned, plan)
    assumed_paths = assumed_places(plan)
    for field in DERIVATIONS:
        if not is_affected(edit, field):
            continue
        running_values = set(values_at(states.today, field).values())
        new_values: dict[Names, Any] = {}
        for pair in edit.pairs(field):
            may_follow = pair.path in assumed_paths or field.endswith("/address")
            if may_follow and pair.value == pair.old_value and pair.value not in running_values:
                new_values[pair.names] = derived_value(edit, field, pair)
        if new_values:
            plan = map_parts(plan, field, new_values.get)
    return plan


def _record_identities(plan: Plan, change: Plan, list_path: Names, items: list[_Item]) -> Plan:
    """Tie the devices to the new baseline, so that they are kept or replaced as in ``change``."""
    kept_names = {item.merged: item.today for item in items if item.planned}
    retired_names = {item.today for item in items if item.planned is None}
    planned_names = {device.name for device in part_at(change, list_path)}

    def with_former_name(device: Device) -> Device:
        if device.name not in kept_names:
            return device
        name_today = kept_names[device.name]
        return replace(device, former_name=None if name_today == device.name else name_today)

    plan = replace_at(plan, list_path, tuple(map(with_former_name, part_at(plan, list_path))))

    def with_replacement(device: Device) -> Device:
        # The models may have been all that told the new device from the retired one.
        is_new = device.name in planned_names and device.name not in kept_names
        if is_new and device.name in retired_names and existing_device(plan, device):
            return replace(device, replacement=True)
        return device

    marked: Plan = replace_at(
        plan, list_path, tuple(map(with_replacement, part_at(plan, list_path)))
    )
    return marked
