"""Adds nodes as copies of existing ones, and removes nodes."""

from collections import Counter
from collections.abc import Collection, Iterable, Iterator, Sequence
from dataclasses import replace
from typing import NamedTuple

from planner.engine.analysis.network_layout.cables import is_cabled_directly
from planner.engine.analysis.several_clusters import names_in_use
from planner.engine.core.editing.accepted_findings import remove_accepted
from planner.engine.core.editing.assumptions import confirm, is_assumed
from planner.engine.core.editing.copies import copy_as
from planner.engine.core.editing.renaming import without_broken_references
from planner.engine.core.editing.value_changes import changes
from planner.engine.core.paths import Names, map_parts, path
from planner.engine.core.plan import Plan
from planner.engine.core.running.kept_hosts import (
    HOST_HARDWARE,
    kept_node_names,
    with_hosts_retired,
)
from planner.engine.core.text.name_series import next_name
from planner.engine.designer.assumptions import assume, has_reason, with_reason
from planner.engine.designer.reasons import REASONS, USUAL_NODE_COUNT
from planner.engine.schema import Node
from planner.engine.sizing.node_size import USUAL_NODES, usual_node_count

# The number of nodes has no field that could be marked as assumed. Instead, the assumption about
# their names has the reason ``USUAL_NODE_COUNT`` for as long as nobody has entered a number.
NODE_NAME_FIELD = "nodes/*/name"


class _NewNodeValue(NamedTuple):
    """A value of an added node, compared with the node that it was copied from."""

    field: str
    path: str
    equals_original: bool
    is_assumed_on_original: bool


def has_usual_count(plan: Plan) -> bool:
    """Return whether the number of nodes is assumed.

    REST and imports can change the nodes without updating the reason, so the number is checked too.
    Three nodes also count as assumed if two would do, or if their memory was entered.
    """
    is_marked = has_reason(plan, NODE_NAME_FIELD, USUAL_NODE_COUNT)
    follows_workload = plan.vms and not plan.is_existing
    if not (is_marked and follows_workload):
        return is_marked
    count = usual_node_count(plan)
    if len(plan.nodes) == USUAL_NODES != count:
        return count == 2 or not is_assumed(plan, "nodes", plan.nodes[0].name, "memory_gib")
    return len(plan.nodes) == count


def with_counted_nodes(plan: Plan) -> Plan:
    """Return the plan with its number of nodes marked as entered."""
    return with_reason(plan, NODE_NAME_FIELD, REASONS[NODE_NAME_FIELD])


def with_node_count(
    plan: Plan, count: int, others: Iterable[Plan], leaving: Collection[str] = ()
) -> Plan:
    """Return the plan with nodes added or removed, keeping its sites as even as possible.

    The nodes named in ``leaving`` are the first to be removed.
    """
    nodes = list(plan.nodes)
    new_plan = plan
    while len(nodes) > count:
        removed_node = _node_to_remove(plan, nodes, leaving)
        nodes.remove(removed_node)
        new_plan = with_hosts_retired(new_plan, [removed_node.name])
        new_plan = remove_accepted(new_plan, path("nodes", removed_node.name))
    while len(nodes) < count:
        original = _node_to_copy(plan, nodes)
        name = next_node_name(plan, nodes, original.site, others)
        if plan.is_existing and plan.has_storage("storage_spaces_direct"):
            original = replace(original, drives=fullest_node(plan).drives)
        nodes.append(_copy_node(original, name))
    new_plan = replace(new_plan, nodes=tuple(nodes))
    if plan.is_existing and count > len(plan.nodes):
        new_plan = _with_access_for_new_nodes(plan, new_plan)
    return without_broken_references(new_plan, plan)


def next_node_name(
    plan: Plan, nodes: Sequence[Node], site: str | None, others: Iterable[Plan] = ()
) -> str:
    """Return the name that follows those of ``nodes``. A retired node still holds its name."""
    used_names = names_in_use((plan, plan.baseline or plan, *others))
    return next_name(
        _last_numbered_name(nodes, site), [*used_names, *(node.name for node in nodes)]
    )


def fullest_node(plan: Plan) -> Node:
    """Return the node with the most raw capacity. Another one may be missing a failed drive."""

    def raw_gib(node: Node) -> float:
        return sum((drive.count or 0) * (drive.size_gib or 0) for drive in node.drives)

    return max(plan.nodes, key=raw_gib)


