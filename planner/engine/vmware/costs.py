"""Compares the running costs of staying on VMware with those of migrating to Hyper-V.

The prices in the proposal itself are not included. A *period* is a number of years over which the
costs are compared, and a *term* is the length of a VMware subscription. A *line* is a category of
annual costs, such as backup, and needs the prices of one or more *items*. Amounts come in pairs,
for the two scenarios *stay* and *move*.
"""

import math
from collections import defaultdict
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass, field, replace
from fractions import Fraction

from planner.engine.core.price_list import ListedPrice
from planner.engine.core.text.formatting import and_list, pluralize
from planner.engine.importers.vms.inventory import SourceHost
from planner.engine.sizing.licenses import exact, round_half_up
from planner.engine.sizing.prices import VMWARE, Price
from planner.engine.vmware.move_settings import CostSettings, Renewal
from planner.engine.vmware.team_prices import find_listed_cost

MIN_CORES_PER_PROCESSOR = 16  # knowledge.broadcom.com/external/article/313548
MIN_CORES_PER_ORDER = 72  # from an adviser's report, disputed: prices.MIN_ORDER_PAGE
TERMS = (1, 3, 5)  # VMware subscription terms, in years
YEARLY_TOTAL = "vmware_total"  # the key of a client's quote, which replaces the prices per core
HOURS_PER_YEAR = 8760
PRODUCT_NAMES = {"vcf": "VMware Cloud Foundation", "vvf": "VMware vSphere Foundation"}


@dataclass(frozen=True, slots=True)
class CostItem:
    """An item in the cost comparison.

    ``unit`` is the unit as price lists store it, and ``per`` is how it is written after an amount.
    """

    title: str
    unit: str
    per: str


def vmware_item(renewal: str, years: int) -> str:
    """Return the price list key for the VMware product ``renewal`` on a term of ``years`` years.

    An example is ``vcf_5``. The three-year key has no suffix, for compatibility with earlier
    Clusterwright releases.
    """
    return renewal if years == 3 else f"{renewal}_{years}"


ITEMS = {
    YEARLY_TOTAL: CostItem("VMware renewal quote", "year, in total", "per year, in total"),
    **{
        vmware_item(renewal, years): CostItem(
            f"{title}, {pluralize(years, 'year')}", "core and year", "per core per year"
        )
        for renewal, title in PRODUCT_NAMES.items()
        for years in TERMS
    },
    "backup": CostItem("Backup for Hyper-V", "year, in total", "per year, in total"),
    "old_backup": CostItem("Backup for VMware", "year, in total", "per year, in total"),
    "support": CostItem("Support for the new servers", "server and year", "per server per year"),
    "old_support": CostItem(
        "Support for the existing servers", "year, in total", "per year, in total"
    ),
    "power": CostItem("Electricity", "kWh", "per kWh"),
    "system_center": CostItem("System Center", "in total", "in total"),
    "training": CostItem("Training", "in total", "in total"),
    "cals": CostItem("Client access licenses", "in total", "in total"),
}
SHIPPED = {vmware_item(renewal, years): price for (renewal, years), price in VMWARE.items()}
LINES = {"backup": "Backup", "support": "Server support", "power": "Electricity"}
OPTIONAL = ("system_center", "training", "cals")  # compared once they have a price


def vmware_cores(hosts: Iterable[tuple[int, int]]) -> int | None:
    """Return the cores that VMware bills for hosts given as (sockets, cores per socket).

    Return None if any host has no cores, because its size is then unknown.
    """
    sizes = [*hosts]
    if not all(cores for _, cores in sizes):
        return None
    return sum(processors * max(MIN_CORES_PER_PROCESSOR, cores) for processors, cores in sizes)


def cores_billed(hosts: Iterable[SourceHost]) -> int | None:
    """Return the cores that VMware bills for the hosts in an export, or None if unknown."""
    sizes = []
    for host in hosts:
        sockets = host.sockets or 1
        sizes.append((sockets, math.ceil((host.cores or 0) / sockets)))
    return vmware_cores(sizes)


