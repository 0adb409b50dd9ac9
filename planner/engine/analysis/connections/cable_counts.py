"""Counts a plan's cables by purpose, type and speed, and the switch ports that they occupy."""

import math
from collections import Counter
from collections.abc import Callable, Mapping
from dataclasses import dataclass, replace
from typing import Literal, get_args

from planner.engine.analysis.connections.cabled_ports import CabledPort, cabled_ports
from planner.engine.analysis.connections.direct_cables import direct_partners, second_ends
from planner.engine.analysis.connections.storage_paths import array_cables
from planner.engine.analysis.connections.switch_links import switch_links
from planner.engine.core.caching import once_per_plan
from planner.engine.core.hardware.link_speeds import link_gbps
from planner.engine.core.paths import part_at
from planner.engine.core.plan import Plan
from planner.engine.schema import Hba, Nic, Node, StorageArray, Switch

Purpose = Literal[
    "node",  # from a node to a switch
    "array",  # from an array to a switch
    "node_to_array",
    "node_to_node",
    "link",  # between two switches in one site
    "stack",
    "site_link",  # between two switches in different sites
    "uplink",
    "bmc",
    "management",  # from a BMC to a switch that is not in the plan
    "temporary",  # between a retired switch and a new one
]
Medium = Literal["ethernet", "fibre_channel", "sas"]
MEDIA: dict[str | None, Medium] = {
    "ethernet": "ethernet",
    "iscsi": "ethernet",
    "fcoe": "ethernet",
    "smb": "ethernet",
    "fibre_channel": "fibre_channel",
    "sas": "sas",
}


@dataclass(frozen=True, slots=True)
class CableKind:
    """What identical cables have in common. A value is None if the plan does not state it."""

    purpose: Purpose
    medium: Medium | None
    speed_gbps: float | None = None


@once_per_plan
def cable_counts(plan: Plan) -> Mapping[CableKind, int]:
    """Return the number of cables of each kind, in the order of ``Purpose``."""
    return count_cables(plan, lambda _: True)


def count_cables(plan: Plan, is_counted: Callable[[CabledPort], bool]) -> Mapping[CableKind, int]:
    """Count the cables of each kind, given a test that receives one end of each cable.

    Direct ports whose other end the plan does not name are taken to be cabled to each other.
    """
    counts: Counter[CableKind] = Counter()
    unpaired: Counter[CableKind] = Counter()
    for port, kind in cable_kinds(plan):
        if not is_counted(port):
            continue
        if kind.purpose == "node_to_node" and port.subject not in direct_partners(plan):
            unpaired[kind] += 1
        else:
            counts[kind] += 1
    counts.update({kind: math.ceil(ends / 2) for kind, ends in unpaired.items()})
    return _sort_counts(counts)


def switch_port_counts(plan: Plan, switch: Switch) -> Mapping[CableKind, int]:
    """Return the number of cables of each kind that end at a switch, without stacking cables."""
    counts: Counter[CableKind] = Counter()
    for port, kind in cable_kinds(plan):
        if kind.purpose != "stack" and port.ends_at(switch):
            counts[replace(kind, medium=None)] += 1
    return _sort_counts(counts)


def _sort_counts(counts: Counter[CableKind]) -> dict[CableKind, int]:
    """Sort the counts by purpose and speed, so that equal switches get the same description."""
    purposes = get_args(Purpose)
    kinds = sorted(
        counts,
        key=lambda kind: (purposes.index(kind.purpose), kind.medium or "", kind.speed_gbps or 0),
    )
    return {kind: counts[kind] for kind in kinds}


@once_per_plan
def cable_kinds(plan: Plan) -> tuple[tuple[CabledPort, CableKind], ...]:
    """Return one end of each cable with its kind. Devices that share a port share the cable."""
    by_socket: dict[tuple[str, ...], tuple[CabledPort, CableKind]] = {}
    for port in cabled_ports(plan):
        if port.subject in second_ends(plan):
            continue
        if kind := _cable_kind(plan, port):
            by_socket.setdefault(port.socket, (port, kind))
    return tuple(by_socket.values())


def _cable_kind(plan: Plan, port: CabledPort) -> CableKind | None:
    """Return the kind of a port's cable, or None if the port stays empty."""
    part = part_at(plan, port.place)
    if isinstance(part, Nic | Hba):
        return _adapter_cable_kind(plan, port, part)
    device = port.device
    if isinstance(device, Node):
        return CableKind("bmc" if port.switch else "management", "ethernet")
    if isinstance(device, StorageArray):
        if port.switch or _awaits_switches(plan, device):
            return CableKind("array", MEDIA.get(plan.type_of(device)))
        return None
    return CableKind(_switch_purpose(plan, device, port.switch), MEDIA.get(device.kind))


def _adapter_cable_kind(plan: Plan, port: CabledPort, adapter: Nic | Hba) -> CableKind | None:
    medium = MEDIA.get(adapter.kind) if isinstance(adapter, Hba) else "ethernet"
    is_direct = port.loose or (medium == "sas" and not port.switch)
    if is_direct:
        purpose: Purpose = (
            "node_to_array" if _leads_to_array(plan, port, adapter) else "node_to_node"
        )
        return CableKind(purpose, medium, adapter.speed_gbps)
    if port.switch or port.uses:
        return CableKind("node", medium, link_gbps(plan, adapter))
    return None


def _leads_to_array(plan: Plan, port: CabledPort, part: Nic | Hba) -> bool:
    if partner := direct_partners(plan).get(port.subject):
        return isinstance(partner.device, StorageArray)
    return isinstance(part, Hba) or any(
        cable.start.port is part for cable in array_cables(plan).values()
    )


def _awaits_switches(plan: Plan, array: StorageArray) -> bool:
    """Return whether an array is not cabled directly, and none of its ports has a switch yet."""
    kind = plan.type_of(array)
    is_direct = kind == "sas" or any(
        cable.start.storage == kind for cable in array_cables(plan).values()
    )
    return not is_direct and not any(port.switch for port in array.ports)


def _switch_purpose(plan: Plan, switch: Switch, other: str | None) -> Purpose:
    if other is None:
        return "uplink"
    sites = (switch.site, plan.switch_by_name[other.casefold()].site)
    if len({site.casefold() for site in sites if site}) > 1:
        return "site_link"
    link = next(link for link in switch_links(plan) if (link.a, link.b) == (switch.name, other))
    return "stack" if link.stacked else "link"
