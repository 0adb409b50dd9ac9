"""Counts how many of a plan's cables the client already has."""

from collections import Counter
from dataclasses import replace
from functools import partial

from planner.engine.analysis.connections.cable_counts import CableKind, cable_counts, count_cables
from planner.engine.analysis.connections.cabled_ports import BMC, CabledPort
from planner.engine.analysis.connections.direct_cables import direct_partners
from planner.engine.analysis.failures.components import powered_components
from planner.engine.core.paths import part_at
from planner.engine.core.plan import Plan
from planner.engine.core.running.baseline import existing_device, retired_devices
from planner.engine.core.running.ownership import added_cards
from planner.engine.schema import ArrayPort, Hba, Nic, Node, StorageArray, Switch


def owned_cables(plan: Plan) -> Counter[CableKind]:
    """Count the planned cables that need not be bought. ``plan`` comes from ``with_ownership``."""
    if plan.baseline is None:
        return Counter(count_cables(plan, partial(is_owned_cable, plan)))
    spare = _reusable_cables(plan, plan.baseline)
    planned = Counter(cable_counts(plan))
    kept = planned & spare
    spare -= kept
    for kind in planned:
        for old_kind in spare:
            if _can_serve_as(old_kind, kind):
                moved = min(planned[kind] - kept[kind], spare[old_kind])
                kept[kind] += moved
                spare[old_kind] -= moved
    return +kept


def _reusable_cables(plan: Plan, baseline: Plan) -> Counter[CableKind]:
    """Count today's cables. A retired device needs its own until its successor runs."""
    retired = retired_devices(plan)

    def is_reusable(port: CabledPort) -> bool:
        far_switch = baseline.switch_by_name.get((port.switch or "").casefold())
        if isinstance(port.device, Switch) and far_switch in retired:
            return False
        return port.name != BMC and port.device not in retired

    def is_taken_for_granted(port: CabledPort) -> bool:
        """Return whether a running device has this cable, even if the baseline omits it."""
        old = existing_device(plan, port.device)
        if isinstance(old, Switch):
            return port.switch is None and old.uplink_cables is None
        if isinstance(old, StorageArray):
            return not old.ports
        return old is not None and port.name == BMC

    cables = Counter(count_cables(baseline, is_reusable))
    cables.update(count_cables(plan, is_taken_for_granted))
    return cables


def _can_serve_as(old: CableKind, kind: CableKind) -> bool:
    if old.speed_gbps is None or kind.speed_gbps is None:
        return replace(old, speed_gbps=kind.speed_gbps) == kind
    return replace(old, purpose=kind.purpose) == kind


def is_owned_cable(plan: Plan, port: CabledPort) -> bool:
    """Return whether a port's cable is marked as the client's, or joins two owned devices."""
    part = part_at(plan, port.place)
    if (
        port.device.owned
        and isinstance(part, Nic | Hba | ArrayPort)
        and part.owned_cable is not None
    ):
        return part.owned_cable
    if not is_owned_port(plan, port):
        return False
    if switch := plan.switch_by_name.get((port.switch or "").casefold()):
        return bool(switch.owned)
    if partner := direct_partners(plan).get(port.subject):
        return bool(partner.device.owned)
    if isinstance(port.device, Switch):  # An uplink leads to the client's own network.
        return True
    # The other end is unknown, so it is the client's only if all hardware is.
    return all(component.owned for component in powered_components(plan))


def is_owned_port(plan: Plan, port: CabledPort) -> bool:
    part = part_at(plan, port.place)
    device = port.device
    if isinstance(device, Node) and any(part in card for card in added_cards(device)):
        return False
    is_added_to_array = isinstance(part, ArrayPort) and part.owned is False
    return bool(device.owned) and not is_added_to_array
