"""Reads where a form that was saved on the way out leads."""

import re

from django.http import HttpRequest
from django.utils.http import url_has_allowed_host_and_scheme

from planner.models import Plan as PlanRow

PATH_IN_PLAN = re.compile(r"(?:[a-z0-9-]+/)*(?:[?#].*)?")


def requested_url(request: HttpRequest, row: PlanRow) -> str | None:
    """Return the page in ``goto``, which is either relative to the plan or on this site."""
    path = request.POST.get("goto")
    if path is not None and PATH_IN_PLAN.fullmatch(path):
        return row.get_absolute_url() + path
    if path and path.startswith("/") and url_has_allowed_host_and_scheme(path, allowed_hosts=None):
        return path
    return None
