"""What the client asked for, which the proposal's first page answers."""

from dataclasses import dataclass, replace
from typing import Annotated, Any, ClassVar, Literal

from pydantic import Field

from planner.engine.offers.cents import Money
from planner.engine.schema.field_info import STRICT
from planner.engine.schema.fields import Number, WholeNumber

Concern = Literal["slow_storage", "single_point", "end_of_support", "license_cost", "capacity"]
MAX_TERM_MONTHS = 240
LEASE_BASIS = 1000


@dataclass(frozen=True, slots=True, kw_only=True)
class ClientRequest:
    """``lease_rate`` is the lessor's monthly payment per 1,000 of the price.

    ``rack_units`` and ``power_watts`` are what the client has left for the new equipment.
    """

    __pydantic_config__: ClassVar[dict[str, Any]] = STRICT

    concern: Concern | None = None
    budget_cents: Money | None = None
    states_budget: bool = False
    term_months: Annotated[int, WholeNumber(1, MAX_TERM_MONTHS)] | None = None
    lease_rate: Annotated[float, Field(gt=0, le=LEASE_BASIS)] | None = None
    rack_units: Number | None = None
    power_watts: Number | None = None

    @property
    def disclosed(self) -> ClientRequest | None:
        """Return the part that the client may see, or None if nothing is left."""
        is_stated = self.states_budget and self.budget_cents is not None
        request = self if is_stated else replace(self, budget_cents=None, states_budget=False)
        return None if request == ClientRequest() else request
