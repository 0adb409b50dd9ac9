"""The first page of a change plan, which says whether anything goes down and how to roll back."""

from collections.abc import Iterator

from planner.engine.change_plan import ChangePlan, change_plan, dated_tasks
from planner.engine.change_plan.effects.domain_outages import domain_condition
from planner.engine.change_plan.model import task_numbers
from planner.engine.change_plan.remaining_findings import after_work
from planner.engine.change_plan.schedule.waits import wait_statements
from planner.engine.change_plan.upgrade_summary import method_statement
from planner.engine.core.plan import Plan
from planner.engine.documents.change_chapters.phrases import describe_change
from planner.engine.documents.chapters.configuration.shared_tables import rows_table
from planner.engine.documents.chapters.design.cover import NOT_CHOSEN
from planner.engine.documents.chapters.design.own_decisions import (
    grouped_by_period,
    omitted_tests,
    window_statements,
)
from planner.engine.documents.chapters.design.question_table import approver_questions
from planner.engine.documents.chapters.design.summary_tables import what_remains
from planner.engine.documents.chapters.work.confirmation_tables import CHECKS, confirmations
from planner.engine.documents.chapters.work.task_table import deadline_notices, task_table
from planner.engine.documents.confirmed_values import confirmed_cluster_name
from planner.engine.documents.content.blocks import (
    BLANK,
    Block,
    Bullets,
    Callout,
    Strong,
    Table,
    Text,
)
from planner.engine.documents.content.document_info import DocumentInfo
from planner.engine.documents.content.drawn import fitted_drawings
from planner.engine.documents.content.one_page import height_mm, page_height_mm
from planner.engine.documents.open_questions import open_questions
from planner.engine.rules import Report

UNTESTED = "The commands have not been run on Windows. Try them in a lab first."


def change_title(plan: Plan) -> str:
    cluster = confirmed_cluster_name(plan) or "the cluster"
    return f"Changes to {cluster} at {plan.client.name}" if plan.client.name else plan.title


def change_subtitle(plan: Plan) -> str:
    change = change_plan(plan)
    return describe_change(change) if change.tasks else ""


def approval_page(plan: Plan, report: Report, info: DocumentInfo) -> tuple[Block, ...]:
    """Return the page. It has drawings only if the tasks and checks leave room for them.

    Open questions precede the signature, so the two may continue on a second page.
    """
    questions = approver_questions(open_questions(report))
    change = dated_tasks(plan, info.dates)
    opening = [Callout("Not chosen", NOT_CHOSEN, is_warning=True)] if info.is_not_chosen else []
    page_mm = page_height_mm(info, change_title(plan), change_subtitle(plan))
    states = {"Today": plan.baseline or plan, "Afterward": plan}
    if not change.tasks:
        return (*opening, *_why_no_tasks(change), *fitted_drawings(states, page_mm), *questions)

    opening.append(_downtime(change))
    for shortfall in change.shortfalls:
        opening.append(Callout("Not enough storage for the migration", shortfall, is_warning=True))
    opening += deadline_notices(plan, change)
    signature = rows_table("", ("Approved by", "Date", "Signature"), [(BLANK, BLANK, BLANK)])
    closing: tuple[Text | Table, ...] = (*what_remains(after_work(report)), *omitted_tests(change))
    tasks = grouped_by_period(change, task_table(change, UNTESTED))
    free_mm = page_mm - height_mm((*opening, tasks, *closing, *signature))
    checks: tuple[Text | Table, ...] = confirmations(plan)
    if checks and height_mm(checks) > free_mm:
        checks = (_statements_only(change),)
    drawings = fitted_drawings(states, free_mm - height_mm(checks))
    heading = (Text("Approval", "heading"),) if questions else ()  # The page may break before it.
    return (*opening, *drawings, tasks, *checks, *closing, *heading, *questions, *signature)


def _statements_only(change: ChangePlan) -> Text:
    number = next(task.number for task in change.tasks if task.kind == "prepare")
    statements = " ".join(check.statement for check in change.confirmations)
    return Text((Strong(f"{CHECKS} (task {number} says how): "), statements))


def _why_no_tasks(change: ChangePlan) -> Iterator[Block]:
    if change.is_blocked:
        yield Callout(
            "This change cannot be carried out as planned",
            "There are no steps until the following is resolved.",
            is_warning=True,
        )
        blockers = (f"{finding.message} {finding.rule.remedy}" for finding in change.blockers)
        yield Bullets("", (*dict.fromkeys(blockers), *change.obstacles))
    else:
        yield Callout(
            "There is nothing to do yet", "Nothing in this plan takes work on the cluster."
        )


def _downtime(change: ChangePlan) -> Callout:
    sentences = []
    without_validation = change.without_full_validation
    if without_validation.memory_to_free_gib:
        sentences.append("Choose the least important VMs beforehand.")
    elif without_validation.stopped_vms and without_validation.downtime != "all":
        sentences.append(f"This affects {change.describe_stopped(*without_validation.tasks)}.")
    if change.new_cluster:
        sentences.append(change.new_cluster.reason)
    if method := method_statement(change):
        sentences.append(method)
    if condition := domain_condition(change):
        sentences.append(condition)
    if exposed := [task for task in change.tasks if task.has_single_path]:
        sentences.append(
            f"Throughout {task_numbers(exposed)}, including any breaks, one failed storage cable "
            "or controller can stop VMs."
        )
    sentences += window_statements(change)
    sentences += wait_statements(change)
    is_warning = change.downtime != "none" or bool(exposed)
    return Callout(change.downtime_statement, " ".join(sentences), is_warning=is_warning)
