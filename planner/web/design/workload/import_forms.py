"""Forms for the VM import: uploading files or pasting rows, and choosing what to import."""

from collections import Counter
from collections.abc import Sequence
from typing import Any, cast

from django import forms
from django.core.files.uploadedfile import UploadedFile
from django.http import HttpRequest, QueryDict

from planner.engine.core.limits import MAX_VMS
from planner.engine.core.plan import Plan
from planner.engine.importers.vms.files import (
    MAX_BYTES,
    NotAnExportError,
    size_error,
)
from planner.engine.importers.vms.inventory import Inventory, SourceRule
from planner.engine.importers.vms.physical_servers import (
    HEADERS,
    PhysicalList,
    read_physical_servers,
)
from planner.engine.importers.vms.selection import LEFT_OUT, POWER, ImportChoices, exclusion_check
from planner.engine.vmware.existing_vms import CountRules
from planner.web.http.rate_limits import within_limit
from planner.web.parts.forms.upload_form import FilesField, FilesInput, UploadForm
from planner.web.parts.list_preview import posted_files

MAX_RULES = 60  # maximum number of affinity rules listed
MAX_CLUSTERS = 60  # above this, the values are not real clusters and no filter is offered
MAX_DATASTORES = 12
VERSION_WITHOUT_VHDX = "2008r2"
CHECKBOXES = ("templates", "placeholders", "other_sheets", "one_disk", "prefer_source", "again")
FIELD_ORDER = ("clusters", "power", "apart", "leave_out", *CHECKBOXES, "format", "volume")
LEADING = ("clusters", "power", "other_sheets", "replaces")  # the others are folded away


class ImportForm(UploadForm):
    """Accepts VM export files or pasted rows.

    After ``is_valid()``, ``contents`` holds their bytes and ``names`` the file names.
    """

    file = FilesField(
        label="Files",
        required=False,
        allow_empty_file=True,
        help_text="Select an Excel workbook, one or more .csv files, or a ZIP archive of them.",
        widget=FilesInput(attrs={"accept": ".xlsx,.xls,.csv,.txt,.tsv,.zip"}),
    )
    rows = forms.CharField(
        label="Or paste rows from a spreadsheet",
        required=False,
        help_text="Include a header row, such as Name, vCPUs, Memory (GiB), Disks (GiB).",
        widget=forms.Textarea(attrs={"rows": 6, "spellcheck": "false"}),
    )

    contents: tuple[bytes, ...] = ()
    names: tuple[str, ...] = ()

    @property
    def name(self) -> str:
        return ", ".join(self.names)

    def clean(self) -> dict[str, Any]:
        """Check the upload's size and keep its contents."""
        files: Sequence[UploadedFile[Any]] = self.cleaned_data.get("file") or ()
        rows = self.cleaned_data.get("rows", "").strip()
        if self.errors:
            return self.cleaned_data
        if not files and not rows:
            self.add_error("file", "Select a file, or paste rows below.")
        elif sum(file.size or 0 for file in files) > MAX_BYTES:
            self.add_error("file", size_error())
        else:
            self.contents = tuple(file.read() for file in files) or (rows.encode(),)
            self.names = tuple(file.name or "" for file in files)
        return self.cleaned_data


class PhysicalServersForm(UploadForm):
    """Accepts physical servers as typed rows or a file. ``is_valid()`` sets ``listed``."""

    rows = forms.CharField(
        label="Servers (one per line)",
        required=False,
        help_text="The CPU utilization percentages are optional.",
        initial=f"{HEADERS}\n",
        widget=forms.Textarea(attrs={"rows": 5, "spellcheck": "false"}),
    )
    file = forms.FileField(
        label="Or upload a file with the same columns",
        required=False,
        allow_empty_file=True,
        widget=forms.FileInput(attrs={"accept": ".csv,.txt,.tsv,.xlsx,.xls"}),
    )
    listed: PhysicalList

    def clean(self) -> dict[str, Any]:
        """Parse the servers, attaching any error to the field that they came from."""
        file: UploadedFile[Any] | None = self.cleaned_data.get("file")
        rows = self.cleaned_data.get("rows", "").strip()
        field = "file" if file else "rows"
        if file and (file.size or 0) > MAX_BYTES:
            self.add_error(field, size_error())
        elif not file and len(rows.splitlines()) <= 1:
            self.add_error(
                field, "Enter at least one server below the header row, or select a file."
            )
        elif not self.errors:
            try:
                self.listed = read_physical_servers(file.read() if file else rows.encode())
            except NotAnExportError as error:
                self.add_error(field, str(error))
        return self.cleaned_data


