"""The procedures for the loss of quorum, of an array or of a site."""

from collections.abc import Iterator

from planner.engine.analysis.failures import Component, simulate_failure
from planner.engine.analysis.failures.components import with_kind
from planner.engine.analysis.failures.effects import OUTAGE, UNKNOWN
from planner.engine.analysis.recovery import recovery_groups
from planner.engine.core.grouping import by_key
from planner.engine.core.hardware.hosted_arrays import physical_arrays
from planner.engine.core.hardware.rooms import site_noun
from planner.engine.core.plan import Plan
from planner.engine.core.text.formatting import and_list
from planner.engine.documents.acceptance.conditions import (
    has_pool,
    other_nodes,
    runs_at_least,
    storage_is_repaired,
)
from planner.engine.documents.build_steps.model import run
from planner.engine.documents.build_steps.plan_terms import (
    copying_arrays,
    storage_replica_sources,
    uses_storage_replica,
)
from planner.engine.documents.chapters.design.resilience import manual_start_sentence
from planner.engine.documents.chapters.operations.duty import Duty
from planner.engine.documents.content.steps import Caution


def quorum_loss(plan: Plan) -> Duty:
    witness = "" if plan.quorum.witness.type in (None, "none") else " or the witness"
    warning = (
        "Two active partitions can corrupt data. Make sure that the unreachable nodes are really "
        "down."
    )
    if any(array.replicates_to for array in plan.storage.arrays):
        warning += (
            " Also verify that the surviving copy of the storage is current and accepts writes."
        )
    start = (
        f"Restore enough nodes{witness}.",
        Caution(warning),
        "Only if that is impossible, force quorum on one node.",
    )
    if not runs_at_least(plan, "2012"):
        return Duty("Loss of quorum", (*start, run("net stop clussvc", "net start clussvc /fq")))
    force = "ForceQuorum" if runs_at_least(plan, "2012r2") else "FixQuorum"
    pool = (
        "Restore pool quorum too, because the volumes stay offline while more than half of the "
        "pool's drives are unavailable."
    )
    return Duty(
        "Loss of quorum",
        (
            *start,
            run("Stop-Service -Name ClusSvc", f"Start-ClusterNode -{force}"),
            f"Later, start {other_nodes(plan)} with Start-ClusterNode -PreventQuorum.",
            pool if has_pool(plan) and len(plan.nodes) > 2 else "",
        ),
        ("QRM-33",),
    )


def disasters(plan: Plan) -> Iterator[Duty]:
    yield from _array_loss(plan)
    yield from _site_losses(plan)
    yield from disaster_recovery(plan)


def _array_loss(plan: Plan) -> Iterator[Duty]:
    arrays = copying_arrays(plan)
    if not all(array.automatic_failover for array in arrays):
        is_known_to_be_manual = all(array.automatic_failover is False for array in arrays)
        condition = "" if is_known_to_be_manual else " and the other array has not taken over"
        yield Duty(
            "Loss of an array",
            (
                Caution(
                    "Promote a replica only if the array that serves its volumes has failed"
                    f"{condition}. First, confirm that the failed array is really down and not "
                    "just unreachable, and keep it offline, "
                    "because two writable copies would diverge."
                ),
                "Check that the replica is current, and "
                "follow the vendor's guide to make it writable and present it to the nodes.",
                "Rescan the disks, bring the volumes online and start the VMs.",
            ),
        )
    elif arrays:
        yield Duty(
            "Loss of an array",
            (
                "The other array takes over automatically. Verify that all volumes are online.",
                "After the repair, wait until the arrays are synchronized before you do any "
                "maintenance.",
            ),
        )


def disaster_recovery(plan: Plan) -> Iterator[Duty]:
    methods = {group.key for group in recovery_groups(plan)} - {None, "stretched_cluster"}
    if not methods:
        return
    has_replica = "hyper_v_replica" in methods and runs_at_least(plan, "2012")
    yield from _failover_to_recovery_site(has_replica=has_replica)
    if has_replica:
        yield _failback()
    yield from _recovery_test(has_replica=has_replica)


def _failover_to_recovery_site(*, has_replica: bool) -> Iterator[Duty]:
    occasion = "Disaster recovery"
    yield Duty(occasion, Caution("Make sure that the failed site will remain offline."))
    if has_replica:
        yield Duty(
            occasion,
            "For VMs that use Hyper-V Replica, run Start-VMFailover on each replica. Check that "
            "its virtual NICs are connected to the recovery site's network.",
            ("REC-02", "REC-10"),
        )
    yield Duty(
        occasion,
        (
            "At the recovery site, make sure that DNS and any domain controllers that the VMs "
            "need are running.",
            "Start the databases, followed by the applications.",
            "Keep the failed site disconnected from the network until you have planned the "
            "failback.",
        ),
    )
    if has_replica:
        yield Duty(
            occasion,
            "When you are sure of the recovery point, run Complete-VMFailover, which deletes the "
            "other recovery points.",
        )


def _failback() -> Duty:
    return Duty(
        "Failing back from the recovery site",
        (
            Caution(
                "The original VMs are out of date, so keep them off when the cluster returns. "
                "Reversing the replication overwrites any changes that they had not yet sent."
            ),
            run("Set-VMReplication -VMName <VM> -AsReplica", lead="On the original VM's node:"),
            run(
                "Set-VMReplication -VMName <VM> -Reverse -ReplicaServerName <broker>",
                "Start-VMInitialReplication -VMName <VM>",
                lead="On the recovery host, reverse the replication, and wait for the copy.",
            ),
            run(
                "Stop-VM -Name <VM>",
                "Start-VMFailover -VMName <VM> -Prepare",
                lead="In a maintenance window, start a planned failover on the recovery host.",
            ),
            run(
                "Start-VMFailover -VMName <VM>",
                "Set-VMReplication -VMName <VM> -Reverse",
                "Start-VM -Name <VM>",
                lead="On the node, finish the failover, which also protects the VM again.",
            ),
        ),
        ("REC-02",),
    )


