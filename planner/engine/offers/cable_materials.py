"""The cables in a bill of materials."""

from collections import Counter
from collections.abc import Iterator, Mapping, Sequence
from typing import NamedTuple

from planner.engine.analysis.connections.cable_counts import (
    CableKind,
    Purpose,
    cable_counts,
    cable_kinds,
)
from planner.engine.analysis.connections.cabled_ports import BMC, CabledPort, cabled_ports
from planner.engine.analysis.connections.cables import device_at_other_end
from planner.engine.analysis.connections.direct_cables import direct_partners
from planner.engine.analysis.connections.joining_links import CABLES_PER_LINK
from planner.engine.analysis.connections.port_speeds import BMC_GBPS, port_speed
from planner.engine.core.grouping import by_key, common
from planner.engine.core.hardware.hosted_arrays import physical_arrays
from planner.engine.core.hardware.rooms import site_noun
from planner.engine.core.plan import Plan
from planner.engine.core.running.ownership import with_ownership
from planner.engine.core.text.formatting import NARROW, WRITE_IN, gbps, number
from planner.engine.offers.connectors import OPEN_CONNECTOR, cable_type
from planner.engine.offers.materials import OWNED, Material, join_details, not_set
from planner.engine.offers.omitted_links import omitted_links
from planner.engine.offers.owned_cables import is_owned_cable, is_owned_port, owned_cables
from planner.engine.offers.switch_materials import (
    MEDIA,
    switches_without_uplink,
)
from planner.engine.offers.temporary_cables import temporary_cables
from planner.engine.schema import StorageArray

ROUTES: dict[Purpose, str] = {
    "node": "from a server to a switch",
    "array": "from the storage to a switch",
    "node_to_array": "directly from a server to the storage",
    "node_to_node": "directly between two servers",
    "link": "between two switches",
    "stack": "for stacking two switches",
    "site_link": "between switches in different {site}s",
    "uplink": "from a switch to the client's network",
    "bmc": "from a server's BMC to a switch",
    "management": "from a server's BMC to the client's management switch",
    "temporary": "to link an old and a new switch during the work",
}
ADVICE: dict[Purpose, str] = {
    "site_link": "Choose the transceivers and fiber type for the distance between the {site}s.",
    "uplink": "Ask the client's network team for the speed and connector.",
}


class _CableOrder(NamedTuple):
    """What decides the cable to order, apart from its kind. None is printed as a blank."""

    speed_gbps: float | None = None
    length_metres: float | None = None
    has_known_ends: bool = False


def cable_lines(plan: Plan) -> Iterator[Material]:
    """Yield the cables that the plan states, and then the usual minimum of those it omits."""
    plan = with_ownership(plan)
    owned = owned_cables(plan)
    for kind, count in owned.items():
        text = _speed_and_route(plan, kind, kind.speed_gbps)
        yield Material(
            OWNED, _cable_name(kind), count, text, "Confirm that the client has these cables."
        )
    ports_by_kind = by_key((kind, port) for port, kind in cable_kinds(plan))
    has_chassis = any(node.chassis for node in plan.nodes)
    for kind, total in (Counter(cable_counts(plan)) - owned).items():
        remark = not_set({"port type": kind.medium})
        if kind.purpose in ("node", "bmc", "management") and has_chassis:
            remark += " Connections inside a chassis need no cable."
        for order, count in _cable_orders(plan, ports_by_kind[kind], total).items():
            yield _cable(plan, kind, order, count, remark)
    yield from _omitted_cables(plan)
    for kind, count in temporary_cables(plan).items():
        remark = "The quantity allows one cable for each old switch that may need such a link."
        yield _cable(plan, kind, _CableOrder(kind.speed_gbps), count, remark)


