"""The wizard's step for the Windows Server Catalog status of each kind of server and card."""

import re
from collections.abc import Iterator
from dataclasses import replace
from typing import Any

from crispy_forms.layout import Layout
from django.forms import BoundField, CharField, HiddenInput
from django.utils import timezone

from planner.engine.core.hardware.components import HardwareKey, change_parts, model_name
from planner.engine.core.hardware.model_changes import follow_model_changes, is_other_model
from planner.engine.core.plan import Plan
from planner.engine.schema import Certification, Hba, Nic, Node, StorageArray
from planner.web.design.wizard.fields import Choice, Option, TextField
from planner.web.design.wizard.layout import Include, Live, MoreOptions, stacked
from planner.web.design.wizard.product_names import split_product
from planner.web.design.wizard.step_form import StepForm
from planner.web.parts.wizard_steps.hardware_models import KINDS, HardwareModel, models_of

FIELD = re.compile(rf"(?P<row>(?:{'|'.join(KINDS.values())})_[1-9][0-9]?)_(?:model|status)")
STATUSES = (
    Option("certified", "Certified"),
    Option("not_certified", "Not certified"),
    Option("unknown", "Not checked"),
)


class CertificationForm(StepForm):
    """Has a row for each hardware model, with fields such as ``nic_1_model`` and ``nic_1_status``.

    On the page with all steps, other answers can add models or select another Windows Server
    version before anything is saved. The rows follow those answers.
    """

    device_kinds = (Node, StorageArray)

    def questions(self) -> None:
        self.models = models_of(self.plan)
        self.renamed_status_fields: dict[str, str] = {}  # by row key
        self.replaced_rows: set[str] = set()  # the keys of those in which another model was typed
        statuses = self._statuses_for_new_version()
        for model in self.models:
            status = statuses.get(model.key, model.status)
            if status != model.status:
                self._rename_status_field(model)
            self._ask_for(model.key, model.label, model_name(model.devices.first), status)
            self._follow_typed_model(model.key)
        is_page_with_all_steps = "storage" in self.sent
        if is_page_with_all_steps:  # It may have rows for hardware that is not saved yet.
            for key in self._sent_row_keys():
                if f"{key}_model" not in self.fields:
                    self._ask_for(key, "Added hardware", None, "unknown")

    def _follow_typed_model(self, key: str) -> None:
        """Reset a row's status for another model, and restore it if the saved model returns.

        The browser still sends the status that was preselected for the saved model. The same status
        counts as an answer only after the page has shown the reset, which a hidden field records.
        """
        saved_name = self.initial_texts[f"{key}_model"]
        status_field = self._status_field(key)
        saved_status = self.initial_texts[status_field]
        sent_status = self.sent.get(status_field, saved_status)
        reset_field = f"{key}_reset_from"
        was_reset = self.sent.get(reset_field) == saved_status
        if not is_other_model(saved_name, self.sent.get(f"{key}_model", saved_name)):
            if was_reset and sent_status != "not_certified":  # A warning is never overruled.
                self.override_input(status_field, saved_status)
            return
        self.replaced_rows.add(key)
        if saved_status == "unknown":
            return
        if sent_status == saved_status and not was_reset:
            self.override_input(status_field, "unknown")
        self.ask(reset_field, CharField(required=False, widget=HiddenInput), saved_status)
        self.override_input(reset_field, saved_status)

    def _sent_row_keys(self) -> list[str]:
        matches = (FIELD.fullmatch(name) for name in self.sent)
        return [match["row"] for match in matches if match]

    def _statuses_for_new_version(self) -> dict[str, str | None]:
        """Return each row's status for another Windows Server version that the page selects."""
        if self.version == self.plan.windows_server:
            return {}
        models = models_of(replace(self.plan, windows_server=self.version))
        return {model.key: model.status for model in models}

    def _rename_status_field(self, model: HardwareModel) -> None:
        """Rename a field such as ``nic_1_status`` to ``nic_1_status2025`` for a new version.

        The browser still sends the "certified" that was preselected for the former version, which
        must not count as an answer for this one. A status that the user changed is carried over.
        """
        new_name = f"{model.key}_status{self.version}"
        self.renamed_status_fields[model.key] = new_name
        sent_status = self.sent.get(f"{model.key}_status", model.status)
        if sent_status != model.status:
            self.preset_input(new_name, sent_status)

    def _status_field(self, key: str) -> str:
        return self.renamed_status_fields.get(key, f"{key}_status")

    def _ask_for(self, key: str, label: str, model: str | None, status: str | None) -> None:
        model_field = TextField(f"{label}: model", placeholder="Model (optional)")
        self.ask(f"{key}_model", model_field, model, plain_label=f"{label} model")
        choice = Choice(f"{label}: certification", STATUSES)
        self.ask(self._status_field(key), choice, status, plain_label=f"{label} certification")

    def layout(self) -> Layout:
        return stacked(
            Live("models", Include("design/nodes/_models.html", *self.fields)), MoreOptions()
        )

    def show_result(self, result: Plan) -> None:
        super().show_result(result)
        for model in self.models:
            if f"{model.key}_model" not in self.fields:
                self._ask_for(model.key, model.label, None, "unknown")
            self[f"{model.key}_model"].label = f"{model.label}: model"
            self[self._status_field(model.key)].label = f"{model.label}: certification"
        self.bind_added_fields()

    @property
    def rows(self) -> Iterator[tuple[HardwareModel, BoundField, BoundField, BoundField | None]]:
        """Yield each model with its name, its status and the hidden field of any reset status."""
        for model in self.models:
            reset_field = f"{model.key}_reset_from"
            reset = self[reset_field] if reset_field in self.fields else None
            yield model, self[f"{model.key}_model"], self[self._status_field(model.key)], reset

    def conflicting_fields(self, name: str) -> tuple[str, ...]:
        """Include the row's model, because a status is void if a colleague replaced the model."""
        row_key, _, _ = name.rpartition("_")
        model_field = f"{row_key}_model"
        return (name, model_field) if self.initial_texts[model_field] else (name,)

    def ambiguous_fields(self) -> list[str]:
        """Return the changed fields of each kind of hardware that has gained or lost rows."""

        def kind_of(name: str) -> str:
            return name.partition("_")[0]

        row_keys = {model.key for model in self.models}
        kinds = {kind_of(key) for key in row_keys.symmetric_difference(self._sent_row_keys())}
        return [name for name in self.changed_names if kind_of(name) in kinds]

    def edit(self, plan: Plan) -> Plan:
        """Apply each row to the model in its position, since other steps may have changed it."""
        self.models = models_of(plan)  # The page shows these rows too, even if none was changed.
        if not self.changed_names:
            return plan
        model_by_part = {key: model for model in self.models for key in model.devices.parts}

        def edit_name(key: HardwareKey, part: Any) -> Any:
            return self._with_model_name(part, model_by_part[key]) if key in model_by_part else part

        def edit_status(key: HardwareKey, part: Any) -> Any:
            return self._with_status(part, model_by_part[key]) if key in model_by_part else part

        named_plan = follow_model_changes(plan, change_parts(plan, edit_name))
        return change_parts(named_plan, edit_status)

    def _with_model_name(self, part: Any, model: HardwareModel) -> Any:
        field = f"{model.key}_model"
        if not self.is_changed(field):
            return part
        if isinstance(part, Nic | Hba):
            return replace(part, model=self.value(field))
        vendor, name = split_product(self.plan, self.value(field))
        return replace(part, vendor=vendor, model=name)

    def _with_status(self, part: Any, model: HardwareModel) -> Any:
        field = self._status_field(model.key)
        status = self.value(field)
        is_replaced = model.key in self.replaced_rows
        is_answered = status != "unknown" if is_replaced else self.is_changed(field)
        if not status or not is_answered:
            return part
        old = part.certification or Certification()
        if status == "unknown":
            new = replace(old, status=None, windows_server=None, checked_on=None)
        else:
            today = timezone.localdate().isoformat()
            new = replace(
                old, status=status, windows_server=model.devices.version, checked_on=today
            )
        return replace(part, certification=None if new == Certification() else new)
