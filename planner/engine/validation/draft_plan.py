"""Draft a plan from nothing but a Test-Cluster validation report.

The report lists the servers, network adapters and networks of a cluster that exists or is about to
be created. Values that the report does not contain are left unset.
"""

import ipaddress
import re
import statistics
from collections import Counter
from collections.abc import Hashable, Iterable, Iterator, Mapping
from contextlib import suppress

from planner.engine import plan_json, sandbox
from planner.engine.core.hardware.known_hardware.processors import find_processor
from planner.engine.core.plan import VERSIONS, Plan
from planner.engine.core.running.ownership import as_today
from planner.engine.core.text.formatting import join_names
from planner.engine.core.text.labels import VERSION_WORDS
from planner.engine.importers.cluster_report.model_names import plain_model, plain_processor
from planner.engine.importers.cluster_report.nodes import DISK_BUSES, MEDIA, PROCESSORS
from planner.engine.importers.cluster_report.platform import version_of_build
from planner.engine.importers.cluster_report.reading import Part, find_by_name, free_name
from planner.engine.schema.fields import Version, one_line
from planner.engine.validation.report import ReportedNode, ValidationReport
from planner.engine.validation.report_files.reader import (
    TOO_MUCH,
    read_in_child,
    report_and_sections,
)
from planner.engine.validation.report_files.tables import Record, Tables, server_key
from planner.engine.validation.report_files.terms import UPLOAD_HINT
from planner.engine.validation.report_mismatches import computer_name, possible_times

Subnet = ipaddress.IPv4Network | ipaddress.IPv6Network

MISSING = (
    "This plan is a draft, because no VMs or volume sizes were read from the report. Import the "
    "VMs, and then answer the open questions."
)
NO_NODES = (
    f"The file cannot be used to create a plan because it does not list the tested nodes. "
    f"{UPLOAD_HINT}"
)
NO_VERSION = (
    "The report does not show that the nodes run Windows Server 2008 R2 or later. Run "
    "Test-Cluster again with the System Configuration tests included, and upload the new report."
)
MAX_NODES = 64
MAX_ITEMS = 5000  # adapters, interfaces or shared disks per cluster
TOO_MANY_NODES = f"The report lists {{}} nodes, but a cluster can have no more than {MAX_NODES}."

NETWORKS = "Validate Cluster Network Configuration"
SWITCHES = "Validate Hyper-V Network Resource Pool And Virtual Switch Compatibility"
SET_TEAMS = "Validate Switch Enabled Teaming Configurations"
POOL_DISKS = "List All Disks for Storage Spaces Direct"

ROLE_LABEL = "Network Role: "
USES = {"enabled": "cluster_and_client", "internal": "cluster_only", "disabled": "none"}
PURPOSES = {"cluster_and_client": ["management"], "cluster_only": ["cluster"]}
SHARED_BUSES = {"isc": "iscsi", "fib": "fibre_channel", "sas": "sas"}  # by bus type prefix
PROCESSOR_DRIVERS = ("intelppm", "amdppm", "processor")
DUMP = re.compile(r"memory dump setting is '(Small|Kernel|Complete|Automatic|Active)\b")
EDITIONS = {  # the first key found in the operating system name wins
    "azure edition": "datacenter_azure",
    "hyper-v server": "hyper_v_server",
    "datacenter": "datacenter",
    "standard": "standard",
    "enterprise": "enterprise",
}
INSTALLATIONS = {"core": "server_core", "full": "desktop_experience"}

TEAM = "Microsoft Network Adapter Multiplexor Driver"
TEAM_VLAN = re.compile(r"(.+) - VLAN ([0-9]{1,4})")  # Windows' name for a team's VLAN adapter
VIRTUAL = re.compile(r"vEthernet \((.+)\)")
# Adapters that Windows creates itself, and those of management controllers.
NO_NIC = re.compile(r"Failover Cluster Virtual|Loopback|ISATAP|Teredo|6to4|IP-HTTPS|Remote NDIS")
UNNAMED_SWITCH = "Virtual switch (not named in the report)"

VIRTUAL_MACHINE = re.compile("virtual|vmware", re.IGNORECASE)  # It has only some of the cores.

AMOUNT = re.compile(r"([0-9][0-9., ]{0,12}) ?([KMGT])(?:B|bit/s)")


