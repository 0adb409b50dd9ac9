"""Moves the client's servers from a 1 Gbit/s network to fast cards and switches."""

from collections.abc import Sequence
from dataclasses import replace

from planner.engine.core.plan import Plan
from planner.engine.core.text.formatting import gbps
from planner.engine.recommendation.change import Outcome
from planner.engine.recommendation.remedies.draft_ports import connections_for
from planner.engine.recommendation.remedies.rewiring import fast_rewiring
from planner.engine.recommendation.remedies.switch_speeds import slow_speed
from planner.engine.recommendation.remedies.switches import with_redundant_switches


def renew_network(others: Sequence[Plan], plan: Plan) -> Outcome | None:
    """Buy the cards and all switches in one change, since neither is of use without the other."""
    old_gbps = slow_speed(plan, "iscsi", "smb")
    rewiring = fast_rewiring(plan, others)
    outcome = rewiring(plan) if rewiring else None
    if not (outcome and old_gbps):
        return None
    new_plan, change = outcome
    new_plan, switch_actions = with_redundant_switches(new_plan, others)
    speed = gbps(connections_for(new_plan, "iscsi", "smb")[0].nics[0].speed_gbps)
    title = f"Move the network to {speed}"
    if switch_actions:
        title += ", with redundant switches"
    switches = (("switches", switch.name) for switch in new_plan.switches if switch.owned is False)
    alternative = (
        f"A repair costs less, but leaves each storage path at {gbps(old_gbps)}. Confirm that the "
        f"storage has {speed} ports, or have them quoted too."
    )
    if not plan.arrays_of("iscsi", "smb"):
        alternative = (
            "Fast ports for the storage alone cost less, but do not speed up the VMs' network."
        )
    return new_plan, replace(
        change,
        key="network-speed",
        title=title,
        actions=(*change.actions, *switch_actions),
        parts=(*switches, *change.parts),
        alternative=alternative,
        objection="A new network is not possible",
    )
