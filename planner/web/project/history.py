"""Views that list a plan's revisions and events, and restore an earlier revision."""

import datetime
from collections.abc import Iterable
from dataclasses import dataclass
from uuid import UUID

from django.contrib import messages
from django.core.paginator import Page, Paginator
from django.http import Http404, HttpResponse
from django.shortcuts import redirect, render
from django.utils import timezone
from django.views.decorators.http import require_http_methods, require_safe

from planner.engine.core.grouping import by_key
from planner.engine.core.text.formatting import VERDICT_WORDS, and_list
from planner.models import Action, Plan as PlanRow, Release, Review, Revision, User
from planner.services import approval
from planner.services.clients.client_change import change_text, present_revisions
from planner.services.offers.storing import current_offer
from planner.services.plans.comparison import last_release
from planner.services.plans.revisions import WIZARD
from planner.services.plans.shared_changes import open_options, plans_of_batches
from planner.services.plans.summaries import without_bookkeeping
from planner.services.plans.undo import MovedOnError, restore_revision
from planner.web.http.requests import PageRequest
from planner.web.parts.findings.badge import Badge, badge
from planner.web.parts.findings.plan_pages import plan_page_context
from planner.web.parts.grid.undo import message_done
from planner.web.parts.plan_access import (
    first_revision,
    may_see_revision,
    open_plan,
    plan_page,
    read_version,
    reopen_plan,
)
from planner.web.project.comparison import comparison_context
from planner.web.project.options import readable_options
from planner.web.project.timeline import JobEvent, job_events

PER_PAGE = 50


@dataclass(frozen=True, slots=True)
class HistoryEntry:
    """A revision in a plan's history, with its verdict, releases and reviews.

    ``verdict`` is None if the revision was not checked before the next save. ``stage`` is the
    project stage that the revision was checked for, or None if the verdict considers the open
    questions of all stages. ``others`` names the project's other plans that the same save changed.
    """

    revision: Revision
    verdict: str | None
    stage: str | None
    conditions: dict[str, bool] | None
    releases: tuple[Release, ...]
    reviews: tuple[Review, ...]
    others: str

    @property
    def badge(self) -> Badge | None:
        """Return the verdict's badge, which is never green if its conditions were not stored."""
        if self.verdict is None:
            return None
        if self.conditions:
            return badge(self.verdict, **self.conditions)
        tone = "neutral" if self.verdict == "supported" else ""
        return Badge(self.verdict, VERDICT_WORDS[self.verdict], tone)

    @property
    def at(self) -> datetime.datetime:
        return self.revision.made_at

    @property
    def who(self) -> str:
        return str(self.revision.author or "Former member")

    @property
    def wizard_change(self) -> str:
        """Return what a step of the wizard changed, or "" for any other revision.

        A revision that was published or reviewed counts as another one, so that it stands out.
        """
        summary = self.revision.summary
        is_step = summary.startswith(WIZARD) and not (self.releases or self.reviews)
        return summary.removeprefix(WIZARD) if is_step else ""


@dataclass(frozen=True, slots=True)
class HistoryDay:
    """The revisions and events of one day, newest first."""

    day: datetime.date
    entries: tuple[HistoryEntry | JobEvent, ...]

    @property
    def runs(self) -> list[list[HistoryEntry | JobEvent]]:
        """Group one person's consecutive steps in the wizard. Other entries stand alone."""
        runs: list[list[HistoryEntry | JobEvent]] = []
        previous = None
        for entry in self.entries:
            if previous and _are_one_wizard_run(previous, entry):
                runs[-1].append(entry)
            else:
                runs.append([entry])
            previous = entry
        return runs


def _are_one_wizard_run(first: HistoryEntry | JobEvent, second: HistoryEntry | JobEvent) -> bool:
    if isinstance(first, JobEvent) or isinstance(second, JobEvent):
        return False
    is_same_author = first.revision.author_number == second.revision.author_number
    return is_same_author and bool(first.wizard_change and second.wizard_change)


