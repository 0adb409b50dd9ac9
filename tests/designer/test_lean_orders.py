"""The suggestion is the smallest sound design, and suits what the client keeps."""

from collections import Counter
from dataclasses import replace

import pytest

import clusterwright
from planner.engine.analysis.capacity.storage_need import needed_array_gib
from planner.engine.change_plan import change_plan
from planner.engine.core.paths import with_value
from planner.engine.designer.answering import answers_of, change_answers
from planner.engine.designer.changes.change_request import ChangeRequest, apply_request
from planner.engine.designer.design import design
from planner.engine.documents.build_plan import build_plan
from planner.engine.documents.chapters.design.cover import cover
from planner.engine.rules import check
from tests.documents.corpus import INFO, texts_of
from tests.support.lean_jobs import (
    DIRECT_GIGABIT,
    FILE_SERVER,
    GIGABIT_SWITCHES,
    KEPT_ARRAY,
    OWNED_POOL,
    TWELVE_VMS,
    designed,
)

pytestmark = pytest.mark.slow


def answered(plan, **answers):
    return change_answers(plan, answers_of(plan).given(**answers))


def speeds(nics):
    return sorted(nic.speed_gbps for nic in nics)


def test_small_workload_gets_a_pair_that_follows_later_answers():
    pair = designed(TWELVE_VMS)
    assert len(pair.nodes) == 2
    assert len(answered(pair, memory_gib=512).nodes) == 2
    assert len(answered(pair, witness="none").nodes) == 3
    grown = answered(answered(pair, memory_gib=512), witness="none")
    assert [node.memory_gib for node in grown.nodes] == [512] * 3
    small = answered(pair, memory_gib=128)
    assert len(small.nodes) == 3
    assert len(answered(small, memory_gib=None).nodes) == 2


@pytest.mark.parametrize(
    "answers",
    [
        {"witness": "none"},
        {"storage": "S2D, three-way mirror"},
        {"storage": "S2D, 4 x 1.92 TB NVMe"},
        {"storage": "S2D", "windows_server": "2016"},
        {"owned": ["servers"]},
        {"cards": {"Onboard": "4 x 1", "Card 2": "2 x 10"}},
        {"server": "2 x 8 cores, 128 GB"},
        {"licenses": {"kind": "volume", "version": "2025", "edition": "standard", "cores": "192"}},
    ],
)
def test_answer_that_makes_a_pair_worse_keeps_three_nodes(answers):
    assert len(designed(TWELVE_VMS | answers).nodes) == 3


@pytest.mark.parametrize("answers", [FILE_SERVER, TWELVE_VMS | {"nodes": 2}, {}])
def test_array_is_rounded_once(answers):
    plan = designed(answers)
    (array,) = plan.storage.arrays
    assert 1 <= array.usable_gib / needed_array_gib(plan, array) <= 1.2


def test_only_a_new_pool_gets_the_smallest_drives():
    new = designed({"vms": "4 x 2/8/100", "storage": "S2D"})
    running = designed({"vms": "4 x 2/8/100", "storage": "S2D"}, scenario="existing_cluster")
    assert [plan.nodes[0].drives[0].size_gib for plan in (new, running)] == [1788, 3576]


def test_memory_never_makes_up_for_cores():
    plan = designed({"vms": "25 x 2/8/100; 11 x 4/16/200; 2 x 8/64/500", "growth": 5})
    assert plan.nodes[0].memory_gib == 384


@pytest.mark.parametrize("size", ["8/6000/100", "400/64/100"])
def test_vm_that_fits_no_server_is_reported_instead_of_sized_for(size):
    plan = designed({"vms": f"1 x {size}; 4 x 2/8/100"})
    assert (len(plan.nodes), plan.nodes[0].memory_gib) == (2, 64)
    assert check(plan).verdict == "not_buildable"


def test_named_processor_is_ordered_once_while_that_is_enough():
    server = "Dell PowerEdge R760, Xeon Gold 5416S, 384 GB"
    plan = designed({"nodes": 3, "vms": "20 x 2/8/100", "server": server})
    assert {(node.processor.sockets, node.numa_nodes) for node in plan.nodes} == {(1, 1)}
    busy = answered(plan, vcpus_per_core_limit=1)
    assert {(node.processor.sockets, node.numa_nodes) for node in busy.nodes} == {(2, 2)}


def test_new_ports_suit_the_kept_switches():
    plan = designed(GIGABIT_SWITCHES, hosts=None, scenario=None)
    assert speeds(nic for nic in plan.nodes[0].nics if nic.switch) == [1, 1]
    assert speeds(nic for nic in plan.nodes[0].nics if not nic.switch) == [25, 25]
    assert speeds(answered(plan, switch_speed=25).nodes[0].nics) == [25] * 4


