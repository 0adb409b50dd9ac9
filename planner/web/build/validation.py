"""The Validation page, which compares predicted Test-Cluster results with uploaded reports."""

from collections import Counter, defaultdict
from dataclasses import dataclass, field
from uuid import UUID

from django.http import HttpResponse
from django.shortcuts import render
from django.views.decorators.http import require_http_methods

from planner.engine.core.paths import names_in
from planner.engine.core.text.labels import label
from planner.engine.core.text.subject_labels import field_at, subjects_label
from planner.engine.rules import Unknown
from planner.engine.validation.comparison import ComparedTest, ForecastMatch, compare_with_forecast
from planner.engine.validation.coverage import Coverage
from planner.engine.validation.forecast import OUTCOME_WORDS, ExpectedOutcome, Forecast, forecast
from planner.engine.validation.report import (
    MessageLevel,
    ReportedOutcome,
    ValidationReport,
    report_headline,
    report_summary,
)
from planner.engine.validation.report_mismatches import (
    CHANGED,
    is_for_other_nodes,
    ran_surely_before,
    report_mismatches,
)
from planner.models import ValidationFile
from planner.services.build import validation
from planner.services.build.cluster_reports import reports_of
from planner.services.clients.client_change import since_client_change
from planner.web.build.report_upload import take_report
from planner.web.build.uploaded_reports import select_report
from planner.web.http.requests import PageRequest
from planner.web.parts.findings.findings import LinkedFinding
from planner.web.parts.findings.fix_links import PlanLinks
from planner.web.parts.findings.plan_pages import plan_page_context
from planner.web.parts.plan_access import OpenedPlan, open_plan, plan_page

# The title and explanation of each group of tests, most urgent first. Tests are grouped by how
# their results match the forecast, or by the forecast alone if there is no report yet.
GROUPS: dict[str, tuple[str, str]] = {
    ForecastMatch.WORSE: (
        "Worse than expected",
        "Either the cluster differs from the plan or a component is faulty.",
    ),
    ForecastMatch.FOUND: (
        "No forecast",
        "These problems can be detected only by testing the actual hardware.",
    ),
    ForecastMatch.MISSING: (
        "Not run",
        "Microsoft supports a cluster only if all validation tests have been run.",
    ),
    ForecastMatch.UNKNOWN: (
        "Not in the forecast",
        (
            "Clusterwright does not recognize these tests or their results, so they are shown as "
            "reported."
        ),
    ),
    ForecastMatch.BETTER: (
        "Better than expected",
        "The forecast predicted a problem, but the test did not report one.",
    ),
    ForecastMatch.KNOWN: ("Passed (no forecast)", ""),
    ForecastMatch.FORESEEN: ("As expected", ""),
    **{outcome: (words.capitalize(), "") for outcome, words in OUTCOME_WORDS.items()},
}
COLLAPSED_GROUPS = (
    ForecastMatch.KNOWN,
    ForecastMatch.FORESEEN,
    ExpectedOutcome.LIVE,
    ExpectedOutcome.PASS,
    ExpectedOutcome.LISTS,
    ExpectedOutcome.NOT_RUN,
)
# Results use the same icons as the forecast, so that the two are easy to compare.
ICONS = {
    ReportedOutcome.FAILED: ExpectedOutcome.FAIL,
    ReportedOutcome.WARNING: ExpectedOutcome.WARN,
    ReportedOutcome.OTHER: ExpectedOutcome.UNDECIDED,
    ReportedOutcome.SUCCESS: ExpectedOutcome.PASS,
}
FORECASTS = (ExpectedOutcome.FAIL, ExpectedOutcome.WARN, ExpectedOutcome.PASS)
NOT_RUN = ExpectedOutcome.NOT_RUN
NO_RESULTS = ValidationReport(machines=(), started="", completed="", results=())


