"""Turns a wave's commands into a script for the build kit, and a call to print in their place.

Each ``<blank>`` in the commands becomes a mandatory parameter. The scripts do not load Common.ps1,
which refuses hosts that have VMs.
"""

import re
import textwrap
from collections.abc import Iterable, Mapping
from dataclasses import dataclass

from planner.engine.core.text.formatting import and_list
from planner.engine.documents.build_steps.command_line import Value, command, placeholder
from planner.engine.documents.build_steps.model import Step
from planner.engine.documents.content.steps import QUOTED_OR_BLANK, Caution, Commands

WIDTH = 96
# The parameter and the type of each blank. Any other blank is text, and is named after its label.
PARAMETERS = {
    "wave": ("WaveName", "[string]"),
    "VMs on this host": ("VMNames", "[string[]]"),
    "VMs to shut down": ("VMNames", "[string[]]"),
    "VMs that need SSE4.2": ("ExemptVMs", "[AllowEmptyCollection()] [string[]]"),
    "nodes listed for the wave": ("NewNodes", "[string[]]"),
    "new nodes": ("NewNodes", "[string[]]"),
    "new folder for shared disks": ("DiskFolder", "[string]"),
    "volumes": ("VolumeNames", "[string[]]"),
}
STOP_AT_ERRORS = (
    "$ErrorActionPreference = 'Stop'",
    "$PSDefaultParameterValues = @{ '*:ErrorAction' = 'Stop' }",  # for the script modules
)


@dataclass(frozen=True, slots=True, kw_only=True)
class ScriptCall(Commands):
    """Commands that run the script ``name``, whose code is ``program``."""

    name: str
    program: str


class Script:
    def __init__(self, name: str, lines: Iterable[str]) -> None:
        self.name = f"{name}.ps1"
        self._parameters: dict[str, tuple[str, str]] = {}  # by the blank's label
        self._lines = [QUOTED_OR_BLANK.sub(self._as_variable, line) for line in lines if line]

    def _as_variable(self, match: re.Match[str]) -> str:
        if not match["blank"]:
            return match[0]
        label = match[0][1:-1]
        name = "".join(word.capitalize() for word in re.findall("[A-Za-z0-9]+", label))
        name, _ = self._parameters.setdefault(label, PARAMETERS.get(label, (name, "[string]")))
        return f"${name}"

    def call(self, values: Mapping[str, Value]) -> str:
        """Return a call with the ``values`` by label, and with a blank for each other parameter."""
        arguments = {}
        for label, (name, _) in self._parameters.items():
            arguments[name] = values.get(label, placeholder(label))
        return command(f".\\{self.name}", **arguments)

    def printed(self, lines: Iterable[str], lead: str) -> ScriptCall:
        declarations = ",\n".join(
            f"    [Parameter(Mandatory = $true)] {kind} ${name}"
            for name, kind in self._parameters.values()
        )
        program = "\n".join(("param(", declarations, ")", *STOP_AT_ERRORS, "", *self._lines))
        return ScriptCall(tuple(lines), lead=lead, name=self.name, program=program)


def script_text(step: Step, call: ScriptCall, *, is_printed: bool) -> str:
    """Return a script's file, with the instructions of a step that the plan does not print."""
    paragraphs = [f"This script belongs to the step “{step.title}.”", call.lead]
    if not is_printed:
        place = and_list(step.nodes) or step.where
        paragraphs = [f"{step.title}.", f"Run this script on {place}:", *call.lines]
        for part in step.body:
            if isinstance(part, str):
                paragraphs.append(part)
            elif isinstance(part, Caution):
                paragraphs.append(f"CAUTION: {part.text}")
        paragraphs.append(step.expected)
    comments = (
        textwrap.fill(text, WIDTH, initial_indent="# ", subsequent_indent="# ")
        for text in paragraphs
        if text
    )
    return "\n".join((*comments, call.program, ""))
