"""Expands failed components into all the devices, ports and links that go down with them."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass

from planner.engine.analysis.connections.storage_paths import network_of, stack_of
from planner.engine.analysis.failures.components import Component, chassis_of, rack_of
from planner.engine.core.caching import once_per_plan
from planner.engine.core.hardware.host_ports import is_direct, physical_port, ports
from planner.engine.core.hardware.hosted_arrays import host_of, hosted_arrays, physical_arrays
from planner.engine.core.hardware.rooms import witness_location
from planner.engine.core.plan import Plan
from planner.engine.core.running.guessed_hardware import has_guessed_controllers, has_guessed_feeds
from planner.engine.schema import ArrayPort, Hba, Node, StorageArray, Switch

Socket = tuple[str, str]  # a physical port within a node, from ``physical_port``
HBA_MEDIA = {"fibre_channel": "fibre_channel", "fcoe": "ethernet", "iscsi": "ethernet"}
Device = tuple[str, str]  # "nodes", "switches" or "arrays", and a folded name
WITNESS: Device = ("quorum", "witness")
Guess = tuple[Device, str]  # a device that might have failed, and the unset field that would tell
NamesByKind = dict[str, set[tuple[str, ...]]]  # casefolded ``Component.names`` by component type


@dataclass(frozen=True, slots=True)
class FailedComponents:
    """The devices, ports and links that are down after a failure, by casefolded name.

    Switches are identified by their stack. ``sockets`` pairs each physical port with its node,
    ``drives`` each drive with its node, and ``controllers`` each controller with its array.
    ``targets`` are the ports of hosted arrays that other nodes can no longer reach.

    ``guessed`` devices count as failed only because a field of theirs is not set: the power feeds,
    the rack, the site, or the nodes that the ports of a hosted array are on. ``loose`` ports count
    as failed with any switch because their own switch is not set. The assumed power feeds and
    controllers of the client's own hardware count as not set.
    """

    nodes: frozenset[str] = frozenset()
    sockets: frozenset[tuple[str, Socket]] = frozenset()
    switches: frozenset[str] = frozenset()
    arrays: frozenset[str] = frozenset()
    controllers: frozenset[tuple[str, str]] = frozenset()
    sites: frozenset[str] = frozenset()
    links: frozenset[str] = frozenset()
    witness: bool = False
    drives: frozenset[tuple[str, str]] = frozenset()
    targets: frozenset[tuple[str, str]] = frozenset()
    guessed: frozenset[tuple[Device, str]] = frozenset()
    loose: frozenset[tuple[str, Socket]] = frozenset()

    @property
    def is_open(self) -> bool:
        """Return whether a device or port counts as failed only because a value is not set."""
        return bool(self.guessed or self.loose)

    def is_within(self, other: FailedComponents) -> bool:
        """Return whether all of this is down in ``other`` too, by itself or with its device."""
        return (
            self.nodes <= other.nodes
            and self.switches <= other.switches
            and self.arrays <= other.arrays
            and self.sites <= other.sites
            and self.links <= other.links
            and (other.witness or not self.witness)
            and self.drives <= other.drives
            and {array for array, _ in self.controllers - other.controllers} <= other.arrays
            and {node for node, _ in self.sockets - other.sockets} <= other.nodes
        )


def failed_components(
    plan: Plan, parts: Sequence[Component], *, at_best: bool = False
) -> FailedComponents:
    """Return the devices, ports and links that go down when these components fail together.

    A device or port that might be affected, because its power, location or switch is not set,
    counts as failed. With ``at_best``, it keeps working instead.
    """
    names_by_kind: NamesByKind = {}
    for part in parts:
        names_by_kind.setdefault(part.kind, set()).add(tuple(map(str.casefold, part.names)))
    devices = _certainly_failed_devices(plan, parts)
    sockets = frozenset(socket for part in parts for socket in _failed_sockets(plan, part))

    guesses: frozenset[Guess] = frozenset()
    guessed_sockets: frozenset[tuple[str, Socket]] = frozenset()
    if not at_best:
        candidates = (*_guesses(plan, names_by_kind), *_unlocated_arrays(plan, devices))
        guesses = frozenset(
            (device, field) for device, field in candidates if device not in devices
        )
        guessed_sockets = frozenset(_guessed_sockets(plan, names_by_kind)) - sockets
        devices |= {device for device, _ in guesses}
        sockets |= guessed_sockets

    nodes = _names_of_kind("nodes", devices)
    sites = frozenset(site for (site,) in names_by_kind.get("site", ()))
    controllers = frozenset((array, name) for array, name in names_by_kind.get("controller", ()))
    controllers |= _hosted_controllers(plan, nodes)
    return FailedComponents(
        nodes=nodes,
        sockets=sockets,
        switches=frozenset(stack_of(plan, name) for name in _names_of_kind("switches", devices)),
        arrays=_names_of_kind("arrays", devices) | _arrays_without_controller(plan, controllers),
        controllers=controllers,
        sites=sites,
        links=frozenset(link for (link,) in names_by_kind.get("link", ())),
        witness=WITNESS in devices or witness_location(plan) in sites,
        drives=frozenset((node, drive) for node, drive in names_by_kind.get("drive", ())),
        targets=frozenset(_unreachable_targets(plan, nodes, sockets)),
        guessed=guesses,
        loose=guessed_sockets,
    )


def _certainly_failed_devices(plan: Plan, parts: Sequence[Component]) -> set[Device]:
    """Return the devices that fail themselves, with their location or with all of their feeds."""
    devices: set[Device] = set()
    failed_feeds = set()
    for part in parts:
        if part.kind == "witness":
            devices.add(WITNESS)
        elif part.kind == "feed":
            failed_feeds.add(part.last.casefold())
        elif part.kind in ("chassis", "rack", "site"):
            devices.update(_devices_by_location(plan).get(part.key, ()))
        else:
            devices.update(_devices_by_component(plan).get(part.key, ()))
    if failed_feeds:
        for device, feeds in _feeds_by_device(plan).items():
            if feeds and feeds <= failed_feeds:
                devices.add(device)
    return devices


def _guesses(plan: Plan, names_by_kind: NamesByKind) -> Iterator[Guess]:
    """Yield each device that might fail with a controller, power feed, rack or site."""
    for array, _ in names_by_kind.get("controller", ()):
        if has_guessed_controllers(plan, plan.array_by_name[array]):
            yield ("arrays", array), "controllers"
    if "feed" in names_by_kind:
        for device, hardware in _all_devices(plan):
            if not hardware.power_feeds or has_guessed_feeds(plan, hardware):
                yield device, "power_feeds"
    if "rack" in names_by_kind:
        yield from _rack_guesses(plan, names_by_kind["rack"])
    if "site" in names_by_kind:
        yield from _site_guesses(plan, {site for (site,) in names_by_kind["site"]})


def _rack_guesses(plan: Plan, failed_racks: set[tuple[str, ...]]) -> Iterator[Guess]:
    """Yield the devices without a rack, unless they are known to be at another site."""
    in_racks = {
        device for rack in failed_racks for device in _devices_by_location(plan)["rack", *rack]
    }
    rack_sites = {
        (hardware.site or "").casefold()
        for device, hardware in _all_devices(plan)
        if device in in_racks
    }
    for device, hardware in _all_devices(plan):
        site = (hardware.site or "").casefold()
        are_sites_known = site and all(rack_sites)
        is_at_other_site = are_sites_known and site not in rack_sites
        if not hardware.rack and not is_at_other_site:
            yield device, "rack"


def _site_guesses(plan: Plan, sites: set[str]) -> Iterator[Guess]:
    """Yield the devices without a site that might be at one of these failed sites."""
    sites = sites - {site.name.casefold() for site in plan.sites if site.witness_only}
    if not sites:
        return
    # Switches and arrays are taken to be with the nodes, not in a recovery site that has none.
    if any(not node.site or node.site.casefold() in sites for node in plan.nodes):
        for device, hardware in _all_devices(plan):
            if not hardware.site:
                yield device, "site"
    witness = plan.quorum.witness
    if witness.type in ("file_share", "usb") and not witness.site:
        yield WITNESS, "site"


def _unlocated_arrays(plan: Plan, failed_devices: set[Device]) -> Iterator[Guess]:
    """Yield each hosted array that has a port on an unknown node, and none on a working node."""
    failed_nodes = _names_of_kind("nodes", failed_devices)
    if not failed_nodes:
        return
    for array in hosted_arrays(plan):
        hosts = [host_of(plan, array, port) for port in array.ports]
        working_hosts = {host.name.casefold() for host in hosts if host} - failed_nodes
        if None in hosts and not working_hosts:
            yield ("arrays", array.name.casefold()), "ports"


def _hosted_controllers(plan: Plan, nodes: frozenset[str]) -> frozenset[tuple[str, str]]:
    """Return the controllers of hosted arrays that fail because they run on these nodes."""
    return frozenset(
        (array.name.casefold(), port.controller.casefold())
        for array, port, host in _hosted_ports(plan)
        if port.controller and host.name.casefold() in nodes
    )


def _unreachable_targets(
    plan: Plan, nodes: frozenset[str], sockets: frozenset[tuple[str, Socket]]
) -> Iterator[tuple[str, str]]:
    """Yield each port of a hosted array whose node, or all of whose node's NICs, have failed."""
    for array, port, host in _hosted_ports(plan):
        name = host.name.casefold()
        nics = {
            (name, physical_port(nic))
            for connection in plan.connections_by_node[name]
            if connection.network is network_of(plan, port)
            for nic in connection.nics
        }
        if name in nodes or (nics and nics <= sockets):
            yield array.name.casefold(), port.name.casefold()


