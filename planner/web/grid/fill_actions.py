"""Grid buttons that save the page and also apply a bulk change.

They add copies of an item, fill a value down a column, or copy a node's network layout.
"""

import re
from collections.abc import Callable, Sequence
from dataclasses import dataclass

from django.http import QueryDict

from planner.core.name_ranges import abbreviate_names
from planner.core.plan import Plan
from planner.web.forms.part_form import posted_name
from planner.web.grid.list_actions import copy_network_layout, fill_down, with_copies
from planner.web.grid.list_spec import ListSpec
from planner.web.grid.page_form import ExtraActionError
from planner.web.http import read_integer

BUTTONS = frozenset({"like", "fill", "alike"})  # the ``name`` attributes of the buttons
MAX_AT_ONCE = 63
# The name of a cell's input, such as ``nodes-2-memory_gib``.
CELL_NAME = re.compile(r"(?P<row>(?P<list>[a-z_]+)-[0-9]+)-(?P<column>.+)")


@dataclass(slots=True)
class FillAction:
    """A change that a button applies to the posted plan, with the message to show afterward."""

    act: Callable[[Plan], Plan]
    message: str = ""

    def __call__(self, plan: Plan) -> Plan:
        """Return the plan after the action, or raise ``ExtraActionError`` if it cannot run."""
        return self.act(plan)


def find_fill_action(data: QueryDict, spec: ListSpec, others: Sequence[Plan]) -> FillAction | None:
    """Return the action of the clicked button, or None if it has none for this list.

    ``others`` are the plans of the project's other clusters.
    """
    if data.get("like") == spec.name and spec.can_add_copies:
        source_name = posted_name(data, f"like-{spec.name}-of")
        count = data.get(f"like-{spec.name}-count", "").strip()
        return _add_copies_action(spec, source_name, count, others)
    cell = CELL_NAME.fullmatch(data.get("fill", ""))
    if cell is not None and cell["list"] == spec.name:
        row_prefix = cell["row"]
        owner = data.get(f"{row_prefix}-of") or data.get(f"{row_prefix}-owner", "")
        name = data.get(f"{row_prefix}-name") or data.get(f"{row_prefix}-was", "")
        return _fill_down_action(spec, owner, name.strip(), cell["column"].replace("-", "."))
    if "alike" in data and spec.matrix:
        return _copy_layout_action(posted_name(data, "alike-of"))
    return None


def _add_copies_action(
    spec: ListSpec, source_name: str, count_text: str, others: Sequence[Plan]
) -> FillAction:
    def act(plan: Plan) -> Plan:
        number = read_integer(count_text)
        if not 1 <= number <= MAX_AT_ONCE:
            raise ExtraActionError(f"Enter the number of copies to add, from 1 to {MAX_AT_ONCE}.")
        names = [item.name for item in spec.items(plan)]
        if source_name not in names:
            raise ExtraActionError(
                f"The {spec.item_noun} “{source_name}” cannot be copied because it "
                "no longer exists."
            )
        new = with_copies(plan, spec, names.index(source_name), number, others)
        added = [item.name for item in spec.items(new)[len(names) :]]
        span = abbreviate_names(added, MAX_AT_ONCE)
        action.message = (
            f"{span} {'was added as a copy' if number == 1 else 'were added as copies'} of "
            f"{source_name}."
        )
        return new

    action = FillAction(act)
    return action


def _fill_down_action(spec: ListSpec, owner: str, name: str, key: str) -> FillAction:
    def act(plan: Plan) -> Plan:
        column = next((column for column in spec.columns if column.key == key), None)
        names = [
            (owner_name.casefold(), item.name.casefold()) for owner_name, item in spec.entries(plan)
        ]
        source_row = (owner.casefold(), name.casefold())
        if column is None or key == "name" or source_row not in names:
            raise ExtraActionError(
                f"The value cannot be filled down because the {spec.item_noun} “{name}” "
                "no longer exists."
            )
        index = names.index(source_row)
        action.message = (
            f"The “{spec.column_header(column)}” value for {name} was copied to all rows below it."
        )
        return fill_down(plan, spec, index, key)

    action = FillAction(act)
    return action


def _copy_layout_action(source_name: str) -> FillAction:
    def act(plan: Plan) -> Plan:
        names = [node.name for node in plan.nodes]
        if source_name not in names:
            raise ExtraActionError(
                f"The network layout cannot be copied because the node “{source_name}” no "
                "longer exists."
            )
        action.message = (
            f"The network layout of {source_name} was copied to all nodes. Any remaining "
            "differences are highlighted."
        )
        return copy_network_layout(plan, names.index(source_name))

    action = FillAction(act)
    return action
