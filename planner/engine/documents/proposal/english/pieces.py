"""English names for hardware and license line items, and reasons why a price is missing."""

from collections.abc import Collection, Iterator

from planner.engine.core.grouping import by_key
from planner.engine.core.text.formatting import format_rounded, gib_to_tb, join_names, number
from planner.engine.core.text.labels import choices
from planner.engine.documents.proposal.english.words import storage_size
from planner.engine.offers.licenses import DESKTOPS, is_pack
from planner.engine.offers.open_prices import OpenPrice
from planner.engine.offers.schema import Offer, Piece
from planner.engine.offers.upgrades import UPGRADES

NOUNS = {"server": "server", "drive": "drive", "storage": "storage array", "switch": "switch"}
DESKTOP_LICENSES = "Windows desktop licenses"  # shown for the stored model ``DESKTOPS``
PROVIDED = "provided by you"
NOT_PRICED = "not priced"
NO_QUANTITY = "quantity not set"
WORK = "Project services"
OPEN_TOTAL = "Pricing is incomplete"
SWITCHES = {"ethernet": "Ethernet switch", "fibre_channel": "Fibre Channel switch"}
LACKS = {  # what a plan needs before a quantity is known
    "nodes": "nodes",
    "drives": "the drives in each node",
    "number": "the quantity",
    "storage": "a storage array",
    "switches": "the switches that the NICs and HBAs connect to",
    "cores": "the processor and core counts for each node",
    "edition": "a Windows Server edition that supports clustering",
    "guest_os": "the guest OS of each VM",
}


def price_name(piece: Piece) -> str:
    """Return an item's name for the price table, prefixed with its cluster if there are several."""
    name = ", ".join(name_parts(piece))
    return f"{piece.cluster}: {name}" if piece.cluster else name


def name_for_client(name: str, piece: Piece) -> str:
    """Reword the start of a price line's ``name`` for the client, unless a user chose the name.

    A generated name starts with the type of item, because it is a key in price lists. For example,
    "Server Dell R660, 16 cores, 256 GiB of memory" becomes "Dell R660 server with 16 cores and
    256 GiB of memory". Any further details, after a comma or in parentheses, are kept.
    """
    old_start, *sizes = name_parts(piece)
    new_start = old_start
    model = piece.model or (piece.type if piece.kind == "drive" else "")
    if model and (noun := NOUNS.get(piece.kind)):
        new_start = model if model.casefold().endswith(f" {noun}") else f"{model} {noun}"
    if piece.kind == "server" and piece.cores and piece.memory_gib:
        old_start += f", {', '.join(sizes)}"
        new_start += f" with {' and '.join(sizes)}"
    if piece.cluster:
        old_start = f"{piece.cluster}: {old_start}"
        new_start = f"{piece.cluster}: {new_start}"
    is_generated = name == old_start or name.startswith((f"{old_start},", f"{old_start} ("))
    return new_start + name.removeprefix(old_start) if is_generated else name


def price_names(pieces: Collection[Piece]) -> dict[Piece, str]:
    """Return a name for each item, adding details so that different configurations are distinct."""
    pieces_by_name = by_key((price_name(piece), piece) for piece in pieces)
    names = {}
    for name, group in pieces_by_name.items():
        common = set.intersection(*(set(_details(piece)) for piece in group))
        for piece in group:
            distinctions = [detail for detail in _details(piece) if detail not in common]
            if piece.lacks and len(group) > 1:
                distinctions.append(NO_QUANTITY)
            names[piece] = ", ".join((name, *distinctions))
            if piece.owned:
                names[piece] += f" ({PROVIDED})"
    return names


def _server_name(piece: Piece) -> Iterator[str]:
    yield f"Server {piece.model}".rstrip()
    if piece.cores:
        yield f"{piece.cores} cores"
    if piece.memory_gib:
        yield f"{format_rounded(piece.memory_gib)} GiB of memory"


def _upgrade_name(piece: Piece) -> Iterator[str]:
    yield f"{UPGRADES.get(piece.type, 'Upgrade')} {piece.model}".rstrip()
    if piece.memory_gib:
        yield f"{format_rounded(piece.memory_gib)} GiB"
    if piece.size_gib:
        yield f"{storage_size(piece.size_gib)} usable"
    yield from piece.inside


