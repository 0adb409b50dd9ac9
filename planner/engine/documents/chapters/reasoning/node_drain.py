"""Text and tables that describe draining one node, or each node in turn, by live migration."""

from collections.abc import Iterator, Sequence

from planner.engine.analysis.failures import Component, FailureResult, simulate_failure
from planner.engine.analysis.failures.effects import OUTAGE, RANKS
from planner.engine.analysis.failures.maintenance import maintenance_pairs
from planner.engine.analysis.failures.phrases import names_text
from planner.engine.analysis.failures.vm_outcomes import SharedResults
from planner.engine.analysis.placement.drain import Drain, PatchRound, drain_node
from planner.engine.analysis.placement.model import vm_instances
from planner.engine.analysis.placement.placement import place_all
from planner.engine.core.grouping import by_key
from planner.engine.core.plan import Plan, at_least
from planner.engine.core.running.health import fault_heading, faults_preventing_drain
from planner.engine.core.text.formatting import format_rounded, gib, number, pluralize
from planner.engine.documents.content.blocks import Column, Table, table
from planner.engine.schema import Node

HOUR = 60
MISMATCHES = {
    "vendor": "Running VMs cannot move to {nodes} because the processor vendor differs.",
    "generation": (
        "The processors in {nodes} may lack features that the VMs use, so live migrating there "
        "requires processor compatibility mode."
    ),
    "unknown": "It is not known yet whether the processors in {nodes} are compatible.",
}


def drain_one_by_one(plan: Plan, nodes: Sequence[Node]) -> PatchRound | None:
    """Simulate draining ``nodes`` one at a time, as for patching, and return the results.

    Return None if some VMs do not fit even with all nodes up.
    """
    if place_all(plan).not_placed:
        return None
    return PatchRound(tuple(drain_node(plan, node) for node in nodes))


def round_answer(plan: Plan, patch_round: PatchRound | None) -> str:
    """Return text on whether the nodes can be drained one at a time, and how long that takes.

    ``patch_round`` is the result of ``drain_one_by_one``.
    """
    if patch_round is None:
        unplaced_count = len(place_all(plan).not_placed)
        lack = (
            f"{pluralize(unplaced_count, 'VM')} {'does' if unplaced_count == 1 else 'do'} not fit"
        )
        return f"No node can be drained because {lack} even with all nodes up."
    if patch_round.possible is None:
        return "The drain results are incomplete because some values are not set."
    answer = _describe_round(plan, patch_round)
    if any(drain.mismatches for drain in patch_round.drains):
        answer += " The processors limit which nodes a running VM can move to."
    if faults := faults_preventing_drain(plan):
        return f"{fault_heading(faults[0])}. The following applies only after the repair. {answer}"
    return answer


def _describe_round(plan: Plan, patch_round: PatchRound) -> str:
    stuck = [drain.node for drain in patch_round.drains if drain.possible is False]
    if stuck:
        return f"{names_text(stuck)} cannot be drained while keeping all VMs running."
    count = len(patch_round.drains)
    if count == 1:
        nodes = patch_round.drains[0].node
    elif count < len(plan.nodes):
        nodes = f"Each of these {count:,} nodes"
    else:
        nodes = f"Each of the {count:,} nodes"
    if patch_round.minutes is None:
        return (
            f"{nodes} can be drained. The duration cannot be calculated because some "
            "values are not set."
        )
    return (
        f"{nodes} can be drained. Live migrating the VMs off each node and back takes "
        f"{duration_text(patch_round.minutes)} in total, excluding the maintenance work."
    )


def failure_during_drain(plan: Plan) -> str:
    """Describe the impact of a node failure while another node is drained, or "" if unknown."""
    if len(plan.nodes) == 2:
        return (
            "While one node is drained, the other node runs all VMs. If that node fails, all VMs "
            "stop."
        )
    worst = worst_failure_during_drain(plan)
    if worst is None:
        return ""
    drained, failed = (part.last for part in worst.parts)
    event = f"{failed} fails while {drained} is drained"
    if worst.is_undecided:
        return f"It is not known yet what happens if {event}. {worst.why}"
    if worst.effect == OUTAGE:
        result = "there is an outage" if worst.hosts or not plan.vms else "all VMs stop"
        return f"In the worst case, {event}, and {result}. {worst.why}"
    if offline_vms := worst.vms_not_placed:
        example = names_text(offline_vms)
        return f"In the worst case, {event}, and some VMs stay offline, for example {example}."
    vms = "VMs" if all(vm.highly_available for vm in plan.vms) else "highly available VMs"
    return f"If a node fails while another is drained, all {vms} still fit."


def worst_failure_during_drain(plan: Plan) -> FailureResult | None:
    """Return the worst result of a node failure while another node is drained, if it is known."""
    cache = SharedResults(plan)
    results = (
        simulate_failure(
            plan, [Component("node", (name,)) for name in pair], in_order=True, cache=cache
        )
        for pair in maintenance_pairs(plan)
    )
    return max(results, key=_severity, default=None)


