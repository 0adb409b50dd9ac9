"""JSON Merge Patch (RFC 7396), extended so that list members can be patched by name.

An object in place of a list changes the list's members by name, as in ``{"nodes": {"HV01":
{"memory_gib": 512}, "HV02": null}}``. A list in the patch still replaces the whole list.
"""

from typing import Any

from planner.engine.core.structure import KEYS

# The keys that identify a list's members where that is not ``name``. Lists whose members need more
# than one key cannot be patched by name.
IDENTIFIED_BY = {"options": ("key",), **KEYS}


class PatchError(ValueError):
    """A patch cannot be applied to the document. ``place`` says where and ``message`` why."""

    def __init__(self, place: str, message: str) -> None:
        self.place = place
        self.message = message
        super().__init__(f"{place}: {message}")


def apply_patch(document: Any, patch: Any, path: str = "") -> Any:
    """Return ``document`` with ``patch`` applied, or raise ``PatchError`` if that is impossible.

    ``path`` is the dotted path of ``document`` within the outermost JSON document.
    """
    if not isinstance(patch, dict):
        return patch
    if isinstance(document, list):
        return _patch_list(document, patch, path)
    changed = dict(document) if isinstance(document, dict) else {}
    for key, value in patch.items():
        if value is None:
            changed.pop(key, None)
        else:
            inner_path = f"{path}.{key}".lstrip(".")
            changed[key] = apply_patch(changed.get(key), value, inner_path)
    return changed


def _patch_list(members: list[Any], patch: dict[str, Any], path: str) -> list[Any]:
    """Remove, change or add the member that each key of ``patch`` names.

    A new member must repeat its name, as in ``{"HV03": {"name": "HV03"}}``.
    """
    key = _key(path)
    if key is None or not all(isinstance(member, dict) for member in members):
        raise PatchError(path, "contains items that have no name. Send the entire list instead.")
    changed = list(members)
    for name, value in patch.items():
        indexes = [index for index, member in enumerate(changed) if _has_name(member, key, name)]
        inner_path = f"{path}.{name}"
        if len(indexes) > 1:
            raise PatchError(inner_path, "appears more than once. Send the entire list instead.")
        if indexes and value is None:
            del changed[indexes[0]]
        elif indexes:
            changed[indexes[0]] = apply_patch(changed[indexes[0]], value, inner_path)
        elif isinstance(value, dict) and _has_name(value, key, name):
            changed.append(apply_patch({}, value, inner_path))
        else:
            raise PatchError(
                inner_path, f'does not exist. To add the item, include its "{key}" property.'
            )
    return changed


def _key(path: str) -> str | None:
    """Return the field, usually ``name``, that identifies the members of the list at ``path``.

    Return None if it takes several fields to identify a member.
    """
    keys = IDENTIFIED_BY.get(path.rpartition(".")[2], ("name",))
    return keys[0] if len(keys) == 1 else None


def _has_name(member: dict[str, Any], key: str, name: str) -> bool:
    return str(member.get(key, "")).casefold() == name.casefold()


def patch_between(before: dict[str, Any], after: dict[str, Any], path: str = "") -> dict[str, Any]:
    """Return the merge patch that turns ``before`` into ``after``."""
    patch: dict[str, Any] = dict.fromkeys(before.keys() - after.keys())
    for key, new in after.items():
        old = before.get(key)
        if old == new:
            continue
        inner_path = f"{path}.{key}".lstrip(".")
        if isinstance(old, dict) and isinstance(new, dict):
            patch[key] = patch_between(old, new, inner_path)
        elif isinstance(old, list) and isinstance(new, list):
            patch[key] = _patch_between_lists(old, new, inner_path)
        else:
            patch[key] = new
    return patch


def _patch_between_lists(old: list[Any], new: list[Any], path: str) -> Any:
    """Return the merge patch that turns the list ``old`` into ``new``.

    The patch is an object keyed by member name. If that cannot express the change, as when members
    were reordered, the patch is the whole new list.
    """
    key = _key(path)
    old_members, new_members = _by_name(old, key), _by_name(new, key)
    if not old_members or not new_members:
        return new
    common_names = [name for name in old_members if name in new_members]
    # A patch by name keeps the order of the existing members, and can add new ones only at the end.
    if list(new_members)[: len(common_names)] != common_names:
        return new
    patch: dict[str, Any] = {
        old_members[name][key]: None for name in old_members if name not in new_members
    }
    for name, member in new_members.items():
        if name not in old_members:
            patch[member[key]] = member
        elif old_members[name] != member:
            old_member = old_members[name]
            patch[old_member[key]] = patch_between(old_member, member, f"{path}.{name}")
    return patch


def _by_name(members: list[Any], key: str | None) -> dict[str, Any]:
    """Index a list of JSON objects by the casefolded value of their field ``key``.

    Return {} if that value is missing from any object or is not unique.
    """
    if not all(isinstance(member, dict) and member.get(key or "") for member in members):
        return {}
    by_name = {str(member[key or ""]).casefold(): member for member in members}
    return by_name if len(by_name) == len(members) else {}
