"""Decides which tasks share a maintenance window.

The project's dates play no part in this, so a later start costs the same number of windows.
"""

from collections.abc import Collection, Iterator, Sequence
from dataclasses import dataclass
from itertools import pairwise

from planner.engine.change_plan.model import ChangePlan, Task
from planner.engine.change_plan.new_cluster.move_vms import MoveVms
from planner.engine.change_plan.schedule.timetable import USABLE_SHARE
from planner.engine.change_plan.work import BUILD_KINDS
from planner.engine.core.plan import Plan
from planner.engine.schema import MaintenanceWindow
from planner.engine.vm_moves.choices import max_vms_per_wave


@dataclass(slots=True)
class Group:
    """Consecutive tasks in one window, or else a single task during business hours."""

    tasks: list[Task]
    is_in_window: bool

    @property
    def minutes(self) -> int:
        return sum(task.minutes for task in self.tasks)

    @property
    def usable_share(self) -> float:
        """Return the share of a window that the tasks may fill. The rest is for a rollback."""
        may_roll_back = any(task.is_reversible or task.stops_vms for task in self.tasks)
        return USABLE_SHARE if may_roll_back else 1


def takes_window(task: Task, window: MaintenanceWindow | None) -> bool:
    """Return whether a task must wait for a window. A new cluster's build touches no running VM."""
    if window and window.holds_waves and task.kind == "move_vms":
        return True
    holds_all_work = bool(window and window.holds_all_work)
    return task.needs_window or (holds_all_work and task.kind not in BUILD_KINDS)


def window_groups(
    tasks: Sequence[Task],
    waiting: Collection[int],
    single_waves: Collection[int],
    window: MaintenanceWindow,
    capacity: float,
) -> list[Group]:
    """Group the tasks. One that needs no window joins one if that saves waiting for the next.

    ``waiting`` has the numbers of the tasks that cannot directly follow the previous one, and
    ``single_waves`` those of the waves that share no window with another wave.
    """
    groups: list[Group] = []
    between: list[Task] = []
    for chain in _chains(tasks, waiting):
        if not any(takes_window(task, window) for task in chain):
            between += chain
            continue
        joined = [*groups[-1].tasks, *between, *chain] if groups else []
        waves = [task.number for task in joined if task.kind == "move_vms"]
        mixes_waves = len(waves) > 1 and any(number in single_waves for number in waves)
        if joined and not mixes_waves and _fit_together(joined, waiting, capacity):
            groups[-1].tasks = joined
        else:
            groups += (*one_by_one(between), Group(chain, is_in_window=True))
        between = []
    return [*groups, *one_by_one(between)]


def following_waves(change: ChangePlan, plan: Plan) -> Iterator[int]:
    """Yield the task number of a backup server's wave if it may use the previous wave's window."""
    for previous_task, task in pairwise(change.tasks if plan.work.even_waves else ()):
        previous, wave = previous_task.work, task.work
        if not (isinstance(previous, MoveVms) and isinstance(wave, MoveVms) and wave.moves_last):
            continue
        is_within_limit = len(previous.vms) + len(wave.vms) <= max_vms_per_wave(plan)
        has_own_day = wave.not_before not in (None, previous.not_before)
        if is_within_limit and not has_own_day and not previous.background_copy_minutes:
            yield task.number


def one_by_one(tasks: Sequence[Task]) -> list[Group]:
    return [Group([task], is_in_window=False) for task in tasks]


def are_kept_together(previous: Task, task: Task) -> bool:
    return previous.window_of == "next" or task.window_of == "previous"


def _chains(tasks: Sequence[Task], waiting: Collection[int]) -> list[list[Task]]:
    """Return the runs of tasks that the consultant keeps together."""
    chains = [[tasks[0]]]
    for previous, task in pairwise(tasks):
        if are_kept_together(previous, task) and task.number not in waiting:
            chains[-1].append(task)
        else:
            chains.append([task])
    return chains


def _fit_together(tasks: Sequence[Task], waiting: Collection[int], capacity: float) -> bool:
    if any(task.number in waiting for task in tasks[1:]):
        return False
    is_urgent = any(
        task.kind in ("repair", "visit_node") and not task.needs_delivery for task in tasks
    )
    if is_urgent and any(task.needs_delivery for task in tasks):
        return False
    is_known = all(task.is_duration_known for task in tasks)
    return is_known and sum(task.minutes for task in tasks) <= capacity
