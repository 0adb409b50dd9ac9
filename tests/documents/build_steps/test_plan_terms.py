"""Tests for how the build steps format port descriptions, numbers and disk names."""

import pytest

from planner.engine.documents.build_steps.plan_terms import count_text, disk_name, port_text
from tests.support.builders import a_nic, a_plan, a_volume


@pytest.mark.parametrize(
    ("card", "slot", "expected"),
    [
        ("Slot 1", "1 port 2", "A (Slot 1 port 2, X710)"),
        ("Slot 1", "1", "A (Slot 1, X710)"),
        ("Slot 1", "12", "A (Slot 1, slot 12, X710)"),
        ("Onboard", "Onboard 1", "A (Onboard 1, X710)"),
        ("Card A", "3", "A (Card A, slot 3, X710)"),
        (None, "3", "A (3, X710)"),
        ("Card A", None, "A (Card A, X710)"),
    ],
)
def test_port_text_does_not_repeat_card_and_slot(card, slot, expected):
    assert port_text(a_nic("A", card=card, slot=slot, model="X710")) == expected


@pytest.mark.parametrize(
    ("value", "text"),
    [
        (2, "2"),
        (999, "999"),
        (1280, "1,280"),
        (0.25, "0.25"),
        (1228.8, "1,228.8"),
        (2**20, "1,048,576"),
    ],
)
def test_count_text_uses_thousands_separators(value, text):
    assert count_text(value) == text


def test_disk_name_replaces_slashes_with_hyphens():
    assert disk_name(a_plan(), a_volume("SQL/Data\\Logs")) == "SQL-Data-Logs"
