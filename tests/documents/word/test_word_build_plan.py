"""Tests that the Word build plan has the same content as the PDF, in the same order."""

import io

import docx

from planner.engine.documents.content.document_info import DocumentInfo
from planner.engine.documents.content.steps import StepBlock
from planner.engine.documents.printing import build_plan_document
from planner.engine.documents.word.writer import write_word
from tests.designs.windows_2019 import set_with_iscsi
from tests.documents.proposal.reading import no_pictures


def test_word_build_plan_has_all_section_and_step_headings():
    plan = set_with_iscsi()
    made = build_plan_document(plan, DocumentInfo(made_on="2026-06-01"))

    word = docx.Document(io.BytesIO(write_word(made, no_pictures)))

    headings = [each.text for each in word.paragraphs if each.style.name == "Heading 1"]
    assert headings == [section.title for section in made.sections]
    titles = [each.text for each in word.paragraphs if each.style.name == "Step Title"]
    blocks = (e for section in made.sections for e in section.body if isinstance(e, StepBlock))
    assert [each.split()[0] for each in titles] == [each.number for each in blocks] != []
