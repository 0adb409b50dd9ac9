"""Suggests free IP addresses for a page's empty address fields, and fills them in on request."""

from collections.abc import Mapping, Sequence

from planner.analysis.network_layout.proposed_addresses import proposed_addresses
from planner.core.formatting import join_names, pluralize
from planner.core.paths import Position, part_at, replace_at
from planner.core.plan import Plan
from planner.web.grid.blocks import BoundBlock
from planner.web.grid.fill_actions import FillAction
from planner.web.grid.lists import INTERFACES
from planner.web.grid.network_matrix import NetworkMatrix
from planner.web.grid.page_form import PageForm
from planner.web.grid.shown_grid import ShownGrid

FILL = "addresses"  # name of the submit button
FIELDS = frozenset({"address", "management_address"})
SHOWN = 4  # maximum number of addresses listed in the message


def show_free_addresses(form: PageForm, grids: Sequence[ShownGrid], others: Sequence[Plan]) -> int:
    """Show a free IP address as the placeholder of each empty address field on the page.

    ``grids`` are the page's grids, and ``others`` the project's other clusters. Return how many
    addresses can be filled in, including rows on other pages of the list.
    """
    if not _has_addresses(form, grids):
        return 0
    free_addresses = proposed_addresses(form.plan, others)
    addresses = {id(part_at(form.plan, place[:-1])): text for place, text in free_addresses.items()}
    if form.matrix:
        _show_in_matrix(form.matrix, addresses)
    for grid in grids:
        _show_in_grid(grid, addresses)
    for part_form in (part_form for block in form.blocks for part_form in block.forms()):
        for key in FIELDS & part_form.fields.keys():
            if id(part_form.original) in addresses:
                part_form.fields[key].widget.attrs["placeholder"] = addresses[
                    id(part_form.original)
                ]
    return len(_suggest_page_addresses(form, free_addresses))


def _show_in_matrix(matrix: NetworkMatrix, addresses: Mapping[int, str]) -> None:
    for _, cells in matrix:
        for cell in cells:
            cell.free_address = addresses.get(id(cell.was), "")


def _show_in_grid(grid: ShownGrid, addresses: Mapping[int, str]) -> None:
    for line in grid.rows:
        for column, cell in zip(grid.columns, line.cells, strict=True):
            if column.key in FIELDS:
                cell.hint = addresses.get(id(line.row.original), cell.hint)


def fill_empty_addresses(form: PageForm, others: Sequence[Plan]) -> FillAction:
    """Return an action that fills the page's empty address fields with free IP addresses.

    The addresses are chosen after the posted values have been applied to the plan.
    """

    def act(plan: Plan) -> Plan:
        addresses = _suggest_page_addresses(form, proposed_addresses(plan, others))
        for place, address in addresses.items():
            plan = replace_at(plan, place, address)
        names = join_names(addresses.values(), SHOWN)
        count = pluralize(len(addresses), "address", "addresses")
        action.message = (
            f"Assigned {count}: {names}."
            if addresses
            else "There are no empty address fields on this page."
        )
        return plan

    action = FillAction(act)
    return action


def _has_addresses(form: PageForm, grids: Sequence[ShownGrid]) -> bool:
    """Return whether the page's forms or its grids (``grids``) have an IP address field.

    Pages without such a field skip the search for free addresses, which would slow them down.
    """
    if form.matrix:
        return True
    columns = {column.key for grid in grids for column in grid.columns}
    forms = (part_form for block in form.blocks for part_form in block.forms())
    return not FIELDS.isdisjoint(columns) or any(
        FIELDS & part_form.fields.keys() for part_form in forms
    )


def _suggest_page_addresses(
    form: PageForm, free_addresses: Mapping[Position, str]
) -> dict[Position, str]:
    """Return the suggested IP addresses for the page's fields and for all rows of its lists."""
    specs = [INTERFACES] if form.matrix else [grid.spec for grid in form.grids]
    return {
        place: address
        for place, address in free_addresses.items()
        if any(_list_path(place) == spec.list_path and place[-1] in spec.keys for spec in specs)
        or any(_is_in_block(block, place) for block in form.blocks)
    }


def _list_path(place: Position) -> str:
    """Return the path of the list that a field belongs to, in ``ListSpec.list_path`` format."""
    return "/".join(step for step in place[:-1] if isinstance(step, str))


def _is_in_block(block: BoundBlock, place: Position) -> bool:
    block_position = block.spec.place
    lists = {rows.spec.name for rows in block.rows}
    return place[: len(block_position)] == block_position and place[len(block_position)] in {
        *block.form.fields,
        *lists,
    }
