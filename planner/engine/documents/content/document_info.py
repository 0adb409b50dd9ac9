"""Document metadata that is not part of the plan, and the release stamp printed on each page."""

from collections.abc import Sequence
from dataclasses import asdict, dataclass, field
from typing import Any, NamedTuple

import segno

from planner.engine.analysis.connections.cable_labels import check_pattern
from planner.engine.core.branding import (
    MAX_LEGAL_CHARACTERS,
    MAX_MARGIN_CHARACTERS,
    InvalidBrandingError,
    check_accent,
    check_logo,
)
from planner.engine.core.dates.project_dates import (
    OfferProgress,
    ProjectDates,
    progress_as_json,
    read_progress,
)
from planner.engine.core.paper import DEFAULT_PAPER, PAPERS
from planner.engine.core.text.formatting import date
from planner.engine.documents.content.sold import Sold, read_sold
from planner.engine.rules import pack_version
from planner.engine.rules.stages import Stage

DOTS = 8  # pixels per QR code module; an integer, so that viewers do not blur it


class Evidence(NamedTuple):
    """A cluster validation report that was uploaded for the plan.

    ``validated`` is the time as written in the report, ``uploaded_on`` is an ISO date, and
    ``result`` summarizes the test counts as text.
    """

    validated: str
    result: str
    uploaded_on: str
    uploaded_by: str
    revision: int
    sha256: str


class Attempt(NamedTuple):
    """A recorded attempt at a build step or acceptance test, with local ISO timestamps.

    ``node`` is empty for a step that is completed once per cluster. ``script`` is empty if no
    script ran. ``key`` is the task's stable key, or "" if the task could not be identified.

    ``key`` and ``node`` are those of the revision that is shown. If that revision no longer has the
    task or the node, they are as recorded, and may now stand for another one.
    """

    step: str
    title: str
    script: str
    node: str
    started: str
    ended: str
    result: str
    message: str
    account: str
    key: str = ""
    is_task_gone: bool = False
    is_node_gone: bool = False
    edition: int = 0


class Issued(NamedTuple):
    """One entry in the release history that a document prints.

    ``number`` is the release's number, and ``revision`` is the plan revision that was released.
    ``status`` is a label such as "As built". Dates are in ISO format, and ``valid_until`` is "" if
    the release does not expire.
    """

    number: int
    revision: int
    issued_on: str
    author: str
    status: str
    valid_until: str
    note: str


class Approved(NamedTuple):
    """An approval of a released revision, with the approver's name and an ISO date."""

    name: str
    on: str


class PublishedWave(NamedTuple):
    """A wave as releases stored it up to version 1.4.0, with local times in ISO format.

    ``names`` lists the VMs, or is "" if there are many. ``before`` says what must be done first.
    """

    name: str
    starts: str
    ends: str
    vms: int
    names: str
    before: str
    kept_until: str
    method: str = ""


class Stamp(NamedTuple):
    """The data that identifies a release, printed on every page of its documents.

    ``address`` is the URL at which a reader can verify the release, or "" if there is none.
    """

    number: int
    fingerprint: str
    address: str


class Revised(NamedTuple):
    """The titles of the chapters in which a proposal differs from its version ``since``."""

    since: int
    titles: Sequence[str]


