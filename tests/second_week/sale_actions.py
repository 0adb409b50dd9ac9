"""Pricing, approving and publishing the proposal."""

import json
import re
from decimal import Decimal

from planner.documents.proposal import change_days
from planner.models import Export, OfferDocument
from planner.services import worker
from planner.services.offers.documents import RELEASE


def create_proposal(week, person):
    """Start the week with a proposal that is fully priced."""
    path = f"plans/{week.option.code}/offer/"
    response = person.call("POST", path)
    prices = {line["name"]: {"unit_price_cents": 90_000} for line in response.json()["prices"]}
    patch = {"currency": "EUR", "day_rate_cents": 100_000, "prices": prices}
    assert person.call("PATCH", path, json.dumps(patch), response["ETag"]).status_code == 204


def enter_prices(week, person):
    form = person.open(week.url("plan-proposal")).get_element_by_id("answers")
    yield
    fields = [name for name in form.fields if name.startswith("price-")]
    person.submit(form, dict.fromkeys(fields, week.choose([700, 800, 1100])))


def approve(week, person):
    (colleague,) = (other for other in week.people if other is not person)
    colleague.post(week.url("plan-proposal-send"), {"reviewers": person.user.pk})
    page = person.open(week.url("plan-proposal-send"))
    price = re.search(r"EUR ([\d,.]+)", page.find_class("sending-price")[0].text)
    yield
    reply = person.submit(page.get_element_by_id("answer"), {"answer": "approved"})
    if price and reply.page is None:
        week.approved_totals.add(100 * Decimal(price[1].replace(",", "")))


def publish_on_page(week, person):
    form = person.open(week.url("plan-proposal-send")).get_element_by_id("publish", None)
    if form is not None:
        yield
        person.submit(form, {})
        _run_publishing_jobs()


def publish_with_api(week, person):
    """Request the publication at once, and let the job wait for a worker."""
    path = f"plans/{week.option.code}/offer/"
    response = person.call("POST", f"{path}release/", "{}", person.call("GET", path)["ETag"])
    assert response.status_code in (202, 409)
    if response.status_code == 202:
        yield
        _run_publishing_jobs()


def update_software(week, person):
    """Install a version that estimates more days, which changes the total without a revision."""
    yield
    week.monkeypatch.setattr(change_days, "HANDOVER_DAYS", change_days.HANDOVER_DAYS + 0.5)


def _run_publishing_jobs():
    """Run the worker, without the drafts that pages have queued in advance."""
    Export.objects.all().delete()
    OfferDocument.objects.exclude(kind=RELEASE).delete()
    worker.run_batch()
