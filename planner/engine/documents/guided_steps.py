"""Picks what the build plan prints for one step or test, so that a page can show only that.

Every block comes from the functions that write the document. This module has no instructions.
"""

from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass, replace

from planner.engine.change_plan import dated_tasks
from planner.engine.change_plan.model import Task as ChangeTask
from planner.engine.core.caching import once_per_plan
from planner.engine.core.dates.project_dates import ProjectDates
from planner.engine.core.plan import Plan
from planner.engine.core.text.formatting import and_list
from planner.engine.documents.acceptance.numbered import numbered_tests
from planner.engine.documents.acceptance.rounds import Round, acceptance_rounds, rounds_of
from planner.engine.documents.build_progress import Task
from planner.engine.documents.build_steps import BUILD_LETTER, BuildStage, Step, steps
from planner.engine.documents.build_steps.handover import ACCEPTANCE, rolling_restart
from planner.engine.documents.build_steps.migration.beside_cluster import built_plan
from planner.engine.documents.build_steps.migration.wave_steps import METHOD, ROLLBACK
from planner.engine.documents.build_steps.plan_terms import is_rolling_upgrade
from planner.engine.documents.build_steps.step_references import positions_by_key
from planner.engine.documents.change_chapters.folding.procedures import (
    FoldedTasks,
    Procedure,
    fold_tasks,
)
from planner.engine.documents.change_chapters.folding.turns import Turn
from planner.engine.documents.change_chapters.folding.values_file import LOAD
from planner.engine.documents.change_chapters.step_blocks import StepWriter
from planner.engine.documents.change_chapters.task_openings import task_statements
from planner.engine.documents.change_chapters.tasks import (
    CLOSE_WINDOWS,
    NOTICE,
    check_values,
    load_values,
    rollback_section,
    save_values,
)
from planner.engine.documents.chapters.design.own_decisions import arrangements
from planner.engine.documents.chapters.work.acceptance import (
    WITHOUT_STEPS,
    acceptance_block,
    with_precautions,
)
from planner.engine.documents.chapters.work.build_steps import (
    build_notice,
    remedy_blocks,
    stage_opening,
    step_block,
    upgrade_overview,
)
from planner.engine.documents.chapters.work.confirmation_tables import confirmations
from planner.engine.documents.content.blocks import Block, Callout, Section, Strong
from planner.engine.documents.content.steps import AcceptanceTable, StepBlock


@dataclass(frozen=True, slots=True)
class Guide:
    """A step, with what the document prints around it.

    ``briefing`` is what to know before its stage or task. ``work`` is the step itself, with any
    unnumbered steps that belong to it. ``folds`` are only needed at times, such as the rollback.
    ``printed_as`` is the step's number in the document, if several tasks share one procedure.
    """

    briefing: tuple[Block, ...]
    work: tuple[Block, ...]
    folds: tuple[Section, ...] = ()
    printed_as: str = ""

    def folds_unlike(self, other: Guide) -> list[Section]:
        known = [_instructions(fold.body) for fold in other.folds]
        return [fold for fold in self.folds if _instructions(fold.body) not in known]


def _instructions(blocks: Iterable[Block]) -> tuple[StepBlock, ...]:
    found: list[StepBlock] = []
    for block in blocks:
        if isinstance(block, StepBlock | AcceptanceTable):
            found += block.tests if isinstance(block, AcceptanceTable) else (block,)
    return tuple(
        replace(block, number="", script="", note="", facts=(), boxes=()) for block in found
    )


def step_guide(
    plan: Plan, stages: Sequence[BuildStage], number: str, dates: ProjectDates | None
) -> Guide:
    """Return the guide for a step of ``stages``, which are the plan's ``work_stages``."""
    if not plan.is_change:
        return _build_guide(plan, stages, number, dates)
    if not number.startswith(BUILD_LETTER):
        return _task_guide(plan, number, dates)
    built = built_plan(plan)
    guide = _build_guide(built, steps(built, dates=dates), number, dates)
    index = next((at for at, stage in enumerate(stages) if _starts_with(stage, number)), None)
    if index is None:
        return guide
    opening = _task_briefing(plan, Turn(dated_tasks(plan, dates).tasks[index], ()), dates)
    return replace(guide, briefing=(*opening, *guide.briefing))


