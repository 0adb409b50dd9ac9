"""No printed command is wider than its code box, so a command copied from the PDF still works."""

import re

import pytest

from planner.engine.documents.build_steps.command_line import LINE_LENGTH, command, wrap_command
from planner.engine.documents.content.steps import Commands, StepBlock
from planner.engine.documents.pdf.long_words import PAGE_PT
from tests.documents.corpus import document_named, for_distinct_plans

pytestmark = pytest.mark.everyday

# From print-steps.css: the indent with the padding, a label, and a character at 8.5 pt.
INDENT_PT, LABEL_PT, CHARACTER_PT = 39.7, 90.8, 5.1


@for_distinct_plans
def test_every_command_fits_its_code_box(name):
    blocks = [block for section in document_named(name).sections for block in section.body]

    boxes = [e for block in blocks if isinstance(block, StepBlock) for e in block.body]

    assert [
        line
        for box in boxes
        if isinstance(box, Commands)
        for line in box.lines
        if INDENT_PT + LABEL_PT * bool(box.label) + CHARACTER_PT * len(line) > PAGE_PT
    ] == []


@pytest.mark.parametrize("value", ["OU=Hyper-V hosts," * 12, "it's " * 50, "'" * 99, "a" * 200])
def test_value_that_is_longer_than_a_line_is_joined_from_parts(value):
    wrapped = wrap_command(command("Add-Computer", OUPath=value))

    parts = re.findall(r"'((?:[^']|'')*)'", wrapped)
    assert max(map(len, wrapped.splitlines())) <= LINE_LENGTH
    assert "".join(part.replace("''", "'") for part in parts) == value
    assert re.fullmatch(r"Add-Computer -OUPath \('.+' \+ '.+'\)", wrapped.replace(" `\n   ", ""))


def test_long_comment_continues_as_a_comment():
    lines = wrap_command("# " + "word " * 30).splitlines()

    assert [line[:2] for line in lines] == ["# ", "# "]
