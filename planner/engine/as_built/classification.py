"""Decides whether a changed value is a deviation from the plan, and how serious it is.

In a change, ``before`` is the planned value and ``after`` is the cluster's.
"""

from typing import Any

from planner.engine.comparison.change_lines import section_of_change
from planner.engine.comparison.changes import ORDER, Change
from planner.engine.core.field_paths import empty_meaning, leaves
from planner.engine.rules import Level
from planner.engine.schema.nodes import UPGRADE_ROOM

# The consequences that deviations are reported with.
MISSING = "The cluster has less redundancy or capacity than planned."
UNEVEN = "VMs behave differently on the affected nodes or cannot be migrated to them."
UNPROTECTED = "The cluster no longer has the protection that the plan specifies."
NEW = "The plan's capacity and recovery checks did not account for this addition."
RESIZED = "Capacity was rechecked using the actual size."
REPLACED = "Update the hardware documentation."
CHANGED = "The cluster does not behave as planned."
STAYS_OFF = (
    "After a node failure, a VM stays off if every remaining node runs a VM of its group. Set "
    "ClusterEnforcedAntiAffinity to 0, and make each affinity rule soft (SoftAntiAffinity) or "
    "replace it with an anti-affinity class."
)

HINTS = {
    "Node.memory_gib": "Check for a failed memory module.",
    "Drive.count": "Check for a failed drive.",
    "Nic.speed_gbps": "Check the cable, the transceiver and the switch port.",
}

USED_SPACE = "Volume.used_gib"  # a measurement, which differs in every report
VM_VERSION = "Vm.configuration_version"  # rises whenever a VM is updated
ENFORCED = "ClusterProperties.enforced_anti_affinity"
# Fields where an empty value in the plan is a decision, so any other value is a deviation.
DECIDED_BY_DEFAULT = {
    *("Vm.owners", "Vm.dynamic_memory", "Quorum.no_vote", "Host.other_roles"),
    ENFORCED,
}
PROTECTION = {
    *("Quorum.no_vote", "Quorum.dynamic_quorum", "Witness.type", "Vm.anti_affinity"),
    *("Vm.depends_on", "Vm.highly_available", "StorageArray.chap", "Mpio.enabled"),
    *("Host.credential_guard", "Host.firewall", "Node.secure_boot", "Node.tpm", "Volume.bitlocker"),
}
CAPACITY = {
    *("Node.memory_gib", "Processor.sockets", "Processor.cores_per_socket", "Drive.count"),
    *("Nic.speed_gbps", "Nic.team"),
}
SIZES = {
    *("Vm.vcpus", "Vm.memory_gib", "Vm.dynamic_memory", "Vm.count", "Volume.size_gib"),
    *("VmDisk.size_gib", "DynamicMemory.minimum_gib", "DynamicMemory.maximum_gib"),
}
HARDWARE = {
    *("Node.serial", "Node.model", "Node.vendor", "Hba.wwpn", "Hba.wwnn", "Nic.model", "Nic.card"),
    *("Processor.model", "Processor.vendor"),
}
# Newer updates, drivers and firmware on all nodes are normal.
UPDATES = {"Node.update_level", "Node.firmware", "Nic.driver", "Hba.driver"}
RISKY_SECTIONS = ("networks", "adapters", "storage")
# Without the same values as the switch ports, RoCE loses frames.
TRAFFIC_CLASSES = {
    *("Host.smb_priority", "Host.smb_bandwidth_percent"),
    *("Host.heartbeat_priority", "Host.heartbeat_bandwidth_percent"),
}


def qualified_field(change: Change) -> str:
    """Return the changed field with its class, such as ``Node.memory_gib``."""
    return f"{change.part.__name__}.{change.field}"


def is_deviation(change: Change) -> bool:
    """Return whether a change contradicts the plan rather than filling in an unset value."""
    if change.field == ORDER or change.field in UPGRADE_ROOM:
        return False
    if qualified_field(change) in (USED_SPACE, VM_VERSION):
        return False
    if change.is_addition or change.is_removal:
        return True
    has_planned_value = change.before not in (None, ())
    return has_planned_value or _is_empty_by_decision(change)


def _is_empty_by_decision(change: Change) -> bool:
    """Return whether leaving the changed field empty means something, such as "any node"."""
    if qualified_field(change) in DECIDED_BY_DEFAULT:
        return True
    leaf = next((leaf for leaf in leaves(change.part) if leaf.path == (change.field,)), None)
    return leaf is not None and bool(empty_meaning(leaf))


def classify_change(change: Change) -> tuple[Level, str]:
    """Return the default severity of a changed value and a sentence about its consequence.

    Rule findings may raise the severity later.
    """
    name, before, after = qualified_field(change), change.before, change.after
    if name == ENFORCED:
        return Level.RISK, STAYS_OFF if after else UNPROTECTED
    if name in CAPACITY and not is_increase(before, after):
        return Level.RISK, MISSING
    if name in PROTECTION and _is_weaker(before, after):
        return Level.RISK, UNPROTECTED
    if name in SIZES or name in CAPACITY:
        return Level.ADVICE, RESIZED
    if name in HARDWARE:
        return Level.ADVICE, REPLACED
    if change.field == "name":
        return Level.ADVICE, "Update the name in the plan."
    is_risky = name in TRAFFIC_CLASSES or section_of_change(change) in RISKY_SECTIONS
    return (Level.RISK if is_risky else Level.ADVICE), CHANGED


def is_increase(before: Any, after: Any) -> bool:
    numbers = isinstance(before, int | float) and isinstance(after, int | float)
    return numbers and after > before


def _is_weaker(before: Any, after: Any) -> bool:
    """Return whether a protective setting is off or weaker on the cluster than in the plan.

    ``before`` is the planned value, such as ``mutual``, and ``after`` is the cluster's, such as
    ``one_way``.
    """
    order = {"none": 0, "off": 0, "one_way": 1, "1.2": 1, "mutual": 2, "2.0": 2}
    if after in order and before in order:
        return order[after] < order[before]
    is_off = after in (None, False, (), "none", "off")
    has_unplanned_entries = before == () and bool(after)  # such as nodes without a vote
    return is_off or has_unplanned_entries