def _starts_with(stage: BuildStage, number: str) -> bool:
    return bool(stage.steps) and stage.steps[0].number == number


def is_wave(step: Step) -> bool:
    return METHOD in dict(step.facts)


def repeated_for(wave: Step, all_steps: Sequence[Step]) -> list[Step]:
    """Return the steps to which a wave's own step refers."""
    positions = positions_by_key(all_steps)
    keys = (key for reference in wave.references for key in reference.keys)
    return [all_steps[at] for at in sorted({at for key in keys for at in positions.get(key, ())})]


def _build_guide(
    plan: Plan, stages: Sequence[BuildStage], number: str, dates: ProjectDates | None
) -> Guide:
    located = [(index, step) for index, stage in enumerate(stages) for step in stage.steps]
    all_steps = [step for _, step in located]
    index, step = next(pair for pair in located if pair[1].number == number)
    cluster = stages[index].cluster or plan

    briefing: list[Block] = []
    if step is stages[index].steps[0]:
        briefing += stage_opening(cluster, stages, index + 1)
    if step is all_steps[0] and not plan.is_change:
        briefing += upgrade_overview(plan) if is_rolling_upgrade(plan) else ()
        briefing.append(build_notice(plan))
    if plan.moves_from_hosts and not plan.is_change:
        briefing += _migration_briefing(plan, step, all_steps, dates)

    work: tuple[Block, ...] = (_block(cluster, step),)
    if step.action == ACCEPTANCE:
        due = acceptance_rounds(plan).get(step.key)
        work = (with_precautions(plan, _block(cluster, step), due),)
        if due:  # These tests are written for the nodes that have joined so far.
            rows = (acceptance_block(test, _blank_task(test.number), due) for test in due.tests)
            work += (AcceptanceTable(tuple(rows)),)

    folds = [
        Section("", f"{other.number} {other.title}", (_block(cluster, other),), key="step")
        for other in (repeated_for(step, all_steps) if is_wave(step) else ())
    ]
    if remedies := tuple(remedy_blocks(plan, [step])):
        folds.append(Section("", "If this step fails", remedies))
    return Guide(tuple(briefing), work, tuple(folds))


def _blank_task(number: str) -> Task:
    return Task(number, "", "", "", ())


def _block(plan: Plan, step: Step) -> StepBlock:
    """Return a step without the checkboxes for paper."""
    return replace(step_block(plan, step, _blank_task(step.number)), boxes=())


def _migration_briefing(
    plan: Plan, step: Step, all_steps: Sequence[Step], dates: ProjectDates | None
) -> Iterator[Block]:
    """Yield the downtime and the rollback for a task's first step, unless its facts have them."""
    first = next(other for other in all_steps if other.task_key == step.task_key)
    if step is not first or not step.task_key or ROLLBACK in dict(step.facts):
        return
    task = dated_tasks(plan, dates).find(step.task_key)
    if task and (task.stops_vms or task.risk or not task.is_reversible):
        yield from _statements(Turn(task, ()))


def _statements(turn: Turn) -> list[Block]:
    return [statement.as_block() for statement in task_statements(turn, rollback="")]


@once_per_plan
def _folded(plan: Plan) -> FoldedTasks:
    return fold_tasks(plan)


def _task_guide(plan: Plan, number: str, dates: ProjectDates | None) -> Guide:
    """Return a change's step as its procedure is printed, with only this task's values."""
    procedures, values = _folded(plan)
    procedure, shared, turn, step = next(
        (procedure, shared, turn, step)
        for procedure in procedures
        for shared in procedure.steps
        for turn, step in shared.originals.items()
        if step.number == number
    )
    writer = StepWriter({}, dates)
    own_parts = tuple(part for part in shared.parts if turn in part.turns)
    block = writer.block(replace(shared, parts=own_parts), procedure)
    work: list[Block] = [
        replace(block, number=number, facts=(*_roles(procedure, turn), *block.facts))
    ]
    folds = []
    briefing = tuple(_task_briefing(plan, turn, dates))
    setup = tuple(_setup(procedure, turn))
    if step is turn.steps[0]:
        work[:0] = setup
        work += confirmations(plan) if turn.task.kind == "prepare" else ()
    else:
        folds.append(Section("", f"Downtime and rollback of task {turn.task.number}", briefing))
        folds.append(Section("", "Load the values", setup))
        briefing = ()
    if values and _saves_values(turn.task, turn.steps, step):
        position = len(work) if step.action == "record-settings" else 0
        work.insert(position, save_values(plan, values))
    elif values and procedure.lines.get(turn, "").startswith(LOAD):
        folds.append(Section("", "The file of values", (save_values(plan, values),)))
    if step is turn.steps[-1] and any(line != LOAD for line in procedure.lines.values()):
        work.append(Callout("", (Strong("After this step: "), CLOSE_WINDOWS)))
    if turn.undo_steps:
        folds.append(_rollback(procedure, writer))
    printed_as = "" if shared.number == number else shared.number
    return Guide(briefing, tuple(work), tuple(fold for fold in folds if fold.body), printed_as)