@once_per_plan
def _hosted_ports(plan: Plan) -> tuple[tuple[StorageArray, ArrayPort, Node], ...]:
    hosted_ports = []
    for array in hosted_arrays(plan):
        for port in array.ports:
            if host := host_of(plan, array, port):
                hosted_ports.append((array, port, host))
    return tuple(hosted_ports)


def _names_of_kind(kind: str, devices: Iterable[Device]) -> frozenset[str]:
    return frozenset(name for device_kind, name in devices if device_kind == kind)


@once_per_plan
def _devices_by_component(plan: Plan) -> dict[tuple[str, ...], tuple[Device, ...]]:
    """Map the key of each node, switch, fabric and array to the devices that fail with it."""
    devices: dict[tuple[str, ...], tuple[Device, ...]] = {}
    for node in plan.nodes:
        devices["node", node.name.casefold()] = (("nodes", node.name.casefold()),)
    for switch in plan.switches:
        device = ("switches", switch.name.casefold())
        devices["switch", switch.name.casefold()] = (device,)
        if switch.fabric:
            fabric = ("fabric", switch.fabric.casefold())
            devices[fabric] = (*devices.get(fabric, ()), device)
    for array in plan.storage.arrays:
        devices["array", array.name.casefold()] = (("arrays", array.name.casefold()),)
    return devices


