"""Decides between which nodes the processors allow a running VM to move.

A running VM never moves between Intel and AMD (fact CPU-07). It moves to an older generation only
in processor compatibility mode (fact CPU-08).
"""

from collections.abc import Mapping
from dataclasses import dataclass
from itertools import permutations, product
from typing import Literal

from planner.engine.core.caching import once_per_plan
from planner.engine.core.grouping import by_key
from planner.engine.core.hardware.known_hardware.processors import (
    generation_of,
    has_features_of,
    vendor_of,
)
from planner.engine.core.paths import path
from planner.engine.core.plan import Plan
from planner.engine.schema import Node, Processor

MismatchKind = Literal["vendor", "generation"]


@dataclass(frozen=True, slots=True)
class Mismatch:
    """What keeps running VMs from moving from one node to another.

    It is only a possibility if there are ``missing`` values, which are (subject, field) pairs.
    """

    kind: MismatchKind
    missing: tuple[tuple[str, str], ...] = ()


@once_per_plan
def processor_mismatches(plan: Plan) -> Mapping[tuple[str, str], Mismatch]:
    """Return the mismatches between the nodes, by the names of the source and the target.

    Processors with the same description count as identical, even before their model is chosen.
    """
    mismatches = {}
    nodes_by_processor = by_key((node.processor, node) for node in plan.nodes)
    for source, target in permutations(nodes_by_processor, 2):
        kind = _mismatch_kind(plan, source, target)
        if kind is None:
            continue
        sources = {node.name: _missing(node, kind) for node in nodes_by_processor[source]}
        targets = {node.name: _missing(node, kind) for node in nodes_by_processor[target]}
        lacks_mode = kind == "generation" and plan.live_migration.processor_compatibility is None
        mode = (("live_migration", "processor_compatibility"),) if lacks_mode else ()
        for one, other in product(sources, targets):
            mismatches[one, other] = Mismatch(kind, sources[one] + targets[other] + mode)
    return mismatches


def _mismatch_kind(plan: Plan, source: Processor, target: Processor) -> MismatchKind | None:
    if vendor_of(source) != vendor_of(target):
        return "vendor"
    if plan.live_migration.processor_compatibility or _has_features_of(target, source):
        return None
    return "generation"


def _missing(node: Node, kind: MismatchKind) -> tuple[tuple[str, str], ...]:
    """Return the node's value that would settle a mismatch, if it is not set."""
    value: str | None
    if kind == "vendor":
        field, value = "processor/vendor", vendor_of(node.processor)
    else:
        field, value = "processor/model", node.processor.model
    return () if value else ((path("nodes", node.name), field),)


def is_known_to_accept(target: Processor, source: Processor) -> bool:
    """Return whether both models are entered, and running VMs can move to ``target``."""
    is_comparable = bool(source.model and target.model) and vendor_of(source) == vendor_of(target)
    return is_comparable and _has_features_of(target, source)


def _has_features_of(target: Processor, source: Processor) -> bool:
    """Return whether ``target`` is the same processor as ``source``, or has all of its features."""
    if not source.model and not target.model:
        return source.cores_per_socket == target.cores_per_socket
    source_generation = generation_of(source.model)
    target_generation = generation_of(target.model)
    if source_generation and target_generation:
        return has_features_of(target_generation, source_generation)
    return _model(source) == _model(target)


def _model(processor: Processor) -> str:
    return " ".join((processor.model or "").casefold().split())
