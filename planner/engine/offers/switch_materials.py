"""The switches in a bill of materials."""

from collections.abc import Collection, Iterable, Iterator, Mapping
from dataclasses import replace

from planner.engine.analysis.connections.cable_counts import (
    CableKind,
    Purpose,
    cable_counts,
)
from planner.engine.analysis.connections.port_overlap import port_overlap
from planner.engine.analysis.connections.switch_links import switch_links
from planner.engine.analysis.connections.switch_networks import (
    frame_bytes,
    lacking_uplink,
    needs_flow_control,
    switch_mtu,
)
from planner.engine.core.hardware.hosted_arrays import physical_arrays
from planner.engine.core.hardware.link_speeds import suitable_model
from planner.engine.core.hardware.rooms import site_noun
from planner.engine.core.plan import Plan
from planner.engine.core.text.formatting import NARROW, and_list, gbps, number, pluralize
from planner.engine.offers.connectors import connector, fits, port_type
from planner.engine.offers.materials import Material, join_details
from planner.engine.offers.pieces import priced_ports
from planner.engine.offers.schema import Piece
from planner.engine.offers.switch_sizes import ordered_size, port_counts
from planner.engine.schema import Switch

MEDIA: dict[str | None, str] = {
    "ethernet": "Ethernet",
    "fibre_channel": "Fibre Channel",
    "sas": "SAS",
}
PORT_USES: dict[Purpose, str] = {
    "node": "for servers",
    "array": "for storage",
    "link": "for inter-switch links",
    "site_link": "for links between {site}s",
    "uplink": "for uplinks",
    "bmc": "for BMCs",
}


def switch_line(plan: Plan, piece: Piece, switch: Switch | None) -> Material:
    """Return the line for a switch, or for the switches that the plan still lacks."""
    item = f"{MEDIA[piece.type]} switch" if piece.type else "Switch"
    if switch is None:
        remark = "The switches have not been chosen yet."
        return Material("Switches", item, None, remark=remark, piece=piece)
    specification = join_details(
        suitable_model(plan, switch), *_switch_details(plan, piece, switch)
    )
    uncounted_uses = []
    if switch.name in switches_without_uplink(plan):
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
    overlap = port_overlap(plan, switch)
    if overlap and overlap.total > overlap.afterward:
        remark += f" Until the old cables are removed, it needs {overlap.total} ports."
    return replace(line, specification=switch.model or "", remark=remark.strip())


def _switch_details(plan: Plan, piece: Piece, switch: Switch) -> Iterator[str]:
    counts = port_counts(plan, switch)
    if counts:
        yield _describe_ports(plan, counts, piece)
        if not switch.owned:
            yield from _switch_connectors(plan, switch)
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


def _switch_connectors(plan: Plan, switch: Switch) -> Iterator[str]:
    size = ordered_size(plan, switch)
    speeds = sorted(size.speeds, reverse=True) if size else []
    if switch.kind == "fibre_channel":
        yield f"{port_type(plan, switch.kind, None)} and licenses for the ports in use"
    elif speeds and not suitable_model(plan, switch):
        yield port_type(plan, switch.kind, speeds[0])
        offered = [connector(plan, switch.kind, speeds[0])]
        for speed in speeds[1:]:
            plug = connector(plan, switch.kind, speed)
            if plug and not any(fits(plug, socket) for socket in offered):
                offered.append(plug)
                yield f"{plug} ports or transceivers for {gbps(speed)}"


def _unconnected_storage(plan: Plan, switch: Switch) -> Iterator[str]:
    """Yield the storage devices that need ports on this kind of switch, but have none assigned."""
    if any(kind.purpose == "node_to_array" for kind in cable_counts(plan)):
        return
    types = ("fibre_channel",) if switch.kind == "fibre_channel" else ("iscsi", "smb")
    for array in physical_arrays(plan):
        if plan.type_of(array) in types and not any(port.switch for port in array.ports):
            yield array.name


def _describe_ports(plan: Plan, counts: Mapping[CableKind, int], piece: Piece) -> str:
    """Describe the ports to order for a switch that has ``counts`` cables.

    ``piece`` is the switch as the proposal sells it. If that has enough ports, its size is ordered:
    "24 ports at 25 Gbit/s (the design uses 6 for servers)". Otherwise, the text gives the minimum:
    "at least 6 ports at 25 Gbit/s for servers".
    """
    needed = sum(counts.values())
    if priced_ports(piece) >= needed:
        ports_and_speed = [text.replace(" Gbit/s", f"{NARROW}Gbit/s") for text in piece.inside]
        stated = [] if _has_mixed_speeds(counts) else ports_and_speed
        uses = and_list(
            f"{count} {_port_use(plan, kind, stated)}" for kind, count in counts.items()
        )
        return f"{' at '.join(ports_and_speed)} (the design uses {uses})"
    minimum = f"at least {pluralize(needed, 'port')}"
    if len(counts) == 1:
        (only_kind,) = counts
        return f"{minimum} {_port_use(plan, only_kind)}"
    uses = and_list(f"{count} {_port_use(plan, kind)}" for kind, count in counts.items())
    return f"{minimum} ({uses})"


def _port_use(plan: Plan, kind: CableKind, stated: Collection[str] = ()) -> str:
    """Return a phrase such as "at 25 Gbit/s for servers", without a speed already ``stated``."""
    use = PORT_USES[kind.purpose].format(site=site_noun(plan))
    speed = gbps(kind.speed_gbps)
    if kind.speed_gbps and speed not in stated:
        return f"at {speed} {use}"
    return use


def _has_mixed_speeds(kinds: Iterable[CableKind]) -> bool:
    """Return whether servers and storage connect to a switch at more than one speed."""
    device_cables = (kind for kind in kinds if kind.purpose in ("node", "array"))
    return len({kind.speed_gbps for kind in device_cables if kind.speed_gbps}) > 1


def switches_without_uplink(plan: Plan) -> set[str]:
    return {name for network in plan.networks for name in lacking_uplink(plan, network)}
