"""Three-way merge of the changes that two people made to the same plan, field by field.

List items are matched by name. A value that only one side changed is taken from that side. A value
that both sides changed differently is a conflict for a user to resolve.

Renames are settled first. If I rename HV01 to NODE1 while they add memory to HV01, all three plans
get the name NODE1, and the memory is then merged like any other value.
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, field, replace
from typing import Any, Literal, NamedTuple

from planner.engine.core.editing.rename_detection import LISTS, apply_renames, find_renames
from planner.engine.core.editing.renaming import canonical
from planner.engine.core.paths import part_at, path
from planner.engine.core.plan import Plan
from planner.engine.core.references import ReferenceFault, ref_of, reference_faults
from planner.engine.core.structure import field_annotations, key_fields, part_of
from planner.engine.core.text.labels import label

Side = Literal["mine", "theirs"]
Key = tuple[str, ...]


@dataclass(frozen=True, slots=True)
class Conflict:
    """A field that both users changed, or a list item that one removed and the other edited.

    ``place`` is the conflict's path in the plan, as field names and item names. ``part`` is the
    schema class that has the field. ``base`` is the original value, and ``mine`` and ``theirs`` are
    the two users' values. If ``field`` is "", the conflict is about a whole list item, and a value
    of None means that the item does not exist in that plan.
    """

    place: tuple[str, ...]
    where: str
    part: type
    field: str
    base: Any
    mine: Any
    theirs: Any

    @property
    def key(self) -> str:
        """Return a key that identifies this conflict, regardless of how it is resolved."""
        return path(*self.place).replace("\n", "%0A").replace("\r", "%0D")

    @property
    def label(self) -> str:
        """Return the label of the conflicting field, or "" if a whole item is in conflict."""
        return label(self.part.__name__, self.field) if self.field else ""

    @property
    def description(self) -> str:
        """Return the conflict's location and field as text, such as ``Network LAN: VLAN``."""
        return ": ".join(filter(None, (self.where, self.label)))


@dataclass(frozen=True, slots=True)
class Merge:
    """The result of a three-way merge: the merged plan, its conflicts and broken references.

    ``clashes`` holds all conflicts, and ``open`` holds the unresolved ones, for which ``plan`` has
    the other user's value. ``faults`` are the broken references, which arise when one user refers
    to an object that the other user removed.
    """

    plan: Plan
    clashes: tuple[Conflict, ...] = ()
    open: tuple[Conflict, ...] = ()
    faults: tuple[ReferenceFault, ...] = ()


def merge(base: Plan, mine: Plan, theirs: Plan, choices: Mapping[str, Side] | None = None) -> Merge:
    """Merge two edited copies, ``mine`` and ``theirs``, of the original plan ``base``.

    ``choices`` resolves conflicts. It maps a ``Conflict.key`` to the side (mine or theirs) whose
    value should be kept.
    """
    if mine in (base, theirs):
        return Merge(theirs)
    if theirs == base:
        return Merge(mine, faults=reference_faults(mine))
    merger = _Merger(choices or {})
    plans = _Sides(base, mine, theirs)
    for place, kind in LISTS:
        plans = merger.align_names(plans, place, kind)
    plan = canonical(merger.merge_part(Plan, plans, _Location()))
    conflicts = tuple(merger.conflicts)
    undecided = tuple(conflict for conflict in conflicts if conflict.key not in merger.choices)
    return Merge(plan, conflicts, undecided, reference_faults(plan))


class _Sides(NamedTuple):
    """The three versions of a plan, or of an object, a list or a value in it."""

    base: Any
    mine: Any
    theirs: Any


@dataclass(frozen=True, slots=True)
class _Location:
    """A location in the plan during a merge, as a path and as labels for display."""

    place: tuple[str, ...] = ()
    labels: tuple[str, ...] = ()

    def under(self, step: str, step_label: str = "") -> _Location:
        return _Location(
            (*self.place, step), (*self.labels, step_label) if step_label else self.labels
        )


