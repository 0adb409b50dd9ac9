"""Replacements and migrations whose VMs move in waves."""

from dataclasses import replace
from functools import cache

import clusterwright
from planner.engine.change_plan import change_plan
from planner.engine.change_plan.effects.states import edited
from planner.engine.core.paths import with_value
from planner.engine.designer.changes.change_request import ChangeRequest, apply_request
from planner.engine.schema import MaintenanceWindow, OwnWork
from tests.change_plan.migrations import with_work
from tests.change_plan.second_opinion import objections
from tests.support.kept_hosts import three_esxi_hosts
from tests.support.running import running_cluster

LARGE_FIRST = "Archive: 1 x 2/8/700; Mail: 1 x 2/8/600; Web: 45 x 2/4/60"
SATURDAYS = MaintenanceWindow(days=("saturday",), starts="18:00", hours=8, first_day="2040-03-03")
VMS = "Logon: 2 x 2/4/40; App: 24 x 2/4/100; Files: 1 x 2/8/500"
MODEL = "nodes/*/processor/model"


def to_new_servers(vms):
    return clusterwright.quick_start({"scenario": "vmware_migration", "vms": vms})


def replacement(vms):
    today = running_cluster(vms=vms, windows_server="2016")
    return clusterwright.changes(today, replace=["servers", "array"]).plan


def kept(vms):
    return three_esxi_hosts(vms=vms, array_free="12 TB")


def as_stored(plan):
    """Return the plan without the decisions that version 1.5.0 did not make."""
    return replace(plan, work=OwnWork())


@cache
def with_backup_server(disk_gib=100):
    plan = to_new_servers(f"Web: 5 x 2/8/60; Backup1: 1 x 4/16/{disk_gib}")
    return with_work(plan, window=SATURDAYS)


@cache
def new_servers(scenario="hyper_v_migration"):
    return clusterwright.quick_start({"scenario": scenario, "nodes": 2, "vms": "6 x 2/8/100"})


@cache
def old_cluster(version="2016", **answers):
    defaults = dict.fromkeys(("cards", "ports", "networks", "teaming", "witness"))
    today = running_cluster(windows_server=version, vms=VMS, switches=2, **defaults | answers)
    return edited(today, {("vms", "Logon", "roles"): ("domain_controller",)})


def replaced(today, *parts):
    return apply_request(today, ChangeRequest(frozenset({"servers", *parts})))


@cache
def with_new_array(version="2016"):
    return replaced(old_cluster(version), "array")


def in_today(plan, pattern, value):
    return replace(plan, baseline=with_value(plan.baseline, pattern, value))


def in_both(plan, pattern, value):
    return with_value(in_today(plan, pattern, value), pattern, value)


def checked(plan):
    change = change_plan(plan)
    assert change.new_cluster, change.blocking_reasons
    assert objections(change) == []
    return change
