"""Prepares a plan list for display as an editable grid or a read-only table."""

from collections.abc import Sequence
from dataclasses import dataclass
from typing import Any
from uuid import UUID

from django.core.paginator import Page, Paginator
from django.http import QueryDict
from django.urls import reverse

from planner.core.formatting import LabelledValue
from planner.core.plan import Plan
from planner.web.forms.field_factory import get_referable_names
from planner.web.grid.common_values import common_columns
from planner.web.grid.grid import GridRow
from planner.web.grid.grid_cells import GridCell, UsualValues, row_cells
from planner.web.grid.list_pages import Pager
from planner.web.grid.list_spec import Column, ListSpec
from planner.web.grid.page_grid import PageGrid
from planner.web.grid.sections import PlanSection

ITEMS_PER_PAGE = 50
MAX_COLUMNS = 9  # fits a laptop without scrolling; includes the owner column
MAX_NAMES = 400  # maximum number of suggestions in a cell


@dataclass(slots=True)
class ShownRow:
    """A grid row ready for rendering, with its cells and the URL of its item's page.

    ``url`` is "" for a new row. ``index`` numbers the row's inputs, and is ``__n__`` in the
    template row that the browser copies.
    """

    spec: ListSpec
    row: GridRow
    cells: list[GridCell]
    url: str
    index: int | str


@dataclass(slots=True)
class ShownGrid:
    page: PageGrid
    columns: list[Column]
    rows: list[ShownRow]
    model: ShownRow
    pager: Pager
    has_more: bool  # some columns are hidden
    all_columns: bool
    names: list[tuple[str, list[str]]]

    @property
    def spec(self) -> ListSpec:
        return self.page.spec

    @property
    def headers(self) -> list[tuple[str, str]]:
        return [(cell.header, cell.header_class) for cell in self.model.cells]

    @property
    def is_unused(self) -> bool:
        """Return whether the list is one that few plans need, and nothing is entered in it."""
        return self.spec.rare and not (self.rows or self.page.grid.total or self.page.is_change)

    @property
    def differs(self) -> bool:
        """Return whether any cell differs from the most common value in its column."""
        return any(cell.differs for row in self.rows for cell in row.cells)

    @property
    def after(self) -> int:
        """Return how many list items come after the last row of the current page."""
        return self.pager.total - self.pager.last

    @property
    def patterns(self) -> list[str]:
        """Return the names of the saved items on this page, which the user can add copies of."""
        return [line.row.was for line in self.rows if line.row.was]


def item_url(code: UUID, section: PlanSection, spec: ListSpec, index: int, card: int) -> str:
    """Return the URL of the page for the list item at ``index``.

    For a nested list, ``index`` selects the owner, and the URL opens that ``card`` on its page.
    """
    url = reverse("plan-item", args=[code, section.page, spec.slug, index + 1])
    return f"{url}#row-{spec.inner}-{card}" if spec.inner else url


def _card(spec: ListSpec, plan: Plan, owner: int | None, item: Any) -> int:
    """Return the position of a nested ``item`` in the list of the node or array at ``owner``."""
    if not spec.inner or owner is None:
        return 0
    members: tuple[Any, ...] = getattr(spec.items(plan)[owner], spec.inner)
    return members.index(item)


def show_grid(
    code: UUID,
    section: PlanSection,
    page: PageGrid,
    pager: Pager,
    *,
    all_columns: bool,
) -> ShownGrid:
    spec, grid, plan = page.spec, page.grid, page.plan
    position_by_name = {item.name: position for position, item in enumerate(spec.items(plan))}
    usual = UsualValues(spec, [item for _, item in spec.entries(plan)])
    rows = []
    for row in grid.rows:
        position = position_by_name.get(row.of if spec.inner else row.was)
        card = _card(spec, plan, position, row.original)
        url = "" if position is None else item_url(code, section, spec, position, card)
        rows.append(ShownRow(spec, row, row_cells(spec, row, usual), url, row.index))
    model = ShownRow(spec, grid.model, row_cells(spec, grid.model, usual), "", "__n__")
    columns = _columns(spec, page.common.columns, rows, model, all_columns=all_columns)
    page.hidden = {
        column.key for position, column in enumerate(spec.columns) if position not in columns
    }
    for line in (*rows, model):
        line.cells = [line.cells[position] for position in columns]
    referenced_kinds = {cell.names for line in (*rows, model) for cell in line.cells if cell.names}
    if spec.inner:
        referenced_kinds.add(spec.place[-1:])  # the owners of the rows
    return ShownGrid(
        page,
        [spec.columns[position] for position in columns],
        rows,
        model,
        pager,
        bool(page.hidden - {column.key for column in page.common.columns}),
        all_columns,
        [("-".join(kinds), _names(plan, kinds)) for kinds in sorted(referenced_kinds)],
    )


