"""Reads, validates and writes offers in the ``cluster-offer/1`` JSON format.

Every validation error gives its location in the document and says how to fix it.
"""

import json
from collections import Counter
from collections.abc import Iterator
from dataclasses import fields
from difflib import get_close_matches
from functools import lru_cache
from itertools import chain
from typing import Any

from pydantic import ValidationError

from planner.engine.core.dates.maintenance_window import YEARS
from planner.engine.core.text.money import MAX_CENTS
from planner.engine.offers import schema
from planner.engine.offers.client_request import ClientRequest
from planner.engine.offers.payments import InvalidPaymentError, parse_payment_groups, unpaid_percent
from planner.engine.offers.placeholders import PLACEHOLDERS, placeholders_in, standard_fields
from planner.engine.offers.prices import IN_TOTAL
from planner.engine.offers.schema import FORMAT, Group, Offer, Price
from planner.engine.plan_json import (
    MAX_ERRORS,
    InvalidPlanError,
    PlanError,
    adapter,
    error_message,
    place_in_document,
    validate_document_text,
)
from planner.engine.schema.fields import without_fraction

MAX_OPTIONS = 3
MAX_CACHED_OFFERS = 8  # per process
EMPTY: tuple[object, ...] = (None, "", [], ())  # omitted when a price's piece is written
# Fields of prices and phases that are written only if they are set.
OPTIONAL_LINE_FIELDS = ("piece", "source", "priced_on", "owned", "includes", "supplies")
OPTIONAL_PRICE_FIELDS = (
    *OPTIONAL_LINE_FIELDS,
    "small_pack_cents",
    "deducted",
    "period",
    "priced_for",
)
# Migration fields that are omitted at these defaults.
MIGRATION_DEFAULTS = {
    "years": [3, 5],
    "left_out": [],
    "method_key": None,
    "tentative": False,
    "rollback_days": 0,
    "follows_tasks": False,
}
OPTIONAL_PUBLISHED_FIELDS = (
    "eases_guesses",
    "questions",
    "describes_extras",
    "backups",
    "recovery_hosts",
    "storage_gbps",
)
OPTIONAL_COST_FIELDS = ("paid_months", "source", "open")
OPTIONAL_OFFER_FIELDS = (
    "payment_days",
    "hardware_support_years",
    *schema.OWN_TERMS,
    "discount_percent",
    "price_notes",
    "vms_to_remediate",
    "other_clusters",
    "confirmed_waves",
    "featured",
    "conditions",
    "discount_group",
    "after_hours_rate_cents",
    "scope",
    "opening",
    "replaced_opening",
    "paragraphs",
    "published",
    "edits",
    "tax_name",
    "tax_on",
    "discount_cents",
    "labor_unit",
    "replaces_order",
    "date_style",
    "delivery_on",
    "finish_by",
    "second_tax_name",
    "second_tax_percent",
    "second_tax_on",
    "edition",
    "comparison",
    "rounding",
    "hardware_support_level",
    "request",
)
PARTS = (
    schema.Offer,
    schema.Provider,
    schema.Contact,
    schema.Buyer,
    schema.Situation,
    schema.Goal,
    schema.Option,
    schema.Price,
    schema.Piece,
    schema.Phase,
    schema.Payment,
    schema.Duties,
    schema.Question,
    schema.Term,
    schema.Scope,
    schema.Edit,
    schema.Comparison,
    schema.ComparedPrice,
    ClientRequest,
)
# The keys to suggest for a misspelled one. ``Option.suits`` is written as "for".
KEYS = sorted({"for", *(field.name for part in PARTS for field in fields(part))} - {"suits"})
# Replacements for Pydantic messages that are not helpful.
CLEARER_MESSAGES = {
    "missing": "is required. Add this field",
    "string_pattern_mismatch": "must be three uppercase letters, such as EUR",
}


class InvalidOfferError(InvalidPlanError):
    """The document is not a valid offer. ``errors`` lists all problems found."""


def loads(document: bytes | str) -> Offer:
    """Parse an offer, or raise ``InvalidOfferError`` with every error and its location."""
    try:
        text = validate_document_text(document, FORMAT)
    except InvalidPlanError as error:
        raise InvalidOfferError(error.errors) from None
    try:
        offer: Offer = adapter(Offer).validate_json(text)
    except ValidationError as error:
        raise InvalidOfferError(_readable_errors(error)) from None
    if faults := list(_faults(offer)):
        raise InvalidOfferError(faults)
    return offer


@lru_cache(maxsize=MAX_CACHED_OFFERS)
def stored_offer(document: str) -> Offer:
    """Parse an offer from the database, which one request reads many times."""
    return loads(document)


