"""Without an offer, a plan whose first window is near has no preparation in the past."""

import json
from dataclasses import replace
from datetime import date

import pytest

import clusterwright
from planner.cli import main
from planner.engine import plan_json
from planner.engine.change_plan import dated_tasks
from tests.change_plan.own_work import with_work
from tests.change_plan.schedule.dated_work import SATURDAYS, memory_upgrade


@pytest.fixture(scope="module")
def plan():
    return with_work(memory_upgrade(), window=replace(SATURDAYS, first_day="2027-03-06"))


@pytest.mark.parametrize(
    ("today", "days", "warning_count"),
    [
        ("2027-03-05", ["2027-03-05", "2027-03-06"], 0),
        ("2027-03-06", ["2027-03-08", "2027-03-13"], 1),
        ("2027-03-07", ["2027-03-05", "2027-03-06"], 0),
    ],
    ids=["in time", "too late to prepare", "under way"],
)
def test_command_postpones_only_work_that_is_still_ahead(
    plan, tmp_path, capsys, today, days, warning_count
):
    file = tmp_path / "plan.json"
    file.write_text(plan_json.dumps(plan))

    main(["changes", str(file), "--format", "json", "--date", today])

    result = json.loads(capsys.readouterr().out)
    assert [task["starts_on"] for task in result["tasks"][:2]] == days
    assert len(result["warnings"]) == warning_count


def test_document_has_the_dates_of_the_command(plan, monkeypatch):
    starts = []

    def record_start(plan, info, **_options):
        starts.append(dated_tasks(plan, info.dates).starts_on)
        return b""

    monkeypatch.setattr("planner.engine.documents.pdf.process.render", record_start)

    clusterwright.pdf(plan, date="2027-03-06")

    assert starts == [date(2027, 3, 8)]
