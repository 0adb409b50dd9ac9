"""Updates the far ends of direct cables, which are free text such as "HV02 NIC3"."""

from collections.abc import Callable, Iterable, Mapping
from dataclasses import replace
from typing import Any

from planner.engine.core.paths import Names, map_parts
from planner.engine.core.plan import Plan

CABLED_LISTS = ("nodes", "arrays")
PORT_LISTS = ("nics", "hbas", "ports")


def rename_far_ends(plan: Plan, names: Mapping[str, str]) -> Plan:
    """Apply the new names of devices ("HV02") or ports ("HV02 NIC3"), keyed by the old ones."""
    # Listing every device keeps a rename of "SAN" away from the cables to "SAN 2".
    new_names = dict.fromkeys((*plan.node_by_name, *plan.array_by_name), "")
    new_names |= {old.casefold(): new for old, new in names.items()}
    return map_far_ends(plan, lambda text: renamed_far_end(text, new_names))


def rename_far_ports(plan: Plan, renames: Iterable[tuple[str, str, str]]) -> Plan:
    """Apply the new names of ports, given as ``(device, old name, new name)`` tuples."""
    names = {f"{device} {old}": f"{device} {new}" for device, old, new in renames}
    return rename_far_ends(plan, names) if names else plan


def renamed_far_end(text: str, new_names: Mapping[str, str]) -> str:
    """Replace the longest case-folded name that starts ``text``, unless its new name is ""."""
    words = text.split()
    for length in range(len(words), 0, -1):
        new_name = new_names.get(" ".join(words[:length]).casefold())
        if new_name is not None:
            return " ".join((new_name, *words[length:])) if new_name else text
    return text


def map_far_ends(plan: Plan, change: Callable[[str], str | None]) -> Plan:
    def update(_: Names, port: Any) -> Any:
        if port.switch or not port.switch_port:
            return port
        far_end = change(port.switch_port)
        return port if far_end == port.switch_port else replace(port, switch_port=far_end)

    for pattern in ("nodes/*/nics/*", "nodes/*/hbas/*", "storage/arrays/*/ports/*"):
        plan = map_parts(plan, pattern, update)
    return plan
