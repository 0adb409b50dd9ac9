"""Tests how notes and own steps appear in the documents and the build kit."""

import io
from dataclasses import replace

import docx
import pytest
from django.utils.html import escape
from openpyxl import load_workbook

from planner.engine.documents.build_progress import TaskIndex, all_tasks
from planner.engine.documents.build_steps.command_line import wrapped
from planner.engine.documents.build_steps.script_folder import script_folder
from planner.engine.documents.build_steps.step_list import step_data
from planner.engine.documents.build_workbook.workbook import register_workbook
from planner.engine.documents.content.steps import Caution, Commands
from planner.engine.documents.printing import build_plan_document
from planner.engine.documents.word.writer import write_word
from planner.engine.documents.work import work_stages
from planner.engine.schema import OwnStep, OwnWork, StepNote
from tests.documents.change_steps.changes import CHANGES, change
from tests.documents.conftest import INFO, html_of
from tests.documents.proposal.reading import no_pictures
from tests.support.builders import example

BUILD = example("iscsi-2node-2025")
NOTE = "Ask <b>Dana</b> & wait for {{ her }} reply."
TITLE = '=HYPERLINK("https://example.com")'
COMMAND = "agentctl install " + " ".join(f"-Option{number} on" for number in range(20))


def steps_of(plan):
    return [step for stage in work_stages(plan) for step in stage.steps]


def edited(plan, step, count=1):
    own = OwnStep(name="own", title=TITLE, after=step.anchor, commands=COMMAND, check="=1+1")
    steps = tuple(replace(own, name=f"own-{number}") for number in range(count))
    notes = (StepNote(name=step.anchor, note=NOTE),)
    return replace(plan, work=replace(plan.work, steps=steps, step_notes=notes))


def test_own_steps_renumber_nothing():
    before = steps_of(BUILD)

    after = steps_of(edited(BUILD, before[1], count=27))

    assert [replace(step, note="") for step in after if not step.is_own] == before
    assert [after[index].number for index in (2, 27, 28, 29)] == ["1.2a", "1.2z", "1.2aa", "1.3"]


def test_own_step_can_be_done_on_each_node():
    own = OwnStep(name="agent", after="install-drivers", on_each_node=True)

    steps = steps_of(replace(BUILD, work=OwnWork(steps=(own,))))

    assert [step.nodes for step in steps if step.is_own] == [
        tuple(node.name for node in BUILD.nodes)
    ]


def test_build_kit_has_the_same_scripts_and_none_of_the_own_commands():
    files = script_folder(edited(BUILD, steps_of(BUILD)[1]))

    assert files.keys() == script_folder(BUILD).keys()
    assert not any(b"agentctl" in content for content in files.values())


def test_logged_title_is_no_formula_and_still_finds_its_step():
    plan = edited(BUILD, steps_of(BUILD)[1], count=2)

    title = next(step["Title"].text for step in step_data(plan) if step["Number"] == "1.2b")

    assert not title.startswith("=")
    assert TaskIndex(all_tasks(plan)).task_of(step="1.2b", title=title, script="").number == "1.2b"


@pytest.mark.slow
def test_own_text_stays_text_in_html_word_and_excel():
    plan = edited(BUILD, steps_of(BUILD)[1])

    html = html_of(plan)
    word = docx.Document(io.BytesIO(write_word(build_plan_document(plan, INFO), no_pictures)))
    sheet = load_workbook(io.BytesIO(register_workbook(plan, INFO.made_on)))["Build steps"]

    cells = [cell for row in sheet.iter_rows() for cell in row]
    assert not any(cell.data_type == "f" for cell in cells)
    for text in (NOTE, TITLE, COMMAND):
        assert escape(text) in html
        assert any(text in paragraph.text for paragraph in word.paragraphs)
        assert any(text in str(cell.value) for cell in cells)


@pytest.mark.slow
@pytest.mark.parametrize("name", CHANGES)
def test_every_step_of_a_change_prints_its_note_and_own_step_once(name):
    plan = change(name)
    anchors = dict(enumerate(step.anchor for step in steps_of(plan)))
    notes = tuple(StepNote(name=key, note=f"Remark{index}.") for index, key in anchors.items())
    steps = tuple(
        OwnStep(name=str(index), after=key, text=f"Action{index}.")
        for index, key in anchors.items()
    )

    html = html_of(replace(plan, work=replace(plan.work, step_notes=notes, steps=steps)))

    assert {html.count(f"Remark{index}.") for index in anchors} == {1}
    assert {html.count(f"Action{index}.") for index in anchors} == {1}


@pytest.mark.parametrize(
    ("line", "label", "warnings"),
    [
        ("x" * 86, "", 0),
        ("x" * 89, "", 1),
        ("x" * 75, "Only in task 3", 1),
        ("\t\t" + "x" * 75, "", 1),
        ("\N{KATAKANA LETTER A}" * 60, "", 1),
    ],
    ids=["fits", "long", "labeled", "tabs", "wide"],
)
def test_own_command_gets_a_warning_if_the_page_would_wrap_it(line, label, warnings):
    box = Commands(("hostname", line), label, is_verbatim=True)

    *before, printed = wrapped([box])

    assert printed == box
    assert [type(part) for part in before] == [Caution] * warnings


def test_warning_quotes_both_ends_of_each_long_line():
    lines = (COMMAND, "hostname", f"robocopy {'folder ' * 15}/MIR /L")

    warning, _ = wrapped([Commands(lines, is_verbatim=True)])

    assert "“agentctl install … -Option19 on” and “robocopy folder … /MIR /L”" in warning.text
