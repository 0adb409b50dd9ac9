"""Reads the tasks and their progress in an engineer's terms, without any of the product's keys.

A task's *work* is the set of VMs that it moves, or else its title, such as "Upgrade HD-HV1 to
Windows Server 2019". Renamed nodes and VMs count under their first names.
"""

import re
from collections import defaultdict
from typing import NamedTuple

from lxml import html

from tests.web.wizard.pages import text_of


class Tick(NamedTuple):
    work: str
    step: str
    node: str


class Step(NamedTuple):
    number: str
    work: frozenset[str]
    title: str
    row: html.HtmlElement
    done: set[Tick]
    boxes: dict[str, set[Tick]]  # what each open checkbox stands for, by its value
    is_part_of_task: bool  # In a migration, an own step only follows a task.


class Task(NamedTuple):
    number: int
    work: frozenset[str]
    steps: list[Step]
    text: str  # everything that is shown for the task and its steps

    @property
    def is_open(self):
        return any(step.boxes for step in self.steps if step.is_part_of_task)

    @property
    def done(self):
        return set().union(*(step.done for step in self.steps if step.is_part_of_task))


def _rows(section, stage):
    steps = [shown.task for shown in stage.tasks]
    return list(zip(section.xpath(".//tbody/tr"), steps, strict=True))


def parts_of_change(page, shown_stages, planned):
    """Yield each planned task with its table rows and their steps, and with all of its text."""
    sections = page.find_class("build-phase")[: len(planned)]
    for task, section, stage in zip(planned, sections, shown_stages, strict=True):
        yield task, _rows(section, stage), text_of(section)


def parts_of_migration(page, shown_stages, planned):
    """Yield the same for a build plan, whose phases are not its tasks."""
    rows_by_task = defaultdict(list)
    task_key = ""
    for section, stage in zip(page.find_class("build-phase"), shown_stages, strict=False):
        for row, shown in _rows(section, stage):
            is_own_step = shown.title.startswith("Text") and not shown.step.task_key
            task_key = task_key if is_own_step else shown.step.task_key
            rows_by_task[task_key].append((row, shown))
    for task in planned:
        rows = rows_by_task[task.key]
        assert rows, f"{task.title} has no steps"
        yield task, rows, " ".join(text_of(row) for row, _ in rows)


class Board:
    """The progress page, with the notes and VMs of the planned tasks."""

    def __init__(self, parts, first_names, is_change):
        self.first_names, self.is_change = first_names, is_change
        self.tasks, self.waves = [], []
        for task, rows, shown_text in parts:
            subjects = task.work.vms if task.kind == "move_vms" else [task.title]
            work = frozenset(map(self._with_first_names, subjects))
            steps = []
            for row, shown in rows:
                # In a migration, a wave's step has a title that changes with its position.
                is_whole_wave = task.kind == "move_vms" and shown.title == task.title
                title = "Migrate" if is_whole_wave else self._with_first_names(shown.title)
                steps.append(self._read_step(work, title, row, shown, earlier=steps))
            text = " ".join((task.note, task.done_by, shown_text))
            self.tasks.append(Task(task.number, work, steps, text))
            if task.kind == "move_vms":
                self.waves.append(self.tasks[-1])
        self.steps = [step for task in self.tasks for step in task.steps]
        self.done, self.open = set(), set()
        for step in self.steps:
            self.done.update(step.done)
            self.open.update(*step.boxes.values())

    def _read_step(self, work, title, row, shown, earlier):
        while any(step.title == title for step in earlier):
            title += " again"

        def ticks_on(node):
            # A step that runs once only names the node on which to type its commands.
            place = self._with_first_names(node) if len(shown.places) > 1 else ""
            return {Tick(subject, title, place) for subject in work}

        boxes = {}
        open_nodes = [node for node in shown.places if node not in shown.last]
        for node, box in zip(open_nodes, row.xpath(".//input[@name='done']"), strict=True):
            boxes[box.get("value")] = ticks_on(node)
        done = set()
        for node in set(shown.places) - set(open_nodes):
            done |= ticks_on(node)
        is_part_of_task = self.is_change or bool(shown.step.task_key)
        return Step(shown.number, work, title, row, done, boxes, is_part_of_task)

    def _with_first_names(self, text):
        return re.sub(r"RENAMED\d+", lambda name: self.first_names[name[0]], text)
