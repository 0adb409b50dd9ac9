"""Tests that the activity log shows who removed a build log, a report or a step's completion."""

import pytest
from django.urls import reverse

from planner.models import Event
from planner.services.accounts.api_tokens import create_token
from planner.services.build import cluster_reports, validation
from planner.services.plans.saving import create_plan
from tests.support.cluster_reports import report_bytes
from tests.support.progress import open_progress
from tests.support.validation_reports import REPORT
from tests.web.build.logs import NODE, PLAN, a_line, a_record, a_step, upload

pytestmark = [pytest.mark.django_db, pytest.mark.usefixtures("cluster_reports_here")]


@pytest.fixture
def row(team, alice):
    return create_plan(team=team, plan=PLAN, by=alice)


def removals(row):
    return Event.objects.filter(plan_code=row.code, kind="evidence.removed")


def test_removing_same_build_log_twice_creates_one_activity_event(web, alice, row):
    upload(web, row, a_record(a_line(row, a_step())))

    for _ in range(2):
        sent = {"remove_file": f"record-{NODE}.csv"}
        web.post(reverse("plan-steps-tick", args=[row.code]), sent)

    event = removals(row).get()
    assert (event.by, event.words) == (alice, f"removed the build log “record-{NODE}.csv” (1 line)")
    assert event.words in web.get(reverse("team-activity", args=[row.team_id])).text


def test_removed_completion_mark_is_logged(web, alice, row):
    step = a_step()

    open_progress(web, row).tick(step.number).untick(step.number)

    event = removals(row).get()
    assert event.by == alice
    assert event.words == f"removed the completion mark from {step.number} “{step.title}”"


def test_removed_validation_report_is_logged_with_sha256(web, alice, bob, row):
    file, _ = validation.store_validation_report(
        row=row, data=b"x", file_name="a.htm", report=REPORT, by=bob
    )

    web.post(reverse("plan-validation-remove", args=[row.code, file.code]))

    event = removals(row).get()
    assert (event.by, event.words) == (alice, "removed the validation report “a.htm”")
    assert event.detail == {"sha256": file.sha256}


def test_removed_cluster_report_is_logged(web, alice, bob, row):
    data = report_bytes(PLAN)
    file, _ = cluster_reports.store_cluster_report(row=row, data=data, file_name="a.json", by=bob)

    web.post(reverse("plan-validation-as-built-remove", args=[row.code, file.code]))

    event = removals(row).get()
    assert (event.by, event.words) == (alice, "removed the cluster report “a.json”")


def test_activity_log_records_old_cluster_report_dropped_when_api_upload_exceeds_limit(
    client, alice, row, monkeypatch
):
    monkeypatch.setattr(cluster_reports, "MAX_REPORTS", 1)
    _, token = create_token(user=alice, name="Scheduled task", scope="write", days=1)

    for month in ("01", "02"):
        client.post(
            f"/api/plans/{row.code}/cluster-reports/?file_name={month}.json",
            report_bytes(PLAN, at=f"2026-{month}-01T12:00:00Z"),
            content_type="application/json",
            headers={"Authorization": f"Bearer {token}"},
        )

    event = removals(row).get()
    assert event.by == alice
    assert (
        event.words
        == "removed the cluster report “01.json” because a new upload exceeded the report limit"
    )
