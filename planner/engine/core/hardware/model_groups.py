"""Groups the components for which a user chooses one hardware model, and applies the choice."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from dataclasses import dataclass
from typing import Any

from planner.engine.core.hardware.components import (
    HardwareKey,
    HardwareModel,
    change_parts,
    keyed_parts,
    model_name,
    with_model,
)
from planner.engine.core.plan import Plan
from planner.engine.schema import Hba, Nic, Processor

GroupKey = tuple[type, str, str]  # kind, name of the port ("" for others), name of the model


@dataclass(frozen=True, slots=True)
class ModelGroup:
    """The components in a plan that share a model. ``owners`` names their nodes or arrays."""

    group: GroupKey
    first: Any
    owners: tuple[str, ...]

    @property
    def port(self) -> str:
        """Return the name that the grouped NICs or HBAs share, or "" for nodes and arrays."""
        return self.first.name if isinstance(self.first, Nic | Hba) else ""


def group_by_model(plan: Plan, only: str = "") -> list[ModelGroup]:
    """GroupKey a plan's hardware components by model.

    If ``only`` names a node or array, only its hardware is included. NICs and HBAs must also have
    the same name to share a group, because their model depends on the slot.
    """
    first_parts: dict[GroupKey, Any] = {}
    owners: dict[GroupKey, list[str]] = {}
    for part, owner in _parts_with_owners(plan):
        if not only or owner == only:
            group = _group_key(part)
            first_parts.setdefault(group, part)
            owners.setdefault(group, []).append(owner)
    return [ModelGroup(group, part, tuple(owners[group])) for group, part in first_parts.items()]


def _parts_with_owners(plan: Plan) -> Iterator[tuple[Any, str]]:
    yield from ((node, node.name) for node in plan.nodes)
    yield from ((nic, node.name) for node in plan.nodes for nic in node.nics)
    yield from ((hba, node.name) for node in plan.nodes for hba in node.hbas)
    yield from ((array, array.name) for array in plan.storage.arrays)


def _group_key(part: Any) -> GroupKey:
    port = part.name.casefold() if isinstance(part, Nic | Hba) else ""
    return type(part), port, model_name(part).casefold()


def replace_models(plan: Plan, chosen: Mapping[GroupKey, HardwareModel], only: str = "") -> Plan:
    """Give each group of components its chosen model, in the node or array ``only`` if named."""
    versions = {part_key: version for part_key, _, version in keyed_parts(plan)}

    def apply_model(part_key: HardwareKey, part: Any) -> Any:
        _, owner, _ = part_key
        if isinstance(part, Processor) or (only and owner != only):
            return part
        model = chosen.get(_group_key(part))
        return with_model(part, model, versions[part_key]) if model else part

    return change_parts(plan, apply_model)
