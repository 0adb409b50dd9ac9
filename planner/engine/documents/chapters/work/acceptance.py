"""The acceptance tests, with space for results, and what is not tested."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence
from dataclasses import replace
from itertools import groupby

from planner.engine.analysis.failures import Component
from planner.engine.analysis.failures.components import components_text, with_kind
from planner.engine.analysis.failures.identical_components import ComponentGroup
from planner.engine.analysis.failures.phrases import names_text
from planner.engine.analysis.fault_domains import fault_domains
from planner.engine.core.hardware.rooms import site_noun
from planner.engine.core.plan import Plan
from planner.engine.core.running.kept_hosts import kept_hosts
from planner.engine.core.text.formatting import date
from planner.engine.documents.acceptance.conditions import has_csvs
from planner.engine.documents.acceptance.failure_actions import (
    SWITCH_PRECAUTIONS,
    drive_text,
    failure_routine,
)
from planner.engine.documents.acceptance.model import AcceptanceTest
from planner.engine.documents.acceptance.numbered import numbered_tests
from planner.engine.documents.acceptance.rounds import Round
from planner.engine.documents.acceptance.test_cases import Reason, choose_failover_tests
from planner.engine.documents.build_progress import ACCEPTED, FAILED, Task, acceptance_progress
from planner.engine.documents.build_steps.name_lists import all_names
from planner.engine.documents.build_steps.plan_terms import is_rolling_upgrade
from planner.engine.documents.content.blocks import (
    Block,
    Column,
    Heading,
    Table,
    TableCell,
    Text,
    table,
)
from planner.engine.documents.content.boxes import progress_boxes
from planner.engine.documents.content.document_info import DocumentInfo, Evidence
from planner.engine.documents.content.steps import (
    AcceptanceTable,
    Caution,
    Instruction,
    StepBlock,
    prose,
)
from planner.engine.rules import Report
from planner.engine.rules.requirements import answer_requirements

NOT_TESTED: dict[Reason, str] = {
    "outage": "Do not test the failure of {}, which would cause an outage.",
    "interruption": (
        "Do not test the failure of {}, which would take volumes or VMs offline "
        "until the component is restored."
    ),
    "unknown": (
        "The failure of {} is not tested, because the result depends on details that have not "
        "been specified yet. Add them to the plan, and run the resulting tests before go-live."
    ),
    "no_rack": "Rack failures are not tested.",
    "impractical": "There is no separate test for the failure of {}.",
    "in_use": "No test turns off {}, because the existing hosts are still in production.",
}
MAX_NAMED = 12  # components that are named in one sentence
UNSAFE: tuple[Reason, ...] = ("outage", "interruption")
WITHOUT_STEPS = StepBlock("", "Before you test", ("Run the tests in order.",))
SIGN_OFF = Table(
    "",
    (
        Heading("Tested by", 38, "text"),
        Heading("Date", 24, "text"),
        Heading("Witnessed by", 38, "text"),
    ),
    ((TableCell("", "blank"),) * 3,),
)


def acceptance_tests(
    plan: Plan,
    report: Report,
    info: DocumentInfo,
    step: StepBlock = WITHOUT_STEPS,
    due: Round | None = None,
) -> tuple[Block, ...]:
    """Return the ``step`` that runs the tests, the tests, the requirements and the evidence.

    If the cluster gets its nodes in turns, ``due`` is the round of tests for this step.
    """
    if plan.is_existing:
        return ()
    progress = acceptance_progress(plan, info.attempts)
    task_by_number = {task.number: task for group in progress for task in group.tasks}
    tests = [test for _, group in numbered_tests(plan) for test in group]
    if due:
        tests = list(due.tests)
    rows = (acceptance_block(test, task_by_number[test.number], due) for test in tests)
    blocks: list[Block] = [with_precautions(plan, step, due), AcceptanceTable(tuple(rows))]
    if due is None or due.is_last:
        blocks += _conclusion(plan, report, info)
    return tuple(blocks)


def with_precautions(plan: Plan, step: StepBlock, due: Round | None) -> StepBlock:
    """Add what applies to all tests to the step that runs them."""
    body = [*step.body, *_failure_actions(plan)]
    if warning := " ".join((*_precautions(plan, due), *untested_failures(plan, UNSAFE))):
        body.insert(0, Caution(warning))
    return replace(step, body=tuple(body))


def _conclusion(plan: Plan, report: Report, info: DocumentInfo) -> Iterator[Block]:
    if omissions := " ".join(_omissions(plan)):
        yield Text(omissions)
    if plan.environment != "lab":
        yield SIGN_OFF
    if plan.requirements:
        yield client_requirements(report)
    if info.evidence:
        yield validation_evidence(info.evidence)


def _precautions(plan: Plan, due: Round | None) -> Iterator[str]:
    tests = choose_failover_tests(plan)
    if due:
        tests = replace(tests, tests=tuple(test for test in due.tests if test.fails))
    if not tests.tests:
        return
    place = " on the new cluster" if plan.is_change or plan.is_migration else ""
    if not (due and due.has_vms):
        yield f"Only the test VM may be running{place}."
    devices = []
    if any(SWITCH_PRECAUTIONS in test.body for test in tests.tests):
        yield "Save the switch configurations first."
        devices.append("the switches")
    if tests.kinds & {"controller", "array"}:
        devices.append("the storage")
    if devices:
        yield f"If other systems use {' or '.join(devices)}, arrange a maintenance window."


def _failure_actions(plan: Plan) -> Iterator[str]:
    if not choose_failover_tests(plan).tests:
        return
    yield f"Keep the test VM writing to its disk. {failure_routine(plan)}"
    domains = fault_domains(plan)
    if domains and domains.kind == "site" and has_csvs(plan):
        yield (
            f"The cluster can move the VM to the {site_noun(plan)} that owns its CSV, so check "
            "where it runs immediately before each failure."
        )


def acceptance_block(test: AcceptanceTest, task: Task, due: Round | None) -> StepBlock:
    nodes = "each node"
    if due:
        nodes = all_names(due.nodes)
        task = replace(task, nodes=due.nodes) if task.nodes or test.each_node else task
    parts = [part for part in test.body if part not in test.routine]
    body: list[Instruction] = []
    for is_warning, group in groupby(parts, lambda part: isinstance(part, Caution)):
        if is_warning:
            body.append(Caution(prose(group)))
        else:
            body += group
    return StepBlock(
        test.number,
        f"{test.title} ({nodes})" if test.each_node else test.title,
        tuple(body),
        result=" ".join((test.expect, *_unmet_results(task))),
        boxes=progress_boxes(task, test.trials),
    )


def _unmet_results(task: Task) -> list[str]:
    """Say that a test has failed or was accepted, because its box stays empty."""
    sentences = []
    for attempt in (task.last[place] for place in task.places if place in task.last):
        day = date(attempt.ended[:10])
        if attempt.result == FAILED:
            sentences.append(f"Failed on {day}: {attempt.message}")
        elif attempt.result == ACCEPTED:
            sentences.append(f"Failed, but accepted by {attempt.message} on {day}.")
    return list(dict.fromkeys(sentences))


def _omissions(plan: Plan) -> Iterator[str]:
    if is_rolling_upgrade(plan):
        yield "No failures are tested, because the cluster stays in production during the upgrade."
    yield from untested_failures(plan, [reason for reason in NOT_TESTED if reason not in UNSAFE])


def untested_failures(plan: Plan, reasons: Iterable[Reason] = NOT_TESTED) -> Iterator[str]:
    """Yield a sentence for each of the ``reasons`` for which some failures are not tested."""
    untested = choose_failover_tests(plan).untested
    card_reasons = {reason for group, reason in untested if group.part.kind == "card"}
    for reason in reasons:
        groups = [group for group, group_reason in untested if group_reason == reason]
        # Cards need no names if all of them are untested for the same reason.
        has_all_cards = card_reasons == {reason}
        if names := _component_names(plan, groups, has_all_cards=has_all_cards):
            sentence = NOT_TESTED[reason]
            if reason == "in_use" and kept_hosts(plan):
                sentence = "No test turns off {}, because production VMs would be at risk."
            yield sentence.format(_short_or_list(names))


def _short_or_list(names: list[str]) -> str:
    if len(names) > MAX_NAMED:
        first_names = names[: MAX_NAMED - 1]
        names = [*first_names, f"{len(names) - len(first_names)} other components"]
    *others, last = names
    return f"{', '.join(others)} or {last}" if others else last


def _component_names(
    plan: Plan, groups: Sequence[ComponentGroup], *, has_all_cards: bool
) -> list[str]:
    """Return the names of components, combining those of several nodes: "NIC1 on any node"."""
    # For example, {"NIC1 on ": ["HV01", "HV02"], "an adapter card": []}.
    nodes_by_prefix: dict[str, list[str]] = {}
    for group in groups:
        part = group.part
        if part.kind == "card" and has_all_cards:
            nodes_by_prefix["an adapter card"] = []
        elif part.kind == "drive" or group.nodes:
            nodes_by_prefix.setdefault(_prefix(plan, part), []).extend(group.nodes)
        else:
            nodes_by_prefix[components_text([part])] = []
    return [prefix + _nodes_text(plan, nodes) for prefix, nodes in nodes_by_prefix.items()]


def _prefix(plan: Plan, part: Component) -> str:
    """Return the words that precede the nodes in a component's name, such as "NIC1 on "."""
    if part.kind == "node":
        return ""
    if part.kind == "drive":
        return f"{drive_text(plan, part)} in "
    if part.kind == "card":
        return f"{with_kind('card', part.last)} on "
    return f"{part.last} on "


