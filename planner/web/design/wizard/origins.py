"""The question whether a change keeps the client's devices, or orders new ones."""

from collections.abc import Callable, Sequence

from crispy_forms.layout import Div

from planner.engine.core.grouping import common
from planner.engine.core.plan import Plan
from planner.engine.core.running.baseline import Device, existing_device
from planner.engine.core.text.formatting import join_names
from planner.engine.designer.changes.kept_or_new import (
    new_devices_of,
    predecessors,
    with_kept_devices,
    with_new_devices,
)
from planner.engine.recommendation.exchanged_devices import exchange_devices
from planner.engine.schema import Switch
from planner.web.design.wizard.fields import Choice, Option
from planner.web.design.wizard.layout import Include, Live, choice
from planner.web.design.wizard.step_form import StepForm

KEPT, NEW = "kept", "new"
ORIGINS = (Option(KEPT, "Kept"), Option(NEW, "New"))


def origin_of(plan: Plan, device: Device) -> str:
    return KEPT if existing_device(plan, device) else NEW


def with_origin(plan: Plan, group: Sequence[Device], origin: str) -> Plan:
    """Exchange those devices of one kind that have the other origin."""
    others = [device for device in group if origin_of(plan, device) != origin]
    if not others:
        return plan
    return exchange_devices(plan, others, with_kept_devices if origin == KEPT else with_new_devices)


def tie_to_origin(form: StepForm, origin_field: str, names: Sequence[str]) -> None:
    """Tell ``wizard.js`` which fields describe only the hardware that has the stored origin."""
    for name in names:
        if origin_field in form.fields and name in form.fields:
            form.fields[name].widget.attrs |= {
                "data-origin-field": origin_field,
                "data-stored-origin": form.initial_texts[origin_field],
                "data-stored-text": form.initial_texts[name],
            }


def describe_origin(plan: Plan, group: Sequence[Device]) -> str:
    """Say which devices of one kind stay, which are ordered, and what those replace."""
    kept = {device: old for device in group if (old := existing_device(plan, device))}
    new = [device for device in group if device not in kept]
    sentences = []
    if kept:
        sentences.append(f"The client keeps {_names(list(kept))}.")
    has_other_model = any(device.model not in (None, old.model) for device, old in kept.items())
    if has_other_model and not isinstance(group[0], Switch):  # Only kept switches have that field.
        sentences.append("To order the model that you entered, select New.")
    if new:
        pairs = predecessors(plan, new_devices_of(plan, type(new[0])))
        retired = [pairs[device] for device in new if device in pairs]
        verb = "is" if len(new) == 1 else "are"
        if _names(retired) == _names(new):
            sentences.append(f"{_names(new)} {verb} replaced with new hardware.")
        elif retired:
            sentences.append(f"{_names(new)} {verb} ordered to replace {_names(retired)}.")
        else:
            sentences.append(f"{_names(new)} {verb} ordered in addition.")
    return " ".join(sentences)


def _names(group: Sequence[Device]) -> str:
    return join_names([device.name for device in group])


class OriginChoice:
    """Adds the question for a set of devices to ``form``, if the cluster has such a set today."""

    def __init__(
        self,
        form: StepForm,
        name: str,
        label: str,
        noun: str,
        find_group: Callable[[Plan], Sequence[Device]],
    ) -> None:
        self.form = form
        self.name = name
        self.find_group = find_group
        self.note = ""
        plan = form.plan
        group = find_group(plan) if plan.is_change else ()
        kept = [device for device in group if existing_device(plan, device)]
        successors = predecessors(plan, [device for device in group if device not in kept])
        if kept or successors:
            origin = common(origin_of(plan, device) for device in (*kept, *successors))
            form.ask(name, Choice(label, ORIGINS), origin, plain_label=noun)

    @property
    def new_origin(self) -> str | None:
        """Return the selected origin if the user changed it."""
        return self.form.value(self.name) if self.form.is_changed(self.name) else None

    def exchange(self, plan: Plan) -> Plan:
        origin = self.new_origin
        return with_origin(plan, self.find_group(plan), origin) if origin else plan

    def show_result(self, result: Plan) -> None:
        if self.name in self.form.fields and self.form.is_valid():
            self.note = describe_origin(result, self.find_group(result))

    def layout(self, css_class: str = "") -> Div | None:
        if self.name not in self.form.fields:
            return None
        note = Live(f"{self.name}-note", Include("design/wizard/_hint.html", text=self.note))
        return Div(choice(self.name), note, css_class=f"with-hint {css_class}".strip())
