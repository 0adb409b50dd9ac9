"""The storage topology diagram, which shows the paths from node ports to array ports.

Each switch, or each network without one, is drawn as a horizontal line, called a rail.
"""

from collections.abc import Iterable, Iterator

from planner.engine.analysis.capacity.storage_pool import pool_drives
from planner.engine.analysis.connections.direct_cables import direct_partners
from planner.engine.analysis.connections.storage_paths import (
    StoragePort,
    is_at_partner_site,
    network_of,
    paths_to,
    storage_ports,
)
from planner.engine.core.hardware.host_ports import is_direct
from planner.engine.core.hardware.hosted_arrays import is_hosted, mirror_networks
from planner.engine.core.paths import path
from planner.engine.core.plan import Connection, Plan
from planner.engine.core.text.formatting import pluralize, storage_size
from planner.engine.core.text.labels import choices
from planner.engine.diagrams.cable_ends import DIRECT, links_between, rail_key, rail_of
from planner.engine.diagrams.names import host_part
from planner.engine.diagrams.shapes import Diagram
from planner.engine.diagrams.topology import (
    PortGroup,
    RailPort,
    Topology,
    TopologyBox,
    fold_similar_nodes,
    topology_alt_text,
    two_sides,
)
from planner.engine.diagrams.topology_layout import draw_topology
from planner.engine.diagrams.wiring import NARROW, TIMES
from planner.engine.schema import Node, StorageArray

ADDRESS_LEGEND = "Connection (IP addresses omit the subnet prefix)"
REMOTE_PORT_LEGEND = "Connection and remote port"
POOL = "storage_spaces_direct"


def storage_diagram(plan: Plan) -> Diagram | None:
    """Draw how the nodes connect to their storage, or return None if no ports are planned."""
    topology = storage_topology(plan)
    if not any(device.ports for device in topology.devices):
        return None
    title = f"Storage paths for {plan.title}"
    return draw_topology(topology, title, " ".join(topology_alt_text(topology)))


def storage_topology(plan: Plan) -> Topology:
    """Collect the storage ports of nodes and arrays, and the switches that connect them."""
    nodes = fold_similar_nodes([_node(plan, node) for node in plan.nodes])
    devices = (*nodes, *(_array(plan, array) for array in plan.storage.arrays))
    keys = dict.fromkeys(port.rail for device in devices for port in device.ports)
    rails = [rail_of(plan, key, "storage") for key in keys]
    pool_texts = _pool_texts(plan)
    above, below = two_sides(rails)
    if pool_texts:  # the pool takes the space below the nodes
        above, below = tuple(rails), ()
    links = tuple(links_between(plan, keys))
    dot_legend = ADDRESS_LEGEND if plan.has_storage("iscsi", "smb", POOL) else REMOTE_PORT_LEGEND
    return Topology(above, below, devices, links, pool_texts, dot_legend)


def _node(plan: Plan, node: Node) -> TopologyBox:
    ports = tuple(dict.fromkeys(_ports(plan, node)))
    notes = [_drives(node)] if plan.storage.type == POOL else []
    if all(port.rail != DIRECT for port in ports):
        local_arrays = (
            array for array in plan.storage.arrays if not is_at_partner_site(plan, node, array)
        )
        counts = [paths_to(plan, node, array) for array in local_arrays]
        if any(counts):
            notes.append(pluralize(min(counts), "path"))
            if len(counts) > 1:
                notes.append("per array")
    port_groups = (PortGroup("", ports),)
    return TopologyBox("node", (node.name,), port_groups, tuple(notes), node.site or "")


def _ports(plan: Plan, node: Node) -> Iterator[RailPort]:
    """Yield a node's ports for the storage diagram.

    The ports that connect to arrays come first, followed by the NICs that carry mirror, SMB or
    Storage Spaces Direct traffic.
    """
    for kind in plan.storage_types:
        for port in storage_ports(plan, node, kind):
            direct = port.direct or kind == "sas"
            key = rail_key(port.switch, direct=direct, network=port.network)
            mark = _short_address(plan, port.address, port.network) or _other_end(plan, node, port)
            yield RailPort(key, port.name, "storage", mark)
    for connection in plan.connections_by_node[node.name.casefold()]:
        if connection.network in mirror_networks(plan):
            yield from _nics(plan, node, connection)
    if plan.has_storage("smb", POOL):
        purpose = "smb" if plan.networks_for("smb") else "cluster"
        for connection in plan.connections_by_node[node.name.casefold()]:
            if purpose in connection.network.purposes:
                yield from _nics(plan, node, connection)


