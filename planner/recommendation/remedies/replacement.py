"""Replaces hardware that is not certified or cannot run in the cluster."""

from collections import Counter
from collections.abc import Collection, Iterator, Sequence
from dataclasses import replace
from functools import partial
from typing import Any, TypeVar

from planner.analysis.failures.phrases import names_text
from planner.core.formatting import and_list, gbps, gib, join_names, pluralize, storage_size
from planner.core.grouping import by_key
from planner.core.hardware import model_name
from planner.core.host_ports import physical_port
from planner.core.paths import Names, map_parts, names_in, parts_at
from planner.core.plan import Plan
from planner.designer.stages.nodes import FEATURES
from planner.recommendation.change import (
    Changed,
    Option,
    Purchase,
    RecommendedChange,
    Remedy,
    nodes_text,
)
from planner.rules import Finding
from planner.schema import Hba, Nic, Node, StorageArray

Part = TypeVar("Part", Node, Nic, Hba, StorageArray)
UNCERTIFIED = "certification.not-certified"
MIXED_VENDORS = "nodes.mixed-processor-makes"
LOOK_UP = "Check the new model in the Windows Server Catalog before you order it."


def to_buy(part: Part, *, same_model: bool = True) -> Part:
    """Return a new part like this one. Its certification is left for the user to look up."""
    is_refused = part.certification and part.certification.status == "not_certified"
    cleared = ["certification", "serial", "wwpn", "wwnn", "owned_memory_gib", "owned_usable_gib"]
    if is_refused or not same_model:
        cleared += ["vendor", "model", "driver", "firmware"]
    values: dict[str, Any] = {name: None for name in cleared if hasattr(part, name)}
    if isinstance(part, Node):
        values["nics"] = tuple(replace(to_buy(nic), owned=None) for nic in part.nics)
        values["hbas"] = tuple(replace(to_buy(hba), owned=None) for hba in part.hbas)
        values["drives"] = tuple(replace(drive, owned=None) for drive in part.drives)
    return replace(part, owned=False, **values)


def server_text(node: Node) -> str:
    vendor = {"intel": "Intel ", "amd": "AMD "}.get(node.processor.vendor or "", "")
    cores, memory_gib = node.processor.cores, node.memory_gib
    nics, hbas = len(set(map(physical_port, node.nics))), len(node.hbas)
    parts = [
        *([f"{cores} {vendor}cores"] if cores else ()),
        *([f"{gib(memory_gib)} of memory"] if memory_gib else ()),
        *([pluralize(nics, "network port")] if nics else ()),
        *([pluralize(hbas, "HBA port")] if hbas else ()),
    ]
    size = f" with {and_list(parts)}" if parts else ""
    return (f"{model_name(node)} server" if node.model else "Server") + size


def card_text(port: Nic | Hba, count: int) -> str:
    kinds = {"fibre_channel": "Fibre Channel HBA", "sas": "SAS HBA", "iscsi": "iSCSI HBA"}
    kind = "Network card" if isinstance(port, Nic) else kinds.get(port.kind or "", "HBA")
    speed = f" at {gbps(port.speed_gbps)}" if port.speed_gbps else ""
    rdma = {"iwarp": " and iWARP", "roce_v2": " and RoCE v2"}.get(getattr(port, "rdma", ""), "")
    model = f" ({port.model})" if port.model else ""
    return f"{kind} with {pluralize(count, 'port')}{speed}{rdma}{model}"


def counted(items: Collection[str]) -> tuple[Purchase, ...]:
    return tuple(Purchase(count, item) for item, count in Counter(items).items())


def _places(faults: Sequence[Finding]) -> set[Names]:
    return {tuple(names_in(finding.subject)) for finding in faults}


