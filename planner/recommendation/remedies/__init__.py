"""The remedies, in the order in which they are tried.

Settings come first, because they cost nothing. Nodes are added late, as copies of corrected ones.
"""

from planner.recommendation.remedies import (
    capacity,
    network,
    replacement,
    settings,
    space,
    storage_paths,
)

REMEDIES = (
    *settings.REMEDIES,
    *replacement.REMEDIES,
    *storage_paths.REMEDIES,
    *network.REMEDIES,
    *capacity.REMEDIES,
    *space.REMEDIES,
)
