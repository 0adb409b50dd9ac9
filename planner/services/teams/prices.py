"""Reads and saves a team's price list."""

import hashlib
from collections import Counter
from collections.abc import Iterable, Sequence
from dataclasses import asdict, replace

from django.db import transaction
from django.utils import timezone

from planner.engine.core.price_list import ListedPrice
from planner.engine.core.text.formatting import pluralize
from planner.engine.importers.hardware_list import KINDS as MODELS
from planner.engine.vmware.costs import ITEMS, YEARLY_TOTAL
from planner.models import ListPrice, Team, User
from planner.services.teams.audit import record
from planner.services.teams.company import company_of

COLUMNS = tuple(ListedPrice.__dataclass_fields__)
LICENSES = ("Windows Server Datacenter", "Windows Server Standard")
RUNNING_COST_NAMES = tuple(item.title for key, item in ITEMS.items() if key != YEARLY_TOTAL)


class PriceListError(Exception):
    """Raised when a price list cannot be saved. The message is shown to the user."""


def price_list(team: Team) -> tuple[ListedPrice, ...]:
    return tuple(ListedPrice(**values) for values in team.prices.values(*COLUMNS))


def list_digest(prices: Iterable[ListedPrice]) -> str:
    return hashlib.sha256(repr(tuple(prices)).encode()).hexdigest()[:16]


@transaction.atomic
def save_price_list(*, team: Team, prices: Sequence[ListedPrice], seen: str, by: User) -> None:
    """Replace a team's price list.

    A price without a currency gets the team's currency. Each price is dated with the day on which
    its amount was entered. ``seen`` is the ``list_digest`` from when the form was loaded. Raise
    ``PriceListError`` if a colleague has changed the list since then, or if a price is listed
    twice.
    """
    team = Team.objects.select_for_update().get(pk=team.pk)
    before = price_list(team)
    if list_digest(before) != seen:
        raise PriceListError(
            "Your changes were not saved because a colleague has changed the price list. Your "
            "entries are still in the form. Save again to overwrite your colleague's changes."
        )
    currency = company_of(team).currency
    price_dates = {(price.key, price.cents): price.priced_on for price in before}
    prices = [replace(price, currency=price.currency or currency) for price in prices]
    today = timezone.localdate()
    prices = [
        replace(price, priced_on=price_dates.get((price.key, price.cents), today))
        for price in prices
    ]
    for key, count in Counter(price.key for price in prices).items():
        if count > 1:
            name = next(price.name for price in prices if price.key == key)
            raise PriceListError(
                f"The price list was not saved because {name} is listed {count} times with the "
                "same cores, memory, unit and currency. Change or remove the duplicates."
            )
    team.prices.all().delete()
    ListPrice.objects.bulk_create(
        ListPrice(team=team, position=index, **asdict(price)) for index, price in enumerate(prices)
    )
    event_text = f"saved the price list ({pluralize(len(prices), 'price')})"
    record(team=team, kind="prices.saved", text=event_text, by=by)


def names_to_price(team: Team) -> list[str]:
    """Return suggested price list item names: library hardware, licenses and running costs."""
    models = team.library.filter(kind__in=MODELS).values_list("name", flat=True)
    return [*dict.fromkeys([*models, *LICENSES, *RUNNING_COST_NAMES])]
