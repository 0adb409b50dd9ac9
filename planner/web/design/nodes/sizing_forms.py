"""Forms for server sizing: the capacity requirements and the candidate servers."""

import datetime
from collections.abc import Iterator, Sequence
from dataclasses import replace
from functools import partial
from typing import Any

from django import forms
from django.core.files.uploadedfile import UploadedFile
from django.http import QueryDict
from django.utils.safestring import SafeString

from planner.engine.core.plan import Plan
from planner.engine.core.text.amounts import AmountReader
from planner.engine.core.text.formatting import pluralize
from planner.engine.core.text.labels import choices
from planner.engine.core.text.quantities import VCPUS_PER_CORE, Percentage
from planner.engine.importers.hardware_list import FaultyListError
from planner.engine.importers.import_report import ImportReport
from planner.engine.importers.server_list import COLUMNS, ServerOffer, read_servers
from planner.engine.importers.table_export import csv_text
from planner.engine.importers.vms.inventory import SourceVm
from planner.engine.schema import CapacityPolicy
from planner.engine.sizing.measured_use import BASES, measured_uses
from planner.engine.sizing.node_count import USUAL_RATIOS
from planner.engine.sizing.prices import DATACENTER, STANDARD, Price
from planner.engine.vmware.move_settings import CostSettings, MoveSettings, Pools
from planner.web.parts.forms.fields import ParsedField, amount_field, integer_field, show_number
from planner.web.parts.forms.part_form import render_unit_label
from planner.web.parts.forms.upload_form import UploadForm

TYPED_SERVERS = (1, 2, 3)
COLUMN_BY_FIELD = {"name": "Name", "cores": "Cores", "memory": "Memory GB", "price": "Price"}
LABELS = {"name": "Name", "cores": "Cores", "memory": "Memory (GiB)", "price": "Price"}
MAX_FAILURES = 62
MAX_FAULTS = 5  # maximum number of price list errors shown
NO_SERVERS = "Select a price list file, or enter at least one server."
GROWTH_FIELDS = {  # resources with their own growth rate, and their plan fields
    "vCPUs": "vcpu_growth_percent",
    "memory": "memory_growth_percent",
    "disks": "disk_growth_percent",
}
STORAGE_TYPES = ("fibre_channel", "iscsi", "sas", "smb", "storage_spaces_direct")


def parse_positive_number(text: str, maximum: float = 1000, words: str = "") -> float:
    value = AmountReader(maximum=maximum, words=words).one(text)
    if not value:
        raise ValueError("must be greater than 0")
    return value


