"""Groups the components of one model, which share their values and their catalog lookup."""

from __future__ import annotations

from collections.abc import Callable, Hashable, Mapping
from dataclasses import dataclass, replace
from typing import Any

from planner.engine.core.caching import once_per_plan
from planner.engine.core.hardware.components import (
    PORTS,
    HardwareKey,
    change_parts,
    keyed_parts,
    model_name,
)
from planner.engine.core.paths import find_value, names_in, path
from planner.engine.core.plan import Plan
from planner.engine.schema import Certification, Hba, Nic, Node, Processor, StorageArray
from planner.engine.schema.fields import Version


@dataclass(frozen=True, slots=True)
class LikeParts:
    """Hardware components with the same model and the same Windows Server version.

    One Windows Server Catalog lookup applies to all of them. Components with no model chosen are
    grouped by their requirements instead.
    """

    kind: type
    version: Version
    parts: Mapping[HardwareKey, Any]

    @property
    def first(self) -> Any:
        return next(iter(self.parts.values()))

    @property
    def paths(self) -> list[str]:
        return [_subject(part_key) for part_key in self.parts]


def like_parts(plan: Plan) -> list[LikeParts]:
    """GroupKey a plan's servers, processors, NICs, HBAs and storage arrays by model."""
    return group_parts(plan, lambda _, part: model_key(part))


def group_parts(plan: Plan, group_key: Callable[[HardwareKey, Any], Hashable]) -> list[LikeParts]:
    """Group the components by class, Windows Server version and ``group_key``."""
    members_by_key: dict[tuple[object, ...], list[tuple[HardwareKey, Any, Version]]] = {}
    for part_key, part, version in keyed_parts(plan):
        certified_version = None if isinstance(part, Processor) else version  # CPUs need none.
        key = (type(part), certified_version, group_key(part_key, part))
        members_by_key.setdefault(key, []).append((part_key, part, version))

    groups = []
    for members in members_by_key.values():
        _, first_part, first_version = members[0]
        parts = {part_key: part for part_key, part, _ in members}
        groups.append(LikeParts(type(first_part), first_version, parts))
    order = (Node, Processor, Nic, Hba, StorageArray)
    return sorted(groups, key=lambda group: order.index(group.kind))


def model_key(part: Any) -> Hashable:
    """Return a component's model or, if none is set, the values that it would be chosen by."""
    if isinstance(part, Processor):
        return part.vendor, (part.model or "").casefold() or part.cores_per_socket
    if name := model_name(part):
        return name.casefold()
    if isinstance(part, Nic):
        return part.speed_gbps, part.rdma
    return (part.kind, part.speed_gbps) if isinstance(part, Hba) else part.vendor


def like_subjects(plan: Plan, subject: str, field: str) -> tuple[str, ...]:
    """Return the path ``subject`` and the paths of same-model components that lack ``field``.

    Rules that compare components ask for a missing value only on the first of several identical
    components, but the value that the user enters applies to all of them.
    """
    identical = _parts_like(plan).get(subject, {})
    if field == "update_level" and len(plan.node_versions) == 1:  # The model does not matter.
        identical = {path("nodes", node.name): node for node in plan.nodes}
    others = (
        other for other, part in identical.items() if other != subject and _lacks_value(part, field)
    )
    return (subject, *others)


@once_per_plan
def _parts_like(plan: Plan) -> dict[str, dict[str, Any]]:
    """Map the path of each server, NIC, HBA and array to all components of the same model."""
    parts: dict[str, dict[str, Any]] = {}
    for like in like_parts(plan):
        if like.kind is not Processor:  # its fields are shown as those of its node
            group = dict(zip(like.paths, like.parts.values(), strict=True))
            parts |= dict.fromkeys(group, group)
    return parts


def _subject(part_key: HardwareKey) -> str:
    kind, owner, port = part_key
    if kind is StorageArray:
        return path("storage", "arrays", owner)
    port_list = PORTS.get(kind)
    return path("nodes", owner, port_list, port) if port_list else path("nodes", owner)


def _lacks_value(part: Any, field: str) -> bool:
    return find_value(part, names_in(field)) is None


def with_certifications(plan: Plan, find: Callable[[LikeParts], Certification | None]) -> Plan:
    """Return the plan with its hardware's missing Windows Server Catalog results filled in.

    ``find`` is called for each group of same-model components, and returns their certification or
    None.
    """
    certifications: dict[HardwareKey, Certification] = {}
    for group in like_parts(plan):
        if certification := find(group):
            certifications |= dict.fromkeys(group.parts, certification)

    def fill_certification(part_key: HardwareKey, part: Any) -> Any:
        if part_key in certifications and part.certification is None:
            return replace(part, certification=certifications[part_key])
        return part

    return change_parts(plan, fill_certification)
