"""Every recommended change has a procedure, and so a known downtime."""

from dataclasses import replace

import pytest

from planner.engine.analysis.capacity.volume_space import volume_spaces
from planner.engine.change_plan import change_plan
from planner.engine.core.paths import map_parts, with_value
from planner.engine.core.running.baseline import start_change, with_baseline
from planner.engine.documents.change_steps import task_steps
from planner.engine.recommendation import recommend
from planner.engine.schema import Site
from tests.change_plan.invariants import assert_sound
from tests.change_plan.second_opinion import objections
from tests.change_plan.storage_changes import two_way_mirror
from tests.documents.change_steps.changes import pool, sound
from tests.documents.change_steps.reading import actions, first_task, steps_of, text_of
from tests.support.clusters import any_cluster
from tests.support.generated import count_cases

pytestmark = pytest.mark.slow

PROCESSORS = {  # by vendor and cores
    "intel": {
        8: "Xeon Silver 4309Y",
        12: "Xeon Silver 4310",
        16: "Xeon Gold 6326",
        24: "Xeon Gold 6342",
    },
    "amd": {8: "EPYC 72F3", 12: "EPYC 7272", 16: "EPYC 7313", 24: "EPYC 7413"},
}


def fully_described(seed):
    """Return a generated cluster with its processor models, which the answers leave open."""

    def with_model(_, processor):
        model = PROCESSORS.get(processor.vendor, {}).get(processor.cores_per_socket)
        return replace(processor, model=model)

    return map_parts(
        any_cluster(seed, scenario="existing_cluster"), "nodes/*/processor", with_model
    )


def recommended(today):
    return start_change(recommend(today).plan)


def other_domain(version="2022"):
    return with_baseline(
        sound(windows_server=version, domain="new.example.com"),
        sound(windows_server=version, domain="old.example.com"),
    )


def doubled(today, pattern):
    return map_parts(start_change(today), pattern, lambda _, size: 2 * size)


def unstacked():
    return with_value(start_change(sound(switches="2, stacked")), "switches/*/stacked_with", None)


def in_two_rooms(**answers):
    return recommended(sound(**{"rooms": 2, "witness": "cloud"} | answers))


def with_third_site():
    plan = start_change(sound(rooms=2, witness="cloud"))
    return replace(plan, sites=(*plan.sites, Site(name="Annex", witness_only=True)))


ROUTINES = {
    "expand_array": (lambda: doubled(sound(), "storage/arrays/*/usable_gib"), "none"),
    "replace_drives": (lambda: doubled(pool(), "nodes/*/drives/*/size_gib"), "none"),
    "mirror_array": (lambda: in_two_rooms(arrays=1), "none"),
    "add_route": (lambda: in_two_rooms(routes=1), "none"),
    "add_witness_site": (with_third_site, "none"),
    "adjust_settings": (
        lambda: with_baseline(sound(), with_value(sound(), "networks/*/dns_registration", True)),
        "none",
    ),
    "split_stack": (unstacked, "all"),
    "move_domain": (other_domain, "all"),
}


def test_nearly_all_recommended_changes_have_a_known_downtime():
    """To measure the share on 200 clusters, set ``TEST_EXHAUSTIVE=1`` and pass ``-s``."""
    count, unknown = count_cases(200), []
    for seed in range(count):
        change = change_plan(recommended(fully_described(seed)))
        assert objections(change) == [], seed
        if change.is_blocked or any(task.downtime == "unknown" for task in change.tasks):
            unknown.append(seed)

    print(f"The downtime is unknown for {len(unknown)} of {count} seeds: {unknown}")  # noqa: T201
    assert len(unknown) <= 0.05 * count


@pytest.mark.parametrize("kind", ROUTINES)
def test_routine_has_a_downtime_and_keeps_the_key_of_the_manual_step(kind):
    make_plan, downtime = ROUTINES[kind]
    plan = make_plan()
    change, task = change_plan(plan), first_task(plan, kind)

    assert task.downtime == downtime
    assert "manual" not in [task.kind for task in change.tasks]
    assert f"change-manually:manual {task.subject}" in [step.key for step in task_steps(plan, task)]
    assert objections(change) == []
    assert_sound(plan)


@pytest.mark.parametrize("make_plan", [unstacked, other_domain])
def test_second_opinion_objects_to_an_outage_that_is_called_harmless(make_plan):
    change = change_plan(make_plan())
    tasks = tuple(replace(task, downtime="none", stopped_vms=()) for task in change.tasks)

    assert objections(replace(change, tasks=tasks))


def test_full_array_grows_before_its_volumes_on_a_stated_assumption():
    change = change_plan(recommended(sound(storage="iSCSI, 6 TB", vms="12 x 2/8/410")))
    kinds = [task.kind for task in change.tasks]

    assert kinds.index("expand_array") < kinds.index("extend_volumes")
    assert change.downtime == "none"
    assert "expand_array:SAN01" in [check.key for check in change.confirmations]


def test_smaller_array_has_no_procedure():
    plan = with_baseline(sound(), doubled(sound(), "storage/arrays/*/usable_gib"))

    assert first_task(plan, "manual").downtime == "unknown"


def test_second_controller_is_planned_as_an_outage():
    plan = recommended(sound(storage="SAS, 12 TB, 1 controller", storage_cabling=None))

    assert first_task(plan, "cable_array").downtime == "all"


@pytest.mark.parametrize("vms", ["16 x 2/8/520", "4 x 2/8/120"])
def test_new_resiliency_moves_each_vm_once_to_a_volume_that_is_large_enough(vms):
    plan = recommended(two_way_mirror(vms))
    change = change_plan(plan)
    moves = [task.work for task in change.tasks if task.kind == "move_storage"]
    moved = [move.vm for work in moves for move in work.moves]

    assert len(moved) == len(set(moved)) == sum(vm.count for vm in plan.vms)
    assert all(space.spare_gib >= 0 for space in volume_spaces(plan))
    assert (change.downtime, objections(change)) == ("none", [])
    assert_sound(plan)


@pytest.mark.parametrize(("version", "is_recreated"), [("2016", True), ("2019", False)])
def test_move_to_another_domain_is_one_outage(version, is_recreated):
    plan = other_domain(version)
    steps = steps_of(plan, "move_domain")

    assert [task.kind for task in change_plan(plan).tasks] == ["prepare", "move_domain", "validate"]
    assert actions(steps).index("prepare-domain-move") < actions(steps).index("stop-vms")
    assert ("Remove-Cluster " in text_of(steps)) == is_recreated
    assert ("New-ClusterNameAccount" in text_of(steps)) != is_recreated
