"""Suggests free IP addresses for a page's empty address fields, and fills them in on request."""

from collections.abc import Mapping

from planner.analysis.network_layout.proposed_addresses import (
    free_address_by_part,
    proposed_addresses,
)
from planner.core.formatting import join_names, pluralize
from planner.core.plan import Plan
from planner.core.positions import Place, replace_at
from planner.web.grid.blocks import BoundBlock
from planner.web.grid.fill_actions import FillAction
from planner.web.grid.lists import INTERFACES
from planner.web.grid.network_matrix import NetworkMatrix
from planner.web.grid.page_form import PageForm
from planner.web.grid.shown_grid import ShownGrid

FILL = "addresses"  # name of the submit button
FIELDS = frozenset({"address", "management_address"})
SHOWN = 4  # maximum number of addresses listed in the message


def show_free_addresses(form: PageForm, shown: ShownGrid | None) -> int:
    """Show a free IP address as the placeholder of each empty address field on the page.

    ``shown`` is the page's grid, if it has one. Return how many addresses can be filled in,
    including rows on other pages of the list.
    """
    if not _has_addresses(form, shown):
        return 0
    addresses = free_address_by_part(form.plan)
    if isinstance(form.table, NetworkMatrix):
        _show_in_matrix(form.table, addresses)
    elif shown is not None:
        _show_in_grid(shown, addresses)
    for each in (each for block in form.blocks for each in block.forms()):
        for key in FIELDS & each.fields.keys():
            if id(each.original) in addresses:
                each.fields[key].widget.attrs["placeholder"] = addresses[id(each.original)]
    return len(_suggest_page_addresses(form, form.plan))


def _show_in_matrix(matrix: NetworkMatrix, addresses: Mapping[int, str]) -> None:
    for _, cells in matrix:
        for cell in cells:
            cell.free_address = addresses.get(id(cell.was), "")


def _show_in_grid(shown: ShownGrid, addresses: Mapping[int, str]) -> None:
    for line in shown.rows:
        for column, cell in zip(shown.columns, line.cells, strict=True):
            if column.key in FIELDS:
                cell.hint = addresses.get(id(line.row.original), cell.hint)


def fill_empty_addresses(form: PageForm) -> FillAction:
    """Return an action that fills the page's empty address fields with free IP addresses.

    The addresses are chosen after the posted values have been applied to the plan.
    """

    def act(plan: Plan) -> Plan:
        found = _suggest_page_addresses(form, plan)
        for place, address in found.items():
            plan = replace_at(plan, place, address)
        names = join_names(found.values(), SHOWN)
        count = pluralize(len(found), "address", "addresses")
        action.message = (
            f"Assigned {count}: {names}."
            if found
            else "There are no empty address fields on this page."
        )
        return plan

    action = FillAction(act)
    return action


def _has_addresses(form: PageForm, shown: ShownGrid | None) -> bool:
    """Return whether the page's forms or its grid (``shown``) have an IP address field.

    Pages without such a field skip the search for free addresses, which would slow them down.
    """
    if isinstance(form.table, NetworkMatrix):
        return True
    columns = {column.key for column in shown.columns} if shown else set()
    forms = (each for block in form.blocks for each in block.forms())
    return not FIELDS.isdisjoint(columns) or any(FIELDS & each.fields.keys() for each in forms)


def _suggest_page_addresses(form: PageForm, plan: Plan) -> dict[Place, str]:
    """Return the suggested IP addresses for the page's fields and for every row of its list."""
    table = INTERFACES if isinstance(form.table, NetworkMatrix) else form.table and form.table.spec
    return {
        place: address
        for place, address in proposed_addresses(plan).items()
        if (table and _list_path(place) == table.list_path)
        or any(_is_in_block(block, place) for block in form.blocks)
    }


def _list_path(place: Place) -> str:
    """Return the path of the list that a field belongs to, in ``ListSpec.list_path`` format."""
    return "/".join(step for step in place[:-1] if isinstance(step, str))


def _is_in_block(block: BoundBlock, place: Place) -> bool:
    own = block.spec.place
    lists = {rows.spec.name for rows in block.rows}
    return place[: len(own)] == own and place[len(own)] in {*block.form.fields, *lists}
