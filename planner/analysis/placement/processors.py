"""Decides between which nodes the processors allow a running VM to move.

A running VM never moves between Intel and AMD (fact CPU-07). It moves to an older generation only
in processor compatibility mode (fact CPU-08).
"""

import re
from collections.abc import Iterator, Mapping
from dataclasses import dataclass
from itertools import permutations
from typing import Literal

from planner.core.caching import once_per_plan
from planner.core.derived_values import processor_vendor
from planner.core.paths import path
from planner.core.plan import Plan
from planner.schema import Node, Processor

# Each vendor's server families, oldest first. The group captures the generation within a family.
FAMILIES = {
    "intel": (
        re.compile(r"\b[elwx]5([3-6])\d\d\b"),  # Xeon X5650
        re.compile(r"\be5[- ]\d{4}[alw]?(?:[- ]?v([2-4]))?\b"),  # Xeon E5-2680 v4
        re.compile(r"\b(?:bronze|silver|gold|platinum) \d([1-5])\d\d"),  # Xeon Gold 6430
        re.compile(r"\b(6)[579]\d\dp\b"),  # Xeon 6517P
    ),
    "amd": (re.compile(r"\bepyc [789]\w\w(\d)"),),  # EPYC 9354
}
# The most cores of any processor, by vendor, family and generation, for those with fewer than 64.
MAX_CORES: dict[str, tuple[dict[int, int], ...]] = {
    "intel": (
        {3: 4, 4: 4, 5: 4, 6: 6},
        {1: 8, 2: 12, 3: 18, 4: 22},
        {1: 28, 2: 28, 3: 40, 4: 60},
        {},
    ),
    "amd": ({1: 32},),
}


@dataclass(frozen=True, slots=True)
class Mismatch:
    """What keeps running VMs from moving from one node to another.

    It is only a possibility if there are ``missing`` values, which are (subject, field) pairs.
    """

    kind: Literal["vendor", "generation"]
    missing: tuple[tuple[str, str], ...] = ()


@once_per_plan
def processor_mismatches(plan: Plan) -> Mapping[tuple[str, str], Mismatch]:
    """Return the mismatches between the nodes, by the names of the source and the target.

    Processors with the same description count as identical, even before their model is chosen.
    """
    mismatches = {}
    for source, target in permutations(plan.nodes, 2):
        if source.processor == target.processor:
            continue
        mismatch = _vendor_mismatch(source, target) or _generation_mismatch(plan, source, target)
        if mismatch:
            mismatches[source.name, target.name] = mismatch
    return mismatches


def _vendor_mismatch(source: Node, target: Node) -> Mismatch | None:
    if _vendor(source.processor) == _vendor(target.processor):
        return None
    unknown = [node for node in (source, target) if not _vendor(node.processor)]
    missing = tuple((path("nodes", node.name), "processor/vendor") for node in unknown)
    return Mismatch("vendor", missing)


def _generation_mismatch(plan: Plan, source: Node, target: Node) -> Mismatch | None:
    if plan.live_migration.processor_compatibility:
        return None
    if _has_features_of(target.processor, source.processor):
        return None
    return Mismatch("generation", tuple(_missing_for_generation(plan, source, target)))


def _missing_for_generation(plan: Plan, *nodes: Node) -> Iterator[tuple[str, str]]:
    for node in nodes:
        if not node.processor.model:
            yield path("nodes", node.name), "processor/model"
    if plan.live_migration.processor_compatibility is None:
        yield "live_migration", "processor_compatibility"


def is_known_to_accept(target: Processor, source: Processor) -> bool:
    """Return whether both models are entered, and running VMs can move to ``target``."""
    is_comparable = bool(source.model and target.model) and _vendor(source) == _vendor(target)
    return is_comparable and _has_features_of(target, source)


def _has_features_of(target: Processor, source: Processor) -> bool:
    """Return whether ``target`` is the same processor as ``source``, or known to be no older."""
    if not source.model and not target.model:
        return source.cores_per_socket == target.cores_per_socket
    source_generation = _generation(source)
    target_generation = _generation(target)
    if source_generation and target_generation:
        return target_generation >= source_generation
    return _model(source) == _model(target)


def max_cores_per_socket(processor: Processor) -> int | None:
    """Return the cores of the largest processor of the same generation, if that is known."""
    if age := _generation(processor):
        family, generation = age
        return MAX_CORES[_vendor(processor) or ""][family].get(generation, 64)
    return None


def _generation(processor: Processor) -> tuple[int, int] | None:
    """Return a value that sorts one vendor's processors by age, or None for an unknown model."""
    for family, pattern in enumerate(FAMILIES.get(_vendor(processor) or "", ())):
        if match := pattern.search(_model(processor)):
            return family, int(match[1] or 1)
    return None


def _vendor(processor: Processor) -> str | None:
    return processor.vendor or processor_vendor(processor.model)


def _model(processor: Processor) -> str:
    return " ".join((processor.model or "").casefold().split())
