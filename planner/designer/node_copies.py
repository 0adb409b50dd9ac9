"""Adds nodes as copies of existing ones, and removes nodes."""

from collections.abc import Iterable
from dataclasses import replace

from planner.analysis.network_layout.cables import is_cabled_directly
from planner.analysis.several_clusters import names_in_use
from planner.core.accepted_findings import remove_accepted
from planner.core.assumptions import confirm, is_assumed
from planner.core.copies import copy_as
from planner.core.grouping import by_key
from planner.core.name_series import next_name
from planner.core.parts import changes
from planner.core.plan import Plan, path
from planner.core.renaming import without_broken_references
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


def with_node_count(plan: Plan, count: int, others: Iterable[Plan]) -> Plan:
    """Return the plan with nodes added or removed, keeping its sites as even as possible."""
    nodes, changed = list(plan.nodes), plan

    def in_site(node: Node) -> int:
        return sum(each.site == node.site for each in nodes)

    def oddness(node: Node) -> tuple[int, bool]:
        return in_site(node), not is_assumed(plan, "nodes", node.name, "memory_gib")

    while len(nodes) > count:
        nodes.remove(last := max(reversed(nodes), key=in_site))
        changed = remove_accepted(changed, path("nodes", last.name))
    while len(nodes) < count:
        like = min(
            plan.nodes[::-1] if len({e.site for e in nodes}) == 1 else plan.nodes, key=oddness
        )
        taken = [*names_in_use((plan, *others)), *(each.name for each in nodes)]
        series = (
            e.name for e in reversed(nodes) if e.site == like.site and any(map(str.isdigit, e.name))
        )
        copy = copy_as(like, next_name(next(series, f"HV{len(nodes):02}"), taken))
        direct = {nic.name for nic in like.nics if is_cabled_directly(nic)}  # nothing to plug into
        nodes.append(
            replace(copy, interfaces=tuple(e for e in copy.interfaces if e.via not in direct))
        )
    return without_broken_references(replace(changed, nodes=tuple(nodes)), plan)


def with_copied_assumptions(before: Plan, after: Plan) -> Plan:
    """Give each value of a copied node the state that it has on the original: assumed or not.

    A new node counts as a copy if it has the same NICs as another one.
    """
    assumed, entered = [], set()
    originals = [each for each in before.nodes if each.name.casefold() in after.node_by_name]
    for node in after.nodes[len(before.nodes) :]:
        names = [nic.name for nic in node.nics]
        alike = [each for each in originals if names == [e.name for e in each.nics]]
        if node.name.casefold() in before.node_by_name or not alike:
            continue
        differences = {e.name: {c.names for c in changes(e, node)} for e in reversed(alike)}
        like = min(differences, key=lambda name: len(differences[name]))
        for each in changes(None, node, start="nodes/*/"):
            place = path("nodes", node.name, *each.names)
            is_copied = each.names not in differences[like]
            if is_assumed(before, "nodes", like, *each.names):
                assumed += [(each.field, place)] * (is_copied or each.field == NAMES)
            elif is_copied:
                entered.add(place)
    fields = [each.field for each in after.assumed if each.field.startswith("nodes/") and entered]
    return confirm(assume(after, by_key(assumed)), entered, fields) if assumed or entered else after
