"""Tests that the Word build plan has the same content as the PDF, in the same order."""

import io

import docx
import pytest

from planner.documents.content.blocks import Table
from planner.documents.content.document_info import DocumentInfo
from planner.documents.printing import build_plan_document
from planner.documents.word.writer import write_word
from tests.designs.windows_2019 import set_with_iscsi
from tests.project.test_text_stays_text import no_pictures


@pytest.mark.slow
def test_word_build_plan_has_all_section_and_step_group_headings():
    plan = set_with_iscsi()
    made = build_plan_document(plan, DocumentInfo(made_on="2026-06-01"))

    word = docx.Document(io.BytesIO(write_word(made, no_pictures)))

    headings = [each.text for each in word.paragraphs if each.style.name == "Heading 1"]
    assert headings == [section.title for section in made.sections]
    steps = next(section for section in made.sections if section.title == "Build steps")
    table = next(each for each in steps.body if isinstance(each, Table) and each.groups)
    groups = [table.rows[index][0].text for index in sorted(table.groups)]
    merged = {
        row.cells[0].text
        for each in word.tables
        for row in each.rows
        if len(row.cells) > 1 and row.cells[0]._tc is row.cells[-1]._tc
    }
    assert set(groups) <= merged
