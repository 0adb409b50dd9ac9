"""The Storage step's question about the array's controllers."""

from typing import Any

from planner.core.array_types import is_active_passive, is_single_controller_nas
from planner.core.guessed_hardware import has_guessed_controllers
from planner.designer.questions.shared_storage import controllers
from planner.schema import StorageArray
from planner.web.wizard.fields import Choice, Option
from planner.web.wizard.step_form import StepForm

CONTROLLERS = {"1": "One", "2": "Two", "standby": "Two, one on standby"}
CHOSEN_TWO = "two"


def ask(form: StepForm, storage_type: str | None) -> None:
    """Preselect the stored number, unless it is a guess about the client's array."""
    arrays = form.plan.storage.arrays
    if not arrays:
        count = "2"
    elif any(has_guessed_controllers(form.plan, array) for array in arrays):
        count = ""
    else:
        count = str(controllers(form.plan) or "")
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
    if count and count not in CONTROLLERS:
        options.append(Option(count, count))
    selection = "standby" if form.answers.standby else count
    suggested = _for_typed_model(form, storage_type)
    if suggested and count == "2" and not form.answers.standby:
        # A "2" that was merely preselected must not count as the answer for this model.
        selection = suggested
        options[1] = options[1]._replace(value=CHOSEN_TWO)
        if form.sent.get("controllers") == "2":
            form.override_input("controllers", selection)
    elif form.sent.get("controllers") == CHOSEN_TWO:
        form.override_input("controllers", "2")
    form.ask("controllers", Choice("Controllers", options), selection)


def _for_typed_model(form: StepForm, storage_type: str | None) -> str:
    """Return the selection that a newly typed model implies, or "" if it implies no other."""
    if form.answers.controllers or form.plan.is_change:
        return ""
    arrays = form.plan.storage.arrays
    typed = StorageArray(name="", model=form.sent.get("array"))
    if is_single_controller_nas(typed) and not any(map(is_single_controller_nas, arrays)):
        return "1"
    is_direct = storage_type == "iscsi" and form.sent.get("storage_cabling") == "direct"
    was_passive = any(is_active_passive(array, form.plan.type_of(array)) for array in arrays)
    is_passive = is_active_passive(typed, storage_type)
    return (
        "standby" if is_passive and not (was_passive or is_direct or form.plan.is_existing) else ""
    )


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
    count = 2 if selection in ("standby", CHOSEN_TWO) else int(selection)
    return {"controllers": count, "standby": selection == "standby"}
