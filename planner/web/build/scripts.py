"""Downloads one script of the build kit."""

from uuid import UUID

from django.http import Http404, HttpResponse
from django.views.decorators.http import require_safe

from planner.engine.documents.build_steps.script_folder import script_folder
from planner.web.http.requests import PageRequest, file_headers
from planner.web.parts.plan_access import open_plan, plan_page


@plan_page
@require_safe
def download(request: PageRequest, code: UUID, script: str) -> HttpResponse:
    data = script_folder(open_plan(request, code).plan).get(script)
    if data is None:
        raise Http404("The build kit has no such script.")
    return HttpResponse(data, content_type="application/octet-stream", headers=file_headers(script))
