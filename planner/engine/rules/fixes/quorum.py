"""Fixes for quorum findings: node votes, and a witness that suits version, storage and sites."""

from dataclasses import replace

from planner.engine.core.hardware.rooms import cloud_witness, node_sites
from planner.engine.core.paths import change_part
from planner.engine.core.plan import Plan, at_least
from planner.engine.core.workload.vms import disks_by_volume
from planner.engine.rules.fixes.base import fix, fix_by_value
from planner.engine.rules.fixes.edits import has_finding
from planner.engine.rules.fixes.storage import small_disk
from planner.engine.rules.queries.storage import uses_block_storage
from planner.engine.schema import Witness

fix_by_value(
    "dynamic-quorum-on",
    title="Enable dynamic quorum",
    resolves=("quorum.dynamic-quorum-off",),
    refused_by=("quorum.dynamic-quorum-too-early",),
    dynamic_quorum=True,
)
fix_by_value(
    "dynamic-quorum-off",
    title="Disable dynamic quorum",
    resolves=("quorum.dynamic-quorum-too-early",),
    dynamic_quorum=False,
)
fix_by_value(
    "votes-for-all",
    title="Restore all node votes",
    resolves=("voters.none-left", "voters.one-left", "voters.taken-without-second-site"),
    refused_by=("quorum.needless-witness",),
    no_vote=(),
)


@fix(
    title="Use node majority with a disk witness",
    resolves=("quorum.disk-only",),
)
def nodes_vote_too(plan: Plan, subject: str) -> Plan | None:
    """Replace disk-only quorum with node majority and a disk witness."""
    return change_part(plan, "quorum/witness", type="disk")


@fix(title="Remove the witness", resolves=("quorum.needless-witness",))
def no_witness(plan: Plan, subject: str) -> Plan | None:
    """Remove the witness, and keep any witness disk as a spare disk for cluster validation."""
    fixed_plan = replace(plan, quorum=replace(plan.quorum, witness=Witness(type="none")))
    return spare_disk(fixed_plan, subject) or fixed_plan


@fix(
    title="Keep the disk for cluster validation",
    resolves=("witness.unused-disk",),
    refused_by=("space.fixed-disks-beyond-volume", "space.volume-overfull"),
)
def spare_disk(plan: Plan, subject: str) -> Plan | None:
    """Turn witness volumes that the quorum does not use into ordinary cluster disks."""
    witness_name = (plan.quorum.witness.volume or "").casefold()
    volumes = tuple(
        replace(volume, purpose="disk")
        if volume.purpose == "witness" and volume.name.casefold() != witness_name
        else volume
        for volume in plan.storage.volumes
    )
    return change_part(plan, "storage", volumes=volumes)


@fix(
    title="Configure a suitable witness",
    resolves=(
        "quorum.witness-undecided",
        "quorum.two-nodes-alone",
        "quorum.even-votes",
        "quorum.no-witness",
        "quorum.witness-in-a-node-site",
        "witness.cloud-too-early",
        "witness.usb-too-early",
        "witness.share-on-the-cluster",
        "witness.share-in-a-workgroup",
        "witness.share-in-dfs",
        "witness.no-share",
        "witness.no-disk",
        "witness.csv-as-witness",
        "witness.disk-on-spaces-direct",
        "witness_place.disk-in-a-node-site",
        "witness_place.disk-of-another-purpose",
        "witness_place.disk-without-shared-disks",
    ),
)
def propose_witness(plan: Plan, subject: str) -> Plan | None:
    """Set a disk witness for a single-site cluster on block storage, otherwise a cloud witness.

    A cloud witness requires Windows Server 2016 or later.
    """
    if uses_block_storage(plan) and len(node_sites(plan)) < 2:
        return with_disk_witness(plan)
    if not at_least(plan.oldest_version, "2016"):
        return None
    fixed_plan = _with_witness(plan, cloud_witness(plan))
    if fixed_plan == plan or has_finding(fixed_plan, "witness_place.cloud-without-a-way-out"):
        return None
    if has_finding(fixed_plan, "witness_place.single-internet-line"):
        return None
    return fixed_plan


def _with_witness(plan: Plan, witness: Witness) -> Plan:
    return replace(plan, quorum=replace(plan.quorum, witness=witness))


def with_disk_witness(plan: Plan) -> Plan | None:
    """Return the plan with a disk witness, or ``None`` if it cannot be added or is already set.

    Use the first witness volume without VMs. If there is none, create a volume on the plan's only
    array.
    """
    volumes_in_use = disks_by_volume(plan)
    volumes = plan.storage.volumes
    free = (
        volume
        for volume in volumes
        if volume.purpose == "witness" and volume.name.casefold() not in volumes_in_use
    )
    volume = next(free, None)
    if volume is None:
        volume = small_disk(plan, "Witness", "witness")
        if volume is None:
            return None
        plan = replace(plan, storage=replace(plan.storage, volumes=(*volumes, volume)))
    fixed_plan = _with_witness(plan, Witness(type="disk", volume=volume.name))
    return None if fixed_plan == plan else fixed_plan