def name_parts(piece: Piece) -> Iterator[str]:
    size = piece.size_gib
    if piece.kind == "server":
        yield from _server_name(piece)
    elif piece.kind == "drive":
        yield " ".join(filter(None, ("Drive", piece.model or piece.type)))
        if size:  # decimal TB, as drives are sold
            yield f"{number(gib_to_tb(size))} TB"
    elif piece.kind == "storage":
        yield f"Storage array {piece.model}".rstrip()
        if size:
            yield f"{storage_size(size)} usable"
    elif piece.kind == "switch":
        kind = "Switch" if piece.model else SWITCHES.get(piece.type, "Switch")
        yield f"{kind} {piece.model}".rstrip()
        yield from piece.inside
    elif piece.kind == "upgrade":
        yield from _upgrade_name(piece)
    elif piece.model == DESKTOPS:
        yield DESKTOP_LICENSES
        yield from piece.inside
    else:
        version = choices("Plan", "windows_server").get(piece.type, "Windows Server")
        yield piece.model.replace("Windows Server", version)
        yield from piece.inside


def _details(piece: Piece) -> Iterator[str]:
    """Yield every detail that distinguishes an item from others of the same type."""
    yield from name_parts(piece)
    if piece.processor:
        yield piece.processor
    if piece.sockets:
        yield f"{piece.sockets} processor{'s' if piece.sockets > 1 else ''}"
    if piece.kind == "storage" and piece.type:
        yield choices("StorageArray", "type").get(piece.type, piece.type)
    elif piece.kind == "switch" and piece.type:
        yield choices("Switch", "kind").get(piece.type, piece.type)
    elif piece.kind == "drive" and piece.type and piece.model:
        yield piece.type
    if piece.kind == "server":
        yield from piece.inside


def price_unit(piece: Piece) -> str:
    if piece.kind != "licences":
        return "piece"
    if not piece.type:
        return "lump sum"
    if is_pack(piece):
        return "pack"
    return "server" if piece.lacks else "licence"


def open_price(offer: Offer, price: OpenPrice) -> str:
    """Describe which price is missing and why.

    For example: "Option A: Server X: 6 in the proposal but 5 in the plan".
    """
    piece = price.piece
    if piece and (piece.lacks or price.priced_piece or not price.name):
        name = price_name(piece)  # The line is missing, or may be named after another item.
    elif price.name:
        name = price.name
    else:
        rate = "Hourly rate" if offer.labor_unit == "hour" else "Day rate"
        name = WORK if price.reason == "work" else rate
    option = f"Option {price.key}: " if len(offer.keys) > 1 else ""
    return f"{option}{name}: {why_open(price) or NOT_PRICED}"


def why_open(price: OpenPrice) -> str:
    """Say why an item has no valid price, or return "" if none has been entered yet."""
    piece = price.piece
    if price.reason == "work":
        return "the proposal includes work, but no days or service fees have been entered"
    if piece and piece.lacks:
        return f"the plan does not specify {LACKS.get(piece.lacks, piece.lacks)}"
    if piece and price.priced_piece:
        return _describe_change(price.priced_piece, piece)
    if piece and price.reason == "configuration":
        planned = price_name(piece)
        return f"the price may be for a different configuration. The plan specifies {planned}"
    if price.reason == "quantity":
        in_offer = number(price.in_offer) if price.in_offer else "none"
        in_plan = number(price.in_plan) if price.in_plan else "none"
        is_short = 0 < (price.in_offer or 0) < (price.in_plan or 0)
        depends_on_vms = piece is not None and is_pack(piece) and "Standard" in piece.model
        why = ""
        if is_short and depends_on_vms:
            why = ", which allows for any planned failover and growth"
        return f"{in_offer} in the proposal but {in_plan} in the plan{why}"
    return ""


def _describe_change(old: Piece, new: Piece) -> str:
    """Describe how the item that was priced differs from the item now in the plan.

    Details that already appear in the new item's name are not repeated.
    """
    before = [*_details(old)]
    after = [*_details(new)]
    removed_details = join_names([detail for detail in before if detail not in after])
    added = [detail for detail in after if detail not in before]
    if removed_details and added:
        unnamed = join_names([detail for detail in added if detail not in name_parts(new)])
        contrast = f", not {unnamed}" if unnamed else ""
        return f"the price is for {removed_details}{contrast}"
    if removed_details:
        return f"the price includes {removed_details}"
    return f"the price does not include {join_names(added)}" if added else ""
