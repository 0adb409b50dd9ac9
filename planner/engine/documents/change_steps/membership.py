"""Steps that add or remove a node. Reinstalling Windows does both to the same server."""

from collections.abc import Iterator, Sequence
from dataclasses import replace
from itertools import pairwise

from planner.engine.analysis.network_atc import uses_network_atc
from planner.engine.change_plan.schedule.waits import removals_after_trial
from planner.engine.change_plan.work import (
    AddNode,
    RaiseFunctionalLevel,
    RemoveNode,
    UpdateVmVersions,
    UpgradeWindows,
)
from planner.engine.core.plan import Plan, at_least
from planner.engine.core.text.formatting import and_list
from planner.engine.core.workload.vms import MIN_VM_VERSION
from planner.engine.documents.build_steps.handover import TRIAL_PERIOD, finish_upgrade
from planner.engine.documents.build_steps.model import ONE_NODE, Step, once, run
from planner.engine.documents.build_steps.networks.address_steps import host_address_steps
from planner.engine.documents.build_steps.networks.switch_steps import create_switches
from planner.engine.documents.build_steps.nodes.hyper_v_settings import host_settings
from planner.engine.documents.build_steps.nodes.joining import (
    adapted,
    join_cluster,
    migration_test,
    online_validation,
    put_into_service,
    validate_upgraded_node,
)
from planner.engine.documents.build_steps.nodes.leaving import (
    eviction_actions,
    health_check,
    move_local_vms,
)
from planner.engine.documents.build_steps.nodes.upgrade_preparation import check_upgrade_readiness
from planner.engine.documents.build_steps.nodes.vmm import refresh_vmm
from planner.engine.documents.build_steps.plan_terms import (
    upgrade_needs_maintenance_mode,
    uses_s2d,
)
from planner.engine.documents.change_steps.cabling import new_cables
from planner.engine.documents.change_steps.draining import drain
from planner.engine.documents.change_steps.drive_retirement import (
    retire_drives,
    wait_for_empty_drives,
)
from planner.engine.documents.change_steps.host_network import new_cluster_networks
from planner.engine.documents.change_steps.in_place_upgrade import (
    upgrade_in_place,
    with_level_check,
)
from planner.engine.documents.change_steps.installation import fresh_node, install_node
from planner.engine.documents.change_steps.replication import (
    allow_replication,
    replica_version_warning,
)
from planner.engine.documents.change_steps.transition import ALL_VMS, RACK, Transition, on, placed
from planner.engine.documents.change_steps.validation import ONLINE_TESTS, REPORT, spare_disk_test
from planner.engine.documents.change_steps.volumes import wait_for_pool
from planner.engine.documents.content.steps import Caution
from planner.engine.schema.fields import Version

MATCH_HOSTS = (
    "Where the other nodes have different values, use theirs. Live migration can fail between "
    "nodes with different authentication protocols."
)


def add_node(change: Transition, work: AddNode) -> Iterator[Step]:
    plan, node = change.after, change.new_node
    yield once(
        f"Mount and cable {node.name}",
        RACK,
        key="rack-server",
        how=(
            "Update its firmware, enable virtualization and set up its BMC.",
            "Check that its name, addresses and switch ports are free, and cable it. Do not give "
            "it access to shared storage yet.",
            new_cables(plan, node.name),
        ),
        expected="Every cabled port has a link, and the server holds no data that anyone needs.",
    )
    yield from install_node(change, is_new=True)
    yield on(
        node,
        "Validate the old and new nodes together",
        "Check that Get-PhysicalDisk shows CanPool as True for the new node's pool drives."
        if uses_s2d(plan)
        else "",
        online_validation(plan, names_nodes=True),
        key="validate-configuration",
        expected=REPORT,
    )
    if work.predecessor:
        yield retire_drives(change, work.predecessor)
    yield join_cluster(plan, [node.name], pauses_drives=False)
    if uses_s2d(plan):
        yield wait_for_pool(change)
    yield from configure_member(change)
    yield from _validate_storage(change, work)


def _validate_storage(change: Transition, work: AddNode) -> Iterator[Step]:
    """Yield the storage tests, once for all new nodes, before another task moves VMs to them."""
    following = next(
        later for task, later in pairwise(change.overview.calculated_tasks) if task.work is work
    )
    how = list(spare_disk_test(change))
    if how and following.kind not in ("add_node", "validate"):
        yield on(
            change.new_node, "Validate the storage", *how, key="validate-cluster", expected=REPORT
        )


def configure_member(change: Transition, *, test_vm: str = "") -> Iterator[Step]:
    plan, node = change.after, change.new_node
    alone = fresh_node(change)
    if uses_network_atc(alone):
        yield on(
            node,
            "Wait for Network ATC",
            "The cluster applies its intents to the node. Keep VMs off it until then.",
            key="wait-for-intents",
            verify="Get-NetIntentStatus",
            expected="shows Success for every intent.",
        )
        yield from (*create_switches(alone), *host_address_steps(alone))
    yield from new_cluster_networks(change)
    for step in host_settings(alone, keeps_cluster_settings=True):
        yield adapted(step, {"configure-vm-settings": MATCH_HOSTS})
    yield from allow_replication(change)
    yield from refresh_vmm(plan)
    yield put_into_service(
        plan,
        [node.name],
        *_one_way_warning(change),
        *migration_test(plan, node.name, change.peer.name, test_vm),
    )


def _one_way_warning(change: Transition) -> Iterator[Caution]:
    is_new = change.subject.casefold() not in change.before.node_by_name
    tasks = (task for task in change.overview.tasks if task.subject == change.subject)
    if is_new and any(task.mixes_processors for task in tasks):
        yield Caution(
            "A VM that is started on newer processors needs a shutdown to move to older ones."
        )


