"""Small running clusters, changes to them, and readers of the resulting tasks."""

from dataclasses import replace
from functools import cache

from planner.engine.change_plan import change_plan
from planner.engine.core.paths import with_value
from planner.engine.core.running.baseline import start_change
from planner.engine.designer.answering import answers_of, change_answers
from planner.engine.designer.changes.planned_changes import replace_servers
from tests.change_plan.invariants import assert_sound
from tests.support.edits import edited
from tests.support.faults import cluster_with
from tests.support.running import running_cluster

FREE_LAYOUT = {"cards": None, "ports": None, "networks": None, "storage_cabling": None}


def servers(*memory_gb):
    return [f"Fabrikam R2, Intel, 2 x 16 cores, {size} GB" for size in memory_gb]


@cache
def sound(nodes=2, **answers):
    """Return an unchanged option of a cluster in which any node can be drained."""
    defaults = FREE_LAYOUT | {"servers": servers(*[384] * nodes), "switches": None}
    return start_change(running_cluster(**defaults | answers))


def pool(nodes):
    return sound(
        nodes, storage="S2D", witness="cloud", storage_cabling="switches", certification=None
    )


def today_with(plan, pattern, value):
    return start_change(with_value(plan.baseline, pattern, value))


def work_of(plan):
    """Return the tasks between the preparation and the validation, after checking all of them."""
    assert change_plan(plan).blocking_reasons == ()
    assert_sound(plan)
    return change_plan(plan).without_full_validation.tasks[1:-1]


def titles(plan):
    return [task.title for task in work_of(plan)]


def kinds(plan):
    return [task.kind for task in work_of(plan)]


def more_memory(plan):
    return with_value(plan, "nodes/*/memory_gib", 512)


def with_set_teams(plan):
    return with_value(with_value(plan, "teams/*/kind", "set"), "teams/*/mode", "switch_independent")


def with_unlike_node(**processor):
    today = with_value(sound().baseline, "nodes/*/processor/model", None)
    if "model" in processor:
        today = with_value(today, "nodes/*/processor/model", "Xeon Gold 6430")
    return more_memory(start_change(edited(today, "nodes/HD-HV2/processor", **processor)))


def with_moved_array_cable(plan):
    return edited(plan, "storage/arrays/SAN01/ports/A0", switch="LAN-B", switch_port="40")


def answered(plan, **answers):
    return change_answers(plan, answers_of(plan).given(**answers))


def new_cluster():
    return with_value(replace_servers(sound()), "nodes/*/processor/vendor", "amd")


def more_memory_despite(*faults):
    return with_value(start_change(cluster_with(*faults)), "nodes/*/memory_gib", 1024)


def upgrade(today, version, method="in_place"):
    plan = replace(start_change(today), windows_server=version)
    if version == "2025":
        plan = with_value(plan, "live_migration/authentication", "kerberos")
    return with_value(plan, "work/upgrade_method", method)
