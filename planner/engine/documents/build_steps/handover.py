"""Build steps for the checks that lead to the acceptance tests, and the handover."""

from collections.abc import Iterator

from planner.engine.analysis.placement.live_migration import can_live_migrate
from planner.engine.core.plan import Plan, at_least
from planner.engine.core.text.formatting import and_list, join_names
from planner.engine.core.text.labels import version_name
from planner.engine.core.workload.applications import applications
from planner.engine.core.workload.backup import sells_backup
from planner.engine.core.workload.host_devices import is_tied
from planner.engine.documents.acceptance.conditions import (
    backup_product,
    can_migrate,
    declines_backup,
    has_pool,
    is_declined,
    maintenance_limit,
    other_nodes,
)
from planner.engine.documents.build_steps.added_steps import HAND_OVER_CHANGE
from planner.engine.documents.build_steps.command_line import argument
from planner.engine.documents.build_steps.model import DESK, Step, once, run
from planner.engine.documents.build_steps.name_lists import awaits_nodes, every_node
from planner.engine.documents.build_steps.nodes.cluster import (
    validation_commands,
    validation_result,
)
from planner.engine.documents.build_steps.nodes.processor_mode import after_version_update
from planner.engine.documents.build_steps.plan_terms import (
    BLOCK,
    cluster_manager,
    disk_name,
    is_2008r2,
    is_rolling_upgrade,
    uses_storage_replica,
)
from planner.engine.documents.build_steps.repetition import for_each
from planner.engine.documents.build_steps.storage.storage_data import encrypted_csvs, spare_volume
from planner.engine.documents.build_steps.workload.backup_copies import (
    install_backup,
    protect_backups,
)
from planner.engine.documents.build_steps.workload.vm_data import TEST_VM, vm_names
from planner.engine.documents.cluster_report_script import NAME as REPORT_SCRIPT
from planner.engine.documents.content.steps import Caution
from planner.engine.rules.queries.backup import IBM_CLIENT
from planner.engine.schema.fields import Version

ACCEPTANCE = "run-acceptance-tests"
ALL_ACCEPTED = "Every test passes, or the client accepts the result in writing."
SESSION = (
    "Hold the handover session, and show each node's updates (Get-HotFix) and the remaining "
    "capacity."
)
TRIAL_PERIOD = "Run the VMs on the new version for a few days. Back them up, and restore one."


def prove_cluster(plan: Plan) -> Iterator[Step]:
    """Yield the steps from the first live migration to the acceptance tests."""
    if can_migrate(plan):
        yield migration_round(plan)
    if maintenance_limit(plan) is None:
        yield drain_test(plan)
    yield _final_validation(plan)
    yield from finish_upgrade(plan)
    yield set_up_updates(plan)
    yield from _backup_and_monitoring(plan)
    if sells_backup(plan):
        yield from protect_backups(plan)
    if not plan.is_existing:  # as-built documentation has no tests
        create_vm = "Create a highly available test VM, and allow pings through its firewall."
        yield once(
            "Run the acceptance tests",
            "the whole cluster",
            key=ACCEPTANCE,
            how=(
                create_vm if is_rolling_upgrade(plan) else "",
                rolling_restart(plan),
                "Run the tests in order.",
            ),
            expected=ALL_ACCEPTED,
        )


def migration_round(plan: Plan) -> Step:
    if can_live_migrate(plan):
        kind = "Live"
        expected = "At most a few pings are lost."
    else:
        kind = "Quick"
        expected = "The VM resumes on each node without restarting."
    first_node, *remaining_nodes = [node.name for node in plan.nodes]
    targets = and_list(remaining_nodes) if awaits_nodes(plan) else "every node"
    how = []
    if is_rolling_upgrade(plan):
        how.append(f"Choose a VM on {first_node} that can run on every node.")
    processor_models = {node.processor.model for node in plan.nodes} - {None}
    if len(processor_models) > 1:
        how.append("Make sure that processor compatibility is enabled for the VM.")
    how.append("Ping the VM continuously while it moves.")
    vm = "<VM>" if is_rolling_upgrade(plan) else TEST_VM
    move = f"Move-ClusterVirtualMachineRole -Name {vm} -Node $node"
    if not is_2008r2(plan):
        move += f" -MigrationType {kind}"
    return once(
        f"{kind} migrate a VM to {targets} and back",
        key="test-vm-migration",
        script="Test-live-migration.ps1",
        how=how,
        commands=for_each("node", [*remaining_nodes, first_node], move),
        expected=expected,
    )


