"""A project from its quote to the next change, with the test's own record of what was agreed."""

import json
from collections import Counter
from datetime import timedelta
from typing import NamedTuple

from django.urls import reverse
from django.utils import timezone

from tests.second_week.order.pages import hardware_in
from tests.second_week.person import Person
from tests.second_week.story import Story
from tests.support.projects import reloaded


class Item(NamedTuple):
    """What one unit costs. Its price is fixed once it has been typed or accepted."""

    cost: int
    fixed_price: int | None = None


class OrderYear(Story):
    def __init__(self, project, user, random, clock):
        super().__init__(random)
        self.clock, self.person = clock, Person(user)
        self.options, self.blank_models = project
        self.letter = random.choice(list(self.options))  # the option that the client will accept
        self.clusters = self.options[self.letter]
        self.row = self.clusters[0]
        self.is_change = self.row.document.is_change
        self.today = reloaded(self.row).running_plan
        # Without models, a fault in naming them cannot hide one that comes later in the year.
        self.enters_models = random.random() < 0.7

        self.markup = None  # in percent
        self.items = {letter: Counter() for letter in self.options}  # the quantity of each Item
        self.models = set()  # the plan and path of each model that was entered
        self.accepted_models = set()  # those of them that the accepted version names
        self.is_accepted = False
        self.has_unsent_dates = False
        self.real_change = None  # the edit that would undo it
        self.done_tasks = Counter()  # how many of each cluster's first tasks are finished
        self.new_version = None  # what the last revision told the consultant and the client
        self.old_hardware = hardware_in(self.read_plan(self.today)) if self.is_change else None
        self.installed = None  # the hardware that runs, or None while nobody has confirmed it
        self.next_change = None  # the plan of the change that was started

        self.open_pages = {}  # by URL, so that an action can use what an invariant has read

    def price_of(self, item):
        return item.fixed_price or item.cost * (100 + self.markup) // 100

    def url(self, name, *arguments, row=None):
        return reverse(name, args=[(row or self.row).code, *arguments])

    def open(self, name, *arguments, row=None):
        url = self.url(name, *arguments, row=row)
        if url not in self.open_pages:
            self.open_pages[url] = self.person.open(url)
        assert self.open_pages[url] is not None, f"{name} redirects"
        return self.open_pages[url]

    def save(self, form, values):
        """Submit a form that the product has no reason to refuse."""
        reply = self.person.submit(form, values)
        self.open_pages.clear()
        assert reply.page is None, reply.page.xpath("//*[@class='error-summary']//text()")
        assert not reply.has_warning, "The product refused the form with a warning"

    def read_plan(self, row):
        return self.person.call("GET", f"plans/{row.code}/").json()

    def edit_plan(self, row, edit):
        """Let ``edit`` change a plan's JSON in place, and save the result through the API."""
        path = f"plans/{row.code}/"
        response = self.person.call("GET", path)
        document = response.json()
        edit(document)
        saved = self.person.call("PUT", path, json.dumps(document), response["ETag"])
        assert saved.status_code == 200, saved.text
        assert saved["ETag"] != response["ETag"], "The edit changed nothing"

    def wait_until(self, day):
        self.clock.shift(max(day - timezone.localdate(), timedelta()))
        self.log(f"    It is now {timezone.localdate():%A, %d %B %Y}")
        self.person = Person(self.person.user)  # The session has expired.