def page_of_history(
    row: PlanRow,
    number: str | None,
    first: int = 1,
    reviews: Iterable[Review] = (),
    *,
    user: User,
    for_guest: bool = False,
    events: Iterable[JobEvent] = (),
) -> tuple[Page[int], tuple[HistoryDay, ...]]:
    """Return a paginator page of revision numbers, and that page's history entries by day.

    ``number`` is the requested page number, ``first`` is the oldest revision to show, and
    ``reviews`` are the reviews to list with their revisions. Each of the ``events`` is on the page
    of the revision that it followed.

    Revision numbers have no gaps, so pagination needs no query that counts or skips rows. If the
    plan previously belonged to another client, the first revision for the current client is listed
    without a summary of its changes.
    """
    page = Paginator(range(row.version, first - 1, -1), PER_PAGE).get_page(number)
    newest, oldest = page[0], page[-1]
    # Each revision stores the verdict of the one before it, so load one more than the page shows.
    in_range = row.revisions.filter(number__gte=oldest, number__lte=newest + 1)
    revisions = list(in_range.defer("digests").select_related("author"))
    verdicts = {
        revision.number - 1: (
            revision.verdict_before,
            revision.stage_before,
            revision.conditions_before,
        )
        for revision in revisions
    }
    verdicts[row.version] = (row.verdict, row.stage, None)

    saved_at = {revision.number: revision.made_at for revision in revisions}
    if page.has_next():
        events = [event for event in events if event.at >= saved_at[oldest]]
    if page.has_previous():
        events = [event for event in events if event.at < saved_at[newest + 1]]

    revisions = [revision for revision in revisions if revision.number <= newest]
    if for_guest:
        revisions = [revision for revision in revisions if not revision.is_withheld]
    releases = row.releases.filter(revision__in=revisions)
    releases_by_revision = by_key((release.revision_id, release) for release in releases)
    reviews_by_revision = by_key((review.revision_id, review) for review in reviews)
    batches = [revision.batch for revision in revisions if revision.batch]
    plans_by_batch = plans_of_batches(row, user, batches)

    entries = []
    for revision in revisions:
        revision.summary = without_bookkeeping(change_text(revision, first))
        verdict, stage, conditions = verdicts.get(revision.number, (None, None, None))
        entry = HistoryEntry(
            revision,
            verdict,
            stage,
            conditions,
            releases=tuple(releases_by_revision.get(revision.pk, ())),
            reviews=tuple(reviews_by_revision.get(revision.pk, ())),
            others=and_list(other.display_name for other in plans_by_batch.get(revision.batch, ())),
        )
        entries.append(entry)
    return page, _group_by_day([*events, *entries])


def _group_by_day(entries: Iterable[HistoryEntry | JobEvent]) -> tuple[HistoryDay, ...]:
    newest_first = sorted(entries, key=lambda entry: entry.at, reverse=True)
    days = by_key((timezone.localdate(entry.at), entry) for entry in newest_first)
    return tuple(HistoryDay(day, tuple(day_entries)) for day, day_entries in days.items())


@plan_page
@require_safe
def page(request: PageRequest, code: UUID) -> HttpResponse:
    """List the revisions and events of a plan, newest first."""
    opened = open_plan(request, code)
    context = plan_page_context(opened, opened.report)
    first = first_revision(opened.row)
    reviews = approval.all_reviews(opened.row, guest=request.user if opened.is_guest else None)
    page, days = page_of_history(
        opened.row,
        request.GET.get("page"),
        first,
        reviews,
        user=request.user,
        for_guest=opened.is_guest,
        events=job_events(opened, readable_options(request, opened)),
    )
    context |= {"page": page, "days": days, "first": first}
    context["before"] = max(first, opened.row.version - 1)
    context["release"] = last_release(opened.row, since=first)
    context["has_proposal"] = opened.edits_for_team and current_offer(opened.row) is not None
    return render(request, "project/history.html", context)


@plan_page
@require_http_methods(["GET", "HEAD", "POST"])
def restore(request: PageRequest, code: UUID, number: int) -> HttpResponse:
    """Preview what restoring an old revision would change, and restore it on POST."""
    opened = open_plan(request, code, Action.EDIT)
    row = opened.row
    if number == row.version or not may_see_revision(row, number):
        raise Http404("This revision does not exist or cannot be restored.")
    if request.method == "POST":
        version = read_version(request, row)
        try:
            row = restore_revision(row=row, number=number, version=version, by=request.user)
        except MovedOnError as error:
            messages.error(
                request, f"The revision was not restored. {error} Review the changes and try again."
            )
        else:
            message_done(request, row, f"Revision {number} was restored as revision {row.version}.")
            return redirect("plan-history", code)
        opened = reopen_plan(request, opened)
    context = comparison_context(opened, request, opened.row.version, number)
    context["has_options"] = len(open_options(row, request.user)) > 1
    context["has_proposal"] = not opened.is_guest and current_offer(row) is not None
    context["other_client"] = not present_revisions(row).filter(number=number).exists()
    return render(request, "project/restore.html", context)