class ImportChoicesForm(forms.Form):
    """The filters and options of a VM import. Defaults apply if the query string has none.

    Options that would have no effect on this export and this plan are hidden.
    """

    clusters = forms.MultipleChoiceField(label="Clusters", required=False)
    power = forms.MultipleChoiceField(label="Power state", required=False)
    apart = forms.MultipleChoiceField(
        label="Anti-affinity rules to import",
        required=False,
        help_text="Each rule becomes an anti-affinity group.",
    )
    leave_out = forms.CharField(
        label="Exclude VMs by name",
        required=False,
        max_length=500,
        help_text="Separate names with commas. Use * as a wildcard.",
    )
    volume = forms.ChoiceField(
        label="Volume for virtual disks",
        required=False,
        help_text="Applies only to disks that are not yet assigned to a volume in the plan.",
    )
    format = forms.ChoiceField(
        label="Disk format",
        required=False,
        choices=[("", "Not set"), ("vhdx", "VHDX"), ("vhd", "VHD")],
    )
    templates = forms.BooleanField(label="Include templates", required=False)
    placeholders = forms.BooleanField(
        label="Include placeholder VMs from another site", required=False
    )
    other_sheets = forms.BooleanField(
        label="Include rows that look like hosts, disks or repeated VMs", required=False
    )
    one_disk = forms.BooleanField(
        label="If individual disks are not listed, add one disk with the total size", required=False
    )
    prefer_source = forms.BooleanField(label="Overwrite values edited in the plan", required=False)
    replaces = forms.BooleanField(
        label="Replace the VMs that are already in the plan", required=False
    )
    again = forms.BooleanField(label="Reimport VMs that were removed from the plan", required=False)

    def __init__(
        self,
        submitted: QueryDict,
        *,
        inventory: Inventory,
        plan: Plan,
        has_earlier_imports: bool,
        rules: CountRules,
        replaces: bool,
    ) -> None:
        """Build the fields that apply to the parsed VM export ``inventory`` and to the plan.

        ``rules`` hold the earlier choice of clusters and power states, and ``replaces`` is the
        default for replacing the plan's VMs.
        """
        self.inventory = inventory
        self.plan = plan
        self.lists = _checkbox_lists(inventory)
        # The rendered form sends the marker "chosen", so a checkbox that is missing from it was
        # cleared. Any other query overrides only the defaults that it names.
        is_complete = "chosen" in submitted
        if is_complete:
            form_data = submitted
        else:
            form_data = _default_form_data(inventory, plan, self.lists, rules)
            form_data["replaces"] = form_data["again"] = "on" if replaces else ""
            for name, texts in submitted.lists():
                form_data.setlist(name, texts)
        super().__init__(form_data)

        for name, labels in self.lists.items():
            field = cast(forms.MultipleChoiceField, self.fields[name])
            field.choices = [(str(index), label) for index, label in enumerate(labels.values())]
            field.widget = forms.CheckboxSelectMultiple(choices=field.choices)
        if inventory.by_hand and inventory.sheets:  # VMs without a cluster are grouped by list.
            self.fields["clusters"].label = "Lists or clusters"
        volumes = [volume.name for volume in plan.storage.volumes if volume.purpose == "csv"]
        self._add_volume_fields(volumes)
        self._show_vm_counts()
        self._remove_irrelevant_fields(
            has_volumes=bool(volumes), has_earlier_imports=has_earlier_imports
        )
        datastore_fields = [name for name in self.fields if name.startswith("on_")]
        self.order_fields([*FIELD_ORDER, *datastore_fields])

    def _add_volume_fields(self, volumes: Sequence[str]) -> None:
        """Set the volume choices, and add a volume field per datastore if there are only a few."""
        volume_choices = [(name, name) for name in volumes]
        empty_label = "Automatic" if self.plan.assumed else "Not set"
        field = cast(forms.ChoiceField, self.fields["volume"])
        field.choices = [("", empty_label), *volume_choices]
        gib_by_datastore: Counter[str] = Counter()
        for vm in self.inventory.machines:
            for disk in vm.disks:
                if disk.datastore:
                    gib_by_datastore[disk.datastore] += round(disk.size_gib or 0)
        has_few_datastores = 1 < len(gib_by_datastore) <= MAX_DATASTORES
        self.datastores = sorted(gib_by_datastore) if volumes and has_few_datastores else []
        for index, name in enumerate(self.datastores):
            self.fields[f"on_{index}"] = forms.ChoiceField(
                label=f"Volume for disks on {name} ({gib_by_datastore[name]:,} GiB)",
                choices=[("", "Same as other disks"), *volume_choices],
                required=False,
            )

    def _show_vm_counts(self) -> None:
        """Label checkboxes with the number of VMs that they affect, or remove them if it is 0."""
        vms = self.inventory.machines
        count_by_field = {
            "templates": sum(vm.template for vm in vms),
            "placeholders": sum(vm.placeholder for vm in vms),
            "other_sheets": sum(bool(vm.set_aside) for vm in vms),
            "one_disk": sum(vm.together_gib is not None for vm in vms),
        }
        for name, count in count_by_field.items():
            if count:
                self.fields[name].label = f"{self.fields[name].label} ({count:,})"
            else:
                del self.fields[name]

    def _remove_irrelevant_fields(self, *, has_volumes: bool, has_earlier_imports: bool) -> None:
        has_disks = any(vm.disks or vm.together_gib for vm in self.inventory.machines)
        relevance = {
            "clusters": 1 < len(self.lists["clusters"]) <= MAX_CLUSTERS,
            "power": len(self.lists["power"]) > 1 or "off" in self.lists["power"],
            "apart": bool(self.inventory.rules),
            "format": has_disks and self.plan.oldest_version != VERSION_WITHOUT_VHDX,
            "volume": has_disks and has_volumes,
            "prefer_source": bool(self.plan.vms),
            "replaces": bool(self.plan.vms),
            "again": has_earlier_imports,
        }
        for name, is_relevant in relevance.items():
            if not is_relevant:
                del self.fields[name]

    def clean(self) -> dict[str, Any]:
        """Refuse too many VMs here, because merging them into the plan would take long."""
        if not self.errors:
            exclusion_reason = exclusion_check(self.choices())
            count = sum(vm.count for vm in self.inventory.machines if not exclusion_reason(vm))
            # A plan that already exceeds the limit may keep its size.
            if count > max(MAX_VMS, sum(vm.count for vm in self.plan.vms)):
                raise forms.ValidationError(
                    f"The selection has {count:,} VMs, but the limit for one plan is {MAX_VMS:,}. "
                    "Select fewer clusters, or divide the list among several plans."
                )
        return self.cleaned_data

    def choices(self) -> ImportChoices:
        """Return the selected import options. Call ``is_valid()`` first."""
        values = self.cleaned_data
        patterns = (pattern.strip() for pattern in values["leave_out"].split(","))
        return ImportChoices(
            clusters=self._get_selected("clusters"),
            power=self._get_selected("power"),
            leave_out=tuple(filter(None, patterns)),
            apart=self._get_selected("apart") or frozenset(),
            volume=values.get("volume") or None,
            format=values.get("format") or None,
            volumes={
                name: values[f"on_{index}"]
                for index, name in enumerate(self.datastores)
                if values[f"on_{index}"]
            },
            **{name: values.get(name, False) for name in CHECKBOXES},
        )

    def _get_selected(self, name: str) -> frozenset[str] | None:
        """Return the selected values of a checkbox list, or None if the list is hidden."""
        if name not in self.cleaned_data:
            return None
        options = list(self.lists[name])
        return frozenset(options[int(index)] for index in self.cleaned_data[name])

    @property
    def leading(self) -> list[forms.BoundField]:
        return [self[name] for name in LEADING if name in self.fields]

    @property
    def further(self) -> list[forms.BoundField]:
        return [field for field in self if field.name not in LEADING]

    def as_query(self) -> dict[str, list[str]]:
        """Return the submitted options as the parameters of a URL."""
        form_data = cast(QueryDict, self.data)
        query = {}
        for name in self.fields:
            # An empty value keeps a cleared checkbox from falling back to its default.
            if_missing = [] if name in self.lists else [""]
            query[name] = form_data.getlist(name, if_missing)
        return query


