"""The documents leave out what they repeat, and what does not fit the job."""

import datetime
from dataclasses import replace

import pytest

from planner.engine.analysis.failures import failure_matrix
from planner.engine.change_plan import change_plan
from planner.engine.core.dates.project_dates import Milestone
from planner.engine.documents.build_plan import annex, build_plan
from planner.engine.documents.content.blocks import Table
from planner.engine.documents.open_questions import open_questions
from planner.engine.rules import check
from planner.engine.vmware.task_calendar import task_calendar
from tests.documents.proposal.texts import INFO, text_of
from tests.support.printed_jobs import FC, ISCSI, changed, migration, new_cluster, replacement
from tests.support.requests import plan_text
from tests.support.running import running_cluster

pytestmark = pytest.mark.slow


def tables(plan, part=None, info=INFO):
    sections = build_plan(plan, check(plan), info, part).sections
    return [block for section in sections for block in section.body if isinstance(block, Table)]


@pytest.mark.parametrize("job", [new_cluster, running_cluster])
def test_only_the_appendix_has_the_double_failures(job):
    plan = job()

    assert "Double failures" not in plan_text(plan, replace(INFO, left_out=("failures",)))
    assert "Double failures" not in plan_text(plan)
    assert "Double failures" in text_of(*annex(plan, check(plan), INFO).sections)


def test_loss_of_both_fabrics_is_listed_once():
    pairs = failure_matrix(new_cluster(FC)).pairs

    assert len([title for row in pairs for title in row.titles if "fabric" in title]) == 0
    assert any("Fibre Channel switches" in title for row in pairs for title in row.titles)


@pytest.mark.parametrize("job", [new_cluster, replacement])
@pytest.mark.parametrize("part", [None, "preparation", "build"])
def test_complete_plan_and_each_part_print_the_luns_once(job, part):
    assert [table.caption for table in tables(job(), part)].count("LUNs") == 1


@pytest.mark.parametrize("job", [lambda: new_cluster(FC), lambda: changed(add_nodes=1)])
def test_signing_page_has_the_questions_for_the_order_and_the_appendix_has_the_others(job):
    plan = job()
    questions = open_questions(check(plan))
    due = [question.text for question in questions if question.due in ("proposal", "order")]
    later = [question.text for question in questions if question.text not in due]

    (table,) = (table for table in tables(plan) if "Needed before" in text_of(table))
    appendix = text_of(*annex(plan, check(plan), INFO).sections)

    assert [row[1].text for row in table.rows] == due
    assert later
    assert all(text in appendix for text in later)


@pytest.mark.parametrize(
    ("answers", "changes_order"),
    [({"domain_controllers": "inside"}, False), ({"switches": "1"}, True)],
)
def test_summary_compares_only_if_the_changes_alter_the_design(answers, changes_order):
    text = plan_text(new_cluster(**answers))

    assert "Recommended changes" in text
    for phrase in ("changes to the order", "ithout the changes", "What to buy", "Decide on those"):
        assert (phrase in text) == changes_order


@pytest.mark.parametrize(("storage", "is_warned"), [(ISCSI, True), (FC, False)])
def test_duplicate_address_endangers_only_storage_over_ip(storage, is_warned):
    assert ("off from" in plan_text(replacement(storage))) == is_warned


def test_faster_method_is_told_apart_from_the_restore_that_also_uses_instant_recovery():
    text = plan_text(migration("vmware_migration", vms="Files: 2 x 4/16/9000"))

    assert "starts each VM before its disks are copied" in text


def test_each_calendar_event_names_its_job():
    day = datetime.date(2027, 3, 1)
    stamp = datetime.datetime(2027, 1, 4, tzinfo=datetime.UTC)
    milestones = [Milestone("handover", day, day)]

    data = task_calendar(change_plan(migration()), "x", stamp, milestones, job="Mill, Inc.")

    lines = data.replace(b"\r\n ", b"").decode().splitlines()
    titles = [line for line in lines if line.startswith("SUMMARY:")]
    assert len(titles) > 2
    assert all(title.startswith("SUMMARY:Mill\\, Inc.: ") for title in titles)
    assert "X-WR-CALNAME:Mill\\, Inc." in lines
