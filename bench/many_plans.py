"""Benchmark of how 10,000 plans in other teams affect listing, searching and saving.

    python -m bench.many_plans

The measured team has 10 plans. Times are the median CPU time of 15 requests, with an in-memory
SQLite database.
"""

from __future__ import annotations

import time
import uuid
from collections.abc import Callable
from copy import copy
from dataclasses import replace
from statistics import median
from typing import Any

from django.db.models import QuerySet

from bench.memory import in_memory
from tests.support.large_plans import plan_of

TEAMS, PLANS = 200, 10_000
ROUNDS = 15


def copy_row(row: Any, **changes: Any) -> Any:
    """Return an unsaved copy of a model instance, with ``changes`` applied."""
    new = copy(row)
    new.pk = None
    new._state = copy(row._state)
    new._state.adding = True
    for name, value in changes.items():
        setattr(new, name, value)
    return new


def fill(template: Any) -> None:
    """Create 200 teams, and distribute many copies of the plan ``template`` among them.

    The plan's revision, nodes and search terms are copied too.
    """
    from planner.models import Node, Plan as PlanRow, Project, Revision, SearchTerm, Team

    teams = Team.objects.bulk_create([Team(name=f"Team {index}") for index in range(TEAMS)])
    projects = Project.objects.bulk_create([Project() for _ in range(PLANS)])
    plans = PlanRow.objects.bulk_create(
        [
            copy_row(
                template,
                team=teams[index % TEAMS],
                project=projects[index],
                code=uuid.uuid4(),
                title=f"Cluster {index}",
            )
            for index in range(PLANS)
        ]
    )
    for project, plan in zip(projects, plans, strict=True):
        project.first_plan = plan
    Project.objects.bulk_update(projects, ["first_plan"], batch_size=500)
    for model in (Revision, Node, SearchTerm):
        rows = list(model.objects.filter(plan=template))
        QuerySet(model).bulk_create(  # The manager of the hardware rows refuses this.
            [copy_row(row, plan=plan) for plan in plans for row in rows], batch_size=5000
        )


def measure_median_ms(work: Callable[[], object]) -> float:
    """Return the median CPU time of ``work`` in milliseconds."""
    took = []
    for _ in range(ROUNDS):
        start = time.process_time()
        work()
        took.append((time.process_time() - start) * 1000)
    return median(took)


def main() -> None:
    """Print the list, search and save times before and after adding the other teams' plans."""
    team, user = in_memory()
    from django.conf import settings
    from django.test import Client, override_settings

    from planner.models import Membership
    from planner.services.plans.saving import create_plan, save_plan

    plain = {"BACKEND": "django.contrib.staticfiles.storage.StaticFilesStorage"}
    override_settings(STORAGES={**settings.STORAGES, "staticfiles": plain}).enable()
    Membership.objects.create(team=team, user=user, role="owner")
    plan = plan_of(2, 12)
    rows = [create_plan(team=team, plan=plan, by=user) for _ in range(10)]
    web = Client(headers={"Host": "localhost"})
    web.force_login(user)
    row, count = rows[0], 0

    def save() -> None:
        nonlocal row, count
        count += 1
        changed = replace(
            plan,
            title=f"Title {count}",
            nodes=(replace(plan.nodes[0], serial=f"S{count}"), *plan.nodes[1:]),
        )
        row = save_plan(row=row, plan=changed, version=row.version, by=user)

    tasks = {
        "list": lambda: web.get("/plans/").content,
        "search": lambda: web.get("/search/", {"q": plan.nodes[0].name}).content,
        "save": save,
    }
    few = {name: measure_median_ms(task) for name, task in tasks.items()}
    fill(rows[1])
    for name, task in tasks.items():
        many = measure_median_ms(task)
        print(f"{name:7} {few[name]:6.1f} ms, {many:6.1f} ms: {many / few[name]:.2f} times")


if __name__ == "__main__":
    main()
