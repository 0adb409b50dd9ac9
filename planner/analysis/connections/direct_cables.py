"""Matches the two ends of each direct cable, which connects ports without a switch."""

from collections.abc import Iterable, Mapping

from planner.analysis.connections.cabled_ports import CabledPort, cabled_ports
from planner.core.caching import once_per_plan
from planner.core.grouping import by_key
from planner.core.plan import Plan
from planner.schema import Node, StorageArray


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
    loose = [port for port in cabled_ports(plan) if port.loose]
    by_name = by_key((_normalize(f"{port.device.name} {port.name}"), port) for port in loose)
    by_text = by_key((_normalize(port.switch_port), port) for port in loose)
    on_arrays = [port for port in loose if isinstance(port.device, StorageArray)]
    found: dict[str, CabledPort] = {}
    for port in loose:
        text = _normalize(port.switch_port)
        named = by_name.get(text) or [each for each in on_arrays if _is_short_for(text, each)]
        named = named or _find_candidates(port, by_text[text])
        if len(named) != 1 or named[0].device is port.device:
            continue
        if _normalize(named[0].switch_port) in (
            "",
            text,
            _normalize(f"{port.device.name} {port.name}"),
        ):
            found.setdefault(port.subject, named[0])
            found.setdefault(named[0].subject, port)
    return {
        subject: partner
        for subject, partner in found.items()
        if found[partner.subject].subject == subject
    }


def _normalize(text: str | None) -> str:
    return " ".join((text or "").split()).casefold()


def _is_short_for(text: str, port: CabledPort) -> bool:
    """Return whether ``text`` abbreviates the port, as ``MSA A1`` does for port A1 of MSA01."""
    start = text.removesuffix(f" {_normalize(port.name)}")
    return bool(start) and start != text and _normalize(port.device.name).startswith(start)


def _find_candidates(port: CabledPort, others: Iterable[CabledPort]) -> list[CabledPort]:
    """Return the ports in ``others`` that could be directly cabled to ``port``.

    If some of them have the same name as ``port``, only those are returned.
    """
    found = [each for each in others if _may_share_a_cable(port, each)]
    return [each for each in found if _normalize(each.name) == _normalize(port.name)] or found


def _may_share_a_cable(one: CabledPort, other: CabledPort) -> bool:
    """Return whether two ports with the same ``switch_port`` text could be cabled together.

    They must be on different nodes and serve the same networks, virtual switches or fabrics. The
    text must not be just a port number.
    """
    return (
        isinstance(one.device, Node)
        and isinstance(other.device, Node)
        and one.device is not other.device
        and bool(one.uses)
        and one.uses == other.uses
        and (not one.switch_port or any(map(str.isalpha, one.switch_port)))
    )
