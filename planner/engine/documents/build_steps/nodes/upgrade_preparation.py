"""Build steps that make a running cluster ready to give up its first node in a rolling upgrade."""

from collections.abc import Iterator, Sequence
from dataclasses import replace

from planner.engine.core.dates.lifecycle import FUNCTIONAL_LEVELS
from planner.engine.core.plan import Plan, at_least
from planner.engine.core.text.formatting import and_list
from planner.engine.core.text.labels import version_name
from planner.engine.documents.build_steps.command_line import command
from planner.engine.documents.build_steps.model import DESK, Step, once, run
from planner.engine.documents.build_steps.nodes.tpm_certificates import back_up_certificates
from planner.engine.documents.build_steps.plan_terms import uses_s2d
from planner.engine.documents.build_steps.storage.storage_data import encrypted_csvs
from planner.engine.documents.content.steps import Caution, Instruction

LIST_POOL_HEALTH = ("Get-StorageJob", "Get-VirtualDisk")


def prepare_upgrade(plan: Plan) -> Iterator[Step]:
    yield _resolve_findings([plan.windows_server])
    yield verify_backups(plan)
    yield from back_up_certificates(plan)
    readiness = _check_cluster(plan)
    yield replace(readiness, body=(*readiness.body, *kerberos_actions(plan)))
    yield _check_vms(plan, erases_nodes=True)
    yield _pause_backups(plan)


def check_upgrade_readiness(
    plan: Plan, versions: Sequence[str], *, erases_nodes: bool
) -> tuple[Step, ...]:
    """Return the checks before a round. ``versions`` are those of this and any later rounds."""
    return (
        _resolve_findings(versions),
        _check_cluster(plan),
        _check_vms(plan, erases_nodes=erases_nodes),
    )


def kerberos_actions(plan: Plan) -> Iterator[Instruction]:
    """Yield what the older nodes need before the first one with the plan's version joins them."""
    if not at_least(plan.windows_server, "2025") or plan.directory.mode == "workgroup":
        return
    reason = (
        f"{version_name(plan.windows_server)} enables Credential Guard, which blocks live "
        "migrations that rely on CredSSP."
    )
    if plan.live_migration.authentication == "credssp":
        yield Caution(f"{reason} This plan keeps CredSSP, so have it changed to Kerberos first.")
        return
    yield run(
        "Set-VMHost -ComputerName (Get-ClusterNode).Name "
        "-VirtualMachineMigrationAuthenticationType Kerberos",
        lead=f"{reason} Set Kerberos on all nodes.",
    )
    yield (
        "If VMs are also moved with the Hyper-V tools, have a domain administrator delegate cifs "
        "and Microsoft Virtual System Migration Service between the nodes, with “Use any "
        "authentication protocol”."
    )


def _resolve_findings(versions: Sequence[str]) -> Step:
    return once(
        "Resolve outstanding findings",
        DESK,
        key="resolve-findings",
        how=(
            "In the Windows Server Catalog, verify that every component is listed for "
            f"{and_list(map(version_name, versions))}.",
            "Also check for VMs that share a virtual disk, because Microsoft's rolling "
            "upgrade procedure does not cover clusters with shared VHDX files.",
        ),
        expected=(
            "No blockers remain, every component is listed in the Windows Server Catalog, "
            "and no VMs share a virtual disk."
        ),
    )


def _check_cluster(plan: Plan) -> Step:
    commands = ["Get-ClusterNode"]
    results = ["All nodes are Up."]
    old_version = plan.cluster.upgrade_from
    if old_version and at_least(old_version, "2016"):  # earlier versions do not report their level
        commands.append("(Get-Cluster).ClusterFunctionalLevel")
        results.append(f"The functional level is {FUNCTIONAL_LEVELS[old_version]}.")
    if uses_s2d(plan):
        commands += LIST_POOL_HEALTH
        results.append("No repair job is running, and every volume is Healthy.")
    return once(
        "Update and check the cluster",
        key="check-upgrade-readiness",
        how=(
            "Ahead of the upgrade, install the latest updates, draining one node at a time.",
            run(*commands, lead="Check the cluster's health."),
        ),
        expected=" ".join(results),
    )


def _check_vms(plan: Plan, *, erases_nodes: bool) -> Step:
    update_versions = ""
    if erases_nodes:
        fate, alternative = "is then erased", "move it to a server outside the cluster"
        expected = "IsClustered is True for every VM that must survive the upgrade."
    else:
        fate, alternative = "then restarts", "shut it down while its node is upgraded"
        expected = "IsClustered is True for every VM that must keep running."
    if at_least(plan.windows_server, "2022"):
        update_versions = (
            f"{version_name(plan.windows_server)} cannot run a VM with a configuration version "
            "below 8.0. Shut down any such VM and run Update-VMVersion, which cannot "
            "be undone."
        )
        expected += " Every version is 8.0 or later."
    return once(
        "Check that the VMs can move to an upgraded node",
        key="check-vms",
        how=(
            run(
                "Get-VM -ComputerName (Get-ClusterNode).Name | Format-Table -Property Name, "
                "ComputerName, Version, IsClustered",
                lead="List the VMs with their configuration versions.",
            ),
            Caution(f"A drain leaves nonclustered VMs on the node, which {fate}."),
            f"Make any such VM highly available, or {alternative}.",
            update_versions,
        ),
        expected=expected,
    )


def verify_backups(plan: Plan) -> Step:
    actions = [
        "Have the client back up every VM and the system state of every node to storage outside "
        "this cluster, and restore one VM to an isolated network.",
    ]
    if encrypted_csvs(plan):
        actions.append("Confirm that you have the BitLocker recovery password for each CSV.")
    return once(
        "Verify the backups",
        "the backup console",
        key="verify-backups",
        how=actions,
        expected="Every backup has succeeded, and the restored VM starts.",
    )


def _pause_backups(plan: Plan) -> Step:
    uses_cau = plan.operations.updating == "cluster_aware"
    disable_cau = command("Disable-CauClusterRole", ClusterName=plan.cluster.name)
    return once(
        "Pause updates and backups" if uses_cau else "Pause backups",
        key="pause-backups",
        script="Pause-updating.ps1" if uses_cau else "",
        how=(
            f"Pause {'Cluster-Aware Updating and ' if uses_cau else ''}the backup jobs while "
            "you remove and add nodes, but resume the backups whenever you stop for the day. Do "
            "not create or resize any disks until the last node has rejoined the cluster."
        ),
        commands=[disable_cau] if uses_cau else [],
        expected="All nodes have the status Up, and no backup or update is running.",
    )
