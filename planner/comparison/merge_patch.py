"""JSON Merge Patch (RFC 7396), extended so that list members can be patched by name.

An object in place of a list changes the list's members by name, as in ``{"nodes": {"HV01":
{"memory_gib": 512}, "HV02": null}}``. A list in the patch still replaces the whole list.
"""

from collections.abc import Mapping
from typing import Any

from planner.core.structure import KEYS

# The keys that identify a list's members where that is not ``name``. Lists whose members need more
# than one key cannot be patched by name.
IDENTIFIED_BY = {"options": ("key",), **KEYS}


class PatchError(ValueError):
    """A patch cannot be applied to the document. ``place`` says where and ``message`` why."""

    def __init__(self, place: str, message: str) -> None:
        self.place = place
        self.message = message
        super().__init__(f"{place}: {message}")


def apply_patch(
    document: Any, patch: Any, place: str = "", renamed: Mapping[str, str] | None = None
) -> Any:
    """Return ``document`` with ``patch`` applied, or raise ``PatchError`` if that is impossible.

    ``place`` is the dotted path of ``document`` within the outermost JSON document. ``renamed``
    maps the former paths of list members, casefolded, to the members' current names.
    """
    if not isinstance(patch, dict):
        return patch
    if isinstance(document, list):
        return _patch_list(document, patch, place, renamed or {})
    changed = dict(document) if isinstance(document, dict) else {}
    for key, value in patch.items():
        if value is None:
            changed.pop(key, None)
        else:
            inside = f"{place}.{key}".lstrip(".")
            changed[key] = apply_patch(changed.get(key), value, inside, renamed)
    return changed


def _patch_list(
    members: list[Any], patch: dict[str, Any], place: str, renamed: Mapping[str, str]
) -> list[Any]:
    key = _key(place)
    if key is None or not all(isinstance(each, dict) for each in members):
        raise PatchError(place, "contains items that have no name. Send the entire list instead.")
    changed = list(members)
    for name, value in patch.items():
        there = [index for index, each in enumerate(changed) if _has_name(each, key, name)]
        inside = f"{place}.{name}"
        if len(there) > 1:
            raise PatchError(inside, "appears more than once. Send the entire list instead.")
        if there and value is None:
            del changed[there[0]]
        elif there:
            changed[there[0]] = apply_patch(changed[there[0]], value, inside)
        elif isinstance(value, dict) and _has_name(value, key, name):
            changed.append(apply_patch({}, value, inside))
        elif current := renamed.get(inside.casefold()):
            changed = _patch_list(changed, {current: value}, place, {})
        else:
            raise PatchError(
                inside, f'does not exist. To add the item, include its "{key}" property.'
            )
    return changed


def _key(place: str) -> str | None:
    """Return the field, usually ``name``, that identifies the members of the list at ``place``.

    ``place`` is a dotted path. Return None if it takes several fields to identify a member.
    """
    keys = IDENTIFIED_BY.get(place.rpartition(".")[2], ("name",))
    return keys[0] if len(keys) == 1 else None


def _has_name(member: dict[str, Any], key: str, name: str) -> bool:
    return str(member.get(key, "")).casefold() == name.casefold()


def patch_between(before: dict[str, Any], after: dict[str, Any], place: str = "") -> dict[str, Any]:
    """Return the merge patch that turns ``before`` into ``after``."""
    patch: dict[str, Any] = dict.fromkeys(before.keys() - after.keys())
    for key, new in after.items():
        old = before.get(key)
        if old == new:
            continue
        inside = f"{place}.{key}".lstrip(".")
        if isinstance(old, dict) and isinstance(new, dict):
            patch[key] = patch_between(old, new, inside)
        elif isinstance(old, list) and isinstance(new, list):
            patch[key] = _patch_between_lists(old, new, inside)
        else:
            patch[key] = new
    return patch


def _patch_between_lists(old: list[Any], new: list[Any], place: str) -> Any:
    """Return the merge patch that turns the list ``old`` into ``new``.

    The patch is an object keyed by member name. If that cannot express the change, as when members
    were reordered, the patch is the whole new list.
    """
    key = _key(place)
    was, now = _by_name(old, key), _by_name(new, key)
    if not was or not now:
        return new
    kept = [name for name in was if name in now]
    if list(now)[: len(kept)] != kept:  # the members were reordered
        return new
    patch: dict[str, Any] = {was[name][key]: None for name in was if name not in now}
    for name, member in now.items():
        if name not in was:
            patch[member[key]] = member
        elif was[name] != member:
            patch[was[name][key]] = patch_between(was[name], member, f"{place}.{name}")
    return patch


def _by_name(members: list[Any], key: str | None) -> dict[str, Any]:
    """Index a list of JSON objects by the casefolded value of their field ``key``.

    Return {} if that value is missing from any object or is not unique.
    """
    if not all(isinstance(each, dict) and each.get(key or "") for each in members):
        return {}
    named = {str(each[key or ""]).casefold(): each for each in members}
    return named if len(named) == len(members) else {}
