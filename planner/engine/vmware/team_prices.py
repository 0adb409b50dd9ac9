"""Extract server offers and license prices from a team's price list."""

import datetime
from collections import Counter
from collections.abc import Iterable, Sequence
from dataclasses import replace

from planner.engine.core.price_list import HARDWARE, ListedPrice, plain_name
from planner.engine.importers.listed_processors import find_listed_processors
from planner.engine.importers.server_list import ServerOffer, named_by_size
from planner.engine.sizing.licenses import CORES_PRICED
from planner.engine.sizing.prices import Price
from planner.engine.vmware.move_settings import MoveSettings

LICENSES = {"windows server standard": "standard", "windows server datacenter": "datacenter"}


def servers_of(prices: Iterable[ListedPrice], currency: str = "") -> tuple[ServerOffer, ...]:
    """Return an offer for each server in the price list that has cores, memory and a price.

    If ``currency`` is given, prices in other currencies are skipped. Several configurations of the
    same model get their size appended to the name.
    """
    offers = [
        price
        for price in map(_with_named_cores, prices)
        if price.kind == "server"
        and price.cores
        and price.memory_gib
        and price.cents
        and (not currency or price.currency in ("", currency))
    ]
    servers = [
        ServerOffer(
            name=price.name,
            model=price.name,
            cores=price.cores or 0,
            memory_gib=price.memory_gib or 0,
            price=(price.cents or 0) / 100,
            currency=price.currency,
        )
        for price in offers
    ]
    return tuple(named_by_size(servers))


def _with_named_cores(price: ListedPrice) -> ListedPrice:
    processors = None if price.cores else find_listed_processors(price.name)
    return replace(price, cores=processors.cores or None) if processors else price


def currency_of(servers: Sequence[ServerOffer]) -> str:
    """Return the most common currency among the servers, or "" if none has a currency."""
    currencies = Counter(server.currency for server in servers if server.currency)
    return currencies.most_common(1)[0][0] if currencies else ""


def prices_from_settings(settings: MoveSettings) -> tuple[ListedPrice, ...]:
    """Return the server and license prices in the migration settings as price list entries.

    They are used to prefill the plan's first proposal.
    """
    currency = settings.costs.currency
    servers = (
        ListedPrice(
            kind="server",
            name=server.model or server.name,
            cents=round(100 * server.price),
            currency=server.currency or currency,
            cores=server.cores,
            memory_gib=server.memory_gib,
            priced_on=settings.servers_on,
        )
        for server in settings.servers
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
    for price in prices:
        key = LICENSES.get(plain_name(price.name), "") if price.kind == "licences" else ""
        # A unit that does not mention cores counts as the usual 16-core pack.
        is_pack = "core" not in price.unit or str(CORES_PRICED) in price.unit
        if key and is_pack and price.cents is not None and price.currency in ("", currency):
            amounts.setdefault(key, price.cents / 100)
    return amounts


def find_listed_cost(
    prices: Iterable[ListedPrice], title: str, unit: str, currency: str
) -> Price | None:
    """Look up the price of a non-hardware cost item, such as backup, in the price list.

    Entries in a different unit or currency are ignored. Return None if nothing matches.
    """
    for price in prices:
        if (
            price.cents is not None
            and price.kind not in HARDWARE
            and price.currency in ("", currency)
            and price.unit in ("", unit)
            and plain_name(price.name) == plain_name(title)
        ):
            return Price(
                item=title,
                amount=price.cents / 100,
                currency=currency,
                unit=unit,
                date=price.priced_on.isoformat() if price.priced_on else "",
                source="price list",
                kind="list",
                confirmed=True,
                valid_until=price.valid_until,
            )
    return None
