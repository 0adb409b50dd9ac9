"""Redesigns one part of a hand-made plan: its number of nodes, its NIC ports or its storage.

Only that part and what depends on it change, and existing names and addresses stay where they can.
"""

from dataclasses import replace

from planner.analysis.network_layout.new_numbers import with_new_numbers
from planner.analysis.several_clusters import names_in_use
from planner.core.accepted_findings import remove_accepted
from planner.core.assumptions import assumed_places
from planner.core.copies import copy_as
from planner.core.name_series import extend_names
from planner.core.plan import Plan, path
from planner.core.renaming import without_broken_references
from planner.schema import Node
from planner.sizing.answers import Answers
from planner.sizing.network_redesign import with_new_layout, with_nic_ports
from planner.sizing.nodes import make_nodes, with_fitting_size
from planner.sizing.storage_redesign import with_storage_details, with_storage_type

ABOUT_SIZE = frozenset({"nodes", "vms", "failures", "growth_percent"})


def redesign(plan: Plan, before: Answers, after: Answers) -> Plan:
    """Return the plan with the changes of structure between two sets of answers applied."""
    changed = after.changed_from(before)
    if "nodes" in changed and after.nodes != len(plan.nodes):
        plan = _with_node_count(plan, after)
    if changed & ABOUT_SIZE and _has_assumed_sizes(plan, before):
        plan = with_fitting_size(plan, after.server)
    is_other_storage = "storage" in changed and after.storage != plan.storage.type
    has_other_ports = "nics" in changed and any(len(e.nics) != len(after.nics) for e in plan.nodes)
    if is_other_storage:
        plan = with_storage_type(plan, after)
    else:
        plan = with_storage_details(plan, after, changed)
    if has_other_ports:
        plan = with_nic_ports(plan, after)
    if is_other_storage or has_other_ports or ("layout" in changed and after.has_two_layouts):
        plan = with_new_layout(plan, after)
    return plan


def _has_assumed_sizes(plan: Plan, answers: Answers) -> bool:
    is_open = answers.server.memory_gib is None or answers.server.cores_per_socket is None
    return is_open and any(e.field == "nodes/*/memory_gib" for e in assumed_places(plan).values())


def _with_node_count(plan: Plan, answers: Answers) -> Plan:
    """Return the plan with nodes added or removed, keeping its sites as even as possible."""
    if not plan.nodes:
        return replace(plan, nodes=make_nodes(answers))
    nodes, changed = list(plan.nodes), plan
    while len(nodes) > answers.nodes:
        last = max(reversed(nodes), key=lambda node: _in_site(nodes, node))
        nodes.remove(last)
        changed = remove_accepted(changed, path("nodes", last.name))
    while len(nodes) < answers.nodes:
        like = min(reversed(nodes), key=lambda node: _in_site(nodes, node))
        taken = [*names_in_use(answers.others), *(each.name for each in nodes)]
        nodes.append(copy_as(like, extend_names([like.name], 2, taken)[-1]))
    changed = without_broken_references(replace(changed, nodes=tuple(nodes)))
    return with_new_numbers(_with_volumes_presented(changed, plan), plan, answers.others)


def _in_site(nodes: list[Node], node: Node) -> int:
    return sum(each.site == node.site for each in nodes)


def _with_volumes_presented(plan: Plan, before: Plan) -> Plan:
    """Return the plan with the volumes that named all former nodes presented to new ones too."""
    former, names = ({node.name for node in each.nodes} for each in (before, plan))
    volumes = tuple(
        replace(volume, presented_to=tuple(node.name for node in plan.nodes))
        if names > former and set(volume.presented_to or ()) == former
        else volume
        for volume in plan.storage.volumes
    )
    return replace(plan, storage=replace(plan.storage, volumes=volumes))
