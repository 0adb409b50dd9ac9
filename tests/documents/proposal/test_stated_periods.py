"""The periods that a proposal states are no longer than the tasks make them."""

import datetime
import re
from dataclasses import replace

import pytest

from planner.engine.change_plan import ProjectDates, dated_tasks
from planner.engine.change_plan.schedule.deadlines import missed_deadlines
from planner.engine.core.running.baseline import start_change
from planner.engine.documents.proposal.dated_work import option_work
from planner.engine.documents.proposal.english.deadlines import summarize_support_gap
from planner.engine.documents.proposal.english.task_phrases import describe_work
from planner.engine.documents.proposal.work_periods import work_periods
from tests.change_plan.running_clusters import more_memory, sound
from tests.documents.proposal.texts import sections, text_of


@pytest.fixture(scope="module")
def plan():
    running = start_change(replace(sound(), baseline=None, windows_server="2016"))
    return replace(running, windows_server="2025")


def test_first_page_has_a_row_for_each_round_of_upgrades(plan):
    work = option_work(plan, ProjectDates(datetime.date(2027, 3, 1)))

    rows = [describe_work(period) for period in work_periods(work)]

    assert [re.findall(r"20\d\d", row) for row in rows] == [[], ["2019"], ["2022"], ["2025"]]
    assert "Windows Server 2019, 2022 and 2025" in describe_work(work[0].change.tasks)


def test_security_updates_resume_after_the_first_round_of_upgrades(plan):
    change = dated_tasks(plan, ProjectDates(datetime.date(2027, 3, 1)))
    upgrades = [task for task in change.tasks if task.kind == "upgrade_windows"]

    (missed,) = missed_deadlines(plan, change)

    assert missed.needed_until == upgrades[len(plan.nodes) - 1].ends_on
    for text in (missed.statement, summarize_support_gap(missed, change.starts_on)):
        assert "the upgrade to Windows Server 2019 ends" in text


def test_phase_of_one_day_has_one_date():
    found = sections(more_memory(sound()), phases=None)

    text = text_of(*(block for body in found.values() for block in body))

    assert not re.search(r"\b(\d+\s\w{3}(\s\d{4})?) to \1", text)
