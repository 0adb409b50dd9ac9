"""Changes some of the items in one of a plan's lists."""

from collections.abc import Container
from dataclasses import replace
from typing import Any

from planner.engine.core.paths import Names, map_parts
from planner.engine.core.plan import Plan


def change_items(plan: Plan, pattern: str, names: Container[str], **values: Any) -> Plan:
    """Return the plan with new field values in those items at a pattern that have these names."""

    def change(_: Names, item: Any) -> Any:
        return replace(item, **values) if item.name in names else item

    return map_parts(plan, pattern, change)
