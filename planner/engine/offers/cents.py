"""The type of an offer's amounts."""

from dataclasses import dataclass
from typing import Annotated, Any

from planner.engine.core.text.money import MAX_CENTS
from planner.engine.schema.fields import Schema, convert_first


@dataclass(frozen=True)
class Cents:
    """Pydantic annotation for an amount of money in integer cents."""

    minimum: int = 0

    def __get_pydantic_core_schema__(self, source: object, handler: Any) -> Schema:
        """Return a schema for an integer from ``minimum`` to ``MAX_CENTS``."""
        return convert_first(
            _require_whole_cents,
            {"type": "int", "strict": True, "ge": self.minimum, "le": MAX_CENTS},
        )


def _require_whole_cents(value: object) -> object:
    if isinstance(value, float):
        if not value.is_integer():
            raise ValueError(
                "must be a whole number of cents. For example, enter 15,480.50 as 1548050"
            )
        return int(value)
    return value


Money = Annotated[int, Cents()]
