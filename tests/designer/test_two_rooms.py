"""Tests for the design of a cluster in two server rooms."""

from dataclasses import replace

import pytest

from planner.engine.analysis.failures import simulate_failure
from planner.engine.analysis.failures.components import Component
from planner.engine.change_plan import change_plan
from planner.engine.core.paths import with_value
from planner.engine.designer.answering import answers_of, change_answers
from planner.engine.designer.assumptions import with_entered
from planner.engine.designer.design import as_entered, design
from planner.engine.designer.questions.question import AnswersError
from planner.engine.designer.questions.rooms import UNNAMED
from planner.engine.designer.quick_start import quick_start
from planner.engine.rules import check
from planner.engine.rules.report import FAULTS
from tests.support.usual_changes import available_changes

pytestmark = pytest.mark.slow

STORAGE = {"iSCSI": "iscsi", "FC": "fibre_channel", "S2D": "storage_spaces_direct"}


def two_rooms(**answers):
    return quick_start({"rooms": 2, **answers})


def changed(plan, **answers):
    return change_answers(plan, answers_of(plan).given(**answers))


def faults(plan):
    return [
        finding.message
        for finding in check(plan, stage="proposal").findings
        if finding.level in FAULTS and not finding.rule.id.startswith("lifecycle.")
    ]


@pytest.mark.parametrize(
    "answers",
    [
        *({"storage": storage} for storage in STORAGE),
        {"switches": 4},
        {"windows_server": "2012 R2"},
        {"nodes": 2},
    ],
    ids=str,
)
def test_either_room_runs_all_vms(answers):
    plan = two_rooms(**answers)

    assert faults(plan) == []
    for room in ("Room 1", "Room 2"):
        loss = simulate_failure(plan, [Component("site", (room,))])
        assert (loss.label, loss.stopped) == ("failover", frozenset())


@pytest.mark.parametrize("storage", STORAGE)
def test_order_of_answers_does_not_matter(storage):
    expected = two_rooms(storage=storage)

    assert changed(quick_start({"storage": storage}), rooms=UNNAMED) == expected
    for former in STORAGE.keys() - {storage}:
        assert changed(two_rooms(storage=former), storage=STORAGE[storage]) == expected


@pytest.mark.parametrize("storage", ["iSCSI, Fabrikam A1, 20 TB", "FC, 1 fabric", "S2D"])
def test_going_back_restores_design_and_keeps_what_was_typed(storage):
    plan = quick_start({"storage": storage, "switches": "2, stacked", "node_names": "FAB-HV1"})
    stretched = changed(changed(plan, rooms=("North", "")), cluster_name="FAB", round_trip_ms=0.2)

    assert changed(stretched, rooms=()) == changed(plan, cluster_name="FAB")


def test_entered_ports_do_not_collide_in_one_room():
    ports = {("nodes", node, "nics", "NIC1", "switch_port"): "17" for node in ("HV01", "HV02")}

    plan = changed(with_entered(two_rooms(), ports), rooms=())

    first, second, _ = (node.nics[0] for node in plan.nodes)
    assert first.switch == second.switch
    assert first.switch_port == "17" != second.switch_port


def test_swapping_room_names_moves_no_hardware():
    plan = changed(two_rooms(rooms=["North", "South"]), rooms=("South", "North"))

    assert plan == two_rooms(rooms=["South", "North"])


def test_cables_follow_a_node_that_changes_rooms_in_a_grid():
    before = two_rooms()
    nodes = (replace(before.nodes[0], site="Room 2"), *before.nodes[1:])

    plan = design(before, as_entered(before, replace(before, nodes=nodes)))

    assert {nic.switch for nic in plan.nodes[0].nics} == {"LAN-A2", "LAN-B2"}


def test_mirror_grows_with_the_workload():
    before = two_rooms()

    array, mirror = changed(before, growth_percent=40).storage.arrays

    assert mirror.usable_gib == array.usable_gib > before.storage.arrays[1].usable_gib


@pytest.mark.parametrize(
    ("answers", "message"),
    [
        ({"rooms": 3}, "Use 1, 2 or a list of two names"),
        ({"rooms": ["A", "a"]}, "unique name"),
        ({"rooms": 1, "routes": 2}, "only to two server rooms"),
        ({"node_rooms": [1, 1]}, "at least one server in each room"),
        ({"storage": "S2D", "arrays": 2}, "has no array"),
        ({"storage": "S2D, 6 x 8 TB HDD"}, "requires SSD or NVMe"),
        ({"arrays": 1, "array_failover": "manual"}, "an array in each"),
        ({"witness_room": 1}, "Only a file share witness"),
    ],
)
def test_contradictory_answers_are_refused(answers, message):
    with pytest.raises(AnswersError, match=message):
        two_rooms(**answers)


def test_finding_names_the_links_that_are_missing_within_the_rooms():
    plan = with_value(two_rooms(storage="S2D"), "switches/*/uplink_cables", None)
    links = {"LAN-A2": ("LAN-A",), "LAN-B2": ("LAN-B",)}
    switches = [
        replace(switch, connected_to=links.get(switch.name, ())) for switch in plan.switches
    ]

    messages = " ".join(faults(replace(plan, switches=tuple(switches))))

    assert "without a link from LAN-A2 to LAN-B2 and a link from LAN-A to LAN-B." in messages


@pytest.mark.parametrize(
    ("answers", "keys"),
    [
        (
            {"nodes": 4, "windows_server": "2022"},
            ["add-node", "replace-servers", "upgrade-windows"],
        ),
        ({"nodes": 4, "storage": "S2D"}, ["add-node", "replace-servers"]),
        ({"nodes": 2, "storage": "S2D"}, ["replace-servers"]),
    ],
)
def test_offered_changes_keep_a_running_cluster_sound(answers, keys):
    today = two_rooms(scenario="existing_cluster", server="Intel, 2 x 24 cores, 1 TB", **answers)

    assert [change.key for change in available_changes(today)] == keys
    for change in available_changes(today):
        planned = change.apply(today)
        assert faults(planned) == []
        assert change_plan(planned).tasks
