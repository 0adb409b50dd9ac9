"""The common interface of the two table types on a page: the list grid and the network matrix."""

from abc import ABC, abstractmethod
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass, field

from planner.engine.core.paths import Position
from planner.engine.core.plan import Plan
from planner.web.parts.forms.part_form import PartForm
from planner.web.parts.grid.new_names import CreateOffer


@dataclass(frozen=True, slots=True)
class PageError:
    """An entry in a page's error summary.

    ``anchor`` is the HTML ID of the input, or "" if the error concerns the whole page.
    """

    anchor: str
    message: str


def errors_of_form(form: PartForm) -> Iterator[PageError]:
    for key, messages in form.errors.items():
        yield from (PageError(f"div_id_{form.add_prefix(key)}", str(text)) for text in messages)


@dataclass
class PageTable(ABC):
    """Base class for an editable table that validates posted rows and applies them to the plan.

    ``only_redisplays`` is true if the clicked button only updates the page without saving, for
    example by adding a row. ``remarks`` are messages about pasted rows. ``created`` holds a pair
    such as ``("nodes", "HV03")`` for each created object.

    ``dangling_references`` holds the paths of fields that still refer to removed rows, and
    ``plan_after_removal`` is the plan that those paths point into.
    """

    only_redisplays: bool = field(default=False, init=False)
    remarks: list[str] = field(default_factory=list, init=False)
    created: list[tuple[str, str]] = field(default_factory=list, init=False)
    dangling_references: Sequence[Position] = field(default=(), init=False)
    plan_after_removal: Plan | None = field(default=None, init=False)

    def forms(self) -> Iterable[PartForm]:
        """Return the Django forms of the rows that will be saved."""
        return ()

    @abstractmethod
    def is_valid(self) -> bool:
        """Validate the input that ``forms()`` does not cover, and record any errors."""

    @abstractmethod
    def apply_to(self, plan: Plan) -> Plan:
        """Return the plan with all rows applied. Call ``is_valid()`` first."""

    @abstractmethod
    def attach_error(self, plan: Plan, place: Position, message: str) -> bool:
        """Add an error to the table cell that edits the plan path ``place``.

        Return whether the table has that cell.
        """

    @property
    @abstractmethod
    def errors(self) -> Iterator[PageError]:
        """Yield the table's entries for the error summary."""

    @property
    @abstractmethod
    def create_offers(self) -> Iterator[CreateOffer]:
        """Yield a button to create each object that is named in the table but not in the plan.

        This covers only inputs that do not belong to the Django forms from ``forms()``.
        """

    @abstractmethod
    def anchor(self, subject: str, missing: str | None) -> str | None:
        """Return the HTML ID of the row or input for the plan object at the path ``subject``.

        ``missing`` optionally names a field of that object. Return None if the table does not show
        it.
        """
