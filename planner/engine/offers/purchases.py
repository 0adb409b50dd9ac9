"""Says what to buy for a plan or for a change to it, in the short form of advice and summaries.

Every purchase is a line of the bill of materials, which also gives the proposal its quantities.
"""

from collections import Counter
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import replace
from typing import NamedTuple

from planner.engine.analysis.failures.phrases import names_text
from planner.engine.core.grouping import by_key
from planner.engine.core.hardware.host_ports import physical_port
from planner.engine.core.hardware.known_hardware.nodes import is_sold_used
from planner.engine.core.hardware.known_hardware.tables import VENDOR_NAMES
from planner.engine.core.plan import Plan
from planner.engine.core.running.added_parts import is_uncertified
from planner.engine.core.running.baseline import (
    Device,
    devices,
    existing_device,
    update_devices,
    with_baseline,
    with_renames_recorded,
    without_baseline,
)
from planner.engine.core.running.ownership import with_ownership
from planner.engine.core.text.formatting import and_list, gbps, gib, number, pluralize, storage_size
from planner.engine.core.text.labels import lower_first
from planner.engine.offers.backup_materials import backup_lines
from planner.engine.offers.bill_of_materials import (
    adds_domain_controller,
    hardware_lines,
    replication_lines,
)
from planner.engine.offers.cable_materials import cable_lines
from planner.engine.offers.clusters import clusters_of
from planner.engine.offers.license_materials import license_lines
from planner.engine.offers.materials import OWNED, Material
from planner.engine.offers.open_upgrades import open_upgrade_lines
from planner.engine.schema import Hba, Nic, Node, Switch

__all__ = [
    "Purchase",
    "added_purchases",
    "adds_domain_controller",
    "purchases",
    "purchases_by_step",
    "with_cables_combined",
]

WHOLE_DEVICES = ("server", "storage", "switch")  # values of ``Piece.kind``


class Purchase(NamedTuple):
    quantity: int
    item: str

    def with_quantity(self, quantity: int) -> Purchase:
        return Purchase(quantity, self.item)


class CablePurchase(Purchase):
    """A purchase of cables, with the line of the bill of materials that says which."""

    line: Material

    def with_quantity(self, quantity: int) -> Purchase:
        return _cable_purchase(quantity, self.item, self.line)


def _cable_purchase(quantity: int, item: str, line: Material) -> CablePurchase:
    purchase = CablePurchase(quantity, item)
    purchase.line = line  # not a field, because callers unpack a purchase as a pair
    return purchase


class _Item(NamedTuple):
    """Something to buy. A whole device remains the same item when its specification changes."""

    name: str
    devices: tuple[str, ...]
    specification: str


def purchases(plan: Plan) -> tuple[Purchase, ...]:
    """Return everything to buy for a plan. A new server's adapters are part of the server."""
    result: list[Purchase] = []
    for _, cluster in clusters_of(plan):
        lines = [
            *_hardware_to_order(cluster),
            *_supplies_to_order(cluster),
            *license_lines(cluster),
        ]
        result += _describe(cluster, lines, _count(lines))
    return tuple(result)


def added_purchases(before: Plan, after: Plan) -> tuple[Purchase, ...]:
    """Return what a change adds to the purchases of ``before``."""
    return purchases_by_step(before, [after])[0]


def purchases_by_step(start: Plan, plans: Sequence[Plan]) -> list[tuple[Purchase, ...]]:
    """Divide the purchases of a series of changes among them, given the plan after each.

    An item belongs to the first step from which on it is needed, and has its final size. The steps
    therefore add up to the whole, even if one frees a cable or fills a license pack for another.
    """
    if not plans:
        return []
    already_ordered = _count(_supplies_to_order(start))
    lines = [
        [
            *_added_hardware(start, plan),
            *_supplies_to_order(plan),
            *license_lines(plan, beyond=start),
        ]
        for plan in plans
    ]
    totals = [_count(step_lines) - already_ordered for step_lines in lines]
    for index in reversed(range(len(totals) - 1)):
        totals[index] &= totals[index + 1]
    result = []
    bought: Counter[_Item] = Counter()
    for total in totals:
        result.append(tuple(_describe(plans[-1], lines[-1], total - bought)))
        bought = total
    return result


