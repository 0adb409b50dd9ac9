"""A port, card or switch whose failure leaves VMs unreachable is a risk."""

from dataclasses import replace

import pytest

from planner.engine.designer.quick_start import quick_start
from planner.engine.recommendation import recommend
from planner.engine.rules import Level, check
from tests.support.single_failures import single_failures


def pool_with_team_on_one_card(on_team, on_storage_ports, **answers):
    return quick_start(
        {
            "storage": "S2D",
            "cards": {"LOM": "2 x 25", "Riser": "2 x 100 RoCE"},
            "ports": {"NIC1, NIC2": on_team, "NIC3, NIC4": on_storage_ports},
            **answers,
        }
    )


def cuts_off_vms(plan):
    return any(failure.cut_off for failure in single_failures(plan, "nic", "card").values())


def levels(plan, rule):
    return {finding.level for finding in check(plan).findings if finding.rule.id == rule}


def with_unclustered_vm(plan):
    local = replace(plan.vms[0], name="Local", count=1, more_volumes=(), highly_available=False)
    return replace(plan, vms=(local, *plan.vms[1:]))


def test_team_on_one_card_is_a_risk_if_live_migration_fails_with_it():
    plan = pool_with_team_on_one_card("management, VMs, live migration", "storage")

    assert cuts_off_vms(plan)
    assert levels(plan, "aggregation.one-card") == {Level.RISK}


def test_team_on_one_card_is_a_recommendation_if_the_vms_can_move_away():
    plan = pool_with_team_on_one_card("management, VMs", "storage, live migration")

    assert not cuts_off_vms(plan)
    assert levels(plan, "aggregation.one-card") == {Level.ADVICE}


def test_team_on_one_card_is_a_risk_if_a_vm_cannot_move():
    plan = with_unclustered_vm(
        pool_with_team_on_one_card("management, VMs", "storage, live migration")
    )

    assert cuts_off_vms(plan)
    assert levels(plan, "aggregation.one-card") == {Level.RISK}


def test_single_port_for_vms_is_a_risk_only_if_a_vm_cannot_move():
    ports = {"NIC1, NIC2": "management, heartbeat, live migration", "NIC3": "VMs"}
    plan = quick_start({"storage": "FC", "ports": ports})

    assert levels(plan, "single_points.single-nic") == set()
    assert levels(with_unclustered_vm(plan), "single_points.single-nic") == {Level.RISK}


def test_live_migration_moves_off_the_card_before_another_is_bought():
    plan = pool_with_team_on_one_card("management, VMs, live migration", "storage")

    recommendation = recommend(plan)

    assert [change.purchases for change in recommendation.changes] == [()]
    assert not cuts_off_vms(recommendation.plan)


@pytest.mark.parametrize("nodes", [2, 4])
def test_recommended_card_does_not_turn_a_failover_into_unreachable_vms(nodes):
    plan = pool_with_team_on_one_card(
        "management, VMs, heartbeat, live migration", "storage", cards={"LOM": "4 x 1"}, nodes=nodes
    )

    recommendation = recommend(plan)

    assert recommendation.changes
    assert not recommendation.remaining
    assert not cuts_off_vms(recommendation.plan)
