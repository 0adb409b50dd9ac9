"""Shared request and response schemas of the API. Plans use the ``cluster-plan/1`` schema."""

from __future__ import annotations

import datetime
import uuid
from collections.abc import Iterable
from typing import Annotated, Any, Literal

from ninja import Schema
from pydantic import AfterValidator, ConfigDict, Field
from pydantic.config import JsonDict

from planner.engine.core.price_list import ListedPrice
from planner.engine.schema.fields import Scenario, normalize_text
from planner.models import Plan as PlanRow, Revision, SearchTerm, User
from planner.services.clients.client_change import change_text
from planner.services.search import Hardware
from planner.web.api.lists import Page

REF = "#/components/schemas/"
Note = Annotated[str, Field(max_length=500), AfterValidator(normalize_text)]


def gives_file(*types: str) -> dict[str, Any]:
    """Return the OpenAPI description of a file download with the given content types.

    ``application/octet-stream`` is added because client generators recognize files by it.
    """
    schema = {"schema": {"type": "string", "format": "binary"}}
    content = dict.fromkeys((*types, "application/octet-stream"), schema)
    return {"responses": {200: {"description": "The file", "content": content}}}


class Fault(Schema):
    """A validation error, with its location in the document and a message."""

    place: str
    message: str


WRONG_VALUE: JsonDict = {
    "type": "about:blank",
    "title": "Unprocessable Content",
    "status": 422,
    "detail": "The plan contains errors.",
    "faults": [{"place": "nodes[0].memory_gib", "message": "must be a number"}],
}


class Problem(Schema):
    """Details of why a request was rejected (RFC 9457). A rejected request makes no changes."""

    model_config = ConfigDict(json_schema_extra={"examples": [WRONG_VALUE]})

    type: str = "about:blank"
    title: str = Field(description="The reason phrase for the HTTP status code.")
    status: int
    detail: str = Field(description="A human-readable explanation of the error.")
    faults: list[Fault] = Field([], description="A list of all invalid values in the request.")


class TeamSummary(Schema):
    """A team that you are a member of."""

    id: int
    name: str
    role: str


class PlanSummary(Schema):
    """A summary of a plan. ``verdict`` is the result of its most recent check."""

    code: uuid.UUID
    title: str
    client: str | None
    team: str
    version: int = Field(
        description="The number of the latest revision, which is also the plan's ETag."
    )
    environment: str
    windows_server: str
    storage_type: str | None
    verdict: str
    acceptable: bool
    changed_at: datetime.datetime
    letter: str = Field(
        "",
        description=(
            "The letter that identifies this option in the proposal. Empty if the plan is not an "
            "option."
        ),
    )
    option_of: uuid.UUID | None = Field(
        None,
        description="The code of the original plan, if this plan is an alternative option.",
    )
    accepted: uuid.UUID | None = Field(
        None, description="The code of the option that the client accepted."
    )
    cluster: str | None = Field(
        None, description="The name of this cluster, if the proposal includes multiple clusters."
    )
    is_today: bool = Field(
        default=False,
        description="Whether the plan describes the running cluster that the options start from.",
    )
    is_closed: bool = Field(
        default=False,
        description="Whether the plan is read-only because another option was chosen.",
    )

    @classmethod
    def of_rows(cls, rows: Iterable[PlanRow], user: User) -> list[PlanSummary]:
        """Build a ``PlanSummary`` for each plan row.

        ``option_of`` and ``accepted`` refer to other plans in the same project, and are None unless
        the user may read those plans.
        """
        rows = list(rows)
        project_ids = {row.project_id for row in rows}
        visible_plans = PlanRow.objects.visible_to(user).select_related("project")
        related_plans = list(visible_plans.filter(project__in=project_ids))
        code_by_id: dict[int | None, uuid.UUID] = {plan.pk: plan.code for plan in related_plans}
        closed_ids = {plan.pk for plan in related_plans if plan.is_closed}
        # A project's first plan refers to the accepted option, and the others to the first plan.
        accepted_codes = {}
        first_plan_codes = {}
        for plan in related_plans:
            if plan.is_first:
                accepted_codes[plan.pk] = code_by_id.get(plan.project.accepted_id)
            else:
                first_plan_codes[plan.pk] = code_by_id.get(plan.project.first_plan_id)

        derived_fields = {"client", "team", "option_of", "accepted", "is_closed"}
        copied_fields = cls.model_fields.keys() - derived_fields
        return [
            cls(
                **{name: getattr(row, name) for name in copied_fields},
                client=row.client_name,
                team=row.team.name,
                option_of=first_plan_codes.get(row.pk),
                accepted=accepted_codes.get(row.pk),
                is_closed=row.pk in closed_ids,
            )
            for row in rows
        ]

    @classmethod
    def of(cls, row: PlanRow, user: User) -> PlanSummary:
        """Build the summary of a single plan row."""
        return cls.of_rows([row], user)[0]


