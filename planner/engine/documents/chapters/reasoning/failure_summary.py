"""The table that says what happens when a component fails, with the worst effect first.

Each row of the failure matrix has a simulated result, its ``loss``. A result is *undecided* if it
depends on values that are not set. Its ``effect`` is then the worst case, and its ``label`` says
that the impact is unknown.
"""

from collections.abc import Iterable, Iterator
from itertools import islice
from typing import NamedTuple

from planner.engine.analysis.connections.switch_networks import switches_by_network
from planner.engine.analysis.failures import (
    LABELS,
    FailureResult,
    FailureRow,
    failure_matrix,
    simulate_failure,
)
from planner.engine.analysis.failures.current_faults import faults_caveat, withholds_failure_table
from planner.engine.analysis.failures.effects import (
    DEGRADED,
    FAILOVER,
    OUTAGE,
    RANKS,
    UNNOTICED,
    Outage,
    Symptom,
)
from planner.engine.analysis.failures.matrix import single_rows
from planner.engine.analysis.failures.open_values import OpenValue, with_automatic_failover
from planner.engine.analysis.failures.replicas import may_fail_over
from planner.engine.analysis.failures.row_titles import KINDS, SPELLED
from planner.engine.analysis.failures.simulation import CONSEQUENCES
from planner.engine.analysis.placement import place_all
from planner.engine.analysis.placement.after_failure import place_after_failure
from planner.engine.analysis.placement.failure_scenarios import failure_scenarios
from planner.engine.analysis.placement.model import vm_instances
from planner.engine.core.grouping import by_key
from planner.engine.core.plan import Plan
from planner.engine.core.running.guessed_hardware import RESULTS_ON_GUESSES, guessed_hardware
from planner.engine.core.workload.host_devices import has_local_disk, is_tied
from planner.engine.documents.chapters.design.resilience import (
    capitalize,
    is_redundant,
    is_usual_limit,
    manual_start_sentence,
)
from planner.engine.documents.content.blocks import (
    Heading,
    Table,
    TableCell,
    Tone,
)

MAX_NODE_FAILURES = 4  # failures of differently loaded nodes that are checked for lack of room
IN_A_NODE = ("node", "nic", "card", "hba", "drive")
OUTAGES = {
    Outage.NO_NODES: "All nodes are down, so all VMs stop.",
    Outage.NO_QUORUM: "The cluster loses quorum, and all VMs stop.",
    Outage.NO_STORAGE: "The VMs lose their storage and become unavailable.",
    Outage.NO_HOST: "No VM can run on the remaining nodes.",
    Outage.UNREACHABLE: "Users cannot reach any VM.",
}
TO_CONFIRM = {"rack": "rack assignment", "site": "site assignment", "power_feeds": "power feeds"}


class FailureLine(NamedTuple):
    """Failures that have the same result. The table gives each of them its own row."""

    failures: list[str]
    label: str
    result: str


CAPTION = "Failures by component"
HEADINGS = (
    Heading("Failure", 33, "text"),
    Heading("Impact", 13, "text"),
    Heading("Result", 54, "text"),
)
TONES: dict[str, Tone] = {UNNOTICED: "good", OUTAGE: "bad"}


def failure_table(plan: Plan) -> Table:
    """Return a table of every single failure."""
    matrix = failure_matrix(plan)
    lines = _lines(plan, (row for row in matrix.singles if not _is_harmless(row)))
    if harmless := _harmless_titles(plan):
        result = "All VMs keep running, with less redundancy until the fault is repaired."
        lines.append(FailureLine(harmless, UNNOTICED, result))
    rows = (
        (
            TableCell(failure),
            TableCell(LABELS[label].title, tone=TONES.get(label, "caution")),
            TableCell(result),
        )
        for failures, label, result in lines
        for failure in failures
    )
    return Table(CAPTION, HEADINGS, tuple(rows), note=failure_caveats(plan), dense=True)


def failure_details(plan: Plan) -> tuple[Table, ...]:
    """Return every single failure if some need more explanation than the summary gives."""
    rows = () if withholds_failure_table(plan) else single_rows(plan)
    for row in rows:
        is_expected = row.loss.label == OUTAGE and is_usual_limit(plan, row.parts[0].kind)
        if row.loss.label not in (UNNOTICED, FAILOVER) and not is_expected:
            return (failure_table(plan),)
    return ()


def failure_caveats(plan: Plan) -> str:
    notes: list[str] = []
    if any(row.loss.restarted for row in single_rows(plan)):
        if manual_start := manual_start_sentence(plan):
            notes.append(manual_start)
        if _must_make_room(plan):
            notes.append(
                "After a node failure, you may have to live migrate other VMs to make room before "
                "a large VM can restart."
            )
    if not plan.switches:
        notes.append("Switch failures were not analyzed because the switches are not documented.")
    if caveat := faults_caveat(plan):
        notes.append(caveat)
    elif plan.is_existing:
        notes.append("These results assume that all other links and storage paths are up.")
    if guessed_hardware(plan):
        notes.append(RESULTS_ON_GUESSES)
    return " ".join(notes)