def dumps(offer: Offer) -> str:
    """Serialize an offer as canonical JSON, so that equal offers produce identical text.

    Fields that were added to the format later are written only if they are set, so that older
    offers keep their exact text.
    """
    data = adapter(Offer).dump_python(offer, mode="json", by_alias=True)
    for name in OPTIONAL_OFFER_FIELDS:  # Those that are set move to the end, in this order.
        value = data.pop(name)
        if value is not None:
            data[name] = value
    for price in data["prices"] or ():
        if piece := price["piece"]:
            price["piece"] = {name: value for name, value in piece.items() if value not in EMPTY}
        _omit_unset(price, OPTIONAL_PRICE_FIELDS)
    for phase in data["phases"] or ():
        _omit_unset(phase, (*OPTIONAL_LINE_FIELDS, "after_hours_days", "starts_on", "ends_on"))
    if offer.scope and offer.scope.creates_vms is None:
        del data["scope"]["creates_vms"]
    if offer.published:
        _omit_unpublished(data["published"])
    _omit_inferred(offer, data)
    if data["migration"]:
        _omit_migration_defaults(data["migration"])
    text = json.dumps(_without_fractions(data), ensure_ascii=False, indent=2, allow_nan=False)
    return f"{text}\n"


def _omit_unset(part: dict[str, Any], names: tuple[str, ...]) -> None:
    """Remove the named fields if they are empty, and otherwise move them to the end."""
    for name in names:
        if value := part.pop(name, None):
            part[name] = value


def _omit_unpublished(texts: dict[str, Any]) -> None:
    """Remove the fields that an earlier version did not publish, or that are empty."""
    for backup in texts["backups"]:
        if backup["immutable_days"] is None:
            del backup["has_copy"], backup["immutable_days"]
    _omit_unset(texts, OPTIONAL_PUBLISHED_FIELDS)
    for work in texts["work"].values():
        if work["outage_days"] is None:
            del work["outage_days"]
        _omit_unset(work, ("moved_warnings",))


def _omit_migration_defaults(migration: dict[str, Any]) -> None:
    for name, default in MIGRATION_DEFAULTS.items():
        if migration[name] == default:
            del migration[name]
    for cost in migration["costs"]:
        _omit_unset(cost, OPTIONAL_COST_FIELDS)


def _omit_inferred(offer: Offer, data: dict[str, Any]) -> None:
    """Remove the values that follow from names, so that older offers keep their exact text."""
    for phase, serialized in zip(offer.phases or (), data["phases"] or (), strict=True):
        if phase.explicit_kinds is None:
            del serialized["kinds"]
    for price, serialized in zip(offer.prices or (), data["prices"] or (), strict=True):
        if price.explicit_bundled is None:
            del serialized["bundled"]


def _without_fractions(value: Any) -> Any:
    """Recursively convert floats that are whole numbers to integers."""
    if isinstance(value, dict):
        return {key: _without_fractions(child) for key, child in value.items()}
    if isinstance(value, list):
        return [_without_fractions(child) for child in value]
    return without_fraction(value)


def _readable_errors(error: ValidationError) -> Iterator[PlanError]:
    for details in error.errors(include_url=False)[:MAX_ERRORS]:
        path = [step for step in details["loc"] if step != "[key]"]
        yield PlanError(place_in_document(path), _message(dict(details)))


def _message(error: dict[str, Any]) -> str:
    if error["type"] == "unexpected_keyword_argument":
        matches = get_close_matches(str(error["loc"][-1]), KEYS, n=1)
        advice = f"Did you mean “{matches[0]}”?" if matches else "Remove it"
        return f"is not a valid field in an offer file. {advice}"
    return CLEARER_MESSAGES.get(error["type"]) or error_message(error)


def _faults(offer: Offer) -> Iterator[PlanError]:
    """Return the errors that the schema cannot catch, such as contradictory values."""
    checks = (
        _check_options,
        _check_amounts,
        _check_dates,
        _check_taxes,
        _check_payments,
        _check_placeholders,
        _check_migration,
        _check_edits,
    )
    return chain.from_iterable(check(offer) for check in checks)


def _check_options(offer: Offer) -> Iterator[PlanError]:
    if len(offer.options) > MAX_OPTIONS:
        count = len(offer.options) - MAX_OPTIONS
        yield PlanError(
            "options", f"cannot contain more than {MAX_OPTIONS} options. Remove {count} of them"
        )
    for key, count in Counter(offer.keys).items():
        if count > 1:
            yield PlanError(
                "options", f"contains the key “{key}” more than once. Give each option a unique key"
            )
    for name, chosen in (("recommended", offer.recommended), ("featured", offer.featured)):
        if chosen and chosen not in offer.keys:
            yield PlanError(name, _no_option(offer, chosen))


def _no_option(offer: Offer, key: str) -> str:
    return f"refers to option “{key}”, which does not exist. Use {' or '.join(offer.keys)}"


