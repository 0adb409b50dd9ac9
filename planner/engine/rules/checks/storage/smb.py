"""Rules about VMs on SMB 3 shares: the file server and the networks to it."""

from collections.abc import Iterator

from planner.engine.core.hardware.link_speeds import at_link_speeds
from planner.engine.core.paths import path
from planner.engine.core.plan import Plan
from planner.engine.core.text.formatting import join_names
from planner.engine.core.workload.vms import vm_by_name, volumes_of
from planner.engine.rules.base import (
    Level,
    Problem,
    Unknown,
    array_subject,
    rule,
    since,
    until,
    volume_subject,
)
from planner.engine.rules.facts import source
from planner.engine.rules.queries.storage import share_server
from planner.engine.schema import Nic, Node, Vm, Volume

RDMA_GBPS = 10  # STO-SMB-05


def on_smb(plan: Plan) -> bool:
    """Return whether the plan stores VMs on SMB file shares."""
    return plan.has_storage("smb")


def _is_stored_on_smb(plan: Plan, vm: Vm) -> bool:
    """Return whether a VM is on an SMB share. One without a volume is on the main storage."""
    volumes = {name.casefold() for name in volumes_of(vm)}
    if not volumes:
        return vm.highly_available and plan.storage.type == "smb"
    return any(share.name.casefold() in volumes for share in plan.volumes_on("smb"))


def storage_nics(plan: Plan, node: Node) -> tuple[Nic, ...]:
    """Return the node's distinct NICs that carry SMB networks."""
    nics = {
        nic.name: nic
        for connection in plan.connections_by_node[node.name.casefold()]
        if "smb" in connection.network.purposes
        for nic in connection.nics
    }
    return tuple(nics.values())


@rule(
    until("2008r2", Level.BLOCKER),
    title="SMB storage requires Windows Server 2012 or later",
    why=(
        "Storing VMs on a file share relies on SMB 3.0 features that were introduced in Windows "
        "Server 2012."
    ),
    remedy="Use iSCSI, Fibre Channel or shared SAS storage, or use Windows Server 2012 or later.",
    source=source("W-SOFS"),
    more_sources=(source("W-SMBOVER"),),
    facts=("STO-SMB-01", "STO-01"),
    applies=lambda plan: bool(plan.storage_types),
)
def too_early(plan: Plan) -> Iterator[Problem | Unknown]:
    if on_smb(plan):
        message = "The storage type is SMB 3, which Windows Server 2008 R2 does not support."
        yield Problem("storage", message, plan.oldest_version, names_version=True)


