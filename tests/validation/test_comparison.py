"""Tests for comparing a cluster validation report with the plan and its predicted results."""

import datetime

import pytest

from planner.engine.validation.comparison import ForecastMatch, compare_with_forecast
from planner.engine.validation.forecast import TESTS, ExpectedOutcome, Forecast, ForecastLine
from planner.engine.validation.report import (
    ReportedNode,
    ReportedOutcome,
    ReportedTest,
    ValidationReport,
)
from planner.engine.validation.report_mismatches import (
    possible_times,
    ran_surely_before,
    report_mismatches,
)
from tests.support.builders import a_node, a_plan

TEST = TESTS["NET-05"]


def a_result(outcome=ReportedOutcome.SUCCESS, name=TEST.name, category=TEST.category):
    return ReportedTest(category, name, outcome, str(outcome))


def a_report(*results, machines=(), completed=""):
    return ValidationReport(tuple(machines), "", completed, results)


def foreseen(outcome, later=None):
    return Forecast("2019", (ForecastLine(TEST, TEST.name, outcome, (), later=later),))


@pytest.mark.parametrize(
    ("outcome", "seen", "match"),
    [
        (ExpectedOutcome.PASS, ReportedOutcome.SUCCESS, ForecastMatch.FORESEEN),
        (ExpectedOutcome.PASS, ReportedOutcome.WARNING, ForecastMatch.WORSE),
        (ExpectedOutcome.PASS, ReportedOutcome.FAILED, ForecastMatch.WORSE),
        (ExpectedOutcome.WARN, ReportedOutcome.SUCCESS, ForecastMatch.BETTER),
        (ExpectedOutcome.WARN, ReportedOutcome.WARNING, ForecastMatch.FORESEEN),
        (ExpectedOutcome.WARN, ReportedOutcome.FAILED, ForecastMatch.WORSE),
        (ExpectedOutcome.FAIL, ReportedOutcome.WARNING, ForecastMatch.BETTER),
        (ExpectedOutcome.FAIL, ReportedOutcome.FAILED, ForecastMatch.FORESEEN),
        (ExpectedOutcome.LISTS, ReportedOutcome.SUCCESS, ForecastMatch.FORESEEN),
        (ExpectedOutcome.LISTS, ReportedOutcome.FAILED, ForecastMatch.WORSE),
        (ExpectedOutcome.LIVE, ReportedOutcome.SUCCESS, ForecastMatch.KNOWN),
        (ExpectedOutcome.LIVE, ReportedOutcome.WARNING, ForecastMatch.FOUND),
        (ExpectedOutcome.UNDECIDED, ReportedOutcome.FAILED, ForecastMatch.FOUND),
        (ExpectedOutcome.NOT_RUN, ReportedOutcome.SUCCESS, ForecastMatch.KNOWN),
        (ExpectedOutcome.NOT_RUN, ReportedOutcome.FAILED, ForecastMatch.FOUND),
        (ExpectedOutcome.NOT_RUN, ReportedOutcome.NOT_APPLICABLE, ForecastMatch.FORESEEN),
        (ExpectedOutcome.PASS, ReportedOutcome.OTHER, ForecastMatch.UNKNOWN),
    ],
)
def test_actual_validation_result_is_classified_by_how_it_compares_with_predicted_result(
    outcome, seen, match
):
    (pair,) = compare_with_forecast(foreseen(outcome), a_report(a_result(seen)))

    assert pair.match is match


@pytest.mark.parametrize(
    "outcome", [each for each in ExpectedOutcome if each is not ExpectedOutcome.NOT_RUN]
)
@pytest.mark.parametrize(
    "results",
    [
        (),
        (a_result(ReportedOutcome.NOT_RUN),),
        (a_result(ReportedOutcome.NOT_APPLICABLE),),
        (a_result(ReportedOutcome.CANCELLED),),
    ],
    ids=["absent", "not run", "not applicable", "cancelled"],
)
def test_validation_test_that_did_not_run_is_classified_as_missing(outcome, results):
    (pair,) = compare_with_forecast(foreseen(outcome), a_report(*results))

    assert pair.match is ForecastMatch.MISSING


