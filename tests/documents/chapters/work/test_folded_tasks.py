"""A change plan prints a repeated procedure once, and asks for each value once."""

import io
import re
from collections import Counter
from dataclasses import replace

import pytest
from pypdf import PdfReader

from planner.engine.change_plan import change_plan
from planner.engine.core.paths import with_value
from planner.engine.designer.changes.planned_changes import (
    upgrade_windows,
)
from planner.engine.documents.build_steps.model import once
from planner.engine.documents.change_chapters.folding.procedures import fold, fold_tasks
from planner.engine.documents.change_chapters.folding.turns import Turn
from planner.engine.documents.change_chapters.step_blocks import StepWriter
from planner.engine.documents.change_steps import task_steps
from planner.engine.documents.change_steps.blank_scopes import BlankScopes
from planner.engine.documents.content.blocks import Table
from planner.engine.documents.content.document_info import Attempt
from planner.engine.documents.content.steps import Caution, Checklist, Commands
from planner.engine.documents.printing import build_plan_document
from planner.engine.schema import OwnStep, OwnWork, StepNote
from planner.engine.schema.work import TaskEdit
from tests.change_plan.random_changes import random_change
from tests.documents.change_steps.changes import CHANGES, change
from tests.documents.chapters.work.repeated_tasks import (
    REPEATING,
    blocks_of,
    cluster,
    more_memory,
    planned,
)
from tests.documents.conftest import INFO
from tests.support.blanks import blank_values
from tests.support.clusters import for_any_cluster
from tests.support.folded import printed_for

pytestmark = pytest.mark.slow


def evaluate(file_lines, task_line):
    """Return what PowerShell would have in each variable and table entry."""
    values, table = {}, ""
    statements = task_line.split("; ")
    if statements[0].startswith(". "):
        statements[:1] = file_lines
    for statement in statements:
        name, _, value = statement.strip().partition(" = ")
        if value == "@{":
            table = name
        elif only_entry := re.fullmatch(r"@\{ (\w+) = (.+) \}", value):
            values[f"{name}.{only_entry[1]}"] = only_entry[2]
        elif entries := [key for key in values if key.startswith(f"{value}.")]:
            values |= {name + key.removeprefix(value): values[key] for key in entries}
        elif value:
            values[name if name.startswith("$") else f"{table}.{name}"] = expand(value, values)
    return values


def expand(code, values):
    code = re.sub(r"=\$\((\$[\w.]+)\)", r"=\1", code)
    return re.sub(r"\$\w+(\.\w+)?", lambda match: values.get(match[0], match[0]), code)


def essence(step, values):
    """Return a step's commands with their values, and without quotes, guards and braces."""
    lines = [expand(line, values).strip().replace("'", "") for line in step.commands]
    wrapping = re.compile(r"^}|-notcontains \$null|ErrorActionPreference")
    verify = expand(step.verify, values).replace("'", "")
    return [line for line in lines if not wrapping.search(line)], verify


@pytest.mark.parametrize("name", [*REPEATING, *CHANGES])
def test_each_task_runs_its_own_commands_in_its_own_order(name):
    assert_commands_are_kept(planned(name))


@for_any_cluster(200, everyday=1)
def test_folding_keeps_the_commands_of_any_change(seed):
    assert_commands_are_kept(random_change(seed)[0])


def assert_commands_are_kept(plan):
    folded = fold_tasks(plan)
    for procedure in folded.procedures:
        blocks = StepWriter({}, None).steps(procedure)
        numbers = [tuple(map(int, block.number.split("."))) for block in blocks]
        assert numbers == sorted(set(numbers))
        for turn in procedure.turns:
            for undo, steps in ((False, turn.steps), (True, turn.undo_steps)):
                line, printed = printed_for(folded, turn.task, undo=undo)
                values = evaluate(folded.values, line)
                assert [step.key for step in printed] == [step.key for step in steps]
                for shared, own in zip(printed, steps, strict=True):
                    assert essence(shared, values) == essence(own, {})


