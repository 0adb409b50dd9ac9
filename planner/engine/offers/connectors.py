"""Chooses the connectors to order, so that new adapters, switches, arrays and cables fit."""

from planner.engine.core.hardware.host_ports import ports
from planner.engine.core.plan import Plan
from planner.engine.core.running.baseline import devices
from planner.engine.core.text.formatting import WRITE_IN

RJ45, OPTICAL = "RJ45", "LC"
OPEN_CONNECTOR = f"connector {WRITE_IN}"
CONNECTORS: dict[str | None, dict[float | None, str]] = {  # by medium and speed in Gbit/s
    "ethernet": {
        1: RJ45,
        2.5: RJ45,
        5: RJ45,
        10: "SFP+",
        25: "SFP28",
        40: "QSFP+",
        100: "QSFP28",
        200: "QSFP56",
    },
    "sas": {6: "Mini-SAS (SFF-8088)", 12: "Mini-SAS HD (SFF-8644)"},
}


def port_type(plan: Plan, medium: str | None, speed: float | None) -> str:
    """Describe the ports of a new device, such as "SFP28", or return a blank."""
    name = connector(plan, medium, speed)
    return "shortwave LC transceivers" if name == OPTICAL else name or OPEN_CONNECTOR


def cable_type(plan: Plan, medium: str | None, speed: float | None) -> str:
    """Describe a cable between two new devices in one room, or return a blank."""
    name = connector(plan, medium, speed)
    if name == OPTICAL:
        return "LC duplex OM4 fiber"
    if name == RJ45:
        return "RJ45 Cat 6"
    if name and medium == "ethernet":
        return f"{name} DAC or AOC"
    return name or OPEN_CONNECTOR


def connector(plan: Plan, medium: str | None, speed: float | None) -> str | None:
    """Return the usual connector, or None if it depends on hardware that is already chosen."""
    if medium == "fibre_channel":
        return OPTICAL
    if speed == 10 and _may_use_10gbase_t(plan):
        return None
    return CONNECTORS.get(medium, {}).get(speed)


def fits(plug: str, socket: str | None) -> bool:
    """Return whether a port takes a cable. One for a faster module also takes its predecessor."""
    families = (("SFP+", "SFP28"), ("QSFP+", "QSFP28", "QSFP56"))
    return plug == socket or any(plug in family and socket in family for family in families)


def _may_use_10gbase_t(plan: Plan) -> bool:
    """Return whether the client's hardware or a named model decides between SFP+ and RJ45."""
    models = [port.model for node in plan.nodes for port in ports(node) if port.speed_gbps == 10]
    models += [switch.model for switch in plan.switches if switch.kind != "fibre_channel"]
    models += [array.model for array in plan.arrays_of("iscsi", "smb")]
    has_other_model = any(model and "SFP" not in model.upper() for model in models)
    return has_other_model or any(device.owned for device in devices(plan))
