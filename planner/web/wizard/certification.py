"""The wizard's step for the Windows Server Catalog status of each kind of server and card."""

import re
from collections import Counter
from collections.abc import Iterator
from dataclasses import dataclass, replace
from typing import Any

from crispy_forms.layout import Layout
from django.forms import BoundField
from django.utils import timezone

from planner.core.formatting import choice, gbps
from planner.core.grouping import common
from planner.core.hardware import (
    HardwareKey,
    LikeParts,
    change_parts,
    entered_card,
    hardware_kinds,
    model_name,
    split_vendor,
)
from planner.core.labels import version_name
from planner.core.name_ranges import abbreviate_names
from planner.core.plan import Plan
from planner.schema import Certification, Hba, Nic, Node, StorageArray
from planner.web.wizard.fields import Choice, Option, TextField
from planner.web.wizard.step_form import Include, Live, MoreOptions, StepForm, stacked

MAX_NAMES = 3  # in a label
KINDS = {Node: "server", Nic: "nic", Hba: "hba", StorageArray: "array"}
FIELD = re.compile(rf"((?:{'|'.join(KINDS.values())})_[1-9][0-9]?)_(?:model|status)")
STATUSES = (
    Option("certified", "Certified"),
    Option("not_certified", "Not certified"),
    Option("unknown", "Not checked"),
)


@dataclass(frozen=True, slots=True)
class Model:
    """A hardware model in a plan. ``number`` is its position among the models of its kind."""

    like: LikeParts
    number: int
    label: str

    @property
    def key(self) -> str:
        """Return the start of the names of the model's fields."""
        return f"{KINDS[self.like.kind]}_{self.number}"

    @property
    def status(self) -> str | None:
        """Return the status for the version that the parts run, or None if it varies."""
        return common(map(self._status, self.like.parts.values()))

    @property
    def is_unchecked(self) -> bool:
        """Return whether any of the parts has yet to be looked up."""
        return "unknown" in map(self._status, self.like.parts.values())

    def _status(self, part: Any) -> str:
        certification = part.certification
        if certification is None or certification.windows_server not in (None, self.like.version):
            return "unknown"
        if certification.status == "certified" and certification.windows_server is None:
            return "unknown"
        return certification.status or "unknown"

    @property
    def quantity(self) -> str:
        number = len(self.like.parts)
        is_port = self.like.kind in (Nic, Hba)
        return (
            f"{number} port{'s' * (number > 1)}" if is_port else f"\N{MULTIPLICATION SIGN} {number}"
        )

    @property
    def remark(self) -> str:
        if self.status is None:
            return "The status differs between these components."
        certification = self.like.first.certification
        if certification and certification.windows_server not in (None, self.like.version):
            return f"It was checked only for {version_name(certification.windows_server)}."
        if (
            certification
            and certification.status == "certified"
            and certification.windows_server is None
        ):
            return "It is marked as certified, but the Windows Server version is not set."
        return ""


def models_of(plan: Plan) -> list[Model]:
    """Return the models of a plan's servers, network adapters, HBAs and arrays."""
    groups = hardware_kinds(plan)
    total, seen = Counter(group.kind for group in groups), Counter[type]()
    models = []
    for like in groups:
        seen[like.kind] += 1
        models.append(Model(like, seen[like.kind], _label(plan, like, total[like.kind] > 1)))
    return models


def _label(plan: Plan, like: LikeParts, is_one_of_several: bool) -> str:
    is_file_server = like.kind is StorageArray and plan.type_of(like.first) == "smb"
    names = {Node: "Server", Nic: "Network adapter", Hba: "HBA", StorageArray: "Storage array"}
    label = "File server" if is_file_server else names[like.kind]
    cards = [
        *dict.fromkeys(filter(None, (entered_card(plan, *item) for item in like.parts.items())))
    ]
    if not is_one_of_several:
        return f"{label} ({cards[0]})" if len(cards) == 1 else label
    return f"{label} ({', '.join(_details(plan, like, cards))})"


def _details(plan: Plan, like: LikeParts, cards: list[str]) -> Iterator[str]:
    """Yield what tells a group from the others of its kind, in the terms of the earlier steps."""
    owners = dict.fromkeys(owner for _, owner, _ in like.parts)
    if like.kind in (Nic, Hba):
        names = cards or dict.fromkeys(port for _, _, port in like.parts)
        location = f" in {abbreviate_names(owners, MAX_NAMES)}" * (len(owners) < len(plan.nodes))
        yield abbreviate_names(names, MAX_NAMES) + location
        if not cards and (speed_gbps := common(part.speed_gbps for part in like.parts.values())):
            yield gbps(speed_gbps)
        return
    yield abbreviate_names(owners, MAX_NAMES)
    if like.kind is Node and (vendor := like.first.processor.vendor):
        yield choice(vendor, "Processor.vendor")


