"""A project during its second week, with the test's own record of what people did."""

from itertools import count
from typing import NamedTuple

from django.urls import reverse
from lxml import html

from planner.change_plan import change_plan
from planner.services.plans.today import create_project
from tests.second_week.board import Board, parts_of_change, parts_of_migration
from tests.second_week.person import Person
from tests.support.projects import reloaded

FOCUS = 0.7  # how often people choose the week's main task, so that their edits meet


class Writing(NamedTuple):
    field: str
    work: frozenset[str]
    step: str  # empty for a text on the task itself


class Week:
    def __init__(self, change, team, users, random, monkeypatch):
        self.random, self.monkeypatch = random, monkeypatch
        self.people = [Person(user) for user in users]
        self.option = reloaded(create_project(team=team, plan=change, by=users[0]))
        self.today = self.option.project.first_plan
        self._numbers = count(100)

        self.first_names = {}  # by each later name of a node or VM
        self.texts = {}  # a Writing for each text that was saved and not knowingly replaced
        self.ticked = set()  # what people have reported as done
        self.recorded = set()  # the part of that which the product accepted
        self.approved_totals = set()

        self.look()
        self._main_work = random.choice(self.board.tasks[-4:-1]).work

    def look(self):
        """Read the current state into ``plan`` and ``board``."""
        self.plan = reloaded(self.option).document
        response = self.people[0].browser.get(self.url("plan-documents-progress"))
        page = html.fromstring(response.text)
        tasks = change_plan(self.plan).tasks
        read_parts = parts_of_change if self.plan.is_change else parts_of_migration
        self.board = Board(read_parts(page, response.context["stages"], tasks), self.first_names)

    def url(self, name, *arguments, **query):
        return reverse(name, args=[self.option.code, *arguments], query=query)

    def log(self, line):
        print(line)  # noqa: T201 - pytest shows the story of a week that fails

    def choose(self, values):
        value = self.random.choice(values)
        self.log(f"    {value}")
        return value

    def choose_task(self):
        tasks = [task for task in self.board.tasks if task.work & self._main_work]
        if not tasks or self.random.random() > FOCUS:
            tasks = self.board.tasks
        task = self.random.choice(tasks)
        self.log(f"    task {task.number}: {', '.join(sorted(task.work))}")
        return task

    def new_text(self):
        return f"Text {next(self._numbers)}"

    def new_name(self, old):
        name = f"RENAMED{next(self._numbers)}"
        self.first_names[name] = self.first_names.get(old, old)
        return name
