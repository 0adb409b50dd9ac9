"""Groups of related fields, which keep a long form short and easy to scan."""

from collections.abc import Sequence
from dataclasses import dataclass, replace

MIN_FOLDED = 3  # minimum number of uncommon fields worth collapsing


@dataclass(frozen=True, slots=True)
class FieldGroup:
    """The keys of the form fields under one heading: those in view, and those that are folded."""

    title: str
    shown: tuple[str, ...]
    folded: tuple[str, ...] = ()


def arrange_fields(keys: Sequence[str], groups: Sequence[FieldGroup]) -> list[FieldGroup]:
    """Distribute a form's field ``keys`` over ``groups``, leaving out groups without fields.

    Fields that no group names go to the first group. They are folded, unless they are too few to be
    worth a fold of their own.
    """
    grouped_keys = {key for group in groups for key in (*group.shown, *group.folded)}
    ungrouped_keys = tuple(key for key in keys if key not in grouped_keys)
    first, *others = [_limit_to_keys(group, keys) for group in groups]
    if first.folded or len(ungrouped_keys) >= MIN_FOLDED:
        first = replace(first, folded=first.folded + ungrouped_keys)
    else:
        first = replace(first, shown=first.shown + ungrouped_keys)
    return [group for group in (first, *others) if group.shown or group.folded]


def _limit_to_keys(group: FieldGroup, keys: Sequence[str]) -> FieldGroup:
    return FieldGroup(
        group.title,
        shown=tuple(key for key in group.shown if key in keys),
        folded=tuple(key for key in group.folded if key in keys),
    )
