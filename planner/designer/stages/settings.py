"""The witness, and the settings of the cluster, its hosts, live migration and updates."""

from collections import Counter
from dataclasses import asdict, replace
from itertools import count

from planner.analysis.several_clusters import names_in_use
from planner.core.derived_values import (
    default_iqn,
    default_organizational_unit,
    default_vm_path,
    default_witness_path,
)
from planner.core.name_series import free_names
from planner.core.paths import with_value
from planner.core.plan import Plan, at_least
from planner.core.vms import volumes_of
from planner.designer.edit import Edit, Values, stage
from planner.designer.stages.storage import (
    BLOCK_STORAGE,
    PLAIN_VOLUME,
    POOL,
    has_new_type,
    has_simple_storage,
)
from planner.rules.fixes.migration import fitting_performance_option
from planner.rules.fixes.quorum import propose_witness
from planner.rules.fixes.storage import volume_for_validation
from planner.schema import Node, Volume, Witness

FIRST_CLUSTER = "HV-CL01"
HOST = {
    "system_drive": "C:",
    "power_plan": "high_performance",
    "firewall": "windows",
    **dict.fromkeys(("remote_registry", "smb_bindings", "automount"), True),
    **dict.fromkeys(("antivirus", "antivirus_exclusions"), True),
    **dict.fromkeys(("ntlm_blocked", "domain_controller_role"), False),
}


@stage(
    "directory/mode directory/domain",
    writes="cluster/name cluster/organizational_unit cluster/prestaged directory/",
)
def identity(plan: Plan, edit: Edit) -> Plan:
    """Name the cluster, and prestage its CNO in an organizational unit of its own."""
    name = plan.cluster.name or free_names(FIRST_CLUSTER, 1, names_in_use(edit.others))[0]
    domain, has_cno = plan.directory.domain, plan.directory.mode in (None, "domain")
    unit = default_organizational_unit(name, domain) if domain and has_cno else None
    cluster = {"name": name, "prestaged": has_cno or None, "organizational_unit": unit}
    directory: Values = {
        "mode": "domain",
        "primary_dns_suffix": domain if _is_workgroup(plan) else None,
        "domain_controllers_outside_cluster": None if _is_workgroup(plan) else True,
    }
    fill = _is_workgroup(plan) != _is_workgroup(edit.before) and edit.designs("cluster")
    plan = edit.suggest(plan, "cluster", cluster, fill=fill)
    return edit.suggest(plan, "directory", directory, fill=fill)


def _is_workgroup(plan: Plan) -> bool:
    return plan.directory.mode == "workgroup"


def _usual_settings(plan: Plan) -> dict[str, Values]:
    version = plan.oldest_version
    can_update = at_least(version, "2019" if plan.storage.type == POOL else "2012")  # OPS-13
    return {
        "": {"installation": "server_core" if at_least(version, "2016") else "desktop_experience"},
        "host": {
            **HOST,
            "time_source": "time.windows.com" if _is_workgroup(plan) else "Domain hierarchy",
            "vm_path": default_vm_path(plan),
            "credential_guard": at_least(version, "2025"),
            "memory_dump": "active" if at_least(version, "2016") else "kernel",
        },
        "quorum": {"dynamic_quorum": at_least(version, "2012")},
        "live_migration": {
            "authentication": "certificate"
            if _is_workgroup(plan) and at_least(version, "2025")
            else "kerberos",
            "processor_compatibility": False,
            "simultaneous": 2 if at_least(version, "2012") else 1,
        },
        "operations": {
            "updating": "cluster_aware" if can_update and not _is_workgroup(plan) else "manual",
            "backup_interval_days": 1,
            "migration_window_minutes": 60,
        },
    }


@stage(
    "windows_server storage/type storage/volumes/* directory/mode",
    writes="installation host/ quorum/dynamic_quorum live_migration/ operations/",
)
def settings(plan: Plan, edit: Edit) -> Plan:
    for part, values in _usual_settings(plan).items():
        plan = edit.suggest(plan, part, values)
    return plan


@stage(
    "windows_server nodes/*/nics/*/rdma nodes/*/interfaces/*/via live_migration/networks",
    "directory/mode",
    writes="live_migration/performance",
)
def migration_performance(plan: Plan, edit: Edit) -> Plan:
    if not edit.is_open("live_migration", "performance"):
        return plan
    unset = with_value(plan, "live_migration/performance", None)
    return fitting_performance_option(unset, "live_migration") or plan