class PlanPage(Page):
    """A page of plans."""

    items: list[PlanSummary]


class RevisionSummary(Schema):
    """A revision of a plan. Every save creates one."""

    number: int
    author: str | None
    made_at: datetime.datetime
    summary: str

    @classmethod
    def of(cls, row: Revision, first: int) -> RevisionSummary:
        """Build the response schema from a ``Revision`` row.

        ``first`` is the number of the plan's oldest revision that the user may see.
        """
        author = str(row.author) if row.author else None
        summary = change_text(row, first)
        return cls(number=row.number, author=author, made_at=row.made_at, summary=summary)


class Finding(Schema):
    """A finding in the ``cluster-plan-findings/1`` format.

    For an open question, ``missing`` names the field that is not set.
    """

    rule: str
    level: str
    subject: str
    missing: str | None
    message: str
    remedy: str
    source: str
    facts: list[str]
    fixes: list[str]
    accepted: dict[str, Any] | None
    policy: Literal["raised", "refused"] | None = None


class Findings(Schema):
    """The findings for a plan, in the same format as ``clusterwright check --format json``."""

    format: str
    stage: str | None = None
    later: int | None = None
    verdict: str
    acceptable: bool
    counts: dict[str, int]
    questions: int
    findings: list[Finding]
    passed: list[str]
    not_applicable: list[str]


class Found(Schema):
    """A name, IP address, WWPN or serial number in a plan that matches the search."""

    plan: uuid.UUID
    kind: str
    term: str
    label: str

    @classmethod
    def of(cls, row: SearchTerm) -> Found:
        """Build the response schema from a ``SearchTerm`` row."""
        return cls(plan=row.plan.code, kind=row.kind, term=row.term, label=row.label)


class SearchResults(Schema):
    """Search results: plans that match by title or client, and matches inside plans."""

    plans: list[PlanSummary]
    found: list[Found]


class HardwareItem(Schema):
    """A hardware item in a plan.

    ``support_ends`` is the end-of-support date for the plan's Windows Server version.
    """

    plan: uuid.UUID
    kind: str
    name: str
    vendor: str
    model: str
    firmware: str
    driver: str
    certification: str
    checked_on: str
    support_ends: str

    @classmethod
    def of(cls, hardware: Hardware) -> HardwareItem:
        """Build the response schema from a hardware search result."""
        values = {name: getattr(hardware, name) for name in cls.model_fields if name != "plan"}
        return cls(plan=hardware.plan.code, **values)


class ListedPriceItem(Schema):
    """An entry in a team's price list, excluding tax."""

    kind: str
    name: str
    unit: str
    cents: int | None
    currency: str
    cores: int | None
    memory_gib: float | None
    valid_until: datetime.date | None

    @classmethod
    def of(cls, price: ListedPrice) -> ListedPriceItem:
        """Build the response schema from a price list entry."""
        return cls(**{name: getattr(price, name) for name in cls.model_fields})


Answer = int | float | str


