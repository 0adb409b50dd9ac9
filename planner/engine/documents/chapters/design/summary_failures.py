"""The summary's table of failures: the worst result for each kind of part, in a client's words."""

from collections.abc import Sequence

from planner.engine.analysis.failures import FailureResult, FailureRow
from planner.engine.analysis.failures.current_faults import already_down, assumed_repairs
from planner.engine.analysis.failures.effects import (
    DEGRADED,
    OUTAGE,
    RANKS,
    Outage,
    Symptom,
    user_harm,
)
from planner.engine.analysis.failures.matrix import single_rows
from planner.engine.analysis.failures.row_titles import KINDS
from planner.engine.core.grouping import by_key
from planner.engine.core.hardware.rooms import rooms_of
from planner.engine.core.plan import Plan
from planner.engine.documents.chapters.design.resilience import capitalize
from planner.engine.documents.chapters.reasoning.failure_summary import failure_caveats
from planner.engine.documents.content.blocks import DASH, Heading, Table, TableCell, Tone

CAPTION = "What happens when a part fails"
NOUNS = KINDS | {"nic": "network port", "witness": "witness"}


def _result(before: str, highlight: str, after: str, tone: Tone = "caution") -> TableCell:
    return TableCell(f"{before}{highlight}{after}.", tone=tone, highlight=highlight)


NO_IMPACT = _result("All VMs ", "keep running", "", "good")
OUTAGE_REMAINS = _result("This ", "outage remains", " possible", "bad")
NO_SUCH_PART = TableCell(DASH)
LOSSES = {Symptom.VOLUMES_OFFLINE, Symptom.NO_HOST, Symptom.DOWN_WITH_NODE, Symptom.CUT_OFF}
SYMPTOMS = {
    Symptom.VOLUMES_OFFLINE: _result("Some volumes ", "go offline", ""),
    Symptom.NO_HOST: _result("Some VMs ", "stay offline", ""),
    Symptom.DOWN_WITH_NODE: _result("Unclustered VMs ", "stay offline", ""),
    Symptom.CUT_OFF: _result("Users ", "lose access", " to some VMs"),
    Symptom.RESTARTED: _result("The affected VMs ", "restart", ""),
    Symptom.MOVED: _result("Some VMs are ", "briefly unreachable", ""),
    Symptom.REDIRECTED: _result("Storage can ", "slow down", ""),
    Symptom.PAUSED: _result("Storage ", "pauses", " briefly"),
    Symptom.REROUTED: _result("Storage can ", "slow down", ""),
    Symptom.UNMANAGED: _result("Nodes ", "cannot be managed", ""),
    Symptom.NO_LIVE_MIGRATION: _result("VMs run, but ", "cannot live migrate", ""),
}


def worst_failures(plan: Plan) -> dict[str, FailureResult]:
    """Map each kind of part to its worst failure, starting with the worst of all."""
    losses: dict[str, FailureResult] = {}
    for row in sorted(single_rows(plan), key=_worst_first):
        losses.setdefault(row.parts[0].kind, row.loss)
    return losses


def _worst_first(row: FailureRow) -> tuple[int, ...]:
    """Sort by harm. Among equals, certain results come first, and then those that stop VMs."""
    loss = row.loss
    harm = user_harm(
        loss.effect,
        loses_vms=loss.is_undecided or not LOSSES.isdisjoint(loss.symptoms),
        restarts=Symptom.RESTARTED in loss.symptoms,
        moves=Symptom.MOVED in loss.symptoms,
    )
    return (
        -harm,
        -RANKS[loss.effect],
        loss.is_undecided,
        loss.outage is Outage.UNREACHABLE,
        *(symptom not in loss.symptoms for symptom in Symptom),
    )


def kinds_causing(plan: Plan, label: str) -> list[str]:
    """Return the kinds of parts whose worst failure has a label, such as ``OUTAGE``."""
    return [kind for kind, loss in worst_failures(plan).items() if loss.label == label]


