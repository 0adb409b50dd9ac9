"""The calculated texts that a published proposal keeps.

A later version of Clusterwright may plan other tasks for the same change, but the client's page
must go on agreeing with the signed PDF.
"""

from collections.abc import Mapping
from dataclasses import dataclass, field
from typing import Any, ClassVar, Literal

from planner.schema.field_info import STRICT
from planner.schema.fields import Text

FaultOutcome = Literal["replaced", "our_repair", "client_repair", "remains"]  # best first


@dataclass(frozen=True, slots=True, kw_only=True)
class OfferedTask:
    """A task as a buyer reads it. ``effect`` is its downtime, and ``affected`` names the VMs."""

    __pydantic_config__: ClassVar[dict[str, Any]] = STRICT

    title: Text
    summary: Text
    effect: Text
    affected: Text = ""
    may_stop_vms: bool = False
    period: Text = ""


@dataclass(frozen=True, slots=True, kw_only=True)
class OfferedWork:
    """What a proposal says about the tasks of one option.

    ``downtime`` and ``stopped_vms`` are those of the change plan, and ``statement`` words them.
    ``warnings`` holds a title and a text for each warning on the first page.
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
    omitted_tests: tuple[Text, ...] = ()


@dataclass(frozen=True, slots=True, kw_only=True)
class PublishedTexts:
    """The suggested opening, and the work of each option that changes a running cluster."""

    __pydantic_config__: ClassVar[dict[str, Any]] = STRICT

    opening: Text
    work: Mapping[str, OfferedWork] = field(default_factory=dict)
