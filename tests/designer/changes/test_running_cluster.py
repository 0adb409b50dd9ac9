"""A running cluster is described: its hardware is the client's, and is never sized to fit."""

import pytest

from planner.engine.core.paths import values_at
from planner.engine.core.running.baseline import devices, start_change
from planner.engine.core.running.guessed_hardware import guessed_topics
from planner.engine.designer.answering import answers_of, change_answers
from planner.engine.designer.questions.question import AnswersError
from planner.engine.designer.quick_start import quick_start
from planner.engine.designer.stages.vms import vm_row
from planner.engine.designer.topics import assumed_topics
from planner.engine.rules import Level, check
from tests.support.running import running_cluster

RUNNING = "existing_cluster"
STORAGE = ("iSCSI", "FC", "SAS", "SMB", "S2D")
MANY_VMS = (vm_row(name="APP", count=150, vcpus=4, memory_gib=16, disk_gib=300),)
SIZES = (
    "nodes/*/memory_gib",
    "nodes/*/processor/cores_per_socket",
    "nodes/*/drives/*/count",
    "nodes/*/drives/*/size_gib",
    "storage/arrays/*/usable_gib",
)


def answer(plan, **answers):
    return change_answers(plan, answers_of(plan).given(**answers))


def sizes(plan):
    return [values_at(plan, pattern) for pattern in SIZES]


@pytest.mark.parametrize("storage", STORAGE)
def test_unanswered_hardware_is_the_clients_and_never_a_pass(storage):
    plan = quick_start({"scenario": RUNNING, "storage": storage})

    assert all(device.owned for device in devices(plan))
    assert guessed_topics(plan) >= {"cores", "memory", "cards", "switches"}
    assert check(plan, stage="proposal").verdict == "incomplete"
    places = [place for topic in assumed_topics(plan) for place in topic.places]
    assert not any(place.endswith("/owned") for place in places)


@pytest.mark.parametrize("storage", ["iSCSI", "S2D"])
def test_guess_that_is_too_small_becomes_an_open_question(storage):
    plan = quick_start({"storage": storage, "scenario": RUNNING})

    larger = answer(plan, vms=MANY_VMS)

    assert sizes(answer(plan, vms=plan.vms[:1])) == sizes(plan)
    assert not any(sizes(larger))
    assert {finding.level for finding in check(larger, stage="proposal").findings} == {
        Level.UNKNOWN
    }


@pytest.mark.parametrize("storage", ["iSCSI", "S2D"])
def test_assumed_sizes_of_owned_hardware_do_not_follow_the_workload(storage):
    plan = quick_start({"storage": storage, "owned": "servers, storage"})

    assert sizes(answer(plan, vms=MANY_VMS)) == sizes(plan)


@pytest.mark.parametrize(
    "answers", [{"nodes": 3}, {"switches": 2}, {"storage": "fibre_channel"}, {"owns_servers": True}]
)
def test_hardware_added_to_a_description_is_the_clients(answers):
    assert all(device.owned for device in devices(answer(running_cluster(), **answers)))


def test_assumed_volumes_follow_the_described_vms_and_array():
    plan = answer(quick_start({}), scenario=RUNNING)
    plan = answer(plan, vms=(vm_row(name="APP", count=6, vcpus=2, memory_gib=8, disk_gib=100),))
    plan = answer(plan, usable_gib=2048)

    assert plan.vms[0].disks[0].volume
    assert plan.vms[0].nics[0].virtual_switch
    assert sum(volume.size_gib for volume in plan.storage.volumes) <= 2048
    assert Level.BLOCKER not in {finding.level for finding in check(plan).findings}


@pytest.mark.parametrize("owned", ["", "servers", "servers, storage, switches"])
def test_switching_the_scenario_back_loses_nothing(owned):
    plan = running_cluster(scenario="new_cluster", owned=owned)

    assert answer(answer(plan, scenario=RUNNING), scenario="new_cluster") == plan


def test_new_cluster_is_sized_for_the_vms_that_were_entered_as_running():
    plan = quick_start({})
    described = answer(answer(plan, scenario=RUNNING), vms=MANY_VMS)

    assert sizes(answer(described, scenario="new_cluster")) == sizes(answer(plan, vms=MANY_VMS))


def test_change_cannot_become_a_new_cluster():
    with pytest.raises(AnswersError, match="create a new plan"):
        answer(start_change(running_cluster()), scenario="new_cluster")
