"""Steps that move a cluster to another domain, after Microsoft's cluster domain migration."""

from collections.abc import Iterator

from planner.engine.change_plan.operations.routines import MoveDomain
from planner.engine.documents.build_steps.model import DESK, Step, once
from planner.engine.documents.build_steps.nodes.leaving import health_check
from planner.engine.documents.build_steps.plan_terms import uses_s2d
from planner.engine.documents.change_steps.settings import MANUAL_CHANGE, settings_table
from planner.engine.documents.change_steps.transition import Transition, on
from planner.engine.documents.content.steps import Caution, Instruction


def prepare_move(change: Transition, work: MoveDomain) -> Step:
    """Return the step that precedes the outage."""
    return once(
        "Prepare the domain migration",
        DESK,
        key="prepare-domain-move",
        how=(
            "Read “Failover Cluster domain migration” on Microsoft Learn.",
            "Create a local administrator with the same name and password on every node.",
            "Have the recovery password of any volume that BitLocker protects.",
            "A default IQN changes with the domain. Register each node's new IQN on the array "
            "beside the old one."
            if change.before.has_storage("iscsi")
            else "",
            "Record the cluster's networks, volume folders and roles with all of their settings."
            if work.recreates_cluster
            else "",
            Caution("Agree with the vendor on how the new cluster takes over the storage pool.")
            if work.recreates_cluster and uses_s2d(change.before)
            else "",
        ),
        expected="Every VM has a fresh backup that can be restored without the old domain.",
    )


def move_domain(change: Transition, work: MoveDomain) -> Iterator[Step]:
    yield on(
        change.peer,
        "Take the cluster out of its domain",
        *_leaving_actions(work),
        key="leave-domain",
        expected="The old domain has no computer object for the cluster.",
    )
    yield on(
        change.before.nodes,
        "Move the nodes",
        "Move the node to a workgroup, and restart it. Check that its DNS servers resolve the new "
        "domain, join that domain, and restart it again.",
        settings_table(work.differences),
        key=MANUAL_CHANGE,
        expected="You can sign in with an account of the new domain, and all storage paths are up.",
    )
    yield on(
        change.peer,
        "Start the cluster in the new domain",
        *_joining_actions(work),
        "Give the new computer accounts access to any VM or witness share, and set the witness.",
        "Set up any Kerberos delegation, BitLocker protector, Cluster-Aware Updating role, backup "
        "job and monitoring with the new accounts.",
        key="start-cluster",
        expected=f"Continue only when {health_check(change.after)}.",
    )


def _leaving_actions(work: MoveDomain) -> Iterator[Instruction]:
    if work.recreates_cluster:
        yield Caution("Remove only the VMs' roles. Never delete a VM in Hyper-V.")
        yield "Remove the clustered roles, and run Remove-Cluster -CleanupAD."
        return
    if work.cluster.quorum.witness.type in ("file_share", "usb"):
        yield "Remove the file share witness, which would block the new cluster account."
    yield (
        "Take every network name resource offline, and run Remove-ClusterNameAccount with "
        "-DeleteComputerObjects."
    )
    yield "On every node, stop the Cluster service, and set its startup type to Manual."


def _joining_actions(work: MoveDomain) -> Iterator[Instruction]:
    if work.recreates_cluster:
        yield Caution("The disks hold the VMs. Never initialize, clear or format them.")
        yield (
            "Validate the nodes, and create the cluster with the recorded settings. Add the "
            "volumes with their old folder names, and make each VM highly available again."
        )
        return
    yield "On every node, set the Cluster service to Automatic, and start it."
    yield (
        "Bring the network names online, and run New-ClusterNameAccount with the cluster's name "
        "and the new domain. Add -UpgradeVCOs if any role has a network name of its own."
    )
