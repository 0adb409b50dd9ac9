"""Lists and describes the faults that were observed in a running cluster."""

from collections.abc import Iterable, Sequence
from dataclasses import replace
from typing import NamedTuple, get_args

from planner.engine.core.paths import names_in
from planner.engine.core.plan import Plan
from planner.engine.core.running.unread_nodes import unread_nodes
from planner.engine.core.text.formatting import day, pluralize
from planner.engine.schema import Observation
from planner.engine.schema.health import FaultKind


class FaultText(NamedTuple):
    statement: str  # a clause in the past tense, with a placeholder for the part's name
    remedy: str


TEXTS: dict[FaultKind, FaultText] = {
    "volume_offline": FaultText(
        "{part} was offline",
        "Check the volume's disk and storage connections, and bring it online.",
    ),
    "node_down": FaultText(
        "{part} was down",
        "Bring the node back into the cluster. If it is beyond repair, evict it and remove it"
        " from the plan.",
    ),
    "storage_disconnected": FaultText(
        "{part} had lost its storage connection",
        "Check the node's storage cables, switch ports and access on the array, and reconnect"
        " every path.",
    ),
    "witness_offline": FaultText(
        "The witness was offline",
        "Restore the nodes' access to the witness and bring it online, or configure a new one.",
    ),
    "pool_unhealthy": FaultText(
        "{part} was not healthy",
        "Find the cause with Get-PhysicalDisk and Get-VirtualDisk, resolve it, and let the "
        "repair jobs finish.",
    ),
    "vm_failed": FaultText(
        "{part} was in a failed or critical state",
        "Check the VM's storage, free space and cluster events, and then start or resume it.",
    ),
    "network_down": FaultText(
        "{part} had a network failure",
        "Check the network's cables, switch ports and VLAN until Get-ClusterNetworkInterface "
        "shows every interface as Up.",
    ),
    "path_lost": FaultText(
        "{part} had lost a storage path",
        "Check the path's cable, switch port and array port, and reconnect it.",
    ),
    "link_down": FaultText(
        "{part} had no link",
        "Make sure that the port is enabled, and check its cable, transceiver and switch port.",
    ),
    "drive_unhealthy": FaultText(
        "A drive in {part} was not healthy",
        "Check the drive's status and usage with Get-PhysicalDisk, and replace it if it is "
        "failing or retired.",
    ),
    "cluster_name_offline": FaultText(
        "The cluster name was offline",
        "Check the cluster's IP address, DNS record and computer account, and bring the name "
        "online.",
    ),
    "volume_redirected": FaultText(
        "{part} was in redirected access",
        "Find the reason with Get-ClusterSharedVolumeState, and restore direct access.",
    ),
    "session_not_persistent": FaultText(
        "{part} had a nonpersistent iSCSI session",
        "Make a session to each portal persistent with Register-IscsiSession.",
    ),
    "other": FaultText(
        "A fault was reported", "Find and repair the cause before any other work on the cluster."
    ),
    "system_drive_full": FaultText(
        "The system drive of {part} was nearly full", "Free up at least 10 GiB on the system drive."
    ),
    "replica_unhealthy": FaultText(
        "Replication of {part} was not healthy",
        "Find the cause with Measure-VMReplication, and resume or resynchronize the replication.",
    ),
    "evaluation_edition": FaultText(
        "{part} ran an evaluation edition",
        "Convert the node to a licensed edition, or reinstall it, before the evaluation ends.",
    ),
    "old_checkpoints": FaultText(
        "{part} had old or numerous checkpoints",
        "Make sure that the volume has space for the merge, and delete the checkpoints that "
        "are no longer needed.",
    ),
    "node_paused": FaultText(
        "{part} was paused", "Resume the node when its maintenance is complete."
    ),
    "updates_overdue": FaultText(
        "{part} had no recent updates", "Install the latest cumulative update, one node at a time."
    ),
}
KINDS: tuple[FaultKind, ...] = get_args(FaultKind)
MAX_SUMMARIZED = 3
MINOR_KINDS = ("node_paused", "updates_overdue")
# These faults do not reduce the redundancy that the cluster needs to spare a node.
HARMLESS_TO_DRAINS = (
    "vm_failed",
    "system_drive_full",
    "replica_unhealthy",
    "evaluation_edition",
    "old_checkpoints",
    "updates_overdue",
)


