"""Tells the hardware that the client already has from the hardware that is to be bought.

``owned`` is True for the client's hardware, False for a purchase, and None if the plan does not
say. A server or array with None counts as new, whereas a port or drive with None follows its
device. A planned change needs no such marks, so pass a plan through ``with_ownership`` first.
"""

from dataclasses import replace
from functools import partial

from planner.engine.core.caching import once_per_plan
from planner.engine.core.dates.lifecycle import is_upgrade_pending
from planner.engine.core.grouping import by_key
from planner.engine.core.plan import Plan
from planner.engine.core.running.added_parts import (
    cards_of,
    count_gpus,
    increase,
    is_other_processor,
    upgraded_array,
    upgraded_server,
    with_owned_type,
)
from planner.engine.core.running.baseline import Device, existing_device, update_devices
from planner.engine.core.running.purchase_marks import as_new, without_marks
from planner.engine.schema import ArrayPort, Drive, Hba, Nic, Node, Processor, StorageArray


def with_ownership(plan: Plan) -> Plan:
    """Return the plan with marks that say what the client has. The result is not for saving.

    In a change, they follow from the baseline alone. Any other plan has its own marks.
    """
    return _with_derived_marks(plan) if plan.is_existing and plan.is_change else plan


def as_today(plan: Plan) -> Plan:
    """Return a running cluster with all of its hardware marked as the client's."""
    return update_devices(plan, partial(without_marks, owned=True))


@once_per_plan
def can_be_today(plan: Plan) -> bool:
    """Return whether a plan describes a running cluster in which nothing is left to buy."""
    if not plan.is_existing or plan.is_change or is_upgrade_pending(plan):
        return False
    return as_today(plan) is plan


@once_per_plan
def _with_derived_marks(plan: Plan) -> Plan:
    return update_devices(plan, partial(_derive_marks, plan))


def _derive_marks(plan: Plan, device: Device) -> Device:
    old = existing_device(plan, device)
    if isinstance(old, Node) and isinstance(device, Node):
        return upgraded_server(old, device)
    if plan.baseline and isinstance(old, StorageArray) and isinstance(device, StorageArray):
        array = upgraded_array(old, device)
        return with_owned_type(array, plan.baseline.type_of(old), plan.type_of(device))
    return replace(device, owned=True) if old else as_new(device)


def is_owned(device: Node | StorageArray, part: Nic | Hba | Drive | ArrayPort) -> bool:
    """Return whether the client has a device's port or drives. A new device has only new parts."""
    return bool(device.owned) and part.owned is not False


def added_cards(node: Node) -> list[list[Nic | Hba]]:
    """Return the ports of each card to buy for a server that the client owns.

    One new port makes its whole card new, and a port without a card counts as a card of its own.
    """
    if not node.owned:
        return []
    return [card for card in cards_of(node) if any(port.owned is False for port in card)]


def added_controllers(array: StorageArray) -> list[str]:
    """Return the names of the controllers to buy for an array that the client owns."""
    if not array.owned or array.runs_on_nodes:
        return []
    controllers = by_key((port.controller, port) for port in array.ports if port.controller)
    return [
        name
        for name, controller_ports in controllers.items()
        if all(port.owned is False for port in controller_ports)
    ]


def added_memory_gib(node: Node) -> float:
    """Return the memory to buy for a server that the client owns."""
    return increase(node.owned_memory_gib, node.memory_gib) if node.owned else 0


def added_processors(node: Node) -> int:
    """Return the number of processors to buy for a server that the client owns."""
    existing = _existing_processor(node)
    if is_other_processor(existing, node.processor):
        return node.processor.sockets or 1
    return int(increase(existing.sockets, node.processor.sockets))


def added_gpus(node: Node) -> int:
    """Return the number of GPUs to buy for a server that the client owns."""
    return int(increase(node.owned_gpu_count, count_gpus(node))) if node.owned else 0


def _existing_processor(node: Node) -> Processor:
    planned = node.processor
    if not node.owned:
        return planned
    cores = node.owned_cores_per_socket or planned.cores_per_socket
    model = planned.model if cores == planned.cores_per_socket else None
    return replace(
        planned,
        sockets=node.owned_sockets or planned.sockets,
        cores_per_socket=cores,
        model=node.owned_processor_model or model,
    )


def added_capacity_gib(array: StorageArray) -> float:
    """Return the usable capacity to buy for an array that the client owns."""
    return increase(array.owned_usable_gib, array.usable_gib) if array.owned else 0


def existing_server(node: Node) -> Node:
    """Return a node as it is before its upgrades."""
    if not node.owned:
        return node
    if added_gpus(node):
        kept = node.owned_gpu_count
        node = replace(node, gpu_count=kept, gpu_model=node.gpu_model if kept else None)
    added = [port for card in added_cards(node) for port in card]
    return replace(
        node,
        memory_gib=node.owned_memory_gib if added_memory_gib(node) else node.memory_gib,
        processor=_existing_processor(node),
        drives=tuple(drive for drive in node.drives if is_owned(node, drive)),
        nics=tuple(nic for nic in node.nics if nic not in added),
        hbas=tuple(hba for hba in node.hbas if hba not in added),
    )


def existing_array(array: StorageArray) -> StorageArray:
    """Return an array as it is before its upgrades."""
    if not array.owned:
        return array
    added = added_controllers(array)
    return replace(
        array,
        type=array.owned_type or array.type,
        usable_gib=array.owned_usable_gib if added_capacity_gib(array) else array.usable_gib,
        ports=tuple(port for port in array.ports if port.controller not in added),
    )