def plan_from_validation_report(data: bytes) -> Plan:
    """Draft a plan from a validation report file, or raise ``NotAReportError``."""
    return plan_json.part_from_text(Plan, read_in_child(__name__, data))


def draft_as_json(data: bytes) -> bytes:
    """Parse a report file and return the draft plan as JSON. This runs in the subprocess."""
    report, sections = report_and_sections(data)
    document = _Draft(report, Tables(sections)).document()
    plan = as_today(plan_json.part_from_document(Plan, document))
    checked_plan = plan_json.loads(plan_json.dumps(plan))  # validated like an uploaded plan
    return plan_json.dumps(checked_plan).encode()


class _Draft:
    """Builder that assembles a plan from a validation report as plain dicts and lists.

    ``nodes`` is keyed by ``server_key``.
    """

    def __init__(self, report: ValidationReport, tables: Tables) -> None:
        machines = {
            server_key(node.name): node for node in report.machines if server_key(node.name)
        }
        if not machines:
            raise sandbox.Refusal(NO_NODES)
        if len(machines) > MAX_NODES:
            raise sandbox.Refusal(TOO_MANY_NODES.format(len(machines)))
        self.report = report
        self.tables = tables
        self.machines = machines
        self.nodes: dict[str, Part] = {
            key: {
                "name": one_line(computer_name(reported_node)),
                "nics": [],
                "interfaces": [],
                "drives": [],
            }
            for key, reported_node in machines.items()
        }
        self.plan: Part = {
            "title": _title(report, [node["name"] for node in self.nodes.values()]),
            "environment": "production",
            "cluster": {},
            "directory": {},
            "host": {},
            "sites": [],
            "networks": [],
            "teams": [],
            "virtual_switches": [],
            "nodes": list(self.nodes.values()),
            "storage": {"volumes": []},
        }
        # The plan's name for each Windows adapter, by node key and case-folded adapter name.
        self.via: dict[tuple[str, str], str] = {}
        self.vlans: dict[tuple[str, str], int] = {}
        self.dns_servers: dict[tuple[str, str], tuple[str, ...]] = {}

    def document(self) -> Part:
        self.read_windows()
        self.read_servers()
        self.read_host()
        self.read_directory()
        self.read_adapters()
        self.read_set_teams()
        self.read_networks()  # needs the adapters' names, VLANs and DNS servers
        self.read_storage()  # looks for an iSCSI network
        return self.plan

    def records(self, *tests: str) -> Iterator[tuple[str, Record]]:
        """Yield (node key, record) for the table records in the named validation tests.

        The node key is the ``server_key`` of the node that the record describes. Records that are
        not about a known node are skipped.
        """
        for test in tests:
            for record in self.tables.records(test):
                if record.server in self.nodes:
                    yield record.server, record

    def texts(self, test: str, name: str) -> dict[str, str]:
        """Map each node's key to the value labeled ``name`` in a validation test's output.

        Nodes for which the report has no such value are omitted.
        """
        texts = {}
        for key, record in self.records(test):
            if text := record.text(name):
                texts[key] = text
        return texts

    def set_with_node_overrides(
        self, settings: Part, field: str, values: Mapping[str, str]
    ) -> None:
        """Store a field's most common value cluster-wide, and override it on nodes that differ.

        ``values`` maps each node's key to its value for ``field``. ``settings`` is the dict in the
        draft plan that holds the cluster-wide settings.
        """
        if values:
            settings[field] = statistics.mode(values.values())
        for key, value in values.items():
            if value.casefold() != settings[field].casefold():
                self.nodes[key][field] = value

    def read_windows(self) -> None:
        systems = {
            key: reported_node.system
            for key, reported_node in self.machines.items()
            if reported_node.system
        }
        systems = self.texts("Validate Operating System Version", "Operating System") | systems
        versions = {}
        for key, reported_node in self.machines.items():
            if version := _version(reported_node, systems.get(key, "")):
                versions[key] = version
        if not versions:
            raise sandbox.Refusal(NO_VERSION)
        self.set_with_node_overrides(self.plan, "windows_server", versions)
        self.set_with_node_overrides(self.plan, "edition", _match_keywords(systems, EDITIONS))
        installed = self.texts("Validate Operating System Installation Option", "Installation Type")
        self.set_with_node_overrides(
            self.plan, "installation", _match_keywords(installed, INSTALLATIONS)
        )

    def read_servers(self) -> None:
        """Read each node's vendor, model, firmware, memory and processors."""
        for key, record in self.records("List System Information"):
            chip = (record.text("Processor #1") or "").partition(" ")[0].casefold()
            sockets = record.text("Number Of Processors") or ""
            self.nodes[key] |= {
                "vendor": plain_model(record.text("System Manufacturer")),
                "model": record.text("System Model"),
                "processor": {
                    "vendor": PROCESSORS.get(chip),
                    "sockets": int(sockets) if re.fullmatch("[0-9]{1,3}", sockets) else None,
                    "x64": True if "x64" in (record.text("System Type") or "") else None,
                },
            }
        for key, record in self.records("List Plug and Play Devices"):
            if (record.text("Service") or "").casefold() in PROCESSOR_DRIVERS:
                processor = self.nodes[key].setdefault("processor", {})
                processor["model"] = plain_processor(record.text("Caption"))
                known = find_processor(processor["model"])
                if known and not VIRTUAL_MACHINE.search(self.nodes[key].get("model") or ""):
                    processor["cores_per_socket"] = known.cores
        for key, text in self.texts("List BIOS Information", "SMBios Version").items():
            self.nodes[key]["firmware"] = text
        for key, text in self.texts("List Memory Information", "Total Physical Memory").items():
            self.nodes[key]["memory_gib"] = _parse_in_giga_units(text, 1024)

    def read_host(self) -> None:
        """Copy the system drive, time zone, locale and memory dump type to the draft plan.

        A setting is left unset if it differs between nodes.
        """
        host = self.plan["host"]
        drives = self.texts("Validate System Drive Variable", "System Drive")
        zones = self.texts("List System Information", "Time Zone")
        locales = self.texts("List Operating System Information", "Locale")
        messages = self.tables.messages("Validate Memory Dump Settings")
        dumps = [match[1].lower() for match in map(DUMP.search, messages) if match]
        host["system_drive"] = _common_value(drives.values())
        host["time_zone"] = _common_value(zones.values())
        host["locale"] = _common_value(locales.values())
        host["memory_dump"] = _common_value(dumps)

    def read_directory(self) -> None:
        """Read the domain, the AD sites and the OU of the nodes, which also holds the CNO."""
        test = "Validate Active Directory Configuration"
        roles = [text.casefold() for text in self.texts(test, "Domain Role").values()]
        domains = self.texts("List System Information", "Domain") | self.texts(test, "Domain")
        if roles and all(role.startswith("standalone") for role in roles):
            self.plan["directory"]["mode"] = "workgroup"
            return
        domains = {key: text for key, text in domains.items() if "." in text}
        self.set_with_node_overrides(self.plan["directory"], "domain", domains)
        self.plan["host"]["domain_controller_role"] = _common_value(
            "domain controller" in role for role in roles
        )
        unit = _common_value(self.texts(test, "Organizational Unit").values())
        domain = _common_value(domains.values())
        if unit and domain:
            parts = [unit, *(f"DC={label}" for label in domain.split("."))]
            self.plan["cluster"]["organizational_unit"] = ",".join(parts)
        sites = self.texts(test, "Site Name")
        if len(set(sites.values())) > 1:  # a single site needs no name
            for key, site in sites.items():
                self.nodes[key]["site"] = _get_or_create(self.plan["sites"], site)["name"]

    def read_adapters(self) -> None:
        """Add the report's NICs, NIC teams and virtual switches to the draft plan.

        Only adapters that have their own IP configuration are read.
        """
        switches_by_node: dict[str, list[str]] = {}
        switches = self.plan["virtual_switches"]
        for key, text in self.texts(SWITCHES, "Virtual Ethernet Switches").items():
            switches_by_node[key] = [
                name.strip() for name in re.findall("'([^']+)'", text) if name.strip()
            ]
            for name in switches_by_node[key]:
                _get_or_create(switches, name)
        # The tests that list the binding order also give each adapter's speed and RDMA support.
        bindings = {
            (key, (record.text("Network Connection") or "").casefold()): record
            for key, record in self.records(
                "List Network Metric Order", "List Network Binding Order"
            )
        }
        for key, record in _check_size(list(self.records("Validate IP Configuration"))):
            name = record.text("Adapter Name") or ""
            model = record.text("Adapter Description") or ""
            if not name or NO_NIC.search(model) or not record.text("Physical Address"):
                continue
            adapter_key = (key, name.casefold())
            self.dns_servers[adapter_key] = _addresses(record.texts("DNS Servers"))
            if match := VIRTUAL.fullmatch(name):
                self.via[adapter_key] = self.switch_of(match[1], switches_by_node.get(key, []))
            elif model.startswith(TEAM):
                self.via[adapter_key] = self.team_of(adapter_key, name)
            else:
                self.via[adapter_key] = self.add_nic(key, name, model, bindings.get(adapter_key))

    def read_set_teams(self) -> None:
        """Add the members of each virtual switch's team, which have no IP configuration."""
        for key, record in _check_size(list(self.records(SET_TEAMS))):
            name = one_line(record.above.removeprefix("Virtual Switch"))
            members = (record.text("Network Adapters in Team") or "").split(", ")
            if not (record.above.startswith("Virtual Switch") and name and all(members)):
                continue
            team = _get_or_create(self.plan["teams"], f"{name} team")
            team["kind"] = "set"
            switch = _get_or_create(self.plan["virtual_switches"], name)
            switch |= {"via": team["name"], "type": "external"}
            models = (record.text("Team Adapter Manufacturer and Model") or "").split(", ")
            for index, member in enumerate(_check_size(members)):
                nic = _get_or_create(self.nodes[key]["nics"], member)
                nic["team"] = team["name"]
                if len(models) == len(members):  # A model's name can contain a comma.
                    nic["model"] = plain_model(models[index].rpartition(" - ")[2])

    def switch_of(self, adapter: str, node_switches: list[str]) -> str:
        """Return the name of the virtual switch behind the host virtual NIC ``adapter``.

        ``node_switches`` lists the names of the node's virtual switches. The result is the switch
        named like the adapter, or else the node's only switch, or else a placeholder. The switch is
        added to the draft plan if it is missing.
        """
        namesakes = [name for name in node_switches if name.casefold() == adapter.casefold()]
        if namesakes:
            name = namesakes[0]
        elif len(node_switches) == 1:
            name = node_switches[0]
        else:
            name = UNNAMED_SWITCH
        switch = _get_or_create(self.plan["virtual_switches"], name)
        switch["allow_management_os"] = True
        return str(switch["name"])

    def team_of(self, adapter_key: tuple[str, str], adapter: str) -> str:
        match = TEAM_VLAN.fullmatch(adapter)
        name = match[1] if match else adapter
        if match and int(match[2]) < 4095:
            self.vlans[adapter_key] = int(match[2])
        team = _get_or_create(self.plan["teams"], name)
        team["kind"] = "lbfo"
        return str(team["name"])

    def add_nic(self, key: str, name: str, model: str, binding: Record | None) -> str:
        nics = self.nodes[key]["nics"]
        nic: Part = {"name": free_name(name, nics), "model": plain_model(model)}
        if binding is not None:
            nic["speed_gbps"] = _parse_in_giga_units(binding.text("Speed"), 1000)
            nic["rdma"] = "none" if binding.flag("RDMA Capable") is False else None
        nics.append(nic)
        return str(nic["name"])

    def read_networks(self) -> None:
        """Read the cluster networks as Windows would create them, and the node addresses."""
        networks: dict[str, list[Record]] = {}
        for record in _check_size(self.tables.records(NETWORKS)):
            label, _, name = record.above.partition(": ")
            if label == "Network" and name.strip():
                networks.setdefault(one_line(name), []).append(record)
        # The roles are not in the tables, so they can only be matched to networks by their order.
        roles = [
            text.removeprefix(ROLE_LABEL).casefold()
            for text in self.tables.messages(NETWORKS)
            if text.startswith(ROLE_LABEL)
        ]
        if len(roles) != len(networks):
            roles = [""] * len(networks)
        for (name, records), role in zip(networks.items(), roles, strict=True):
            subnets = [subnet for subnet in map(_subnet, records) if subnet]
            if subnets:  # only management controller networks have no subnet
                self.add_network(name, subnets[0], USES.get(role), records)

    def add_network(
        self, name: str, subnet: Subnet, use: str | None, records: list[Record]
    ) -> None:
        networks = self.plan["networks"]
        directory = self.plan["directory"]
        name = free_name(name, networks)
        is_iscsi = any(record.flag("Connected to iSCSI target") for record in records)
        interfaces = [record for record in records if record.text("Network Interface")]
        adapter_keys = []
        for record in interfaces:
            server, _, adapter = (record.text("Network Interface") or "").partition(" - ")
            adapter_key = (server_key(server), adapter.casefold())
            if adapter_key in self.via:
                adapter_keys.append(adapter_key)
                self.add_interface(adapter_key, name, _static_address(record, subnet))
        dns_settings = [self.dns_servers.get(adapter_key, ()) for adapter_key in adapter_keys]
        dns_servers = _common_value(dns_settings) or ()
        purposes = ["iscsi"] if is_iscsi else PURPOSES.get(use or "", [])
        networks.append(
            {
                "name": name,
                "purposes": purposes,
                "subnet": str(subnet),
                "vlan": _common_value(self.vlans.get(adapter_key) for adapter_key in adapter_keys),
                "dhcp": _common_value(record.flag("DHCP Enabled") for record in interfaces),
                "dns_servers": dns_servers,
                "cluster_use": use,
            }
        )
        if "management" in purposes and not directory.get("dns_servers"):
            directory["dns_servers"] = dns_servers

    def add_interface(
        self, adapter_key: tuple[str, str], network: str, address: str | None
    ) -> None:
        node_key, _ = adapter_key
        interfaces = self.nodes[node_key]["interfaces"]
        via = self.via[adapter_key]
        existing = [(interface["network"], interface["via"]) for interface in interfaces]
        if (network, via) not in existing:
            interfaces.append({"network": network, "via": via, "address": address})

    def read_storage(self) -> None:
        """Read the storage type, and the shared disks or the Storage Spaces Direct drives."""
        storage = self.plan["storage"]
        if POOL_DISKS in self.tables:  # this test runs only on request
            storage["type"] = "storage_spaces_direct"
            self.read_drives()
            return
        # Each node lists the disks that it sees, so a shared disk has a record from several nodes.
        records_by_disk: dict[str, dict[str, Record]] = {}
        for key, record in self.records("List Disks", "List All Disks"):
            disk = record.text("VPD Page 83h Identifier")
            if disk and not _is_local(record):
                records_by_disk.setdefault(disk, {})[key] = record
        shared_disks = _check_size([nodes for nodes in records_by_disk.values() if len(nodes) > 1])
        buses = {
            (record.text("Bus Type") or "").casefold()
            for nodes in shared_disks
            for record in nodes.values()
        }
        if len(buses) == 1:
            storage["type"] = SHARED_BUSES.get(buses.pop()[:3])
        elif any("iscsi" in network["purposes"] for network in self.plan["networks"]):
            storage["type"] = "iscsi"
        for nodes in shared_disks:
            number = next(iter(nodes.values())).text("Disk Number")
            volume: Part = {"name": free_name(f"Disk {number}", storage["volumes"])}
            if len(nodes) < len(self.nodes):
                volume["presented_to"] = [self.nodes[key]["name"] for key in nodes]
            storage["volumes"].append(volume)

    def read_drives(self) -> None:
        kinds: dict[str, Counter[tuple[str | None, str | None, str | None, float | None]]] = {}
        for key, record in self.records(POOL_DISKS):
            if not _is_local(record):
                bus = DISK_BUSES.get((record.text("Bus Type") or "").casefold())
                media = MEDIA.get((record.text("Media Type") or "").casefold())
                size_gib = _parse_in_giga_units(record.text("Size"), 1024) or None
                kind = (
                    record.text("Model"),
                    bus if bus in ("nvme", "pmem") else media,
                    bus,
                    size_gib,
                )
                kinds.setdefault(key, Counter())[kind] += 1
        for key, counts in kinds.items():
            drives = self.nodes[key]["drives"]
            for (model, media, bus, size_gib), count in _check_size(list(counts.items())):
                name = free_name(model or "Drive", drives)
                drives.append(
                    {
                        "name": name,
                        "model": model,
                        "media": media,
                        "bus": bus,
                        "size_gib": size_gib,
                        "count": count,
                    }
                )