@stage("windows_server directory/mode live_migration/networks networks/*/purposes")
def quick_migration(plan: Plan, edit: Edit) -> Plan:
    """Suggest no fallback network for live migration in a workgroup that does not support it."""
    if (
        not _is_workgroup(plan)
        or at_least(plan.oldest_version, "2025")
        or plan.networks_for("live_migration")
    ):
        return plan
    return edit.suggest(plan, "live_migration", {"networks": ()})


@stage("storage/type nodes/*", writes="nodes/*/iscsi_initiator")
def initiators(plan: Plan, edit: Edit) -> Plan:
    def usual(node: Node) -> Values:
        return {"iscsi_initiator": default_iqn(plan, node) if plan.has_storage("iscsi") else None}

    return edit.suggest(plan, "nodes/*", usual, fill=has_new_type(plan, edit))


@stage(
    "windows_server storage/type nodes/*/site quorum/witness/type storage/volumes/*/lun_id",
    writes="quorum/witness/type",
)
def small_volumes(plan: Plan, edit: Edit) -> Plan:
    """Choose the witness, add its disk and one for cluster validation, and number the LUNs."""
    is_designed = edit.designs("storage") or edit.designs("quorum") or has_new_type(plan, edit)
    if not (plan.nodes and plan.storage.type and is_designed):
        return plan
    is_open = edit.is_open("quorum", "witness", "type") and edit.owns("quorum", "witness")
    is_open |= plan.quorum.witness == Witness() and has_new_type(plan, edit)
    lacks_disk = plan.quorum.witness == Witness(type="disk") and plan.storage.type in BLOCK_STORAGE
    is_chosen = edit.changed(plan, "quorum/witness/type")
    is_open = is_open and not lacks_disk  # The user removed the disk, and the rules ask what now.
    if is_open or plan.quorum.witness.type not in ("disk", "disk_only"):
        cleared = asdict(Witness()) if is_open else {"volume": None}
        plan = edit.suggest(plan, "quorum/witness", cleared)
    used = {plan.quorum.witness.volume, *(name for vm in plan.vms for name in volumes_of(vm))}
    small = (each for each in plan.storage.volumes if each.purpose in ("witness", "disk"))
    spare = [each for each in small if each.name not in used]
    own = [each for each in spare if edit.owns("storage", "volumes", each.name)]
    kept = tuple(each for each in plan.storage.volumes if each not in own)
    new = _with_luns(with_value(plan, "storage/volumes", kept), edit)
    new = _with_witness(new) if is_open else new
    if lacks_disk and is_chosen and has_simple_storage(plan):
        new = propose_witness(new, "quorum") or new
    disks = [each for each in spare if each.purpose == "disk"]
    is_new = edit.is_first or edit.before.storage.type not in BLOCK_STORAGE
    is_wanted = all(each in own for each in disks) if disks else is_new
    if is_wanted and plan.storage.type in BLOCK_STORAGE:
        new = volume_for_validation(new, "storage") or new
    added = (replace(each, **PLAIN_VOLUME) for each in new.storage.volumes[len(kept) :])
    volumes = (*new.storage.volumes[: len(kept)], *added)
    is_same = set(volumes) == set(plan.storage.volumes)
    return with_value(new, "storage/volumes", plan.storage.volumes if is_same else volumes)


def _with_luns(plan: Plan, edit: Edit) -> Plan:
    taken = Counter(each.lun_id for each in plan.storage.volumes)
    free = (number for number in count(1) if number not in taken)

    def numbered(volume: Volume) -> Values:
        is_entered = edit.is_entered("storage", "volumes", volume.name, "lun_id")
        is_numbered = volume.lun_id is not None and (is_entered or taken[volume.lun_id] == 1)
        is_lun = plan.storage_of(volume) in BLOCK_STORAGE
        return {"lun_id": next(free)} if is_lun and not is_numbered else {}

    return edit.suggest(plan, "storage/volumes/*", numbered, fill=has_new_type(plan, edit))


def _with_witness(plan: Plan) -> Plan:
    """Prefer a disk or a cloud witness. Without a dynamic witness, an odd cluster needs none."""
    if not at_least(plan.windows_server, "2012r2") and len(plan.nodes) % 2:
        return with_value(plan, "quorum/witness/type", "none")
    if (proposed := propose_witness(plan, "quorum")) or not plan.arrays_of("smb"):
        return proposed or plan
    share = default_witness_path(plan.arrays_of("smb")[0].name, plan.cluster.name or FIRST_CLUSTER)
    witness = Witness(type="file_share", path=share, on_cluster=False, uses_dfs=False)
    return with_value(plan, "quorum/witness", witness)


STAGES = (identity, settings, quick_migration, migration_performance, initiators, small_volumes)
