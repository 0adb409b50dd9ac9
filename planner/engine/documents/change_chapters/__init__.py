"""The change plan: a page to approve, a sheet for each affected team, and the tasks."""

from collections.abc import Iterator, Sequence
from dataclasses import replace

from planner.engine.change_plan import change_plan
from planner.engine.change_plan.operations.replication import REPLICA_KINDS
from planner.engine.core.plan import Plan
from planner.engine.documents.build_steps.migration.beside_cluster import replaces_cluster
from planner.engine.documents.change_chapters.approval_page import approval_page
from planner.engine.documents.change_chapters.new_cluster import replacement_sheets
from planner.engine.documents.change_chapters.tasks import task_sections
from planner.engine.documents.change_chapters.team_sheets import team_sheets
from planner.engine.documents.chapters.configuration.settings import notes
from planner.engine.documents.chapters.design.cover import document_control
from planner.engine.documents.chapters.design.question_table import with_placeholder_warning
from planner.engine.documents.chapters.operations.disaster_procedures import disaster_recovery
from planner.engine.documents.chapters.operations.operation import procedure_blocks
from planner.engine.documents.chapters.work.as_built import as_built
from planner.engine.documents.chapters.work.build_record import build_record
from planner.engine.documents.chapters.work.confirmation_tables import confirmations
from planner.engine.documents.content.blocks import SHORT_ROWS, Section, Table, Text
from planner.engine.documents.content.document_info import DocumentInfo, release_stamp
from planner.engine.documents.open_questions import open_questions
from planner.engine.documents.optional_chapters import SUMMARY
from planner.engine.rules import Report


def change_sections(
    plan: Plan, report: Report, info: DocumentInfo, part: str | None
) -> Iterator[Section]:
    """Yield the unnumbered sections of one part or of all. Without tasks, there is one page."""
    has_tasks = bool(change_plan(plan).tasks)
    has_first_page = part in (None, SUMMARY) or not has_tasks
    first_page = approval_page(plan, report, info) if has_first_page else ()
    yield Section("", "", first_page)
    questions = open_questions(report)
    sheets: list[Section] = []
    if replaces_cluster(plan) and part in (None, "preparation"):
        yield from with_placeholder_warning(replacement_sheets(plan, info), questions)
    elif has_tasks and part in (None, "preparation"):
        sheets = list(team_sheets(plan, info, own_pages=part is not None))
        yield from with_placeholder_warning(sheets, questions)
        if part and not sheets:
            yield Section("", "", (Text("The client's teams have nothing to prepare."),))
    if has_tasks and part in (None, "build"):
        checks = [table for table in confirmations(plan) if table not in first_page]
        first_task, *others = with_placeholder_warning(task_sections(plan, info, checks), questions)
        yield replace(first_task, starts_page=not _are_short(sheets))
        yield from others
        if any(task.kind in REPLICA_KINDS for task in change_plan(plan).tasks):
            procedures = procedure_blocks(disaster_recovery(plan), {})
            yield Section("", "Disaster recovery procedures", procedures, part=first_task.part)
    if part is None:
        yield Section("", "Build log", build_record(plan, info), part="Records")
        yield Section("", "As-built configuration", as_built(info), part="Records")
        yield Section("", "", (*notes(plan), *document_control(info), *_verification(info)))


def _are_short(sheets: Sequence[Section]) -> bool:
    """Return whether the team sheets would leave most of their only page empty."""
    tables = [block for sheet in sheets for block in sheet.body if isinstance(block, Table)]
    return 0 < sum(len(table.rows) for table in tables) <= SHORT_ROWS


def _verification(info: DocumentInfo) -> Iterator[Text]:
    if (seal := release_stamp(info)) and seal.address:
        yield Text(f"To verify this version, open {seal.address}", "small")
