"""Reads what a request to the wizard asks for: the answers, and where to go after saving."""

from collections.abc import Sequence
from typing import Any

from django.urls import reverse

from planner.models import Plan as PlanRow
from planner.web.http.leaving import requested_url
from planner.web.http.recovered_input import take_input
from planner.web.http.requests import PageRequest
from planner.web.parts.wizard_steps.steps import LAST, Step, steps_for

PREVIEWS = ("check", "add_size", "fix")  # the buttons that save nothing
# The fields that are carried through a review or a question.
CARRIED = (
    "goto",
    "apply_fix",
    "import_vms",
    "as_option",
    "new_option",
    "new_networks",
    "reviewed",
    "resize",
)


def read_input(request: PageRequest) -> dict[str, Any]:
    """Return the posted or recovered answers, or those that a link presets in its query."""
    if request.method == "POST":
        return request.POST.dict()
    return (take_input(request) or request.GET).dict()


def wants_to_save(request: PageRequest) -> bool:
    return (
        request.method == "POST"
        and not request.htmx
        and not any(name in request.POST for name in PREVIEWS)
    )


def destination(request: PageRequest, row: PlanRow, steps: Sequence[Step]) -> str:
    """Return the page that the selected button leads to, which is the next step by default."""
    code = row.code
    plan_url = row.get_absolute_url()
    if "as_change" in request.POST:  # The change has other steps than the built plan.
        return plan_url + LAST.path
    if "apply_fix" in request.POST:
        if len(steps) == 1:
            return plan_url + steps[0].path
        query = {"new_option": "yes"} if "new_option" in request.POST else None
        return reverse("plan-wizard-all", args=[code], query=query)
    if "import_vms" in request.POST:
        origin = "workload" if len(steps) == 1 else "wizard"
        return reverse("plan-workload-import", args=[code], query={"from": origin})
    if url := requested_url(request, row):
        return url
    if len(steps) > 1:
        return plan_url + LAST.path
    all_steps = steps_for(row.document)
    return plan_url + all_steps[all_steps.index(steps[0]) + 1].path
