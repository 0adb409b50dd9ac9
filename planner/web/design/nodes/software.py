"""The Nodes step's questions about the CALs and SQL Server licenses to sell."""

from dataclasses import replace

from crispy_forms.layout import Fieldset

from planner.engine.core.text.labels import choices, label
from planner.engine.core.text.quantities import CALS
from planner.engine.core.workload.software import may_sell_software
from planner.engine.designer.questions.answers import Answers
from planner.engine.designer.questions.software import SOFTWARE_FIELDS, read_vm_names
from planner.engine.schema import Software
from planner.web.design.wizard.fields import AmountField, TextField, select
from planner.web.design.wizard.layout import side_by_side
from planner.web.design.wizard.step_form import StepForm

VMS_HINT = "Separate the names with commas. Each VM of a group counts."
MAX_NAMES_LENGTH = 5_000


class SoftwareQuestions:
    """Adds its fields to ``form``, unless the plan describes a running cluster."""

    def __init__(self, form: StepForm) -> None:
        self.form = form
        self.is_offered = may_sell_software(form.plan)
        if not self.is_offered:
            return
        software = form.answers.software or Software()
        for name in ("cals", "rds_cals", "sql_cals"):
            form.ask(name, AmountField(label("Software", name), CALS), getattr(software, name))
        holders = choices("Software", "cal_type").items()
        form.ask("cal_type", select("CALs per", holders), software.cal_type or "user")
        licenses = [("", "None"), *choices("Software", "sql_license").items()]
        form.ask("sql_license", select("SQL Server", licenses), software.sql_license)
        vms = TextField("SQL Server VMs", VMS_HINT, read=read_vm_names, max_length=MAX_NAMES_LENGTH)
        form.ask("sql_vms", vms, ", ".join(software.sql_vms))

    def layout(self) -> Fieldset | None:
        if not self.is_offered:
            return None
        return Fieldset(
            "Licenses to sell",
            side_by_side("cals", "rds_cals", "cal_type"),
            side_by_side("sql_license", "sql_vms", "sql_cals"),
            css_class="software",
        )

    def is_asked(self, name: str) -> bool:
        if name == "sql_cals":
            return self.form.text("sql_license") == "standard_server"
        return name != "sql_vms" or bool(self.form.text("sql_license"))

    def check(self) -> None:
        form = self.form
        is_changed = form.is_changed("sql_license", "sql_vms")
        if is_changed and form.text("sql_license") and not form.text("sql_vms"):
            form.add_error("sql_vms", "Enter the VMs that run SQL Server")

    def change(self, answers: Answers) -> Answers:
        form = self.form
        if not form.is_changed(*SOFTWARE_FIELDS):
            return answers
        # A field that this user left alone keeps what a colleague may have entered meanwhile.
        software = answers.software or Software()
        for name in SOFTWARE_FIELDS:
            if not self.is_asked(name) or form.is_changed(name):
                value = form.value(name) if self.is_asked(name) else None
                software = replace(software, **{name: value or getattr(Software(), name)})
        if software.cal_type == "user":
            software = replace(software, cal_type=None)
        return answers.given(software=None if software == Software() else software)
