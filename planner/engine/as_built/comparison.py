"""Compares a running cluster with its plan. The entry point is ``compare_with_cluster``."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterable, Sequence
from dataclasses import replace

from planner.engine import schema
from planner.engine.as_built.classification import (
    CHANGED,
    RESIZED,
    UNEVEN,
    UPDATES,
    is_deviation,
    qualified_field,
)
from planner.engine.as_built.copied_values import copy_values
from planner.engine.as_built.deviations import (
    Draft,
    draft_of_remark,
    draft_of_uneven,
    drafts_of_changes,
    remark_key,
)
from planner.engine.as_built.results import AsBuilt, ChangedValue, Deviation, Note
from planner.engine.comparison import Change, changes, compare_findings, new_names
from planner.engine.comparison.change_lines import section_of_change
from planner.engine.comparison.changes import ORDER
from planner.engine.comparison.findings import FindingsComparison
from planner.engine.core.grouping import by_key
from planner.engine.core.plan import Plan
from planner.engine.core.running.health import without_health
from planner.engine.core.sections import TITLES
from planner.engine.core.text.formatting import join_names, pluralize
from planner.engine.importers.cluster_report import (
    ClusterReport,
    RemarkKind,
    lay_over,
    without_dangling,
)
from planner.engine.importers.cluster_report.as_read import ClusterAsRead
from planner.engine.importers.cluster_report.hardware import hardware_register
from planner.engine.rules import Finding, Level, Report, check

MAX_CHECKS = 50  # rule checks per comparison, one for each deviation that may cause a finding
MAX_CHECKS_OF_MANY = 6  # for plans with many VMs, where a check is slow
MANY_VMS = 1000
OPPORTUNITIES = ("atc.fits",)  # rules whose finding goes away when the cluster gets worse
FULL_VOLUME = "space.volume-nearly-full"  # which the report has a remark for
INHERITED_FROM_PLAN = ("windows_server", "edition", "installation")
GENERIC_CONSEQUENCES = (CHANGED, UNEVEN, RESIZED)  # a finding's consequence is more specific


class OtherClusterError(ValueError):
    """Raised when a cluster report describes different servers than the plan does."""


def compare_with_cluster(plan: Plan, report: ClusterReport, *, today: str = "") -> AsBuilt:
    """Return the configuration drift between a plan and a report from the running cluster.

    The report's values are laid over the plan, which gives a second plan that describes the
    cluster. The differences between the two are the deviations, and the rules say how serious each
    one is. Raise ``OtherClusterError`` if the report is about different servers.
    """
    doubts = _doubts(plan, report)
    overlay = lay_over(report, plan)
    # The remarks list the current faults, so the recorded ones would only repeat them.
    planned = without_health(overlay.planned)
    as_read = without_health(overlay.plan)

    all_changes = list(changes(planned, as_read))
    contradictions = _contradictions(all_changes, planned, as_read)
    # An update that was installed on all nodes alike is normal, and does not count as drift.
    updates, drift = _split_updates_from_drift(contradictions)
    drafts = _drafts(drift, overlay)

    findings = compare_findings(
        check(planned, today=today), check(as_read, today=today), new_names(all_changes)
    )
    new_findings = _new_findings(findings)
    causes = _causes(drafts, new_findings, planned, as_read, today)
    deviations = [_deviation(draft, causes.get(index, [])) for index, draft in enumerate(drafts)]
    faults = {remark_key(remark) for remark in overlay.remarks if remark.kind is RemarkKind.FAULT}
    deviations.sort(key=lambda deviation: (deviation.key not in faults, deviation.level.rank))

    return AsBuilt(
        cluster=report.name,
        read_at=report.read_at.isoformat(timespec="seconds").replace("+00:00", "Z"),
        deviations=tuple(deviations),
        found=_unexplained_notes(new_findings, causes),
        better=_improvement_notes(findings),
        normal=(*_remark_notes(overlay, RemarkKind.NORMAL), *_update_notes(updates)),
        not_read=_remark_notes(overlay, RemarkKind.UNREAD),
        equal=_count_equal_values(overlay, drift),
        new_values=sum(map(_fills_unset_value, all_changes)),
        doubts=doubts,
        hardware=hardware_register(report),
    )


def take_over(
    plan: Plan, report: ClusterReport, values: Iterable[ChangedValue] | None = None
) -> Plan:
    """Return the plan with selected values replaced by those in a running cluster's report.

    ``values`` identifies the objects and fields to update. If it is None, update every value that
    the report provides.
    """
    overlay = lay_over(report, plan)
    if values is None:
        return overlay.plan
    return without_dangling(copy_values(overlay.planned, overlay.plan, values))


def _contradictions(all_changes: Iterable[Change], plan: Plan, as_read: Plan) -> list[Change]:
    """Return the changes in which the cluster (``as_read``) contradicts what was planned.

    Nodes are compared by the values in effect. For example, a node that inherits its edition from
    ``plan`` and states the same edition itself in ``as_read`` has not changed.
    """
    contradictions = []
    for change in filter(is_deviation, all_changes):
        effective = _with_inherited_values(change, plan, as_read)
        if effective.is_addition or effective.is_removal or effective.before != effective.after:
            contradictions.append(effective)
    return contradictions


def _with_inherited_values(change: Change, plan: Plan, as_read: Plan) -> Change:
    """Fill in the values that a node inherits, from ``plan`` before and ``as_read`` after."""
    is_inheritable = change.part is schema.Node and change.field in INHERITED_FROM_PLAN
    if not is_inheritable:
        return change
    return replace(
        change,
        before=change.before or getattr(plan, change.field),
        after=change.after or getattr(as_read, change.field),
    )


def _fills_unset_value(change: Change) -> bool:
    return change.field != ORDER and not is_deviation(change)


def _drafts(drift: Sequence[Change], overlay: ClusterAsRead) -> list[Draft]:
    """Draft the deviations for changed values, values that vary between nodes, and faults."""
    drafts = list(drafts_of_changes(drift))
    uneven = by_key(
        ((value.part, value.field, value.reported_values), value) for value in overlay.uneven
    )
    for (class_name, _, _), values in uneven.items():
        drafts.append(draft_of_uneven(values, getattr(schema, class_name)))
    for remark in overlay.remarks:
        if remark.kind in (RemarkKind.FAULT, RemarkKind.MISCONFIGURED, RemarkKind.RENAMED):
            drafts.append(draft_of_remark(remark))
    return drafts


def _new_findings(findings: FindingsComparison) -> list[Finding]:
    lines = [line for line in findings.new if line.level is not Level.UNKNOWN]
    return [finding for line in lines for finding in line.findings]


def _count_equal_values(overlay: ClusterAsRead, drift: Sequence[Change]) -> dict[str, int]:
    """Count the reported values that match the plan, by section title."""
    drift_counts = Counter(map(section_of_change, drift))
    return {
        TITLES[section]: max(0, count - drift_counts[section])
        for section, count in overlay.counts.items()
        if count
    }


def _doubts(plan: Plan, report: ClusterReport) -> tuple[str, ...]:
    """Return warnings that a cluster report may describe another cluster than the plan does.

    Raise ``OtherClusterError`` if neither the cluster name nor any node name matches, or if the
    plan has no nodes.
    """
    planned = {node.name.casefold(): node.name for node in plan.nodes}
    reported = {name.casefold(): name for name in report.node_names}
    if not planned:
        raise OtherClusterError(
            "The cluster cannot be compared with the plan because the plan has no nodes yet."
        )
    same_cluster = report.name.casefold() == (plan.cluster.name or "").casefold()
    if planned.keys().isdisjoint(reported) and not same_cluster:
        raise OtherClusterError(
            f"The report is for {report.name} ({join_names(reported.values())}), but the plan is "
            f"for {plan.cluster.name or 'a different cluster'} ({join_names(planned.values())})."
        )
    if planned.keys().isdisjoint(reported):
        return (
            f"None of the nodes in {report.name} ({join_names(reported.values())}) "
            "are in the plan.",
        )
    return ()


def _split_updates_from_drift(
    contradictions: Sequence[Change],
) -> tuple[list[Change], list[Change]]:
    """Return the uniform Windows, driver and firmware updates, and then all other changes.

    An update is uniform if all affected components of the same model went from the same old value
    to the same new value.
    """
    changes_by_target = by_key((_update_target(change), change) for change in contradictions)
    updates = []
    uniform_targets = set()
    for target, group in changes_by_target.items():
        if target is None:
            continue
        transitions = {(change.before, change.after) for change in group}
        if len(transitions) == 1:
            updates += group
            uniform_targets.add(target)
    drift = [change for change in contradictions if _update_target(change) not in uniform_targets]
    return updates, drift


def _update_target(change: Change) -> tuple[str, str] | None:
    """Return the field and hardware model that were updated, or None for any other change."""
    field = qualified_field(change)
    return (field, _model_of(change)) if field in UPDATES else None


def _model_of(change: Change) -> str:
    """Return the model of the node, NIC or HBA that was updated, or "" if it is not set."""
    return change.location.items[-1].model or ""


def _update_notes(updates: Iterable[Change]) -> list[Note]:
    labels = {"Node.update_level": "update level", "Node.firmware": "firmware"}
    texts = []
    for change in updates:
        label = labels.get(qualified_field(change), f"{_model_of(change) or 'adapter'} driver")
        texts.append(
            f"All nodes have the same {label} ({change.after}), but the plan specifies "
            f"{change.before}."
        )
    return [Note("updates", text) for text in dict.fromkeys(texts)]


def _remark_notes(overlay: ClusterAsRead, kind: RemarkKind) -> tuple[Note, ...]:
    return tuple(
        Note(remark_key(remark), remark.text, remark.advice)
        for remark in overlay.remarks
        if remark.kind is kind
    )


def _unexplained_notes(
    new_findings: Sequence[Finding], causes: dict[int, list[Finding]]
) -> tuple[Note, ...]:
    """Return a note for each new finding that no deviation causes."""
    # Findings can share a ``_key``, and ``causes`` holds only one of them, so compare by identity.
    explained = {id(finding) for findings in causes.values() for finding in findings}
    return tuple(
        Note(f"{finding.rule.id}:{finding.subject}", finding.message, finding.rule.remedy)
        for finding in new_findings
        if id(finding) not in explained and finding.rule.id != FULL_VOLUME
    )


def _improvement_notes(findings: FindingsComparison) -> tuple[Note, ...]:
    """Return a note for each of the plan's problems that the cluster does not have."""
    return tuple(
        Note(line.rule.id, line.title, line.where)
        for line in findings.resolved
        if line.level is not Level.UNKNOWN and line.rule.id not in OPPORTUNITIES
    )


