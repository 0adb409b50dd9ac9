"""Checks that names in a plan are unique within their list and that every reference resolves.

A reference is a field that holds the name of another object. Its annotation has a ``Ref``, whose
``to`` gives the *kinds* of object allowed. A kind is the name of a list, such as ``networks``.
There are two for NICs: ``nics`` means those of any node, and ``own_nics`` those of the referring
node.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping, Sequence, Set
from dataclasses import dataclass, fields
from operator import attrgetter
from types import UnionType
from typing import Annotated, Any, Union, get_args, get_origin

from planner.engine.core.caching import cache_for_process
from planner.engine.core.dates.closed_dates import calendar_faults
from planner.engine.core.dates.maintenance_window import window_faults
from planner.engine.core.paths import Position
from planner.engine.core.plan import Plan
from planner.engine.core.structure import KEYS, UNSET, field_annotations, key_fields, part_of
from planner.engine.schema import Node, OwnWork
from planner.engine.schema.fields import Ref
from planner.engine.schema.work import MAX_ITEMS


@dataclass(frozen=True, slots=True)
class ReferenceFault:
    """A duplicate name in a plan, or a reference to an object that does not exist.

    ``place`` is the path to the faulty value, as field names and list indexes. For a reference,
    ``names`` is the name that was not found, and ``kinds`` names the plan's lists that were
    searched for it.
    """

    place: Position
    message: str
    names: str | None = None
    kinds: tuple[str, ...] = ()


@cache_for_process
def ref_of(annotation: Any) -> Ref | None:
    """Return the ``Ref`` metadata of a field annotation, or None if it is not a reference.

    The metadata is also found inside ``X | None`` and ``tuple[X, ...]``.
    """
    if get_origin(annotation) is Annotated:
        return next((marker for marker in annotation.__metadata__ if isinstance(marker, Ref)), None)
    if get_origin(annotation) in (Union, UnionType, tuple):
        return next((ref for ref in map(ref_of, get_args(annotation)) if ref), None)
    return None


@cache_for_process
def references_in(part: type) -> tuple[tuple[tuple[str, Ref], ...], tuple[str, ...]]:
    """Return a plan dataclass's reference fields and nested fields, as two tuples.

    The first holds a (field name, ``Ref``) pair for each field that refers to another object by
    name. The second holds the names of the fields that contain nested objects.
    """
    refs = []
    nested_fields = []
    for name, annotation in field_annotations(part).items():
        ref = ref_of(annotation)
        if ref:
            refs.append((name, ref))
        elif part_of(part, name):
            nested_fields.append(name)
    return tuple(refs), tuple(nested_fields)


class Targets:
    """A lazily built index of the names that references in a plan can point to.

    For each list, it maps the case-folded names to their original spelling.
    """

    def __init__(self, plan: Plan, known: Mapping[str, dict[str, str]] | None = None) -> None:
        """Create a name index for ``plan``.

        ``known`` supplies ready-made names for some lists, as {list: {case-folded name: name}}.
        Those lists are not read from the plan.
        """
        self._plan = plan
        self._names_by_kind = dict(known or {})
        self._parent: Targets | None = None

    def __getitem__(self, kind: str) -> dict[str, str]:
        if kind not in self._names_by_kind:
            self._names_by_kind[kind] = (
                self._parent[kind] if self._parent else _names(self._plan, kind)
            )
        return self._names_by_kind[kind]

    def with_nics_of(self, node: Any) -> Targets:
        """Return a name index for the references inside ``node``, which adds the node's NICs."""
        node_targets = Targets(self._plan, {"own_nics": _index_names(node.nics)})
        node_targets._parent = self
        return node_targets


def list_of(plan: Plan, kind: str) -> tuple[Any, ...]:
    """Return the list of plan objects that references of type ``kind`` can point to.

    For ``nics``, return the nodes, because they contain the NICs.
    """
    if kind in ("arrays", "volumes"):
        in_storage: tuple[Any, ...] = getattr(plan.storage, kind)
        return in_storage
    if kind == "own_nics":
        return ()
    members: tuple[Any, ...] = plan.nodes if kind == "nics" else getattr(plan, kind)
    return members


