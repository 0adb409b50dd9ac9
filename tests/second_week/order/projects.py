"""The kinds of project whose order is followed. Their new hardware has no models yet."""

from dataclasses import replace
from functools import cache
from typing import NamedTuple

from clusterwright import quick_start
from planner.engine.core.paths import with_value
from planner.engine.designer.changes.planned_changes import replace_array
from planner.models import Plan as PlanRow
from planner.services.offers.options import save_as_option
from planner.services.plans.saving import create_plan
from planner.services.plans.today import create_project
from tests.change_plan.own_work import with_work
from tests.change_plan.schedule.dated_work import SATURDAYS
from tests.second_week import projects

SERVER_MODELS = ("nodes/*/model", "nodes/*/processor/model", "nodes/*/nics/*/model")
ARRAY_MODEL = "storage/arrays/*/model"
ALL_MODELS = (*SERVER_MODELS, ARRAY_MODEL, "nodes/*/hbas/*/model", "switches/*/model")


class Project(NamedTuple):
    """``options`` has the plans of each option, one for each cluster."""

    options: dict[str, list[PlanRow]]
    blank_models: tuple[str, ...]


def replacement(team, by):
    option = create_project(team=team, plan=projects.replacement(), by=by)
    return Project({"A": [option]}, (*SERVER_MODELS, ARRAY_MODEL))


def array_replacement(team, by):
    option = create_project(team=team, plan=replace_array(projects.small_cluster()), by=by)
    return Project({"A": [option]}, (ARRAY_MODEL,))


def new_cluster(team, by):
    row = create_plan(team=team, plan=_design("new_cluster"), by=by)
    return Project({"A": [row]}, ALL_MODELS)


def two_options(team, by):
    """Return a migration whose options differ in their servers, and share all other lines."""
    plan = with_work(_design("hyper_v_migration"), window=replace(SATURDAYS, first_day=None))
    first = create_plan(team=team, plan=plan, by=by)
    larger = with_value(plan, "nodes/*/memory_gib", 256)
    second = save_as_option(row=first, plan=larger, version=1, by=by, summary="")
    return Project({"A": [first], "B": [second]}, ALL_MODELS)


def two_clusters(team, by):
    """Return a migration to two equal clusters, whose lines divide once one has a model."""
    plan = _design("hyper_v_migration")
    first, second = (create_plan(team=team, plan=plan, by=by) for _ in range(2))
    PlanRow.objects.filter(pk=first.pk).update(cluster="Production")
    first.project.add_plan(second, cluster="DMZ")
    return Project({"A": [first, second]}, ALL_MODELS)


@cache
def _design(scenario):
    vms = "3 x 2/8/400; 3 x 2/4/600"
    return quick_start({"scenario": scenario, "nodes": 2, "vms": vms, "storage": "FC, 12 TB"})


KINDS = (array_replacement, two_options, new_cluster, replacement, two_clusters)