def _causes(
    drafts: Sequence[Draft], new_findings: Sequence[Finding], plan: Plan, as_read: Plan, today: str
) -> dict[int, list[Finding]]:
    """Map the index of each deviation in ``drafts`` to the findings that the deviation causes.

    ``as_read`` is the plan that describes the running cluster, and ``new_findings`` holds its
    findings that ``plan`` does not have. A deviation causes a finding if the finding goes away when
    the deviation's planned values are restored.
    """
    unexplained = {_key(finding): finding for finding in new_findings}
    causes: dict[int, list[Finding]] = {}
    candidates = [index for index, draft in enumerate(drafts) if _can_be_undone(draft)]
    # Each attempt runs all rules and their number is limited, so try the likely causes first.
    candidates.sort(key=lambda index: _is_likely_cause(drafts[index], new_findings), reverse=True)
    max_checks = MAX_CHECKS_OF_MANY if len(plan.vms) > MANY_VMS else MAX_CHECKS
    for index in candidates[:max_checks]:
        if not unexplained:
            break
        # Undoing one deviation can remove an object, such as a network, that another one uses.
        restored = without_dangling(copy_values(as_read, plan, drafts[index].values))
        remaining = _keys(check(restored, today=today))
        causes[index] = [finding for key, finding in unexplained.items() if key not in remaining]
        for finding in causes[index]:
            del unexplained[_key(finding)]
    return causes


