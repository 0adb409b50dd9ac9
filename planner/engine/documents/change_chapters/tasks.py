"""The tasks of a change plan, each with its risk, its steps and its rollback."""

from collections.abc import Iterator, Sequence
from itertools import groupby

from planner.engine.change_plan import change_plan, dated_tasks
from planner.engine.change_plan.edits.keys import TYPED_REPAIR
from planner.engine.change_plan.model import task_numbers
from planner.engine.core.grouping import by_key
from planner.engine.core.plan import Plan, at_least
from planner.engine.documents.build_progress import step_progress
from planner.engine.documents.build_steps.command_line import wrapped
from planner.engine.documents.change_chapters.approval_page import UNTESTED
from planner.engine.documents.change_chapters.folding.procedures import Procedure, fold_tasks
from planner.engine.documents.change_chapters.folding.turns import Turn, scope
from planner.engine.documents.change_chapters.folding.values_file import LOAD, PATH
from planner.engine.documents.change_chapters.folding.variables import value_check
from planner.engine.documents.change_chapters.new_cluster import build_sections
from planner.engine.documents.change_chapters.step_blocks import StepWriter
from planner.engine.documents.change_chapters.task_openings import heading, opening
from planner.engine.documents.change_steps import INTRODUCTION
from planner.engine.documents.chapters.design.resilience import capitalize
from planner.engine.documents.chapters.operations.operation import sign_off
from planner.engine.documents.chapters.work.milestones import milestone_text
from planner.engine.documents.content.blocks import Block, Bullets, Callout, Section, Strong, Text
from planner.engine.documents.content.boxes import progress_boxes
from planner.engine.documents.content.document_info import DocumentInfo
from planner.engine.documents.content.steps import Commands, StepBlock, instructions

ONLY_TO_UNDO = Strong("Do these steps only if you must undo the task.")
NOTICE = Callout("", (Strong("Warning: "), UNTESTED), is_warning=True)
CLOSE_WINDOWS = "Close every PowerShell window, so that the next task cannot use this one's values."


def task_sections(plan: Plan, info: DocumentInfo, checks: Sequence[Block]) -> Iterator[Section]:
    """Yield the tasks, and then the rollback steps. ``checks`` belong to the preparation.

    Consecutive tasks with the same procedure share a section.
    """
    change = change_plan(plan)
    has_steps = "steps" not in info.left_out
    introduction = (NOTICE, Bullets("", tuple(INTRODUCTION))) if has_steps else ()
    procedures, values = fold_tasks(plan)
    recorded = (step for group in step_progress(plan, info.attempts) for step in group.tasks)
    writer = StepWriter({step.number: progress_boxes(step) for step in recorded}, info.dates)

    for procedure, turns in _sequences(procedures):
        rollback = procedure.undo_steps[0].number if has_steps and procedure.undo_steps else ""
        body = list(opening(dated_tasks(plan, info.dates), turns, rollback))
        if info.typed_fault and turns[0].task.key == TYPED_REPAIR:
            body.insert(1, Text((Strong("Reported fault: "), info.typed_fault)))
        is_first = turns[0].task is change.tasks[0]
        if is_first:
            body += (*milestone_text(info), *introduction)
        if turns[0].task.kind == "prepare":
            body += checks
        if has_steps and turns[0].task.kind == "prepare":
            body += _preparation(plan, procedure, writer, values)
        elif has_steps:
            body += _work(procedure, turns, writer)
        numbers = task_numbers([turn.task for turn in turns])
        part = f"{capitalize(numbers)} of {len(change.tasks)}"
        yield Section(
            "",
            capitalize(heading(turns)),
            tuple(body),
            part=part,
        )
        if turns[0].task.kind == "build_cluster":
            yield from build_sections(plan, info, part)
    work = "replaced and tested" if change.new_cluster else "changed and tested"
    yield Section("", "", sign_off(plan, info, work), is_whole=True)
    if has_steps:
        yield from (
            rollback_section(procedure, writer) for procedure in procedures if procedure.undo_steps
        )


def _sequences(procedures: Sequence[Procedure]) -> Iterator[tuple[Procedure, list[Turn]]]:
    """Yield the tasks in their order, grouped wherever the procedure stays the same."""
    procedure_of = {turn: procedure for procedure in procedures for turn in procedure.turns}
    in_order = sorted(procedure_of, key=lambda turn: turn.task.number)
    for procedure, turns in groupby(in_order, lambda turn: procedure_of[turn]):
        yield procedure, list(turns)


