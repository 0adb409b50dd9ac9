"""A project that a consultant and a client take through the pages.

Each action posts its form directly, as a page does that has stayed open.
"""

import datetime
from dataclasses import replace
from functools import cache

from django.test import Client
from django.urls import reverse
from django.utils import timezone

from clusterwright import quick_start
from planner.engine.core.paths import with_value
from planner.engine.core.running.baseline import start_change
from planner.engine.offers import offer_json
from planner.engine.offers.prices import total
from planner.engine.offers.schema import Price
from planner.models import Plan as PlanRow, Release
from planner.services.background.worker import run_batch
from planner.services.offers.drafts import draft
from planner.services.offers.options import options_of, plan_for_offer, save_as_option
from planner.services.offers.storing import create_offer, current_offer, read_offer, save_offer
from planner.services.plans.saving import create_plan
from planner.services.plans.today import create_project, plan_change
from planner.web.proposal.send_page import Proposal
from tests.second_week.person import Person
from tests.second_week.projects import small_cluster
from tests.support.jobs import client_link, open_link, open_page
from tests.support.offers import offer_for
from tests.support.projects import reloaded
from tests.support.stages import list_row
from tests.web.design.pages import text_of

UPS = Price(group="hardware", name="UPS", unit_price_cents=250_000, optional=True)
SIGNATORY = "Jane Doe"


@cache
def design(nodes):
    return quick_start({"client": "Fabrikam", "nodes": nodes, "vms": "4 x 2/8/100"})


@cache
def running_cluster():
    return small_cluster()


def with_memory(plan, gib):
    return with_value(plan, "nodes/*/memory_gib", gib)


def two_options(team, by, nodes=(3, 4)):
    first = create_plan(team=team, plan=design(nodes[0]), by=by)
    save_as_option(row=first, plan=design(nodes[1]), version=1, by=by, summary="")
    return first


def assessment(team, by):
    return create_project(team=team, plan=running_cluster(), by=by)


def change(team, by, sizes=(384, 512)):
    today = assessment(team, by)
    for gib in sizes:
        plan_change(row=today, plan=with_memory(start_change(today.document), gib), by=by)
    return today


def two_clusters(team, by):
    first, second = (create_plan(team=team, plan=design(2), by=by) for _ in range(2))
    PlanRow.objects.filter(pk=first.pk).update(cluster="Production")
    first.project.add_plan(second, cluster="DMZ")
    return first


def whole(cents):
    return f"{cents // 100:,}"


class Deal:
    def __init__(self, first, user):
        self.code, self.user, self.person = first.code, user, Person(user)
        self.link = ""

    @property
    def first(self):
        return PlanRow.objects.get(code=self.code)

    def option(self, key=""):
        """Return the plan with this letter, or else the first one."""
        first = self.first
        return first.project.plans.filter(letter=key or "-").first() or first

    def version(self, number):
        return Release.objects.with_prices().get(plan__code=self.code, number=number)

    def total(self, number, key):
        return total(offer_json.loads(self.version(number).document), key)

    def page(self, route, key="", *args):
        return open_page(self.person.browser, route, self.option(key), *args)

    def text(self, route, key="", *args):
        return self.page(route, key, *args).texts("//main")[0]

    def line(self, key=""):
        """Return the text of the project's row on Plans, which opens this option."""
        return text_of(list_row(self.person.browser, self.option(key)))

    def client_page(self):
        return open_link(self.link)

    def options(self):
        listed = self.person.call("GET", f"plans/{self.code}/options/").json()
        return {option["letter"] or "A": option for option in listed}

    def post(self, route, key="", *args, **data):
        url = reverse(route, args=[self.option(key).code, *args])
        return self.person.browser.post(url, data)

    def price(self, day_rate=1000, options=(), **values):
        """Price all options in whole euros, with an optional UPS."""
        first = self.first
        options = options or options_of(first)
        rows = {str(row.code): row for row in first.project.plans.all()}
        plans = {option.key: plan_for_offer(rows[option.plan]) for option in options}
        dates = dict.fromkeys(("offered_on", "valid_until", "start_on"))
        offer = offer_for(plans, options=options, day_rate_cents=day_rate * 100, **dates | values)
        prices = [
            replace(line, unit_price_cents=line.unit_price_cents // 100 * 100)
            for line in offer.prices
        ]
        offer = replace(offer, prices=(*prices, replace(UPS, quantity=dict.fromkeys(plans, 1))))
        if stored := current_offer(first):
            offer = replace(offer, delivery_on=read_offer(stored).delivery_on)
            save_offer(stored=stored, offer=offer, version=stored.version, by=self.user)
        else:
            create_offer(row=first, offer=offer, by=self.user)
        return self

    def publish(self):
        first = self.first
        stored = current_offer(first)
        seen = Proposal(first, stored, None, draft(first, read_offer(stored), self.user)).seen
        self.post("plan-proposal-send-release", seen=seen)
        run_batch()
        self.link = self.link or client_link(first, self.user)
        return self

    def reply(self, kind, number, **data):
        data = {"reply": kind, "release": number, "name": SIGNATORY, "role": "CFO"} | data
        return Client().post(self.link, data)

    def accept(self, number, key, *, ups=False, **data):
        items = [0] if ups else []
        return self.reply("accepted", number, option=key, optional_items=items, is_order=1, **data)

    def decline(self, number, reason="We stay with our order"):
        return self.reply("declined", number, text=reason)

    def sign(self, number, key, *, ups=False, day=None):
        values = {"option": key, "optional_items": [0] if ups else [], "name": SIGNATORY}
        day = day or timezone.localdate()
        return self.post("plan-proposal-paper-order", number=number, signed_on=day, **values)

    def withdraw(self, number):
        return self.post("plan-proposal-send-withdraw", "", number, because="Not needed")

    def mark_ordered(self, key):
        return self.post("plan-stage", key, stage="ordered")

    def go_live(self, key, day=None):
        day, version = day or timezone.localdate(), self.option(key).version
        return self.post("plan-handover", key, day=day, version=version, confirmed="on")

    def undo(self, stage, key=""):
        option = self.option(key)
        if stage == "operation" and option.completed_in:
            return self.post("plan-undo", version=option.completed_in)
        return self.post("plan-stage", key, undo=stage)

    def enter_delivery(self, key, day, **data):
        version = current_offer(self.first).version
        return self.post("plan-order-delivery", key, delivery_on=day, version=version, **data)

    def send_dates(self):
        etag = f'"{current_offer(self.first).version}"'
        return self.person.call("POST", f"plans/{self.code}/offer/dates/", "{}", etag)

    def delay(self, key, weeks=20):
        """Enter a late delivery, and send the dates that follow from it."""
        self.enter_delivery(key, timezone.localdate() + datetime.timedelta(weeks=weeks))
        return self.send_dates()

    def later_today(self):
        later = self.first.next_today
        return later and reloaded(later)
