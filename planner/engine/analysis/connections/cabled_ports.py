"""Lists the cabled ports of a plan's nodes, BMCs, storage arrays and switches."""

from collections.abc import Iterator
from dataclasses import dataclass, replace

from planner.engine.analysis.connections.racks import Device
from planner.engine.analysis.connections.storage_paths import fabric_of, network_of
from planner.engine.analysis.connections.switch_links import switch_links, uplinks
from planner.engine.core.caching import once_per_plan
from planner.engine.core.hardware.host_ports import is_direct, physical_port, ports
from planner.engine.core.hardware.hosted_arrays import is_hosted
from planner.engine.core.paths import Position, path
from planner.engine.core.plan import Plan
from planner.engine.schema import ArrayPort, Cable, Hba, Nic, Node, StorageArray, Switch

Use = tuple[str, str]  # a cable's purpose, such as ("network", its name)
BMC = "BMC"  # the port name used for a BMC


@dataclass(frozen=True, slots=True)
class CabledPort:
    """A port that has a cable, with its device, switch connection and purpose.

    ``subject`` is the port's path in the plan by object names, and ``place`` is its location by
    position. For a BMC port, both refer to the node. ``entered`` holds the cable values that the
    user entered, and ``uses`` says what the cable is for, such as a network.

    ``socket`` is the same for devices that share a physical port, and therefore a cable. A
    ``loose`` port is not connected to a switch and may have a direct cable. The plan does not model
    the ports of links and uplinks, so their ``name`` only tells the cables apart, as in "link 2".
    An uplink has no ``switch``.
    """

    subject: str
    place: Position
    device: Device
    name: str
    switch: str | None
    switch_port: str | None
    entered: Cable
    uses: frozenset[Use]
    socket: tuple[str, ...]
    loose: bool = False

    def ends_at(self, switch: Switch) -> bool:
        """Return whether either end of the port's cable is on a switch."""
        is_own_port = isinstance(self.device, Switch) and self.device.name == switch.name
        return is_own_port or (self.switch or "").casefold() == switch.name.casefold()


@once_per_plan
def cabled_ports(plan: Plan) -> tuple[CabledPort, ...]:
    """Return every cabled port in the plan.

    BMCs and switches come last, so that adding them does not change the cable colors suggested for
    the other ports.
    """
    return (*_node_ports(plan), *_array_ports(plan), *_bmc_ports(plan), *_switch_ports(plan))


def _node_ports(plan: Plan) -> Iterator[CabledPort]:
    for number, node in enumerate(plan.nodes):
        uses = _uses_by_port(plan, node)
        lists: dict[str, tuple[Nic | Hba, ...]] = {"nics": node.nics, "hbas": node.hbas}
        for kind, members in lists.items():
            for index, port in enumerate(members):
                yield CabledPort(
                    path("nodes", node.name, kind, port.name),
                    ("nodes", number, kind, index),
                    node,
                    port.name,
                    port.switch,
                    port.switch_port,
                    port.cable or Cable(),
                    frozenset(uses[physical_port(port)]),
                    (node.name, *physical_port(port)),
                    loose=is_direct(port) and port.switch is None,
                )


def _array_ports(plan: Plan) -> Iterator[CabledPort]:
    for number, array in enumerate(plan.storage.arrays):
        if is_hosted(plan, array):
            continue
        for index, port in enumerate(array.ports):
            subject = path("storage", "arrays", array.name, "ports", port.name)
            yield CabledPort(
                subject,
                ("storage", "arrays", number, "ports", index),
                array,
                port.name,
                port.switch,
                port.switch_port,
                port.cable or Cable(),
                frozenset(_array_use(plan, array, port)),
                (subject,),
                loose=port.switch is None,
            )


