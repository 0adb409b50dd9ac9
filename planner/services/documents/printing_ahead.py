"""Prints a PDF before anybody asks for it, so that the click on Download finds it finished.

Such a document is not ``is_requested``. Nothing lists it, the worker takes it only when it is
otherwise idle, and it gives way as soon as somebody waits for another job. A request for the same
content turns it into an ordinary document, in whatever state it is.
"""

import datetime
from collections.abc import Callable, Mapping
from functools import partial
from typing import Any

from django.db.models import Manager, QuerySet
from django.utils import timezone

from planner.models import Document, Export, Job, Offer, OfferDocument, Plan as PlanRow, User
from planner.services import jobs
from planner.services.documents import exports, production
from planner.services.documents.exports import ExportOptions
from planner.services.jobs import Claim, LostClaimError
from planner.services.offers import documents as offer_documents
from planner.services.offers.drafts import Draft

MODELS: tuple[type[Document], ...] = (OfferDocument, Export)
KEPT_FOR = datetime.timedelta(days=1)

State = Document.State


def prepare_build_plan(row: PlanRow, by: User) -> None:
    """Start printing the build plan of the current revision, unless it exists."""
    _prepare(row.exports, by, exports.export_values(row, ExportOptions()))


def prepare_proposal(stored: Offer, proposal: Draft, by: User) -> None:
    """Start printing the saved proposal, unless it exists."""
    values = offer_documents.draft_values(stored, proposal, offer_documents.PDF)
    _prepare(stored.documents, by, values)


def _prepare(documents: Manager[Any], by: User, values: dict[str, Any]) -> None:
    """Queue the document. A plan keeps one such file, and a person has one such job waiting."""
    key = values["key"]
    if documents.filter(key=key).exists():
        return
    documents.filter(is_requested=False).exclude(key=key).delete()
    for model in MODELS:
        _unrequested(model).filter(requested_by=by, state=State.WAITING).exclude(key=key).delete()
    request = {"is_requested": False, "requested_by": by, "asked_at": timezone.now()}
    documents.get_or_create(key=key, defaults={**values, **request})


def print_next(
    work_by_model: Mapping[type[Job], Callable[[Claim[Any]], None]],
    is_worker_needed: Callable[[], bool],
) -> bool:
    """Print one document that nobody has requested yet; return False if there is none."""
    for model in MODELS:
        document = _unrequested(model).filter(state=State.WAITING).order_by("asked_at").first()
        if document and (claim := jobs.claim_job(document)):
            with production.printer.interruptible(partial(_give_way, claim, is_worker_needed)):
                jobs.run_job(claim, work_by_model[model])
            return True
    return False


def _give_way(claim: Claim[Document], is_worker_needed: Callable[[], bool]) -> None:
    """Stop a job that was discarded, and put it back in the queue if another one is urgent."""
    is_requested = claim.held.values_list("is_requested", flat=True).first()
    if is_requested is None:
        raise LostClaimError
    if not is_requested and is_worker_needed():
        claim.release()
        raise LostClaimError


def delete_unused(*, now: datetime.datetime | None = None) -> None:
    """Delete the documents that nobody has requested within a day."""
    cutoff = (now or timezone.now()) - KEPT_FOR
    for model in MODELS:
        _unrequested(model).filter(asked_at__lt=cutoff).delete()


def _unrequested(model: type[Document]) -> QuerySet[Document]:
    return model._default_manager.filter(is_requested=False)