def drain_test(plan: Plan) -> Step:
    name = plan.nodes[-1].name
    can_drain = not is_2008r2(plan)
    suspend = f"Suspend-ClusterNode -Name {argument(name, 'node')}"
    resume = f"Resume-ClusterNode -Name {argument(name, 'node')}"
    if can_drain:
        suspend += " -Drain -Wait"
        resume += " -Failback Immediate"
    vm = "a running VM" if is_rolling_upgrade(plan) else "the test VM"
    preparation = f"Move {vm} to {name}."
    return once(
        "Drain and resume a node" if can_drain else "Pause and resume a node",
        key="test-drain",
        script="Test-drain.ps1",
        automatic=True,
        before_script=preparation,
        how=(
            preparation if can_drain else f"Live migrate any VM off {name}.",
            run(suspend, "Get-ClusterGroup", resume),
            "Wait until Get-StorageJob shows no running repair jobs." if has_pool(plan) else "",
        ),
        expected=f"The list shows no VM on {name}, which is then Up again.",
    )


def rolling_restart(plan: Plan) -> str:
    """Return the proof that the servers can be maintained, if the design allows that."""
    if maintenance_limit(plan):
        return ""
    return "Drain, restart and resume each node in turn. The VMs must keep running."


def hand_over(plan: Plan) -> Step:
    records = ["the workbook", "the build kit's scripts", "validation reports", "test results"]
    records.append("Get-ClusterLog output")
    if any(plan.edition_of(node) != "hyper_v_server" for node in plan.nodes):
        records.append("proof of the licenses")
    secrets = (
        "passwords, including BitLocker's recovery passwords"
        if encrypted_csvs(plan)
        else "passwords"
    )
    return _handover_step(
        "hand-over",
        "" if plan.is_existing else "Delete the test VM and its files.",
        f"Run the kit's {REPORT_SCRIPT} on a node, and upload its report to the plan.",
        "Enter serial numbers and versions in the build workbook (registers.xlsx). Give operations "
        f"and the consultant {and_list(records)}.",
        f"Separately, hand over the devices' saved configurations and all {secrets}.",
    )


def hand_over_change() -> Step:
    return _handover_step(
        HAND_OVER_CHANGE,
        f"Run {REPORT_SCRIPT} on a node, and upload its report to the plan.",
        "Give operations the updated documentation.",
    )


def _handover_step(key: str, *preparation: str) -> Step:
    return once(
        "Hand over the documentation",
        DESK,
        key=key,
        is_handover=True,
        how=(*preparation, SESSION),
        expected="The operations team has the documentation, and the client has signed off.",
    )


def _after_upgrade(plan: Plan, old_version: Version) -> str:
    """Return follow-up notes for VMs and volumes upgraded from Windows Server 2016 or older."""
    reaches_2019 = at_least(plan.windows_server, "2019") and not at_least(old_version, "2019")
    if not reaches_2019:
        return ""
    notes = ""
    if any((node.processor.threads_per_core or 0) > 1 for node in plan.nodes):
        notes += (
            " At each VM's next shutdown, run Set-VMProcessor -HwThreadCountPerCore 0 for it. "
            "Until you do, each vCPU uses an entire physical core."
        )
    if plan.storage.type == "storage_spaces_direct":
        notes += (
            " Only newly created ReFS volumes benefit from the performance improvements, so "
            "create new volumes and move the VMs to them."
        )
    return notes


def _spare_disk(plan: Plan) -> tuple[str, str]:
    """Return how to give the storage tests a disk that is not in use, and how to undo that."""
    if spare := spare_volume(plan):
        return (
            f"take the spare disk ({disk_name(plan, spare)}) offline in {cluster_manager(plan)}",
            "Bring the disk back online.",
        )
    nodes = "the nodes at one site" if uses_storage_replica(plan) else every_node(plan, "all nodes")
    return f"present a small spare LUN to {nodes} and initialize it", "Remove the LUN afterward."


def _final_validation(plan: Plan) -> Step:
    preparation = cleanup = ""
    if plan.has_storage(*BLOCK):
        action, cleanup = _spare_disk(plan)
        preparation = f"For the storage tests, {action}."
    return once(
        "Validate the completed cluster",
        key="validate-cluster",
        script="Validate-cluster.ps1",
        how=(
            TRIAL_PERIOD if is_rolling_upgrade(plan) else "",
            preparation,
            "Validate, and keep the report outside the cluster.",
            run(*validation_commands(plan, cluster_exists=True)),
            cleanup,
        ),
        before_script=preparation,
        expected=validation_result(plan),
    )