class SizingForm(forms.Form):
    """Edits a plan's sizing inputs: growth, tolerated node failures and vCPUs per core.

    ``vms`` are the VMs from the imported export, with their measured usage.
    """

    def __init__(
        self,
        form_data: QueryDict | None,
        *,
        plan: Plan,
        pools: Pools,
        vms: Sequence[SourceVm] = (),
    ) -> None:
        super().__init__(form_data)
        self.policy = plan.capacity
        self.vms = vms
        self._add_growth_fields()
        self.fields["failures"] = integer_field(
            "Node failures to tolerate", self.policy.node_failures_to_tolerate, maximum=MAX_FAILURES
        )
        self._add_cpu_fields(plan, pools)
        if not plan.nodes and not plan.storage.volumes:
            labels = choices("Storage", "type")
            self.fields["storage"] = forms.ChoiceField(
                label="Storage",
                choices=[(storage_type, labels[storage_type]) for storage_type in STORAGE_TYPES],
                initial=plan.storage.type or STORAGE_TYPES[0],
            )
        for field in self.fields.values():
            field.widget.attrs.setdefault("autocomplete", "off")

    def _add_growth_fields(self) -> None:
        self.fields["growth"] = _growth_field("Growth reserve (%)", self.policy.growth_percent)
        for resource, field in GROWTH_FIELDS.items():
            self.fields[f"growth_{resource.lower()}"] = _growth_field(
                f"Growth reserve for {resource} (%)", getattr(self.policy, field), required=False
            )

    def _add_cpu_fields(self, plan: Plan, pools: Pools) -> None:
        """Add the vCPU ratios and the sizing basis.

        The plan stores only the overall ratio that results from ``pools``. If somebody has since
        edited that ratio in the plan, the form starts from the edited value instead.
        """
        plan_ratio = self.policy.vcpus_per_core_limit or USUAL_RATIOS["general"]
        last_saved_ratio = pools.given
        follows_pools = plan_ratio in (last_saved_ratio, self._overall_ratio(plan, pools))
        self.fields["ratio"] = ParsedField(
            read=partial(parse_positive_number, words=VCPUS_PER_CORE.amounts.words),
            show=show_number,
            original=pools.general if pools.general and follows_pools else plan_ratio,
            label="vCPUs per core",
        )
        self.fields["database"] = forms.CharField(
            label=f"Database VMs ({USUAL_RATIOS['database']} vCPUs per core)",
            required=False,
            max_length=500,
            initial=", ".join(pools.database),
            help_text="Enter VM name patterns. Example: *sql*, *db*",
        )
        self.fields["test"] = forms.CharField(
            label=f"Test VMs ({USUAL_RATIOS['test']} vCPUs per core)",
            required=False,
            max_length=500,
            initial=", ".join(pools.test),
            help_text="Enter VM name patterns. Example: *test*, dev-*",
        )
        measured_bases = [(use.basis, use.title) for use in measured_uses(self.vms, plan_ratio)]
        if measured_bases:
            self.fields["basis"] = forms.ChoiceField(
                label="CPU sizing basis",
                choices=[("allocated", BASES["allocated"]), *measured_bases],
                initial=pools.basis if follows_pools else "allocated",
            )

    @property
    def folded(self) -> Iterator[tuple[str, list[forms.BoundField], bool]]:
        """Yield the title, fields and open state of each collapsible group of rare fields.

        A group is open if one of its fields has a value or an error.
        """
        growth = [self[f"growth_{resource.lower()}"] for resource in GROWTH_FIELDS]
        for title, fields in (
            ("Growth by resource", growth),
            ("vCPU ratio overrides", [self["database"], self["test"]]),
        ):
            yield title, fields, any(field.value() or field.errors for field in fields)

    @property
    def shown(self) -> Iterator[forms.BoundField]:
        """Return the fields that are always visible, outside the collapsible groups."""
        folded = {field.name for _, fields, _ in self.folded for field in fields}
        return (field for field in self if field.name not in folded)

    def pools(self) -> Pools:
        """Return the entered settings for sizing general, database and test VMs as ``Pools``.

        They are the vCPUs per core for general VMs, the name patterns of database and test VMs, and
        whether to size by allocation or by measured usage. Call ``is_valid()`` first.
        """
        values = self.cleaned_data
        return Pools(
            general=values["ratio"],
            database=split_at_commas(values["database"]),
            test=split_at_commas(values["test"]),
            basis=values.get("basis", "allocated"),
        )

    def _overall_ratio(self, plan: Plan, pools: Pools) -> float:
        """Return the overall number of vCPUs per physical core to size the plan with.

        ``pools`` holds the sizing settings for general, database and test VMs. Its ``basis``
        selects allocated sizes or measured usage. Without such measurements, allocated sizes are
        used.
        """
        allocated = pools.ratio(plan.vms)
        uses = {use.basis: use for use in measured_uses(self.vms, allocated)}
        return uses[pools.basis].vcpus_per_core if pools.basis in uses else allocated

    def plan(self, plan: Plan) -> Plan:
        """Return the plan with the entered values applied. Call ``is_valid()`` first."""
        values = self.cleaned_data
        capacity: CapacityPolicy = replace(
            plan.capacity,
            growth_percent=values["growth"],
            **{
                field: values[f"growth_{resource.lower()}"]
                for resource, field in GROWTH_FIELDS.items()
            },
            node_failures_to_tolerate=values["failures"],
            vcpus_per_core_limit=self._overall_ratio(plan, self.pools()),
        )
        if "storage" in values:
            plan = replace(plan, storage=replace(plan.storage, type=values["storage"]))
        return replace(plan, capacity=capacity)


