"""Acceptance tests for the storage pool and the file shares."""

from planner.engine.analysis.connections.file_servers import storage_networks
from planner.engine.core.plan import Plan
from planner.engine.documents.acceptance.conditions import has_cache_drives, has_pool, runs_at_least
from planner.engine.documents.acceptance.model import Wording, functional_test
from planner.engine.documents.build_steps.plan_terms import (
    is_rolling_upgrade,
    networks_text,
)
from planner.engine.documents.build_steps.storage.file_server_access import constrained_servers


@functional_test("pool-health", "Storage pool", "S2D-10", "STO-14")
def pool_health(plan: Plan) -> Wording | None:
    if not has_pool(plan):
        return None
    cache = " The cache drives show Journal as their usage." if has_cache_drives(plan) else ""
    return Wording(
        "Run Get-PhysicalDisk, Get-VirtualDisk and Get-StorageJob.",
        f"All drives and volumes are Healthy, and no repair job is running.{cache}",
    )


@functional_test("continuous-availability", "File shares", "STO-SMB-03")
def file_shares(plan: Plan) -> Wording | None:
    if not plan.has_storage("smb") or not runs_at_least(plan, "2012"):
        return None
    check = "On its node, run Get-SmbConnection | Format-List *."
    shares = plan.volumes_on("smb")
    if shares and all(share.continuously_available for share in shares):
        expected = "The connection to the share uses SMB 3, and ContinuouslyAvailable is True."
    else:
        expected = "The connection to the share uses SMB 3."
    # Without a constraint, a healthy node may use any network on which it reaches the server.
    servers = [] if is_rolling_upgrade(plan) else constrained_servers(plan)
    if servers:
        check += (
            " While the VM is using its disk, run Get-SmbMultichannelConnection. If it lists "
            "nothing, run Get-NetTCPConnection -RemotePort 445."
        )
    for server in servers:
        networks = storage_networks(plan, server)
        location = networks_text(networks)
        if len(networks) > 1:
            location = f"each of {location}"
        expected += f" Connections to {server.name} are listed on {location}."
    return Wording(("Store the test VM on a file share and start it.", check), expected)


STORAGE = (pool_health, file_shares)
