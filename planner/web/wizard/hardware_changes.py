"""Describes the hardware and licenses that a change adds, replaces or removes, for a client.

The price table treats a server with another card as another item. These sentences name the card.
"""

from collections import Counter
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import replace
from typing import TypeVar

from planner.core.formatting import (
    TIMES,
    and_list,
    choice,
    gbps,
    gib,
    pluralize,
    storage_size,
    tb,
)
from planner.core.hardware import model_name
from planner.core.plan import Plan
from planner.documents.proposal.english.pieces import SWITCHES, price_name
from planner.offers.licenses import CORES_IN_A_PACK, DESKTOPS, is_pack
from planner.offers.pieces import BUSES, MEDIA, has_pool, pieces, switch_piece
from planner.offers.schema import Piece
from planner.schema import Hba, Nic, Node, StorageArray

Part = TypeVar("Part", bound=Node | StorageArray)
Parts = Counter[str]  # the number of parts with each description


def describe_hardware(before: Plan, after: Plan) -> list[str]:
    """Return a sentence for each difference in servers, arrays and switches."""
    return [*_servers(before, after), *_arrays(before, after), *_switches(before, after)]


def describe_licenses(before: Plan, after: Plan) -> list[str]:
    """Return a sentence for each difference in the licenses that the two plans need."""
    old_counts, new_counts = _license_counts(before), _license_counts(after)
    if old_counts == new_counts:
        return []
    if any(piece.lacks for piece in new_counts):
        return ["The number of Windows Server licenses is not yet known."]
    if any(piece.lacks for piece in old_counts):
        return [f"The design needs {_licenses(new_counts)}."] if new_counts else []
    added, removed = new_counts - old_counts, old_counts - new_counts
    if added and removed:
        return [f"Replace {_licenses(removed)} with {_licenses(added)}."]
    return [f"{'Add' if added else 'Remove'} {_licenses(added or removed)}."]


def _licenses(counts: Counter[Piece]) -> str:
    def describe(piece: Piece, count: int) -> str:
        if piece.model == DESKTOPS:
            return f"Windows desktop licenses for {_join(*piece.inside)}"
        unit = f"{TIMES} {CORES_IN_A_PACK}-core license" if is_pack(piece) else "license"
        return f"{pluralize(count, unit)} for {price_name(piece)}"

    return and_list(describe(*item) for item in counts.items())


def _license_counts(plan: Plan) -> Counter[Piece]:
    counts: Counter[Piece] = Counter()
    for piece, count in pieces(plan).items():
        if piece.kind == "licences":
            counts[replace(piece, cluster="")] += count
    return counts


def _match(
    before: Sequence[Part], after: Sequence[Part]
) -> tuple[list[tuple[Part, Part]], list[Part], list[Part]]:
    """Return the kept (old, new) pairs, the added parts and the removed parts.

    Parts are matched by name and then in order, so that renaming one does not replace it.
    """
    old, new = ({part.name: part for part in parts} for parts in (before, after))
    removed = [part for part in before if part.name not in new]
    added = [part for part in after if part.name not in old]
    pairs = [(part, new[part.name]) for part in before if part.name in new]
    return (
        [*pairs, *zip(removed, added, strict=False)],
        added[len(removed) :],
        removed[len(added) :],
    )


def _join(*details: str | None, separator: str = ", ") -> str:
    return separator.join(filter(None, details))


def _with_details(text: str, details: str) -> str:
    return f"{text} ({details})" if details else text


def _add_or_remove(verb: str, noun: str, details: Iterable[str]) -> Iterator[str]:
    for detail, count in Counter(details).items():
        yield f"{verb} {_with_details(pluralize(count, noun), detail)}."


def _change(subject: str, old: str, new: str, verb: str = "Change") -> Iterator[str]:
    if old and new and old != new:
        yield f"{verb} {subject} from {old} to {new}."
    elif old != new:
        yield f"Set {subject} to {new}." if new else f"Leave {subject} unspecified."


