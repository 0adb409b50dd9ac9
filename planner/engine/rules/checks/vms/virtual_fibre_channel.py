"""Rules about virtual Fibre Channel: virtual SANs and the virtual HBAs connected to them."""

from collections import Counter, defaultdict
from collections.abc import Iterator

from planner.engine.analysis.connections.direct_cables import direct_partners
from planner.engine.analysis.connections.storage_paths import HBA_KINDS
from planner.engine.core.caching import once_per_plan
from planner.engine.core.grouping import by_key
from planner.engine.core.paths import path
from planner.engine.core.plan import Plan
from planner.engine.core.text.formatting import join_names, pluralize
from planner.engine.core.workload.guest_os import WINDOWS_2012, parse_guest_os
from planner.engine.core.workload.vms import vms_with_fibre_channel
from planner.engine.rules.base import Level, Problem, Unknown, rule, since, vm_subject
from planner.engine.rules.checks.vms.guests import fibre_channel_hbas
from planner.engine.rules.facts import source
from planner.engine.rules.node_differences import group_nodes, groups_text
from planner.engine.rules.queries.nodes import owner_nodes
from planner.engine.rules.queries.storage import fabric_ports
from planner.engine.schema import Hba, Node, Vm, VmHba

MAX_ADAPTERS = 4  # LIM-20


def _uses_virtual_hbas(plan: Plan) -> bool:
    return bool(vms_with_fibre_channel(plan))


def _hba_subject(vm: Vm, hba: VmHba) -> str:
    return path("vms", vm.name, "hbas", hba.name)