def _preparation(
    plan: Plan, procedure: Procedure, writer: StepWriter, values: tuple[str, ...]
) -> list[StepBlock]:
    """Return the first steps, and ask for the values as soon as the settings are recorded."""
    blocks = list(writer.steps(procedure))
    actions = [step.action for step in procedure.turns[0].steps]
    if values:
        position = actions.index("record-settings") + 1 if "record-settings" in actions else 0
        blocks.insert(position, save_values(plan, values))
    return blocks


def save_values(plan: Plan, values: tuple[str, ...]) -> StepBlock:
    script = Commands(values)
    has_blanks = any(is_blank for _, is_blank in script.runs)
    body = (
        "Fill in the blanks, with text and addresses in single quotes. Write $null for a value "
        "that does not exist yet, and enter it before the task that needs it."
        if has_blanks
        else "",
        f"Save these lines as {PATH} on every node, and keep a copy outside the cluster.",
        script,
        ""
        if at_least(change_plan(plan).tasks[0].before.oldest_version, "2016")
        else "If Windows refuses to run scripts, run Set-ExecutionPolicy RemoteSigned.",
        Commands((LOAD,), lead="Load the values on every node."),
    )
    return StepBlock("", "Save the values", wrapped(instructions(body)))


def _work(procedure: Procedure, turns: Sequence[Turn], writer: StepWriter) -> Iterator[Block]:
    """Yield the steps for the first tasks of a procedure, or refer later ones to them."""
    first = procedure.turns[0]
    sentences = []
    if turns[0] is not first:
        sentences.append(
            f"Follow the steps of task {first.task.number} again, from step "
            f"{procedure.steps[0].number}."
        )
    if len(turns) > 1:
        sentences.append(
            "Finish all steps for one task before you start the next. Each task has its own "
            "checkboxes."
        )
    elif len(procedure.turns) > 1 and turns[0].node:
        sentences.append(f"The node is {turns[0].node}, and its partner is {turns[0].partner}.")
    if sentences:
        yield Text(" ".join(sentences))

    lines = {turn: procedure.lines[turn] for turn in turns if turn in procedure.lines}
    has_own_values = any(line != LOAD for line in procedure.lines.values())
    if lines:
        yield load_values(lines if has_own_values else {turns[0]: LOAD})
    if any(line.startswith(LOAD) for line in lines.values()):
        yield from check_values(procedure, turns)
    if turns[0] is first:
        yield from writer.steps(procedure)
        if len(procedure.turns) > 1:
            yield _after_each_task(procedure, has_own_values=has_own_values)


def _after_each_task(procedure: Procedure, *, has_own_values: bool) -> Callout:
    text = (
        "Continue with the task that has the next number. For "
        f"{scope(procedure.turns[1:])}, start these steps again from the top."
    )
    if has_own_values:
        text = f"{CLOSE_WINDOWS} {text}"
    return Callout("", (Strong("After each task: "), text))


def load_values(lines: dict[Turn, str]) -> StepBlock:
    has_several = len(lines) > 1
    which = "the current task's line" if has_several else "this line"
    lead = f"Run {which} in every PowerShell window that you open, including after a restart."
    boxes = (
        Commands((line,), capitalize(scope([turn])) if has_several else "")
        for turn, line in lines.items()
    )
    turn, line = next(iter(lines.items()))
    if line.startswith(LOAD) and any(step.action == "install" for step in turn.steps):
        lead += f" Once Windows is installed, copy {PATH} to the node with its BMC's virtual media."
    elif line.startswith(LOAD) and turn.task.kind == "move_vms":
        lead += f" The new nodes need a copy of {PATH} too."
    return StepBlock("", "Load the values", wrapped((lead, *boxes)))


def check_values(procedure: Procedure, turns: Sequence[Turn]) -> Iterator[StepBlock]:
    """Yield a check of all values, because a step's own guard may refuse halfway through."""
    turns_by_values = by_key((procedure.required_values(turn), turn) for turn in turns)
    boxes = []
    for values, group in turns_by_values.items():
        label = capitalize(scope(group)) if len(turns_by_values) > 1 else ""
        if values:
            boxes.append(Commands(value_check(values), label))
    if not boxes:
        return
    lead = (
        "Before the first step, run this on each running node that the task uses. Enter any value "
        f"that it reports in {PATH}, and load the values again. Also have an answer ready for each "
        "blank in the steps and the rollback that asks for a current setting."
    )
    yield StepBlock("", "Check the values", wrapped((lead, *boxes)))


def rollback_section(procedure: Procedure, writer: StepWriter) -> Section:
    turns = [turn for turn in procedure.turns if turn.undo_steps]
    lead = (ONLY_TO_UNDO, " Load its values first.") if procedure.lines else ONLY_TO_UNDO
    body: tuple[Block, ...] = (Text(lead), *writer.undo_steps(procedure))
    return Section("", f"Rollback of {heading(turns)}", body, part="Rollback")
