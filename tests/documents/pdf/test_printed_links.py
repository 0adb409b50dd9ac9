"""Tests that the documents print the links between switches and the uplinks."""

from dataclasses import replace

import pytest

from planner.engine.as_built import compare_with_cluster
from planner.engine.diagrams.ethernet import ethernet_diagram
from planner.engine.documents.build_steps.nodes.preparation import rack_and_cables
from planner.engine.documents.chapters.configuration.wiring import wiring
from planner.engine.documents.content.blocks import Table
from planner.engine.documents.netbox.mapping import netbox_objects
from planner.engine.documents.prerequisites.network import network
from planner.engine.documents.prerequisites.switch_links import links_and_uplinks
from planner.engine.importers.cluster_report import read_cluster_report
from planner.engine.offers.pieces import pieces
from planner.engine.schema import NicTeam
from tests.designs import DESIGNS
from tests.support.builders import example
from tests.support.cluster_reports import report_bytes
from tests.support.switches import with_switch_values, without_links

pytestmark = pytest.mark.everyday

PLAN = example("iscsi-2node-2025")
LINKED = (
    "VLAN 110 (Management), VLAN 111 (Cluster), VLAN 112 (Live Migration), VLAN 210 (VM-Server) "
    "and VLAN 220 (VM-DMZ)"
)
OUTWARD = "VLAN 110 (Management), VLAN 210 (VM-Server) and VLAN 220 (VM-DMZ)"
UPLINKS = "The ports that connect SW-LAN-A and SW-LAN-B to the client's network are configured"
LOOPS = "Loops through SW-LAN-A and SW-LAN-B are prevented by MLAG, RSTP or MSTP"


def asked(plan, source=links_and_uplinks):
    return {each.what: each.values for each in source(plan)}


def steps(plan):
    return {step.key: step.how for step in rack_and_cables(plan)}


def test_network_team_is_asked_for_port_channel_and_loop_prevention():
    found = asked(PLAN, network)

    assert "SW-LAN-A and SW-LAN-B are linked with one LACP port channel" in found
    assert "Cluster and Live Migration" in found[LOOPS][-1]


def test_plan_that_states_no_links_still_asks_for_them_except_on_isolated_iscsi_switches():
    found = asked(without_links(PLAN))

    link = "The ports that link SW-LAN-A and SW-LAN-B are configured"
    assert list(found) == [link, UPLINKS, LOOPS]
    assert f"Allow {LINKED}." in found[link]
    assert steps(without_links(PLAN))["connect-switches"].endswith(
        "Link SW-LAN-A to SW-LAN-B with at least two cables. "
        "Connect SW-LAN-A and SW-LAN-B to the client's network."
    )


def test_two_sites_are_linked_through_two_pairs_of_switches():
    how = steps(without_links(example("fc-8node-2025")))["connect-switches"]

    assert "TOR-A1 to TOR-B1" in how
    assert "TOR-A2 to TOR-B2" in how


def test_stack_needs_no_port_channel_or_loop_prevention():
    found = asked(with_switch_values(PLAN, "SW-LAN-A", stacked_with="SW-LAN-B"))

    assert list(found) == ["SW-LAN-A and SW-LAN-B are stacked and operate as one switch"]


def test_switch_that_is_stated_to_have_no_uplink_is_not_asked_for_one():
    assert asked(with_switch_values(example("article-fc"), "SW-CORE", uplink_cables=0)) == {}


def test_link_that_carries_roce_storage_needs_jumbo_frames_and_flow_control():
    link = asked(DESIGNS["converged_direct_2025"]())[
        "TOR-1 and TOR-2 are linked with one LACP port channel"
    ]

    assert link[-2:] == (
        "Enable jumbo frames.",
        "Use the same priority flow control (DCB) settings as on the nodes' ports.",
    )


def test_build_step_connects_the_switches_and_holds_back_only_port_channels_of_nodes():
    with_lacp = replace(PLAN, teams=(NicTeam(name="T", kind="lbfo", mode="lacp"),))

    assert steps(PLAN)["connect-switches"].endswith(
        "Connect SW-LAN-A to SW-LAN-B with two cables. Connect SW-LAN-A and SW-LAN-B to the "
        "client's network with one cable each."
    )
    assert "port channel" not in steps(PLAN)["check-vlans"]
    assert "the nodes' port channels" in steps(with_lacp)["check-vlans"]


def test_wiring_chapter_and_diagram_show_link_and_uplinks():
    tables = {each.caption: each for each in wiring(PLAN) if isinstance(each, Table)}
    diagram = ethernet_diagram(PLAN)

    assert [[cell.text for cell in row] for row in tables["Switch links and uplinks"].rows] == [
        ["SW-LAN-A", "SW-LAN-B", "Link", LINKED, "2"],
        ["SW-LAN-A", "Client network", "Uplink", OUTWARD, "1"],
        ["SW-LAN-B", "Client network", "Uplink", OUTWARD, "1"],
    ]
    assert [label.text for label in diagram.labels].count("Uplink") == 2
    assert "SW-LAN-A and SW-LAN-B are connected with 2 cables." in diagram.description


def test_priced_switch_has_ports_for_its_links_and_uplinks():
    def ports(**values):
        plan = with_switch_values(PLAN, "SW-LAN-A", model=None, **values)
        return next(each.inside[0] for each in pieces(plan) if each.kind == "switch")

    assert ports(uplink_cables=4) == "8 ports"
    assert ports(uplink_cables=5) == "24 ports"


def test_links_and_uplinks_are_no_deviation_and_no_netbox_error():
    report = read_cluster_report(report_bytes(PLAN))

    linked, bare = (compare_with_cluster(each, report) for each in (PLAN, without_links(PLAN)))

    assert linked.deviations == bare.deviations
    assert netbox_objects(PLAN).left_out == []
