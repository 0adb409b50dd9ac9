"""The oldest Windows Server installation media that work with a plan's processors and storage."""

import re
from collections.abc import Callable, Iterator
from dataclasses import dataclass

from planner.engine.core.plan import Plan
from planner.engine.core.text.update_level import BUILDS, Update
from planner.engine.rules.queries.storage import uses_s2d
from planner.engine.schema import Node
from planner.engine.schema.fields import Version

EPYC_7002_7003 = re.compile(r"\b7\w\w[23]\w?\b", re.IGNORECASE)
EPYC_9004_9005 = re.compile(r"\b9\w\w[45]\w?\b", re.IGNORECASE)
MANY_CORES = 64  # per socket; setup needs newer media above it


def is_epyc(node: Node, series: re.Pattern[str]) -> bool:
    processor = node.processor
    model = processor.model or ""
    is_amd = processor.vendor == "amd" or "epyc" in model.casefold()
    return is_amd and series.search(model) is not None


def has_many_core_epyc(node: Node) -> bool:
    """Return whether the node has AMD EPYC 9004 or 9005 processors with over 64 cores each."""
    cores = node.processor.cores_per_socket or 0
    return cores > MANY_CORES and is_epyc(node, EPYC_9004_9005)


@dataclass(frozen=True, slots=True)
class NeededMedia:
    """The oldest installation media of a Windows Server version that work on certain nodes.

    ``reason`` returns the hardware or feature that makes a node need these media, or ``None``.
    """

    version: Version
    oldest: Update
    month: str
    reason: Callable[[Plan, Node], str | None]

    @property
    def build(self) -> str:
        return f"{BUILDS[self.version]}.{self.oldest.build}"


def _many_cores(plan: Plan, node: Node) -> str | None:
    return node.processor.model if has_many_core_epyc(node) else None


def _older_epyc(plan: Plan, node: Node) -> str | None:
    return node.processor.model if is_epyc(node, EPYC_7002_7003) else None


def _pool(plan: Plan, node: Node) -> str | None:
    return "Storage Spaces Direct" if uses_s2d(plan) else None


# Newest first, because only the first entry that applies to a node counts.
NEEDED_MEDIA = (
    NeededMedia("2022", Update(2207, 5015879, 859), "July 2022", _many_cores),
    NeededMedia("2019", Update(2210, 5018419, 3532), "October 2022", _many_cores),
    NeededMedia("2019", Update(1909, 4512578, 737), "September 2019", _older_epyc),
    NeededMedia("2019", Update(1901, 4476976, 292), "January 2019", _pool),
)


def needed_media(plan: Plan) -> Iterator[tuple[Node, NeededMedia, str]]:
    """Yield (node, oldest usable media, reason) for each node that needs updated setup media."""
    for node in plan.nodes:
        version = plan.version_of(node)
        for media in NEEDED_MEDIA:
            if media.version == version and (reason := media.reason(plan, node)):
                yield node, media, reason
                break
