"""The switches and cables in a bill of materials."""

from collections import Counter
from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from dataclasses import replace
from typing import NamedTuple

from planner.analysis.connections.cable_counts import (
    CableKind,
    Medium,
    Purpose,
    cable_counts,
    cable_kinds,
    switch_port_counts,
)
from planner.analysis.connections.cabled_ports import BMC, CabledPort, cabled_ports
from planner.analysis.connections.cables import device_at_other_end
from planner.analysis.connections.direct_cables import direct_partners
from planner.analysis.connections.joining_links import joining_links
from planner.analysis.connections.port_speeds import BMC_GBPS, port_speed, switch_speed
from planner.analysis.connections.switch_links import switch_links
from planner.analysis.connections.switch_networks import (
    frame_bytes,
    lacking_uplink,
    lacks_link,
    linked_groups,
    needs_flow_control,
    switch_mtu,
    switches_by_network,
)
from planner.core.formatting import NARROW, WRITE_IN, and_list, gbps, number, pluralize
from planner.core.grouping import by_key, common
from planner.core.hosted_arrays import physical_arrays
from planner.core.ownership import with_ownership
from planner.core.plan import Plan
from planner.offers.connectors import OPEN_CONNECTOR, RJ45, cable_type, connector, port_type
from planner.offers.materials import OWNED, Material, join_details, not_set
from planner.offers.owned_cables import is_owned_cable, owned_cables
from planner.offers.pieces import priced_ports
from planner.offers.schema import Piece
from planner.schema import Switch

CABLES_PER_LINK = 2
MEDIA: dict[str | None, str] = {
    "ethernet": "Ethernet",
    "fibre_channel": "Fibre Channel",
    "sas": "SAS",
}
ROUTES: dict[Purpose, str] = {
    "node": "from a server to a switch",
    "array": "from the storage to a switch",
    "node_to_array": "directly from a server to the storage",
    "node_to_node": "directly between two servers",
    "link": "between two switches",
    "stack": "for stacking two switches",
    "site_link": "between switches in different sites",
    "uplink": "from a switch to the client's network",
    "bmc": "from a server's BMC to a switch",
}
PORT_USES: dict[Purpose, str] = {
    "node": "for servers",
    "array": "for storage",
    "link": "for inter-switch links",
    "site_link": "for links between sites",
    "uplink": "for uplinks",
    "bmc": "for BMCs",
}
ADVICE: dict[Purpose, str] = {
    "site_link": "Choose the transceivers and fiber type for the distance between the sites.",
    "uplink": "Ask the client's network team for the speed and connector.",
}


class _CableOrder(NamedTuple):
    """What decides the cable to order, apart from its kind. None is printed as a blank."""

    speed_gbps: float | None = None
    length_metres: float | None = None
    joins_new_devices: bool = False


def switch_line(plan: Plan, piece: Piece, switch: Switch | None) -> Material:
    """Return the line for a switch, or for the switches that the plan still lacks."""
    item = f"{MEDIA[piece.type]} switch" if piece.type else "Switch"
    if switch is None:
        remark = "The switches have not been chosen yet."
        return Material("Switches", item, None, remark=remark, piece=piece)
    specification = join_details(switch.model, *_switch_details(plan, piece, switch))
    uncounted_uses = []
    if switch.name in _switches_without_link(plan) | _switches_in_split_fabrics(plan):
        uncounted_uses.append("links to other switches")
    if switch.name in _switches_without_uplink(plan):
        uncounted_uses.append("uplinks")
    uncounted_uses += _unconnected_storage(plan, switch)
    remark = f"Allow additional ports for {and_list(uncounted_uses)}." if uncounted_uses else ""
    return Material(
        "Switches", item, 1, specification, remark, "Not required", (switch.name,), piece
    )


def owned_switch_line(plan: Plan, line: Material, switch: Switch) -> Material:
    """Word the design's needs as a question, because a plan does not describe a switch's ports."""
    needs = ", ".join(_switch_details(plan, Piece(kind="switch"), switch))
    remark = (
        f"{line.remark} Confirm that it meets the design's needs: {needs}."
        if needs
        else line.remark
    )
    return replace(line, specification=switch.model or "", remark=remark.strip())


def _switch_details(plan: Plan, piece: Piece, switch: Switch) -> Iterator[str]:
    counts = switch_port_counts(plan, switch)
    if counts:
        yield _describe_ports(counts, piece)
        if not switch.owned:
            yield from _switch_connectors(plan, switch, counts)
    if switch.kind == "ethernet" and _has_mixed_speeds(counts):
        yield "speed configurable per port"
    if mtu := switch_mtu(plan, switch.name):
        yield f"jumbo frames of at least {number(frame_bytes(mtu))} bytes"
    if needs_flow_control(plan, switch.name):
        yield "Data Center Bridging (DCB)"
    if any(link.stacked and switch.name in (link.a, link.b) for link in switch_links(plan)):
        yield "stackable"
    if len(switch.power_feeds) > 1:
        yield "redundant power supplies"


