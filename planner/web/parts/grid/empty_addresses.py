"""Suggests free IP addresses for a page's empty address fields, and fills them in on request."""

from collections.abc import Mapping, Sequence

from planner.engine.analysis.network_layout.proposed_addresses import proposed_addresses
from planner.engine.core.paths import Position, part_at, path, replace_at
from planner.engine.core.plan import Plan
from planner.engine.core.text.formatting import join_names, pluralize
from planner.web.parts.grid.blocks import BoundBlock
from planner.web.parts.grid.list_spec import ListSpec
from planner.web.parts.grid.lists import INTERFACES
from planner.web.parts.grid.network_matrix import NetworkMatrix
from planner.web.parts.grid.page_form import ExtraAction, PageForm
from planner.web.parts.grid.shown_grid import ShownGrid

FILL = "addresses"  # name of the submit button
FIELDS = frozenset({"address", "management_address"})
MAX_LISTED = 4  # maximum number of addresses listed in the message


def show_free_addresses(form: PageForm, grids: Sequence[ShownGrid], others: Sequence[Plan]) -> int:
    """Show a free IP address as the placeholder of each empty address field on the page.

    ``grids`` are the page's grids, and ``others`` the project's other clusters. Return how many
    addresses can be filled in, including rows on other pages of the list.
    """
    if not _has_addresses(form, grids):
        return 0
    free_addresses = proposed_addresses(form.plan, others)
    # Forms know the object that they edit but not its position, so look it up by identity.
    addresses = {id(part_at(form.plan, place[:-1])): text for place, text in free_addresses.items()}
    if form.matrix:
        _show_in_matrix(form.matrix, addresses)
    for grid in grids:
        _show_in_grid(grid, addresses)
    for part_form in form.block_forms():
        if address := addresses.get(id(part_form.original)):
            for key in FIELDS & part_form.fields.keys():
                part_form.fields[key].widget.attrs["placeholder"] = address
    return len(_suggest_page_addresses(form, free_addresses))


def _show_in_matrix(matrix: NetworkMatrix, addresses: Mapping[int, str]) -> None:
    for _, cells in matrix:
        for cell in cells:
            cell.free_address = addresses.get(id(cell.original), "")


def _show_in_grid(grid: ShownGrid, addresses: Mapping[int, str]) -> None:
    for line in grid.rows:
        for column, cell in zip(grid.columns, line.cells, strict=True):
            if column.key in FIELDS:
                cell.hint = addresses.get(id(line.row.original), cell.hint)


def fill_empty_addresses(form: PageForm, others: Sequence[Plan]) -> ExtraAction:
    """Return an action that fills the page's empty address fields with free IP addresses.

    The addresses are chosen after the posted values have been applied to the plan.
    """

    def fill(plan: Plan) -> tuple[Plan, str]:
        addresses = _suggest_page_addresses(form, proposed_addresses(plan, others))
        if not addresses:
            return plan, "There are no empty address fields on this page."
        for position, address in addresses.items():
            plan = replace_at(plan, position, address)
        count = pluralize(len(addresses), "address", "addresses")
        return plan, f"Assigned {count}: {join_names(addresses.values(), MAX_LISTED)}."

    return fill


def _has_addresses(form: PageForm, grids: Sequence[ShownGrid]) -> bool:
    """Return whether the page's forms or grids have an IP address field.

    Pages without such a field skip the search for free addresses, which would slow them down.
    """
    if form.matrix:
        return True
    keys = {column.key for grid in grids for column in grid.columns}
    for part_form in form.block_forms():
        keys.update(part_form.fields)
    return bool(keys & FIELDS)


def _suggest_page_addresses(
    form: PageForm, free_addresses: Mapping[Position, str]
) -> dict[Position, str]:
    """Return the suggested IP addresses for the page's fields and for all rows of its lists."""
    return {place: address for place, address in free_addresses.items() if _is_on_page(form, place)}


def _is_on_page(form: PageForm, place: Position) -> bool:
    specs = [INTERFACES] if form.matrix else [grid.spec for grid in form.grids]
    if any(_is_in_grid(spec, place) for spec in specs):
        return True
    return any(_is_in_block(block, place) for block in form.blocks)


def _is_in_grid(spec: ListSpec, place: Position) -> bool:
    # ("nodes", 0, "hbas", 1, "address") is in the "address" column of the list "nodes/hbas".
    *list_steps, key = (step for step in place if isinstance(step, str))
    return path(*list_steps) == spec.list_path and key in spec.keys


def _is_in_block(block: BoundBlock, place: Position) -> bool:
    depth = len(block.spec.place)
    if place[:depth] != block.spec.place:
        return False
    nested_lists = {grid.spec.name for grid in block.rows}
    return place[depth] in block.form.fields or place[depth] in nested_lists
