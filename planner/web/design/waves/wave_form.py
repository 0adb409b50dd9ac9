"""The form that moves a wave's VMs to other waves, and gives the wave an earliest date."""

from collections.abc import Iterator
from dataclasses import replace
from typing import NamedTuple

from django import forms
from django.http import QueryDict

from planner.engine.change_plan import ProjectDates, dated_tasks
from planner.engine.change_plan.new_cluster.fixed_waves import wave_contents
from planner.engine.change_plan.new_cluster.move_vms import MoveVms
from planner.engine.change_plan.new_cluster.wave_editing import (
    WaveEditError,
    with_earliest_date,
    with_vms_moved,
)
from planner.engine.change_plan.new_cluster.wave_members import WaveMember
from planner.engine.core.grouping import by_key
from planner.engine.core.plan import Plan
from planner.engine.core.text.formatting import date, join_names, storage_size
from planner.engine.schema import OwnWork
from planner.services.plans.started_waves import WaveProgress
from planner.web.parts.forms.planned_day import PlannedDayField
from planner.web.parts.own_work import WorkForm

VM_PREFIX = "vm:"
NEW_WAVE = "new"  # The other choices are task keys.
MAX_WAVES_PER_SELECT = 12
MAX_SELECTS = 25
DID_THEY_MOVE = (
    "That wave is done, so its VMs count as migrated, and their sources will be deleted. Confirm "
    "this, or select an open wave."
)
TARGET_IS_GONE = "That wave has started or no longer exists. Select another one."


class VmRow(NamedTuple):
    name: str
    data: str
    method: str
    reason: str
    field: forms.BoundField | None