def _with_access_for_new_nodes(before: Plan, plan: Plan) -> Plan:
    """Add the new nodes to each list that names all the others, as a cluster report's lists do."""
    added_names = [node.name for node in plan.nodes[len(before.nodes) :]]

    def extend(_: Names, names: tuple[str, ...] | None) -> tuple[str, ...] | None:
        if names and {name.casefold() for name in names} >= before.node_by_name.keys():
            return (*names, *added_names)
        return names

    for pattern in ("storage/volumes/*/presented_to", "vms/*/owners"):
        plan = map_parts(plan, pattern, extend)
    return plan


def _node_to_remove(plan: Plan, nodes: Sequence[Node], leaving: Collection[str]) -> Node:
    """Return a node that is leaving, or else the last node of the largest site. Kept hosts stay."""
    site_sizes = Counter(node.site for node in nodes)

    def rank(node: Node) -> tuple[bool, bool, int]:
        return node.name in leaving, node.name not in kept_node_names(plan), site_sizes[node.site]

    return max(reversed(nodes), key=rank)


def _node_to_copy(plan: Plan, nodes: Sequence[Node]) -> Node:
    """Return the plan's last node in the site with the fewest ``nodes``.

    A node with assumed memory is preferred, because the designer may resize its copy. After
    that, a change prefers the largest node.
    """
    sites = [node.site for node in nodes]

    def rank(node: Node) -> tuple[int, int, bool, bool, float]:
        is_kept = node.name in kept_node_names(plan)
        has_entered_memory = not is_assumed(plan, "nodes", node.name, "memory_gib")
        memory_gib = (node.memory_gib or 0) if plan.is_change else 0
        return (
            sites.count(node.site),
            sites.index(node.site),
            is_kept,
            has_entered_memory,
            -memory_gib,
        )

    return min(reversed(plan.nodes), key=rank)


def _last_numbered_name(nodes: Sequence[Node], site: str | None) -> str:
    """Return the name from which the numbering of a site's nodes continues."""
    for node in reversed(nodes):
        if node.site == site and any(character.isdigit() for character in node.name):
            return node.name
    return f"HV{len(nodes):02}"


def _copy_node(original: Node, name: str) -> Node:
    copy = copy_as(original, name)
    # A direct cable has only two ends, so the copy cannot join its network.
    direct_nics = {nic.name for nic in original.nics if is_cabled_directly(nic)}
    interfaces = [interface for interface in copy.interfaces if interface.via not in direct_nics]
    return replace(copy, interfaces=tuple(interfaces))


def with_copied_assumptions(before: Plan, after: Plan) -> Plan:
    """Mark the values of a copied node as assumed if they are assumed on the original."""
    paths_by_field: dict[str, list[str]] = {}
    for value in _values_of_new_nodes(before, after):
        # A copy always has another name, which is assumed if the original's name is.
        is_copied = value.equals_original or value.field == NODE_NAME_FIELD
        if is_copied and value.is_assumed_on_original:
            paths_by_field.setdefault(value.field, []).append(value.path)
    return assume(after, paths_by_field)


def with_copied_confirmations(before: Plan, after: Plan) -> Plan:
    """Mark the values of a copied node as entered if they are entered on the original."""
    paths = set()
    fields = set()
    for value in _values_of_new_nodes(before, after):
        if value.equals_original and not value.is_assumed_on_original:
            paths.add(value.path)
            fields.add(value.field)
    return confirm(after, paths, fields) if paths else after


def _values_of_new_nodes(before: Plan, after: Plan) -> Iterator[_NewNodeValue]:
    for node in after.nodes[len(before.nodes) :]:
        is_new = node.name.casefold() not in before.node_by_name
        original = find_original(node, before.nodes) if is_new else None
        if original is None:
            continue
        differences = _differences(original, node)
        if not kept_node_names(after).isdisjoint((original.name, node.name)):
            differences.update(HOST_HARDWARE)  # A kept host says nothing about another server.
        for value in changes(None, node, prefix="nodes/*/"):  # all of the node's values
            yield _NewNodeValue(
                field=value.field,
                path=path("nodes", node.name, *value.names),
                equals_original=value.names not in differences,
                is_assumed_on_original=is_assumed(before, "nodes", original.name, *value.names),
            )


def find_original(copy: Node, nodes: Sequence[Node]) -> Node | None:
    """Return the node that is most similar to ``copy``, among those with the same NIC names."""
    candidates = [node for node in reversed(nodes) if _nic_names(node) == _nic_names(copy)]
    return min(candidates, key=lambda node: len(_differences(node, copy)), default=None)


def _nic_names(node: Node) -> list[str]:
    return [nic.name for nic in node.nics]


def _differences(node: Node, other: Node) -> set[Names]:
    return {change.names for change in changes(node, other)}
