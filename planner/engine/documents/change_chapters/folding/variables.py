"""Writes one command for several tasks, with a variable for each argument that differs."""

import re
from collections import Counter
from collections.abc import Collection, Iterator, Mapping, Sequence
from typing import NamedTuple

from planner.engine.documents.build_steps.command_line import literal
from planner.engine.documents.build_steps.model import as_unit
from planner.engine.documents.change_chapters.folding.arguments import (
    Argument,
    quoted,
    split_command,
)
from planner.engine.documents.change_chapters.folding.turns import Turn
from planner.engine.documents.change_chapters.folding.values_file import (
    LOAD,
    PARTNER_NODE,
    THIS_NODE,
    VARIABLE,
    ValuesFile,
    unused_name,
)

NAME = "name"
NAME_VARIABLES = {THIS_NODE: "nodeName", PARTNER_NODE: "partnerName"}
# The parameter or variable that receives an argument
RECEIVER = re.compile(r"(?:-([A-Z]\w+)|\$(?:_\.)?(\w+) (?:=|in|-[a-z]+)) (?:@\()?$")
UNIT_START, UNIT_END = as_unit().lines


class Fact(NamedTuple):
    """What a value is, such as the "LAN address" of the task's node or of its partner."""

    role: str
    subject: str


class TaskVariables:
    """The variables that each task of one procedure sets before it starts."""

    def __init__(self, turns: Sequence[Turn], file: ValuesFile) -> None:
        self.file = file
        self.values: dict[str, dict[Turn, Argument]] = {}
        self._known_facts = {turn: dict(_known_facts(turn)) for turn in turns}
        self._needs_file = False
        # The nodes' tables are not worth a file if they would hold nothing but names.
        self._uses_tables = any(fact.subject != NAME for fact in self._facts_in(turns[0]))

    def merge(self, lines: Mapping[Turn, str]) -> str:
        """Return the command that does what each turn's does. Only their arguments may differ."""
        commands = {turn: split_command(line) for turn, line in lines.items()}
        *leads, ending = next(iter(commands.values())).code
        merged = ""
        for index, lead in enumerate(leads):
            arguments = {turn: command.arguments[index] for turn, command in commands.items()}
            argument = self._merge_argument(arguments, lead)
            is_inside_word = lead.endswith("=") and argument.startswith("$")  # as for netsh
            merged += lead + (f"$({argument})" if is_inside_word else argument)
        self._needs_file |= not self.file.names.isdisjoint(VARIABLE.findall(merged))
        return merged + ending

    def used_in(self, lines: Sequence[str], also: Collection[str] = ()) -> tuple[str, ...]:
        """Return the loaded values that commands read, such as ``$thisNode.name``."""
        names = {*self.file.names, *self.values, *also}
        matches = VARIABLE.finditer("\n".join(lines))
        return tuple(dict.fromkeys(match[0] for match in matches if match[1] in names))

    def guarded(self, lines: Sequence[str], also: Collection[str] = ()) -> tuple[str, ...]:
        """Return commands of which none runs unless all of their variables are set.

        ``also`` names the variables that an earlier box has copied from those.
        """
        used = self.used_in(lines, also)
        if not used:
            return tuple(lines)
        # Unlike commas, semicolons also expose a missing value inside a list.
        values = "; ".join(used)
        body = [f"  {line}" for line in lines]
        if (lines[0], lines[-1]) == (UNIT_START, UNIT_END):  # The condition makes it a unit.
            body = ["  $ErrorActionPreference = 'Stop'", *lines[1:-1]]
        return (
            f"if (@({values}) -notcontains $null) {{",
            *body,
            "} else { throw 'Load the values first.' }",
        )

    def assigned_values(self) -> Iterator[str]:
        for arguments in self.values.values():
            for argument in arguments.values():
                yield from argument

    def line_for(self, turn: Turn, assignments: Counter[str]) -> str:
        """Return the line that sets a turn's variables, given those of all procedures."""

        def source(value: str) -> str:
            is_asked_elsewhere = assignments[value] > 1 or value in self.file
            return self.file.reference(value) if is_asked_elsewhere else value

        line = "; ".join(
            f"${name} = {', '.join(map(source, arguments[turn]))}"
            for name, arguments in self.values.items()
            if turn in arguments
        )
        needs_file = self._needs_file or not self.file.names.isdisjoint(VARIABLE.findall(line))
        return "; ".join(filter(None, (LOAD if needs_file else "", line)))

    def _merge_argument(self, arguments: Mapping[Turn, Argument], lead: str) -> str:
        if len({len(argument) for argument in arguments.values()}) == 1:
            columns = [
                dict(zip(arguments, values, strict=True))
                for values in zip(*arguments.values(), strict=True)
            ]
            if all(_is_constant(column) or self._common_fact(column) for column in columns):
                return ", ".join(map(self._merge_value, columns))
        receiver = RECEIVER.search(lead)
        name = (receiver[1] or receiver[2]) if receiver else "value"
        if any(len(argument) > 1 for argument in arguments.values()):
            return self._variable(f"{name[0].lower()}{name[1:]}List", arguments)
        return self._variable(f"task{name[0].upper()}{name[1:]}", arguments)

    def _merge_value(self, values: Mapping[Turn, str]) -> str:
        fact = None if _is_constant(values) else self._common_fact(values)
        if fact is None:
            return self.file.reference(next(iter(values.values())))
        if fact.subject == NAME and not self._uses_tables:
            names = {turn: (value,) for turn, value in values.items()}
            return self._variable(NAME_VARIABLES[fact.role], names)
        for turn, value in values.items():
            node = _roles(turn)[fact.role]
            key = self.file.enter(node, fact.subject, quoted(value))
            self.values.setdefault(fact.role, {})[turn] = (self.file.table(node),)
        return f"${fact.role}.{key}"

    def _variable(self, name: str, arguments: Mapping[Turn, Argument]) -> str:
        wanted = {turn: tuple(map(quoted, argument)) for turn, argument in arguments.items()}
        for existing_name, existing in self.values.items():
            if wanted.items() <= existing.items() or existing.items() <= wanted.items():
                existing.update(wanted)
                return f"${existing_name}"
        name = unused_name(name, self.file.reserved | {other.lower() for other in self.values})
        self.file.task_names.add(name.lower())
        self.values[name] = wanted
        return f"${name}"

    def _common_fact(self, values: Mapping[Turn, str]) -> Fact | None:
        fact, *others = {self._fact(turn, value) for turn, value in values.items()}
        if fact is None or others:
            return None
        for turn, value in values.items():
            if not self.file.accepts(_roles(turn)[fact.role], fact.subject, quoted(value)):
                return None
        return fact

    def _fact(self, turn: Turn, value: str) -> Fact | None:
        owner, subject = self.file.scopes.owner(value)
        for role, node in _roles(turn).items():
            if owner and owner == node:
                return Fact(role, subject)
        return self._known_facts[turn].get(quoted(value))

    def _facts_in(self, turn: Turn) -> Iterator[Fact]:
        for step in turn.steps:
            for line in step.commands:
                for argument in split_command(line).arguments:
                    yield from filter(None, (self._fact(turn, value) for value in argument))


def value_check(values: Sequence[str]) -> tuple[str, ...]:
    """Return commands that fail with the names of the values that are not set."""
    # A script block returns the value when it is called, and its name when it is printed.
    blocks = ", ".join(f"{{{value}}}" for value in values)
    return (
        f"$unset = {blocks} | Where-Object {{ @(& $_) -contains $null }}",
        """if ($unset) { throw "These values are missing: $($unset -join ', ')" }""",
    )


def _is_constant(values: Mapping[Turn, str]) -> bool:
    return len(set(values.values())) == 1


def _roles(turn: Turn) -> dict[str, str]:
    return {THIS_NODE: turn.node, PARTNER_NODE: turn.partner}


def _known_facts(turn: Turn) -> Iterator[tuple[str, Fact]]:
    """Yield the values by which to recognize a node in a command. They only serve to name it."""
    for role, name in _roles(turn).items():
        for state in (turn.task.before, turn.task.after):
            if node := state.node_by_name.get(name.casefold()):
                values = {NAME: node.name, "IQN": node.iscsi_initiator}
                for interface in node.interfaces:
                    values[f"{interface.network} address"] = interface.address
                for subject, value in values.items():
                    if value:
                        yield literal(value, subject), Fact(role, subject)