@pytest.mark.parametrize("name", ["three_nodes", "second_subnet", "array_addresses"])
def test_blank_in_the_values_file_means_the_same_in_every_task(name):
    plan = planned(name)
    by_task = [blank_values(plan, task) for task in change_plan(plan).tasks]
    blanks = re.findall("<.*>", "\n".join(fold_tasks(plan).values))

    assert blanks
    for blank in blanks:
        assert len({values[blank].lower() for values in by_task if blank in values}) <= 1, blank


@pytest.mark.parametrize("name", [*REPEATING, "second_subnet"])
def test_no_value_is_asked_for_twice(name):
    blocks = [block for block in blocks_of(planned(name)) if not block.number.startswith("B")]
    parts = [part for block in blocks for part in block.body]
    runs = [run for part in parts if isinstance(part, Commands) for run in part.runs]
    blanks = Counter(text for text, is_blank in runs if is_blank)

    assert blanks
    assert {blank for blank, count in blanks.items() if count > 1} <= {"<name>"}


@pytest.mark.parametrize("method", ["reinstall", "in_place"])
def test_eight_nodes_take_at_most_four_more_pages_than_three(setter, method):
    def pages(nodes):
        plan = with_value(upgrade_windows(cluster(nodes)), "work/upgrade_method", method)
        assert len(change_plan(plan).tasks) > nodes
        return len(PdfReader(io.BytesIO(setter.document(build_plan_document(plan, INFO)))).pages)

    assert pages(8) <= pages(3) + 4


def test_each_round_is_printed_apart():
    rounds = []
    for procedure in fold_tasks(planned("two_rounds")).procedures:
        if procedure.turns[0].task.kind == "upgrade_windows":
            rounds.append([turn.task.work.new for turn in procedure.turns])

    assert rounds == [["2019"] * 3, ["2022"] * 3]


def test_similar_waves_share_one_procedure():
    assert max(len(procedure.turns) for procedure in fold_tasks(planned("waves")).procedures) > 2


def test_single_purchase_shares_its_page_with_the_first_task():
    sections = build_plan_document(more_memory(), INFO).sections

    assert [section.title for section in sections if section.starts_page] == ["For the site team"]


def test_progress_note_and_own_step_of_one_node_stay_with_that_node():
    task = change_plan(more_memory()).tasks[2]
    step = next(step for step in task_steps(more_memory(), task) if "fit-parts" in step.key)
    own = OwnStep(name="fan", after=step.anchor, title="Swap the fan", commands="echo <test VM>")
    work = OwnWork(step_notes=(StepNote(name=step.anchor, note="Slot 4 sticks."),), steps=(own,))
    time = "2026-11-20T10:00"
    done = Attempt(step.number, step.title, "", "", time, time, "done", "", "", step.key)

    blocks = blocks_of(replace(more_memory(), work=work), info=replace(INFO, attempts=(done,)))

    (shared,) = (block for block in blocks if block.title == step.title)
    added = blocks[blocks.index(shared) + 1]
    assert step.key == "fit-parts:visit_node HD-HV2"
    assert [box.text for box in shared.boxes] == ["HV1", "HV2, 20 Nov"]
    assert shared.note == "In task 3 (HD-HV2): Slot 4 sticks."
    assert (added.number, added.tags) == ("3.3a", ("only in task 3 (HD-HV2)",))
    assert added.body[0].lines == ("echo <test VM>",)


def test_note_and_downtime_of_one_task_are_in_its_row():
    task = change_plan(more_memory()).tasks[1]
    edit = TaskEdit(name=task.key, note="Call Dana first.", downtime="all")

    tables = blocks_of(replace(more_memory(), work=OwnWork(edits=(edit,))), Table)

    rows = {row[0].text: str(row) for table in tables for row in table.rows}
    for text in ("Call Dana first.", "All VMs stop"):
        assert text in rows["2"]
        assert text not in rows["3"]


