"""Gives all nodes the size that a save entered for some of them."""

from uuid import UUID

from django.contrib import messages
from django.http import HttpResponse
from django.views.decorators.http import require_POST

from planner.engine.core.paths import with_value
from planner.engine.designer.followed import sizes_made_up_for
from planner.services.plans.revisions import plan_as_of
from planner.services.plans.saving import save_plan
from planner.web.http.requests import PageRequest
from planner.web.parts.grid.undo import go_back, message_done
from planner.web.parts.plan_access import may_see_revision, open_plan, plan_page, read_version


@plan_page
@require_POST
def align(request: PageRequest, code: UUID) -> HttpResponse:
    opened = open_plan(request, code)
    row, plan = opened.row, opened.plan
    sizes = {}
    if read_version(request, row) == row.version > 1 and may_see_revision(row, row.version - 1):
        sizes = sizes_made_up_for(plan_as_of(row, row.version - 1, plan), plan)
    if not sizes:
        messages.info(request, "The plan has changed since, so enter the sizes in the grid.")
        return go_back(request, row)
    for pattern, size in sizes.items():
        plan = with_value(plan, pattern, size)
    row = save_plan(row=row, plan=plan, version=row.version, by=request.user, designs=True)
    message_done(request, row, "All nodes now have the same size.")
    return go_back(request, row)
