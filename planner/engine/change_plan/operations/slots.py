"""Lists the switch ports and IP addresses that devices occupy, and finds spare ones."""

from collections.abc import Iterator
from ipaddress import ip_address, ip_network
from typing import NamedTuple

from planner.engine.analysis.connections.port_numbers import PORT_NUMBER, ports_by_switch
from planner.engine.core.paths import Position, replace_at
from planner.engine.core.plan import Plan


class Slot(NamedTuple):
    """A port of a switch or, if ``switch`` is empty, an IP address."""

    switch: str
    value: str

    def __str__(self) -> str:
        return f"port {self.value} of {self.switch}" if self.switch else f"the address {self.value}"


class Occupant(NamedTuple):
    slot: Slot
    holder: str  # a node, all of whose ports change at once, or one port of an array
    position: Position


def occupants(plan: Plan) -> Iterator[Occupant]:
    for index, node in enumerate(plan.nodes):
        yield from _occupants_of(node, node.name, ("nodes", index), prefix="management_")
        for list_name in ("nics", "hbas", "interfaces"):
            for number, port in enumerate(getattr(node, list_name)):
                yield from _occupants_of(port, node.name, ("nodes", index, list_name, number))
    for index, array in enumerate(plan.storage.arrays):
        for number, port in enumerate(array.ports):
            position = ("storage", "arrays", index, "ports", number)
            yield from _occupants_of(port, f"{array.name} {port.name}", position)


def _occupants_of(
    port: object, holder: str, position: Position, prefix: str = ""
) -> Iterator[Occupant]:
    switch = getattr(port, f"{prefix}switch", None)
    if switch and (number := getattr(port, f"{prefix}switch_port")):
        yield Occupant(Slot(switch, number), holder, (*position, f"{prefix}switch_port"))
    if address := getattr(port, f"{prefix}address", None):
        yield Occupant(Slot("", address), holder, (*position, f"{prefix}address"))


def with_spare(plan: Plan, slot: Slot, others: tuple[Plan, ...]) -> Plan | None:
    """Move a slot's occupant to one that no plan uses, or return None if that is not possible."""
    plans = (plan, *others)
    spare = _spare_port(slot, plans) if slot.switch else _spare_address(slot.value, plans)
    positions = [occupant.position for occupant in occupants(plan) if occupant.slot == slot]
    # A BMC can do without its address until a later task sets it.
    needs_spare = any(position[-1] != "management_address" for position in positions)
    if not positions or (spare is None and needs_spare):
        return None
    for position in positions:
        plan = replace_at(plan, position, spare)
    return plan


def _spare_port(slot: Slot, plans: tuple[Plan, ...]) -> str:
    used = [port.number for plan in plans for port in ports_by_switch(plan).get(slot.switch, ())]
    numbers = [int(match["number"]) for match in map(PORT_NUMBER.fullmatch, used) if match]
    own = PORT_NUMBER.fullmatch(slot.value)
    return f"{own['prefix'] if own else ''}{max(numbers, default=0) + 1}"


def _spare_address(taken: str, plans: tuple[Plan, ...]) -> str | None:
    """Return the next free address of the same subnet."""
    used = {placed.address for plan in plans for placed in plan.addresses}
    used.update(*(plan.directory.dns_servers for plan in plans))
    address = ip_address(taken)
    for network in plans[0].networks:
        if network.subnet and address in (subnet := ip_network(network.subnet, strict=False)):
            while str(address) in used and address != subnet.broadcast_address:
                address += 1
            return None if address == subnet.broadcast_address else str(address)
    return None
