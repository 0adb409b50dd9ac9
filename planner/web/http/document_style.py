"""Serve the style sheet for documents that a page displays in a frame."""

from django.http import Http404, HttpRequest, HttpResponse
from django.templatetags.static import static
from django.urls import reverse
from django.views.decorators.http import require_safe

from planner.engine.core.branding import InvalidBrandingError, check_accent
from planner.engine.core.paper import DEFAULT_PAPER, PAPERS
from planner.engine.documents.html import document_style
from planner.services.documents.cache_key import document_format

DAY_S = 24 * 3600


def style_address(accent: str, paper: str = DEFAULT_PAPER) -> str:
    """Return the style sheet URL for a paper size and an accent color given as ``#rrggbb``.

    The URL changes whenever the content does, so browsers can cache it.
    """
    return f"{reverse('document-style', args=[accent[1:]])}?{document_format()}&paper={paper}"


@require_safe
def page(request: HttpRequest, color: str) -> HttpResponse:
    """Serve the document style sheet with a team's accent color and paper size."""
    accent = f"#{color}"
    paper = request.GET.get("paper", DEFAULT_PAPER)
    if paper not in PAPERS:
        raise Http404
    try:
        check_accent(accent)
    except InvalidBrandingError:
        raise Http404 from None
    text = document_style(accent, static("fonts/inter-web.woff2"), paper)
    headers = {"Cache-Control": f"public, max-age={DAY_S}"}
    return HttpResponse(text, content_type="text/css; charset=utf-8", headers=headers)