def _names(plan: Plan, kind: str) -> dict[str, str]:
    if kind != "nics":
        return _index_names(list_of(plan, kind))
    nics: dict[str, str] = {}
    # Nodes may spell a NIC's name differently. In reverse order, the first node's spelling wins.
    for node in reversed(plan.nodes):
        nics.update(_index_names(node.nics))
    return nics


def _index_names(items: tuple[Any, ...]) -> dict[str, str]:
    return {item.name.casefold(): item.name for item in items}


@cache_for_process
def referenced_lists(part: type) -> frozenset[str]:
    """Return the names of the lists that a plan class or its nested classes can refer to."""
    refs, nested_fields = references_in(part)
    names = {kind for _, ref in refs for kind in ref.to}
    for name in nested_fields:
        nested = part_of(part, name)
        if nested is not None:
            names |= referenced_lists(nested.part_class)
    return frozenset(names)


def already_checked(plan: Plan, stored: Plan | None) -> frozenset[str]:
    """Return the names of the plan's top-level fields whose references need no new check.

    ``stored`` is an earlier state of the plan that was already checked. A field qualifies if its
    value is the identical Python object in both plans, and no name has changed in the lists that
    the field refers to.
    """
    if stored is None:
        return frozenset()
    targets = Targets(plan)
    stored_targets = Targets(stored)

    def has_same_names(kind: str) -> bool:
        return list_of(plan, kind) is list_of(stored, kind) or targets[kind] == stored_targets[kind]

    checked_fields = set()
    for field in fields(Plan):
        if getattr(plan, field.name) is not getattr(stored, field.name):
            continue
        nested = part_of(Plan, field.name)
        if nested is None or all(map(has_same_names, referenced_lists(nested.part_class))):
            checked_fields.add(field.name)
    return frozenset(checked_fields)


WORDS = {
    "sites": "site",
    "switches": "switch",
    "networks": "network",
    "teams": "team",
    "virtual_switches": "virtual switch",
    "virtual_sans": "virtual SAN",
    "nodes": "node",
    "nics": "NIC",
    "own_nics": "NIC on this node",
    "arrays": "storage array",
    "volumes": "volume",
    "vms": "VM",
}


def reference_faults(plan: Plan, stored: Plan | None = None) -> tuple[ReferenceFault, ...]:
    """Return every duplicate name, dangling reference, overlong list and impossible window.

    Fields that are unchanged from the valid plan ``stored`` are not checked again.
    """
    return tuple(_faults(plan, (), Targets(plan), already_checked(plan, stored)))


def dangling_references(plan: Plan, stored: Plan | None = None) -> tuple[Position, ...]:
    """Return the positions of those ``reference_faults`` that refer to an unknown name."""
    targets = Targets(plan)
    skip = already_checked(plan, stored)
    # Thousands of VMs share a few references, so checking those is faster than visiting each VM.
    if "vms" not in skip and all(
        _has_target(name, ref, targets) for name, ref in distinct_references(plan.vms)
    ):
        skip |= {"vms"}
    faults = _faults(plan, (), targets, skip)
    return tuple(fault.place for fault in faults if fault.names is not None)


def _has_target(name: str, ref: Ref, targets: Targets) -> bool:
    return any(name.casefold() in targets[kind] for kind in ref.to)


def distinct_references(parts: Sequence[Any]) -> Iterator[tuple[str, Ref]]:
    """Yield each value of each reference field once, for objects of one class and their parts."""
    if not parts:
        return
    refs, nested = references_in(type(parts[0]))
    for name, ref in refs:
        yield from ((text, ref) for text in set(_field_values(parts, name)))
    for name in nested:
        yield from distinct_references(_field_values(parts, name))


def _field_values(parts: Iterable[Any], name: str) -> list[Any]:
    """Return the values that the objects have in a field, with lists flattened."""
    values: list[Any] = []
    for value in filter(None, map(attrgetter(name), parts)):
        if isinstance(value, (tuple, list)):
            values.extend(value)
        else:
            values.append(value)
    return values


