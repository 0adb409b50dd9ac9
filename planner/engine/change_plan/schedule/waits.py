"""The times between tasks in which no work is done: trials, and the rebalancing of a pool."""

from dataclasses import dataclass
from itertools import takewhile

from planner.engine.analysis.placement.live_migration import can_live_migrate
from planner.engine.change_plan.kept_hosts.work import EnableCompatibility, ReuseHost
from planner.engine.change_plan.model import ChangePlan, Task, task_numbers
from planner.engine.change_plan.work import RemoveNode, RetireHosts
from planner.engine.core.grouping import by_key
from planner.engine.core.text.formatting import pluralize


@dataclass(frozen=True, slots=True)
class Trial:
    """A time for which the VMs run as usual before a task that is hard to undo."""

    task_number: int
    business_days: int
    length: str
    days_after_waves: int = 0
    wave_number: int | None = None  # The days count from this task, or else from the latest wave.

    @property
    def description(self) -> str:
        noun = "rollback period" if self.days_after_waves or self.wave_number else "trial"
        return f"{noun} of {self.length}"


@dataclass(frozen=True, slots=True)
class Rebalancing:
    """The time before a task in which the pool spreads its data over new drives."""

    task_number: int
    business_days: int = 3
    days_after_waves: int = 0
    wave_number: int | None = None


def removals_after_trial(change: ChangePlan) -> tuple[Task, ...]:
    """Return the node removals that wait until new servers have run the VMs for a day."""
    tasks = change.calculated_tasks
    kinds = [task.kind for task in tasks]
    if "remove_node" not in kinds or any(_removes_retired_drives(task) for task in change.tasks):
        return ()
    first = kinds.index("remove_node")
    if "add_node" not in kinds[:first] or not can_live_migrate(tasks[first].before):
        return ()
    removals = tuple(takewhile(lambda task: task.kind == "remove_node", tasks[first:]))
    can_drain = all((task.unedited or task).downtime == "none" for task in removals)
    return removals if can_drain else ()


def planned_trials(change: ChangePlan) -> tuple[Trial, ...]:
    trials = []
    if removals := removals_after_trial(change):
        trials.append(Trial(removals[0].number, 1, "one business day"))
    if after_pilot := change.waves[1:]:
        trials.append(Trial(after_pilot[0].number, 1, "one business day"))
    moves_storage = any(task.kind == "move_storage" for task in change.tasks)
    for task in change.tasks:
        if task.kind == "raise_functional_level":
            trials.append(Trial(task.number, 3, "a few days"))
        elif isinstance(task.work, ReuseHost) and task.work.wait:
            work = task.work
            last = max(wave.number for wave in change.waves if wave.key in work.ends_rollback_of)
            trials.append(
                Trial(task.number, work.business_days, work.wait, work.rollback_days, last)
            )
        elif isinstance(task.work, RetireHosts | EnableCompatibility):
            if days := task.work.rollback_days:
                trials.append(Trial(task.number, 0, pluralize(days, "day"), days_after_waves=days))
        elif task.kind == "remove_array" and moves_storage:  # The moved VMs need a backup.
            trials.append(Trial(task.number, 1, "one business day"))
        elif task.kind == "retire_cluster":
            trials.append(Trial(task.number, 10, "two weeks"))
    return tuple(trials)


def planned_waits(change: ChangePlan) -> tuple[Trial | Rebalancing, ...]:
    waits: list[Trial | Rebalancing] = list(planned_trials(change))
    has_new_drives = False
    for task in change.tasks:
        if task.kind in ("add_node", "add_drives", "replace_drives"):
            has_new_drives = True
        elif has_new_drives and (_takes_pool_space(task) or _removes_retired_drives(task)):
            waits.append(Rebalancing(task.number))
            has_new_drives = False
    return tuple(sorted(waits, key=lambda wait: wait.task_number))


def wait_statements(change: ChangePlan) -> tuple[str, ...]:
    statements = []
    numbers_by_description = by_key(
        (trial.description, trial.task_number) for trial in planned_trials(change)
    )
    for description, trial_numbers in numbers_by_description.items():
        tasks = task_numbers([task for task in change.tasks if task.number in trial_numbers])
        each = "" if len(trial_numbers) == 1 else "each of "
        statements.append(f"A {description} comes before {each}{tasks}.")
    numbers = {wait.task_number for wait in planned_waits(change) if isinstance(wait, Rebalancing)}
    if waiting := [task for task in change.tasks if task.number in numbers]:
        tasks = task_numbers(waiting).capitalize()
        statements.insert(
            0, f"{tasks} must wait for the storage pool to rebalance, which can take days."
        )
    return tuple(statements)


def _removes_retired_drives(task: Task) -> bool:
    return isinstance(task.work, RemoveNode) and task.work.has_retired_drives


def _takes_pool_space(task: Task) -> bool:
    if task.kind not in ("add_volumes", "extend_volumes", "move_storage"):
        return False
    volumes = task.after.volumes_on("storage_spaces_direct")
    return any(volume not in task.before.storage.volumes for volume in volumes)
