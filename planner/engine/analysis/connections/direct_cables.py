"""Matches the two ends of each direct cable, which connects ports without a switch.

On such a port, ``switch_port`` is free text that describes the other end, such as ``HV02 NIC3``.
A port's ``subject`` is its path in the plan.
"""

from collections.abc import Iterable, Iterator, Mapping

from planner.engine.analysis.connections.array_cables import ArrayCable, is_short_for, normalize
from planner.engine.analysis.connections.cabled_ports import CabledPort, cabled_ports
from planner.engine.analysis.connections.storage_paths import array_cables
from planner.engine.core.caching import once_per_plan
from planner.engine.core.grouping import by_key
from planner.engine.core.paths import path
from planner.engine.core.plan import Plan
from planner.engine.schema import Hba, Nic, Node, StorageArray


@once_per_plan
def second_ends(plan: Plan) -> frozenset[str]:
    """Return the plan path of one port of each direct cable, so that duplicates can be skipped.

    Of a cable's two ports, this is the one that comes later in ``cabled_ports``.
    """
    order = {port.subject: index for index, port in enumerate(cabled_ports(plan))}
    return frozenset(
        subject
        for subject, partner in direct_partners(plan).items()
        if order[subject] > order[partner.subject]
    )


@once_per_plan
def direct_partners(plan: Plan) -> Mapping[str, CabledPort]:
    """Map the plan path of each directly cabled port to the port at its cable's other end.

    Ports whose other end cannot be identified are omitted.
    """
    array_partners = _array_partners(plan)
    storage_ports = {_start_subject(cable) for cable in array_cables(plan).values()}
    storage_ports.update(array_partners)
    other_ports = [
        port for port in cabled_ports(plan) if port.loose and port.subject not in storage_ports
    ]

    partners: dict[str, CabledPort] = {}
    for port, partner in _matching_ports(other_ports):
        partners.setdefault(port.subject, partner)
        partners.setdefault(partner.subject, port)
    # If several ports name the same partner, only the first of them keeps it.
    mutual_partners = {
        subject: partner
        for subject, partner in partners.items()
        if partners[partner.subject].subject == subject
    }
    return array_partners | mutual_partners


def _matching_ports(ports: list[CabledPort]) -> Iterator[tuple[CabledPort, CabledPort]]:
    """Pair each port with the one that its ``switch_port`` text identifies.

    The text may name the other port, abbreviate an array's port, or be the same at both ends.
    """
    by_name = by_key((_full_name(port), port) for port in ports)
    by_text = by_key((normalize(port.switch_port), port) for port in ports)
    array_ports = [port for port in ports if isinstance(port.device, StorageArray)]
    for port in ports:
        text = normalize(port.switch_port)
        candidates = (
            by_name.get(text)
            or [other for other in array_ports if is_short_for(text, other.device.name, other.name)]
            or _find_candidates(port, by_text[text])
        )
        if len(candidates) != 1:
            continue
        partner = candidates[0]
        partner_agrees = normalize(partner.switch_port) in ("", text, _full_name(port))
        if partner_agrees and partner.device is not port.device:
            yield port, partner


def _full_name(port: CabledPort) -> str:
    return normalize(f"{port.device.name} {port.name}")


def direct_partner(plan: Plan, node: Node, port: Nic | Hba) -> CabledPort | None:
    """Return the port at the other end of a node port's direct cable, if it is known."""
    kind = "nics" if isinstance(port, Nic) else "hbas"
    return direct_partners(plan).get(path("nodes", node.name, kind, port.name))


@once_per_plan
def spare_array_ports(plan: Plan) -> frozenset[str]:
    """Return the plan path of each port that stays empty on a directly cabled array."""
    used_ends = [cable.end for cable in array_cables(plan).values() if cable.end]
    spare_ports = set()
    for array in plan.storage.arrays:
        used_ports = {end.port.name for end in used_ends if end.array.name == array.name}
        if not used_ports or any(port.switch for port in array.ports):
            continue
        for port in array.ports:
            if not (port.name in used_ports or port.switch_port or port.cable):
                spare_ports.add(path("storage", "arrays", array.name, "ports", port.name))
    return frozenset(spare_ports)


def _array_partners(plan: Plan) -> dict[str, CabledPort]:
    """Return both ends of each cable to an array, the same that the storage paths use.

    A suggested cable is left out if the plan describes its other end in words that name no port.
    """
    ports = {port.subject: port for port in cabled_ports(plan)}
    partners = {}
    for cable in array_cables(plan).values():
        if cable.end is None:
            continue
        start = ports[_start_subject(cable)]
        end = ports[path("storage", "arrays", cable.end.array.name, "ports", cable.end.port.name)]
        is_described = bool(start.switch_port or end.switch_port)
        if start.subject not in partners and (cable.named or not is_described):
            partners[start.subject] = end
            partners[end.subject] = start
    return partners


def _start_subject(cable: ArrayCable) -> str:
    return path("nodes", cable.start.node.name, cable.start.kind, cable.start.port.name)


def _find_candidates(port: CabledPort, others: Iterable[CabledPort]) -> list[CabledPort]:
    """Return the ports in ``others`` that could be directly cabled to ``port``.

    If some of them have the same name as ``port``, only those are returned.
    """
    candidates = [other for other in others if _may_share_a_cable(port, other)]
    namesakes = [other for other in candidates if normalize(other.name) == normalize(port.name)]
    return namesakes or candidates


def _may_share_a_cable(port: CabledPort, other: CabledPort) -> bool:
    """Return whether two ports with the same ``switch_port`` text could be cabled together.

    They must be NICs on different nodes and serve the same networks or virtual switches. The text
    must not be just a port number.
    """
    return (
        "nics" in port.place
        and "nics" in other.place
        and port.device is not other.device
        and bool(port.uses)
        and port.uses == other.uses
        and (not port.switch_port or any(map(str.isalpha, port.switch_port)))
    )
