"""Designs the links and settings of the Ethernet switches.

The first pair serves the LAN. A second pair without uplinks is dedicated to storage.
"""

from planner.core.plan import Plan
from planner.designer.edit import Edit, Values
from planner.designer.port_traffic import has_shared_subnet
from planner.designer.stage import stage
from planner.designer.stages.nodes import POWER_FEEDS
from planner.designer.wiring import unplug
from planner.schema import Switch

LARGEST_MTU = 9000
LINK_CABLES = 2
PAIR = 2


def switch_names(plan: Plan, kind: str = "ethernet") -> list[str]:
    return [switch.name for switch in plan.switches if switch.kind == kind]


def storage_switches(plan: Plan) -> list[str]:
    """Return the second pair of four switches, if it has no uplinks to the client's network."""
    ethernet_switches = [switch for switch in plan.switches if switch.kind == "ethernet"]
    second_pair = ethernet_switches[PAIR:]
    if len(second_pair) == PAIR and all(switch.uplink_cables == 0 for switch in second_pair):
        return [switch.name for switch in second_pair]
    return []


@stage(
    reads=[
        "switches/*/kind",
        "switches/*/connected_to",
        "nodes/*/nics/*/rdma",
        "networks/*/purposes",
    ],
    fills=["switches"],
)
def configure_switches(plan: Plan, edit: Edit) -> Plan:
    """Link a new pair of switches, and unplug the NICs so that they are spread over both."""
    storage_pair = storage_switches(plan)
    lan_switches = [name for name in switch_names(plan) if name not in storage_pair]
    has_roce = any(nic.rdma == "roce_v2" for node in plan.nodes for nic in node.nics)
    is_new_pair = (
        len(lan_switches) == PAIR
        and switch_names(plan) != switch_names(edit.before)
        and edit.designs("switches")
        and not any(switch.connected_to for switch in plan.switches)
    )

    def switch_values(switch: Switch) -> Values:
        if switch.name in storage_pair:  # These need a link only if one iSCSI subnet spans both.
            links = _partners(switch, storage_pair) if has_shared_subnet(plan) else ()
        elif switch.name in lan_switches[:PAIR]:
            links = _partners(switch, lan_switches) if is_new_pair else switch.connected_to
        else:
            return {}
        return {
            "max_mtu": LARGEST_MTU,
            "dcb": has_roce,
            "power_feeds": POWER_FEEDS,
            "connected_to": links,
            "link_cables": LINK_CABLES if links else None,
            "uplink_cables": 1 if switch.name in lan_switches else 0,
        }

    storage_link_changes = False
    if storage_pair:
        storage_link_changes = has_shared_subnet(plan) != has_shared_subnet(edit.before)
    fill_empty = is_new_pair or storage_link_changes or "switches" in edit.answers
    plan = edit.suggest(plan, "switches/*", switch_values, fill_empty=fill_empty)
    return unplug(plan, edit, "nodes/*/nics/*") if is_new_pair else plan


def _partners(switch: Switch, pair: list[str]) -> tuple[str, ...]:
    return tuple(name for name in pair if name != switch.name)
