"""The tabs for arrays, volumes and the drives of the nodes."""

from uuid import UUID

from django.http import HttpResponse, HttpResponseRedirect
from django.shortcuts import redirect
from django.urls import reverse
from django.views.decorators.http import require_http_methods

from planner.engine.core.plan import Plan
from planner.engine.designer.stages.storage import has_simple_storage
from planner.web.http.requests import PageRequest
from planner.web.parts.grid.section import tab_page
from planner.web.parts.plan_access import recoverable_form_page

TYPE = "storage-type"  # the name of the field


@recoverable_form_page
@require_http_methods(["GET", "HEAD", "POST"])
def page(request: PageRequest, code: UUID, tab: str | None = None) -> HttpResponse:
    """Show or save the page.

    If the user asks for a redesign, everything except the new storage type is saved, and the wizard
    opens with that type selected. The button's value is the type that the page was showing.
    """
    new_type = request.POST.get(TYPE) if "redesign" in request.POST else None
    if new_type:
        posted = request.POST.copy()
        posted[TYPE] = request.POST["redesign"]
        request.POST = posted  # type: ignore[assignment]  # a mutable copy
    response = tab_page(request, code, "storage", tab, "design/details/storage.html", _facts, None)
    if new_type and isinstance(response, HttpResponseRedirect):
        return redirect(reverse("plan-wizard", args=[code, "storage"], query={"storage": new_type}))
    return response


def _facts(plan: Plan) -> dict[str, object]:
    can_redesign = plan.nodes and has_simple_storage(plan)
    return {"type_to_redesign": plan.storage.type if can_redesign else None}
