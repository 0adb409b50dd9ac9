"""Reads the numbers in an answer file with the same readers as the wizard's forms.

Where a form would ask the user to correct a doubtful value, a file gets a warning instead.
"""

from collections.abc import Callable
from dataclasses import dataclass, field
from typing import Any

from planner.core.amounts import AmbiguousError
from planner.core.faults import FieldFault
from planner.core.quantities import Percentage, Quantity
from planner.designer.questions.question import AnswersError


@dataclass(slots=True)
class ValueReader:
    """Reads the values under one key, and warns about those that the wizard would not take."""

    key: str
    warnings: list[FieldFault] = field(default_factory=list)

    def amount(self, quantity: Quantity, text: str) -> float:
        text = text.strip()
        try:
            value = quantity.read(text)
        except AmbiguousError as error:
            # In a file, a comma separates thousands, and a growth of 0.15 means 15%.
            if "," not in text and not isinstance(quantity, Percentage):
                raise AnswersError(self.key, f"“{text}” {error}.") from None
            likely, other, *_ = error.spellings
            self._warn(f"“{text}” was read as {likely}, but it could also mean {other}.")
            return self.amount(quantity, likely)
        except ValueError as error:
            raise AnswersError(self.key, f"“{text}” {error}.") from None
        if not quantity.allows(value):
            self._warn(f"“{text}” is outside the range of {quantity.range}. Check this value.")
        return value

    def count(self, quantity: Quantity, text: str) -> int:
        return int(self.amount(quantity, text))

    def check(self, read: Callable[[str], object], text: str) -> None:
        try:
            read(text)
        except ValueError as error:
            self._warn(f"“{text}” {error}.")

    def answers(self, **values: Any) -> dict[str, Any]:
        """Return a parser's result, which includes the warnings."""
        return {**values, "warnings": tuple(dict.fromkeys(self.warnings))}

    def _warn(self, message: str) -> None:
        self.warnings.append(FieldFault(self.key, message))
