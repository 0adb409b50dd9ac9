"""Builds the client's overview of a shared plan: its verdict, key figures and summary tables."""

from collections.abc import Hashable, Sequence
from dataclasses import dataclass

from planner.engine.change_plan.build_obstacle import is_refused
from planner.engine.core.plan import Plan
from planner.engine.core.running.health import current_faults, summarize_faults
from planner.engine.core.text.formatting import choice, gib, number, storage_size, windows_size
from planner.engine.documents.chapters.configuration import inventory
from planner.engine.documents.chapters.design.summary import KeyFigure, describe_design, key_figures
from planner.engine.documents.chapters.reasoning import findings
from planner.engine.documents.content.blocks import Column, Heading, TableCell, comma_list, table
from planner.engine.documents.open_questions import OpenQuestion, open_questions
from planner.engine.documents.prerequisites.model import names_or_open
from planner.engine.rules import Level, Report
from planner.engine.rules.problems import Problem, problems
from planner.engine.schema import Network, Node, StorageArray, Vm, Volume
from planner.web.parts.migration_refusals import supported_unless_refused

MAX_ROWS = 60  # per table; the build plan has all rows
MAX_UNGROUPED = 4  # up to this many objects are listed individually
TYPED_FAULT_RULE = "health.other"


VERDICTS = {
    "unsupported": "This cluster can be built, but without full vendor support.",
    "not_buildable": "This cluster cannot be built as planned.",
    "incomplete": "This plan is incomplete because it still has open questions.",
}
EXISTING_CLUSTER_VERDICTS = {
    "unsupported": "This cluster is running without full vendor support.",
    "not_buildable": "The configuration of this cluster is not valid.",
}
UNFINISHED = "This design is not complete yet, and it does not have full vendor support."
FOR_A_LAB = "This cluster can be built for lab use, but without full vendor support."


@dataclass(frozen=True, slots=True)
class OverviewTable:
    """A table in the shared plan overview. ``more`` is the number of omitted rows."""

    title: str
    headings: tuple[Heading, ...]
    rows: tuple[tuple[tuple[str, TableCell], ...], ...]
    more: int


@dataclass(frozen=True, slots=True)
class OverviewSection:
    title: str
    registers: tuple[OverviewTable, ...]


@dataclass(frozen=True, slots=True)
class Overview:
    """All data for the overview page of a shared plan.

    ``found`` holds the findings by level, and is None if the share link hides findings. ``worst``
    lists the most severe findings, if any, and is filled even if the link hides findings.
    """

    title: str
    client: str
    verdict: str
    sentence: str
    worst: tuple[str, ...]
    sentences: tuple[str, ...]
    figures: tuple[KeyFigure, ...]
    chapters: tuple[OverviewSection, ...]
    found: tuple[findings.LevelGroup, ...] | None
    accepted: tuple[findings.FindingEntry, ...]
    open: tuple[OpenQuestion, ...]


def plan_overview(
    plan: Plan, report: Report, *, with_findings: bool, is_in_operation: bool = False
) -> Overview:
    """Build the data for the overview page of a shared plan."""
    return Overview(
        title=plan.title,
        client=plan.client.name or "",
        verdict=_verdict_for_color(report),
        sentence=verdict_text(report, is_in_operation=is_in_operation),
        worst=tuple(
            _describe_problem(plan, problem, with_findings=with_findings)
            for problem in _worst_problems(report)
        ),
        sentences=tuple(describe_design(plan)),
        figures=tuple(key_figures(report.eased)),
        chapters=_chapters(plan),
        found=findings.open_groups(report) if with_findings else None,
        accepted=findings.accepted_entries(report) if with_findings else (),
        open=tuple(open_questions(report)) if with_findings else (),
    )


def _worst_problems(report: Report) -> list[Problem]:
    """Return the open problems of the most severe level, unless they are recommendations."""
    faults = [problem for problem in problems(report.plan, report) if problem.is_fault]
    return [problem for problem in faults if problem.level is faults[0].level]


def _describe_problem(plan: Plan, problem: Problem, *, with_findings: bool) -> str:
    """Describe a problem in one line. A typed fault is quoted only if the link shows findings."""
    finding = problem.findings[0]
    if finding.rule.id == TYPED_FAULT_RULE and not with_findings:
        return summarize_faults([fault for fault in current_faults(plan) if fault.kind == "other"])
    return f"{problem.title}: {finding.message} {problem.layout_caveat}".rstrip()


def _verdict_for_color(report: Report) -> str:
    """Return the verdict whose color a shared plan gets, which is green only without caveats."""
    if report.verdict != "supported":
        return report.verdict
    if report.counts[Level.RISK] or is_refused(report.plan):
        return "unsupported"
    return "incomplete" if report.is_certification_open else "supported"


def verdict_text(report: Report, *, is_in_operation: bool = False) -> str:
    if report.verdict == "supported":
        text = supported_unless_refused(report, exists=is_in_operation)
        return f"This cluster is in operation. {text}" if is_in_operation else text
    exists = is_in_operation or report.plan.is_existing
    if exists and report.verdict in EXISTING_CLUSTER_VERDICTS:
        return EXISTING_CLUSTER_VERDICTS[report.verdict]
    if report.verdict == "unsupported" and report.may_be_blocked:
        return UNFINISHED
    if report.verdict == "unsupported" and report.acceptable:
        return FOR_A_LAB
    return VERDICTS[report.verdict]


