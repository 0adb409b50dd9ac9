"""Rules about Active Directory: domain controllers, DNS servers and the CNO."""

import re
from collections.abc import Iterator

from planner.engine.core.hardware.name_resolution import uses_hosts_files
from planner.engine.core.plan import Plan, at_least
from planner.engine.core.text.formatting import join_names
from planner.engine.core.workload.vms import (
    domain_controllers,
    virtual_nics_with_address,
    volumes_of,
)
from planner.engine.rules.base import Level, Problem, Unknown, rule, since, until
from planner.engine.rules.facts import source
from planner.engine.rules.node_differences import several_nodes
from planner.engine.rules.queries.storage import BLOCK
from planner.engine.schema import Vm

DEFAULT_CONTAINER = re.compile(r"^\s*(CN=)?Computers\s*(,|$)|[\\/]Computers\s*$", re.IGNORECASE)
WITNESS_DEPENDENCIES = {
    "cloud": "the cloud witness may be unreachable until DNS is back",
    "file_share": "the file share witness may be unreachable until DNS and the domain are back",
}


def maybe_joins_a_domain(plan: Plan) -> bool:
    """Return whether the nodes are domain members, or the directory mode is not set yet."""
    return plan.directory.mode != "workgroup"


def starts_without_cluster(vm: Vm) -> bool:
    """Return whether a VM can start without the cluster: not highly available, on local disks."""
    return not vm.highly_available and not volumes_of(vm)


def directory_starts_without_cluster(plan: Plan) -> bool:
    """Return whether a domain controller can start without the cluster.

    This is the case if a node, or a VM that starts with its host, is a domain controller. Other
    rules check whether a node is allowed to be one.
    """
    controller_names = {
        controller.name.casefold().partition(".")[0]
        for controller in plan.directory.domain_controllers
    }
    return (
        plan.host.domain_controller_role is True
        or not controller_names.isdisjoint(plan.node_by_name)
        or any(starts_without_cluster(vm) for vm in domain_controllers(plan))
        or any(
            starts_without_cluster(vm) for vm in plan.vms if vm.name.casefold() in controller_names
        )
    )


def _controllers_on_nodes(plan: Plan, message: str) -> Iterator[Problem | Unknown]:
    if plan.host.domain_controller_role is None:
        yield Unknown("host", "domain_controller_role")
    elif plan.host.domain_controller_role:
        version = plan.oldest_version
        yield Problem("host", message, version, names_version=version in ("2008r2", "2012"))


