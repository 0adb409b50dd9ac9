"""A link to one of the client's switches runs at the speed of its slower end."""

import pytest

from clusterwright import quick_start
from planner.engine.analysis.connections.cable_counts import cable_kinds
from planner.engine.analysis.connections.port_speeds import port_speed
from planner.engine.analysis.placement.live_migration import preferred_link
from planner.engine.core.paths import with_value
from planner.engine.recommendation import recommend
from planner.engine.recommendation.remedies.switch_speeds import slow_switches
from planner.engine.rules import check
from tests.support.cluster_reports import differences, report_of
from tests.support.running import running_cluster

SPEED = "switches/*/port_speed_gbps"


def on_switches(speed_gbps, **answers):
    return with_value(quick_start({"owned": "switches", **answers}), SPEED, speed_gbps)


def rule_ids(plan):
    return {finding.rule.id for finding in check(plan).findings if not finding.missing}


@pytest.mark.parametrize(("switch_gbps", "link_gbps"), [(10, 10), (100, 25), (None, 25)])
def test_cables_and_live_migration_use_the_slower_end(switch_gbps, link_gbps):
    plan = on_switches(switch_gbps, nics="4 x 25")
    cables = [(port, kind) for port, kind in cable_kinds(plan) if kind.purpose in ("node", "array")]

    assert {port_speed(plan, port) for port, _ in cables} == {link_gbps}
    assert {kind.speed_gbps for _, kind in cables} - {None} == {link_gbps}
    assert preferred_link(plan, plan.nodes[0])[1] == link_gbps
    assert ("adapters.faster-than-switch" in rule_ids(plan)) == (link_gbps < 25)


def test_gigabit_switches_are_too_slow_for_storage_spaces_direct():
    plan = on_switches(1, storage="S2D", nodes=3, switches=2)

    assert "s2d.slow-network" in rule_ids(plan)
    assert "s2d.slow-network" not in rule_ids(with_value(plan, "switches/*/owned", None))


def test_advice_replaces_the_slow_switches_and_keeps_the_fast_cards():
    plan = on_switches(1, storage="S2D", nodes=3, switches=2)

    improved = recommend(plan).plan

    assert "s2d.slow-network" not in rule_ids(improved)
    assert improved.nodes == plan.nodes


def test_fast_switch_with_gigabit_links_is_not_taken_for_a_slow_one():
    plan = running_cluster(cards={"Onboard": "4 x 1", "Card 2": "2 x 1"})

    assert slow_switches(plan) == {"LAN-A"}
    assert slow_switches(with_value(plan, SPEED, 10)) == set()


def test_link_at_the_speed_of_its_switch_is_no_drift():
    plan = on_switches(10, nics="4 x 25")
    report = report_of(with_value(plan, "nodes/*/nics/*/speed_gbps", 10))

    assert differences(plan, report) == differences(plan, report_of(plan))
    assert differences(with_value(plan, SPEED, 25), report) != differences(plan, report)
