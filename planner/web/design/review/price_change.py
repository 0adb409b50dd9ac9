"""Compares a project's proposal before and after an edit that has not been saved yet."""

from collections import defaultdict
from dataclasses import dataclass, replace

from planner.engine.core.running.device_ids import with_keys_updated
from planner.engine.documents.proposal.english.words import money
from planner.engine.documents.proposal.hardware_prices import plan_prices
from planner.engine.documents.proposal.languages import LANGUAGES
from planner.engine.offers.pieces import with_times_sign
from planner.engine.offers.prices import lines_of, total
from planner.engine.offers.schema import Offer, Piece
from planner.models import User
from planner.services.offers.drafts import draft
from planner.services.offers.offer_defaults import known_prices, with_known_prices
from planner.services.offers.storing import current_offer, read_offer
from planner.services.plans.shared_changes import PlanChange
from planner.services.plans.started_waves import with_started_waves

TEXTS = LANGUAGES["en"].texts


@dataclass(frozen=True, slots=True)
class PriceChange:
    """The price difference in cents that an edit causes.

    ``missing`` names the added or removed items that have no price. If there are any, ``cents`` is
    None. ``notes`` are sentences that say what the difference covers.
    """

    cents: int | None
    currency: str | None
    missing: tuple[str, ...]
    notes: tuple[str, ...]

    @property
    def text(self) -> str:
        if self.cents is None:
            return "price change not yet known"
        if not self.cents:
            return "no price change"
        return f"{_money(abs(self.cents), self.currency)} {'more' if self.cents > 0 else 'less'}"


@dataclass(frozen=True, slots=True)
class _Offers:
    """An offer before and after the edit of its option ``key``."""

    old: Offer
    new: Offer
    key: str


def price_change(change: PlanChange, user: User) -> PriceChange | None:
    """Return the net price difference, or None if nothing has a price.

    An item without a price gets the one that the proposal's editor would suggest.
    """
    proposed = _proposed_offers(change, user)
    offers = proposed or _hardware_offers(change)
    key = offers.key
    old = with_known_prices(_with_own_prices(offers.old), change.row.team, exact=bool(proposed))
    new = with_known_prices(_with_own_prices(offers.new), change.row.team, exact=bool(proposed))
    has_prices = any(line.unit_price_cents is not None for line in lines_of(old, key))
    if not has_prices and not _priced_total(new, key):
        return None
    missing = _unpriced_changes(old, new, key)
    cents = None if missing else _priced_total(new, key) - _priced_total(old, key)
    notes = (
        _describe_proposal(proposed) if proposed else ["This covers hardware and licenses only."]
    )
    return PriceChange(cents, old.currency, missing, tuple(notes))


def _proposed_offers(change: PlanChange, user: User) -> _Offers | None:
    """Return the offers as the proposal prints them, or None if no proposal includes the plan."""
    row = change.row
    stored = current_offer(row)
    if stored is None:
        return None
    offer = read_offer(stored)
    before = draft(row.proposal_plan, offer, user)
    option = row.proposal_plan if row.cluster else row
    key = next((key for key, offered in before.rows.items() if offered == option), None)
    if key is None:
        return None
    # Saving keeps the edited tasks and the started waves, on which the days of work depend.
    plan = with_started_waves(row, change.old, with_keys_updated(change.old, change.new))
    after = draft(row.proposal_plan, offer, user, unsaved={row: plan})
    return _Offers(before.prepared.proposal.offer, after.prepared.proposal.offer, key)


def _hardware_offers(change: PlanChange) -> _Offers:
    currency, _ = known_prices(change.row)
    empty = Offer(currency=currency or None)
    return _Offers(
        old=replace(empty, prices=plan_prices({empty.best: change.old}, TEXTS)),
        new=replace(empty, prices=plan_prices({empty.best: change.new}, TEXTS)),
        key=empty.best,
    )


def _with_own_prices(offer: Offer) -> Offer:
    """Price the items whose entered quantity is outdated. A price of 0 covers no further units."""
    lines = list(offer.prices or ())
    priced = {line.piece: line for line in lines if line.unit_price_cents and not line.is_extra}
    for index, line in enumerate(lines):
        if line.unit_price_cents is None and line.piece and line.piece in priced:
            lines[index] = replace(priced[line.piece], quantity=line.quantity)
    return replace(offer, prices=tuple(lines))


def _priced_total(offer: Offer, key: str) -> int:
    """Return an option's total without the lines that have no price."""
    prices = tuple(line for line in offer.prices or () if line.unit_price_cents is not None)
    return total(replace(offer, prices=prices, day_rate_cents=offer.day_rate_cents or 0), key) or 0


def _unpriced_changes(old: Offer, new: Offer, key: str) -> tuple[str, ...]:
    """Return the names of the lines that have no price, and whose quantity changes."""
    differences: defaultdict[Piece | str, float] = defaultdict(float)
    pieces = []
    for offer, sign in ((old, -1), (new, 1)):
        for line in lines_of(offer, key):
            piece = line.piece and with_times_sign(line.piece)
            if piece:
                pieces.append(piece)
            if line.unit_price_cents is None and not line.is_extra:
                differences[piece or line.name] += sign * line.quantity(key)
    names = TEXTS.price_names(dict.fromkeys(pieces))
    changed = [item for item, difference in differences.items() if difference]
    return tuple(names[item] if isinstance(item, Piece) else item for item in changed)


def _describe_proposal(offers: _Offers) -> list[str]:
    old, new, key = offers.old, offers.new, offers.key
    old_total, new_total = total(old, key), total(new, key)
    sentences = []
    if new_total is None:
        sentences.append("The proposal will have a total once you complete its prices.")
    elif old_total is not None and old_total != new_total:
        sentences.append(
            f"The proposal's total changes from {_money(old_total, old.currency)} to "
            f"{_money(new_total, new.currency)}."
        )
    old_work, new_work = (_days(offer, key) * new.units_per_day for offer in (old, new))
    if old_work != new_work:
        sentences.append(f"The {new.work_unit}s of work change from {old_work:g} to {new_work:g}.")
    return sentences


def _days(offer: Offer, key: str) -> float:
    return sum(phase.days.get(key, 0) for phase in offer.phases or ())


def _money(cents: int, currency: str | None) -> str:
    return money(cents, currency, exact=bool(cents % 100))
