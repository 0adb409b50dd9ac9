"""Steps that set up Hyper-V Replica on a running cluster, and keep it working during a change."""

from collections.abc import Iterator
from dataclasses import replace

from planner.engine.analysis.new_replicas import newly_replicated
from planner.engine.analysis.placement.model import instance_names
from planner.engine.analysis.recovery import replicated_vms
from planner.engine.change_plan.new_cluster.move_vms import MoveVms
from planner.engine.change_plan.operations.repairs import prepared_cluster
from planner.engine.change_plan.operations.replication import AddReplicaBroker, SetUpReplica
from planner.engine.core.plan import Plan
from planner.engine.documents.build_steps.guesses import blank_label
from planner.engine.documents.build_steps.migration.waves.methods import uses_move_vm
from planner.engine.documents.build_steps.model import DESK, Step, once, run
from planner.engine.documents.build_steps.workload import recovery
from planner.engine.documents.build_steps.workload.replica_steps import (
    PREPARE_STEP,
    REPLICATE_STEP,
    prepare_replica,
    start_replication,
)
from planner.engine.documents.change_steps.blanks import with_guesses
from planner.engine.documents.change_steps.settings import MANUAL_CHANGE, settings_table
from planner.engine.documents.change_steps.transition import ALL_VMS, Transition, on, placed
from planner.engine.documents.change_steps.vm_names import mark_guessed_names
from planner.engine.documents.content.steps import Caution, Instruction

LIST_HEALTH = f"{ALL_VMS} | Format-Table Name, ReplicationState, ReplicationHealth"
MATCH_NODES = (
    "Enable the same Hyper-V Replica Listener firewall rule as on the existing nodes.",
    "If replication uses certificates, install one for the node and the one for its broker.",
    "Have any firewall between the sites allow the replication port for the new addresses.",
)
TEST_CONNECTION = (
    "Test-VMReplicationConnection reaches the recovery site with the server, port and "
    "authentication that Get-VMReplication shows on the existing nodes."
)


def set_up_replica(change: Transition, work: SetUpReplica) -> Iterator[Step]:
    added = newly_replicated(change.before, change.after)
    # The state lacks a new RPO or RTO of an existing group, because those are not work.
    planned = {group.name: group for group in change.overview.tasks[-1].after.recovery}
    groups = (replace(planned.get(group.name, group), vms=group.vms) for group in added.recovery)
    added = replace(added, recovery=tuple(groups))

    preparation = prepare_replica(added)
    if replicated_vms(change.before):
        reuse = (
            "The cluster already replicates VMs, so skip whatever is in place. In the commands, "
            "use the port and the authentication that Get-VMReplication shows."
        )
        preparation = replace(preparation, body=(reuse, *preparation.body))
    yield preparation
    yield replace(placed(start_replication(added), change.peer), key=MANUAL_CHANGE)
    new_groups = {group.name for group in added.recovery}
    others = [
        setting
        for setting in work.differences
        if not (setting.is_item and setting.names[1] in new_groups)
    ]
    if others:
        yield once(
            "Complete the changes to the recovery groups",
            DESK,
            key="change-recovery-groups",
            how=("Make any of these changes that are still open.", settings_table(others)),
            expected="Each VM is protected by the method of its group.",
        )
    yield from recovery.finish_recovery(added)


def add_replica_broker(change: Transition, _work: AddReplicaBroker) -> Iterator[Step]:
    if not replicated_vms(change.before):
        yield prepare_replica(change.after)
        return
    yield once(
        "Add the Replica Broker",
        "the new cluster",
        key=PREPARE_STEP,
        how=(
            "On the old cluster, note the broker's settings and each VM's replication settings, "
            "including its interval, recovery points and excluded disks.",
            "In Failover Cluster Manager, add the Hyper-V Replica Broker role with an unused name "
            "and IP address. In a domain, the CNO must be allowed to create its computer object.",
            "Give it the old broker's settings, with a folder on the new cluster's storage, so "
            "that VMs can fail back.",
        ),
        expected="The new broker is Online, and so is the old one.",
    )
    yield once(
        "Have the recovery site accept the new broker",
        recovery.OTHER_SITE,
        key="authorize-replica-broker",
        how=(
            "If only specified servers may replicate to the site, add the new broker's full name "
            "with the same trust group as the old one. Keep the old entry."
        ),
        expected="The replication settings allow both brokers.",
    )
    yield placed(_node_preparation(), change.after.nodes)