def with_cables_combined(lines: Sequence[Purchase]) -> list[Purchase]:
    """Return the purchases for a summary, ending with one line for the cables of each medium."""
    result = [line for line in lines if not isinstance(line, CablePurchase)]
    cables = (line for line in lines if isinstance(line, CablePurchase))
    for name, group in by_key((cable.line.item, cable) for cable in cables).items():
        counts: Counter[float] = Counter()
        for cable in group:
            counts[cable.line.speed_gbps or 0] += cable.quantity
        result.append(Purchase(counts.total(), f"{name} ({_cable_speeds(counts)})"))
    return result


def _cable_speeds(counts: Counter[float]) -> str:
    speeds = sorted(counts, reverse=True)
    if len(speeds) == 1:
        return gbps(speeds[0]) if speeds[0] else "speed to be confirmed"
    return and_list(
        f"{counts[speed]} at {gbps(speed) if speed else 'a speed to be confirmed'}"
        for speed in speeds
    )


def _added_hardware(before: Plan, after: Plan) -> Iterator[Material]:
    """Yield the hardware that ``after`` has gained, unless that only corrects a description."""
    before, after = with_ownership(before), with_ownership(after)
    owned_names = {device.name for device in devices(after) if device.owned}
    was_on_order = {(line.item, line.devices) for line in _hardware_to_order(before)}
    on_order = by_key(((line.item, line.devices), line) for line in _hardware_to_order(after))
    for line in _hardware_to_order(_as_change(before, after)):
        key = line.item, line.devices
        if owned_names.isdisjoint(line.devices) or (key in was_on_order and key in on_order):
            yield line
        else:  # Less is ordered than gained if ``before`` left some of the client's parts unused.
            yield from on_order.pop(key, ())


def _as_change(before: Plan, after: Plan) -> Plan:
    """Return ``after`` as if all the hardware of ``before`` had been delivered."""
    was_owned = {(type(device), device.name): device.owned for device in devices(before)}
    is_owned = {(type(device), device.name): device.owned for device in devices(after)}
    unchanged = with_baseline(without_baseline(before), before)
    change = with_renames_recorded(unchanged, with_baseline(without_baseline(after), before))

    def mark_replacement(device: Device) -> Device:
        owned = is_owned[type(device), device.name]
        if owned:
            return replace(device, replacement=False)
        old = existing_device(change, device)
        if old is None:
            return device
        is_replaced = was_owned[type(old), old.name] != owned or (
            owned is False and _gets_certified(old, device)
        )
        return replace(device, replacement=is_replaced)

    switches = tuple(
        replace(delivered, ordered_speed_gbps=planned.ordered_speed_gbps)
        for delivered, planned in zip(change.switches, after.switches, strict=True)
    )
    return update_devices(replace(change, switches=switches), mark_replacement)


def _gets_certified(old: Device, new: Device) -> bool:
    if isinstance(old, Switch) or isinstance(new, Switch):
        return False
    return is_uncertified(old) and not is_uncertified(new)


def _hardware_to_order(plan: Plan) -> list[Material]:
    return [line for line in hardware_lines(plan, built_in_adapters=False) if line.group != OWNED]


def _supplies_to_order(plan: Plan) -> list[Material]:
    lines = (
        *open_upgrade_lines(plan),
        *cable_lines(plan),
        *replication_lines(plan),
        *backup_lines(plan),
    )
    return [line for line in lines if line.group != OWNED]


def _item(line: Material) -> _Item:
    is_whole_device = line.piece is not None and line.piece.kind in WHOLE_DEVICES
    return _Item(
        line.item, line.devices, "" if is_whole_device else line.brief or line.specification
    )


def _count(lines: Iterable[Material]) -> Counter[_Item]:
    counts: Counter[_Item] = Counter()
    for line in lines:
        counts[_item(line)] += line.quantity or 1
    return counts


