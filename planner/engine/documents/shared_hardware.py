"""Finds the hardware that a new cluster shares with the hosts that run the VMs today.

A build must neither recable this hardware nor make it fail. It is what a change keeps of its
baseline, or the switches and storage that the client of a migration owns.
"""

from planner.engine.analysis.connections.cabled_ports import CabledPort, cabled_ports
from planner.engine.analysis.connections.port_numbers import SwitchPort, ports_by_switch
from planner.engine.analysis.connections.storage_paths import stack_of
from planner.engine.analysis.connections.switch_links import (
    SwitchLink,
    Uplink,
    switch_links,
    uplinks,
)
from planner.engine.analysis.failures import Component
from planner.engine.core.hardware.hosted_arrays import physical_arrays
from planner.engine.core.plan import Plan
from planner.engine.core.running.baseline import Device, devices, existing_device, renamed_baseline
from planner.engine.offers.owned_cables import is_owned_cable
from planner.engine.schema import ArrayPort, StorageArray, Switch


def is_shared(plan: Plan, device: Device) -> bool:
    if plan.is_change:
        return existing_device(plan, device) is not None
    if not (plan.is_migration and device.owned):
        return False
    return isinstance(device, Switch) or device in physical_arrays(plan)


def shares_hardware(plan: Plan) -> bool:
    return any(is_shared(plan, device) for device in devices(plan))


def shared_ethernet_arrays(plan: Plan) -> list[StorageArray]:
    """Return the iSCSI and SMB storage in use, whose present settings no baseline describes."""
    if plan.is_change:
        return []
    return [array for array in plan.arrays_of("iscsi", "smb") if is_shared(plan, array)]


def _is_shared_switch(plan: Plan, name: str) -> bool:
    switch = plan.switch_by_name.get(name.casefold())
    return switch is not None and is_shared(plan, switch)


def cable_today(plan: Plan, port: CabledPort) -> CabledPort | None:
    """Return a cable as the running cluster has it, or None if the build connects it."""
    leads_to_new_switch = port.switch and not _is_shared_switch(plan, port.switch)
    if leads_to_new_switch or not is_shared(plan, port.device):
        return None
    if not plan.is_change:
        changes_protocol = isinstance(port.device, StorageArray) and port.device.owned_type
        return port if is_owned_cable(plan, port) and not changes_protocol else None
    for old in cabled_ports(renamed_baseline(plan)):
        if (old.subject, old.switch) == (port.subject, port.switch):
            return old
    return None


def unused_ports(plan: Plan, array: StorageArray) -> list[ArrayPort]:
    """Return the ports of a shared array that a migration cables, so no host may use them yet.

    A change has none, because its tasks move a port only while the other paths are up.
    """
    if plan.is_change or not is_shared(plan, array):
        return []
    names = {
        port.name
        for port in cabled_ports(plan)
        if port.device == array and port.switch and not cable_today(plan, port)
    }
    return [port for port in array.ports if port.name in names]


def new_ports(plan: Plan, switch: str) -> list[SwitchPort]:
    return [port for port in ports_by_switch(plan)[switch] if not cable_today(plan, port.ends[0])]


def new_links(plan: Plan) -> list[SwitchLink]:
    """Return the links that the build cables, each with the number of cables that it adds."""
    today = {
        frozenset((link.a, link.b)): link.cables
        for link in switch_links(renamed_baseline(plan))
        if _is_shared_switch(plan, link.a) and _is_shared_switch(plan, link.b)
    }
    links = []
    for link in switch_links(plan):
        added = link.cables - today.get(frozenset((link.a, link.b)), 0)
        if added > 0:
            links.append(SwitchLink(link.a, link.b, added, link.stacked))
    return links


def new_uplinks(plan: Plan) -> list[Uplink]:
    """Return the uplinks that the build cables, each with the number of cables that it adds."""
    today = {
        uplink.switch: uplink.cables
        for uplink in uplinks(renamed_baseline(plan))
        if _is_shared_switch(plan, uplink.switch)
    }
    return [
        Uplink(uplink.switch, added)
        for uplink in uplinks(plan)
        if (added := uplink.cables - today.get(uplink.switch, 0)) > 0
    ]


def shared_switches(plan: Plan) -> set[str]:
    return {switch.name for switch in plan.switches if is_shared(plan, switch)}


def serves_running_cluster(plan: Plan, part: Component) -> bool:
    """Return whether the failure of a component would also affect the existing hosts."""
    if not (plan.is_change or shares_hardware(plan)):
        return False
    if part.kind in ("array", "controller"):
        return is_shared(plan, plan.array_by_name[part.names[0].casefold()])
    if part.kind == "switch":
        return stack_of(plan, part.last) in {stack_of(plan, name) for name in _busy_switches(plan)}
    if part.kind == "feed":
        return shares_hardware(plan)
    return part.kind in ("site", "link")


def _busy_switches(plan: Plan) -> set[str]:
    """Return the shared switches, and the new ones that connect a shared array's ports in use."""
    names = shared_switches(plan)
    for array in plan.storage.arrays:
        if is_shared(plan, array):
            unused = unused_ports(plan, array)
            names.update(port.switch for port in array.ports if port.switch and port not in unused)
    return names
