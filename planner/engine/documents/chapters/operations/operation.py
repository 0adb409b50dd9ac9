"""The operations and handover chapter: procedures, when to revalidate, and signature lines."""

from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import replace

from planner.engine.change_plan.build_obstacle import build_obstacle
from planner.engine.core.dates.lifecycle import upgrade_obstacle
from planner.engine.core.grouping import by_key
from planner.engine.core.plan import Plan
from planner.engine.core.text.formatting import and_list
from planner.engine.documents.acceptance.conditions import has_pool, runs_at_least
from planner.engine.documents.build_steps.command_line import wrapped
from planner.engine.documents.build_steps.data_file import validation_data
from planner.engine.documents.build_steps.data_values import texts
from planner.engine.documents.build_steps.plan_terms import BLOCK, is_rolling_upgrade, uses_mpio
from planner.engine.documents.chapters.operations.duty import Duty
from planner.engine.documents.chapters.operations.procedure_warnings import procedure_warnings
from planner.engine.documents.chapters.operations.procedures import procedures
from planner.engine.documents.chapters.work.build_steps import untested_notice
from planner.engine.documents.content.blocks import (
    Block,
    Column,
    Heading,
    Table,
    TableCell,
    Text,
    table,
)
from planner.engine.documents.content.document_info import DocumentInfo
from planner.engine.documents.content.steps import Caution, StepBlock, instructions
from planner.engine.documents.host_turns import host_turns
from planner.engine.rules import Finding, Report

SIGN_OFF_HEADINGS = (
    Heading("For", 26, "text"),
    Heading("Name", 28, "text"),
    Heading("Date", 16, "text"),
    Heading("Signature", 30, "text"),
)
ALL_TESTS = "All"
LIMITED_TO = "All, with the storage tests limited to"


def duties(plan: Plan, findings: Sequence[Finding] = ()) -> tuple[StepBlock, ...]:
    """Return the operating procedures for the plan, with the warnings that its findings need."""
    return procedure_blocks(procedures(plan), procedure_warnings(plan, findings))


def procedure_blocks(
    listed: Iterable[Duty], warnings: Mapping[str, Sequence[Caution]]
) -> tuple[StepBlock, ...]:
    parts = by_key((duty.occasion, part) for duty in listed for part in instructions(duty.how))
    return tuple(
        StepBlock(f"P{number}", occasion, wrapped((*warnings.get(occasion, ()), *body)))
        for number, (occasion, body) in enumerate(parts.items(), start=1)
    )


def revalidations(plan: Plan) -> Iterator[Duty]:
    """Yield the changes to the plan's kinds of hardware, each with the validation tests to run."""
    yield Duty(
        "A node is added or replaced, or the cluster is restored", ALL_TESTS, ("CERT-13", "CERT-19")
    )
    iscsi_exception = ", unless iSCSI is affected" if plan.has_storage("iscsi") else ""
    yield Duty(
        "Network hardware, firmware or drivers change",
        f"All except the storage tests{iscsi_exception}",
        ("CERT-14",),
    )
    if plan.has_storage(*BLOCK):
        yield from _storage_revalidations(plan)
    yield Duty(
        "Processors or memory are added, or the server firmware or quorum configuration changes",
        "None",
        ("CERT-16", "QRM-35"),
    )


def _storage_revalidations(plan: Plan) -> Iterator[Duty]:
    yield _full_validation("A storage array is added")
    has_hbas = any(node.hbas for node in plan.nodes)
    if has_hbas:
        has_fabric = any(switch.kind == "fibre_channel" for switch in plan.switches)
        hardware = "An HBA or a Fibre Channel switch" if has_fabric else "An HBA"
        yield _full_validation(f"{hardware} is replaced")
    if uses_mpio(plan):
        yield _spare_lun_validation("The storage paths or the DSM change")
    else:
        yield _full_validation("The storage is changed from one path to multiple paths")
    if has_hbas:
        yield _spare_lun_validation("An HBA is added, or its firmware or driver changes")
    yield Duty("LUNs are added", f"{LIMITED_TO} the new LUNs", ("CERT-15", "CERT-18"))


def _full_validation(change: str) -> Duty:
    return Duty(change, ALL_TESTS, ("CERT-13",))


def _spare_lun_validation(change: str) -> Duty:
    return Duty(change, f"{LIMITED_TO} an unused LUN", ("CERT-15", "CERT-17"))


def validation_duties(plan: Plan) -> Table:
    """Return a table of the cluster validation tests to rerun after each kind of change."""
    note = ""
    if not runs_at_least(plan, "2012"):
        note = "This table follows Microsoft's guidance for later Windows Server versions."
    elif has_pool(plan):
        categories = and_list(texts(validation_data(plan, cluster_exists=True)["Include"]))
        note = f"To run all tests on this cluster, select the {categories} categories."
    elif plan.has_storage(*BLOCK):
        note = "Testing a disk that is in use requires downtime for the VMs on it."
    columns: tuple[Column[Duty], ...] = (
        Column("Change", 51, lambda duty: duty.occasion),
        Column("Cluster validation tests to run", 49, lambda duty: duty.work),
    )
    changes = table("Validation after changes", revalidations(plan), columns, note=note)
    return replace(changes, dense=True)


def operating_facts(plan: Plan) -> set[str]:
    """Return the IDs of the knowledge base facts that this chapter is based on."""
    return {fact for duty in (*procedures(plan), *revalidations(plan)) for fact in duty.facts}


def handover(plan: Plan, report: Report, info: DocumentInfo) -> tuple[Block, ...]:
    """Return the procedures, the revalidation table and, after a build, the signature lines."""
    blocks: tuple[Block, ...] = duties(plan, report.all_findings)
    if plan.is_existing and not is_rolling_upgrade(plan):  # otherwise, the steps have the notice
        notice = untested_notice(plan, "These commands have not been run on Windows.")
        blocks = (notice, *blocks)
    if host_turns(plan):
        scope = (
            "These procedures apply once all nodes have joined. Until then, ask the engineer "
            "before you restart a node, because its VMs may have nowhere else to run."
        )
        blocks = (Text(scope), *blocks)
    if plan.environment == "lab":
        return blocks
    operations: tuple[Block, ...] = (*blocks, validation_duties(plan))
    if plan.is_existing or upgrade_obstacle(plan) or build_obstacle(plan):
        return operations
    work = "upgraded and tested" if is_rolling_upgrade(plan) else "built and tested"
    return (*operations, *sign_off(plan, info, work))


def sign_off(plan: Plan, info: DocumentInfo, work: str) -> tuple[Block, ...]:
    blank = TableCell("", "blank")
    parties = (plan.client.name or "The client", info.team or "The consultant")
    rows = tuple((TableCell(party, "strong"), blank, blank, blank) for party in parties)
    statement = (
        f"The cluster was {work} as described, and any differences and defects are recorded."
    )
    signatures = Table("", SIGN_OFF_HEADINGS, rows, dense=True)
    return Text("Sign-off", "heading"), Text(statement), signatures
