"""Grid buttons that save the page and also apply a bulk change.

They add copies of an item, fill a value down a column, or copy a node's network layout.
"""

import re
from collections.abc import Sequence
from functools import partial

from django.http import QueryDict

from planner.engine.core.plan import Plan
from planner.engine.core.text.name_ranges import abbreviate_names
from planner.web.http.requests import read_integer
from planner.web.parts.forms.part_form import posted_name
from planner.web.parts.grid.list_actions import copy_network_layout, fill_down, with_copies
from planner.web.parts.grid.list_spec import ListSpec
from planner.web.parts.grid.page_form import ExtraAction, ExtraActionError

# The ``name`` attributes of the buttons.
ADD_COPIES = "like"
FILL_DOWN = "fill"
COPY_LAYOUT = "alike"
BUTTONS = frozenset({ADD_COPIES, FILL_DOWN, COPY_LAYOUT})
MAX_AT_ONCE = 63
# The name of a cell's input, such as ``nodes-2-memory_gib``.
CELL_NAME = re.compile(r"(?P<row>(?P<list>[a-z_]+)-[0-9]+)-(?P<column>.+)")


def find_fill_action(data: QueryDict, spec: ListSpec, others: Sequence[Plan]) -> ExtraAction | None:
    """Return the action of the clicked button, or None if it has none for this list.

    ``others`` are the plans of the project's other clusters.
    """
    if data.get(ADD_COPIES) == spec.name and spec.can_add_copies:
        source_name = posted_name(data, f"{ADD_COPIES}-{spec.name}-of")
        count = read_integer(data.get(f"{ADD_COPIES}-{spec.name}-count", "").strip())
        return partial(_add_copies, spec=spec, source_name=source_name, count=count, others=others)

    cell = CELL_NAME.fullmatch(data.get(FILL_DOWN, ""))
    if cell is not None and cell["list"] == spec.name:
        owner, name = _posted_owner_and_name(data, cell["row"])
        key = cell["column"].replace("-", ".")
        return partial(_fill_down, spec=spec, owner=owner, name=name, key=key)

    if COPY_LAYOUT in data and spec.matrix:
        return partial(_copy_layout, source_name=posted_name(data, f"{COPY_LAYOUT}-of"))
    return None


def _posted_owner_and_name(data: QueryDict, row_prefix: str) -> tuple[str, str]:
    """Return a row's node or array, if any, and the name that the row is being saved under."""
    saved_owner = data.get(f"{row_prefix}-of", "")
    entered_owner = data.get(f"{row_prefix}-owner", "")  # only a new row has this input
    saved_name = data.get(f"{row_prefix}-was", "")
    entered_name = data.get(f"{row_prefix}-name", "")
    return saved_owner or entered_owner, (entered_name or saved_name).strip()


def _add_copies(
    plan: Plan, *, spec: ListSpec, source_name: str, count: int, others: Sequence[Plan]
) -> tuple[Plan, str]:
    if not 1 <= count <= MAX_AT_ONCE:
        raise ExtraActionError(f"Enter the number of copies to add, from 1 to {MAX_AT_ONCE}.")
    names = [item.name for item in spec.items(plan)]
    if source_name not in names:
        raise ExtraActionError(
            f"The {spec.item_noun} “{source_name}” cannot be copied because it no longer exists."
        )
    new_plan = with_copies(plan, spec, names.index(source_name), count, others)
    copies = spec.items(new_plan)[len(names) :]
    copy_names = abbreviate_names([copy.name for copy in copies], MAX_AT_ONCE)
    outcome = "was added as a copy" if count == 1 else "were added as copies"
    return new_plan, f"{copy_names} {outcome} of {source_name}."


def _fill_down(plan: Plan, *, spec: ListSpec, owner: str, name: str, key: str) -> tuple[Plan, str]:
    column = next((column for column in spec.columns if column.key == key), None)
    rows = [(row_owner.casefold(), item.name.casefold()) for row_owner, item in spec.entries(plan)]
    source_row = (owner.casefold(), name.casefold())
    if column is None or key == "name" or source_row not in rows:
        raise ExtraActionError(
            f"The value cannot be filled down because the {spec.item_noun} “{name}” no "
            "longer exists."
        )
    header = spec.column_header(column)
    message = f"The “{header}” value for {name} was copied to all rows below it."
    return fill_down(plan, spec, rows.index(source_row), key), message


def _copy_layout(plan: Plan, *, source_name: str) -> tuple[Plan, str]:
    names = [node.name for node in plan.nodes]
    if source_name not in names:
        raise ExtraActionError(
            f"The network layout cannot be copied because the node “{source_name}” no "
            "longer exists."
        )
    message = (
        f"The network layout of {source_name} was copied to all nodes. Any remaining "
        "differences are highlighted."
    )
    return copy_network_layout(plan, names.index(source_name)), message
