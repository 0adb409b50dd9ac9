"""Reads and writes the answers about the number of nodes and their servers."""

from __future__ import annotations

from dataclasses import replace
from math import inf
from typing import TYPE_CHECKING, Any, NamedTuple

from planner.engine.analysis.several_clusters import names_in_use
from planner.engine.core.editing.assumptions import is_assumed
from planner.engine.core.editing.renaming import rename_all_references
from planner.engine.core.editing.value_changes import changes
from planner.engine.core.hardware.known_hardware.processors import processor_vendor
from planner.engine.core.paths import Names, find_value, map_parts, replace_at
from planner.engine.core.plan import Plan
from planner.engine.core.running.baseline import existing_device, renamed_baseline
from planner.engine.core.running.kept_hosts import kept_hosts, kept_node_names, other_nodes
from planner.engine.core.text.name_series import free_names
from planner.engine.designer.assumptions import assume_changes, with_entered, with_reason
from planner.engine.designer.changes.host_nodes import as_new_server, nodes_of_retired_hosts
from planner.engine.designer.node_copies import (
    NODE_NAME_FIELD,
    find_original,
    with_copied_confirmations,
    with_counted_nodes,
    with_node_count,
)
from planner.engine.designer.questions.certification import with_model
from planner.engine.designer.questions.question import AnswersError
from planner.engine.designer.reasons import USUAL_NODE_COUNT
from planner.engine.schema import Node
from planner.engine.sizing.node_count import in_sites
from planner.engine.sizing.node_size import FIRST_NODE

if TYPE_CHECKING:
    from planner.engine.designer.questions.answers import Answers


class Server(NamedTuple):
    """What the user entered about a node. None means that the value is assumed or empty."""

    server_vendor: str | None = None
    server_model: str | None = None
    processor: str | None = None
    processor_vendor: str | None = None
    sockets: int | None = None
    cores_per_socket: int | None = None
    memory_gib: float | None = None
    x64: bool | None = None
    hardware_virtualization: bool | None = None
    dep: bool | None = None


PATH_IN_NODE: dict[str, Names] = {  # for each field of ``Server``
    "server_vendor": ("vendor",),
    "server_model": ("model",),
    "processor": ("processor", "model"),
    "processor_vendor": ("processor", "vendor"),
    "sockets": ("processor", "sockets"),
    "cores_per_socket": ("processor", "cores_per_socket"),
    "memory_gib": ("memory_gib",),
    "x64": ("processor", "x64"),
    "hardware_virtualization": ("processor", "hardware_virtualization"),
    "dep": ("processor", "dep"),
}


def with_nodes(plan: Plan, answers: Answers) -> Plan:
    kept = [host for host in answers.hosts if host.becomes_node]
    if len(kept) > answers.nodes and answers.is_entered("nodes"):
        message = (
            f"{len(kept)} hosts become nodes, but the cluster has only {answers.nodes}. Enter the "
            "final number of nodes, including those hosts, or keep fewer hosts."
        )
        raise AnswersError("nodes", message)
    if plan.nodes:
        leaving = (*answers.leaving, *nodes_of_retired_hosts(plan, kept))
        new_plan = with_node_count(plan, answers.nodes, answers.others, leaving)
        new_plan = _with_returning_nodes(plan, new_plan, answers)
    else:
        names = free_names(FIRST_NODE, answers.nodes, names_in_use(answers.others))
        new_plan = replace(plan, nodes=in_sites(plan, (Node(name=name) for name in names)))
    new_plan = with_copied_confirmations(plan, assume_changes(plan, new_plan))
    if plan.nodes and not other_nodes(plan):  # Nobody wants to buy a copy of a kept host.
        for copy in other_nodes(new_plan):
            new_plan = as_new_server(new_plan, copy, None)
    if answers.is_entered("nodes"):
        return with_counted_nodes(new_plan)
    return with_reason(new_plan, NODE_NAME_FIELD, USUAL_NODE_COUNT)


