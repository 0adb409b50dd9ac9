"""What the API takes and gives, besides plans, whose schema is that of ``cluster-plan/1``."""

from __future__ import annotations

import datetime
import uuid
from collections.abc import Iterable
from typing import Annotated, Any, Literal

from ninja import Schema
from pydantic import AfterValidator, ConfigDict, Field
from pydantic.config import JsonDict

from planner.core.price_list import ListedPrice
from planner.models import Plan as PlanRow, Revision, SearchTerm, User
from planner.schema.fields import normalize_text
from planner.services.clients.client_change import change_text
from planner.services.search import Hardware
from planner.web.api.lists import Page

REF = "#/components/schemas/"
Note = Annotated[str, Field(max_length=500), AfterValidator(normalize_text)]


def gives_file(*types: str) -> dict[str, Any]:
    """Describe a download; generators of clients know files by the last type."""
    schema = {"schema": {"type": "string", "format": "binary"}}
    content = dict.fromkeys((*types, "application/octet-stream"), schema)
    return {"responses": {200: {"description": "The file", "content": content}}}


class Fault(Schema):
    """One fault: where in the document, and what."""

    place: str
    message: str


WRONG_VALUE: JsonDict = {
    "type": "about:blank",
    "title": "Unprocessable Entity",
    "status": 422,
    "detail": "This plan has faults.",
    "faults": [{"place": "nodes[0].memory_gib", "message": "has to be a number"}],
}


class Problem(Schema):
    """Why a request was refused (RFC 9457). Nothing was changed."""

    model_config = ConfigDict(json_schema_extra={"examples": [WRONG_VALUE]})

    type: str = "about:blank"
    title: str = Field(description="The status in words.")
    status: int
    detail: str = Field(description="The reason, for people.")
    faults: list[Fault] = Field([], description="Every wrong value of the request.")


class TeamSummary(Schema):
    """A team that you are a member of."""

    id: int
    name: str
    role: str


class PlanSummary(Schema):
    """A plan in a list. ``verdict`` and ``questions`` are those of the last check."""

    code: uuid.UUID
    title: str
    client: str | None
    team: str
    version: int = Field(description="Number of the newest revision; the ETag of the plan.")
    environment: str
    windows_server: str
    storage_type: str | None
    verdict: str
    acceptable: bool
    changed_at: datetime.datetime
    letter: str = Field("", description="Key of this option in the proposal; empty for none.")
    option_of: uuid.UUID | None = Field(None, description="The plan that this is an option of.")
    accepted: uuid.UUID | None = Field(None, description="The option that the client accepted.")
    cluster: str | None = Field(None, description="Its name, if a proposal has several clusters.")

    @classmethod
    def of_rows(cls, rows: Iterable[PlanRow], user: User) -> list[PlanSummary]:
        """Describe rows; other plans of their deals are named where the person may read them."""
        rows = list(rows)
        named = {pk for row in rows for pk in (row.option_of_id, row.accepted_id) if pk}
        visible = PlanRow.objects.visible_to(user).filter(pk__in=named)
        codes: dict[int | None, uuid.UUID] = dict(visible.values_list("pk", "code"))
        same = cls.model_fields.keys() - {"client", "team", "option_of", "accepted"}
        return [
            cls(
                **{name: getattr(row, name) for name in same},
                client=row.client_name,
                team=row.team.name,
                option_of=codes.get(row.option_of_id),
                accepted=codes.get(row.accepted_id),
            )
            for row in rows
        ]

    @classmethod
    def of(cls, row: PlanRow, user: User) -> PlanSummary:
        """Describe a row."""
        return cls.of_rows([row], user)[0]


class PlanPage(Page):
    """A part of the list of plans."""

    items: list[PlanSummary]


class RevisionSummary(Schema):
    """One save of a plan."""

    number: int
    author: str | None
    made_at: datetime.datetime
    summary: str

    @classmethod
    def of(cls, row: Revision, first: int) -> RevisionSummary:
        """Describe a row; ``first`` is the oldest one that the person may see."""
        author, summary = str(row.author) if row.author else None, change_text(row, first)
        return cls(number=row.number, author=author, made_at=row.made_at, summary=summary)


class Finding(Schema):
    """A finding of ``cluster-plan-findings/1``; ``missing`` is the field of an open question."""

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
    """The findings about a plan, as ``clusterwright check --format json`` gives them."""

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
    """What the search found in a plan."""

    plan: uuid.UUID
    kind: str
    term: str
    label: str

    @classmethod
    def of(cls, row: SearchTerm) -> Found:
        """Describe a row."""
        return cls(plan=row.plan.code, kind=row.kind, term=row.term, label=row.label)


class SearchResults(Schema):
    """Plans by title and client, and what is in plans."""

    plans: list[PlanSummary]
    found: list[Found]


class HardwareItem(Schema):
    """A piece of hardware in a plan; ``support_ends`` is that of its Windows Server version."""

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
        """Describe a result."""
        same = {name: getattr(hardware, name) for name in cls.model_fields if name != "plan"}
        return cls(plan=hardware.plan.code, **same)


class ListedPriceItem(Schema):
    """A price without VAT."""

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
        """Describe a price."""
        return cls(**{name: getattr(price, name) for name in cls.model_fields})


Answer = int | float | str


class QuickStartAnswers(Schema):
    """The answers of the quick start, each as a person would write it: as text or a number.

    Only a description: ``read_answers`` reads them, for the command line too.
    """

    model_config = ConfigDict(extra="forbid")

    client: Answer = Field(examples=["Fabrikam: Hyper-V cluster"])
    windows_server: Answer = Field(examples=["2025", "2022 datacenter"])
    nodes: Answer = Field(examples=[3])
    nics: Answer = Field(examples=["4 x 25"])
    storage: Answer = Field(examples=["iSCSI, 40 TB", "S2D"])
    vms: Answer = Field(examples=["30 x 2/8/80, 4 x 8/64/500"])
    domain: Answer = Field(examples=["fabrikam.com, DNS 10.20.10.5"])
    lan: Answer = Field(examples=["10.20.10.0/24, gateway 10.20.10.1, VLAN 10"])
    environment: Answer | None = Field(None, examples=["production"])
    server: Answer | None = Field(None, examples=["Dell PowerEdge R660, 2 x 16 cores, 512 GB"])
    failures: Answer | None = Field(None, examples=[1])
    growth: Answer | None = Field(None, examples=["10%", 10])
