"""Reads the numbers in an answer file with the same readers as the wizard's forms.

Where a form would ask the user to correct a doubtful value, a file gets a warning instead.
"""

from collections.abc import Callable, Mapping
from dataclasses import dataclass, field
from typing import Any, NamedTuple

from planner.engine.core.faults import FieldFault
from planner.engine.core.text.amounts import AmbiguousError
from planner.engine.core.text.quantities import Percentage, Quantity, UnreadWordsError
from planner.engine.designer.questions.question import AnswersError


class Fallback(NamedTuple):
    """The answers to use if the likeliest reading of a text gives no plan. None is the default."""

    key: str
    text: str
    values: Mapping[str, Any]
    outdated_warning: FieldFault | None = None

    def warning(self, reason: str) -> FieldFault:
        return FieldFault(self.key, f"“{self.text}” could not be used as written. {reason}")


@dataclass(slots=True)
class ValueReader:
    """Reads the values under one key, and warns about those that the wizard would not take."""

    key: str
    warnings: list[FieldFault] = field(default_factory=list)
    fallbacks: dict[str, Fallback] = field(default_factory=dict)  # by the answer's name

    def amount(self, quantity: Quantity, text: str) -> float:
        text = text.strip()
        try:
            value = quantity.read(text)
        except AmbiguousError as error:
            # In a file, a comma separates thousands, and a growth of 0.15 means 15%.
            if "," not in text and not isinstance(quantity, Percentage):
                raise AnswersError(self.key, f"“{text}” {error}.") from None
            likely, other, *_ = error.spellings
            self.warn(f"“{text}” was read as {likely}, but it could also mean {other}.")
            return self.amount(quantity, likely)
        except UnreadWordsError as error:
            self.warn(f"“{text}” {error}.")
            value = error.value
        except ValueError as error:
            raise AnswersError(self.key, f"“{text}” {error}.") from None
        if not quantity.allows(value):
            self.warn(f"“{text}” is outside the range of {quantity.range}. Check this value.")
        return value

    def count(self, quantity: Quantity, text: str) -> int:
        return int(self.amount(quantity, text))

    def check(self, read: Callable[[str], object], text: str) -> None:
        try:
            read(text)
        except ValueError as error:
            self.warn(f"“{text}” {error}.")

    def detail(self, quantity: Quantity, text: str) -> float | None:
        """Read a number that was found among other words, where a fault is only a warning."""
        try:
            value = self.amount(quantity, text)
        except AnswersError as error:
            self.warn(error.message)
            return None
        return value if quantity.allows(value) else None

    def add(self, values: dict[str, Any], added: Mapping[str, Any], text: str) -> None:
        """Add what ``text`` says to the ``values``, unless it contradicts them."""
        added = {name: value for name, value in added.items() if value is not None}
        if any(values.get(name, value) != value for name, value in added.items()):
            self.warnings.append(self.contradiction(text))
        else:
            values.update(added)

    def contradiction(self, text: str) -> FieldFault:
        message = f"“{text}” was not used, because it contradicts another value. Remove one."
        return FieldFault(self.key, message)

    def answers(self, **values: Any) -> dict[str, Any]:
        """Return a parser's result, which includes the warnings and the fallbacks."""
        warnings = tuple(dict.fromkeys(self.warnings))
        return {**values, "warnings": warnings, "fallbacks": tuple(self.fallbacks.values())}

    def warn(self, message: str) -> None:
        self.warnings.append(FieldFault(self.key, message))
