"""Extract server offers and license prices from a team's price list."""

import datetime
from collections import Counter
from collections.abc import Iterable, Sequence

from planner.core.formatting import format_rounded
from planner.core.price_list import HARDWARE, ListedPrice, plain_name
from planner.importers.server_list import ServerOffer
from planner.sizing.licenses import CORES_PRICED
from planner.sizing.prices import Price
from planner.vmware.move_settings import MoveSettings

LICENSES = {"windows server standard": "standard", "windows server datacenter": "datacenter"}


def servers_of(prices: Iterable[ListedPrice], currency: str = "") -> tuple[ServerOffer, ...]:
    """Return an offer for each server in the price list that has cores, memory and a price.

    If ``currency`` is given, prices in other currencies are skipped. Several configurations of the
    same model get their size appended to the name.
    """
    offers = [
        each
        for each in prices
        if each.kind == "server"
        and each.cores
        and each.memory_gib
        and each.cents
        and (not currency or each.currency in ("", currency))
    ]
    models = Counter(each.name for each in offers)
    return tuple(
        ServerOffer(
            name=each.name if models[each.name] == 1 else f"{each.name}, {_size(each)}",
            model=each.name,
            cores=each.cores or 0,
            memory_gib=each.memory_gib or 0,
            price=(each.cents or 0) / 100,
            currency=each.currency,
        )
        for each in offers
    )


def _size(price: ListedPrice) -> str:
    return f"{price.cores} cores, {format_rounded(price.memory_gib or 0)} GiB"


def currency_of(servers: Sequence[ServerOffer]) -> str:
    """Return the most common currency among the servers, or "" if none has a currency."""
    currencies = Counter(each.currency for each in servers if each.currency)
    return currencies.most_common(1)[0][0] if currencies else ""


def prices_from_settings(settings: MoveSettings) -> tuple[ListedPrice, ...]:
    """Return the server and license prices in the migration settings as price list entries.

    They are used to prefill the plan's first proposal.
    """
    currency = settings.costs.currency
    servers = (
        ListedPrice(
            kind="server",
            name=each.model or each.name,
            cents=round(100 * each.price),
            currency=each.currency or currency,
            cores=each.cores,
            memory_gib=each.memory_gib,
            priced_on=settings.servers_on,
        )
        for each in settings.servers
    )
    licenses = (
        ListedPrice(
            kind="licences",
            name=name,
            cents=round(100 * price.amount),
            currency=price.currency,
            unit=price.unit,
            priced_on=datetime.date.fromisoformat(price.date),
        )
        for name, key in LICENSES.items()
        if (price := settings.costs.prices.get(key))
    )
    return (*servers, *licenses)


def license_amounts(prices: Iterable[ListedPrice], currency: str) -> dict[str, float]:
    """Map each Windows Server edition to its price per 16 cores in the team's price list.

    Amounts are in currency units rather than cents. Prices in a currency other than ``currency``
    are skipped.
    """
    amounts: dict[str, float] = {}
    for each in prices:
        key = LICENSES.get(plain_name(each.name), "") if each.kind == "licences" else ""
        is_pack = "core" not in each.unit or str(CORES_PRICED) in each.unit
        if key and is_pack and each.cents is not None and each.currency in ("", currency):
            amounts.setdefault(key, each.cents / 100)
    return amounts


def find_listed_cost(
    prices: Iterable[ListedPrice], title: str, unit: str, currency: str
) -> Price | None:
    """Look up the price of a non-hardware cost item, such as backup, in the price list.

    Entries in a different unit or currency are ignored. Return None if nothing matches.
    """
    for each in prices:
        if (
            each.cents is not None
            and each.kind not in HARDWARE
            and each.currency in ("", currency)
            and each.unit in ("", unit)
            and plain_name(each.name) == plain_name(title)
        ):
            return Price(
                item=title,
                amount=each.cents / 100,
                currency=currency,
                unit=unit,
                date=each.priced_on.isoformat() if each.priced_on else "",
                source="price list",
                kind="list",
                confirmed=True,
                valid_until=each.valid_until,
            )
    return None