def _title(report: ValidationReport, names: list[str]) -> str:
    days = {time.date() for time in possible_times(report.completed or report.started)}
    day = f" dated {days.pop()}" if len(days) == 1 else ""  # 4/5/2025 may be April or May
    return f"{join_names(names, max_names=3)[:150]}: draft from validation report{day}"


def _version(machine: ReportedNode, system: str) -> Version | None:
    """Return a node's Windows Server version, or None if the report does not reveal it.

    The version is detected from the OS name in ``system``, or else from the node's build number.
    """
    for version in reversed(VERSIONS):
        if VERSION_WORDS[version].casefold() in system.casefold():
            return version
    return (
        version_of_build(int(machine.build)) if re.fullmatch("[0-9]{4,6}", machine.build) else None
    )


def _check_size[V](items: list[V]) -> list[V]:
    """Return a list of items read from the report, or raise ``Refusal`` if it is too long.

    More than ``MAX_ITEMS`` items cannot belong to one cluster, and comparing all their names would
    be slow.
    """
    if len(items) > MAX_ITEMS:
        raise sandbox.Refusal(TOO_MUCH)
    return items


def _get_or_create(parts: list[Part], name: str) -> Part:
    """Return the dict with this ``name`` in the list ``parts``, appending one if it is missing."""
    part = find_by_name(parts, name)
    if part is None:
        part = {"name": name}
        parts.append(part)
    return part