@dataclass(slots=True)
class _Merger:
    """Merges the three versions from the top down, and collects the conflicts on the way."""

    choices: Mapping[str, Side]
    conflicts: list[Conflict] = field(default_factory=list)
    # Keyed by the path of the list and the new key of the renamed item.
    former_names: dict[tuple[tuple[str, ...], Key], str] = field(default_factory=dict)

    def align_names(self, plans: _Sides, place: tuple[str, ...], kind: str) -> _Sides:
        """Apply each side's renames in one list to all three plans, so that items match by name."""
        base, mine, theirs = plans
        my_renames = {rename.old: rename.new for rename in find_renames(base, mine, place)}
        their_renames = {rename.old: rename.new for rename in find_renames(base, theirs, place)}
        if not my_renames and not their_renames:
            return plans
        my_names = _NamesInUse(mine, place)
        their_names = _NamesInUse(theirs, place)
        # For each of the three plans, the merged name of each item by its name in that plan
        renames = _Sides({}, {}, {})
        for item in part_at(base, place):
            names = _Sides(
                base=item.name,
                mine=my_renames.get(item.name, item.name),
                theirs=their_renames.get(item.name, item.name),
            )
            proposed_names = {names.mine, names.theirs} - {names.base}
            if not proposed_names:
                continue
            are_free_for_me = my_names.are_free(proposed_names, names.mine)
            are_free_for_them = their_names.are_free(proposed_names, names.theirs)
            if not (are_free_for_me and are_free_for_them):
                continue  # The rename is then merged as a removal and an addition.
            new_name = self._merge_name(type(item), names, place)
            self.former_names[place, (new_name.casefold(),)] = names.base
            my_names.change(names.mine, new_name)
            their_names.change(names.theirs, new_name)
            renames.base[names.base] = new_name
            renames.mine[names.mine] = new_name
            renames.theirs[names.theirs] = new_name
        return _Sides(
            apply_renames(base, place, kind, renames.base),
            apply_renames(mine, place, kind, renames.mine),
            apply_renames(theirs, place, kind, renames.theirs),
        )

    def _merge_name(self, kind: type, names: _Sides, place: tuple[str, ...]) -> Any:
        item_label = f"{label(kind.__name__, 'name')} {names.base}"
        location = _Location(place).under(names.base.casefold(), item_label)
        return self._merge_value(kind, "name", names, location)

    def merge_part(self, kind: type, parts: _Sides, location: _Location) -> Any:
        """Merge the versions of an object of the class ``kind``, field by field."""
        base, mine, theirs = parts
        if self._has_no_renames(location):
            if mine in (base, theirs):
                return theirs
            if theirs == base:
                return mine
        merged = {}
        for name in field_annotations(kind):
            values = _Sides(getattr(base, name), getattr(mine, name), getattr(theirs, name))
            merged[name] = self._merge_field(kind, name, values, location)
        return replace(theirs, **merged)

    def _merge_field(self, kind: type, name: str, values: _Sides, location: _Location) -> Any:
        nested = part_of(kind, name)
        if nested is None:
            return self._merge_value(kind, name, values, location)
        if nested.is_list:
            return self._merge_list(name, nested.part_class, values, location.under(name))
        base, mine, theirs = values
        if mine is None or theirs is None or mine == theirs:
            return self._merge_value(kind, name, values, location)
        parts = _Sides(base or nested.part_class(), mine, theirs)
        part_location = location.under(name, label(kind.__name__, name))
        return self.merge_part(nested.part_class, parts, part_location)

    def _merge_value(self, kind: type, name: str, values: _Sides, location: _Location) -> Any:
        """Take a field's value as a whole from the side that changed it."""
        base, mine, theirs = values
        is_same = _same_names if ref_of(field_annotations(kind)[name]) else _equal
        if is_same(mine, base) or is_same(mine, theirs):
            return theirs
        if is_same(theirs, base):
            return mine
        return self._resolve_conflict(kind, name, values, location.under(name))

    def _merge_list(self, list_name: str, kind: type, lists: _Sides, location: _Location) -> Any:
        if self._has_no_renames(location):
            if lists.mine in (lists.base, lists.theirs):
                return lists.theirs
            if lists.theirs == lists.base:
                return lists.mine
        base = _items_by_key(list_name, lists.base)
        mine = _items_by_key(list_name, lists.mine)
        theirs = _items_by_key(list_name, lists.theirs)
        merged = []
        for key in _merge_order(list(base), list(mine), list(theirs)):
            versions = _Sides(base.get(key), mine.get(key), theirs.get(key))
            item = self._merge_item(list_name, kind, key, versions, location)
            if item is not None:
                merged.append(item)
        return tuple(merged)

    def _merge_item(
        self, list_name: str, kind: type, key: Key, versions: _Sides, list_location: _Location
    ) -> Any:
        """Merge one list item, which is None on a side that lacks it. Return None to remove it."""
        base, mine, theirs = versions
        former_name = self.former_names.get((list_location.place, key))
        location = list_location.under(
            former_name.casefold() if former_name else "\n".join(key),
            _item_label(list_name, kind, base or mine or theirs),
        )
        if mine is not None and theirs is not None:
            if base is None:  # Both sides added it, so compare them with a blank item.
                base = kind(**{name: getattr(theirs, name) for name in key_fields(list_name)})
            return self.merge_part(kind, _Sides(base, mine, theirs), location)
        item = theirs if mine is None else mine
        if base is None:  # One side added it.
            return item
        # One side removed it, which is a conflict if the other side edited or renamed it.
        if item is None or (item == base and former_name is None):
            return None
        if former_name is not None:
            base = replace(base, name=former_name)
        return self._resolve_conflict(kind, "", _Sides(base, mine, theirs), location)

    def _resolve_conflict(self, kind: type, name: str, values: _Sides, location: _Location) -> Any:
        """Record a conflict and return the chosen value, which is theirs until I choose mine."""
        conflict = Conflict(location.place, " / ".join(location.labels), kind, name, *values)
        self.conflicts.append(conflict)
        return values.mine if self.choices.get(conflict.key) == "mine" else values.theirs

    def _has_no_renames(self, location: _Location) -> bool:
        """Return whether nothing at or below ``location`` was renamed.

        Renames have already been applied to all sides, so comparing the sides does not reveal them.
        """
        depth = len(location.place)
        return not any(place[:depth] == location.place for place, _ in self.former_names)


