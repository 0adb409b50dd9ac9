"""Tests that a proposal for two server rooms describes what the client buys them for."""

import re
from dataclasses import replace

import pytest

from planner.engine.core.paths import replace_at
from planner.engine.designer.quick_start import quick_start
from tests.documents.conftest import example
from tests.documents.proposal.owned_clusters import first_table
from tests.documents.proposal.texts import sections, text_of

pytestmark = pytest.mark.slow

ROOMS = example("two-rooms-2025")
MANUAL = replace_at(ROOMS, ("storage", "arrays", 0, "automatic_failover"), False)
ONE_LINK, ALL_LINKS = "A link between the rooms fails", "Every link between the rooms fails"
ONE_ROOM_STAYS = ["The VMs of one room restart in the other", "Usually within minutes"]


def failure_rows(plan):
    return first_table(sections(plan)["Resilience and capacity"])


@pytest.mark.parametrize("plans", [{"A": ROOMS}, {"A": MANUAL}, {"A": ROOMS, "B": MANUAL}])
def test_rooms_are_never_called_sites(plans):
    text = " ".join(text_of(*blocks) for blocks in sections(plans).values())

    assert "two rooms" in text
    assert not re.findall(r".{30}\b[Ss]ites?\b", text)


def test_failure_table_covers_an_array_the_links_and_a_room():
    rows = failure_rows(ROOMS)

    assert rows["One of the two storage arrays fails"] == [
        "Users are not affected",
        "Storage access may pause briefly",
    ]
    assert rows[ONE_LINK] == ["Users are not affected", "No interruption"]
    assert rows[ALL_LINKS] == ONE_ROOM_STAYS
    assert rows["One of the two rooms fails"][0] == "Its VMs restart in the other room"


def test_single_route_has_one_row():
    rows = failure_rows(replace(ROOMS, site_links=ROOMS.site_links[:1]))

    assert {name: row for name, row in rows.items() if "link" in name} == {
        "The link between the rooms fails": ONE_ROOM_STAYS
    }


@pytest.mark.parametrize(
    "plan", [MANUAL, replace_at(ROOMS, ("storage", "arrays", 1, "usable_gib"), None)]
)
def test_takeover_is_not_promised_without_a_complete_automatic_mirror(plan):
    rows = failure_rows(plan)

    assert "all VMs stop" in rows[ALL_LINKS][0]
    assert "VMs stop" in rows["The active storage array fails"][0]


def test_mirror_is_not_presented_as_more_capacity():
    assert "capacities do not add up" in text_of(*sections(ROOMS)["Proposed solution"])


def test_nothing_is_promised_for_hardware_that_is_only_guessed():
    rows = failure_rows(quick_start({"rooms": 2, "owned": "servers, storage, switches"}))

    for failure in (ONE_LINK, ALL_LINKS, "One of the two storage arrays fails"):
        assert rows[failure][1] == "To be confirmed"
