"""Writes the PowerShell commands that the build plan prints with its steps."""

import re
import textwrap
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass, replace
from enum import Enum

from planner.documents.build_steps.psd1 import Data, write
from planner.documents.content.steps import Commands, Instruction

# A name or an IPv4 address, which PowerShell reads as text even without quotes.
BARE = re.compile(r"[A-Za-z][A-Za-z0-9_.=-]*|\d+(?:\.\d+){3}")
WORD = re.compile(r"""(?:'[^']*'|"[^"]*"|<[^<>]*>|\S)+""")
PARAMETER = re.compile(r"-[A-Za-z]+")
QUOTED = re.compile(r"'((?:[^']|'')*)'")
CHARACTER = re.compile(r"(['\u2018-\u201b])\1|.")  # a doubled quote stands for one character
LINE_LENGTH = 88  # characters that fit across the page
LABELED_LENGTH = 70  # characters that fit beside a label
MARGIN = 10  # characters reserved on a line for the indent, the backtick and any punctuation
CONTINUED = " `"
INDENT = "    "
NO_PROMPT = "-Confirm:$false"  # a prompt would take the next pasted line as its answer


class Switch(Enum):
    """The value of a switch parameter, such as ``-Restart``, which takes no argument.

    ``OMIT`` leaves any parameter out of the command.
    """

    ON = "on"
    OMIT = "omit"


ON = Switch.ON
OMIT = Switch.OMIT


@dataclass(frozen=True, slots=True)
class Code:
    """An argument that is printed as it is, such as a variable or an expression."""

    text: str


Value = Data | Code


def placeholder(what: str) -> Code:
    """Return the marker for an argument that the engineer must supply."""
    return Code(f"<{what}>")


def command(cmdlet: str, /, **parameters: Value | Switch) -> str:
    """Return a cmdlet call with named parameters. ``cmdlet`` may include literal arguments."""
    parts = (
        f"-{name}" if isinstance(value, Switch) else f"-{name} {argument(value, name)}"
        for name, value in parameters.items()
        if value is not OMIT
    )
    return " ".join((cmdlet, *parts))


def argument(value: Value, name: str) -> str:
    """Return a value as a command argument, quoted where necessary.

    A value that the plan lacks, or that is unsafe for cmdlets, becomes the placeholder ``<name>``.
    PowerShell refuses to run a command until the placeholder has been replaced.
    """
    if isinstance(value, str) and BARE.fullmatch(value):
        return value
    if isinstance(value, Sequence) and not isinstance(value, str):
        return ", ".join(argument(element, name) for element in value or (None,))
    return literal(value, name)


def literal(value: Value, name: str) -> str:
    """Return a value for use in an expression, where text always needs quotes."""
    if isinstance(value, Code):
        return value.text
    if isinstance(value, Sequence) and not isinstance(value, str):
        return ", ".join(literal(element, name) for element in value or (None,))
    text = write(value)
    return f"<{name}>" if text == "$null" else text


def netsh(words: str, /, **options: Value) -> str:
    """Return a netsh command, whose options have the form ``name=value``."""
    parts = (
        f"{name}={literal(value, name)}"
        if value is None or isinstance(value, Code)
        else argument(f"{name}={value}", name)
        for name, value in options.items()
    )
    return " ".join(("netsh", words, *parts))


def block(head: str, lines: Iterable[str]) -> Iterator[str]:
    """Yield a statement, such as a loop, with its indented body."""
    yield f"{head} {{"
    yield from (INDENT + line for line in lines)
    yield "}"


def _belongs_to(piece: str, word: str) -> bool:
    """Return whether a word is a parameter's argument or part of a script block."""
    if word in ("{", "|") or piece.count("{") > piece.count("}"):
        return True
    return bool(PARAMETER.fullmatch(piece)) and not word.startswith("-")


def _in_parts(word: str, max_length: int) -> str:
    """Rewrite text that is too long for one line as an expression that joins shorter strings."""

    def join(quoted: re.Match[str]) -> str:
        parts = [""]
        for character in CHARACTER.finditer(quoted[1]):
            if len(parts[-1]) >= max_length // 2:
                parts.append("")
            parts[-1] += character[0]
        return "('" + "' + '".join(parts) + "')"

    if len(word) <= max_length or '"' in word.partition("'")[0]:
        return word
    return QUOTED.sub(join, f"'{word}'" if BARE.fullmatch(word) else word)


def wrap_command(text: str, width: int = LINE_LENGTH) -> str:
    """Break a command into lines of up to ``width`` characters, with PowerShell's backtick.

    A line that the page wrapped on its own could not be copied from the PDF. Lines never break
    inside quotes or placeholders. Where there is room, a parameter stays with its argument, and a
    script block stays on one line.
    """
    if len(text) <= width:
        return text
    if text.startswith("#"):
        return textwrap.fill(text, width, subsequent_indent="# ")
    indent = text.removesuffix(text.lstrip())
    max_length = width - MARGIN - len(indent)
    pieces: list[str] = []
    for word in WORD.findall(" ".join(_in_parts(word, max_length) for word in WORD.findall(text))):
        if pieces and _belongs_to(pieces[-1], word) and len(f"{pieces[-1]} {word}") <= max_length:
            pieces[-1] += f" {word}"
        else:
            pieces.append(word)
    lines = [indent + pieces[0]]
    for piece in pieces[1:]:
        if len(f"{lines[-1]} {piece}{CONTINUED}") <= width:
            lines[-1] += f" {piece}"
        else:
            lines[-1] += "" if lines[-1].endswith(("|", ",", ";")) else CONTINUED
            lines.append(indent + INDENT + piece)
    return "\n".join(lines)


def wrapped(body: Iterable[Instruction]) -> tuple[Instruction, ...]:
    """Return instructions with their commands broken into lines that fit the page."""

    def wrap(commands: Commands) -> Commands:
        width = LABELED_LENGTH if commands.label else LINE_LENGTH
        lines = (
            line
            for statement in commands.lines
            for line in wrap_command(statement, width).split("\n")
        )
        return replace(commands, lines=tuple(lines))

    return tuple(
        wrap(instruction) if isinstance(instruction, Commands) else instruction
        for instruction in body
    )
