"""The order in which the guided build leads through the steps."""

from collections.abc import Collection, Sequence

from planner.engine.documents.build_progress import Task
from planner.engine.documents.guided_steps import is_wave, repeated_for


class Route:
    """The order of the work. The steps that all waves repeat are done within each wave."""

    def __init__(self, tasks: Sequence[Task], not_due: Collection[str] = ()) -> None:
        self.tasks = list(tasks)
        self._not_due = not_due  # the numbers of the tests that wait for a later round
        all_steps = [task.step for task in tasks if task.step]
        self._waves: dict[str, list[Task]] = {}  # the open waves that repeat each step
        for task in tasks:
            if task.step and is_wave(task.step) and task.is_pending:
                for step in repeated_for(task.step, all_steps):
                    self._waves.setdefault(step.number, []).append(task)

    def find(self, number: str | None) -> Task | None:
        return next((task for task in self.tasks if task.number == number), None)

    def neighbor(self, task: Task, offset: int) -> Task | None:
        position = self.tasks.index(task) + offset
        return self.tasks[position] if 0 <= position < len(self.tasks) else None

    def next_open(self, after: Task | None = None) -> Task | None:
        """Return the first open task after another, or else the first that was passed over."""
        start = self.tasks.index(after) + 1 if after else 0
        tasks = (*self.tasks[start:], *self.tasks[:start])
        due = (task for task in tasks if task.is_pending and task.number not in self._not_due)
        return next((task for task in due if not self.wave_for(task)), None)

    def wave_for(self, task: Task) -> Task | None:
        """Return the next wave that repeats a step."""
        return next(iter(self._waves.get(task.number, ())), None)

    def finished_with(self, wave: Task) -> list[Task]:
        """Return the repeated steps that no other wave is waiting for."""
        return [
            task
            for task in self.tasks
            if task.is_pending and self._waves.get(task.number) == [wave]
        ]
