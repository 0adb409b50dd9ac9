"""One-click downloads: a button requests a document, and a status view polls until it is ready.

With htmx, the status replaces the content of an element next to the button. Without JavaScript, a
separate page reloads until the file is ready.
"""

from dataclasses import dataclass
from functools import cached_property
from uuid import UUID
from zlib import crc32

from django.db.models import Q, QuerySet
from django.http import Http404, HttpResponse
from django.shortcuts import redirect, render
from django.urls import reverse
from django.views.decorators.http import require_safe

from planner.engine.sizing.plan_limits import fits_print_view
from planner.models import Document, Export, OfferDocument, Plan as PlanRow
from planner.services.background import jobs
from planner.services.clients.client_change import since_client_change
from planner.services.documents import exports
from planner.web.http.requests import PageRequest, wants_fragment
from planner.web.parts.document_response import document_name, document_response
from planner.web.parts.plan_access import OpenedPlan, open_plan, plan_page

State = Document.State


@dataclass(frozen=True)
class Download:
    """The status of a requested document, as shown by ``parts/_download_status.html``.

    If ``starts`` is true, the browser saves the file as soon as it is ready. ``checks_file``
    verifies that a finished document's file still exists. Long document lists turn it off, because
    each check may be a request to the document store.
    """

    row: PlanRow
    document: Export | OfferDocument
    starts: bool = False
    checks_file: bool = True

    @cached_property
    def state(self) -> str:
        """Return the document job's state, unless it is done but its file cannot be read.

        In that case, return "gone" if the file is missing, or "away" if the document store is
        unavailable.
        """
        if self.document.state == State.DONE and self.checks_file:
            file_state = exports.file_state(self.document)
            if file_state != "there":
                return file_state
        return self.document.state

    @cached_property
    def ahead(self) -> int:
        """Return the number of documents ahead of this one in the queue."""
        if self.state != State.WAITING:
            return 0
        is_earlier = Q(state=State.WAITING, asked_at__lt=self.document.asked_at)
        return type(self.document).requested().filter(is_earlier | Q(state=State.RUNNING)).count()

    @cached_property
    def has_worker(self) -> bool:
        return not self.document.is_open or jobs.live_workers().exists()

    @property
    def refresh(self) -> str:
        return jobs.refresh_interval([self.document])

    @property
    def signature(self) -> str:
        """Return a checksum of the displayed status, so that only changes are sent.

        This also keeps screen readers from announcing an unchanged status.
        """
        progress = self.document.progress_words
        displayed_values = (self.state, self.ahead, self.has_worker, self.refresh, progress)
        return str(crc32(" ".join(map(str, displayed_values)).encode()))

    @property
    def status_url(self) -> str:
        return reverse("plan-documents-download", args=[self.row.code, self.document.code])

    @property
    def file_url(self) -> str:
        return reverse("plan-export", args=[self.row.code, self.document.code])

    @property
    def file_name(self) -> str:
        return document_name(self.row, self.document)

    @property
    def warning(self) -> str:
        return exports.document_warning(self.document)

    @property
    def is_proposal(self) -> bool:
        return isinstance(self.document, OfferDocument)

    @property
    def has_print_view(self) -> bool:
        """Return whether the same content can be printed from the browser instead."""
        document = self.document
        return (
            isinstance(document, Export)
            and document.kind == exports.BUILD_PLAN
            and not document.issued
            and document.revision == self.row.version
            and fits_print_view(self.row.document)
        )


def visible_documents(opened: OpenedPlan) -> tuple[QuerySet[Export], QuerySet[OfferDocument]]:
    """Return two querysets of documents that the user may see: the plan's and the proposal's.

    Guests get no proposal documents, because those contain prices, and no documents that were
    created for a former client of the plan, or that quote Today or the proposal.
    """
    row = opened.row
    plan_documents = Export.requested().filter(plan=row)
    if opened.is_guest:
        plan_documents = plan_documents.filter(typed_fault="", sold__isnull=True)
        return since_client_change(plan_documents, row), OfferDocument.objects.none()
    return plan_documents, OfferDocument.requested().filter(
        offer__project__first_plan=row.proposal_plan
    )


def find_document(opened: OpenedPlan, code: UUID) -> Export | OfferDocument | None:
    plan_documents, proposal_documents = visible_documents(opened)
    return plan_documents.filter(code=code).first() or proposal_documents.filter(code=code).first()


def start_download(
    request: PageRequest, row: PlanRow, document: Export | OfferDocument, **context: object
) -> HttpResponse:
    """Respond to a download click with the document's status, or with the file if it is ready."""
    download = Download(row, document, starts=True)
    if wants_fragment(request):
        return render(request, "parts/_download_status.html", {"download": download, **context})
    is_ready = download.state == State.DONE and not download.warning
    return redirect(download.file_url if is_ready else download.status_url)


@plan_page
@require_safe
def status(request: PageRequest, code: UUID, export: UUID) -> HttpResponse:
    """Show a document's status. For htmx polling, return 204 if the status has not changed."""
    opened = open_plan(request, code)
    document = find_document(opened, export)
    starts = "watch" not in request.GET
    download = Download(opened.row, document, starts) if document else None
    if wants_fragment(request):
        if download and download.signature == request.GET.get("seen"):
            return HttpResponse(status=204)
        return render(request, "parts/_download_status.html", {"download": download})
    if download is None:
        raise Http404("This document does not exist.")
    return render(request, "parts/download.html", {"row": opened.row, "download": download})


@plan_page
@require_safe
def file(request: PageRequest, code: UUID, export: UUID) -> HttpResponse:
    """Download a finished document of any revision."""
    opened = open_plan(request, code)
    document = find_document(opened, export)
    response = document_response(opened.row, document) if document else None
    if response is None:
        raise Http404("This document does not exist.")
    return response
