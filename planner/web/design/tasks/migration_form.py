"""The form for a migration's method, wave size, rollback period and end of subscription."""

from dataclasses import replace

from django import forms

from planner.engine.core.plan import Plan, with_migration
from planner.engine.core.running.kept_hosts import kept_hosts
from planner.engine.core.text.formatting import plain_text
from planner.engine.core.text.quantities import ROLLBACK_DAYS, SETUP_HOURS, VM_COUNT
from planner.engine.vm_moves.choices import (
    choices_of,
    chosen_method,
    max_vms_per_wave,
    offered_methods,
    source_platform,
    usual_rollback_days,
)
from planner.web.design.tasks.task_forms import TaskForm
from planner.web.parts.forms.fields import ParsedField, read_count
from planner.web.parts.forms.planned_day import PlannedDayField

NO_METHOD = "Select one of the listed methods."
WAVES_ARE_FIXED = (
    "The fixed waves keep their VMs, and started waves also keep their method. If a fixed wave has "
    "no progress or edits, select “Regroup the waves” below the tasks to fit it to these settings."
)


class MigrationForm(TaskForm):
    page_template = "design/tasks/migration_form.html"
    is_in_navigation = True
    heading = "How do the VMs move?"
    introduction = (
        "The waves, their downtime and the dates follow these settings. Waves with progress or "
        "edits keep their VMs."
    )
    save_label = "Save settings"
    saved_message = "Migration settings saved."

    max_vms_per_wave = ParsedField(
        read=read_count(VM_COUNT), label="Maximum VMs per wave", required=False
    )
    setup_hours = ParsedField(
        read=read_count(SETUP_HOURS),
        label="Hours to prepare the first wave",
        required=False,
        help_text="The build task and its price include them.",
    )
    erase_hours = ParsedField(
        read=read_count(replace(SETUP_HOURS, example=1)),
        label="Hours to erase each host",
        required=False,
        help_text="The last task and its price include them.",
    )
    kept_host_wait_days = ParsedField(
        read=read_count(replace(ROLLBACK_DAYS, example=1)),
        label="Business days before erasing",
        required=False,
        help_text="A kept host waits this long after live waves, if you enter no rollback period.",
    )
    rollback_days = ParsedField(
        read=read_count(ROLLBACK_DAYS),
        label="Rollback period in days",
        required=False,
    )
    vmware_ends_on = PlannedDayField(
        label="Last day of the VMware subscription",
        required=False,
        help_text="If VMware is retired later, the plan and the proposal point that out.",
    )

    def set_up(self) -> None:
        self.methods = offered_methods(self.plan)
        choices = choices_of(self.plan)
        self.initial.update(
            method=chosen_method(self.plan),
            max_vms_per_wave=plain_text(choices.max_vms_per_wave),
            rollback_days=plain_text(choices.rollback_days),
            setup_hours=plain_text(choices.setup_hours),
            erase_hours=plain_text(choices.erase_hours),
            kept_host_wait_days=plain_text(choices.kept_host_wait_days),
            vmware_ends_on=choices.vmware_ends_on,
        )
        self.fields["method"] = forms.ChoiceField(
            label="Method",
            choices=[(key, method.title) for key, method in self.methods.items()],
            error_messages={"required": NO_METHOD, "invalid_choice": NO_METHOD},
        )
        self.order_fields(["method"])
        usual_size = max_vms_per_wave(replace(self.plan, migration=None))
        self.fields[
            "max_vms_per_wave"
        ].help_text = (
            f"Leave this empty for {usual_size:,}. The maintenance window can make a wave smaller."
        )
        self.fields["rollback_days"].help_text = (
            "A host is kept this long after the last wave that could return to it. Leave this "
            f"empty for {usual_rollback_days(self.plan)} days."
        )
        if source_platform(self.plan) != "vmware" and not choices.vmware_ends_on:
            del self.fields["vmware_ends_on"]
        if source_platform(self.plan) != "hyper_v" or not kept_hosts(self.plan):
            del self.fields["kept_host_wait_days"]

    def clean(self) -> None:
        if self.work.waves and {"method", "max_vms_per_wave"} & set(self.changed_data):
            self.warning = WAVES_ARE_FIXED

    def apply_to(self, plan: Plan) -> Plan:
        values = self.cleaned_data
        last_day = values.get("vmware_ends_on")
        choices = replace(
            choices_of(plan),
            max_vms_per_wave=values["max_vms_per_wave"],
            rollback_days=values["rollback_days"],
            vmware_ends_on=last_day.isoformat() if last_day else None,
        )
        for name in ("setup_hours", "erase_hours", "kept_host_wait_days"):
            if name in self.fields:
                choices = replace(choices, **{name: values[name]})
        if "method" in self.changed_data:  # The default keeps following the source platform.
            choices = replace(choices, method=values["method"])
        return with_migration(plan, choices)