def _severity(result: FailureResult) -> tuple[int, bool, int]:
    return RANKS[result.effect], not result.is_undecided, len(result.vms_not_placed)


def drain_answer(plan: Plan, drain: Drain) -> str:
    """Describe whether a node can be drained, where its VMs go and how long that takes."""
    if drain.possible is None:
        return f"The drain results for {drain.node} are incomplete because some values are not set."
    return " ".join(_describe_drain(plan, drain))


def _describe_drain(plan: Plan, drain: Drain) -> Iterator[str]:
    # The migrating VMs include those that only make room on the other nodes.
    leaving = [name for name in drain.hosts if name not in drain.aside]
    if not drain.possible:
        yield f"{drain.node} cannot be drained while keeping all VMs running."
        yield from _describe_staying(plan, drain)
    elif not leaving:
        yield f"{drain.node} is not running any VMs and can be powered off."
        return
    else:
        yield f"{drain.node} can be drained."
    if leaving:
        targets = {drain.hosts[name] for name in leaving}
        go = "live migrate to" if len(leaving) > 1 else "live migrates to"
        yield f"{pluralize(len(leaving), 'VM')} {go} {names_text(targets)}{_time(drain)}."
    if drain.aside:
        yield f"To free up memory, {names_text(drain.aside)} must be live migrated first."
    if drain.with_gpu:
        verb = "uses a GPU" if len(drain.with_gpu) == 1 else "use GPUs"
        yield f"{names_text(drain.with_gpu)} {verb} and may restart instead of live migrating."
    yield from _describe_mismatches(drain)


def _describe_staying(plan: Plan, drain: Drain) -> Iterator[str]:
    """Name the VMs that cannot leave. If memory is lacking, others could stop in their place."""
    vms = vm_instances(plan)
    bound = [
        name for name in drain.staying if drain.mismatches or vms[name].tied or vms[name].vm.owners
    ]
    if bound:
        yield f"The following VMs have no node to move to: {names_text(bound)}."
    if examples := [name for name in drain.staying if name not in bound]:
        yield f"Some VMs, for example {names_text(examples)}, do not fit on the other nodes."


def _describe_mismatches(drain: Drain) -> Iterator[str]:
    targets = by_key(
        ("unknown" if mismatch.missing else mismatch.kind, target)
        for target, mismatch in drain.mismatches.items()
    )
    for kind, names in targets.items():
        yield MISMATCHES[kind].format(nodes=names_text(names))


def _time(drain: Drain) -> str:
    return "" if drain.minutes is None else f" in {duration_text(drain.minutes)}"


def drain_time_workings(drain: Drain) -> str:
    """Return the drain time calculation as text, or "" if no VM moves or the speed is not set."""
    return (drain.workings or "") if drain.hosts else ""


def drain_network_note(plan: Plan, drain: Drain) -> str:
    """Return a note on which network live migration uses and what affects its duration."""
    slower = "VMs that write heavily to memory take longer to live migrate."
    uses = f"Live migration uses the {drain.network} network. " if drain.network else ""
    if at_least(plan.oldest_version, "2012r2"):
        return f"{uses}Compression reduces the duration, but {slower}"
    return f"{uses}{slower}"


def duration_text(minutes: float) -> str:
    """Format minutes as an approximate duration, such as "about 2 h 10 min"."""
    if minutes < 1:
        return "less than a minute"
    total_minutes = round(minutes)
    if total_minutes == 1:
        return "about a minute"
    if total_minutes < HOUR:
        return f"about {total_minutes} minutes"
    return f"about {total_minutes // HOUR:,} h {total_minutes % HOUR} min"


def drain_table(patch_round: PatchRound) -> Table:
    """Return a table of whether each node can be drained, with VM count, memory and duration."""
    columns: tuple[Column[Drain], ...] = (
        Column("Node", 20, lambda drain: drain.node),
        Column("Can be drained", 18, _possible),
        Column("VMs to live migrate", 20, lambda drain: number(len(drain.hosts)), "number"),
        Column("Memory", 20, lambda drain: gib(drain.memory_gib), "number"),
        Column("Duration", 22, lambda drain: _minutes(drain.minutes), "number"),
    )
    note = (
        "Each drain starts with all nodes up because each node is resumed before the next is "
        "drained. Moving the VMs back takes as long as draining the node."
    )
    return table("Draining all nodes one at a time", patch_round.drains, columns, note=note)


def _possible(drain: Drain) -> str | None:
    if drain.possible is None:
        return None
    return "yes" if drain.possible else "no"


def _minutes(minutes: float | None) -> str | None:
    return None if minutes is None else f"{format_rounded(minutes)} min"


def moves_table(drain: Drain) -> Iterator[tuple[int, str, str]]:
    """Yield a (batch number, VM name, destination node) row per live migration in a node drain."""
    for round_number, batch in enumerate(drain.rounds, start=1):
        for name in batch.machines:
            yield round_number, name, drain.hosts[name]
