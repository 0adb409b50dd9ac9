"""Support dates of Windows Server versions, and helpers for rolling cluster upgrades."""

import datetime
from collections.abc import Iterator
from dataclasses import dataclass

from planner.engine.core.caching import cache_for_process
from planner.engine.core.plan import VERSIONS, Plan
from planner.engine.core.text.formatting import join_names
from planner.engine.core.text.labels import version_name
from planner.engine.core.text.update_level import parse_update_level
from planner.engine.schema import Node
from planner.engine.schema.fields import Version

DAY = datetime.timedelta(days=1)
FUNCTIONAL_LEVELS = {"2012r2": 8, "2016": 9, "2019": 10, "2022": 11, "2025": 12}
PLANNING_YEARS = 3  # the period for which a cluster is usually sized


@dataclass(frozen=True, slots=True)
class SupportDates:
    """The last days of mainstream and extended support for a Windows Server version (ISO).

    ``security_updates`` is the last day of Extended Security Updates outside Azure, if known.
    """

    mainstream: str
    extended: str
    security_updates: str | None = None

    @property
    def last_year(self) -> str:
        """Return the ISO date one year before extended support ends."""
        return self._before_end(1)

    @property
    def last_planning_period(self) -> str:
        """Return the ISO date from which the end of support lies within the planning horizon."""
        return self._before_end(PLANNING_YEARS)

    def _before_end(self, years: int) -> str:
        end = datetime.date.fromisoformat(self.extended)
        return end.replace(year=end.year - years).isoformat()

    def change_dates(self) -> Iterator[str]:
        """Yield the ISO dates on which this Windows Server version's support status changes.

        A plan's findings or documents can change on each of them.
        """
        yield _day_after(self.mainstream)
        yield self.last_planning_period
        yield self.last_year
        yield _day_after(self.extended)


SUPPORT: dict[Version, SupportDates] = {  # LIFE-01 to LIFE-07
    "2008r2": SupportDates("2015-01-13", "2020-01-14", "2023-01-10"),
    "2012": SupportDates("2018-10-09", "2023-10-10", "2026-10-13"),
    "2012r2": SupportDates("2018-10-09", "2023-10-10", "2026-10-13"),
    "2016": SupportDates("2022-01-11", "2027-01-12", "2030-01-12"),
    "2019": SupportDates("2024-01-09", "2029-01-09"),
    "2022": SupportDates("2026-10-13", "2031-10-14"),
    "2025": SupportDates("2029-11-13", "2034-11-14"),
}


def _day_after(day: str) -> str:
    return (datetime.date.fromisoformat(day) + DAY).isoformat()


@cache_for_process
def last_lifecycle_change(today: str) -> str:
    """Return the last ISO date, up to ``today``, on which a Windows support status changed.

    All Windows Server versions are considered. The findings of an unchanged plan stay the same from
    that date until the next such change.
    """
    change_dates = (day for support in SUPPORT.values() for day in support.change_dates())
    return max((day for day in change_dates if day <= today), default="")


def upgrade_declared(plan: Plan) -> bool:
    """Return whether the plan names a version that the cluster is being upgraded from."""
    return plan.cluster.upgrade_from is not None


def is_upgrade_pending(plan: Plan) -> bool:
    """Return whether a declared upgrade is yet to begin.

    A cluster report also declares one if the functional level lags behind the nodes. Their mixed
    versions or their build numbers then show that the new version is installed.
    """
    if plan.cluster.upgrade_from in (None, plan.windows_server) or plan.is_upgrading:
        return False
    for node in plan.nodes:
        level = parse_update_level(node.update_level, plan.windows_server)
        if any(form == "build" for form, _ in level.named):
            return False
    return True


def is_rolling_upgrade_path(versions: tuple[Version, ...]) -> bool:
    """Return whether a single rolling upgrade leads from the first version to the last."""
    first, last = VERSIONS.index(versions[0]), VERSIONS.index(versions[-1])
    return first >= VERSIONS.index("2012r2") and last - first == 1


def upgrade_obstacle(plan: Plan) -> str:
    """Return why the declared rolling upgrade cannot work, or "" if it can or there is none."""
    old, new = plan.cluster.upgrade_from, plan.windows_server
    if old is None:
        return ""
    upgrade = f"A rolling upgrade from {version_name(old)} to {version_name(new)}"
    if not is_rolling_upgrade_path((old, new)):
        return f"{upgrade} is not supported."
    others = [version_name(version) for version in plan.node_versions if version not in (old, new)]
    return f"{upgrade} cannot include nodes that run {join_names(others)}." if others else ""


def versions_after(plan: Plan) -> tuple[Version, ...]:
    """Return the Windows Server versions that the nodes will run, oldest first.

    During a rolling upgrade, the result holds only the version being upgraded to.
    """
    return plan.node_versions[-1:] if plan.is_upgrading else plan.node_versions


def version_after(plan: Plan, node: Node) -> Version:
    return plan.node_versions[-1] if plan.is_upgrading else plan.version_of(node)
