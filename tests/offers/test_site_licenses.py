"""A cluster in two rooms is licensed for the loss of one."""

from dataclasses import replace

import pytest

from planner.engine.core.paths import with_value
from planner.engine.designer.quick_start import quick_start
from planner.engine.documents.chapters.reasoning.licenses import by_failures
from planner.engine.documents.proposal.english.prices import prices
from planner.engine.offers.licenses import license_pieces
from tests.documents.proposal.terms import prepared
from tests.documents.proposal.texts import text_of


def cluster(**answers):
    usual = {"rooms": 2, "nodes": 4, "server": "2 x 8 cores, 384 GB", "vms": "16 x 2/6/80"}
    return quick_start({**usual, "growth": "0%", **answers})


@pytest.mark.parametrize(
    ("answers", "packs"),
    [({}, 16), ({"rooms": 1}, 12), ({"nodes": 6, "vms": "18 x 2/6/80"}, 18)],
)
@pytest.mark.parametrize("has_sizes", [True, False])
def test_standard_packs_cover_the_vms_of_both_rooms(answers, packs, has_sizes):
    plan = replace(cluster(**answers), edition="standard")
    if not has_sizes:
        plan = with_value(plan, "vms/*/memory_gib", None)
    assert sum(license_pieces(plan).values()) == packs


def test_edition_is_chosen_for_the_loss_of_a_room():
    editions = [cluster(rooms=rooms, vms="28 x 2/6/80").edition for rooms in (1, 2)]
    assert editions == ["standard", "datacenter"]


def test_build_plan_shows_the_ordered_licenses_as_planned():
    rows = [[cell.text for cell in row] for row in by_failures(cluster()).rows]
    assert [row for row in rows if "as planned" in row[0]] == [
        ["1 node or 1 room down (as planned)", "8", "256", "64"]
    ]


@pytest.mark.parametrize(
    ("packs", "basis"),
    [(16, "With one server or one room down, no"), (12, "With one server down, no")],
)
def test_proposal_explains_the_quantity_that_it_was_published_with(packs, basis):
    proposal = prepared({"A": cluster()}).proposal
    lines = tuple(
        replace(line, quantity={"A": packs}) if line.group == "licences" else line
        for line in proposal.offer.prices
    )
    published = replace(proposal, offer=replace(proposal.offer, prices=lines))
    assert basis in " ".join(map(text_of, prices(published)))
