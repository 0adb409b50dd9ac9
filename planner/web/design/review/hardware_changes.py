"""Describes the hardware and licenses that a change adds, replaces or removes, for a client.

The price table treats a server with another card as another item. These sentences name the card.
"""

from collections import Counter
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import replace

from planner.engine.core.grouping import by_key
from planner.engine.core.hardware.components import model_name
from planner.engine.core.plan import Plan
from planner.engine.core.running.added_parts import is_uncertified
from planner.engine.core.text.formatting import (
    TIMES,
    and_list,
    choice,
    gbps,
    gib,
    pluralize,
    storage_size,
    tb,
)
from planner.engine.documents.proposal.english.pieces import SWITCHES, price_name
from planner.engine.offers.clusters import clusters_of
from planner.engine.offers.licenses import (
    CORES_IN_A_PACK,
    DESKTOPS,
    is_pack,
    single_licenses,
    split_packs,
)
from planner.engine.offers.pieces import BUSES, MEDIA, has_pool, switch_piece
from planner.engine.offers.schema import Piece
from planner.engine.schema import Hba, Nic, Node, StorageArray
from planner.web.design.wizard.origins import KEPT, NEW, origin_of

PartCounts = Counter[str]  # the number of parts with each description


def describe_hardware(before: Plan, after: Plan) -> list[str]:
    """Return a sentence for each difference in servers, arrays and switches."""
    return [
        *_server_changes(before, after),
        *_array_changes(before, after),
        *_switch_changes(before, after),
    ]


def describe_licenses(before: Plan, after: Plan) -> list[str]:
    """Return a sentence for each difference in the licenses that the two plans need."""
    old_counts = _license_counts(before)
    new_counts = _license_counts(after)
    if old_counts == new_counts:
        return []
    if any(piece.lacks for piece in new_counts):
        return ["The number of Windows Server licenses is not yet known."]
    if any(piece.lacks for piece in old_counts):
        return [f"The design needs {_licenses(new_counts)}."] if new_counts else []
    added = new_counts - old_counts
    removed = old_counts - new_counts
    if added and removed:
        return [f"Replace {_licenses(removed)} with {_licenses(added)}."]
    return [f"{'Add' if added else 'Remove'} {_licenses(added or removed)}."]


def _licenses(counts: Counter[Piece]) -> str:
    phrases = []
    for piece, count in counts.items():
        if piece.model == DESKTOPS:
            phrases.append(f"Windows desktop licenses for {_join(*piece.inside)}")
        elif is_pack(piece):
            sizes = zip((CORES_IN_A_PACK, 2), split_packs(count / CORES_IN_A_PACK), strict=True)
            packs = [
                pluralize(pack_count, f"{TIMES} {size}-core license")
                for size, pack_count in sizes
                if pack_count
            ]
            phrases.append(f"{and_list(packs)} for {price_name(piece)}")
        else:
            phrases.append(f"{pluralize(count, 'license')} for {price_name(piece)}")
    return and_list(phrases)


def _license_counts(plan: Plan) -> Counter[Piece]:
    counts: Counter[Piece] = Counter()
    for _, cluster in clusters_of(plan):
        counts.update(single_licenses(cluster))
    return counts


def _match[Part: Node | StorageArray](
    old_plan: Plan, before: Sequence[Part], new_plan: Plan, after: Sequence[Part]
) -> tuple[list[tuple[Part, Part]], list[Part], list[Part]]:
    """Return the kept (old, new) pairs, the added parts and the removed parts.

    Parts are matched by name and then in order, so that renaming one does not replace it.
    """
    old_names = {part.name for part in before}
    new_by_name = {part.name: part for part in after}
    pairs = [(part, new_by_name[part.name]) for part in before if part.name in new_by_name]
    removed = [part for part in before if part.name not in new_by_name]
    added = [part for part in after if part.name not in old_names]
    while removed and added:
        pairs.append((removed.pop(0), added.pop(0)))
    for old, new in tuple(pairs):
        if old_plan.is_change and origin_of(old_plan, old) != origin_of(new_plan, new):
            pairs.remove((old, new))
            removed.append(old)
            added.append(new)
    return pairs, added, removed


def _join(*details: str | None, separator: str = ", ") -> str:
    return separator.join(filter(None, details))


def _with_details(text: str, details: str) -> str:
    return f"{text} ({details})" if details else text


def _arrival_verb[Part: Node | StorageArray](plan: Plan, part: Part) -> str:
    return "Keep" if plan.is_change and origin_of(plan, part) == KEPT else "Add"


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


