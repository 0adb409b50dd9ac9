"""Tests for how completed and failed build steps appear in the build plan.

They appear as checkmarks and in the build record, a table of the recorded attempts.
"""

from dataclasses import replace

import pytest

from planner.engine.documents.build_plan import build_plan
from planner.engine.documents.build_progress import (
    ONCE,
    Task,
    TaskIndex,
    acceptance_progress,
    build_state,
    step_progress,
)
from planner.engine.documents.chapters.work.acceptance import acceptance_tests
from planner.engine.documents.chapters.work.build_steps import stages
from planner.engine.documents.content.document_info import Attempt, DocumentInfo
from planner.engine.documents.content.steps import StepBlock
from planner.engine.documents.word.writer import write_word
from planner.engine.rules import check
from tests.documents.conftest import INFO, example
from tests.documents.proposal.reading import no_pictures, word_text

PLAN = example("iscsi-2node-2025")
FIRST, SECOND = (node.name for node in PLAN.nodes)
TASKS = [task for phase in step_progress(PLAN, ()) for task in phase.tasks]
ON_NODES = next(task for task in TASKS if task.nodes and task.script)


def attempt(task, node=FIRST, result="done", timestamp="2026-12-21T08:15:00", message=""):
    ended = f"{timestamp[:14]}59:00"
    return Attempt(
        task.number,
        task.title,
        task.script,
        node,
        timestamp,
        ended,
        result,
        message,
        "CONTOSO\\ann",
    )


def section(title, *attempts):
    info = replace(INFO, attempts=attempts)
    sections = build_plan(PLAN, check(PLAN), info).sections
    return next((each.body for each in sections if each.title == title), None)


def ticked(title, *attempts):
    """Return the date next to each checkbox of a step, given the recorded attempts."""
    found = stages(PLAN, check(PLAN), replace(INFO, attempts=attempts))
    blocks = (each for stage in found for each in stage.body if isinstance(each, StepBlock))
    return [box.done_on for box in next(each for each in blocks if each.title == title).boxes]


def test_completed_step_is_checked_with_date_and_failed_step_is_not():
    failed = attempt(ON_NODES, SECOND, "failed")

    assert ticked(ON_NODES.title, attempt(ON_NODES), failed) == ["21 Dec", ""]


def test_completed_acceptance_tests_are_checked_with_date():
    task = acceptance_progress(PLAN, ())[0].tasks[0]
    nodes = task.nodes or (ONCE,)

    info = replace(INFO, attempts=tuple(attempt(task, each) for each in nodes))

    _, table, *_ = acceptance_tests(PLAN, check(PLAN), info)

    assert {box.done_on for box in table.tests[0].boxes} == {"21 Dec"}


def test_build_record_lists_failed_attempts_and_shows_nodes_with_same_result_in_one_row():
    failed = attempt(ON_NODES, result="failed", message="No such adapter")
    later = "2026-12-22T09:00:00"

    _, table = section(
        "Build log",
        failed,
        attempt(ON_NODES, timestamp="2026-12-21T08:20:00"),
        attempt(ON_NODES, SECOND, timestamp="2026-12-21T08:30:00", message="Renamed 4 adapters"),
        attempt(TASKS[-1], timestamp=later),
    )

    rows = [[cell.text for cell in row] for row in table.rows]
    step = f"{ON_NODES.number}\u2002{ON_NODES.title}"
    assert [row[0] for row in rows if not row[1]] == ["21 December 2026", "22 December 2026"]
    assert rows[1] == ["08:15\u201308:59", step, FIRST, "Failed\nNo such adapter", "CONTOSO\\ann"]
    assert rows[2] == ["08:20\u201308:59", step, f"{FIRST}, {SECOND}", "Done", "CONTOSO\\ann"]


def test_plan_without_attempts_has_no_build_record():
    assert section("Build log") is None


def test_document_info_with_attempts_survives_json_round_trip():
    info = replace(INFO, attempts=(attempt(ON_NODES),))

    again = DocumentInfo(**{**info.as_json(), "attempts": [list(info.attempts[0])]})

    assert again == info


@pytest.mark.slow
def test_word_export_shows_checkmarks_for_completed_steps():
    full_document = build_plan(PLAN, check(PLAN), replace(INFO, attempts=(attempt(ON_NODES),)))
    steps = tuple(each for each in full_document.sections if each.title.startswith("Stage"))

    data = write_word(replace(full_document, sections=steps, cover=None), no_pictures)

    assert " ".join(word_text(data)).count(f"\u2611 {FIRST}, 21 Dec") == 1


@pytest.mark.parametrize(
    ("recorded", "number"),
    [
        (("5.2", "Compare  the nodes", ""), "5.3"),
        (("8.1", "Compare the nodes", ""), "8.2"),
        (("05. Feb", "Compare the nodes", "05.2-Compare-nodes.ps1"), "5.3"),
        (("8.2", "Its former title", "08.2-Compare-nodes.ps1"), "8.2"),
        (("A5", "Compare the nodes", ""), "A7"),
        (("5.3", "Another step", ""), None),
    ],
)
def test_recorded_step_is_matched_by_title_or_script_name_after_steps_are_renumbered(
    recorded, number
):
    tasks = [
        Task("5.3", "compare-nodes", "Compare the nodes", "05.3-Compare-nodes.ps1", ()),
        Task("8.2", "compare-nodes", "Compare the nodes", "08.2-Compare-nodes.ps1", ()),
        Task("A7", "compare-nodes", "Compare the nodes", "", ()),
    ]
    step, title, script = recorded

    found = TaskIndex(tasks).task_of(step=step, title=title, script=script)

    assert (found and found.number) == number


def test_skipped_build_step_is_not_counted_as_done_or_suggested_as_next_step():
    skipped = attempt(TASKS[0], result="skipped")

    state = build_state(step_progress(PLAN, [skipped]))

    assert (state.done, state.next.number) == (0, TASKS[1].number)
