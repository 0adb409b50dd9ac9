"""The headline and the figures that sum up a simulated failure beside the cluster drawing."""

from collections.abc import Collection, Iterator, Sequence
from itertools import islice
from typing import NamedTuple

from planner.engine.analysis.failures import FailureMatrix, FailureResult, FailureRow
from planner.engine.analysis.failures.effects import (
    DEGRADED,
    FAILOVER,
    NO_LIVE_MIGRATION,
    OUTAGE,
    UNNOTICED,
    Outage,
    Symptom,
)
from planner.engine.analysis.failures.explanations import Reason, Topic
from planner.engine.analysis.failures.impact import no_vm_can_run
from planner.engine.analysis.failures.phrases import names_text
from planner.engine.analysis.failures.vm_outcomes import vms_without_storage
from planner.engine.analysis.placement import place_all
from planner.engine.core.plan import Plan
from planner.engine.core.text.formatting import pluralize
from planner.engine.core.workload.vms import manually_started_vms
from planner.engine.rules import Report
from planner.engine.rules.expected_outages import is_expected_outage

MAX_NAMED_HOSTS = 3  # a headline counts the nodes if there are more
UNKNOWN = "Unknown"
NOT_KNOWN = "The impact on the VMs is not known yet"
DEGRADES = "Some failures leave VMs, networks or paths offline until the part is repaired."
RESTART = "Their users lose unsaved work and can usually reconnect within minutes."
OUTAGES = {
    Outage.NO_NODES: "The cluster stops",
    Outage.NO_QUORUM: "The cluster loses quorum and stops",
    Outage.NO_STORAGE: "All VMs stop",
    Outage.NO_HOST: "All VMs stop",
    Outage.UNREACHABLE: "Users cannot reach any VM",
}


class Summary(NamedTuple):
    """A headline, a sentence that explains it, and the effect it describes ("" if unknown)."""

    title: str
    answer: str
    effect: str


def intact_summary(
    plan: Plan, intact: FailureResult, matrix: FailureMatrix, report: Report
) -> Summary:
    """Sum up the worst that a single failure can do.

    ``intact`` is the state without any failure. If VMs are down even then, that is said instead.
    """
    if intact.effect == OUTAGE:
        return Summary(headline(plan, intact), intact.why, OUTAGE)
    if down := intact.vms_not_placed:
        why = "which cannot be placed on any node"
        if vms_without_storage(plan).issuperset(down):
            why = "whose storage no node can access"
        return Summary(
            f"{pluralize(len(down), 'VM')} cannot run, even without a failure",
            f"The results exclude {names_text(down)}, {why}.",
            OUTAGE,
        )
    if outages := [row for row in matrix.singles if row.loss.label == OUTAGE]:
        return Summary(
            _outage_title(plan, outages, matrix, report),
            f"Single points of failure: {'; '.join(row.title for row in outages)}.",
            OUTAGE,
        )
    if place_all(plan).undecided:
        return Summary(
            NOT_KNOWN, "The VMs cannot be placed on the nodes until the missing values are set.", ""
        )
    is_degraded = any(row.loss.label == DEGRADED for row in matrix.singles)
    if unknown := [row.title for row in matrix.singles if row.loss.is_undecided]:
        title = "No known single failure causes an outage"
        caveat = f"The impact of these failures is not known yet: {'; '.join(unknown)}."
        if is_degraded:
            return Summary(title, f"{DEGRADES} {caveat}", DEGRADED)
        return Summary(title, caveat, "")
    if is_degraded:
        return Summary("No single failure causes an outage", DEGRADES, DEGRADED)
    return Summary(
        "The cluster survives any single failure",
        "No VM stays down if any one of the parts listed in the plan fails.",
        UNNOTICED,
    )


def _outage_title(
    plan: Plan, outages: Sequence[FailureRow], matrix: FailureMatrix, report: Report
) -> str:
    """Name the array or rack if nothing else stops all VMs, because Findings reports neither."""
    kinds = {part.kind for row in outages for part in row.parts}
    if not all(is_expected_outage(kind, report) for kind in kinds):
        return "A single failure can cause an outage"
    nouns = {"array": "file server" if plan.storage.type == "smb" else "array", "rack": "rack"}
    parts = " or ".join(nouns[kind] for kind in sorted(kinds))
    is_certain = not any(row.loss.is_undecided for row in matrix.singles)
    verb = "stops" if is_certain else "is known to stop"
    return f"Of all single failures, only the loss of the whole {parts} {verb} all VMs"


def headline(plan: Plan, failure: FailureResult) -> str:
    """Return the one or two most serious results of a failure, such as "3 VMs stay down"."""
    if failure.is_undecided:
        return NOT_KNOWN
    if failure.keeps_quorum and no_vm_can_run(plan):
        return "No VM can run"
    if failure.outage is Outage.NO_STORAGE and not plan.vms:
        return "The cluster loses its storage"
    if failure.outage:
        return OUTAGES[failure.outage]
    if results := _main_results(plan, failure):
        return ", and ".join(result.text for result in results)
    if Symptom.REROUTED in failure.symptoms:
        return "All VMs keep running, but a storage network is lost"
    if Symptom.UNMANAGED in failure.symptoms:
        return f"{names_text(failure.unmanaged)} cannot be managed"
    if failure.label == NO_LIVE_MIGRATION:
        return "Live migration is unavailable"
    if failure.effect != UNNOTICED or not failure.hosts:
        return "The cluster keeps running"
    return "No VM is affected"


