"""Tests that an offer's dates, totals and scope survive renaming its phases and price lines."""

import json
from dataclasses import replace

import pytest

from planner.engine.documents.proposal.english.pieces import name_for_client, price_name
from planner.engine.documents.proposal.english.scope import client_hardware
from planner.engine.documents.proposal.english.standard_texts import TEXTS
from planner.engine.documents.proposal.hardware_prices import as_planned, with_pieces
from planner.engine.offers.offer_json import dumps, loads
from planner.engine.offers.prices import total
from planner.engine.offers.schedule import calendar
from planner.engine.offers.schema import FORMAT, Migration, MoveWave, Offer, Phase, Piece, Price
from planner.engine.offers.tailoring import tailor
from tests.documents.conftest import example
from tests.support.offers import offer_for

PLANS = {"A": replace(example("iscsi-2node-2025"), scenario="vmware_migration")}
SERVER = Piece(kind="server", model="xFusion 2288H", cores=16, memory_gib=256)


@pytest.fixture(scope="module")
def offer():
    wave = MoveWave(name="Wave 1", day="2027-01-07", systems=5)
    return offer_for(PLANS, migration=Migration(waves=(wave,)))


def renamed(offer, part, index, name):
    """Rename one phase or price line, and then save and load the offer."""
    items = list(getattr(offer, part))
    items[index] = replace(items[index], name=name)
    return loads(dumps(replace(offer, **{part: tuple(items)})))


def dates(offer):
    found = calendar(offer)
    spans = [(each.start, each.end) for each in found.phases]
    return spans, found.order_by, found.move_from, found.move_until, found.waves


@pytest.mark.parametrize("name", ["Acceptance testing and handover", "Deliverables", "Stage"])
def test_renaming_a_phase_changes_no_date_and_no_total(offer, name):
    for index in range(len(offer.phases)):
        after = renamed(offer, "phases", index, name)

        assert (dates(after), total(after, "A")) == (dates(offer), total(offer, "A"))


def test_renaming_a_price_line_changes_no_date_and_no_total(offer):
    for index in range(len(offer.prices)):
        edited = renamed(offer, "prices", index, "Free migration test kit")
        after, missing = as_planned(with_pieces(edited, PLANS, TEXTS), PLANS, TEXTS)

        assert (dates(after), total(after, "A"), missing) == (dates(offer), total(offer, "A"), ())


def test_renamed_migration_stays_in_scope():
    offer = renamed(Offer(phases=(Phase(name="Migration"),)), "phases", 0, "Go-live")

    assert tailor(offer, PLANS).exclusions is None


def test_offer_without_kinds_infers_them_and_is_saved_without_them():
    phases = [{"name": "Deliver and test"}, {"name": "Move"}, {"name": "Remove packaging"}]

    offer = loads(json.dumps({"format": FORMAT, "phases": phases}))

    assert [each.kinds for each in offer.phases] == [("delivery", "testing"), ("migration",), ()]
    assert "kinds" not in dumps(offer)


def test_renamed_bundled_server_does_not_become_the_clients():
    line = Price(
        group="hardware", name="Free server", unit_price_cents=0, quantity={"A": 1}, piece=SERVER
    )
    offer, unbundled = Offer(prices=(line,)), replace(line, bundled=False)

    assert "bundled" not in dumps(offer)
    assert client_hardware(renamed(offer, "prices", 0, "Server")) == []
    assert client_hardware(loads(dumps(Offer(prices=(unbundled,))))) == [unbundled]


def test_name_for_client_starts_with_the_model_and_keeps_typed_text():
    name = name_for_client(f"{price_name(SERVER)}, rails", SERVER)

    assert name.startswith(SERVER.model)
    assert name.endswith(", rails")
    assert name_for_client("Server Room kit, large", SERVER) == "Server Room kit, large"


def test_name_for_client_does_not_repeat_the_type_of_item():
    switch = Piece(kind="switch", model="HP 8/8 SAN Switch")

    assert name_for_client(price_name(switch), switch) == switch.model
