"""Template context for the effect of a failure on VMs and quorum, and for draining nodes."""

from collections.abc import Iterable, Iterator, Sequence
from typing import Any

from django.core.paginator import Paginator

from planner.engine.analysis.failures import (
    Component,
    FailureMatrix,
    FailureResult,
    simulate_failure,
)
from planner.engine.analysis.failures.cluster_state import witness_disk
from planner.engine.analysis.failures.failed_components import failed_components
from planner.engine.analysis.placement import place_all
from planner.engine.analysis.placement.drain import drain_node
from planner.engine.analysis.quorum.sites import site_topology
from planner.engine.analysis.quorum.timeline import (
    WITNESS,
    QuorumComponent,
    failures_left,
    simulate_events,
)
from planner.engine.analysis.quorum.timeline_text import step_text, votes_text
from planner.engine.core.grouping import by_key
from planner.engine.core.plan import Plan
from planner.engine.core.running.health import serious_faults
from planner.engine.core.text.formatting import pluralize
from planner.engine.core.text.name_ranges import abbreviate_names, natural_sorted
from planner.engine.core.workload.vms import clustered_load
from planner.engine.diagrams.cluster.maintenance import maintenance_state
from planner.engine.documents.chapters.operations.recovery import recovery_lines
from planner.engine.documents.chapters.reasoning import node_drain
from planner.engine.rules import Report
from planner.engine.schema import Node
from planner.web.checks.failure_summary import explanation, figures, headline, intact_summary
from planner.web.parts.failure_selection import components_title

SIGNS = {
    "unnoticed": "pass",
    "no_live_migration": "warn",
    "failover": "live",
    "degraded": "warn",
    "outage": "fail",
    "unknown": "undecided",
}
MAX_NAMED = 200  # names or name ranges per list
MIN_NAMED = 8  # lower limit for each node's list of VMs
SHORT = 8  # up to this many VMs are named even if all are affected
VMS_PER_PAGE = 50
NODES_PER_PAGE = 16  # in a full cluster, each node may need a placement search


def intact_outcome(plan: Plan, matrix: FailureMatrix, report: Report) -> dict[str, Any]:
    """Return the template context for the cluster before anything fails."""
    intact = simulate_failure(plan, ())
    title, answer, effect = intact_summary(plan, intact, matrix, report)
    unknown = [row.loss for row in matrix.singles if row.loss.is_undecided]
    return {
        "event": "No further failure" if serious_faults(plan) else "Nothing has failed",
        "title": title,
        "sign": SIGNS.get(effect, ""),
        "answer": answer,
        "figures": figures(plan, intact),
        "failure": None,
        "missing": [
            *place_all(plan).undecided,
            *(place for loss in unknown for place in loss.rests_on),
        ],
    }


def failure_outcome(plan: Plan, parts: Sequence[Component], *, in_order: bool) -> dict[str, Any]:
    """Return the template context that describes what happens if the components ``parts`` fail.

    With ``in_order``, they fail one after another instead of all at once.
    """
    failure = simulate_failure(plan, parts, in_order=in_order)
    facts = [*_vm_facts(plan, failure), *_cluster_facts(plan, failure, in_order=in_order)]
    if len(parts) == 1 and parts[0].kind == "node":
        drain = drain_node(plan, _node_of(plan, parts[0]))
        facts.append(("With a planned drain", [node_drain.drain_answer(plan, drain)]))
    facts.append(("Disaster recovery", list(recovery_lines(plan, failure))))
    pace = " one at a time" if in_order else ""
    failed = "has failed" if len(parts) == 1 else f"have failed{pace}"
    return {
        "event": f"{components_title(*parts)} {failed}",
        "title": headline(plan, failure),
        "sign": SIGNS[failure.label],
        "effect": failure.title,
        "answer": explanation(plan, failure),
        "figures": figures(plan, failure),
        "failure": failure,
        "facts": [(name, lines) for name, lines in facts if any(lines)],
        "missing": failure.rests_on,
    }


def _vm_facts(plan: Plan, failure: FailureResult) -> Iterator[tuple[str, list[str]]]:
    """Yield a (label, lines of text) pair for each way in which a failure can affect VMs.

    An example label is "VMs restart on". The lines name or count the VMs, with ranges such as
    ``WEB-1 to WEB-5``.
    """
    vm_count = clustered_load(plan).vms
    all_stop = len(failure.vms_not_placed) > SHORT and len(failure.vms_not_placed) >= vm_count
    stopped = f"All {vm_count:,} VMs" if all_stop else _list_names(failure.vms_not_placed)
    yield ("VMs that remain offline" if failure.keeps_quorum else "Stopped VMs"), [stopped]
    yield "VMs without high availability", [_list_names(failure.gone)]
    yield "VMs restart on", _by_host(failure, failure.restarted)
    yield "VMs live migrate to", _by_host(failure, failure.moved)
    yield "VMs without network connectivity", [_list_names(failure.cut_off)]
    yield "VMs with redirected CSV access", [_list_names(failure.far)]


def _cluster_facts(
    plan: Plan, failure: FailureResult, *, in_order: bool
) -> Iterator[tuple[str, list[str]]]:
    yield "Quorum", _describe_quorum(plan, failure, in_order=in_order)
    yield (
        ("Running nodes" if failure.keeps_quorum else "Powered-on nodes"),
        [_list_names(failure.nodes_up)],
    )
    yield "Unavailable volumes", [_list_names(failure.volumes_lost)]
    yield "Unavailable networks", [_list_names(failure.networks_lost)]
    yield "Nodes with a lost storage path", [_list_names(failure.rerouted)]
    yield "Nodes without management access", [_list_names(failure.unmanaged)]