def name_kinds(plan: Plan, kinds: Sequence[str]) -> str:
    """Return a phrase such as "node, switch or array"."""
    nouns = NOUNS | {"site": "room", "link": "room link"} if rooms_of(plan) else NOUNS
    *others, last = (nouns[kind] for kind in kinds)
    return f"{', '.join(others)} or {last}" if others else last


def _caption(plan: Plan) -> str:
    is_repaired = assumed_repairs(plan) and not already_down(plan)  # The note explains a mixture.
    return f"{CAPTION} after the repairs" if is_repaired else CAPTION


def failures_by_kind(plan: Plan) -> Table:
    groups = by_key((cell, kind) for kind, cell in _results(plan).items())
    rows = tuple((_kinds_cell(plan, kinds), cell) for cell, kinds in groups.items())
    headings = (Heading("Part", 48, "text"), Heading("Worst result", 52, "text"))
    return Table(_caption(plan), headings, rows, note=failure_caveats(plan), dense=True)


def failure_comparison(plan: Plan, changed: Plan, titles: Sequence[str]) -> Table:
    """Return the failures that have an impact before or after the changes."""
    before, after = _results(plan), _results(changed)
    groups = by_key(
        ((before.get(kind, NO_SUCH_PART), after.get(kind, NO_SUCH_PART)), kind)
        for kind in before | after
    )
    rows, unchanged_rows = [], []
    for (old, new), kinds in groups.items():
        if {old, new} <= {NO_IMPACT, NO_SUCH_PART}:
            continue
        if new != old:
            rows.append((_kinds_cell(plan, kinds), old, new))
        else:
            same = OUTAGE_REMAINS if new.tone == "bad" else TableCell("The same.")
            unchanged_rows.append((_kinds_cell(plan, kinds), old, same))
    before_title, after_title = titles
    headings = (
        Heading("Part", 26, "text"),
        Heading(before_title, 36, "text"),
        Heading(after_title, 38, "text"),
    )
    return Table(
        _caption(plan), headings, (*rows, *unchanged_rows), note=failure_caveats(plan), dense=True
    )


def fail_alike(plan: Plan, changed: Plan) -> bool:
    return _results(plan) == _results(changed)


def _kinds_cell(plan: Plan, kinds: list[str]) -> TableCell:
    return TableCell(
        "Whole array" if kinds == ["array"] else capitalize(name_kinds(plan, kinds)), "strong"
    )


def _results(plan: Plan) -> dict[str, TableCell]:
    return {kind: _describe(plan, kind, loss) for kind, loss in worst_failures(plan).items()}


def _describe(plan: Plan, kind: str, loss: FailureResult) -> TableCell:
    if loss.is_undecided:
        vms = "all VMs" if loss.effect == OUTAGE else "some VMs"
        return _result("", "Not known yet", f". It may affect {vms}")
    if loss.outage:
        return _describe_outage(loss)
    symptom = next((symptom for symptom in Symptom if symptom in loss.symptoms), None)
    if symptom is None:
        return _result("The cluster is ", "degraded", "") if loss.effect == DEGRADED else NO_IMPACT
    if symptom is Symptom.RESTARTED and kind == "node":
        others = "node" if len(plan.nodes) == 2 else "nodes"
        return _result("Its VMs ", "restart", f" on the other {others}")
    return SYMPTOMS[symptom]


def _describe_outage(loss: FailureResult) -> TableCell:
    if loss.outage is Outage.UNREACHABLE:
        subject = "Users can " if loss.by_chance else "Users "
        return _result(subject, "lose access", " to all VMs", "bad")
    # If the cluster has removed one node's vote, the result depends on which node that is.
    depends_on_vote = loss.outage is Outage.NO_QUORUM and loss.votes and loss.votes.one_without
    return _result("All VMs can " if depends_on_vote else "All VMs ", "stop", "", "bad")