def _resize_verb(old_size: float | None, new_size: float | None) -> str:
    return "Increase" if (new_size or 0) > (old_size or 0) else "Reduce"


def _servers(before: Plan, after: Plan) -> Iterator[str]:
    pairs, added, removed = _match(before.nodes, after.nodes)
    yield from _add_or_remove("Add", "server", (_server(after, node) for node in added))
    if removed:
        names = and_list(node.name for node in removed)
        yield f"Remove {pluralize(len(removed), 'server')} ({names})."

    def changes(old: Node, new: Node, count: int, where: str) -> Iterator[str]:
        yield from _change(f"the model of {where}", model_name(old), model_name(new))
        yield from _change(f"the processors in {where}", _processors(old), _processors(new))
        verb = _resize_verb(old.memory_gib, new.memory_gib)
        yield from _change(f"the memory in {where}", _memory(old), _memory(new), verb)
        yield from _ports("NIC", old.nics, new.nics, count, where)
        yield from _ports("HBA", old.hbas, new.hbas, count, where)
        yield from _parts("drive", _drives(before, old), _drives(after, new), count, where)

    pairs_by_change: dict[tuple[str, ...], list[tuple[Node, Node]]] = {}
    for old, new in pairs:
        pairs_by_change.setdefault(tuple(changes(old, new, 1, "")), []).append((old, new))
    for group in pairs_by_change.values():
        servers = and_list(new.name for _, new in group)
        if len(group) == len(pairs) > 1:
            adjective = "existing " if added else "remaining " if removed else ""
            servers = f"the {len(group)} {adjective}servers"
        yield from changes(*group[0], len(group), f"each of {servers}" if group[1:] else servers)


def _server(plan: Plan, node: Node) -> str:
    counts = {
        "NIC port": len(node.nics),
        "HBA port": len(node.hbas),
        "drive": _drives(plan, node).total(),
    }
    return _join(
        model_name(node),
        _processors(node),
        _memory(node) and f"{_memory(node)} of memory",
        *(pluralize(count, noun) for noun, count in counts.items() if count),
    )


def _processors(node: Node) -> str:
    processor = node.processor
    name = processor.model or (processor.vendor and choice(processor.vendor, "Processor.vendor"))
    cores = f"{processor.cores_per_socket}-core" if processor.cores_per_socket else ""
    text = _join(cores, name, separator=" ")
    if not processor.sockets:
        return text
    return pluralize(processor.sockets, f"{TIMES} {text} CPU" if text else "CPU")


def _memory(node: Node) -> str:
    return gib(node.memory_gib) if node.memory_gib else ""


def _drives(plan: Plan, node: Node) -> Parts:
    counts: Parts = Counter()
    for drive in node.drives if has_pool(plan) else ():
        size = tb(drive.size_gib, 2) if drive.size_gib else ""
        media = BUSES.get(drive.bus or ""), MEDIA.get(drive.media or "")
        counts[_join(size, *media, drive.model, separator=" ") or "drive"] += drive.count or 0
    return +counts


def _port(port: Nic | Hba) -> str:
    if isinstance(port, Nic):
        protocol = "" if port.rdma in (None, "none") else choice(port.rdma, "Nic.rdma")
    else:
        protocol = choice(port.kind, "Hba.kind") if port.kind else ""
    speed = gbps(port.speed_gbps) if port.speed_gbps else ""
    return _join(speed, protocol, port.model, separator=" ") or "port"


def _ports(
    card: str, old: Sequence[Nic | Hba], new: Sequence[Nic | Hba], servers: int, where: str
) -> Iterator[str]:
    """Describe how the ports of each of ``servers`` identical servers change.

    Entering a model that was not set only names the card, unless the card was not certified.
    """
    old_counts, new_counts = Counter(map(_port, old)), Counter(map(_port, new))
    named_ports = [
        port if _is_identified(port) else replace(port, model=other.model)
        for port, other in zip(old, new, strict=False)
    ]
    if (
        old_counts != new_counts
        and len(old) == len(new)
        and Counter(map(_port, named_ports)) == new_counts
    ):
        models = dict.fromkeys(
            new_port.model or ""
            for old_port, new_port in zip(old, new, strict=True)
            if not old_port.model
        )
        yield f"Use {and_list(filter(None, models))} {card}s in {where}."
    else:
        yield from _parts(card, old_counts, new_counts, servers, where, unit=f"{card} port")


