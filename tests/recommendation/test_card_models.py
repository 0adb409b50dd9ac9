"""How the models of the present hardware affect the advice and the parts that it buys."""

from dataclasses import replace

import pytest

from planner.engine.core.paths import map_parts
from planner.engine.designer.quick_start import quick_start
from planner.engine.offers.bill_of_materials import bill_of_materials
from planner.engine.offers.pieces import pieces
from planner.engine.recommendation import recommend
from planner.engine.schema import Certification
from tests.recommendation.designs import keys
from tests.support.running import running_cluster

SHARED = "management, VMs, heartbeat, live migration"


@pytest.mark.parametrize(
    ("model", "count", "ports"),
    [
        ("Intel X710-T4L", 4, {"NIC1, NIC2": SHARED, "NIC3, NIC4": "iSCSI"}),
        ("Intel X710-T2L", 2, {"NIC1": SHARED, "NIC2": "iSCSI"}),
    ],
)
def test_second_card_of_a_model_has_its_ports(model, count, ports):
    today = running_cluster(
        cards={model: f"{count} x 10"}, ports=ports, networks=None, teaming=None
    )
    cards = [piece for piece in pieces(recommend(today).plan) if piece.model == model]
    assert [card.inside[0] for card in cards] == [f"{count} ports"]


def with_certified_models(plan, model_by_card):
    certification = Certification(status="certified", windows_server=plan.windows_server)

    def name_model(_, nic):
        model = model_by_card.get(nic.card)
        return replace(nic, model=model, certification=certification) if model else nic

    return map_parts(plan, "nodes/*/nics/*", name_model)


def two_single_port_cards(model_by_card, **answers):
    answers |= {
        "nodes": 2,
        "storage": "FC",
        "cards": {"Card 1": "1 x 10", "Card 2": "1 x 10"},
        "ports": {"NIC1": "management, VMs", "NIC2": "heartbeat, live migration"},
    }
    return with_certified_models(quick_start(answers), model_by_card)


@pytest.mark.parametrize(("card", "answers"), [("Card 1", {}), ("Card 2", {"owned": "servers"})])
def test_card_without_a_model_can_join_a_named_one(card, answers):
    advice = recommend(two_single_port_cards({card: "Contoso N1"}, **answers))

    (change,) = advice.changes
    assert (change.title, advice.remaining) == ("Reassign the network ports", ())
    assert "Card 1 and Card 2 must be the same model (Contoso N1)" in " ".join(change.actions)
    assert {nic.model for nic in advice.plan.nodes[0].nics} == {"Contoso N1", None}


def test_cards_of_different_models_are_not_teamed():
    advice = recommend(two_single_port_cards({"Card 1": "Contoso N1", "Card 2": "Fabrikam F1"}))

    assert len({nic.model for nic in advice.plan.nodes[0].nics if nic.team}) == 1


def order_lines(plan, model):
    lines = (line for line in bill_of_materials(plan) if model in line.specification)
    return [(line.quantity, line.certification) for line in lines]


def test_added_card_shares_the_line_and_status_of_its_model():
    cards = {"Card 1": "2 x 1", "Card 2": "1 x 1"}
    plan = quick_start({"windows_server": "2008 R2", "nodes": 2, "cards": cards})

    advice = recommend(with_certified_models(plan, {"Card 1": "Contoso N2"}))

    ((quantity, status),) = order_lines(advice.plan, "Contoso N2")
    assert quantity > 2
    assert status == "Certified"


def test_added_card_does_not_inherit_the_status_of_onboard_ports():
    plan = quick_start({"nodes": 2, "cards": {"Onboard": "2 x 10"}, "owned": "servers"})

    advice = recommend(with_certified_models(plan, {"Onboard": "Contoso N2"}))

    added_nics = advice.plan.nodes[0].nics[2:]
    assert {(nic.model, nic.certification) for nic in added_nics} == {(None, None)}


def test_server_ordered_like_the_others_shares_their_lines_and_status():
    intel = "Fabrikam R2, Intel, 2 x 24 cores, 512 GB"
    servers = [intel, intel, "Northwind A5, AMD, 2 x 24 cores, 512 GB"]
    plan = quick_start({"servers": servers, "certification": "server certified, NIC certified"})

    advice = recommend(plan)

    assert keys(advice) == ["replace-servers"]
    assert order_lines(advice.plan, "Fabrikam R2") == [(3, "Certified")]
    assert advice.plan.nodes[2].nics == plan.nodes[2].nics