class _NamesInUse:
    """The case-folded names in one list of a plan, kept up to date while items are renamed."""

    def __init__(self, plan: Plan, place: tuple[str, ...]) -> None:
        self.folded = {item.name.casefold() for item in part_at(plan, place)}

    def are_free(self, names: Iterable[str], own_name: str) -> bool:
        """Return whether all ``names`` are available to the list item that is named ``own_name``.

        A name is available if no other item uses it, ignoring case.
        """
        other_names = set(map(str.casefold, names)) - {own_name.casefold()}
        return self.folded.isdisjoint(other_names)

    def change(self, old: str, new: str) -> None:
        """Replace ``old`` with ``new`` in the set of used names, if ``old`` is in the set."""
        if old.casefold() in self.folded:
            self.folded.remove(old.casefold())
            self.folded.add(new.casefold())


def _items_by_key(list_name: str, items: Iterable[Any]) -> dict[Key, Any]:
    items_by_key = {}
    for item in items:
        key = tuple(getattr(item, name).casefold() for name in key_fields(list_name))
        items_by_key[key] = item
    return items_by_key


def _item_label(list_name: str, kind: type, item: Any) -> str:
    if list_name == "accepted":
        return f"Accepted finding {item.rule} for {item.subject}"
    if list_name == "observed":
        return f"Fault of {item.subject}"
    if list_name == "assumed":
        return f"Assumed value {item.field}"
    if list_name == "addresses":
        return f"Cluster IP address on {item.network}"
    if list_name == "interfaces":
        return f"Host IP address on {item.network} via {item.via}"
    return f"{label(kind.__name__, 'name')} {getattr(item, 'title', None) or item.name}"


def _equal(first: Any, second: Any) -> bool:
    return bool(first == second)


def _same_names(first: Any, second: Any) -> bool:
    """Return whether two references, or two lists of references, are equal ignoring case."""
    if isinstance(first, tuple) and isinstance(second, tuple):
        return [name.casefold() for name in first] == [name.casefold() for name in second]
    if isinstance(first, str) and isinstance(second, str):
        return first.casefold() == second.casefold()
    return bool(first == second)


def _merge_order(base: Sequence[Key], mine: Sequence[Key], theirs: Sequence[Key]) -> list[Key]:
    """Merge the item order of two edited copies of a list, returning each item key once.

    The order of ``theirs`` wins unless only ``mine`` reordered the original list ``base``. An added
    key is placed after the key that precedes it in the copy that added it. If both copies add keys
    at the same position, those from ``theirs`` come first.
    """
    common = set(base) & set(mine) & set(theirs)
    in_base = [key for key in base if key in common]
    in_mine = [key for key in mine if key in common]
    in_theirs = [key for key in theirs if key in common]
    mine_leads = in_theirs == in_base and in_mine != in_base
    leading, following = (mine, theirs) if mine_leads else (theirs, mine)
    order = list(leading)
    placed_keys = set(leading)
    following_keys = set(following)
    for index, key in enumerate(following):
        if key in placed_keys:
            continue
        position = order.index(following[index - 1]) + 1 if index else 0
        # Skip the keys here that only the leading copy has.
        while position < len(order) and order[position] not in following_keys:
            position += 1
        order.insert(position, key)
        placed_keys.add(key)
    return order
