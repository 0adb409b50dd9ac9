"""Prices a proposal in the editor, and reads its totals and blockers."""

from dataclasses import replace

from django.contrib.auth import get_user

from planner.models import Plan as PlanRow
from planner.services.offers.first_offer import create_first_offer
from planner.services.offers.storing import current_offer, read_offer, save_offer
from tests.support.pages import form_data

PRICES = ("15,480", "88.600,00", "9350", "7 150", "5920")  # in various number formats
TYPED = {}  # caches the priced offer for each plan


def price_names(sent):
    """Return the names of the price inputs in the proposal form data ``sent``, in table order."""
    return [name for name in sent if name.startswith("price-")]


def priced(web, url):
    """Create a proposal with prices and work days, and return the proposal page at ``url``."""
    price_proposal(web, url)
    return web.get(url)


def price_proposal(web, url):
    """Create a proposal with prices and work days.

    The form is filled in only once for each distinct plan content. Later calls reuse the resulting
    offer, which is cached in ``TYPED``.
    """
    row = PlanRow.objects.select_related("team").get(code=url.split("/")[2])
    plan = tuple(row.digests.values())
    if plan not in TYPED:
        with_typed_prices(web, url)
        TYPED[plan] = offer_of(row)
        return
    by = get_user(web)
    first = create_first_offer(row=row, by=by)
    offer = replace(TYPED[plan], options=read_offer(first).options)
    save_offer(stored=first, offer=offer, version=first.version, by=by)


def with_typed_prices(web, url):
    """Create a proposal, submit prices and work days through the form, and return the page."""
    sent = form_data(web.post(f"{url}new/", follow=True))
    sent |= dict(zip(price_names(sent), PRICES, strict=False))
    sent |= {"currency": "eur", "day_rate": "1240", "days-2-A": "9"}
    return web.post(url, sent, follow=True)


def totals(page):
    return [each.total for each in page.context["table"].totals]


def rows_of(page):
    """Return the rows of the price table, keyed by name."""
    return {row.name: row for group in page.context["table"].groups for row in group.rows}


def blockers(page):
    """Return the notices of the page's step that keep the proposal from being sent."""
    return [notice for notice in page.context["notices"] if notice.level == "blocker"]


def offer_of(row):
    return read_offer(current_offer(row))
