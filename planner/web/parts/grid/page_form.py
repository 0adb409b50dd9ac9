"""Combines all forms on a plan page, including its grids and nested rows, into a single form."""

from collections.abc import Callable, Iterator, Sequence

from django.http import QueryDict
from django.utils.functional import cached_property

from planner.engine.core.editing.assumptions import is_assumed
from planner.engine.core.editing.create_referenced import create_referenced
from planner.engine.core.editing.renaming import canonical
from planner.engine.core.hardware.model_changes import follow_model_changes, lost_status_message
from planner.engine.core.paths import part_at, path, replace_at
from planner.engine.core.plan import Plan
from planner.engine.core.references import ReferenceFault, reference_faults
from planner.engine.core.text.subject_labels import position_text
from planner.engine.core.workload.vm_origins import with_vm_edits_recorded
from planner.engine.designer.questions.name_texts import IncompleteUnitError, read_unit
from planner.engine.schema import Vm
from planner.engine.sizing.plan_limits import limit_fault
from planner.web.parts.forms.fields import sentence
from planner.web.parts.forms.part_form import PartForm
from planner.web.parts.grid.blocks import Block, BoundBlock, with_new_row
from planner.web.parts.grid.list_pages import ListPage
from planner.web.parts.grid.network_matrix import NetworkMatrix
from planner.web.parts.grid.new_names import (
    CreateOffer,
    create_all,
    create_offers,
    offers_of_form,
    read_new_names,
    tokens,
)
from planner.web.parts.grid.page_grid import PageGrid
from planner.web.parts.grid.page_table import PageError, errors_of_form

NEW_ITEM = "\n"  # stands for the name in the path of an item that is not saved yet
UNIT = ("cluster", "organizational_unit")


class ExtraActionError(ValueError):
    """Raised when a button cannot make the change that it adds to a save, such as a fill-down.

    The message gives the reason.
    """


