"""Chooses the speed of a new NIC port by what is at the other end of its cable."""

from dataclasses import replace

from planner.engine.analysis.network_layout.cables import is_cabled_directly, port_groups
from planner.engine.analysis.new_cluster import is_new_cluster, kept_arrays
from planner.engine.core.editing.assumptions import is_assumed
from planner.engine.core.hardware.link_speeds import limit_to_switch
from planner.engine.core.paths import Names, map_parts
from planner.engine.core.plan import Plan
from planner.engine.core.running.kept_hosts import kept_hosts
from planner.engine.designer.edit import Edit
from planner.engine.designer.networks.nic_cards import cards_for, nic_kind, usual_nics
from planner.engine.designer.networks.port_layout import FAST_GBPS
from planner.engine.designer.networks.port_patterns import NICS
from planner.engine.designer.stage import stage
from planner.engine.schema import Nic, Node


def suited_speed(plan: Plan, nic: Nic) -> float:
    """Return the usual speed, or that of the kept hosts or the NIC's switch if it is slower."""
    usual_gbps, _ = usual_nics(plan)[0]
    usual_gbps = min((usual_gbps, *_kept_speeds(plan)))
    return limit_to_switch(plan, usual_gbps, nic.switch) or usual_gbps


def _kept_speeds(plan: Plan) -> list[float]:
    """Return the speed of each kept host's fastest entered port, if it is good enough."""
    speeds = []
    for _, node in kept_hosts(plan):
        entered = [
            nic.speed_gbps or 0
            for nic in node.nics
            if nic.owned is not False
            and not is_assumed(plan, "nodes", node.name, "nics", nic.name, "speed_gbps")
        ]
        speeds.append(max(entered, default=0))
    return [speed for speed in speeds if speed >= FAST_GBPS]


def _speed_in_team(plan: Plan, node: Node, nic: Nic) -> float:
    team = [other for other in node.nics if nic.team and other.team == nic.team]
    speed_gbps = min(suited_speed(plan, member) for member in team or [nic])
    if speed_gbps < FAST_GBPS and nic.rdma not in (None, "none"):
        speed_gbps, _ = usual_nics(plan)[0]  # No such card exists, so the switch must go.
    return speed_gbps


@stage(
    reads=[
        "switches/*/port_speed_gbps",
        "switches/*/owned",
        f"{NICS}/switch",
        f"{NICS}/speed_gbps",
        f"{NICS}/rdma",
    ]
)
def match_switches(plan: Plan, edit: Edit) -> Plan:
    """Give a new cluster's suggested ports the speed of their switches."""
    switches = (*plan.switches, *edit.before.switches)
    has_known_speeds = any(switch.port_speed_gbps for switch in switches)
    has_other_hosts = _kept_speeds(plan) != _kept_speeds(edit.before)
    if plan.is_existing or not (has_known_speeds or has_other_hosts):
        return plan

    def match_node(names: Names, node: Node) -> Node:
        speeds = {}
        for nic in node.nics:
            place = (*names, "nics", nic.name)
            speed_gbps = _speed_in_team(plan, node, nic)
            former = edit.former(*place)
            is_as_before = (
                former
                and former.speed_gbps == nic.speed_gbps
                and _speed_in_team(edit.before, edit.former(*names), former) == speed_gbps
            )
            if not is_as_before and edit.may_write(*place, "speed_gbps"):
                speeds[nic.name] = speed_gbps
        return _with_speeds(edit.after, node, speeds)

    return map_parts(plan, "nodes/*", match_node)


def follow_direct_links(before: Plan, plan: Plan) -> Plan:
    """Give direct iSCSI links the usual speed while both ends are new, and otherwise today's."""
    today = plan.baseline
    if today is None or _has_new_ends(before) == _has_new_ends(plan):
        return plan
    old_speeds = [nic.speed_gbps for node in today.nodes for nic in _direct_iscsi_nics(today, node)]
    old_gbps = min(filter(None, old_speeds), default=None)
    if old_gbps is None:
        return plan

    def match_node(names: Names, node: Node) -> Node:
        speeds = {}
        for nic in _direct_iscsi_nics(plan, node) if node.owned is False else ():
            if is_assumed(plan, *names, "nics", nic.name, "speed_gbps"):
                new_gbps = suited_speed(plan, nic) if _has_new_ends(plan) else 0
                speeds[nic.name] = max(old_gbps, new_gbps)
        return _with_speeds(plan, node, speeds)

    return map_parts(plan, "nodes/*", match_node)


def _has_new_ends(plan: Plan) -> bool:
    """Old nodes that stay in the cluster would have to reach a new array at their own speed."""
    return is_new_cluster(plan) and not kept_arrays(plan)


def _direct_iscsi_nics(plan: Plan, node: Node) -> list[Nic]:
    groups = [group for group in port_groups(plan, node) if "iscsi" in group.purposes]
    return [nic for group in groups for nic in group.nics if is_cabled_directly(nic)]


def _with_speeds(plan: Plan, node: Node, speeds: dict[str, float]) -> Node:
    """Change the ports that have no model yet, and spread them over cards that nobody entered."""
    nics = tuple(
        replace(nic, speed_gbps=speeds[nic.name]) if nic.name in speeds and not nic.model else nic
        for nic in node.nics
    )
    if nics == node.nics:
        return node
    if all(is_assumed(plan, "nodes", node.name, "nics", nic.name, "card") for nic in nics):
        cards = cards_for([nic_kind(nic) for nic in nics])
        nics = tuple(replace(nic, card=card) for nic, card in zip(nics, cards, strict=True))
    return replace(node, nics=nics)
