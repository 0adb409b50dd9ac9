"""The declaration of a question, and the error for an invalid answer.

Answers are not stored. They are read from a plan and written back to it, after which the designer's
*stages* fill in what follows. The plan records each value as *entered* by a person or as *assumed*.
"""

from __future__ import annotations

from collections.abc import Callable, Mapping
from dataclasses import dataclass, field
from enum import Enum, auto
from typing import TYPE_CHECKING, Any

from planner.engine.core.editing.assumptions import is_assumed
from planner.engine.core.faults import FieldFault, InputError
from planner.engine.core.paths import Names, first_field, map_parts, parts_at
from planner.engine.core.plan import Plan
from planner.engine.core.running.kept_hosts import HOST_HARDWARE, kept_node_names
from planner.engine.core.structure import UNSET
from planner.engine.designer.stages.networks import lan_of

if TYPE_CHECKING:
    from planner.engine.designer.questions.answers import Answers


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


@dataclass(frozen=True, slots=True, kw_only=True)
class WizardQuestion:
    """How an answer gets into a plan and out of it again.

    ``question("nodes/*/vendor")`` is a complete declaration: it reads the nodes' vendor, writes the
    answer to every node and marks those values as entered. Each further option covers one way in
    which a question can differ from that.
    """

    # Where the answer is in the plan

    # The first pattern, the *main field*, holds the answer. All are marked as entered or assumed
    # along with it. Here, ``networks/*`` means only the LAN, and ``drives/*`` only the capacity
    # drives. A question without patterns marks its values in ``write``.
    patterns: tuple[str, ...] = ()
    # Returns the answer to assume if none is entered. Without it, the answer is empty.
    default: Callable[[Plan], Any] | None = None
    # For an answer that is not simply the main field's value, such as the number of nodes.
    read: Callable[[Plan], Any] | None = None
    write: Callable[[Plan, Answers], Plan] | None = None
    # True if the answer counts the main field's distinct values. For example, an array has two
    # controllers if its ports name the controllers A and B.
    is_count: bool = False

    # How it is checked

    # These return an error message or None. ``check`` runs before the answer is written, and
    # ``check_design`` verifies that the finished design has what was entered.
    check: Callable[[Plan, Answers], str | None] | None = None
    check_design: Callable[[Plan, Answers], str | None] | None = None

    # How it works with the designer's stages

    turn: Turn = Turn.FIRST
    # The patterns of the fields that the stages fill in after this answer, even if they are empty.
    # Listing ``WIRING``, the layout of the NICs, also lets the answer replace an entered layout.
    needs_design: tuple[str, ...] = ()
    # The names of the answers that overwrite this one's fields, so that it must be written again.
    rewrite_after: tuple[str, ...] = ()
    # True if the answer is an instruction that the stages find in ``Edit.answers`` and carry out,
    # such as the traffic on each port. Such a question needs ``read``.
    is_applied_by_stages: bool = False

    # How an answer file gives it

    # The key in an answer file. Questions can share a key. One of them then has ``parse``, which
    # returns all answers in the key's value, and that value's ``json_type``: str, list or dict.
    key: str = ""
    parse: Callable[[Any], Mapping[str, Any]] | None = None
    json_type: type = str
    # What the answer is about, such as "a running cluster". A file without that is refused, whereas
    # an edit may make the answer obsolete. ``read`` and ``write`` then ignore it.
    only_for: str = ""

    @property
    def is_about_lan(self) -> bool:
        return any(first_field(pattern) == "networks" for pattern in self.patterns)

    def all_values(self, plan: Plan) -> list[tuple[Names, Any]]:
        return values_in_scope(plan, self.patterns)

    def main_values(self, plan: Plan) -> list[tuple[Names, Any]]:
        return values_in_scope(plan, self.patterns[:1])

    def is_assumed(self, plan: Plan) -> bool:
        """Return whether the plan's answer depends on an assumed value."""
        values = self.main_values(plan)
        if self.is_count:  # An assumed port on an entered controller does not affect the count.
            entered = {value for names, value in values if not is_assumed(plan, *names)}
            return any(value not in entered for _, value in values)
        return any(is_assumed(plan, *names) for names, _ in values)

    def read_from(self, plan: Plan) -> Any:
        """Return the plan's answer, or None if it has none."""
        if self._is_left_to_designer(plan):
            return None
        if self.read:
            return self.read(plan)
        return next((value for _, value in self.main_values(plan)), None)

    def _is_left_to_designer(self, plan: Plan) -> bool:
        """Return whether the plan's value is just the designer's choice for an empty answer."""
        if self.default:
            return False  # An assumed value is the default answer.
        if self.is_applied_by_stages:
            return False  # Only ``read`` can tell what was asked of the stages.
        return self.is_assumed(plan)

    def write_to(self, plan: Plan, answers: Answers, value: Any) -> Plan:
        if self.write:
            return self.write(plan, answers)
        if self.is_applied_by_stages:
            return plan
        new_value = None if value == "" else value

        def write_value(names: Names, old_value: Any) -> Any:
            return new_value if _is_in_scope(plan, names) else old_value

        return map_parts(plan, self.patterns[0], write_value)


def values_in_scope(plan: Plan, patterns: tuple[str, ...]) -> list[tuple[Names, Any]]:
    """Return the values at a question's patterns that are not empty, each with its path."""
    values = []
    for pattern in patterns:
        for names, value in parts_at(plan, pattern):
            if value not in UNSET and _is_in_scope(plan, names):
                values.append((names, value))
    return values


def _is_in_scope(plan: Plan, names: Names) -> bool:
    """Return False for the values of cache drives, kept hosts and networks other than the LAN."""
    match names:
        case ("nodes", node_name, "drives", drive_name, *_):
            drives = plan.node_by_name[node_name.casefold()].drives
            return all(drive.role != "cache" for drive in drives if drive.name == drive_name)
        case ("nodes", node_name, *_) if names[2:] in (*HOST_HARDWARE, ("owned",)):
            return node_name not in kept_node_names(plan)  # The answer ``hosts`` describes those.
        case ("networks", network_name, *_):
            lan = lan_of(plan)
            return lan is not None and lan.name == network_name
    return True


def question(*patterns: str, empty: Any = None, **options: Any) -> Any:
    """Declare a field of ``Answers``, whose value is ``empty`` until it is entered."""
    return field(default=empty, metadata={"question": WizardQuestion(patterns=patterns, **options)})
