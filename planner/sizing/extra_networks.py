"""Reconnects what a suggested layout leaves out: further virtual switches and host networks.

Each gets a NIC of its own while one is free. The rest moves to the main virtual switch.
"""

from dataclasses import replace

from planner.core.plan import Plan
from planner.core.renaming import rename_all_references
from planner.schema import Interface
from planner.sizing.recabling import uplinks_of


def with_extra_networks(plan: Plan, before: Plan) -> Plan:
    """Return the plan with the virtual switches and networks of ``before`` connected again."""
    main = next((each.name for each in plan.virtual_switches if each.via), None)
    for switch in plan.virtual_switches:
        was = before.virtual_switch_by_name.get(switch.name.casefold())
        if was and was.via and not switch.via:
            plan = _with_uplink(plan, switch.name, _free_nic(plan, was.via), main)
    for network in plan.networks:
        key = network.name.casefold()
        former = before.connections_by_network.get(key)
        if former and not plan.connections_by_network[key]:
            via = _free_nic(plan, former[0].interface.via) or main
            plan = _with_interfaces(plan, network.name, via) if via else plan
    return plan


def _free_nic(plan: Plan, preferred: str) -> str | None:
    node = plan.nodes[0]
    used = {nic.name for each in uplinks_of(plan, node) for nic in each.nics}
    everywhere = set.intersection(*({nic.name for nic in each.nics} for each in plan.nodes))
    free = [nic.name for nic in node.nics if nic.name in everywhere - used]
    return preferred if preferred in free else next(iter(free), None)


def _with_uplink(plan: Plan, name: str, nic: str | None, main: str | None) -> Plan:
    """Return the plan with a virtual switch on ``nic``, or else merged into the switch ``main``."""
    if nic or not main:
        switches = (
            replace(each, via=nic, allow_management_os=False) if each.name == name else each
            for each in plan.virtual_switches
        )
        return replace(plan, virtual_switches=tuple(switches))
    others = tuple(each for each in plan.virtual_switches if each.name != name)
    plan = replace(plan, virtual_switches=others)
    return rename_all_references(plan, "virtual_switches", {name: main})


def _with_interfaces(plan: Plan, network: str, via: str) -> Plan:
    interface = Interface(network=network, via=via)
    switches = (
        replace(each, allow_management_os=True) if each.name == via else each
        for each in plan.virtual_switches
    )
    nodes = (replace(node, interfaces=(*node.interfaces, interface)) for node in plan.nodes)
    return replace(plan, virtual_switches=tuple(switches), nodes=tuple(nodes))