def current_faults(plan: Plan) -> list[Observation]:
    """Return a running cluster's faults, worst first. A change has them only in its baseline."""
    if not plan.observed or plan.is_change or not plan.is_existing:
        return []
    return sorted(plan.observed, key=lambda fault: (is_minor(fault), KINDS.index(fault.kind)))


def serious_faults(plan: Plan) -> list[Observation]:
    return [fault for fault in current_faults(plan) if not is_minor(fault)]


def faults_preventing_drain(plan: Plan) -> list[Observation]:
    return [fault for fault in current_faults(plan) if fault.kind not in HARMLESS_TO_DRAINS]


def is_minor(fault: Observation) -> bool:
    return bool(fault.minor) or fault.kind in MINOR_KINDS


def without_health(plan: Plan) -> Plan:
    """Return the design alone, without its faults or the record of a health check."""
    if not (plan.observed or plan.health_checked_on or plan.health_source):
        return plan
    return replace(plan, observed=(), health_checked_on=None, health_source=None)


def with_partial_check(plan: Plan) -> Plan:
    """Record that the last report no longer vouches for the cluster, whose parts have changed."""
    return replace(plan, health_source="partial_report") if plan.health_source == "report" else plan


def was_found_healthy(plan: Plan) -> bool:
    """Return whether a report covered every node and found nothing broken."""
    is_complete = plan.health_source == "report" and not unread_nodes(plan)
    return is_complete and bool(plan.health_checked_on) and not serious_faults(plan)


def describe_health_check(plan: Plan) -> str:
    if not plan.health_checked_on:
        return "" if plan.observed else "Current health was not checked."
    checked_on = day(plan.health_checked_on)
    if plan.health_source == "manual":
        if plan.observed:
            return f"The list of faults was last edited on {checked_on}."
        return f"No faults were known on {checked_on}, but no cluster report confirms this."
    if plan.health_source == "report" and not unread_nodes(plan):
        return f"The cluster's health was checked on {checked_on}."
    return f"The health check on {checked_on} did not cover every part."


def repair_advice(plan: Plan) -> str:
    """Return a sentence that asks for the serious faults to be repaired, or "" without any."""
    faults = serious_faults(plan)
    if not faults:
        return ""
    noun = "the fault" if len(faults) == 1 else "the faults"
    if faults_preventing_drain(plan):
        return f"Repair {noun} before you drain or restart a working node."
    return f"Repair {noun} first."


def without_typed_details(faults: Iterable[Observation]) -> tuple[Observation, ...]:
    return tuple(
        replace(fault, detail=None) if fault.kind == "other" else fault for fault in faults
    )


def fault_heading(fault: Observation) -> str:
    """Return a line such as ``The witness was offline on 23 December 2026``."""
    statement = TEXTS[fault.kind].statement.format(part=_part_name(fault.subject))
    return f"{statement} on {day(fault.on)}"


def describe_fault(fault: Observation) -> str:
    detail = (fault.detail or "").strip()
    if detail and not detail.endswith((".", "!", "?")):
        detail += "."
    return f"{fault_heading(fault)}. {detail}".strip()


def summarize_faults(faults: Sequence[Observation]) -> str:
    sentences = [f"{fault_heading(fault)}." for fault in faults[:MAX_SUMMARIZED]]
    if others := faults[MAX_SUMMARIZED:]:
        sentences.append(f"The cluster has {pluralize(len(others), 'more fault')}.")
    return " ".join(sentences)


def remedy_for(fault: Observation) -> str:
    return TEXTS[fault.kind].remedy


def _part_name(subject: str) -> str:
    match names_in(subject):
        case ["nodes", node, _, part]:
            return f"{part} on {node}"
        case ["storage"]:
            return "The storage pool"
        case ["vms"]:
            return "A VM"
        case [_, *_, name]:
            return name
    return "A component"
