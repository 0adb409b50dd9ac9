"""The Networking step's questions about the switches: kept or new, model and speed."""

from dataclasses import replace
from functools import partial
from typing import Any

from crispy_forms.layout import Div

from planner.engine.core.plan import Plan
from planner.engine.core.running.baseline import is_client_hardware
from planner.engine.core.text import quantities
from planner.engine.designer.questions.kept_switches import kept_switches, switch_group
from planner.engine.designer.stages.switches import switch_names
from planner.engine.schema import Switch
from planner.web.design.storage.volume_table import NOT_KNOWN
from planner.web.design.wizard.fields import AmountField, TextField
from planner.web.design.wizard.layout import side_by_side, stacked
from planner.web.design.wizard.origins import KEPT, NEW, OriginChoice
from planner.web.design.wizard.step_form import StepForm

LAN_FIELDS = ("switch_model", "switch_speed")
STORAGE_FIELDS = ("storage_switch_model", "storage_switch_speed")
SWITCH_FIELDS = (*LAN_FIELDS, *STORAGE_FIELDS)
NEW_MODEL_FIELDS = {LAN_FIELDS: "new_switch_model", STORAGE_FIELDS: "new_storage_switch_model"}
OWNED_FIELDS = {LAN_FIELDS: "owns_switches", STORAGE_FIELDS: "owns_storage_switches"}


def _new_switches(plan: Plan, *, for_storage: bool) -> list[Switch]:
    group = switch_group(plan, for_storage=for_storage)
    return [switch for switch in group if not is_client_hardware(plan, switch)]


class SwitchFacts:
    """Asks about each group of switches at once, leaving out a value in which they differ."""

    def __init__(self, form: StepForm) -> None:
        self.form = form
        self.has_fabrics = bool(switch_names(form.plan, "fibre_channel"))
        self._ask_if_owned(LAN_FIELDS, "LAN")
        self._ask(LAN_FIELDS, "Switch model", "Server port speed")
        kind = "Fibre Channel" if self.has_fabrics else "Storage"
        self._ask_if_owned(STORAGE_FIELDS, kind)
        self._ask(STORAGE_FIELDS, f"{kind} switch model", f"{kind} port speed")
        self.origins = {
            LAN_FIELDS: self._ask_for_origin("switch_origin", "LAN", for_storage=False),
            STORAGE_FIELDS: self._ask_for_origin("storage_switch_origin", kind, for_storage=True),
        }
        self._ask_for_new_model(LAN_FIELDS, "LAN")
        self._ask_for_new_model(STORAGE_FIELDS, kind if self.has_fabrics else "storage")

    def _ask_if_owned(self, names: tuple[str, str], kind: str) -> None:
        form, name = self.form, OWNED_FIELDS[names]
        switches = switch_group(form.plan, for_storage=names == STORAGE_FIELDS)
        label = f"{kind} switches are already owned"
        form.ask_if_owned(name, label, switches, getattr(form.answers, name))

    def _ask_for_new_model(self, names: tuple[str, str], kind: str) -> None:
        switches = _new_switches(self.form.plan, for_storage=names == STORAGE_FIELDS)
        models = {switch.model for switch in switches} or {None}
        may_be_new = self.origins[names].name in self.form.fields or not self.form.plan.is_existing
        if may_be_new and len(models) == 1:
            label = f"New {kind} switch model"
            field = TextField(f"{label} (optional)")
            self.form.ask(NEW_MODEL_FIELDS[names], field, models.pop(), plain_label=label)

    def _ask_for_origin(self, name: str, kind: str, *, for_storage: bool) -> OriginChoice:
        find_group = partial(switch_group, for_storage=for_storage)
        return OriginChoice(self.form, name, f"{kind} switches are", f"{kind} switches", find_group)

    def _ask(self, names: tuple[str, str], model_label: str, speed_label: str) -> None:
        form = self.form
        switches = kept_switches(form.plan, for_storage=names == STORAGE_FIELDS)
        if form.plan.is_change and not switches:
            return
        model_name, speed_name = names
        if len({switch.model for switch in switches}) <= 1:
            model = TextField(f"{model_label} (optional)")
            form.ask(model_name, model, getattr(form.answers, model_name), plain_label=model_label)
        if len({switch.port_speed_gbps for switch in switches}) <= 1:
            speed = AmountField(f"{speed_label} (Gbit/s)", quantities.SPEED)
            speed.widget.attrs["placeholder"] = NOT_KNOWN
            form.ask(speed_name, speed, getattr(form.answers, speed_name), plain_label=speed_label)

    def layout(self) -> Div:
        storage_condition = "" if self.has_fabrics else "if-storage-switches"
        rows = []
        for names, condition in ((LAN_FIELDS, ""), (STORAGE_FIELDS, storage_condition)):
            asked_names = [name for name in names if name in self.form.fields]
            facts = side_by_side(*asked_names, only="if-kept") if asked_names else None
            parts = [
                self.form.optional_checkbox(OWNED_FIELDS[names]),
                self.origins[names].layout(),
                facts,
            ]
            if NEW_MODEL_FIELDS[names] in self.form.fields:
                parts.append(side_by_side(NEW_MODEL_FIELDS[names], only="if-new"))
            rows.append(Div(stacked(*parts), css_class=f"switch-group {condition}".strip()))
        return Div(*rows, css_class="switch-facts")

    def is_asked(self, name: str) -> bool:
        for names, origin in self.origins.items():
            is_owned = self.form.data.get(OWNED_FIELDS[names])
            state = self.form.data.get(origin.name)
            if is_owned is not None:
                state = KEPT if is_owned else NEW
            if name in names and state == NEW:
                return False
            if name == NEW_MODEL_FIELDS[names] and state == KEPT:
                return False
        is_for_lan = name in (*LAN_FIELDS, NEW_MODEL_FIELDS[LAN_FIELDS], OWNED_FIELDS[LAN_FIELDS])
        return is_for_lan or self.has_fabrics or self.form.data["switches"] == "4"

    def with_new_models(self, plan: Plan) -> Plan:
        """Give the switches to order the model that was entered for them."""
        form = self.form
        switches = list(plan.switches)
        for names, name in NEW_MODEL_FIELDS.items():
            has_model = form.is_visible(name) and form.value(name)
            if not (form.is_changed(name) or (has_model and form.is_changed("switches"))):
                continue
            for switch in _new_switches(plan, for_storage=names == STORAGE_FIELDS):
                switches[switches.index(switch)] = replace(switch, model=form.value(name))
        return plan if tuple(switches) == plan.switches else replace(plan, switches=tuple(switches))

    def changes(self) -> dict[str, Any]:
        form = self.form
        changes = {name: form.value(name) for name in SWITCH_FIELDS if form.is_changed(name)}
        for names, name in OWNED_FIELDS.items():
            if form.is_changed(name):
                changes[name] = form.value(name) or None
                if not changes[name]:  # The old model must not end up on the order list.
                    changes |= dict.fromkeys(names)
        return changes
