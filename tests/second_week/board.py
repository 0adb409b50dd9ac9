"""Reads the tasks and their progress in an engineer's terms, without any of the product's keys.

A task's *work* is the set of VMs that it moves, or else its title, such as "Upgrade HD-HV1 to
Windows Server 2019". Renamed nodes and VMs count under their first names.
"""

import re
from collections import defaultdict
from typing import NamedTuple

from planner.engine.documents.build_progress import element_id
from tests.web.design.pages import text_of


class Tick(NamedTuple):
    work: str
    step: str
    node: str


class Step(NamedTuple):
    number: str
    work: frozenset[str]
    title: str
    ticks: dict[str, set[Tick]]  # by the node's current name
    done: set[Tick]
    box: str | None  # the value of its checkbox in the list, which stands for all of its nodes
    texts: list[str]  # what people have written in its title, facts and note
    is_part_of_task: bool  # In a migration, an own step only follows a task.

    @property
    def all_ticks(self):
        return set().union(*self.ticks.values())


class Task(NamedTuple):
    number: int
    work: frozenset[str]
    steps: list[Step]
    text: str  # what people have written for the task and its steps

    @property
    def is_open(self):
        return any(step.box for step in self.steps if step.is_part_of_task)

    @property
    def done(self):
        return set().union(*(step.done for step in self.steps if step.is_part_of_task))


def parts_of_change(groups, planned):
    """Pair each planned task with its steps. The list divides a build into B1, B2 and so on."""
    steps_by_task = []
    for group in groups:
        if group.number.isdigit() or group.number == "B1":
            steps_by_task.append([])
        steps_by_task[-1] += (shown.task for shown in group.tasks)
    return zip(planned, steps_by_task, strict=True)


def parts_of_migration(groups, planned):
    """Do the same for a build plan, whose phases are not its tasks."""
    steps_by_task = defaultdict(list)
    task_key = ""
    for shown in (row.task for group in groups for row in group.tasks):
        is_own_step = shown.title.startswith("Text") and not shown.step.task_key
        task_key = task_key if is_own_step else shown.step.task_key
        steps_by_task[task_key].append(shown)
    for task in planned:
        assert steps_by_task[task.key], f"{task.title} has no steps"
        yield task, steps_by_task[task.key]


class Board:
    """The list on Steps, with the notes and VMs of the planned tasks.

    The page prints only the selected step, so the other steps' texts come from its context.
    """

    def __init__(self, page, parts, first_names, is_change):
        self.page, self.first_names, self.is_change = page, first_names, is_change
        self.form = page.get_element_by_id("ticks")
        self._rows = {row.get("id"): row for row in self.form.iter("li")}
        self.tasks, self.waves = [], []
        for task, shown_steps in parts:
            subjects = task.work.vms if task.kind == "move_vms" else [task.title]
            work = frozenset(map(self._with_first_names, subjects))
            steps = []
            for shown in shown_steps:
                # In a migration, a wave's step has a title that changes with its position.
                is_whole_wave = task.kind == "move_vms" and shown.title == task.title
                title = "Migrate" if is_whole_wave else self._with_first_names(shown.title)
                steps.append(self._read_step(work, title, shown, earlier=steps))
            step_texts = (text for step in steps for text in step.texts)
            text = " ".join((task.note, task.done_by, *step_texts))
            self.tasks.append(Task(task.number, work, steps, text))
            if task.kind == "move_vms":
                self.waves.append(self.tasks[-1])
        self.steps = [step for task in self.tasks for step in task.steps]
        self.done = set().union(*(step.done for step in self.steps))
        self.open = set().union(*(step.all_ticks - step.done for step in self.steps))

    @property
    def selected(self):
        """Return the step that is printed beside the list, if it belongs to a planned task."""
        numbers = self.form.xpath(".//a[@aria-current]/span[1]/text()")
        return next((step for step in self.steps if step.number in numbers), None)

    def _read_step(self, work, title, shown, earlier):
        while any(step.title == title for step in earlier):
            title += " again"

        ticks = {}
        for node in shown.places:
            # A step that runs once only names the node on which to type its commands.
            place = self._with_first_names(node) if len(shown.places) > 1 else ""
            ticks[node] = {Tick(subject, title, place) for subject in work}
        done = set().union(*(ticks[node] for node in shown.places if node in shown.last))

        row = self._rows[element_id(shown.number)]
        box = next(iter(row.xpath(".//input[@name='done']/@value")), None)
        is_open = any(node not in shown.last for node in shown.places)
        assert bool(box) == is_open, f"The list has the wrong mark for step {shown.number}"

        written = (text_of(row), shown.step.note, *(value for _, value in shown.step.facts))
        texts = re.findall(r"Text \d+", " ".join(written))
        is_part_of_task = self.is_change or bool(shown.step.task_key)
        return Step(shown.number, work, title, ticks, done, box, texts, is_part_of_task)

    def _with_first_names(self, text):
        return re.sub(r"RENAMED\d+", lambda name: self.first_names[name[0]], text)
