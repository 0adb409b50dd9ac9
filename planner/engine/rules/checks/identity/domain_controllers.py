"""Rules about where the plan's domain controllers run and whether they are writable."""

from collections.abc import Iterator

from planner.engine.core.hardware.rooms import node_sites
from planner.engine.core.paths import path
from planner.engine.core.plan import Plan, at_least
from planner.engine.core.text.formatting import join_names
from planner.engine.core.workload.vms import domain_controllers, vm_by_name, volumes_of
from planner.engine.rules.base import Level, Problem, Unknown, rule, since, until
from planner.engine.rules.checks.identity.directory import (
    directory_starts_without_cluster,
    has_cno,
    maybe_joins_a_domain,
)
from planner.engine.rules.facts import source
from planner.engine.schema import DomainController


def _lists_controllers(plan: Plan) -> bool:
    return maybe_joins_a_domain(plan) and bool(plan.directory.domain_controllers)


def _subject(controller: DomainController) -> str:
    return path("directory", "domain_controllers", controller.name)


def _computer_name(controller: DomainController) -> str:
    """Return a domain controller's casefolded computer name, without any domain suffix."""
    return controller.name.casefold().partition(".")[0]


def _none_writable(plan: Plan, message: str) -> Iterator[Problem | Unknown]:
    """Report ``message`` as a problem if all domain controllers are read-only.

    ``{read_only}`` in the message is replaced with a clause that names the domain controllers.
    If none is known to be writable but some have no ``writable`` value, yield an open question for
    each of those instead.
    """
    controllers = plan.directory.domain_controllers
    if any(controller.writable for controller in controllers):
        return
    undecided = [controller for controller in controllers if controller.writable is None]
    for controller in undecided:
        yield Unknown(_subject(controller), "writable")
    if not undecided:
        names = join_names(controller.name for controller in controllers)
        if len(controllers) == 1:
            clause = f"the only domain controller ({names}) is read-only"
        else:
            clause = f"all domain controllers ({names}) are read-only"
        yield Problem("directory", message.format(read_only=clause), plan.oldest_version)


@rule(
    until("2008r2", Level.UNSUPPORTED),
    title="Only read-only domain controllers (Windows Server 2008 R2)",
    why=(
        "Microsoft requires the nodes of a Windows Server 2008 R2 cluster to have access to a "
        "writable domain controller."
    ),
    remedy="Add a writable domain controller that the nodes can reach.",
    source=source("S-DCNODE"),
    facts=("AD-06",),
    tests=("SYS-01",),
    applies=_lists_controllers,
)
def none_writable(plan: Plan) -> Iterator[Problem | Unknown]:
    return _none_writable(plan, "In this plan, {read_only}.")


