"""Groups the tasks of a change by the procedure that they follow."""

from collections import Counter
from collections.abc import Hashable, Iterator, Mapping, Sequence
from dataclasses import dataclass
from typing import NamedTuple

from planner.engine.change_plan import change_plan
from planner.engine.change_plan.work import RaiseFunctionalLevel, UpdateVmVersions, UpgradeWindows
from planner.engine.core.plan import Plan
from planner.engine.documents.build_steps.model import Step
from planner.engine.documents.build_steps.name_lists import name_pattern
from planner.engine.documents.change_chapters.folding.alignment import align
from planner.engine.documents.change_chapters.folding.steps import (
    Likeness,
    SharedStep,
    flat_body,
    merge_steps,
)
from planner.engine.documents.change_chapters.folding.turns import Turn
from planner.engine.documents.change_chapters.folding.values_file import ValuesFile
from planner.engine.documents.change_chapters.folding.variables import TaskVariables
from planner.engine.documents.change_steps import way_back_steps
from planner.engine.documents.change_steps.blank_scopes import BlankScopes
from planner.engine.documents.change_steps.transition import Transition
from planner.engine.documents.work import work_stages

# With less in common, the exceptions would be harder to follow than a second copy.
MIN_SHARED_INSTRUCTIONS, MIN_SIMILARITY = 5, 0.6


@dataclass(frozen=True, eq=False)
class Procedure:
    """The steps of one task, or of several. ``lines`` sets each task's variables, if it has any."""

    turns: tuple[Turn, ...]
    steps: tuple[SharedStep, ...]
    undo_steps: tuple[SharedStep, ...]
    lines: Mapping[Turn, str]

    def required_values(self, turn: Turn) -> tuple[str, ...]:
        """Return the loaded values without which a task cannot be finished or rolled back."""
        values: list[str] = []
        for step in (*self.steps, *self.undo_steps):
            for part in step.parts:
                if turn in part.turns and not step.originals[turn].optional:
                    values += part.values
        return tuple(dict.fromkeys(values))


class FoldedTasks(NamedTuple):
    """The procedures in the order of their first tasks, and the lines of the values file."""

    procedures: tuple[Procedure, ...]
    values: tuple[str, ...]


def fold_tasks(plan: Plan) -> FoldedTasks:
    scopes = BlankScopes(change_plan(plan))
    return fold(list(_turns(plan, scopes)), scopes)


def fold(turns: Sequence[Turn], scopes: BlankScopes) -> FoldedTasks:
    likeness = Likeness(name_pattern(scopes.nodes))
    file = ValuesFile(_commands(turns), scopes)
    drafts = []
    assignments: Counter[str] = Counter()
    for group in _similar_turns(turns, likeness):
        variables = TaskVariables(group, file)
        steps = tuple(merge_steps({turn: turn.steps for turn in group}, likeness, variables))
        undo = tuple(merge_steps({turn: turn.undo_steps for turn in group}, likeness, variables))
        assignments.update(variables.assigned_values())
        drafts.append((group, steps, undo, variables))

    # Only now is it known which blanks the file asks for, and which a task's line must.
    procedures = []
    for group, steps, undo, variables in drafts:
        lines = {turn: line for turn in group if (line := variables.line_for(turn, assignments))}
        procedures.append(Procedure(tuple(group), steps, undo, lines))
    return FoldedTasks(tuple(procedures), tuple(file.lines()))


def _turns(plan: Plan, scopes: BlankScopes) -> Iterator[Turn]:
    change = change_plan(plan)
    for task, stage in zip(change.tasks, work_stages(plan), strict=True):
        steps = tuple(scopes.qualified(step, task) for step in stage.steps)
        undo_steps = tuple(scopes.qualified(step, task) for step in way_back_steps(plan, task))
        if task.kind == "build_cluster":  # Its stages are printed as in a build plan.
            yield Turn(task, (), ())
        elif task.subject in scopes.nodes:
            partner = Transition(task.before, task.after, task.subject, change).peer
            yield Turn(task, steps, undo_steps, task.subject, partner.name)
        else:
            yield Turn(task, steps, undo_steps)


def _commands(turns: Sequence[Turn]) -> Iterator[str]:
    for turn in turns:
        for step in (*turn.steps, *turn.undo_steps):
            yield from (*step.commands, step.verify)


def _similar_turns(turns: Sequence[Turn], likeness: Likeness) -> list[list[Turn]]:
    contents = {turn: Counter(_contents(turn, likeness)) for turn in turns}
    outlines = {turn: tuple(map(likeness.of_step, _usual_steps(turn))) for turn in turns}

    def are_similar(one: Turn, other: Turn) -> bool:
        if one.task.kind != other.task.kind or one.task.kind == "repair":
            return False
        if _round(one) != _round(other):
            return False
        shared = (contents[one] & contents[other]).total()
        average = (contents[one].total() + contents[other].total()) / 2
        return shared >= max(MIN_SHARED_INSTRUCTIONS, MIN_SIMILARITY * average)

    groups: list[list[Turn]] = []
    for turn in turns:
        for group in groups:
            is_similar = any(are_similar(member, turn) for member in group)
            if is_similar and _numbers_ascend([outlines[member] for member in (*group, turn)]):
                group.append(turn)
                break
        else:
            groups.append([turn])
    return groups


def _round(turn: Turn) -> str:
    """Return the version to which a task's round of an upgrade leads, or "" for other work."""
    work = turn.task.work
    if isinstance(work, UpgradeWindows | RaiseFunctionalLevel | UpdateVmVersions):
        return work.new
    return ""


def _numbers_ascend(outlines: Sequence[tuple[Hashable, ...]]) -> bool:
    """Return whether later tasks add steps only at the end, so that the numbers stay in order."""
    distinct_outlines = dict(enumerate(dict.fromkeys(outlines)))
    first_users = [min(row) for row in align(distinct_outlines, lambda step: step)]
    return first_users == sorted(first_users)


def _usual_steps(turn: Turn) -> list[Step]:
    """Return the steps that define a procedure. Own and optional ones are printed between them."""
    return [step for step in turn.steps if not (step.is_own or step.optional)]


def _contents(turn: Turn, likeness: Likeness) -> Iterator[Hashable]:
    for step in _usual_steps(turn):
        step_key = likeness.of_step(step)
        yield from ((step_key, likeness.of_part(part)) for part in flat_body(step))