CheckboxLists = dict[str, dict[str, str]]


def _checkbox_lists(inventory: Inventory) -> CheckboxLists:
    """Return the choices for the import form's checkbox lists, as a dict of dicts.

    The outer keys are "clusters", "power" (power states) and "apart" (affinity rules). Each inner
    dict maps a value to a label that includes its VM count. Forms and URLs refer to the choices by
    index, to keep the client's cluster names out of logs.
    """
    clusters, power = Counter[str](), Counter[str]()
    for vm in inventory.machines:
        if vm.left_out:
            continue
        count = 0 if vm.template or vm.placeholder or vm.set_aside else vm.count
        clusters[vm.cluster] += count
        power[vm.power] += count
    vms_per_rule = Counter(rule for vm in inventory.machines for rule in vm.rules)
    return {
        "clusters": {
            cluster: f"{cluster or 'No cluster'} ({count:,})"
            for cluster, count in sorted(clusters.items())
        },
        "power": {
            state: f"{POWER[state].capitalize()} ({power[state]:,})"
            for state in POWER
            if state in power
        },
        "apart": {
            rule.name: f"{rule.name} ({vms_per_rule[rule.name]:,})"
            for rule in _offered_rules(inventory)
        },
    }


def _offered_rules(inventory: Inventory) -> list[SourceRule]:
    """Return the affinity rules to offer, with known anti-affinity rules first."""
    rules = sorted(inventory.rules, key=lambda rule: (not rule.apart, rule.name.casefold()))
    return rules[:MAX_RULES]


