"""Says which CALs and SQL Server licenses a plan sells."""

from planner.engine.core.plan import Plan
from planner.engine.schema import Software


def may_sell_software(plan: Plan) -> bool:
    """Return False for a running cluster as it is."""
    return plan.is_change or not plan.is_existing


def sold_software(plan: Plan) -> Software | None:
    return plan.software if may_sell_software(plan) else None
