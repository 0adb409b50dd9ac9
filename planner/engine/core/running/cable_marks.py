"""Records which cables the client has when a plan without a baseline recables an owned device.

By default, a cable is the client's if the hardware on both of its ends is. ``owned_cable`` marks
the exceptions: a cable that moves to new hardware, and an added one between existing ports.
"""

from collections import Counter
from dataclasses import replace

from planner.engine.core.editing.assumptions import is_assumed
from planner.engine.core.hardware.host_ports import is_direct
from planner.engine.core.plan import Plan
from planner.engine.schema import ArrayPort, Hba, Nic

AnyPort = Nic | Hba | ArrayPort


def with_cables_marked[Port: (Nic, Hba, ArrayPort)](
    before: Plan, old_ports: tuple[Port, ...], after: Plan, ports: tuple[Port, ...], *, buys: bool
) -> tuple[Port, ...]:
    """Share out the client's cables among a device's ports, first to those that had one.

    An added cable between existing ports is a purchase only if the edit ``buys``, or if it replaces
    one that was.
    """
    old_cables = [port for port in old_ports if _is_cabled(port)]
    owned_cables = [port for port in old_cables if _has_owned_cable(before, after, port)]
    spare_counts = Counter(map(_cable_type, owned_cables))
    names_with_cable = {port.name for port in owned_cables}
    buys = buys or any(
        port not in owned_cables and not _led_to_guessed_switch(before, port) for port in old_cables
    )

    marks = {}
    for port in sorted(
        filter(_is_cabled, ports), key=lambda port: port.name not in names_with_cable
    ):
        is_owned = spare_counts[_cable_type(port)] > 0
        spare_counts[_cable_type(port)] -= 1
        if is_owned != _joins_owned(after, port) and (is_owned or buys):
            marks[port.name] = is_owned
    return tuple(replace(port, owned_cable=marks.get(port.name)) for port in ports)


def _is_cabled(port: AnyPort) -> bool:
    """Return whether a port has a cable. A direct one to an array is counted at the node."""
    return bool(port.switch) or (not isinstance(port, ArrayPort) and is_direct(port))


def _led_to_guessed_switch(before: Plan, port: AnyPort) -> bool:
    """Return whether a cable counted as new only because nobody had described its switch."""
    if not port.switch or False in (port.owned, port.owned_cable):
        return False
    return is_assumed(before, "switches", port.switch, "kind")


def _cable_type(port: AnyPort) -> tuple[str | None, float | None]:
    if isinstance(port, ArrayPort):
        return None, None
    return port.kind if isinstance(port, Hba) else None, port.speed_gbps


def _has_owned_cable(before: Plan, after: Plan, port: AnyPort) -> bool:
    if port.owned_cable is not None:
        return port.owned_cable
    # The same edit may say that the switch is the client's.
    keeps_switch = (port.switch or "").casefold() in after.switch_by_name
    return _joins_owned(before, port) or (keeps_switch and _joins_owned(after, port))


def _joins_owned(plan: Plan, port: AnyPort) -> bool:
    switch = plan.switch_by_name.get((port.switch or "").casefold())
    return port.owned is not False and (switch is None or bool(switch.owned))