def _default_form_data(
    inventory: Inventory, plan: Plan, lists: CheckboxLists, rules: CountRules
) -> QueryDict:
    """Return the default VM import options as form data, as if the user had submitted them.

    ``lists`` holds the choices of the checkbox lists, as returned by ``_checkbox_lists``.
    """
    defaults = QueryDict(mutable=True)
    defaults["leave_out"] = ", ".join(LEFT_OUT)
    defaults["one_disk"] = "on"
    clusters = list(enumerate(lists["clusters"]))
    chosen = [cluster for cluster in clusters if cluster[1] not in rules.other_clusters]
    defaults.setlist("clusters", [str(index) for index, _ in chosen or clusters])
    states, with_off = enumerate(lists["power"]), rules.with_off
    defaults.setlist("power", [str(index) for index, state in states if with_off or state != "off"])
    offered = enumerate(_offered_rules(inventory))
    defaults.setlist("apart", [str(index) for index, rule in offered if rule.apart])
    if plan.oldest_version != VERSION_WITHOUT_VHDX:
        defaults["format"] = "vhdx"
    if inventory.by_hand:
        defaults["prefer_source"] = "on"
    return defaults


def may_import(request: HttpRequest, form: forms.Form) -> bool:
    """Return whether the user is within the import rate limit, adding a form error if not.

    Only pasted rows are limited here. The decorator of every plan view already applies the rate
    limit to file uploads.
    """
    allowed = bool(posted_files(request)) or within_limit(request, "import")
    if not allowed:
        form.add_error(
            None,
            "You have imported too many files in a short time. Wait a few minutes, then try again.",
        )
    return allowed
