"""The calculated texts that a published proposal keeps.

A later version of Clusterwright may plan other tasks for the same change, but the client's page
must go on agreeing with the signed PDF.
"""

from collections.abc import Mapping
from dataclasses import dataclass, field
from typing import Any, ClassVar, Literal

from planner.engine.core.dates.project_dates import ProjectDates
from planner.engine.schema.field_info import STRICT
from planner.engine.schema.fields import Date, Text

FaultOutcome = Literal["replaced", "our_repair", "client_repair", "remains"]  # best first


@dataclass(frozen=True, slots=True, kw_only=True)
class OfferedTask:
    """A task as a buyer reads it. ``effect`` is its downtime, and ``affected`` names the VMs.

    ``period`` is the heading above it: a change's maintenance window, or a migration's cluster.
    Only the waves of a migration have a ``method``.
    """

    __pydantic_config__: ClassVar[dict[str, Any]] = STRICT

    title: Text
    summary: Text
    effect: Text
    affected: Text = ""
    may_stop_vms: bool = False
    period: Text = ""
    when: Text = ""
    vm_count: int = 0
    method: Text = ""
    overrun: Text = ""
    rollback_deadline: Text = ""


@dataclass(frozen=True, slots=True, kw_only=True)
class OfferedIssue:
    """Work that some VMs need before they can be migrated."""

    __pydantic_config__: ClassVar[dict[str, Any]] = STRICT

    title: Text
    remedy: Text
    vm_count: int
    names: Text
    is_blocking: bool
    is_client_duty: bool


@dataclass(frozen=True, slots=True, kw_only=True)
class OfferedPeriod:
    """A row of the first page's schedule, which stands for one or more tasks."""

    __pydantic_config__: ClassVar[dict[str, Any]] = STRICT

    when: Text
    work: Text
    effect: Text
    may_stop_vms: bool = False


@dataclass(frozen=True, slots=True, kw_only=True)
class WorkOverview:
    """The first page's account of the tasks. On a full page, ``summary`` replaces the periods."""

    __pydantic_config__: ClassVar[dict[str, Any]] = STRICT

    periods: tuple[OfferedPeriod, ...]
    summary: Text
    caveats: Text = ""
    support_gap: Text = ""
    coverage: Text = ""


@dataclass(frozen=True, slots=True, kw_only=True)
class KeptHostTerms:
    """What the client agrees to if existing hosts become nodes."""

    __pydantic_config__: ClassVar[dict[str, Any]] = STRICT

    servers: Text
    failover: Text
    no_return: Text

    @property
    def risks(self) -> str:
        return f"{self.failover} {self.no_return}"


@dataclass(frozen=True, slots=True, kw_only=True)
class OfferedWork:
    """What a proposal says about the tasks of one option.

    ``downtime`` and ``stopped_vms`` are those of the change plan, and ``statement`` words them.
    ``warnings`` holds a title and a text for each warning on the first page. ``outage_days`` is
    None if the tasks have no dates, or if version 1.6.0 or earlier published them.
    """

    __pydantic_config__: ClassVar[dict[str, Any]] = STRICT

    downtime: Text | None = None
    stopped_vms: tuple[Text, ...] = ()
    statement: Text = ""
    warnings: tuple[tuple[Text, Text], ...] = ()
    introduction: Text = ""
    fault_outcomes: Mapping[str, FaultOutcome] = field(default_factory=dict)  # by kind of fault
    shortfalls: tuple[Text, ...] = ()
    tasks: tuple[OfferedTask, ...] = ()
    confirmations: tuple[Text, ...] = ()
    client_duties: tuple[Text, ...] = ()
    exclusions: tuple[Text, ...] = ()
    omitted_tests: tuple[Text, ...] = ()
    support_gaps: tuple[Text, ...] = ()
    issues: tuple[OfferedIssue, ...] = ()
    rollback_deadline: Text = ""
    rollback: Text = ""
    is_provisional: bool = False
    overview: WorkOverview | None = None
    kept_hosts: KeptHostTerms | None = None
    outage_days: tuple[Date, ...] | None = None
    moved_warnings: tuple[Text, ...] = ()  # Only new dates have them.

    @property
    def is_migration(self) -> bool:
        return any(task.method for task in self.tasks)


@dataclass(frozen=True, slots=True, kw_only=True)
class OfferedQuestion:
    __pydantic_config__: ClassVar[dict[str, Any]] = STRICT

    question: Text
    who: Text


@dataclass(frozen=True, slots=True, kw_only=True)
class OfferedBackup:
    """The retention of the backup in the option ``key``. ``cluster`` is None for the only one.

    ``immutable_days`` is None up to version 1.9.0, and 0 for a later backup that is not immutable.
    """

    __pydantic_config__: ClassVar[dict[str, Any]] = STRICT

    key: Text
    cluster: Text | None = None
    days: int
    months: int
    has_copy: bool = False
    immutable_days: int | None = None


@dataclass(frozen=True, slots=True, kw_only=True)
class PublishedTexts:
    """The suggested opening, the work of each option with tasks, and the days that they follow."""

    __pydantic_config__: ClassVar[dict[str, Any]] = STRICT

    opening: Text
    work: Mapping[str, OfferedWork] = field(default_factory=dict)
    task_dates: ProjectDates | None = None
    drains_before_delivery: bool = False  # Version 1.5.0 never did.
    eases_guesses: bool = False  # Version 1.6.0 judged hardware by the assumed growth.
    describes_extras: bool = False  # Version 1.8.0 omitted them, and left power feeds open.
    backups: tuple[OfferedBackup, ...] = ()
    questions: tuple[OfferedQuestion, ...] = ()  # the plan's open ones
    recovery_hosts: Mapping[str, Text] = field(default_factory=dict)  # described, by option
    storage_gbps: tuple[float, float] | None = None  # today's speed and a higher one afterward