def _leave(
    change: Transition, local_vms: Sequence[str], *, pauses_drives: bool, returns: bool
) -> Iterator[Step]:
    plan, node = change.before, change.old_node
    if local_vms:
        yield on(
            node,
            "Move the VMs that a drain leaves behind",
            move_local_vms(change.before, node.name, local_vms),
            key="move-local-vms",
            expected="No VM depends on this server or its local disks.",
        )
    yield drain(change, pauses_drives=pauses_drives)
    how = eviction_actions(plan, node.name, plan.version_of(node), returns=returns)
    expected = "no longer lists it, and the other nodes are Up."
    if uses_s2d(plan) and not returns:
        expected += " Wait until Get-StorageJob is empty and every volume is Healthy."
    yield on(
        change.peer,
        f"Evict {node.name}",
        *how,
        key="remove-node",
        verify="Get-ClusterNode",
        expected=expected,
    )


def _prove_new_nodes(change: Transition, work: RemoveNode) -> Iterator[Step]:
    """Yield a trial of the new servers before the first eviction, while it is easy to go back."""
    removals = removals_after_trial(change.overview)
    if not removals or removals[0].work is not work:
        return
    caveat = change.overview.processor_caveat
    yield on(
        change.peer,
        "Run all VMs on the nodes that stay",
        f"Live migrate every VM to {and_list(node.name for node in removals[-1].after.nodes)}, "
        "starting with the least important.",
        caveat and f"{caveat} Agree on a time with the client.",
        key="prove-new-nodes",
        expected="The VMs have run there for a business day, and a backup has succeeded.",
    )


def remove_node(change: Transition, work: RemoveNode) -> Iterator[Step]:
    if work.has_retired_drives:
        yield wait_for_empty_drives(change, change.old_node.name)
    yield from _prove_new_nodes(change, work)
    yield from _leave(change, work.local_vms, pauses_drives=False, returns=False)
    yield once(
        f"Power off {change.subject}",
        RACK,
        key="power-off",
        how=(
            "Shut it down and unplug it. Do not erase it until the change has been accepted.",
            "Remove its access to the shared storage, and any zones."
            if change.before.storage.arrays
            else "",
            "Remove it from backup and monitoring.",
        ),
        expected=f"Continue only when {health_check(change.after)}.",
    )


def _check_readiness(change: Transition, work: UpgradeWindows, upgrade: Plan) -> Iterator[Step]:
    """Yield the checks before a round's first node, unless that round is under way today."""
    tasks = change.overview.tasks
    upgrades = [task.work for task in tasks if isinstance(task.work, UpgradeWindows)]
    this_round = [other for other in upgrades if other.new == work.new]
    if work != this_round[0] or work.new in tasks[0].before.node_versions:
        return
    versions = sorted({other.new for other in upgrades if at_least(other.new, work.new)})
    erases_nodes = not all(other.is_in_place for other in this_round)
    for step in check_upgrade_readiness(upgrade, versions, erases_nodes=erases_nodes):
        yield placed(step, change.peer) if step.where == ONE_NODE else step


def upgrade_windows(change: Transition, work: UpgradeWindows) -> Iterator[Step]:
    upgrade = _declared(change.before, work.old, work.new)
    yield from _check_readiness(change, work, upgrade)
    if work.is_in_place:
        yield from upgrade_in_place(change, work)
        yield from refresh_vmm(change.after)
        return
    pauses_drives = upgrade_needs_maintenance_mode(upgrade)
    first, *others = _leave(change, work.local_vms, pauses_drives=pauses_drives, returns=True)
    yield with_level_check(first, work)
    yield from others
    yield from install_node(change, is_new=False)
    yield validate_upgraded_node(change.after, [change.new_node.name])
    yield join_cluster(change.after, [change.new_node.name], pauses_drives=pauses_drives)
    yield from configure_member(change)


def raise_functional_level(change: Transition, work: RaiseFunctionalLevel) -> Iterator[Step]:
    yield on(
        change.peer,
        "Validate while you can still roll back",
        ONLINE_TESTS,
        online_validation(change.before),
        *spare_disk_test(change),
        "Spread the VMs across all nodes.",
        *replica_version_warning(change.before),
        TRIAL_PERIOD,
        key="validate-cluster",
        expected=REPORT,
    )
    for step in finish_upgrade(_declared(change.after, work.old, work.new)):
        yield placed(step, change.peer)


def update_vm_versions(change: Transition, _work: UpdateVmVersions) -> Iterator[Step]:
    commands = [
        f"$vms = {ALL_VMS} | Where-Object {{ $_.State -eq 'Off' }}",
        f"$vms = @($vms | Where-Object {{ [version] $_.Version -lt '{MIN_VM_VERSION}' }})",
        "$vms | Update-VMVersion -Force",
    ]
    if at_least(change.before.oldest_version, "2019"):  # 2016 cannot inherit the host's setting.
        commands.append("$vms | Set-VMProcessor -HwThreadCountPerCore 0")
    yield on(
        change.peer,
        "Update the VMs",
        Caution("The update cannot be undone. Check that every VM has a current backup."),
        *replica_version_warning(change.before),
        run(
            *commands,
            lead="Delete these VMs' checkpoints and saved states, and update those that are off.",
        ),
        "To let the VMs take turns, shut down, update and start only a few at a time.",
        key="update-vm-versions",
        verify=f"{ALL_VMS} | Format-Table Name, Version",
        expected=f"shows {MIN_VM_VERSION} or later for every VM.",
    )


def _declared(plan: Plan, old: Version, new: Version) -> Plan:
    return replace(plan, windows_server=new, cluster=replace(plan.cluster, upgrade_from=old))
