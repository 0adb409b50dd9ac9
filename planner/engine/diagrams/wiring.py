"""Collects the data for the network diagram: networks, fabrics and the devices on them.

Each network, fabric or set of SAS cables is called a bus and is drawn as a horizontal line.
"""

from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass, replace
from typing import Literal

from planner.engine.core.grouping import by_key
from planner.engine.core.hardware.host_ports import vm_switches
from planner.engine.core.plan import Connection, Plan
from planner.engine.core.text.formatting import tb
from planner.engine.core.text.labels import choices
from planner.engine.core.text.name_ranges import name_span
from planner.engine.diagrams.shapes import Family
from planner.engine.diagrams.text import SEPARATOR
from planner.engine.schema import ArrayPort, Drive, Network, Node, StorageArray, VirtualSwitch

NARROW = "\u202f"
TIMES = "\u00d7"
MAX_SEPARATE_NODES = 16  # nodes; above this, identical nodes become one device
MAX_SEPARATE_PORTS = 8  # ports of an array; above this, its ports on one bus are drawn as one


@dataclass(frozen=True, slots=True)
class Bus:
    """A horizontal line in the network diagram: a network, an FC fabric or the SAS cables."""

    kind: Literal["network", "fabric", "cables"]
    name: str
    facts: tuple[str, ...]  # shown below the name, such as the VLAN and the subnet
    carries: str
    family: Family
    subnet: str | None = None

    @property
    def note(self) -> str:
        return SEPARATOR.join(self.facts)


@dataclass(frozen=True, slots=True)
class BusPort:
    """A device's adapter or port in the network diagram.

    ``bus`` is the index of the network line that it connects to. One device can represent several
    identical nodes, so ``addresses`` has one IP address per node, with None for an address that is
    not set. ``is_vm_only`` marks a VM network on which the host itself has no address.
    """

    bus: int
    adapter: str
    nic_names: str = ""  # if the adapter is a virtual switch or a team
    addresses: tuple[str | None, ...] = ()
    is_vm_only: bool = False


@dataclass(frozen=True, slots=True)
class Device:
    """A node, a group of identical nodes, or a storage array in the network diagram.

    Nodes are only grouped if their ``cabling`` is equal.
    """

    kind: Literal["node", "array"]
    names: tuple[str, ...]
    notes: tuple[str, ...]
    ports: tuple[BusPort, ...]
    cabling: tuple[tuple[str | None, ...], ...] = ()

    @property
    def name(self) -> str:
        """Return the device's label: a single name, or a range for several nodes."""
        return name_span(self.names)

    @property
    def count_note(self) -> str:
        """Return a note such as ``4 identical nodes``, or "" for a single device."""
        return f"{len(self.names)} identical nodes" if len(self.names) > 1 else ""


@dataclass(frozen=True, slots=True)
class NetworkWiring:
    """The network diagram's content: the network lines in drawing order, the nodes and arrays."""

    buses: tuple[Bus, ...]
    nodes: tuple[Device, ...]
    arrays: tuple[Device, ...]


def network_wiring(plan: Plan) -> NetworkWiring:
    networks = _networks(plan)
    fabrics = _fabrics(plan)
    buses = (*map(network_bus, networks), *fabrics.values())
    bus_by_network = {network.name.casefold(): index for index, network in enumerate(networks)}
    bus_by_fabric = {key: index for index, key in enumerate(fabrics, start=len(networks))}
    vm_switches_by_bus = virtual_switches_for_vms(plan, networks)

    nodes = []
    for node in plan.nodes:
        network_ports = _network_ports(plan, node, bus_by_network, vm_switches_by_bus)
        hba_ports = _hbas(plan, node, bus_by_fabric)
        nodes.append(_node(plan, node, (*network_ports, *hba_ports)))
    if len(nodes) > MAX_SEPARATE_NODES:
        nodes = fold_similar_devices(nodes)
    arrays = [_array(plan, array, bus_by_network, bus_by_fabric) for array in plan.storage.arrays]
    return NetworkWiring(buses, tuple(nodes), tuple(arrays))


def network_family(network: Network) -> Family:
    """Classify a network as storage, LAN, cluster or other by its most important purpose."""
    purposes = set(network.purposes)
    if purposes & {"iscsi", "smb"}:
        return "storage"
    if purposes & {"management", "vm"}:
        return "lan"
    return "cluster" if purposes & {"cluster", "live_migration"} else "other"


