"""The table on the Nodes step that describes the hosts from which a migration takes its VMs."""

from collections.abc import Sequence
from dataclasses import replace
from typing import Any, get_args

from planner.engine.change_plan.new_cluster.old_hosts import cause_on_hosts
from planner.engine.change_plan.new_cluster.wording import STOP_REASONS
from planner.engine.core.grouping import by_key
from planner.engine.core.plan import VERSIONS, Plan
from planner.engine.core.running.kept_hosts import kept_hosts, needs_boot_drives
from planner.engine.core.running.ownership import added_memory_gib
from planner.engine.core.text import quantities
from planner.engine.core.text.formatting import choice, gib, join_names, pluralize
from planner.engine.core.text.labels import SHORT_VERSIONS
from planner.engine.core.text.name_ranges import name_ranges, natural_sorted
from planner.engine.designer.changes.host_nodes import ANY_NODE, with_planned_memory
from planner.engine.designer.questions import old_hosts
from planner.engine.designer.questions.question import AnswersError
from planner.engine.designer.questions.servers import Server
from planner.engine.schema import MigrationChoices, OldHost, Processor
from planner.engine.schema.migration import BootDevice
from planner.engine.vm_moves.choices import chosen_method, source_platform
from planner.web.design.nodes.server_cells import (
    IS_CONFIRMED,
    read_processor,
    server_cells,
    split_description,
)
from planner.web.design.storage.volume_table import NOT_KNOWN
from planner.web.design.wizard.fields import (
    AmountField,
    Choice,
    Option,
    TextField,
    select,
    strict_reader,
)
from planner.web.design.wizard.row_table import Column, RowTable, Values
from planner.web.design.wizard.step_form import StepForm

MAX_ROWS = 32
MAX_UNFOLDED_ROWS = 2
VERSION_CHOICES = [(version, SHORT_VERSIONS[version]) for version in VERSIONS[::-1]]
HINT = "Identical hosts share a row, such as “HOST1 to HOST3” with “2 x Xeon Silver 4310”."
DOMAIN_HINT = "A domain that has a two-way trust with the cluster's counts as the same."
DOMAIN_CELLS = {True: "yes", False: "no", None: ""}
COLUMNS = (
    Column("names", TextField("Names", max_length=20_000)),
    Column("product", TextField("Model", suggests="servers")),
    Column("processor", TextField("Processors", suggests="processors")),
    Column("memory", AmountField("Memory (GiB)", quantities.NODE_MEMORY), "s"),
)
HYPER_V_COLUMNS = (
    Column("version", select("Windows Server", [("", NOT_KNOWN), *VERSION_CHOICES]), "m"),
    Column("domain", select("Same domain", [("", NOT_KNOWN), ("yes", "Yes"), ("no", "No")]), "m"),
)
RETIRED, NODE = "retired", "node"
AFTERWARD = Choice("Afterward", (Option(RETIRED, "Retired"), Option(NODE, "Becomes a node")))
BOOT_CHOICES = [(device, choice(device, "OldHost.boot_device")) for device in get_args(BootDevice)]
REUSE_COLUMNS = (
    Column("afterward", AFTERWARD, "m", RETIRED, "Afterward"),
    Column(
        "planned_memory",
        AmountField("Memory afterward", quantities.NODE_MEMORY),
        "s",
    ),
    Column("boot", select("Boot device", [("", NOT_KNOWN), *BOOT_CHOICES]), "m"),
)


