"""The bill of materials chapter, which lists everything to order without prices."""

from collections.abc import Iterator, Sequence
from dataclasses import replace

from planner.engine.core.grouping import by_key
from planner.engine.core.plan import Plan
from planner.engine.core.text.labels import lower_first
from planner.engine.documents.content.blocks import (
    Block,
    Heading,
    Strong,
    Table,
    TableCell,
    Text,
    make_cell,
)
from planner.engine.documents.content.groups import join_groups
from planner.engine.documents.content.sold import Sold
from planner.engine.documents.deal import deal
from planner.engine.documents.deal.uncounted import may_also_need
from planner.engine.documents.prerequisites.model import names_in_sentence
from planner.engine.offers.materials import FILL_IN, OWNED, Material, has_blanks

CHECK_OWNED = "Check the client's own hardware against this list, as details may be assumed. "
CAPACITY_ONLY = "Storage is sized for capacity only. Have the vendor confirm its performance."
WITHOUT_ADVICE = (
    "This list is for the design without the recommended changes. Decide on those before you order."
)
HEADINGS = (
    Heading("Qty", 6, "number"),
    Heading("Item", 20, "text"),
    Heading("Specification", 60, "text"),
    Heading("Certification", 14, "text"),
)
WITHOUT_CERTIFICATION = (*HEADINGS[:2], Heading("Specification", 74, "text"))


def materials(
    plan: Plan, sold: Sold | None = None, *, has_advice: bool = False
) -> tuple[Block, ...]:
    lines = deal(plan, sold)
    has_owned = any(line.group == OWNED for line in lines)
    return (
        *((Text(WITHOUT_ADVICE),) if has_advice else ()),
        material_table(plan, lines),
        Text(CHECK_OWNED + CAPACITY_ONLY if has_owned else CAPACITY_ONLY),
        Text(tuple(_omissions(plan, sold))),
    )


def _omissions(plan: Plan, sold: Sold | None) -> Iterator[str]:
    if sold and sold.exclusions:
        yield Strong("Not included in the price: ")
        yield f"{'; '.join(map(lower_first, sold.exclusions))}. "
    yield Strong("You may also need: ")
    yield f"{'; '.join(map(lower_first, may_also_need(plan, sold)))}."


def material_table(plan: Plan, lines: Sequence[Material]) -> Table:
    headings = HEADINGS if any(line.certification for line in lines) else WITHOUT_CERTIFICATION
    groups = by_key((line.group, _row(plan, line)[: len(headings)]) for line in lines)
    note = FILL_IN if has_blanks(lines) else ""
    return replace(join_groups(headings, groups.items()), note=note, dense=True)


def _row(plan: Plan, line: Material) -> tuple[TableCell, ...]:
    is_in_every_node = line.devices == tuple(node.name for node in plan.nodes)
    names_devices = line.devices and (line.item == "Server" or not is_in_every_node)
    if line.specification:
        specification = TableCell(line.specification, note=line.remark)
    else:
        specification = TableCell(line.remark)
    return (
        make_cell("TBD" if line.quantity is None else f"{line.quantity:,}", "number"),
        TableCell(line.item, note=names_in_sentence(line.devices) if names_devices else ""),
        specification,
        TableCell(line.certification),
    )
