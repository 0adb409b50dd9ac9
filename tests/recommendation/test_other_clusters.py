"""A recommendation does not reuse what the project's other clusters have."""

import pytest

from planner.engine.designer.quick_start import quick_start
from planner.engine.recommendation import recommend


@pytest.mark.parametrize("answers", [{"switches": 1}, {"storage": "FC, 1 fabric"}])
def test_new_switch_avoids_the_names_in_other_clusters(answers):
    plan = quick_start(answers)
    neighbor = recommend(plan).plan

    changed = recommend(plan, others=[neighbor]).plan

    (new_switch,) = changed.switches[len(plan.switches) :]
    assert new_switch.name not in {switch.name for switch in neighbor.switches}


def test_new_network_avoids_the_subnets_and_vlans_of_other_clusters():
    ports = {"NIC1, NIC2": "management, VMs, heartbeat, live migration", "NIC4": "iSCSI"}
    plan = quick_start({"nodes": 2, "ports": ports})
    neighbor = recommend(plan).plan

    changed = recommend(plan, others=[neighbor]).plan

    (new_network,) = changed.networks[len(plan.networks) :]
    assert new_network.subnet not in {None, *(network.subnet for network in neighbor.networks)}
    assert new_network.vlan not in {None, *(network.vlan for network in neighbor.networks)}
