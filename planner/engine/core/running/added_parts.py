"""Compares a device with its earlier state, and marks the parts that it has gained as purchases.

Parts match by what they are, so a renamed card or a renumbered port is no purchase. A value that
only one of the two states has is no difference.
"""

from collections.abc import Collection, Iterator, Sequence
from dataclasses import replace
from typing import Any

from planner.engine.core.grouping import by_key
from planner.engine.core.hardware.host_ports import physical_port, ports
from planner.engine.core.running.purchase_marks import without_marks
from planner.engine.core.text.name_series import next_name
from planner.engine.schema import ArrayPort, Drive, Hba, Nic, Node, Processor, StorageArray

Card = list[Nic | Hba]  # the ports of one card
BLOCK_TYPES = frozenset({"iscsi", "fibre_channel", "sas"})


def cards_of(node: Node) -> list[Card]:
    """Group a node's ports by card. A port without a card counts as a card of its own."""
    cards = by_key((port.card.casefold() if port.card else port, port) for port in ports(node))
    return list(cards.values())


def increase(existing: float | None, planned: float | None) -> float:
    return 0 if existing is None or planned is None else max(0, planned - existing)


def differs(old: object, new: object) -> bool:
    """Return whether two values are both set and different, apart from their letter case."""
    if isinstance(old, str) and isinstance(new, str):
        return old.casefold() != new.casefold()
    return old is not None and new is not None and old != new


def is_other_processor(old: Processor, new: Processor) -> bool:
    return differs(old.cores_per_socket, new.cores_per_socket) or differs(old.model, new.model)


def count_gpus(node: Node) -> int:
    """Return a node's number of GPUs. A model without a number stands for one."""
    return int(bool(node.gpu_model)) if node.gpu_count is None else node.gpu_count


def new_gpus(old: Node, node: Node) -> int:
    """Count the GPUs that a server gains. As with cards, one that lists none has none."""
    if differs(old.gpu_model, node.gpu_model):
        return count_gpus(node)
    if old.gpu_model and old.gpu_count is None:
        return 0
    return max(0, count_gpus(node) - count_gpus(old))


def upgraded_server(old: Node, node: Node) -> Node:
    """Return ``node`` as the client's server ``old`` with upgrades."""
    node = without_marks(node, owned=True)
    if increase(old.memory_gib, node.memory_gib):
        node = replace(node, owned_memory_gib=old.memory_gib)
    if differs(old.processor.sockets, node.processor.sockets):
        node = replace(node, owned_sockets=old.processor.sockets)
    if is_other_processor(old.processor, node.processor):
        node = replace(
            node,
            owned_cores_per_socket=old.processor.cores_per_socket,
            owned_processor_model=old.processor.model,
        )
    if gpus := new_gpus(old, node):
        node = replace(node, owned_gpu_count=count_gpus(node) - gpus)
    node = with_cards_marked(node, new_cards(old, node))
    return replace(node, drives=tuple(_marked_drives(old.drives, node.drives)))


def with_cards_marked(node: Node, cards: Collection[Card]) -> Node:
    """Return a node with these of its cards marked as purchases."""
    new_ports = [port for card in cards for port in card]

    def mark(port: Any) -> Any:
        return replace(port, owned=False) if port in new_ports else port

    return replace(node, nics=tuple(map(mark, node.nics)), hbas=tuple(map(mark, node.hbas)))


def new_cards(old: Node, node: Node) -> list[Card]:
    """Return the cards of ``node`` that none of the cards of ``old`` can serve as."""
    if ports(old) == ports(node):
        return []
    old, node_cards = _with_card_names(old, node), cards_of(node)
    spare_cards = cards_of(old)
    for must_keep_name in (True, False):
        for card in list(node_cards):
            for spare in spare_cards:
                is_candidate = not must_keep_name or card_name(spare) == card_name(card)
                if is_candidate and _can_serve_as(spare, card):
                    spare_cards.remove(spare)
                    node_cards.remove(card)
                    break
    return node_cards


def card_name(card: Card) -> str:
    return (card[0].card or card[0].name).casefold()