def _match_keywords(texts: Mapping[str, str], meanings: Mapping[str, str]) -> dict[str, str]:
    """Map each node's key to the plan value that the node's text in the report stands for.

    ``texts`` holds the text by node key. ``meanings`` maps keywords to plan values, and the first
    of those keywords that occurs in the text wins. Nodes whose text contains no keyword are
    omitted.
    """
    values = {}
    for key, text in texts.items():
        for keyword, value in meanings.items():
            if keyword in text.casefold():
                values[key] = value
                break
    return values


def _common_value[T: Hashable](values: Iterable[T | None]) -> T | None:
    """Return the value that all items share, or None if they differ."""
    distinct = set(values)
    return distinct.pop() if len(distinct) == 1 else None


def _parse_in_giga_units(text: str | None, step: int) -> float | None:
    """Parse an amount such as ``1,023 MB`` or ``20 Gbit/s`` into GiB or Gbit/s.

    ``step`` is the factor between unit prefixes, 1024 or 1000. Return None if the text is
    unreadable.
    """
    match = AMOUNT.fullmatch(text or "")
    if not match:
        return None
    # Windows shows three significant digits, so three digits after a separator mean thousands.
    digits = re.sub(r"[., ](?=[0-9]{3}(?:[^0-9]|$))", "", match[1].strip()).replace(",", ".")
    exponent = {"K": -2, "M": -1, "G": 0, "T": 1}[match[2]]
    try:
        return round(float(digits) * float(step) ** exponent, 2)
    except ValueError:
        return None


