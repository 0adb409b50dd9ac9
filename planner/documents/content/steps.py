"""The blocks that print a build step, an acceptance test or an operating procedure."""

import re
from collections.abc import Iterable, Iterator
from dataclasses import dataclass
from itertools import groupby
from typing import ClassVar

MAX_UNBROKEN_LINES = 20  # a longer step may continue on the next page
BOX_CHARACTERS, ROW_CHARACTERS = 3, 22  # the width of a checkbox, and the room beside a check
QUOTED_OR_BLANK = re.compile(r"""('[^']*'|"[^"]*"|[^<'"]+)+|(?P<blank><[^<>]*>)|.""")


@dataclass(frozen=True, slots=True)
class Checkbox:
    """A checkbox with an optional label. It is checked if ``done_on`` holds a date to print."""

    label: str = ""
    done_on: str = ""

    @property
    def text(self) -> str:
        """Return what is printed next to the box, such as "HV01, 3 Dec"."""
        return ", ".join(filter(None, (self.label, self.done_on)))


@dataclass(frozen=True, slots=True)
class Caution:
    """A warning about data loss or an outage, which precedes the action that it concerns."""

    text: str


@dataclass(frozen=True, slots=True)
class Commands:
    """Commands that are run together. ``label`` names the nodes or the disk that they are for.

    ``lead`` is the action that introduces them, which someone who uses the scripts does not need.
    """

    lines: tuple[str, ...]
    label: str = ""
    lead: str = ""

    @property
    def runs(self) -> list[tuple[str, bool]]:
        """Return the code as (text, is_blank) pairs, with ordinary spaces so that a copy runs."""
        code = "\n".join(self.lines).replace("\u00a0", " ")
        return [(each[0], bool(each["blank"])) for each in QUOTED_OR_BLANK.finditer(code)]


Instruction = str | Caution | Commands  # a string is an action
Instructions = Instruction | Iterable[Instruction]


def instructions(given: Instructions) -> tuple[Instruction, ...]:
    """Return one instruction or several as a tuple, without those that are empty."""
    found = (given,) if isinstance(given, str | Caution | Commands) else given
    return tuple(each for each in found if (each.lines if isinstance(each, Commands) else each))


def prose(body: Iterable[Instruction]) -> str:
    """Return the warnings and actions as one paragraph."""
    texts = (each for each in body if not isinstance(each, Commands))
    return " ".join(each if isinstance(each, str) else each.text for each in texts)


def plain_lines(body: Iterable[Instruction]) -> Iterator[str]:
    """Yield the instructions in order, for a place that has no formatting."""
    for each in body:
        if isinstance(each, Commands):
            yield from filter(None, (each.lead, each.label and f"{each.label}:", *each.lines))
        else:
            yield each if isinstance(each, str) else f"Warning: {each.text}"


@dataclass(frozen=True, slots=True)
class Actions:
    """Consecutive actions. ``start`` is the number of the first, or 0 for a step's only action."""

    texts: tuple[str, ...]
    start: int


@dataclass(frozen=True, slots=True)
class StepBlock:
    """A step as it is printed. Its check consists of the command ``verify`` and the ``result``."""

    template: ClassVar[str] = "documents/_step.html"

    number: str
    title: str
    body: tuple[Instruction, ...]
    tags: tuple[str, ...] = ()
    script: str = ""
    verify: str = ""
    result: str = ""
    boxes: tuple[Checkbox, ...] = ()

    @property
    def is_short(self) -> bool:
        return (
            sum(len(e.lines) if isinstance(e, Commands) else 1 for e in self.body)
            <= MAX_UNBROKEN_LINES
        )

    @property
    def has_few_boxes(self) -> bool:
        return sum(BOX_CHARACTERS + len(each.text) for each in self.boxes) <= ROW_CHARACTERS

    @property
    def parts(self) -> list[Actions | Caution | Commands]:
        """Return the body with its actions numbered, across any warnings and commands."""
        body = instructions(
            part for e in self.body for part in ((e.lead, e) if isinstance(e, Commands) else (e,))
        )
        number = int(sum(isinstance(each, str) for each in body) > 1)
        found: list[Actions | Caution | Commands] = []
        for is_action, group in groupby(body, lambda each: isinstance(each, str)):
            if is_action:
                found.append(actions := Actions(tuple(map(str, group)), number))
                number += len(actions.texts)
            else:
                found += (each for each in group if not isinstance(each, str))
        return found


@dataclass(frozen=True, slots=True)
class StageOpening:
    """A stage's goal and what it needs, below a bar that shows which stages have been reached."""

    template: ClassVar[str] = "documents/_stage.html"

    goal: str
    needs: str
    reached: tuple[bool, ...]