def _nodes_text(plan: Plan, names: list[str]) -> str:
    unique_names = list(dict.fromkeys(names))
    if len(plan.nodes) > 1 and len(unique_names) == len(plan.nodes):
        return "any node"
    return names_text(unique_names, "or")


def client_requirements(report: Report) -> Table:
    """Return a table that shows whether the plan meets each client requirement.

    A requirement that only a test can confirm gets a checkbox.
    """
    headings = (
        Heading("Requirement", 40, "text"),
        Heading("Status", 10, "text"),
        Heading("Reason", 40, "text"),
        Heading("Verified", 10, "text"),
    )
    rows = tuple(
        (
            TableCell(requirement.attribution, lead=requirement.title),
            TableCell(requirement.answer.title, "strong"),
            TableCell(requirement.answer.reason),
            TableCell("", "check" if requirement.answer.is_met is None else "text"),
        )
        for requirement in answer_requirements(report)
    )
    note = (
        "Check off each unverified requirement after a test has confirmed it in the client's "
        "presence."
    )
    has_checkboxes = any(row[-1].kind == "check" for row in rows)
    return Table("Client requirements", headings, rows, note=note if has_checkboxes else "")


def validation_evidence(reports: Sequence[Evidence]) -> Table:
    """Return a table of the plan's uploaded validation reports, newest first."""
    columns: tuple[Column[Evidence], ...] = (
        Column("Validated", 17, lambda evidence: evidence.validated or "not specified"),
        Column("Result", 25, lambda evidence: evidence.result),
        Column("Uploaded", 24, _describe_upload),
        Column("File hash (SHA-256)", 34, lambda evidence: evidence.sha256, "code"),
    )
    return table("Attached validation reports", reports, columns)


def _describe_upload(report: Evidence) -> str:
    uploader = f" by {report.uploaded_by}" if report.uploaded_by else ""
    return f"{date(report.uploaded_on)}{uploader}, for revision {report.revision}"
