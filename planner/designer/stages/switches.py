"""The Ethernet switches, with their links and settings."""

from planner.core.plan import Plan
from planner.designer.edit import Edit, Values, stage
from planner.designer.port_traffic import has_shared_subnet
from planner.designer.stages.nodes import POWER_FEEDS
from planner.designer.wiring import unplugged
from planner.schema import Switch

LARGEST_MTU = 9000
LINK_CABLES = 2
PAIR = 2


def switch_names(plan: Plan, kind: str = "ethernet") -> list[str]:
    return [each.name for each in plan.switches if each.kind == kind]


def storage_switches(plan: Plan) -> list[str]:
    """Return the second pair of four switches, if it has no uplinks to the client's network."""
    rest = [each for each in plan.switches if each.kind == "ethernet"][PAIR:]
    return [each.name for each in rest] if [e.uplink_cables for e in rest] == [0, 0] else []


@stage(
    "switches/*/kind switches/*/connected_to nodes/*/nics/*/rdma networks/*/purposes",
    writes="switches/",
)
def switches(plan: Plan, edit: Edit) -> Plan:
    """Link a new pair of switches, and spread the cables over it."""
    names, former, for_storage = (
        switch_names(plan),
        switch_names(edit.before),
        storage_switches(plan),
    )
    for_clients = [each for each in names if each not in for_storage]
    has_roce = any(nic.rdma == "roce_v2" for node in plan.nodes for nic in node.nics)
    is_linked = any(each.connected_to for each in plan.switches)
    is_new_pair = (
        len(for_clients) == PAIR and names != former and edit.designs("switches") and not is_linked
    )

    def usual(switch: Switch) -> Values:
        if switch.name in for_storage:  # Separate storage networks need no link.
            links = tuple(e for e in for_storage if e != switch.name and has_shared_subnet(plan))
        elif switch.name in for_clients[:PAIR]:
            links = switch.connected_to or tuple(
                e for e in for_clients if is_new_pair and e != switch.name
            )
        else:
            return {}
        return {
            "max_mtu": LARGEST_MTU,
            "dcb": has_roce,
            "power_feeds": POWER_FEEDS,
            "connected_to": links,
            "link_cables": LINK_CABLES if links else None,
            "uplink_cables": int(switch.name in for_clients),
        }

    is_rejoined = bool(for_storage) and has_shared_subnet(plan) != has_shared_subnet(edit.before)
    plan = edit.suggest(
        plan, "switches/*", usual, fill=is_new_pair or is_rejoined or edit.is_answered("switches")
    )
    return unplugged(plan, edit, "nodes/*/nics/*") if is_new_pair else plan


STAGES = (switches,)
