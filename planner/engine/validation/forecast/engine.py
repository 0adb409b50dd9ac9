"""Forecast the Test-Cluster results by mapping the plan's findings to the tests they affect."""

from collections.abc import Iterable
from dataclasses import dataclass, replace

from planner.engine.core.grouping import by_key
from planner.engine.core.paths import first_field
from planner.engine.core.plan import Plan
from planner.engine.rules import Finding, Report, Unknown
from planner.engine.rules.queries.storage import BLOCK
from planner.engine.validation.forecast.catalog import tests_of
from planner.engine.validation.forecast.results import Forecast, ForecastLine
from planner.engine.validation.forecast.tests import (
    CLUSTER,
    SPACES_DIRECT,
    STORAGE,
    ClusterTest,
    DesignRemark,
    ExpectedOutcome,
)

AFTER_THE_CLUSTER = frozenset({"NET-04", "SYS-03"})
ON_VMS = frozenset({"HV-09", "HV-10", "HV-11", "HV-12"})
WITHOUT_DISKS = frozenset({"STO-01", "STO-02", "STO-03", "STO-04"})
UNSURE = (
    "The documentation does not state whether this problem is reported as a warning or a failure."
)


@dataclass(frozen=True, slots=True)
class SkippedTest:
    """The reason why Test-Cluster would skip a test.

    ``later`` is true if the test does run once the cluster exists.
    """

    reason: str
    later: bool = False


def why_skipped(plan: Plan, test: ClusterTest) -> SkippedTest | Unknown | None:
    """Return why Test-Cluster would skip a test for this plan, or None if the test would run.

    Return an ``Unknown`` that names the missing field if the answer depends on a value that the
    plan does not have.
    """
    if test.category in (STORAGE, SPACES_DIRECT):
        reason = _why_storage_skipped(plan, test)
        if reason:
            return reason
    if test.category == CLUSTER or test.id in AFTER_THE_CLUSTER:
        return SkippedTest("This test runs only after the cluster has been created.", later=True)
    if test.id in ON_VMS:
        return SkippedTest("This test runs only if the cluster has VMs.", later=True)
    if test.id == "SYS-01":
        if plan.directory.mode is None:
            return Unknown("directory", "mode")
        if plan.directory.mode == "workgroup":
            return SkippedTest(
                "This test does not run in a workgroup because there is no Active Directory domain."
            )
    if len(plan.nodes) == 1 and test.id == "NET-05":
        return SkippedTest(
            "This test does not run on a single-node cluster because there are no other nodes to "
            "contact."
        )
    return None


def _why_storage_skipped(plan: Plan, test: ClusterTest) -> SkippedTest | Unknown | None:
    kinds = set(plan.storage_types)
    if not kinds:
        return Unknown("storage", "type")
    if test.category == SPACES_DIRECT:
        if "storage_spaces_direct" in kinds:
            return None
        return SkippedTest(
            "This test runs only on request, and the plan does not use Storage Spaces Direct."
        )
    has_shared_disks = not kinds.isdisjoint(BLOCK)
    if "storage_spaces_direct" in kinds and not has_shared_disks:
        return SkippedTest(
            "This test does not apply to Storage Spaces Direct, which uses no shared disks and "
            "has its own tests."
        )
    if test.id in WITHOUT_DISKS:
        return None
    if not has_shared_disks:
        return SkippedTest(
            "The nodes have no shared disks, so the report will show “Not Applicable” for this "
            "test."
        )
    if len(plan.nodes) == 1:
        return SkippedTest(
            "A single-node cluster has no shared disks, so the report will show “Not Applicable” "
            "for this test."
        )
    return None


def forecast(plan: Plan, report: Report) -> Forecast:
    """Forecast each test of the plan's Windows Server version from the findings in ``report``."""
    by_test = by_key(
        (test_id, finding) for finding in report.all_findings for test_id in finding.rule.tests
    )
    version = plan.windows_server
    lines = (
        _forecast_test(plan, test, name, by_test.get(test.id, ()))
        for test, name in tests_of(version)
    )
    return Forecast(version, tuple(lines))


