"""Turns differences between plan and cluster into deviations with a level and a remediation.

In a change, ``before`` is the planned value and ``after`` is the cluster's. A change without a
``field`` concerns a whole object, which either ``came`` (it is only on the cluster) or ``went`` (it
is only in the plan). ``location.items`` leads to the object, as in (node, NIC).
"""

from collections import Counter
from collections.abc import Hashable, Iterable, Iterator, Sequence
from dataclasses import dataclass, field
from typing import Any

from planner.engine.as_built.classification import (
    CHANGED,
    ENFORCED,
    HARDWARE,
    HINTS,
    MISSING,
    NEW,
    UNEVEN,
    UPDATES,
    classify_change,
    is_increase,
    qualified_field,
)
from planner.engine.as_built.commands import quote_powershell, restoring_command, restoring_script
from planner.engine.as_built.results import ChangedValue
from planner.engine.as_built.sentences import place_text, planned_text, value_sentence
from planner.engine.comparison.change_lines import item_kind, item_name
from planner.engine.comparison.changes import Change
from planner.engine.core.paths import interleaved_path, names_in, path
from planner.engine.core.plan import Plan
from planner.engine.core.structure import member_name
from planner.engine.core.text.formatting import join_names, labelled_values, pluralize, value_text
from planner.engine.core.workload.host_devices import local_drives
from planner.engine.core.workload.vms import volumes_of
from planner.engine.importers.cluster_report import Remark, RemarkKind, UnevenValue
from planner.engine.rules import Level
from planner.engine.schema import Interface, Nic, Node, Vm

MAX_SINGLE_ITEMS = 20  # objects reported individually; more are combined into one line


@dataclass(slots=True)
class Draft:
    """A difference between cluster and plan, with a preliminary severity ``level``.

    The severity is raised later if the difference causes a more severe rule finding.
    """

    level: Level
    text: str
    consequence: str
    planned: str = ""
    subject: str = ""
    key: str = ""
    values: list[ChangedValue] = field(default_factory=list)
    hint: str = ""  # where to look first
    script: str = ""
    command: str = ""


def subject_of(change: Change) -> str:
    """Return the path of the changed object in the plan, such as ``nodes/HV01``."""
    return interleaved_path(Plan, change.location.keys, map(member_name, change.location.items))


def drafts_of_changes(changes: Iterable[Change]) -> Iterator[Draft]:
    """Group related differences between plan and cluster, and yield a ``Draft`` per group.

    The groups come in plan order.
    """
    changes = list(changes)
    local_vms = set()  # the VMs that have disks on a node's own drive
    missing_nics = set()
    for change in changes:
        if qualified_field(change) == "Vm.local_device" and change.after:
            (vm,) = change.location.items
            local_vms.add(vm.name)
        elif change.part is Nic and change.is_removal:
            node, nic = change.location.items
            missing_nics.add((node.name, nic.name))
    object_counts = Counter(
        (change.part, change.is_addition) for change in changes if not change.field
    )

    groups: dict[Hashable, list[Change]] = {}
    for change in changes:
        if not change.field and object_counts[change.part, change.is_addition] > MAX_SINGLE_ITEMS:
            key: Hashable = (change.part, change.is_addition)
        else:
            key = _group_key(change, local_vms, missing_nics)
        groups.setdefault(key, []).append(change)
    for group in groups.values():
        yield _draft(group)


def _group_key(change: Change, local_vms: set[str], missing_nics: set[tuple[str, str]]) -> Hashable:
    """Return a key that is equal for the changes that are reported as one deviation."""
    name = qualified_field(change)
    items = change.location.items
    if change.part in (Nic, Interface) and change.is_removal:
        # A missing NIC and its missing addresses are one deviation.
        node, component = items
        nic_name = component.via if change.part is Interface else component.name
        if (node.name, nic_name) in missing_nics:
            return "missing NIC", node.name, nic_name
    if name in ("Vm.local_device", "VmDisk.volume") and items[0].name in local_vms:
        return "local disks", items[0].name
    if name in ("Vm.anti_affinity", "Nic.model"):
        return name, change.before, change.after  # The same change on any VMs or NICs.
    component_names = tuple(map(item_name, items[1:]))
    if name in UPDATES:
        return name, component_names  # One component's version on all nodes, whatever it is.
    if name in HARDWARE:
        # A replaced server or card changes several fields, such as its model and serial number.
        return "hardware", items[0].name, component_names
    if not change.field:
        return name, subject_of(change), change.is_addition
    # Otherwise, combine the same change to the same component of several nodes or VMs.
    return change.location.keys, name, component_names, repr(change.before), repr(change.after)


