"""The sample build plan, which shows visitors without an account what Clusterwright produces.

It is made from an example file and never from the database, so it contains nothing of any team.
"""

import datetime
import hashlib
from dataclasses import replace
from functools import cache, lru_cache
from typing import NamedTuple

from django.http import HttpRequest, HttpResponse
from django.template.loader import render_to_string
from django.utils import timezone
from django.utils.safestring import SafeString
from django.views.decorators.cache import cache_control
from django.views.decorators.http import etag, require_safe

from planner.engine import plan_json
from planner.engine.core.plan import Plan
from planner.engine.documents.content.document_info import DocumentInfo
from planner.engine.documents.html import document_context
from planner.engine.documents.printing import build_plan_document
from planner.paths import PACKAGE
from planner.web.http.document_style import style_address

EXAMPLE = PACKAGE / "examples" / "iscsi-2node-2025.json"


class RenderedPage(NamedTuple):
    html: str
    etag: str


@cache
def sample_plan() -> Plan:
    """Return the example plan that signed-out visitors see."""
    return plan_json.loads(EXAMPLE.read_text("utf-8"))


@cache
def sample_drawing() -> SafeString:
    """Return the drawing of the example's cluster, for the sign-in and setup pages."""
    return render_to_string("account/_sample_drawing.html", {"plan": sample_plan()})


@lru_cache(maxsize=1)
def _render(day: datetime.date) -> RenderedPage:
    """Render the page once a day, because it is dated and some rules depend on the date."""
    info = DocumentInfo(made_on=day.isoformat(), team="Clusterwright sample")
    document = build_plan_document(sample_plan(), info)
    subtitle = f"{document.subtitle} (a fictitious client)"
    document = replace(document, kind="Sample build plan", subtitle=subtitle)
    context = document_context(document, style=style_address(document.accent))
    html = render_to_string("help/sample_build_plan.html", context)
    return RenderedPage(html, hashlib.sha256(html.encode()).hexdigest())


@require_safe
@cache_control(private=True, no_cache=True)
@etag(lambda request: _render(timezone.localdate()).etag)
def page(request: HttpRequest) -> HttpResponse:
    """Show the example's build plan, which is the same for every visitor."""
    return HttpResponse(_render(timezone.localdate()).html)
