"""Pre-renders PDFs before they are requested, so that they are ready for download.

A pre-rendered document has ``is_requested`` set to False and is not listed anywhere. The worker
only renders it when idle, and interrupts it as soon as somebody is waiting for another job. A
request for the same content turns it into an ordinary document, whatever its state.
"""

import datetime
from collections.abc import Callable, Mapping
from functools import partial
from typing import Any

from django.db.models import Manager, QuerySet
from django.utils import timezone

from planner.models import (
    BackgroundJob,
    Document,
    Export,
    Offer,
    OfferDocument,
    Plan as PlanRow,
    User,
)
from planner.services.background import jobs
from planner.services.background.jobs import Claim, LostClaimError
from planner.services.documents import exports, production
from planner.services.documents.exports import ExportOptions
from planner.services.offers import documents as offer_documents
from planner.services.offers.drafts import Draft

MODELS: tuple[type[Document], ...] = (OfferDocument, Export)
KEPT_FOR = datetime.timedelta(days=1)

State = Document.State


def prepare_build_plan(row: PlanRow, by: User) -> None:
    """Queue the current revision's build plan for pre-rendering, unless it already exists."""
    _prepare(row.exports, by, exports.export_values(row, ExportOptions()))


def prepare_proposal(stored: Offer, proposal: Draft, by: User) -> None:
    """Queue the saved proposal for pre-rendering, unless it already exists."""
    values = offer_documents.draft_values(stored, proposal, offer_documents.PDF)
    _prepare(stored.documents, by, values)


def _prepare(documents: Manager[Any], by: User, values: dict[str, Any]) -> None:
    """Queue a document for pre-rendering, and discard the pre-rendered documents it supersedes.

    ``documents`` is the manager to add it to, and ``values`` holds its field values, including the
    cache key. A plan keeps only one pre-rendered document, and each user has only one pre-rendering
    job in the queue.
    """
    key = values["key"]
    if documents.filter(key=key).exists():
        return
    documents.filter(is_requested=False).exclude(key=key).delete()
    for model in MODELS:
        queued_jobs = _unrequested_documents(model).filter(requested_by=by, state=State.WAITING)
        queued_jobs.exclude(key=key).delete()
    request = {"is_requested": False, "requested_by": by, "asked_at": timezone.now()}
    documents.get_or_create(key=key, defaults={**values, **request})


def print_next(
    work_by_model: Mapping[type[BackgroundJob], Callable[[Claim[Any]], None]],
    is_worker_needed: Callable[[], bool],
) -> bool:
    """Pre-render one document that nobody has requested yet, and return False if there is none.

    ``work_by_model`` maps each job model to the function that runs its jobs. Rendering is
    interrupted if ``is_worker_needed`` reports that somebody is waiting for another job.
    """
    for model in MODELS:
        queue = _unrequested_documents(model).filter(state=State.WAITING).order_by("asked_at")
        document = queue.first()
        if document and (claim := jobs.claim_job(document)):
            interrupt = partial(_interrupt_if_needed, claim, is_worker_needed)
            with production.printer.interruptible(interrupt):
                jobs.run_job(claim, work_by_model[model])
            return True
    return False


def _interrupt_if_needed(claim: Claim[Document], is_worker_needed: Callable[[], bool]) -> None:
    """Raise ``LostClaimError`` to stop pre-rendering a document that is obsolete or can wait.

    The job stops if this worker no longer holds it, for example because it was deleted. If nobody
    has requested the document and ``is_worker_needed`` returns True, the job is put back in the
    queue and stops too.
    """
    is_requested = claim.held.values_list("is_requested", flat=True).first()
    if is_requested is None:  # no row, so this worker has lost the job
        raise LostClaimError
    if not is_requested and is_worker_needed():
        claim.release()
        raise LostClaimError


def delete_unused(*, now: datetime.datetime | None = None) -> None:
    """Delete pre-rendered documents that nobody requested within a day."""
    cutoff = (now or timezone.now()) - KEPT_FOR
    for model in MODELS:
        _unrequested_documents(model).filter(asked_at__lt=cutoff).delete()


def _unrequested_documents(model: type[Document]) -> QuerySet[Document]:
    return model._default_manager.filter(is_requested=False)