def _switch_connectors(plan: Plan, switch: Switch, kinds: Iterable[CableKind]) -> Iterator[str]:
    speeds = sorted({kind.speed_gbps for kind in kinds if kind.speed_gbps})
    if switch.kind == "fibre_channel":
        yield f"{port_type(plan, switch.kind, None)} and licenses for the ports in use"
    elif speeds and not switch.model:
        yield port_type(plan, switch.kind, speeds[-1])
        slowest, fastest = (connector(plan, switch.kind, speeds[end]) for end in (0, -1))
        if slowest == RJ45 != fastest:
            yield f"{RJ45} ports or transceivers for {gbps(speeds[0])}"


def _unconnected_storage(plan: Plan, switch: Switch) -> Iterator[str]:
    """Yield the storage devices that need ports on this kind of switch, but have none assigned."""
    if any(kind.purpose == "node_to_array" for kind in cable_counts(plan)):
        return
    types = ("fibre_channel",) if switch.kind == "fibre_channel" else ("iscsi", "smb")
    for array in physical_arrays(plan):
        if plan.type_of(array) in types and not any(port.switch for port in array.ports):
            yield array.name


def _describe_ports(counts: Mapping[CableKind, int], piece: Piece) -> str:
    """Describe the ports to order for a switch that has ``counts`` cables.

    ``piece`` is the switch as the proposal sells it. If that has enough ports, its size is ordered:
    "24 ports at 25 Gbit/s (the design uses 6 for servers)". Otherwise, the text gives the minimum:
    "at least 6 ports at 25 Gbit/s for servers".
    """
    needed = sum(counts.values())
    if priced_ports(piece) >= needed:
        ports_and_speed = [text.replace(" Gbit/s", f"{NARROW}Gbit/s") for text in piece.inside]
        stated = [] if _has_mixed_speeds(counts) else ports_and_speed
        uses = and_list(f"{count} {_port_use(kind, stated)}" for kind, count in counts.items())
        return f"{' at '.join(ports_and_speed)} (the design uses {uses})"
    minimum = f"at least {pluralize(needed, 'port')}"
    if len(counts) == 1:
        (only_kind,) = counts
        return f"{minimum} {_port_use(only_kind)}"
    uses = and_list(f"{count} {_port_use(kind)}" for kind, count in counts.items())
    return f"{minimum} ({uses})"


def _port_use(kind: CableKind, stated: Collection[str] = ()) -> str:
    """Return a phrase such as "at 25 Gbit/s for servers", without a speed already ``stated``."""
    speed = gbps(kind.speed_gbps)
    if kind.speed_gbps and speed not in stated:
        return f"at {speed} {PORT_USES[kind.purpose]}"
    return PORT_USES[kind.purpose]


def _has_mixed_speeds(kinds: Iterable[CableKind]) -> bool:
    """Return whether servers and storage connect to a switch at more than one speed."""
    device_cables = (kind for kind in kinds if kind.purpose in ("node", "array"))
    return len({kind.speed_gbps for kind in device_cables if kind.speed_gbps}) > 1


def _switches_without_link(plan: Plan) -> set[str]:
    unlinked_networks = (network for network in plan.networks if lacks_link(plan, network))
    return {
        name for network in unlinked_networks for name in switches_by_network(plan)[network.name]
    }


def _switches_in_split_fabrics(plan: Plan) -> set[str]:
    """Return the switches of each SAN fabric that the plan's links do not hold together."""
    fabrics = by_key(
        (switch.fabric.casefold(), switch.name) for switch in plan.switches if switch.fabric
    )
    split_names: set[str] = set()
    for names in fabrics.values():
        reachable_from_first = linked_groups(plan)[names[0]]
        if any(name not in reachable_from_first for name in names):
            split_names.update(names)
    return split_names


def _switches_without_uplink(plan: Plan) -> set[str]:
    return {name for network in plan.networks for name in lacking_uplink(plan, network)}


def cable_lines(plan: Plan) -> Iterator[Material]:
    """Yield the cables that the plan states, and then the usual minimum of those it omits."""
    plan = with_ownership(plan)
    owned = owned_cables(plan)
    for kind, count in owned.items():
        text = _speed_and_route(kind, kind.speed_gbps)
        yield Material(
            OWNED, _cable_name(kind), count, text, "Confirm that the client has these cables."
        )
    ports_by_kind = by_key((kind, port) for port, kind in cable_kinds(plan))
    has_chassis = any(node.chassis for node in plan.nodes)
    for kind, total in (Counter(cable_counts(plan)) - owned).items():
        remark = not_set({"port type": kind.medium})
        if kind.purpose in ("node", "bmc") and has_chassis:
            remark += " Connections inside a chassis need no cable."
        for order, count in _cable_orders(plan, ports_by_kind[kind], total).items():
            yield _cable(plan, kind, order, count, remark)
    yield from _omitted_cables(plan)


