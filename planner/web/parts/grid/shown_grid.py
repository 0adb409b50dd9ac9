"""Prepares a plan list for display as an editable grid or a read-only table."""

from collections.abc import Sequence
from dataclasses import dataclass
from typing import Any
from uuid import UUID

from django.core.paginator import Page, Paginator
from django.http import QueryDict
from django.urls import reverse

from planner.engine.core.plan import Plan
from planner.engine.core.text.formatting import LabelledValue
from planner.web.parts.forms.field_factory import get_referable_names
from planner.web.parts.grid.common_values import common_columns
from planner.web.parts.grid.grid import GridRow
from planner.web.parts.grid.grid_cells import GridCell, UsualValues, row_cells
from planner.web.parts.grid.list_pages import Pager
from planner.web.parts.grid.list_spec import Column, ListSpec
from planner.web.parts.grid.page_grid import PageGrid
from planner.web.parts.grid.sections import PlanSection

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
    """A grid ready for rendering, reduced to the columns that fit on the page."""

    page: PageGrid
    columns: list[Column]
    rows: list[ShownRow]
    model: ShownRow  # the blank row that the browser copies
    pager: Pager
    has_more: bool  # some columns are hidden
    all_columns: bool
    names: list[tuple[str, list[str]]]  # the key and the suggested names of each <datalist>

    @property
    def spec(self) -> ListSpec:
        return self.page.spec

    @property
    def headers(self) -> list[tuple[str, str]]:
        return [(cell.header, cell.header_class) for cell in self.model.cells]

    @property
    def is_unused(self) -> bool:
        """Return whether the list is one that few plans need, and nothing is entered in it."""
        is_in_use = self.rows or self.page.grid.total or self.page.only_redisplays
        return self.spec.rare and not is_in_use

    @property
    def differs(self) -> bool:
        """Return whether any cell differs from the most common value in its column."""
        return any(cell.differs for row in self.rows for cell in row.cells)

    @property
    def after(self) -> int:
        """Return how many list items come after the last row of the current page."""
        return self.pager.total - self.pager.last

    @property
    def copyable_names(self) -> list[str]:
        """Return the names of the saved items on this page, which the user can add copies of."""
        return [line.row.saved_name for line in self.rows if line.row.saved_name]


def item_url(code: UUID, section: PlanSection, spec: ListSpec, index: int, card: int) -> str:
    """Return the URL of the page for the list item at ``index``.

    For a nested list, ``index`` selects the owner, and the URL opens that ``card`` on its page.
    """
    url = reverse("plan-item", args=[code, section.page, spec.slug, index + 1])
    return f"{url}#row-{spec.nested_list}-{card}" if spec.nested_list else url


def _card_index(spec: ListSpec, plan: Plan, owner: int | None, item: Any) -> int:
    """Return the position of a nested ``item`` in the list of the node or array at ``owner``."""
    if not spec.nested_list or owner is None:
        return 0
    members: tuple[Any, ...] = getattr(spec.items(plan)[owner], spec.nested_list)
    return members.index(item)


def show_grid(
    code: UUID, section: PlanSection, page: PageGrid, pager: Pager, *, all_columns: bool
) -> ShownGrid:
    """Prepare a grid for rendering, and record the columns that it omits in ``page.hidden``."""
    spec = page.spec
    usual = UsualValues(spec, [item for _, item in spec.entries(page.plan)])
    rows = _show_rows(code, section, page, usual)
    model = ShownRow(spec, page.grid.model, row_cells(spec, page.grid.model, usual), "", "__n__")

    # Values that all rows share are edited above the grid, so only pinned ones keep their column.
    indexes = [
        index
        for index, column in enumerate(spec.columns)
        if column.pinned or column not in page.common.columns
    ]
    if not all_columns:
        indexes = _limit_columns(spec, indexes, rows, model)
    page.hidden = {column.key for index, column in enumerate(spec.columns) if index not in indexes}
    for line in (*rows, model):
        line.cells = [line.cells[index] for index in indexes]

    common_keys = {column.key for column in page.common.columns}
    return ShownGrid(
        page=page,
        columns=[spec.columns[index] for index in indexes],
        rows=rows,
        model=model,
        pager=pager,
        has_more=bool(page.hidden - common_keys),
        all_columns=all_columns,
        names=_datalists(page, [*rows, model]),
    )


def _show_rows(
    code: UUID, section: PlanSection, page: PageGrid, usual: UsualValues
) -> list[ShownRow]:
    spec = page.spec
    position_by_name = {item.name: position for position, item in enumerate(spec.items(page.plan))}
    rows = []
    for row in page.grid.rows:
        position = position_by_name.get(row.saved_owner if spec.nested_list else row.saved_name)
        card = _card_index(spec, page.plan, position, row.original)
        url = "" if position is None else item_url(code, section, spec, position, card)
        rows.append(ShownRow(spec, row, row_cells(spec, row, usual), url, row.index))
    return rows


def _datalists(page: PageGrid, rows: Sequence[ShownRow]) -> list[tuple[str, list[str]]]:
    """Return the names to suggest for each combination of plan lists that a cell can refer to."""
    combinations = {cell.names for row in rows for cell in row.cells if cell.names}
    if page.spec.nested_list:
        combinations.add(page.spec.place[-1:])  # the owners of the rows
    return [("-".join(kinds), _referable_names(page.plan, kinds)) for kinds in sorted(combinations)]


def _limit_columns(
    spec: ListSpec, indexes: list[int], rows: Sequence[ShownRow], model: ShownRow
) -> list[int]:
    """Return those of the column ``indexes`` that fit on the page.

    Required columns are always shown. Any room that is left goes to the standard columns first,
    and then to the optional ones.
    """
    required = []
    candidates = []
    for index in indexes:
        cells = [row.cells[index] for row in rows]
        # Browsers do not post unchecked boxes, so checkbox columns must always be on the page.
        has_checkboxes = model.cells[index].kind in ("check", "picks")
        needs_attention = any(cell.errors or cell.differs or cell.changed for cell in cells)
        if index == 0 or has_checkboxes or needs_attention:
            required.append(index)
        elif _deserves_room(spec.columns[index], cells):
            candidates.append(index)
    candidates.sort(key=lambda index: spec.columns[index].optional)
    limit = MAX_COLUMNS - 1 if spec.nested_list else MAX_COLUMNS
    spare_columns = max(0, limit - len(required))
    return sorted(required + candidates[:spare_columns])


def _deserves_room(column: Column, cells: Sequence[GridCell]) -> bool:
    if column.rare:
        return False
    if column.on_site:  # filled in late in a project, such as a serial number
        return any(cell.value for cell in cells)
    return True


def _referable_names(plan: Plan, kinds: tuple[str, ...]) -> list[str]:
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
    columns = [column for column in spec.columns if not column.optional and column not in shared]
    columns = columns if spec.nested_list else columns[1:]  # the link shows the name
    position_by_name = {item.name: position for position, item in enumerate(spec.items(plan))}
    page = Paginator(spec.entries(plan), ITEMS_PER_PAGE).get_page(query.get(f"page-{spec.name}"))
    rows = []
    for owner, item in page:
        name = owner or item.name
        position = position_by_name[name]
        url = item_url(code, section, spec, position, _card_index(spec, plan, position, item))
        rows.append((name, url, [spec.value(column, item) for column in columns]))
    headers = [spec.owner if spec.nested_list else "Name", *map(spec.label, columns)]
    common = []
    if shared:
        _, first_item = page[0]
        common = [spec.value(column, first_item) for column in shared if not column.optional]
    return ShownTable(spec, page, headers, rows, [value for value in common if value.decided])
