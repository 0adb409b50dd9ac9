"""Lists the upgrades that cannot be counted, because Today does not describe the hardware."""

from collections.abc import Iterator

from planner.engine.core.grouping import by_key
from planner.engine.core.plan import Plan
from planner.engine.core.running.baseline import Device, devices, existing_device
from planner.engine.core.running.ownership import (
    added_gpus,
    added_processors,
    existing_array,
    with_ownership,
)
from planner.engine.core.text.formatting import and_list
from planner.engine.offers.materials import Group, Material
from planner.engine.offers.schema import SidePurchase
from planner.engine.offers.upgrades import UPGRADES
from planner.engine.schema import Node, StorageArray, Switch

ITEMS: dict[str, tuple[SidePurchase, str]] = {  # by what Today does not describe
    "memory": ("memory", UPGRADES["memory"]),
    "processors": ("processors", "Processor upgrade"),
    "GPUs": ("gpus", UPGRADES["gpu"]),
    "drives": ("drive_upgrades", "Drive upgrade"),
    "usable capacity": ("storage_expansion", UPGRADES["capacity"]),
}
GROUPS: dict[type, Group] = {Node: "Servers", StorageArray: "Storage", Switch: "Switches"}
ONLY_IF_LISTED = "The price includes it only if the proposal lists it."


def open_upgrade_lines(plan: Plan) -> Iterator[Material]:
    for size, names in unknown_sizes(plan).items():
        kind, item = ITEMS[size]
        yield Material(
            "Servers" if size in ("memory", "processors", "GPUs") else "Storage",
            item,
            None,
            f"Depends on today's {size} in {and_list(names)}",
            ONLY_IF_LISTED,
            supplies=kind,
        )
    yield from _possible_upgrade_lines(plan)


def _possible_upgrade_lines(plan: Plan) -> Iterator[Material]:
    """Yield the parts that a change needs, but that a device may already have without using."""
    for device in devices(with_ownership(plan)):
        if old := existing_device(plan, device):
            for kind, item, need in _possible_upgrades(old, device):
                yield Material(
                    GROUPS[type(device)],
                    item,
                    1,
                    f"{need}, unless already installed",
                    ONLY_IF_LISTED,
                    devices=(device.name,),
                    supplies=kind,
                )


def _possible_upgrades(old: Device, new: Device) -> Iterator[tuple[SidePurchase, str, str]]:
    if 0 < len(old.power_feeds) < len(new.power_feeds):
        yield "power_supplies", "Power supply", "For the added power feed"
    if isinstance(old, Node) and isinstance(new, Node):
        if old.tpm in ("none", "1.2") and new.tpm == "2.0":
            yield "tpm", "TPM module", "TPM 2.0"
        if old.ecc_memory is False and new.ecc_memory:
            yield "ecc_memory", "ECC memory kit", "For all of the memory"
        if old.controller_mode == "raid" and new.controller_mode == "pass_through":
            yield "drive_controllers", "Drive controller", "With pass-through mode"
    elif isinstance(old, StorageArray) and isinstance(new, StorageArray):
        ports = len(existing_array(new).ports)
        if 0 < len(old.ports) < ports and not new.owned_type and not new.runs_on_nodes:
            yield "host_ports", "Host port module", f"For {ports} ports on the existing controllers"


def unknown_sizes(plan: Plan) -> dict[str, list[str]]:
    """Map each size that only the change states, such as "memory", to the devices' names."""
    found = []
    for node in with_ownership(plan).nodes:
        if old_node := existing_device(plan, node):
            found += [(size, node.name) for size in _unknown_server_sizes(old_node, node)]
    for array in plan.storage.arrays:
        old_array = existing_device(plan, array)
        if old_array and _fills_in(old_array, array, "usable_gib"):
            found.append(("usable capacity", array.name))
    return by_key(found)


def _unknown_server_sizes(old: Node, node: Node) -> Iterator[str]:
    if _fills_in(old, node, "memory_gib"):
        yield "memory"
    sets_processors = _fills_in(old.processor, node.processor, "sockets", "cores_per_socket")
    if sets_processors and not added_processors(node):
        yield "processors"
    if _fills_in(old, node, "gpu_count") and not added_gpus(node):
        yield "GPUs"
    kept_rows = {row.name: row for row in node.drives if row.owned is not False}
    if any(_fills_in(row, kept_rows.get(row.name, row), "count", "size_gib") for row in old.drives):
        yield "drives"


def _fills_in(old: object, new: object, *fields: str) -> bool:
    return any(getattr(old, field) is None and getattr(new, field) for field in fields)