@rule(
    since("2012", Level.BLOCKER),
    title="Virtual Fibre Channel without a fabric",
    why=(
        "A virtual HBA logs in through a switch that supports NPIV, so the VM cannot reach its "
        "LUNs over a direct cable to the array."
    ),
    remedy=(
        "Connect the HBAs and the array to Fibre Channel switches that support NPIV, or give the "
        "VM virtual disks instead."
    ),
    source=source("B-VSAN"),
    facts=("VM-26",),
    applies=_uses_virtual_hbas,
)
def without_fabric(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report each VM whose virtual HBAs would use only directly cabled HBAs on a possible owner.

    Other rules report owners that have no suitable HBA at all.
    """
    direct_nodes = {
        node.name for node in plan.nodes if _are_direct(plan, node, fibre_channel_hbas(node))
    }
    direct_sans = {node.name: _direct_sans(plan, node) for node in plan.nodes}
    if not direct_nodes and not any(direct_sans.values()):
        return
    for vm in vms_with_fibre_channel(plan):
        vm_sans = {hba.virtual_san.casefold() for hba in vm.hbas if hba.virtual_san}
        names = [
            node.name
            for node in owner_nodes(plan, vm.owners)
            if node.name in direct_nodes or vm_sans & direct_sans[node.name]
        ]
        if names:
            message = (
                f"{vm.name} uses virtual Fibre Channel, but the HBAs on {join_names(names)} are "
                "cabled directly to the array."
            )
            yield Problem(vm_subject(vm), message)


def _direct_sans(plan: Plan, node: Node) -> set[str]:
    """Return the case-folded names of the node's virtual SANs that have only direct cables."""
    hbas_by_san = by_key(
        (hba.virtual_san.casefold(), hba) for hba in fibre_channel_hbas(node) if hba.virtual_san
    )
    return {san for san, hbas in hbas_by_san.items() if _are_direct(plan, node, hbas)}


def _are_direct(plan: Plan, node: Node, hbas: list[Hba]) -> bool:
    """Return whether there are any ``hbas``, and all of them are cabled directly.

    A cable is direct if the plan says so or names the port at its other end. A missing switch is
    not enough.
    """
    if not hbas:
        return False
    return all(
        hba.direct_cable or path("nodes", node.name, "hbas", hba.name) in direct_partners(plan)
        for hba in hbas
    )


@rule(
    since("2012", Level.BLOCKER),
    title="Too many virtual Fibre Channel adapters",
    why="Hyper-V supports a maximum of four virtual Fibre Channel adapters per VM.",
    remedy="Limit the VM to four virtual HBAs. Two are enough to connect to both fabrics.",
    source=source("W-VFC"),
    facts=("LIM-20",),
    applies=_uses_virtual_hbas,
)
def too_many_adapters(plan: Plan) -> Iterator[Problem | Unknown]:
    for vm in vms_with_fibre_channel(plan):
        if len(vm.hbas) > MAX_ADAPTERS:
            message = (
                f"{vm.name} has {len(vm.hbas)} virtual HBAs, but the maximum is {MAX_ADAPTERS}."
            )
            yield Problem(vm_subject(vm), message)


@rule(
    since("2012", Level.RISK),
    title="Single virtual Fibre Channel path",
    why=(
        "If the VM is connected to only one fabric and that fabric fails, the VM loses access to "
        "its disks even if the host can still reach the storage."
    ),
    remedy=(
        "Add a second virtual HBA, connect it to the virtual SAN for the other fabric, and enable "
        "MPIO in the guest OS. On Windows Server 2019, add the HBA with PowerShell because the "
        "operation fails in Hyper-V Manager."
    ),
    source=source("PRACTICE"),
    applies=_uses_virtual_hbas,
)
def single_adapter(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report each VM that has only one virtual HBA.

    If the plan has virtual SANs, report an open question for a VM without any virtual HBA.
    """
    for vm in vms_with_fibre_channel(plan):
        if plan.virtual_sans and not vm.hbas:
            yield Unknown(vm_subject(vm), "hbas")
        elif len(vm.hbas) == 1:
            yield Problem(
                vm_subject(vm), f"{vm.name} has only one virtual HBA ({vm.hbas[0].name})."
            )


@rule(
    since("2012", Level.RISK),
    title="Multiple virtual HBAs on one virtual SAN",
    why=(
        "Microsoft recommends connecting each virtual HBA to a different virtual SAN. Otherwise, "
        "several of the VM's HBAs depend on the same SAN."
    ),
    remedy="Create one virtual SAN per fabric, and connect one virtual HBA to each virtual SAN.",
    source=source("W-MAX"),
    facts=("STO-FC-16",),
    applies=_uses_virtual_hbas,
)
def adapters_on_one_san(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report each VM with several virtual HBAs on the same virtual SAN.

    Report an open question for each virtual HBA whose virtual SAN is not set.
    """
    for vm in vms_with_fibre_channel(plan):
        sans = Counter(hba.virtual_san for hba in vm.hbas if hba.virtual_san)
        shared = [name for name, adapters in sans.items() if adapters > 1]
        if shared:
            message = f"{vm.name} has more than one virtual HBA connected to {join_names(shared)}."
            yield Problem(vm_subject(vm), message)
        for hba in vm.hbas:
            if hba.virtual_san is None:
                yield Unknown(_hba_subject(vm, hba), "virtual_san")


@rule(
    since("2012", Level.RISK),
    title="Virtual SAN without an HBA on some nodes",
    why=("A VM cannot start on a node where its virtual SAN is not associated with an HBA."),
    remedy="Bind an NPIV-enabled HBA to the virtual SAN on every node.",
    source=source("W-BPA-VSAN"),
    facts=("STO-FC-16",),
    tests=("HV-02",),
    applies=lambda plan: bool(plan.virtual_sans and plan.nodes),
)
def san_not_on_every_node(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report each virtual SAN that has no HBA with NPIV on some nodes.

    If such a node has an HBA that is not yet assigned to a virtual SAN, report an open question
    instead.
    """
    unknown: dict[str, None] = {}
    for san in plan.virtual_sans:
        nodes_without_hba = [node for node in plan.nodes if not _count_san_hbas(node, san.name)]
        undecided = {
            path("nodes", node.name, "hbas", hba.name): None
            for node in nodes_without_hba
            for hba in node.hbas
            if hba.virtual_san is None and hba.kind in (None, *HBA_KINDS["fibre_channel"])
        }
        unknown |= undecided
        if nodes_without_hba and not undecided:
            names = join_names(node.name for node in nodes_without_hba)
            message = f"The virtual SAN “{san.name}” has no NPIV-enabled HBA on {names}."
            yield Problem(path("virtual_sans", san.name), message)
    for subject in unknown:
        yield Unknown(subject, "virtual_san")


def _count_san_hbas(node: Node, san: str) -> int:
    """Return how many of the node's HBAs are in the virtual SAN, except those without NPIV."""
    names = [hba.virtual_san for hba in node.hbas if hba.virtual_san and hba.npiv is not False]
    return [name.casefold() for name in names].count(san.casefold())


@rule(
    since("2012", Level.RISK),
    title="Virtual SAN HBA count differs between nodes",
    why=(
        "Unless reduced redundancy is explicitly allowed, a VM can be live migrated only to a node "
        "that has at least as many Fibre Channel paths as its current node. Some live migrations "
        "therefore work in only one direction."
    ),
    remedy="Bind the same number of HBAs to the virtual SAN on every node.",
    source=source("W-BPA-VFCPATHS"),
    origin="bpa",
    applies=lambda plan: bool(plan.virtual_sans) and len(plan.nodes) > 1,
)
def unlike_paths(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report each virtual SAN that has different numbers of HBAs on different nodes.

    A separate rule covers nodes without any HBA in the virtual SAN.
    """
    for san in plan.virtual_sans:
        counts = [(node, _count_san_hbas(node, san.name)) for node in plan.nodes]
        groups = group_nodes((node, pluralize(count, "HBA")) for node, count in counts if count)
        if len(groups) > 1:
            message = (
                f"The virtual SAN “{san.name}” does not have the same number of HBAs on every "
                f"node: {groups_text(groups)}."
            )
            yield Problem(path("virtual_sans", san.name), message)


@rule(
    since("2012", Level.BLOCKER),
    title="Virtual Fibre Channel VM has no boot disk",
    why="A VM cannot boot from a virtual Fibre Channel LUN.",
    remedy="Add a virtual disk for the guest OS.",
    source=source("W-VFC"),
    facts=("STO-FC-17",),
    applies=_uses_virtual_hbas,
)
def nothing_to_start_from(plan: Plan) -> Iterator[Problem | Unknown]:
    for vm in vms_with_fibre_channel(plan):
        if not vm.disks:
            yield Unknown(vm_subject(vm), "disks")


@rule(
    since("2012", Level.RISK),
    title="Virtual HBA with only one WWPN",
    why=(
        "Hyper-V alternates between two WWPNs on each virtual HBA so that the VM's LUNs remain "
        "available during a live migration."
    ),
    remedy=(
        "Enter both WWPNs and include them in zoning and LUN masking, or let Hyper-V generate the "
        "WWPNs."
    ),
    source=source("W-VFC"),
    facts=("STO-FC-15",),
    applies=_uses_virtual_hbas,
)
def one_set_of_wwpns(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report each virtual HBA that has only one WWPN, or the same WWPN twice.

    A virtual HBA without WWPNs is valid because Hyper-V generates both.
    """
    for vm in vms_with_fibre_channel(plan):
        for hba in vm.hbas:
            wwpns = {wwpn.casefold() for wwpn in (hba.wwpn_a, hba.wwpn_b) if wwpn}
            if len(wwpns) == 1:
                message = (
                    f"The virtual HBA “{hba.name}” on {vm.name} has only one WWPN ({wwpns.pop()})."
                )
                yield Problem(_hba_subject(vm, hba), message)


@once_per_plan
def _ports_by_wwpn(plan: Plan) -> dict[str, Counter[str]]:
    """Map each case-folded WWPN to a ``Counter`` of the ports that use it, keyed by port label.

    Host ports, array ports and virtual HBAs are included. A virtual HBA counts once for each VM in
    a group of identical VMs.
    """
    ports_by_wwpn: dict[str, Counter[str]] = defaultdict(Counter)
    for port in fabric_ports(plan):
        if port.wwpn:
            ports_by_wwpn[port.wwpn.casefold()][port.label] += 1
    for vm in vms_with_fibre_channel(plan):
        for hba in vm.hbas:
            wwpns = {wwpn.casefold() for wwpn in (hba.wwpn_a, hba.wwpn_b) if wwpn}
            for wwpn in wwpns:
                ports_by_wwpn[wwpn][f"{hba.name} on {vm.name}"] += vm.count
    return ports_by_wwpn


@rule(
    since("2012", Level.BLOCKER),
    title="Duplicate WWPN on a virtual HBA",
    why=(
        "Each WWPN must be unique within a fabric, and LUN masking cannot distinguish between "
        "ports that share a WWPN."
    ),
    remedy="Enter two unique WWPNs for each virtual HBA, or let Hyper-V generate the WWPNs.",
    source=source("PRACTICE"),
    facts=("STO-FC-15", "STO-FC-05"),
    applies=_uses_virtual_hbas,
)
def wwpn_used_twice(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report each virtual HBA whose WWPN is also used by another port.

    A WWPN set on a group of identical VMs counts as a duplicate, because all of them would use it.
    """
    ports_by_wwpn = _ports_by_wwpn(plan)
    for vm in vms_with_fibre_channel(plan):
        for hba in vm.hbas:
            for wwpn in filter(None, dict.fromkeys((hba.wwpn_a, hba.wwpn_b))):
                port_counts = ports_by_wwpn[wwpn.casefold()]
                if port_counts.total() > 1:
                    names = (
                        f"{name} in each of the {count:,} copies of that VM" if count > 1 else name
                        for name, count in port_counts.items()
                    )
                    message = f"The same WWPN ({wwpn}) is assigned to {join_names(names)}."
                    yield Problem(_hba_subject(vm, hba), message)


@rule(
    since("2012", Level.ADVICE),
    title="Virtual Fibre Channel with an older guest OS",
    why=(
        "Microsoft's current documentation lists virtual Fibre Channel support only for guests "
        "that run Windows Server 2012 or later."
    ),
    remedy=(
        "Use a newer guest OS, or test virtual Fibre Channel with the planned guest OS before you "
        "rely on it."
    ),
    source=source("W-VFC"),
    source_note=(
        "Sources differ. Older Microsoft pages also list Windows Server 2008 and 2008 R2 as "
        "supported guests."
    ),
    facts=("STO-FC-19",),
    applies=_uses_virtual_hbas,
)
def old_guest(plan: Plan) -> Iterator[Problem | Unknown]:
    for vm in vms_with_fibre_channel(plan):
        guest = parse_guest_os(vm.guest_os or "")
        if guest.is_windows and guest.is_before(WINDOWS_2012):
            message = f"{vm.name} uses virtual Fibre Channel but runs {vm.guest_os}."
            yield Problem(vm_subject(vm), message)