def _draft(group: Sequence[Change]) -> Draft:
    """Word one deviation, and add what is needed to track it and to correct it."""
    first = group[0]
    name = qualified_field(first)
    draft = (
        _local_disks_draft(group)
        or _many_items_draft(group)
        or _single_item_draft(first)
        or _changed_value_draft(group)
    )
    for change in group:
        new_name = str(change.after) if change.field == "name" else ""
        draft.values.append(ChangedValue(subject_of(change), change.field, new_name))
    subjects = dict.fromkeys(value.subject for value in draft.values)
    scope = ",".join(subjects) if len(subjects) <= MAX_SINGLE_ITEMS else len(subjects)
    draft.key = f"{name}:{scope}".casefold()
    draft.hint = "" if is_increase(first.before, first.after) else HINTS.get(name, "")
    is_enforced_against_plan = name == ENFORCED and first.after
    if not is_enforced_against_plan:  # no build script relaxes anti-affinity
        draft.script = restoring_script(first.part, first.field)
    draft.command = draft.command or restoring_command(first)
    return draft


def _changed_value_draft(group: Sequence[Change]) -> Draft:
    """Return the deviation for a field that differs in one or more objects."""
    first = group[0]
    name = qualified_field(first)
    top_items = [change.location.items[0] for change in group if change.location.items]
    owners = list(dict.fromkeys(map(item_name, top_items)))
    component = first.location.items[-1] if len(first.location.items) > 1 else None

    level, consequence = classify_change(first)
    if name in UPDATES and len({change.after for change in group}) > 1:
        level, consequence = Level.RISK, UNEVEN
        text = _mixed_versions_text(group, owners, component)
    elif name == "Nic.model" and len(group) > 1:
        text = f"{len(group)} NICs on {join_names(owners)} are reported as {first.after}."
    elif name in HARDWARE and len(group) > 1:
        text = _replaced_hardware_text(group, owners, component)
    else:
        text = value_sentence(first.part, first.field, first.after, owners, component)
    planned = planned_text(first.part, first.field, first.before)
    return Draft(level, text, consequence, planned, subject_of(first))


def _mixed_versions_text(
    group: Sequence[Change], owners: list[str], component: object | None
) -> str:
    labels = {"Node.update_level": "update levels", "Node.firmware": "firmware versions"}
    label = labels.get(qualified_field(group[0]), "driver versions")
    if component:
        label += f" for {item_name(component)}"
    versions = join_names(str(change.after) for change in group)
    return f"{join_names(owners)} have different {label}: {versions}."


def _replaced_hardware_text(
    group: Sequence[Change], owners: list[str], component: object | None
) -> str:
    reported = [value_text(change.part, change.field, change.after) for change in group]
    have, do = ("have", "do") if len(owners) > 1 else ("has", "does")
    return (
        f"{place_text(owners, component)} {have} been replaced or {do} not match the planned "
        f"model. The cluster reports {join_names(reported)}."
    )


def _local_disks_draft(group: Sequence[Change]) -> Draft | None:
    """Return a deviation if the changes show that a VM has disks on a node's local drive.

    One deviation covers all of the VM's disks. Return None for any other ``group`` of changes.
    """
    device_change = next(
        (change for change in group if qualified_field(change) == "Vm.local_device"), None
    )
    if device_change is None or not device_change.after:
        return None
    vm = device_change.location.items[0]
    volumes = dict.fromkeys(
        change.before
        for change in group
        if qualified_field(change) == "VmDisk.volume" and change.before
    )
    place = local_drives(device_change.after, "of") or device_change.after
    text = f"{vm.name} stores virtual disks on local drive {place}."
    consequence = "The VM cannot be migrated to another node and will stop if this node fails."
    draft = Draft(Level.RISK, text, consequence, join_names(volumes), path("vms", vm.name))
    if volumes:
        folder = f"C:\\ClusterStorage\\{next(iter(volumes))}\\{vm.name}"
        # The first parameter is positional, because its name changed in Windows Server 2016.
        draft.command = (
            f"Move-VMStorage {quote_powershell(vm.name)} -DestinationStoragePath "
            f"{quote_powershell(folder)}"
        )
    return draft


def _many_items_draft(group: Sequence[Change]) -> Draft | None:
    """Combine several objects that exist only in the plan or the cluster into one deviation.

    Return None unless the changes in ``group`` add or remove several objects of one type, such as
    VMs.
    """
    first = group[0]
    has_mixed_types = first.part is not group[-1].part  # a missing NIC with its addresses
    if first.field or len(group) == 1 or has_mixed_types:
        return None
    names = join_names(item_name(change.after or change.before) for change in group)
    count = f"{len(group):,} {item_kind(first.part, len(group))}"
    if first.is_addition:
        text = f"The cluster has {count} that are not in the plan: {names}."
        return Draft(Level.ADVICE, text, NEW)
    level = Level.ADVICE if first.part is Vm else Level.RISK
    return Draft(level, f"{count} in the plan were not found on the cluster: {names}.", MISSING)


