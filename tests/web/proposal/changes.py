"""Prices and publishes the proposal for a change to a running cluster."""

from django.urls import reverse

from planner.engine.documents.pdf.process import Printer
from planner.services.links import sharing
from planner.services.offers.drafts import draft
from planner.services.offers.storing import current_offer, read_offer
from planner.services.releases import release_proposal
from tests.support.pages import form_data
from tests.support.projects import reloaded, with_node

MORE_MEMORY = with_node("HD-HV2", memory_gib=384)


def create(web, row, *, follow=False):
    return web.post(reverse("plan-proposal-create", args=[row.code]), follow=follow)


def edit(web, row, values=None, *, follow=False):
    """Save the editor with a price of 1,000 for every item and day, and with ``values``."""
    url = reverse("plan-proposal", args=[row.code])
    data = form_data(web.get(url))
    data |= {name: "1000" for name in data if name.startswith(("price-", "day_rate"))}
    return web.post(url, data | {"currency": "EUR"} | (values or {}), follow=follow)


def draft_of(today, user):
    return draft(reloaded(today), read_offer(current_offer(today)), user)


def days_of(today, user):
    return {
        phase.name: phase.days for phase in draft_of(today, user).prepared.proposal.offer.phases
    }


def publish(today, user):
    """Publish the draft, and return the URL of the client's page."""
    with Printer() as printer:
        release_proposal(
            stored=current_offer(today), draft=draft_of(today, user), by=user, printer=printer
        )
    options = {"label": "Client", "days": 30, "shows": "proposal", "follows_releases": True}
    return f"/s/{sharing.create_link(row=today, by=user, **options)[1]}/"
