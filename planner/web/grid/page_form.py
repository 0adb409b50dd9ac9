"""Combines all forms on a plan page, including its grid and nested rows, into a single form."""

from collections.abc import Iterator, Sequence
from typing import Protocol

from django.http import QueryDict
from django.utils.functional import cached_property

from planner.core.create_referenced import create_referenced
from planner.core.plan import Plan, path
from planner.core.positions import part_at, position_text
from planner.core.references import ReferenceFault, reference_faults
from planner.core.renaming import canonical
from planner.sizing.plan_limits import limit_fault
from planner.web.forms.fields import sentence
from planner.web.forms.part_form import PartForm
from planner.web.grid.blocks import Block, BoundBlock, with_new_row
from planner.web.grid.list_spec import ListSpec
from planner.web.grid.network_matrix import NetworkMatrix
from planner.web.grid.new_names import (
    CreateOffer,
    create_all,
    create_offers,
    offers_of_form,
    read_new_names,
    tokens,
)
from planner.web.grid.page_grid import PageGrid
from planner.web.grid.page_table import PageError, errors_of_form


class ExtraActionError(ValueError):
    """Raised when a button cannot make the change that it adds to a save, such as a fill-down.

    The message gives the reason.
    """


class ExtraAction(Protocol):
    """An action that a button applies to the posted plan, with the message to show afterward."""

    message: str

    def __call__(self, plan: Plan) -> Plan:
        """Return the plan with the action applied."""


