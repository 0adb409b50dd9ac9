"""Tests for links between switches and uplinks: what they carry, and what their loss does."""

import pytest

from planner.engine import plan_json
from planner.engine.analysis.connections.switch_links import (
    SwitchLink,
    Uplink,
    switch_links,
    uplinks,
)
from planner.engine.analysis.connections.switch_networks import link_networks, uplink_networks
from planner.engine.analysis.failures import Component, simulate_failure
from planner.engine.core.editing.merge import merge
from planner.engine.core.editing.plan_templates import for_other_clients
from planner.engine.core.editing.renaming import rename_references
from planner.engine.designer.answering import derive
from planner.engine.rules.checks.failures.single_points import single_switch
from tests.sizing.answer_sets import answers_of
from tests.support.builders import a_plan, a_switch, example
from tests.support.switches import with_switch_values, without_links

LAN_A, LAN_B = "SW-LAN-A", "SW-LAN-B"


def names(networks):
    return [each.name for each in networks]


def lose_switch(plan, name):
    return simulate_failure(plan, [Component("switch", (name,))])


def test_link_is_listed_once_with_the_smaller_number_of_cables():
    plan = a_plan(
        switches=(
            a_switch("A", connected_to=("b", "A"), link_cables=4, uplink_cables=2),
            a_switch("B", connected_to=("A",), link_cables=2, uplink_cables=0),
            a_switch("C"),
            a_switch("D", stacked_with="C"),
            a_switch("FC", kind="fibre_channel", uplink_cables=1),
        )
    )

    assert switch_links(plan) == (SwitchLink("A", "B", 2), SwitchLink("D", "C", 1, stacked=True))
    assert uplinks(plan) == (Uplink("A", 2),)


@pytest.mark.parametrize("answers", ["2022-known-server", "2008r2-fc"])
def test_derived_plan_links_its_ethernet_switches_but_not_its_storage_paths(answers):
    plan = derive(answers_of(answers))

    (link,) = switch_links(plan)
    assert link == SwitchLink("LAN-A", "LAN-B", 2)
    assert uplinks(plan) == (Uplink("LAN-A", 1), Uplink("LAN-B", 1))
    assert "LAN" in names(link_networks(plan, link))
    assert not any("iscsi" in each.purposes for each in link_networks(plan, link))
    assert {each.vlan for each in uplink_networks(plan, "LAN-B")} == {answers_of(answers).vlan}


def test_link_to_a_switch_without_ports_on_a_network_does_not_carry_it():
    plan = with_switch_values(example("iscsi-2node-2025"), "SW-SAN-A", connected_to=(LAN_A,))

    assert [len(link_networks(plan, link)) for link in switch_links(plan)] == [5, 0]


def test_private_networks_are_on_the_uplinks_only_if_no_link_joins_their_switches():
    assert "Cluster" not in names(uplink_networks(example("iscsi-2node-2025"), LAN_A))
    assert "Cluster" in names(uplink_networks(example("fc-8node-2025"), "TOR-A1"))


def test_switch_with_the_only_uplink_is_a_single_point_of_failure():
    sound = example("iscsi-2node-2025")
    plan = with_switch_values(sound, LAN_B, uplink_cables=0)

    assert not list(single_switch(with_switch_values(sound, LAN_B, uplink_cables=None)))
    assert not lose_switch(sound, LAN_A).cut_off
    assert not lose_switch(plan, LAN_B).cut_off
    assert lose_switch(plan, LAN_A).cut_off
    assert len(lose_switch(plan, LAN_A).unmanaged) == 2
    assert [each.subject for each in single_switch(plan)] == [f"switches/{LAN_A}"]


@pytest.mark.parametrize("uplink_cables", [2, None], ids=["over uplinks", "over the site link"])
def test_pairs_that_are_linked_only_within_their_sites_do_not_split_the_cluster(uplink_cables):
    plan = example("fc-8node-2025")
    for name in ("TOR-A1", "TOR-A2", "TOR-B1", "TOR-B2"):
        plan = with_switch_values(plan, name, uplink_cables=uplink_cables)

    after, unlinked = lose_switch(plan, "TOR-A1"), lose_switch(without_links(plan), "TOR-A1")

    assert len(after.nodes_up) == 8
    assert after.effect == unlinked.effect


def test_unset_cable_counts_are_not_stored_so_that_fingerprints_stay_the_same():
    text = plan_json.canonical_text(plan_json.document(without_links(example("s2d-4node-2022"))))

    assert "link_cables" not in text


def test_links_and_uplinks_survive_renaming_copying_and_merging():
    plan = example("iscsi-2node-2025")
    renamed = rename_references(with_switch_values(plan, LAN_B, name="B"), "switches", LAN_B, "B")
    mine = with_switch_values(plan, LAN_A, uplink_cables=2)
    theirs = with_switch_values(plan, LAN_A, link_cables=1)

    merged = merge(plan, mine, theirs).plan

    assert switch_links(renamed) == (SwitchLink(LAN_A, "B", 2),)
    assert switch_links(for_other_clients(plan, plan.client.name)) == switch_links(plan)
    assert uplinks(for_other_clients(plan, plan.client.name)) == uplinks(plan)
    assert (switch_links(merged)[0].cables, uplinks(merged)[0].cables) == (1, 2)
