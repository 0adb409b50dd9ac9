"""A small cluster that a new one replaces, for the tests of its waves."""

from dataclasses import replace
from functools import cache

from planner.engine.change_plan import change_plan
from planner.engine.core.paths import with_value
from planner.engine.designer.changes.change_request import ChangeRequest, apply_request
from planner.engine.schema import MaintenanceWindow
from tests.support.running import running_cluster

ANSWERS = dict.fromkeys(("cards", "ports", "networks", "teaming")) | {
    "windows_server": "2016",
    "switches": 2,
    "vms": "Shop: 12 x 2/4/200; Desk: 4 x 4/16/100; Ledger: 1 x 4/16/500",
}


def replacement(*parts, **answers):
    request = ChangeRequest(frozenset({"servers", *parts}))
    return apply_request(running_cluster(**ANSWERS | answers), request)


def with_window(plan, hours):
    window = MaintenanceWindow(days=("sunday",), starts="08:00", hours=hours)
    return replace(plan, work=replace(plan.work, window=window))


@cache
def offline_move(**answers):
    """Return a move from Intel to AMD, whose waves must fit a window of four hours."""
    plan = with_value(replacement("array", **answers), "nodes/*/processor/vendor", "amd")
    return with_window(plan, 4)


def older_offline_move():
    """Return that move as it was stored up to version 1.5.0."""
    return with_value(offline_move(), "work/even_waves", None)


@cache
def handover(volume_count=2, **answers):
    volumes = {f"Data{number}": "4 TiB" for number in range(1, volume_count + 1)}
    return replacement(volumes=volumes, array_free="200 GiB", **answers)


def waves_of(plan):
    return {wave.name: wave.vms for wave in change_plan(plan).vm_moves}
