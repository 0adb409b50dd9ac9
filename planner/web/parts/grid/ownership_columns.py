"""The columns that say what the client owns. Today and its changes need none."""

from planner.engine.core.plan import Plan
from planner.engine.core.running.ownership import can_be_today
from planner.web.parts.grid.list_spec import Column, has


def _asks_for_owner(plan: Plan) -> bool:
    return not (plan.is_change or can_be_today(plan))


DEVICE_OWNED = Column("owned", when=_asks_for_owner, optional=True, rare=True)


def ownership_column(key: str, devices: str) -> Column:
    """Return a column about upgrades, which appears once the client owns any of the ``devices``."""
    owns_devices = has(f"{devices}/owned")

    def applies(plan: Plan) -> bool:
        return _asks_for_owner(plan) and owns_devices(plan)

    return Column(key, when=applies, optional=True, rare=True)
