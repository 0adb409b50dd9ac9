"""The chapter on cluster, quorum, live migration and host settings.

``script_values`` are what the build scripts will apply, and are empty for an existing cluster.
A setting whose value is None or "" is not printed.
"""

from collections.abc import Iterator
from dataclasses import fields
from typing import Any

from planner.engine.analysis.network_atc import uses_network_atc
from planner.engine.analysis.placement.live_migration import can_live_migrate
from planner.engine.analysis.quorum.votes import vote_table
from planner.engine.core.plan import Plan, at_least
from planner.engine.core.running.unread_nodes import unread_nodes
from planner.engine.core.text.formatting import and_list, gbps, number, with_unit, yes_no
from planner.engine.core.text.labels import choices, field_info
from planner.engine.documents.build_steps.data_file import cluster_limits_smb
from planner.engine.documents.build_steps.plan_terms import is_2008r2
from planner.engine.documents.chapters.configuration.shared_tables import (
    Setting,
    names_text,
    script_values,
    settings_table,
)
from planner.engine.documents.content.blocks import Block, Bullets, Text
from planner.engine.schema.fields import Version

# The first Windows Server version that has a setting, or one of its values.
SINCE: dict[str | tuple[str, str], Version] = {
    "authentication": "2012",
    "simultaneous": "2012",
    "performance": "2012r2",
    "dynamic_quorum": "2012",
    "csv_cache_mib": "2012",
    "enforced_anti_affinity": "2012",
    "credential_guard": "2016",
    ("memory_dump", "automatic"): "2012",
    ("memory_dump", "active"): "2016",
    ("updating", "cluster_aware"): "2012",
}
# Statements about the design that are only worth printing if they are true.
ONLY_IF_TRUE = {"domain_controller_role", "ntlm_blocked", "on_cluster", "uses_dfs"}
WITNESS_FIELDS = {
    "disk": ("volume",),
    "disk_only": ("volume",),
    "file_share": ("path", "on_cluster", "uses_dfs"),
    "usb": ("path",),
}
IN_HOST_NETWORKING = (
    "smb_priority",
    "smb_bandwidth_percent",
    "heartbeat_priority",
    "heartbeat_bandwidth_percent",
)
# Values and labels that a document words differently from the forms, by field name.
VALUE_TEXTS: dict[tuple[str, object], str] = {
    ("mode", "domain"): "Domain-joined",
    ("antivirus_exclusions", True): "Configured",
    ("antivirus_exclusions", False): "Not configured",
    ("smb_bindings", True): "Enabled",
    ("smb_bindings", False): "Disabled",
}
LABELS = {
    "antivirus_exclusions": "Antivirus exclusions",
    "smb_bindings": "SMB bindings on adapters that carry cluster traffic",
    "hardening": "Hardening applied by security policy",
}
PERFORMANCE = {"TCPIP": "TCP/IP"}


def settings(plan: Plan) -> tuple[Block, ...]:
    """Return tables of the cluster's and the hosts' settings, followed by the plan's notes."""
    cluster_groups = (
        ("Cluster", _cluster(plan)),
        (
            "Workgroup and DNS" if _is_workgroup(plan) else "Active Directory and DNS",
            directory_settings(plan),
        ),
        ("Quorum", quorum_settings(plan)),
        ("Fault domains", _fault_domains(plan)),
        ("Operations", _operations(plan)),
    )
    host_groups = (
        ("Windows Server", _windows(plan)),
        ("Hyper-V", _hyper_v(plan)),
        (
            "Live migration" if can_live_migrate(plan) else "VM migration",
            live_migration_settings(plan),
        ),
    )
    unread = and_list(unread_nodes(plan))
    host_caption = f"Host settings (not read on {unread})" if unread else "Host settings"
    introduction = (
        "Do not assume that unlisted settings have their default values."
        if plan.is_existing
        else "Keep the Windows Server defaults unless this document says otherwise."
    )
    return (
        Text(introduction),
        *settings_table("Cluster settings", cluster_groups),
        *settings_table(host_caption, host_groups),
    )


def notes(plan: Plan) -> tuple[Block, ...]:
    """Return the plan's notes. Lines below a first line that ends in a colon become a list."""
    if not plan.notes:
        return ()
    first, *others = plan.notes.splitlines()
    items = tuple(filter(str.strip, others))
    body = Bullets(lead=first, items=items) if items and first.endswith(":") else Text(plan.notes)
    return Text("Notes", "heading"), body