def allow_replication(change: Transition) -> Iterator[Step]:
    """Yield what a freshly installed node needs before it runs a replicated VM."""
    if replicated_vms(change.before):
        yield placed(_node_preparation(), change.new_node)


def _node_preparation() -> Step:
    return once(
        "Prepare the node for Hyper-V Replica",
        key="allow-replication",
        how=MATCH_NODES,
        expected=TEST_CONNECTION,
    )


def _replicated_names(plan: Plan) -> set[str]:
    return {name for vm in replicated_vms(plan) for name in instance_names(vm)}


def check_replication(change: Transition, wave: MoveVms) -> Iterator[Step]:
    """Yield the check that ends each wave, if any VMs keep the replicas that they have today."""
    old_names = _replicated_names(prepared_cluster(change.overview.tasks))
    new_names = _replicated_names(change.after)
    if not (old_names and new_names):
        return
    names = [vm for vm in wave.vms if vm in old_names and wave.planned_name(vm) in new_names]
    expected = "Every migrated VM that had a replica is Replicating, and its health is Normal."
    is_guessed = wave.has_guessed_vms or any(map(blank_label, mark_guessed_names(change, names)))
    yield on(
        change.after.nodes[0],
        "Check the replication",
        f"The check must cover {change.overview.describe_vms(names)}."
        if names and not is_guessed
        else "",
        *_resumption(wave),
        run(LIST_HEALTH, lead="Wait for a replication cycle, and list the VMs."),
        key=REPLICATE_STEP,
        expected=f"{expected} Do not continue until then.",
    )


def _resumption(wave: MoveVms) -> Iterator[Instruction]:
    if not wave.recreates:
        yield (
            "Resume any replication that has paused. If it must be resynchronized, do that outside "
            "business hours."
        )
    if uses_move_vm(wave):
        return
    yield Caution(
        "Until a new first copy is complete, the recovery site has only the data from before the "
        "wave. Keep the old replica's disks until then, and allow space for both."
    )
    yield (
        "A VM that was created again has no replication. Enable it with the settings that you "
        "noted."
        if wave.recreates
        else "If a VM's replication cannot be resumed, remove it at both sites. Enable it again "
        "with the settings that you noted, and use the existing replica as the initial copy."
    )


def finish_replication(change: Transition) -> Iterator[Step]:
    """Yield the steps after the last wave, which protect the remaining VMs and test all groups."""
    old, new = prepared_cluster(change.overview.tasks), change.after
    added = newly_replicated(old, new)
    if added.recovery:
        added = replace(added, vms=with_guesses(new, new).vms)
        step = placed(start_replication(added), new.nodes[0])
        yield replace(step, key="replicate-more-vms") if replicated_vms(old) else step
    yield from recovery.finish_recovery(new)


def retire_broker(change: Transition) -> Iterator[Step]:
    if replicated_vms(prepared_cluster(change.overview.tasks)):
        yield once(
            "Retire the old Replica Broker",
            "both sites",
            key="retire-replica-broker",
            how=(
                "Check that no VM still replicates from or to the old cluster.",
                "Remove its broker role, and any authorization entry that names only that broker.",
                "Update the disaster recovery runbook.",
            ),
            expected="Every replica that is still needed has the health Normal.",
        )


def replica_version_warning(plan: Plan) -> Iterator[Caution]:
    if replicated_vms(plan):
        yield Caution(
            "Before anyone runs Update-VMVersion on a replicated VM, the recovery site's hosts "
            "must support the new configuration version."
        )