@dataclass(frozen=True, slots=True, kw_only=True)
class CostFacts:
    """The quantities that the cost comparison is calculated from.

    ``vmware_cores`` is the number of cores that VMware bills for the existing hosts, and
    ``new_vmware_cores`` the number that it would bill for the new servers. ``nodes`` and ``watts``
    are the count and total power of the new servers. Unknown cores and watts are 0.

    VMware has to be renewed if ``months_until_moved`` is above 0. Both platforms run in parallel
    for ``months_together``. ``vms_left`` counts the VMs on the existing hosts that are not
    migrated.
    """

    nodes: int
    vmware_cores: int
    new_vmware_cores: int
    months_until_moved: float
    months_together: int = 0
    watts: float = 0
    vms_left: int = 0


def sum_of_facts(facts: Iterable[CostFacts]) -> CostFacts:
    """Return the combined cost facts of several clusters that are migrated at the same time."""
    clusters = [*facts]
    watts = [cluster.watts for cluster in clusters]
    return CostFacts(
        nodes=sum(cluster.nodes for cluster in clusters),
        vmware_cores=sum(cluster.vmware_cores for cluster in clusters),
        new_vmware_cores=sum(cluster.new_vmware_cores for cluster in clusters),
        months_until_moved=max(cluster.months_until_moved for cluster in clusters),
        months_together=max(cluster.months_together for cluster in clusters),
        watts=sum(watts) if all(watts) else 0,
    )


@dataclass(frozen=True, slots=True)
class CostRow:
    """A row in the cost comparison between staying on VMware and migrating to Hyper-V.

    ``amounts`` has a (stay, migrate) pair in cents for each period, or None if it is not priced.
    ``paid_months`` says for how many months the cost is paid in each of the two scenarios: None for
    the whole period, and 0 for a one-time payment.
    """

    item: str
    note: str
    amounts: tuple[tuple[int, int] | None, ...]
    paid_months: tuple[int | None, int | None] = (None, None)
    source: str = ""
    open: str = ""