def _is_workgroup(plan: Plan) -> bool:
    return plan.directory.mode == "workgroup"


def _cluster(plan: Plan) -> Iterator[Setting]:
    cluster = plan.cluster
    values = script_values(plan)
    created = values.get("Cluster", {})
    validation = values.get("Validation", {})
    yield "Name", cluster.name
    addresses = (
        f"{address.address} on {address.network}" if address.network else address.address
        for address in cluster.addresses
        if address.address
    )
    assigned = {"dhcp": "Assigned by DHCP", "distributed": "None (distributed network name)"}
    yield "IP address", assigned.get(cluster.addressing or "") or and_list(addresses)
    yield "Networks ignored at creation", and_list(created.get("IgnoreNetworks", ()))
    skip: tuple[str, ...] = ("name", "addresses", "addressing", "properties")
    if plan.directory.mode in ("workgroup", "ad_detached"):
        skip += ("organizational_unit", "prestaged", "creates_objects")
        yield "Administrative access point", "DNS only, without a computer object"
    yield from planned_settings(plan, cluster, skip)
    if created.get("NoStorage"):
        yield "Storage added at creation", "None (NoStorage)"
    yield from planned_settings(plan, cluster.properties)
    yield "Validation tests to run", and_list(validation.get("Include", ()))
    yield "Validation test to skip", validation.get("Ignore")


def directory_settings(plan: Plan) -> Iterator[Setting]:
    skip: tuple[str, ...] = ("domain_controllers", "domain_controllers_outside_cluster")
    if _is_workgroup(plan):
        yield from planned_settings(plan, plan.directory, (*skip, "domain", "functional_level"))
        if not plan.is_existing:
            yield "WinRM trusted hosts", names_text(node.name for node in plan.nodes)
            yield "LocalAccountTokenFilterPolicy registry value", "1"
        return
    yield from planned_settings(plan, plan.directory, skip)
    for controller in plan.directory.domain_controllers:
        locations = {
            True: "On this cluster",
            False: "Outside the cluster",
            None: "Location unspecified",
        }
        site = f", site {controller.site}" if controller.site else ""
        yield f"Domain controller {controller.name}", f"{locations[controller.on_cluster]}{site}"


def quorum_settings(plan: Plan) -> Iterator[Setting]:
    witness = plan.quorum.witness
    fields_of_other_types = {name for names in WITNESS_FIELDS.values() for name in names}
    fields_of_other_types -= set(WITNESS_FIELDS.get(witness.type or "", ()))
    if witness.type is None:
        yield "Quorum witness", "Unspecified"
    yield from planned_settings(plan, witness, tuple(fields_of_other_types))
    if script_values(plan).get("Quorum", {}).get("Witness") == "file_share_with_account":
        yield "Share access", "A local account on the device that hosts the share"
    yield from planned_settings(plan, plan.quorum, ("witness",))
    votes = vote_table(plan)
    if plan.is_existing:  # the current total is up to dynamic quorum
        yield "Assigned node votes", number(sum(int(node.votes) for node in votes.nodes))
    elif votes.total is not None:
        yield "Total votes", number(votes.total)


def _fault_domains(plan: Plan) -> Iterator[Setting]:
    domains = script_values(plan).get("FaultDomains", ())
    for domain in domains:
        yield f"{domain['Type']} {domain['Name']}", names_text(domain["Nodes"])
    yield (
        "Preferred site",
        and_list(domain["Name"] for domain in domains if domain.get("Preferred")),
    )


def _operations(plan: Plan) -> Iterator[Setting]:
    # The drain time is a planning target that nothing on the cluster enforces.
    yield from planned_settings(plan, plan.operations, ("migration_window_minutes",))
    if plan.operations.updating == "cluster_aware" and not plan.is_existing and not is_2008r2(plan):
        yield "Firewall rule for remote restarts by CAU", "Enabled"


def _windows(plan: Plan) -> Iterator[Setting]:
    values = script_values(plan)
    tools = "" if is_2008r2(plan) else ", with their management tools"
    if features := values.get("Features"):
        yield "Roles and features", f"{and_list(features)}{tools}"
    host = plan.host
    skip: tuple[str, ...] = ("vm_path", "numa_spanning", "remote_registry", *IN_HOST_NETWORKING)
    if guard := credential_guard(plan):
        skip += ("credential_guard",)
    if not host.antivirus:
        skip += ("antivirus_exclusions",)
    yield from planned_settings(plan, host, skip)
    yield "Credential Guard", guard
    if startup := values.get("HostSettings", {}).get("RemoteRegistry"):
        yield "Remote Registry startup type", startup
    elif host.remote_registry is not None:
        yield "Remote Registry service enabled", yes_no(host.remote_registry)


