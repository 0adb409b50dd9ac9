"""The script in which the engineer enters each unknown value once."""

import re
from collections import Counter
from collections.abc import Collection, Iterable, Iterator
from itertools import count

from planner.engine.core.text.name_ranges import natural_sorted
from planner.engine.documents.build_steps.command_line import INDENT
from planner.engine.documents.change_chapters.folding.arguments import split_command
from planner.engine.documents.change_steps.blank_scopes import BlankScopes

PATH = r"C:\Values.ps1"
LOAD = f". {PATH}"
VARIABLE = re.compile(r"\$(\w+)(?:\.\w+)?")
THIS_NODE, PARTNER_NODE = "thisNode", "partnerNode"
# PowerShell's own variables, as far as a node or a parameter could have their names
AUTOMATIC = (
    "args", "error", "event", "false", "foreach", "home", "host", "input", "matches", "null",
    "pid", "profile", "pwd", "sender", "switch", "this", "true",
)  # fmt: skip


def identifier(phrase: str) -> str:
    """Turn a phrase such as "VLAN of LAN" into ``vlanOfLan``."""
    words: list[str] = [word for word in re.findall("[A-Za-z0-9]+", phrase) if word != "the"]
    if not words or words[0][0].isdigit():
        words.insert(0, "value")
    first, *others = words
    return first.lower() + "".join(word.capitalize() for word in others)


def unused_name(name: str, taken: Collection[str]) -> str:
    """Add a number if a name is ``taken``, which is in lowercase."""
    candidates = (f"{name}{number}" if number > 1 else name for number in count(1))
    return next(candidate for candidate in candidates if candidate.lower() not in taken)


class ValuesFile:
    """Collects a variable for each repeated blank, and a table of values for each node."""

    def __init__(self, commands: Iterable[str], scopes: BlankScopes) -> None:
        self.scopes = scopes
        self.reserved = {*AUTOMATIC, THIS_NODE.lower(), PARTNER_NODE.lower(), "unset"}
        self.names: set[str] = set()
        self.task_names: set[str] = set()  # the variables that the tasks set, in lowercase
        self._uses: Counter[str] = Counter()
        self._variables: dict[str, str] = {}  # by blank
        self._tables: dict[str, str] = {}  # by node
        self._entries: dict[str, dict[str, str]] = {}  # by node and lowercase key
        self._spellings = {"name": "name"}
        for line, repeats in Counter(commands).items():
            self.reserved.update(name.lower() for name in VARIABLE.findall(line))
            for argument in split_command(line).arguments:
                for value in argument:
                    self._uses[value] += repeats

    def __contains__(self, blank: str) -> bool:
        node, _ = self.scopes.owner(blank)
        return blank in self._variables or blank in self._entries.get(node, {}).values()

    def reference(self, value: str) -> str:
        """Return the variable for a blank that is needed several times, or else the value."""
        if self._uses[value] < 2 or not self.scopes.has_one_answer(value):
            return value
        node, subject = self.scopes.owner(value)
        if node and self.accepts(node, subject, value):
            return f"{self.table(node)}.{self.enter(node, subject, value)}"
        if value not in self._variables:
            self._variables[value] = self._declare(value)
        return self._variables[value]

    def accepts(self, node: str, subject: str, value: str) -> bool:
        return self._entries.get(node, {}).get(identifier(subject).lower(), value) == value

    def enter(self, node: str, subject: str, value: str) -> str:
        """Add a value to a node's table, and return its key there."""
        key = identifier(subject)
        self._entries.setdefault(node, {})[key.lower()] = value
        return self._spellings.setdefault(key.lower(), key)

    def table(self, node: str) -> str:
        if node not in self._tables:
            self._tables[node] = self._declare(node)
        return self._tables[node]

    def lines(self) -> Iterator[str]:
        for blank, variable in self._variables.items():
            yield f"{variable} = {blank}"
        for node in natural_sorted(self._tables):
            entries = [
                f"{spelling} = {self._entries[node][key]}"
                for key, spelling in self._spellings.items()
                if key in self._entries[node]
            ]
            if len(entries) == 1:
                yield f"{self._tables[node]} = @{{ {entries[0]} }}"
            else:
                yield f"{self._tables[node]} = @{{"
                yield from (INDENT + entry for entry in entries)
                yield "}"

    def _declare(self, phrase: str) -> str:
        name = unused_name(identifier(phrase), self.reserved | self.task_names)
        self.reserved.add(name.lower())
        self.names.add(name)
        return f"${name}"
