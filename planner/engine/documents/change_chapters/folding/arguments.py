"""Finds the arguments of a PowerShell command that a variable could stand for."""

import re
from functools import lru_cache
from typing import NamedTuple

from planner.engine.documents.build_steps.command_line import BARE

CONSTANT = r"'(?:[^']|'')*'|<[^<>]*>|\d+(?:\.\d+)*(?:[KMGT]B)?"
END = r"(?![^\s,;)}])"
LITERAL = rf"(?:{CONSTANT}){END}"
WORD = rf"(?:{CONSTANT}|{BARE.pattern}){END}"  # Without quotes, text must follow a parameter.
ELEMENT = re.compile(WORD)
TOKEN = re.compile(
    rf"(?<!\S)-[A-Za-z]+ (?P<words>{WORD}(?:, {WORD})*)"
    rf"|(?<![^\s(=])(?P<literals>{LITERAL}(?:, {LITERAL})*)"
    r"""|"[^"]*"|'[^']*'|<[^<>]*>|#.*"""
)
METHOD_CALL = re.compile(r"\w\($")

Argument = tuple[str, ...]  # one value, or the values of a list


class CommandLine(NamedTuple):
    """A command as the code before, between and after its arguments, and those arguments."""

    code: tuple[str, ...]
    arguments: tuple[Argument, ...]


@lru_cache(maxsize=2048)
def split_command(line: str) -> CommandLine:
    code: list[str] = []
    arguments: list[Argument] = []
    position = 0
    for token in TOKEN.finditer(line):
        if token.lastgroup is None:
            continue
        start, end = token.span(token.lastgroup)
        before = line[position:start]
        values = tuple(ELEMENT.findall(line[start:end]))
        code.append(before)
        # Here, one variable for several values would be a nested list or a single argument.
        if before.endswith(", ") or line.startswith(",", end) or METHOD_CALL.search(before):
            code += [", "] * (len(values) - 1)
            arguments += [(value,) for value in values]
        else:
            arguments.append(values)
        position = end
    return CommandLine((*code, line[position:]), tuple(arguments))


def quoted(value: str) -> str:
    """Return a command's value as it must be written in an assignment."""
    return f"'{value}'" if BARE.fullmatch(value) else value