def _server_options(plan: Plan, faults: Sequence[Finding]) -> Iterator[Option]:
    places = _places(faults)
    unfit = {
        node.name
        for node in plan.nodes
        if places & {("nodes", node.name), ("nodes", node.name, "processor")}
    }
    nodes_by_vendor = by_key(
        (node.processor.vendor, node)
        for node in plan.nodes
        if node.name not in unfit and node.processor.vendor
    )
    most = max(
        nodes_by_vendor.values(),
        key=lambda nodes: (len(nodes), sum(node.memory_gib or 0 for node in nodes)),
        default=[],
    )
    if any(finding.rule.id == MIXED_VENDORS for finding in faults):
        unfit |= {
            node.name for nodes in nodes_by_vendor.values() if nodes is not most for node in nodes
        }
    if unfit:
        yield [partial(_with_new_servers, unfit, next(iter(most), None))]


def _with_new_servers(names: Collection[str], like: Node | None, plan: Plan) -> Changed:
    """Replace servers with ones ``like`` a node that stays, or else with a model yet to choose."""
    old = [node for node in plan.nodes if node.name in names]
    capable: dict[str, Any] = {"model": None, **FEATURES}
    values: dict[str, Any] = {"processor": replace(old[0].processor, **capable)}
    if like:
        values = {
            field: getattr(like, field)
            for field in ("vendor", "model", "firmware", "processor", "numa_nodes")
        }
    new = {
        node.name: replace(to_buy(node, same_model=False), ecc_memory=True, **values)
        for node in old
    }
    kind = "a {}server" if len(new) == 1 else "{}servers"
    kind = f"{kind.format('')} like {like.name}" if like else kind.format("certified ")
    return map_parts(plan, "nodes/*", lambda _, node: new.get(node.name, node)), RecommendedChange(
        "replace-servers",
        f"Replace {names_text(new)} with {kind}",
        (LOOK_UP, "VMs must be shut down to move between Intel and AMD processors.")
        if len({node.processor.vendor for node in plan.nodes} - {None}) > 1
        else (LOOK_UP,),
        counted([server_text(node) for node in new.values()]),
        tuple(("nodes", name) for name in new),
    )


def _with_new_cards(places: Collection[Names], plan: Plan) -> Changed:
    patterns = ("nodes/*/nics/*", "nodes/*/hbas/*")
    ports = (part for pattern in patterns for part in parts_at(plan, pattern))
    cards = by_key(
        ((part_path[1], port.card or port.name), (part_path, port)) for part_path, port in ports
    )
    cards = {
        key: card
        for key, card in cards.items()
        if any(part_path in places for part_path, _ in card)
    }
    new = {
        part_path: to_buy(port, same_model=False)
        for card in cards.values()
        for part_path, port in card
    }
    if not new:
        return None
    nodes = nodes_text(plan, list(dict.fromkeys(node for node, _ in cards)))
    change = RecommendedChange(
        "replace-cards",
        f"Replace the uncertified cards in {nodes}",
        (f"This applies to {join_names(card for _, card in cards)}.", LOOK_UP),
        counted([card_text(new[card[0][0]], len(card)) for card in cards.values()]),
        tuple(card[0][0] for card in cards.values()),
    )
    for pattern in patterns:
        plan = map_parts(plan, pattern, new.get)
    return plan, change


def _with_new_arrays(places: Collection[Names], plan: Plan) -> Changed:
    arrays = parts_at(plan, "storage/arrays/*")
    new = {
        part_path: to_buy(array, same_model=False)
        for part_path, array in arrays
        if part_path in places
    }
    if not new:
        return None
    sizes = (
        f" with {storage_size(array.usable_gib)} usable" if array.usable_gib else ""
        for array in new.values()
    )
    return map_parts(plan, "storage/arrays/*", new.get), RecommendedChange(
        "replace-array",
        f"Replace {join_names(array.name for array in new.values())} with certified storage",
        (
            "First ask the vendor whether the array is certified with newer firmware.",
            LOOK_UP,
        ),
        counted([f"Storage array{size}" for size in sizes]),
        tuple(new),
    )


REMEDIES = (
    Remedy(
        (UNCERTIFIED, MIXED_VENDORS, "hardware.no-slat", "hardware.not-64-bit"), _server_options
    ),
    Remedy((UNCERTIFIED,), lambda _, faults: [[partial(_with_new_cards, _places(faults))]]),
    Remedy((UNCERTIFIED,), lambda _, faults: [[partial(_with_new_arrays, _places(faults))]]),
)