def _cable_orders(plan: Plan, ports: Sequence[CabledPort], total: int) -> Mapping[_CableOrder, int]:
    """Describe the ``total`` cables to buy for ``ports``, of which the others reuse a cable."""
    new_ports = [port for port in ports if not is_owned_cable(plan, port)]
    orders = [
        _cable_order(plan, port) for port in (new_ports if len(new_ports) >= total else ports)
    ]
    if len(orders) == total:
        return Counter(orders)
    # Any of the ports may get a new cable, so only the values that they share are certain.
    speeds, lengths, are_known = zip(*orders, strict=True)
    return {_CableOrder(common(speeds), common(lengths), all(are_known)): total}


def _cable_order(plan: Plan, port: CabledPort) -> _CableOrder:
    far_device = device_at_other_end(plan, port)
    is_far_end_owned = far_device and far_device.owned
    length = port.entered.length_metres
    if partner := direct_partners(plan).get(port.subject):
        length = length or partner.entered.length_metres
        is_far_end_owned = is_owned_port(plan, partner)
    has_owned_end = is_owned_port(plan, port) or is_far_end_owned
    has_named_array = any(_has_own_connectors(plan, end) for end in (port.device, far_device))
    return _CableOrder(port_speed(plan, port), length, not (has_owned_end or has_named_array))


def _has_own_connectors(plan: Plan, device: object) -> bool:
    """Return whether a device is an Ethernet array whose model decides on its connectors."""
    is_named_array = isinstance(device, StorageArray) and device.model
    return bool(is_named_array) and device in plan.arrays_of("iscsi", "smb")


def _omitted_cables(plan: Plan) -> Iterator[Material]:
    """Yield the cables for the storage ports, links, uplinks and BMCs that the plan omits."""
    is_direct = any(kind.purpose == "node_to_array" for kind in cable_counts(plan))
    if not is_direct and any(not (array.ports or array.owned) for array in physical_arrays(plan)):
        yield _cable(
            plan, CableKind("array", None), _CableOrder(), None, "Order one cable per storage port."
        )
    remark = "The quantity assumes two cables per link."
    for kind, links in Counter(omitted_links(plan).values()).items():
        order = _CableOrder(kind.speed_gbps, has_known_ends=not _owned_switches(plan))
        yield _cable(plan, kind, order, CABLES_PER_LINK * links, remark)
    if switches := switches_without_uplink(plan) - _owned_switches(plan):
        remark = "The quantity assumes one uplink per switch."
        yield _cable(plan, CableKind("uplink", "ethernet"), _CableOrder(), len(switches), remark)
    connected = {port.device.name for port in cabled_ports(plan) if port.name == BMC}
    unconnected_nodes = (
        node for node in plan.nodes if node.name not in connected and not node.owned
    )
    if count := len({(node.chassis or node.name).casefold() for node in unconnected_nodes}):
        unit = "server or chassis" if any(node.chassis for node in plan.nodes) else "server"
        remark = f"The quantity assumes one cable per {unit}."
        order = _CableOrder(BMC_GBPS, has_known_ends=True)
        yield _cable(plan, CableKind("management", "ethernet"), order, count, remark)


def _owned_switches(plan: Plan) -> set[str]:
    return {switch.name for switch in plan.switches if switch.owned}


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
            cable_type(plan, kind.medium, speed) if order.has_known_ends else OPEN_CONNECTOR
        )
    length = number(order.length_metres) if order.length_metres else WRITE_IN
    advice = ADVICE.get(kind.purpose, "").format(site=site_noun(plan))
    return Material(
        "Cables",
        _cable_name(kind),
        count,
        join_details(*details, f"{length}{NARROW}m", _route(plan, kind)),
        f"{remark} {advice}".strip(),
        brief=_speed_and_route(plan, kind, speed),
        speed_gbps=speed,
        supplies="cables",
    )


def _cable_name(kind: CableKind) -> str:
    return f"{MEDIA[kind.medium]} cable" if kind.medium else "Cable"


def _route(plan: Plan, kind: CableKind) -> str:
    return ROUTES[kind.purpose].format(site=site_noun(plan))


def _speed_and_route(plan: Plan, kind: CableKind, speed: float | None) -> str:
    return join_details(speed and gbps(speed), _route(plan, kind))
