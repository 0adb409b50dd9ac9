"""Pricing, approving, publishing, accepting and revising the proposal."""

import json
import re
from calendar import MONDAY
from datetime import date
from decimal import Decimal

from django.utils import timezone

from planner.engine.documents.proposal import change_days
from planner.models import Export, OfferDocument, Release
from planner.services.background import worker
from planner.services.offers.documents import RELEASE
from planner.services.offers.released import released_offer
from tests.support import projects


def create_proposal(week, person):
    """Start the week with a proposal that is fully priced."""
    yield
    path = f"plans/{week.option.code}/offer/"
    response = person.call("POST", path)
    prices = {line["name"]: {"unit_price_cents": 90_000} for line in response.json()["prices"]}
    patch = {"currency": "EUR", "day_rate_cents": 100_000, "prices": prices}
    if not week.plan.is_change:  # A migration has no days of work until somebody enters them.
        patch["phases"] = response.json()["phases"]
        patch["phases"][0]["days"] = {"A": 2}
    assert person.call("PATCH", path, json.dumps(patch), response["ETag"]).status_code == 204
    week.has_proposal, week.planned_days = True, {}


def enter_start(week, person):
    form = person.open(week.url("plan-proposal-edit-dates")).get_element_by_id("answers")
    yield
    day = week.choose_day(MONDAY)
    is_new = str(day) != form.fields["start_on"]
    if is_new and person.submit(form, {"start_on": day}).page is None:
        week.start, week.is_start_new, week.planned_days = day, True, {}


def enter_prices(week, person):
    form = person.open(week.url("plan-proposal-edit-prices")).get_element_by_id("answers")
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
        _run_publishing_jobs(week)


def publish_with_api(week, person):
    """Request the publication at once, and let the job wait for a worker."""
    path = f"plans/{week.option.code}/offer/"
    response = person.call("POST", f"{path}release/", "{}", person.call("GET", path)["ETag"])
    assert response.status_code in (202, 409)
    if response.status_code == 202:
        yield
        _run_publishing_jobs(week)


def accept(week, person):
    """Let the client accept the newest version, which puts its dates in force."""
    if week.accepted_version == len(week.published_starts):
        return
    yield
    release = Release.objects.latest("number")
    if release.number == week.accepted_version or release.valid_until < timezone.localdate():
        return
    projects.accept(release, person.user, "A")
    week.accepted_version, week.ordered_plan, week.planned_days = release.number, week.plan, {}
    if not week.is_start_new:
        week.start = week.published_starts[-1]


def send(week, person):
    """Get the proposal approved and publish it, all on one day."""
    yield
    (colleague,) = (other for other in week.people if other is not person)
    list(approve(week, colleague))
    list(publish_on_page(week, person))


def revise(week, person):
    """Send a new version of the accepted proposal."""
    form = person.open(week.url("plan-proposal-edit-prices")).get_element_by_id("answers")
    yield
    person.submit(form, week.choose([{"title": week.new_text()}, {"day_rate": 1200}]))
    list(send(week, person))


def update_software(week, person):
    """Install a version that estimates more days, which changes the total without a revision."""
    yield
    week.monkeypatch.setattr(change_days, "HANDOVER_DAYS", change_days.HANDOVER_DAYS + 0.5)


def run_worker():
    """Run the worker, without the drafts that pages have queued in advance."""
    Export.objects.all().delete()
    OfferDocument.objects.exclude(kind=RELEASE).delete()
    worker.run_batch()


def _run_publishing_jobs(week):
    run_worker()
    if Release.objects.count() > len(week.published_starts):
        start = date.fromisoformat(released_offer(week.today).start_on)
        week.log(f"    published with the start {start}")
        # Until the client accepts, the API replaces a start that has passed.
        if week.start and (week.accepted_version or week.start >= timezone.localdate()):
            assert start == week.start, f"Published the start {start} instead of {week.start}"
        week.published_starts.append(start)
        week.look_at_dates()
        week.told_schedule = week.schedule
        week.is_start_new, week.planned_days = False, {}
