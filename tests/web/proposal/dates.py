"""A project whose proposal has agreed dates."""

from dataclasses import replace

from django.urls import reverse

from planner.engine.change_plan import dated_tasks
from planner.services.background.worker import run_batch
from planner.services.offers.drafts import draft
from planner.services.offers.options import first_option
from planner.services.offers.storing import create_offer, current_offer, read_offer, save_offer
from planner.services.plans.saving import create_plan
from planner.web.proposal.send_page import Proposal
from tests.change_plan.schedule.dated_work import SATURDAYS, migration
from tests.second_week.person import Person
from tests.support.offers import offer_for
from tests.support.projects import reloaded


class Project:
    def __init__(self, team, user):
        self.user = user
        plan = migration(window=SATURDAYS)
        self.row = create_plan(team=team, plan=plan, by=user)
        undated = dict.fromkeys(("offered_on", "valid_until", "start_on"))
        offer = offer_for({"A": plan}, options=(first_option(self.row),), **undated)
        create_offer(row=self.row, offer=offer, by=user)

    @property
    def draft(self):
        return draft(reloaded(self.row), read_offer(current_offer(self.row)), self.user)

    def revise(self, **values):
        stored = current_offer(self.row)
        offer = replace(read_offer(stored), **values)
        save_offer(stored=stored, offer=offer, version=stored.version, by=self.user)

    def publish(self):
        seen = Proposal(self.row, current_offer(self.row), None, self.draft).seen
        url = reverse("plan-proposal-send-release", args=[self.row.code])
        reply = Person(self.user).post(url, {"seen": seen})
        run_batch()
        return reply


def tasks(order):
    return dated_tasks(reloaded(order.row).document, order.dates).tasks
