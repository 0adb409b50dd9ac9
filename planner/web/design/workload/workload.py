"""The wizard's second step: the VMs, their growth and the node failures to tolerate."""

import hashlib
from collections import Counter
from collections.abc import Iterator, Sequence
from dataclasses import dataclass, replace
from typing import Any, ClassVar

from crispy_forms.layout import Div, Layout
from django import forms

from planner.engine.core.editing.assumptions import assumed_fields
from planner.engine.core.editing.rename_detection import find_renames
from planner.engine.core.limits import MAX_VMS
from planner.engine.core.plan import Plan
from planner.engine.core.text import quantities
from planner.engine.core.text.formatting import number as format_number, plain_text, pluralize
from planner.engine.core.text.labels import choices
from planner.engine.core.workload.vm_origins import (
    name_today,
    origin_of,
    reduced_rows,
    with_vm_edits_recorded,
)
from planner.engine.designer.questions.answers import Answers
from planner.engine.designer.shared_workload import differing_vms
from planner.engine.designer.stages.vms import vm_row
from planner.engine.schema import Vm
from planner.engine.sizing.vms import powered_off_note
from planner.engine.vm_moves.appliances import retirement_note
from planner.web.design.wizard.fields import (
    AmountField,
    Choice,
    Option,
    TextField,
    number_options,
    select,
)
from planner.web.design.wizard.layout import (
    Include,
    MoreOptions,
    choice,
    note,
    side_by_side,
    stacked,
)
from planner.web.design.wizard.row_table import Values
from planner.web.design.wizard.step_form import StepForm
from planner.web.design.workload.backup_choice import BackupChoice
from planner.web.design.workload.vm_paste import has_several_cells, read_rows
from planner.web.design.workload.vm_totals import (
    VCPUS,
    VmTotals,
    average_vms,
    entered_totals,
    estimate_vcpus,
    mark_vcpus,
    with_marked_rows,
)

USUAL_RATES = (0, 5, 10, 20)  # of growth, in percent per year
MAX_ROWS = 12  # longer lists are edited under Each VM
COLUMNS = {
    "count": quantities.VM_COUNT.between(0, MAX_VMS),
    "vcpus": quantities.VCPUS,
    "memory_gib": quantities.VM_MEMORY,
    "disk_gib": quantities.VM_DISK,
}
LABELS = {"count": "quantity", "vcpus": "vCPUs", "memory_gib": "memory", "disk_gib": "disk"}
TOTALS = {  # in the order of ``COLUMNS`` and ``VmTotals``
    "total_vms": ("Number of VMs", quantities.VM_COUNT),
    "total_vcpus": ("Total vCPUs", quantities.TOTAL_VCPUS),
    "total_memory": ("Total memory (GiB)", quantities.TOTAL_MEMORY),
    "total_disk": ("Total disk (GiB)", quantities.TOTAL_DISK),
}
TOTALS_HINT = (
    "The plan gets VMs of average size. You can type units, such as 6 TB, and leave the vCPUs "
    "empty for an estimate."
)
ORIGINS_HINT = "Under Sizes, you can add physical servers and new VMs, which the totals leave out."
CHANGE_HINT = "VMs that you add are created empty. A change cannot convert physical servers."
ENTRIES = (Option("sizes", "Sizes"), Option("totals", "Totals"), Option("list", "Imported list"))
CELLS = ("name", *COLUMNS)
ORIGINS = tuple(choices("Vm", "origin").items())
NEW = "*"  # in place of the name of a running row
RATIO = "vcpus_per_core_limit"


@dataclass(frozen=True, slots=True)
class Row:
    """A row of the VM table. ``vm`` is None for a row that the user is adding."""

    key: str
    vm: Vm | None = None

    @classmethod
    def named(cls, name: str, vm: Vm | None = None) -> Row:
        """Return a row whose key stays the same when a colleague adds or removes others."""
        return cls(hashlib.sha256(name.casefold().encode()).hexdigest()[:8], vm)

    def field(self, column: str) -> str:
        return f"vm_{self.key}_{column}"

    @property
    def sizes(self) -> dict[str, float | None]:
        """Return the editable values. A VM with several disks has them edited in the VM list."""
        vm = self.vm
        if vm is None:
            return dict.fromkeys(COLUMNS)
        sizes = {"count": vm.count, "vcpus": vm.vcpus, "memory_gib": vm.memory_gib}
        if len(vm.disks) == 1:
            sizes["disk_gib"] = vm.disks[0].size_gib
        return sizes


