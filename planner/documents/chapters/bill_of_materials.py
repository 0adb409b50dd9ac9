"""The bill of materials chapter, which lists everything to order without prices."""

from planner.analysis.connections.cable_counts import cable_counts
from planner.core.grouping import by_key
from planner.core.plan import Plan
from planner.documents.content.blocks import Block, Bullets, Heading, TableCell, Text, make_cell
from planner.documents.content.groups import join_groups
from planner.documents.prerequisites.model import names_in_sentence
from planner.offers.bill_of_materials import Material, bill_of_materials, not_included
from planner.offers.materials import OWNED

CHECK_OWNED = " Check the client's own hardware against its specification."
HEADINGS = (
    Heading("Qty", 8, "number"),
    Heading("Item", 24, "text"),
    Heading("Specification", 52, "text"),
    Heading("Certification", 16, "text"),
)


def materials(plan: Plan) -> tuple[Block, ...]:
    groups = by_key((line.group, _row(plan, line)) for line in bill_of_materials(plan))
    deducted = "any cables and licenses" if OWNED in groups else "anything"
    return (
        Text(
            "This list covers the hardware and licenses in the design. Before you order, deduct "
            f"{deducted} that the client already owns, and choose a model wherever none is named. "
            "The Certification column shows the Windows Server Catalog status recorded in this "
            f"plan.{CHECK_OWNED * (OWNED in groups)}"
        ),
        join_groups(
            HEADINGS,
            groups.items(),
            note=_cables_note(plan),
        ),
        Text("Items not included", "heading"),
        Bullets(
            "You may also need to order the following:",
            not_included(plan),
        ),
    )


def _cables_note(plan: Plan) -> str:
    """Refer to the Cables sheet, which lists only the cables that the plan itself specifies."""
    listed = sum(cable_counts(plan).values())
    if not listed:
        return ""
    lines = [line for line in bill_of_materials(plan) if line.group == "Cables"]
    ordered = [line.quantity for line in lines]
    note = "The Cables sheet in the build workbook lists the individual cables"
    if None in ordered:
        return f"{note} but omits any with an assumed or unknown quantity."
    if (total := sum(filter(None, ordered))) > listed:
        for_bmcs = sum(line.quantity or 0 for line in lines if "BMC" in line.specification)
        if total - listed == for_bmcs and all(e.purpose != "bmc" for e in cable_counts(plan)):
            return "The Cables sheet in the build workbook lists all cables except the BMC cables."
        return f"{note} but omits any with an assumed quantity."
    return f"{note}."


def _row(plan: Plan, line: Material) -> tuple[TableCell, ...]:
    is_in_every_node = line.devices == tuple(node.name for node in plan.nodes)
    named = line.devices and (line.item == "Server" or not is_in_every_node)
    return (
        make_cell("TBD" if line.quantity is None else f"{line.quantity:,}", "number"),
        TableCell(line.item, note=names_in_sentence(line.devices) if named else ""),
        TableCell(line.specification, note=line.remark)
        if line.specification
        else TableCell(line.remark),
        TableCell(line.certification),
    )
