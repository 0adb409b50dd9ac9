"""Prefills a new offer from the team's proposal settings, its earlier offers and the plans."""

import datetime
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from dataclasses import replace
from typing import Any, Literal

from django.utils import timezone

from planner.engine.core.countries import country_of
from planner.engine.core.plan import Plan
from planner.engine.core.price_list import ListedPrice, plain_name, price_of
from planner.engine.documents.deal.price_lines import is_planned_purchase, suggested_lines
from planner.engine.documents.proposal.hardware_prices import plan_prices
from planner.engine.documents.proposal.languages import LANGUAGES
from planner.engine.offers.labor import billed_by
from planner.engine.offers.licenses import CORES_IN_A_PACK, is_pack
from planner.engine.offers.phases import (
    PAYMENTS,
    default_payments,
)
from planner.engine.offers.pieces import owned_pieces
from planner.engine.offers.placeholders import placeholders_in
from planner.engine.offers.prices import has_low_night_rate
from planner.engine.offers.schema import (
    Contact,
    Duties,
    Goal,
    Migration,
    Offer,
    Option,
    Piece,
    Price,
    Provider,
    Term,
)
from planner.engine.rules import check
from planner.engine.rules.problems import problems
from planner.models import (
    CompanyDetails,
    Plan as PlanRow,
    StandardText,
    Team,
    User,
)
from planner.services.offers.storing import current_offer, read_offer
from planner.services.offers.tax_defaults import suggested_taxes
from planner.services.offers.work_estimates import EARLIER_PROPOSAL, estimate_phases, recent_offers
from planner.services.teams.company import company_of, payments_of
from planner.services.teams.prices import price_list
from planner.services.teams.standard_texts import OWN_TERM_KINDS, Kind, texts_of

PRICE_LIST_KINDS = {
    "server": "server",
    "drive": "hardware",
    "upgrade": "hardware",
    "storage": "array",
    "switch": "switch",
    "licences": "licences",
}
MAX_OFFERS_FOR_PRICES = 50  # recent offers that are searched for prices
PRICE_LIST = "Price list"  # the source of a price


def new_offer(
    *,
    team: Team,
    plans: Mapping[str, Plan],
    options: Sequence[Option] = (),
    by: User | None = None,
    language: str = "en",
    entered: Sequence[ListedPrice] = (),
    migration_in: Callable[[str | None], Migration | None] | None = None,
    clients_last: Offer | None = None,
) -> Offer:
    """Return a new, unsaved offer that is prefilled with the team's defaults and known prices.

    ``plans`` maps each option's letter to its plan. ``entered`` holds prices that take precedence
    over the team's price list. Unknown prices are None, as are the dates, title and reference, for
    which the proposal supplies defaults. If the team has no contacts, the user ``by`` is the
    contact. ``migration_in`` returns the project's migration with its costs in a given currency.
    ``clients_last`` is a returning client's last offer, whose currency, taxes and signatory stay.
    """
    company = company_of(team)
    prices = (*entered, *price_list(team))
    last_offer = _last_offer(team)
    first_plan = next(iter(plans.values()))
    currency = _currency(company, prices, last_offer)
    earlier_offers = (offer for offer, _ in _earlier_offers(team))
    for_client = suggested_taxes(company, currency, earlier_offers, clients_last)
    for_client["date_style"] = date_style_in(company.country)
    if clients_last and clients_last.currency:
        currency = clients_last.currency
        last_offer = last_offer if last_offer.currency == currency else clients_last
        for_client |= {"date_style": clients_last.date_style, "client": clients_last.client}
    migration = migration_in(currency or None) if migration_in else None
    day_rate = _day_rate(prices, last_offer, currency)
    offer = Offer(
        currency=currency or None,
        rounding="currency",
        **for_client,
        provider=Provider(
            name=company.name or (last_offer.provider.name if team.personal else team.name),
            address=company.address or last_offer.provider.address,
            registration=company.registration or last_offer.provider.registration,
            contacts=_contacts(company, by),
        ),
        options=tuple(options),
        featured=_soundest_option(plans) if len(options) > 1 else None,
        prices=plan_prices(plans, LANGUAGES[language].texts),
        day_rate_cents=day_rate,
        after_hours_rate_cents=_after_hours_rate(last_offer, day_rate, currency),
        phases=estimate_phases(plans, migration, last_offer),
        migration=migration,
        **standard_parts(team, first_plan, language),
    )
    has_built_in_payments = offer.payments == PAYMENTS
    if has_built_in_payments:
        offer = replace(offer, payments=default_payments(plans))
    return with_known_prices(billed_by(last_offer.work_unit, offer), team, entered)


