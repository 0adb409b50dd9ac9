"""Binds a page's grid to the POST data, validates it and applies it to the plan."""

from collections.abc import Iterator, Mapping, Sequence

from django.http import QueryDict
from django.utils.text import capfirst

from planner.engine.core.editing.accepted_findings import move_accepted, remove_accepted
from planner.engine.core.editing.create_referenced import with_named
from planner.engine.core.editing.renaming import (
    remove_references,
    rename_all_references,
    rename_ports,
)
from planner.engine.core.hardware.far_ends import CABLED_LISTS, PORT_LISTS
from planner.engine.core.paths import Position, names_in
from planner.engine.core.plan import Plan
from planner.engine.core.references import reference_faults
from planner.web.parts.forms.part_form import PartForm, row_count
from planner.web.parts.grid.common_values import CommonValues, with_common_values_in_rows
from planner.web.parts.grid.grid import MAX_ROWS, Grid
from planner.web.parts.grid.list_spec import ListSpec
from planner.web.parts.grid.new_names import CreateOffer, create_offers
from planner.web.parts.grid.page_table import PageError, PageTable, errors_of_form
from planner.web.parts.grid.paste import paste_into_grid

REMOVE_REFERENCES = "take-references"


class PageGrid(PageTable):
    """The editable grid on a page, together with the form for values that all rows share."""

    def __init__(
        self,
        data: QueryDict | None,
        *,
        plan: Plan,
        spec: ListSpec,
        siblings: Sequence[ListSpec],
        rows: Sequence[int] | None,
        new_names: Mapping[str, Sequence[str]],
        all_columns: bool,
    ) -> None:
        """Build the grid and the form for its common values.

        ``rows`` holds the list indexes to show, and ``new_names`` the objects to create on save.
        Cells may refer to the unsaved rows of ``siblings``, which are all lists on the page.
        """
        super().__init__()
        self.plan = plan
        self.spec = spec
        self.new_names = new_names
        if data is not None:
            data = self._handle_grid_buttons(data)
        self.hidden: set[str] = set()  # columns that the page does not show
        self.removes_references = data is not None and REMOVE_REFERENCES in data
        pending_names = _collect_pending_names(data, siblings, new_names)
        self.grid = Grid(data, spec=spec, plan=plan, page=rows, pending_names=pending_names)
        self.common = CommonValues(
            data, spec=spec, plan=plan, pending_names=pending_names, is_shown=not all_columns
        )

    def _handle_grid_buttons(self, data: QueryDict) -> QueryDict:
        """Return the POST data after a click that toggles the columns, adds a row or pastes."""
        spec = self.spec
        pastes_into_cell = f"{spec.name}-at" in data
        if f"columns-{spec.name}" in data:
            self.only_redisplays = True
            data = with_common_values_in_rows(data, spec, self.plan)
        elif spec.grows and f"add-{spec.name}" in data:
            self.only_redisplays = True
            total = row_count(data, spec.name, MAX_ROWS)
            data = data.copy()
            data[f"{spec.name}-total"] = str(min(total + 1, MAX_ROWS))
        elif f"paste-{spec.name}" in data and (spec.grows or pastes_into_cell):
            self.only_redisplays = True
            data = with_common_values_in_rows(data, spec, self.plan)
            data, self.remarks = paste_into_grid(data, spec, self.plan)
        return data

    def forms(self) -> Iterator[PartForm]:
        yield from self.common.forms()
        yield from self.grid.forms()

    def all_forms(self) -> Iterator[PartForm]:
        yield from self.common.forms()
        for row in self.grid.rows:
            yield from row.forms()

    def is_valid(self) -> bool:
        """Check that each new row's owner, such as a NIC's node, exists or is being created."""
        plan, _ = self._with_new_owners(self.plan)
        orphan_rows = self.grid.find_orphan_rows(plan)
        owner_noun = self.spec.owner.lower()
        for row in orphan_rows:
            if row.owner:
                row.owner_error = f"There is no {owner_noun} named “{row.owner}” in this plan."
            else:
                row.owner_error = (
                    f"Enter the {owner_noun} that this {self.spec.item_noun} belongs to."
                )
            row.owner_offers = create_offers(plan, row.owner, self.spec.place[-1:])
        return not orphan_rows

    def apply_to(self, plan: Plan) -> Plan:
        """Return the plan with all rows applied."""
        plan, self.created = self._with_new_owners(plan)
        return self.common.apply_to(self.grid.apply_to(plan), self.grid.kept)

    def follow_renames(self, plan: Plan) -> Plan:
        """Update the references to renamed rows, and the findings accepted for them."""
        return self._update_accepted_findings(self._update_renamed_references(plan))

    def _with_new_owners(self, plan: Plan) -> tuple[Plan, list[tuple[str, str]]]:
        """Create the missing nodes or arrays that new rows belong to, if the user agreed.

        Return the updated plan and a list with a pair such as ``("nodes", "HV03")`` for each
        created object.
        """
        created = []
        kind = self.spec.place[-1]
        agreed = {name.casefold() for name in self.new_names.get(kind, ())}
        if agreed:
            for row in self.grid.find_orphan_rows(plan):
                if row.owner.casefold() in agreed:
                    agreed.remove(row.owner.casefold())  # create each owner only once
                    plan = with_named(plan, kind, row.owner)
                    created.append((kind, row.owner))
        return plan, created

    @property
    def create_offers(self) -> Iterator[CreateOffer]:
        for row in self.grid.kept:
            yield from row.owner_offers

    def _update_renamed_references(self, plan: Plan) -> Plan:
        spec, renames = self.spec, self.grid.renames()
        if spec.nested_list in PORT_LISTS and spec.place[-1] in CABLED_LISTS:
            return rename_ports(plan, spec.nested_list, renames)
        if spec.ref_kind and renames:
            names = {old: new for _, old, new in renames}
            return rename_all_references(plan, spec.ref_kind, names)
        return plan

    def _update_accepted_findings(self, plan: Plan) -> Plan:
        """Drop the accepted findings of removed rows, then update those of renamed rows."""
        spec = self.spec
        for row in self.grid.removed:
            plan = remove_accepted(plan, spec.subject(row.saved_owner, row.saved_name))
        moves = [
            (spec.subject(owner, old), spec.subject(owner, new))
            for owner, old, new in self.grid.renames()
        ]
        return move_accepted(plan, moves)

    def follow_removals(self, plan: Plan) -> Plan:
        """Remove references to removed rows if the user confirmed that, or else record them.

        Recorded references go into ``dangling_references``, so that the page can ask for
        confirmation.
        """
        if not self.grid.removed:
            return plan
        removed_names = {row.saved_name.casefold() for row in self.grid.removed}
        faults = reference_faults(plan, self.plan)
        places = tuple(
            fault.place for fault in faults if (fault.names or "").casefold() in removed_names
        )
        if self.removes_references:
            return remove_references(plan, places)
        self.dangling_references, self.plan_after_removal = places, plan
        return plan

    def attach_error(self, plan: Plan, place: Position, message: str) -> bool:
        """Add an error to the grid cell that edits the plan path ``place``.

        Return whether the grid has that cell.
        """
        return self.grid.attach_error(place, message)

    @property
    def errors(self) -> Iterator[PageError]:
        """Yield the entries of the error summary in row order."""
        for form in self.common.forms():
            yield from errors_of_form(form)
        for row in self.grid.kept:
            prefix = f"{self.spec.name}-{row.index}"
            row_label = row.title if row.name else capfirst(row.title)
            if row.owner_error:
                yield PageError(f"id_{prefix}-owner", f"{row_label}: {row.owner_error}")
            for form in row.forms():
                for key, messages in form.errors.items():
                    anchor = f"id_{form.add_prefix(key)}"
                    yield from (PageError(anchor, f"{row_label}: {text}") for text in messages)

    def anchor(self, subject: str, missing: str | None) -> str | None:
        """Return the HTML ID of the grid row for the plan object at the path ``subject``.

        If ``missing`` names a field of the object, return the ID of that field's input instead.
        Return None if the page does not show that row or input.
        """
        row = self.grid.anchors.get(subject.casefold())
        if row is None:
            return None
        if not missing:
            return f"row-{self.spec.name}-{row.index}"
        field_steps = names_in(missing)
        if field_steps[-1] == "certification":
            field_steps.append("status")
        key = "_".join(field_steps)
        for form in self.common.forms():
            if key in form.fields:
                return f"div_id_{form.add_prefix(key)}"
        field = row.form.fields.get(key)
        is_on_page = field is not None and not field.disabled and key not in self.hidden
        return f"id_{row.form.add_prefix(key)}" if is_on_page else None


def _collect_pending_names(
    data: QueryDict | None, specs: Sequence[ListSpec], new_names: Mapping[str, Sequence[str]]
) -> dict[str, list[str]]:
    """Return the names of unsaved objects that cells may already refer to, by plan list.

    These are the names that the user agreed to create (``new_names``) plus the names entered in the
    grids.
    """
    pending_names = {kind: list(names) for kind, names in new_names.items()}
    for spec in specs:
        kind = "nics" if spec.nested_list == "nics" else spec.ref_kind
        if data is not None and kind:
            count = row_count(data, spec.name, MAX_ROWS)
            names = [data.get(f"{spec.name}-{index}-name", "").strip() for index in range(count)]
            pending_names[kind] = [*pending_names.get(kind, ()), *filter(None, names)]
    return pending_names