def _networks(plan: Plan) -> list[Network]:
    """Return the plan's networks in drawing order, sorted by category (``network_family``).

    Storage networks come last, so that they are next to the Fibre Channel fabrics.
    """
    order: tuple[Family, ...] = ("lan", "cluster", "other", "storage")
    return sorted(plan.networks, key=lambda network: order.index(network_family(network)))


def network_bus(network: Network) -> Bus:
    """Return the diagram line for a network, labeled with its VLAN, subnet and purposes."""
    vlan = {None: "", 0: "untagged"}.get(network.vlan, f"VLAN {network.vlan}")
    facts = tuple(text for text in (vlan, network.subnet) if text)
    # The full label mentions CSVs, which not every cluster has.
    purpose_labels = {**choices("Network", "purposes"), "cluster": "Cluster"}
    carries = ", ".join(purpose_labels[purpose] for purpose in network.purposes)
    return Bus("network", network.name, facts, carries, network_family(network), network.subnet)


def _fabrics(plan: Plan) -> dict[str, Bus]:
    """Return the diagram lines (buses) for the Fibre Channel fabrics and SAS cabling in use.

    The result is keyed by the fabric's key, or by ``sas``.
    """
    buses: dict[str, Bus] = {}
    for key in _keys_in_use(plan):
        if key == "sas":
            buses[key] = Bus("cables", "SAS", ("direct cables",), "shared SAS storage", "storage")
        else:
            buses[key] = _fabric(plan, key)
    return buses


def _keys_in_use(plan: Plan) -> list[str]:
    keys = [_fabric_key(plan, hba.kind, hba.switch) for node in plan.nodes for hba in node.hbas]
    keys += [
        _array_port_fabric_key(plan, array, port)
        for array in plan.storage.arrays
        for port in array.ports
    ]
    return sorted({key for key in keys if key})


def _fabric(plan: Plan, key: str) -> Bus:
    members = [
        switch for switch in plan.switches if _fabric_key(plan, "fibre_channel", switch.name) == key
    ]
    fabric = next((switch.fabric for switch in members if switch.fabric), None)
    names = ", ".join(switch.name for switch in members)
    carries = "Fibre Channel"
    if fabric is None:
        return Bus("fabric", names or key, ("Fibre Channel",), carries, "storage")
    return Bus("fabric", f"FC fabric {fabric}", (names,), carries, "storage")


def _fabric_key(plan: Plan, kind: str | None, switch_name: str | None) -> str:
    """Return the key of the Fibre Channel fabric for a port that is cabled to ``switch_name``.

    ``kind`` is the port's storage type. The key is ``sas`` for a SAS port, and "" for other types
    without a fabric or if the switch is unknown.
    """
    if kind == "sas":
        return "sas"
    if kind not in ("fibre_channel", "fcoe") or switch_name is None:
        return ""
    switch = plan.switch_by_name.get(switch_name.casefold())
    if switch is None:
        return ""
    return f"fabric {switch.fabric}".casefold() if switch.fabric else switch.name.casefold()


def _array_port_fabric_key(plan: Plan, array: StorageArray, port: ArrayPort) -> str:
    """Return the key of an array port's fabric or SAS cabling, or "" if it is on a network."""
    if port.network:
        return ""
    if plan.type_of(array) == "sas":
        return "sas"
    switch = plan.switch_by_name.get((port.switch or "").casefold())
    if switch is None or (switch.kind != "fibre_channel" and not switch.fabric):
        return ""
    return _fabric_key(plan, "fibre_channel", switch.name)


def virtual_switches_for_vms(
    plan: Plan, networks: Sequence[Network]
) -> dict[int, list[VirtualSwitch]]:
    """Map the index of each VM-only network in ``networks`` to the virtual switches carrying it.

    A VM-only network is a network for VM traffic on which no host has an interface.
    """
    external = list(vm_switches(plan))
    vm_vlans = {
        (nic.virtual_switch.casefold(), nic.vlan or 0)
        for vm in plan.vms
        for nic in vm.nics
        if nic.virtual_switch
    }
    switches: dict[int, list[VirtualSwitch]] = {}
    for index, network in enumerate(networks):
        if "vm" not in network.purposes or plan.connections_by_network[network.name.casefold()]:
            continue
        on_vlan = [
            switch for switch in external if (switch.name.casefold(), network.vlan or 0) in vm_vlans
        ]
        # A single virtual switch must carry the network, even if no VM uses its VLAN yet.
        switches[index] = external if len(external) == 1 else on_vlan
    return switches


