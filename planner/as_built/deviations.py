"""Turns differences between plan and cluster into deviations with a level and a remediation."""

from collections import Counter
from collections.abc import Hashable, Iterable, Iterator, Sequence
from dataclasses import dataclass, field
from typing import Any

from planner.as_built.commands import quote_powershell, restoring_command
from planner.as_built.results import ChangedValue
from planner.as_built.sentences import place_text, planned_text, value_sentence
from planner.comparison.change_lines import item_kind, item_name, section_of_change
from planner.comparison.changes import ORDER, Change
from planner.core.field_paths import empty_meaning, leaves
from planner.core.formatting import join_names, labelled_values, pluralize, value_text
from planner.core.host_devices import local_drives
from planner.core.paths import path
from planner.core.plan import Plan
from planner.core.structure import member_name, part_of
from planner.core.vms import volumes_of
from planner.importers.cluster_report import Remark, RemarkKind, UnevenValue
from planner.rules import Level
from planner.schema import Interface, Nic, Node, Vm

MISSING = "The cluster has less redundancy or capacity than planned."
UNEVEN = "VMs behave differently on the affected nodes or cannot be migrated to them."
UNPROTECTED = "The cluster no longer has the protection that the plan specifies."
NEW = "The plan's capacity and recovery checks did not account for this addition."
RESIZED = "Capacity was rechecked using the actual size."
REPLACED = "Update the hardware documentation."
CHANGED = "The cluster does not behave as planned."
ENFORCED = "ClusterProperties.enforced_anti_affinity"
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
MANY = 20  # objects reported individually; more are combined into one line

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
# The build script that sets a planned value again, by field, part or list.
SCRIPTS = {
    "Witness": "Set-quorum.ps1",
    "Quorum": "Set-quorum.ps1",
    "Vm.anti_affinity": "Set-VM-placement.ps1",
    "Vm.depends_on": "Set-VM-placement.ps1",
    "Network.cluster_use": "Set-cluster-networks.ps1",
    "LiveMigration.networks": "Set-cluster-networks.ps1",
    ENFORCED: "Set-VM-placement.ps1",
    "ClusterProperties": "Set-cluster-networks.ps1",
    "Network.vlan": "Create-virtual-switches.ps1",
    "Network.bandwidth_weight": "Create-virtual-switches.ps1",
    "VirtualSwitch": "Create-virtual-switches.ps1",
    "Network": "Set-IP-addresses.ps1",
    "Interface": "Set-IP-addresses.ps1",
    "Nic.rdma": "Configure-RDMA.ps1",
    "Mpio": "Claim-disks.ps1",
    "StorageArray": "Connect-iSCSI.ps1",
    "LiveMigration": "Set-Hyper-V-host.ps1",
    "Host.vm_path": "Set-Hyper-V-host.ps1",
    **dict.fromkeys(TRAFFIC_CLASSES, "Configure-RDMA.ps1"),
    "Host": "Set-host-settings.ps1",
}


@dataclass(slots=True)
class Draft:
    """A difference between cluster and plan, with a preliminary severity ``level``.

    The severity is raised later if the difference causes a more severe rule finding.
    """

    key: str
    level: Level
    text: str
    planned: str
    consequence: str
    subject: str
    values: list[ChangedValue] = field(default_factory=list)
    hint: str = ""  # where to look first
    script: str = ""
    command: str = ""


def name_of(change: Change) -> str:
    return f"{change.part.__name__}.{change.field}"


def subject_of(change: Change) -> str:
    """Return the path of the changed object in the plan, such as ``nodes/HV01``."""
    items, kind, steps = iter(change.location.items), Plan, list[str]()
    for key in change.location.keys:
        nested = part_of(kind, key)
        if nested is None:
            break
        kind = nested[0]  # type: ignore[assignment]
        steps.append(key)
        item = next(items, None) if nested[1] else None
        if item is not None:
            steps.append(member_name(item))
    return path(*steps)


def is_deviation(change: Change) -> bool:
    """Return whether a change contradicts the plan rather than filling in an unset value."""
    if change.field == ORDER:
        return False
    if not change.field or change.before not in (None, ()):
        return True
    leaf = next((leaf for leaf in leaves(change.part) if leaf.path == (change.field,)), None)
    by_default = name_of(change) in DECIDED_BY_DEFAULT
    return by_default or (leaf is not None and bool(empty_meaning(leaf)))


def drafts_of_changes(changes: Iterable[Change]) -> Iterator[Draft]:
    """Group related differences between plan and cluster, and yield a ``Draft`` per group.

    The groups come in plan order.
    """
    groups: dict[Hashable, list[Change]] = {}
    changes = list(changes)
    local_vms = {
        change.location.items[0].name
        for change in changes
        if name_of(change) == "Vm.local_device" and change.after
    }
    missing_nics = {
        (change.location.items[0].name, change.location.items[1].name)
        for change in changes
        if change.part is Nic and not change.field and not change.came
    }
    object_counts = Counter((change.part, change.came) for change in changes if not change.field)
    for change in changes:
        is_one_of_many = not change.field and object_counts[change.part, change.came] > MANY
        key = (
            (change.part, change.came)
            if is_one_of_many
            else _group(change, local_vms, missing_nics)
        )
        groups.setdefault(key, []).append(change)
    for group in groups.values():
        yield _draft(group)


