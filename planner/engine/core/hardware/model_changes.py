"""Keeps each certification with its hardware model when a person enters another model."""

from collections.abc import Iterator, Sequence
from dataclasses import fields, replace
from typing import Any

from planner.engine.core.grouping import common
from planner.engine.core.hardware.components import (
    PORTS,
    HardwareKey,
    change_parts,
    model_name,
    split_vendor,
)
from planner.engine.core.hardware.like_parts import like_parts
from planner.engine.core.plan import Plan
from planner.engine.core.text.formatting import join_names
from planner.engine.schema import Certification, Node, StorageArray


def is_other_model(old_name: str, new_name: str) -> bool:
    """Return whether a name replaces a model, instead of naming or respelling the same product."""
    old_vendor, old_model = split_vendor(old_name.casefold())
    new_vendor, new_model = split_vendor(new_name.casefold())
    if not old_model:
        return False
    if old_model != new_model:
        return True
    if old_vendor and new_vendor:  # "Dell" and "Dell Inc." are one vendor.
        return not (old_vendor.startswith(new_vendor) or new_vendor.startswith(old_vendor))
    return False


def follow_model_changes(before: Plan, after: Plan) -> Plan:
    """Return ``after`` without what the catalog said about the models that it replaces.

    A lookup that was entered along with the new model is kept. Without one, a component gets the
    certification that the plan already has for its new model, if any.
    """
    former_parts = {key: old for key, old, _ in _changed_models(before, after)}
    if not former_parts:
        return after

    known: dict[HardwareKey, frozenset[Certification | None]] = {}
    for group in like_parts(after):
        if former_parts.keys() & group.parts.keys() and group.first.model:
            peers = [part for key, part in group.parts.items() if key not in former_parts]
            certifications = frozenset(peer.certification for peer in peers)
            known |= dict.fromkeys(group.parts, certifications)

    def follow(key: HardwareKey, part: Any) -> Any:
        if key not in former_parts:
            return part
        old = former_parts[key]
        certification = part.certification
        of_new_model = known.get(key, frozenset())
        if is_other_model(model_name(old), model_name(part)) and certification not in of_new_model:
            certification = _newly_entered(old.certification, certification)
        return replace(part, certification=certification or common(of_new_model))

    return change_parts(after, follow)


def models_with_lost_status(before: Plan, after: Plan) -> list[str]:
    """Return the models that were looked up, and then replaced by ones that were not."""
    names = []
    for _, old, new in _changed_models(before, after):
        if old.model and _is_looked_up(old) and not _is_looked_up(new):
            names.append(model_name(old))
    return list(dict.fromkeys(names))


def lost_status_message(before: Plan, after: Plan) -> str:
    """Return the message for a save that resets a certification status, or ""."""
    names = models_with_lost_status(before, after)
    if not names:
        return ""
    return (
        f"The certification status of {join_names(names)} no longer applies where you changed the "
        "model. Look up the new hardware in the Windows Server Catalog."
    )


def _is_looked_up(part: Any) -> bool:
    return part.certification is not None and part.certification.status not in (None, "unknown")


def _newly_entered(old: Certification | None, new: Certification | None) -> Certification | None:
    """Return the values that a form did not merely carry over from the former model."""
    if old is None or new is None:
        return new
    entered = Certification()
    for field in fields(Certification):
        value = getattr(new, field.name)
        if value != getattr(old, field.name):
            entered = replace(entered, **{field.name: value})
    if entered.status or entered.checked_on or entered.catalog_url:
        return replace(entered, status=new.status, windows_server=new.windows_server)
    return None if entered == Certification() else entered


def _changed_models(before: Plan, after: Plan) -> Iterator[tuple[HardwareKey, Any, Any]]:
    for key, old, new in _paired_parts(before, after):
        if model_name(old) != model_name(new):
            yield key, old, new


def _paired_parts(before: Plan, after: Plan) -> Iterator[tuple[HardwareKey, Any, Any]]:
    """Yield the key in ``after`` and both states of each component that may have been edited."""
    for old_node, node in _paired(before.nodes, after.nodes):
        yield (Node, node.name, ""), old_node, node
        for kind, ports in PORTS.items():
            for old_port, port in _paired(getattr(old_node, ports), getattr(node, ports)):
                yield (kind, node.name, port.name), old_port, port
    for old_array, array in _paired(before.storage.arrays, after.storage.arrays):
        yield (StorageArray, array.name, ""), old_array, array


def _paired(old_items: Sequence[Any], new_items: Sequence[Any]) -> Iterator[tuple[Any, Any]]:
    """Pair items by name, and the remaining ones in order, since a form can also rename them."""
    if old_items is new_items:
        return
    remaining = {item.name: item for item in old_items}
    renamed = []
    for item in new_items:
        if item.name in remaining:
            yield remaining.pop(item.name), item
        else:
            renamed.append(item)
    yield from zip(remaining.values(), renamed, strict=False)
