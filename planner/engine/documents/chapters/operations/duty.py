"""A part of an operating procedure. Duties with the same occasion are printed together."""

from typing import NamedTuple

from planner.engine.documents.content.steps import Instruction, instructions, plain_lines


class Duty(NamedTuple):
    """What to do on an occasion, with the IDs of the facts that it is based on."""

    occasion: str
    how: Instruction | tuple[Instruction, ...]
    facts: tuple[str, ...] = ()

    @property
    def work(self) -> str:
        return " ".join(plain_lines(instructions(self.how)))
