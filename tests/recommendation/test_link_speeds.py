"""The advice respects the speed of the client's switches, and keeps a team's links equal."""

from dataclasses import replace

import pytest

from planner.engine.analysis.placement.live_migration import preferred_link
from planner.engine.change_plan import change_plan
from planner.engine.core.hardware.link_speeds import link_gbps
from planner.engine.core.paths import change_part, with_value
from planner.engine.core.running.baseline import start_change, without_baseline
from planner.engine.designer.answering import answers_of, change_answers
from planner.engine.designer.changes.change_request import ChangeRequest
from planner.engine.offers.bill_of_materials import bill_of_materials
from planner.engine.offers.pieces import switch_piece
from planner.engine.recommendation import recommend
from planner.engine.recommendation.requested_change import plan_request
from planner.engine.rules import check
from tests.recommendation.designs import keys
from tests.recommendation.promises import assert_keeps_promises
from tests.recommendation.running_clusters import GIGABIT, LAN, pair

FAST = {"Slot 1": "2 x 25", "Slot 2": "2 x 25"}
WITH_FAST_CARD = GIGABIT | {"Slot 3": "2 x 10"}
MIGRATION_TEAM = {"NIC1, NIC3": "management, VMs, heartbeat", "NIC5, NIC6": "live migration"}


def with_second_switch_and_fast_card():
    plan = recommend(pair(switches=1, switch_model="Acme G24")).select(["switch"]).plan
    wanted = answers_of(pair(cards=WITH_FAST_CARD, ports=MIGRATION_TEAM))
    return change_answers(plan, answers_of(plan).given(cards=wanted.cards, ports=wanted.ports))


def team_speeds(plan):
    return {link_gbps(plan, nic) for node in plan.nodes for nic in node.nics if nic.team}


def team_findings(plan):
    findings = check(plan).findings
    return [finding for finding in findings if finding.rule.id == "teams.unlike-set-members"]


def mismatches(plan):
    return [finding.subject for finding in team_findings(plan) if not finding.missing]


def test_set_team_on_switches_of_different_speeds_is_a_finding():
    plan = pair(cards=FAST, switch_speed=10)
    half_known = change_part(plan, "switches/LAN-B", port_speed_gbps=None)
    unequal = change_part(plan, "switches/LAN-B", port_speed_gbps=25)

    assert mismatches(unequal) == ["nodes/HV01", "nodes/HV02"]
    assert mismatches(plan) == mismatches(half_known) == []
    assert "switches/LAN-B" in [finding.subject for finding in team_findings(half_known)]


def test_slow_switches_do_not_hide_unlike_adapters():
    plan = change_part(pair(), "nodes/HV02/nics/NIC3", speed_gbps=10)

    assert mismatches(plan) == ["nodes/HV02"]


@pytest.mark.parametrize("switches", [1, 2])
def test_team_on_a_gigabit_switch_gets_a_gigabit_card(switches):
    plan = pair(
        switches=switches,
        storage="iSCSI, 30 TB",
        storage_cabling="direct",
        cards={"Onboard": "2 x 1", "Slot 4": "2 x 10"},
        ports={"NIC1, NIC2": LAN, "NIC3": "iSCSI A", "NIC4": "iSCSI B"},
    )

    advice = recommend(plan)

    assert {nic.speed_gbps for nic in advice.plan.nodes[0].nics if nic.switch} == {1}
    assert not advice.remaining


@pytest.mark.parametrize(("cards", "speed"), [(FAST, 10), (None, 1)])
def test_second_switch_is_ordered_at_the_speed_of_the_first(cards, speed):
    today = pair(switches=1, switch_speed=speed, cards=cards, ports=None)
    by_hand = change_answers(start_change(today), answers_of(today).given(switches=2))

    advice = recommend(today)

    assert f" {speed} Gbit/s" in advice.changes[0].purchases[0].item
    for plan in (advice.plan, by_hand):
        assert team_speeds(plan) == team_speeds(without_baseline(plan)) == {speed}
        assert switch_piece(plan, plan.switches[1]).inside[-1] == f"{speed} Gbit/s"


