"""Suggests the settings of the cluster, its hosts, live migration and updates."""

from planner.engine.analysis.several_clusters import names_in_use
from planner.engine.core.editing.derived_values import (
    default_iqn,
    default_organizational_unit,
    default_vm_path,
)
from planner.engine.core.paths import with_value
from planner.engine.core.plan import Plan, at_least
from planner.engine.core.text.name_series import free_names
from planner.engine.designer.edit import WHOLE_PLAN, Edit, Values
from planner.engine.designer.stage import stage
from planner.engine.designer.stages.kept_hosts import needs_compatibility
from planner.engine.designer.stages.storage import (
    POOL,
    has_new_type,
)
from planner.engine.rules.fixes.migration import fitting_performance_option
from planner.engine.schema import Node

FIRST_CLUSTER = "HV-CL01"
HOST_SETTINGS = {
    "system_drive": "C:",
    "power_plan": "high_performance",
    "firewall": "windows",
    "remote_registry": True,
    "smb_bindings": True,
    "automount": True,
    "antivirus": True,
    "antivirus_exclusions": True,
    "ntlm_blocked": False,
    "domain_controller_role": False,
}


@stage(
    reads=["directory/mode", "directory/domain"],
    fills=["cluster/name", "cluster/organizational_unit", "cluster/prestaged", "directory"],
)
def name_cluster(plan: Plan, edit: Edit) -> Plan:
    """Name the cluster, and prestage its CNO in an organizational unit of its own."""
    name = plan.cluster.name or free_names(FIRST_CLUSTER, 1, names_in_use(edit.others))[0]
    domain = plan.directory.domain
    has_cno = plan.directory.mode in (None, "domain")
    unit = default_organizational_unit(name, domain) if domain and has_cno else None
    cluster_values = {"name": name, "prestaged": has_cno or None, "organizational_unit": unit}
    directory_values: Values = {
        "mode": "domain",
        "primary_dns_suffix": domain if _is_workgroup(plan) else None,
        "domain_controllers_outside_cluster": None if _is_workgroup(plan) else True,
    }
    has_new_mode = _is_workgroup(plan) != _is_workgroup(edit.before) and edit.designs("cluster")
    plan = edit.suggest(plan, "cluster", cluster_values, fill_empty=has_new_mode)
    return edit.suggest(plan, "directory", directory_values, fill_empty=has_new_mode)


def _is_workgroup(plan: Plan) -> bool:
    return plan.directory.mode == "workgroup"


def _usual_settings(plan: Plan) -> dict[str, Values]:
    version = plan.oldest_version
    can_update = at_least(version, "2019" if plan.storage.type == POOL else "2012")  # OPS-13
    uses_certificates = _is_workgroup(plan) and at_least(version, "2025")
    return {
        WHOLE_PLAN: {
            "installation": "server_core" if at_least(version, "2016") else "desktop_experience"
        },
        "host": {
            **HOST_SETTINGS,
            "time_source": "time.windows.com" if _is_workgroup(plan) else "Domain hierarchy",
            "vm_path": default_vm_path(plan),
            "credential_guard": at_least(version, "2025"),
            "memory_dump": "active" if at_least(version, "2016") else "kernel",
        },
        "quorum": {"dynamic_quorum": at_least(version, "2012")},
        "live_migration": {
            "authentication": "certificate" if uses_certificates else "kerberos",
            "processor_compatibility": needs_compatibility(plan),
            "simultaneous": 2 if at_least(version, "2012") else 1,
        },
        "operations": {
            "updating": "cluster_aware" if can_update and not _is_workgroup(plan) else "manual",
            "backup_interval_days": 1,
            "migration_window_minutes": 60,
        },
    }


@stage(
    reads=["windows_server", "storage/type", "storage/volumes/*", "directory/mode"],
    fills=["installation", "host", "quorum/dynamic_quorum", "live_migration", "operations"],
)
def suggest_settings(plan: Plan, edit: Edit) -> Plan:
    for pattern, values in _usual_settings(plan).items():
        plan = edit.suggest(plan, pattern, values)
    return plan


@stage(reads=["windows_server", "directory/mode", "live_migration/networks", "networks/*/purposes"])
def drop_migration_fallback(plan: Plan, edit: Edit) -> Plan:
    """Suggest no fallback network for live migration in a workgroup that does not support it."""
    supports_live_migration = not _is_workgroup(plan) or at_least(plan.oldest_version, "2025")
    if supports_live_migration or plan.networks_for("live_migration"):
        return plan
    return edit.suggest(plan, "live_migration", {"networks": ()})


@stage(
    reads=[
        "windows_server",
        "nodes/*/nics/*/rdma",
        "nodes/*/interfaces/*/via",
        "live_migration/networks",
        "directory/mode",
    ],
    fills=["live_migration/performance"],
)
def choose_migration_performance(plan: Plan, edit: Edit) -> Plan:
    if not edit.may_write("live_migration", "performance"):
        return plan
    draft = with_value(plan, "live_migration/performance", None)
    return fitting_performance_option(draft, "live_migration") or plan


@stage(reads=["storage/type", "nodes/*"], fills=["nodes/*/iscsi_initiator"])
def name_initiators(plan: Plan, edit: Edit) -> Plan:
    def node_values(node: Node) -> Values:
        return {"iscsi_initiator": default_iqn(plan, node) if plan.has_storage("iscsi") else None}

    return edit.suggest(plan, "nodes/*", node_values, fill_empty=has_new_type(plan, edit))


STAGES = (
    name_cluster,
    suggest_settings,
    drop_migration_fallback,
    choose_migration_performance,
    name_initiators,
)