class HostTable(RowTable):
    """One row for each group of identical hosts. Groups beyond ``MAX_ROWS`` stay as they are."""

    def __init__(self, form: StepForm) -> None:
        self.hosts = form.answers.hosts
        upgrades = {
            host.name: node.memory_gib
            for host, node in kept_hosts(form.plan)
            if added_memory_gib(node)
        }
        cells = {host.name: _cells(host, upgrades.get(host.name)) for host in self.hosts}
        hosts_by_cells = by_key((tuple(cells[host.name].values()), host) for host in self.hosts)
        groups = list(hosts_by_cells.values())
        self.hosts_by_row = dict(enumerate(groups[:MAX_ROWS], 1))
        self.entered_by_row = self.hosts_by_row
        self.unlisted_hosts = [host for group in groups[MAX_ROWS:] for host in group]
        self.stored_by_name = {host.name: host for host in self.hosts}
        is_esxi = source_platform(form.plan) == "vmware"
        self.hint = HINT if is_esxi else f"{HINT} {DOMAIN_HINT}"
        stored_rows = [
            {"names": _names_cell(group), **cells[group[0].name]} for group in groups[:MAX_ROWS]
        ]
        columns = COLUMNS if is_esxi else (*COLUMNS, *HYPER_V_COLUMNS)
        super().__init__(form, "host", (*columns, *REUSE_COLUMNS), stored_rows, max_rows=MAX_ROWS)

    @property
    def can_fold(self) -> bool:
        return len(self.stored) > MAX_UNFOLDED_ROWS

    @property
    def keeps_hosts(self) -> bool:
        """Return whether any row becomes nodes, even before the form is cleaned."""
        return any(self.form.text(self.field(key, "afterward")) == NODE for key in self.keys)

    @property
    def kept_count(self) -> int:
        return sum(1 for host in self.hosts if host.becomes_node)

    def read_hosts(self) -> None:
        """Update ``hosts`` from the rows. Call this when the form is cleaned."""
        if not self.is_changed:
            return
        hosts_by_row = {key: self.hosts_by_row.get(key, []) for key in self.keys}
        # A repeated name is reported in a row whose names were edited, so those are read last.
        checked_hosts = list(self.unlisted_hosts)
        for key in sorted(self.keys, key=lambda key: "names" in self.changed_columns(key)):
            try:
                hosts_by_row[key] = self._read_row(key)
                old_hosts.check_names(hosts_by_row[key], checked_hosts)
            except AnswersError as error:
                self.form.add_error(self.field(key, "names"), error.message)
            checked_hosts += hosts_by_row[key]
            self._check_planned_memory(key)
        self.entered_by_row = hosts_by_row
        listed = [host for group in hosts_by_row.values() for host in group]
        self.hosts = old_hosts.with_default_names([*listed, *self.unlisted_hosts])

    def _check_planned_memory(self, key: int) -> None:
        cells = self.values(key)
        is_edited = cells["afterward"] == NODE and "planned_memory" in self.changed_columns(key)
        if not (is_edited and cells["planned_memory"]):
            return
        field = self.field(key, "planned_memory")
        if not cells["memory"]:
            self.form.add_error(field, "Also enter the host's current memory")
        elif cells["planned_memory"] < cells["memory"]:
            message = f"Enter at least today's {gib(cells['memory'])}, or leave this empty"
            self.form.add_error(field, message)

    def with_planned_memory(self, plan: Plan) -> Plan:
        """Order the memory that the edited rows add to their kept hosts."""
        row_keys = [key for key, hosts in self.entered_by_row.items() for _ in hosts]
        for key, host in zip(row_keys, self.hosts, strict=False):
            if {"planned_memory", "names"}.intersection(self.changed_columns(key)):
                plan = with_planned_memory(plan, host.name, self.values(key)["planned_memory"])
        return plan

    def write_notes(self, result: Plan) -> None:
        """Say how many hosts each row has, what they become, and why their VMs must stop."""
        for key in self.keys:
            hosts = self.entered_by_row.get(key, []) if self.form.is_valid() else []
            sentences = [f"This row describes {len(hosts):,} hosts."] if len(hosts) > 1 else []
            sentences += _describe_reuse(result, hosts)
            if hosts and chosen_method(result) == "hyper_v":
                source = replace(hosts[0], becomes_node=None)
                from_row = replace(result, migration=MigrationChoices(hosts=(source,)))
                if cause := cause_on_hosts(from_row):
                    sentences.append(STOP_REASONS[cause])
            self.notes[key] = " ".join(sentences)

    def _read_row(self, key: int) -> list[OldHost]:
        """Return a row's hosts. An untouched cell keeps each host's exact value."""
        cells = self.values(key)
        is_kept = cells.pop("afterward") == NODE
        del cells["boot"], cells["planned_memory"]  # These are hidden for a retired host.
        if not is_kept and not any(cells.values()):
            return []
        stored = {host.name: host for host in self.hosts_by_row.get(key, ())}
        names = list(stored)
        if "names" in self.changed_columns(key):
            with strict_reader("hosts") as reader:
                names = old_hosts.read_host_names(cells["names"] or "", reader, self.stored_by_name)
        like_host = next(iter(stored.values()), OldHost(name=""))
        changes = self._changes(key)
        # A host that moves to an added row keeps its description.
        described = stored or self.stored_by_name
        hosts = []
        for name in names or [""]:
            host = described.get(name, like_host)
            node = (host.becomes_node or ANY_NODE) if is_kept else None
            hosts.append(replace(host, name=name, becomes_node=node, **changes))
        return hosts

    def _changes(self, key: int) -> dict[str, Any]:
        """Return the values of ``OldHost`` that a row's changed cells give."""
        cells = {"count": None, "sockets": None, "cores": None, **self.values(key)}
        changed_columns = set(self.changed_columns(key))
        for column in ("processor", "product"):
            if column in changed_columns and cells[column]:
                try:
                    described = split_description(column, cells)
                except AnswersError as error:
                    self.form.add_error(self.field(key, column), error.message)
                    return {}
                cells |= described
                changed_columns.update(described)

        changes: dict[str, Any] = {}
        if "product" in changed_columns:
            changes["model"] = cells["product"]
        if changed_columns & {"processor", "sockets", "cores"}:
            changes["processor"] = _read_processor_cells(cells)
        if "memory" in changed_columns:
            changes["memory_gib"] = cells["memory"]
        if "version" in changed_columns:
            changes["windows_server"] = cells["version"]
        if "domain" in changed_columns:
            changes["in_domain"] = IS_CONFIRMED[cells["domain"] or "open"]
        if "boot" in changed_columns:
            changes["boot_device"] = cells["boot"]
        return changes


