"""Tests of the failure analysis on example designs, with results you can verify by hand."""

from dataclasses import replace
from pathlib import Path

import pytest

from planner.engine.analysis.failures import (
    EFFECTS,
    LABELS,
    Component,
    UnknownComponentError,
    components_of,
    failure_matrix,
    parse_components,
    simulate_failure,
)
from tests.support.builders import (
    a_network,
    a_node,
    a_plan,
    a_switch,
    a_vm,
    an_interface,
    example,
)

ROOT = Path(__file__).resolve().parents[3]
ARTICLE, FIBRE, POOL, ISCSI, HALF_DONE = (
    example(name)
    for name in (
        "article-3nic-iscsi",
        "fc-8node-2025",
        "s2d-4node-2022",
        "iscsi-6node-2022",
        "half-done-2019",
    )
)


def effect(plan, text, **how):
    return simulate_failure(plan, parse_components(plan, text), **how).effect


@pytest.mark.parametrize(
    ("plan", "lost", "expected"),
    [
        (ARTICLE, "node:HV01", "failover"),
        (ARTICLE, "nic:HV01/Heartbeat", "unnoticed"),
        (ARTICLE, "nic:HV01/iSCSI", "degraded"),
        (ARTICLE, "switch:SW-LAN", "outage"),
        (ARTICLE, "switch:SW-STO", "outage"),
        (ARTICLE, "controller:SAN01/0", "unnoticed"),
        (ARTICLE, "controller:SAN01/0,controller:SAN01/1", "outage"),
        (ARTICLE, "witness", "unnoticed"),
        (ARTICLE, "node:HV01,witness", "outage"),
        (FIBRE, "fabric:A", "unnoticed"),
        (FIBRE, "fabric:A,fabric:B", "outage"),
        (FIBRE, "site:Room A", "failover"),
        (FIBRE, "link:A-B", "failover"),
        (FIBRE, "hba:FHV-A01/FC1,hba:FHV-A01/FC2", "degraded"),
        (POOL, "node:EHV-S01,node:EHV-S02", "failover"),
        (POOL, "switch:TOR-1,switch:TOR-2", "outage"),
        (POOL, "rack:R7", "outage"),
        (ISCSI, "card:CHV-N01/Slot 1", "unnoticed"),
        (ISCSI, "card:CHV-N01/Slot 1,card:CHV-N01/Slot 2", "failover"),
    ],
    ids=lambda value: value if isinstance(value, str) else "",
)
def test_component_failure_has_expected_effect(plan, lost, expected):
    assert effect(plan, lost) == expected


def in_chassis(*places):
    """Return the ``POOL`` plan with each node in the given ``(rack, chassis)``."""
    nodes = [
        replace(node, rack=rack, chassis=chassis)
        for node, (rack, chassis) in zip(POOL.nodes, places, strict=True)
    ]
    return replace(POOL, nodes=tuple(nodes))


@pytest.mark.parametrize(
    ("plan", "chassis", "effect_", "left"),
    [
        (in_chassis(*[("R7", "C1")] * 4), "C1", "outage", 0),
        (in_chassis(*[("R7", "C1")] * 2, *[("R7", "c2")] * 2), "C2", "failover", 2),
        (in_chassis(*[("R7", "C1")] * 3, ("R8", "C1")), "R8/C1", "failover", 3),
    ],
    ids=["all nodes", "two of four", "one name in two racks"],
)
def test_nodes_in_same_chassis_fail_together(plan, chassis, effect_, left):
    failure = simulate_failure(plan, parse_components(plan, f"chassis:{chassis}"))

    assert (failure.effect, len(failure.nodes_up)) == (effect_, left)


def test_storage_switch_failure_lists_lost_volumes_and_vms():
    failure = simulate_failure(ARTICLE, parse_components(ARTICLE, "switch:sw-sto"))

    assert failure.why == "HV01 and HV02 can reach SAN01 only through SW-STO."
    assert failure.volumes_lost == ("Witness", "CSV01", "Validation")
    assert failure.keeps_quorum
    assert len(failure.vms_not_placed) == 12


def test_vms_of_failed_node_restart_on_remaining_node():
    failure = simulate_failure(ARTICLE, parse_components(ARTICLE, "node:HV01"))

    assert failure.nodes_up == ("HV02",)
    assert len(failure.restarted) == 6
    assert {failure.hosts[name] for name in failure.restarted} == {"HV02"}


def test_quorum_is_recalculated_between_sequential_failures():
    lost = "node:CHV-N01,node:CHV-N02,node:CHV-N03,node:CHV-N04"

    assert effect(ISCSI, lost) == "outage"
    assert simulate_failure(ISCSI, parse_components(ISCSI, lost), in_order=True).keeps_quorum