def _server_changes(before: Plan, after: Plan) -> Iterator[str]:
    pairs, added, removed = _match(before, before.nodes, after, after.nodes)
    for verb, nodes in by_key((_arrival_verb(after, node), node) for node in added).items():
        yield from _add_or_remove(verb, "server", (_server_text(after, node) for node in nodes))
    if removed:
        names = and_list(node.name for node in removed)
        yield f"Remove {pluralize(len(removed), 'server')} ({names})."

    def describe(old: Node, new: Node, count: int, servers: str) -> Iterator[str]:
        """Describe a change to ``count`` servers, which the phrase ``servers`` names."""
        yield from _change(f"the model of {servers}", model_name(old), model_name(new))
        yield from _change(f"the processors in {servers}", _processors(old), _processors(new))
        verb = _resize_verb(old.memory_gib, new.memory_gib)
        yield from _change(f"the memory in {servers}", _memory(old), _memory(new), verb)
        yield from _port_changes("NIC", old.nics, new.nics, count, servers)
        yield from _port_changes("HBA", old.hbas, new.hbas, count, servers)
        yield from _part_changes(
            "drive", _drive_counts(before, old), _drive_counts(after, new), count, servers
        )

    if added:
        all_servers = f"the {len(pairs)} other servers"
    elif removed:
        all_servers = f"the {len(pairs)} remaining servers"
    else:
        all_servers = f"the {len(pairs)} servers"

    # Servers are described together if their descriptions are equal apart from the name.
    pairs_by_change: dict[tuple[str, ...], list[tuple[Node, Node]]] = {}
    for old, new in pairs:
        anonymous_description = tuple(describe(old, new, count=1, servers="a server"))
        pairs_by_change.setdefault(anonymous_description, []).append((old, new))
    for group in pairs_by_change.values():
        old, new = group[0]
        if len(group) == 1:
            servers = new.name
        elif len(group) == len(pairs):
            servers = f"each of {all_servers}"
        else:
            servers = f"each of {and_list(node.name for _, node in group)}"
        yield from describe(old, new, len(group), servers)


