"""One task's pass through a procedure, and the wording that fits several such tasks."""

import re
from collections.abc import Collection, Mapping
from dataclasses import dataclass

from planner.engine.change_plan.model import Task, task_numbers
from planner.engine.core.grouping import by_key
from planner.engine.documents.build_steps.model import Step
from planner.engine.documents.build_steps.name_lists import name_pattern

NODE, PARTNER = "the node", "the partner node"


@dataclass(frozen=True, eq=False)
class Turn:
    """A task with its steps. If it works on a ``node``, the ``partner`` is the one to work from."""

    task: Task
    steps: tuple[Step, ...]
    undo_steps: tuple[Step, ...] = ()
    node: str = ""
    partner: str = ""


def with_role(text: str, name: str, role: str) -> str:
    """Replace a node's name with a phrase such as "the node"."""

    def phrase(match: re.Match[str]) -> str:
        starts_sentence = match.start() == 0 or text.endswith(". ", 0, match.start())
        return role.capitalize() if starts_sentence else role

    return name_pattern([name]).sub(phrase, text) if name in text else text


def wordings(texts: Mapping[Turn, str]) -> dict[str, list[Turn]]:
    """Return the fewest texts that serve the turns. Names give way to roles only if that helps."""
    literal = by_key((text, turn) for turn, text in texts.items())
    if len(literal) == 1:
        return literal
    for_node = [(with_role(text, turn.node, NODE), turn) for turn, text in texts.items()]
    for_both = [(with_role(text, turn.partner, PARTNER), turn) for text, turn in for_node]
    return min(literal, by_key(for_node), by_key(for_both), key=len)


def scope(turns: Collection[Turn]) -> str:
    """Refer to turns, as in "task 2 (HV01)" or "tasks 3 to 5"."""
    numbers = task_numbers([turn.task for turn in turns])
    first, *others = turns
    return f"{numbers} ({first.node})" if first.node and not others else numbers


def limited(text: str, turns: Collection[Turn], everyone: Collection[Turn]) -> str:
    """Say which turns a text is for, unless it is for all of them."""
    return text if len(turns) == len(everyone) else f"In {scope(turns)}: {text}"
