"""Names that a reference field could hold, but that are not worth offering."""

from typing import Any

from django import forms

from planner.engine.core.field_paths import Leaf
from planner.engine.core.plan import Plan
from planner.engine.schema import Volume

PEER_FIELDS = {
    ("Switch", "connected_to"),
    ("Switch", "stacked_with"),
    ("StorageArray", "replicates_to"),
}
VM_VOLUME_FIELDS = {("Vm", "more_volumes"), ("VmDisk", "volume")}
MAX_TEST_DISK_GIB = 1  # the size of the spare disk that cluster validation tests


def drop_unsuitable_choices(bound: forms.BoundField, leaf: Leaf, owner: Any, plan: Plan) -> None:
    """Remove the choices that make no sense for ``owner``, unless they are stored or posted."""
    field: Any = bound.field
    if names := _unsuitable_names(leaf, owner, plan):
        for value in (bound.initial, bound.data):
            names -= set(value) if isinstance(value, list | tuple) else {value}
        field.choices = [(name, label) for name, label in field.choices if name not in names]


def _unsuitable_names(leaf: Leaf, owner: Any, plan: Plan) -> set[str]:
    if (leaf.part, leaf.name) in PEER_FIELDS and owner is not None:
        return {owner.name}
    if (leaf.part, leaf.name) in VM_VOLUME_FIELDS:
        return {volume.name for volume in plan.storage.volumes if _is_for_the_cluster(volume)}
    return set()


def _is_for_the_cluster(volume: Volume) -> bool:
    is_tiny = volume.size_gib is not None and volume.size_gib <= MAX_TEST_DISK_GIB
    return volume.purpose == "witness" or (volume.purpose == "disk" and is_tiny)
