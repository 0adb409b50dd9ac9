"""Rules about replication between arrays."""

from collections.abc import Iterator

from planner.engine.analysis.capacity.array_space import volumes_by_array
from planner.engine.core.hardware.hosted_arrays import host_of
from planner.engine.core.plan import Plan
from planner.engine.rules.base import Level, Problem, Unknown, array_subject, rule
from planner.engine.rules.facts import source
from planner.engine.rules.queries.storage import BLOCK, uses_block_storage
from planner.engine.schema.fields import same_name


def uses_arrays_across_sites(plan: Plan) -> bool:
    """Return whether the plan uses shared block storage and has nodes in more than one site."""
    sites = {node.site.casefold() for node in plan.nodes if node.site}
    return uses_block_storage(plan) and len(sites) > 1


@rule(
    Level.RISK,
    title="Array not replicated to another site",
    why=(
        "If the site that hosts the array fails, the nodes in the other site lose access to their "
        "disks."
    ),
    remedy=(
        "Replicate the array to one in the other site. Otherwise, keep the cluster in one site, "
        "and protect its VMs with Hyper-V Replica."
    ),
    source=source("DERIVED"),
    more_sources=(source("W-TOPO"),),
    source_note=(
        "The page describes stretch clusters with replicated arrays, but it also allows a shared "
        "array."
    ),
    facts=("CERT-29",),
    applies=uses_arrays_across_sites,
)
def no_copy_in_another_site(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report each array that holds data volumes but has no replica in another site.

    Storage software on the nodes of several sites is exempt, because it mirrors between them.
    """
    volumes = volumes_by_array(plan)
    for array in plan.arrays_of(*BLOCK):
        holds_data = any(volume.purpose != "witness" for volume in volumes[array.name.casefold()])
        if not holds_data:
            continue
        hosts = filter(None, (host_of(plan, array, port) for port in array.ports))
        if len({node.site.casefold() for node in hosts if node.site}) > 1:
            continue
        partner = plan.array_by_name.get((array.replicates_to or "").casefold())
        undecided = [copy for copy in (array, partner) if copy is not None and copy.site is None]
        for copy in undecided:
            yield Unknown(array_subject(copy), "site")
        if undecided:
            continue
        if partner is None:
            yield Problem(
                array_subject(array), f"{array.name} does not replicate to another array."
            )
            continue
        if array.site and partner.site and same_name(array.site, partner.site):
            message = (
                f"{array.name} and its replica, {partner.name}, are in the same site "
                f"({array.site})."
            )
            yield Problem(array_subject(array), message)


@rule(
    Level.RISK,
    title="Replication between arrays from different vendors",
    why=(
        "Array replication is vendor-specific and rarely works between arrays from different "
        "vendors."
    ),
    remedy="Use arrays from the same vendor, or set “Replicated by” to Storage Replica.",
    source=source("PRACTICE"),
    applies=uses_block_storage,
)
def unlike_arrays(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report each array that replicates to an array from a different vendor.

    Storage Replica is exempt because it works with any array.
    """
    unknown: dict[str, None] = {}
    for array in plan.arrays_of(*BLOCK):
        partner = plan.array_by_name.get((array.replicates_to or "").casefold())
        if partner is None or array.replicated_by == "storage_replica":
            continue
        if array.vendor and partner.vendor:
            if not same_name(array.vendor, partner.vendor):
                message = (
                    f"{array.name} ({array.vendor}) replicates to {partner.name} "
                    f"({partner.vendor}), which is from a different vendor."
                )
                yield Problem(array_subject(array), message)
            continue
        for copy in (array, partner):
            if not copy.vendor:
                unknown[array_subject(copy)] = None
    for subject in unknown:
        yield Unknown(subject, "vendor")


@rule(
    Level.RISK,
    title="Array replicates to itself",
    why=(
        "If an array replicates to itself, an array failure destroys both the original data and "
        "the replica."
    ),
    remedy="Select a different array in the “Replicates to” field, or clear the field.",
    source=source("DERIVED"),
    applies=uses_block_storage,
)
def to_itself(plan: Plan) -> Iterator[Problem | Unknown]:
    for array in plan.arrays_of(*BLOCK):
        if array.replicates_to and same_name(array.replicates_to, array.name):
            yield Problem(array_subject(array), f"{array.name} replicates to itself.")
