"""Derives the stage of a project, and who has to act next, from the records that it has so far."""

import datetime
from collections import defaultdict
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass
from itertools import dropwhile, takewhile
from typing import Any, Literal

from django.db.models import F, Model
from django.utils import timezone

from planner.core.grouping import by_key
from planner.models import (
    ClientReply,
    Offer,
    Plan as PlanRow,
    Project,
    Question,
    Release,
    Review,
    ShareLink,
    ValidationFile,
)
from planner.services.acceptance_answers import to_review
from planner.services.clients.client_change import of_present_client
from planner.services.projects.approval_progress import (
    ApprovalProgress,
    approval_progress,
    reviews_by_project,
)
from planner.validation.report import ReportedOutcome

ProjectStage = Literal["draft", "sent", "asked", "accepted", "ordered", "built", "operation"]
WaitingOn = Project.WaitingOn
Kind = ClientReply.Kind

STAGES: dict[ProjectStage, str] = {
    "draft": "Draft",
    "sent": "Sent",
    "asked": "In discussion",
    "accepted": "Accepted",
    "ordered": "Ordered",
    "built": "Built",
    "operation": "In operation",
}
ENTERED: dict[ProjectStage, str] = {  # stages that users enter, with their date columns
    "accepted": "accepted_at",
    "ordered": "ordered_at",
    "operation": "in_operation_at",
}
MANUAL: tuple[ProjectStage, ...] = ("sent", *ENTERED)  # "sent" is stored with the release
FOR_BUILD = (Release.Status.CONSTRUCTION, Release.Status.AS_BUILT)
APPROVAL = Release.Status.APPROVAL
# The stages at which an approval decides the next step. Hardware can be ordered without one.
WITH_APPROVAL: tuple[ProjectStage, ...] = ("draft", "sent", "ordered", "built")
DAY = datetime.timedelta(days=1)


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


def compute_statuses(projects: Sequence[Project]) -> Iterator[tuple[Project, ProjectStatus]]:
    """Yield each project with its status.

    The number of queries does not depend on the number of projects. The progress of the build is
    taken from the option that the client accepted.
    """
    plans = {
        pk for project in projects for pk in (project.first_plan_id, project.accepted_id) if pk
    }

    def load_by_plan(model: type[Model], plan: str, *large: str) -> dict[int, list[Any]]:
        rows_by_plan = defaultdict(list)
        records = model._default_manager.filter(**{f"{plan}__in": plans}).defer(*large)
        for record in of_present_client(records, plan).annotate(of_plan=F(plan)):
            rows_by_plan[record.of_plan].append(record)
        return rows_by_plan

    if not projects:
        return
    releases = load_by_plan(Release, "plan", "plans")
    replies = load_by_plan(ClientReply, "link__plan", "page", "answer")
    answers = load_by_plan(Question, "link__plan")
    reports = load_by_plan(ValidationFile, "plan", "original", "content")
    offers = load_by_plan(Offer, "project__first_plan", "document")
    links = defaultdict(list)
    for link in of_present_client(ShareLink.objects.filter(plan__in=plans), "plan").with_maker():
        links[link.plan_id].append(link)
    reviews = reviews_by_project([project.pk for project in projects])
    rows = PlanRow.objects.filter(project__in=projects).in_project_order()
    plans_of = by_key((row.project_id, row) for row in rows.only(*PlanRow.status_fields, "version"))
    for project in projects:
        key = plans_of[project.pk][0].pk
        built = project.accepted_id or key
        history = _History(
            project=project,
            proposals=[release for release in releases[key] if release.has_prices],
            releases=_of_plan_alone(releases[key]),
            replies=replies[key],
            offers=offers[key],
            built_from=_of_plan_alone(releases[built]),
            answers=answers[built],
            reports=reports[built],
            links=links[key],
            reviews=reviews[project.pk],
            plans=plans_of[project.pk],
        )
        yield project, history.status()


def _of_plan_alone(releases: Iterable[Release]) -> list[Release]:
    return [release for release in releases if not release.has_prices]


def _valid(releases: Sequence[Release]) -> Sequence[Release]:
    """Return ``releases`` unchanged, or an empty tuple if the newest one was withdrawn.

    ``releases`` must be ordered newest first.
    """
    return () if releases and releases[0].withdrawn_at else releases


def _is_for_build(release: Release) -> bool:
    return release.status in FOR_BUILD


def _shows(link: ShareLink, release: Release) -> bool:
    """Return whether a link lets the client open a release, or did so before it stopped working."""
    is_for_proposal = link.shows == ShareLink.Shows.PROPOSAL
    follows = link.release_id is None and (is_for_proposal or link.follows_releases)
    if link.release_id != release.pk and not (follows and is_for_proposal == release.has_prices):
        return False
    works = link.vouched and not link.ended_at and link.expires_at > release.issued_at
    return works or bool(link.viewed_at and link.viewed_at >= release.issued_at)