def _bmc_ports(plan: Plan) -> Iterator[CabledPort]:
    """Yield the BMC port of each node that has one. A BMC on a NIC's port shares its cable."""
    for index, node in enumerate(plan.nodes):
        is_cabled = node.management_switch or node.management_switch_port or node.management_cable
        if not (node.management_address or is_cabled):
            continue
        subject = path("nodes", node.name)
        uses = {(BMC, "")}
        socket: tuple[str, ...] = (subject,)
        if shared_port := _port_shared_with_bmc(node):
            uses = _uses_by_port(plan, node)[physical_port(shared_port)]
            socket = (node.name, *physical_port(shared_port))
        yield CabledPort(
            subject,
            ("nodes", index),
            node,
            BMC,
            node.management_switch,
            node.management_switch_port,
            node.management_cable or Cable(),
            frozenset(uses),
            socket,
        )


def _port_shared_with_bmc(node: Node) -> Nic | Hba | None:
    if not node.management_switch or not node.management_switch_port:
        return None
    for port in ports(node):
        if (
            port.switch == node.management_switch
            and port.switch_port == node.management_switch_port
        ):
            return port
    return None


def _switch_ports(plan: Plan) -> Iterator[CabledPort]:
    """Yield one port for each cable between two switches, and then for each uplink cable."""
    for link in switch_links(plan):
        subject = path("switches", link.a, "connected_to", link.b)
        port = _switch_port(plan, link.a, subject, other_switch=link.b)
        yield from _one_port_per_cable(port, "link", link.cables)
    for uplink in uplinks(plan):
        subject = path("switches", uplink.switch, "uplink_cables")
        port = _switch_port(plan, uplink.switch, subject, other_switch=None)
        yield from _one_port_per_cable(port, "uplink", uplink.cables)


def _switch_port(plan: Plan, name: str, subject: str, other_switch: str | None) -> CabledPort:
    """Return the port for a link to ``other_switch``, or for an uplink if that is None."""
    switch = plan.switch_by_name[name.casefold()]
    use = "link" if other_switch else "uplink"
    return CabledPort(
        subject=subject,
        place=("switches", plan.switches.index(switch)),
        device=switch,
        name="" if other_switch else "uplink",
        switch=other_switch,
        switch_port=None,
        entered=Cable(),
        uses=frozenset({(use, "")}),
        socket=(subject,),
    )


def _one_port_per_cable(port: CabledPort, noun: str, cables: int) -> Iterator[CabledPort]:
    """Yield the port itself for a single cable, or numbered copies such as "link 2"."""
    if cables == 1:
        yield port
        return
    for number in range(1, cables + 1):
        subject = f"{port.subject}/{number}"
        yield replace(port, subject=subject, name=f"{noun} {number}", socket=(subject,))


def _uses_by_port(plan: Plan, node: Node) -> dict[tuple[str, str], set[Use]]:
    """Map each physical port of a node to the networks, virtual switches and fabrics it serves."""
    uses: dict[tuple[str, str], set[Use]] = {physical_port(port): set() for port in ports(node)}
    for connection in plan.connections_by_node[node.name.casefold()]:
        for nic in connection.nics:
            uses[physical_port(nic)].add(("network", connection.network.name))
    for switch in plan.virtual_switches:
        for nic in plan.nics_below(node, switch.name).nics:
            uses[physical_port(nic)].add(("virtual switch", switch.name))
    for hba in node.hbas:
        if hba.network:
            uses[physical_port(hba)].add(("network", hba.network))
        elif hba.kind != "iscsi":
            uses[physical_port(hba)].add(_fabric_use(plan, hba.switch, hba.kind))
    return uses


def _array_use(plan: Plan, array: StorageArray, port: ArrayPort) -> Iterator[Use]:
    network = network_of(plan, port)
    if network is not None:
        yield "network", network.name
    elif plan.type_of(array) in ("fibre_channel", "sas"):
        yield _fabric_use(plan, port.switch, plan.type_of(array))


def _fabric_use(plan: Plan, switch: str | None, kind: str | None) -> Use:
    return "fabric", fabric_of(plan, switch) or kind or ""
