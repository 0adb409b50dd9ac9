"""Public views that show a plan through a share link to people without an account."""

import datetime
from dataclasses import dataclass
from functools import partial
from typing import NamedTuple

from django.http import HttpResponse, HttpResponseRedirect
from django.shortcuts import render
from django.template.loader import render_to_string
from django.utils import timezone
from django.views.decorators.http import require_http_methods, require_POST, require_safe

from planner.engine import rules
from planner.models import Export, Release, Revision, ShareLink
from planner.services.clients.client_change import since_client_change
from planner.services.documents import exports
from planner.services.documents.exports import ExportOptions
from planner.services.links.link_visits import count_view, link_by_token
from planner.services.plans.stored_plan import load_revision
from planner.services.plans.verdicts import report_of
from planner.services.projects.plan_stage import public_stage
from planner.services.teams.teams import document_branding
from planner.web.http.requests import PublicRequest, wants_fragment
from planner.web.links.link_password import is_unlocked, password_page
from planner.web.links.plan_overview import plan_overview
from planner.web.links.public_pages import PAGE, CountedResponse, public_page
from planner.web.links.replies import reply_context, take_reply
from planner.web.links.shared_proposal import proposal_page, proposal_pdf
from planner.web.parts.document_response import document_response

RETRY_AFTER = datetime.timedelta(hours=1)  # before a visitor may retry a failed document
MAX_WAITING = 5  # pending documents requested by visitors, across all plans

State = Export.State


class PlanBody(NamedTuple):
    """The title and rendered HTML of a plan as shown through a share link.

    It covers only the parts of the page that depend on nothing but the plan.
    """

    title: str
    verdict_html: str
    rest: str


@dataclass(frozen=True, slots=True)
class PdfState:
    """The state of the build plan PDF that a visitor of a share link can download."""

    export: Export | None
    busy: bool

    @property
    def state(self) -> str:
        """Return "ready", "coming", "failed", "busy" or "none" as the state of the PDF."""
        if self.export is None or self.lost:
            return "busy" if self.busy else "none"
        if self.export.state == State.DONE:
            return "ready"
        return "failed" if self.export.state == State.FAILED else "coming"

    @property
    def lost(self) -> bool:
        """Return whether the PDF was created but its file no longer exists."""
        export = self.export
        if export is None or export.state != State.DONE:
            return False
        return not exports.file_is_there(export)

    @property
    def may_be_asked_for(self) -> bool:
        """Return whether a visitor may request the PDF now."""
        if self.state == "failed" and self.export and self.export.ended_at:
            return not self.busy and self.export.ended_at < timezone.now() - RETRY_AFTER
        return self.state == "none"


@public_page(link_by_token)
@require_http_methods(["GET", "HEAD", "POST"])
def page(request: PublicRequest, link: ShareLink) -> HttpResponse:
    """Show the shared plan or its password form. An htmx request gets only the PDF's state."""
    if not is_unlocked(request, link):
        return password_page(request, link)
    if link.shows == ShareLink.Shows.PROPOSAL:
        return proposal_page(request, link)
    revision, release = _find_shared_revision(link)
    reply_outcome = take_reply(request, link, release)
    if isinstance(reply_outcome, HttpResponse):
        return reply_outcome
    pdf = _pdf_state(link) if link.shows == ShareLink.Shows.ALL else None
    context: dict[str, object] = {
        "link": link,
        "revision": revision,
        "pdf": pdf,
        "release": release,
    }
    if wants_fragment(request):
        return render(request, "links/_pdf.html", {**context, "answered": True})
    body = _render_body(link, revision)
    newer_rules = release is not None and release.rule_pack != rules.pack_version()
    context |= {
        "body": body,
        "branding": document_branding(link.plan.team),
        "newer_rules": newer_rules,
        "reply": reply_context(link, release, posted_form=reply_outcome) if release else None,
    }
    html = render_to_string("links/plan.html", context, request)
    if request.method == "HEAD":
        return HttpResponse(html)
    return CountedResponse(html, count=partial(count_view, link))


@public_page(link_by_token)
@require_safe
def pdf(request: PublicRequest, link: ShareLink) -> HttpResponse:
    """Download the build plan or proposal PDF, or redirect to the page if there is none."""
    if link.shows == ShareLink.Shows.PROPOSAL and is_unlocked(request, link):
        return proposal_pdf(link, of_order="order" in request.GET)
    export = _pdf_state(link).export if _may_download_pdf(request, link) else None
    make = partial(CountedResponse, count=partial(count_view, link))
    response = document_response(link.plan, export, make) if export else None
    return response or HttpResponseRedirect(PAGE)


@public_page(link_by_token)
@require_POST
def make_pdf(request: PublicRequest, link: ShareLink) -> HttpResponse:
    """Queue the build plan PDF for creation if the limits for visitors allow it."""
    if _may_download_pdf(request, link) and _pdf_state(link).may_be_asked_for:
        exports.request_document(row=link.plan, by=None, options=_export_options(link))
    return HttpResponseRedirect(f"{PAGE}#pdf")


def _may_download_pdf(request: PublicRequest, link: ShareLink) -> bool:
    return link.shows == ShareLink.Shows.ALL and is_unlocked(request, link)


def _find_shared_revision(link: ShareLink) -> tuple[Revision, Release | None]:
    """Return the (plan revision, release) pair that a share link currently shows.

    The release is None if the revision is shown as an unreleased draft.
    """
    row = link.plan
    if link.release:
        return link.release.revision, link.release
    if link.follows_releases:
        releases = row.releases.without_prices().select_related("revision")
        releases = since_client_change(releases, row)
        newest = releases.filter(withdrawn_at=None).first() or releases.first()
        if newest:
            return newest.revision, newest
    revision = row.revisions.get(number=link.revision or row.version)
    valid = revision.releases.filter(withdrawn_at=None, superseded_at=None)
    return revision, valid.select_related("revision").first()


def _export_options(link: ShareLink) -> ExportOptions:
    revision, release = _find_shared_revision(link)
    return ExportOptions(release=release, revision=revision.number)


def _pdf_state(link: ShareLink) -> PdfState:
    waiting = Export.objects.filter(requested_by=None, state__in=[State.WAITING, State.RUNNING])
    export = exports.current_export(link.plan, _export_options(link))
    return PdfState(export, busy=waiting.count() >= MAX_WAITING)


def _render_body(link: ShareLink, revision: Revision) -> PlanBody:
    row = link.plan
    with_findings = link.shows != ShareLink.Shows.DESIGN
    if revision.number == row.version:
        plan = row.document
        report = report_of(row, plan)
    else:
        plan = load_revision(row, revision)
        report = row.check_revision(plan, revision.digests)
    # A link that keeps an earlier revision may show a design that was never built.
    is_current = revision.number == row.version or not (link.revision or link.release_id)
    is_in_operation = is_current and public_stage(row).is_in_operation
    overview = plan_overview(
        plan, report, with_findings=with_findings, is_in_operation=is_in_operation
    )
    context = {"shown": overview, "plan": plan}
    return PlanBody(
        title=plan.title,
        verdict_html=render_to_string("links/_verdict.html", context),
        rest=render_to_string("links/_overview.html", context),
    )