@dataclass(frozen=True, slots=True, kw_only=True)
class DocumentInfo:
    """Everything that a document needs besides the plan, such as author, date and branding.

    The same plan and the same info always produce the same bytes. ``made_on`` is an ISO date, and
    ``revision`` is None for a plan without revisions.

    The team settings may all be empty. ``team`` is the name of the author's team, ``logo`` is a PNG
    ``data:`` URL, and ``accent`` is a lowercase ``#rrggbb`` color. ``legal`` is printed below
    document control, and ``header`` and ``footer`` in the page margins. ``cable_label`` is the
    pattern for cable labels, and ``house`` is the team policy (``rules.TeamPolicy``).

    ``issues`` lists the plan's releases so far, newest first. ``stamp`` belongs to the newest
    release, and is None for an unreleased revision. ``stage`` is the project stage that the plan is
    checked for. If it is None, a plan with assumptions is treated as a proposal.

    ``moves`` holds the waves of a release that was published before migrations had tasks. Still
    older releases stored only True or False. ``as_built`` holds an as-built release's comparison
    with the running cluster (``as_built.AsBuilt``), and is otherwise empty. ``left_out``
    holds the keys of the chapters that the team omits from its documents.

    ``option`` is the plan's letter in a project with options. ``is_not_chosen`` marks the draft of
    an option that the client passed over. ``dates`` are those that the tasks follow. A proposal
    calculates its own, and ``progress`` gives it the tasks that were finished when it was made.

    The values may come from an untrusted request, so an invalid logo or color raises
    ``InvalidBrandingError``.
    """

    made_on: str
    author: str = ""
    revision: int | None = None
    rule_pack: str = ""
    team: str = ""
    logo: str = ""
    accent: str = ""
    legal: str = ""
    header: str = ""
    footer: str = ""
    cable_label: str = ""
    paper: str = DEFAULT_PAPER
    house: dict[str, Any] = field(default_factory=dict)
    evidence: tuple[Evidence, ...] = ()
    attempts: tuple[Attempt, ...] = ()
    as_built: dict[str, Any] = field(default_factory=dict)
    issues: tuple[Issued, ...] = ()
    approvals: tuple[Approved, ...] = ()
    stamp: Stamp | None = None
    stage: Stage | None = None
    moves: tuple[PublishedWave, ...] | None = None
    left_out: tuple[str, ...] = ()
    option: str = ""
    is_not_chosen: bool = False
    typed_fault: str = ""  # Today's description of a fault, which only the team's drafts have
    sold: Sold | None = None  # Only those drafts and published versions have it.
    dates: ProjectDates | None = None
    revised: Revised | None = None
    progress: OfferProgress = field(default_factory=dict)

    def __post_init__(self) -> None:
        if not self.rule_pack:
            object.__setattr__(self, "rule_pack", pack_version())
        # JSON delivers these tuples as lists.
        object.__setattr__(self, "evidence", tuple(Evidence(*row) for row in self.evidence))
        object.__setattr__(self, "attempts", tuple(Attempt(*row) for row in self.attempts))
        object.__setattr__(self, "issues", tuple(Issued(*row) for row in self.issues))
        object.__setattr__(self, "approvals", tuple(Approved(*row) for row in self.approvals))
        object.__setattr__(self, "left_out", tuple(self.left_out))
        object.__setattr__(self, "moves", _waves(self.moves))
        object.__setattr__(self, "stamp", Stamp(*self.stamp) if self.stamp else None)
        object.__setattr__(self, "revised", Revised(*self.revised) if self.revised else None)
        object.__setattr__(self, "sold", read_sold(self.sold))
        object.__setattr__(self, "dates", _dates(self.dates))
        object.__setattr__(self, "progress", read_progress(self.progress))
        if self.accent:
            check_accent(self.accent)
        if self.logo:
            check_logo(self.logo)
        if self.cable_label:
            check_pattern(self.cable_label)
        if self.paper not in PAPERS:
            raise InvalidBrandingError(f"The paper size must be {' or '.join(PAPERS)}.")
        if len(self.legal) > MAX_LEGAL_CHARACTERS:
            raise InvalidBrandingError("The legal text is too long.")
        if max(len(self.header), len(self.footer)) > MAX_MARGIN_CHARACTERS:
            raise InvalidBrandingError("The header or footer is too long.")

    def as_json(self) -> dict[str, Any]:
        """Return the info as a JSON-compatible dict that ``DocumentInfo(**data)`` accepts."""
        data = asdict(self) | {"dates": self.dates.as_json() if self.dates else None}
        if self.sold is None:
            del data["sold"]
        if data.pop("progress"):
            data["progress"] = progress_as_json(self.progress)
        return data


def _dates(dates: ProjectDates | dict[str, str] | None) -> ProjectDates | None:
    return ProjectDates.from_json(dates) if isinstance(dates, dict) else dates


def _waves(moves: Any) -> tuple[PublishedWave, ...] | None:
    if isinstance(moves, bool):  # an older release says only whether there is a migration
        return () if moves else None
    return None if moves is None else tuple(PublishedWave(*row) for row in moves)


@dataclass(frozen=True, slots=True)
class ReleaseStamp:
    """A release stamp formatted for printing. ``picture`` is a PNG QR code for ``address``."""

    number: int
    revision: int
    validity: str
    fingerprint: str
    address: str
    picture: str


def release_stamp(info: DocumentInfo) -> ReleaseStamp | None:
    if info.stamp is None:
        return None
    number, fingerprint, address = info.stamp
    release = info.issues[0]
    validity = "no expiration date"
    if release.valid_until:
        validity = f"valid until {date(release.valid_until)}"
    code = segno.make(address, error="m", micro=False)
    return ReleaseStamp(
        number=number,
        revision=release.revision,
        validity=validity,
        fingerprint=fingerprint,
        address=address,
        picture=code.png_data_uri(scale=DOTS, border=0) if address else "",
    )
