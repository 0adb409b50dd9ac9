"""The answers about what the client keeps: volumes, free space, MPIO, switches and lines."""

from dataclasses import replace

import pytest

from clusterwright import quick_start
from planner.engine.core.editing.assumptions import is_assumed
from planner.engine.core.faults import ArgumentError
from planner.engine.core.running.baseline import existing_device, start_change
from planner.engine.core.running.corrections import apply_corrections
from planner.engine.core.running.guessed_hardware import guessed_volumes
from planner.engine.core.workload.vms import disks_by_volume, volumes_of
from planner.engine.designer.answering import answers_of
from planner.engine.designer.changes.planned_changes import replace_array
from planner.engine.designer.questions.volumes import VolumeRow
from planner.engine.designer.stages.storage import shared_volumes
from planner.engine.designer.stages.vms import vm_row
from planner.engine.documents.build_steps.plan_terms import disk_name
from planner.engine.plan_json import dumps, loads
from planner.engine.recommendation import recommend
from planner.engine.rules import check
from tests.designer.answering import volumes
from tests.support.purchases import answered
from tests.support.running import running_cluster

pytestmark = pytest.mark.slow

RUNNING = {"scenario": "existing_cluster"}


def rule_ids(plan):
    return {finding.rule.id for finding in check(plan).findings}


@pytest.mark.parametrize(
    ("text", "size_gib", "used_gib"),
    [
        ("4 TB, 8% free", 4096, 3768),
        ("2048 GB, 512 GB free", 2048, 1536),
        ("4 TiB; 512 GiB free", 4096, 3584),
        ("free 0.5%, 4,000 GiB", 4000, 3980),
        ("3,5 TB, 0 free", 3584, 3584),
        (4, 4096, None),
    ],
)
def test_only_volume_holds_all_disks(text, size_gib, used_gib):
    plan = running_cluster(volumes={"Data": text})

    assert volumes(plan) == [("Data", size_gib, used_gib)]
    assert list(disks_by_volume(plan)) == ["data"]
    assert plan.host.vm_path == r"C:\ClusterStorage\Data\VMs"
    assert "Data" not in guessed_volumes(plan)


@pytest.mark.parametrize(
    ("typed", "name"),
    [
        (r"C:\ClusterStorage\Volume3", "Volume3"),
        (r'"d:\clusterstorage\SQL data\VMs\"', "SQL data"),
        ("C:/ClusterStorage/Volume3/", "Volume3"),
        (r"\\HV1\c$\ClusterStorage\Volume3", "Volume3"),
        (r"\\files\Store1\VMs", "Store1"),
        (r"E:\Hyper-V\Store1", "Store1"),
        ("Cluster Virtual Disk (Fast)", "Fast"),
        ("Test/Dev (old)", "Test/Dev (old)"),
    ],
)
def test_path_gives_the_name_of_its_volume(typed, name):
    assert volumes(running_cluster(volumes={typed: "5 TB"})) == [(name, 5120, None)]


def test_stored_path_keeps_its_spelling_but_gives_a_valid_folder():
    path = r"C:\ClusterStorage\Volume3"
    stored = dumps(running_cluster(volumes={"Unique": "5 TB"}))
    plan = loads(stored.replace("Unique", path.replace("\\", "\\\\")))

    plan = answered(plan, volumes=(replace(answers_of(plan).volumes[0], size_gib=6000),))
    change = replace_array(plan)

    assert volumes(plan) == [(path, 6000, None)]
    assert disk_name(plan, shared_volumes(plan)[0]) == "Volume3"
    assert change.host.vm_path == r"C:\ClusterStorage\Volume4\VMs"


def test_advice_extends_the_only_volume():
    advice = recommend(running_cluster(volumes={"Data": "4 TB, 8% free"}))

    assert [change.title for change in advice.changes if change.key == "space"] == ["Extend Data"]


@pytest.mark.parametrize("storage", ["iSCSI, 40 TB", "S2D, 8 x 7.68 TB", "SMB, 40 TB"])
def test_entered_volumes_raise_no_finding_and_outlast_later_answers(storage):
    answers = {**RUNNING, "storage": storage, "nodes": 4, "vms": "44 x 2/8/100"}
    sizes = {"Small": "0.3 TB", "CSV01": "6 TB", "Third": "1 TB", "Fourth": "1 TB"}
    plan = quick_start({**answers, "volumes": sizes})
    added = vm_row(name="Added", count=1, vcpus=2, memory_gib=8, disk_gib=50)

    later = answered(plan, nodes=2, vms=(*plan.vms, added))

    assert rule_ids(plan) <= rule_ids(quick_start(answers))
    assert volumes(later) == volumes(plan)
    assert None not in disks_by_volume(later)


