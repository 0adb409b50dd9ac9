"""Build download responses and file names for a plan's finished documents."""

from collections.abc import Callable

from django.http import HttpResponse
from django.utils.text import slugify

from planner.models import Export, OfferDocument, Plan as PlanRow
from planner.services.documents.client_answers import with_answer
from planner.services.documents.exports import BUILD_PLAN
from planner.services.documents.kinds import KINDS
from planner.services.offers.documents import NEW_DATES, RELEASE
from planner.web.http.requests import file_headers


def file_name(row: PlanRow, revision: int, ending: str, kind: str = "") -> str:
    parts = (_title(row), _closed_marker(row), kind, f"revision-{revision}")
    return f"{'-'.join(filter(None, parts))}.{ending}"


def file_title(row: PlanRow) -> str:
    """Return the file name prefix for a proposal's documents."""
    return f"{slugify(row.client_name or row.title)[:60].strip('-') or 'client'}-proposal"


def document_name(row: PlanRow, export: Export | OfferDocument) -> str:
    """Return a document's file name, made of the plan's title and its revision or release.

    A document that compares two revisions gets both numbers, such as ``3-to-5``.
    """
    kind = KINDS[export.kind]
    if isinstance(export, OfferDocument):
        if export.kind == NEW_DATES:
            return f"{file_title(row.proposal_plan)}-{kind.name}.{kind.ending}"
        edition = "released" if export.kind == RELEASE else "draft"
        return f"{file_title(row.proposal_plan)}-{edition}-{export.revision}.{kind.ending}"
    if export.release is not None:
        edition = f"version-{export.release.number}"
    elif export.since is not None:
        edition = f"{export.since}-to-{export.revision}"
    else:
        edition = f"revision-{export.revision}"
    marker = "" if export.release else _closed_marker(row)
    parts = (_title(row), marker, kind.name, edition)
    return f"{'-'.join(filter(None, parts))}.{kind.ending}"


def _title(row: PlanRow) -> str:
    """Return the title for a file name, with the option's letter so that no two names collide."""
    title = slugify(row.title)[:80].strip("-") or "plan"
    part = "" if row.is_first else slugify(row.part)
    return title if title.endswith(part) else f"{title}-{part}"


def _closed_marker(row: PlanRow) -> str:
    return "not-chosen" if row.is_closed else ""


def document_response(
    row: PlanRow, export: Export | OfferDocument, make: Callable[..., HttpResponse] = HttpResponse
) -> HttpResponse | None:
    """Return a response that downloads the document ``export``, or None if there is no file.

    ``make`` is the response class or factory to use.
    """
    if export.state != Export.State.DONE:
        return None
    try:
        with export.file.open("rb") as file:
            data = file.read()
    except FileNotFoundError:
        return None
    if isinstance(export, Export) and export.release is not None and export.kind == BUILD_PLAN:
        data = with_answer(export.release, data)
    headers = file_headers(document_name(row, export))
    return make(data, content_type=KINDS[export.kind].content_type, headers=headers)
