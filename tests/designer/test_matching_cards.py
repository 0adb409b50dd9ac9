"""A team that must become a SET team keeps its redundancy."""

import pytest

from planner.engine.designer.changes.change_request import ChangeRequest
from planner.engine.designer.changes.planned_changes import upgrade_windows
from planner.engine.documents.proposal.change_scope import Measure, measures
from planner.engine.recommendation import recommend
from planner.engine.recommendation.requested_change import plan_request
from tests.documents.change_steps.changes import sound
from tests.documents.change_steps.reading import steps_of, text_of


def teamed(*cards):
    return sound(
        windows_server="2019",
        storage="Fibre Channel, 12 TB",
        teaming="LBFO",
        cards=dict.fromkeys(cards, "2 x 10"),
        ports={"NIC1, NIC2, NIC3, NIC4": "management, VMs, heartbeat, live migration"},
    )


def test_upgrade_with_another_node_keeps_two_cards_in_each_team():
    request = ChangeRequest(windows_server="2022", add_nodes=1)

    plan = plan_request(teamed("Intel X710", "Intel X520"), request, recommend).plan

    assert len(plan.nodes) == 3
    for node in plan.nodes:
        assert [nic.model for nic in node.nics if nic.team and nic.switch] == ["Intel X710"] * 4
        assert len({nic.card for nic in node.nics}) == 2
    assert measures(plan)[Measure.ADD_NETWORK_CARDS] == 2
    assert "cables back into NIC3 and NIC4" in text_of(steps_of(plan, "visit_node"))


@pytest.mark.parametrize(
    ("cards", "model", "purchases"),
    [
        (("Intel X520", "Intel X710"), "Intel X710", 2),
        (("Onboard Intel X520", "Intel X710"), "Intel X520", 2),
        (("Intel X710 left", "Intel X710 right"), "Intel X710", 0),
        (("Card 1", "Card 2"), None, 0),
    ],
)
def test_only_a_removable_card_that_is_known_to_differ_is_replaced(cards, model, purchases):
    plan = upgrade_windows(teamed(*cards))

    assert {nic.model for node in plan.nodes for nic in node.nics} == {model}
    assert measures(plan).get(Measure.ADD_NETWORK_CARDS, 0) == purchases