@rule(
    since("2012", Level.BLOCKER),
    title="File server runs on the same cluster",
    why=(
        "Nodes that open VM files on their own share create a loopback configuration, which is "
        "known to fail. A file server VM cannot start from storage that it provides itself."
    ),
    remedy=(
        "Use a separate file server. In Windows Server 2016 or later, you can use Storage Spaces "
        "Direct with CSVs instead."
    ),
    source=source("PRACTICE"),
    facts=("STO-SMB-04",),
    applies=on_smb,
)
def server_on_the_cluster(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report each file server that is a node, the cluster itself or a VM that is stored on SMB."""
    for array in plan.arrays_of("smb"):
        host_name, _, _ = array.name.casefold().partition(".")
        if _find_cluster_computer(plan, host_name):
            message = f"The file server {array.name} is part of this cluster."
            yield Problem(array_subject(array), message)
    server = share_server(plan.host.vm_path)
    if server and (computer := _find_cluster_computer(plan, server)):
        message = (
            f"The VM folder {plan.host.vm_path} is on {computer}, which is part of this cluster."
        )
        yield Problem("host", message)


def _find_cluster_computer(plan: Plan, host_name: str) -> str | None:
    """Return the name of the VM on SMB, node or cluster that has this case-folded host name."""
    vm = vm_by_name(plan).get(host_name)
    if vm and _is_stored_on_smb(plan, vm):
        return vm.name
    if host_name in plan.node_by_name:
        return plan.node_by_name[host_name].name
    if plan.cluster.name and plan.cluster.name.casefold() == host_name:
        return plan.cluster.name
    return None


@rule(
    since("2012", Level.RISK),
    title="SMB storage in a workgroup",
    why=(
        "Access to the SMB share is normally granted to the nodes' computer accounts, which exist "
        "only in a domain."
    ),
    remedy="Join the nodes and the file server to a domain.",
    source=source("PRACTICE"),
    source_note=(
        "Microsoft lists SMB 3 storage as an option for workgroup clusters, but it does not say "
        "how the nodes authenticate to the share."
    ),
    facts=("STO-SMB-02",),
    applies=on_smb,
)
def without_domain(plan: Plan) -> Iterator[Problem | Unknown]:
    if plan.directory.mode is None:
        yield Unknown("directory", "mode")
    elif plan.directory.mode == "workgroup":
        yield Problem("directory", "The nodes use SMB storage but are in a workgroup.")


@rule(
    since("2012", Level.RISK),
    title="File server is not redundant",
    why=(
        "Microsoft recommends a Scale-Out File Server for Hyper-V over SMB. If the only file "
        "server fails or restarts, the VMs lose access to their virtual disks."
    ),
    remedy="Use a Scale-Out File Server with two or more nodes and continuously available shares.",
    source=source("W-SOFS"),
    facts=("STO-SMB-03", "CERT-29"),
    applies=on_smb,
)
def single_server(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report each file server whose ports are all on a single server.

    A port's ``controller`` field names its server.
    """
    for array in plan.arrays_of("smb"):
        if not array.ports:
            yield Unknown(array_subject(array), "ports")
            continue
        servers = {port.controller.casefold() for port in array.ports if port.controller}
        undecided = [port for port in array.ports if not port.controller]
        if len(servers) > 1:
            continue
        for port in undecided:
            yield Unknown(path("storage", "arrays", array.name, "ports", port.name), "controller")
        if not undecided:
            message = (
                f"All ports for {array.name} are on a single server ({array.ports[0].controller})."
            )
            yield Problem(array_subject(array), message)


@rule(
    since("2012", Level.RISK),
    title="No network for SMB storage",
    why=(
        "Microsoft recommends isolating storage traffic from client and management traffic to "
        "reduce contention."
    ),
    remedy="Use two networks for SMB storage traffic.",
    source=source("W-ARCH"),
    facts=("STO-SMB-05",),
    # A cluster report does not show which networks lead to the file server.
    applies=lambda plan: on_smb(plan) and bool(plan.networks) and not plan.is_existing,
)
def no_network(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report a problem if no network carries SMB storage traffic."""
    if not plan.networks_for("smb"):
        yield Problem("networks", "No network carries SMB storage traffic.")


@rule(
    since("2012", Level.RISK),
    title="Single NIC for SMB storage",
    why="If a single port, cable or switch fails, the node loses access to all virtual disks.",
    remedy="Assign two NICs on each node to SMB traffic, and connect them to separate networks.",
    source=source("W-SMBMAN"),
    facts=("STO-SMB-05", "CERT-29"),
    applies=on_smb,
)
def single_nic(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report each node that has only one NIC for SMB storage.

    Another rule covers nodes that have none.
    """
    for node in plan.nodes:
        nics = storage_nics(plan, node)
        if len(nics) == 1:
            message = (
                f"{node.name} connects to the file server through a single NIC ({nics[0].name})."
            )
            yield Problem(path("nodes", node.name), message)


@rule(
    since("2012", Level.ADVICE),
    title="SMB NICs with different speeds",
    why="SMB Multichannel selects the fastest NICs and leaves the slower NICs idle.",
    remedy="Use NICs with the same speed for all SMB traffic.",
    source=source("W-SMBMAN"),
    facts=("STO-SMB-05",),
    applies=lambda plan: plan.has_storage("smb", "storage_spaces_direct"),
)
def unequal_links(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report each node whose SMB NICs have different speeds."""
    plan = at_link_speeds(plan)
    for node in plan.nodes:
        nics = storage_nics(plan, node)
        speeds = {nic.speed_gbps: nic for nic in nics if nic.speed_gbps is not None}
        if len(speeds) > 1:
            links = join_names(f"{nic.name} at {speed:g} Gbit/s" for speed, nic in speeds.items())
            message = f"{node.name} has SMB NICs with different speeds: {links}."
            yield Problem(path("nodes", node.name), message)
        elif len(nics) > 1:
            for nic in nics:
                if nic.speed_gbps is None:
                    yield Unknown(path("nodes", node.name, "nics", nic.name), "speed_gbps")


@rule(
    since("2012", Level.ADVICE),
    title="Fast SMB NICs without RDMA",
    why=(
        "Microsoft recommends RDMA for SMB storage because it delivers full speed with low latency "
        "and little CPU load."
    ),
    remedy=(
        "Use NICs that support iWARP or RoCE v2 for SMB traffic on both the nodes and the file "
        "server."
    ),
    source=source("W-SMBDIRECT"),
    more_sources=(source("W-HVNET"),),
    source_note="The rule skips NICs that are slower than 10 Gbit/s.",
    facts=("STO-SMB-05",),
    applies=lambda plan: plan.storage.type == "smb",
)
def no_rdma(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report nodes whose SMB NICs run at 10 Gbit/s or more without RDMA.

    Report an open question if such a NIC's RDMA type is not set. The rule applies only if SMB is
    the main storage type, because most VMs rarely use an additional file server.
    """
    plan = at_link_speeds(plan)
    nodes_without_rdma: list[str] = []
    for node in plan.nodes:
        fast = [nic for nic in storage_nics(plan, node) if (nic.speed_gbps or 0) >= RDMA_GBPS]
        for nic in fast:
            if nic.rdma is None:
                yield Unknown(path("nodes", node.name, "nics", nic.name), "rdma")
        if any(nic.rdma == "none" for nic in fast):
            nodes_without_rdma.append(node.name)
    if nodes_without_rdma:
        verb = "has" if len(nodes_without_rdma) == 1 else "have"
        message = (
            f"{join_names(nodes_without_rdma)} {verb} {RDMA_GBPS} Gbit/s or faster SMB NICs that "
            "do not use RDMA."
        )
        yield Problem("nodes", message)


def _shares(plan: Plan) -> Iterator[Volume]:
    """Return the SMB shares that hold VMs, which excludes witness shares."""
    return (volume for volume in plan.volumes_on("smb") if volume.purpose != "witness")


@rule(
    since("2012", Level.RISK),
    title="Share not continuously available",
    why=(
        "SMB Transparent Failover keeps VMs running while a file server node fails or is serviced, "
        "and it works only on continuously available shares."
    ),
    remedy="Create a continuously available share on a Scale-Out File Server.",
    source=source("W-SMBOVER"),
    more_sources=(source("W-SOFS"),),
    facts=("STO-SMB-03",),
    applies=on_smb,
)
def not_continuously_available(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report each SMB share for VMs that is not continuously available.

    If this setting is missing on every share, report a single open question.
    """
    yield from _ask_once(plan, "continuously_available")
    for share in _shares(plan):
        if share.continuously_available is False:
            yield Problem(
                volume_subject(share), f"The SMB share {share.name} is not continuously available."
            )


@rule(
    since("2012", Level.RISK),
    title="Nodes lack full control of a share",
    why=(
        "Hyper-V uses the node's computer account to open virtual disks, so that account needs "
        "full control of the share."
    ),
    remedy="Grant all nodes, the cluster and the administrators full control of the share and its "
    "folder.",
    source=source("PRACTICE"),
    facts=("STO-SMB-02",),
    applies=on_smb,
)
def no_full_control(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report each VM share on which the nodes do not have full control.

    If no share has this setting, report a single open question.
    """
    yield from _ask_once(plan, "full_control")
    for share in _shares(plan):
        if share.full_control is False:
            message = f"The nodes do not have full control of {share.name}."
            yield Problem(volume_subject(share), message)


def _ask_once(plan: Plan, field: str) -> Iterator[Unknown]:
    """Yield one open question if the volume attribute ``field`` is not set on any SMB share.

    Only shares that hold VMs count. The question is attached to the first of them.
    """
    shares = list(_shares(plan))
    if shares and all(getattr(share, field) is None for share in shares):
        yield Unknown(volume_subject(shares[0]), field)
