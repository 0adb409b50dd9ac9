"""Counts the CALs and SQL Server licenses that a job sells. The guide gives each rule's source."""

from collections.abc import Iterator
from math import ceil

from planner.engine.analysis.capacity.license_versions import newest_license_version
from planner.engine.analysis.capacity.licenses import CORES_IN_A_PACK
from planner.engine.core.plan import VERSIONS, Plan
from planner.engine.core.text.formatting import join_names, pluralize
from planner.engine.core.text.labels import version_name
from planner.engine.core.workload.software import sold_software
from planner.engine.core.workload.vms import vm_by_name
from planner.engine.offers.clusters import clusters_of
from planner.engine.offers.licenses import SMALL_PACK
from planner.engine.offers.materials import Material
from planner.engine.offers.schema import SidePurchase
from planner.engine.schema import Software
from planner.engine.schema.fields import Version

MIN_SQL_CORES = 4  # for each VM
MOBILITY = "with Software Assurance or as a subscription"  # A clustered VM changes hosts.


def software_lines(plan: Plan) -> Iterator[Material]:
    """Yield the licenses. A CAL is valid on every cluster, so the highest count applies."""
    cals: dict[str, Material] = {}
    for _, cluster in clusters_of(plan):
        if software := sold_software(cluster):
            yield from _sql_server(cluster, software)
            for line in _cals(plan, software):
                counted = cals.get(line.item, line)
                cals[line.item] = max(line, counted, key=lambda cal: cal.quantity or 0)
    yield from cals.values()


def license_version(plan: Plan) -> Version:
    """Return the version for licenses that all of an option's clusters share."""
    versions = (newest_license_version(cluster) for _, cluster in clusters_of(plan))
    return max(versions, key=VERSIONS.index)


def _cals(plan: Plan, software: Software) -> Iterator[Material]:
    version = license_version(plan)
    holder = software.cal_type or "user"
    newer = "" if version == VERSIONS[-1] else "CALs for a later version cover this one too."
    is_per_server = software.sql_license == "standard_server"
    products: tuple[tuple[SidePurchase, str, int | None, str], ...] = (
        ("windows_cals", version_name(version), software.cals, newer),
        ("rds_cals", f"{version_name(version)} Remote Desktop", software.rds_cals, newer),
        ("sql_cals", "SQL Server", software.sql_cals if is_per_server else None, ""),
    )
    for kind, product, count, remark in products:
        if count:
            item = f"{product} {holder.capitalize()} CAL"
            yield Material("Licenses", item, count, f"One per {holder}", remark, supplies=kind)


def _sql_server(plan: Plan, software: Software) -> Iterator[Material]:
    if software.sql_license is None:
        return
    rows = vm_by_name(plan)
    listed = dict.fromkeys(map(str.casefold, software.sql_vms))
    vms = [rows[name] for name in listed if name in rows]
    edition = "Enterprise" if software.sql_license == "enterprise_core" else "Standard"
    quantity, remark = None, ""
    if software.sql_license == "standard_server":
        unit, quantity = "server license", sum(vm.count for vm in vms)
        specification = "One per VM"
    else:
        unit = SMALL_PACK
        specification = f"One license per vCPU, and at least {MIN_SQL_CORES} per VM"
        if all(vm.vcpus for vm in vms):
            cores = sum(vm.count * max(MIN_SQL_CORES, vm.vcpus or 0) for vm in vms)
            quantity = ceil(cores / CORES_IN_A_PACK)
            specification += f": {pluralize(cores, 'core')}" if cores else ""
    if not quantity:
        remark = "Enter the SQL Server VMs and their vCPUs before you order."
    names = join_names(vm.name for vm in vms)
    yield Material(
        "Licenses",
        f"SQL Server {edition}, {unit}, {MOBILITY}",
        quantity or None,
        f"{specification} for {names}" if names else specification,
        remark,
        supplies="sql_server",
    )