def _faults(
    part: Any, place: Position, targets: Targets, skip: Set[str] = frozenset()
) -> Iterator[ReferenceFault]:
    """Yield the faults of the object at ``place``, and of the objects nested in it."""
    refs, nested_fields = references_in(type(part))
    if isinstance(part, Node):
        targets = targets.with_nics_of(part)
    elif isinstance(part, OwnWork):
        yield from _work_faults(part, place)
    for name, ref in refs:
        value = getattr(part, name)
        # Shortcut for the usual case, which large plans have thousands of times.
        is_in_first_list = isinstance(value, str) and value.casefold() in targets[ref.to[0]]
        if value and not is_in_first_list:
            yield from _dangling_faults(value, ref, (*place, name), targets)
    for name in nested_fields:
        if name in skip:
            continue
        value = getattr(part, name)
        if value in UNSET:
            continue
        if isinstance(value, tuple):
            yield from _list_faults(name, value, (*place, name), targets)
        else:
            yield from _faults(value, (*place, name), targets)


def _work_faults(work: OwnWork, place: Position) -> Iterator[ReferenceFault]:
    if work.window:
        for name, fault in window_faults(work.window):
            yield ReferenceFault((*place, "window", name), fault)
    for position, fault in calendar_faults(work):
        yield ReferenceFault((*place, *position), fault)


def _list_faults(
    list_name: str, items: tuple[Any, ...], place: Position, targets: Targets
) -> Iterator[ReferenceFault]:
    limit = MAX_ITEMS.get(type(items[0]))
    if limit and len(items) > limit:
        message = f"exceeds the limit of {limit} of its kind. Delete or combine some first"
        yield ReferenceFault((*place, limit), message)
    if list_name in KEYS or len(_index_names(items)) < len(items):
        yield from _duplicate_name_faults(list_name, items, place)
    refs, nested_fields = references_in(type(items[0]))
    if refs or nested_fields:
        for index, item in enumerate(items):
            yield from _faults(item, (*place, index), targets)


def _dangling_faults(
    value: str | tuple[str, ...] | None, ref: Ref, place: Position, targets: Targets
) -> Iterator[ReferenceFault]:
    for position, name in _names_with_positions(value or (), place):
        if not _has_target(name, ref, targets):
            *others, last = (WORDS[kind] for kind in ref.to)
            kinds = f"{', '.join(others)} or {last}" if others else last
            message = f"refers to “{name}”, but there is no {kinds} with that name"
            yield ReferenceFault(position, message, names=name, kinds=ref.to)


def _names_with_positions(
    value: str | tuple[str, ...], place: Position
) -> Iterator[tuple[Position, str]]:
    if isinstance(value, str):
        yield place, value
    else:
        yield from (((*place, index), name) for index, name in enumerate(value))


def _duplicate_name_faults(
    list_name: str, items: tuple[Any, ...], place: Position
) -> Iterator[ReferenceFault]:
    keys = key_fields(list_name)
    index_by_key: dict[tuple[str, ...], int] = {}
    for index, item in enumerate(items):
        key = tuple(getattr(item, field).casefold() for field in keys)
        if key in index_by_key:
            key_text = " and ".join(f"{field} (“{getattr(item, field)}”)" for field in keys)
            yield ReferenceFault(
                (*place, index),
                f"has the same {key_text} as item {index_by_key[key] + 1} in this list",
            )
        index_by_key.setdefault(key, index)


def references_to(plan: Plan, kind: str, *names: str) -> tuple[Position, ...]:
    """Return the path of every field in the plan that refers to one of the named objects.

    ``kind`` is the list that holds those objects, such as ``networks``. Each path is a tuple of
    field names and list indexes.
    """
    # Hide the objects from the index, and see which references break.
    folded_names = set(map(str.casefold, names))
    names_left = {key: text for key, text in Targets(plan)[kind].items() if key not in folded_names}
    targets = Targets(plan, {kind: names_left})
    return tuple(
        fault.place
        for fault in _faults(plan, (), targets)
        if fault.names is not None and fault.names.casefold() in folded_names
    )
