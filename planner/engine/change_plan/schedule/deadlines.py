"""The deadlines that dated tasks miss: the VMware subscription and Windows Server support."""

import datetime
from dataclasses import dataclass, replace
from typing import Literal

from planner.engine.change_plan.model import ChangePlan
from planner.engine.change_plan.work import UpgradeWindows
from planner.engine.core.dates.lifecycle import SUPPORT
from planner.engine.core.plan import Plan
from planner.engine.core.text.formatting import date, pluralize
from planner.engine.core.text.labels import version_name
from planner.engine.schema.fields import Version
from planner.engine.vm_moves.choices import subscription_end


@dataclass(frozen=True, slots=True)
class MissedDeadline:
    """``product`` is licensed or supported until ``last_day``, but used until ``needed_until``."""

    kind: Literal["vmware", "windows"]
    product: str
    last_day: datetime.date
    needed_until: datetime.date
    has_extended_updates: bool = False  # Microsoft sells security updates for the whole gap.
    last_wave_on: datetime.date | None = None
    keeps_hosts: bool = False
    upgrade: str = ""  # The round of upgrades that ends the gap before the work does.

    @property
    def days_late(self) -> int:
        return (self.needed_until - self.last_day).days

    @property
    def statement(self) -> str:
        """Return a sentence that holds on whichever day it is read."""
        later = f"{pluralize(self.days_late, 'day')} later, on {date(self.needed_until)}"
        if self.kind == "vmware":
            end = (
                "the last host is erased" if self.keeps_hosts else "the existing hosts are retired"
            )
            use = f"{end} {later}"
            if self.last_wave_on and self.last_wave_on > self.last_day:
                use = (
                    f"VMs still run on VMware until {date(self.last_wave_on)}, and {end} "
                    f"on {date(self.needed_until)}"
                )
            return f"The last day of the VMware subscription is {date(self.last_day)}, but {use}."
        return (
            f"The last day of support for {self.product} is {date(self.last_day)}, but the "
            f"{self.upgrade or 'work'} ends {later}."
        )

    @property
    def remedy(self) -> str:
        if self.kind == "vmware":
            if self.last_wave_on and self.last_wave_on >= self.last_day:
                return "Renew the subscription, or schedule the waves earlier."
            return "Renew the subscription, start earlier, or shorten the rollback period."
        if self.has_extended_updates:
            return (
                "Do the work as early as possible. Extended Security Updates can cover the gap, "
                "but require Software Assurance or subscription licenses."
            )
        return "Do the work as early as possible, because security updates end with the support."


def missed_deadlines(
    plan: Plan, change: ChangePlan, support_ends_on: datetime.date | None = None
) -> tuple[MissedDeadline, ...]:
    """Return the deadlines that a plan's dated tasks miss. Tasks without dates give none.

    ``support_ends_on`` is an offer's own date, for old hosts whose version the plan does not know.
    """
    if change.starts_on is None or change.ends_on is None:
        return ()
    deadlines = []
    last_day = subscription_end(plan)
    retired_on = change.last_host_task.ends_on if change.last_host_task else None
    if last_day and retired_on:
        last_wave_on = max((wave.ends_on for wave in change.waves if wave.ends_on), default=None)
        deadlines.append(
            MissedDeadline(
                "vmware",
                "VMware",
                last_day,
                retired_on,
                last_wave_on=last_wave_on,
                keeps_hosts=change.keeps_hosts,
            )
        )

    done_on = change.without_full_validation.ends_on or change.ends_on
    versions = _current_versions(plan, change)
    for version in versions:
        deadline = _until_upgraded(version, change, done_on) or _end_of_support(version, done_on)
        # Work that keeps an unsupported version is not late. The rules report that version.
        if version not in plan.node_versions or deadline.last_day >= change.starts_on:
            deadlines.append(deadline)
    if support_ends_on and not versions:
        deadlines.append(MissedDeadline("windows", "the existing hosts", support_ends_on, done_on))
    return tuple(deadline for deadline in deadlines if deadline.days_late > 0)


def deadline_warnings(plan: Plan, change: ChangePlan) -> list[str]:
    """Return each missed deadline with its remedy, for the author."""
    return [f"{missed.statement} {missed.remedy}" for missed in missed_deadlines(plan, change)]


def _current_versions(plan: Plan, change: ChangePlan) -> list[Version]:
    if not plan.moves_from_hosts:
        return sorted(change.tasks[0].before.node_versions)
    hosts = plan.migration.hosts if plan.migration else ()
    return sorted({host.windows_server for host in hosts if host.windows_server})


def _until_upgraded(
    version: Version, change: ChangePlan, done_on: datetime.date
) -> MissedDeadline | None:
    """End the gap with the upgrade of the last unsupported node, if there is such a task."""
    expired = {each for each, support in SUPPORT.items() if support.extended < done_on.isoformat()}
    for task in reversed(change.tasks):
        if expired.isdisjoint(task.before.node_versions):
            continue
        if isinstance(task.work, UpgradeWindows) and task.ends_on and task.work.new not in expired:
            upgrade = f"upgrade to {version_name(task.work.new)}"
            return replace(_end_of_support(version, task.ends_on), upgrade=upgrade)
        break
    return None


def _end_of_support(version: Version, done_on: datetime.date) -> MissedDeadline:
    support = SUPPORT[version]
    return MissedDeadline(
        kind="windows",
        product=version_name(version),
        last_day=datetime.date.fromisoformat(support.extended),
        needed_until=done_on,
        has_extended_updates=done_on.isoformat() <= (support.security_updates or ""),
    )
