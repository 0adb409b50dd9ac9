"""The classes of a failure's outcome, shared by the pages, documents and command line."""

from enum import Enum, auto
from typing import NamedTuple

UNNOTICED, FAILOVER, DEGRADED, OUTAGE = "unnoticed", "failover", "degraded", "outage"


class Outage(Enum):
    """Why users cannot work during an outage."""

    NO_NODES = auto()
    NO_QUORUM = auto()
    NO_STORAGE = auto()
    NO_HOST = auto()  # the cluster runs, but no remaining node can run a VM
    UNREACHABLE = auto()  # VMs run, but users cannot reach them


class Symptom(Enum):
    """What a failure does short of an outage, worst first."""

    VOLUMES_OFFLINE = auto()
    NO_HOST = auto()  # no remaining node can run some highly available VMs
    DOWN_WITH_NODE = auto()  # VMs that are not highly available
    CUT_OFF = auto()  # VMs run without their network
    RESTARTED = auto()
    MOVED = auto()
    REDIRECTED = auto()  # VMs reach their storage through another node
    PAUSED = auto()  # I/O waits for a standby controller
    REROUTED = auto()  # nodes have lost the storage network between them
    UNMANAGED = auto()
    NO_LIVE_MIGRATION = auto()


class Effect(NamedTuple):
    title: str
    meaning: str


# Ordered: each is worse than the one before.
EFFECTS: dict[str, Effect] = {
    UNNOTICED: Effect(
        "No impact",
        "All VMs keep running with network and storage access, but redundancy is reduced.",
    ),
    FAILOVER: Effect(
        "Failover",
        "Some VMs restart on other nodes, are live migrated or pause briefly, but none remain "
        "offline.",
    ),
    DEGRADED: Effect(
        "Degraded",
        "The cluster keeps running, but some VMs, networks or paths remain offline until the "
        "failed component is repaired.",
    ),
    OUTAGE: Effect("Outage", "The cluster stops, or all VMs are offline or unreachable."),
}
RANKS = {effect: rank for rank, effect in enumerate(EFFECTS)}

# The effects rate the worst case for the VMs. People are shown one of two other labels if only live
# migration is lost, or if the plan does not determine the effect.
NO_LIVE_MIGRATION, UNKNOWN = "no_live_migration", "unknown"
LABELS = {
    UNNOTICED: EFFECTS[UNNOTICED],
    NO_LIVE_MIGRATION: Effect(
        "No live migration",
        "All VMs keep running, but the affected nodes cannot use live migration until the fault is "
        "repaired.",
    ),
    **EFFECTS,
    UNKNOWN: Effect("Unknown", "The impact depends on a value that is not set in the plan."),
}


def worst_effect(*effects: str) -> str:
    return max(effects, key=RANKS.__getitem__)


def user_harm(effect: str, *, loses_vms: bool, restarts: bool, moves: bool) -> int:
    """Rank a failure by what users notice, where larger is worse.

    The effects alone would put slower storage, which lasts until the repair, above a restart.
    """
    if effect == OUTAGE:
        return 6
    if effect == DEGRADED and loses_vms:
        return 5
    if restarts:
        return 4
    return 3 if moves else RANKS[effect]
