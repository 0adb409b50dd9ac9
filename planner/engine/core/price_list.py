"""The entries of a team's price list, and the lookup of hardware prices in it."""

import datetime
import re
from collections.abc import Iterable
from dataclasses import dataclass
from typing import Literal

from planner.engine.former_wording.price_names import FORMER_NAMES

PriceKind = Literal[
    "server", "array", "switch", "nic", "hba", "hardware", "licences", "services", "yearly", "day"
]
KINDS: dict[PriceKind, str] = {
    "server": "Server",
    "array": "Storage array",
    "switch": "Switch",
    "nic": "NIC",
    "hba": "HBA",
    "hardware": "Other hardware",
    "licences": "License",
    "services": "Service",
    "yearly": "Annual",
    "day": "Day rate",
}
HARDWARE = frozenset({"server", "array", "switch", "nic", "hba", "hardware"})


@dataclass(frozen=True, slots=True, kw_only=True)
class ListedPrice:
    """A price list entry: the price of one ``unit`` in cents, excluding VAT.

    ``cents`` is None if the price is not known yet. ``cores`` and ``memory_gib`` describe the
    server configuration at this price, because one model can have several. ``cost_cents`` is what
    the team pays and never appears in a document. ``priced_on`` is the day the price was entered,
    or None for prices from earlier versions of the application.
    """

    kind: PriceKind
    name: str
    cents: int | None = None
    currency: str = ""
    unit: str = ""
    cores: int | None = None
    memory_gib: float | None = None
    cost_cents: int | None = None
    valid_until: datetime.date | None = None
    priced_on: datetime.date | None = None

    @property
    def key(self) -> tuple[str, str, int | None, float | None, str, str]:
        name, unit = self.name.casefold(), self.unit.casefold()
        return self.kind, name, self.cores, self.memory_gib, unit, self.currency

    def is_old(self, today: datetime.date) -> bool:
        """Return whether the price has expired and needs a new quote."""
        return self.valid_until is not None and self.valid_until < today


def price_of(
    prices: Iterable[ListedPrice],
    *,
    kind: str,
    name: str,
    cores: int | None = None,
    memory_gib: float | None = None,
    currency: str = "",
    today: datetime.date,
) -> ListedPrice | None:
    """Return the best price list entry for a product, or None if none matches.

    ``name`` is the product's model, and ``cores`` and ``memory_gib`` give a server's configuration.
    An unexpired price is preferred to an expired one. After that, an entry for exactly this
    configuration is preferred to one that applies to any configuration. If ``name`` is empty, an
    entry is returned only if exactly one server model is listed with this configuration.
    """
    matches = []
    for price in prices:
        fits_size = price.cores in (None, cores) and price.memory_gib in (None, memory_gib)
        fits_currency = not currency or price.currency in ("", currency)
        if price.cents is not None and price.kind == kind and fits_size and fits_currency:
            matches.append(price)
    if name:
        matches = [price for price in matches if plain_name(price.name) == plain_name(name)]
    else:
        matches = [price for price in matches if price.cores and price.memory_gib]
        if len({plain_name(price.name) for price in matches}) != 1:
            return None

    def rank(price: ListedPrice) -> tuple[bool, int]:
        stated_sizes = [size for size in (price.cores, price.memory_gib) if size is not None]
        return not price.is_old(today), len(stated_sizes)

    return max(matches, key=rank, default=None)


def plain_name(name: str, *, keep_version: bool = False) -> str:
    """Normalize a product name for comparison, dropping the version from Windows Server names.

    The price of ``Windows Server 2025 Datacenter`` therefore applies to every version, unless
    ``keep_version`` is set. A name that an earlier version suggested equals its current form.
    """
    text = " ".join(name.casefold().split())
    for former, current in FORMER_NAMES.items():
        text = text.replace(former, current)
    return text if keep_version else re.sub(r"(?<=^windows server )20\d\d (?:r2 )?", "", text)