def test_device_with_unset_power_feeds_is_assumed_to_fail_when_any_feed_fails():
    unfed = tuple(replace(switch, power_feeds=()) for switch in POOL.switches)
    plan = replace(POOL, switches=unfed)
    failure = simulate_failure(plan, parse_components(plan, "feed:A"))

    assert failure.effect == "outage"
    assert failure.rests_on == (
        ("switches/TOR-1", "power_feeds"),
        ("switches/TOR-2", "power_feeds"),
    )
    assert effect(POOL, "feed:A") == "unnoticed"
    assert effect(POOL, "feed:A,feed:B") == "outage"


def test_port_with_unset_switch_is_assumed_to_fail_when_any_switch_fails():
    plan = HALF_DONE

    failure = simulate_failure(plan, parse_components(plan, "switch:SW1"))

    assert failure.effect == "outage"
    assert failure.why.startswith("The plan does not specify the switch connections of HV01")
    assert failure.rests_on[:2] == (("nodes/HV01", "nics"), ("nodes/HV02", "nics"))


def test_vm_too_large_for_any_node_is_reported_but_does_not_worsen_failure_result():
    tall = a_vm("TALL", memory_gib=9_000, vcpus=1)
    plan = replace(ARTICLE, vms=(*ARTICLE.vms, tall))

    failure = simulate_failure(plan, parse_components(plan, "node:HV01"))

    assert failure.effect == "failover"

    assert failure.vms_not_placed == ("TALL",)
    assert (
        "The results exclude TALL, which cannot run even when nothing has failed."
        in failure.assumed
    )


def test_failure_is_outage_when_no_vm_can_run_at_all():
    plan = replace(ARTICLE, vms=(a_vm("TALL", memory_gib=9_000, vcpus=1),))

    failure = simulate_failure(plan, parse_components(plan, "nic:HV01/Heartbeat"))

    assert failure.effect == "outage"
    assert (
        failure.why
        == "Even when nothing has failed, no VMs can run because of insufficient memory."
    )
    assert failure.vms_not_placed == ("TALL",)


def test_failure_matrix_gives_reason_for_each_result_even_if_plan_is_incomplete():
    rows = {row.title: row.why for row in failure_matrix(HALF_DONE).rows}

    assert rows["Any node"].startswith("The analysis cannot determine whether all VMs fit")
    assert (
        rows["HV01 or HV02 and one additional node"]
        == "Only 1 of 3 votes remains, but quorum requires 2."
    )
    assert rows["Array SAN"] == "Data is stored only on SAN."


def with_volumes(plan, **values):
    volumes = tuple(replace(volume, **values) for volume in plan.storage.volumes)
    return replace(plan, storage=replace(plan.storage, volumes=volumes))


def test_two_way_mirror_volumes_are_lost_with_two_nodes():
    lost = parse_components(POOL, "node:EHV-S01,node:EHV-S02")

    failure = simulate_failure(with_volumes(POOL, resiliency="two_way_mirror"), lost)

    assert (failure.effect, len(failure.volumes_lost)) == ("outage", 4)
    assert failure.why.startswith(
        "Volume01 to Volume04 can tolerate the failure of at most 1 node, but 2"
    )


def test_non_ha_vm_goes_down_with_its_node():
    vms = (replace(ARTICLE.vms[0], highly_available=False), *ARTICLE.vms[1:])
    plan = replace(ARTICLE, vms=vms)
    node = f"node:{simulate_failure(plan, ()).hosts['FS01']}"

    failure = simulate_failure(plan, parse_components(plan, node))

    assert (failure.effect, failure.gone) == ("degraded", ("FS01",))


def test_node_failure_is_degraded_when_vm_memory_is_not_set():
    plan = replace(ARTICLE, vms=(replace(ARTICLE.vms[0], memory_gib=None), *ARTICLE.vms[1:]))

    failure = simulate_failure(plan, parse_components(plan, "node:HV01"))

    assert failure.effect == "degraded"
    assert "the memory value for FS01 is not set" in failure.why


def test_hbas_outside_array_fabrics_are_assumed_to_reach_array():
    nodes = tuple(
        replace(node, hbas=tuple(replace(hba, kind="fcoe", switch="TOR-A1") for hba in node.hbas))
        for node in FIBRE.nodes
    )
    plan = replace(FIBRE, nodes=nodes)

    assert effect(plan, "array:ALT-A,array:ALT-B") == "outage"
    assert effect(plan, "switch:TOR-A1") == "outage"


def test_stacked_switches_fail_together():
    stacked = (replace(POOL.switches[0], stacked_with="TOR-2"), POOL.switches[1])

    assert effect(replace(POOL, switches=stacked), "switch:TOR-2") == "outage"


