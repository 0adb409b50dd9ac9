"""Tests for the design decisions of a derived plan: resiliency, numbers, volumes and edition."""

from collections import Counter
from dataclasses import replace

import pytest

from planner.engine.analysis.capacity.volume_space import volume_spaces
from planner.engine.core.editing.assumptions import assumed_places, confirm_edited
from planner.engine.core.workload.vms import volumes_of
from planner.engine.designer.answering import answers_of, change_answers, derive
from planner.engine.designer.quick_start import quick_start
from planner.engine.rules import Level, check
from planner.engine.schema import Vm, VmDisk
from planner.engine.sizing.licenses import licenses_by_placement
from planner.engine.sizing.node_count import Workload
from planner.engine.sizing.prices import LICENSE_PRICES
from tests.sizing.answer_sets import THREE_NODES
from tests.support.builders import storage

TWO_NODES = {"nodes": 2, "vms": "16 x 2/8/150; 2 x 4/32/1000"}


def shared(plan):
    return [each for each in plan.storage.volumes if each.purpose == "csv"]


def reason(plan, place):
    return assumed_places(plan)[place].reason


def faults(plan):
    serious = (Level.BLOCKER, Level.UNSUPPORTED, Level.RISK)
    return {each.rule.id for each in check(plan).findings if each.level in serious}


@pytest.mark.parametrize(
    ("version", "storage", "resiliency", "drives", "words"),
    [
        ("2025", "S2D, 12 TB", "nested_two_way_mirror", 8, "two copies in each node"),
        ("2019", "S2D", "nested_two_way_mirror", 6, "two copies in each node"),
        ("2025", "S2D, 4 x 3.84 TB", "nested_mirror_accelerated_parity", 4, "for four copies"),
        ("2025", "S2D, 4 x 3 TB", "two_way_mirror", 4, "too small for nested"),
        ("2016", "S2D", "two_way_mirror", 4, "2019 or later"),
    ],
)
def test_two_nodes_get_best_resiliency_that_fits(version, storage, resiliency, drives, words):
    vms = "14 x 2/8/150; 2 x 4/32/1000" if " x " in storage else TWO_NODES["vms"]

    plan = quick_start({"nodes": 2, "vms": vms, "windows_server": version, "storage": storage})

    assert {each.resiliency for each in shared(plan)} == {resiliency}
    assert plan.nodes[0].drives[0].count == drives
    assert words in reason(plan, "storage/volumes/CSV01/resiliency")
    assert not {e for e in faults(plan) if e.startswith("pool.")} - {"pool.room-for-nested-mirror"}


def test_volumes_give_up_headroom_to_fit_the_answered_drives():
    plan = quick_start(TWO_NODES | {"windows_server": "2016", "storage": "S2D, 4 x 1.92 TB"})

    assert sum(each.size_gib for each in shared(plan)) <= 3 * 1788


@pytest.mark.parametrize(
    ("lan", "vlans", "octets"),
    [
        ("10.40.10.0/24, VLAN 110", [111, 112, 113, 114], [111, 112, 113, 114]),
        ("10.8.20.0/24, VLAN 820", [821, 822, 823, 824], [21, 22, 23, 24]),
        ("192.168.10.0/24", [11, 12, 13, 14], [11, 12, 13, 14]),
        ("172.16.4.0/22, VLAN 4", [8, 9, 10, 11], [8, 9, 10, 11]),
        ("10.1.12.0/24, VLAN 1000", [10, 11, 13, 14], [10, 11, 13, 14]),
    ],
)
def test_vlans_follow_the_lan_and_match_their_subnets(lan, vlans, octets):
    _, *own = quick_start({"lan": lan}).networks

    assert [each.vlan for each in own] == vlans
    assert [int(each.subnet.split(".")[2]) for each in own] == octets


def a_vm(name, disk_gib, **values):
    disks = (VmDisk(name="Disk 1", size_gib=disk_gib),)
    return Vm(name=name, vcpus=2, memory_gib=4, disks=disks, **values)


@pytest.mark.parametrize(
    "pair",
    [
        (a_vm("DC", 80, count=2),),
        (a_vm("DC01", 80), a_vm("DC02", 60)),
        (a_vm("North", 80), a_vm("South", 80)),
    ],
)
def test_similar_vms_are_kept_apart_although_one_volume_is_emptiest(pair):
    others = (a_vm("Files", 2200), a_vm("Mail", 2100), a_vm("Archive", 1800))

    plan = derive(replace(THREE_NODES, vms=(*others, *pair)))

    assert len({name for vm in plan.vms[3:] for name in volumes_of(vm)}) == 2