def _group(change: Change, local_vms: set[str], missing_nics: set[tuple[str, str]]) -> Hashable:
    name, items = name_of(change), change.location.items
    if change.part in (Nic, Interface) and not change.field and not change.came:
        # A missing NIC and its missing addresses are one deviation.
        nic = (items[0].name, getattr(items[1], "via", None) or items[1].name)
        if nic in missing_nics:
            return "lost", nic
    is_moved = bool(items) and isinstance(items[0], Vm) and items[0].name in local_vms
    if is_moved and name in ("Vm.local_device", "VmDisk.volume"):
        return "local", items[0].name
    if name in ("Vm.anti_affinity", "Nic.model"):
        return name, change.before, change.after
    if name in UPDATES:
        return name, tuple(item_name(item) for item in items[1:])
    if name in HARDWARE:
        return "hardware", items[0].name, tuple(item_name(item) for item in items[1:])
    if not change.field:
        return name, subject_of(change), change.came
    inner_names = tuple(item_name(item) for item in items[1:])
    return change.location.keys, name, inner_names, repr(change.before), repr(change.after)


def _draft(group: Sequence[Change]) -> Draft:
    first = group[0]
    name, subject = name_of(first), subject_of(first)
    owners = [item_name(change.location.items[0]) for change in group if change.location.items]
    owners = list(dict.fromkeys(owners))
    inner = first.location.items[-1] if len(first.location.items) > 1 else None
    values = [
        ChangedValue(
            subject_of(change), change.field, str(change.after) if change.field == "name" else ""
        )
        for change in group
    ]
    draft = _local_disks(group) or _many_vms(group) or _item(first)
    if draft is None and name in UPDATES and len({change.after for change in group}) > 1:
        versions = dict.fromkeys(str(change.after) for change in group)
        labels = {"Node.update_level": "update levels", "Node.firmware": "firmware versions"}
        what = labels.get(name, "driver versions")
        of = f" for {item_name(inner)}" if inner else ""
        text = f"{join_names(owners)} have different {what}{of}: {join_names(versions)}."
        draft = Draft(
            "",
            Level.RISK,
            text,
            planned_text(first.part, first.field, first.before),
            UNEVEN,
            subject,
        )
    if draft is None:
        level, consequence = _classify_change(first)
        text = value_sentence(first.part, first.field, first.after, owners, inner)
        planned = planned_text(first.part, first.field, first.before)
        draft = Draft("", level, text, planned, consequence, subject)
        if name == "Nic.model" and len(group) > 1:
            draft.text = f"{len(group)} NICs on {join_names(owners)} are reported as {first.after}."
        elif name in HARDWARE and len(group) > 1:
            draft.text = _hardware(group, owners, inner)
    places = list(dict.fromkeys(value.subject for value in values))
    draft.key = f"{name}:{','.join(places) if len(places) <= MANY else len(places)}".casefold()
    draft.values = values
    draft.hint = "" if _is_more(first.before, first.after) else HINTS.get(name, "")
    if not (name == ENFORCED and first.after):  # no build script relaxes anti-affinity
        draft.script = draft.script or SCRIPTS.get(name) or SCRIPTS.get(first.part.__name__, "")
    draft.command = draft.command or restoring_command(first)
    return draft


def _hardware(group: Sequence[Change], owners: list[str], component: object | None) -> str:
    reported = [value_text(change.part, change.field, change.after) for change in group]
    have, do = ("have", "do") if len(owners) > 1 else ("has", "does")
    return (
        f"{place_text(owners, component)} {have} been replaced or {do} not match the planned "
        f"model. The cluster reports {join_names(reported)}."
    )


def _classify_change(change: Change) -> tuple[Level, str]:
    """Return the default severity of a changed value and a sentence about its consequence.

    Rule findings may raise the severity later.
    """
    name, before, after = name_of(change), change.before, change.after
    if name == ENFORCED:
        return Level.RISK, STAYS_OFF if after else UNPROTECTED
    if name in CAPACITY and not _is_more(before, after):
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


def _is_more(before: Any, after: Any) -> bool:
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
    return after in (None, False, (), "none", "off") or (before == () and bool(after))


def _local_disks(group: Sequence[Change]) -> Draft | None:
    """Return a deviation if the changes show that a VM has disks on a node's local drive.

    One deviation covers all of the VM's disks. Return None for any other ``group`` of changes.
    """
    device_change = next((change for change in group if name_of(change) == "Vm.local_device"), None)
    if device_change is None or not device_change.after:
        return None
    vm = device_change.location.items[0]
    volumes = dict.fromkeys(
        change.before for change in group if name_of(change) == "VmDisk.volume" and change.before
    )
    place = local_drives(device_change.after, "of") or device_change.after
    text = f"{vm.name} stores virtual disks on local drive {place}."
    consequence = "The VM cannot be migrated to another node and will stop if this node fails."
    draft = Draft("", Level.RISK, text, join_names(volumes), consequence, path("vms", vm.name))
    if volumes:
        folder = f"C:\\ClusterStorage\\{next(iter(volumes))}\\{vm.name}"
        # The first parameter is positional, because its name changed in Windows Server 2016.
        draft.command = (
            f"Move-VMStorage {quote_powershell(vm.name)} -DestinationStoragePath "
            f"{quote_powershell(folder)}"
        )
    return draft