class WaveForm(WorkForm):
    """Gives each VM a list of the waves, or a checkbox if that would repeat a long list.

    The fields are named after the VMs, so a choice still applies after the waves have changed.
    """

    page_template = "design/waves/wave_form.html"
    heading = "Choose the waves of these VMs"
    save_label = "Update the waves"
    saved_message = "Waves updated. They now stay as they are until you regroup them."

    key = forms.CharField(required=False, strip=False, widget=forms.HiddenInput)

    def __init__(
        self,
        data: QueryDict | None,
        *,
        query: QueryDict,
        plan: Plan,
        dates: ProjectDates | None,
        progress: WaveProgress,
    ) -> None:
        self.task_key = (data or query).get("key", "")
        super().__init__(data, initial={"key": self.task_key})
        self.plan = self.edited_plan = plan
        self.progress = progress
        self.change = dated_tasks(plan, dates)
        self.waves = {wave.key: wave for wave in self.change.vm_moves}
        self.wave = self.waves.get(self.task_key)
        self.has_started = self.wave is not None and self.wave.name in progress.started
        self.members = list(self._members())
        is_long = len(self.waves) > MAX_WAVES_PER_SELECT or len(self.members) > MAX_SELECTS
        self.has_checkboxes = "target" in data if data else is_long
        self.moves_vms = bool(self._posted_vms()) or bool(self.wave and self._may_leave(self.wave))
        if self.moves_vms:
            self._ask_for_waves()
        if self.wave or self.data.get("not_before"):
            self.fields["not_before"] = PlannedDayField(
                label="Earliest date for this wave",
                required=False,
                initial=self.wave and self.wave.not_before,
            )
        if data and (late_vms := self.late_vms()):
            names = join_names(vm for vms in late_vms.values() for vm in vms)
            self.fields["has_moved"] = forms.BooleanField(
                label=f"Yes, {names} really moved with that wave",
                error_messages={"required": DID_THEY_MOVE},
            )
        if data:
            self._fill_missing_choices(data.copy())

    def _posted_vms(self) -> set[str]:
        return {name.removeprefix(VM_PREFIX) for name in self.data if name.startswith(VM_PREFIX)}

    def _members(self) -> Iterator[tuple[WaveMember, MoveVms]]:
        """Yield the wave's VMs, and those that it had when the form was filled in."""
        posted = self._posted_vms()
        for wave in self.waves.values():
            for member in wave.members:
                if (wave is self.wave and not wave.has_guessed_vms) or member.name in posted:
                    yield member, wave

    def _is_open(self, wave: MoveVms) -> bool:
        return bool(wave.members) and not wave.volumes and wave.name not in self.progress.started

    def _is_finished(self, wave: MoveVms) -> bool:
        return not wave.volumes and wave.key in self.progress.finished

    def _may_leave(self, wave: MoveVms) -> bool:
        return self._is_open(wave) or bool(self._unrecorded_vms(wave))

    def _unrecorded_vms(self, wave: MoveVms) -> set[str]:
        return set(wave.vms) - self.progress.recorded.get(wave.name, set(wave.vms))

    def late_vms(self) -> dict[str, list[str]]:
        """Return the VMs that are to join a finished wave, by its name."""
        targets = ((self.waves.get(key), vm) for vm, key in self.targets.items())
        return by_key((wave.name, vm) for wave, vm in targets if wave and self._is_finished(wave))

    def _locked_waves(self) -> set[str]:
        """Return the started waves, apart from those whose record this edit follows."""
        locked = set(self.progress.started) - self.late_vms().keys()
        if self.wave and self.targets.keys() <= self._unrecorded_vms(self.wave):
            locked.discard(self.wave.name)
        return locked

    def _ask_for_waves(self) -> None:
        if self.has_checkboxes:
            others = [choice for choice in self._choices() if choice[0] != self.task_key]
            choices = [("", "Select a wave"), (NEW_WAVE, "A new wave"), *others]
            self.fields["target"] = _wave_field("Move the selected VMs to", choices)
        for member, wave in self.members:
            field: forms.Field
            if self.has_checkboxes:
                field = forms.BooleanField(label=member.name, required=False)
                field.widget.attrs["class"] = "form-check-input"
            else:
                field = _wave_field(member.name, [*self._choices(wave), (NEW_WAVE, "A new wave")])
                field.initial = wave.key
            field.widget.attrs["id"] = f"wave-vm-{len(self.fields)}"  # A name may contain spaces.
            self.fields[VM_PREFIX + member.name] = field

    def _choices(self, current: MoveVms | None = None) -> Iterator[tuple[str, str]]:
        for number, task in enumerate(self.change.waves, start=1):
            wave = self.waves[task.key]
            name = f"Wave {number}" if self.plan.moves_from_hosts else f"Task {task.number}"
            if self._is_finished(wave):
                yield task.key, f"{name}, done"
            elif wave is current or self._is_open(wave):
                yield task.key, f"{name}, on {date(task.starts_on)}" if task.starts_on else name

    def _fill_missing_choices(self, data: QueryDict) -> None:
        """Leave a VM in its wave if it has joined that since the form was opened."""
        if self.moves_vms and not self.has_checkboxes:
            for member, wave in self.members:
                data.setdefault(VM_PREFIX + member.name, wave.key)
        self.data = data

    def full_clean(self) -> None:
        """Keep a refused choice in its list, which would otherwise show the first wave."""
        super().full_clean()
        for name in self.errors:
            field = self.fields.get(name)
            if isinstance(field, forms.ChoiceField) and self.data.get(name):
                refused = (self.data[name], "No longer available")
                field.widget.choices = [refused, *field.widget.choices]

    def rows(self) -> Iterator[VmRow]:
        for member, wave in self.members:
            name = VM_PREFIX + member.name
            yield VmRow(
                name=member.name,
                data=storage_size(member.data_gib) if member.is_size_known else "Not set",
                method=_method_label(member, wave),
                reason=member.fallback_reason,
                field=self[name] if name in self.fields else None,
            )

    @property
    def targets(self) -> dict[str, str]:
        """Return the posted choice for each VM that is to leave its wave."""
        homes = {member.name: wave.key for member, wave in self.members}
        targets = {}
        for vm in sorted(self._posted_vms()):
            choice = self.data.get(VM_PREFIX + vm)
            if choice and choice != homes.get(vm, self.task_key):
                targets[vm] = self.data["target"] if self.has_checkboxes else choice
        return targets

    def clean(self) -> None:
        if unknown := [vm for vm in self.targets if VM_PREFIX + vm not in self.fields]:
            raise forms.ValidationError(
                f"No wave has a VM named {join_names(unknown)}. Look below for a new name, or "
                "save again to apply your other choices."
            )
        if self.errors:
            return
        if "" in self.targets.values():
            raise forms.ValidationError({"target": "Select the wave that these VMs move to."})
        if self.cleaned_data.get("target") and not self.targets:
            raise forms.ValidationError("No VM is selected. Select the VMs that you want to move.")
        names = {key: wave.name for key, wave in self.waves.items()}
        moves = {vm: names.get(choice) for vm, choice in self.targets.items()}
        try:
            self.edited_plan = self._with_date(
                with_vms_moved(self.plan, moves, self._locked_waves())
            )
        except WaveEditError as error:
            raise forms.ValidationError(str(error)) from None

    def _with_date(self, plan: Plan) -> Plan:
        if "not_before" not in self.changed_data:
            return plan if self.targets else self._with_date_repeated(plan)
        if self.wave is None or self.wave.name not in wave_contents(plan):
            message = "No VM is left in this wave. Enter the date for their new wave instead."
            raise forms.ValidationError({"not_before": message})
        return with_earliest_date(plan, self.wave.name, self.cleaned_data["not_before"])

    def _with_date_repeated(self, plan: Plan) -> Plan:
        """Ask for the stored date again, which finished work may have made possible."""
        names = plan.work.brought_forward
        if not (self.wave and self.wave.not_before) or self.wave.name in names:
            return plan
        return replace(plan, work=replace(plan.work, brought_forward=(*names, self.wave.name)))

    def save_in(self, work: OwnWork) -> OwnWork:
        return self.edited_plan.work


def _wave_field(label: str, choices: list[tuple[str, str]]) -> forms.ChoiceField:
    return forms.ChoiceField(
        label=label,
        choices=choices,
        required=False,
        widget=forms.Select({"class": "form-select"}),
        error_messages={"invalid_choice": TARGET_IS_GONE},
    )


def _method_label(member: WaveMember, wave: MoveVms) -> str:
    return replace(wave, members=(member,), method=member.method).method_label
