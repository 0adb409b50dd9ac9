"""Finds what a plan says about the servers that it buys beside the cluster."""

from planner.engine.core.plan import Plan
from planner.engine.offers.clusters import clusters_of
from planner.engine.offers.schema import SidePurchase
from planner.engine.schema import OtherServer
from planner.engine.schema.purchases import ServerRole

SERVER_ROLES: dict[SidePurchase, ServerRole] = {
    "backup_server": "backup",
    "backup_copy": "backup_copy",
    "recovery_host": "recovery",
}
UNDESCRIBED = OtherServer(name="")


def other_server(plan: Plan, kind: SidePurchase) -> OtherServer:
    """Return the description of a kind of server, which is empty if nobody has entered one."""
    for _, cluster in clusters_of(plan):
        running = cluster.baseline.other_servers if cluster.baseline else ()
        for server in cluster.other_servers:
            if server.role == SERVER_ROLES[kind] and server not in running:
                return server
    return UNDESCRIBED
