"""Words what a price leaves out. Each function returns "" if a plan has no use for the purchase."""

import re

from planner.engine.analysis.capacity.licenses import CORES_IN_A_PACK
from planner.engine.change_plan import change_plan
from planner.engine.core.plan import Plan
from planner.engine.core.workload.backup import sells_backup, sold_protection
from planner.engine.core.workload.guest_os import is_desktop, parse_guest_os
from planner.engine.core.workload.vms import vms_by_guest
from planner.engine.documents.deal.interim_licenses import interim_packs
from planner.engine.documents.deal.software import software_lines
from planner.engine.offers.bill_of_materials import (
    adds_domain_controller,
    bill_of_materials,
    replication_lines,
)
from planner.engine.offers.clusters import clusters_of
from planner.engine.offers.pieces import buys_hardware, owned_pieces, pieces
from planner.engine.offers.schema import SidePurchase

CABLES = "Cables and optical transceivers, which you will need to order separately"
MORE_CABLES = "Any cables and optical transceivers that you do not already have"
EXTENDED_SUPPORT = "Hardware support beyond the manufacturer's standard warranty"
WINDOWS_CALS = "Windows Server client access licenses"
SQL_NAME = re.compile(r"(?<!my)(?<!postgre)(?<!pg)(?<!no)sql", re.IGNORECASE)


def cables(plan: Plan) -> str:
    if plan.is_change:
        return CABLES if _buys_cables(plan) else ""
    if plan.is_existing:
        return ""
    if not owned_pieces(plan):
        return CABLES
    return MORE_CABLES if _buys_cables(plan) else ""


def _buys_cables(plan: Plan) -> bool:
    return any(line.group == "Cables" for line in bill_of_materials(plan))


def replication_license(plan: Plan) -> str:
    if plan.is_existing and not plan.is_change:
        return ""
    is_needed = any(any(replication_lines(cluster)) for _, cluster in clusters_of(plan))
    return "Any license that the storage vendor requires for replication" if is_needed else ""


def domain_controller(plan: Plan) -> str:
    if plan.baseline and adds_domain_controller(plan.baseline, plan):
        return "The server and license for a domain controller outside the cluster"
    return ""


def migration_storage(plan: Plan) -> str:
    if plan.is_change and change_plan(plan).shortfalls:
        return "Any additional storage that is needed while both clusters run"
    return ""


def migration_licenses(plan: Plan) -> str:
    if packs := interim_packs(plan):
        return (
            f"Windows Server Standard licenses for another {packs * CORES_IN_A_PACK:,} cores, "
            "because fewer servers run your VMs during the migration"
        )
    return ""


def windows_cals(plan: Plan) -> str:
    """Return the exclusion for CALs, which the hosts alone do not require."""
    if _is_counted(plan, "windows_cals"):
        return WINDOWS_CALS
    if plan.is_change and all(piece.kind != "licences" for piece in pieces(plan)):
        return ""
    guests = [guest for guest in vms_by_guest(plan) if not is_desktop(guest or "")]
    if any(guest and parse_guest_os(guest).is_windows for guest in guests):
        return WINDOWS_CALS
    has_unknown_guest_os = None in guests
    return "Client access licenses for any Windows Server VMs" if has_unknown_guest_os else ""


def rds_cals(plan: Plan) -> str:
    has_role = any("remote_desktop" in vm.roles for vm in plan.vms)
    return "Remote Desktop Services licenses" if has_role or _is_counted(plan, "rds_cals") else ""


def sql_server(plan: Plan) -> str:
    is_running = any(
        SQL_NAME.search(vm.name) or not {"sql_server", "sql_cluster"}.isdisjoint(vm.roles)
        for vm in plan.vms
    )
    return "SQL Server licenses" if is_running or _is_counted(plan, "sql_server") else ""


def sql_cals(plan: Plan) -> str:
    return "SQL Server CALs" if _is_counted(plan, "sql_cals") else ""


def _is_counted(plan: Plan, kind: SidePurchase) -> bool:
    return any(line.supplies == kind for line in software_lines(plan))


def hardware_support(plan: Plan) -> str:
    return EXTENDED_SUPPORT if buys_hardware(plan) else ""


def off_site_copy(plan: Plan) -> str:
    backed_up = (cluster for _, cluster in clusters_of(plan) if sells_backup(cluster))
    lacks_copy = any(not sold_protection(cluster).copy_site for cluster in backed_up)
    return "An off-site copy of the backups" if lacks_copy else ""