def _roles(procedure: Procedure, turn: Turn) -> Iterator[tuple[str, str]]:
    """Name the nodes that a shared procedure calls "the node" and "the partner node"."""
    if len(procedure.turns) > 1 and turn.node:
        yield "Node", f"{turn.node}, and its partner is {turn.partner}"


def _saves_values(task: ChangeTask, task_steps: Sequence[Step], step: Step) -> bool:
    recording = (other for other in task_steps if other.action == "record-settings")
    return task.kind == "prepare" and step is next(recording, task_steps[0])


def _task_briefing(plan: Plan, turn: Turn, dates: ProjectDates | None) -> Iterator[Block]:
    change = dated_tasks(plan, dates)
    statements = _statements(turn)
    yield from (*statements[:1], *arrangements(change, turn.task), *statements[1:])
    if turn.task.number == 1:
        yield NOTICE


def _setup(procedure: Procedure, turn: Turn) -> Iterator[Block]:
    line = procedure.lines.get(turn)
    if line and turn.task.kind != "prepare":  # The preparation only saves the values.
        yield load_values({turn: line})
        if line.startswith(LOAD):
            yield from check_values(procedure, [turn])


def _rollback(procedure: Procedure, writer: StepWriter) -> Section:
    section = rollback_section(procedure, writer)
    return replace(section, title="Steps to roll back", body=tuple(_without_boxes(section.body)))


def _without_boxes(blocks: Iterable[Block]) -> Iterator[Block]:
    for block in blocks:
        yield replace(block, boxes=()) if isinstance(block, StepBlock) else block


def current_round(plan: Plan, task: Task) -> Round | None:
    """Return the first round in which a test is still open, or else its last, if it has any."""
    rounds = list(rounds_of(built_plan(plan), task.number).values())
    for due in rounds if task.nodes else ():
        if replace(task, nodes=due.nodes).is_pending:
            return due
    return rounds[-1] if rounds else None


def due_in_later_rounds(plan: Plan, tests: Iterable[Task]) -> set[str]:
    """Return the numbers of the open tests that have to wait until more hosts have joined."""
    rounds = [due.nodes for due in acceptance_rounds(built_plan(plan)).values()]
    positions = {}
    for test in tests:
        if test.is_pending and (due := current_round(plan, test)):
            positions[test.number] = rounds.index(due.nodes)
    first = min(positions.values(), default=0)
    return {number for number, position in positions.items() if position > first}


def acceptance_guide(plan: Plan, task: Task) -> Guide:
    """Return the guide for a test. A failure test relies on the routine that all of them share."""
    due, number = current_round(plan, task), task.number
    plan = built_plan(plan)
    tests = [test for _, group in numbered_tests(plan) for test in group]
    test = due.tests[0] if due else next(test for test in tests if test.number == number)
    facts = (("Run with", and_list(test.trials)),) if test.trials else ()
    block = replace(acceptance_block(test, _blank_task(number), due), boxes=(), facts=facts)
    step = WITHOUT_STEPS
    if number == tests[0].number and not due and (restart := rolling_restart(plan)):
        step = replace(step, body=(restart, *step.body))  # as the printed plan has it
    precautions = with_precautions(plan, step, due)
    if test.fails or number == tests[0].number:
        return Guide((precautions,), (block,))
    return Guide((), (block,), (Section("", precautions.title, (precautions,), key="step"),))
