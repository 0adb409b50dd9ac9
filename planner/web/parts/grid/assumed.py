"""Mark assumed values on a plan's edit pages.

An assumed value is one that was filled in for the user, for example by the wizard, and is not
yet confirmed.
"""

from collections.abc import Mapping, Sequence
from dataclasses import replace
from itertools import zip_longest

from django.utils.html import format_html

from planner.engine.core.editing.assumptions import assumed_places
from planner.engine.core.paths import names_in, path
from planner.engine.core.plan import Plan
from planner.engine.core.structure import member_name
from planner.engine.designer.current_reasons import current_reason
from planner.engine.schema import Assumption
from planner.web.parts.findings.fix_links import section_of
from planner.web.parts.forms.part_form import PartForm
from planner.web.parts.grid.grid import GridRow
from planner.web.parts.grid.list_spec import Column, ListSpec
from planner.web.parts.grid.network_matrix import NetworkMatrix
from planner.web.parts.grid.page_form import PageForm
from planner.web.parts.grid.sections import PlanSection
from planner.web.parts.grid.shown_grid import ShownGrid, ShownRow

AssumptionsByPath = Mapping[str, Assumption]


def places_on_page(plan: Plan, section: PlanSection, subject: str) -> dict[str, Assumption]:
    """Return a section's assumed (unconfirmed) values as a dict of plan path to ``Assumption``.

    If the path ``subject`` is not empty, only values at or under it are included.
    """
    if not plan.assumed:
        return {}
    section_patterns = {
        assumption.field
        for assumption in plan.assumed
        if section_of(assumption.field, None) is section
    }
    return {
        place: assumption
        for place, assumption in assumed_places(plan).items()
        if assumption.field in section_patterns and _lies_below(place, subject)
    }


def _lies_below(place: str, pattern: str) -> bool:
    """Return whether ``place`` is at or under the path ``pattern``, where ``*`` is any name."""
    if not pattern:
        return True
    if "*" not in pattern:
        return f"{place}/".startswith(f"{pattern}/")
    pattern_names = names_in(pattern)
    leading_names = names_in(place)[: len(pattern_names)]
    steps = zip_longest(leading_names, pattern_names)
    return all(pattern_name in ("*", name) for name, pattern_name in steps)


def mark_assumed(
    plan: Plan, section: PlanSection, form: PageForm, grids: Sequence[ShownGrid] = ()
) -> bool:
    """Mark each form field and grid cell on a page that holds an assumed (unconfirmed) value.

    Return whether anything was marked. Values that have been edited but not yet saved are not.
    """
    subject = form.subject(plan)
    assumptions = _with_current_reasons(plan, places_on_page(plan, section, subject))
    if not assumptions:
        return False
    _mark_fields(form, subject, assumptions)
    if form.matrix:
        _mark_matrix(form.matrix, assumptions)
        return any(cell.assumed for _, cells in form.matrix for cell in cells)

    grid_cells = []
    for grid in grids:
        for common_form in grid.page.common.forms():
            _mark_common(common_form, grid.spec, assumptions)
        for line in grid.rows:
            if line.row.original is not None:
                _mark_cells(grid, line, assumptions)
                grid_cells += line.cells
    has_marked_cell = any(cell.assumed for cell in grid_cells)
    return has_marked_cell or any(part_form.assumed for part_form in form.forms())


def _with_current_reasons(plan: Plan, assumptions: AssumptionsByPath) -> AssumptionsByPath:
    """Update the stored reasons. Many paths share an assumption, so each is updated only once."""
    by_field = {assumption.field: assumption for assumption in assumptions.values()}
    for field, assumption in by_field.items():
        by_field[field] = replace(assumption, reason=current_reason(plan, assumption))
    return {place: by_field[assumption.field] for place, assumption in assumptions.items()}


def _mark_fields(form: PageForm, subject: str, assumptions: AssumptionsByPath) -> None:
    for block in form.blocks:
        part_path = subject or path(*map(str, block.spec.place))
        _mark_form(block.form, part_path, assumptions)
        for rows in block.rows:
            for row in rows:
                if row.form.original is not None:
                    row_path = path(rows.spec.name, member_name(row.form.original))
                    _mark_form(row.form, f"{part_path}/{row_path}", assumptions)


def _mark_form(form: PartForm, part_path: str, assumptions: AssumptionsByPath) -> None:
    for key, leaf in form.leaves.items():
        place = "/".join(filter(None, (part_path, *leaf.path)))
        assumption = assumptions.get(place)
        if assumption is None or _is_edited(form, key):
            continue
        _mark_field(form, key, assumption)


def _note(assumption: Assumption) -> str:
    return f"Assumed: {assumption.reason}" if assumption.reason else "Assumed"


def _mark_field(form: PartForm, key: str, assumption: Assumption) -> None:
    """Show a field in gray italics, with the reason as its tooltip and accessible description."""
    field, note = form[key], _note(assumption)
    field.help_text = format_html(
        '{} <span class="visually-hidden">{}</span>', field.help_text, note
    )
    field.field.widget.attrs["title"] = note
    form.assumed.add(key)


def _mark_common(form: PartForm, spec: ListSpec, assumptions: AssumptionsByPath) -> None:
    """Mark each field of the form above a grid if its value is assumed in any row."""
    for key, leaf in form.leaves.items():
        if _is_edited(form, key):
            continue
        pattern = f"{spec.pattern}/{path(*leaf.path)}"
        for place, assumption in assumptions.items():
            if _lies_below(place, pattern):
                _mark_field(form, key, assumption)
                break


def _mark_cells(grid: ShownGrid, line: ShownRow, assumptions: AssumptionsByPath) -> None:
    spec, row = grid.spec, line.row
    part_path = spec.subject(row.saved_owner, row.saved_name)
    for column, cell in zip(grid.columns, line.cells, strict=True):
        if cell.kind != "fixed":
            cell.assumed = _note_for_cell(row, column, part_path, assumptions)


def _note_for_cell(
    row: GridRow, column: Column, row_path: str, assumptions: AssumptionsByPath
) -> str:
    """Return the "Assumed" note for a grid cell, or "" if it is not assumed or has been edited."""
    item_paths = [row_path]
    if column.child_list:
        members = getattr(row.original, column.child_list)
        item_paths = [
            f"{row_path}/{path(column.child_list, member_name(member))}" for member in members
        ]
    form = row.form_for(column)
    field_path = path(*form.leaves[column.field_key].path)
    for item_path in item_paths:
        assumption = assumptions.get(f"{item_path}/{field_path}")
        if assumption is not None and not _is_edited(form, column.field_key):
            return _note(assumption)
    return ""


def _mark_matrix(matrix: NetworkMatrix, assumptions: AssumptionsByPath) -> None:
    for _, cells in matrix:
        for cell in cells:
            if cell.original is None:
                continue
            if cell.via == cell.original.via and f"{cell.subject}/via" in assumptions:
                cell.assumed.add("via")
            saved_address = cell.original.address or ""
            if cell.address == saved_address and f"{cell.subject}/address" in assumptions:
                cell.assumed.add("address")


def _is_edited(form: PartForm, key: str) -> bool:
    return form.is_bound and key in form.changed_data