def _describe_quorum(plan: Plan, failure: FailureResult, *, in_order: bool) -> list[str]:
    """Return sentences that describe the quorum and the votes as the components fail.

    With ``in_order``, the components fail one after another, and each step is described. If a
    network failure separates nodes, the votes alone do not determine which nodes continue, so only
    the final result is given.
    """
    simulation = simulate_events(plan, _quorum_events(plan, failure.parts, in_order=in_order))
    running = set(map(str.casefold, failure.nodes_up)) if failure.keeps_quorum else set()
    votes_explain_result = simulation.now.running == running
    if not votes_explain_result:
        state = "Maintained" if failure.keeps_quorum else "Lost"
        return [f"{state} ({votes_text(failure.votes)})" if failure.votes else state]
    sentences = [step_text(simulation, index) for index in range(1, len(simulation.moments))]
    if failure.keeps_quorum:
        sentences.append(_describe_further_failures(failures_left(simulation.now)))
    return sentences


def _describe_further_failures(count: int) -> str:
    if not count:
        return "The cluster cannot tolerate any further node failures."
    pace = ", one at a time" if count > 1 else ""
    failures = pluralize(count, "more node failure")
    return f"The cluster can then keep quorum through {failures}{pace}."


def _quorum_events(
    plan: Plan, parts: Sequence[Component], *, in_order: bool
) -> list[tuple[QuorumComponent, ...]]:
    """Return what goes down at each step of a failure. A simultaneous failure has one step."""
    if not in_order:
        return [tuple(_components_down(plan, parts))]
    events = []
    already_down: list[QuorumComponent] = []
    for count in range(1, len(parts) + 1):
        down = list(_components_down(plan, parts[:count]))
        events.append(tuple(component for component in down if component not in already_down))
        already_down = down
    return events


def _components_down(plan: Plan, parts: Sequence[Component]) -> Iterator[QuorumComponent]:
    """Yield the nodes, site links and witness that go down when these components fail."""
    failed = failed_components(plan, parts)
    for index, node in enumerate(plan.nodes):
        if node.name.casefold() in failed.nodes:
            yield QuorumComponent("node", index)
    for index, line in enumerate(site_topology(plan).lines):
        if line.name.casefold() in failed.links:
            yield QuorumComponent("line", index)
    witness = plan.quorum.witness
    if witness.type in (None, "none"):
        return
    disk = witness_disk(plan) if witness.type in ("disk", "disk_only") else None
    is_disk_lost = disk is not None and disk.name in simulate_failure(plan, parts).volumes_lost
    if failed.witness or is_disk_lost:
        yield WITNESS


def _list_names(names: Iterable[str], limit: int = MAX_NAMED) -> str:
    return abbreviate_names(natural_sorted(names), limit)


def _by_host(failure: FailureResult, vms: Iterable[str]) -> list[str]:
    """Return one line per node that lists which of the VMs run there after the failure."""
    hosts = by_key((failure.hosts[name], name) for name in vms)
    limit = max(MIN_NAMED, MAX_NAMED // max(1, len(hosts)))
    return [f"{host}: {_list_names(hosts[host], limit)}" for host in natural_sorted(hosts)]


def drain_outcome(plan: Plan, parts: Sequence[Component], page: str | None) -> dict[str, Any]:
    """Return the template context that shows the effect and duration of draining nodes.

    ``parts`` holds the selected nodes. Without a selection, every node is drained in turn.
    """
    if len(parts) == 1:
        return _single_drain_outcome(plan, parts[0], page)
    selected_nodes = [_node_of(plan, part) for part in parts]
    return _rolling_drain_outcome(plan, selected_nodes or plan.nodes, page)


def _node_of(plan: Plan, part: Component) -> Node:
    return plan.node_by_name[part.last.casefold()]


def _single_drain_outcome(plan: Plan, part: Component, page_number: str | None) -> dict[str, Any]:
    """Describe draining one node, with a page of the table that says where its VMs go."""
    node = _node_of(plan, part)
    drain = drain_node(plan, node)
    answer = node_drain.drain_answer(plan, drain)
    moves = Paginator(tuple(node_drain.moves_table(drain)), VMS_PER_PAGE).get_page(page_number)
    return {
        "event": "Planned maintenance",
        "title": f"Draining {node.name}",
        "sign": "" if drain.possible else "warn",
        "failure": maintenance_state(plan, drain, answer) if drain.possible else None,
        "answer": answer,
        "workings": node_drain.drain_time_workings(drain),
        "remark": node_drain.drain_network_note(plan, drain),
        "moves": moves,
        "page": moves,
        "missing": drain.undecided,
    }


def _rolling_drain_outcome(
    plan: Plan, nodes: Sequence[Node], page_number: str | None
) -> dict[str, Any]:
    """Describe draining nodes one at a time. Only the nodes on the requested page are simulated."""
    node_page = Paginator(nodes, NODES_PER_PAGE).get_page(page_number)
    rolling_drain = node_drain.drain_one_by_one(plan, list(node_page))
    table = None
    missing_values = []
    if rolling_drain:
        table = node_drain.drain_table(rolling_drain)
        missing_values = [value for drain in rolling_drain.drains for value in drain.undecided]
    return {
        "event": "Planned maintenance",
        "title": "Draining one node at a time",
        "sign": "" if rolling_drain and rolling_drain.possible else "warn",
        "failure": None,
        "answer": node_drain.round_answer(plan, rolling_drain),
        "drains": table,
        "remark": "" if node_page.has_other_pages() else node_drain.failure_during_drain(plan),
        "page": node_page,
        "missing": missing_values,
    }