def _subnet(record: Record) -> Subnet | None:
    try:
        text = f"{record.text('Prefix')}/{record.text('Prefix Length')}"
        subnet = ipaddress.ip_network(text, strict=False)
    except ValueError:
        return None
    return None if subnet.is_link_local else subnet


def _static_address(interface: Record, subnet: Subnet) -> str | None:
    """Return an interface's address in a subnet, unless it comes from DHCP and so can change."""
    if not interface.flag("DHCP Enabled"):
        for address in _addresses(interface.texts("IP Address")):
            if ipaddress.ip_address(address) in subnet:
                return address
    return None


def _addresses(texts: Iterable[str]) -> tuple[str, ...]:
    """Extract the unique IP addresses from texts that may each list several."""
    addresses = []
    for text in re.split(r"[\s,;]+", " ".join(texts)):
        with suppress(ValueError):
            addresses.append(str(ipaddress.ip_address(text.partition("%")[0])))
    return tuple(dict.fromkeys(addresses))


def _is_local(disk: Record) -> bool:
    """Return whether the disk is a boot or system disk.

    Such disks can look shared, because cloned servers report the same identifier for them.
    """
    traits = disk.text("Disk Characteristics") or ""
    return "boot volume" in traits or "system volume" in traits


if __name__ == "__main__":
    sandbox.serve(draft_as_json)
