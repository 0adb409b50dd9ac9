"""Reads the clustered roles, anti-affinity and start order of VMs from a cluster report."""

import re
from collections.abc import Iterable, Mapping
from dataclasses import dataclass, field
from itertools import islice

from planner.core.formatting import join_names
from planner.importers.cluster_report.reading import Part, Reading, RemarkKind, identifier
from planner.importers.cluster_report.report import Values

SEPARATE = ("differentnode", "differentfaultdomain", "3", "4")
VMM_ROLE = re.compile(r"scvmm (.+) resources")  # how Virtual Machine Manager names roles


@dataclass(slots=True)
class Placement:
    """A running cluster's settings for where its VMs run and in which order they start.

    VMs are identified by casefolded name. ``after`` maps each VM to the VMs that start before it.
    ``after`` is None if the Windows Server version does not support a start order or the order
    could not be read.
    """

    roles: dict[str, Values] = field(default_factory=dict)
    apart: dict[str, set[str]] = field(default_factory=dict)  # VMs by affinity rule or class
    planned_apart: dict[str, set[str]] = field(default_factory=dict)  # VMs by planned group
    after: dict[str, list[str]] | None = None
    disks: dict[str, list[str]] = field(default_factory=dict)  # cluster disks by VM

    def group_of(self, name: str, planned: str | None) -> str | None:
        """Return the anti-affinity group of the VM called ``name``, or None if it has none.

        ``planned`` is the VM's group in the plan. That name is returned if one affinity rule or
        anti-affinity class on the cluster still keeps all of the group's VMs apart.
        """
        labels = [label for label, members in self.apart.items() if name in members]
        if planned is not None and any(
            self.planned_apart[planned] <= self.apart[label] for label in labels
        ):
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
        count, name = vm.get("count") or 1, vm["name"]
        numbered = (f"{name}-{number}" for number in range(1, count + len(single_names) + 1))
        free = (candidate for candidate in numbered if candidate.casefold() not in single_names)
        names[name] = [name] if count == 1 else list(islice(free, count))
    return names


def read_placement(reading: Reading) -> Placement:
    placement, cluster = Placement(), reading.cluster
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
            clustered_vms = {
                name.casefold() for name in members[vm["name"]]
            } & placement.roles.keys()
            placement.planned_apart.setdefault(vm["anti_affinity"], set()).update(clustered_vms)
    for resource in cluster.rows("Get-ClusterResource") or ():
        owner = vm_by_role.get((resource.text("OwnerGroup") or "").casefold())
        if owner and resource.text("ResourceType") == "Physical Disk":
            placement.disks.setdefault(owner, []).append(resource.text("Name") or "")
    sets = cluster.rows("Get-ClusterGroupSet")
    placement.after = None if sets is None else _start_order(sets, vm_by_role)
    return placement


def _separating_rules(reading: Reading) -> list[Values]:
    return [
        rule
        for rule in reading.cluster.rows("Get-ClusterAffinityRule") or ()
        if (rule.text("RuleType") or "").casefold() in SEPARATE
        and rule.flag("Enabled") is not False
    ]


def read_enforcement(reading: Reading) -> None:
    """Read whether anti-affinity is enforced, by the cluster property or by affinity rules.

    A rule is enforced unless SoftAntiAffinity is set. Version 1.0 of the script did not collect
    that property, so its reports leave the question open.
    """
    reading.section = "platform"
    properties = reading.plan["cluster"]["properties"]
    planned = properties.get("enforced_anti_affinity")
    cluster = reading.cluster.one("Get-Cluster") or Values({})
    enforced = cluster.flag("ClusterEnforcedAntiAffinity")
    rules = [] if enforced else _separating_rules(reading)
    rules = [rule for rule in rules if len(rule.texts("Groups")) > 1]
    if unknown := [rule.text("Name") or "" for rule in rules if "SoftAntiAffinity" not in rule]:
        text = (
            f"The report does not say whether the affinity rules ({join_names(unknown)}) are "
            "enforced."
        )
        advice = "Run the current version of Get-ClusterReport.ps1."
        reading.remark(RemarkKind.UNREAD, "cluster", "SoftAntiAffinity", text, "", advice)
        return
    if hard := [not rule.flag("SoftAntiAffinity") for rule in rules]:
        groups = reading.cluster.rows("Get-ClusterGroup") or ()
        has_classes = any(group.texts("AntiAffinityClassNames") for group in groups)
        # One enforced rule can keep a VM off, and one soft group breaks a planned guarantee.
        enforced = all(hard) and not has_classes if planned else any(hard)
    if enforced or planned is not None:
        reading.put(properties, "enforced_anti_affinity", enforced)