def _describe(plan: Plan, lines: Iterable[Material], counts: Counter[_Item]) -> Iterator[Purchase]:
    """Yield the counted lines as purchases, and combine those that differ only in their device."""
    counted_lines = {_item(line): line for line in lines if counts[_item(line)]}
    texts = (
        (_order_text(plan, line) or _text(plan, line), line) for line in counted_lines.values()
    )
    for text, group in by_key(texts).items():
        quantity = sum(counts[_item(line)] for line in group)
        if group[0].group == "Cables":
            yield _cable_purchase(quantity, text, group[0])
        else:
            yield Purchase(quantity, text + _destination(plan, group))


def _order_text(plan: Plan, line: Material) -> str:
    """Word an upgrade as a correction if its device is not bought yet. Other lines get no text."""
    piece = line.piece
    if piece is None or piece.kind in WHOLE_DEVICES or not line.devices:
        return ""
    marked, name = with_ownership(plan), line.devices[0].casefold()
    node, array = marked.node_by_name.get(name), marked.array_by_name.get(name)
    if node and not node.owned:
        if piece.type == "memory":
            return f"{gib(node.memory_gib)} of memory in place of the amount quoted"
        if piece.type == "processor":
            return f"{_text(plan, line)} in place of what is quoted"
    if array and not array.owned:
        if piece.type == "capacity":
            return f"{storage_size(array.usable_gib or 0)} usable in place of the capacity quoted"
        if piece.type == "controller":
            return "Dual-controller model in place of the one quoted"
    return ""


def _text(plan: Plan, line: Material) -> str:
    piece, details = line.piece, line.brief or line.specification
    if line.quantity is None:
        details = ", ".join(
            filter(None, (details if piece else lower_first(details), "quantity not set"))
        )
    elif piece and piece.kind == "server":
        node = plan.node_by_name[line.devices[0].casefold()]
        caveat = " (may only be sold used)" if plan.is_change and is_sold_used(node) else ""
        return _server_text(piece.model, node) + caveat
    elif piece and piece.kind == "switch":
        details = piece.model or ", ".join(piece.inside)
    elif piece and piece.type == "memory":
        return f"{gib(piece.memory_gib)} memory kit"
    elif piece and piece.type in ("controller", "interface"):
        details = ", ".join(piece.inside)
    elif not (piece and piece.model):
        details = lower_first(details)
    return f"{line.item} ({details})" if details else line.item


def _server_text(model: str, node: Node) -> str:
    details = []
    if cores := node.processor.cores:
        vendor = VENDOR_NAMES.get(node.processor.vendor or "")
        details.append(f"{cores} {vendor} cores" if vendor else f"{cores} cores")
    if node.memory_gib:
        details.append(f"{gib(node.memory_gib)} of memory")
    if node.gpu_count:
        details.append(pluralize(node.gpu_count, "GPU"))
    if node.nics:
        details.append(_ports_text(node.nics, "network port"))
    if node.hbas:
        details.append(_ports_text(node.hbas, "HBA port"))
    name = f"{model} server" if model else "Server"
    return f"{name} with {and_list(details)}" if details else name


def _ports_text(ports: Sequence[Nic | Hba], noun: str) -> str:
    """Count ports, with their speeds unless one is unknown or only that of a partition."""
    count = len(set(map(physical_port, ports)))
    speeds = sorted({port.speed_gbps or 0 for port in ports})
    if count < len(ports) or not all(speeds):
        return pluralize(count, noun)
    return f"{pluralize(count, noun)} at {and_list([*map(number, speeds[:-1]), gbps(speeds[-1])])}"


def _destination(plan: Plan, lines: Sequence[Material]) -> str:
    """Name the devices that identical parts go into."""
    piece = lines[0].piece
    names = list(dict.fromkeys(name for line in lines for name in line.devices))
    if not names or piece is None or piece.kind in WHOLE_DEVICES:
        return ""
    if piece.type == "memory" and len(names) > 1 and not _order_text(plan, lines[0]):
        return f" (one kit per node, for {names_text(names)})"
    return f" for {names_text(names)}"
