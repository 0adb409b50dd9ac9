"""Rules about possible owners and anti-affinity of VMs."""

from collections import Counter
from collections.abc import Iterator
from itertools import combinations

from planner.engine.core.plan import Plan
from planner.engine.core.text.formatting import join_names, pluralize
from planner.engine.core.workload.vms import domain_controllers, vms_by_owners
from planner.engine.rules.base import Level, Problem, Unknown, rule, vm_subject
from planner.engine.rules.checks.identity.directory import domain_controllers_on_one_node
from planner.engine.rules.facts import source
from planner.engine.rules.node_differences import several_nodes
from planner.engine.schema import Vm


@rule(
    Level.RISK,
    title="Too few possible owners",
    why=(
        "If all of a VM's possible owners fail, the VM stays off until one of those nodes is back "
        "online."
    ),
    remedy=(
        "Add nodes to “Possible owners” until the VM has more possible owners than the number of "
        "node failures that the cluster must tolerate. Alternatively, clear the selection to allow "
        "all nodes."
    ),
    source=source("DERIVED"),
    facts=("LM-13", "MEM-01"),
    applies=lambda plan: plan.capacity.node_failures_to_tolerate < len(plan.nodes),
)
def fewer_than_failures(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report each clustered VM whose possible owners can all be down at the same time.

    VMs with a single possible owner have their own rule.
    """
    failures = plan.capacity.node_failures_to_tolerate
    down = pluralize(failures, "node")
    for names, vms in vms_by_owners(plan).items():
        owners = len(set(map(str.casefold, names)))
        if 2 <= owners <= failures:
            for vm in vms:
                if vm.highly_available:
                    message = (
                        f"{vm.name} has only {owners} possible owners, but the cluster must "
                        f"tolerate the failure of {down} at the same time."
                    )
                    yield Problem(vm_subject(vm), message)


@rule(
    Level.RISK,
    title="Domain controllers not kept on separate nodes",
    why=(
        "If all domain controllers run on the same node and that node fails, the domain is "
        "unavailable until a domain controller restarts on another node."
    ),
    remedy="Put all virtual domain controllers in the same anti-affinity group.",
    source=source("D-VIRT"),
    facts=("AD-09", "OPS-04", "APP-10"),
    applies=lambda plan: several_nodes(plan) and plan.directory.controller_outside is not True,
)
def domain_controllers_together(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report virtual domain controllers that neither anti-affinity nor possible owners separate.

    Domain controllers that are tied to one node have their own rule.
    """
    controllers = [vm for vm in domain_controllers(plan) if vm.highly_available]
    if sum(vm.count for vm in controllers) < 2 or any(domain_controllers_on_one_node(plan)):
        return
    if not are_kept_apart(controllers):
        names = join_names(vm.name for vm in controllers)
        yield Problem(
            "vms", f"The domain controllers ({names}) can all be placed on the same node."
        )


def are_kept_apart(vms: list[Vm]) -> bool:
    """Return whether at least two of the VMs are set up to run on different nodes.

    That is the case if they are in the same anti-affinity group or have no possible owner in
    common.
    """
    groups: Counter[str] = Counter()
    for vm in vms:
        if vm.anti_affinity:
            groups[vm.anti_affinity.casefold()] += vm.count
    if any(number > 1 for number in groups.values()):
        return True
    owners = {frozenset(map(str.casefold, vm.owners)) for vm in vms if vm.owners}
    return any(first.isdisjoint(second) for first, second in combinations(owners, 2))