def _main_results(plan: Plan, failure: FailureResult) -> list[Reason]:
    """Return the clauses about VMs that the headline consists of, if any."""
    if failure.is_undecided or failure.effect == OUTAGE or no_vm_can_run(plan):
        return []
    return list(islice(_result_clauses(failure), 2))


def _result_clauses(failure: FailureResult) -> Iterator[Reason]:
    """Yield a clause for each way in which a failure affects VMs, worst first."""
    symptoms = failure.symptoms
    if failure.stopped:
        yield Reason(_vm_clause(failure.stopped, "stays down", "stay down"))
    if Symptom.CUT_OFF in symptoms:
        yield Reason(_vm_clause(failure.cut_off, "loses its network", "lose their network"))
    if Symptom.RESTARTED in symptoms:
        restart = _vm_clause(failure.restarted, "restarts", "restart")
        yield Reason(f"{restart} on {_hosts(failure, failure.restarted)}", Topic.RESTARTS)
    if failure.needs_room:
        yield Reason(f"{pluralize(len(failure.moved), 'VM')} must be moved to make room")
    if Symptom.MOVED in symptoms:
        migrate = _vm_clause(failure.moved, "live migrates", "live migrate")
        yield Reason(f"{migrate} to {_hosts(failure, failure.moved)}")
    if Symptom.REDIRECTED in symptoms:
        yield Reason(f"{_vm_clause(failure.far, 'uses', 'use')} redirected storage access")
    if Symptom.PAUSED in symptoms:
        yield Reason(f"I/O to {names_text(failure.paused)} pauses briefly")


def _vm_clause(names: Collection[str], singular: str, plural: str) -> str:
    return f"{pluralize(len(names), 'VM')} {singular if len(names) == 1 else plural}"


def _hosts(failure: FailureResult, vms: Sequence[str]) -> str:
    hosts = {failure.hosts[name] for name in vms}
    return names_text(hosts) if len(hosts) <= MAX_NAMED_HOSTS else pluralize(len(hosts), "node")


def explanation(plan: Plan, failure: FailureResult) -> str:
    """Return the text below the headline, which normally gives the reasons for the result.

    It is obvious why VMs restart when their node fails, so the text avoids repeating that.
    """
    if any(part.kind != "node" for part in failure.parts):
        return failure.why
    if _only_restarts_vms(plan, failure):
        return RESTART
    headline_topics = [result.topic for result in _main_results(plan, failure)]
    if Topic.RESTARTS not in headline_topics:
        return failure.why
    other_reasons = [reason for reason in failure.reasons if reason.topic is not Topic.RESTARTS]
    return " ".join(reason.text for reason in other_reasons) or failure.why


def _only_restarts_vms(plan: Plan, node_failure: FailureResult) -> bool:
    """Return whether the failed nodes' VMs restart automatically, and nothing else happens."""
    other_nodes_run = len(node_failure.nodes_up) == len(plan.nodes) - len(node_failure.parts)
    return (
        other_nodes_run
        and node_failure.effect == FAILOVER
        and bool(node_failure.restarted)
        and not node_failure.moved
        and not manually_started_vms(plan)
    )


def figures(plan: Plan, failure: FailureResult) -> list[tuple[str, str]]:
    """Return the (value, label) pairs for the state of the VMs and the quorum.

    Each VM keeps running, restarts or stays down. VMs that run without their network are counted
    once more in a figure of their own.
    """
    lost_label = UNKNOWN if failure.is_undecided else "Lost"
    kept_label = "Kept" if failure.parts else "Achieved"
    quorum = (kept_label if failure.keeps_quorum else lost_label, "quorum")
    if not plan.vms:
        running = len(failure.nodes_up) if failure.keeps_quorum else 0
        return [(f"{running} of {len(plan.nodes)}", "nodes running"), quorum]
    counts = _vm_counts(plan, failure)
    labels = (
        ("VM keeps running", "VMs keep running"),
        ("VM restarts", "VMs restart"),
        ("VM stays down", "VMs stay down"),
    )
    if counts is None:
        return [*((UNKNOWN, plural) for _, plural in labels), quorum]
    vm_figures = [_figure(count, *label) for count, label in zip(counts, labels, strict=True)]
    if failure.cut_off:
        vm_figures.append(_figure(len(failure.cut_off), "VM has no network", "VMs have no network"))
    return [*vm_figures, quorum]


def _vm_counts(plan: Plan, failure: FailureResult) -> tuple[int, int, int] | None:
    """Count the VMs that keep running, restart and stay down, or return None if it is unknown."""
    # If every VM stops, the counts are certain even without knowing where each VM was running.
    stops_all = failure.effect == OUTAGE and (failure.volumes_lost or not failure.keeps_quorum)
    if failure.is_undecided or (place_all(plan).undecided and not stops_all):
        return None
    total = sum(vm.count for vm in plan.vms)
    running = len(failure.hosts)
    restarted = len(failure.restarted)
    return running - restarted, restarted, total - running


def _figure(count: int, singular: str, plural: str) -> tuple[str, str]:
    return f"{count:,}", singular if count == 1 else plural