def test_vms_that_lose_network_do_not_migrate_before_2012_r2():
    lost = "nic:EHV-S01/LAN1,nic:EHV-S01/LAN2"
    old = replace(ARTICLE, windows_server="2012")

    assert simulate_failure(POOL, parse_components(POOL, lost)).moved
    assert len(simulate_failure(old, parse_components(old, "nic:HV01/LAN")).cut_off) == 6


def test_core_switch_failure_has_no_effect_when_switch_links_are_set_in_plan():
    core = a_switch("CORE", connected_to=("TOR-1", "TOR-2"))
    linked = replace(POOL, switches=(*POOL.switches, core))

    assert effect(linked, "switch:CORE") == "unnoticed"


@pytest.mark.parametrize("typed", ["nic:HV,1/a/b", "nic:HV%2C1/a%2Fb", "NIC:hv,1/A/B"])
def test_component_names_with_commas_and_slashes_are_parsed(typed):
    node = a_node("HV,1", nics=(replace(POOL.nodes[0].nics[0], name="a/b"),))

    assert parse_components(a_plan(node), f"{typed},node:HV,1") == (
        Component("nic", ("HV,1", "a/b")),
        Component("node", ("HV,1",)),
    )


def test_excessive_vm_count_is_reported_instead_of_simulated():
    plan = replace(ARTICLE, vms=(replace(ARTICLE.vms[0], count=10**10), *ARTICLE.vms[1:]))

    failure = simulate_failure(plan, parse_components(plan, "node:HV01"))

    assert failure.effect == "degraded"
    assert (
        failure.why
        == "The quantity entered for FS01 exceeds the number of VMs that any cluster can run."
    )
    assert failure_matrix(plan).singles


def test_whitespace_only_component_name_is_parsed_verbatim():
    node = a_node("HV1", nics=(replace(POOL.nodes[0].nics[0], card=" "),))

    assert parse_components(a_plan(node), "card:HV1/ ") == (Component("card", ("HV1", " ")),)


def test_surviving_site_in_tie_does_not_depend_on_node_order():
    witness = replace(FIBRE.quorum.witness, type="none")
    plan = replace(FIBRE, quorum=replace(FIBRE.quorum, witness=witness))
    turned = replace(plan, nodes=plan.nodes[::-1])

    found = [
        set(simulate_failure(each, parse_components(each, "link:A-B")).nodes_up)
        for each in (plan, turned)
    ]

    assert found[0] == found[1]
    assert len(found[0]) == 4


def test_node_failure_is_simulated_when_nodes_share_no_network():
    lone = tuple(
        replace(node, interfaces=(an_interface(f"N{index}", "LAN1"),))
        for index, node in enumerate(POOL.nodes)
    )
    networks = tuple(a_network(f"N{index}", "cluster") for index in range(len(lone)))
    plan = replace(ISCSI, nodes=lone, networks=networks, storage=ISCSI.storage)

    assert simulate_failure(plan, parse_components(plan, "node:EHV-S01")).effect in EFFECTS


def test_every_component_round_trips_through_its_string_form():
    for part in components_of(FIBRE):
        assert parse_components(FIBRE, str(part)) == (part,)


@pytest.mark.parametrize(
    ("typed", "said"),
    [
        (
            "node:HV9",
            "Component “node:HV9” was not found. Available components of type “node”: HV01, HV02.",
        ),
        (
            "site:East",
            "Component “site:East” was not found. The plan has no components of type “site”.",
        ),
        ("disk:1", "Unknown component “disk:1”"),
    ],
)
def test_unknown_component_raises_descriptive_error(typed, said):
    with pytest.raises(UnknownComponentError) as caught:
        parse_components(ARTICLE, typed)

    assert str(caught.value).startswith(said)


def test_failure_matrix_groups_alike_failures_and_lists_pairs_worse_than_either_alone():
    found = failure_matrix(POOL)

    assert [(row.title, row.loss.effect) for row in found.singles[:2]] == [
        ("Any node", "failover"),
        ("NIC LAN1, LAN2, SMB1 or SMB2 on any node", "unnoticed"),
    ]
    assert [(row.title, row.loss.effect) for row in found.pairs] == [
        ("Both Ethernet switches", "outage"),
        ("NIC LAN1 and NIC LAN2 on any node", "degraded"),
        ("NIC SMB1 and NIC SMB2 on any node", "degraded"),
        ("NIC SMB1 on any node and NIC SMB2 on another node", "degraded"),
        ("Both network cards in one node", "failover"),
    ]


def test_plan_without_nodes_has_empty_failure_matrix():
    assert failure_matrix(a_plan()).rows == ()


def test_user_guide_matches_definitions_of_failure_effects():
    guide = (ROOT / "docs" / "user-guide.md").read_text("utf-8")

    for effect in LABELS.values():
        assert f"| **{effect.title}** | {effect.meaning} |\n" in guide
