"""The designer's own suggestions cause no finding, and an optional name erases no value."""

import pytest

from planner.engine.designer.answering import answers_of, change_answers
from planner.engine.designer.quick_start import quick_start
from planner.engine.documents.chapters.design.network_decisions import network_decisions
from planner.engine.rules import check
from tests.support.kept_hosts import HOST, one_kept_host

pytestmark = pytest.mark.slow


def with_host_cards(cards, **answers):
    return one_kept_host(hosts=[HOST | {"cards": cards}], **answers)


def card_findings(plan):
    findings = (found for found in check(plan).findings if not found.missing)
    return {found.rule.id for found in findings if found.rule.id.startswith(("adapters", "paths"))}


@pytest.mark.parametrize("storage", ["iSCSI", "Fibre Channel"])
@pytest.mark.parametrize(
    ("cards", "speed_gbps", "ordered_ports"),
    [
        (["A: 2 x 10", "B: 2 x 10"], 10, 0),
        (["A: 2 x 25", "B: 2 x 25"], 25, 0),
        (["A: 4 x 1", "B: 2 x 10"], 10, 2),
        (["A: 4 x 1"], 25, 4),
    ],
)
def test_suggested_cards_follow_the_kept_host(storage, cards, speed_gbps, ordered_ports):
    plan = with_host_cards(cards, storage=storage)
    new, kept = plan.nodes

    def ports(node):
        return [(nic.name, nic.speed_gbps, nic.team) for nic in node.nics[:4]]

    assert {nic.speed_gbps for nic in new.nics} == {speed_gbps}
    assert ports(kept) == ports(new)
    assert sum(nic.owned is False for nic in kept.nics) == ordered_ports
    assert not card_findings(plan)


def test_entered_cards_keep_their_speed_and_the_difference_is_described():
    plan = one_kept_host(
        hosts=[HOST | {"cards": ["A: 2 x 10", "B: 2 x 10"]}],
        cards=["C: 2 x 25", "D: 2 x 25"],
        storage="Fibre Channel",
    )

    assert "adapters.unlike-links" in card_findings(plan)
    assert "Each node" not in str(list(network_decisions(plan)))


def test_unlisted_server_model_keeps_the_sockets_and_asks_about_them():
    plan = quick_start({"nodes": 3, "server": "Xeon Silver 4310, 256 GB"})

    named = change_answers(plan, answers_of(plan).given(server_model="Corvid R2"))

    assert [node.processor for node in named.nodes] == [node.processor for node in plan.nodes]
    assert "processor/sockets" in {found.missing for found in check(named).findings}


@pytest.mark.parametrize("card", ["2 x 40", "2 x 100", "2 x 25 RoCE"])
def test_kept_host_with_better_cards_is_sold_none(card):
    _, kept = with_host_cards([f"A: {card}", f"B: {card}"]).nodes

    assert [nic.owned is False for nic in kept.nics] == [False] * 4
