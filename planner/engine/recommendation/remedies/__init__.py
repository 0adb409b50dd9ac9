"""The remedies, in the order in which they are tried.

Settings come first, because they cost nothing. Nodes are added late, as copies of corrected ones.
"""

from collections.abc import Collection, Sequence

from planner.engine.core.plan import Plan
from planner.engine.recommendation.change import Remedy
from planner.engine.recommendation.remedies import (
    capacity,
    network,
    replacement,
    rooms,
    settings,
    space,
    storage_paths,
    windows_version,
)
from planner.engine.rules.fixes import FIXES

CHANGE_KEYS = (
    "memory",
    "numa-memory",
    "processors",
    "nodes",
    "remove-nodes",
    "ports",
    "port-layout",
    "switch",
    "switch-cables",
    "switch-speed",
    "unstack",
    "live-migration",
    "direct-migration",
    "hba",
    "controller",
    "fabric",
    "fabric-cables",
    "space",
    "extend-volumes",
    "larger-drives",
    "cache",
    "resiliency",
    "nested-parity",
    "replace-cluster",
    "replace-servers",
    "replace-cards",
    "replace-array",
    "windows-version",
    "network-speed",
    "rdma",
    "witness",
    "mirror-array",
    "route",
    "domain-controller",
    *(name for name in FIXES if name not in settings.NOT_RECOMMENDED),
)


def all_remedies(others: Sequence[Plan], declined: Collection[str]) -> tuple[Remedy, ...]:
    """Return the remedies. What they add does not clash with the project's other clusters."""
    return (
        windows_version.REMEDY,
        *settings.REMEDIES,
        *rooms.remedies(others),
        *replacement.REMEDIES,
        *storage_paths.remedies(others, declined),
        *network.remedies(others, declined),
        rooms.balance_remedy(others),
        capacity.remedy(others, declined),
        capacity.NUMA_REMEDY,
        space.remedy(others, declined),
        network.slow_pair_remedy(others),
    )
