"""The chapter of a build plan that lists a migration's tasks, with their dates and conditions."""

from collections.abc import Iterator, Sequence
from dataclasses import replace
from itertools import takewhile

from planner.engine.change_plan import ChangePlan, Task, dated_tasks
from planner.engine.change_plan.build_obstacle import build_obstacle
from planner.engine.change_plan.effects.domain_outages import domain_condition
from planner.engine.change_plan.schedule.waits import wait_statements
from planner.engine.change_plan.work import Own
from planner.engine.core.grouping import by_key
from planner.engine.core.plan import Plan
from planner.engine.core.same_work import same_work
from planner.engine.documents.build_steps import steps
from planner.engine.documents.build_steps.model import Step
from planner.engine.documents.build_steps.name_lists import all_names
from planner.engine.documents.build_steps.step_references import step_numbers
from planner.engine.documents.chapters.design.own_decisions import omitted_tests, window_statements
from planner.engine.documents.chapters.design.resilience import capitalize
from planner.engine.documents.chapters.work.confirmation_tables import confirmations
from planner.engine.documents.chapters.work.host_states import failover_notice, state_figures
from planner.engine.documents.chapters.work.repeated_waves import MAX_FULL_WAVES
from planner.engine.documents.chapters.work.task_table import deadline_notices, task_table
from planner.engine.documents.content.blocks import Block, Callout, Strong, Table, Text
from planner.engine.documents.content.document_info import DocumentInfo
from planner.engine.vm_moves.choices import choices_of


def obstacle_notice(plan: Plan) -> Iterator[Callout]:
    if obstacle := build_obstacle(plan):
        yield Callout("This cluster cannot be built as planned", obstacle, is_warning=True)


def migration_notices(plan: Plan, info: DocumentInfo) -> Iterator[Callout]:
    """Yield what someone who reads only the summary must know before approving a migration."""
    if plan.moves_from_hosts and not info.moves:
        yield from obstacle_notice(plan)
        change = dated_tasks(plan, info.dates)
        yield from failover_notice(plan, change)
        yield from deadline_notices(plan, change)


def migration_schedule(plan: Plan, info: DocumentInfo) -> Iterator[Block]:
    if not plan.moves_from_hosts or info.moves:
        return
    change = dated_tasks(plan, info.dates)
    yield _downtime(plan, change)
    yield from failover_notice(plan, change)
    yield from deadline_notices(plan, change)
    # Most waves have a window to themselves, so a heading for each would double the table.
    table = task_table(replace(change, timetable=None))
    yield table if "steps" in info.left_out else _with_step_numbers(plan, change, table)
    for task in change.tasks:
        if task.note:
            yield Text((Strong(f"Note on task {task.number}: "), " ".join(task.note.split())))
    yield from omitted_tests(change)
    yield from state_figures(plan, change)
    yield from confirmations(plan)


def _downtime(plan: Plan, change: ChangePlan) -> Callout:
    hosts = all_names(host.name for host in choices_of(plan).hosts)
    sentences = (
        f"The VMs run on {hosts} today." if hosts else "",
        domain_condition(change),
        *window_statements(change),
        *wait_statements(change),
    )
    text = " ".join(filter(None, sentences))
    return Callout(change.downtime_statement, text, is_warning=change.downtime != "none")


def _omitted_waves(change: ChangePlan) -> set[str]:
    """Return the keys of the waves that a long list leaves to their steps, which have dates too."""
    if len(change.waves) <= MAX_FULL_WAVES:
        return set()
    # Later rows refer to the first wave with their rollback.
    first_keys = {task.way_back: task.key for task in reversed(change.waves)}
    return {task.key for task in change.waves[:-1]} - set(first_keys.values())


def _task_positions(change: ChangePlan, all_steps: Sequence[Step]) -> Iterator[tuple[str, int]]:
    """Pair the position of every step with the key of the task under which it is listed.

    A step without a task prepares the next one up to the first wave, and later concludes the
    previous one.
    """
    own_keys = {task.key for task in change.tasks if isinstance(task.work, Own)}
    wave_keys = {task.key for task in change.waves}
    preparation: list[int] = []
    previous_key = ""
    for position, step in enumerate(all_steps):
        if step.task_key in own_keys:
            yield step.task_key, position
        elif previous_key:
            previous_key = step.task_key or previous_key
            yield previous_key, position
        elif step.task_key:
            yield from ((step.task_key, listed) for listed in (*preparation, position))
            preparation = []
            previous_key = step.task_key if step.task_key in wave_keys else ""
        else:
            preparation.append(position)


def _place(task: Task, all_steps: Sequence[Step], positions: Sequence[int]) -> str:
    """Name a task's steps. Those that lead up to a wave include its procedure."""
    *earlier, last = positions
    if earlier and all_steps[last].is_handover:  # It has days of its own.
        handover = step_numbers(all_steps, [last])
        return f"{_place(task, all_steps, earlier)}, then {handover} at the handover"
    later = [position for position in positions if all_steps[position].sold_as]
    if later and task.kind == "move_vms":
        own = step_numbers(all_steps, [position for position in positions if position not in later])
        return f"{own}, then {step_numbers(all_steps, later)} after its window"
    preparation = list(takewhile(lambda position: not all_steps[position].task_key, positions))
    if not preparation or task.kind == "move_vms":
        return step_numbers(all_steps, positions)
    own_steps = step_numbers(all_steps, positions[len(preparation) :])
    return f"{step_numbers(all_steps, preparation)} in advance, then {own_steps}"


def _with_step_numbers(plan: Plan, change: ChangePlan, table: Table) -> Table:
    stages = steps(same_work(plan))  # Only their keys and numbers are needed.
    all_steps = [step for stage in stages for step in stage.steps if not step.is_own]
    positions = by_key(_task_positions(change, all_steps))
    omitted_keys = _omitted_waves(change)
    rows = []
    for task, (number, title, *cells) in zip(change.tasks, table.rows, strict=True):
        if task.key in omitted_keys:
            continue
        place = _place(task, all_steps, positions[task.key]) if task.key in positions else ""
        note = " · ".join(filter(None, (title.note, capitalize(place))))
        rows.append((number, replace(title, note=note), *cells))
    if omitted_keys:
        place = step_numbers(all_steps, (positions[key][0] for key in omitted_keys))
        table = replace(
            table, note=f"The other {len(omitted_keys):,} waves are in {place}. {table.note}"
        )
    return replace(table, rows=tuple(rows))
