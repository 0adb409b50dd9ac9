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

    Fields that no group names are folded in the first group, unless they are too few.
    """
    grouped_keys = {key for group in groups for key in (*group.shown, *group.folded)}
    ungrouped_keys = (key for key in keys if key not in grouped_keys)
    always_folded = {key for group in groups for key in group.folded}
    arranged = []
    first_group = replace(groups[0], folded=(*groups[0].folded, *ungrouped_keys))
    for group in (first_group, *groups[1:]):
        visible_keys = tuple(key for key in group.shown if key in keys)
        folded = tuple(key for key in group.folded if key in keys)
        if len(folded) < MIN_FOLDED and always_folded.isdisjoint(folded):
            visible_keys += folded
            folded = ()
        if visible_keys or folded:
            arranged.append(FieldGroup(group.title, visible_keys, folded))
    return arranged