def credential_guard(plan: Plan) -> str | None:
    """Say how to set Credential Guard if the planned value is not the Windows default."""
    is_enabled = plan.host.credential_guard
    if plan.is_existing or is_enabled is None or not at_least(plan.oldest_version, "2016"):
        return None
    is_enabled_by_default = at_least(plan.oldest_version, "2025") and not _is_workgroup(plan)
    if is_enabled == is_enabled_by_default:
        return None
    if is_enabled:
        location = "in each node's registry" if _is_workgroup(plan) else "in Group Policy"
        return f"Enable it {location}. The build steps do not cover this."
    return "Disable it in Group Policy, because Windows Server 2025 enables it by default."


def _hyper_v(plan: Plan) -> Iterator[Setting]:
    host = plan.host
    yield "Default folder for VMs" + ("" if plan.is_existing else " and disks"), host.vm_path
    if host.numa_spanning is not None:
        yield "NUMA spanning allowed", yes_no(host.numa_spanning)
    if not plan.is_existing:
        yield "Dynamic MAC address range", "The default range, which must differ on each host"


def live_migration_settings(plan: Plan) -> Iterator[Setting]:
    migration = plan.live_migration
    values = script_values(plan).get("HyperV")
    if not values or is_2008r2(plan):
        skip = ("authentication",) if _is_workgroup(plan) else ()
        yield from planned_settings(plan, migration, skip)
        return
    if values["MigrationType"] == "Quick":
        reason = "live migration requires a domain before Windows Server 2025"
        yield "Migration type", f"Quick migration, because {reason}"
        yield "Processor compatibility mode on VMs", yes_no(values["Compatible"])
        return
    if _is_workgroup(plan):
        yield "Incoming and outgoing live migrations", "Enabled"
    yield "Live migration networks", and_list(migration.networks)
    certificates = "Certificates that the cluster creates automatically"
    yield "Authentication", certificates if _is_workgroup(plan) else values.get("Authentication")
    if performance := values.get("Performance"):
        yield "Performance option", PERFORMANCE.get(performance, performance)
    on_cluster = "Parallel" in values and at_least(plan.oldest_version, "2022")
    also = ", also set as the cluster property MaximumParallelMigrations" if on_cluster else ""
    yield "Simultaneous live migrations", f"{values['Simultaneous']}{also}"
    if limit := values.get("SmbBytesPerSecond"):
        yield "SMB bandwidth limit", f"{limit:,} bytes per second ({gbps(round(limit * 8e-9, 1))})"
    elif cluster_limits_smb(plan):
        default = "The cluster's default, which is 25% of each node's total network bandwidth"
        yield "SMB bandwidth limit", "Set by Network ATC" if uses_network_atc(plan) else default
    is_dynamic = values["Compatible"] and at_least(plan.oldest_version, "2025")
    mode = ", with the feature set common to all nodes" if is_dynamic else ""
    yield "Processor compatibility mode on VMs", f"{yes_no(values['Compatible'])}{mode}"


def planned_settings(plan: Plan, part: Any, skip: tuple[str, ...] = ()) -> Iterator[Setting]:
    """Yield the settings of ``part`` that have a value and exist in the Windows Server version.

    ``part`` is a plan object, such as the host settings. Fields named in ``skip`` are left out.
    """
    kind = type(part).__name__
    names = [field.name for field in fields(part) if field.name not in skip]
    for name in names:
        value = getattr(part, name)
        since = SINCE.get(name) or SINCE.get((name, value), "2008r2")
        says_nothing = value in (None, ()) or (value is False and name in ONLY_IF_TRUE)
        if not says_nothing and at_least(plan.oldest_version, since):
            info = field_info(kind, name)
            text = _format_value(value, choices(kind, name), info.unit)
            yield LABELS.get(name, info.label), VALUE_TEXTS.get((name, value), text)


def _format_value(value: Any, labels: dict[Any, str], unit: str) -> str:
    if isinstance(value, bool):
        return yes_no(value)
    if isinstance(value, tuple):
        return and_list(_format_value(member, labels, unit) for member in value)
    if value in labels:
        return labels[value]
    if isinstance(value, int | float):
        return with_unit(value, unit) if unit else number(value)
    return "Domain hierarchy" if value == "domain hierarchy" else str(value)