def _forecast_test(
    plan: Plan, test: ClusterTest, name: str, findings: Iterable[Finding]
) -> ForecastLine:
    confirmed = plan.windows_server not in test.unconfirmed_in
    line = ForecastLine(test, name, ExpectedOutcome.NOT_RUN, confirmed=confirmed)
    skip = why_skipped(plan, test)
    if isinstance(skip, Unknown):
        return replace(line, outcome=ExpectedOutcome.UNDECIDED, missing=(skip,))
    if skip is None:
        return _predict_outcome(plan, line, findings)
    if not skip.later:
        return replace(line, skipped=skip.reason)
    # The test runs once the cluster exists, so its prediction is kept for that later run.
    line = _predict_outcome(plan, line, findings)
    return replace(line, outcome=ExpectedOutcome.NOT_RUN, later=line.outcome, skipped=skip.reason)


def _predict_outcome(plan: Plan, line: ForecastLine, findings: Iterable[Finding]) -> ForecastLine:
    """Return a test's forecast (``line``) with its expected result and reasons filled in.

    The prediction assumes that the test runs. ``findings`` are the plan's findings from the rules
    that are mapped to the test.
    """
    test = line.test
    notes = list(test.special(plan))
    remarks = [note for note in notes if isinstance(note, DesignRemark)]
    remark_texts = tuple(remark.text for remark in remarks)
    if test.decides == "list":
        expected = test.about or "The plan has no values to compare with this list."
        return replace(line, outcome=ExpectedOutcome.LISTS, reasons=(expected, *remark_texts))
    if not plan.nodes:
        return replace(line, outcome=ExpectedOutcome.UNDECIDED, missing=(Unknown("", "nodes"),))

    faults = []
    unknowns = []
    for finding in findings:
        if first_field(finding.subject) in test.ignored_sections:
            continue
        if finding.missing is None:
            faults.append(finding)
        else:
            unknowns.append(Unknown(finding.subject, finding.missing))
    unknowns += [note for note in notes if isinstance(note, Unknown)]
    unknown_by_field = {(unknown.subject, unknown.field): unknown for unknown in unknowns}

    outcome = _worst_outcome(test, faults, remarks, lacks_values=bool(unknowns))
    return replace(
        line,
        outcome=outcome,
        reasons=(*_reasons(test, outcome, faulty=bool(faults)), *remark_texts),
        findings=tuple(faults),
        missing=tuple(unknown_by_field.values()),
    )


def _worst_outcome(
    test: ClusterTest, faults: list[Finding], remarks: list[DesignRemark], *, lacks_values: bool
) -> ExpectedOutcome:
    outcomes = [ExpectedOutcome.PASS if test.decides == "all" else ExpectedOutcome.LIVE]
    if lacks_values:
        outcomes.append(ExpectedOutcome.UNDECIDED)
    for finding in faults:
        severity = test.severities.get(finding.rule.id, test.severity)
        outcomes.append(ExpectedOutcome(severity))
    outcomes += [remark.outcome for remark in remarks if remark.outcome is not None]
    return min(outcomes, key=lambda outcome: outcome.rank)


def _reasons(test: ClusterTest, outcome: ExpectedOutcome, *, faulty: bool) -> tuple[str, ...]:
    """Return the standard explanations to show with a validation test's expected outcome.

    ``faulty`` means that the test is expected to detect problems in the plan. In that case, the
    result is empty, or holds only a caveat if no source confirms whether the test fails or merely
    warns.
    """
    if faulty:
        return () if test.sourced else (UNSURE,)
    if outcome in (ExpectedOutcome.PASS, ExpectedOutcome.LIVE):
        return tuple(filter(None, (test.about, test.live)))
    return ()