def _chapters(plan: Plan) -> tuple[OverviewSection, ...]:
    storage = plan.storage
    return (
        _chapter("Nodes", _overview_table("Nodes", plan.nodes, NODES)),
        _chapter("Networks", _overview_table("Networks", plan.networks, NETWORKS)),
        _chapter(
            "Storage",
            _overview_table("Storage arrays", storage.arrays, ARRAYS),
            _overview_table("Volumes", storage.volumes, VOLUMES),
        ),
        _chapter("Virtual machines", _overview_table("Virtual machines", plan.vms, VMS)),
    )


def _chapter(title: str, *tables: OverviewTable) -> OverviewSection:
    return OverviewSection(
        title, tuple(overview_table for overview_table in tables if overview_table.rows)
    )


@dataclass(slots=True)
class _RowGroup:
    """Plan objects that share a table row. ``cells`` follow the column with the names."""

    cells: tuple[TableCell, ...]
    names: list[str]
    quantity: int


def _overview_table[T](
    title: str, parts: Sequence[T], columns: tuple[Column[T], ...]
) -> OverviewTable:
    """Build an overview table with a row for each plan object in ``parts``, such as the nodes.

    If there are many objects, those that differ only in name share a row. Columns without any
    value are left out.
    """
    filled_columns = _filled_columns(columns, table(title, parts, columns).rows)
    full_table = table(title, parts, filled_columns or columns)
    groups = _group_rows(parts, full_table.rows)
    has_quantities = any(group.quantity > 1 for group in groups)
    headings = list(full_table.headings)
    if has_quantities:
        headings.insert(1, Heading("Quantity", 1, "number"))
    labels = [heading.label for heading in headings]
    rows = []
    for group in groups[:MAX_ROWS]:
        cells = [TableCell(names_or_open(group.names)), *group.cells]
        if has_quantities:
            cells.insert(1, TableCell(number(group.quantity), "number"))
        rows.append(tuple(zip(labels, cells, strict=True)))
    return OverviewTable(title, tuple(headings), tuple(rows), more=len(groups) - len(rows))


def _filled_columns[T](
    columns: tuple[Column[T], ...], rows: Sequence[tuple[TableCell, ...]]
) -> tuple[Column[T], ...]:
    filled_columns = []
    for index, column in enumerate(columns):
        if any(not row[index].is_open for row in rows):
            filled_columns.append(column)
    return tuple(filled_columns)


def _group_rows(parts: Sequence[object], rows: Sequence[tuple[TableCell, ...]]) -> list[_RowGroup]:
    merges_equal_rows = len(parts) > MAX_UNGROUPED
    groups: dict[Hashable, _RowGroup] = {}
    for index, (part, row) in enumerate(zip(parts, rows, strict=True)):
        name_cell, other_cells = row[0], row[1:]
        key = other_cells if merges_equal_rows else index
        group = groups.setdefault(key, _RowGroup(other_cells, names=[], quantity=0))
        group.names.append(name_cell.text)
        group.quantity += getattr(part, "count", 1)  # one entry can stand for several VMs
    return list(groups.values())


def _purposes(network: Network) -> str | None:
    return comma_list(choice(purpose, "Network.purposes") for purpose in network.purposes)


def _disks(vm: Vm) -> str | None:
    sizes = [disk.size_gib for disk in vm.disks]
    return None if None in sizes else _storage(sum(size or 0 for size in sizes))


def _volume_size(volume: Volume) -> str | None:
    return None if volume.size_gib is None else windows_size(volume.size_gib, with_gib=True)


def _storage(size_gib: float | None) -> str | None:
    return None if size_gib is None else storage_size(size_gib, with_gib=True)


NODES: tuple[Column[Node], ...] = (
    Column("Node", 1, lambda node: node.name),
    Column("Model", 1, lambda node: inventory.model_text(node.vendor, node.model)),
    Column("Processor", 1, lambda node: node.processor.model),
    Column("Cores", 1, lambda node: number(node.processor.cores), "number"),
    Column("Memory", 1, lambda node: gib(node.memory_gib), "number"),
)
NETWORKS: tuple[Column[Network], ...] = (
    Column("Network", 1, lambda network: network.name),
    Column("Traffic types", 1, _purposes),
    Column("VLAN", 1, inventory.vlan_text, "number"),
    Column("Subnet", 1, lambda network: network.subnet, "code"),
)
ARRAYS: tuple[Column[StorageArray], ...] = (
    Column("Array", 1, lambda array: array.name),
    Column("Model", 1, lambda array: inventory.model_text(array.vendor, array.model)),
    Column("Usable capacity", 1, lambda array: _storage(array.usable_gib), "number"),
)
VOLUMES: tuple[Column[Volume], ...] = (
    Column("Volume", 1, lambda volume: volume.name),
    Column("Purpose", 1, lambda volume: choice(volume.purpose, "Volume.purpose")),
    Column("Size", 1, _volume_size, "number"),
)
VMS: tuple[Column[Vm], ...] = (
    Column("VM", 1, lambda vm: vm.name),
    Column("vCPUs", 1, lambda vm: number(vm.vcpus), "number"),
    Column("Memory", 1, lambda vm: gib(vm.memory_gib), "number"),
    Column("Disks", 1, _disks, "number"),
)
