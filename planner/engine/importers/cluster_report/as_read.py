"""Builds a plan from a cluster report, either by updating an existing plan or from scratch."""

import re
from collections.abc import Iterable, Iterator, Mapping
from dataclasses import dataclass, replace
from typing import Any

from planner.engine import plan_json
from planner.engine.core.paths import Position, path
from planner.engine.core.plan import Plan
from planner.engine.core.references import reference_faults
from planner.engine.core.running.ownership import as_today
from planner.engine.importers.cluster_report.adapters import read_interfaces
from planner.engine.importers.cluster_report.hbas import read_hbas
from planner.engine.importers.cluster_report.health.cluster import check_cluster
from planner.engine.importers.cluster_report.health.hosts import check_hosts
from planner.engine.importers.cluster_report.health.multipath import check_paths
from planner.engine.importers.cluster_report.health.pool import check_pool
from planner.engine.importers.cluster_report.health.vms import check_vms
from planner.engine.importers.cluster_report.host import read_host
from planner.engine.importers.cluster_report.live_migration import read_live_migration
from planner.engine.importers.cluster_report.networks import (
    add_vm_networks,
    guess_purposes,
    read_networks,
)
from planner.engine.importers.cluster_report.nics import read_nics
from planner.engine.importers.cluster_report.nodes import read_drives, read_hardware, read_nodes
from planner.engine.importers.cluster_report.notes import write_notes
from planner.engine.importers.cluster_report.placement import read_enforcement
from planner.engine.importers.cluster_report.platform import read_cluster, read_windows
from planner.engine.importers.cluster_report.quorum import read_quorum
from planner.engine.importers.cluster_report.reading import (
    Part,
    Reading,
    Remark,
    RemarkKind,
    UnevenValue,
)
from planner.engine.importers.cluster_report.replication import read_replication
from planner.engine.importers.cluster_report.report import (
    UPLOAD_ORIGINAL,
    ClusterReport,
    NotAClusterReportError,
)
from planner.engine.importers.cluster_report.sites import read_sites
from planner.engine.importers.cluster_report.storage import read_storage
from planner.engine.importers.cluster_report.switches import read_switches
from planner.engine.importers.cluster_report.teams import read_teams
from planner.engine.importers.cluster_report.vms import read_vms
from planner.engine.importers.cluster_report.volumes import read_volumes
from planner.engine.schema import Vm

# The order matters, because later steps use the nodes, networks and volumes of earlier ones.
STEPS = (
    read_nodes,
    read_windows,
    read_networks,
    read_cluster,
    read_hardware,
    read_nics,
    read_switches,
    read_teams,
    read_interfaces,
    read_sites,
    read_host,
    read_storage,
    read_hbas,
    read_drives,
    read_volumes,
    read_quorum,
    read_live_migration,
    read_vms,
    read_replication,
    read_enforcement,
    check_cluster,
    check_paths,
    check_pool,
    check_vms,
    check_hosts,
)
MAX_REPAIRS = 9
IMPOSSIBLE = f"The report contains values that Windows would not have generated. {UPLOAD_ORIGINAL}"
IDENTIFYING_FIELDS = ("network", "via")  # reference fields that identify list items without a name
# Display names for commands whose names do not make clear what they read.
COMMAND_LABELS = {
    "Win32_Tpm": "the TPM status",
    "Confirm-SecureBootUEFI": "the Secure Boot status",
    "Win32_PhysicalMemory": "the memory details",
    "Win32_Processor": "the processor details",
    "Get-NetAdapter": "the NICs",
    "Get-NetIPAddress": "the IP addresses",
    "Get-VM": "the VMs",
    "Get-VMSwitch": "the virtual switches",
    "Get-PhysicalDisk": "the drives",
    "Get-IscsiSession": "the iSCSI sessions",
}


@dataclass(frozen=True, slots=True)
class ClusterAsRead:
    """The result of applying a cluster report to a plan.

    ``plan`` is the plan updated with the reported values. ``remarks`` holds the observations that a
    plan has no field for, and ``uneven`` the settings that differ between nodes. ``counts`` is the
    number of values read per section.

    ``planned`` is the original plan, except that a VM is split into its own entry if it shared an
    entry with VMs from which it differs on the cluster.
    """

    planned: Plan
    plan: Plan
    remarks: tuple[Remark, ...]
    uneven: tuple[UnevenValue, ...]
    counts: Mapping[str, int]


def lay_over(report: ClusterReport, plan: Plan) -> ClusterAsRead:
    """Overlay a plan with the values from a cluster report.

    Values that Windows does not report stay as planned.
    """
    return _read(Reading(report, plan, is_new=False), plan)


def new_plan(report: ClusterReport) -> Plan:
    """Create a plan from a cluster report, leaving values that Windows does not report unset."""
    empty = Plan(
        title=f"Cluster {report.name}"[:200],
        environment="production",
        windows_server="2022",
        scenario="existing_cluster",
    )
    reading = Reading(report, empty, is_new=True)
    return as_today(_read(reading, empty).plan)