def _all_devices(plan: Plan) -> Iterator[tuple[Device, Node | Switch | StorageArray]]:
    for node in plan.nodes:
        yield ("nodes", node.name.casefold()), node
    for switch in plan.switches:
        yield ("switches", switch.name.casefold()), switch
    for array in physical_arrays(plan):
        yield ("arrays", array.name.casefold()), array


@once_per_plan
def _feeds_by_device(plan: Plan) -> dict[Device, frozenset[str]]:
    """Map each device to its casefolded power feeds, which are empty if not set."""
    return {
        device: frozenset(map(str.casefold, hardware.power_feeds))
        for device, hardware in _all_devices(plan)
    }


@once_per_plan
def _devices_by_location(plan: Plan) -> dict[tuple[str, ...], frozenset[Device]]:
    by_place: dict[tuple[str, ...], set[Device]] = {}
    for device, hardware in _all_devices(plan):
        if hardware.rack:
            rack = tuple(map(str.casefold, rack_of(plan, hardware.site, hardware.rack)))
            by_place.setdefault(("rack", *rack), set()).add(device)
        if isinstance(hardware, Node) and hardware.chassis:
            chassis = tuple(map(str.casefold, chassis_of(plan, hardware)))
            by_place.setdefault(("chassis", *chassis), set()).add(device)
        if hardware.site:
            by_place.setdefault(("site", hardware.site.casefold()), set()).add(device)
    return {place: frozenset(devices) for place, devices in by_place.items()}


