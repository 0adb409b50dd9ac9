"""The speed at which the nodes reach their storage."""

from planner.engine.analysis.connections.storage_paths import storage_hbas
from planner.engine.core.hardware.link_speeds import link_gbps
from planner.engine.core.plan import Plan
from planner.engine.core.running.guessed_hardware import has_guessed_speeds
from planner.engine.schema import Hba, Nic

SLOW_GBPS = 1
PURPOSES = {"iscsi": "iscsi", "smb": "smb", "storage_spaces_direct": "smb"}  # by storage type


def storage_gbps(plan: Plan) -> float | None:
    """Return the slowest link's speed, or None if there is no link or a speed is not confirmed."""
    if has_guessed_speeds(plan):
        return None
    ports: list[Nic | Hba] = [hba for node in plan.nodes for hba in storage_hbas(plan, node)]
    purposes = {PURPOSES.get(storage) for storage in plan.storage_types}
    for connection in plan.connections:
        if not purposes.isdisjoint(connection.network.purposes):
            ports += connection.nics
    speeds = [link_gbps(plan, port) or 0 for port in ports]
    return min(speeds, default=0) or None
