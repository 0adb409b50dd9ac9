"""The resiliency types of Storage Spaces Direct volumes: what each requires and tolerates."""

from typing import Literal

from planner.engine.core.plan import Plan
from planner.engine.schema import Volume

FOR_TWO_SERVERS = ("nested_two_way_mirror", "nested_mirror_accelerated_parity")
RACK_LEVEL = "rack_level_nested_mirror"  # two copies in each of two racks (S2D-30)

# The minimum number of nodes, or of racks if those are the fault domains (S2D-17, S2D-30).
MIN_SERVERS = {
    "two_way_mirror": 2,
    "three_way_mirror": 3,
    "dual_parity": 4,
    "mirror_accelerated_parity": 4,
    RACK_LEVEL: 4,
}
# The number of fault domains that can have a failure while a volume stays online (S2D-24).
TOLERATES = {
    "two_way_mirror": 1,
    "three_way_mirror": 2,
    "dual_parity": 2,
    "mirror_accelerated_parity": 2,
    "nested_two_way_mirror": 1,
    "nested_mirror_accelerated_parity": 1,
    RACK_LEVEL: 2,
}
RESILIENCY_WORDS = {
    "two_way_mirror": "a two-way mirror",
    "three_way_mirror": "a three-way mirror",
    "dual_parity": "dual parity",
    "mirror_accelerated_parity": "mirror-accelerated parity",
    "nested_two_way_mirror": "a nested two-way mirror",
    "nested_mirror_accelerated_parity": "nested mirror-accelerated parity",
    RACK_LEVEL: "a rack-level nested mirror",
}


def plain_mirror(nodes: int) -> Literal["two_way_mirror", "three_way_mirror"]:
    """Return the mirror that keeps one copy on each node, up to three."""
    return "three_way_mirror" if nodes > 2 else "two_way_mirror"


def resiliency_to_build(plan: Plan, volume: Volume) -> str:
    """Return a volume's resiliency or, if it is not set, the default for the number of nodes."""
    return volume.resiliency or plain_mirror(len(plan.nodes))
