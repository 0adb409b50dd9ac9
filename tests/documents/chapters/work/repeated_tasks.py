"""Changes that repeat a procedure for several nodes or waves."""

from dataclasses import replace
from functools import cache

from planner.engine.core.paths import with_value
from planner.engine.core.running.baseline import start_change
from planner.engine.designer.changes.planned_changes import (
    replace_array,
    replace_servers,
    upgrade_windows,
)
from planner.engine.documents.content.steps import StepBlock
from planner.engine.documents.printing import build_plan_document
from planner.engine.schema.work import MaintenanceWindow
from tests.documents.change_steps.changes import SERVER, change, sound
from tests.documents.conftest import INFO


@cache
def cluster(nodes=3, **answers):
    return sound(servers=[SERVER] * nodes, vms="4 x 2/8/120", node_names=None, **answers)


@cache
def more_memory():
    return with_value(start_change(sound()), "nodes/*/memory_gib", 512)


def in_place(plan):
    return with_value(plan, "work/upgrade_method", "in_place")


def two_rounds():
    return in_place(replace(start_change(cluster(windows_server="2016")), windows_server="2022"))


def waves():
    plan = replace_array(replace_servers(sound(vms="12 x 2/8/400")))
    window = MaintenanceWindow(days=("saturday",), starts="20:00", hours=6, first_day="2027-01-09")
    return with_value(with_value(plan, "nodes/*/processor/vendor", "amd"), "work/window", window)


REPEATING = {
    "three_nodes": lambda: upgrade_windows(cluster()),
    "known_values": lambda: upgrade_windows(replace(cluster(), assumed=())),
    "in_place": lambda: in_place(upgrade_windows(cluster())),
    "two_rounds": two_rounds,
    "waves": waves,
    "three_servers": lambda: replace_servers(cluster()),
}


@cache
def planned(name):
    return REPEATING[name]() if name in REPEATING else change(name)


def blocks_of(plan, kind=StepBlock, info=INFO):
    sections = build_plan_document(plan, info, "build").sections
    return [block for section in sections for block in section.body if isinstance(block, kind)]