def _recovery_test(*, has_replica: bool) -> Iterator[Duty]:
    occasion = "Testing disaster recovery"
    yield Duty(
        occasion, "Twice a year, recover the VMs on an isolated network at the recovery site."
    )
    if has_replica:
        yield Duty(
            occasion,
            "With Hyper-V Replica, create a test copy with Start-VMFailover -AsTest, and remove it "
            "afterward with Stop-VMFailover.",
        )
        yield Duty(
            occasion,
            "Compare each replica's memory, processors and NICs with those of the primary VM, "
            "because later configuration changes are not replicated.",
            ("REC-15",),
        )


def _site_losses(plan: Plan) -> Iterator[Duty]:
    """Yield what to expect and do after the loss of each site of a stretched cluster."""
    node_sites = {(node.site or "").casefold() for node in plan.nodes}
    sites = [site.name for site in plan.sites if site.name.casefold() in node_sites]
    if len(sites) < 2:
        return
    sites_by_procedure = by_key((_site_loss_procedure(plan, site), site) for site in sites)
    facts = ("REC-22",) if runs_at_least(plan, "2016") else ()
    for procedure, names in sites_by_procedure.items():
        site_names = " or ".join(with_kind("site", name) for name in names)
        occasion = f"Loss of a {site_noun(plan)}" if names == sites else f"Loss of {site_names}"
        yield Duty(occasion, (procedure, *_after_site_loss(plan)), facts)
    yield _site_return(plan)


def _site_loss_procedure(plan: Plan, site: str) -> str:
    loss = simulate_failure(plan, [Component("site", (site,))])
    if loss.label == UNKNOWN:
        return (
            "The VMs might not restart automatically. Verify that the cluster has quorum and "
            "that the volumes are online, and then start any VMs that have stopped."
        ) + _manual_takeover(plan, site)
    if not loss.keeps_quorum:
        return (
            "The cluster can lose quorum and stop. If it does, make sure that the failed "
            f"{site_noun(plan)} stays offline before you force quorum on a remaining node."
        )
    if loss.volumes_lost:
        takeover = _manual_takeover(plan, site)
        return f"VMs stay offline until their volumes are available again.{takeover}"
    if loss.effect == OUTAGE or loss.vms_not_placed:
        return "Not all VMs can run on the remaining nodes, so decide which ones to start."
    text = "The highly available VMs restart on the remaining nodes automatically."
    if runs_at_least(plan, "2016"):
        text += " The cluster can wait up to four minutes before it restarts them."
    return f"{text} {manual_start_sentence(plan)}".rstrip()


def _after_site_loss(plan: Plan) -> Iterator[str]:
    yield (
        "Verify that the remaining nodes are Up, the volumes are online and users can reach the "
        "VMs. If the cluster has stopped, check the gateway and DNS before you follow "
        "“Loss of quorum”."
    )
    if any(array.automatic_failover for array in copying_arrays(plan)):
        yield (
            "If the surviving array has not taken over, make sure that the other array is off and "
            "stays off, and that the surviving copy is current. Only then force the takeover, as "
            "the vendor describes."
        )
    is_automatic = plan.operations.updating == "cluster_aware" and runs_at_least(plan, "2012")
    updates = "Cluster-Aware Updating" if is_automatic else "updates"
    place = site_noun(plan)
    yield f"Suspend {updates} until the {place} is back, and verify that backups still run."


def _manual_takeover(plan: Plan, site: str) -> str:
    """Return how to bring the replicas of a failed site's volumes online, if there are any."""
    site_arrays = [
        array for array in plan.storage.arrays if (array.site or "").casefold() == site.casefold()
    ]
    if any(array in copying_arrays(plan) and not array.automatic_failover for array in site_arrays):
        return f" If the {site_noun(plan)} will not be back soon, follow “Loss of an array”."
    if any(array in storage_replica_sources(plan) for array in site_arrays):
        return (
            " If the site will not be back soon, keep it offline, and follow Microsoft's Storage "
            "Replica guide to bring the replicas online."
        )
    return ""


def _site_return(plan: Plan) -> Duty:
    devices = "switches, then its storage" if physical_arrays(plan) else "switches"
    signs = ["all nodes are Up", *storage_is_repaired(plan)]
    warning = ""
    if not all(array.automatic_failover for array in copying_arrays(plan)):
        warning = (
            "If the surviving array took over any volumes, first block all nodes from accessing "
            "the failed array, which could come back with outdated, writable copies. "
            "Restore access to the array only after those volumes have become replicas on it. "
            "Do not reverse the replication of any other volume."
        )
    elif copying_arrays(plan):
        warning = (
            "If the surviving array took over any volumes, verify that they replicate to the "
            f"recovered {site_noun(plan)} before you start the nodes. Do not reverse the "
            "replication of any other volume."
        )
    if any(array.replicates_to for array in plan.storage.arrays):
        signs.append("replication is back in sync")
    failback = ""
    if uses_storage_replica(plan):
        failback = (
            " Get-SRGroup shows the replication status. To reverse the replication of a CSV that "
            "failed over, move it to a node at its original site."
        )
    return Duty(
        f"Recovering a failed {site_noun(plan)}",
        (
            Caution(warning) if warning else "",
            f"Power on the {site_noun(plan)}'s {devices} and then its nodes.",
            f"Wait until {and_list(signs)} before you move VMs back.{failback}",
        ),
    )
