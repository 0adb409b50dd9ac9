"""Reads the clustered roles, anti-affinity and start order of VMs from a cluster report.

Windows has two ways to keep VMs apart: affinity rules, and anti-affinity classes, which are labels
on the VMs' roles. The plan has anti-affinity groups for both.
"""

import re
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, field
from itertools import islice

from planner.engine.core.text.formatting import join_names
from planner.engine.importers.cluster_report.reading import Part, Reading, RemarkKind, identifier
from planner.engine.importers.cluster_report.report import Values

SEPARATE = ("differentnode", "differentfaultdomain", "3", "4")
VMM_ROLE = re.compile(r"scvmm (.+) resources")  # how Virtual Machine Manager names roles


@dataclass(slots=True)
class Placement:
    """A running cluster's settings for where its VMs run and in which order they start.

    VMs are identified by casefolded name. ``starts_after`` maps each VM to the VMs that start
    before it. ``starts_after`` is None if the Windows Server version does not support a start order
    or the order could not be read.
    """

    roles: dict[str, Values] = field(default_factory=dict)
    apart: dict[str, set[str]] = field(default_factory=dict)  # VMs by affinity rule or class
    planned_apart: dict[str, set[str]] = field(default_factory=dict)  # VMs by planned group
    starts_after: dict[str, list[str]] | None = None
    disks: dict[str, list[str]] = field(default_factory=dict)  # cluster disks by VM

    def group_of(self, name: str, planned: str | None) -> str | None:
        """Return the anti-affinity group of the VM called ``name``, or None if it has none.

        ``planned`` is the VM's group in the plan. That name is returned if one affinity rule or
        anti-affinity class on the cluster still keeps all of the group's VMs apart.
        """
        labels = [label for label, members in self.apart.items() if name in members]
        for label in labels:
            if planned is not None and self.planned_apart[planned] <= self.apart[label]:
                return planned
        return labels[0] if labels else None


def vm_names(vms: Iterable[Part]) -> dict[str, list[str]]:
    """Return the names of the individual VMs that each VM entry in the plan represents.

    An entry with several VMs gets numbered names such as ``WEB-1``, as in the build scripts. A
    number is skipped if another entry already has the resulting name.
    """
    vms = list(vms)
    single_names = {vm["name"].casefold() for vm in vms if (vm.get("count") or 1) == 1}
    names = {}
    for vm in vms:
        count = vm.get("count") or 1
        name = vm["name"]
        numbered = (f"{name}-{number}" for number in range(1, count + len(single_names) + 1))
        free = (candidate for candidate in numbered if candidate.casefold() not in single_names)
        names[name] = [name] if count == 1 else list(islice(free, count))
    return names


def read_placement(reading: Reading) -> Placement:
    placement = Placement()
    cluster = reading.cluster
    vm_by_role = _vms_by_role(reading)
    for role in cluster.rows("Get-ClusterGroup") or ():
        placement.roles |= dict.fromkeys(_vms_in(vm_by_role, [role.text("Name") or ""]), role)
    for name, role in placement.roles.items():
        for label in role.texts("AntiAffinityClassNames"):
            placement.apart.setdefault(label, set()).add(name)
    for rule in _separating_rules(reading):
        kept_apart = _vms_in(vm_by_role, rule.texts("Groups"))
        placement.apart.setdefault(rule.text("Name") or "apart", set()).update(kept_apart)
    members = vm_names(reading.plan["vms"])
    for vm in reading.plan["vms"]:
        if vm.get("anti_affinity"):
            names = {name.casefold() for name in members[vm["name"]]}
            clustered_vms = names & placement.roles.keys()
            placement.planned_apart.setdefault(vm["anti_affinity"], set()).update(clustered_vms)
    for resource in cluster.rows("Get-ClusterResource") or ():
        owner = vm_by_role.get(resource.folded("OwnerGroup"))
        if owner and resource.text("ResourceType") == "Physical Disk":
            placement.disks.setdefault(owner, []).append(resource.text("Name") or "")
    sets = cluster.rows("Get-ClusterGroupSet")
    placement.starts_after = None if sets is None else _start_order(sets, vm_by_role)
    return placement


def _separating_rules(reading: Reading) -> list[Values]:
    """Return the affinity rules that keep roles apart, except those reported as disabled."""
    return [
        rule
        for rule in reading.cluster.rows("Get-ClusterAffinityRule") or ()
        if rule.folded("RuleType") in SEPARATE and rule.flag("Enabled") is not False
    ]


def read_enforcement(reading: Reading) -> None:
    """Read whether anti-affinity is enforced, by the cluster property or by affinity rules."""
    reading.section = "platform"
    properties = reading.plan["cluster"]["properties"]
    planned = properties.get("enforced_anti_affinity")
    cluster = reading.cluster.one("Get-Cluster") or Values({})
    rules = [rule for rule in _separating_rules(reading) if len(rule.texts("Groups")) > 1]

    enforced = cluster.flag("ClusterEnforcedAntiAffinity")
    if rules and not enforced:
        enforced = _is_enforced_by_rules(reading, rules, is_planned=bool(planned))
    if enforced or planned is not None:
        reading.put(properties, "enforced_anti_affinity", enforced)


