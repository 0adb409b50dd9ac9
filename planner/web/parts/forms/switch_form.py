"""The questions about switches that complete the assessment of a cluster report."""

from typing import Any

from django import forms
from django.http import QueryDict

from planner.engine.core.plan import Plan
from planner.engine.core.running import open_cabling
from planner.engine.core.running.open_cabling import SwitchKind

NOT_KNOWN = ("", "Not known")
DIRECT = "direct"
SWITCH_PREFIX = "switch:"
NEW_SWITCHES: dict[SwitchKind, tuple[str, ...]] = {
    "ethernet": ("Switch 1", "Switch 2", "Switch 3", "Switch 4"),
    "fibre_channel": ("SAN switch 1", "SAN switch 2"),
}


class SwitchForm(forms.Form):
    """Asks once for all nodes, and only for what the plan lacks."""

    summary = "Switches recorded"
    ports_question = open_cabling.PORTS_QUESTION

    def __init__(self, plan: Plan, data: QueryDict | None = None) -> None:
        super().__init__(data, label_suffix="")
        self.plan = plan
        self.ports: dict[str, open_cabling.PortName] = {}
        if len({node.site for node in plan.nodes if node.site}) > 1:
            return  # Each site has its own switches, so one answer cannot cover every node.
        for index, port in enumerate(open_cabling.ports_without_switch(plan)):
            self.ports[f"port_{index}"] = port
            self._ask(f"port_{index}", port.name, self._switch_choices(port.kind))
        yes_or_no = [("yes", "Yes"), ("no", "No")]
        if open_cabling.unchecked_jumbo_nics(plan):
            self._ask("jumbo_frames", open_cabling.JUMBO_QUESTION, yes_or_no)
        if open_cabling.unchecked_roce_nics(plan):
            self._ask("dcb", open_cabling.DCB_QUESTION, yes_or_no)

    def _ask(self, name: str, label: str, choices: list[tuple[str, str]]) -> None:
        self.fields[name] = forms.ChoiceField(
            label=label, choices=[NOT_KNOWN, *choices], required=False
        )

    def _switch_choices(self, kind: SwitchKind) -> list[tuple[str, str]]:
        names = [switch.name for switch in self.plan.switches if switch.kind in (kind, None)]
        for name in NEW_SWITCHES[kind]:
            if name.casefold() not in self.plan.switch_by_name:
                names.append(name)
        return [*((SWITCH_PREFIX + name, name) for name in names), (DIRECT, "Direct cable")]

    def port_fields(self) -> list[forms.BoundField]:
        return [self[name] for name in self.ports]

    def setting_fields(self) -> list[forms.BoundField]:
        return [field for field in self if field.name not in self.ports]

    def clean(self) -> dict[str, Any]:
        if not self.errors and self.answered_plan() == self.plan:
            missing = "a switch for at least one port" if self.ports else "Yes or No"
            raise forms.ValidationError(f"Nothing was saved. Select {missing}.")
        return self.cleaned_data

    def answered_plan(self) -> Plan:
        switch_by_port = {}
        for name, port in self.ports.items():
            if answer := self.cleaned_data[name]:
                switch_by_port[port] = (
                    None if answer == DIRECT else answer.removeprefix(SWITCH_PREFIX)
                )
        plan = open_cabling.with_cabling(self.plan, switch_by_port)
        if answer := self.cleaned_data.get("jumbo_frames"):
            plan = open_cabling.with_jumbo_frames(plan, are_allowed=answer == "yes")
        if answer := self.cleaned_data.get("dcb"):
            plan = open_cabling.with_dcb(plan, is_used=answer == "yes")
        return plan
