"""Maintenance windows, and changes and migrations to date."""

from dataclasses import replace
from datetime import date
from functools import cache

import clusterwright
from planner.engine.change_plan import ProjectDates, change_plan
from planner.engine.designer.changes.change_request import ChangeRequest, apply_request
from planner.engine.schema import FixedWave, MaintenanceWindow
from tests.change_plan.own_work import with_work
from tests.change_plan.replacements import ANSWERS
from tests.change_plan.running_clusters import more_memory, sound
from tests.support.running import running_cluster

MARCH = ProjectDates(date(2027, 3, 1), delivery=date(2027, 3, 12))
SATURDAYS = MaintenanceWindow(days=("saturday",), starts="08:00", hours=8)
WAVES = tuple(
    FixedWave(name=name, vms=(f"App-{number}",))
    for number, name in enumerate(("pilot", "wave-2", "wave-3"), 1)
)
SUNDAYS = MaintenanceWindow(days=("sunday",), starts="06:00", hours=4, first_day="2027-03-01")


def new_array(*other_parts, rate=None, **answers):
    today = running_cluster(**ANSWERS | {"vms": "App: 16 x 2/4/500", "nics": "4 x 1"} | answers)
    plan = apply_request(today, ChangeRequest(frozenset({"array", *other_parts})))
    return replace(plan, work=replace(plan.work, copy_gb_per_hour=rate))


def batches_of(plan):
    return [task for task in change_plan(plan).tasks if task.kind == "move_storage"]


@cache
def designed(scenario):
    return clusterwright.quick_start({"scenario": scenario, "nodes": 2, "vms": "App: 3 x 2/8/100"})


def migration(scenario="vmware_migration", choices=None, **work):
    return with_work(replace(designed(scenario), migration=choices), **{"waves": WAVES} | work)


@cache
def memory_upgrade():
    return more_memory(sound())
