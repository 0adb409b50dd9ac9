"""Adds nodes as copies of existing ones, and removes nodes."""

from collections.abc import Collection, Iterable, Iterator
from dataclasses import replace

from planner.analysis.network_layout.cables import is_cabled_directly
from planner.analysis.several_clusters import names_in_use
from planner.core.accepted_findings import remove_accepted
from planner.core.assumptions import confirm, is_assumed
from planner.core.copies import copy_as
from planner.core.grouping import by_key
from planner.core.name_series import next_name
from planner.core.paths import path
from planner.core.plan import Plan
from planner.core.renaming import without_broken_references
from planner.core.value_changes import changes
from planner.designer.assumptions import assume, has_reason, with_reason
from planner.designer.reasons import REASONS, USUAL_NODE_COUNT
from planner.schema import Node
from planner.sizing.node_size import usual_node_count

NAMES = "nodes/*/name"  # The number of nodes has no field, so this field's reason stands for it.


def has_usual_count(plan: Plan) -> bool:
    """Return whether nobody has chosen the number of nodes. A program may have changed it."""
    is_marked = has_reason(plan, NAMES, USUAL_NODE_COUNT)
    return is_marked and (not plan.vms or len(plan.nodes) == usual_node_count(plan))


def with_counted_nodes(plan: Plan) -> Plan:
    """Return the plan with its number of nodes marked as chosen."""
    return with_reason(plan, NAMES, REASONS[NAMES])


def with_node_count(
    plan: Plan, count: int, others: Iterable[Plan], leaving: Collection[str] = ()
) -> Plan:
    """Return the plan with nodes added or removed, keeping its sites as even as possible.

    The nodes named in ``leaving`` are the first to be removed.
    """
    nodes, changed = list(plan.nodes), plan

    def in_site(node: Node) -> int:
        return sum(other.site == node.site for other in nodes)

    def oddness(node: Node) -> tuple[int, int, bool]:
        is_entered = not is_assumed(plan, "nodes", node.name, "memory_gib")
        return in_site(node), [other.site for other in nodes].index(node.site), is_entered

    while len(nodes) > count:
        nodes.remove(
            last := max(reversed(nodes), key=lambda node: (node.name in leaving, in_site(node)))
        )
        changed = remove_accepted(changed, path("nodes", last.name))
    while len(nodes) < count:
        like = min(reversed(plan.nodes), key=oddness)
        used_names = [*names_in_use((plan, *others)), *(node.name for node in nodes)]
        series = (
            node.name
            for node in reversed(nodes)
            if node.site == like.site and any(map(str.isdigit, node.name))
        )
        copy = copy_as(like, next_name(next(series, f"HV{len(nodes):02}"), used_names))
        copy = replace(copy, owned=False, owned_memory_gib=None) if like.owned else copy
        direct = {nic.name for nic in like.nics if is_cabled_directly(nic)}  # nothing to plug into
        interfaces = tuple(
            interface for interface in copy.interfaces if interface.via not in direct
        )
        nodes.append(replace(copy, interfaces=interfaces))
    return without_broken_references(replace(changed, nodes=tuple(nodes)), plan)


def with_copied_assumptions(before: Plan, after: Plan) -> Plan:
    """Mark the values of a copied node as assumed if they are assumed on the original."""
    return assume(after, by_key(_copied_values(before, after, assumed=True)))


def with_copied_confirmations(before: Plan, after: Plan) -> Plan:
    """Mark the values of a copied node as confirmed if they are confirmed on the original."""
    fields = {place: field for field, place in _copied_values(before, after, assumed=False)}
    return confirm(after, fields, set(fields.values())) if fields else after


def _copied_values(before: Plan, after: Plan, *, assumed: bool) -> Iterator[tuple[str, str]]:
    """Yield fields and paths. A new node is a copy of the most similar one with the same NICs."""
    for node in after.nodes[len(before.nodes) :]:
        candidates = [
            original
            for original in before.nodes
            if [nic.name for nic in original.nics] == [nic.name for nic in node.nics]
        ]
        if node.name.casefold() in before.node_by_name or not candidates:
            continue
        differences = {
            original.name: {change.names for change in changes(original, node)}
            for original in reversed(candidates)
        }
        like = min(differences, key=lambda name: len(differences[name]))
        for change in changes(None, node, prefix="nodes/*/"):
            is_copied = change.names not in differences[like] or (assumed and change.field == NAMES)
            if is_copied and is_assumed(before, "nodes", like, *change.names) == assumed:
                yield change.field, path("nodes", node.name, *change.names)
