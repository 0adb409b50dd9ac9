"""Writes the PowerShell commands that the build plan prints with its steps."""

import re
import textwrap
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass, replace
from enum import Enum
from unicodedata import east_asian_width

from planner.engine.core.text.formatting import and_list
from planner.engine.documents.build_steps.guesses import blank_label, guess
from planner.engine.documents.build_steps.psd1 import Data, Shown, is_unprintable, write
from planner.engine.documents.content.steps import Caution, Commands, Instruction

# A name or an IPv4 address, which PowerShell reads as text even without quotes.
BARE = re.compile(r"[A-Za-z][A-Za-z0-9_.=-]*|\d+(?:\.\d+){3}")
# Text up to the next space that is outside quotes and <placeholders>.
WORD = re.compile(r"""(?:'[^']*'|"[^"]*"|<[^<>]*>|\S)+""")
PARAMETER = re.compile(r"-[A-Za-z]+")
QUOTED = re.compile(r"'((?:[^']|'')*)'")
CHARACTER = re.compile(r"(['\u2018-\u201b])\1|.")  # a doubled quote stands for one character
LINE_LENGTH = 88  # characters that fit across the page
LABELED_LENGTH = 70  # characters that fit beside a label
MARGIN = 10  # characters reserved on a line for the indent, the backtick and any punctuation
MAX_NAME_IN_BLANK = 36  # characters, because a line cannot break inside a blank
MAX_EXCERPT = 24  # characters that a warning quotes from each end of a line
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
    parts = [cmdlet]
    for name, value in parameters.items():
        if not isinstance(value, Switch):
            parts.append(f"-{name} {argument(value, name)}")
        elif value is ON:
            parts.append(f"-{name}")
    return " ".join(parts)


def argument(value: Value, name: str) -> str:
    """Return a value as a command argument, quoted where necessary.

    A value that the plan lacks becomes the placeholder ``<name>``, and one that is unsafe for
    cmdlets ``<name for value>``. PowerShell refuses to run a command with a placeholder.
    """
    if isinstance(value, str) and BARE.fullmatch(value) and not blank_label(value):
        return value
    if isinstance(value, Sequence) and not isinstance(value, str):
        return ", ".join(argument(element, name) for element in value) if value else f"<{name}>"
    return literal(value, name)


def literal(value: Value, name: str) -> str:
    """Return a value for use in an expression, where text always needs quotes."""
    if isinstance(value, Code):
        return value.text
    if label := blank_label(value):
        return placeholder(label).text
    if isinstance(value, Sequence) and not isinstance(value, str):
        return ", ".join(literal(element, name) for element in value) if value else f"<{name}>"
    text = write(value)
    if text != "$null":
        return text
    if isinstance(value, str):
        return literal(guess(value, f"{name} for {value[:MAX_NAME_IN_BLANK]}"), name)
    return f"<{name}>"


def compared(names: Iterable[str]) -> list[Data]:
    """Return names for ``-in`` or ``-eq``, which take wildcard characters literally."""
    return [
        name if blank_label(name) or any(map(is_unprintable, name)) else Shown(name)
        for name in names
    ]


def netsh(words: str, /, **options: Value) -> str:
    """Return a netsh command, whose options have the form ``name=value``."""
    parts = ["netsh", words]
    for name, value in options.items():
        if value is None or isinstance(value, Code) or blank_label(value):
            parts.append(f"{name}={literal(value, name)}")
        else:
            parts.append(argument(f"{name}={value}", name))
    return " ".join(parts)


def block(head: str, lines: Iterable[str]) -> Iterator[str]:
    """Yield a statement, such as a loop, with its indented body."""
    yield f"{head} {{"
    yield from (INDENT + line for line in lines)
    yield "}"


def _stays_with(piece: str, word: str) -> bool:
    """Return whether a word is a parameter's argument, or part of an assignment or script block."""
    is_in_script_block = piece.count("{") > piece.count("}")
    if word in ("{", "|", "=") or piece.endswith(" =") or is_in_script_block:
        return True
    return bool(PARAMETER.fullmatch(piece)) and not word.startswith("-")


def _split_long_strings(word: str, max_length: int) -> str:
    """Rewrite text that is too long for one line as an expression such as ``('ab' + 'cd')``."""

    def as_concatenation(quoted: re.Match[str]) -> str:
        parts = [""]
        for character in CHARACTER.finditer(quoted[1]):
            if len(parts[-1]) >= max_length // 2:
                parts.append("")
            parts[-1] += character[0]
        return "('" + "' + '".join(parts) + "')"

    before_single_quote, _, _ = word.partition("'")
    is_double_quoted = '"' in before_single_quote
    if len(word) <= max_length or is_double_quoted:
        return word
    if BARE.fullmatch(word):
        word = f"'{word}'"
    return QUOTED.sub(as_concatenation, word)


def _unbreakable_pieces(text: str, max_length: int) -> list[str]:
    """Split a command at the places where a line may break."""
    text = " ".join(_split_long_strings(word, max_length) for word in WORD.findall(text))
    first_word, *other_words = WORD.findall(text)  # a split string has become several words
    pieces = [first_word]
    for word in other_words:
        longer_piece = f"{pieces[-1]} {word}"
        if _stays_with(pieces[-1], word) and len(longer_piece) <= max_length:
            pieces[-1] = longer_piece
        else:
            pieces.append(word)
    return pieces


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
    first_piece, *other_pieces = _unbreakable_pieces(text, width - MARGIN - len(indent))
    lines = [indent + first_piece]
    for piece in other_pieces:
        if len(f"{lines[-1]} {piece}{CONTINUED}") <= width:
            lines[-1] += f" {piece}"
            continue
        needs_backtick = not lines[-1].endswith(("|", ",", ";"))
        if needs_backtick:
            lines[-1] += CONTINUED
        lines.append(indent + INDENT + piece)
    return "\n".join(lines)


def wrapped(body: Iterable[Instruction]) -> tuple[Instruction, ...]:
    """Return instructions with their commands broken into lines that fit the page."""
    return tuple(part for instruction in body for part in _wrap_instruction(instruction))


def _wrap_instruction(instruction: Instruction) -> tuple[Instruction, ...]:
    if not isinstance(instruction, Commands):
        return (instruction,)
    width = LABELED_LENGTH if instruction.label else LINE_LENGTH
    if instruction.is_verbatim:
        long_lines = [line for line in instruction.lines if _printed_width(line) >= width]
        return (_wrapping_warning(long_lines), instruction) if long_lines else (instruction,)
    lines: list[str] = []
    for line in instruction.lines:
        lines += wrap_command(line, width).split("\n")
    return (replace(instruction, lines=tuple(lines)),)


def _printed_width(line: str) -> int:
    characters = line.rstrip().expandtabs()
    return sum(2 if east_asian_width(character) in ("W", "F") else 1 for character in characters)


def _wrapping_warning(lines: Sequence[str]) -> Caution:
    """Warn about a user's long lines. They need not be PowerShell, so a backtick will not do."""
    excerpts = []
    for line in lines:
        words = line.split()
        start, end = " ".join(words[:2]), " ".join(words[-2:])
        excerpts.append(f"“{start[:MAX_EXCERPT]} … {end[-MAX_EXCERPT:]}”")
    subject = excerpts[0] if len(lines) == 1 else f"Each of {and_list(excerpts)}"
    return Caution(
        f"{subject} is one line, even if the page wraps it. Paste the box into an editor first and "
        "remove any added line breaks, or the first part will run without the rest."
    )
