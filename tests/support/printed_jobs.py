"""One job of each kind with a named array, and readers for their steps and sheets."""

from functools import cache

from planner.engine.change_plan import change_plan
from planner.engine.designer.changes.change_request import ChangeRequest, apply_request
from planner.engine.designer.quick_start import quick_start
from planner.engine.documents.build_steps import steps
from planner.engine.documents.change_steps import task_steps
from planner.engine.documents.content.steps import plain_lines
from planner.engine.documents.prerequisites import prerequisites
from tests.support.running import running_cluster

VMS = "Web: 7 x 2/8/120; DB: 2 x 4/24/300"
HOSTS = [{"name": "OLD1 to OLD2", "windows_server": "2019", "in_domain": True}]
ISCSI, FC = "iSCSI, Fabrikam Store 200, 20 TB", "FC, Fabrikam Store 400, 20 TB"


@cache
def new_cluster(storage=ISCSI, **answers):
    return quick_start({"nodes": 2, "vms": VMS, "storage": storage} | answers)


def migration(scenario="hyper_v_migration", storage=ISCSI, **answers):
    return quick_start({"scenario": scenario, "vms": VMS, "storage": storage} | answers)


@cache
def changed(*replaced, storage=ISCSI, version="2016", **wishes):
    unanswered = {"networks": None} | ({"ports": None} if storage == FC else {})
    today = running_cluster(storage=storage, windows_server=version, **unanswered)
    return apply_request(today, ChangeRequest(frozenset(replaced), **wishes))


def replacement(storage=ISCSI):
    return changed("servers", "array", storage=storage, windows_server="2025")


def all_steps(plan):
    found = [step for stage in steps(plan) for step in stage.steps]
    if plan.is_change:
        found += [step for task in change_plan(plan).tasks for step in task_steps(plan, task)]
    return found


def steps_that(plan, action):
    found = [step for step in all_steps(plan) if step.action == action]
    assert found, f"The plan has no step {action}."
    return found


def step_text(step):
    return " ".join((*plain_lines(step.body), step.result))


def sheet_items(plan, team, *, during_build=None):
    """Return a team's items as sentences, optionally only those due before or during the build."""
    items = prerequisites(plan)[team]
    wanted = (item for item in items if during_build in (None, item.during_build))
    return [" ".join((f"{item.what}.", *item.values)) for item in wanted]
