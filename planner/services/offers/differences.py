"""Decides whether the client holds the current proposal, and what they lack if they do not."""

from collections import Counter
from dataclasses import replace
from typing import Literal

from planner.core.formatting import and_list
from planner.documents.proposal.english.offered_work import offered_work
from planner.documents.proposal.proposal import Proposal
from planner.models import Plan as PlanRow, Release, User
from planner.offers.prices import GOODS, all_totals, lines_of, vat
from planner.offers.schedule import calendar
from planner.offers.schema import OWN_TERMS, Offer
from planner.offers.stored_texts import with_current_wording
from planner.services.offers.drafts import draft
from planner.services.offers.released import offer_in
from planner.services.offers.storing import offer_at, read_offer

Difference = Literal["prices", "hardware", "dates", "texts"]

DATE_FIELDS = ("offered_on", "valid_until", "start_on")
TEXT_FIELDS = (
    *("reference", "title", "subtitle", "provider", "client", "situation", "goals"),
    *("options", "recommended", "featured", "opening", "paragraphs", "edits", "confirmed_waves"),
    *("duties", "assumptions", "exclusions", "scope", "questions", "tax_name"),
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
    kept_dates = {}
    for name in DATE_FIELDS:
        if getattr(entered, name) == getattr(entered_then, name):
            kept_dates[name] = getattr(sent, name)
    proposal = draft(version.plan, replace(entered, **kept_dates), user).prepared.proposal
    current = proposal.offer
    keys = _compared_keys(version.plan, sent, current)
    differs: dict[Difference, bool] = {
        "prices": any(_prices(sent, key) != _prices(current, key) for key in keys),
        "hardware": any(_goods(sent, key) != _goods(current, key) for key in keys),
        "dates": _have_dates_moved(sent, proposal, keys),
        "texts": _texts(entered_then) != _texts(entered),
    }
    return tuple(subject for subject, is_different in differs.items() if is_different)


def describe_differences(subjects: tuple[Difference, ...]) -> str:
    """Return a phrase such as "the prices and dates differ"."""
    verb = "differs" if subjects == ("hardware",) else "differ"
    return f"the {and_list(subjects)} {verb}"


def is_unedited(version: Release) -> bool:
    """Return whether neither the offer nor its plans have been saved since publishing."""
    stored, revision = version.offer, version.offer_revision
    if stored is None or revision is None or revision.number != stored.version:
        return False
    published = set()
    for option in version.plans.values():
        for reference in (option, *option.get("clusters", {}).values()):
            published.add((reference["code"], reference["revision"]))
    rows = PlanRow.objects.of_project(version.plan).filter(deleted_at=None)
    current = {(str(code), number) for code, number in rows.values_list("code", "version")}
    return published == current if version.plan.cluster else published <= current


def _compared_keys(first: PlanRow, sent: Offer, current: Offer) -> set[str]:
    keys = {*sent.keys, *current.keys}
    accepted_key = first.chosen_option.letter if first.project.accepted_id else ""
    return {accepted_key} if accepted_key in keys else keys


def _prices(offer: Offer, key: str) -> object:
    """Return an option's amounts. A change in the name of a product counts as hardware."""
    if key not in offer.keys:
        return None
    lines = Counter(
        ("" if line.group in GOODS else line.name, line.cents(key))
        for line in lines_of(offer, key)
        if not line.phase
    )
    rates = offer.day_rate_cents, offer.after_hours_rate_cents, offer.work_unit
    return offer.currency, all_totals(offer)[key], vat(offer, key), rates, lines


def _goods(offer: Offer, key: str) -> Counter[tuple[str, float]]:
    goods = (line for line in lines_of(offer, key) if line.group in GOODS)
    return Counter((line.name, line.quantity(key)) for line in goods)


def _have_dates_moved(sent: Offer, proposal: Proposal, keys: set[str]) -> bool:
    if not (sent.start_on and sent.valid_until):
        return False
    if _milestones(sent) != _milestones(proposal.offer):
        return True
    published_work = sent.published.work if sent.published else {}
    for key in keys & published_work.keys() & proposal.work.keys():
        days = published_work[key].outage_days
        if days is not None and days != offered_work(proposal, key).outage_days:
            return True
    return False


def _milestones(offer: Offer) -> object:
    dates = calendar(offer)
    phases = [(planned.start, planned.end) for planned in dates.phases]
    return dates.decide_by, phases, [wave.day for wave in dates.waves]


def _texts(entered: Offer) -> object:
    offer = with_current_wording(entered)
    phases = [(phase.name, phase.result) for phase in offer.phases or ()]
    return [getattr(offer, name) for name in TEXT_FIELDS], phases
