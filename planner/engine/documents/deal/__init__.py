"""The one list of what a job needs and sells, which every page and document reads.

Each line has either a ``piece``, under which the proposal prices it, or a kind (``supplies``).
``kinds.py`` describes the kinds, and ``sold_goods.py`` reads what an offer says about them.
"""

from dataclasses import replace

from planner.engine.core.caching import once_per_plan
from planner.engine.core.plan import Plan
from planner.engine.documents.content.sold import Sold
from planner.engine.documents.deal.interim_licenses import interim_lines
from planner.engine.documents.deal.recovery_host import recovery_lines
from planner.engine.documents.deal.software import software_lines
from planner.engine.offers.bill_of_materials import bill_of_materials
from planner.engine.offers.materials import OWNED, Material, in_group_order


def deal(plan: Plan, sold: Sold | None = None) -> tuple[Material, ...]:
    """Return the plan's lines, with what its proposal sells in their place or beside them."""
    if sold is None:
        return _planned_lines(plan)
    remarks = dict(sold.remarks)
    lines = []
    for line in _planned_lines(plan):
        if line.group == OWNED or line.supplies is None:
            lines.append(line)
        elif line.supplies not in sold.replaced:
            remark = f"{remarks.pop(line.supplies, '')} {line.remark}"
            lines.append(replace(line, remark=remark.strip()))
    for group, item, quantity, specification, remark, kind in sold.lines:
        lines.append(Material(group, item, quantity, specification, remark, supplies=kind))
    return in_group_order(lines)


def side_lines(plan: Plan) -> tuple[Material, ...]:
    """Return the purchases that no task of a change waits for."""
    return *recovery_lines(plan), *software_lines(plan)


@once_per_plan
def _planned_lines(plan: Plan) -> tuple[Material, ...]:
    return in_group_order((*bill_of_materials(plan), *interim_lines(plan), *side_lines(plan)))