def _must_make_room(plan: Plan) -> bool:
    """Return whether a failed node's VMs fit only if VMs on the other nodes are moved."""
    start = place_all(plan)
    if len(plan.nodes) < 3 or start.undecided or start.not_placed:
        return False
    for case in islice(failure_scenarios(plan, 1), MAX_NODE_FAILURES):
        up = [node.name.casefold() for node in plan.nodes if node.name not in case.lost]
        moved = place_after_failure(plan, up).moved
        if case.not_placed:
            continue
        moves_unaffected_vms = any(start.hosts[name] not in case.lost for name in moved)
        if moves_unaffected_vms:
            return True
    return False


def _lines(plan: Plan, rows: Iterable[FailureRow]) -> list[FailureLine]:
    """Return one line per result, worst first. Unknown results follow the certain ones.

    Components that all nodes share come first in a line, so that a shortened list keeps them.
    """

    def position(row: FailureRow) -> tuple[int, ...]:
        is_in_a_node = any(part.kind in IN_A_NODE for part in row.parts)
        return row.loss.is_undecided, -RANKS[row.loss.effect], row.loss.keeps_quorum, is_in_a_node

    ordered = sorted(rows, key=position)
    groups = by_key(((row.loss.label, describe_result(plan, row)), row) for row in ordered)
    return [
        FailureLine(_titles(plan, group), label, result)
        for (label, result), group in groups.items()
    ]


def _titles(plan: Plan, rows: list[FailureRow]) -> list[str]:
    """Return the rows' titles, merging two that name the same part on each of two nodes."""
    first = rows[0].on_node
    if first and len(plan.nodes) == 2:
        on_each = [(first.parts, node.name) for node in plan.nodes]
        if [row.on_node for row in rows] == on_each:
            return [f"{capitalize(first.parts)} on either node"]
    return [capitalize(title) for row in rows for title in row.titles[:SPELLED]]


def _is_harmless(row: FailureRow) -> bool:
    return row.loss.label == UNNOTICED


def _harmless_titles(plan: Plan) -> list[str]:
    """Name the failures without an impact.

    Fully redundant kinds of components share one title, such as "Any one NIC, switch or witness".
    """
    singles = single_rows(plan)
    rows = [row for row in singles if _is_harmless(row)]
    harmful_kinds = {row.parts[0].kind for row in singles if not _is_harmless(row)}
    kinds = dict.fromkeys(row.parts[0].kind for row in rows)
    # The witness can join the shared title, but does not get one alone ("Any one witness").
    redundant_kinds = [
        kind
        for kind in kinds
        if kind != "witness" and kind not in harmful_kinds and is_redundant(plan, kind)
    ]
    if not redundant_kinds:
        return [row.title for row in rows]

    nouns = ["pool drive" if kind == "drive" else KINDS[kind] for kind in redundant_kinds]
    if "witness" in kinds:
        redundant_kinds.append("witness")
        nouns.append("witness")
    *others, last = nouns
    alternatives = f"{', '.join(others)} or {last}" if others else last
    other_titles = [row.title for row in rows if row.parts[0].kind not in redundant_kinds]
    return [f"Any one {alternatives}", *other_titles]


def describe_result(plan: Plan, row: FailureRow) -> str:
    loss = row.loss
    why = f"For example, {loss.why}" if row.names_example else loss.why
    if loss.is_undecided:
        return _undecided_result(plan, row, why)
    if loss.outage:
        return _outage(plan, loss, loss.outage)
    effects = " ".join((*_vm_effects(plan, loss), *_side_effects(plan, loss)))
    if _failover_saves_volumes(plan, loss):
        return f"Unless the storage fails over automatically, {_mid_sentence(effects)}"
    return effects or why


def _undecided_result(plan: Plan, row: FailureRow, why: str) -> str:
    """Say which values decide the result of a failure, and how bad it can be."""
    loss = row.loss
    worst = _worst_case(plan, loss)
    if not loss.open_values:
        return f"{why} At worst, {worst}"
    if plan.is_existing:
        missing = " and on ".join(value.words for value in loss.open_values)
        return f"The result depends on {missing}. At worst, {worst}"
    request = f"Confirm {', and confirm '.join(map(_to_confirm, loss.open_values))}."
    # Every device is in some rack, so the best case of a rack failure would be misleading.
    if loss.best_effect is None or any(part.kind == "rack" for part in row.parts):
        return f"{request} At worst, {worst}"
    best = f"At best, the failure {CONSEQUENCES[loss.best_effect]}"
    if loss.effect == DEGRADED:
        return f"{request} {best}. At worst, {worst}"
    return f"{request} {best}, and at worst it {CONSEQUENCES[loss.effect]}."