def _with_returning_nodes(before: Plan, plan: Plan, answers: Answers) -> Plan:
    """Let the servers that a change has removed take the place of new ones that are like them."""
    if not all(existing_device(before, node) for node in before.nodes):
        return plan  # The removed servers may have been replaced.
    for position in range(len(before.nodes), len(plan.nodes)):
        copy = plan.nodes[position]
        if node := _find_returning_node(before, plan, position, answers):
            plan = replace_at(plan, ("nodes", position), node)
            plan = rename_all_references(plan, "nodes", {copy.name: node.name})
    return plan


def _find_returning_node(before: Plan, plan: Plan, position: int, answers: Answers) -> Node | None:
    """Return a removed server that suits the answers, with what the kept ones have gained since."""
    today = renamed_baseline(before)
    copy = plan.nodes[position]
    sibling = find_original(copy, before.nodes) or before.nodes[-1]
    sibling_today = today.node_by_name[sibling.name.casefold()]
    wanted = like_sibling = _entered_server(before, sibling)
    if len(answers.servers) == len(plan.nodes):
        wanted = answers.servers[position]
    for node in today.nodes:
        if node.name.casefold() in plan.node_by_name or node.site != copy.site:
            continue
        server = _entered_server(today, node)
        is_twin = wanted == like_sibling and server == _entered_server(today, sibling_today)
        if is_twin or server == wanted:
            changed_fields = {change.names[0] for change in changes(sibling_today, sibling)}
            changed_fields -= {"former_name"}
            return replace(node, **{field: getattr(copy, field) for field in changed_fields})
    return None


def with_server_model(plan: Plan, answers: Answers) -> Plan:
    def with_answer(_: Names, node: Node) -> Node:
        is_kept = node.name in kept_node_names(plan)
        return node if is_kept else with_model(node, answers.server_model)

    return map_parts(plan, "nodes/*", with_answer)


def servers(plan: Plan) -> tuple[Server, ...]:
    return tuple(_entered_server(plan, node) for node in other_nodes(plan))


def _entered_server(plan: Plan, node: Node) -> Server:
    entered_values = {
        field: find_value(node, names)
        for field, names in PATH_IN_NODE.items()
        if not is_assumed(plan, "nodes", node.name, *names)
    }
    return Server(**entered_values)


def with_servers(plan: Plan, answers: Answers) -> Plan:
    if not answers.servers:
        return plan
    described_nodes = other_nodes(plan)
    if len(answers.servers) != len(described_nodes):
        message = f"Describe all {len(plan.nodes)} nodes, or change their number."
        if kept_hosts(plan):
            message = (
                "Describe each node that is not an existing host. Their number is "
                f"{len(described_nodes)}."
            )
        raise AnswersError("servers", message)
    nodes = list(plan.nodes)
    changed_values: dict[Names, Any] = {}
    for row, node in enumerate(described_nodes):
        old_server = _entered_server(plan, node)
        new_server = answers.servers[row]
        _check_server(row, new_server)
        nodes[plan.nodes.index(node)] = with_model(node, new_server.server_model)
        for field, names in PATH_IN_NODE.items():
            value = getattr(new_server, field)
            if value != getattr(old_server, field):
                changed_values[("nodes", node.name, *names)] = value
    return with_entered(replace(plan, nodes=tuple(nodes)), changed_values)


def _check_server(row: int, server: Server) -> None:
    for name in ("sockets", "cores_per_socket", "memory_gib"):
        if (size := getattr(server, name)) is not None and not 0 < size < inf:
            message = f"Enter sizes greater than 0 for server {row + 1}, or leave them blank."
            raise AnswersError("servers", message, (row, name))
    if len({processor_vendor(server.processor), server.processor_vendor} - {None}) > 1:
        message = f"{server.processor} is from a different vendor. Change the vendor or the model."
        raise AnswersError("servers", message, (row, "processor"))
