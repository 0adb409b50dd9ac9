"""Chooses the quorum witness, and provides the small disks for it and for cluster validation."""

from collections import Counter
from dataclasses import asdict, replace
from itertools import count

from planner.engine.core.editing.derived_values import (
    default_witness_path,
)
from planner.engine.core.hardware.rooms import rooms_of
from planner.engine.core.paths import with_value
from planner.engine.core.plan import Plan, at_least
from planner.engine.core.workload.vms import volumes_of
from planner.engine.designer.edit import Edit, Values
from planner.engine.designer.stage import stage
from planner.engine.designer.stages.settings import FIRST_CLUSTER
from planner.engine.designer.stages.storage import (
    BLOCK_STORAGE,
    PLAIN_VOLUME,
    has_new_type,
    has_simple_storage,
)
from planner.engine.rules.fixes.quorum import propose_witness, with_disk_witness
from planner.engine.rules.fixes.storage import volume_for_validation
from planner.engine.schema import Volume, Witness

WITNESS_SERVER = "FS01"  # outside both rooms, if the version has no cloud witness


@stage(
    reads=[
        "windows_server",
        "storage/type",
        "nodes/*/site",
        "quorum/witness/type",
        "storage/volumes/*/lun_id",
    ],
    fills=["quorum/witness/type"],
)
def provide_witness(plan: Plan, edit: Edit) -> Plan:
    """Remove the assumed small disks, number the other LUNs, and add the disks that are needed.

    In this order, the small disks always get the last LUN numbers.
    """
    is_designed = edit.designs("storage") or edit.designs("quorum") or has_new_type(plan, edit)
    if not (plan.nodes and plan.storage.type and is_designed):
        return plan
    # Either the user has just chosen a disk witness, or removed its disk, which the rules report.
    lacks_disk = plan.quorum.witness == Witness(type="disk") and plan.storage.type in BLOCK_STORAGE
    user_chose_disk = lacks_disk and edit.changed(plan, "quorum/witness/type")
    designer_chooses = not lacks_disk and _may_choose_witness(plan, edit)
    if designer_chooses:  # Clear the assumed witness, so that its disk counts as unused.
        plan = edit.suggest(plan, "quorum/witness", asdict(Witness()))
    elif plan.quorum.witness.type not in ("disk", "disk_only"):
        plan = edit.suggest(plan, "quorum/witness", {"volume": None})

    assumed_disks = [disk for disk in _unused_small_disks(plan) if _may_replace(disk, edit)]
    other_volumes = tuple(volume for volume in plan.storage.volumes if volume not in assumed_disks)
    draft = _with_lun_ids(with_value(plan, "storage/volumes", other_volumes), edit)
    if designer_chooses:
        draft = _with_usual_witness(draft)
    elif user_chose_disk and has_simple_storage(plan):
        draft = with_disk_witness(draft) or draft
    if _needs_validation_disk(plan, edit):
        draft = volume_for_validation(draft, "storage") or draft

    draft = _format_added_disks(draft, first_added=len(other_volumes))
    if set(draft.storage.volumes) == set(plan.storage.volumes):
        # The same disks came back, so they keep their order too.
        return with_value(draft, "storage/volumes", plan.storage.volumes)
    return draft


def _format_added_disks(plan: Plan, first_added: int) -> Plan:
    volumes = plan.storage.volumes
    added_disks = [replace(disk, **PLAIN_VOLUME) for disk in volumes[first_added:]]
    return with_value(plan, "storage/volumes", (*volumes[:first_added], *added_disks))


def _may_choose_witness(plan: Plan, edit: Edit) -> bool:
    if plan.quorum.witness == Witness() and has_new_type(plan, edit):
        return True
    return edit.may_write("quorum", "witness", "type") and edit.may_replace("quorum", "witness")


def _may_replace(volume: Volume, edit: Edit) -> bool:
    return edit.may_replace("storage", "volumes", volume.name)


def _unused_small_disks(plan: Plan) -> list[Volume]:
    used_names = {plan.quorum.witness.volume}
    for vm in plan.vms:
        used_names.update(volumes_of(vm))
    return [
        volume
        for volume in plan.storage.volumes
        if volume.purpose in ("witness", "disk") and volume.name not in used_names
    ]


def _needs_validation_disk(plan: Plan, edit: Edit) -> bool:
    """Return whether to add a spare disk. One that the user removed does not come back."""
    if plan.storage.type not in BLOCK_STORAGE:
        return False
    spare_disks = [disk for disk in _unused_small_disks(plan) if disk.purpose == "disk"]
    # ``provide_witness`` removes the assumed ones, so they must be added again.
    if spare_disks:
        return all(_may_replace(disk, edit) for disk in spare_disks)
    return edit.is_first_design or edit.before.storage.type not in BLOCK_STORAGE


def _with_lun_ids(plan: Plan, edit: Edit) -> Plan:
    use_counts = Counter(volume.lun_id for volume in plan.storage.volumes)
    free_ids = (lun_id for lun_id in count(1) if lun_id not in use_counts)

    def volume_values(volume: Volume) -> Values:
        is_entered = edit.is_entered("storage", "volumes", volume.name, "lun_id")
        keeps_id = volume.lun_id is not None and (is_entered or use_counts[volume.lun_id] == 1)
        is_lun = plan.storage_of(volume) in BLOCK_STORAGE
        return {"lun_id": next(free_ids)} if is_lun and not keeps_id else {}

    return edit.suggest(
        plan, "storage/volumes/*", volume_values, fill_empty=has_new_type(plan, edit)
    )


def _with_usual_witness(plan: Plan) -> Plan:
    """Prefer a disk or a cloud witness. Without a dynamic witness, an odd cluster needs none."""
    if not at_least(plan.windows_server, "2012r2") and len(plan.nodes) % 2:
        return with_value(plan, "quorum/witness/type", "none")
    if plan_with_witness := propose_witness(plan, "quorum"):
        return plan_with_witness
    return with_usual_share(plan) if plan.arrays_of("smb") or rooms_of(plan) else plan


def with_usual_share(plan: Plan) -> Plan:
    """Put the witness into a share on the plan's file server, or else on an example server."""
    file_servers = plan.arrays_of("smb")
    server = file_servers[0].name if file_servers else WITNESS_SERVER
    share = default_witness_path(server, plan.cluster.name or FIRST_CLUSTER)
    witness = replace(
        plan.quorum.witness, type="file_share", path=share, on_cluster=False, uses_dfs=False
    )
    return with_value(plan, "quorum/witness", witness)