@dataclass(kw_only=True)
class _History:
    """The releases, client replies and other records that determine a project's sales status.

    Only records for the plan's current client are included, and all lists are ordered newest first.
    ``built_from`` (releases), ``answers`` and ``reports`` belong to the option that the client
    accepted. ``plans`` holds the project's first plan and then its other options.
    """

    project: Project
    proposals: list[Release]
    releases: list[Release]
    replies: list[ClientReply]
    offers: list[Offer]
    built_from: list[Release]
    answers: list[Question]
    reports: list[ValidationFile]
    links: list[ShareLink]
    reviews: list[Review]
    plans: list[PlanRow]

    def __post_init__(self) -> None:
        """Determine the releases that are in effect, and the client's questions and decision."""
        self.first = self.plans[0]
        self.start = self.first.client_since_at or self.first.created_at
        # Build releases come after the release for the client's approval.
        self.for_build = list(takewhile(_is_for_build, _valid(self.built_from)))
        self.sent: Release | None = None
        if self.proposals:
            self.sent = None if self.proposals[0].withdrawn_at else self.proposals[0]
        else:
            before = next(dropwhile(_is_for_build, _valid(self.releases)), None)
            self.sent = before if before and before.status == APPROVAL else None
        self.questions = [reply for reply in self.replies if reply.kind == Kind.QUESTION]
        self.unanswered = [
            client_reply for client_reply in self.questions if not client_reply.read_at
        ]
        release_id = self.sent and self.sent.pk
        decisions = [
            reply
            for reply in self.replies
            if reply.kind != Kind.QUESTION and reply.release_id == release_id
        ]
        accepted = [
            client_reply for client_reply in decisions if client_reply.kind == Kind.ACCEPTED
        ]
        self.decision = next(iter((*accepted, *decisions)), None)
        self.linked = [link.made_at for link in self.links if self.sent and _shows(link, self.sent)]
        self.linked += [reply.at for reply in self.replies if reply.release_id == release_id]

    def status(self) -> ProjectStatus:
        dates = self._dates()
        stage: ProjectStage = [stage for stage in STAGES if stage in dates and stage != "asked"][-1]
        if stage == "sent" and self.unanswered:
            stage = "asked"
        elif stage == "sent":
            dates.pop("asked", None)  # all answered, so the client decides next
        approval = self._approval(is_sold="accepted" in dates)
        waiting_on, since = self._waiting_on(stage, dates, approval)
        reply = self.unanswered[-1] if self.unanswered else self.decision
        entered = "accepted" in dates and dates["accepted"] == self.project.accepted_at
        option = self.decision.option_key if self.decision else ""
        accepted_plan = next(
            (plan for plan in self.plans if plan.pk == self.project.accepted_id), None
        )
        return ProjectStatus(
            stage=stage,
            dates=dates,
            waiting_on=waiting_on,
            since=since,
            release=self.sent.number if self.sent else 0,
            until=self.sent.valid_until if self.sent else None,
            reply=reply.pk if reply else 0,
            who=str(reply or ""),
            option=accepted_plan.letter if entered and accepted_plan else option,
            lacks_option=stage == "accepted"
            and entered
            and not accepted_plan
            and len(self.plans) > 1,
            is_declined=stage == "sent" and self.decision is not None,
            questions=len(self.unanswered),
            answers=len(self._unchecked),
            unconfirmed=len(to_review(self.decision)) if stage in ("accepted", "ordered") else 0,
            purpose=self.for_build[0].status if self.for_build else "",
            failed=self.reports[0].counts.get(ReportedOutcome.FAILED, 0) if self.reports else None,
            proposal_id=self.sent.pk if self.sent and self.proposals else 0,
            draft_id=self.offers[0].pk if self.offers else 0,
            offer=self._offer(),
            can_undo=self._is_entered(stage, dates[stage]),
            has_link=bool(self.linked),
            approval=approval,
        )

    def _is_entered(self, stage: ProjectStage, reached_at: datetime.datetime) -> bool:
        """Return whether the project is at ``stage`` only because a user said so."""
        if stage == "sent":
            return not self.linked
        return stage in ENTERED and reached_at == getattr(self.project, ENTERED[stage])

    def _approval(self, *, is_sold: bool) -> ApprovalProgress | None:
        """Return the approval of the proposal, or of the build plan once the project is won."""
        offer = None if is_sold else next(iter(self.offers), None)
        published = self.proposals[:1] + ([] if offer else self.built_from[:1])
        after = max([self.start, *(release.issued_at for release in published)])
        built = self.project.accepted_id if is_sold and not self.first.cluster else None
        reviews = [review for review in self.reviews if built in (None, review.plan_id)]
        return approval_progress(reviews, plans=self.plans, offer=offer, after=after)

    def _dates(self) -> dict[ProjectStage, datetime.datetime]:
        """Map each sales stage that the project has reached to the time when it was reached.

        A release has been sent once a link shows it, or a user says that they sent its PDF.
        Publishing a new release for the client invalidates the client's earlier decision.
        """
        dates: dict[ProjectStage, datetime.datetime] = {"draft": self.start}
        published_at = self.sent.issued_at if self.sent else self.start
        if self.sent and (times := [*self.linked, *filter(None, [self.sent.sent_at])]):
            dates["sent"] = max(published_at, min(times))
            if question_dates := [
                client_reply.at
                for client_reply in self.questions
                if client_reply.at >= self.sent.issued_at
            ]:
                dates["asked"] = question_dates[0]
        entered = {
            stage: timestamp
            for stage, column in ENTERED.items()
            if (timestamp := getattr(self.project, column)) and timestamp >= self.start
        }
        accepted = [
            release.issued_at for release in self.for_build[-1:]
        ]  # building implies acceptance
        if self.decision and self.decision.kind == Kind.ACCEPTED:
            accepted.append(self.decision.at)
        if self.sent and "accepted" in entered:
            accepted.append(entered["accepted"])
        if accepted := [timestamp for timestamp in accepted if timestamp >= published_at]:
            dates["accepted"] = min(accepted)
        if "ordered" in entered:
            dates["ordered"] = entered["ordered"]
        built = [
            release.issued_at
            for release in self.for_build
            if release.status == Release.Status.AS_BUILT
        ]
        if begun := dates.get("accepted") or dates.get("ordered"):
            built += [
                validation_file.uploaded_at
                for validation_file in self.reports
                if validation_file.uploaded_at >= begun
            ]
        if built:
            dates["built"] = min(built)
        # A proposal for a cluster that is already running starts a new project.
        if "operation" in entered and all(
            offer.made_at <= entered["operation"] for offer in self.offers
        ):
            dates["operation"] = entered["operation"]
        return dates

    @property
    def _unchecked(self) -> list[datetime.datetime]:
        """Return when the client submitted each answer that the team has not reviewed yet."""
        return [
            question.answered_at
            for question in self.answers
            if question.answered_at and not question.decided_at
        ]

    def _waiting_on(
        self,
        stage: ProjectStage,
        dates: Mapping[ProjectStage, datetime.datetime],
        approval: ApprovalProgress | None,
    ) -> tuple[WaitingOn, datetime.datetime]:
        """Return who has to act next on the project (a ``WaitingOn``), and since when.

        ``stage`` is the project's current sales stage, and ``dates`` says when each stage was
        reached.
        """
        if waiting := [*(client_reply.at for client_reply in self.unanswered), *self._unchecked]:
            return WaitingOn.TEAM, min(waiting)
        if stage == "ordered" and self.decision and to_review(self.decision):
            return WaitingOn.TEAM, self.decision.at
        is_publishing = stage in ("draft", "sent")  # later, an approval leaves the step as it is
        if approval and stage in WITH_APPROVAL and (is_publishing or approval.state != "approved"):
            return (
                WaitingOn.OTHERS if approval.state == "pending" else WaitingOn.TEAM,
                approval.since,
            )
        since = dates[stage]
        if stage == "draft":  # also before a release is sent, and after it was withdrawn
            releases = (*self.proposals[:1], *self.releases[:1])
            return WaitingOn.TEAM, max(
                [since, *(release.withdrawn_at or release.issued_at for release in releases)]
            )
        if stage == "sent" and self.sent:
            if self.decision:
                return WaitingOn.TEAM, self.decision.at
            if self.sent.valid_until and self.sent.valid_until < timezone.localdate():
                end = datetime.datetime.combine(self.sent.valid_until + DAY, datetime.time.min)
                return WaitingOn.TEAM, timezone.make_aware(end)
            return WaitingOn.OTHERS, max(
                [
                    since,
                    *(
                        client_reply.read_at
                        for client_reply in self.questions
                        if client_reply.read_at
                    ),
                ]
            )
        others = {"ordered": WaitingOn.OTHERS, "operation": WaitingOn.NOBODY}
        return others.get(stage, WaitingOn.TEAM), since

    def _offer(self) -> str:
        """Return a key that changes whenever the project's price may, or "" without an offer."""
        if self.proposals and not self.proposals[0].withdrawn_at:
            return f"release {self.proposals[0].pk}"
        if not self.offers:
            return ""
        plans = " ".join(str(plan.version) for plan in self.plans if not plan.deleted_at)
        return f"draft {self.offers[0].pk} {self.offers[0].version} {plans}"