class QuickStartAnswers(Schema):
    """The answers to the wizard's questions.

    A missing answer gets a default, which the plan lists as assumed.
    """

    # This schema is documentation only. ``read_answers`` parses the answers, as it does for the
    # command line.
    model_config = ConfigDict(extra="forbid")

    client: Answer | None = Field(None, examples=["Fabrikam: Hyper-V cluster"])
    windows_server: Answer | None = Field(None, examples=["2025", "2022 datacenter"])
    nodes: Answer | None = Field(None, examples=[3])
    nics: Answer | None = Field(None, examples=["4 x 25"])
    storage: Answer | None = Field(None, examples=["iSCSI, 40 TB", "S2D"])
    vms: Answer | None = Field(
        None, examples=["30 x 2/8/80, 4 x 8/64/500", "9 x 2/8/80, 1 x 4/16/200 new"]
    )
    domain: Answer | None = Field(None, examples=["fabrikam.com, DNS 10.20.10.5"])
    lan: Answer | None = Field(None, examples=["10.20.10.0/24, gateway 10.20.10.1, VLAN 10"])
    installation: Answer | None = Field(None, examples=["desktop_experience"])
    environment: Answer | None = Field(None, examples=["production"])
    server: Answer | None = Field(None, examples=["Dell PowerEdge R660, 2 x 16 cores, 512 GB"])
    failures: Answer | None = Field(None, examples=[1])
    growth: Answer | None = Field(None, examples=["10%", 10])
    backup: str | None = Field(
        None, examples=["supplied", "30 days, 12 months, 5% daily change", "30 days, copy at Depot"]
    )
    layout: Answer | None = Field(
        None, description="Only for three NIC ports with iSCSI.", examples=["dedicated", "team"]
    )
    certification: Answer | None = Field(
        None, examples=["server certified, NIC Intel E810 not certified, checked on 2026-03-01"]
    )
    vcpus_per_core: Answer | None = Field(None, examples=[4])
    scenario: Scenario | None = Field(None, examples=["existing_cluster"])
    servers: list[str | dict[str, Any]] | None = Field(
        None,
        description=(
            "One description per node, instead of `server`. For a server with its own cards, use "
            "an object with the keys `server` and `cards`."
        ),
        examples=[["Intel, 2 x 16 cores, 256 GB", "Intel, 2 x 16 cores, 384 GB"]],
    )
    owned: str | list[str] | None = Field(None, examples=["servers, storage, switches"])
    hosts: list[str | dict[str, Any]] | None = Field(
        None,
        description=(
            "The hosts that run a migration's VMs today, with the optional keys `name`, `server`, "
            "`windows_server`, `in_domain`, `becomes_node`, `boot_device` and `cards`. `nodes` "
            "includes the hosts that become nodes, whereas `server` describes the new servers."
        ),
        examples=[[{"name": "HOST1", "server": "2 x Xeon Silver 4310", "windows_server": "2019"}]],
    )
    licenses: dict[str, Any] | None = Field(
        None,
        description=(
            "The client's Windows Server licenses. `kind` is `none`, `oem`, `volume` or "
            "`software_assurance`, and the other keys are optional."
        ),
        examples=[{"kind": "volume", "version": "2022", "edition": "datacenter", "cores": 72}],
    )
    software: dict[str, Any] | None = Field(
        None,
        description=(
            "The licenses to sell, with the optional keys `cals`, `rds_cals`, `cal_type`, "
            "`sql_license`, `sql_vms` and `sql_cals`."
        ),
        examples=[{"cals": 60, "rds_cals": 40, "cal_type": "user"}],
    )
    rooms: Answer | list[str] | None = Field(None, examples=[2, ["North", "South"]])
    node_rooms: list[int] | None = Field(None, examples=[[1, 1, 2, 2]])
    arrays: Answer | None = Field(None, description="Only for two rooms.", examples=[2, 1])
    array_failover: str | None = Field(None, examples=["automatic", "manual"])
    witness_room: Answer | None = Field(None, examples=["neither", 1])
    routes: Answer | None = Field(None, description="Between two rooms.", examples=[2, 1])
    route_speed: Answer | None = Field(None, examples=["25 Gbit/s"])
    round_trip: Answer | None = Field(None, examples=["0.5 ms"])
    internet_lines: Answer | None = Field(
        None, description="Only for two rooms with a cloud witness.", examples=[2, 1]
    )
    volumes: dict[str, Answer] | None = Field(
        None, description="Only for a running cluster.", examples=[{"CSV01": "4 TB, 8% free"}]
    )
    witness_on_cluster: str | None = Field(
        None,
        description="Only for a running cluster with a file share witness.",
        examples=["no", "yes"],
    )
    mpio: str | None = Field(
        None, description="Only for a running cluster.", examples=["yes", "no"]
    )
    array_free: Answer | None = Field(
        None, description="Only for the client's array.", examples=["30 TB"]
    )
    switch_model: str | None = Field(None, examples=["Aruba 6300M"])
    switch_speed: Answer | None = Field(
        None, description="The server ports of the client's switches, in Gbit/s.", examples=[10]
    )
    storage_switch_model: str | None = Field(None, examples=["Brocade G610"])
    storage_switch_speed: Answer | None = Field(None, examples=[16])
    storage_cabling: str | None = Field(None, examples=["switches", "direct"])
    witness: str | None = Field(None, examples=["disk", r"file share \\FS01\Witness"])
    cards: dict[str, str] | list[str | dict[str, str]] | None = Field(
        None,
        description="The ports of each card, instead of `nics`.",
        examples=[{"Onboard": "4 x 1", "Card 2": "2 x 10"}, ["Onboard: 4 x 1", "2 x 10"]],
    )
    ports: dict[str, str] | None = Field(
        None,
        examples=[
            {"NIC1, NIC2": "management, VMs, heartbeat, live migration", "NIC3, NIC4": "iSCSI"}
        ],
    )
    teaming: str | None = Field(None, examples=["SET", "LACP"])
    switches: Answer | None = Field(None, examples=[1, "2, stacked"])
    cluster_name: str | None = Field(None, examples=["FAB-CLUSTER"])
    node_names: str | list[str] | None = Field(None, examples=["FAB-HV1"])
    networks: dict[str, str] | None = Field(
        None, examples=[{"iSCSI A": "10.20.13.0/24, VLAN 13, first node .21"}]
    )
    domain_controllers: str | None = Field(None, examples=["outside", "inside", "none"])
    organizational_unit: str | None = Field(None, examples=["OU=Servers,DC=fabrikam,DC=com"])
