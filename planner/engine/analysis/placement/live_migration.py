"""Determines whether live migration is possible, which network it uses and how long it takes."""

from planner.engine.core.caching import once_per_plan
from planner.engine.core.hardware.link_speeds import link_gbps
from planner.engine.core.plan import Plan, at_least
from planner.engine.schema import Network, Nic, Node

GBIT_PER_GIB = 8 * 1024**3 / 1e9
# The TCP/IP payload on Ethernet is 1,460 of the 1,538 bytes that a frame takes on the wire. 64 GiB
# then takes 9.7 minutes at 1 Gbit/s, which matches fact LM-17.
USABLE_SHARE = 0.95
CENTURY = 100 * 365 * 24 * 60  # minutes; a mistyped speed could overflow a float

Link = tuple[Network, float | None]


def can_live_migrate(plan: Plan) -> bool:
    return len(plan.nodes) > 1 and not _has_only_quick_migration(plan)


def has_protected_networks(plan: Plan) -> bool:
    """Return whether VMs that lose their network are live migrated to another node (VM-16)."""
    return at_least(plan.oldest_version, "2012r2") and not _has_only_quick_migration(plan)


def _has_only_quick_migration(plan: Plan) -> bool:
    return plan.directory.mode == "workgroup" and not at_least(plan.oldest_version, "2025")


@once_per_plan
def migration_networks(plan: Plan) -> tuple[Network, ...]:
    """Return the live migration networks in order of preference, or by purpose if none are set."""
    networks = [plan.network_by_name.get(name.casefold()) for name in plan.live_migration.networks]
    return tuple(filter(None, networks)) or plan.networks_for("live_migration")


def preferred_link(plan: Plan, node: Node) -> Link | None:
    """Return a node's live migration network and its slowest NIC speed, or None if it has none.

    A single migration uses only one NIC, even in a team. The speed is None if any NIC's speed is
    not set.
    """
    nics_by_network: dict[str, list[Nic]] = {}
    for connection in plan.connections_by_node[node.name.casefold()]:
        nics_by_network.setdefault(connection.network.name, []).extend(connection.nics)
    for network in migration_networks(plan):
        if network.name in nics_by_network:
            return network, _slowest_speed(plan, nics_by_network[network.name])
    return None


def _slowest_speed(plan: Plan, nics: list[Nic]) -> float | None:
    known_speeds = [speed for nic in nics if (speed := link_gbps(plan, nic))]
    if len(known_speeds) < len(nics):
        return None
    return min(known_speeds, default=None)


def minutes_to_move(memory_gib: float, speed_gbps: float) -> float:
    """Return the minutes needed to copy memory over a link once, without compression."""
    return min(memory_gib * GBIT_PER_GIB / (speed_gbps * USABLE_SHARE) / 60, CENTURY)


def simultaneous_migrations(plan: Plan) -> int | None:
    """Return how many VMs a node live migrates at the same time, or None if not set.

    Windows Server 2008 R2 migrates one at a time (fact LM-03).
    """
    return plan.live_migration.simultaneous if at_least(plan.oldest_version, "2012") else 1
