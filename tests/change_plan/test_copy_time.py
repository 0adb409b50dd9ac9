"""Tests that a move to another array and a move to another cluster share one estimate."""

from dataclasses import replace

import pytest

from planner.change_plan import change_plan
from planner.change_plan.durations import unattended_minutes
from planner.designer.change_request import ChangeRequest, apply_request
from tests.change_plan.replacements import ANSWERS
from tests.support.running import running_cluster

MOSTLY_EMPTY = {"Data1": "5 TiB, 4 TiB free", "Data2": "5 TiB, 4 TiB free"}


def new_array(*other_parts, rate=None, **answers):
    today = running_cluster(**ANSWERS | {"vms": "App: 16 x 2/4/500", "nics": "4 x 1"} | answers)
    plan = apply_request(today, ChangeRequest(frozenset({"array", *other_parts})))
    return replace(plan, work=replace(plan.work, copy_gb_per_hour=rate))


def copy_hours(plan):
    return sum(unattended_minutes(task.work, task.after) for task in change_plan(plan).tasks) / 60


@pytest.mark.parametrize(
    ("answers", "hours"),
    [
        ({}, 26.0),
        ({"nics": "4 x 25"}, 11.2),
        ({"volumes": MOSTLY_EMPTY}, 6.7),
        ({"rate": 2000}, 4.3),
    ],
    ids=["gigabit", "fast links", "used space", "measured rate"],
)
def test_same_data_takes_as_long_with_and_without_new_servers(answers, hours):
    assert copy_hours(new_array(**answers)) == pytest.approx(hours, abs=0.05)
    assert copy_hours(new_array("servers", **answers)) == pytest.approx(hours, abs=0.05)


def test_storage_move_is_never_faster_than_its_link():
    tasks = change_plan(new_array()).tasks

    minutes = sum(task.minutes for task in tasks if task.kind == "move_storage")

    assert minutes * 60 > 16 * 500 * 2**30 * 8 / 10**9
