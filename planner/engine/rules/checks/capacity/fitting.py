"""Rules about VMs that no single node can run, even if total capacity is sufficient."""

from collections.abc import Iterator

from planner.engine.analysis.placement.unplaced_vms import reason_for_unplaced
from planner.engine.core.plan import Plan
from planner.engine.core.text.formatting import pluralize
from planner.engine.rules.base import Level, Problem, Unknown, rule
from planner.engine.rules.facts import source
from planner.engine.rules.queries.nodes import has_nodes_and_vms, nodes_left

REASONS = {
    "memory": "no possible owner has enough free memory",
    "vcpus": "no possible owner has enough free vCPUs",
    "vms_per_host": "every node already runs its maximum number of VMs",
    "anti_affinity": "its anti-affinity group has more VMs than there are eligible nodes",
    "dedicated_nic": "there are more VMs that need a dedicated NIC than nodes that can provide one",
    "owners": "its possible owners are full, although other nodes have free capacity",
}
# One remediation covers all of these reasons.
REMEDY = (
    "Add nodes, use larger nodes or give the VMs more possible owners. Alternatively, "
    "assign less memory, fewer vCPUs or fewer dedicated NICs to the VMs, or relax the enforced "
    "anti-affinity rules."
)


@rule(
    Level.BLOCKER,
    title="VM cannot start on any node",
    why=(
        "Even if the cluster has enough total capacity, a VM cannot start unless at least one node "
        "meets all of the VM's requirements."
    ),
    remedy=REMEDY,
    source=source("DERIVED"),
    facts=("MEM-02",),
    applies=has_nodes_and_vms,
)
def no_place_with_every_node_up(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report if some VM cannot start with all nodes up, however the VMs are placed.

    Other rules report missing sizes.
    """
    reason = reason_for_unplaced(plan, 0)
    if reason is not None:
        yield Problem(
            "vms", f"Even with all nodes running, a VM cannot start because {REASONS[reason]}."
        )


@rule(
    Level.RISK,
    title="VM cannot restart on any remaining node",
    why=(
        "If none of the remaining nodes meets all of a VM's requirements, the VM stays offline "
        "until a failed node is restored."
    ),
    remedy=REMEDY,
    source=source("DERIVED"),
    facts=("MEM-02",),
    applies=lambda plan: has_nodes_and_vms(plan) and 0 < nodes_left(plan) < len(plan.nodes),
)
def no_place_after_failures(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report if all VMs can run with all nodes up, but not after the tolerated failures."""
    failures = plan.capacity.node_failures_to_tolerate
    reason = reason_for_unplaced(plan, failures)
    if reason is not None and reason_for_unplaced(plan, 0) is None:
        down = f"With {pluralize(failures, 'node')} down"
        yield Problem("capacity", f"{down}, a VM cannot restart because {REASONS[reason]}.")
