"""Built-in Windows Server and VMware prices with sources. Users must enter all other prices."""

import datetime
from calendar import monthrange
from dataclasses import dataclass, replace
from typing import Any, Literal

from planner.engine.core.text.formatting import MONTHS
from planner.engine.sizing.licenses import LicensePrices

DAYS_CURRENT = 180  # age after which a price should be looked up again
MICROSOFT = (
    "microsoft.com/windows-server/pricing, as quoted by "
    "github.com/api-evangelist/microsoft-windows-server"
)
VCF_PAGE = "redresscompliance.com/vmware-cloud-foundation-licensing-download"
MIN_ORDER_PAGE = VCF_PAGE
VVF_PAGE = "redresscompliance.com/broadcom-vmware-vcf-vs-vvf-licensing-comparison-2026.html"


@dataclass(frozen=True, slots=True, kw_only=True)
class Price:
    """The price of one ``unit`` of an item, with its source and date.

    ``date`` is an ISO date, which may be partial, or "" if it is unknown. A ``list`` price is
    published by a vendor, and a ``quote`` is an offer to this client. An ``estimate`` is an
    adviser's figure, which a proposal treats as a missing price. ``confirmed`` means that a person
    has verified the price at its source.
    """

    item: str
    amount: float
    currency: str
    unit: str
    date: str
    source: str
    kind: Literal["list", "quote", "estimate"]
    confirmed: bool = False
    valid_until: datetime.date | None = None

    def days_old(self, today: datetime.date) -> int:
        """Return how many days old the price is.

        If only its month or year is known, count from the last day of that period.
        """
        numbers = [int(text) for text in self.date.split("-")]
        if len(numbers) == 3:
            return (today - datetime.date(*numbers)).days
        year = numbers[0]
        month = numbers[1] if len(numbers) == 2 else 12
        _, last_day = monthrange(year, month)
        return max(0, (today - datetime.date(year, month, last_day)).days)

    def why_old(self, today: datetime.date) -> str:
        """Return the reason why the price is out of date, or "" if it is still current."""
        if self.valid_until:
            return "no longer valid" if self.valid_until < today else ""
        if not self.date:
            return "undated"
        return f"more than {DAYS_CURRENT} days old" if self.days_old(today) > DAYS_CURRENT else ""

    @property
    def amount_text(self) -> str:
        """Return the currency and amount with up to four decimals, as prices per kWh need."""
        return f"{self.currency} {self.amount:,.4f}".rstrip("0").rstrip(".")

    @property
    def day(self) -> str:
        """Return the date as ``4 December 2026``, omitting the parts that are unknown."""
        match self.date.split("-"):
            case [year, month, day]:
                return f"{int(day)} {MONTHS[int(month) - 1]} {year}"
            case [year, month]:
                return f"{MONTHS[int(month) - 1]} {year}"
        return self.date

    @property
    def origin(self) -> str:
        """Return the price's source and date. A quote's date is the day when it was entered."""
        day = f"as of {self.day}" if self.day and self.kind == "quote" else self.day
        return ", ".join(filter(None, (self.source, day)))


def _price(item: str, amount: float, date: str, source: str, **more: Any) -> Price:
    """Create a ``Price`` in USD, by default a list price for a 16-core license.

    ``more`` sets or overrides other ``Price`` fields, such as ``unit`` and ``kind``.
    """
    usual: dict[str, Any] = {"unit": "16 cores", "kind": "list"}
    return Price(item=item, amount=amount, currency="USD", date=date, source=source, **usual | more)


_ANNUAL_ESTIMATE = {"unit": "core and year", "kind": "estimate"}
STANDARD = _price("Windows Server 2025 Standard", 1176, "2026-05-05", MICROSOFT)
DATACENTER = _price("Windows Server 2025 Datacenter", 6771, "2026-05-05", MICROSOFT)
CLOUD_FOUNDATION = _price("VMware Cloud Foundation", 350, "2026-06", VCF_PAGE, **_ANNUAL_ESTIMATE)
VSPHERE_FOUNDATION = _price("VMware vSphere Foundation", 135, "2026", VVF_PAGE, **_ANNUAL_ESTIMATE)
VMWARE = {  # by subscription and term in years
    ("vcf", 1): replace(CLOUD_FOUNDATION, amount=395, date="2026", source=VVF_PAGE),
    ("vcf", 3): CLOUD_FOUNDATION,
    ("vcf", 5): replace(CLOUD_FOUNDATION, amount=315, date="2026", source=VVF_PAGE),
    ("vvf", 1): replace(VSPHERE_FOUNDATION, amount=150),
    ("vvf", 3): VSPHERE_FOUNDATION,
    ("vvf", 5): replace(VSPHERE_FOUNDATION, amount=120),
}
LICENSE_PRICES = LicensePrices(STANDARD.amount, DATACENTER.amount)