def _failed_sockets(plan: Plan, part: Component) -> Iterator[tuple[str, Socket]]:
    """Yield the physical ports that fail with a NIC, HBA or card."""
    if part.kind not in ("nic", "hba", "card"):
        return
    node = plan.node_by_name[part.names[0].casefold()]
    name = part.last.casefold()
    if part.kind == "card":
        failed_ports = [port for port in ports(node) if (port.card or "").casefold() == name]
    elif part.kind == "nic":
        failed_ports = [nic for nic in node.nics if nic.name.casefold() == name]
    else:
        failed_ports = [hba for hba in node.hbas if hba.name.casefold() == name]
    for port in failed_ports:
        yield node.name.casefold(), physical_port(port)


def _guessed_sockets(plan: Plan, names_by_kind: NamesByKind) -> Iterator[tuple[str, Socket]]:
    """Yield (node name, port) for each port in use whose unset switch might be a failed one."""
    switches = [plan.switch_by_name[name] for (name,) in names_by_kind.get("switch", ())]
    failed_media = {switch.kind or "ethernet" for switch in switches}
    if "fabric" in names_by_kind:
        failed_media.add("fibre_channel")
    for medium in failed_media:
        yield from _uncabled_sockets(plan)[medium]


@once_per_plan
def _uncabled_sockets(plan: Plan) -> dict[str, tuple[tuple[str, Socket], ...]]:
    """Return the node ports in use that have neither a switch nor a direct cable in the plan.

    The result maps ``ethernet`` and ``fibre_channel`` to (casefolded node name, port) pairs.
    """
    open_ends: dict[str, list[tuple[str, Socket]]] = {"ethernet": [], "fibre_channel": []}
    uplinks = {(switch.via or "").casefold() for switch in plan.virtual_switches}
    for node in plan.nodes:
        used_adapters = uplinks | {interface.via.casefold() for interface in node.interfaces}
        for port in ports(node):
            if port.switch or is_direct(port):
                continue
            if isinstance(port, Hba):
                medium = HBA_MEDIA.get(port.kind or "")
            else:
                in_use = {port.name.casefold(), (port.team or port.name).casefold()} & used_adapters
                medium = "ethernet" if in_use else None
            if medium:
                open_ends[medium].append((node.name.casefold(), physical_port(port)))
    return {medium: tuple(ends) for medium, ends in open_ends.items()}


def _arrays_without_controller(plan: Plan, lost: frozenset[tuple[str, str]]) -> frozenset[str]:
    """Return the casefolded names of the arrays whose controllers have all failed.

    ``lost`` holds the failed controllers as (array, controller) pairs.
    """
    arrays = set()
    for name in {array for array, _ in lost}:
        array = next(array for array in plan.storage.arrays if array.name.casefold() == name)
        controllers = {(port.controller or "").casefold() for port in array.ports}
        if all((name, controller) in lost for controller in controllers):
            arrays.add(name)
    return frozenset(arrays)
