"""The Workload step's question of who provides the backup."""

from crispy_forms.layout import Div

from planner.engine.core.text import quantities
from planner.engine.core.workload.backup import BACKUP_FIELDS, USUAL_CHANGE_PERCENT, may_sell_backup
from planner.engine.designer.questions.answers import Answers
from planner.engine.designer.questions.backup import SuppliedBackup
from planner.engine.schema.purchases import MAX_PLACE_LENGTH
from planner.web.design.wizard.fields import AmountField, Choice, Option, TextField
from planner.web.design.wizard.layout import choice, side_by_side
from planner.web.design.wizard.step_form import StepForm

PROVIDERS = (Option("existing", "Client's own"), Option("supplied", "We supply it"))
CHANGE_HINT = f"Until you enter it, we assume {USUAL_CHANGE_PERCENT}%. Databases can reach 10%."
COPY_HINT = "Name a building to add a second backup server there."
IMMUTABLE_HINT = "Without a second copy, this adds a VM for the backup software."


class BackupChoice:
    """Adds the question to ``form``, unless the plan cannot sell a backup."""

    def __init__(self, form: StepForm) -> None:
        self.form = form
        self.is_asked = may_sell_backup(form.plan)
        if not self.is_asked:
            return
        supplied = form.answers.backup
        form.ask("backup", Choice("Backup", PROVIDERS), "supplied" if supplied else "existing")
        fields = (
            AmountField("Days to keep", quantities.BACKUP_DAYS, needed=True),
            AmountField("Months to keep", quantities.BACKUP_MONTHS, needed=True),
            AmountField("Daily change (%)", quantities.DAILY_CHANGE, CHANGE_HINT),
            TextField("Second copy at", COPY_HINT, max_length=MAX_PLACE_LENGTH),
            AmountField("Immutable for (days)", quantities.BACKUP_IMMUTABLE_DAYS, IMMUTABLE_HINT),
        )
        for name, field, value in zip(
            BACKUP_FIELDS, fields, supplied or SuppliedBackup(), strict=True
        ):
            form.ask(name, field, value)

    @property
    def suggestions(self) -> dict[str, float]:
        return {"backup_change_percent": USUAL_CHANGE_PERCENT} if self.is_asked else {}

    def layout(self) -> Div | None:
        if not self.is_asked:
            return None
        *retention, copy_site, immutable_days = BACKUP_FIELDS
        return Div(
            choice("backup"),
            side_by_side(*retention, only="if-backup"),
            side_by_side(copy_site, immutable_days, only="if-backup"),
        )

    def change(self, answers: Answers) -> Answers:
        form = self.form
        if not form.is_changed("backup", *BACKUP_FIELDS):
            return answers
        if form.text("backup") != "supplied":
            return answers.given(backup=None)
        # A field that this user left alone keeps what a colleague may have entered meanwhile.
        values = list(answers.backup or SuppliedBackup())
        for index, name in enumerate(BACKUP_FIELDS):
            if form.is_changed(name):
                values[index] = form.value(name)
        return answers.given(backup=SuppliedBackup._make(values))