class CertificationForm(StepForm):
    """On the page with all steps, other answers can change the models, so the rows follow them."""

    def questions(self) -> None:
        self.models = models_of(self.plan)
        self.status_fields: dict[str, str] = {}  # for the rows that another version reopens
        statuses = self._statuses_for_new_version()
        for model in self.models:
            status = statuses.get(model.key, model.status)
            if status != model.status:
                self._ask_again(model)
            self._ask_for(model.key, model.label, model_name(model.like.first), status)
        names = self.sent if "storage" in self.sent else ()
        for key in (match[1] for name in names if (match := FIELD.fullmatch(name))):
            if f"{key}_model" not in self.fields:
                self._ask_for(key, "Added hardware", None, "unknown")

    def _statuses_for_new_version(self) -> dict[str, str | None]:
        """Return each row's status for another Windows Server version that the page selects."""
        if self.version == self.plan.windows_server:
            return {}
        models = models_of(replace(self.plan, windows_server=self.version))
        return {model.key: model.status for model in models}

    def _ask_again(self, model: Model) -> None:
        """Give a row a new field, so that an answer for the former version is not carried over."""
        entered = self.sent.get(self._status_field(model.key), model.status)
        self.status_fields[model.key] = f"{model.key}_status{self.version}"
        if entered != model.status:
            self.sent = {self._status_field(model.key): entered, **self.sent}

    def _status_field(self, key: str) -> str:
        return self.status_fields.get(key, f"{key}_status")

    def _ask_for(self, key: str, label: str, model: str | None, status: str | None) -> None:
        model_field = TextField(f"{label}: model", placeholder="Model (optional)")
        self.ask(f"{key}_model", model_field, model, plain_label=f"{label} model")
        choice = Choice(f"{label}: certification", STATUSES)
        self.ask(self._status_field(key), choice, status, plain_label=f"{label} certification")

    def layout(self) -> Layout:
        return stacked(Live("models", Include("wizard/_models.html", *self.fields)), MoreOptions())

    def follow(self, result: Plan) -> None:
        super().follow(result)
        for model in self.models:
            if f"{model.key}_model" not in self.fields:
                self._ask_for(model.key, model.label, None, "unknown")
            self[f"{model.key}_model"].label = f"{model.label}: model"
            self[self._status_field(model.key)].label = f"{model.label}: certification"
        self.data = {**self.shown, **self.data}

    @property
    def rows(self) -> Iterator[tuple[Model, BoundField, BoundField]]:
        for model in self.models:
            yield model, self[f"{model.key}_model"], self[self._status_field(model.key)]

    def contested_by(self, name: str) -> tuple[str, ...]:
        """Include a named model, because its status says nothing about one that replaces it."""
        model = f"{name.rpartition('_')[0]}_model"
        return (name, model) if self.shown[model] else (name,)

    def ambiguous_fields(self) -> list[str]:
        """Return the changed fields of each kind of hardware that now has other rows."""
        sent_rows = {match[1] for name in self.sent if (match := FIELD.fullmatch(name))}
        other_rows = sent_rows ^ {model.key for model in self.models}
        kinds = {key.partition("_")[0] for key in other_rows}
        return [name for name in self.shown if name.partition("_")[0] in kinds and self.has(name)]

    def edit(self, plan: Plan) -> Plan:
        """Apply each row to the model in its position, since other steps may have changed it."""
        self.models = models_of(plan)
        if not self.has(*self.shown):
            return plan
        rows = {place: model for model in self.models for place in model.like.parts}

        def edit_part(place: HardwareKey, part: Any) -> Any:
            return self._edit_part(part, rows[place]) if place in rows else part

        return change_parts(plan, edit_part)

    def _edit_part(self, part: Any, model: Model) -> Any:
        key = model.key
        certification = part.certification or Certification()
        if self.has(f"{key}_model"):
            name = self.value(f"{key}_model")
            if isinstance(part, Nic | Hba):
                part = replace(part, model=name)
            else:
                vendor, name = split_vendor(name or "")
                part = replace(part, vendor=vendor, model=name)
            if self.shown[f"{key}_model"] and part.certification:
                # The catalog page and the note were about the former model.
                certification = replace(certification, catalog_url=None, note=None)
                part = replace(part, certification=certification)
        status = self.value(self._status_field(key))
        if not (status and self.has(self._status_field(key))):
            return part
        if status == "unknown":
            unchecked = replace(certification, status=None, windows_server=None, checked_on=None)
            return replace(part, certification=None if unchecked == Certification() else unchecked)
        today = timezone.localdate().isoformat()
        result = replace(
            certification, status=status, windows_server=model.like.version, checked_on=today
        )
        return replace(part, certification=result)
