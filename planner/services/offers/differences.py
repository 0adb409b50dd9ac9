"""Decides whether the client holds the current proposal, and what they lack if they do not."""

from collections import Counter
from collections.abc import Iterator
from dataclasses import replace
from typing import Literal

from django.db.models import QuerySet

from planner.core.formatting import and_list
from planner.core.plan import Plan
from planner.documents.proposal.english.publishing import offer_to_publish
from planner.models import Plan as PlanRow, Release, User
from planner.offers.prices import GOODS, all_totals, lines_of, vat
from planner.offers.schedule import calendar
from planner.offers.schema import OWN_TERMS, Offer
from planner.offers.stored_texts import with_current_wording
from planner.services.documents.cache_key import document_format
from planner.services.offers.drafts import draft
from planner.services.offers.released import offer_in
from planner.services.offers.storing import offer_at, read_offer
from planner.services.plans.stored_plan import load_revision

Difference = Literal["prices", "hardware", "dates", "texts"]

DATE_FIELDS = ("offered_on", "valid_until", "start_on")
TEXT_FIELDS = (
    *("reference", "title", "subtitle", "provider", "client", "situation", "goals"),
    *("options", "recommended", "featured", "opening", "paragraphs", "edits", "confirmed_waves"),
    *("duties", "assumptions", "exclusions", "scope", "questions", "tax_name", "date_style"),
    *("payments", "payment_days", "terms", "hardware_support_years", *OWN_TERMS),
)


def differences(version: Release, user: User) -> tuple[Difference, ...]:
    """Return how the draft differs from a published proposal, or from its accepted option.

    Dates that the draft leaves open are taken from the version, so time alone is no difference.
    """
    stored, revision = version.offer, version.offer_revision
    if stored is None or revision is None or is_unedited(version):
        return ()
    sent = offer_in(version)
    if sent is None:
        return ("texts",)
    entered_then, entered = offer_at(stored, revision.number), read_offer(stored)
    open_dates = {}
    for name in DATE_FIELDS:
        if getattr(entered, name) == getattr(entered_then, name):
            open_dates[name] = getattr(sent, name)
    current = _as_published(version, replace(entered, **open_dates), user)
    keys = _compared_keys(version, sent, current)
    contents = _contents(current, entered, keys)
    subjects = _differing(contents, _contents(sent, entered_then, keys))
    if subjects and version.document_format != document_format():
        # What a later version of Clusterwright calculates differently is nobody's edit.
        dates = {name: getattr(sent, name) for name in DATE_FIELDS}
        rebuilt = _as_published(version, replace(entered_then, **dates), user, _plans_of(version))
        edited = _differing(contents, _contents(rebuilt, entered_then, keys))
        subjects = tuple(subject for subject in subjects if subject in edited)
    return subjects


def describe_differences(subjects: tuple[Difference, ...]) -> str:
    """Return a phrase such as "the prices and dates differ"."""
    verb = "differs" if subjects == ("hardware",) else "differ"
    return f"the {and_list(subjects)} {verb}"


def is_unedited(version: Release) -> bool:
    """Return whether neither the offer nor its plans have been saved since publishing."""
    stored, revision = version.offer, version.offer_revision
    if stored is None or revision is None or revision.number != stored.version:
        return False
    published = set(_references(version))
    current = {(str(row.code), row.version) for row in _rows(version).only("code", "version")}
    return published == current if version.plan.cluster else published <= current


def _references(version: Release) -> Iterator[tuple[str, int]]:
    """Yield the code and the revision number of each published plan."""
    for option in version.plans.values():
        for reference in (option, *option.get("clusters", {}).values()):
            yield reference["code"], reference["revision"]


def _rows(version: Release) -> QuerySet[PlanRow]:
    return PlanRow.objects.of_project(version.plan).filter(deleted_at=None)


def _plans_of(version: Release) -> dict[PlanRow, Plan]:
    numbers = dict(_references(version))
    plans = {}
    for row in _rows(version).filter(code__in=numbers):
        if revision := row.revisions.filter(number=numbers[str(row.code)]).first():
            plans[row] = load_revision(row, revision)
    return plans


def _as_published(
    version: Release, offer: Offer, user: User, plans: dict[PlanRow, Plan] | None = None
) -> Offer:
    current = draft(version.plan, offer, user, plans)
    proposal = current.prepared.proposal
    return offer_to_publish(proposal) if current.has_nodes else proposal.offer


def _compared_keys(version: Release, sent: Offer, current: Offer) -> list[str]:
    keys = sorted({*sent.keys, *current.keys})
    first = version.plan
    is_chosen = first.project.accepted_id and version.is_accepted
    return (
        [first.chosen_option.letter] if is_chosen and first.chosen_option.letter in keys else keys
    )


def _contents(published: Offer, entered: Offer, keys: list[str]) -> dict[Difference, object]:
    return {
        "prices": [_prices(published, key) for key in keys],
        "hardware": [_goods(published, key) for key in keys],
        "dates": _dates(published, keys),
        "texts": _texts(published, entered),
    }


def _differing(
    contents: dict[Difference, object], others: dict[Difference, object]
) -> tuple[Difference, ...]:
    return tuple(subject for subject in contents if contents[subject] != others[subject])


def _prices(offer: Offer, key: str) -> object:
    """Return an option's amounts. A change in the name of a product counts as hardware."""
    if key not in offer.keys:
        return None
    lines = Counter(
        ("" if line.group in GOODS else line.name, line.cents(key)) for line in lines_of(offer, key)
    )
    rates = offer.day_rate_cents, offer.after_hours_rate_cents, offer.work_unit
    return offer.currency, all_totals(offer)[key], vat(offer, key), rates, lines


def _goods(offer: Offer, key: str) -> Counter[tuple[str, float]]:
    goods = (line for line in lines_of(offer, key) if line.group in GOODS)
    return Counter((line.name, line.quantity(key)) for line in goods)


def _dates(offer: Offer, keys: list[str]) -> object:
    if not (offer.start_on and offer.valid_until):
        return None
    dates = calendar(offer)
    phases = [(planned.start, planned.end) for planned in dates.phases]
    times = []
    for key, work in offer.published.work.items() if offer.published else ():
        if key in keys:
            periods = work.overview.periods if work.overview else ()
            task_times = [task.when for task in work.tasks]
            times.append((work.outage_days, task_times, [period.when for period in periods]))
    return dates.decide_by, phases, [wave.day for wave in dates.waves], times


def _texts(published: Offer, entered: Offer) -> object:
    """Return what users wrote, and the opening, which says what the design is for."""
    offer = with_current_wording(entered)
    phases = [(phase.name, phase.result) for phase in offer.phases or ()]
    opening = published.published.opening if published.published else ""
    return [getattr(offer, name) for name in TEXT_FIELDS], phases, opening, published.reference