def test_kept_host_uses_its_own_gigabit_ports():
    plan = designed(GIGABIT_SWITCHES)
    faster = answered(plan, switch_speed=25)
    assert speeds(nic for nic in faster.nodes[1].nics if nic.owned is False) == [25] * 4
    for host in (plan.nodes[1], answered(faster, switch_speed=1).nodes[1]):
        assert [nic.card for nic in host.nics if nic.switch] == ["LOM", "LOM"]
        assert speeds(nic for nic in host.nics if nic.owned is False) == [25, 25]


def test_direct_link_with_two_new_ends_gets_the_usual_speed():
    change = apply_request(designed(DIRECT_GIGABIT), ChangeRequest(frozenset({"servers", "array"})))
    assert speeds(nic for nic in change.nodes[0].nics if not nic.switch) == [25, 25]


@pytest.mark.parametrize("free", ["11 TB", "13 TB"])
def test_migration_fits_a_kept_array_that_holds_its_data(free):
    plan = designed(KEPT_ARRAY, array_free=free)
    assert not change_plan(plan).is_blocked
    assert "space" not in [change.key for change in clusterwright.recommend(plan).changes]


@pytest.mark.parametrize("hosts", [KEPT_ARRAY["hosts"], None])
def test_build_plan_extends_the_volumes_after_vmware_is_retired(hosts):
    plan = designed(KEPT_ARRAY, array_free="13 TB", hosts=hosts)
    assert "Extend the volumes for growth" in texts_of(build_plan(plan, check(plan), INFO, "build"))


def test_kept_array_is_short_only_of_what_the_data_needs():
    plan = designed(KEPT_ARRAY, array_free="9 TB")
    assert change_plan(plan).is_blocked
    assert sum(volume.size_gib for volume in plan.storage.volumes) < 9500


def test_declined_domain_controller_names_the_alternative():
    plan = with_value(designed(FILE_SERVER), "declined_changes", ("domain-controller",))
    (declined,) = clusterwright.recommend(plan).declined
    assert "unclustered VM" in declined.outcome


def test_raid_mode_is_reported_for_sata_drives():
    plan = with_value(designed(OWNED_POOL), "nodes/*/controller_mode", "raid")
    assert "drives.behind-raid" in check(plan).grounds


def test_mixed_vendors_are_not_called_acceptable_for_a_lab():
    servers = ["Intel, 2 x 16 cores, 256 GB", "AMD, 2 x 16 cores, 256 GB"]
    plan = designed(TWELVE_VMS, environment="lab", servers=servers)
    sentence = cover(plan, check(plan), INFO).verdict_sentence
    assert "Running VMs cannot move" in sentence
    assert "acceptable" not in sentence


def test_new_servers_get_larger_cards_instead_of_another_one():
    plan = designed({"cards": {"Card 1": "1 x 25", "Card 2": "1 x 25"}})
    node = clusterwright.recommend(plan).plan.nodes[0]
    assert Counter(nic.card for nic in node.nics) == {"Card 1": 2, "Card 2": 2}


@pytest.mark.parametrize("first_answer", [None, "iSCSI, 20 TB"])
@pytest.mark.parametrize(
    ("storage", "parts", "as_installed"),
    [
        ("fibre_channel", "hbas", {"hba_ports": 2}),
        ("storage_spaces_direct", "drives", {"drives": (6, 1788)}),
    ],
)
def test_owned_servers_get_storage_parts_unless_they_have_them(
    first_answer, storage, parts, as_installed
):
    def are_ordered(plan):
        return {part.owned is False for node in plan.nodes for part in getattr(node, parts)}

    start = designed(OWNED_POOL, storage=first_answer)
    plan = answered(start, storage=storage, usable_gib=None)
    assert are_ordered(plan) == {True}
    assert are_ordered(answered(plan, **as_installed)) == {False}
    assert are_ordered(answered(start, storage=storage, usable_gib=None, **as_installed)) == {False}


def test_correcting_an_owned_array_orders_no_interface():
    plan = designed(OWNED_POOL, storage="iSCSI, 20 TB", owned=["servers", "storage"])
    (array,) = answered(plan, storage="fibre_channel").storage.arrays
    assert (array.owned, array.owned_type) == (True, None)


def test_requested_pool_capacity_survives_another_node():
    plan = designed({"vms": "4 x 2/8/100", "storage": "S2D, 10 TB", "nodes": 3})
    (drives,) = answered(plan, nodes=4).nodes[0].drives
    assert (drives.count, drives.size_gib) == (4, 3576)


def test_team_follows_its_slowest_switch():
    plan = designed(TWELVE_VMS, switch_speed=25, owned=["switches"])
    first, second = plan.switches
    slower = design(plan, replace(plan, switches=(replace(first, port_speed_gbps=10), second)))
    assert speeds(nic for nic in slower.nodes[0].nics if nic.team) == [10, 10]
