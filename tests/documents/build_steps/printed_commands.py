"""Finds the cmdlets in the commands that build steps print, and the versions that have them."""

import re
from functools import cache

from planner.engine.documents.build_steps.migration.waves.scripts import ScriptCall
from planner.engine.documents.content.steps import Commands
from tests.documents.build_steps.commands import (
    ELSEWHERE,
    IN_2008R2,
    IN_EVERY_VERSION,
    MIGRATION,
    ONLY_2008R2,
    OWN,
    REFERENCE,
    SINCE_3,
    SINCE_2012,
    UNLISTED,
    USED,
    of,
)
from tests.documents.build_steps.powershell_tokens import powershell

PLACEHOLDER = re.compile(r"<[^<>]+>")
CMDLET = re.compile(r"[A-Z][A-Za-z]+-[A-Z][A-Za-z0-9]+")
OPENING, CLOSING = {"(", "{", "$(", "@(", "@{", "["}, {")", "}", "]"}


def executed_lines(body):
    """Yield the printed commands of a step's body, and those of the wave scripts that they call."""
    for part in body:
        if isinstance(part, Commands):
            yield from part.lines
        if isinstance(part, ScriptCall):
            yield from part.program.splitlines()


@cache
def printed_cmdlets(line):
    """Return the ``(cmdlet, parameter)`` pairs in a command. A cmdlet also has the parameter "".

    Only a word at the start of a statement is a cmdlet, because names such as VM-Switch look alike.
    """
    found, stack, current, is_start = set(), [], None, True
    for token in powershell(PLACEHOLDER.sub("'x'", line)):
        was_start, is_start = is_start, False
        if token.text in OPENING:
            stack.append(current)
            current, is_start = None, True
        elif token.text in CLOSING:
            current = stack.pop() if stack else None
        elif token.text in {"|", ";"} or (token.text == "=" and not token.glued):
            current, is_start = None, True
        elif was_start and token.kind == "word" and CMDLET.fullmatch(token.text):
            current = token.text
            found.add((current, ""))
        elif current and token.kind == "parameter":
            found.add((current, token.text[1:].partition(":")[0]))
    return frozenset(found)


def exists(version, pair):
    """Return whether a Windows Server version has a ``(cmdlet, parameter)`` pair."""
    if version == "2008r2":
        is_new = pair in SINCE_3 or (pair[0], "") in SINCE_3
        tables = (IN_2008R2, ONLY_2008R2, IN_EVERY_VERSION, {} if is_new else OWN)
        return any(of(table, *pair) for table in tables)
    tables = (OWN, ELSEWHERE, SINCE_2012, IN_EVERY_VERSION, USED[version], REFERENCE[version])
    return pair in UNLISTED or any(of(table, *pair) for table in (*tables, MIGRATION))
