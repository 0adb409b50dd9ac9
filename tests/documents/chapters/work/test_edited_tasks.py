"""Tests how the consultant's edits of the tasks appear in the documents."""

import io

import docx
import pytest
from lxml import html
from openpyxl import load_workbook

from planner.engine.change_plan import change_plan
from planner.engine.designer.changes.planned_changes import add_node
from planner.engine.documents.build_workbook.workbook import register_workbook
from planner.engine.documents.printing import build_plan_document
from planner.engine.documents.word.writer import write_word
from planner.engine.schema import OwnTask, TaskEdit
from tests.change_plan.own_work import improved, with_work
from tests.change_plan.running_clusters import new_cluster, sound
from tests.change_plan.schedule.dated_work import SUNDAYS
from tests.documents.conftest import INFO, html_of
from tests.documents.proposal.reading import no_pictures

pytestmark = pytest.mark.slow

TITLE = '=HYPERLINK("https://example.com")'
MARKUP = "<b>Dana</b> & {{ team }}"


def printed_text(plan):
    return html.fromstring(html_of(plan)).text_content()


@pytest.mark.parametrize("make_plan", [improved, new_cluster])
def test_every_edit_is_printed_as_text_in_html_word_and_excel(make_plan):
    tasks = change_plan(make_plan()).tasks
    edits = tuple(TaskEdit(name=task.key, note=f"{task.number}: ask {MARKUP}") for task in tasks)
    own = OwnTask(name=TITLE, after=tasks[2].key, text=f"Call {MARKUP}", done_by=f"Only {MARKUP}")
    plan = with_work(make_plan(), edits=edits, additions=(own,), window=SUNDAYS)

    word = docx.Document(io.BytesIO(write_word(build_plan_document(plan, INFO), no_pictures)))
    sheet = load_workbook(io.BytesIO(register_workbook(plan, INFO.made_on)))["Build steps"]

    cells = [cell for row in sheet.iter_rows() for cell in row]
    assert not any(cell.data_type == "f" for cell in cells)
    documents = {
        "HTML": printed_text(plan),
        "Word": "".join(word.element.xpath("//w:t/text()")),
        "Excel": " ".join(str(cell.value) for cell in cells),
    }
    texts = (TITLE, own.text, own.done_by, "7 March 2027", *(edit.note for edit in edits))
    for name, document in documents.items():
        words = " ".join(document.split())
        assert [text for text in texts if text not in words] == [], name


def test_omitted_validation_is_explained_before_the_signature():
    edit = TaskEdit(name="full_validation", omitted_because=MARKUP)
    plan = with_work(add_node(sound()), edits=(edit,))

    summary, tasks = printed_text(plan).split("Signature", 1)

    assert MARKUP in summary
    assert change_plan(plan).omissions[0].consequence in summary
    assert "Run all validation tests" not in tasks
