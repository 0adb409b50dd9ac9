"""Flattens a plan class, including its nested objects, into a list of fields."""

from dataclasses import dataclass, replace
from functools import cache, cached_property
from types import UnionType
from typing import Any, Union, get_args, get_origin

from planner.engine.core.references import ref_of
from planner.engine.core.structure import field_annotations, part_of
from planner.engine.core.text.labels import field_info
from planner.engine.schema import DynamicMemory, VmSource
from planner.engine.schema.fields import Ref

DEFAULT = "Default"


@dataclass(frozen=True, eq=False)
class Leaf:
    """One field of a plan dataclass, which may be inside a nested object.

    ``key`` is the field's name in forms, and ``path`` holds the attribute names that lead to it
    from the outer object. ``part`` is the name of the class that declares the field, and ``name``
    is the field's name in that class. Each field has only one ``Leaf``, so instances are compared
    by identity.
    """

    key: str
    path: tuple[str, ...]
    part: str
    name: str
    annotation: Any

    @cached_property
    def optional(self) -> bool:
        return type(None) in get_args(self.annotation)

    @cached_property
    def bare(self) -> Any:
        """Return the field's type annotation without ``| None``."""
        if get_origin(self.annotation) in (Union, UnionType):
            return next(arg for arg in get_args(self.annotation) if arg is not type(None))
        return self.annotation

    @cached_property
    def ref(self) -> Ref | None:
        """Return the ``Ref`` that says which plan lists this field can refer to.

        Return None if the field is not a reference.
        """
        return ref_of(self.annotation)

    def of(self, part: Any) -> Any:
        """Return this field's value in ``part``, or None if an object on the path is missing."""
        for step in self.path:
            part = getattr(part, step, None)
        return part


@cache
def leaves(kind: type) -> tuple[Leaf, ...]:
    """Return a ``Leaf`` for each field of the plan dataclass ``kind``, in schema order.

    The fields of nested objects are included, but lists of objects are left out.
    """
    all_leaves = []
    for name, annotation in field_annotations(kind).items():
        nested = part_of(kind, name)
        if nested and nested.part_class is VmSource:  # Only imports write it.
            continue
        # Dynamic Memory is also a value itself, because it can be on or off.
        if nested is None or nested.part_class is DynamicMemory:
            all_leaves.append(Leaf(name, (name,), kind.__name__, name, annotation))
        if nested is not None and not nested.is_list:
            for leaf in leaves(nested.part_class):
                all_leaves.append(replace(leaf, key=f"{name}_{leaf.key}", path=(name, *leaf.path)))
    return tuple(all_leaves)


def empty_meaning(leaf: Leaf) -> str | None:
    """Return the text to show when a field is left empty, if that has a special meaning.

    Return None if an empty value simply means "not set".
    """
    return DEFAULT if leaf.part == "ClusterProperties" else field_info(leaf.part, leaf.name).empty
