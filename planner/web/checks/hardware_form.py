"""The form that asks which hardware is being ordered: a known model or values entered by hand."""

from collections.abc import Iterable, Mapping
from dataclasses import replace
from typing import Any, NamedTuple

from django import forms
from django.utils import timezone

from planner.engine.core.hardware.components import (
    HardwareKey,
    HardwareModel,
    change_parts,
    with_model,
)
from planner.engine.core.hardware.like_parts import LikeParts
from planner.engine.core.hardware.model_changes import follow_model_changes
from planner.engine.core.plan import Plan
from planner.engine.core.text.formatting import and_list
from planner.engine.core.text.labels import version_name
from planner.engine.schema import Certification, Nic, Node
from planner.engine.schema.field_info import FieldInfo
from planner.engine.schema.fields import Version
from planner.services.teams.known_models import KnownModel
from planner.web.checks.question_forms import QuestionForm, ValueInput, wizard_field
from planner.web.parts.findings.question_list import FormTopic

OTHER = "other"  # choice for a model that is not listed
CATALOG_FIELDS = ("status", "checked_on", "catalog_url")


class ModelChoice(NamedTuple):
    name: str
    model: KnownModel
    warning: str


class HardwareForm(QuestionForm):
    """Form for the values and certification shared by all devices of one hardware model.

    Choosing a known model fills in its values, and values entered by hand take precedence.
    """

    library_size = 0  # set if the library is too large to list and must be searched

    known = forms.ChoiceField(label="Model", required=False)

    def __init__(
        self,
        data: Any,
        *,
        question: FormTopic,
        plan: Plan,
        hardware: LikeParts,
        models: Mapping[str, KnownModel],
    ) -> None:
        super().__init__(data, question=question, plan=plan)
        self.hardware = hardware
        self.models = models
        field: forms.ChoiceField = self.fields["known"]  # type: ignore[assignment]
        field.choices = [(name, name) for name in (*models, OTHER)]
        certification = self._certification(hardware.first)
        self.fields |= {
            name: wizard_field(Certification, name, getattr(certification, name), plan)
            for name in CATALOG_FIELDS
        }

    @property
    def inputs_by_field(self) -> list[tuple[FieldInfo, list[ValueInput]]]:
        """Return the form's inputs as (field description, inputs) pairs for display.

        There is one pair per hardware field, and a last pair for the certification inputs.
        """
        inputs = [ValueInput(str(self.fields[name].label), self[name]) for name in CATALOG_FIELDS]
        version = version_name(self.hardware.version)
        return [*super().inputs_by_field, (FieldInfo(f"Certification for {version}"), inputs)]

    @property
    def listed_models(self) -> list[ModelChoice]:
        """Return the known models to choose from, with the undersized ones last."""
        choices = [
            ModelChoice(name, model, self._shortfall(model)) for name, model in self.models.items()
        ]
        return sorted(choices, key=lambda choice: bool(choice.warning))

    def _shortfall(self, known: KnownModel) -> str:
        """Return a warning if choosing a model would make the planned hardware smaller, or ""."""
        if (model := known.model) is None:
            return ""
        planned = self.hardware.first
        replacement = with_model(planned, model, self.hardware.version)
        shortfalls = [
            f"{new:,g} instead of {old:,g} {unit}"
            for (old, unit), (new, _) in zip(_sizes(planned), _sizes(replacement), strict=True)
            if old and new and new < old
        ]
        return f"Smaller than the design: {and_list(shortfalls)}." if shortfalls else ""

    @property
    def is_looked_up(self) -> bool:
        """Return whether the user changed any of the catalog certification fields."""
        return any(name in self.changed_data for name in CATALOG_FIELDS)

    def _certification(self, part: Any) -> Certification:
        """Return the certification of device ``part`` for the plan's Windows Server version.

        Return an empty ``Certification`` if the device has none, or has one for another version.
        """
        certification: Certification | None = part.certification
        if certification and certification.windows_server in (None, self.hardware.version):
            return certification
        return Certification()

    def clean(self) -> dict[str, Any]:
        """Validate the entered result of looking up the model in the Windows Server Catalog.

        The lookup date must not be in the future. A date or URL requires a result, and a result
        requires a model name.
        """
        values = self.cleaned_data
        if values.get("known") in self.models or not self.is_looked_up:
            return values
        day = values.get("checked_on")
        if day and day > timezone.localdate().isoformat():
            self.add_error("checked_on", "Enter today's date or an earlier date.")
        if not values.get("status") and (day or values.get("catalog_url")):
            self.add_error("status", "Select a certification result, or clear the date and URL.")
        model_key = next(key for key, question in self.values.items() if question.field == "model")
        # An invalid entry is absent from the cleaned data, and already has its own error.
        is_model_blank = model_key in values and values[model_key] is None
        if values.get("status") and is_model_blank:
            self.add_error(model_key, "Enter the model that you looked up.")
        return values

    def apply_to_plan(self, plan: Plan) -> Plan:
        """Return the plan with the chosen model applied, overridden by the entered values.

        A server model also supplies a model for each of the server's NICs that has none yet.
        """
        known_model = self.models.get(self.cleaned_data["known"])
        model, nic_models = known_model.read() if known_model else (None, [])
        version = self.hardware.version

        def update_part(key: HardwareKey, part: Any) -> Any:
            if isinstance(part, Nic) and not part.model and self._covers_node_of(key):
                return _with_model_of_same_speed(part, nic_models, version)
            if key not in self.hardware.parts:
                return part
            if model:
                part = with_model(part, model, version)
            if self.is_looked_up:
                part = replace(part, certification=self._build_certification(part))
            return part

        updated_plan = change_parts(plan, update_part)
        # A known model brings its own certification, which only a typed model can make void.
        before = plan if self.is_looked_up else updated_plan
        return follow_model_changes(before, super().apply_to_plan(updated_plan))

    def _covers_node_of(self, nic_key: HardwareKey) -> bool:
        """Return whether this form asks about the server that contains a NIC."""
        _, node_name, _ = nic_key
        return (Node, node_name, "") in self.hardware.parts

    def _build_certification(self, part: Any) -> Certification | None:
        old = self._certification(part)
        new = {name: self.cleaned_data[name] for name in CATALOG_FIELDS}
        if not new["status"]:
            return Certification(note=old.note) if old.note else None
        new["checked_on"] = new["checked_on"] or timezone.localdate().isoformat()
        return replace(old, windows_server=self.hardware.version, **new)


def _with_model_of_same_speed(nic: Nic, models: Iterable[HardwareModel], version: Version) -> Any:
    for model in models:
        if model.part.speed_gbps == nic.speed_gbps:
            return with_model(nic, model, version)
    return nic


def _sizes(part: object) -> list[tuple[float | None, str]]:
    """Return the (value, unit) pairs of a server or NIC that the design depends on."""
    if isinstance(part, Node):
        return [(part.processor.cores, "cores"), (part.memory_gib, "GiB of memory")]
    return [(part.speed_gbps, "Gbit/s")] if isinstance(part, Nic) else []
