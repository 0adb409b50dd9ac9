"""Tests what a printed document keeps together on a line or a page."""

from dataclasses import replace

import pytest

from planner.engine.diagrams.text import SMALL, width_of, wrap_text
from planner.engine.documents.content.blocks import Heading, Section, TableCell, Text
from planner.engine.documents.content.groups import join_groups
from planner.engine.documents.pdf.long_words import NO_BREAK, with_breaks
from tests.documents.corpus import document_named

pytestmark = pytest.mark.everyday

HEADINGS = (Heading("Action", 89, "text"), Heading("Done", 11, "text"))


def document_with(block):
    return replace(document_named("answers:2019-sas"), sections=(Section("1", "One", (block,)),))


def printed(block):
    return with_breaks(document_with(block)).sections[0].body[0]


@pytest.mark.slow
@pytest.mark.parametrize(
    "phrase",
    [
        "Set-CauClusterRole -UpdateNow",
        "Set-ExecutionPolicy -Scope Process Bypass",
        "Move-ClusterGroup 'Cluster Group'",
        r"Get-Counter '\RDMA Activity(*)\*'",
        r"net localgroup Administrators DOMAIN\account /add",
        "w32tm /query /source",
        "port 1/1",
    ],
)
def test_command_or_port_in_running_text_stays_on_one_line(phrase):
    text = printed(Text(f"Use {phrase} and wait.")).text

    assert text.replace(NO_BREAK, "") == f"Use {phrase} and wait."
    assert text.count(f" {NO_BREAK}") == phrase.count(" ")


def test_short_group_of_rows_stays_on_one_page():
    row = (TableCell("Setting"), TableCell("Value"))

    table = join_groups(HEADINGS, [("Short", [row] * 4), ("Long", [row] * 30)])

    assert table.kept_with_previous == {1, 2, 3, 4}


def test_every_part_and_team_sheet_starts_a_new_page():
    sections = document_named("answers:2019-sas").sections

    first = {each.part: each for each in reversed(sections)}.values()
    sheets = [each for each in sections if each.part == "Part 2: Preparation"]
    assert [each.starts_page for each in (*first, *sheets)] == [True] * 8


def test_separator_is_dropped_at_the_end_of_a_line_in_a_diagram():
    room = width_of("25 Gbit/s · iWARP · C", SMALL)

    assert wrap_text("25 Gbit/s · iWARP · Card 1", SMALL, room) == ("25 Gbit/s · iWARP", "Card 1")