def _single_item_draft(change: Change) -> Draft | None:
    """Return the deviation for an object that exists only in the plan or in the cluster."""
    if change.field:
        return None
    *owners, item = change.location.items
    name = f"{item_name(item)} on {item_name(owners[0])}" if owners else item_name(item)
    details = _item_details(item)
    subject = subject_of(change)
    if change.is_addition:
        text = f"{name} was found on the cluster but is not in the plan ({details})."
        consequence = CHANGED if owners and isinstance(owners[0], Node) else NEW
        return Draft(Level.ADVICE, text, consequence, subject=subject)
    if change.part is Vm:
        text = f"The VM {name} was not found on the cluster."
        consequence = "Restore the VM or remove it from the plan."
        return Draft(Level.ADVICE, text, consequence, details, subject)
    if owners:
        text = f"{name} is missing."
    else:
        text = f"The {item_kind(change.part)} {name} was not found on the cluster."
    return Draft(Level.RISK, text, MISSING, details, subject)


def _item_details(item: Any) -> str:
    """Summarize the values that help a user recognize an object, such as a VM's size."""
    if isinstance(item, Vm):
        details = list(_vm_details(item))
    else:
        values = labelled_values(item, omit=("name", "certification"))
        details = [f"{value.label}: {value.text}" for _, value in values if value.decided]
    return ", ".join(details[:4]) or "no details available"


def _vm_details(vm: Vm) -> Iterator[str]:
    if vm.vcpus:
        yield pluralize(vm.vcpus, "vCPU")
    if vm.memory_gib:
        yield value_text(Vm, "memory_gib", vm.memory_gib)
    if size_gib := sum(disk.size_gib or 0 for disk in vm.disks):
        volumes = volumes_of(vm)
        location = f" on {join_names(volumes)}" if volumes else ""
        yield f"{size_gib:,.0f} GiB of storage{location}"
    if not vm.highly_available:
        yield "not highly available"


def remark_key(remark: Remark) -> str:
    """Return the key by which a remark is recognized in other reports of the cluster."""
    return f"{_unescape(remark.subject)}:{remark.topic}".casefold()


def _unescape(subject: str) -> str:
    """Return a path with its names unescaped, which is how stored reports spell it in keys."""
    return "/".join(names_in(subject))


def draft_of_remark(remark: Remark) -> Draft:
    """Return the deviation for a fault or a different name that the cluster report shows."""
    if remark.kind in (RemarkKind.FAULT, RemarkKind.MISCONFIGURED):
        level = Level.RISK
        consequence = MISSING
    else:
        level = Level.ADVICE
        consequence = "Change the name in the plan or on the node so that they match."
    return Draft(
        level=level,
        text=remark.text,
        consequence=remark.advice or consequence,
        planned=remark.planned,
        subject=remark.subject,
        key=remark_key(remark),
        script="Connect-iSCSI.ps1" if remark.topic.startswith("session ") else "",
    )


def draft_of_uneven(values: Sequence[UnevenValue], part: type) -> Draft:
    """Return the deviation for a setting that does not have the same value on all nodes.

    ``values`` has one entry per affected object, and ``part`` is the plan class of those objects.
    """
    first = values[0]
    subjects = [value.subject for value in values]
    owners = [names[-1] for names in map(names_in, subjects) if len(names) > 1]
    planned_value = tuple(first.planned) if isinstance(first.planned, list) else first.planned

    sentences = []
    nodes_as_planned: list[str] = []
    for reported_value, nodes in first.reported_values:
        if reported_value == planned_value:
            nodes_as_planned += nodes
        else:
            statement = value_sentence(part, first.field, reported_value, owners).removesuffix(".")
            sentences.append(f"{statement} on {join_names(nodes)}.")
    planned = "" if planned_value is None else planned_text(part, first.field, planned_value)
    if nodes_as_planned and planned:
        planned += f", as configured on {join_names(nodes_as_planned)}"
    return Draft(
        level=Level.RISK,
        text=" ".join(sentences),
        consequence=UNEVEN,
        planned=planned,
        subject=first.subject,
        key=f"{part.__name__}.{first.field}:{','.join(map(_unescape, subjects))}:uneven".casefold(),
        script=restoring_script(part, first.field),
    )