def test_result_of_test_that_needs_existing_cluster_is_compared_with_post_build_prediction():
    (pair,) = compare_with_forecast(
        foreseen(ExpectedOutcome.NOT_RUN, ExpectedOutcome.PASS),
        a_report(a_result(ReportedOutcome.FAILED)),
    )

    assert pair.match is ForecastMatch.WORSE


def test_comparison_keeps_unknown_tests_and_lists_results_worse_than_predicted_first():
    unknown = a_result(name="Validate Quantum Disks")

    pairs = compare_with_forecast(
        foreseen(ExpectedOutcome.PASS), a_report(unknown, a_result(ReportedOutcome.FAILED))
    )

    assert [(each.name, each.match) for each in pairs] == [
        (TEST.name, ForecastMatch.WORSE),
        ("Validate Quantum Disks", ForecastMatch.UNKNOWN),
    ]


def machines(*names, build="17763", state="Validated"):
    return [ReportedNode(f"{name}.corp.example", state, "", build) for name in names]


PLAN = a_plan(a_node("HV01"), a_node("HV02"))


@pytest.mark.parametrize(
    ("tested", "expected"),
    [
        (machines("HV01", "hv02"), ()),
        (machines("HV01", "HV02", build="17784"), ()),
        ((), ("The report does not list the tested nodes.",)),
        (
            machines("X1", "X2"),
            (
                (
                    "The report is for different nodes. It lists X1 and X2, but the plan contains "
                    "HV01 and HV02."
                ),
            ),
        ),
        (machines("HV01"), ("The report does not include HV02. Validate all nodes together.",)),
        (
            machines("HV01", "HV02", "HV03"),
            ("The report includes HV03, which is not in the plan.",),
        ),
        (
            machines("HV01", "HV02", build="20348"),
            (
                (
                    "The report shows Windows Server 2022 on HV01 and HV02, but the plan "
                    "specifies Windows Server 2019."
                ),
            ),
        ),
        (
            [*machines("HV01"), *machines("HV02", state="Unreachable")],
            ("The report does not show HV02 as validated.",),
        ),
    ],
    ids=["ours", "unknown build", "none", "others", "one missing", "one more", "newer", "state"],
)
def test_report_for_other_nodes_or_version_yields_mismatch_message(tested, expected):
    assert report_mismatches(PLAN, a_report(machines=tested)) == expected


def test_report_matching_node_specific_windows_version_is_not_flagged_as_mismatch():
    plan = a_plan(a_node("HV01", windows_server="2022"))

    assert report_mismatches(plan, a_report(machines=machines("HV01", build="20348"))) == ()


@pytest.mark.parametrize(
    ("text", "expected"),
    [
        ("11/19/2017 8:32:40 PM", [(2017, 11, 19, 20, 32)]),
        ("12/01/2025 12:05:00 AM", [(2025, 1, 12, 0, 5), (2025, 12, 1, 0, 5)]),
        ("19.11.2017 20:32:40", [(2017, 11, 19, 20, 32)]),
        ("2017-11-19 20:32", [(2017, 11, 19, 20, 32)]),
        ("31/31/2017 20:32", []),
        ("yesterday", []),
    ],
)
def test_possible_times_returns_both_day_month_orders_of_ambiguous_timestamp(text, expected):
    assert list(possible_times(text)) == [datetime.datetime(*each) for each in expected]  # noqa: DTZ001


@pytest.mark.parametrize(
    ("completed", "expected"),
    [
        ("5/4/2025 11:59:00 AM", True),
        ("5/4/2025 12:00:00 PM", False),
        ("4/5/2025 11:59:00 AM", True),
        ("6/4/2025 11:59:00 AM", False),
        ("", False),
    ],
)
def test_report_predates_plan_save_only_if_every_interpretation_of_its_timestamp_is_earlier(
    completed, expected
):
    """The plan is saved at 00:00 UTC on 5 May 2025.

    The report dates are ambiguous: 4/5 is 5 April or 4 May, and 6/4 is 6 April or 4 June.
    """
    saved_at = datetime.datetime(2025, 5, 5, tzinfo=datetime.UTC)

    assert ran_surely_before(a_report(completed=completed), saved_at) is expected
