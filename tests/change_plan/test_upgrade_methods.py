"""Upgrading the nodes in place, or reinstalling them."""

from dataclasses import replace

import pytest

from planner.engine.change_plan import change_plan
from planner.engine.change_plan.operations.upgrade_methods import (
    in_place_obstacle,
    preferred_method,
)
from planner.engine.change_plan.schedule.waits import wait_statements
from planner.engine.change_plan.upgrade_summary import method_statement
from planner.engine.core.paths import change_part, with_value
from planner.engine.schema import Observation
from tests.change_plan.invariants import assert_sound
from tests.change_plan.running_clusters import upgrade, with_set_teams
from tests.change_plan.second_opinion import objections
from tests.documents.change_steps.changes import sound
from tests.documents.change_steps.reading import actions, first_task, steps_of, text_of


def reinstalled(plan):
    upgrades = [task for task in change_plan(plan).tasks if task.kind == "upgrade_windows"]
    assert upgrades
    return [(task.subject, task.work.new) for task in upgrades if not task.work.is_in_place]


def test_in_place_upgrade_takes_every_round_without_erasing_a_node():
    today = sound(windows_server="2016")
    plan = upgrade(today, "2025")
    change = change_plan(plan)

    assert reinstalled(plan) == []
    assert [task.kind for task in change.tasks].count("raise_functional_level") == 3
    assert (change.downtime, objections(change)) == ("none", [])
    assert change.minutes < change_plan(upgrade(today, "2025", "reinstall")).minutes
    assert first_task(plan, "upgrade_windows").before.live_migration.authentication == "kerberos"
    assert "Remove-ClusterNode" not in text_of(steps_of(plan, "upgrade_windows"))
    assert wait_statements(change) == (
        "A trial of a few days comes before each of tasks 4, 7 and 10.",
    )
    assert_sound(plan)


def test_plan_without_a_method_reinstalls():
    plan = upgrade(sound(), "2025", None)

    assert reinstalled(plan) == [("HD-HV1", "2025"), ("HD-HV2", "2025")]
    assert preferred_method(plan) == "in_place"


def test_upgrade_without_a_baseline_reinstalls_like_its_build_kit():
    plan = with_value(sound(), "cluster/upgrade_from", "2019")

    assert len(reinstalled(with_value(plan, "work/upgrade_method", "in_place"))) == 2


def test_only_the_round_from_2012_r2_reinstalls():
    today = sound(windows_server="2012 R2", teaming="LBFO")
    plan = with_set_teams(upgrade(today, "2019"))

    assert reinstalled(plan) == [("HD-HV1", "2016"), ("HD-HV2", "2016")]
    assert "In tasks 2 and 3" in method_statement(change_plan(plan))
    assert preferred_method(plan) == "in_place"
    assert preferred_method(upgrade(today, "2016")) == "reinstall"


@pytest.mark.parametrize(
    ("field", "old", "new", "is_excluded"),
    [
        ("edition", "datacenter", "standard", True),
        ("edition", "standard", "datacenter", False),
        ("edition", "hyper_v_server", "datacenter", True),
        ("installation", "desktop_experience", "server_core", True),
    ],
)
def test_installations_that_setup_cannot_convert_are_reinstalled(field, old, new, is_excluded):
    today = with_value(sound(windows_server="2019"), field, old)
    plan = with_value(upgrade(today, "2022"), field, new)

    assert bool(reinstalled(plan)) == bool(in_place_obstacle(plan)) == is_excluded


def test_only_the_node_with_an_evaluation_edition_is_reinstalled():
    fault = Observation(kind="evaluation_edition", subject="nodes/HD-HV2", on="2026-11-02")

    assert reinstalled(upgrade(replace(sound(), observed=(fault,)), "2025")) == [("HD-HV2", "2025")]


def test_unclustered_vms_stop_but_stay_on_their_node():
    plan = upgrade(change_part(sound(), "vms/VM-B", highly_available=False), "2025")

    assert first_task(plan, "upgrade_windows").downtime == "some"
    keys = actions(steps_of(plan, "upgrade_windows"))
    assert keys.index("stop-vms") < keys.index("run-setup") < keys.index("start-vms")
    assert "move-local-vms" not in keys


def test_storage_is_tested_once_while_the_upgrade_can_still_be_undone():
    plan = upgrade(sound(windows_server="2016"), "2019")

    assert "-Include Storage" in text_of(steps_of(plan, "raise_functional_level"))
    assert "-Include Storage" not in text_of(steps_of(plan, "validate"))
