"""A replacement has a step for the VMs that it adds, which reopens no finished work."""

from dataclasses import replace
from functools import cache

import pytest

from planner.engine.designer.stages.vms import vm_row
from planner.engine.documents.build_progress import build_state, step_progress
from planner.engine.documents.build_steps.added_steps import EDITION
from planner.engine.documents.content.document_info import Attempt
from tests.change_plan.replicas import replaced, today
from tests.documents.proposal.texts import text_of
from tests.support.purchases import answered
from tests.support.requests import plan_text

STEP = "create-new-vms"
TIME = "2026-11-20T10:00"


@cache
def with_added_row():
    plan = replaced(today())
    row = vm_row(name="Portal", count=2, vcpus=2, memory_gib=8, disk_gib=80)
    return answered(plan, vms=(*plan.vms, row))


def tasks_of(plan, attempts=()):
    return [task for group in step_progress(plan, attempts) for task in group.tasks]


def steps_for_new_vms(plan):
    return [task.step for task in tasks_of(plan) if task.step.action == STEP]


def test_step_creates_only_the_added_vms():
    (step,) = steps_for_new_vms(with_added_row())

    assert "Portal" in text_of(step)
    assert "Ledger" not in text_of(step)
    assert steps_for_new_vms(replaced(today())) == []


def test_larger_row_gets_no_commands_that_would_create_its_running_vms():
    plan = replaced(today())
    plan = answered(plan, vms=(replace(plan.vms[0], count=7), *plan.vms[1:]))

    (step,) = steps_for_new_vms(plan)

    assert "3 additional VMs" in text_of(step)
    assert not step.commands


@pytest.mark.parametrize(("edition", "open_steps"), [(1, 0), (EDITION, 1)])
def test_step_is_open_unless_its_task_was_finished_before_it_existed(edition, open_steps):
    plan = with_added_row()
    attempts = [
        Attempt(task.number, "", "", node, TIME, TIME, "done", "", "", task.key, edition=edition)
        for task in tasks_of(plan)
        for node in task.places
        if task.step.action != STEP
    ]

    assert build_state(step_progress(plan, attempts)).open == open_steps


def test_sheet_counts_only_the_running_vms_as_migrated():
    assert "migrate 6 VMs" in plan_text(with_added_row())
