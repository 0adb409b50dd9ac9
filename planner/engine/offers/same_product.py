"""Decides whether an item is still the same product, which it is if only names were filled in.

Prices, costs, the order list and the accepted order all ask ``same_products``.
"""

from collections import defaultdict
from collections.abc import Container, Iterator, Mapping, Sequence
from dataclasses import replace
from itertools import combinations, product

from planner.engine.core.grouping import by_key
from planner.engine.core.hardware.host_ports import ports
from planner.engine.core.plan import Plan
from planner.engine.offers.clusters import clusters_of
from planner.engine.offers.pieces import Hardware, hardware, server_piece, switch_piece
from planner.engine.offers.schema import DESIGN, Piece, Price
from planner.engine.schema import Hba, Nic, Node, StorageArray, Switch

MAX_COMBINED_CARDS = 6  # Each further card doubles the combinations.


def sold_as(plan: Plan, piece: Piece, sold: Container[Piece | None]) -> Piece | None:
    """Return the one of the ``sold`` items that the plan's item ``piece`` still is, or None."""
    return next((earlier for earlier in same_products(plan, piece) if earlier in sold), None)


def counted_as_sold(
    plan: Plan, quantities: Mapping[Piece, float], sold: Container[Piece | None]
) -> defaultdict[Piece, float]:
    """Return the quantities of a plan's items, each under the ``sold`` item that it still is."""
    counts: defaultdict[Piece, float] = defaultdict(int)
    for piece, count in quantities.items():
        counts[sold_as(plan, piece, sold) or piece] += count
    return counts


def line_before_naming(
    lines: Sequence[Price], piece: Piece, plans: Mapping[str, Plan]
) -> Price | None:
    """Return the saved line for ``piece`` before its vendor or a model was filled in, or None.

    An option can reuse only a line that it had when the offer was saved, so replacing one model
    with another still needs a new price. An option that was added since can reuse any option's.
    A line with a price comes first.
    """
    used = [line for line in lines if line.piece and line.counts == DESIGN and line.quantity]
    matches = []
    for key, plan in plans.items() if used else ():
        is_new_option = not any(key in line.quantity for line in used)
        own_lines = [line for line in used if is_new_option or key in line.quantity]
        for earlier in same_products(plan, piece):
            matches += [line for line in own_lines if line.piece == earlier]
    return min(matches, key=lambda line: line.unit_price_cents is None, default=None)


def same_products(plan: Plan, piece: Piece) -> Iterator[Piece]:
    """Yield the plan's item ``piece``, and then its configuration with some of its names not set.

    For example, a server that was priced without a model keeps that price once it is known to be a
    Dell R660. Items that lack fewer names tend to come first.
    """
    yield piece
    plain_piece = replace(piece, cluster="")
    for cluster, cluster_plan in clusters_of(plan):
        if piece.cluster not in ("", cluster):
            continue
        matches = (part for part in hardware(cluster_plan) if part.piece == plain_piece)
        if first_match := next(matches, None):
            for variant in _variants(cluster_plan, first_match):
                yield replace(variant, cluster=piece.cluster)


def _variants(plan: Plan, item: Hardware) -> Iterator[Piece]:
    """Yield an item with fewer names. ``piece.model`` has the vendor, unlike ``device.model``."""
    piece, device = item.piece, item.device
    if isinstance(device, Switch):
        yield switch_piece(plan, replace(device, model=None))
    elif piece.type in ("processor", "interface"):  # The size or type precedes the device's model.
        for model, inside in product((piece.model, ""), (piece.inside, piece.inside[:1])):
            yield replace(piece, model=model, inside=inside)
    elif piece.kind == "upgrade":  # A card has its own model, and other upgrades name the device's.
        yield replace(piece, model="") if piece.model else replace(piece, inside=())
    elif piece.kind == "drive":
        yield replace(piece, model="")
    elif isinstance(device, StorageArray):
        yield from (replace(piece, model=model) for model in (device.model or "", ""))
    elif isinstance(device, Node):
        models = dict.fromkeys((piece.model, device.model or "", ""))
        processors = (piece.processor, "")
        for model, processor, inside in product(models, processors, _adapter_variants(device)):
            yield replace(piece, model=model, processor=processor, inside=inside)


def _adapter_variants(node: Node) -> Iterator[tuple[str, ...]]:
    """Yield a server's adapters as they are, and then with the models of ever fewer cards."""
    named = [port for port in ports(node) if port.model]
    groups = list(by_key(((port.card, port.model), port) for port in named).values())
    if len(groups) > MAX_COMBINED_CARDS:
        groups = list(by_key((port.model, port) for port in named).values())
    counts = range(len(groups) + 1) if len(groups) <= MAX_COMBINED_CARDS else (0, 1, len(groups))
    for count in counts:
        for chosen in combinations(groups, count):
            unnamed = [port for group in chosen for port in group]
            nics, hbas = _without_models(node.nics, unnamed), _without_models(node.hbas, unnamed)
            yield server_piece(replace(node, nics=nics, hbas=hbas)).inside


def _without_models[Port: (Nic, Hba)](
    adapters: tuple[Port, ...], unnamed: Container[object]
) -> tuple[Port, ...]:
    return tuple(replace(port, model=None) if port in unnamed else port for port in adapters)
