"""The switch ports and addresses of the connections that a recommended change adds or moves."""

from dataclasses import replace

from planner.engine.analysis.connections.port_numbers import ports_by_switch
from planner.engine.designer.quick_start import quick_start
from planner.engine.recommendation import recommend
from planner.engine.recommendation.remedies.port_cautions import cautions
from planner.engine.rules import check
from tests.support.switch_ports import assert_switch_ports_are_respected


def test_new_cables_avoid_the_switch_ports_that_the_changes_will_free():
    plan = quick_start(
        {
            "nodes": 3,
            "cards": {"LOM": "2 x 1", "Riser": "2 x 10"},
            "ports": {"NIC1": "management, VMs", "NIC2": "heartbeat", "NIC4": "iSCSI"},
            "switches": 1,
        }
    )

    recommendation = recommend(plan)

    assert {change.key for change in recommendation.changes} == {"ports", "switch"}
    for keys in (["ports", "switch"], ["ports"], ["switch"]):
        assert_switch_ports_are_respected(plan, recommendation.select(keys).plan)


def test_new_switch_link_avoids_the_ports_that_a_running_cluster_uses():
    today = replace(quick_start({"nodes": 2, "switches": 1}), scenario="existing_cluster")

    change = recommend(today).plan

    before, after = (
        {port.ends[0].subject: port.number for port in ports_by_switch(plan)["LAN-A"]}
        for plan in (today, change)
    )
    links = {number for subject, number in after.items() if "connected_to" in subject}
    assert links
    assert before.keys() - after.keys()  # some cables move to the new switch
    assert links.isdisjoint(before.values())


def test_second_port_on_the_same_iscsi_network_gets_an_address():
    ports = {"NIC1, NIC2": "management, VMs, heartbeat, live migration", "NIC4": "iSCSI"}
    plan = quick_start({"nodes": 2, "storage": "iSCSI, one subnet", "ports": ports})

    changed = recommend(plan).plan

    addresses = {end.interface.address for end in changed.connections_by_network["iscsi"]}
    assert len(addresses - {None}) == 4
    assert check(changed, stage="proposal").verdict == "supported"


def test_layout_does_not_put_the_vms_on_a_team_that_is_only_for_management():
    ports = {"NIC1, NIC2": "management", "NIC3, NIC4": "VMs"}
    before = quick_start({"storage": "FC"})
    after = quick_start({"storage": "FC", "ports": ports})

    (for_vms,) = [use for use in cautions(before, after)[0].split(";") if "the VMs" in use]

    assert "NIC3" in for_vms