@pytest.mark.parametrize(("old_speed", "new_speed"), [(10, 10), (1, 25)])
def test_advice_evens_out_a_new_switch_that_is_faster_than_the_old(old_speed, new_speed):
    plan = recommend(pair(switches=1, switch_speed=old_speed, cards=FAST)).select(["switch"]).plan

    advice = assert_keeps_promises(with_value(plan, "switches/*/ordered_speed_gbps", None))

    assert keys(advice) == ["switch-speed"]
    assert team_speeds(advice.plan) == {new_speed}


def test_fast_card_between_an_old_and_a_new_switch_is_reported_and_cabled_directly():
    plan = with_second_switch_and_fast_card()
    (order,) = (
        line
        for line in bill_of_materials(plan)
        if line.piece == switch_piece(plan, plan.switches[1])
    )

    advice = recommend(plan)

    assert mismatches(plan) == ["nodes/HV01", "nodes/HV02"]
    assert "Acme" not in order.specification + order.piece.model
    assert keys(advice) == ["direct-migration"]
    assert [nic.name for nic in advice.plan.nodes[0].nics if nic.direct_cable] == ["NIC5", "NIC6"]
    assert not advice.remaining
    assert change_plan(advice.plan).downtime == "none"


@pytest.mark.parametrize(
    ("answers", "quantities"),
    [
        ({}, [2, 2]),
        ({"cards": WITH_FAST_CARD}, [2]),
        ({"cards": WITH_FAST_CARD, "ports": MIGRATION_TEAM}, [2]),
    ],
    ids=["new card", "spare card", "card on slow switches"],
)
def test_two_nodes_get_direct_cables_for_live_migration(answers, quantities):
    today = pair(**answers)

    advice = assert_keeps_promises(today)

    plan, tasks = advice.plan, change_plan(advice.plan).tasks
    assert keys(advice) == ["direct-migration"]
    assert [purchase.quantity for purchase in advice.changes[0].purchases] == quantities
    assert [nic.switch_port for nic in plan.nodes[0].nics[4:]] == ["HV02 NIC5", "HV02 NIC6"]
    assert [preferred_link(plan, node)[1] for node in plan.nodes] == [10, 10]
    assert plan.live_migration.networks[2:] == today.live_migration.networks
    assert [task.subject for task in tasks if task.kind == "visit_node"] == ["HV01", "HV02"]
    assert {task.downtime for task in tasks} == {"none"}


WITHOUT_DIRECT_CABLES = {
    "fast": lambda: pair(cards=FAST, switch_speed=10),
    "short drain": lambda: pair(vms="6 x 2/8/100"),
    "three nodes": lambda: pair(nodes=3),
    "lab": lambda: replace(pair(), environment="lab"),
    "guessed cards": lambda: pair(cards=None, ports=None),
    "no slot": lambda: replace(pair(), declined_changes=("ports",)),
    "two rooms": lambda: pair(rooms=2, storage="FC, 30 TB"),
    "agreed drain time": lambda: with_value(
        replace(pair(), assumed=()), "operations/migration_window_minutes", 60
    ),
}


@pytest.mark.parametrize("name", WITHOUT_DIRECT_CABLES)
def test_direct_cables_are_not_recommended_where_they_do_not_suit(name):
    assert "direct-migration" not in keys(recommend(WITHOUT_DIRECT_CABLES[name]()))


def test_request_for_a_third_node_drops_the_direct_cables():
    plan = plan_request(pair(), ChangeRequest(add_nodes=1), recommend).plan

    assert not any(nic.direct_cable for node in plan.nodes for nic in node.nics)


def test_declined_direct_cables_leave_the_finding():
    advice = recommend(pair(), declined=["direct-migration"])

    assert keys(advice) == []
    assert advice.declined[0].outcome in [finding.message for finding in advice.report.findings]