def date_style_in(country_code: str) -> Literal["month_first"] | None:
    country = country_of(country_code)
    return "month_first" if country and country.writes_month_first else None


def _soundest_option(plans: Mapping[str, Plan]) -> str:
    """Return the option that leaves the client's own hardware with the fewest faults."""
    if not any(map(owned_pieces, plans.values())):
        return next(iter(plans))
    fault_counts = {
        key: sum(problem.is_fault for problem in problems(plan, check(plan)))
        for key, plan in plans.items()
    }
    return min(plans, key=lambda key: fault_counts[key])


def _day_rate(prices: Iterable[ListedPrice], last_offer: Offer, currency: str) -> int | None:
    for price in prices:
        if price.kind == "day" and price.currency in ("", currency) and price.cents is not None:
            return price.cents
    return last_offer.day_rate_cents if last_offer.currency == currency else None


def _after_hours_rate(last_offer: Offer, day_rate: int | None, currency: str) -> int | None:
    """Take over the last rate for nights and weekends, as long as the day rate is the same."""
    is_alike = last_offer.currency == currency and last_offer.day_rate_cents == day_rate
    if not is_alike or has_low_night_rate(last_offer):
        return None
    return last_offer.after_hours_rate_cents


def known_day_rates(row: PlanRow, currency: str) -> Iterator[int]:
    """Yield the day rates in a currency from the price list, and then from other projects."""
    if listed_rate := _day_rate(price_list(row.team), Offer(), currency):
        yield listed_rate
    for stored in recent_offers(row.team).exclude(project=row.project)[:MAX_OFFERS_FOR_PRICES]:
        offer = read_offer(stored)
        if offer.currency == currency and offer.day_rate_cents:
            yield offer.day_rate_cents


def standard_parts(team: Team, plan: Plan, language: str = "en") -> dict[str, Any]:
    """Return the team's default payments and standard texts, keyed by ``Offer`` field name."""
    all_texts, has_team_texts = texts_of(team)
    company = company_of(team)
    texts = _usable_texts(all_texts, plan)
    payment_days = company.payment_days
    # A team's own terms may already say when payment is due.
    if payment_days is None and not has_team_texts:
        payment_days = LANGUAGES[language].texts.payment_days
    team_terms = {
        name: "\n".join(_texts_of_kind(texts, kind)) or None
        for name, kind in OWN_TERM_KINDS.items()
    }
    goals = [text for text in texts if text.kind == Kind.GOAL]
    terms = [text for text in texts if text.kind == Kind.TERM]
    return {
        "payments": payments_of(company, language),
        "payment_days": payment_days,
        **team_terms,
        "goals": tuple(Goal(goal=goal.title, proof=goal.text or None) for goal in goals),
        "duties": Duties(
            provider=_texts_of_kind(texts, Kind.OUR_DUTY),
            client=_texts_of_kind(texts, Kind.CLIENT_DUTY),
        ),
        "assumptions": _texts_of_kind(texts, Kind.ASSUMPTION),
        "exclusions": _texts_of_kind(texts, Kind.EXCLUSION),
        "terms": tuple(Term(title=term.title, text=term.text) for term in terms),
    }


