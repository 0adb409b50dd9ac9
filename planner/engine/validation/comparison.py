"""Compare each test's result in a Test-Cluster report with the result predicted from the plan."""

from dataclasses import dataclass
from enum import StrEnum

from planner.engine.validation.forecast.catalog import find_test
from planner.engine.validation.forecast.results import Forecast, ForecastLine
from planner.engine.validation.forecast.tests import ExpectedOutcome
from planner.engine.validation.report import ReportedOutcome, ReportedTest, ValidationReport


class ForecastMatch(StrEnum):
    """How a test's actual result compares with its forecast, ordered from most to least urgent."""

    WORSE = "worse"
    FOUND = "found"  # the plan could not predict the result, and the test found a problem
    MISSING = "missing"  # the test should have run, but did not
    UNKNOWN = "unknown"  # the test or its result is not recognized
    BETTER = "better"
    KNOWN = "known"  # the plan could not predict the result, and the test passed
    FORESEEN = "foreseen"


EXPECTED_SEVERITY = {
    ExpectedOutcome.LISTS: 0,
    ExpectedOutcome.PASS: 0,
    ExpectedOutcome.WARN: 1,
    ExpectedOutcome.FAIL: 2,
}
REPORTED_SEVERITY = {
    ReportedOutcome.SUCCESS: 0,
    ReportedOutcome.WARNING: 1,
    ReportedOutcome.FAILED: 2,
}
NO_ANSWER = frozenset(
    {ReportedOutcome.NOT_RUN, ReportedOutcome.NOT_APPLICABLE, ReportedOutcome.CANCELLED}
)


@dataclass(frozen=True, slots=True)
class ComparedTest:
    """A validation test with its forecast and its actual result, either of which may be None."""

    category: str
    name: str
    match: ForecastMatch
    line: ForecastLine | None = None
    result: ReportedTest | None = None


def compare_with_forecast(forecast: Forecast, report: ValidationReport) -> tuple[ComparedTest, ...]:
    """Pair each test result in a validation report with the result predicted from the plan.

    The pairs that most urgently need attention come first. A test that is only in the report or
    only in the forecast is included too.
    """
    lines = {line.test.id: line for line in forecast.lines}
    pairs = []
    reported_ids = set()
    for result in report.results:
        test = find_test(result.category, result.name)
        line = lines.get(test.id) if test else None
        if line:
            reported_ids.add(line.test.id)
        pairs.append(ComparedTest(result.category, result.name, _match(line, result), line, result))
    pairs += [
        ComparedTest(line.test.category, line.name, _match(line, None), line)
        for line in forecast.lines
        if line.test.id not in reported_ids
    ]
    return tuple(sorted(pairs, key=_urgency))


def _match(line: ForecastLine | None, result: ReportedTest | None) -> ForecastMatch:
    if line is None or (result and result.outcome is ReportedOutcome.OTHER):
        return ForecastMatch.UNKNOWN
    if result is None or result.outcome in NO_ANSWER:
        is_skip_expected = line.outcome is ExpectedOutcome.NOT_RUN
        return ForecastMatch.FORESEEN if is_skip_expected else ForecastMatch.MISSING
    severity = REPORTED_SEVERITY[result.outcome]
    # A test that runs only on an existing cluster has its forecast in ``later``.
    expected_severity = EXPECTED_SEVERITY.get(line.later or line.outcome)
    if expected_severity is None:
        return ForecastMatch.FOUND if severity > 0 else ForecastMatch.KNOWN
    if severity == expected_severity:
        return ForecastMatch.FORESEEN
    return ForecastMatch.WORSE if severity > expected_severity else ForecastMatch.BETTER


def _urgency(pair: ComparedTest) -> tuple[int, int]:
    """Return a sort key that puts the validation tests that most need attention first.

    Tests are ordered by how the actual result compares with the forecast (``ForecastMatch``), and
    then by the actual result, worst first.
    """
    outcomes = list(ReportedOutcome)
    return (
        list(ForecastMatch).index(pair.match),
        outcomes.index(pair.result.outcome) if pair.result else len(outcomes),
    )
