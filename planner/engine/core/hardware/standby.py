"""Identifies an array's standby controller, which serves no I/O until the active one fails."""

from dataclasses import replace

from planner.engine.core.grouping import by_key
from planner.engine.core.hardware.array_types import has_port_failover, is_equallogic_or_nimble
from planner.engine.schema import ArrayPort, StorageArray


def standby_ports(array: StorageArray) -> tuple[ArrayPort, ...]:
    """Return the ports of the standby controller, provided that another controller is active."""
    if array.standby_controller is None:
        return _implied_standby_ports(array) if is_equallogic_or_nimble(array) else ()
    controllers = _ports_by_controller(array)
    ports = controllers.pop(array.standby_controller.casefold(), ())
    has_other_controller = bool(controllers)
    return tuple(ports) if has_other_controller else ()


def active_ports(array: StorageArray) -> tuple[ArrayPort, ...]:
    """Return the ports that serve I/O while no controller has failed."""
    standby = standby_ports(array)
    return tuple(port for port in array.ports if port not in standby)


def dormant_ports(array: StorageArray) -> tuple[ArrayPort, ...]:
    """Return the standby ports that have no IP address until they take over an active port's.

    Nodes open no sessions to them (STO-ISCSI-20). They do connect to all other standby ports, such
    as Fibre Channel ports, and MPIO holds those paths in reserve.
    """
    active = active_ports(array)
    return tuple(
        port
        for port in standby_ports(array)
        if any(_inherits_address(port, active_port) for active_port in active)
    )


def with_expected_standby(array: StorageArray) -> StorageArray:
    """Return the array with its second controller on standby, if its family always works so.

    Unlike ``standby_ports``, this does not go by the addresses, so it can be used to suggest them.
    """
    controllers = sorted(_ports_by_controller(array))
    is_undecided = array.standby_controller is None and not standby_ports(array)
    if is_undecided and len(controllers) == 2 and is_equallogic_or_nimble(array):
        return replace(array, standby_controller=controllers[1])
    return array


def twin_ports(array: StorageArray) -> dict[ArrayPort, ArrayPort]:
    """Map each standby port to the active port that it replaces after a link loss, if it does."""
    if not has_port_failover(array):
        return {}
    standby = _sorted_by_name(standby_ports(array))
    active = _sorted_by_name(active_ports(array))
    return dict(zip(standby, active, strict=False))


def _sorted_by_name(ports: tuple[ArrayPort, ...]) -> list[ArrayPort]:
    return sorted(ports, key=lambda port: port.name.casefold())


def _inherits_address(standby: ArrayPort, active: ArrayPort) -> bool:
    if standby.network and active.network:
        is_same_network = standby.network.casefold() == active.network.casefold()
        return is_same_network and standby.address in (None, active.address)
    return active.address is not None and standby.address in (None, active.address)


def _implied_standby_ports(array: StorageArray) -> tuple[ArrayPort, ...]:
    """Return the ports of one of two controllers if they add no address to those of the other."""
    controllers = [ports for _, ports in sorted(_ports_by_controller(array).items())]
    if len(controllers) != 2:
        return ()
    first, second = controllers
    for active, standby in ((first, second), (second, first)):
        active_addresses = {port.address for port in active}
        extra_addresses = {port.address for port in standby} - active_addresses - {None}
        if any(active_addresses) and not extra_addresses:
            return tuple(standby)
    return ()


def _ports_by_controller(array: StorageArray) -> dict[str, list[ArrayPort]]:
    return by_key((port.controller.casefold(), port) for port in array.ports if port.controller)