@dataclass(frozen=True, slots=True)
class ShownTest:
    """A Test-Cluster test as displayed, with links to the plan values that predict its result."""

    test: ComparedTest
    links: PlanLinks = field(repr=False)

    @property
    def forecast(self) -> ExpectedOutcome | None:
        """Return the test's expected result, or None if the forecast does not include it.

        For a test that runs only once the cluster exists, return the result expected at that time.
        """
        line = self.test.line
        return (line.later or line.outcome) if line else None

    @property
    def sign(self) -> ExpectedOutcome:
        """Return the icon for the test's reported result."""
        result = self.test.result
        return ICONS.get(result.outcome, NOT_RUN) if result else NOT_RUN

    @property
    def notes(self) -> list[str]:
        """Return the test's informational messages, without warnings and errors."""
        messages = self.test.result.messages if self.test.result else ()
        return [message.text for message in messages if message.weight is MessageLevel.INFO]

    @property
    def findings(self) -> list[LinkedFinding]:
        """Return the plan's findings that the test is expected to report."""
        line = self.test.line
        return [LinkedFinding(finding, self.links) for finding in line.findings] if line else []

    @property
    def not_set(self) -> list[tuple[str, str]]:
        """Return a (URL, label) pair for each unset field needed to predict the test's result.

        The URL leads to the first plan object that lacks the value, and the label names all such
        objects.
        """
        if not self.test.line:
            return []
        unknowns_by_label: defaultdict[str, list[Unknown]] = defaultdict(list)
        for unknown in self.test.line.missing:
            field_label = label(*field_at(unknown.subject, unknown.field))
            unknowns_by_label[field_label].append(unknown)
        links = []
        for field_label, unknowns in unknowns_by_label.items():
            first = unknowns[0]
            text = field_label
            is_nested_part = len(names_in(first.subject)) > 1
            if is_nested_part:
                text += f" for {subjects_label(unknown.subject for unknown in unknowns)}"
            links.append((self.links.url_of(first.subject, first.field), text))
        return links


@dataclass(frozen=True, slots=True)
class TestGroup:
    key: str
    title: str
    meaning: str
    tests: list[ShownTest]

    @property
    def is_folded(self) -> bool:
        return self.key in COLLAPSED_GROUPS


@plan_page
@require_http_methods(["GET", "HEAD", "POST"])
def page(request: PageRequest, code: UUID, report: UUID | None = None) -> HttpResponse:
    """Show the predicted Test-Cluster results next to an uploaded report. POST uploads one.

    ``report`` selects the report to compare with, and defaults to the latest.
    """
    opened = open_plan(request, code)
    form = take_report(request, opened)
    if isinstance(form, HttpResponse):
        return form
    files = list(opened.filter_visible(validation.files_of(opened.row)))
    current_files = list(since_client_change(validation.files_of(opened.row), opened.row))
    selected_file = select_report(files if report else current_files, report)
    results = validation.load_validation_report(selected_file) if selected_file else None
    coverage = validation.coverage_of(opened.row)
    expected = forecast(opened.plan, opened.report)
    groups = _groups(opened, expected, results)
    sizes = Counter({group.key: len(group.tests) for group in groups})
    cluster_reports = opened.filter_visible(reports_of(opened.row))
    context = {
        **plan_page_context(opened, opened.report),
        "form": form,
        "files": [(file, report_summary(file.counts)) for file in files],
        "headline": _headline(opened, results, coverage) if results else "",
        "coverage": coverage,
        "summary": report_summary(selected_file.counts) if selected_file else "",
        "shown": selected_file,
        "results": results,
        "doubts": _doubts(opened, selected_file, results) if selected_file and results else (),
        "forecast": expected,
        "cluster_report": cluster_reports.filter(state="done").first(),
        "groups": groups,
        "sizes": sizes,
        "forecast_count": sum(sizes[outcome] for outcome in FORECASTS),
        "test_count": sizes.total(),
    }
    return render(request, "build/validation.html", context)


def _headline(opened: OpenedPlan, results: ValidationReport, coverage: Coverage | None) -> str:
    if is_for_other_nodes(opened.plan, results):
        return "This report is for other nodes"
    if coverage and not coverage.has_passed and ReportedOutcome.FAILED not in results.counts:
        return "The validation is not complete"
    return report_headline(results.counts)


def _groups(
    opened: OpenedPlan, expected: Forecast, results: ValidationReport | None
) -> list[TestGroup]:
    """Group the Test-Cluster tests for display, most urgent group first.

    If there is an uploaded report (``results``), tests are grouped by how their result compares
    with the prediction (``expected``). Otherwise they are grouped by predicted result.
    """
    links = PlanLinks(opened.plan, opened.row.code)
    tests: defaultdict[str | None, list[ShownTest]] = defaultdict(list)
    for compared_test in compare_with_forecast(expected, results or NO_RESULTS):
        shown_test = ShownTest(compared_test, links)
        group_key = compared_test.match if results else shown_test.forecast
        tests[group_key].append(shown_test)
    return [
        TestGroup(key, title, meaning, tests[key])
        for key, (title, meaning) in GROUPS.items()
        if key in tests
    ]


def _doubts(opened: OpenedPlan, file: ValidationFile, results: ValidationReport) -> tuple[str, ...]:
    """Return the reasons why an uploaded Test-Cluster report may not match the current plan."""
    row = opened.row
    has_later_edit = row.version > 1 and ran_surely_before(results, row.changed_at)
    reasons = list(report_mismatches(opened.plan, results))
    if has_later_edit or file.plan_version < row.version:
        reasons.append(CHANGED)
    return tuple(reasons)
