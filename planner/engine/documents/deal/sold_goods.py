"""Reads what an option of an offer sells and excludes, without its prices."""

from collections.abc import Collection, Iterator, Sequence
from math import ceil

from planner.engine.core.grouping import by_key
from planner.engine.core.plan import Plan
from planner.engine.core.text.formatting import TIMES, and_list, pluralize
from planner.engine.core.text.labels import lower_first
from planner.engine.documents.content.sold import Sold, SoldLine
from planner.engine.documents.deal.covers import kinds_of, listed_kind
from planner.engine.documents.deal.kinds import ITEMIZED, PURCHASES, SHARED, WORK
from planner.engine.documents.deal.needs import needed_lines, needed_purchases
from planner.engine.documents.deal.products import product_name
from planner.engine.offers.clusters import clusters_of
from planner.engine.offers.materials import OWNED, Group, Material
from planner.engine.offers.schema import Offer, Price, SidePurchase

OWN_ITEMS: Group = "Also in the proposal"
SUPPORT = "Manufacturer support"
SELECTED = "The client selected this optional item."


def sold_kinds(offer: Offer, key: str, selected: Collection[int] = ()) -> set[SidePurchase]:
    """Return the kinds that an option sells. Optional lines count at the ``selected`` indexes."""
    lines = (line for line in _ordered_lines(offer, key, selected) if not line.is_client_server)
    kinds = {kind for line in lines for kind in kinds_of(line)}
    return kinds | {"hardware_support"} if offer.has_hardware_support else kinds


def _ordered_lines(offer: Offer, key: str, selected: Collection[int]) -> Iterator[Price]:
    for index, line in enumerate(offer.prices or ()):
        if line.quantity.get(key) and (index in selected or not line.optional):
            yield line


def sold_goods(offer: Offer, key: str, plan: Plan, selected: Collection[int] = ()) -> Sold:
    """Compare the lines of the option ``key`` with the purchases that its ``plan`` needs."""
    lines: list[SoldLine] = []
    replaced, remarks = [], []
    goods = (line for line in _ordered_lines(offer, key, selected) if _is_listed(line, key))
    for kind, sales in by_key((listed_kind(line), line) for line in goods).items():
        needs = needed_lines(plan).get(kind, []) if kind else []
        if kind is None or not needs:
            lines += (_own_line(sale, key, kind) for sale in sales)
        elif _is_as_planned(sales, key, kind, plan):
            continue
        elif kind in ITEMIZED and len(needs) > 1:
            items = and_list(f"{ceil(sale.to_buy(key))} {TIMES} {sale.name}" for sale in sales)
            remarks.append((kind, f"Sold as {items}."))
        else:
            replaced.append(kind)
            lines += (_covering_line(sale, key, needs) for sale in sales)
    lines += _support(offer, key)
    excluded = _exclusions(plan, sold_kinds(offer, key, selected))
    return Sold(tuple(lines), tuple(replaced), tuple(remarks), tuple(excluded))


def _is_listed(line: Price, key: str) -> bool:
    """Return whether a line is for goods that the design does not list under a piece."""
    kind = listed_kind(line)
    if kind in WORK or not line.to_buy(key):
        return False
    is_in_design = (line.piece or (line.counts and not line.supplies)) and not line.is_extra
    return not is_in_design and (kind is not None or line.group in ("hardware", "licences"))


def _is_as_planned(sales: Sequence[Price], key: str, kind: SidePurchase, plan: Plan) -> bool:
    planned = product_name(kind, [plan]), needed_purchases(plan).get(kind), False
    return [(sale.name, sale.to_buy(key), sale.is_client_server) for sale in sales] == [planned]


def _own_line(sale: Price, key: str, kind: SidePurchase | None) -> SoldLine:
    group = OWNED if sale.is_client_server else OWN_ITEMS
    remark = SELECTED if sale.optional else ""
    if sale.group == "yearly":
        remark = f"Billed {'monthly' if sale.period else 'annually'}. {remark}".strip()
    return SoldLine(group, sale.name, ceil(sale.to_buy(key)), "", remark, kind)


def _covering_line(sale: Price, key: str, needs: Sequence[Material]) -> SoldLine:
    """Return a line that takes the place of the design's, whose requirements it keeps."""
    requirements = []
    for need in needs:
        count = f"{need.quantity:,} {TIMES} " if need.quantity else ""
        requirements.append(f"{count}{need.item} ({lower_first(need.specification)})")
    line = _own_line(sale, key, needs[0].supplies)
    return line._replace(
        group=OWNED if sale.is_client_server else needs[0].group,
        specification=f"The design needs {and_list(requirements)}",
    )


def _support(offer: Offer, key: str) -> Iterator[SoldLine]:
    lines = (line for line in _ordered_lines(offer, key, ()) if line.group == "hardware")
    sells_hardware = any(not (line.is_client_hardware or line.is_client_server) for line in lines)
    if offer.has_hardware_support and sells_hardware:
        years = offer.hardware_support_years
        details = (pluralize(years, "year") if years else None, offer.hardware_support_level)
        specification = f"{', '.join(filter(None, details))}, for the new hardware"
        yield SoldLine(OWN_ITEMS, SUPPORT, 1, specification, kind="hardware_support")


def _exclusions(plan: Plan, sold: Collection[SidePurchase]) -> Iterator[str]:
    needed = needed_purchases(plan)
    for kind, purchase in PURCHASES.items():
        if kind in sold or kind in WORK:
            continue
        if exclusion := purchase.exclusion(plan) or (kind in needed and purchase.phrase):
            yield exclusion


def for_cluster(sold: Sold | None, plan: Plan, *, is_first: bool) -> Sold | None:
    """Return one cluster's part of an option. The first lists whatever the clusters share."""
    if len(clusters_of(plan)) == 1:
        return sold
    sold = sold or Sold()
    shared = []
    for kind, needs in needed_lines(plan).items():
        for need in needs if kind in SHARED and kind not in sold.replaced else ():
            shared.append(
                SoldLine(
                    need.group, need.item, need.quantity, need.specification, need.remark, kind
                )
            )
    lines = (*shared, *sold.lines) if is_first else ()
    needed = (kind for kind in SHARED if kind in needed_lines(plan))
    return sold._replace(lines=lines, replaced=(*sold.replaced, *needed))
