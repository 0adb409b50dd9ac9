"""Marks what an edit adds to the client's hardware as a purchase.

A change needs few marks, because its baseline says what the client has. A new cluster on owned
hardware has only one state, so there an edit may also just correct the description.
"""

from dataclasses import dataclass, replace
from functools import cached_property, partial

from planner.engine.core.editing.assumptions import is_assumed
from planner.engine.core.editing.rename_detection import follow_path, moved_paths
from planner.engine.core.paths import path
from planner.engine.core.plan import Plan
from planner.engine.core.running.added_parts import (
    Card,
    card_name,
    cards_of,
    differs,
    new_cards,
    new_controllers,
    upgraded_array,
    upgraded_server,
    with_cards_marked,
    with_controllers_marked,
    with_owned_type,
)
from planner.engine.core.running.baseline import (
    DEVICE_LISTS,
    Device,
    devices,
    existing_device,
    is_other_storage,
    update_devices,
)
from planner.engine.core.running.cable_marks import with_cables_marked
from planner.engine.core.running.ownership import (
    added_cards,
    added_controllers,
    as_today,
    can_be_today,
    existing_array,
    existing_server,
)
from planner.engine.core.running.purchase_marks import as_new, without_marks
from planner.engine.schema import Drive, Hba, Nic, Node, StorageArray


def with_purchases_marked(before: Plan, after: Plan, *, keeps_marks: bool = False) -> Plan:
    """Return the edited plan with the cards, drives and controllers that it adds marked as new.

    A changed size corrects the description, and so does anything that replaces an assumption.
    The description of a running cluster loses its marks, unless ``keeps_marks`` is set.
    """
    return _Edit(before, after, is_upgrade=False).marked_plan(keeps_marks=keeps_marks)


def with_upgrades_marked(before: Plan, after: Plan) -> Plan:
    """Return an alternative to ``before`` with all that it adds, even memory, marked as new."""
    return _Edit(before, after, is_upgrade=True).marked_plan()


def _mark_by_baseline(plan: Plan, device: Device) -> Device:
    existing = existing_device(plan, device)
    return without_marks(device, owned=existing.owned) if existing else as_new(device)


def _path(device: Device) -> str:
    return path(*DEVICE_LISTS[type(device)].names, device.name)


def _identity(card: Card) -> tuple[str, str | None]:
    return card_name(card), card[0].kind if isinstance(card[0], Hba) else None


