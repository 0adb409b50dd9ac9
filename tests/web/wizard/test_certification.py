"""Tests for the Certification step's rows, one for each kind of server and card."""

from dataclasses import replace

import pytest

from planner.core.assumptions import assumed_places, confirm
from planner.core.parts import map_parts, with_value
from planner.core.positions import replace_at
from planner.sizing import quick_start
from planner.web.wizard.certification import models_of
from tests.support.stored import now
from tests.web.wizard.pages import open_step

PLAN = quick_start({"nodes": 2})


def with_cards(plan):
    """Return the plan with two entered cards that have the same kind of port."""
    cards = {"NIC1": "Onboard", "NIC2": "Onboard", "NIC3": "Card 2", "NIC4": "Card 2"}
    plan = map_parts(plan, "nodes/*/nics/*", lambda _, nic: replace(nic, card=cards[nic.name]))
    return confirm(plan, assumed_places(plan), ["nodes/*/nics/*/card"])


def status_field(page, word):
    (row,) = page.tree.xpath(f"//ul[@class='parts']/li[contains(p[1], '{word}')]")
    return row.xpath(".//input[@type='radio']/@name")[0]


@pytest.mark.parametrize(
    ("plan", "servers", "cards"),
    [
        (PLAN, 1, 1),
        (with_cards(PLAN), 1, 2),
        (with_value(with_cards(PLAN), "nodes/*/nics/*/model", "E810"), 1, 1),
        (replace_at(PLAN, ("nodes", 1, "memory_gib"), 64), 2, 1),
        (with_value(replace_at(PLAN, ("nodes", 1, "memory_gib"), 64), "nodes/*/model", "R2"), 1, 1),
        (replace_at(with_cards(PLAN), ("nodes", 1, "nics", 0, "speed_gbps"), 1), 1, 3),
    ],
)
def test_each_kind_of_hardware_has_one_row_with_its_own_label(plan, servers, cards):
    models = models_of(plan)

    kinds = [each.like.kind.__name__ for each in models]
    assert kinds == ["Node"] * servers + ["Nic"] * cards + ["StorageArray"]
    assert len({each.label for each in models}) == len(models)


def test_entered_cards_and_unlike_servers_are_certified_separately(web, store):
    row = store(replace_at(with_cards(PLAN), ("nodes", 1, "processor", "vendor"), "amd"))
    page = open_step(web, row, "certification")
    typed = {status_field(page, word): "certified" for word in ("Onboard", "AMD")}

    page.apply(**typed)

    nodes = now(row).nodes
    assert [bool(node.certification) for node in nodes] == [False, True]
    assert [e.card for node in nodes for e in node.nics if e.certification] == ["Onboard"] * 4
    assert open_step(web, row, "certification").answers == page.answers | typed