def _growth_field(label: str, original: float | None, *, required: bool = True) -> ParsedField:
    growth = Percentage(AmountReader("%", maximum=1000))
    return ParsedField(
        read=growth.read, show=show_number, original=original, label=label, required=required
    )


def split_at_commas(text: str) -> tuple[str, ...]:
    return tuple(name.strip() for name in text.split(",") if name.strip())


class ServersForm(UploadForm):
    """Collects candidate servers from a price list or typed fields, plus Windows Server prices.

    After ``is_valid()``, ``servers`` and ``currency`` hold the result, and ``report`` says how a
    new or edited price list was read. ``is_optional`` means that no server is required
    because the team has its own price list.
    """

    file = forms.FileField(
        label="Price list",
        required=False,
        allow_empty_file=True,
        help_text=(
            "Upload a .csv or Excel file with one row per server and the columns Name, Cores, "
            "Memory GB and Price."
        ),
        widget=forms.FileInput(attrs={"accept": ".csv,.txt,.tsv,.xlsx,.xls"}),
    )
    rows = forms.CharField(
        label="Price list rows",
        required=False,
        help_text="Enter or paste spreadsheet rows, including the header row.",
        widget=forms.Textarea(attrs={"rows": 6, "spellcheck": "false"}),
    )

    def __init__(
        self,
        form_data: QueryDict | None,
        files: Any,
        *,
        settings: MoveSettings,
        currency: str,
        is_optional: bool = False,
    ) -> None:
        super().__init__(form_data, files, initial={"rows": _as_rows(settings.servers)})
        self.is_optional = is_optional
        self.usual_currency = currency
        self.servers: tuple[ServerOffer, ...] = ()
        self.report = ImportReport()
        self.currency = ""
        for number in TYPED_SERVERS:
            for name, label in LABELS.items():
                mode = "text" if name == "name" else "decimal"
                self.fields[f"{name}_{number}"] = forms.CharField(
                    label=label,
                    required=False,
                    max_length=200,
                    widget=forms.TextInput(attrs={"inputmode": mode}),
                )
        for name, price in (("standard", STANDARD), ("datacenter", DATACENTER)):
            entered = settings.costs.prices.get(name)
            if price.currency == currency:
                fallback = f"the list price of {price.currency} {price.amount:,.0f}"
            else:
                fallback = "the price from your team's price list"
            self.fields[name] = amount_field(
                f"Windows Server {name.capitalize()} (16 cores)",
                entered.amount if entered else None,
                maximum=1_000_000,
                required=False,
                help_text=f"Leave blank to use {fallback}.",
            )
        for field in self.fields.values():
            field.widget.attrs.setdefault("autocomplete", "off")

    @property
    def typed(self) -> Iterator[tuple[int, list[forms.BoundField], SafeString]]:
        """Yield each typed server's number, its fields and the currency beside its price."""
        for number in TYPED_SERVERS:
            currency = render_unit_label(self[f"price_{number}"], self.usual_currency)
            yield number, [self[f"{name}_{number}"] for name in COLUMN_BY_FIELD], currency

    @property
    def licenses(self) -> list[forms.BoundField]:
        """Return the price fields for Windows Server Standard and Datacenter."""
        return [self[name] for name in ("standard", "datacenter")]

    def clean(self) -> dict[str, Any]:
        """Parse all servers and attach each error to the field that caused it."""
        values = self.cleaned_data
        listed_servers = self._read_price_list()
        typed_servers = self._read_typed_servers()
        self.servers = (*listed_servers, *typed_servers.values())
        if not (self.servers or self.errors or self.is_optional):
            self.add_error("file", NO_SERVERS)
        names = {(server.model or server.name).casefold() for server in listed_servers}
        self.currency = next((server.currency for server in self.servers if server.currency), "")
        for number, server in typed_servers.items():
            if (server.model or server.name).casefold() in names:
                self.add_error(
                    f"name_{number}", "The price list already contains a server with this name."
                )
            if server.currency not in ("", self.currency):
                self.add_error(
                    f"price_{number}",
                    f"Enter this price in {self.currency} to match the other prices.",
                )
        self._check_license_prices(values.get("standard"), values.get("datacenter"))
        return values

    def settings(self, current: MoveSettings, today: datetime.date) -> MoveSettings:
        """Return the ``current`` migration settings with the entered servers and prices.

        The prices are for Windows Server licenses, and those that changed are dated ``today``. Call
        ``is_valid()`` first.
        """
        currency = self.currency or self.usual_currency
        prices = dict(current.costs.prices)
        for edition in ("standard", "datacenter"):
            amount = self.cleaned_data[edition]
            old_price = prices.pop(edition, None)
            if amount is None:
                continue
            if old_price and (old_price.amount, old_price.currency) == (amount, currency):
                prices[edition] = old_price
            else:
                prices[edition] = Price(
                    item=f"Windows Server {edition.capitalize()}",
                    amount=amount,
                    currency=currency,
                    unit="16 cores",
                    date=today.isoformat(),
                    source="",
                    kind="quote",
                )
        costs: CostSettings = replace(current.costs, prices=prices, currency=currency)
        return replace(current, servers=self.servers, servers_on=today, costs=costs)

    def _read_price_list(self) -> tuple[ServerOffer, ...]:
        """Return the servers from the uploaded file or the pasted rows, and set ``report``."""
        file: UploadedFile[Any] | None = self.cleaned_data.get("file")
        rows = self.cleaned_data.get("rows", "")
        field = "file" if file else "rows"
        if not (file or rows):
            return ()
        try:
            servers, report = read_servers(file.read() if file else rows.encode())
            is_new_or_edited = file or rows.split() != self.initial["rows"].split()
            if is_new_or_edited:
                self.report = report
            return servers
        except FaultyListError as error:
            for fault in error.faults[:MAX_FAULTS]:
                self.add_error(field, str(fault))
            if (hidden_count := len(error.faults) - MAX_FAULTS) > 0:
                self.add_error(
                    field, f"{pluralize(hidden_count, 'more cell')} must also be corrected."
                )
            return ()

    def _read_typed_servers(self) -> dict[int, ServerOffer]:
        """Return the servers entered in the individual fields, keyed by row number.

        The fields are turned into CSV text, so that they are read exactly like a price list.
        """
        texts = {
            number: [self.cleaned_data.get(f"{name}_{number}", "") for name in COLUMN_BY_FIELD]
            for number in TYPED_SERVERS
        }
        filled_rows = [number for number in TYPED_SERVERS if any(texts[number])]
        if not filled_rows:
            return {}
        table = csv_text([COLUMNS, *(texts[number] for number in filled_rows)])
        try:
            servers = read_servers(table.encode(), every=True).servers
            return dict(zip(filled_rows, servers, strict=True))
        except FaultyListError as error:
            fields = {header: name for name, header in COLUMN_BY_FIELD.items()}
            for fault in error.faults:
                index = max(fault.row - 2, 0)  # the first server is in row 2, below the headers
                number = filled_rows[min(index, len(filled_rows) - 1)]
                name = fields.get(fault.column, "name")
                self.add_error(f"{name}_{number}", f"{LABELS[name]} {fault.message}")
            return {}

    def _check_license_prices(self, standard: float | None, datacenter: float | None) -> None:
        if (standard is None) == (datacenter is None):
            return
        missing = "standard" if standard is None else "datacenter"
        if missing not in self.errors:
            self.add_error(missing, "Enter prices for both editions, or leave both blank.")


def _as_rows(servers: Sequence[ServerOffer]) -> str:
    """Format servers as CSV text for the editable price list field."""
    if not servers:
        return ""
    rows = []
    for server in servers:
        price = f"{show_number(server.price)} {server.currency}".strip()
        model = server.model or server.name
        rows.append([model, str(server.cores), show_number(server.memory_gib), price])
    if not any(server.processor for server in servers):
        return csv_text([COLUMNS, *rows])
    for row, server in zip(rows, servers, strict=True):
        row.append(server.processor)
    return csv_text([(*COLUMNS, "Processor"), *rows])