@rule(
    since("2012", Level.UNSUPPORTED),
    title="Nodes are domain controllers",
    why=(
        "Microsoft withdrew support for running Active Directory Domain Services and failover "
        "clustering on the same server in Windows Server 2012."
    ),
    remedy="Run the domain controllers on other servers or in VMs.",
    source=source("S-DCNODE"),
    source_note=(
        "The article applies to Windows Server 2012 R2 and earlier. The rule assumes that later "
        "versions have not restored support."
    ),
    facts=("AD-05",),
    tests=("S2D-09",),
    applies=lambda plan: maybe_joins_a_domain(plan) and at_least(plan.oldest_version, "2012"),
)
def nodes_as_domain_controllers(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report nodes that are domain controllers, which is unsupported in 2012 and later."""
    message = (
        "The nodes are domain controllers, which is not supported in Windows Server 2012 or later."
    )
    return _controllers_on_nodes(plan, message)


@rule(
    until("2008r2", Level.RISK),
    title="Windows Server 2008 R2 nodes are domain controllers",
    why=(
        "Microsoft advises against running a domain controller on a Windows Server 2008 R2 cluster "
        "node or in the management OS of a Hyper-V host. The role also adds memory overhead and "
        "replication traffic."
    ),
    remedy="Run the domain controllers on other servers or in VMs.",
    source=source("S-DCNODE"),
    facts=("AD-05", "AD-04"),
    applies=lambda plan: maybe_joins_a_domain(plan) and not at_least(plan.oldest_version, "2012"),
)
def domain_controllers_beside_hyper_v(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report nodes that are domain controllers, which is not recommended in 2008 R2."""
    message = (
        "The nodes are domain controllers, which is not recommended in Windows Server 2008 R2."
    )
    return _controllers_on_nodes(plan, message)


def _none_outside(plan: Plan, message: str) -> Iterator[Problem | Unknown]:
    if directory_starts_without_cluster(plan):
        return
    has_external_controller = plan.directory.controller_outside
    if has_external_controller is None:
        yield Unknown("directory", "domain_controllers_outside_cluster")
    elif not has_external_controller:
        yield Problem("directory", message, plan.oldest_version)


@rule(
    until("2008r2", Level.RISK),
    title="No external domain controller (Windows Server 2008 R2)",
    why=(
        "If the only domain controllers run on the cluster, authentication requests fail while the "
        "cluster starts, and you must recover it manually."
    ),
    remedy="Run at least one domain controller on a server outside the cluster.",
    source=source("S-VDC"),
    more_sources=(source("S-DCNODE"),),
    facts=("AD-07", "AD-09"),
    applies=lambda plan: maybe_joins_a_domain(plan) and not at_least(plan.oldest_version, "2012"),
)
def cold_start_without_domain_controller(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report a 2008 R2 cluster that has no external domain controller and so cannot cold start."""
    message = (
        "The cluster needs a domain controller to start, but there is no domain controller "
        "outside the cluster."
    )
    return _none_outside(plan, message)


@rule(
    since("2012", Level.RISK),
    title="No domain controller outside the cluster",
    why=(
        "If the only domain controllers run on the cluster, none is available to answer "
        "authentication requests while the cluster starts. Microsoft recommends running at least "
        "two outside the cluster."
    ),
    remedy=(
        "Run at least one domain controller (preferably two) with the DNS Server role outside the "
        "cluster."
    ),
    source=source("S-VDC"),
    facts=("AD-08", "AD-09"),
    applies=lambda plan: maybe_joins_a_domain(plan) and at_least(plan.oldest_version, "2012"),
)
def no_domain_controller_outside(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report a 2012 or later cluster that has no domain controller outside the cluster."""
    message = "Active Directory is unavailable whenever the cluster is down."
    if dependency := WITNESS_DEPENDENCIES.get(plan.quorum.witness.type or ""):
        message += f" After a power failure, {dependency}."
        if _suits_disk_witness(plan):
            message += " A disk witness on the array avoids this at no cost."
    return _none_outside(plan, message)


def _suits_disk_witness(plan: Plan) -> bool:
    is_in_one_site = len({node.site for node in plan.nodes}) == 1
    has_hosted_storage = any(array.runs_on_nodes for array in plan.storage.arrays)
    return plan.storage.type in BLOCK and is_in_one_site and not has_hosted_storage


@rule(
    Level.RISK,
    title="All domain controllers restricted to one node",
    why=(
        "If the domain controllers are restricted to one node and that node fails, none of them "
        "can restart on another node."
    ),
    remedy=(
        "Give the domain controller VMs different possible owners, or run a domain controller "
        "outside the cluster."
    ),
    source=source("D-VIRT"),
    facts=("AD-09", "LM-13"),
    applies=lambda plan: several_nodes(plan) and plan.directory.controller_outside is not True,
)
def domain_controllers_on_one_node(plan: Plan) -> Iterator[Problem | Unknown]:
    controllers = domain_controllers(plan)
    owners = {owner.casefold() for vm in controllers for owner in vm.owners}
    are_restricted = all(vm.owners for vm in controllers)  # An empty list allows every node.
    if are_restricted and len(owners) == 1:
        names = join_names(vm.name for vm in controllers)
        noun = "Domain controller" if len(controllers) == 1 else "Domain controllers"
        yield Problem("vms", f"{noun} {names} can run only on {controllers[0].owners[0]}.")


@rule(
    Level.ADVICE,
    title="Single DNS server",
    why="If the only DNS server fails, the nodes cannot locate the domain or the cluster.",
    remedy="Configure a second DNS server on every node.",
    source=source("PRACTICE"),
    facts=("AD-21",),
    applies=lambda plan: not uses_hosts_files(plan),
)
def single_dns_server(plan: Plan) -> Iterator[Problem | Unknown]:
    servers = plan.directory.dns_servers
    if not servers:
        yield Unknown("directory", "dns_servers")
    elif len(set(servers)) == 1:
        yield Problem("directory", f"{servers[0]} is the only DNS server.")


def has_cno(plan: Plan) -> bool:
    """Return whether the plan's directory mode gives the cluster a CNO in the domain."""
    return plan.directory.mode == "domain"


@rule(
    Level.ADVICE,
    title="CNO in the default Computers container",
    why=(
        "Microsoft recommends a dedicated OU, which gives you better control over the Group Policy "
        "settings that apply to the nodes and helps prevent accidental deletion of the cluster's "
        "computer objects."
    ),
    remedy=(
        "Create an OU for the cluster and its nodes, and grant the CNO permission to create "
        "computer objects in it."
    ),
    source=source("W-ADDS"),
    more_sources=(source("W-CREATE"),),
    facts=("AD-13", "AD-03"),
    applies=has_cno,
)
def no_organizational_unit(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report a CNO in the default Computers container, or an open question if no OU is set."""
    unit = plan.cluster.organizational_unit
    if unit is None:
        yield Unknown("cluster", "organizational_unit")
    elif DEFAULT_CONTAINER.search(unit):
        yield Problem("cluster", f"The CNO will be created in the default container ({unit}).")


@rule(
    Level.ADVICE,
    title="CNO not prestaged",
    why=(
        "If the CNO is not prestaged, the account that creates the cluster needs permission to "
        "create computer objects."
    ),
    remedy=(
        "Prestage the CNO as a disabled object and give the account that creates the cluster full "
        "control of it. Alternatively, grant that account permission to create computer objects."
    ),
    source=source("W-ADDS"),
    facts=("AD-10", "AD-11", "AD-12"),
    applies=lambda plan: not plan.is_existing and has_cno(plan),
)
def not_prestaged(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report a CNO that is not prestaged, or an open question if the setting is missing."""
    if plan.cluster.prestaged is None:
        yield Unknown("cluster", "prestaged")
    elif not plan.cluster.prestaged:
        message = "The CNO is not prestaged, so it will be created when you create the cluster."
        yield Problem("cluster", message)


@rule(
    since("2012", Level.RISK),
    title="CNO lacks permission to create computer objects",
    why=(
        "Each clustered role that has its own network name needs a computer object. If the CNO "
        "cannot create that object and it is not prestaged, you cannot bring the role online."
    ),
    remedy=(
        "Grant the CNO permission to create computer objects in its OU, or prestage a computer "
        "object for each role that needs one."
    ),
    source=source("PRACTICE"),
    more_sources=(source("W-ADDS"),),
    source_note=(
        "The page describes the permission for clustered roles in general. The rule applies it to "
        "the Hyper-V Replica Broker and Cluster-Aware Updating."
    ),
    facts=("AD-12",),
    applies=has_cno,
)
def no_right_for_roles(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report planned roles whose computer objects the CNO has no permission to create.

    If the plan does not say whether the CNO has this permission, that is an open question only if
    Hyper-V Replica is planned. For Cluster-Aware Updating, an administrator can run updates without
    a computer object.
    """
    needs = {
        "the Hyper-V Replica Broker": bool(plan.networks_for("replica")),
        "Cluster-Aware Updating": plan.operations.updating == "cluster_aware",
    }
    roles = [role for role, is_planned in needs.items() if is_planned]
    if plan.cluster.creates_objects is None and plan.networks_for("replica"):
        yield Unknown("cluster", "creates_objects")
    elif plan.cluster.creates_objects is False and roles:
        message = (
            f"The CNO does not have permission to create computer objects for {join_names(roles)}."
        )
        yield Problem("cluster", message, plan.oldest_version)


@rule(
    Level.ADVICE,
    title="Prestaged CNO is not used",
    why=(
        "Workgroup and AD-detached clusters have no CNO in Active Directory, so a prestaged object "
        "is never used."
    ),
    remedy="Set “Prestaged CNO” to No, or set “Domain membership” to “Domain”.",
    source=source("DERIVED"),
    more_sources=(source("P-NEWCLUSTER"), source("W-ADDS"), source("W-NEWFC")),
    source_note="The pages say which types of cluster have no CNO.",
    facts=("AD-16", "AD-20"),
    applies=lambda plan: plan.directory.mode in ("ad_detached", "workgroup"),
)
def prestaged_without_domain(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report a prestaged CNO for a workgroup or AD-detached cluster, which does not use a CNO.

    If the plan does not say whether the CNO is prestaged, no open question is reported.
    """
    if plan.cluster.prestaged:
        message = "The plan specifies a prestaged CNO, but this type of cluster does not use a CNO."
        yield Problem("cluster", message)


@rule(
    Level.RISK,
    title="All DNS servers run on this cluster",
    why=(
        "After a power failure, the nodes have no DNS server until one of these VMs is running, "
        "which can delay or prevent the start of the cluster and its VMs."
    ),
    remedy="Configure every node to also use a DNS server that runs outside the cluster.",
    source=source("PRACTICE"),
    facts=("AD-08", "AD-09", "AD-21"),
    applies=lambda plan: bool(plan.directory.dns_servers),
)
def dns_on_this_cluster_only(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report if every DNS server is a VM that cannot start until the cluster is running."""
    servers = plan.directory.dns_servers
    vm_by_address = {
        nic.address: vm.name
        for vm, nic in virtual_nics_with_address(plan)
        if nic.address in servers and not starts_without_cluster(vm)
    }
    if all(server in vm_by_address for server in servers):
        names = [vm_by_address[server] for server in servers]
        if len(set(names)) == 1:
            message = f"The only DNS server, {names[0]}, is a VM on this cluster."
        else:
            message = f"All DNS servers ({join_names(names)}) are VMs on this cluster."
        yield Problem("directory", message)


@rule(
    Level.ADVICE,
    title="Invalid domain functional level",
    why=(
        "Windows Server 2019 and 2022 did not introduce new functional levels, so the next level "
        "after Windows Server 2016 is Windows Server 2025."
    ),
    remedy=(
        "Set “Domain functional level” to the domain's actual level. For Windows Server 2019 and "
        "2022 domain controllers, the highest level is Windows Server 2016."
    ),
    source=source("W-ADLEVEL"),
    facts=("AD-23",),
    applies=lambda plan: (
        plan.directory.functional_level is not None and plan.directory.mode != "workgroup"
    ),
)
def no_such_functional_level(plan: Plan) -> Iterator[Problem | Unknown]:
    level = plan.directory.functional_level
    if level in ("2019", "2022"):
        yield Problem(
            "directory", f"Active Directory does not have a {level} domain functional level."
        )