def _check_amounts(offer: Offer) -> Iterator[PlanError]:
    if (offer.discount_percent or 0) > 100:
        yield PlanError("discount_percent", "must not exceed 100")
    if offer.discount_percent and offer.discount_cents:
        yield PlanError("discount_cents", "cannot be combined with “discount_percent”. Remove one")
    for name in ("day_rate_cents", "after_hours_rate_cents"):
        if (getattr(offer, name) or 0) % offer.units_per_day:
            yield PlanError(name, "must be eight times the hourly rate in whole cents")
    for index, price in enumerate(offer.prices or ()):
        if price.period and price.group != "yearly":
            yield PlanError(f"prices[{index}].period", "applies only to a recurring line")
        path = f"prices[{index}].quantity"
        yield from _check_quantities(offer, path, price.quantity, price.unit_price_cents)
    for index, phase in enumerate(offer.phases or ()):
        path = f"phases[{index}].days"
        highest_rate = max(offer.day_rate_cents or 0, offer.after_hours_rate_cents or 0)
        yield from _check_quantities(offer, path, phase.days, highest_rate)
        path = f"phases[{index}].after_hours_days"
        yield from _check_quantities(offer, path, phase.after_hours_days or {}, None)


def _check_quantities(
    offer: Offer, path: str, quantities: schema.Amounts, unit_price_cents: int | None
) -> Iterator[PlanError]:
    for key, quantity in quantities.items():
        if key not in offer.keys:
            yield PlanError(path, _no_option(offer, key))
        if quantity * (unit_price_cents or 0) > MAX_CENTS:
            yield PlanError(
                path,
                "results in a total of more than ten billion. Check the quantity and the "
                "price, which is in cents",
            )


def _check_migration(offer: Offer) -> Iterator[PlanError]:
    """Yield an error for each migration cost line that has the wrong number of amounts.

    A line needs two amounts for each period compared: one for staying and one for migrating.
    """
    if offer.migration is None:
        return
    years = offer.migration.years
    for index, cost in enumerate(offer.migration.costs):
        if len(cost.amounts_cents) != 2 * len(years):
            text = (
                f"must contain {2 * len(years)} amounts: a renewal cost and a migration cost for "
                "each period in “years”"
            )
            yield PlanError(f"migration.costs[{index}].amounts_cents", text)


def _check_edits(offer: Offer) -> Iterator[PlanError]:
    edits = offer.edits or ()
    if (excess := len(edits) - schema.MAX_EDITS) > 0:
        yield PlanError(
            "edits", f"cannot contain more than {schema.MAX_EDITS} edits. Remove {excess} of them"
        )
    targets = set()
    for index, edit in enumerate(edits):
        if edit.target in targets:
            yield PlanError(
                f"edits[{index}].replaces", "is the same as in an earlier edit. Remove one of them"
            )
        targets.add(edit.target)


def _check_dates(offer: Offer) -> Iterator[PlanError]:
    if offer.offered_on and offer.valid_until and offer.valid_until < offer.offered_on:
        yield PlanError(
            "valid_until", f"must not be earlier than the proposal date ({offer.offered_on})"
        )
    for name, day in (("delivery_on", offer.delivery_on), ("finish_by", offer.finish_by)):
        if day and int(day[:4]) not in YEARS:
            yield PlanError(name, f"must be in a year from {YEARS[0]} to {YEARS[-1]}")


def _check_taxes(offer: Offer) -> Iterator[PlanError]:
    names = {tax.name.casefold() for tax in offer.taxes}
    if (offer.second_tax_name or offer.second_tax_percent) and len(names) < 2:
        yield PlanError("second_tax_name", "must name the second tax, and differ from the first")


def _check_payments(offer: Offer) -> Iterator[PlanError]:
    payments = offer.payments or ()
    for index, payment in enumerate(payments):
        try:
            parse_payment_groups(payment)
        except InvalidPaymentError as error:
            yield PlanError(f"payments[{index}].of", str(error))
            return
    for group, percent in unpaid_percent(payments, _priced_groups(offer)).items():
        change = "Increase" if percent > 0 else "Reduce"
        yield PlanError(
            "payments",
            f"must add up to 100% of the price for {group.replace('licence', 'license')}. "
            f"{change} the percentages by {abs(percent):g} in total",
        )


def _priced_groups(offer: Offer) -> list[Group]:
    """Return which of the groups "hardware", "licences" and "services" an offer charges for.

    If the offer's price lines are not set, it is assumed to charge for hardware and licenses.
    """
    groups = (
        {"hardware", "licences"}
        if offer.prices is None
        else {price.group for price in offer.prices if not _is_unsold_license(price)}
    )
    if any(any(phase.days.values()) for phase in offer.phases or ()):
        groups.add("services")
    return [group for group in IN_TOTAL if group in groups]


def _is_unsold_license(price: Price) -> bool:
    return price.group == "licences" and not any(map(price.to_buy, price.quantity))


def _check_placeholders(offer: Offer) -> Iterator[PlanError]:
    if offer.published:  # They are filled in, and any braces come from a name.
        return
    for path, text in standard_fields(offer):
        for name in placeholders_in(text):
            if name not in PLACEHOLDERS:
                advice = f"Use one of the following: {_format_placeholders()}"
                yield PlanError(path, f"contains the unknown placeholder {{{name}}}. {advice}")


def _format_placeholders() -> str:
    return ", ".join(f"{{{name}}}" for name in PLACEHOLDERS)
