"""The stages of a project, and the status that ``history`` derives from its records."""

import datetime
from dataclasses import dataclass
from typing import Literal

from django.utils import timezone

from planner.models import (
    Project,
)
from planner.services.projects.approval_progress import (
    ApprovalProgress,
)

ProjectStage = Literal["draft", "sent", "asked", "accepted", "ordered", "built", "operation"]
WaitingOn = Project.WaitingOn

STAGES: dict[ProjectStage, str] = {
    "draft": "Draft",
    "sent": "Sent",
    "asked": "In discussion",
    "accepted": "Accepted",
    "ordered": "Ordered",
    "built": "Built",
    "operation": "In operation",
}
DATE_COLUMNS: dict[ProjectStage, str] = {  # stages that users enter, with their date columns
    "accepted": "accepted_at",
    "ordered": "ordered_at",
    "operation": "in_operation_at",
}
MANUAL: tuple[ProjectStage, ...] = ("sent", *DATE_COLUMNS)  # "sent" is stored with the release
# The stages at which an approval decides the next step. Hardware can be ordered without one.
WITH_APPROVAL: tuple[ProjectStage, ...] = ("draft", "sent", "ordered", "built")


@dataclass(frozen=True, slots=True, kw_only=True)
class ProjectStatus:
    """A project's stage, and who has to act next.

    ``dates`` holds the time at which each stage was reached. ``release`` is the number of the
    release for the client, which is valid through ``until`` and has not been sent yet if the stage
    is "draft". ``has_link`` is true if it was sent as a link. ``reply`` is the ID of the client's
    oldest unanswered question or else of their decision, and ``who`` is its sender.
    ``questions`` counts the client's unanswered questions, and ``answers`` counts answers to our
    questions that are waiting for review. ``unconfirmed`` counts the assumptions that the client
    did not confirm when accepting, until the team has reviewed them.

    ``option`` is the accepted option's key. ``lacks_option`` is true if the project was marked as
    accepted without selecting one. ``purpose`` is the purpose of the plan's newest build release.
    ``failed`` counts the failed tests in the newest validation report, or is None without a report.
    ``proposal_id`` is the published proposal in effect, and ``draft_id`` the stored offer.
    ``offer`` is the cache key of their price, or "" without either. ``can_undo`` is true if a
    user entered the current stage by hand. ``approval`` is the approval that is under way.
    """

    stage: ProjectStage
    dates: dict[ProjectStage, datetime.datetime]
    waiting_on: WaitingOn
    since: datetime.datetime
    release: int = 0
    until: datetime.date | None = None
    reply: int = 0
    who: str = ""
    option: str = ""
    lacks_option: bool = False
    is_declined: bool = False
    questions: int = 0
    answers: int = 0
    unconfirmed: int = 0
    purpose: str = ""
    failed: int | None = None
    proposal_id: int = 0
    draft_id: int = 0
    offer: str = ""
    can_undo: bool = False
    has_link: bool = False
    approval: ApprovalProgress | None = None

    @property
    def title(self) -> str:
        return STAGES[self.stage]

    @property
    def reached_at(self) -> datetime.datetime:
        """Return the time at which the project reached its present stage."""
        return self.dates[self.stage]

    @property
    def number(self) -> int:
        return list(STAGES).index(self.stage)

    @property
    def awaits_approval(self) -> bool:
        is_pending = self.approval is not None and self.approval.state == "pending"
        return is_pending and self.stage in WITH_APPROVAL

    @property
    def is_over(self) -> bool:
        """Return whether the offer expired before the client decided."""
        return bool(self.until and self.until < timezone.localdate())