def _is_identified(port: Nic | Hba) -> bool:
    return bool(port.model or (port.certification and port.certification.status == "not_certified"))


def _parts(
    noun: str, old: Parts, new: Parts, servers: int, where: str, *, unit: str = ""
) -> Iterator[str]:
    added, removed = new - old, old - new
    if added and removed:
        yield f"Replace the {noun}s in {where}: {_list(added)} instead of {_list(removed)}."
    elif parts := added or removed:
        total = pluralize(parts.total() * servers, unit or noun)
        verb, preposition = ("Add", "in") if added else ("Remove", "from")
        yield f"{verb} {total}: {_list(parts)} {preposition} {where}."


def _list(parts: Parts) -> str:
    return and_list(f"{count} {TIMES} {name}" for name, count in parts.items())


def _arrays(before: Plan, after: Plan) -> Iterator[str]:
    pairs, added, removed = _match(before.storage.arrays, after.storage.arrays)
    for array in added:
        yield f"Add {_array(after, array)}."
    for array in removed:
        yield f"Remove {_array(before, array)}."
    for old, new in pairs:
        if _array_noun(before, old) != _array_noun(after, new):
            yield f"Replace {_array(before, old)} with {_array(after, new)}."
            continue
        name = f"the {_array_noun(after, new)}" if len(after.storage.arrays) == 1 else new.name
        types = _array_type(before, old), _array_type(after, new)
        yield from _change(name if all(types) else f"the type of {name}", *types)
        yield from _change(f"the model of {name}", model_name(old), model_name(new))
        verb = _resize_verb(old.usable_gib, new.usable_gib)
        yield from _change(f"the usable capacity of {name}", _capacity(old), _capacity(new), verb)
        old_ports, now = (str(len(array.ports) or "") for array in (old, new))
        yield from _change(f"the number of ports on {name}", old_ports, now)


def _array(plan: Plan, array: StorageArray) -> str:
    usable = f"{storage_size(array.usable_gib)} usable" if array.usable_gib else ""
    details = _join(model_name(array), _array_type(plan, array), usable)
    return _with_details(f"1 {_array_noun(plan, array)}", details)


def _array_noun(plan: Plan, array: StorageArray) -> str:
    return "file server" if plan.type_of(array) == "smb" else "storage array"


def _array_type(plan: Plan, array: StorageArray) -> str:
    kind = plan.type_of(array)
    return choice(kind, "Storage.type") if kind else ""


def _capacity(array: StorageArray) -> str:
    return storage_size(array.usable_gib, with_gib=True) if array.usable_gib else ""


def _switches(before: Plan, after: Plan) -> Iterator[str]:
    owned = {switch.name for switch in before.switches} & {
        switch.name for switch in after.switches if switch.owned
    }
    (
        old_counts,
        now,
    ) = (  # The client's switches stay as they are, however many ports the design uses.
        Counter(switch_piece(plan, switch) for switch in plan.switches if switch.name not in owned)
        for plan in (before, after)
    )
    for kind in dict.fromkeys(piece.type for piece in (*now, *old_counts)):
        added, removed = (
            [(piece.model, *piece.inside) for piece in counts.elements() if piece.type == kind]
            for counts in (now - old_counts, old_counts - now)
        )
        noun = SWITCHES.get(kind, "switch")
        for pair, count in Counter(zip(removed, added, strict=False)).items():
            subject = f"the specification of {pluralize(count, noun)}"
            old, new = (_join(*details, separator=" at ") for details in pair)
            yield from _change(subject, old, new)
        yield from _add_or_remove(
            "Add", noun, (_join(*details) for details in added[len(removed) :])
        )
        yield from _add_or_remove(
            "Remove", noun, (_join(*details) for details in removed[len(added) :])
        )