def _server_text(plan: Plan, node: Node) -> str:
    counts = {
        "NIC port": len(node.nics),
        "HBA port": len(node.hbas),
        "drive": _drive_counts(plan, node).total(),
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


def _drive_counts(plan: Plan, node: Node) -> PartCounts:
    counts: PartCounts = Counter()
    if not has_pool(plan):
        return counts
    for drive in node.drives:
        if drive.count:
            size = tb(drive.size_gib, 2) if drive.size_gib else ""
            bus = BUSES.get(drive.bus or "")
            media = MEDIA.get(drive.media or "")
            description = _join(size, bus, media, drive.model, separator=" ") or "drive"
            counts[description] += drive.count
    return counts


def _port_text(port: Nic | Hba) -> str:
    if isinstance(port, Nic):
        protocol = "" if port.rdma in (None, "none") else choice(port.rdma, "Nic.rdma")
    else:
        protocol = choice(port.kind, "Hba.kind") if port.kind else ""
    speed = gbps(port.speed_gbps) if port.speed_gbps else ""
    return _join(speed, protocol, port.model, separator=" ") or "port"


def _port_changes(
    card: str, old: Sequence[Nic | Hba], new: Sequence[Nic | Hba], server_count: int, servers: str
) -> Iterator[str]:
    """Describe how the ports change in each of some identical servers."""
    old_counts = Counter(map(_port_text, old))
    new_counts = Counter(map(_port_text, new))
    if old_counts == new_counts and (rejected := _rejected_cards(old, new)):
        yield f"Replace {and_list(rejected)} in {servers} with a certified model."
    elif old_counts != new_counts and _only_names_models(old, new):
        models = dict.fromkeys(
            new_port.model
            for old_port, new_port in zip(old, new, strict=True)
            if new_port.model and not old_port.model
        )
        yield f"Use {and_list(models)} {card}s in {servers}."
    else:
        yield from _part_changes(
            card, old_counts, new_counts, server_count, servers, unit=f"{card} port"
        )


def _rejected_cards(old: Sequence[Nic | Hba], new: Sequence[Nic | Hba]) -> list[str]:
    """Return the uncertified cards whose ports go to a card that is yet to be chosen."""
    unchosen = {port.name for port in new if port.certification is None and not port.model}
    rejected = (port for port in old if is_uncertified(port) and port.name in unchosen)
    return list(dict.fromkeys(port.card or port.name for port in rejected))


def _only_names_models(old: Sequence[Nic | Hba], new: Sequence[Nic | Hba]) -> bool:
    """Return whether a change only fills in empty models. An uncertified card is replaced."""
    if len(old) != len(new):
        return False
    named_ports = []
    for old_port, new_port in zip(old, new, strict=True):
        if old_port.model or is_uncertified(old_port):
            named_ports.append(old_port)
        else:
            named_ports.append(replace(old_port, model=new_port.model))
    return Counter(map(_port_text, named_ports)) == Counter(map(_port_text, new))


def _part_changes(
    noun: str, old: PartCounts, new: PartCounts, server_count: int, servers: str, *, unit: str = ""
) -> Iterator[str]:
    added = new - old
    removed = old - new
    if added and removed:
        yield f"Replace the {noun}s in {servers}: {_list(added)} instead of {_list(removed)}."
    elif added:
        total = pluralize(added.total() * server_count, unit or noun)
        yield f"Add {total}: {_list(added)} in {servers}."
    elif removed:
        total = pluralize(removed.total() * server_count, unit or noun)
        yield f"Remove {total}: {_list(removed)} from {servers}."


def _list(parts: PartCounts) -> str:
    return and_list(f"{count} {TIMES} {name}" for name, count in parts.items())


def _array_changes(before: Plan, after: Plan) -> Iterator[str]:
    pairs, added, removed = _match(before, before.storage.arrays, after, after.storage.arrays)
    for array in added:
        yield f"{_arrival_verb(after, array)} {_array_text(after, array)}."
    for array in removed:
        yield f"Remove {_array_text(before, array)}."
    for old, new in pairs:
        if _array_noun(before, old) != _array_noun(after, new):
            yield f"Replace {_array_text(before, old)} with {_array_text(after, new)}."
            continue
        name = f"the {_array_noun(after, new)}" if len(after.storage.arrays) == 1 else new.name
        old_type = _array_type(before, old)
        new_type = _array_type(after, new)
        subject = name if old_type and new_type else f"the type of {name}"
        yield from _change(subject, old_type, new_type)
        yield from _change(f"the model of {name}", model_name(old), model_name(new))
        verb = _resize_verb(old.usable_gib, new.usable_gib)
        yield from _change(f"the usable capacity of {name}", _capacity(old), _capacity(new), verb)
        yield from _change(f"the number of ports on {name}", _port_count(old), _port_count(new))


def _port_count(array: StorageArray) -> str:
    return str(len(array.ports)) if array.ports else ""


def _array_text(plan: Plan, array: StorageArray) -> str:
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


def _switch_changes(before: Plan, after: Plan) -> Iterator[str]:
    # The client's switches stay as they are, however many ports the design uses.
    owned_names = {switch.name for switch in after.switches if switch.owned}
    owned_names &= {switch.name for switch in before.switches}
    old_origins = {switch.name: origin_of(before, switch) for switch in before.switches}
    for origin, sentence in ((NEW, "Replace {} with new hardware."), (KEPT, "Keep {}.")):
        names = [
            switch.name
            for switch in after.switches
            if origin_of(after, switch) == origin != old_origins.get(switch.name, origin)
        ]
        if names and before.is_change:
            yield sentence.format(and_list(names))
            owned_names.update(names)
    old_counts = _switch_counts(before, owned_names)
    new_counts = _switch_counts(after, owned_names)
    for kind in dict.fromkeys(piece.type for piece in (*new_counts, *old_counts)):
        noun = SWITCHES.get(kind, "switch")
        added = _specifications(new_counts - old_counts, kind)
        removed = _specifications(old_counts - new_counts, kind)
        replacements = []
        while removed and added:
            replacements.append((removed.pop(0), added.pop(0)))
        for (old, new), count in Counter(replacements).items():
            subject = f"the specification of {pluralize(count, noun)}"
            yield from _change(
                subject, _join(*old, separator=" at "), _join(*new, separator=" at ")
            )
        yield from _add_or_remove("Add", noun, (_join(*details) for details in added))
        yield from _add_or_remove("Remove", noun, (_join(*details) for details in removed))


def _switch_counts(plan: Plan, ignored_names: set[str]) -> Counter[Piece]:
    return Counter(
        switch_piece(plan, switch) for switch in plan.switches if switch.name not in ignored_names
    )


def _specifications(switches: Counter[Piece], kind: str) -> list[tuple[str, ...]]:
    return [(piece.model, *piece.inside) for piece in switches.elements() if piece.type == kind]
