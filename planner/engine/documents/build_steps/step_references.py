"""Turns references to other steps into their numbers, once those are known."""

from collections.abc import Iterable, Iterator, Sequence
from dataclasses import replace

from planner.engine.core.text.formatting import and_list
from planner.engine.documents.build_steps.model import Step


def with_references(steps: Sequence[Step]) -> Iterator[Step]:
    """Yield the numbered steps. A reference to a step includes the own steps that follow it."""
    positions = positions_by_key(steps)
    for step in steps:
        actions = []
        for lead, keys in step.references:
            referred = {position for key in keys for position in positions[key]}
            actions.append(f"{lead} {step_numbers(steps, referred)}.")
        yield replace(step, body=(*step.body, *actions)) if actions else step


def positions_by_key(steps: Sequence[Step]) -> dict[str, list[int]]:
    """Map each step's key to its position and those of the own steps that follow it."""
    positions: dict[str, list[int]] = {}
    current_key = ""
    for position, step in enumerate(steps):
        current_key = current_key if step.is_own else step.key
        positions.setdefault(current_key, []).append(position)
    return positions


def step_numbers(steps: Sequence[Step], positions: Iterable[int]) -> str:
    """Refer to some of the steps, as in "steps 7.3 to 7.6 and 7.9"."""
    runs: list[list[int]] = []
    for position in sorted(positions):
        if runs and runs[-1][-1] == position - 1:
            runs[-1].append(position)
        else:
            runs.append([position])
    phrases = []
    for run in runs:
        numbers = [steps[position].number for position in run]
        phrases += [f"{numbers[0]} to {numbers[-1]}"] if len(run) > 2 else numbers
    return f"{'step' if sum(map(len, runs)) == 1 else 'steps'} {and_list(phrases)}"