class PageForm:
    """All forms on a plan page, validated and applied together.

    ``apply_changes()`` returns the plan with the posted values. ``plan`` must be a stored plan,
    because objects that the form does not change are not validated again.
    """

    def __init__(
        self,
        data: QueryDict | None,
        *,
        plan: Plan,
        blocks: Sequence[Block],
        ref_kind: str = "",
        readonly: bool = False,
        grid: ListSpec | None = None,
        rows: Sequence[int] | None = None,
        all_columns: bool = False,
    ) -> None:
        """Build a form for each of ``blocks``, and a table for the list that ``grid`` describes.

        ``rows`` holds the indexes of the list items that the page shows. ``ref_kind`` is the type
        of the edited object, such as "networks", which is needed to update references if the object
        is renamed.
        """
        self.plan = plan
        self.order: ExtraAction | None = None
        self.created: list[tuple[str, str]] = []
        self.new_names: dict[str, list[str]] = {}  # names confirmed for creation, by list
        if data is not None:
            data, self.new_names = read_new_names(data)
        self.table: PageGrid | NetworkMatrix | None = None
        if grid is not None and grid.matrix:
            self.table = NetworkMatrix(data, plan=plan, rows=rows, typed=self.new_names)
        elif grid is not None:
            self.table = PageGrid(
                data,
                plan=plan,
                spec=grid,
                rows=rows,
                new_names=self.new_names,
                all_columns=all_columns,
            )
        self.ref_kind = ref_kind
        self.page_errors: list[PageError] = []
        self.offers: list[CreateOffer] = []  # for names that have no field on this page
        inner = [spec for block in blocks for spec in block.rows]
        changed = with_new_row(data, inner) if data and inner else None
        self.data = changed or data
        self.is_bound = data is not None
        # True if the clicked button only updates the page and does not save.
        self.shown_only = changed is not None or (self.table is not None and self.table.is_change)
        self.blocks = [
            BoundBlock(self.data, block, plan=plan, readonly=readonly, typed=self.new_names)
            for block in blocks
        ]
        if self.shown_only:
            blocks_forms = (form for block in self.blocks for form in block.forms())
            for form in (*blocks_forms, *(self.table.all_forms() if self.table else ())):
                form.show_errors = False

    def forms(self) -> Iterator[PartForm]:
        for block in self.blocks:
            yield from block.forms()
        if self.table is not None:
            yield from self.table.forms()

    def is_valid(self) -> bool:
        """Return whether all values are valid and all references resolve.

        Return False after a click on a button that only updates the page, such as adding a row.
        """
        if not self.is_bound or self.shown_only:
            return False
        return self._readable and not self._faults

    @cached_property
    def _readable(self) -> bool:
        # Validate every form, so that each one shows its errors.
        answers = [form.is_valid() for form in self.forms()]
        readable = self.table is None or self.table.is_valid()
        return readable and all(answers)

    @cached_property
    def _faults(self) -> tuple[ReferenceFault, ...]:
        try:
            put = self._updated_plan
        except ExtraActionError as error:
            self.add_error(str(error))
            return (ReferenceFault((), str(error)),)
        if beyond := limit_fault(self.plan, put):
            self.add_error(beyond)
            return (ReferenceFault((), beyond),)
        if self.table is not None and self.table.in_the_way:
            what = (
                "The items that you are removing are referenced elsewhere in the plan. Confirm "
                "below that you also want to remove the references."
            )
            self.page_errors.append(PageError("in-the-way", what))
            return (ReferenceFault((), what),)
        faults = reference_faults(put, self.plan)
        for fault in faults:
            self.offers += create_offers(put, fault.names or "", fault.kinds)
            if not self._attach_to_field(fault):
                self.add_error(f"{position_text(put, fault.place)} {fault.message}")
        return faults

    @cached_property
    def _updated_plan(self) -> Plan:
        plan = self.plan
        for block in self.blocks:
            plan = block.apply_to_plan(plan, self.ref_kind)
        if self.table is not None:
            plan = self.table.apply_to(plan)
            self.created = self.table.created
        plan, created = create_referenced(plan, self.new_names, self.plan)
        self.created = [*self.created, *created]
        return self.order(plan) if self.order else plan

    def apply_changes(self) -> Plan:
        """Return the plan with all posted values applied. Call ``is_valid()`` first."""
        return canonical(self._updated_plan, self.plan)

    def subject(self, plan: Plan) -> str:
        """Return the plan path of the list item that this page edits, such as ``nodes/HV01``.

        Return "" if the page does not edit a single item.
        """
        place = self.blocks[0].spec.place if self.blocks else ()
        if not place or not isinstance(place[-1], int):
            return ""
        item = part_at(plan, place)
        return path(*map(str, place[:-1]), item.name if item is not None else "\n")

    def add_error(self, message: str) -> None:
        self.page_errors.append(PageError("", sentence(message)))

    def _attach_to_field(self, fault: ReferenceFault) -> bool:
        if any(block.complain(fault.place, fault.message) for block in self.blocks):
            return True
        return self.table is not None and self.table.complain(
            self._updated_plan, fault.place, fault.message
        )

    @property
    def errors(self) -> list[PageError]:
        """Return the entries of the error summary in page order."""
        if not self.is_bound or self.shown_only:
            return list(self.page_errors)
        errors = list(self.page_errors)
        for block in self.blocks:
            for form in block.forms():
                errors += errors_of_form(form)
        return [*errors, *(self.table.errors if self.table is not None else ())]

    @property
    def create_all(self) -> str:
        return create_all(self.create_offers)

    @property
    def create_offers(self) -> list[CreateOffer]:
        """Return a button to create each object that is named on the page but not in the plan."""
        if not self.is_bound or self.shown_only:
            return []
        offers = [offer for form in self.forms() for offer in offers_of_form(form)]
        if self.table is not None:
            offers += self.table.create_offers
        return list(dict.fromkeys([*offers, *self.offers]))

    @property
    def agreed(self) -> list[str]:
        """Return a ``kind:name`` value for each missing object that the user agreed to create.

        The values go into hidden inputs, so that the user is not asked again if the page is
        redisplayed before it is saved.
        """
        return tokens(self.new_names)

    @cached_property
    def in_the_way(self) -> list[str]:
        """Return a description of each place that still refers to a removed object."""
        plan = self.table.plan_in_the_way if self.table is not None else None
        if self.table is None or plan is None:
            return []
        return [position_text(plan, place).removesuffix(",") for place in self.table.in_the_way]

    def anchor(self, subject: str, missing: str | None) -> str | None:
        """Return the HTML ID of the table row or input for the plan object at path ``subject``.

        ``missing`` optionally names a field of that object. Return None if the page's table does
        not show it.
        """
        return self.table.anchor(subject, missing) if self.table is not None else None
