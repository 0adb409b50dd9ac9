"""What documents say about a running cluster: drift, hardware inventory and their own scope."""

from dataclasses import replace

from planner.engine import plan_json
from planner.engine.as_built import NOT_VISIBLE, AsBuilt, Deviation, summary
from planner.engine.core.editing.assumptions import is_assumed
from planner.engine.core.grouping import by_key
from planner.engine.core.plan import Plan
from planner.engine.core.running.guessed_hardware import SIZES, guessed_topics, has_guessed_layout
from planner.engine.core.running.unread_nodes import unread_nodes
from planner.engine.core.text.formatting import LEVEL_WORDS, and_list, day
from planner.engine.documents.confirmed_values import has_assumed_values, remaining_assumptions
from planner.engine.documents.content.blocks import (
    Block,
    Bullets,
    Callout,
    Column,
    Strong,
    Table,
    Text,
    table,
)
from planner.engine.documents.content.document_info import DocumentInfo
from planner.engine.documents.content.groups import make_grouped_table
from planner.engine.importers.cluster_report.hardware import HardwareItem

NOT_COMPARED = "This version of the plan was not compared with the running cluster."
AS_BUILT = "As built"
SCOPE = Text(
    "This document describes how the cluster is configured. It does not show which node "
    "currently owns each VM or volume, and any figures for used disk space may have changed "
    "since they were recorded. It does not cover the settings of clustered roles other than VMs."
)


def describe_unread(plan: Plan) -> str:
    """Return a sentence that names the nodes without data, or "" if there are none."""
    names = unread_nodes(plan)
    return f"No data was collected from {and_list(names)}." if names else ""


def unread_warning(plan: Plan, *, with_failures: bool = False) -> tuple[Callout, ...]:
    """Return a warning about the nodes without data, or () if there are none."""
    names = unread_nodes(plan)
    if not names:
        return ()
    possessive, pronoun = ("its", "it") if len(names) == 1 else ("their", "them")
    text = (
        f"No data was collected from {and_list(names)}, so {possessive} hardware and settings "
        f"are not covered, and VMs on {pronoun} may be missing. "
    )
    if with_failures:
        text += "Without this data, the impact of a node failure cannot be determined. "
    node = names[0] if len(names) == 1 else "one of these nodes"
    has_pool = plan.has_storage("storage_spaces_direct")
    at_risk = "volumes" if has_pool else "VMs"
    pool_condition = " and all volumes are Healthy" if has_pool else ""
    text += (
        f"If {node} is down, restore it urgently, "
        f"because another node failure may take the {at_risk} offline. "
        f"Do not update or restart a working node until every node is up{pool_condition}. "
    )
    if plan.operations.updating == "cluster_aware":
        text += (
            "Suspend any scheduled updating runs with Disable-CauClusterRole until then, and "
            "resume them with Enable-CauClusterRole. "
        )
    text += "Finally, run Get-ClusterReport.ps1 again to collect the missing data."
    return (Callout("Incomplete data", text, is_warning=True),)


def describe_assumed(plan: Plan) -> str:
    """Return the caveat for a running cluster's drawing and results, or "" if it needs none."""
    if not plan.is_existing or not has_assumed_values(plan):
        return ""
    details = ["the port layout"] if has_guessed_layout(plan) else []
    if _has_assumed_volumes(plan):
        details.append("the volumes")
    example = f", such as {' and '.join(details)}" if details else ""
    return f"The results include assumed details{example}."


def _has_assumed_volumes(plan: Plan) -> bool:
    volumes = plan.storage.volumes
    return any(
        is_assumed(plan, "storage", "volumes", volume.name, "size_gib") for volume in volumes
    )


def sizing_caveat(plan: Plan) -> tuple[Text, ...]:
    subjects = ["volumes"] if _has_assumed_volumes(plan) else []
    if guessed_topics(plan) & SIZES:
        subjects.append("hardware")
    if any(is_assumed(plan, "vms", vm.name, "memory_gib") for vm in plan.vms):
        subjects.append("VMs")
    if not subjects:
        return ()
    caveat = Strong(f"The figures for the {and_list(subjects)} are assumed. ")
    return (Text((caveat, "Confirm them before you rely on the results.")),)


def configuration_caveat(plan: Plan) -> tuple[Callout, ...]:
    if not has_assumed_values(plan):
        return ()
    text = "This part leaves out the settings that were only assumed. "
    if remaining := and_list(remaining_assumptions(plan)):
        text += f"It does include assumptions about {remaining}. "
    text += "To record the real values, run Get-ClusterReport.ps1 and import its report."
    return (Callout("Some values have not been confirmed", text, is_warning=True),)


def with_unknown_values(block: Block) -> Block:
    """Print "unknown" for a table's missing values, because a running cluster does have them."""
    if not isinstance(block, Table):
        return block
    rows = (
        tuple(replace(cell, text="unknown") if cell.is_open else cell for cell in row)
        for row in block.rows
    )
    return replace(block, rows=tuple(rows))


def as_built(info: DocumentInfo) -> tuple[Block, ...]:
    """Return the content of the "as built" chapter, which describes the running cluster.

    The result is empty unless the document is for a release with the status "As built".
    """
    if info.stamp is None or info.issues[0].status != AS_BUILT:
        return ()
    if not info.as_built:
        return (Text(NOT_COMPARED),)
    comparison = plan_json.part_from_document(AsBuilt, info.as_built)
    equal = sum(comparison.equal.values())
    lead = (
        f"The configuration of {comparison.cluster} was collected on "
        f"{day(comparison.read_at[:10])} and "
        f"compared with the plan. {equal:,} {'value matches' if equal == 1 else 'values match'} "
        f"the plan. {summary(comparison)}."
    )
    deviations: tuple[Column[Deviation], ...] = (
        Column("Level", 16, lambda deviation: LEVEL_WORDS[deviation.level]),
        Column("Actual", 44, lambda deviation: deviation.text),
        Column("Planned", 40, lambda deviation: deviation.planned or "\u2013"),
    )
    hardware: tuple[Column[HardwareItem], ...] = (
        Column("Component", 18, lambda part: part.component),
        Column("Model", 30, lambda part: part.model),
        Column("Serial number or address", 27, lambda part: part.identifier),
        Column("Versions", 25, lambda part: part.version),
    )
    blocks: list[Block] = [Text(lead)]
    if comparison.deviations:
        blocks.append(table("Configuration drift", comparison.deviations, deviations))
    if comparison.not_read:
        blocks.append(
            Bullets(
                "The following information could not be collected:",
                tuple(note.text for note in comparison.not_read),
            )
        )
    nodes = by_key((part.node, part) for part in comparison.hardware)
    if nodes:
        blocks.append(make_grouped_table("Hardware inventory", nodes.items(), hardware))
    return (*blocks, Text(NOT_VISIBLE, "small"))
