"""Fills the blanks of a change plan as if everything that the plan assumes were true."""

from dataclasses import replace
from unittest.mock import patch

from planner.engine.change_plan import change_plan
from planner.engine.core.caching import copy_cached
from planner.engine.documents.build_steps.guesses import Guess
from planner.engine.documents.build_steps.psd1 import write
from planner.engine.documents.change_steps import task_steps, way_back_steps


def blank_values(plan, task):
    """Map each blank that stands for a guess, with its brackets, to a PowerShell literal."""
    values = {"<VMs to stop>": write(task.stopped_vms)}

    def record(marked, attribute, label):
        vars(marked)[attribute] = label
        values[f"<{label}>"] = write(marked.split(", ") if label.startswith("VMs ") else marked)

    unmarked = replace(plan)  # The plan itself caches the values that it has marked.
    copy_cached(change_plan, plan, unmarked)
    with patch.object(Guess, "__setattr__", record):
        task_steps(unmarked, task)
        way_back_steps(unmarked, task)
    return values


def all_blank_values(plan):
    """Return the values for the printed plan, in which a blank has one answer for all tasks."""
    values = {}
    for task in change_plan(plan).tasks:
        values |= blank_values(plan, task)
        values[f"<VMs to stop in task {task.number}>"] = values.pop("<VMs to stop>")
    return values
