"""Reads the form submitted from a plan editing page and saves it."""

from dataclasses import dataclass, field

from django.http import QueryDict

from planner.engine.core.text.subject_labels import position_text
from planner.services.plans.merging import ConflictChoices, FaultyPlanError, StaleSaveError
from planner.services.plans.revisions import plan_as_of
from planner.services.plans.saving import Saved, save_with_others
from planner.services.plans.shared_changes import SharedChangeError
from planner.web.http.recovered_input import take_input
from planner.web.http.requests import PageRequest
from planner.web.parts.grid.merge_conflicts import read_conflict_choices
from planner.web.parts.grid.page_form import PageForm
from planner.web.parts.grid.undo import message_saved
from planner.web.parts.plan_access import OpenedPlan, version_seen


@dataclass(slots=True)
class Submission:
    """A submitted plan form and the outcome of saving it.

    ``data`` is either the POST data or input that was recovered after the session expired.
    ``version`` is the number of the plan revision that the form was rendered from.
    """

    data: QueryDict | None
    version: int
    restored: bool = False
    choices: ConflictChoices = field(default_factory=ConflictChoices)
    conflict: StaleSaveError | None = None
    saved: Saved | None = None


def submission(request: PageRequest, opened: OpenedPlan) -> Submission:
    """Return the POST data, or input recovered after a session expired, as a ``Submission``.

    Also set ``opened.plan`` to the revision that the form was rendered from, so that the values are
    compared with what the user saw. Later revisions are merged on save.
    """
    is_posted = request.method == "POST"
    recovered_input = take_input(request) if opened.editable and not is_posted else None
    version = version_seen(
        request, opened.row, recovered_input.get("version", "") if recovered_input else ""
    )
    opened.plan = plan_as_of(opened.row, version, opened.plan)
    if not is_posted:
        return Submission(recovered_input, version, restored=recovered_input is not None)
    choices = read_conflict_choices(request.POST) if "seen" in request.POST else ConflictChoices()
    return Submission(request.POST, version, choices=choices)


def save_section(
    request: PageRequest, opened: OpenedPlan, form: PageForm, submitted: Submission
) -> bool:
    """Save the form's values to the plan and return whether that succeeded.

    Errors are added to the form. ``submitted`` records any merge conflict.
    """
    if not form.is_valid():
        return False
    try:
        submitted.saved = save_with_others(
            row=opened.row,
            plan=form.apply_changes(),
            version=submitted.version,
            by=request.user,
            choices=submitted.choices,
            designs=True,
            is_checked=True,
        )
    except StaleSaveError as error:
        submitted.conflict = error
        return False
    except SharedChangeError as error:
        form.add_error(str(error))
        return False
    except FaultyPlanError as error:
        for fault in error.references:
            form.add_error(f"{position_text(error.plan, fault.place)} {fault.message}")
        return False
    message_saved(request, submitted.saved)
    return True
