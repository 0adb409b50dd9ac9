"""Stored migrations with progress, and their dates."""

import datetime
from dataclasses import replace
from functools import cache

import time_machine
from django.utils import timezone

from clusterwright import quick_start
from planner.engine.change_plan import dated_tasks
from planner.engine.schema import MigrationChoices
from planner.models import StepRecord
from planner.services.projects.project_dates import project_dates
from tests.support.projects import reloaded
from tests.support.stored import now


@cache
def migration():
    plan = quick_start({"scenario": "vmware_migration", "nodes": 2, "vms": "9 x 2/4/100"})
    return replace(plan, migration=MigrationChoices(max_vms_per_wave=4))


def tick(row, *keys):
    times = dict.fromkeys(("added_at", "started_at", "ended_at"), timezone.now())
    for key in keys:
        StepRecord.objects.create(plan=row, plan_version=1, key=key, result="done", **times)


def on(day):
    return time_machine.travel(datetime.datetime.fromisoformat(f"{day}T12:00Z"))


def tasks_of(row):
    return dated_tasks(now(row), project_dates(reloaded(row)))


def wave_days(row):
    return [str(wave.starts_on) for wave in tasks_of(row).waves]
