"""The blocks that print a build step, an acceptance test or an operating procedure."""

import re
from collections.abc import Iterable, Iterator
from dataclasses import dataclass
from itertools import groupby
from math import ceil
from typing import ClassVar

from planner.engine.diagrams.text import Face, width_of

UNNUMBERED = 0  # in place of the number of a step's only action
MAX_UNBROKEN_LINES = 20  # a longer step may continue on the next page
MAX_UNBROKEN_COMMANDS = 40  # lines; a longer block would leave most of a page empty
LINE_CHARACTERS = 100  # roughly what fits on a printed line
LABEL_CHARACTERS, SHORT_COMMAND = 18, 58  # what fits in a label, and beside a wide one
BOX_CHARACTERS, ROW_CHARACTERS = 3, 22  # the width of a checkbox, and the room beside a check
MAX_COLUMN_BOXES, BOX_LABEL_PT = 6, 65  # what fits in the last column of the table of tests
MAX_COLUMN_CHARACTERS = 300  # of a test's actions, which is about eight lines
BOX_FACE = Face("cell", 8.5)
# Splits code into ordinary text and <blanks> to fill in. Angle brackets in quotes are ordinary.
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
    ``is_verbatim`` marks what a user typed, which need not be PowerShell and is never rewritten.
    """

    lines: tuple[str, ...]
    label: str = ""
    lead: str = ""
    is_verbatim: bool = False

    @property
    def is_long(self) -> bool:
        return _printed_lines(self) > MAX_UNBROKEN_COMMANDS

    @property
    def runs(self) -> list[tuple[str, bool]]:
        """Return the code as (text, is_blank) pairs, with ordinary spaces so that a copy runs."""
        code = "\n".join(self.lines).replace("\u00a0", " ")
        return [(match[0], bool(match["blank"])) for match in QUOTED_OR_BLANK.finditer(code)]


@dataclass(frozen=True, slots=True)
class Checklist:
    """A table of similar actions, such as cables to move, with a checkbox for each row."""

    headers: tuple[str, ...]
    rows: tuple[tuple[str, ...], ...]

    @property
    def text(self) -> str:
        """Return the rows as sentences, for a place that has no tables."""
        sentences = []
        for row in self.rows:
            cells = (f"{header}: {cell}" for header, cell in zip(self.headers, row, strict=True))
            sentences.append(f"{'; '.join(cells)}.")
        return " ".join(sentences)


Instruction = str | Caution | Commands | Checklist  # a string is an action
Instructions = Instruction | Iterable[Instruction]


def instructions(given: Instructions) -> tuple[Instruction, ...]:
    """Return one instruction or several as a tuple, without those that are empty."""
    body = (given,) if isinstance(given, Instruction) else given
    return tuple(filter(_has_content, body))


def _has_content(instruction: Instruction) -> bool:
    if isinstance(instruction, Checklist):
        return bool(instruction.rows)
    return bool(instruction.lines if isinstance(instruction, Commands) else instruction)


def _printed_lines(instruction: Instruction) -> int:
    """Estimate the lines that an instruction takes once its long ones have wrapped."""
    if isinstance(instruction, Commands):
        lines = list(instruction.lines)
    elif isinstance(instruction, Checklist):
        lines = [" ".join(row) for row in instruction.rows]
    else:
        lines = prose([instruction]).splitlines()
    return sum(max(1, ceil(len(line) / LINE_CHARACTERS)) for line in lines)


def prose(body: Iterable[Instruction]) -> str:
    """Return the warnings and actions as one paragraph."""
    texts = (instruction for instruction in body if not isinstance(instruction, Commands))
    return " ".join(text if isinstance(text, str) else text.text for text in texts)


def plain_lines(body: Iterable[Instruction]) -> Iterator[str]:
    """Yield the instructions in order, for a place that has no formatting."""
    for instruction in body:
        if isinstance(instruction, Commands):
            label = f"{instruction.label}:" if instruction.label else ""
            yield from filter(None, (instruction.lead, label, *instruction.lines))
        elif isinstance(instruction, Caution):
            yield f"Warning: {instruction.text}"
        elif isinstance(instruction, Checklist):
            yield instruction.text
        else:
            yield instruction


@dataclass(frozen=True, slots=True)
class Actions:
    """Consecutive actions. ``start`` is the number of the first, or ``UNNUMBERED``."""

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
    after_script: str = ""
    verify: str = ""
    result: str = ""
    boxes: tuple[Checkbox, ...] = ()
    note: str = ""
    facts: tuple[tuple[str, str], ...] = ()

    @property
    def is_short(self) -> bool:
        texts = (self.note, *(value for _, value in self.facts))
        line_count = sum(map(_printed_lines, (*texts, *self.body)))
        return line_count <= MAX_UNBROKEN_LINES

    @property
    def has_wide_labels(self) -> bool:
        """Return whether the labels need more room, and their commands can spare it."""
        labeled = [part for part in self.body if isinstance(part, Commands) and part.label]
        has_room = all(len(line) <= SHORT_COMMAND for part in labeled for line in part.lines)
        return has_room and any(len(part.label) > LABEL_CHARACTERS for part in labeled)

    @property
    def has_few_boxes(self) -> bool:
        return sum(BOX_CHARACTERS + len(checkbox.text) for checkbox in self.boxes) <= ROW_CHARACTERS

    @property
    def actions_fit_column(self) -> bool:
        """Return whether a test's actions fit beside its result, rather than above it."""
        return len(prose(self.body)) <= MAX_COLUMN_CHARACTERS

    @property
    def boxes_fit_column(self) -> bool:
        """Return whether a test's boxes fit beside its result, rather than below the row."""
        are_short = all(width_of(box.text, BOX_FACE) <= BOX_LABEL_PT for box in self.boxes)
        return are_short and len(self.boxes) <= MAX_COLUMN_BOXES

    @property
    def parts(self) -> list[Actions | Caution | Commands | Checklist]:
        """Return the body with its actions numbered, across any warnings and commands."""
        body = instructions(self._body_with_leads())
        action_count = sum(isinstance(part, str) for part in body)
        number = 1 if action_count > 1 else UNNUMBERED
        parts: list[Actions | Caution | Commands | Checklist] = []
        for is_action, group in groupby(body, lambda part: isinstance(part, str)):
            if is_action:
                texts = tuple(map(str, group))
                parts.append(Actions(texts, number))
                number += len(texts)
            else:
                parts += (part for part in group if not isinstance(part, str))
        return parts

    def _body_with_leads(self) -> Iterator[Instruction]:
        """Yield the body, with the action that introduces each group of commands before it."""
        for instruction in self.body:
            if isinstance(instruction, Commands):
                yield instruction.lead
            yield instruction


@dataclass(frozen=True, slots=True)
class AcceptanceTable:
    """The acceptance tests, one in each row. ``columns`` has the headers and widths in percent."""

    template: ClassVar[str] = "documents/_tests.html"
    columns: ClassVar = (("Test", 6), ("Do this", 42), ("Expect", 36), ("Passed", 16))

    tests: tuple[StepBlock, ...]
