"""The backup servers and the backup software in a bill of materials."""

from collections.abc import Iterator

from planner.engine.analysis.backup_storage import backup_tb, second_copy_tb
from planner.engine.core.plan import Plan
from planner.engine.core.workload.backup import sells_backup, sold_protection, without_backup_vm
from planner.engine.core.workload.vms import total_load
from planner.engine.offers.materials import Material, join_details
from planner.engine.offers.other_servers import other_server
from planner.engine.offers.schema import SidePurchase

BACKUP_SERVER = "Backup server"
SECOND_BACKUP_SERVER = "Second backup server"
ORDINARY = "with ReFS or XFS"
HARDENED = "with local drives, Linux and XFS, and no other role"


def backup_lines(plan: Plan) -> Iterator[Material]:
    if not sells_backup(plan):
        return
    protection = sold_protection(plan)
    last_system = HARDENED if protection.immutable_days else ORDINARY
    if protection.copy_site:
        yield _server(plan, "backup_server", backup_tb(plan), ORDINARY)
        place = f"{last_system}, at {protection.copy_site}"
        yield _server(plan, "backup_copy", second_copy_tb(plan), place)
    else:
        yield _server(plan, "backup_server", backup_tb(plan), last_system)
    vm_count = total_load(without_backup_vm(plan)).vms or None
    yield Material("Licenses", "Backup software", vm_count, "Per VM", supplies="backup_licenses")


def _server(plan: Plan, kind: SidePurchase, terabytes: int, details: str) -> Material:
    server = other_server(plan, kind)
    size = f"at least {terabytes:,} TB usable"
    return Material(
        "Servers",
        BACKUP_SERVER if kind == "backup_server" else SECOND_BACKUP_SERVER,
        1,
        join_details(server.model, server.cores and f"{server.cores} cores", size, details),
        "The size is an estimate.",
        brief=join_details(None, size),
        supplies=kind,
    )