def known_prices(row: PlanRow) -> tuple[str, tuple[ListedPrice, ...]]:
    """Return the currency and the prices to use for a plan outside of its proposal.

    The project's proposal takes precedence over the team's settings, which take precedence over the
    team's last proposal. Only license prices are taken from a proposal.
    """
    list_prices = price_list(row.team)
    stored = current_offer(row)
    project_offer = read_offer(stored) if stored else Offer()
    last_offer = _last_offer(row.team)
    currency = project_offer.currency or _currency(company_of(row.team), list_prices, last_offer)
    return currency, (*_license_prices(project_offer), *list_prices, *_license_prices(last_offer))


def _license_prices(offer: Offer) -> Iterator[ListedPrice]:
    for line in offer.prices or ():
        if line.piece and is_pack(line.piece) and line.unit_price_cents and offer.currency:
            name = line.piece.model
            cents = line.unit_price_cents
            yield ListedPrice(kind="licences", name=name, cents=cents, currency=offer.currency)


def _currency(company: CompanyDetails, prices: Iterable[ListedPrice], last_offer: Offer) -> str:
    list_currency = next((price.currency for price in prices if price.currency), "")
    return company.currency or list_currency or last_offer.currency or ""


def _last_offer(team: Team) -> Offer:
    """Return the team's newest offer that has a currency, or else an empty offer."""
    return next((offer for offer, _ in _earlier_offers(team) if offer.currency), Offer())


def with_known_prices(
    offer: Offer,
    team: Team,
    entered: Sequence[ListedPrice] = (),
    *,
    exact: bool = False,
    with_unnamed: bool = False,
) -> Offer:
    """Return the offer with missing prices filled in from the price list or earlier offers.

    The prices in ``entered`` take precedence, then the team's price list, then its earlier offers.
    With ``exact``, a list price that covers all configurations of a hardware model is skipped, so
    that somebody reviews the price after a plan change. A device without a model gets an earlier
    offer's price only ``with_unnamed``.
    """
    lines = offer.prices or ()
    if all(line.unit_price_cents is not None for line in lines):
        return offer
    list_prices = [*entered, *price_list(team)]
    if exact:
        list_prices = [price for price in list_prices if _is_exact(price)]
    currency = offer.currency or ""
    earlier_prices = _earlier_prices(team, currency)

    def fill_price(line: Price) -> Price:
        if line.unit_price_cents is not None or line.piece is None or line.piece.lacks:
            return line
        piece = _without_cluster(line.piece)
        if price := find_list_price(list_prices, piece, currency):
            day = price.priced_on.isoformat() if price.priced_on else None
            return replace(line, unit_price_cents=price.cents, source=PRICE_LIST, priced_on=day)
        is_comparable = with_unnamed or not is_unnamed_device(piece)
        if is_comparable and (earlier_line := earlier_prices.get(piece)):
            return replace(
                line,
                unit_price_cents=earlier_line.unit_price_cents,
                source=earlier_line.source or EARLIER_PROPOSAL,
                priced_on=earlier_line.priced_on,
            )
        return line

    return replace(offer, prices=tuple(map(fill_price, lines)))


def with_known_cables(offer: Offer, team: Team, plans: Mapping[str, Plan]) -> Offer:
    """Price the cables as an earlier offer did. Other side purchases depend on the product."""
    cables = [line for line in suggested_lines(offer, plans) if line.supplies == "cables"]
    for earlier, saved_on in _earlier_offers(team) if cables else ():
        for line in filter(is_planned_purchase, earlier.prices or ()):
            is_alike = line.supplies == "cables" and earlier.currency == offer.currency
            if is_alike and line.unit_price_cents:
                remembered = replace(
                    cables[0],
                    unit_price_cents=line.unit_price_cents,
                    source=EARLIER_PROPOSAL,
                    priced_on=line.priced_on or saved_on.isoformat(),
                )
                return replace(offer, prices=(*(offer.prices or ()), remembered))
    return offer


def is_unnamed_device(piece: Piece) -> bool:
    """Return whether an earlier price for this item may have been quoted for another product."""
    return piece.kind in ("server", "storage", "switch") and not piece.model


