"""A project that is priced, published and ordered through the pages, for tests of its dates."""

import datetime
from dataclasses import replace

from django.urls import reverse

from planner.models import Release
from planner.services.background.worker import run_batch
from planner.services.offers.drafts import draft
from planner.services.offers.options import options_of, plan_for_offer
from planner.services.offers.storing import create_offer, current_offer, read_offer, save_offer
from planner.services.projects.project_dates import project_dates
from planner.web.proposal.send_page import Proposal
from tests.second_week.person import Person
from tests.support.offers import offer_for
from tests.support.pages import form_data
from tests.support.progress import open_progress
from tests.support.projects import accept, reloaded

WEEK = datetime.timedelta(weeks=1)


class Order:
    """``row`` is the plan that the client orders."""

    def __init__(self, row, user, **values):
        self.row, self.user = row, user
        if current_offer(self.first) is None:
            values = dict.fromkeys(("offered_on", "valid_until", "start_on")) | values
            options = options_of(self.first)
            rows = {str(each.code): each for each in self.first.project.plans.all()}
            plans = {option.key: plan_for_offer(rows[option.plan]) for option in options}
            offer = offer_for(plans, options=options, **values)
            create_offer(row=self.first, offer=offer, by=user)

    @property
    def first(self):
        return reloaded(self.row).proposal_plan

    @property
    def web(self):
        """A new session, because days pass in these tests."""
        return Person(self.user).browser

    @property
    def version(self):
        return Release.objects.filter(offer=current_offer(self.first)).first()

    @property
    def seen(self):
        stored = current_offer(self.first)
        return Proposal(
            self.first, stored, None, draft(self.first, read_offer(stored), self.user)
        ).seen

    def url(self, route):
        return reverse(route, args=[self.row.code])

    def get(self, route):
        return self.web.get(self.url(route))

    def publish(self):
        self.web.post(self.url("plan-proposal-send-release"), {"seen": self.seen})
        run_batch()
        return self

    def accept(self):
        accept(self.publish().version, self.user, reloaded(self.row).letter or "A")
        return self

    def revise(self, **values):
        stored = current_offer(self.first)
        offer = replace(read_offer(stored), **values)
        save_offer(stored=stored, offer=offer, version=stored.version, by=self.user)

    def enter(self, **values):
        """Save the Dates step with these values."""
        url = self.url("plan-proposal-edit-dates")
        web = self.web
        entered = {name: str(value) for name, value in values.items()}
        return web.post(url, form_data(web.get(url)) | entered)

    def send(self, note=""):
        """Send the dates that the Order page shows."""
        web = self.web
        form = form_data(web.get(self.url("plan-order")), "new-dates")
        return web.post(self.url("plan-order-dates"), form | {"note": note}, follow=True)

    def finish(self, *keys):
        """Complete the steps of these tasks of a migration today."""
        progress = open_progress(self.web, self.row)
        progress.tick(*(task.number for task in progress.steps if _task_key(task) in keys))

    @property
    def dates(self):
        return project_dates(reloaded(self.row))

    @property
    def milestones(self):
        """Map each title under Dates on Steps to its days."""
        return dict(self.get("plan-steps").context["milestones"])

    @property
    def unsent_dates(self):
        return self.get("plan-order").context.get("unsent_dates")

    @property
    def moves(self):
        """Return what the Order page offers to send, by name."""
        unsent = self.unsent_dates
        return {move.name: move for move in unsent.moves} if unsent else {}

    @property
    def warnings(self):
        return self.get("plan").context["date_warnings"]


def _task_key(progress):
    return progress.step and progress.step.task_key