def _can_be_undone(draft: Draft) -> bool:
    """Return whether copying the planned values back undoes a deviation, unlike a rename."""
    is_rename = any(value.new_name for value in draft.values)
    return bool(draft.values) and not is_rename


def _is_likely_cause(draft: Draft, new_findings: Iterable[Finding]) -> bool:
    """Return whether a finding in ``new_findings`` concerns an object that the deviation changes.

    Such a deviation is a likely cause of the finding.
    """
    subjects = {value.subject.casefold() for value in draft.values}
    return any(finding.subject.casefold() in subjects for finding in new_findings)


def _key(finding: Finding) -> tuple[str, str]:
    return finding.rule.id, finding.subject.casefold()


def _keys(report: Report) -> set[tuple[str, str]]:
    return {_key(finding) for finding in report.findings if finding.level is not Level.UNKNOWN}


def _deviation(draft: Draft, findings: Sequence[Finding]) -> Deviation:
    """Build the final ``Deviation`` from a draft and the rule findings that it caused.

    If the worst finding is more severe than the draft, the deviation takes that finding's severity.
    """
    worst = min(findings, key=lambda finding: finding.level.rank, default=None)
    level, consequence = draft.level, draft.consequence
    if worst is not None:
        is_more_specific = worst.level is level and consequence in GENERIC_CONSEQUENCES
        if worst.level.is_worse_than(level) or is_more_specific:
            level, consequence = worst.level, worst.rule.why
    return Deviation(
        key=draft.key,
        level=level,
        text=draft.text,
        planned=draft.planned,
        consequence=" ".join(filter(None, (consequence, draft.hint))),
        subject=draft.subject,
        values=tuple(draft.values),
        rules=tuple(dict.fromkeys(finding.rule.id for finding in findings)),
        script=draft.script,
        command=draft.command,
    )


def summary(result: AsBuilt) -> str:
    """Summarize a comparison: ``8 differences: 2 unsupported, 5 risks, 1 recommendation``."""
    labels = {
        "blocker": "blocker",
        "unsupported": "unsupported",
        "risk": "risk",
        "advice": "recommendation",
    }
    count = len(result.deviations)
    if not count:
        return "No differences"
    parts = [
        f"{number} unsupported" if level == "unsupported" else pluralize(number, labels[level])
        for level, number in result.counts.items()
    ]
    return f"{pluralize(count, 'difference')}: {', '.join(parts)}"