@dataclass(frozen=True)
class _Edit:
    before: Plan
    after: Plan
    is_upgrade: bool

    def marked_plan(self, *, keeps_marks: bool = False) -> Plan:
        before, after = self.before, self.after
        if after.is_change:
            return update_devices(after, partial(_mark_by_baseline, after))
        if after.is_existing and not keeps_marks and self._describes_today():
            return as_today(after)
        if not any(device.owned for device in devices(before)):
            return after
        return update_devices(after, self._mark)

    def _describes_today(self) -> bool:
        """Return whether the edit corrects Today, or has just declared all devices the client's."""
        if self.before.is_existing:
            return can_be_today(self.before)
        return all(device.owned for device in devices(self.after))

    @cached_property
    def _old_devices(self) -> dict[str, Device]:
        """Return the devices before the edit, by their case-folded paths after it."""
        old_devices = {_path(device): device for device in devices(self.before)}
        keeps_names = old_devices.keys() <= set(map(_path, devices(self.after)))
        moves = {} if keeps_names else moved_paths(self.before, self.after)
        return {follow_path(old, moves).casefold(): device for old, device in old_devices.items()}

    @cached_property
    def _changes_storage_type(self) -> bool:
        """Return whether the edit replaces an entered type of storage, instead of correcting it."""
        if not (self.is_upgrade or self.after.is_existing):
            return False
        is_changed = differs(self.before.storage.type, self.after.storage.type)
        return is_changed and not is_assumed(self.before, "storage", "type")

    def _mark(self, device: Device) -> Device:
        old = self._old_devices.get(_path(device).casefold())
        if old is None:
            is_new_storage = isinstance(device, StorageArray) and self._changes_storage_type
            return as_new(device) if is_new_storage and device.owned else device
        is_same_hardware = without_marks(old) == without_marks(device)
        if not (old.owned and device.owned) or (
            is_same_hardware and not self._changes_storage_type
        ):
            return device
        if isinstance(old, Node) and isinstance(device, Node):
            return self._mark_server(old, device)
        if isinstance(old, StorageArray) and isinstance(device, StorageArray):
            return self._mark_array(old, device)
        return device

    def _mark_server(self, old: Node, node: Node) -> Node:
        if self.is_upgrade:
            node = upgraded_server(existing_server(old), node)
        else:
            node = with_cards_marked(node, self._cards_to_buy(old, node))
            node = replace(node, drives=self._mark_drives(old, node))
        if old.nics == node.nics and old.hbas == node.hbas:
            return node
        before, after, buys = self.before, self.after, self.is_upgrade
        return replace(
            node,
            nics=with_cables_marked(before, old.nics, after, node.nics, buys=buys),
            hbas=with_cables_marked(before, old.hbas, after, node.hbas, buys=buys),
        )

    def _cards_to_buy(self, old: Node, node: Node) -> list[Card]:
        server = existing_server(old)
        installed = set(map(_identity, cards_of(server)))
        on_order = set(map(_identity, added_cards(old)))
        cards = []
        for card in new_cards(server, node):
            if _identity(card) in installed or any(port.owned for port in card):
                continue
            parts = "nics" if isinstance(card[0], Nic) else "hbas"
            if _identity(card) in on_order or self._is_described(old, parts, "card"):
                cards.append(card)
        return cards

    def _mark_drives(self, old: Node, node: Node) -> tuple[Drive, ...]:
        owned_rows = existing_server(old).drives
        if len(node.drives) <= len(owned_rows) or not self._is_described(old, "drives", "count"):
            return node.drives
        owned_names = {row.name for row in owned_rows}
        new_rows = sorted(node.drives, key=lambda row: row.name not in owned_names)[
            len(owned_rows) :
        ]
        return tuple(
            replace(row, owned=False) if row in new_rows and not row.owned else row
            for row in node.drives
        )

    def _is_described(self, node: Node, list_name: str, field: str) -> bool:
        """Return whether the plan already said which NICs, HBAs or drives a server has."""
        parts = getattr(node, list_name)
        if list_name != "nics" and differs(self.before.storage.type, self.after.storage.type):
            return self._changes_storage_type
        if any(part.owned is False for part in parts):
            return True
        names = ("nodes", node.name, list_name)
        is_guess = any(is_assumed(self.before, *names, part.name, field) for part in parts)
        return bool(parts) and not is_guess

    def _mark_array(self, old: StorageArray, array: StorageArray) -> StorageArray:
        existing = existing_array(old)
        if self.is_upgrade:
            array = upgraded_array(existing, array)
        elif added_controllers(old) or self._has_entered_controllers(old):
            array = with_controllers_marked(array, new_controllers(existing, array))

        if self._changes_storage_type or old.owned_type:
            old_type, new_type = self.before.type_of(existing), self.after.type_of(array)
            if is_other_storage(old_type, new_type):
                return as_new(array)
            array = with_owned_type(array, old_type, new_type)
        old_ports = () if array.owned_type else old.ports
        buys = self.is_upgrade or bool(array.owned_type)
        ports = with_cables_marked(self.before, old_ports, self.after, array.ports, buys=buys)
        return replace(array, ports=ports)

    def _has_entered_controllers(self, array: StorageArray) -> bool:
        names = ("storage", "arrays", array.name, "ports")
        return not all(
            is_assumed(self.before, *names, port.name, "controller") for port in array.ports
        )
