"""Tests for uploading cluster reports and reading their comparison through the REST API."""

import json
from dataclasses import replace

import pytest

from planner.models import ClusterReport
from planner.services.build import cluster_reports
from planner.services.plans.saving import create_plan
from tests.support.builders import example
from tests.support.cluster_reports import report_of

pytestmark = [pytest.mark.django_db, pytest.mark.usefixtures("cluster_reports_here")]
PLAN = replace(example("iscsi-2node-2025"), vms=())


@pytest.fixture
def row(alice, team):
    return create_plan(team=team, plan=PLAN, by=alice)


@pytest.fixture
def send(ask, alice, row):
    def post(query="", **more):
        text = json.dumps(report_of(PLAN, **more), sort_keys=True, indent=8)
        return ask(alice, "POST", f"plans/{row.code}/cluster-reports/{query}", text)

    return post


def test_report_with_sorted_keys_is_compared(send):
    assert send().json()["state"] == "done"


@pytest.mark.parametrize(
    ("sent", "reason"),
    [
        ({"query": "?file_name=a%00b"}, "file name contains a control character"),
        ({"at": "9999-12-31T23:59:59Z"}, "dated in the year 9999"),
        ({"at": "0001-01-01T00:00:00+14:00"}, "dated in the year 1,"),
    ],
)
def test_report_with_unusable_name_or_date_is_refused_with_the_reason(send, sent, reason):
    response = send(**sent)

    assert response.status_code == 422
    assert reason in response.json()["detail"]
    assert not ClusterReport.objects.exists()


def test_last_result_is_available_while_the_report_waits_for_another_comparison(
    ask, alice, row, send
):
    path = f"plans/{row.code}/cluster-reports/{send().json()['code']}/"
    before = ask(alice, "GET", path).json()

    cluster_reports.compare_again(ClusterReport.objects.get())

    assert ask(alice, "GET", path).json() == before
    assert cluster_reports.newest_result(row) is not None
    assert cluster_reports.running_cluster_state(row).startswith("matches the plan")


def test_report_that_has_no_result_yet_answers_with_its_state(ask, alice, row, send, monkeypatch):
    monkeypatch.setattr(cluster_reports, "MAX_INLINE_BYTES", 0)
    path = f"plans/{row.code}/cluster-reports/{send().json()['code']}/"

    waiting = ask(alice, "GET", path)
    ClusterReport.objects.update(state="failed", reason="The report is for other servers.")
    failed = ask(alice, "GET", path)

    assert (waiting.status_code, waiting.json()["state"]) == (202, "waiting")
    assert failed.status_code == 409
    assert failed.json()["detail"].endswith("The report is for other servers.")
