"""Rules about the host resources that VMs use: virtual switches, VLANs, NICs and HBAs."""

from collections.abc import Iterator

from planner.engine.analysis.connections.storage_paths import HBA_KINDS
from planner.engine.core.paths import path
from planner.engine.core.plan import Plan, at_least
from planner.engine.core.text.formatting import join_names
from planner.engine.core.workload.host_devices import (
    has_assigned_device,
    has_gpu,
    uses_gpu,
    uses_gpu_partition,
)
from planner.engine.core.workload.vms import (
    group_by_vm,
    virtual_nics_by_switch,
    virtual_nics_by_vlan,
    vms_by_owners,
    vms_with_fibre_channel,
    vms_with_own_nic,
)
from planner.engine.rules.base import Level, Problem, Unknown, rule, since, vm_subject
from planner.engine.rules.facts import source
from planner.engine.rules.queries.nodes import owner_nodes
from planner.engine.schema import Hba, Node, Vm


@rule(
    Level.RISK,
    title="Clustered VM on an internal or private switch",
    why=(
        "An internal or private switch connects only VMs on the same host, so a VM that moves to "
        "another node loses contact with the VMs that stay behind."
    ),
    remedy="Connect the VM to an external virtual switch.",
    source=source("W-PLANNET"),
    tests=("HV-11",),
)
def not_on_an_external_switch(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report each highly available VM that is connected to an internal or private switch."""
    isolated_switches = {
        switch.name.casefold()
        for switch in plan.virtual_switches
        if switch.type not in ("external", None)
    }
    nics_by_switch = virtual_nics_by_switch(plan)
    for vm, nic in nics_by_switch.get(None, ()):
        if vm.highly_available:
            yield Unknown(path("vms", vm.name, "nics", nic.name), "virtual_switch")
    isolated_nics = (
        vm_nic for name in isolated_switches for vm_nic in nics_by_switch.get(name, ())
    )
    for vm, _ in group_by_vm(isolated_nics):
        switch_names = [nic.virtual_switch for nic in vm.nics if nic.virtual_switch]
        isolated_names = join_names(
            name for name in switch_names if name.casefold() in isolated_switches
        )
        if vm.highly_available:
            message = (
                f"{vm.name} is connected to {isolated_names}, which cannot carry traffic to other "
                "nodes."
            )
            yield Problem(vm_subject(vm), message)


@rule(
    Level.RISK,
    title="VM on an undefined VLAN",
    why=(
        "If the VLAN is not available on every possible owner, the VM loses network connectivity "
        "when it moves to another node."
    ),
    remedy=(
        "Add the VLAN as a VM network, and allow it on the nodes' switch ports and the uplinks. If "
        "the VM's VLAN ID is wrong, correct it instead."
    ),
    source=source("DERIVED"),
    facts=("NET-38",),
    applies=lambda plan: bool(plan.networks),
)
def unknown_vlan(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report each VM on a VLAN that no network uses, and an open question for each missing VLAN.

    No problem is reported while any network's VLAN is not set, because it might be the one that the
    VM uses. Another rule reports open questions for those networks.
    """
    nics_by_vlan = virtual_nics_by_vlan(plan)
    for vm, nic in nics_by_vlan.get(None, ()):
        yield Unknown(path("vms", vm.name, "nics", nic.name), "vlan")
    defined_vlans = {network.vlan for network in plan.networks} | {0}  # 0 means untagged.
    if None in defined_vlans:
        return
    undefined_vlans = nics_by_vlan.keys() - defined_vlans - {None}
    affected_nics = (vm_nic for vlan in undefined_vlans for vm_nic in nics_by_vlan[vlan])
    for vm, _ in group_by_vm(affected_nics):
        vlans = [str(nic.vlan) for nic in vm.nics if nic.vlan in undefined_vlans]
        if len(set(vlans)) == 1:
            message = f"{vm.name} is on VLAN {vlans[0]}, which is not a defined network."
        else:
            message = f"{vm.name} is on VLANs {join_names(vlans)}, which are not defined networks."
        yield Problem(vm_subject(vm), message)


@rule(
    Level.ADVICE,
    title="Dedicated VM NIC also carries host traffic",
    why=(
        "If a VM's dedicated NIC also carries host traffic, the VM competes with the host for "
        "bandwidth, which defeats the purpose of a dedicated NIC."
    ),
    remedy="Set “Dedicated NIC” to a NIC that is not used by any host network.",
    source=source("DERIVED"),
    facts=("NET-05", "NET-15"),
)
def dedicated_nic_in_use(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report each VM whose dedicated NIC also carries a host network."""
    if not vms_with_own_nic(plan):
        return
    networks_by_nic: dict[str, dict[str, None]] = {}
    for connection in plan.connections:
        for nic in connection.nics:
            networks_by_nic.setdefault(nic.name.casefold(), {})[connection.network.name] = None
    for vm in vms_with_own_nic(plan):
        networks = networks_by_nic.get((vm.dedicated_nic or "").casefold())
        if networks:
            nic_label = f"{vm.name}'s dedicated NIC ({vm.dedicated_nic})"
            noun = "network" if len(networks) == 1 else "networks"
            message = (
                f"{nic_label} also carries host traffic for the {join_names(networks)} {noun}."
            )
            yield Problem(vm_subject(vm), message)


@rule(
    Level.BLOCKER,
    title="Hosts do not support virtual Fibre Channel",
    why=(
        "Virtual Fibre Channel requires Windows Server 2012 or later and an NPIV-enabled HBA in "
        "each host."
    ),
    remedy=(
        "Install NPIV-enabled Fibre Channel HBAs in every node that can run the VM, or use "
        "virtual disks instead."
    ),
    source=source("W-VFC"),
    facts=("STO-FC-13",),
)
def virtual_fibre_channel_without_hba(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report each VM that uses virtual Fibre Channel but can run on a node without an NPIV HBA.

    If it is not set whether a VM uses virtual Fibre Channel, report an open question, but only if
    some node has a Fibre Channel HBA.
    """
    if any(map(fibre_channel_hbas, plan.nodes)):
        for vm in plan.vms:
            if vm.has_virtual_hba is None:
                yield Unknown(vm_subject(vm), "virtual_fibre_channel")
    if not vms_with_fibre_channel(plan):
        return
    all_owners: dict[str, Node] = {}
    for names, vms in vms_by_owners(plan).items():
        users = [vm for vm in vms if vm.has_virtual_hba]
        if not users:
            continue
        owners = owner_nodes(plan, names)
        all_owners.update({node.name: node for node in owners})
        yield from _without_hba(plan, users, [node.name for node in owners if _lacks_npiv(node)])
    for node in all_owners.values():
        yield from _ask_for_npiv(node)


def _ask_for_npiv(node: Node) -> Iterator[Unknown]:
    """Ask about each HBA that might support NPIV, unless one is already known to."""
    if any(hba.npiv for hba in fibre_channel_hbas(node)):
        return
    for hba in node.hbas:
        subject = path("nodes", node.name, "hbas", hba.name)
        if hba.kind is None:
            yield Unknown(subject, "kind")
        elif hba.npiv is None and hba in fibre_channel_hbas(node):
            yield Unknown(subject, "npiv")


def _without_hba(plan: Plan, users: list[Vm], lacking: list[str]) -> Iterator[Problem]:
    """Report each VM that is planned with virtual Fibre Channel but cannot use it.

    ``users`` are VMs with virtual Fibre Channel that have the same possible owners. ``lacking``
    names those owner nodes that have no NPIV HBA. The VMs are also reported on Windows Server 2008
    R2, which lacks the feature.
    """
    if not at_least(plan.oldest_version, "2012"):
        for vm in users:
            message = (
                f"{vm.name} uses virtual Fibre Channel, which Windows Server 2008 R2 does not "
                "support."
            )
            yield Problem(vm_subject(vm), message, plan.oldest_version)
    elif lacking:
        nodes = join_names(lacking)
        verb = "does" if len(lacking) == 1 else "do"
        for vm in users:
            message = (
                f"{vm.name} uses virtual Fibre Channel, but {nodes} {verb} not have an "
                "NPIV-enabled HBA."
            )
            yield Problem(vm_subject(vm), message)


def fibre_channel_hbas(node: Node) -> list[Hba]:
    return [hba for hba in node.hbas if hba.kind in HBA_KINDS["fibre_channel"]]


def _lacks_npiv(node: Node) -> bool:
    """Return whether the node is known to have no Fibre Channel HBA with NPIV."""
    for hba in node.hbas:
        may_be_fibre_channel = hba.kind in (None, *HBA_KINDS["fibre_channel"])
        if may_be_fibre_channel and hba.npiv in (True, None):
            return False
    return True


@rule(
    since("2025", Level.RISK, Level.UNSUPPORTED),
    title="Clustered VM uses Discrete Device Assignment (DDA)",
    why=(
        "A VM that uses Discrete Device Assignment (DDA) cannot be made highly available. The "
        "exception is a GPU in Windows Server 2025 or later, which requires the same GPU model in "
        "every node."
    ),
    remedy=(
        "Install the same GPU in every node that can run the VM, and enter the model in “GPU "
        "model”. Alternatively, set “Highly available” to No for the VM."
    ),
    source=source("G-DDA"),
    more_sources=(source("G-DDAP"),),
    facts=("LM-15", "CPU-15", "GPU-01", "GPU-02"),
)
def assigned_device(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report each clustered VM with a host device (DDA) that prevents it from failing over.

    The only accepted device is a GPU on Windows Server 2025 or later, and every possible owner must
    have one. Another rule reports GPU partitions before Windows Server 2025 and on Standard
    edition.
    """
    version = plan.oldest_version
    unknown: dict[str, None] = {}
    for vm in plan.vms:
        if vm.local_device is None or not vm.highly_available or not has_assigned_device(vm):
            continue
        if _has_unsupported_gpu_partition(plan, vm):
            continue
        is_accepted_device = uses_gpu(vm) and at_least(version, "2025")
        if not is_accepted_device:
            message = f"{vm.name} uses Discrete Device Assignment for “{vm.local_device}”."
            yield Problem(vm_subject(vm), message, version)
            continue
        owners = owner_nodes(plan, vm.owners)
        unknown |= dict.fromkeys(node.name for node in owners if has_gpu(node) is None)
        lacking = [node.name for node in owners if has_gpu(node) is False]
        if lacking:
            message = f"{vm.name} requires a GPU, but no GPU is installed in {join_names(lacking)}."
            yield Problem(vm_subject(vm), message, version)
    for name in unknown:
        yield Unknown(path("nodes", name), "gpu_model")


def _has_unsupported_gpu_partition(plan: Plan, vm: Vm) -> bool:
    if not uses_gpu_partition(vm):
        return False
    if not at_least(plan.oldest_version, "2025"):
        return True
    return any(plan.edition_of(node) == "standard" for node in owner_nodes(plan, vm.owners))


@rule(
    Level.RISK,
    title="Dedicated NIC missing on some nodes",
    why=(
        "If the VM moves to a node that lacks the dedicated NIC, the VM has no virtual switch to "
        "connect to."
    ),
    remedy=(
        "Make sure that the dedicated NIC is installed and has the same name on every node that "
        "can run the VM, or restrict “Possible owners” to the nodes that have the NIC."
    ),
    source=source("DERIVED"),
    applies=lambda plan: bool(plan.nodes) and bool(vms_with_own_nic(plan)),
)
def dedicated_nic_missing(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report each clustered VM whose dedicated NIC is missing on some of its possible owners."""
    nodes_by_nic: dict[str, set[str]] = {}
    for node in plan.nodes:
        for nic in node.nics:
            nodes_by_nic.setdefault(nic.name.casefold(), set()).add(node.name)
    for vm in vms_with_own_nic(plan):
        if vm.dedicated_nic is None or not vm.highly_available:
            continue
        owners = owner_nodes(plan, vm.owners)
        nodes_with_nic = nodes_by_nic.get(vm.dedicated_nic.casefold(), set())
        lacking = [node.name for node in owners if node.nics and node.name not in nodes_with_nic]
        if lacking:
            nic_label = f"{vm.name}'s dedicated NIC ({vm.dedicated_nic})"
            message = f"{nic_label} is missing from {join_names(lacking)}."
            yield Problem(vm_subject(vm), message)
        for node in owners:
            if not node.nics:
                yield Unknown(path("nodes", node.name), "nics")


@rule(
    Level.ADVICE,
    title="VM not connected to its dedicated NIC",
    why=(
        "Unless the NIC is passed through with Discrete Device Assignment, a VM can use it only "
        "through a virtual switch that is bound to that NIC."
    ),
    remedy="Create a virtual switch on the dedicated NIC, and connect the VM to that switch.",
    source=source("PRACTICE"),
    facts=("NET-05",),
    applies=lambda plan: bool(vms_with_own_nic(plan)),
)
def dedicated_nic_without_switch(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report each VM that has a dedicated physical NIC but uses no virtual switch bound to it.

    Other rules report open questions if a virtual NIC has no switch or a switch has no uplink.
    """
    uplinks = {
        switch.name.casefold(): (switch.via or "").casefold() for switch in plan.virtual_switches
    }
    for vm in vms_with_own_nic(plan):
        if vm.dedicated_nic is None or not all(nic.virtual_switch for nic in vm.nics):
            continue
        vm_uplinks = [uplinks.get((nic.virtual_switch or "").casefold(), "") for nic in vm.nics]
        are_uplinks_known = bool(vm_uplinks) and all(vm_uplinks)
        if are_uplinks_known and vm.dedicated_nic.casefold() not in vm_uplinks:
            message = f"{vm.name} is not connected to its dedicated NIC ({vm.dedicated_nic})."
            yield Problem(vm_subject(vm), message)