@dataclass(frozen=True, slots=True)
class RunningCosts:
    """The running costs of staying on VMware and of migrating, without currency conversion.

    Each price comes from this plan's settings, or else from the team's price list in ``listed``, or
    else, if ``with_estimates`` is set, from an adviser's estimate. ``periods`` lists the numbers of
    years that can be compared.
    """

    settings: CostSettings
    facts: CostFacts
    listed: Sequence[ListedPrice] = field(default=(), repr=False)
    with_estimates: bool = True
    periods: tuple[int, ...] = TERMS

    @property
    def years(self) -> tuple[int, ...]:
        """Return the periods, in years, over which the costs are compared.

        If a VMware subscription term is selected, only multiples of that term are returned.
        """
        return tuple(period for period in self.periods if period % self._term(period) == 0)

    @property
    def quoted(self) -> RunningCosts | None:
        """Return a copy of this cost comparison without estimated prices, for a proposal.

        It only covers the periods for which there is a quoted VMware price. Return None if there is
        no such period.
        """
        final = replace(self, with_estimates=False)
        amounts = dict(zip(final.years, final.vmware.amounts, strict=True))
        years = tuple(period for period in final.years if amounts[period])
        return replace(final, periods=years) if years else None

    @property
    def months(self) -> float:
        """Return the months for which VMware must be renewed until all VMs are migrated."""
        entered = self.settings.months_until_moved
        return self.facts.months_until_moved if entered is None else entered

    @property
    def renewed_years(self) -> int:
        """Return the VMware renewal needed for the migration, rounded up to whole years."""
        return math.ceil(self.months / 12)

    def price(self, key: str) -> Price | None:
        """Return an item's price, or None if there is none in the selected currency."""
        entered = self.settings.prices.get(key)
        currency = self.settings.currency
        if entered and entered.currency == currency:
            return entered
        if key == YEARLY_TOTAL:  # It is for one client, so no price list has it.
            return None
        if list_price := find_listed_cost(self.listed, ITEMS[key].title, ITEMS[key].unit, currency):
            return list_price
        shipped = SHIPPED.get(key) if self.with_estimates else None
        return shipped if shipped and shipped.currency == currency else None

    @property
    def has_yearly_total(self) -> bool:
        return self.price(YEARLY_TOTAL) is not None

    def is_final(self, key: str) -> bool:
        """Return whether an item has a price that is not an estimate, as a proposal requires."""
        price = self.price(key)
        return price is not None and price.kind != "estimate"

    @property
    def lines(self) -> dict[str, tuple[str, ...]]:
        """Map each cost category in the comparison to the keys of the prices that it needs.

        An example is ``"backup": ("backup", "old_backup")``. The categories are backup, support and
        power, unless the settings exclude them.
        """
        replaces_hosts = self.settings.replaces_hosts
        prices = {
            "backup": ("backup", "old_backup"),
            "support": ("support",) if replaces_hosts else ("support", "old_support"),
            "power": ("power",),
        }
        return {
            key: price_keys
            for key, price_keys in prices.items()
            if key not in self.settings.left_out
        }

    @property
    def items(self) -> tuple[str, ...]:
        """Return the keys of all items that need a price, in the order of the comparison."""
        terms = {self._term(years) for years in self.years}
        if self.renewed_years:
            terms.add(1)
        per_core = [vmware_item(self.settings.renewal, years) for years in sorted(terms)]
        vmware = [YEARLY_TOTAL] if self.has_yearly_total else per_core
        return (*vmware, *(key for keys in self.lines.values() for key in keys))

    @property
    def has_estimates(self) -> bool:
        """Return whether any price in the comparison is an adviser's estimate."""
        prices = (self.price(key) for key in self.items)
        return any(price and price.kind == "estimate" for price in prices)

    def billable_cores(self, cores: int) -> int:
        """Return the number of cores that VMware bills for an order of ``cores``.

        VMware's minimum order size applies if it is enabled in the settings.
        """
        return max(cores, MIN_CORES_PER_ORDER) if self.settings.least_order and cores else cores

    def _term(self, years: int) -> int:
        """Return the VMware subscription term, in years, for a comparison over ``years`` years.

        This is the term selected in the settings, or else the whole period.
        """
        return self.settings.term or years

    def rows(self) -> Iterator[CostRow]:
        """Yield the comparison rows. A row that lacks a price has no amounts on either side."""
        yield self.vmware
        yearly: dict[str, tuple[Fraction, Fraction]] = {}
        for key, prices in self.lines.items():
            stay, move, note = self._annual_costs(key)
            if missing := [*self._missing_values(key, prices)]:
                no_amounts = (None,) * len(self.years)
                yield CostRow(LINES[key], "", no_amounts, open=and_list(missing))
                continue
            yearly[key] = stay, move
            amounts = tuple((_cents(stay * years), _cents(move * years)) for years in self.years)
            yield CostRow(LINES[key], note, amounts, source=self._sources(prices))
        yield from self._parallel_operation(yearly)
        yield from self._one_time_costs()

    def _one_time_costs(self) -> Iterator[CostRow]:
        for key in OPTIONAL:
            if self.price(key):
                once = _cents(self._amount(key))
                stay_once = once if key == "cals" else 0  # VMs need them on every platform
                each_period = ((stay_once, once),) * len(self.years)
                yield CostRow(
                    item=ITEMS[key].title,
                    note="",
                    amounts=each_period,
                    paid_months=(0, 0),
                    source=self._sources((key,)),
                )

    @property
    def watts(self) -> tuple[float, float]:
        """Return the hosts' total power in watts as a pair: staying on VMware, and migrating.

        An unknown value is 0.
        """
        new = self.facts.watts if self.settings.new_watts is None else self.settings.new_watts
        if self.settings.replaces_hosts:
            return new, new
        return self.settings.old_watts or 0, new

    def _annual_costs(self, key: str) -> tuple[Fraction, Fraction, str]:
        """Return the annual cost of the category ``key`` as (on VMware, on Hyper-V, note)."""
        if key == "power":
            stay_watts, move_watts = self.watts
            per_watt = self._amount("power") * HOURS_PER_YEAR / 1000
            note = f"{stay_watts:,g} W if you stay, {move_watts:,g} W if you migrate"
            return per_watt * exact(stay_watts), per_watt * exact(move_watts), note
        if key == "support":
            move = self._amount("support") * self.facts.nodes
            stay = move if self.settings.replaces_hosts else self._amount("old_support")
            return stay, move, ""
        return self._amount("old_backup"), self._amount("backup"), ""

    def _missing_values(self, key: str, prices: Sequence[str]) -> Iterator[str]:
        """Yield a message for each price or wattage that the cost category ``key`` lacks.

        ``prices`` holds the keys of the prices that the category needs.
        """
        for price_key in prices:
            if self.price(price_key) is None:
                yield f"the price for “{ITEMS[price_key].title}” is missing"
        if key == "power":
            stay_watts, move_watts = self.watts
            if not stay_watts:
                yield "the power consumption of the existing hosts is unknown"
            if not move_watts:
                yield "the power consumption of the new hosts is unknown"

    @property
    def vmware(self) -> CostRow:
        """Return the cost row for the VMware subscription.

        A client who migrates renews it year by year until the last VM has been migrated.
        """
        if self.has_yearly_total:
            return self._vmware_from_total()
        if reason := self._why_cores_are_unknown():
            return CostRow("VMware", "", (None,) * len(self.years), open=reason)
        product = self.settings.renewal
        amounts: list[tuple[int, int] | None] = []
        unpriced_terms: set[int] = set()
        for years in self.years:
            if terms := self._unpriced_terms(years):
                unpriced_terms |= terms
                amounts.append(None)
                continue
            term_price = self._amount(vmware_item(product, self._term(years)))
            one_year_price = self._amount(vmware_item(product, 1))
            stay = self._cores_if_staying * years * term_price
            move = self._current_cores * min(self.renewed_years, years) * one_year_price
            amounts.append((_cents(stay), _cents(move)))
        why_open = ""
        if unpriced_terms:
            noun = "terms" if len(unpriced_terms) > 1 else "a term"
            lengths = of_years(unpriced_terms)
            why_open = f"{PRODUCT_NAMES[product]} has not been priced for {noun} of {lengths}"
        return CostRow(
            item="VMware",
            note=self._vmware_note(),
            amounts=tuple(amounts),
            paid_months=(None, 12 * self.renewed_years),
            source=self._sources(key for key in self.items if key in SHIPPED),
            open=why_open,
        )

    def _vmware_from_total(self) -> CostRow:
        yearly = self._amount(YEARLY_TOTAL)
        renewal = pluralize(self.renewed_years, "year") if self.renewed_years else "no renewal"
        return CostRow(
            item="VMware",
            note=f"the quoted amount each year if you stay; {renewal} if you migrate",
            amounts=tuple(
                (_cents(yearly * years), _cents(yearly * min(self.renewed_years, years)))
                for years in self.years
            ),
            paid_months=(None, 12 * self.renewed_years),
            source=self._sources((YEARLY_TOTAL,)),
        )

    @property
    def _current_cores(self) -> int:
        return self.billable_cores(self.facts.vmware_cores)

    @property
    def _cores_if_staying(self) -> int:
        if self.settings.replaces_hosts:
            return self.billable_cores(self.facts.new_vmware_cores)
        return self._current_cores

    def _why_cores_are_unknown(self) -> str:
        if self.facts.vms_left and not self.settings.vmware_cores:
            return (
                f"the existing hosts also run {pluralize(self.facts.vms_left, 'VM')} outside this "
                "migration, so enter the number of cores for the migrated VMs only"
            )
        if not (self._current_cores and self._cores_if_staying):
            return "the number of cores licensed for VMware is unknown"
        return ""

    def _unpriced_terms(self, years: int) -> set[int]:
        """Return the subscription terms whose price a comparison over ``years`` years lacks."""
        terms = {self._term(years)}
        if self.renewed_years:
            terms.add(1)
        product = self.settings.renewal
        return {term for term in terms if self.price(vmware_item(product, term)) is None}

    def _vmware_note(self) -> str:
        servers = " on the new servers" if self.settings.replaces_hosts else ""
        staying = f"{self._cores_if_staying:,} cores{servers} if you stay"
        if self.settings.term and len(self.years) > 1:
            staying += ", renewed annually at today's price"
        migrating = "no renewal"
        if self.renewed_years:
            migrating = f"{self._current_cores:,} cores for {pluralize(self.renewed_years, 'year')}"
        return f"{staying}; {migrating} if you migrate"

    def _parallel_operation(
        self, yearly: dict[str, tuple[Fraction, Fraction]]
    ) -> Iterator[CostRow]:
        """Yield a cost row for running the old platform in parallel during the migration.

        ``yearly`` maps each cost category to its annual cost as (on VMware, on Hyper-V). If the
        existing hosts would be replaced anyway, only the backup cost is included.
        """
        months = self.facts.months_together
        parallel_keys = {"backup"} if self.settings.replaces_hosts else yearly.keys()
        old_annual_cost = sum(
            (stay for key, (stay, _) in yearly.items() if key in parallel_keys), Fraction(0)
        )
        if months and old_annual_cost:
            names = and_list(LINES[key].lower() for key in yearly if key in parallel_keys)
            amounts = tuple(
                (0, _cents(old_annual_cost * min(months, 12 * years) / 12)) for years in self.years
            )
            note = f"{pluralize(months, 'month')} of {names}"
            yield CostRow("Existing platform during migration", note, amounts, (0, months))

    def _amount(self, key: str) -> Fraction:
        price = self.price(key)
        return exact(price.amount) if price else Fraction(0)

    def _sources(self, keys: Iterable[str]) -> str:
        """Return a text that lists the prices of the items in ``keys``, with their sources.

        Prices with the same unit, source and date are grouped.
        """
        texts_by_source: defaultdict[tuple[str, str], list[str]] = defaultdict(list)
        for key in keys:
            if price := self.price(key):
                names = texts_by_source[ITEMS[key].per, price.origin]
                names.append(f"{ITEMS[key].title}: {price.amount_text}")
        return "; ".join(
            f"{'; '.join(texts)} {per} ({origin})"
            for (per, origin), texts in texts_by_source.items()
        )

    def others(self) -> Iterator[tuple[str, RunningCosts]]:
        """Yield (label, cost comparison) pairs for what-if variants of this comparison.

        Each variant changes one assumption: the old hosts have to be replaced anyway, VMware's
        minimum order applies, or the other VMware product is renewed.
        """
        settings = self.settings
        if not settings.replaces_hosts:
            label = "The existing hosts need to be replaced anyway"
            yield label, replace(self, settings=replace(settings, replaces_hosts=True))
        if self.has_yearly_total:
            return
        if 0 < self.facts.vmware_cores < MIN_CORES_PER_ORDER and not settings.least_order:
            label = f"VMware requires a minimum order of {MIN_CORES_PER_ORDER} cores"
            yield label, replace(self, settings=replace(settings, least_order=True))
        other: Renewal = "vvf" if settings.renewal == "vcf" else "vcf"
        sold = {
            "vvf": "You can still buy VMware vSphere Foundation",
            "vcf": "You need VMware Cloud Foundation",
        }
        yield sold[other], replace(self, settings=replace(settings, renewal=other))


def of_years(terms: Iterable[int]) -> str:
    """Format a list of terms as text, such as ``1, 3 and 5 years``."""
    years = sorted(terms)
    unit = "year" if years[-1] == 1 else "years"
    return f"{and_list(map(str, years))} {unit}"


def _cents(amount: Fraction) -> int:
    """Round an amount to whole currency units, and return it in cents."""
    return 100 * round_half_up(amount)