def test_tasks_that_alternate_keep_their_order_and_print_their_steps_once():
    plan = change("nested_servers")
    titles = [section.title for section in build_plan_document(plan, INFO, "build").sections]
    tasks = change_plan(plan).tasks

    assert titles[: len(tasks)] == [f"Task {task.number}: {task.title}" for task in tasks]
    assert [block.title for block in blocks_of(plan)].count("Join the domain") == 1


@pytest.mark.parametrize(
    ("first", "second", "printed"),
    [
        ("Stop-VM -Name A, B", "Stop-VM -Name 'C''s'", ["Stop-VM -Name $nameList"]),
        ("$vms = 'A'", "$vms = <VMs>", ["$vms = $taskVms"]),
        ("Do $taskName -Name A", "Do $taskName -Name B", ["Do $taskName -Name $taskName2"]),
        ("$a.Move('A', 1)", "$a.Move('B', 1)", ["$a.Move($taskValue, 1)"]),
        ("netsh set mtu=1500", "netsh set mtu=9000", ["netsh set mtu=$($taskValue)"]),
        ("Stop-VM A", "Start-VM A", ["Stop-VM A", "Start-VM A"]),
        ('echo "a 1 b"', 'echo "a 2 b"', ['echo "a 1 b"', 'echo "a 2 b"']),
        (
            "Do <IPAddress> <IPAddress>",
            "Do <IPAddress> <IPAddress>",
            ["Do <IPAddress> <IPAddress>"],
        ),
    ],
)
def test_only_whole_arguments_become_variables(first, second, printed):
    overview = change_plan(more_memory())
    turns = []
    for task, line in zip(overview.tasks[1:], (first, second), strict=False):
        step = once("Work", key="work", how=list("ABCDE"), commands=[line], expected="")
        turns.append(Turn(task, (step,), node=task.subject))

    (procedure,) = fold(turns, BlankScopes(overview)).procedures

    boxes = [part.instruction.lines for part in procedure.steps[0].parts[5:]]
    assert [lines[len(lines) // 2].strip() for lines in boxes] == printed


@pytest.mark.parametrize(
    ("titles", "printed"),
    [
        (("AB", "XAB"), [["2.1", "2.2"], ["3.1", "3.2", "3.3"]]),
        (("XAB", "AB"), [["2.1", "2.2", "2.3"]]),
        (("AB", "ABX"), [["2.1", "2.2", "3.3"]]),
    ],
)
def test_task_is_printed_apart_if_its_steps_would_interrupt_the_numbers(titles, printed):
    overview = change_plan(more_memory())
    turns = []
    for task, letters in zip(overview.tasks[1:], titles, strict=False):
        steps = []
        for position, title in enumerate(letters, start=1):
            step = once(title, key=title, how=list("VWXYZ"), expected="")
            steps.append(replace(step, number=f"{task.number}.{position}"))
        turns.append(Turn(task, tuple(steps), node=task.subject))

    procedures = fold(turns, BlankScopes(overview)).procedures

    assert [[step.number for step in procedure.steps] for procedure in procedures] == printed


def test_shared_cable_step_and_its_rollback_are_limited_to_the_drained_node():
    blocks = blocks_of(change("drawn"))

    step, undo = (block for block in blocks if block.title == "Change the cables and switch ports")

    (table,) = (part for part in step.body if isinstance(part, Checklist))
    assert {row[0] for row in table.rows} == {"HD-HV1", "HD-HV2"}
    assert "only the rows" in step.body[step.body.index(table) - 1]
    for block in (step, undo):
        assert isinstance(block.body[0], Caution)
        assert "only the drained node's cables" in block.body[0].text


def test_only_a_repeated_step_labels_its_boxes():
    steps = blocks_of(more_memory())

    labels = {tuple(box.label for box in step.boxes) for step in steps}

    assert steps[0].boxes[0].label == ""
    assert any(len(each) == len(more_memory().nodes) and all(each) for each in labels)