def test_volumes_can_swap_names():
    plan = running_cluster(volumes={"Large": "9 TB, 50% free", "Tiny": "0.05 TB"})
    large, tiny = answers_of(plan).volumes

    plan = answered(plan, volumes=(replace(large, name="Tiny"), replace(tiny, name="Large")))

    assert volumes(plan) == [("Tiny", 9216, 4608), ("Large", 51, None)]
    assert {volumes_of(vm) for vm in plan.vms} == {("Tiny",)}


def test_volume_without_a_size_stays_a_guess():
    plan = answered(running_cluster(), volumes=(VolumeRow("Data"),))

    assert "Data" in guessed_volumes(plan)
    assert volumes(plan)[0][1] > 2976


def test_mpio_can_be_denied_confirmed_and_left_open():
    without = running_cluster(mpio="No")
    confirmed, unknown = answered(without, mpio=True), answered(without, mpio=None)

    assert without.storage.mpio.enabled is False
    assert rule_ids(without) > rule_ids(confirmed)
    assert not is_assumed(confirmed, "storage", "mpio", "enabled")
    assert unknown == running_cluster()


@pytest.mark.parametrize("design", [{"switches": 4}, {"storage": "FC"}])
def test_storage_switches_have_their_own_model_and_speed(design):
    answers = {"switch_speed": "1 GbE", "storage_switch_speed": 16, "storage_switch_model": "N24"}

    plan = quick_start({"owned": "switches", **design, **answers})

    described = [(switch.model, switch.port_speed_gbps) for switch in plan.switches]
    assert described == [(None, 1), (None, 1), ("N24", 16), ("N24", 16)]


def test_second_switch_shares_the_speed_only_if_the_client_has_it():
    today = running_cluster(switch_speed=10)

    corrected, planned = answered(today, switches=2), answered(start_change(today), switches=2)

    assert [switch.port_speed_gbps for switch in corrected.switches] == [10, 10]
    assert [switch.port_speed_gbps for switch in planned.switches] == [10, None]


def test_corrected_model_does_not_replace_a_kept_switch():
    change = answered(start_change(running_cluster(switch_model="N24")), switch_model="X48")

    assert existing_device(change, change.switches[0])


def test_single_internet_line_outlasts_later_answers():
    plan = answered(quick_start({"rooms": 2, "internet_lines": 1}), windows_server="2022")

    assert "witness_place.single-internet-line" in rule_ids(plan)


@pytest.mark.parametrize(
    ("others", "key", "value", "message"),
    [
        ({}, "volumes", {"A": "4 TB"}, "only to a running cluster"),
        ({}, "mpio", "no", "only to a running cluster"),
        ({}, "array_free", "0 TB", "that the client owns"),
        ({}, "switch_speed", 10, "that the client owns"),
        ({"witness": "cloud"}, "internet_lines", 1, "two rooms"),
        (RUNNING, "storage_switch_speed", 10, "separate storage switches"),
        (RUNNING, "switch_speed", 0, "from 0.1 to 800"),
        (RUNNING, "mpio", "maybe", "yes or no"),
        (RUNNING, "volumes", {"A": "4 TB, 5 TB free"}, "exceeds its size"),
        (RUNNING, "volumes", {"A": "4 TB, 101% free"}, "exceeds its size"),
        (RUNNING, "volumes", {"A": "4 TB, -1 TB free"}, "A: "),
        (RUNNING, "volumes", {"A": "4 TB, 92% used"}, "A: Use the format"),
        (RUNNING, "volumes", {"A": "0"}, "A: Enter a size"),
        (RUNNING, "volumes", {"A": "4 TB", "a": "1 TB"}, "Another volume"),
        ({**RUNNING, "storage": "iSCSI, 9 TB"}, "array_free", 10, "exceeds the usable capacity"),
    ],
)
def test_unusable_answer_is_refused_under_its_key(others, key, value, message):
    with pytest.raises(ArgumentError, match=f"^{key}: .*{message}"):
        quick_start({**others, key: value})


@pytest.mark.parametrize("is_extended", [False, True])
def test_option_follows_when_today_turns_out_to_have_one_volume(is_extended):
    today = running_cluster()
    added = [
        vm_row(name=f"Added{count}", count=count, vcpus=1, memory_gib=1, disk_gib=400)
        for count in (1, 2, 5)
    ]
    change = answered(start_change(today), vms=(*today.vms, *added))
    if is_extended:
        change = recommend(change).select(["space"]).plan

    correction = apply_corrections(change, answered(today, volumes=(VolumeRow("Data", 6000),)))

    assert volumes(correction.plan) == [("Data", 6000, None)]
    assert list(disks_by_volume(correction.plan)) == ["data"]
    assert "space.volume-overfull" in rule_ids(correction.plan)
    assert not correction.conflicts
    assert bool(correction.warnings) == is_extended