def _many_vms(group: Sequence[Change]) -> Draft | None:
    """Combine several objects that exist only in the plan or the cluster into one deviation.

    Return None unless the changes in ``group`` add or remove several objects of one type, such as
    VMs.
    """
    first = group[0]
    if first.field or len(group) == 1 or first.part is not group[-1].part:
        return None
    names = join_names(item_name(change.after or change.before) for change in group)
    count = f"{len(group):,} {item_kind(first.part, len(group))}"
    if first.came:
        return Draft(
            "",
            Level.ADVICE,
            f"The cluster has {count} that are not in the plan: {names}.",
            "",
            NEW,
            "",
        )
    level = Level.ADVICE if first.part is Vm else Level.RISK
    return Draft(
        "", level, f"{count} in the plan were not found on the cluster: {names}.", "", MISSING, ""
    )


def _item(change: Change) -> Draft | None:
    """Return the deviation for an object that exists only in the plan or in the cluster."""
    if change.field:
        return None
    item = change.after if change.came else change.before
    kind, name, subject = item_kind(change.part), item_name(item), subject_of(change)
    owner = f" on {item_name(change.location.items[0])}" if len(change.location.items) > 1 else ""
    if change.came:
        text = f"{name}{owner} was found on the cluster but is not in the plan ({_values(item)})."
        is_part_of_node = (
            isinstance(change.location.items[0], Node) and len(change.location.items) > 1
        )
        return Draft("", Level.ADVICE, text, "", CHANGED if is_part_of_node else NEW, subject)
    if change.part is Vm:
        text = f"The VM {name} was not found on the cluster."
        return Draft(
            "",
            Level.ADVICE,
            text,
            _values(item),
            "Restore the VM or remove it from the plan.",
            subject,
        )
    text = (
        f"{name}{owner} is missing."
        if owner
        else f"The {kind} {name} was not found on the cluster."
    )
    return Draft("", Level.RISK, text, _values(item), MISSING, subject)


def _values(item: Any) -> str:
    """Summarize the values that help a user recognize an object, such as a VM's size."""
    if isinstance(item, Vm):
        volumes = volumes_of(item)
        size = sum(disk.size_gib or 0 for disk in item.disks)
        texts = [
            pluralize(item.vcpus, "vCPU") if item.vcpus else "",
            value_text(Vm, "memory_gib", item.memory_gib) if item.memory_gib else "",
            f"{size:,.0f} GiB of storage{f' on {join_names(volumes)}' if volumes else ''}"
            if size
            else "",
            "" if item.highly_available else "not highly available",
        ]
        return ", ".join(filter(None, texts)) or "no details available"
    cells = [
        cell for leaf, cell in labelled_values(item, omit=("name", "certification")) if cell.decided
    ]
    return ", ".join(f"{cell.label}: {cell.text}" for cell in cells[:4]) or "no details available"


def draft_of_remark(remark: Remark) -> Draft:
    is_fault = remark.kind is RemarkKind.FAULT
    level = Level.RISK if is_fault else Level.ADVICE
    consequence = remark.advice or (
        MISSING if is_fault else "Change the name in the plan or on the node so that they match."
    )
    key = f"{remark.subject}:{remark.topic}".casefold()
    script = "Connect-iSCSI.ps1" if "session" in remark.topic else ""
    return Draft(
        key, level, remark.text, remark.planned, consequence, remark.subject, script=script
    )


def draft_of_uneven(values: Sequence[UnevenValue], part: type) -> Draft:
    """Return the deviation for a setting that does not have the same value on all nodes.

    ``values`` has one entry per affected object, and ``part`` is the plan class of those objects.
    """
    first = values[0]
    name = f"{part.__name__}.{first.field}"
    owners = [value.subject.rpartition("/")[2] for value in values if "/" in value.subject]
    planned_value = tuple(first.planned) if isinstance(first.planned, list) else first.planned
    planned = "" if planned_value is None else planned_text(part, first.field, planned_value)
    others = [(value, nodes) for value, nodes in first.found if value != planned_value]
    as_planned = [node for value, nodes in first.found if value == planned_value for node in nodes]
    sentences = [
        f"{value_sentence(part, first.field, value, owners)[:-1]} on {join_names(nodes)}."
        for value, nodes in others
    ]
    if as_planned and planned:
        planned = f"{planned}, as configured on {join_names(as_planned)}"
    key = f"{name}:{','.join(value.subject for value in values)}:uneven".casefold()
    script = SCRIPTS.get(name) or SCRIPTS.get(part.__name__, "")
    text = " ".join(sentences)
    return Draft(key, Level.RISK, text, planned, UNEVEN, first.subject, script=script)