@rule(
    since("2012", Level.RISK),
    title="No writable domain controller for the CNO",
    why=(
        "The cluster can run with read-only domain controllers, but a writable domain controller "
        "is required to create the CNO."
    ),
    remedy="Prestage the CNO, or add a writable domain controller.",
    source=source("PRACTICE"),
    source_note=(
        "A read-only domain controller cannot create objects, so creating the cluster fails unless "
        "the nodes can reach a writable one that the plan does not list."
    ),
    facts=("AD-06",),
    applies=lambda plan: not plan.is_existing and has_cno(plan) and _lists_controllers(plan),
)
def none_to_make_the_object(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report a CNO that is not prestaged when all domain controllers are read-only.

    If the plan does not say whether the CNO is prestaged, another rule reports the missing value.
    """
    if plan.cluster.prestaged is False:
        yield from _none_writable(plan, "The CNO is not prestaged, and {read_only}.")


@rule(
    Level.UNSUPPORTED,
    title="Domain controller is a cluster node",
    why=(
        "Microsoft withdrew support for using a domain controller as a cluster node in Windows "
        "Server 2012. Earlier versions do not support a read-only domain controller as a node."
    ),
    remedy="Run the domain controller on another server or in a VM.",
    source=source("S-DCNODE"),
    source_note=(
        "The article applies to Windows Server 2012 R2 and earlier. The rule assumes that later "
        "versions have not restored support."
    ),
    facts=("AD-05", "AD-06"),
    applies=_lists_controllers,
)
def on_a_node(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report each domain controller that has the same name as a node.

    In 2008 R2, a writable one is only a risk and is not reported here. Another rule reports plans
    in which all nodes are domain controllers.
    """
    is_2012_or_later = at_least(plan.oldest_version, "2012")
    if plan.host.domain_controller_role and is_2012_or_later:
        return
    for controller in plan.directory.domain_controllers:
        if _computer_name(controller) not in plan.node_by_name:
            continue
        if is_2012_or_later or controller.writable is False:
            message = f"{controller.name} is both a domain controller and a node in this cluster."
            yield Problem(_subject(controller), message, plan.oldest_version)
        elif controller.writable is None:
            yield Unknown(_subject(controller), "writable")


@rule(
    Level.ADVICE,
    title="Single domain controller outside the cluster",
    why=(
        "Microsoft recommends at least two domain controllers outside the cluster, so that one is "
        "available to authenticate the nodes while the cluster starts."
    ),
    remedy="Run a second domain controller on a server outside the cluster.",
    source=source("S-VDC"),
    facts=("HAS-15",),
    applies=_lists_controllers,
)
def single_one_outside(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report if only one domain controller runs outside the cluster.

    Other rules report domain controllers whose location is not set.
    """
    controllers = plan.directory.domain_controllers
    outside = [controller.name for controller in controllers if controller.on_cluster is False]
    if len(outside) == 1 and all(controller.on_cluster is not None for controller in controllers):
        message = f"{outside[0]} is the only domain controller that runs outside the cluster."
        yield Problem("directory", message)


@rule(
    Level.RISK,
    title="“External” domain controller runs on this cluster",
    why="A domain controller that runs on the cluster is unavailable whenever the cluster is down.",
    remedy=(
        "Set “Runs on this cluster” to Yes for this domain controller, and add another domain "
        "controller outside the cluster."
    ),
    source=source("DERIVED"),
    facts=("AD-09",),
    applies=_lists_controllers,
)
def runs_here_after_all(plan: Plan) -> Iterator[Problem | Unknown]:
    for controller in plan.directory.domain_controllers:
        vm = vm_by_name(plan).get(_computer_name(controller))
        if controller.on_cluster is False and vm is not None and vm.highly_available:
            message = (
                f"Domain controller {controller.name} is listed as running outside the cluster, "
                "but it is a clustered VM."
            )
            yield Problem(_subject(controller), message)


@rule(
    Level.ADVICE,
    title="Domain controller role not assigned to VM",
    why=(
        "If the VM is not marked as a domain controller, the checks for startup priority and "
        "placement treat it as an ordinary VM."
    ),
    remedy="In the VM's “Roles” field, select “Domain controller”.",
    source=source("DERIVED"),
    applies=_lists_controllers,
)
def machine_without_the_role(plan: Plan) -> Iterator[Problem | Unknown]:
    for controller in plan.directory.domain_controllers:
        vm = vm_by_name(plan).get(_computer_name(controller))
        if controller.on_cluster and vm is not None and "domain_controller" not in vm.roles:
            message = (
                f"{vm.name} is a domain controller, but the plan does not assign that role to the "
                "VM."
            )
            yield Problem(path("vms", vm.name), message)


@rule(
    Level.ADVICE,
    title="Site without a domain controller",
    why=(
        "While the site link is down, the nodes and VMs at a site without a domain controller may "
        "be unable to authenticate domain accounts."
    ),
    remedy="Run a domain controller at every site that contains nodes.",
    source=source("PRACTICE"),
    facts=("AD-08",),
    applies=lambda plan: _lists_controllers(plan) and len(node_sites(plan)) > 1,
)
def none_in_a_site(plan: Plan) -> Iterator[Problem | Unknown]:
    controllers = plan.directory.domain_controllers
    covered_sites = {controller.site.casefold() for controller in controllers if controller.site}
    uncovered_sites = [site for site in node_sites(plan) if site.casefold() not in covered_sites]
    if not uncovered_sites:
        return
    undecided = [controller for controller in controllers if controller.site is None]
    for controller in undecided:
        yield Unknown(_subject(controller), "site")
    if not undecided:
        noun = "site" if len(uncovered_sites) == 1 else "sites"
        message = f"There is no domain controller at the {join_names(uncovered_sites)} {noun}."
        yield Problem("directory", message)


@rule(
    Level.RISK,
    title="Circular dependency between domain controllers and SMB share",
    why=(
        "The share is unavailable until a domain controller is running, so a domain controller "
        "that is stored on it cannot start after a power failure unless another one starts first."
    ),
    remedy="Run at least one domain controller outside the cluster and on separate storage.",
    source=source("PRACTICE"),
    facts=("AD-09",),
    applies=lambda plan: plan.has_storage("smb") and plan.directory.controller_outside is not True,
)
def on_the_share_they_open(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report domain controller VMs on an SMB share, which needs a domain controller itself.

    Nothing is reported if another domain controller is known to start without the cluster.
    """
    if directory_starts_without_cluster(plan):
        return
    shares = {volume.name.casefold() for volume in plan.volumes_on("smb")}
    controllers = [
        vm.name
        for vm in domain_controllers(plan)
        if any(name.casefold() in shares for name in volumes_of(vm))
    ]
    if controllers:
        names = join_names(controllers)
        if len(controllers) == 1:
            stored = f"Domain controller {names} is stored"
        else:
            stored = f"Domain controllers {names} are stored"
        yield Problem(
            "vms", f"{stored} on an SMB share that requires a domain controller for access."
        )
