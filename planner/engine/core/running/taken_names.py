"""Moves the suggested name of a new node out of the way when Today gains a node of that name.

Today's node was either overlooked, or is the planned one and has been installed since. Only the
user knows which, so each such name is a conflict. A volume that Today only assumes, or has on
another array, cannot be the planned one, so that name moves without a question.
"""

from collections.abc import Mapping
from dataclasses import replace
from itertools import islice

from planner.engine.core.editing.assumptions import follow_assumed, is_assumed
from planner.engine.core.editing.copies import copy_as
from planner.engine.core.editing.merge import Conflict, Side
from planner.engine.core.editing.rename_detection import apply_renames, moved_paths
from planner.engine.core.paths import path, replace_at
from planner.engine.core.plan import Plan
from planner.engine.core.running.baseline import existing_device
from planner.engine.core.running.device_ids import with_keys_updated
from planner.engine.core.text.name_series import names_after, next_name
from planner.engine.schema import Node

VOLUMES = ("storage", "volumes")


class NameConflict(Conflict):
    @property
    def label(self) -> str:
        return "Name"


def without_taken_names(
    change: Plan, today: Plan, choices: Mapping[str, Side]
) -> tuple[Plan, list[Conflict]]:
    """Return the change with free names, except where Today's side of a conflict was chosen."""
    before = change.baseline or change
    gained_names = today.node_by_name.keys() - before.node_by_name.keys()
    used_names = [node.name for state in (before, today, change) for node in state.nodes]
    plan = _with_free_volume_names(change, today)
    conflicts: list[Conflict] = []
    for node in change.nodes:
        if node.name.casefold() not in gained_names or not _has_suggested_name(change, node):
            continue
        if path("nodes", node.name) in moved_paths(before, today).values():
            continue  # A user gave an old node this name, and is warned instead.
        name = next_name(node.name, used_names)
        used_names.append(name)
        conflict = NameConflict(
            place=("nodes", node.name.casefold(), "name"),
            where=f"New node {node.name}",
            part=Node,
            field="name",
            base=node.name,
            mine=f"{node.name}, which is already installed",
            theirs=f"{name}, because the client's {node.name} is another server",
        )
        conflicts.append(conflict)
        if choices.get(conflict.key) != "mine":
            plan = _renamed(plan, node, name)
    return plan, conflicts


def _with_free_volume_names(change: Plan, today: Plan) -> Plan:
    before = change.baseline or change
    gained_names = today.volume_by_name.keys() - before.volume_by_name.keys()
    used_names = [*before.volume_by_name, *today.volume_by_name, *change.volume_by_name]
    names: dict[str, str] = {}
    for volume in change.storage.volumes:
        if volume.name.casefold() not in gained_names:
            continue
        gained = today.volume_by_name[volume.name.casefold()]
        is_other = gained.array != volume.array or is_assumed(today, *VOLUMES, gained.name, "name")
        if is_other and is_assumed(change, *VOLUMES, volume.name, "name"):
            names[volume.name] = next_name(volume.name, [*used_names, *names.values()])
    if not names:
        return change
    return follow_assumed(change, apply_renames(change, VOLUMES, "volumes", names))


def _has_suggested_name(change: Plan, node: Node) -> bool:
    """Return whether a new node's name is assumed, or only continues the client's numbering."""
    if existing_device(change, node):
        return False
    old_names = [old.name for old in (change.baseline or change).nodes]
    return is_assumed(change, "nodes", node.name, "name") or any(
        node.name in islice(names_after(name, old_names), len(change.nodes)) for name in old_names
    )


def _renamed(plan: Plan, node: Node, name: str) -> Plan:
    """Rename a node and list it last, so that the numbers still rise."""
    position = [other.name for other in plan.nodes].index(node.name)
    initiator = copy_as(node, name).iscsi_initiator
    draft = replace_at(plan, ("nodes", position, "iscsi_initiator"), initiator)
    draft = follow_assumed(plan, apply_renames(draft, ("nodes",), "nodes", {node.name: name}))
    nodes = list(draft.nodes)
    nodes.append(nodes.pop(position))
    return with_keys_updated(draft, replace(draft, nodes=tuple(nodes)))