def _describe_reuse(plan: Plan, hosts: Sequence[OldHost]) -> list[str]:
    host_names = {host.name for host in hosts}
    nodes = [node for host, node in kept_hosts(plan) if host.name in host_names]
    if not nodes:
        return []
    subject = "It is" if len(nodes) == 1 else "They are"
    names = join_names(name_ranges([node.name for node in nodes]))
    added_gib = added_memory_gib(nodes[0])
    upgrade = f", with {gib(added_gib)} more memory" if added_gib else ""
    sentences = [f"{subject} emptied and reinstalled as {names}{upgrade}."]
    if source_platform(plan) == "hyper_v":
        sentences.append(
            "In this plan, a host cannot join as it is, because the steps need a clean "
            "installation to give all nodes the same networks and storage paths."
        )
    if needs_boot_drives(hosts[0]):
        sentences.append("Boot drives are ordered, because Windows cannot use this boot device.")
    return sentences


def _read_processor_cells(cells: dict[str, Any]) -> Processor | None:
    vendor, model = read_processor(cells["processor"], Server())
    server = Server(
        processor=model,
        processor_vendor=vendor,
        sockets=cells["sockets"],
        cores_per_socket=cells["cores"],
    )
    return old_hosts.processor_of(server)


def _cells(host: OldHost, planned_memory_gib: float | None) -> Values:
    return {
        "product": host.model,
        "processor": _processor_cell(host.processor or Processor()),
        "memory": host.memory_gib and round(host.memory_gib),
        "version": host.windows_server,
        "domain": DOMAIN_CELLS[host.in_domain],
        "afterward": NODE if host.becomes_node else RETIRED,
        "planned_memory": planned_memory_gib and round(planned_memory_gib),
        "boot": host.boot_device,
    }


def _names_cell(hosts: Sequence[OldHost]) -> str:
    """List the names, with ranges if those can be read back."""
    names = natural_sorted(host.name for host in hosts)
    with_ranges = ", ".join(name_ranges(names))
    try:
        is_readable = old_hosts.split_host_names(with_ranges, names) == names
    except AnswersError:  # An import can bring more or other names than a user may enter.
        is_readable = False
    return with_ranges if is_readable else ", ".join(names)


def _processor_cell(processor: Processor) -> str:
    """Return as much of "2 x Xeon Silver 4310 (12 cores)" as is known."""
    server = Server(processor=processor.model, processor_vendor=processor.vendor)
    text = str(server_cells(server)["processor"])
    if processor.cores_per_socket:
        cores = pluralize(processor.cores_per_socket, "core")
        text = f"{text} ({cores})" if text else cores
    if processor.sockets:
        return f"{processor.sockets} x {text}" if text else pluralize(processor.sockets, "socket")
    return text