def _is_enforced_by_rules(
    reading: Reading, rules: list[Values], *, is_planned: bool
) -> bool | None:
    """Return whether affinity rules enforce anti-affinity, or None with a remark if unknown.

    A rule is enforced unless SoftAntiAffinity is set, which version 1.0 of the script did not
    collect. A mix of soft and enforced rules always counts as the opposite of what was planned.
    """
    unknown = [rule.text("Name") or "" for rule in rules if "SoftAntiAffinity" not in rule]
    if unknown:
        names = join_names(unknown)
        text = f"The report does not say whether the affinity rules ({names}) are enforced."
        advice = "Run the current version of Get-ClusterReport.ps1."
        reading.remark(RemarkKind.UNREAD, "cluster", "SoftAntiAffinity", text, advice=advice)
        return None

    enforced_flags = [not rule.flag("SoftAntiAffinity") for rule in rules]
    if is_planned:  # One soft rule or class breaks the planned guarantee.
        roles = reading.cluster.rows("Get-ClusterGroup") or ()
        has_classes = any(role.texts("AntiAffinityClassNames") for role in roles)
        return all(enforced_flags) and not has_classes
    return any(enforced_flags)  # One enforced rule is enough to keep a VM from starting.


def _vms_by_role(reading: Reading) -> dict[str, str]:
    """Map the name of each VM role to the name of its VM, both casefolded.

    Roles can have any name, so they are matched by VM ID. If no node lists the VM, its name is
    taken from the role, unless the role is left over from an earlier VM of that name.
    """
    vms = [vm for answers in reading.report.nodes for vm in answers.rows("Get-VM") or ()]
    name_by_id = {identifier(vm.text("Id")): vm.folded("Name") for vm in vms}
    id_by_role = {}
    for group in reading.cluster.rows("Get-ClusterGroup") or ():
        if vm_id := identifier(group.text("VmID")):
            id_by_role[group.folded("Name")] = vm_id
    vm_by_role = {
        role: name_by_id[vm_id] for role, vm_id in id_by_role.items() if name_by_id.get(vm_id)
    }

    taken_names = set(vm_by_role.values())
    # An unclustered VM has no role. But if a node's VMs were not read, the role of that name may
    # belong to a clustered copy of the VM on that node.
    if lists_all_vms(reading):
        taken_names |= {vm.folded("Name") for vm in vms if vm.flag("IsClustered") is False}
    for role in id_by_role:
        guessed_name = VMM_ROLE.sub(r"\1", role)
        if role not in vm_by_role and guessed_name not in taken_names:
            vm_by_role[role] = guessed_name
    return vm_by_role


def lists_all_vms(reading: Reading) -> bool:
    """Return whether every node responded with the list of its VMs."""
    if reading.report.unreachable:
        return False
    return all(answers.rows("Get-VM") is not None for answers in reading.report.nodes)


def _start_order(sets: Sequence[Values], vm_by_role: Mapping[str, str]) -> dict[str, list[str]]:
    """Map each VM to the VMs that start before it, based on the cluster's group sets."""
    vms_by_set = {
        group_set.folded("Name"): _vms_in(vm_by_role, group_set.texts("GroupNames"))
        for group_set in sets
    }
    providers_by_vm: dict[str, list[str]] = {}
    for group_set in sets:
        providers = []
        for set_name in group_set.texts("ProviderNames"):
            providers += vms_by_set.get(set_name.casefold(), [])
        for vm in _vms_in(vm_by_role, group_set.texts("GroupNames")):
            providers_by_vm.setdefault(vm, []).extend(sorted(providers))
    return providers_by_vm


def update_dependencies(
    reading: Reading, placement: Placement, members: Mapping[str, list[str]]
) -> None:
    """Update ``depends_on`` of each VM entry in the plan from the cluster's VM start order.

    One entry can stand for several identical VMs, so ``members`` maps each entry's name to the
    names of its VMs.
    """
    if placement.starts_after is None:
        return
    vms_by_entry = {}
    for entry in reading.plan["vms"]:
        names = members.get(entry["name"]) or [entry["name"]]
        vms_by_entry[entry["name"]] = [name.casefold() for name in names]
    entry_by_vm = {vm: entry_name for entry_name, vms in vms_by_entry.items() for vm in vms}

    for entry in reading.plan["vms"]:
        clustered_vms = [vm for vm in vms_by_entry[entry["name"]] if vm in placement.roles]
        if not clustered_vms:
            continue
        providers = [name for vm in clustered_vms for name in placement.starts_after.get(vm, ())]
        provider_entries = dict.fromkeys(entry_by_vm.get(name) for name in providers)
        depends_on = [name for name in provider_entries if name not in (None, entry["name"])]
        reading.count_value()
        if set(depends_on) != set(entry.get("depends_on") or ()):
            entry["depends_on"] = depends_on


def _vms_in(vm_by_role: Mapping[str, str], roles: Iterable[str]) -> list[str]:
    return [vm_by_role[role] for role in map(str.casefold, roles) if role in vm_by_role]