def _cable_orders(plan: Plan, ports: Sequence[CabledPort], total: int) -> Mapping[_CableOrder, int]:
    """Describe the ``total`` cables to buy for ``ports``, of which the others reuse a cable."""
    new_ports = [port for port in ports if not is_owned_cable(plan, port)]
    orders = [
        _cable_order(plan, port) for port in (new_ports if len(new_ports) >= total else ports)
    ]
    if len(orders) == total:
        return Counter(orders)
    # Any of the ports may get a new cable, so only the values that they share are certain.
    speeds, lengths, are_new = zip(*orders, strict=True)
    return {_CableOrder(common(speeds), common(lengths), all(are_new)): total}


def _cable_order(plan: Plan, port: CabledPort) -> _CableOrder:
    far_device = device_at_other_end(plan, port)
    has_owned_end = port.device.owned or (far_device and far_device.owned)
    length = port.entered.length_metres
    if partner := direct_partners(plan).get(port.subject):
        length = length or partner.entered.length_metres
    return _CableOrder(port_speed(plan, port), length, not has_owned_end)


def _omitted_cables(plan: Plan) -> Iterator[Material]:
    """Yield the cables for the storage ports, links, uplinks and BMCs that the plan omits."""
    is_direct = any(kind.purpose == "node_to_array" for kind in cable_counts(plan))
    if not is_direct and any(not (array.ports or array.owned) for array in physical_arrays(plan)):
        yield _cable(
            plan, CableKind("array", None), _CableOrder(), None, "Order one cable per storage port."
        )
    remark = "The quantity assumes two cables per link."
    for kind, links in _omitted_links(plan).items():
        order = _CableOrder(kind.speed_gbps, joins_new_devices=not _owned_switches(plan))
        yield _cable(plan, kind, order, CABLES_PER_LINK * links, remark)
    if switches := _switches_without_uplink(plan) - _owned_switches(plan):
        remark = "The quantity assumes one uplink per switch."
        yield _cable(plan, CableKind("uplink", "ethernet"), _CableOrder(), len(switches), remark)
    connected = {port.device.name for port in cabled_ports(plan) if port.name == BMC}
    unconnected_nodes = (
        node for node in plan.nodes if node.name not in connected and not node.owned
    )
    if count := len({(node.chassis or node.name).casefold() for node in unconnected_nodes}):
        unit = "server or chassis" if any(node.chassis for node in plan.nodes) else "server"
        remark = f"The quantity assumes one cable per {unit}."
        order = _CableOrder(BMC_GBPS, joins_new_devices=True)
        yield _cable(plan, CableKind("bmc", "ethernet"), order, count, remark)


def _owned_switches(plan: Plan) -> set[str]:
    return {switch.name for switch in plan.switches if switch.owned}


def _omitted_links(plan: Plan) -> Counter[CableKind]:
    """Count the links that would join the switches of each network and of each SAN fabric."""
    owned_switches = _owned_switches(plan)
    kind_by_pair = {}
    for medium, names in _switches_to_join(plan):
        for pair, purpose in joining_links(plan, names):
            if not owned_switches.issuperset(pair):
                kind_by_pair[pair] = CableKind(purpose, medium, switch_speed(plan, pair))
    return Counter(kind_by_pair[pair] for pair in sorted(kind_by_pair))


def _switches_to_join(plan: Plan) -> Iterator[tuple[Medium, Iterable[str]]]:
    """Yield the medium and the names of each set of switches that lacks links."""
    unlinked_sets = {
        switches_by_network(plan)[network.name]
        for network in plan.networks
        if lacks_link(plan, network)
    }
    for names in unlinked_sets:
        is_part_of_larger_set = any(names < other for other in unlinked_sets)
        if not is_part_of_larger_set:
            yield "ethernet", names
    split_names = _switches_in_split_fabrics(plan)
    switches = (switch for switch in plan.switches if switch.name in split_names)
    fabrics = by_key(((switch.fabric or "").casefold(), switch.name) for switch in switches)
    for members in fabrics.values():
        yield "fibre_channel", members


def _cable(
    plan: Plan, kind: CableKind, order: _CableOrder, count: int | None, remark: str
) -> Material:
    speed = order.speed_gbps
    details = [gbps(speed) if speed else f"{WRITE_IN}{NARROW}Gbit/s"]
    if kind.purpose == "stack":
        details = ["The switch vendor's cable"]
    elif kind.purpose == "site_link":
        details.append(f"fiber type {WRITE_IN}")
    else:
        details.append(
            cable_type(plan, kind.medium, speed) if order.joins_new_devices else OPEN_CONNECTOR
        )
    length = number(order.length_metres) if order.length_metres else WRITE_IN
    return Material(
        "Cables",
        _cable_name(kind),
        count,
        join_details(*details, f"{length}{NARROW}m", ROUTES[kind.purpose]),
        f"{remark} {ADVICE.get(kind.purpose, '')}".strip(),
        brief=_speed_and_route(kind, speed),
    )


def _cable_name(kind: CableKind) -> str:
    return f"{MEDIA[kind.medium]} cable" if kind.medium else "Cable"


def _speed_and_route(kind: CableKind, speed: float | None) -> str:
    return join_details(speed and gbps(speed), ROUTES[kind.purpose])