def _columns(
    spec: ListSpec,
    common: Sequence[Column],
    rows: Sequence[ShownRow],
    model: ShownRow,
    *,
    all_columns: bool,
) -> list[int]:
    """Return the indexes of the grid columns to show.

    Columns in ``common`` are edited once above the grid, and omitted unless they are pinned. Any
    other column is always shown if one of its cells has an error, was changed or differs from the
    other rows. Up to the column limit, the standard columns are added next, and then the optional
    ones. ``model`` is the blank template row, and ``all_columns`` lifts the limit.
    """
    candidates = [
        index for index, column in enumerate(spec.columns) if column.pinned or column not in common
    ]
    if all_columns:
        return candidates
    cells = {index: [row.cells[index] for row in rows] for index in candidates}
    # Browsers do not post unchecked boxes, so checkbox columns must always be on the page.
    urgent = {
        index for index in candidates if index == 0 or model.cells[index].kind in ("check", "picks")
    }
    urgent |= {
        index
        for index in candidates
        if any(
            grid_cell.errors or grid_cell.differs or grid_cell.changed for grid_cell in cells[index]
        )
    }
    max_columns = max(MAX_COLUMNS - bool(spec.inner), len(urgent))
    usual = [
        index
        for index in candidates
        if index in urgent or _deserves_room(spec.columns[index], cells[index])
    ]
    return sorted(
        sorted(usual, key=lambda index: (index not in urgent, spec.columns[index].more))[
            :max_columns
        ]
    )


def _deserves_room(column: Column, cells: Sequence[GridCell]) -> bool:
    return not column.rare and (not column.on_site or any(cell.value for cell in cells))


def _names(plan: Plan, kinds: tuple[str, ...]) -> list[str]:
    names = [name for kind in kinds for name in get_referable_names(plan, kind, ())]
    return list(dict.fromkeys(names))[:MAX_NAMES]


@dataclass(frozen=True, slots=True)
class ShownTable:
    """One page of a plan list as a read-only table, with display values and a link per item."""

    spec: ListSpec
    page: Page[tuple[str, Any]]
    headers: list[str]
    rows: list[tuple[str, str, list[LabelledValue]]]
    common: list[LabelledValue]


def show_table(
    code: UUID, section: PlanSection, spec: ListSpec, plan: Plan, query: QueryDict
) -> ShownTable:
    """Build the read-only table for one page of a list, leaving out the optional columns."""
    spec = spec.fit_to_plan(plan) or spec
    shared = [column for column in common_columns(spec, plan) if not column.pinned]
    columns = [column for column in spec.columns if not column.more and column not in shared]
    columns = columns if spec.inner else columns[1:]  # the link shows the name
    position_by_name = {item.name: position for position, item in enumerate(spec.items(plan))}
    page = Paginator(spec.entries(plan), ITEMS_PER_PAGE).get_page(query.get(f"page-{spec.name}"))
    rows = []
    for owner, item in page:
        name = owner or item.name
        url = item_url(
            code,
            section,
            spec,
            position_by_name[name],
            _card(spec, plan, position_by_name[name], item),
        )
        rows.append((name, url, [spec.value(column, item) for column in columns]))
    headers = [spec.owner if spec.inner else "Name", *map(spec.label, columns)]
    common = [spec.value(column, page[0][1]) for column in shared if not column.more]
    return ShownTable(
        spec,
        page,
        headers,
        rows,
        [labelled_value for labelled_value in common if labelled_value.decided],
    )