NEW_ROWS = tuple(Row(f"new{number}") for number in range(MAX_ROWS))


class WorkloadForm(StepForm):
    """Asks for the VMs as a table of sizes, as totals or as a list, depending on ``entry``.

    The table's fields are named ``vm_KEY_COLUMN``. Spreadsheet rows can be pasted into any of them.
    """

    field_of_answer: ClassVar = {"growth_percent": "growth"}
    pasted_at = ""  # the field that rows were pasted into, which gets the focus back

    def questions(self) -> None:
        answers = self.answers
        self.rows: list[Row] = []
        self.paste_errors: dict[str, str] = {}
        self.paste_remarks: list[str] = []
        if len(answers.vms) <= MAX_ROWS:
            self._spread_pasted_cells()
            self.rows = self._stored_rows() + self._new_rows()
        for row in self.rows:
            self._ask_for_row(row)
        if self.pasted_at in self.fields:
            self.fields[self.pasted_at].widget.attrs["autofocus"] = True
        rates = _growth_options(self.plan, answers.growth_percent)
        growth = Choice("Growth per year", rates)
        self.ask_to_choose(
            "growth", growth, answers.growth_percent, "growth_percent", in_change=True
        )
        failures = Choice("Node failures to tolerate", number_options((1, 2), answers.failures))
        self.ask("failures", failures, answers.failures)
        self.ask("growth_other", AmountField("Another rate (%)", quantities.GROWTH))
        self.ask("failures_other", AmountField("Another number of failures", quantities.FAILURES))
        ratio = AmountField(
            "Maximum vCPUs per core",
            quantities.VCPUS_PER_CORE,
            "Use a lower ratio for busy VMs, such as database servers.",
        )
        self.ask(RATIO, ratio, None if RATIO in answers.defaults else answers.vcpus_per_core_limit)
        self.backup = BackupChoice(self)
        if self.rows:
            self._ask_for_totals()

    def suggestions(self, result: Plan) -> Values:
        values = {RATIO: result.capacity.vcpus_per_core_limit, **self.backup.suggestions}
        if self.rows:
            totals = entered_totals(result.vms)
            values["total_vcpus"] = totals.vcpus if totals else None
        return values

    def _ask_for_totals(self) -> None:
        entered = dict(zip(TOTALS, entered_totals(self.plan.vms) or (), strict=False))
        if VCPUS in assumed_fields(self.plan):
            entered.pop("total_vcpus", None)
        for name, (label, quantity) in TOTALS.items():
            self.ask(name, AmountField(label, quantity), entered.get(name))
        self.ask("entry", Choice("Enter the VMs as", ENTRIES), "totals" if entered else "sizes")
        if any(self.sent.get(name) for name in TOTALS):  # A link has no ``entry``.
            self.preset_input("entry", "totals")

    def _stored_rows(self) -> list[Row]:
        return [Row.named(vm.name, vm) for vm in self.plan.vms]

    def _new_rows(self) -> list[Row]:
        """Return the rows that the user is adding. An empty table starts with one."""
        count = sum(row.field("name") in self.sent for row in NEW_ROWS)
        if not self.plan.vms:
            count = max(count, 1)
        if "add_size" in self.sent:
            count += 1
        return list(NEW_ROWS[:count])

    def _spread_pasted_cells(self) -> None:
        """Fill the table from each cell that holds several, adding rows as needed."""
        rows = [*self._stored_rows(), *NEW_ROWS]
        for index, row in enumerate(rows):
            for column in CELLS:
                cell = row.field(column)
                if not has_several_cells(self.sent.get(cell, "")):
                    continue
                try:
                    self._paste(rows[index:], column)
                except ValueError as error:
                    self.paste_errors[cell] = f"The pasted text {error}"

    def _paste(self, rows: Sequence[Row], start: str) -> None:
        """Spread the text in the first row's ``start`` column over the input of these rows."""
        sent = dict(self.sent)
        cell = rows[0].field(start)
        pasted = read_rows(sent.pop(cell), start, COLUMNS)
        if len(pasted.rows) > len(rows):
            raise ValueError(
                f"has {len(pasted.rows):,} rows, but only {len(rows)} fit here. Import it as a list"
            )
        for row, texts in zip(rows, pasted.rows, strict=False):
            if row.vm is None:  # ``_new_rows`` shows a row only if its name field was sent.
                sent.setdefault(row.field("name"), "")
            elif texts.get("name", row.vm.name) != row.vm.name and not self._may_rename:
                raise ValueError(f"would overwrite {row.vm.name}. Add a size, and paste it there")
            elif "disk_gib" in texts and "disk_gib" not in row.sizes:
                pasted.remarks.append(f"{row.vm.name} keeps its disks. Edit them in the VM list.")
            sent |= {row.field(column): text for column, text in texts.items()}
        self.sent = sent
        self.pasted_at = cell
        is_preview = "check" in sent
        if is_preview:
            self.paste_remarks += pasted.remarks
        elif pasted.remarks:  # Saving at once would hide them.
            remarks = " ".join(pasted.remarks)
            self.paste_errors[cell] = f"{remarks} Check the rows, and then continue"

    def _ask_for_row(self, row: Row) -> None:
        name = row.vm.name if row.vm else "New size"
        if row.vm is None:
            name_field = TextField(f"{name}: name", placeholder="Name")
            self.ask(row.field("name"), name_field, plain_label=f"{name} name")
        elif self._may_rename:
            name_field = TextField(f"{name}: name", needed="Enter a name")
            self.ask(row.field("name"), name_field, name, plain_label=f"{name} name")
        for column, value in row.sizes.items():
            is_needed = value is not None and column != "count"
            field = AmountField(f"{name}: {LABELS[column]}", COLUMNS[column], needed=is_needed)
            plain_label = f"{name} {LABELS[column]}"
            self.ask(row.field(column), field, value and round(value, 2), plain_label=plain_label)
        if self.plan.moves_from_hosts:
            origin = origin_of(row.vm) if row.vm else "existing"
            self.ask(
                row.field("origin"),
                select(f"{name}: today", ORIGINS),
                origin,
                plain_label=f"{name} today",
            )
        elif self._asks_for_origin(row):
            origins = [("", "Automatic"), (NEW, "New VM")]
            origins += [(vm.name, vm.name) for vm in self._running_rows]
            is_new = row.vm is not None and row.vm.origin == "new"
            stored = name_today(self.plan, row.vm) if row.vm else ""
            today = select(f"{name}: today", origins)
            self.ask(
                row.field("origin"), today, NEW if is_new else stored, plain_label=f"{name} today"
            )

    @property
    def _running_rows(self) -> tuple[Vm, ...]:
        return self.plan.baseline.vms if self.plan.baseline else ()

    def _asks_for_origin(self, row: Row) -> bool:
        """Return whether a change has a row that the running cluster lacks under that name."""
        running_names = {vm.name.casefold() for vm in self._running_rows}
        return bool(running_names) and not (row.vm and row.vm.name.casefold() in running_names)

    @property
    def has_origins(self) -> bool:
        return any(row.field("origin") in self.fields for row in self.rows)

    @property
    def _may_rename(self) -> bool:
        """Return whether nothing refers to a VM. Otherwise, VMs are renamed in the VM list."""
        plan = self.plan
        has_duty = plan.operations.backup_vm or (plan.software and plan.software.sql_vms)
        has_dependencies = any(vm.depends_on for vm in plan.vms)
        return not (plan.recovery or plan.accepted or has_duty or has_dependencies)

    def layout(self) -> Layout:
        return stacked(
            self._vms_layout(),
            Include("design/workload/_powered_off.html"),
            side_by_side(choice("growth"), choice("failures")),
            self.backup.layout(),
            MoreOptions(side_by_side("growth_other", "failures_other"), side_by_side(RATIO)),
        )

    def _vms_layout(self) -> Layout:
        importer = Include("design/workload/_vm_import.html")
        if not self.rows:
            count = pluralize(sum(vm.count for vm in self.answers.vms), "VM")
            text = f"The plan lists {count} individually."
            return stacked(note(text, "requirements/", "Edit the VM list"), importer)
        cells = [name for name in self.fields if name.startswith("vm_")]
        table = [Include("design/workload/_vm_table.html", *cells)]
        if self.plan.is_change:
            table.append(Include("design/wizard/_hint.html", text=CHANGE_HINT))
        hint = f"{TOTALS_HINT} {ORIGINS_HINT}" if self.plan.moves_from_hosts else TOTALS_HINT
        return stacked(
            choice("entry"),
            Div(*table, css_class="if-sizes"),
            Div(
                side_by_side("total_vms", "total_vcpus"),
                side_by_side("total_memory", "total_disk"),
                Include("design/wizard/_hint.html", text=hint),
                css_class="if-totals",
            ),
            Div(importer, css_class="if-list"),
        )

    @property
    def table(self) -> Iterator[tuple[Row, forms.BoundField | None, list[Any]]]:
        """Yield each row with its name field, and a field or a fixed value for each column."""
        for row in self.rows:
            cells: list[Any] = [self[row.field(column)] for column in row.sizes]
            if row.vm and "disk_gib" not in row.sizes:
                total = format_number(sum(disk.size_gib or 0 for disk in row.vm.disks))
                cells.append(f"{total} in {pluralize(len(row.vm.disks), 'disk')}")
            if row.field("origin") in self.fields:
                cells.append(self[row.field("origin")])
            elif self.has_origins:
                cells.append("Running")
            name = row.field("name")
            yield row, self[name] if name in self.fields else None, cells

    @property
    def powered_off_note(self) -> str:
        return powered_off_note(self.plan.powered_off_vms)

    @property
    def retirement_note(self) -> str:
        return retirement_note(self.plan)

    @property
    def cell_errors(self) -> list[forms.BoundField]:
        return [self[name] for name in self.errors if name.startswith("vm_")]

    def is_asked(self, name: str) -> bool:
        """Leave out the other ways of entry, and the cells of a row without a quantity."""
        if name in TOTALS:
            return self.text("entry") == "totals"
        if name.startswith("backup_"):
            return self.text("backup") == "supplied"
        if not name.startswith("vm_"):
            return True
        if self.text("entry") != "sizes":
            return False
        _, row_key, column = name.split("_", 2)
        if column == "count":
            return True
        count_field = Row(row_key).field("count")
        count = self.text(count_field)
        was_cleared = self.initial_texts[count_field] and not count
        return count != "0" and not was_cleared

    def field_for(self, answer: str) -> str | None:
        """Show an error about the VMs at the first total or size that was changed."""
        if answer != "vms":
            return super().field_for(answer)
        size_fields = [row.field(column) for row in self.rows for column in (*COLUMNS, "origin")]
        return next((name for name in (*TOTALS, *size_fields) if self.is_changed(name)), None)

    def renamed_fields(self, newer: Plan) -> dict[str, str]:
        return {
            Row.named(rename.old).field(column): Row.named(rename.new).field(column)
            for rename in find_renames(self.plan, newer, ("vms",))
            for column in (*CELLS, "origin")
        }

    def list_conflicts(self, newer: Answers) -> list[str]:
        if self.is_changed(*TOTALS) and differing_vms(self.plan, replace(self.plan, vms=newer.vms)):
            return ["The VM list has changed"]
        return []

    def clean(self) -> dict[str, Any]:
        super().clean()
        for cell, message in self.paste_errors.items():
            if cell in self.fields and self.text("entry") == "sizes":
                self.errors.pop(cell, None)
                self.add_error(cell, message)
        if self._has_new_totals:
            self._check_totals()
        if self._has_changed_rows and not self.errors:
            self._check_rows()
        return self.cleaned_data

    def _check_rows(self) -> None:
        """Require at least one VM, in complete rows with unique names."""
        for row in filter(self._is_added, self.rows):
            for column, quantity in COLUMNS.items():
                if self.value(row.field(column)) is None:
                    self.add_error(row.field(column), quantity.advice)
        kept_rows = [row for row in self.rows if self._is_kept(row)]
        name_counts = Counter(self._name(row).casefold() for row in kept_rows)
        for row in self.rows:
            name = self._name(row).casefold()
            if name and name_counts[name] > 1 and self.is_changed(row.field("name")):
                self.add_error(row.field("name"), "Enter a name that no other row has")
        if not kept_rows and not self.errors:
            self.add_error(self.rows[0].field("count"), "Enter at least one VM")
        if self._running_rows and not self.errors:
            self._check_origins(kept_rows)

    def _check_origins(self, kept_rows: Sequence[Row]) -> None:
        """Ask whether an added row takes over the VMs that another row has lost."""
        rows = tuple(self._vm(row) for row in kept_rows)
        edited = with_vm_edits_recorded(self.plan, replace(self.plan, vms=rows), self._renames)
        if reduced := reduced_rows(edited):
            for row in filter(self._is_added, self.rows):
                if not self.value(row.field("origin")):
                    message = f"Select whether these VMs are new, or part of {reduced[0]}"
                    self.add_error(row.field("origin"), message)

    @property
    def _renames(self) -> dict[str, str]:
        renamed = (row for row in self.rows if self.is_changed(row.field("name")))
        return {row.vm.name: self._name(row) for row in renamed if row.vm and self._is_kept(row)}

    @property
    def _has_new_totals(self) -> bool:
        return self.is_changed(*TOTALS) and any(map(self.text, TOTALS))

    def _check_totals(self) -> None:
        """Require totals that give each VM a size that the table would accept."""
        vm_count = self.value("total_vms")
        for name, quantity in zip(TOTALS, COLUMNS.values(), strict=True):
            total = self.value(name)
            _, max_per_vm = quantity.limits
            if total is None and name not in (*self.errors, "total_vcpus"):
                self.add_error(name, "Enter the number of VMs, their memory and their disk space")
            elif total and vm_count and not 1 <= total / vm_count <= max_per_vm:
                unit = quantity.amounts.unit or "vCPUs"
                self.add_error(name, f"Enter a total that gives each VM 1 to {max_per_vm:,} {unit}")

    @property
    def _has_changed_rows(self) -> bool:
        return self.is_changed(*(name for name in self.initial_texts if name.startswith("vm_")))

    def _is_added(self, row: Row) -> bool:
        is_filled_in = row.vm is None and self.is_changed(*map(row.field, CELLS))
        return is_filled_in and self.value(row.field("count")) != 0

    def _is_kept(self, row: Row) -> bool:
        """Return whether a row stays in the plan. A quantity of 0, or none, removes it."""
        count = row.field("count")
        if self.is_changed(count):
            return bool(self.value(count))
        return row.vm is not None

    def change(self, answers: Answers) -> Answers:
        if self._has_new_totals:
            count, vcpus, memory_gib, disk_gib = map(self.value, TOTALS)
            vcpus = vcpus or estimate_vcpus(count, memory_gib)
            totals = VmTotals(count, vcpus, memory_gib, disk_gib)
            answers = answers.given(
                vms=with_marked_rows(average_vms(totals, answers.vms), self.plan)
            )
        elif self._has_changed_rows:
            vms = tuple(self._vm(row) for row in self.rows if self._is_kept(row))
            answers = answers.given(vms=vms)
        elif self.is_changed(*TOTALS):  # The totals were cleared.
            answers = answers.with_defaults("vms")
        if self.is_changed(RATIO):
            ratio = self.value(RATIO)
            answers = answers.given(**{RATIO: ratio}) if ratio else answers.with_defaults(RATIO)
        if (growth := self.new_number("growth")) is not None:
            answers = answers.given(growth_percent=growth)
        if (failures := self.new_number("failures")) is not None:
            answers = answers.given(failures=int(failures))
        return self.backup.change(answers)

    def edit(self, plan: Plan) -> Plan:
        if self._has_new_totals:
            return mark_vcpus(plan, is_estimate=not self.value("total_vcpus"))
        if self._has_changed_rows:
            return with_vm_edits_recorded(self.plan, plan, self._renames)
        return plan

    def _name(self, row: Row) -> str:
        if row.vm and not self.is_changed(row.field("name")):
            return row.vm.name
        return self.value(row.field("name")) or ""

    def _vm(self, row: Row) -> Vm:
        sizes = {
            column: self.value(row.field(column))
            for column in row.sizes
            if self.is_changed(row.field(column))
        }
        field = row.field("origin")
        origin = {"origin": self.value(field)} if self.is_changed(field) else {}
        if origin and self.plan.is_change:
            today = self.value(field) or None
            is_new = today == NEW
            origin = {"origin": "new" if is_new else None, "former_name": None if is_new else today}
        if row.vm is None:
            return replace(vm_row(name=self._name(row), **sizes), **origin)
        if "disk_gib" in sizes:
            sizes["disks"] = (replace(row.vm.disks[0], size_gib=sizes.pop("disk_gib")),)
        return replace(row.vm, name=self._name(row), **sizes, **origin)


def _growth_options(plan: Plan, rate: float) -> list[Option]:
    """Return the usual rates and the plan's own, which is shown as a total if it was given so."""
    labels = {"0": "None"}
    if plan.capacity.growth_percent_per_year is None and rate not in USUAL_RATES:
        labels[plain_text(rate)] = f"{plain_text(plan.capacity.growth_percent)}% in total"
    options = number_options(USUAL_RATES, rate, "{}%")
    return [option._replace(label=labels.get(option.value, option.label)) for option in options]
