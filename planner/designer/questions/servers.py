"""Reads and writes the answers about the number of nodes and their servers."""

from __future__ import annotations

from dataclasses import replace
from math import inf
from typing import TYPE_CHECKING, Any, NamedTuple

from planner.analysis.several_clusters import names_in_use
from planner.core.assumptions import is_assumed
from planner.core.derived_values import processor_vendor
from planner.core.name_series import free_names
from planner.core.paths import Names, PartIndex, map_parts
from planner.core.plan import Plan
from planner.designer.assumptions import assume_changes, with_entered, with_reason
from planner.designer.node_copies import (
    NAMES,
    with_copied_confirmations,
    with_counted_nodes,
    with_node_count,
)
from planner.designer.questions.certification import with_model
from planner.designer.questions.question import AnswersError
from planner.designer.reasons import USUAL_NODE_COUNT
from planner.schema import Node
from planner.sizing.node_count import in_sites
from planner.sizing.node_size import FIRST_NODE

if TYPE_CHECKING:
    from planner.designer.questions.answers import Answers


class Server(NamedTuple):
    """What the user entered about a node. The designer suggests whatever is None."""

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


IN_NODE: dict[str, Names] = {
    **{name: ("processor", name) for name in Server._fields},
    "server_vendor": ("vendor",),
    "server_model": ("model",),
    "processor": ("processor", "model"),
    "processor_vendor": ("processor", "vendor"),
    "memory_gib": ("memory_gib",),
}


def with_nodes(plan: Plan, answers: Answers) -> Plan:
    if plan.nodes:
        new = with_node_count(plan, answers.nodes, answers.others, answers.leaving)
    else:
        names = free_names(FIRST_NODE, answers.nodes, names_in_use(answers.others))
        new = replace(plan, nodes=in_sites(plan, (Node(name=name) for name in names)))
    new = with_copied_confirmations(plan, assume_changes(plan, new))
    is_usual = "nodes" in answers.defaults
    return with_reason(new, NAMES, USUAL_NODE_COUNT) if is_usual else with_counted_nodes(new)


def with_server_model(plan: Plan, answers: Answers) -> Plan:
    return map_parts(plan, "nodes/*", lambda _, node: with_model(node, answers.server_model))


def servers(plan: Plan) -> tuple[Server, ...]:
    index = PartIndex(plan)

    def entered(*at: str) -> Any:
        return None if is_assumed(plan, *at) else index[at]

    return tuple(
        Server(*(entered("nodes", node.name, *names) for names in IN_NODE.values()))
        for node in plan.nodes
    )


def with_servers(plan: Plan, answers: Answers) -> Plan:
    if not answers.servers:
        return plan
    if len(answers.servers) != len(plan.nodes):
        raise AnswersError(
            "servers", f"Describe all {len(plan.nodes)} nodes, or change their number."
        )
    nodes, values = [], dict[Names, Any]()
    for row, (node, old_server, now) in enumerate(
        zip(plan.nodes, servers(plan), answers.servers, strict=True)
    ):
        _check(row, now)
        nodes.append(with_model(node, now.server_model))
        pairs = zip(IN_NODE.values(), old_server, now, strict=True)
        values |= {("nodes", node.name, *names): new for names, old, new in pairs if new != old}
    return with_entered(replace(plan, nodes=tuple(nodes)), values)


def _check(row: int, server: Server) -> None:
    for name in ("sockets", "cores_per_socket", "memory_gib"):
        if (size := getattr(server, name)) is not None and not 0 < size < inf:
            message = f"Enter sizes greater than 0 for server {row + 1}, or leave them blank."
            raise AnswersError("servers", message, (row, name))
    if len({processor_vendor(server.processor), server.processor_vendor} - {None}) > 1:
        message = f"{server.processor} is from a different vendor. Change the vendor or the model."
        raise AnswersError("servers", message, (row, "processor"))
