"""Views that copy or remove an item in one of a plan section's lists."""

from collections.abc import Callable
from functools import partial
from uuid import UUID

from django.contrib import messages
from django.http import Http404, HttpResponse
from django.shortcuts import redirect, render
from django.views.decorators.http import require_http_methods, require_POST

from planner.engine.core.plan import Plan
from planner.engine.core.text.subject_labels import position_text
from planner.engine.plan_json import InvalidPlanError
from planner.models import Plan as PlanRow
from planner.services.plans.designing import other_clusters
from planner.services.plans.merging import StaleSaveError
from planner.services.plans.saving import save_edit
from planner.web.http.requests import PageRequest
from planner.web.parts.grid.list_actions import references_from_elsewhere, with_copies, without_item
from planner.web.parts.grid.list_spec import ListSpec
from planner.web.parts.grid.section import item_position, list_or_404
from planner.web.parts.grid.sections import PlanSection
from planner.web.parts.grid.undo import message_done
from planner.web.parts.plan_access import OpenedPlan, open_plan, plan_page, read_version


@plan_page
@require_POST
def copy_item(request: PageRequest, code: UUID, page: str, kind: str, number: int) -> HttpResponse:
    """Append a copy of an item to its list and redirect to the copy's page."""
    opened = open_plan(request, code)
    section, spec = growing_list_or_404(page, kind)
    items = spec.items(opened.plan)
    index = item_position(request.POST, items, number - 1)
    plan = with_copies(opened.plan, spec, index, others=other_clusters(opened.row, request.user))
    row = save_from_button(request, opened, plan)
    if row is None:
        return redirect(section.list_url(code, spec))
    name = spec.items(plan)[-1].name
    message_done(request, row, f"{name} was added as a copy of {items[index].name}.")
    return redirect("plan-item", code, section.page, spec.slug, len(items) + 1)


@plan_page
@require_http_methods(["GET", "HEAD", "POST"])
def remove_item(
    request: PageRequest, code: UUID, page: str, kind: str, number: int
) -> HttpResponse:
    """Remove a list item, asking for confirmation first if other objects refer to it.

    The confirmation page lists the references and offers to remove them too.
    """
    opened = open_plan(request, code)
    section, spec = growing_list_or_404(page, kind)
    if not opened.editable:
        raise Http404
    items = spec.items(opened.plan)
    index = item_position(request.POST or None, items, number - 1)
    places = references_from_elsewhere(opened.plan, spec, index)
    is_confirmed = not places or "references" in request.POST
    if request.method == "POST" and is_confirmed:
        row = save_from_button(request, opened, without_item(opened.plan, spec, index))
        if row is not None:
            message_done(request, row, f"{items[index].name} was removed.")
        return redirect(section.list_url(code, spec))
    context = {
        "row": opened.row,
        "list_url": section.list_url(code, spec),
        "spec": spec,
        "item": items[index],
        "number": index + 1,
        "places": [position_text(opened.plan, place).removesuffix(",") for place in places],
        "refused": request.method == "POST",
    }
    return render(request, "parts/grid/remove_item.html", context)


def growing_list_or_404(page: str, kind: str) -> tuple[PlanSection, ListSpec]:
    """Return the plan section and ``ListSpec`` for the URL segments ``page`` and ``kind``.

    Raise 404 if there is no such list, or if it does not allow adding and removing items.
    """
    section, spec = list_or_404(page, kind)
    if not spec.grows:
        raise Http404
    return section, spec


def save_from_button(
    request: PageRequest,
    opened: OpenedPlan,
    plan: Plan,
    summary: str = "",
    save: Callable[..., PlanRow] = save_edit,
) -> PlanRow | None:
    """Save ``plan`` after a one-click action, such as copying an item, and return its ``PlanRow``.

    ``summary`` describes the new revision, and ``save`` is the function that stores it. If the save
    conflicts with another change, show an error message and return None.
    """
    return try_saving(request, opened, partial(save, plan=plan, summary=summary))


def try_saving[T](request: PageRequest, opened: OpenedPlan, save: Callable[..., T]) -> T | None:
    """Call ``save`` with the row, the posted version and the user, or report a conflict."""
    version = read_version(request, opened.row)
    try:
        return save(row=opened.row, version=version, by=request.user)
    except StaleSaveError as error:
        other_author = error.by or "someone"
        messages.error(
            request,
            f"Your change was not saved because {other_author} edited the same item in the "
            "meantime. Try again.",
        )
    except InvalidPlanError:
        messages.error(
            request,
            "Your change was not saved because the plan was modified in the meantime. Try again.",
        )
    return None