def _to_confirm(value: OpenValue) -> str:
    field_label = TO_CONFIRM.get(value.field)
    return f"the {field_label} for {value.devices}" if field_label else value.words


def _worst_case(plan: Plan, loss: FailureResult) -> str:
    """Complete "At worst, ...". A degraded state can mean many things, so it is spelled out."""
    effects = (*_vm_effects(plan, loss), *_side_effects(plan, loss))
    if loss.effect == DEGRADED and (Symptom.VOLUMES_OFFLINE in loss.symptoms or len(effects) == 1):
        return _mid_sentence(effects[0])
    return f"the failure {CONSEQUENCES[loss.effect]}."


def _failover_saves_volumes(plan: Plan, loss: FailureResult) -> bool:
    """Return whether the volumes are lost only if the open failover mode turns out to be manual."""
    if not loss.volumes_lost:
        return False
    if not any(may_fail_over(plan, array) for array in plan.storage.arrays):
        return False
    return not simulate_failure(with_automatic_failover(plan), loss.parts).volumes_lost


def _outage(plan: Plan, loss: FailureResult, outage: Outage) -> str:
    """Describe an outage, and say so if it is only the worst of several possible results."""
    if outage is Outage.NO_QUORUM and loss.votes and loss.votes.one_without:
        # The cluster has removed one node's vote, and the result depends on which node that is.
        text = "The cluster can lose quorum, which stops all VMs."
        if any(vm.local_device or not vm.highly_available for vm in plan.vms):
            text += " Even if it keeps quorum, some VMs cannot fail over."
        return text
    if outage is Outage.UNREACHABLE and loss.by_chance and not _loses_all_vm_switches(plan, loss):
        return "In the worst case, users cannot reach any VM."
    return OUTAGES[outage]


def _loses_all_vm_switches(plan: Plan, loss: FailureResult) -> bool:
    vm_switches = {
        name
        for network in plan.networks_for("vm")
        for name in switches_by_network(plan)[network.name]
    }
    failed_switches = {part.last for part in loss.parts if part.kind == "switch"}
    return bool(vm_switches) and vm_switches.issubset(failed_switches)


def _vm_effects(plan: Plan, loss: FailureResult) -> Iterator[str]:
    """Yield a sentence for each effect, without counts, which depend on where the VMs run."""
    symptoms = loss.symptoms
    if Symptom.VOLUMES_OFFLINE in symptoms:
        yield "Some volumes go offline, and any VMs on them become unavailable."
    if Symptom.NO_HOST in symptoms:
        yield "Some VMs stay offline because no remaining node can run them."
        if _depends_on_assumed_host(plan, loss):
            yield "This applies to whichever node has the local device or file that they need."
    if Symptom.DOWN_WITH_NODE in symptoms:
        yield "VMs that are not highly available stay offline until their node is back."
    target = "the other node" if len(plan.nodes) == 2 else "the remaining nodes"
    if loss.needs_manual_move:
        yield f"The affected VMs are unreachable until someone moves them to {target}."
    elif Symptom.CUT_OFF in symptoms:
        yield "The affected VMs lose their network connection."
    if Symptom.RESTARTED in symptoms:
        subject = "Other" if loss.stopped or loss.cut_off else "The affected"
        circumstance = (
            "after their storage has failed over" if loss.restarts_in_place else f"on {target}"
        )
        yield f"{subject} VMs restart {circumstance}."
    elif Symptom.MOVED in symptoms:
        yield f"The affected VMs are unreachable until the cluster has moved them to {target}."


def _depends_on_assumed_host(plan: Plan, loss: FailureResult) -> bool:
    """Return whether the VMs that stay offline are tied to a node that the plan does not name."""
    vms = (vm_instances(plan)[name].vm for name in loss.vms_not_placed)
    return all(is_tied(plan, vm) and not vm.owners and not has_local_disk(vm) for vm in vms)


def _side_effects(plan: Plan, loss: FailureResult) -> Iterator[str]:
    if Symptom.REDIRECTED in loss.symptoms:
        other = "the other" if len(plan.nodes) == 2 else "another"
        yield f"Storage I/O is redirected through {other} node."
    if Symptom.REROUTED in loss.symptoms:
        yield "Storage traffic is rerouted over another network and may slow down the VMs."
    if Symptom.UNMANAGED in loss.symptoms:
        noun = "node" if len(loss.unmanaged) == 1 else "nodes"
        yield f"The affected {noun} cannot be managed over the network."
        if plan.vms and place_all(plan).undecided:
            yield "VMs may also lose their network connection."


def _mid_sentence(text: str) -> str:
    """Lowercase the first word of a sentence, unless it is an abbreviation such as "VMs"."""
    return text if text[:2].isupper() else text[:1].lower() + text[1:]
