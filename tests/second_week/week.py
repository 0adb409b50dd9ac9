"""A project during its second week, with the test's own record of what people did."""

from datetime import date, timedelta
from typing import NamedTuple

from django.urls import reverse
from django.utils import timezone
from lxml import html

from planner.engine.change_plan import change_plan, dated_tasks
from planner.engine.core.plan import Plan
from planner.services.projects.project_dates import project_dates
from planner.web.parts.wizard_steps.steps import tasks_step
from tests.second_week.board import Board, parts_of_change, parts_of_migration
from tests.second_week.invariants import INVARIANTS
from tests.second_week.person import Person
from tests.second_week.story import Story
from tests.support.progress import listed_groups
from tests.support.projects import reloaded
from tests.support.stored import now

FOCUS = 0.7  # how often people choose the week's main task, so that their edits meet


class Writing(NamedTuple):
    field: str
    work: frozenset[str]
    step: str  # empty for a text on the task itself


class DatedTask(NamedTuple):
    kind: str
    starts_on: date
    ends_on: date
    window: date | None
    needs_delivery: bool
    done_on: date | None  # from the week's record, whereas the other days are the product's


class Before(NamedTuple):
    plan: Plan
    schedule: dict[frozenset[str], DatedTask]
    is_relied_on: bool


class Week(Story):
    def __init__(self, option, users, random, monkeypatch, clock):
        super().__init__(random)
        self.monkeypatch, self.clock = monkeypatch, clock
        self.people = [Person(user) for user in users]
        self.option = reloaded(option)
        self.today = self.option.project.first_plan

        self.first_names = {}  # by each later name of a node or VM
        self.texts = {}  # a Writing for each text that was saved and not knowingly replaced
        self.ticked = set()  # what people have reported as done
        self.recorded = set()  # the part of that which the product accepted
        self.approved_totals = set()
        self.ticked_on = {}  # the day of each tick
        self.planned_days = {}  # each task's first day, before finished work could delay it
        self.has_proposal = False
        self.start = None  # the start that was last entered or accepted
        self.is_start_new = False  # It was entered after the last publication.
        self.published_starts = []  # the start that each version must have
        self.accepted_version = 0
        self.ordered_plan = None  # the accepted design, with the details that were entered since
        self.told_schedule = {}  # the dates of the newest version, or those that were sent later
        self.orders = {}  # what the client agreed to, by version
        self.delivery = None  # the supplier's date
        self.is_closed = self.is_ordered = self.is_in_operation = False
        self.report = None  # the result of the newest validation report
        self.passed_tests = set()
        self.invariants = list(INVARIANTS)
        self.asked_hardware = set()  # what the current action may change

        self.board = None
        self.look()
        self._main_work = random.choice(self.board.tasks[-4:-1]).work

    def remember(self):
        """Keep the current state, so that the invariants can tell what changes next."""
        is_relied_on = bool(self.board.done or self.published_starts)
        self.before = Before(self.plan, self.schedule, is_relied_on)
        self.asked_hardware = set()
        if not any(task.done_on for task in self.schedule.values()):
            self.planned_days = {work: task.starts_on for work, task in self.schedule.items()}

    def look(self):
        """Read the current state into ``plan``, ``board``, ``dates`` and ``schedule``."""
        self.plan = now(self.option)
        written_at = [step.number for step in self.board.steps if step.texts] if self.board else []
        url = self.step_url(self.random.choice(written_at or [""]))
        response = self.people[0].browser.get(url)
        page = html.fromstring(response.text)
        read_parts = parts_of_change if self.plan.is_change else parts_of_migration
        parts = read_parts(listed_groups(response), change_plan(self.plan).tasks)
        self.board = Board(page, parts, self.first_names, self.plan.is_change)
        self.look_at_dates()

    def look_at_dates(self):
        self.dates = project_dates(reloaded(self.option))
        self.schedule = {}  # empty until the project has a date
        dated = dated_tasks(self.plan, self.dates).tasks
        for task, shown in zip(self.board.tasks, dated, strict=True):
            if shown.starts_on:
                self.schedule[task.work] = DatedTask(
                    shown.kind,
                    shown.starts_on,
                    shown.ends_on,
                    shown.window,
                    shown.needs_delivery,
                    self.done_on(task),
                )

    def done_on(self, task):
        days = [self.ticked_on[tick] for tick in task.done if tick in self.ticked_on]
        return None if task.is_open else max(days, default=None)

    def url(self, name, *arguments, **query):
        return reverse(name, args=[self.option.code, *arguments], query=query)

    def step_url(self, number):
        return self.url("plan-steps", at=number)

    def tasks_url(self, **query):
        return self.url("plan-wizard", tasks_step(self.plan).slug, **query)

    def choose_day(self, weekday):
        today = timezone.localdate()
        day = today + timedelta(weekday - today.weekday())
        return self.choose([day + timedelta(weeks=weeks) for weeks in (1, 3, 6)])

    def choose_task(self):
        tasks = [task for task in self.board.tasks if task.work & self._main_work]
        if not tasks or self.random.random() > FOCUS:
            tasks = self.board.tasks
        task = self.random.choice(tasks)
        self.log(f"    task {task.number}: {', '.join(sorted(task.work))}")
        return task

    def new_text(self):
        return f"Text {self.new_number()}"

    def new_name(self, old):
        name = f"RENAMED{self.new_number()}"
        self.first_names[name] = self.first_names.get(old, old)
        return name