def _vms_by_role(reading: Reading) -> dict[str, str]:
    """Map the name of each VM role to the name of its VM, both casefolded.

    Roles can have any name, so they are matched by VM ID. If no node lists the VM, its name is
    taken from the role, unless the role is left over from an earlier VM of that name.
    """
    nodes = [answers.rows("Get-VM") for answers in reading.report.nodes]
    vms = [(vm, (vm.text("Name") or "").casefold()) for rows in nodes for vm in rows or ()]
    by_id = {identifier(vm.text("Id")): name for vm, name in vms}
    roles = {
        (role.text("Name") or "").casefold(): vm_id
        for role in reading.cluster.rows("Get-ClusterGroup") or ()
        if (vm_id := identifier(role.text("VmID")))
    }
    names = {role: by_id[vm_id] for role, vm_id in roles.items() if by_id.get(vm_id)}
    settled = set(names.values())
    # An unclustered VM can be a copy of a clustered one on a node whose VMs were not read.
    if not reading.report.unreachable and None not in nodes:
        settled |= {name for vm, name in vms if vm.flag("IsClustered") is False}
    guessed = {role: VMM_ROLE.sub(r"\1", role) for role in roles if role not in names}
    return names | {role: name for role, name in guessed.items() if name not in settled}


def _vms_in(vm_by_role: Mapping[str, str], roles: Iterable[str]) -> list[str]:
    return [vm_by_role[role] for role in map(str.casefold, roles) if role in vm_by_role]


def _start_order(sets: Iterable[Values], vm_by_role: Mapping[str, str]) -> dict[str, list[str]]:
    """Map each VM to the VMs that start before it, based on the cluster's group sets."""
    vms = [(group_set, _vms_in(vm_by_role, group_set.texts("GroupNames"))) for group_set in sets]
    members = {(group_set.text("Name") or "").casefold(): names for group_set, names in vms}
    after: dict[str, list[str]] = {}
    for group_set, names in vms:
        first = [
            vm
            for name in group_set.texts("ProviderNames")
            for vm in members.get(name.casefold(), ())
        ]
        for name in names:
            after.setdefault(name, []).extend(sorted(first))
    return after


def update_dependencies(
    reading: Reading, placement: Placement, members: Mapping[str, list[str]]
) -> None:
    """Update ``depends_on`` of each VM entry in the plan from the cluster's VM start order.

    One entry can stand for several identical VMs, so ``members`` maps each entry's name to the
    names of its VMs.
    """
    if placement.after is None:
        return
    names = {vm["name"]: members.get(vm["name"]) or [vm["name"]] for vm in reading.plan["vms"]}
    entries = {name.casefold(): entry for entry, vms in names.items() for name in vms}
    for vm in reading.plan["vms"]:
        clustered_vms = [
            name.casefold() for name in names[vm["name"]] if name.casefold() in placement.roles
        ]
        if not clustered_vms:
            continue
        providers = [
            entries.get(provider)
            for name in clustered_vms
            for provider in placement.after.get(name, ())
        ]
        first = [name for name in dict.fromkeys(providers) if name not in (None, vm["name"])]
        reading.counts[reading.section] += 1
        if {*first} != {*(vm.get("depends_on") or ())}:
            vm["depends_on"] = first
