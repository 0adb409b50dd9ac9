"""Finds the cmdlets and parameters that the build scripts use."""

import functools
import re

from planner.engine.documents.build_steps import steps
from planner.engine.documents.build_steps.script_files import (
    COMMON,
    FOLDER,
    PROTECT_HOSTS,
    SHARED,
    script_text,
)
from tests.documents.build_steps.plans import all_plans
from tests.documents.build_steps.powershell_tokens import powershell

CMDLET = re.compile(r"[A-Z][A-Za-z]+-[A-Z][A-Za-z0-9]+")
OWN_FUNCTION = re.compile(r"^ *function ([\w-]+)", re.MULTILINE)
OPERATORS = {"eq", "ne", "gt", "not", "and", "or", "notcontains", "contains", "like", "notlike"}
# Programs that PowerShell starts, with options of their own.
PROGRAMS = {"mpclaim", "tzutil", "powercfg", "mountvol", "w32tm", "iscsicli", "netsh", "diskpart"}


OPERATORS |= {"join", "f"}


@functools.cache
def scripts(version):
    """Map the name of each build script that the sample plans use to its source code.

    ``version`` is the Windows Server version that the plans are converted to.
    """
    wanted = {
        step.script.partition("-")[2]
        for plan in all_plans(version)
        for phase in steps(plan)
        for step in phase.steps
        if step.script.endswith(".ps1")
    }
    return {name: script_text(name, version) for name in sorted({*wanted, *SHARED, PROTECT_HOSTS})}


def splatted(text, name):
    """Return the parameter names in the hashtable ``name`` that a script splats to a cmdlet."""
    start = re.findall(rf"\${name} = @\{{(.*)\}}", text)
    inner = re.findall(r"(?:^|;) ?(\w+) =", " ".join(start)) if start else []
    return {*inner, *re.findall(rf"\${name}\.(\w+) =", text)}


def cmdlets(text):
    """Return the ``(cmdlet, parameter)`` pairs that a script uses.

    Each cmdlet is also paired with an empty string. Functions defined by the scripts are excluded.
    """
    found, stack, current = set(), [], None
    for token in powershell(text):
        if token.text in {"(", "{", "$(", "@(", "@{", "["}:
            stack.append(current)
            current = None
        elif token.text in {")", "}", "]"}:
            current = stack.pop()
        elif token.kind == "newline" or token.text in {"|", ";", "="} or token.text in PROGRAMS:
            current = None
        elif token.kind == "word" and CMDLET.fullmatch(token.text):
            current = token.text
            found.add((current, ""))
        elif current is not None:
            found |= {(current, name) for name in parameters(text, token)}
    own = OWN_FUNCTION.findall((FOLDER / COMMON).read_text("utf-8") + text)
    return {pair for pair in found if pair[0] not in own}


def parameters(text, token):
    """Return the names of the cmdlet parameters that one token of the script ``text`` passes.

    A ``-Name`` token passes one parameter, and an ``@name`` token passes the keys of the splatted
    hashtable.
    """
    if token.kind == "splatted":
        return splatted(text, token.text[1:])
    name = token.text[1:].partition(":")[0]
    return {name} if token.kind == "parameter" and name.lower() not in OPERATORS else set()