def test_similar_vms_stay_off_a_volume_that_one_large_vm_fills():
    vms = (a_vm("Files", 6000), a_vm("App", 100, count=50))

    files, apps = derive(replace(THREE_NODES, nodes=2, growth_percent=0, vms=vms)).vms

    assert not {*volumes_of(files)} & {*volumes_of(apps)}


@pytest.mark.parametrize(
    ("storage", "size_gib"), [("iSCSI, 30 TB", 6144), ("iSCSI, 19.5 TB", 5760)]
)
def test_volume_sizes_are_round_if_the_array_has_room(storage, size_gib):
    vms = "54 x 2/8/100; 4 x 8/64/800; 2 x 2/4/80"

    plan = quick_start({"nodes": 3, "storage": storage, "vms": vms})

    assert [each.size_gib for each in shared(plan)] == [size_gib] * 3


def test_volumes_hold_the_saved_states_of_vms_with_much_memory():
    plan = quick_start({"nodes": 3, "vms": "6 x 4/256/60"})

    assert min(each.size_gib for each in shared(plan)) >= 2 * (256 + 60) * 1.33 / 0.85
    assert all(each.spare_gib >= 0 for each in volume_spaces(plan))


@pytest.mark.parametrize(
    ("answers", "edition", "words"),
    [
        ({"vms": "3 x 2/8/100"}, "standard", "Standard cost less"),
        ({"vms": "14 x 2/8/100"}, "standard", "Standard cost less"),
        ({"vms": "16 x 2/8/100"}, "datacenter", "Datacenter cost less"),
        ({"vms": "3 x 2/8/100", "storage": "S2D"}, "datacenter", "Storage Spaces Direct"),
        ({"vms": "3 x 2/8/100", "windows_server": "2008 R2"}, "datacenter", "unlimited"),
    ],
)
def test_edition_is_the_cheapest_that_is_possible(answers, edition, words):
    plan = quick_start({"nodes": 3} | answers)

    assert plan.edition == edition
    assert words in reason(plan, "edition")


def test_linux_vms_do_not_call_for_datacenter_as_in_the_server_sizing():
    vms = (a_vm("Web", 40, count=60, guest_os="Ubuntu 24.04"), a_vm("Unknown", 40))

    plan = derive(replace(THREE_NODES, vms=vms))

    sized = licenses_by_placement(plan, plan.nodes[0], 3, Workload.of_vms(plan.vms))
    assert plan.edition == sized.cheaper(LICENSE_PRICES) == "standard"


def test_reason_follows_the_edition_of_an_edited_plan():
    plan = replace(quick_start({"nodes": 3, "vms": "3 x 2/8/100"}), notes="Edited")
    answers = answers_of(plan)

    grown = change_answers(plan, answers.given(vms=(replace(answers.vms[0], count=60),)))

    assert grown.edition == "datacenter"
    assert "Datacenter cost less" in reason(grown, "edition")


@pytest.mark.parametrize(
    ("nics", "storage", "cards"),
    [
        ("2 x 10, 2 x 25 RoCE", "S2D", 2),
        ("2 x 10, 2 x 25", "iSCSI", 2),
        ("2 x 1, 2 x 25", "iSCSI", 4),  # no card has both speeds
        ("2 x 25 iWARP, 2 x 25 RoCE", "S2D", 4),
    ],
)
def test_dual_port_cards_leave_no_team_or_storage_on_one_card(nics, storage, cards):
    plan = quick_start(TWO_NODES | {"nics": nics, "storage": storage})

    ports = plan.nodes[0].nics
    assert len({nic.card for nic in ports}) == cards
    assert Counter(team for team, _ in {(nic.team, nic.card) for nic in ports}) == {
        plan.teams[0].name: 2,
        None: 2,
    }


def test_volume_that_the_user_sized_does_not_shrink_to_make_another_one_fit():
    answers = {"nodes": 2, "vms": "12 x 4/32/200", "storage": "S2D, 4 x 1788 GiB"}
    plan = quick_start(answers | {"windows_server": "2016"})
    first, *others = plan.storage.volumes
    plan = confirm_edited(plan, storage(plan, volumes=(replace(first, size_gib=3400), *others)))
    before = answers_of(plan)

    grown = change_answers(plan, before.given(vms=(replace(before.vms[0], count=13),)))

    assert grown.storage.volumes[0].size_gib == 3400