def finish_upgrade(plan: Plan) -> Iterator[Step]:
    old_version = plan.cluster.upgrade_from
    if old_version is not None and is_rolling_upgrade(plan):
        update_pool = run("Get-StoragePool -IsPrimordial $false | Update-StoragePool")
        yield once(
            "Finish the rolling upgrade",
            key="finish-upgrade",
            script="Finish-upgrade.ps1",
            how=(
                Caution("This step cannot be undone."),
                f"Make sure that no node is still running {version_name(old_version)}, and raise "
                "the cluster functional level.",
                run("Update-ClusterFunctionalLevel"),
                update_pool if has_pool(plan) else "",
                "To give a VM the new Hyper-V features, shut it down and run Update-VMVersion. "
                "Older hosts, including replica servers, can then no longer run it.",
                after_version_update(plan),
                _after_upgrade(plan, old_version).lstrip(),
            ),
            expected="All nodes are Up, and (Get-Cluster).ClusterFunctionalLevel has increased.",
        )


def _cluster_aware_updating(plan: Plan) -> Step:
    cluster = f"-ClusterName {argument(plan.cluster.name, 'cluster name')}"
    is_resumed = is_rolling_upgrade(plan)
    if is_resumed:
        how = "Resume Cluster-Aware Updating, and check that its schedule is still correct."
        call = f"Enable-CauClusterRole {cluster} -Force"
    else:
        how = "Agree on a schedule with the operations team."
        schedule = "-DaysOfWeek <day> -WeeksOfMonth <week> -StartDate <date and time>"
        call = f"Add-CauClusterRole {cluster} {schedule} -EnableFirewallRules -Force"
    if (limit := maintenance_limit(plan)) == "unknown":
        how += (
            f" Schedule a maintenance window unless you have confirmed that {other_nodes(plan)} "
            "can run all VMs."
        )
    elif limit:
        how += " Updates can interrupt this cluster's VMs, so schedule a maintenance window."
    if tied_vms := [vm.name for vm in plan.vms if is_tied(plan, vm) or len(vm.owners) == 1]:
        how += (
            f" Updating cannot move {join_names(tied_vms)} to another node, so arrange a shutdown "
            "before each run and a restart afterward."
        )
    return once(
        f"{'Resume' if is_resumed else 'Set up'} Cluster-Aware Updating",
        key="set-up-cau",
        script="Set-up-updating.ps1",
        how=("On all nodes, disable automatic updates and use the same update source.", how),
        commands=(call, f"Test-CauSetup {cluster}"),
        verify="Test-CauSetup",
        expected="reports no errors.",
    )


def set_up_updates(plan: Plan) -> Step:
    if plan.operations.updating == "cluster_aware" and not is_2008r2(plan):
        return _cluster_aware_updating(plan)
    return once(
        "Define the node update procedure",
        DESK,
        key="define-update-procedure",
        how=(
            "Agree on who updates the nodes and when. The procedure is under “Updating or "
            "restarting a node”."
        ),
        expected="The procedure states who updates the nodes, when and in which order.",
    )


def _backup_and_monitoring(plan: Plan) -> Iterator[Step]:
    monitoring = plan.operations.monitoring
    has_backup = not declines_backup(plan)
    systems = ["backup"] if has_backup else []
    how = []
    if not is_declined(monitoring):
        systems.append("monitoring")
        target = "reinstalled nodes" if is_rolling_upgrade(plan) else "cluster"
        how.append(f"Add the {target} to {monitoring or 'the monitoring system'}.")
    if has_backup:
        how.append(" ".join(_backup_sentences(plan)))
    if not systems:
        return
    has_both = len(systems) == 2
    yield once(
        f"Set up {and_list(systems)}",
        f"the {and_list(systems)} {'consoles' if has_both else 'console'}",
        key="test-backup",
        how=how,
        expected=f"{'Both systems show' if has_both else 'The system shows'} {every_node(plan)}.",
    )


def _backup_sentences(plan: Plan) -> Iterator[str]:
    product = backup_product(plan)
    if is_rolling_upgrade(plan):
        yield "Check any backup agents on the nodes, and resume the backup jobs."
    elif sells_backup(plan):
        yield from install_backup(plan)
    elif product:
        yield f"Have the backup administrator add the cluster to {product}."
    else:
        yield "Have the backup administrator add the cluster to the backup software."
    timing = ""
    if plan.is_vmware_migration:
        timing = " after the migration"
    elif not is_rolling_upgrade(plan):
        timing = " once the VMs exist"
    for application, vms in applications(plan):
        if advice := application.backup:
            names = join_names(name for vm in vms for name in vm_names(vm))
            yield f"For {names}, {advice[0].lower()}{advice[1:]}{timing}."
    if IBM_CLIENT.search(product):
        yield (
            f"Install the backup client as a service on {every_node(plan)}, not as a clustered "
            "role."
        )
