"""Corrects the speed of a network that is not bought yet, instead of ordering more of the same."""

from dataclasses import replace

from planner.engine.core.paths import Names, map_parts, with_value
from planner.engine.core.plan import Plan, at_least
from planner.engine.core.text.formatting import gbps
from planner.engine.designer.networks.port_layout import FAST_GBPS
from planner.engine.recommendation.change import Outcome, RecommendedChange, Step
from planner.engine.recommendation.goals import is_production_order
from planner.engine.recommendation.remedies.draft_ports import connections_for
from planner.engine.recommendation.remedies.new_parts import to_buy
from planner.engine.recommendation.remedies.replacement import current_nics
from planner.engine.recommendation.remedies.rewiring import POOL_NIC
from planner.engine.schema import Nic


def is_slow_order(plan: Plan) -> bool:
    """Return whether a current production cluster is to be bought without any fast port.

    For Storage Spaces Direct, a port below the recommended speed is fast only if it has RDMA.
    """
    if not is_production_order(plan) or not at_least(plan.oldest_version, "2016"):
        return False
    nics = [nic for node in plan.nodes for nic in node.nics]
    are_slow = all(_is_slow(plan, nic) and not nic.port for nic in nics)
    return bool(nics) and are_slow


def _is_slow(plan: Plan, nic: Nic) -> bool:
    lacks_rdma = plan.has_storage("storage_spaces_direct") and nic.rdma == "none"
    min_gbps = POOL_NIC.speed_gbps if lacks_rdma else FAST_GBPS
    return bool(nic.speed_gbps and min_gbps and nic.speed_gbps < min_gbps)


def with_current_nics(plan: Plan) -> Plan:
    """Give servers that are not bought yet fast ports, with RDMA for Storage Spaces Direct."""
    storage_nics = (nic for connection in connections_for(plan, "smb") for nic in connection.nics)
    if plan.has_storage("storage_spaces_direct") and all(
        _is_slow(plan, nic) for nic in storage_nics
    ):
        plan = with_value(plan, "nodes/*/nics/*/speed_gbps", POOL_NIC.speed_gbps)
        plan = with_value(plan, "nodes/*/nics/*/rdma", POOL_NIC.rdma)
    return map_parts(plan, "nodes/*", lambda _, node: replace(node, nics=current_nics(plan, node)))


def order_fast_ports(plan: Plan) -> Outcome | None:
    if not is_slow_order(plan):
        return None
    speed, rdma = gbps(FAST_GBPS), ""
    if plan.has_storage("storage_spaces_direct"):
        speed, rdma = gbps(POOL_NIC.speed_gbps), " with RDMA"
    nodes = with_current_nics(plan).nodes
    switches = tuple(
        replace(switch, model=None) if switch.kind == "ethernet" else switch
        for switch in plan.switches
    )
    storage = " and the storage" if plan.arrays_of("iscsi", "smb") else ""
    return replace(plan, nodes=nodes, switches=switches), RecommendedChange(
        key="network-speed",
        title=f"Order the whole network at {speed}{rdma}",
        actions=(
            "The cards and cables replace the slower ones in the order, which would hold back the "
            "VMs and every live migration for the life of the cluster.",
            f"Have every switch{storage} quoted with {speed} ports too.",
        ),
        parts=tuple(("nodes", node.name) for node in nodes),
        objection="The speed must stay",
    )


def with_fast_ports(add_switch: Step, plan: Plan) -> Outcome | None:
    """Add a switch and correct the speed in one change, so that no slow switch is ordered."""
    added = add_switch(plan)
    faster = order_fast_ports(added[0]) if added else None
    if not (added and faster):
        return added
    switch, (new_plan, speed) = added[1], faster
    return new_plan, replace(
        speed,
        title=f"{speed.title}, and add a second switch",
        actions=(*speed.actions, *switch.actions),
        parts=(*switch.parts, *speed.parts),
    )


def order_rdma(plan: Plan) -> Outcome | None:
    """Give a pool's fast ports RDMA. If it has no others, the whole network changes."""
    if is_slow_order(plan) or not is_production_order(plan):
        return order_fast_ports(plan)

    def with_rdma(_: Names, nic: Nic) -> Nic:
        if nic.rdma != "none" or nic.port or (nic.speed_gbps or 0) < FAST_GBPS:
            return nic
        return replace(to_buy(nic, same_model=False), rdma=POOL_NIC.rdma)

    return map_parts(plan, "nodes/*/nics/*", with_rdma), RecommendedChange(
        key="rdma",
        title="Order the network cards with RDMA",
        actions=("They replace those in the order. iWARP needs no switch configuration.",),
        parts=tuple(("nodes", node.name) for node in plan.nodes),
        objection="The cards must stay",
    )
