"""The page that shows what was read from an uploaded or pasted list before it is saved.

Nothing is stored in between. The page carries the posted fields and files, and posts them to the
same view again when the user confirms.
"""

import base64
from collections.abc import Sequence
from dataclasses import dataclass
from typing import Any

from django.core.exceptions import SuspiciousOperation
from django.core.files.uploadedfile import SimpleUploadedFile, UploadedFile
from django.http import HttpRequest, HttpResponse
from django.shortcuts import render
from django.utils.datastructures import MultiValueDict

from planner.engine.importers.import_report import ImportReport
from planner.models import Plan as PlanRow
from planner.web.http.rate_limits import PREVIEWED_FILE

CONFIRMED = "confirmed"
MAX_SHOWN = 200  # rows


@dataclass(frozen=True, slots=True, kw_only=True)
class ListPreview:
    """The content of a preview page.

    ``summary`` is a sentence about what was read, and ``rows`` holds the texts below ``headers``.
    ``figures`` names the headers of numeric columns. ``back`` is the label and URL of the page
    with the upload form. ``alternative`` is the name and the label of a second button.
    """

    title: str
    summary: str
    button: str
    back: tuple[str, str]
    report: ImportReport
    headers: Sequence[str]
    rows: Sequence[Sequence[str]]
    figures: Sequence[str] = ()
    alternative: tuple[str, str] | None = None


def is_confirmed(request: HttpRequest) -> bool:
    return CONFIRMED in request.POST


def posted_files(request: HttpRequest) -> MultiValueDict[str, UploadedFile[Any]]:
    """Return the uploaded files, or those that a preview page has posted again as "file"."""
    if PREVIEWED_FILE not in request.POST:
        return request.FILES
    files = [_decode_file(text) for text in request.POST.getlist(PREVIEWED_FILE)]
    return MultiValueDict({"file": files})


def render_preview(
    request: HttpRequest, preview: ListPreview, row: PlanRow | None = None
) -> HttpResponse:
    """Show a preview of the posted list. ``row`` is the plan that it is imported into, if any."""
    files = posted_files(request).getlist("file")
    special_fields = ("csrfmiddlewaretoken", PREVIEWED_FILE, CONFIRMED, "rows")
    fields = [(name, value) for name, value in request.POST.items() if name not in special_fields]
    fields += [(PREVIEWED_FILE, _encode_file(file)) for file in files]
    lines = [list(zip(preview.headers, cells, strict=True)) for cells in preview.rows[:MAX_SHOWN]]
    context: dict[str, object] = {
        "preview": preview,
        "names": ", ".join(file.name or "" for file in files),
        "fields": fields,
        "pasted": "" if files else request.POST.get("rows", ""),
        "lines": lines,
    }
    if row:
        context["row"] = row
    return render(request, "parts/list_preview.html", context)


def _encode_file(file: UploadedFile[Any]) -> str:
    """Return a file as the value of a hidden field: its content in Base64, a space and its name."""
    file.seek(0)
    return f"{base64.b64encode(file.read()).decode()} {file.name}"


def _decode_file(text: str) -> UploadedFile[Any]:
    content, _, name = text.partition(" ")
    try:
        return SimpleUploadedFile(name, base64.b64decode(content, validate=True))
    except ValueError:
        raise SuspiciousOperation("the previewed file was changed") from None