def _other_end(plan: Plan, node: Node, port: StoragePort) -> str:
    """Return the remote port of a directly cabled HBA, as entered or as suggested, or ""."""
    if port.kind != "hbas":
        return ""
    switch_port = next(hba.switch_port for hba in node.hbas if hba.name == port.name)
    if switch_port:
        return switch_port if port.direct else ""
    partner = direct_partners(plan).get(path("nodes", node.name, "hbas", port.name))
    if partner is None:
        return ""
    return f"{partner.device.name} {partner.name}" if len(plan.storage.arrays) > 1 else partner.name


def _nics(plan: Plan, node: Node, connection: Connection) -> Iterator[RailPort]:
    name = connection.network.name
    address = "" if len(connection.nics) > 1 else connection.interface.address
    for nic in connection.nics:
        key = rail_key(nic.switch, direct=is_direct(nic), network=name)
        yield RailPort(key, nic.name, "storage", _short_address(plan, address, name))


def _short_address(plan: Plan, address: str | None, network_name: str | None) -> str:
    """Return the host part of an IP address in the named network, or "" without an address."""
    if not address:
        return ""
    network = plan.network_by_name.get((network_name or "").casefold())
    return host_part(address, network.subnet if network else None)


def _array(plan: Plan, array: StorageArray) -> TopologyBox:
    by_controller: dict[str, list[RailPort]] = {}
    for port in array.ports:
        network = network_of(plan, port)
        name = network.name if network else None
        direct = port.switch is None and plan.type_of(array) in ("sas", "fibre_channel")
        key = rail_key(port.switch, direct=direct, network=name)
        rail_port = RailPort(key, port.name, "storage", _short_address(plan, port.address, name))
        by_controller.setdefault(port.controller or "", []).append(rail_port)
    port_groups = [
        PortGroup(_controller(name), tuple(ports)) for name, ports in by_controller.items()
    ]
    model = " ".join(filter(None, (array.vendor, array.model)))
    replication = f"replicates to {array.replicates_to}" if array.replicates_to else ""
    hosting = "runs on the nodes" if is_hosted(plan, array) else ""
    notes = tuple(filter(None, (model, replication, hosting)))
    if not port_groups:  # a box gets its width from its port groups
        port_groups.append(PortGroup("", ()))
    return TopologyBox("array", (array.name,), tuple(port_groups), notes, array.site or "")


def _controller(name: str) -> str:
    return f"Controller {name}" if 0 < len(name) <= 2 else name


def _drives(node: Node) -> str:
    media_labels = choices("Drive", "media")
    texts = [
        f"{drive.count or '?'}{NARROW}{TIMES}{NARROW}{media_labels.get(drive.media, 'drive')}"
        for drive in node.drives
    ]
    return ", ".join(texts) or "drives not set"


def _pool_texts(plan: Plan) -> tuple[str, ...]:
    """Return the text for the Storage Spaces Direct pool's box, or () if there is no pool."""
    if plan.storage.type != POOL:
        return ()
    drives = [drive for node in plan.nodes for drive in pool_drives(node)]
    sizes = [(drive.count or 0) * (drive.size_gib or 0) for drive in drives]
    raw = f"{storage_size(sum(sizes))} raw" if all(sizes) and sizes else "size not set"
    count = sum(drive.count or 0 for drive in drives)
    volumes = [volume for volume in plan.storage.volumes if volume.array is None]
    return ("Storage Spaces Direct", f"{count} drives, {raw}", _volumes_text(volumes))


def _volumes_text(volumes: Iterable[object]) -> str:
    count = len(list(volumes))
    return f"{count} volume{'' if count == 1 else 's'}"
