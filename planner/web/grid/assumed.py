"""Mark assumed values on a plan's edit pages.

An assumed value is one that was filled in for the user, for example by the wizard, and is not
yet confirmed.
"""

from collections.abc import Mapping, Sequence
from dataclasses import replace
from itertools import zip_longest

from django.utils.html import format_html

from planner.core.assumptions import assumed_places
from planner.core.paths import path
from planner.core.plan import Plan
from planner.core.structure import member_name
from planner.designer.current_reasons import current_reason
from planner.schema import Assumption
from planner.web.findings.fix_links import section_of
from planner.web.forms.part_form import PartForm
from planner.web.grid.grid import GridRow
from planner.web.grid.list_spec import Column, ListSpec
from planner.web.grid.network_matrix import NetworkMatrix
from planner.web.grid.page_form import PageForm
from planner.web.grid.sections import PlanSection
from planner.web.grid.shown_grid import ShownGrid, ShownRow

Places = Mapping[str, Assumption]


def places_on_page(plan: Plan, section: PlanSection, subject: str) -> dict[str, Assumption]:
    """Return a section's assumed (unconfirmed) values as a dict of plan path to ``Assumption``.

    If the path ``subject`` is not empty, only values at or under it are included.
    """
    if not plan.assumed:
        return {}
    kinds = {
        assumption.field
        for assumption in plan.assumed
        if section_of(assumption.field, None) is section
    }
    return {
        place: assumption
        for place, assumption in assumed_places(plan).items()
        if assumption.field in kinds and _lies_below(place, subject)
    }


def _lies_below(place: str, pattern: str) -> bool:
    """Return whether ``place`` is at or under the path ``pattern``, where ``*`` is any name."""
    if "*" not in pattern:
        return not pattern or f"{place}/".startswith(f"{pattern}/")
    pairs = list(zip_longest(place.split("/"), pattern.split("/")))
    return all(pattern_name in (None, "*", name) for name, pattern_name in pairs)


def mark_assumed(
    plan: Plan, section: PlanSection, form: PageForm, grids: Sequence[ShownGrid] = ()
) -> bool:
    """Mark each form field and grid cell on a page that holds an assumed (unconfirmed) value.

    Return whether anything was marked. Values that have been edited but not yet saved are not.
    """
    subject = form.subject(plan)
    places = places_on_page(plan, section, subject)
    if not places:
        return False
    stored = {assumption.field: assumption for assumption in places.values()}
    current = {
        key: replace(assumption, reason=current_reason(plan, assumption))
        for key, assumption in stored.items()
    }
    places = {place: current[assumption.field] for place, assumption in places.items()}
    _mark_fields(form, subject, places)
    if form.matrix:
        _mark_matrix(form.matrix, places)
        return any(cell.assumed for _, cells in form.matrix for cell in cells)
    for grid in grids:
        for common in grid.page.common.forms():
            _mark_common(common, grid.spec, places)
        for line in grid.rows:
            if line.row.original is not None:
                _mark_cells(grid, line, places)
    in_cells = any(cell.assumed for grid in grids for line in grid.rows for cell in line.cells)
    return in_cells or any(part_form.assumed for part_form in form.forms())


def _mark_fields(form: PageForm, subject: str, places: Places) -> None:
    for block in form.blocks:
        part_path = subject or path(*map(str, block.spec.place))
        _mark_form(block.form, part_path, places)
        for rows in block.rows:
            for row in rows:
                if row.form.original is not None:
                    row_path = path(rows.spec.name, member_name(row.form.original))
                    _mark_form(row.form, f"{part_path}/{row_path}", places)


def _mark_form(form: PartForm, part_path: str, places: Places) -> None:
    for key, leaf in form.leaves.items():
        place = "/".join(filter(None, (part_path, *leaf.path)))
        assumption = places.get(place)
        if assumption is None or _is_edited(form, key):
            continue
        _mark_field(form, key, assumption)


def _note(assumption: Assumption) -> str:
    return f"Assumed: {assumption.reason}" if assumption.reason else "Assumed"


def _mark_field(form: PartForm, key: str, assumption: Assumption) -> None:
    """Give a field a dashed border, and the reason as its tooltip and accessible description."""
    field, note = form[key], _note(assumption)
    field.help_text = format_html(
        '{} <span class="visually-hidden">{}</span>', field.help_text, note
    )
    field.field.widget.attrs["title"] = note
    form.assumed.add(key)


def _mark_common(form: PartForm, spec: ListSpec, places: Places) -> None:
    """Mark assumed values in the form above a grid, which edits all rows at once.

    A field is marked if its value is assumed (not yet confirmed) in any row. ``places`` maps the
    paths of assumed values to their assumptions.
    """
    for key, leaf in form.leaves.items():
        pattern = "/".join((spec.pattern, *leaf.path))
        assumption = next(
            (assumption for place, assumption in places.items() if _lies_below(place, pattern)),
            None,
        )
        if assumption is not None and not _is_edited(form, key):
            _mark_field(form, key, assumption)


def _mark_cells(grid: ShownGrid, line: ShownRow, places: Places) -> None:
    spec, row = grid.spec, line.row
    part_path = spec.subject(row.of, row.was)
    for column, cell in zip(grid.columns, line.cells, strict=True):
        if cell.kind != "fixed":
            cell.assumed = _note_for_cell(row, column, part_path, places)


def _note_for_cell(row: GridRow, column: Column, part_path: str, places: Places) -> str:
    """Return the "Assumed" note for a grid cell.

    ``part_path`` is the path of the row's item, and ``places`` maps the paths of assumed values to
    their assumptions. Return "" if the cell's value is not assumed or has been edited.
    """
    name, dot, key = column.key.partition(".")
    form, key = (row.children[name], key) if dot else (row.form, column.key)
    starts = [part_path]
    if dot:
        members = getattr(row.original, name)
        starts = [f"{part_path}/{path(name, member_name(member))}" for member in members]
    field_path = "/".join(form.leaves[key].path)
    for item_path in starts:
        assumption = places.get(f"{item_path}/{field_path}")
        if assumption is not None and not _is_edited(form, key):
            return _note(assumption)
    return ""


def _mark_matrix(matrix: NetworkMatrix, places: Places) -> None:
    for _, cells in matrix:
        for cell in cells:
            if cell.was is None:
                continue
            part_path = cell.subject
            edited = {
                "via": cell.via != cell.was.via,
                "address": cell.address != (cell.was.address or ""),
            }
            cell.assumed = {
                key for key in edited if f"{part_path}/{key}" in places and not edited[key]
            }


def _is_edited(form: PartForm, key: str) -> bool:
    return form.is_bound and key in form.changed_data
