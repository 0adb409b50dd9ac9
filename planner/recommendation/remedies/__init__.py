"""The remedies, in the order in which they are tried.

Settings come first, because they cost nothing. Nodes are added late, as copies of corrected ones.
"""

from collections.abc import Sequence

from planner.core.plan import Plan
from planner.recommendation.change import Remedy
from planner.recommendation.remedies import (
    capacity,
    network,
    replacement,
    settings,
    space,
    storage_paths,
)


def all_remedies(others: Sequence[Plan]) -> tuple[Remedy, ...]:
    """Return the remedies. What they add does not clash with the project's other clusters."""
    return (
        *settings.REMEDIES,
        *replacement.REMEDIES,
        storage_paths.remedy(others),
        *network.remedies(others),
        capacity.remedy(others),
        *space.REMEDIES,
    )
