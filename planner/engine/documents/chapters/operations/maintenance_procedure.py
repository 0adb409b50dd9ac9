"""The procedure for draining, updating and resuming one node at a time."""

from collections.abc import Iterator
from dataclasses import replace
from functools import partial

from planner.engine.analysis.failures import Component, simulate_failure
from planner.engine.analysis.failures.effects import OUTAGE
from planner.engine.core.caching import once_per_plan
from planner.engine.core.hardware.hosted_arrays import hosted_arrays
from planner.engine.core.plan import Plan
from planner.engine.core.running.unread_nodes import unread_nodes
from planner.engine.core.text.formatting import and_list
from planner.engine.documents.acceptance.conditions import (
    MaintenanceLimit,
    has_pool,
    maintenance_limit,
    needs_storage_maintenance_mode,
    other_nodes,
    runs_at_least,
    storage_is_repaired,
)
from planner.engine.documents.acceptance.vms import MAINTENANCE
from planner.engine.documents.build_steps.model import run
from planner.engine.documents.build_steps.nodes.cluster_quorum import move_core_group
from planner.engine.documents.build_steps.storage.storage_maintenance import (
    END_MAINTENANCE,
    START_MAINTENANCE,
    find_drives,
)
from planner.engine.documents.chapters.operations.duty import Duty
from planner.engine.documents.content.steps import Caution
from planner.engine.schema import Witness

NO_WITNESS = (
    "Without a witness, the cluster can stop when a node goes down, so add one first or schedule "
    "downtime for all VMs."
)
ALL_NODES_UP = "Wait until every node is up, and then work on one node at a time."
# What limits maintenance, or the whole procedure if the cluster has to stop.
LIMITS: dict[MaintenanceLimit | None, str] = {
    None: "Work on one node at a time.",
    "outage": (
        "Schedule downtime for all VMs, because the cluster can stop when a node is down. Shut "
        "down the VMs before the maintenance, and start them again afterward."
    ),
    "unknown": (
        "Work on one node at a time. Schedule a maintenance window unless you have confirmed that "
        "{others} can run all VMs."
    ),
    "quick_migration": (
        "This cluster cannot live migrate VMs, so work on one node at a time in a maintenance "
        "window."
    ),
    "vms": (
        "Some VMs cannot keep running while a node is down, so work on one node at a time in a "
        "maintenance window."
    ),
    "processors": (
        "The processors differ, so running VMs cannot move between all nodes. Work on one node at "
        "a time in a maintenance window."
    ),
}
IMPORT = "Import-Module -Name FailoverClusters"


def _limit_with_witness(plan: Plan) -> MaintenanceLimit | None:
    """Return what would limit maintenance if two nodes without a witness were given one."""
    if len(plan.nodes) == 2 and plan.quorum.witness.type == "none":
        plan = replace(plan, quorum=replace(plan.quorum, witness=Witness(type="cloud")))
    return maintenance_limit(plan)


@once_per_plan
def _pool_needs_all_other_nodes(plan: Plan) -> bool:
    """Return whether a node failure during maintenance stops a pool of three or more nodes."""
    if not has_pool(plan) or len(plan.nodes) < 3:
        return False
    pair = [Component("node", (node.name,)) for node in plan.nodes[:2]]
    result = simulate_failure(plan, pair, in_order=True)
    return result.label == OUTAGE and bool(result.volumes_lost)


def maintenance(plan: Plan) -> Iterator[Duty]:
    limit = maintenance_limit(plan)
    if limit != "outage":
        yield from _one_node_at_a_time(plan, limit)
        return
    limit_with_witness = _limit_with_witness(plan)
    if limit_with_witness == "outage":
        yield from _with_downtime(plan)
    else:
        # A witness would prevent the outage, so ask for one and describe the procedure with it.
        yield Duty(MAINTENANCE, Caution(NO_WITNESS))
        yield from _one_node_at_a_time(plan, limit_with_witness)


def _with_downtime(plan: Plan) -> Iterator[Duty]:
    yield Duty(MAINTENANCE, Caution(LIMITS["outage"]), ("OPS-11",))
    if has_pool(plan):
        yield Duty(MAINTENANCE, "Before you begin, check that every volume is Healthy.")


def _one_node_at_a_time(plan: Plan, limit: MaintenanceLimit | None) -> Iterator[Duty]:
    lacks_node = limit == "unknown" and unread_nodes(plan)
    text = ALL_NODES_UP if lacks_node else LIMITS[limit].format(others=other_nodes(plan))
    yield Duty(MAINTENANCE, Caution(text), ("OPS-11",))
    if limit is None and _pool_needs_all_other_nodes(plan):
        yield Duty(
            MAINTENANCE, Caution("If another node fails while one is down, all VMs can stop.")
        )
    if hosted_arrays(plan) and plan.operations.updating == "cluster_aware":
        yield Duty(
            MAINTENANCE, Caution("Cluster-Aware Updating does not wait for the storage software.")
        )
    yield from _maintenance_steps(plan, limit)


def _maintenance_steps(plan: Plan, limit: MaintenanceLimit | None) -> Iterator[Duty]:
    step = partial(Duty, MAINTENANCE)
    healthy = " and that every volume is Healthy (Get-VirtualDisk)" if has_pool(plan) else ""
    witness = "" if plan.quorum.witness.type == "none" else "the witness is Online and "
    yield step(f"Check that {witness}every node is Up (Get-ClusterNode){healthy}.")
    if limit == "processors":
        yield step("Move the node's VMs to nodes with compatible processors, if there are any.")
    stops_vms = limit in ("vms", "unknown", "processors")
    if stops_vms:
        yield step("Shut down any VMs that cannot move to another node.")
    if limit == "quick_migration":
        yield step("Quick migrate the node's VMs, which interrupts them briefly.")
    node = "-Name $env:COMPUTERNAME"
    if runs_at_least(plan, "2025"):
        yield step(
            (
                "On the node, move the core cluster group away, which avoids a known quorum bug.",
                run(move_core_group("$env:COMPUTERNAME")),
            )
        )
    if runs_at_least(plan, "2012"):
        yield step(
            (
                "Drain the node from its console.",
                run(f"Suspend-ClusterNode {node} -Drain -Wait"),
            ),
            ("OPS-10",),
        )
    else:
        move_vms = (
            "" if limit == "quick_migration" else "Live migrate the running VMs off the node."
        )
        yield step(
            (
                move_vms,
                "Pause the node from its own console.",
                run(IMPORT, f"Suspend-ClusterNode {node}"),
            )
        )
    if needs_storage_maintenance_mode(plan):
        yield step(
            (
                "From another node, put the drained node's drives in storage maintenance mode.",
                run(*find_drives("<node>"), START_MAINTENANCE),
            ),
            ("OPS-17",),
        )
    yield step("Once the node is empty, update and restart it.")
    if needs_storage_maintenance_mode(plan):
        yield step(
            (
                "End maintenance mode in the same PowerShell session.",
                run(END_MAINTENANCE),
            ),
        )
    yield step(f"Resume the node{', and start any VMs that you shut down' if stops_vms else ''}.")
    resume = f"Resume-ClusterNode {node}"
    yield step(
        run(f"{resume} -Failback Immediate") if runs_at_least(plan, "2012") else run(IMPORT, resume)
    )
    if conditions := list(storage_is_repaired(plan)):
        if has_pool(plan):
            conditions.append("the volumes are Healthy again")
        yield step(f"Before you start on the next node, wait until {and_list(conditions)}.")