def _read(reading: Reading, before: Plan) -> ClusterAsRead:
    for step in STEPS:
        step(reading)
    if reading.is_new:
        guess_purposes(reading)
        add_vm_networks(reading)
        _copy_dns_servers(reading)
        _unset_majority_fields(reading)
        write_notes(reading)
    _note_unread(reading)
    plan = reading.health.applied_to(_repaired_plan(reading.plan), before)
    remarks = tuple(dict.fromkeys(reading.remarks))
    uneven = tuple(reading.uneven)
    return ClusterAsRead(
        _apply_split_vms(before, reading.planned_vms), plan, remarks, uneven, reading.counts
    )


def _apply_split_vms(plan: Plan, vms: list[Part]) -> Plan:
    """Return the plan with its VM entries replaced by ``vms``, if any entry was split.

    One entry can stand for several identical VMs. In ``vms``, each VM that differs from the rest on
    the running cluster has its own entry.
    """
    if len(vms) == len(plan.vms):
        return plan
    return replace(plan, vms=plan_json.part_from_document(tuple[Vm, ...], vms))


def _copy_dns_servers(reading: Reading) -> None:
    """Copy the management network's DNS servers to the plan's directory settings."""
    for network in reading.plan["networks"]:
        if "management" in network["purposes"] and network.get("dns_servers"):
            reading.plan["directory"]["dns_servers"] = list(network["dns_servers"])
            return


def _unset_majority_fields(reading: Reading) -> None:
    """Unset the settings that differ between nodes, as no single value is true of the cluster."""
    for part, field in reading.majority_fields:
        part[field] = None


def _note_unread(reading: Reading) -> None:
    for name, message in reading.report.unreachable.items():
        text = f"{name} did not respond: {message}"
        advice = f"Start {name}, then run the script again."
        reading.remark(RemarkKind.UNREAD, path("nodes", name), "node", text, advice=advice)
    for answers in (reading.cluster, *reading.report.nodes):
        subject = path("nodes", answers.name) if answers.name else "cluster"
        for command, message in dict(answers.problems).items():
            description = COMMAND_LABELS.get(command, f"the {command} output")
            text = f"Could not read {description} on {answers.name or 'the cluster'}: {message}"
            reading.remark(RemarkKind.UNREAD, subject, command, text)


def without_dangling(plan: Plan) -> Plan:
    """Return the plan with all references to nonexistent objects removed."""
    return _repaired_plan(plan_json.document(plan)) if reference_faults(plan) else plan


def _repaired_plan(document: Part) -> Plan:
    """Build a ``Plan`` after removing invalid values and dangling references from ``document``."""
    for _ in range(MAX_REPAIRS):  # each removal may leave new dangling references
        plan = _valid_plan(document)
        faults = reference_faults(plan)
        if not faults:
            return plan
        _remove(document, [fault.place for fault in faults])
    raise NotAClusterReportError(IMPOSSIBLE)


def _valid_plan(document: Part) -> Plan:
    """Build a ``Plan`` from JSON data, dropping invalid values that came from the report.

    Raise ``NotAClusterReportError`` if the data is still invalid after ``MAX_REPAIRS`` attempts.
    """
    for _ in range(MAX_REPAIRS):
        try:
            return plan_json.part_from_document(Plan, document)
        except plan_json.InvalidPlanError as error:
            _remove(document, [tuple(_parse_position(fault.place)) for fault in error.errors])
    raise NotAClusterReportError(IMPOSSIBLE)


def _parse_position(place: str) -> Iterator[str | int]:
    """Yield the keys and list indexes of a path such as ``nodes[0].nics[2].speed_gbps``."""
    for key, position in re.findall(r"(\w+)|\[(\d+)\]", place):
        yield key or int(position)


def _remove(document: Part, positions: Iterable[Position]) -> None:
    """Remove the values at these positions from a plan document.

    Later list items and inner values go first, so that the remaining positions stay valid.
    """
    targets = {_position_to_remove(document, position) for position in positions}
    for position in sorted(targets, reverse=True):
        parent = _parent_at(document, position)
        key = position[-1]
        if isinstance(key, int) or key in parent:
            del parent[key]


def _position_to_remove(document: Part, position: Position) -> Position:
    """Return ``position``, or that of its whole object if the value identifies that object."""
    parent = _parent_at(document, position)
    key = position[-1]
    identifies_parent = key == "name" or (key in IDENTIFYING_FIELDS and "name" not in parent)
    return position[:-1] if identifies_parent and len(position) > 1 else position


def _parent_at(document: Part, position: Position) -> Any:
    """Return the dict or list that holds the value at a position."""
    parent: Any = document
    for step in position[:-1]:
        parent = parent[step]
    return parent