def _network_ports(
    plan: Plan,
    node: Node,
    bus_by_network: dict[str, int],
    vm_switches_by_bus: dict[int, list[VirtualSwitch]],
) -> Iterator[BusPort]:
    for connection in plan.connections_by_node[node.name.casefold()]:
        bus_index = bus_by_network[connection.network.name.casefold()]
        address = connection.interface.address
        yield BusPort(bus_index, connection.interface.via, _underlying_nics(connection), (address,))
    for bus_index, switches in vm_switches_by_bus.items():
        for switch in switches:
            nics = plan.nics_below(node, switch.name).nics
            if nics:
                nic_names = ", ".join(nic.name for nic in nics)
                yield BusPort(bus_index, switch.name, nic_names, (None,), is_vm_only=True)


def _underlying_nics(connection: Connection) -> str:
    """Return the names of the NICs under a virtual switch or team, or "" for a plain NIC."""
    names = [nic.name for nic in connection.nics]
    is_plain_nic = len(names) == 1 and names[0].casefold() == connection.interface.via.casefold()
    return "" if is_plain_nic else ", ".join(names)


def _hbas(plan: Plan, node: Node, bus_by_fabric: dict[str, int]) -> Iterator[BusPort]:
    for hba in node.hbas:
        fabric = _fabric_key(plan, hba.kind, hba.switch)
        if fabric:
            yield BusPort(bus_by_fabric[fabric], hba.name, "", (None,))


def _node(plan: Plan, node: Node, ports: tuple[BusPort, ...]) -> Device:
    model = " ".join(text for text in (node.vendor, node.model) if text)
    local = _drives(node.drives) if plan.storage.type == "storage_spaces_direct" else ""
    notes = tuple(text for text in (model, node.site, local) if text)
    cabling = (
        *((nic.name, nic.switch, nic.team) for nic in node.nics),
        *((hba.name, hba.kind, hba.switch) for hba in node.hbas),
    )
    return Device("node", (node.name,), notes, _in_order(ports), cabling)


def _drives(drives: Iterable[Drive]) -> str:
    media_labels = choices("Drive", "media")
    texts = [
        f"{drive.count or '?'}{NARROW}{TIMES}{NARROW}{media_labels.get(drive.media, 'drive')}"
        + (f" {tb(drive.size_gib, 2)}" if drive.size_gib else "")
        for drive in drives
    ]
    return f"local: {', '.join(texts)}" if texts else "local drives not set"


def _array(
    plan: Plan,
    array: StorageArray,
    bus_by_network: dict[str, int],
    bus_by_fabric: dict[str, int],
) -> Device:
    model = " ".join(text for text in (array.vendor, array.model) if text)
    notes = tuple(text for text in (model, array.site) if text)
    ports = []
    for port in array.ports:
        fabric = _array_port_fabric_key(plan, array, port)
        bus_index = (
            bus_by_fabric[fabric] if fabric else bus_by_network.get((port.network or "").casefold())
        )
        if bus_index is not None:
            ports.append(BusPort(bus_index, port.name, "", (port.address,)))
    if len(ports) > MAX_SEPARATE_PORTS:
        ports = _merge_ports_by_bus(ports)
    return Device("array", (array.name,), notes, _in_order(ports))


def _merge_ports_by_bus(ports: list[BusPort]) -> list[BusPort]:
    merged_ports = []
    for bus, bus_ports in by_key((port.bus, port) for port in ports).items():
        name = bus_ports[0].adapter if len(bus_ports) == 1 else f"{len(bus_ports)} ports"
        addresses = tuple(address for port in bus_ports for address in port.addresses)
        merged_ports.append(BusPort(bus, name, addresses=addresses))
    return merged_ports


def _in_order(ports: Iterable[BusPort]) -> tuple[BusPort, ...]:
    return tuple(sorted(ports, key=lambda port: port.bus))


def fold_similar_devices(nodes: Iterable[Device]) -> list[Device]:
    """Merge nodes that differ only in their names and IP addresses into one device each."""
    groups: dict[object, list[Device]] = {}
    for node in nodes:
        ports_without_addresses = tuple(replace(port, addresses=()) for port in node.ports)
        groups.setdefault((node.notes, node.cabling, ports_without_addresses), []).append(node)
    return [_merge_devices(group) for group in groups.values()]


def _merge_devices(nodes: list[Device]) -> Device:
    ports = tuple(
        replace(port, addresses=tuple(node.ports[index].addresses[0] for node in nodes))
        for index, port in enumerate(nodes[0].ports)
    )
    names = tuple(name for node in nodes for name in node.names)
    return replace(nodes[0], names=names, ports=ports)