def price_hints(offer: Offer, team: Team) -> dict[Piece, Price]:
    """Return the earlier price line of each unnamed device that has no price yet."""
    unpriced = [line.piece for line in offer.prices or () if line.unit_price_cents is None]
    pieces = [piece for piece in unpriced if piece and is_unnamed_device(piece)]
    earlier_prices = _earlier_prices(team, offer.currency or "") if pieces else {}
    hints = {}
    for piece in pieces:
        if earlier_line := earlier_prices.get(_without_cluster(piece)):
            hints[piece] = earlier_line
    return hints


def _earlier_prices(team: Team, currency: str) -> dict[Piece, Price]:
    """Return the newest price line for each item in the team's recent offers."""
    prices: dict[Piece, Price] = {}
    for offer, saved_on in _earlier_offers(team):
        if offer.currency != currency:
            continue
        for line in offer.prices or ():
            if line.piece and line.unit_price_cents:  # 0 means that the client already owned it
                dated_line = replace(line, priced_on=line.priced_on or saved_on.isoformat())
                prices.setdefault(_without_cluster(line.piece), dated_line)
    return prices


def _without_cluster(piece: Piece) -> Piece:
    """Return a hardware or license item with its cluster name cleared, for looking up a price.

    An item costs the same in every cluster.
    """
    return replace(piece, cluster="")


def _is_exact(price: ListedPrice) -> bool:
    """Return whether a list price is for one configuration, rather than for any size of a model."""
    if price.kind == "server":
        return bool(price.cores and price.memory_gib)
    return price.kind != "array"


def _earlier_offers(team: Team) -> Iterator[tuple[Offer, datetime.date]]:
    """Yield a team's recent offers with the date of their last save, newest first."""
    for offer in recent_offers(team)[:MAX_OFFERS_FOR_PRICES]:
        yield read_offer(offer), timezone.localdate(offer.changed_at)


def find_list_price(
    prices: Iterable[ListedPrice], piece: Piece, currency: str = ""
) -> ListedPrice | None:
    """Return the price list entry for ``piece``, a hardware or license item, or None.

    For a license that is sold in core packs, an entry priced by core only matches if it is for one
    whole pack (``CORES_IN_A_PACK`` cores). Other licenses need an entry whose name includes their
    version.
    """
    if is_pack(piece):
        prices = [
            price
            for price in prices
            if "core" not in price.unit or str(CORES_IN_A_PACK) in price.unit
        ]
    elif piece.kind == "licences":
        name = plain_name(LANGUAGES["en"].texts.price_names([piece])[piece], keep_version=True)
        prices = [
            price
            for price in prices
            if "core" not in price.unit and plain_name(price.name, keep_version=True) == name
        ]
    return price_of(
        prices,
        kind=PRICE_LIST_KINDS[piece.kind],
        name=piece.model,
        cores=piece.cores,
        memory_gib=piece.memory_gib,
        currency=currency,
        today=timezone.localdate(),
    )


def _contacts(company: CompanyDetails, by: User | None) -> tuple[Contact, ...]:
    contacts = tuple(Contact(**contact) for contact in company.contacts)
    if not contacts and by:
        return (Contact(name=str(by), email=by.email),)
    return contacts


def _usable_texts(texts: Iterable[StandardText], plan: Plan) -> list[StandardText]:
    """Return the standard proposal texts that the team has selected and that suit this plan.

    A text is left out if it has a placeholder for servers or VMs and the plan has none.
    """
    placeholder_values = {"servers": plan.nodes, "systems": plan.vms}
    lacking = {name for name, value in placeholder_values.items() if not value}
    return [
        text
        for text in texts
        if text.chosen and not lacking.intersection(placeholders_in(f"{text.title} {text.text}"))
    ]


def _texts_of_kind(texts: Iterable[StandardText], kind: str) -> tuple[str, ...]:
    return tuple(text.text for text in texts if text.kind == kind)