def _with_card_names(old: Node, node: Node) -> Node:
    """Group the old ports like the new ones wherever one of the two does not name its card."""
    cards = {(type(port), port.name): port.card for port in ports(node)}

    def regroup(port: Any) -> Any:
        card = cards.get((type(port), port.name), port.card)
        return port if card and port.card else replace(port, card=card)

    return replace(old, nics=tuple(map(regroup, old.nics)), hbas=tuple(map(regroup, old.hbas)))


def _can_serve_as(old: Card, card: Card) -> bool:
    if len(set(map(physical_port, card))) > len(set(map(physical_port, old))):
        return False
    if any(map(is_uncertified, old)) and not any(map(is_uncertified, card)):
        return False
    return all(any(_is_same_type(old_port, port) for old_port in old) for port in card)


def is_uncertified(part: Node | Nic | Hba | StorageArray) -> bool:
    return part.certification is not None and part.certification.status == "not_certified"


def _is_same_type(old: Nic | Hba, port: Nic | Hba) -> bool:
    if differs(old.model, port.model) or differs(old.speed_gbps, port.speed_gbps):
        return False
    if isinstance(old, Nic) and isinstance(port, Nic):
        return port.rdma == "none" or not differs(old.rdma, port.rdma)
    return isinstance(old, Hba) and isinstance(port, Hba) and not differs(old.kind, port.kind)


def _marked_drives(old_rows: Sequence[Drive], rows: Sequence[Drive]) -> Iterator[Drive]:
    """Yield the rows of drives. One that has grown is split into its old and its new drives."""
    spare_counts = {old: old.count or 0 for old in old_rows}
    names = [row.name for row in rows]
    for row in rows:
        matches = [old for old in old_rows if _is_same_drive(old, row)]
        matches.sort(key=lambda old: old.name != row.name)
        missing = row.count or 0
        for old in matches:
            is_uncounted = old.count is None and old.name == row.name
            kept = missing if is_uncounted else min(missing, max(0, spare_counts[old]))
            spare_counts[old] -= kept
            missing -= kept
        if matches and not missing:
            yield row
        elif row.count is None or missing == row.count:
            yield replace(row, owned=False)
        else:
            names.append(next_name(row.name, names))
            yield replace(row, count=row.count - missing)
            yield replace(row, name=names[-1], count=missing, owned=False)


def _is_same_drive(old: Drive, row: Drive) -> bool:
    fields = ("model", "media", "bus", "size_gib")
    return not any(differs(getattr(old, field), getattr(row, field)) for field in fields)


def upgraded_array(old: StorageArray, array: StorageArray) -> StorageArray:
    """Return ``array`` as the client's array ``old`` with added capacity and controllers."""
    array = without_marks(array, owned=True)
    if increase(old.usable_gib, array.usable_gib):
        array = replace(array, owned_usable_gib=old.usable_gib)
    return with_controllers_marked(array, new_controllers(old, array))


def new_controllers(old: StorageArray, array: StorageArray) -> list[str]:
    """Return the controllers beyond the number that ``old`` has, if that is known."""
    old_names = {port.controller.casefold() for port in old.ports if port.controller}
    names = dict.fromkeys(port.controller.casefold() for port in array.ports if port.controller)
    old_first = sorted(names, key=lambda name: name not in old_names)
    return old_first[len(old_names) :] if old_names else []


def with_controllers_marked(array: StorageArray, names: Collection[str]) -> StorageArray:
    """Return an array with the controllers with these case-folded names marked as purchases."""

    def mark(port: ArrayPort) -> ArrayPort:
        is_new = (port.controller or "").casefold() in names and not port.owned
        return replace(port, owned=False) if is_new else port

    return replace(array, ports=tuple(map(mark, array.ports)))


def with_owned_type(array: StorageArray, old_type: Any, new_type: str | None) -> StorageArray:
    """Record an array's present storage type if it needs host ports of another type."""
    is_converted = differs(old_type, new_type) and {old_type, new_type} <= BLOCK_TYPES
    return replace(array, owned_type=old_type if is_converted else None)
