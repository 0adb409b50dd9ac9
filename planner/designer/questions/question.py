"""The declaration of a question, and the error for an invalid answer."""

from __future__ import annotations

from collections.abc import Callable, Mapping
from dataclasses import dataclass, field
from enum import Enum, auto
from typing import TYPE_CHECKING, Any

from planner.core.assumptions import is_assumed
from planner.core.faults import FieldFault, InputError
from planner.core.paths import Names, map_parts, parts_at
from planner.core.plan import Plan
from planner.core.structure import UNSET
from planner.designer.stages.addresses import lan_of

if TYPE_CHECKING:
    from planner.designer.questions.answers import Answers


class AnswersError(InputError):
    """Raised when an answer is invalid.

    ``field`` names the answer, and ``message`` says how to fix it. In an answer that is a table,
    ``part`` holds the row and the column.
    """

    def __init__(self, field: str, message: str, part: tuple[Any, str] | None = None) -> None:
        super().__init__(message)
        self.field = field
        self.message = message
        self.part = part

    @property
    def faults(self) -> tuple[FieldFault, ...]:
        """Return the invalid answer's field and message as a single ``FieldFault``."""
        return (FieldFault(self.field, self.message),)


class Turn(Enum):
    """When an answer is written. The designer runs after each turn."""

    FIRST = auto()
    AFTER_DESIGN = auto()  # The answer is about parts that the designer creates, such as networks.
    LAST = auto()  # The answer renames parts, which would hide the other changes to them.


@dataclass(frozen=True, slots=True)
class Question:
    """How an answer gets into a plan and out of it again. Only ``at`` is needed for a plain value.

    ``at`` holds the patterns of the answer's fields, in which ``networks/*`` means only the LAN,
    and ``drives/*`` only the capacity drives. Without it, ``write`` marks what was entered.
    """

    at: str = ""
    usual: Callable[[Plan], Any] | None = None  # the default, which the plan marks as assumed
    read: Callable[[Plan], Any] | None = None  # instead of reading the first field
    write: Callable[[Plan, Answers], Plan] | None = None  # instead of writing the first field
    check: Callable[[Plan, Answers], str | None] | None = None  # returns what is wrong
    asks: str = ""  # the fields to design after this answer, even where they are not set
    turn: Turn = Turn.FIRST
    is_designed: bool = False  # not written, but carried out by the stages
    is_count: bool = False  # counts distinct values, and stays entered when items repeat them
    unmet: Callable[[Plan, Answers], str | None] | None = None  # checks the finished design
    repeats_after: str = ""  # the answers that replace its fields, so that it is written again
    key: str = ""  # in an answer file
    parse: Callable[[Any], Mapping[str, Any]] | None = None  # all answers in the key's value
    shape: type = str  # of that value: a text, a list of texts, or texts by name

    def values(self, plan: Plan, *, only_first: bool = False) -> list[tuple[Names, Any]]:
        patterns = self.at.split()[: 1 if only_first else None]
        matches = (part for pattern in patterns for part in parts_at(plan, pattern))
        return [
            (names, value)
            for names, value in matches
            if value not in UNSET and _is_asked(plan, names)
        ]

    def is_assumed(self, plan: Plan) -> bool:
        values = self.values(plan, only_first=True)
        if not self.is_count:
            return any(is_assumed(plan, *names) for names, _ in values)
        entered = {value for names, value in values if not is_assumed(plan, *names)}
        return any(value not in entered for _, value in values)

    def read_from(self, plan: Plan) -> Any:
        """Return the plan's answer. An assumed value is none, unless it is the ``usual`` one."""
        if not (self.usual or self.is_designed) and self.is_assumed(plan):
            return None
        return (
            self.read(plan)
            if self.read
            else next((value for _, value in self.values(plan, only_first=True)), None)
        )

    def write_to(self, plan: Plan, answers: Answers, value: Any) -> Plan:
        if self.is_designed and not self.write:
            return plan
        if self.write:
            return self.write(plan, answers)
        new = None if value == "" else value
        return map_parts(
            plan, self.at.split()[0], lambda at, old: new if _is_asked(plan, at) else old
        )


def _is_asked(plan: Plan, at: Names) -> bool:
    if at[2:3] == ("drives",):
        drives = plan.node_by_name[at[1].casefold()].drives
        return all(drive.role != "cache" for drive in drives if drive.name == at[3])
    return at[0] != "networks" or at[1] == getattr(lan_of(plan), "name", None)


def question(at: str = "", empty: Any = None, **declaration: Any) -> Any:
    """Declare a field of ``Answers``, whose value is ``empty`` until it is given."""
    return field(default=empty, metadata={"question": Question(at, **declaration)})