# A further change that is saved with the posted values, such as filling a value down a column.
# It returns the changed plan and a message for the user, which may be empty.
ExtraAction = Callable[[Plan], tuple[Plan, str]]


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
        lists: Sequence[ListPage] = (),
    ) -> None:
        """Build a form for each of ``blocks``, and a table for each of ``lists``.

        ``ref_kind`` is the type of the edited object, such as "networks", which is needed to update
        references if the object is renamed.
        """
        self.plan = plan
        self.ref_kind = ref_kind
        self.is_bound = data is not None
        self.actions: list[ExtraAction] = []  # the view adds these before it validates the form
        self.action_messages: list[str] = []
        self.created: list[tuple[str, str]] = []  # pairs such as ("nodes", "HV03")
        self.page_errors: list[PageError] = []
        self.offers: list[CreateOffer] = []  # for names that have no field on this page
        self.new_names: dict[str, list[str]] = {}  # names confirmed for creation, by list
        if data is not None:
            data, self.new_names = read_new_names(data)

        self.tables = [self._build_table(data, list_page, lists) for list_page in lists]
        self.grids = [table for table in self.tables if isinstance(table, PageGrid)]
        matrices = [table for table in self.tables if isinstance(table, NetworkMatrix)]
        self.matrix = matrices[0] if matrices else None
        self.remarks = [text for table in self.tables for text in table.remarks]

        nested_lists = [spec for block in blocks for spec in block.rows]
        data_with_new_row = with_new_row(data, nested_lists) if data else None
        self.data = data_with_new_row or data
        self.blocks = [
            BoundBlock(self.data, block, plan=plan, readonly=readonly, pending_names=self.new_names)
            for block in blocks
        ]

        # Some buttons, such as those that add or paste rows, update the page without saving it.
        has_new_row = data_with_new_row is not None
        self.only_redisplays = has_new_row or any(table.only_redisplays for table in self.tables)
        if self.only_redisplays:
            self._hide_errors()

    def _build_table(
        self, data: QueryDict | None, list_page: ListPage, all_lists: Sequence[ListPage]
    ) -> PageGrid | NetworkMatrix:
        rows = list_page.pager.rows
        if list_page.spec.matrix:
            return NetworkMatrix(data, plan=self.plan, rows=rows, pending_names=self.new_names)
        return PageGrid(
            data,
            plan=self.plan,
            spec=list_page.spec,
            siblings=[sibling.spec for sibling in all_lists],
            rows=rows,
            new_names=self.new_names,
            all_columns=list_page.all_columns,
        )

    def _hide_errors(self) -> None:
        for form in self.block_forms():
            form.show_errors = False
        for grid in self.grids:
            for form in grid.all_forms():
                form.show_errors = False

    def block_forms(self) -> Iterator[PartForm]:
        for block in self.blocks:
            yield from block.forms()

    def forms(self) -> Iterator[PartForm]:
        yield from self.block_forms()
        for table in self.tables:
            yield from table.forms()

    def is_valid(self) -> bool:
        """Return whether all values are valid and all references resolve.

        Return False after a click on a button that only updates the page, such as adding a row.
        """
        if not self.is_bound or self.only_redisplays:
            return False
        return self._has_valid_fields and self._gives_valid_plan

    @cached_property
    def _has_valid_fields(self) -> bool:
        for block in self.blocks:
            block.check_names(self.plan)
        for table in self.grids:
            table.grid.check_names()
        # Validate every form, so that each one shows its errors.
        validity = [form.is_valid() for form in self.forms()]
        validity += [table.is_valid() for table in self.tables]
        return all(validity)

    @cached_property
    def _gives_valid_plan(self) -> bool:
        """Check the limits and references of the updated plan, and add any errors to the page."""
        try:
            new_plan = self._updated_plan
        except ExtraActionError as error:
            self.add_error(str(error))
            return False
        except IncompleteUnitError as error:
            for block in self.blocks:
                block.attach_error(UNIT, str(error))
            return False
        if exceeded_limit := limit_fault(self.plan, new_plan):
            self.add_error(exceeded_limit)
            return False
        if any(table.dangling_references for table in self.tables):
            message = (
                "The items that you are removing are referenced elsewhere in the plan. Confirm "
                "below that you also want to remove the references."
            )
            self.page_errors.append(PageError("in-the-way", message))
            return False
        faults = reference_faults(new_plan, self.plan)
        for fault in faults:
            self.offers += create_offers(new_plan, fault.names or "", fault.kinds)
            if not self._attach_to_field(fault):
                self.add_error(f"{position_text(new_plan, fault.place)} {fault.message}")
        return not faults

    @cached_property
    def _updated_plan(self) -> Plan:
        """Apply the posted values and the actions, and record what the user has to be told.

        This fills ``created``, ``action_messages`` and the tables' ``dangling_references``.
        """
        plan = self.plan
        for block in self.blocks:
            plan = block.apply_to_plan(plan, self.ref_kind)
        plan = _with_complete_unit(self.plan, plan)
        for table in self.tables:
            plan = table.apply_to(plan)
        # The cells of one grid still hold the old names of another's rows, so these come last.
        for grid in self.grids:
            plan = grid.follow_renames(plan)
        for grid in self.grids:
            plan = grid.follow_removals(plan)
        plan, created = create_referenced(plan, self.new_names, self.plan)
        created_by_tables = [pair for table in self.tables for pair in table.created]
        self.created = [*created_by_tables, *created]
        # This comes before the actions, because they can copy an edited row.
        plan = follow_model_changes(self.plan, plan)
        for action in self.actions:
            changed_plan, message = action(plan)
            plan = follow_model_changes(plan, changed_plan)
            if message:
                self.action_messages.append(message)
        plan = with_vm_edits_recorded(self.plan, plan, self._renamed_vms(plan))
        if message := lost_status_message(self.plan, plan):
            self.action_messages.append(message)
        return plan

    def _renamed_vms(self, plan: Plan) -> dict[str, str]:
        renames = {}
        for block in self.blocks:
            if isinstance(block.original, Vm):
                renames[block.original.name] = part_at(plan, block.spec.place).name
        for grid in self.grids:
            if grid.spec.kind is Vm:
                renames |= {old: new for _, old, new in grid.grid.renames()}
        return {old: new for old, new in renames.items() if old != new}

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
        return path(*map(str, place[:-1]), item.name if item is not None else NEW_ITEM)

    def add_error(self, message: str) -> None:
        self.page_errors.append(PageError("", sentence(message)))

    def _attach_to_field(self, fault: ReferenceFault) -> bool:
        if any(block.attach_error(fault.place, fault.message) for block in self.blocks):
            return True
        plan = self._updated_plan
        return any(table.attach_error(plan, fault.place, fault.message) for table in self.tables)

    @property
    def errors(self) -> list[PageError]:
        """Return the entries of the error summary in page order."""
        if not self.is_bound or self.only_redisplays:
            return list(self.page_errors)
        errors = list(self.page_errors)
        for block in self.blocks:
            for form in block.forms():
                errors += errors_of_form(form)
        return [*errors, *(error for table in self.tables for error in table.errors)]

    @property
    def create_all(self) -> str:
        return create_all(self.create_offers)

    @property
    def create_offers(self) -> list[CreateOffer]:
        """Return a button to create each object that is named on the page but not in the plan."""
        if not self.is_bound or self.only_redisplays:
            return []
        offers = [offer for form in self.forms() for offer in offers_of_form(form)]
        for table in self.tables:
            offers += table.create_offers
        return list(dict.fromkeys([*offers, *self.offers]))

    @property
    def agreed(self) -> list[str]:
        """Return a ``kind:name`` value for each missing object that the user agreed to create.

        The values go into hidden inputs, so that the user is not asked again if the page is
        redisplayed before it is saved.
        """
        return tokens(self.new_names)

    @cached_property
    def dangling_references(self) -> list[str]:
        """Return a description of each place that still refers to a removed object."""
        return [
            position_text(table.plan_after_removal, place).removesuffix(",")
            for table in self.tables
            if table.plan_after_removal is not None
            for place in table.dangling_references
        ]

    def anchor(self, subject: str, missing: str | None) -> str | None:
        """Return the HTML ID of the table row or input for the plan object at path ``subject``.

        ``missing`` optionally names a field of that object. Return None if the page's tables do
        not show it.
        """
        return next(filter(None, (table.anchor(subject, missing) for table in self.tables)), None)


def _with_complete_unit(before: Plan, plan: Plan) -> Plan:
    """Complete a changed organizational unit with the domain, which the same page may change."""
    unit, domain = plan.cluster.organizational_unit, plan.directory.domain
    if not unit or unit == before.cluster.organizational_unit:
        return plan
    is_example = domain == before.directory.domain and is_assumed(before, "directory", "domain")
    completed: Plan = replace_at(plan, UNIT, read_unit(unit, None if is_example else domain))
    return completed
