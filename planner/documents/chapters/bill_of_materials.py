"""The bill of materials chapter, which lists everything to order without prices."""

from collections.abc import Sequence
from dataclasses import replace
from operator import itemgetter

from planner.core.formatting import gib, storage_size
from planner.core.grouping import by_key
from planner.core.labels import lower_first
from planner.core.plan import Plan
from planner.documents.content.blocks import (
    Block,
    Column,
    Heading,
    Strong,
    Table,
    TableCell,
    Text,
    make_cell,
    table,
)
from planner.documents.content.groups import join_groups
from planner.documents.prerequisites.model import names_in_sentence
from planner.offers.bill_of_materials import Material, bill_of_materials, not_included
from planner.offers.materials import OWNED
from planner.offers.schema import Piece
from planner.recommendation import RecommendedChange

TO_BUY: tuple[Column[tuple[str, str]], ...] = (
    Column("Quantity", 12, itemgetter(0)),
    Column("Item", 88, itemgetter(1)),
)
CHECK_OWNED = "Check the client's own hardware against this list, as details may be assumed. "
CAPACITY_ONLY = "Storage is sized for capacity only. Have the vendor confirm its performance."
HEADINGS = (
    Heading("Qty", 7, "number"),
    Heading("Item", 21, "text"),
    Heading("Specification", 57, "text"),
    Heading("Certification", 15, "text"),
)


def materials(plan: Plan) -> tuple[Block, ...]:
    groups = by_key((line.group, _row(plan, line)) for line in bill_of_materials(plan))
    return (
        replace(join_groups(HEADINGS, groups.items()), dense=True),
        Text(CHECK_OWNED + CAPACITY_ONLY if OWNED in groups else CAPACITY_ONLY),
        Text((Strong("Not included: "), "; ".join(map(lower_first, not_included(plan))) + ".")),
    )


def purchases(plan: Plan, changes: Sequence[RecommendedChange]) -> tuple[Table, ...]:
    """Return the summary's short list of what to buy, which leaves out the cables."""
    rows = [
        (str(purchase.quantity), f"{purchase.item} (only for change {number})")
        for number, change in enumerate(changes, start=1)
        for purchase in change.purchases
    ]
    has_bill = not plan.is_existing and plan.environment != "lab"
    lines = bill_of_materials(plan) if has_bill else ()
    lines_to_buy = [line for line in lines if line.group not in (OWNED, "Cables")]
    quantities_by_name = by_key((_short_name(line), line.quantity or 0) for line in lines_to_buy)
    for name, quantities in quantities_by_name.items():
        are_quantities_known = all(quantities)
        rows.append((str(sum(quantities)) if are_quantities_known else "TBD", name))
    if not rows:
        return ()
    note = ""
    if lines:
        note = "The bill of materials has the details"
        note += ", but not the changes or their cables." if changes else "."
    return (replace(table("What to buy", rows, TO_BUY, note=note), dense=True),)


def _short_name(line: Material) -> str:
    if line.piece and line.piece.kind == "upgrade":
        item = f"{line.item} for {names_in_sentence(line.devices)}"
        return f"{item}: {line.specification}" if line.specification else item
    if line.specification and line.group == "Licenses":
        return f"{line.item}, {lower_first(line.specification)}"
    size = line.piece and _size(line.piece)
    return f"{line.item} ({size})" if size else line.item


def _size(piece: Piece) -> str:
    if piece.kind == "server" and piece.cores and piece.memory_gib:
        return f"{piece.cores} cores, {gib(piece.memory_gib)}"
    if piece.kind == "storage" and piece.size_gib:
        return f"{storage_size(piece.size_gib)} usable"
    return ""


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
