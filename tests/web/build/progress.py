"""Records build progress, and changes the plan afterward."""

from dataclasses import replace
from functools import cache

from planner.engine.change_plan import change_plan
from planner.engine.core.editing.rename_detection import apply_renames
from planner.engine.core.paths import change_part
from planner.engine.core.running.corrections import apply_corrections
from planner.engine.documents.build_progress import step_progress
from planner.services.build.build_records import mark_tasks_complete
from planner.services.plans.merging import ConflictChoices
from planner.services.plans.today import update_option
from tests.change_plan.running_clusters import more_memory, sound
from tests.support.progress import open_progress
from tests.support.projects import reloaded, save


@cache
def three_upgrades():
    """Return a change whose tasks 2 to 4 add memory to HD-HV1, HD-HV2 and HD-HV3."""
    return more_memory(sound(3, storage="Fibre Channel"))


def renamed(old, new):
    return lambda plan: apply_renames(plan, ("nodes",), "nodes", {old: new})


def reversed_nodes(plan):
    return replace(plan, nodes=plan.nodes[::-1])


def without_first_node(plan):
    return replace(plan, nodes=plan.nodes[1:])


def correct_today(option, by, edit, side="mine"):
    """Edit Today and update the option. In a conflict, Today's value wins by default."""
    today = reloaded(save(reloaded(option).project.first_plan, by, edit))
    option = reloaded(option)
    choices = ConflictChoices(
        seen=today.version,
        sides={
            conflict.key: side
            for conflict in apply_corrections(option.document, today.document).conflicts
        },
    )
    update_option(row=option, version=option.version, today=today, by=by, choices=choices)


def finished(web, row):
    """Return the tasks that have progress, all of which must be complete."""
    started = open_progress(web, row).started_tasks
    assert all(started.values())
    return [task for task in change_plan(reloaded(row).document).tasks if task.number in started]


def regroup_waves(option, by):
    """Give Today more VMs, and return a task whose VMs have changed, as it was before."""
    before = change_plan(option.document)
    vms = max(option.document.vms, key=lambda vm: vm.count or 1)
    correct_today(
        option, by, lambda plan: change_part(plan, f"vms/{vms.name}", count=vms.count + 3)
    )
    after = change_plan(reloaded(option).document)
    waves = (task for task in before.tasks if task.kind == "move_vms")
    return next(task for task in waves if after.find(task.key).work.vms != task.work.vms)


def complete_waves(row, by, *names):
    """Record the steps of these waves without opening a page."""
    row = reloaded(row)
    keys = tuple(f"move_vms.{name}" for name in names)
    tasks = (task for group in step_progress(row.document, []) for task in group.tasks)
    in_waves = (task for task in tasks if task.key.endswith(keys) or task.step.task_key in keys)
    done = [(task, place) for task in in_waves for place in task.places]
    assert done
    mark_tasks_complete(row=row, done=done, by=by)
