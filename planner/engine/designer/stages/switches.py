"""Designs the links and settings of the Ethernet switches.

The first pair serves the LAN. A second pair without uplinks is dedicated to storage.
A second room repeats these switches, and links each to its twin in the first.
"""

from planner.engine.core.hardware.rooms import first_room_switches, switch_twins
from planner.engine.core.plan import Plan
from planner.engine.core.running.baseline import is_client_hardware
from planner.engine.designer.edit import Edit, Values
from planner.engine.designer.networks.port_traffic import has_shared_subnet
from planner.engine.designer.networks.second_room import LINK_CABLES, twin_links
from planner.engine.designer.networks.wiring import unplug
from planner.engine.designer.stage import stage
from planner.engine.designer.stages.nodes import POWER_FEEDS
from planner.engine.schema import Switch

LARGEST_MTU = 9000
PAIR = 2


def switch_names(plan: Plan, kind: str = "ethernet") -> list[str]:
    """Return the switches of a kind. With two rooms, these are the first room's."""
    return [switch.name for switch in first_room_switches(plan) if switch.kind == kind]


def with_twins(plan: Plan, names: list[str]) -> list[str]:
    twins = switch_twins(plan)
    return [*names, *(twins[name] for name in names if name in twins)]


def storage_switches(plan: Plan) -> list[str]:
    """Return the second pair of four switches, if it has no uplinks to the client's network."""
    ethernet_switches = [
        switch for switch in first_room_switches(plan) if switch.kind == "ethernet"
    ]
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
    is_new_pair = (
        len(lan_switches) == PAIR
        and switch_names(plan) != switch_names(edit.before)
        and edit.designs("switches")
        and not any(switch.connected_to for switch in first_room_switches(plan))
    )

    def switch_values(switch: Switch) -> Values:
        if switch.name in storage_pair:  # These need a link only if one iSCSI subnet spans both.
            links = _partners(switch, storage_pair) if has_shared_subnet(plan) else ()
        elif switch.name in lan_switches[:PAIR]:
            links = _partners(switch, lan_switches) if is_new_pair else switch.connected_to
        else:
            return {}
        return {
            **switch_features(plan, switch),
            "power_feeds": POWER_FEEDS,
            "connected_to": links,
            "link_cables": LINK_CABLES if links else None,
            "uplink_cables": 1 if switch.name in lan_switches else 0,
        }

    values_by_switch = {switch.name: switch_values(switch) for switch in plan.switches}
    twins = switch_twins(plan)
    for original, twin in twins.items():
        if values := values_by_switch[original]:
            links = twin_links(original, values["connected_to"], twins)
            values_by_switch[twin] = {**values, "connected_to": links, "link_cables": LINK_CABLES}

    storage_link_changes = False
    if storage_pair:
        storage_link_changes = has_shared_subnet(plan) != has_shared_subnet(edit.before)
    fill_empty = is_new_pair or storage_link_changes or "switches" in edit.answers
    plan = edit.suggest(
        plan, "switches/*", lambda switch: values_by_switch[switch.name], fill_empty=fill_empty
    )
    return unplug(plan, edit, "nodes/*/nics/*") if is_new_pair else plan


@stage(reads=["switches/*/owned", "scenario"])
def follow_ownership(plan: Plan, edit: Edit) -> Plan:
    """Withdraw the assumed features of the client's switch, or restore them for a new one."""
    if not edit.designs("switches"):
        return plan

    def values(switch: Switch) -> Values:
        return switch_features(plan, switch) if switch.kind == "ethernet" else {}

    return edit.suggest(plan, "switches/*", values, fill_empty=True)


def switch_features(plan: Plan, switch: Switch) -> Values:
    """Return the features to order. For the client's switch, the rules ask where they matter."""
    if is_client_hardware(plan, switch):
        return {"max_mtu": None, "dcb": None}
    uses_roce = any(nic.rdma == "roce_v2" for node in plan.nodes for nic in node.nics)
    return {"max_mtu": LARGEST_MTU, "dcb": uses_roce}


def _partners(switch: Switch, pair: list[str]) -> tuple[str, ...]:
    return tuple(name for name in pair if name != switch.name)
