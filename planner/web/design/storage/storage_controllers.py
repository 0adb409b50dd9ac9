"""The Storage step's question about the array's controllers."""

from typing import Any

from planner.engine.core.editing.assumptions import assumed_fields
from planner.engine.core.hardware.array_types import is_active_passive, is_single_controller_nas
from planner.engine.core.running.guessed_hardware import has_guessed_controllers
from planner.engine.designer.questions.shared_storage import controllers
from planner.engine.designer.stages.controllers import STANDBY
from planner.engine.schema import StorageArray
from planner.web.design.wizard.fields import Choice, Option
from planner.web.design.wizard.layout import Live
from planner.web.design.wizard.step_form import StepForm
from planner.web.design.wizard.suggested_choice import suggested_layout

CONTROLLERS = {"1": "One", "2": "Two", "standby": "Two, one on standby"}


def ask(form: StepForm, storage_type: str | None) -> Live:
    """Add the question, and return its layout.

    A browser sends a preselected radio button just like one that the user selected. To tell them
    apart, the page also sends what was preselected, for as long as the user leaves it alone.
    """
    selection = _for_typed_model(form, storage_type) or _stored_selection(form)
    is_untouched = form.sent.get("controllers") == form.sent.get("controllers_suggested")
    if is_untouched and "controllers" in form.sent:
        form.override_input("controllers", selection)
    reasons = {}
    # A file server has no standby controller, but what the plan already says stays selectable.
    is_stored_with_standby = form.answers.standby and form.plan.storage.type == "smb"
    if storage_type == "smb" and not is_stored_with_standby:
        reasons["standby"] = "A standby controller requires a storage array."
        _deselect_standby(form)
    options = [
        Option(value, label, unavailable=reasons.get(value, ""))
        for value, label in CONTROLLERS.items()
    ]
    if selection and selection not in CONTROLLERS:
        options.append(Option(selection, selection))
    form.ask("controllers", Choice("Controllers", options), selection)
    return suggested_layout("controllers", selection if is_untouched else "")


def _stored_selection(form: StepForm) -> str:
    """Return what the plan says, unless it is a guess about the client's array."""
    arrays = form.plan.storage.arrays
    if form.answers.standby:
        return "standby"
    if any(has_guessed_controllers(form.plan, array) for array in arrays):
        return ""
    return str(controllers(form.plan) or "") if arrays else "2"


def _for_typed_model(form: StepForm, storage_type: str | None) -> str:
    """Return the selection that a newly typed model implies, or "" if it implies no other."""
    plan, answers = form.plan, form.answers
    is_answered = answers.controllers or (answers.standby and STANDBY not in assumed_fields(plan))
    if is_answered or plan.is_change or "array" not in form.sent or not _stored_selection(form):
        return ""

    def usual(array: StorageArray, kind: str | None, cabling: str | None) -> str:
        if is_single_controller_nas(array):
            return "1"
        has_own_addresses = kind == "iscsi" and cabling == "direct"
        if is_active_passive(array, kind) and not (has_own_addresses or plan.is_existing):
            return "standby"
        return "2"

    typed = StorageArray(name="", model=form.sent["array"])
    selection = usual(typed, storage_type, form.sent.get("storage_cabling"))
    former = [
        usual(array, plan.type_of(array), answers.storage_cabling) for array in plan.storage.arrays
    ]
    return "" if selection in former else selection


def _deselect_standby(form: StepForm) -> None:
    """Select two active controllers if standby is left over from another storage type."""
    stored_selection = "standby" if form.answers.standby else ""
    if form.sent.get("controllers", stored_selection) == "standby":
        form.override_input("controllers", "2")


def changed_answers(form: StepForm) -> dict[str, Any]:
    selection = form.value("controllers")
    # Saying who owns the storage also confirms the preselected controllers.
    is_confirmed = form.is_changed("owns_storage") and selection in CONTROLLERS
    if not selection or not (form.is_changed("controllers") or is_confirmed):
        return {}
    count = 2 if selection == "standby" else int(selection)
    return {"controllers": count, "standby": selection == "standby"}
