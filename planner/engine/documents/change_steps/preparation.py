"""Steps that make a running cluster safe to work on, and record what a rollback needs."""

from collections.abc import Iterator

from planner.engine.change_plan.work import ChangeSettings, Prepare, VisitNode
from planner.engine.core.hardware.traffic_classes import has_roce
from planner.engine.core.plan import Plan
from planner.engine.core.text.formatting import and_list
from planner.engine.documents.build_steps.migration.hyper_v_migration import check_vms
from planner.engine.documents.build_steps.migration.waves.route import Route
from planner.engine.documents.build_steps.model import Step, run
from planner.engine.documents.build_steps.nodes.leaving import health_check
from planner.engine.documents.build_steps.nodes.tpm_certificates import secure_certificates
from planner.engine.documents.build_steps.nodes.upgrade_preparation import (
    kerberos_actions,
    verify_backups,
)
from planner.engine.documents.build_steps.nodes.vmm import check_vmm
from planner.engine.documents.build_steps.plan_terms import is_2008r2, jumbo_mtu, uses_mpio
from planner.engine.documents.change_steps.transition import Transition, on

OPEN_CONSOLE = "Test that a local administrator can sign in through the node's BMC, and sign out."
MEMBERSHIP_CHANGES = ("add_node", "remove_node", "upgrade_windows")


def prepare(change: Transition, work: Prepare) -> Iterator[Step]:
    plan = change.before
    yield verify_backups(plan)
    yield _record_hardware(plan) if _keeps_connections(change) else _record_settings(change)
    yield from check_vmm(change.overview)
    if work.checks_vms:  # The new cluster's build covers certificates and Kerberos.
        route = Route(plan, change.overview.tasks[-1].after, name=None)
        yield check_vms(
            route, copies_vms=any(not wave.volumes for wave in change.overview.vm_moves)
        )
        yield _check_cluster(change, work)
        return
    if work.tpm_vms:
        kinds = {task.kind for task in change.overview.tasks}
        only_drains = kinds.isdisjoint(MEMBERSHIP_CHANGES)
        yield from secure_certificates(plan, only_drains=only_drains)
    yield _check_cluster(change, work)
    yield from _use_kerberos(change)


def _use_kerberos(change: Transition) -> Iterator[Step]:
    """Yield the step that prepares live migration for an upgrade, unless a later task does."""
    today, target = change.before, change.overview.tasks[-1].after
    for task in change.overview.tasks:
        settings = task.work.differences if isinstance(task.work, ChangeSettings) else ()
        if any(setting.is_in("live_migration/authentication") for setting in settings):
            return
    how = tuple(kerberos_actions(target))
    if how and today.oldest_version != target.oldest_version:
        yield on(
            change.peer,
            "Use Kerberos for live migration",
            *how,
            key="use-kerberos",
            expected="The test VM live migrates to every node.",
        )


def _works_on_nodes(change: Transition) -> bool:
    kinds = ("visit_node", *MEMBERSHIP_CHANGES)
    return any(task.kind in kinds for task in change.overview.tasks)


def _host_queries(plan: Plan) -> Iterator[str]:
    """Yield the commands that show what a newly installed node must match."""
    yield "Get-VMHost | Format-List *"
    yield "Get-NetAdapterAdvancedProperty | Format-Table Name, DisplayName, DisplayValue"
    if uses_mpio(plan):
        yield "Get-MPIOSetting"
    if has_roce(plan):
        yield "Get-NetQosPolicy | Format-List"
        yield "Get-NetQosTrafficClass | Format-Table"
        yield "Get-NetQosFlowControl | Format-Table"


def _keeps_connections(change: Transition) -> bool:
    """Return whether the change only fits parts that have no cables, such as memory."""
    for task in change.overview.tasks:
        work = task.work
        if isinstance(work, VisitNode):
            if work.ports or work.settings or work.old.interfaces != work.new.interfaces:
                return False
        elif task.kind not in ("repair", "prepare", "validate", "own"):
            return False
    return True


def _record_hardware(plan: Plan) -> Step:
    return on(
        plan.nodes,
        "Record the current hardware",
        "Save the BMC's hardware inventory, which shows what is in each slot.",
        OPEN_CONSOLE,
        key="record-settings",
        expected="The new parts fit, and the assumptions are right. If not, have the plan "
        "corrected first.",
    )


def _record_settings(change: Transition) -> Step:
    plan = change.before
    lines = ["ipconfig /all; route print"]
    if not is_2008r2(plan):
        lines += [
            "Get-NetAdapter | Format-Table Name, MacAddress, LinkSpeed, MtuSize, VlanID",
            "Get-NetLbfoTeam | Format-List",
            "Get-VMNetworkAdapter -ManagementOS | Format-Table Name, SwitchName, "
            "{ $_.BandwidthSetting.MinimumBandwidthWeight }",
            "Get-VMSwitch | Format-List Name, NetAdapter*, *Bandwidth*, IovEnabled",
            "Get-VMNetworkAdapterVlan -ManagementOS | Format-Table",
            "Get-VMNetworkAdapterVlan | Format-Table",
            "Get-Volume | Format-Table FileSystemLabel, FileSystem, Size, SizeRemaining",
        ]
        if any(task.kind in ("add_node", "upgrade_windows") for task in change.overview.tasks):
            lines += _host_queries(plan)
    if plan.has_storage("storage_spaces_direct"):
        lines.append("Get-VirtualDisk | Format-Table")
    if plan.has_storage("iscsi"):
        lines.append("iscsicli SessionList")
    return on(
        plan.nodes,
        "Record the current settings",
        run(
            *lines,
            lead="Save the output outside the cluster. You need it to fill in the blanks and to "
            "roll back.",
        ),
        OPEN_CONSOLE,
        key="record-settings",
        expected="The teams, VLANs, volumes and assumptions are right, and "
        f"{_expected_mtus(plan)}. If not, have the plan corrected first.",
    )


def _expected_mtus(plan: Plan) -> str:
    jumbo = [f"{network.mtu} on {network.name}" for network in plan.networks if jumbo_mtu(network)]
    return f"the MTU is {and_list([*jumbo, '1500 elsewhere'])}" if jumbo else "every MTU is 1500"


def _check_cluster(change: Transition, work: Prepare) -> Step:
    plan = change.before
    updates = "automatic updates"
    if plan.operations.updating == "cluster_aware" and not is_2008r2(plan):
        updates = "Cluster-Aware Updating (Disable-CauClusterRole)"
    labels = and_list(f"{name} as “{label}”" for name, label in work.labels)
    reconnects = not _keeps_connections(change)
    replaces_witness = any(fault.kind == "witness_offline" for fault in work.other_faults)
    return on(
        change.peer,
        "Check the cluster",
        "Confirm with the client's decision-maker and a deputy that the maintenance windows are "
        "agreed, and that you have access to the servers, switches and storage.",
        "Run Import-Module FailoverClusters in each PowerShell session." if is_2008r2(plan) else "",
        f"Pause {updates}, except while you wait for a delivery. Keep the backups running until a "
        "step pauses them.",
        "Save the configuration of each switch and array that you will change."
        if reconnects
        else "",
        f"Label the existing {labels}." if labels else "",
        "Have any CHAP secrets ready, because Windows cannot show them."
        if reconnects and plan.has_storage("iscsi")
        else "",
        "Create a small clustered test VM that responds to pings, in processor compatibility mode."
        if _works_on_nodes(change)
        else "",
        key="check-cluster",
        expected=f"Continue only when {health_check(plan, needs_witness=not replaces_witness)}.",
    )
