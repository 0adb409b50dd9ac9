"""The marks of the stages agree on every page, and each tick is earned by the week's own record."""

from planner.engine.documents.build_progress import acceptance_progress
from planner.engine.documents.open_questions import due_questions
from planner.engine.rules import Level
from tests.second_week.stage_actions import OPEN_BOXES, lasting_key
from tests.support.projects import reloaded
from tests.support.stages import marks


def marks_agree_and_are_earned(week):
    shown = marks(week.people[0].browser, week.option)
    week.log(f"    ticks: {', '.join(stage for stage, mark in shown.items() if mark == 'done')}")
    report = reloaded(week.option).run_rules()
    test_keys = {
        lasting_key(week, test.key)
        for group in acceptance_progress(week.plan, [])
        for test in group.tasks
    }
    has_open_step = bool(week.board.open or week.board.page.xpath(OPEN_BOXES))
    is_accepted_for_use = week.report == "passed" and test_keys <= week.passed_tests

    assert (shown["proposal"] == "done") == bool(week.accepted_version)
    assert (shown["order"] == "done") == week.is_ordered
    assert (shown["build"] == "done") == (not has_open_step)
    assert (shown["handover"] == "done") == (week.is_in_operation and is_accepted_for_use)
    if shown["design"] == "done":
        assert not report.at(Level.BLOCKER)
    if shown["checks"] == "done":
        assert shown["design"] == "done"
        assert not report.has_faults
        if not (week.is_in_operation or week.is_closed):
            assert not due_questions(report, "build" if week.is_ordered else "proposal")
