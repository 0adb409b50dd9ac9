"""Build steps for VM replication to a disaster recovery site, and the recovery test."""

from collections.abc import Iterator, Sequence
from dataclasses import replace

from planner.engine.analysis.recovery import (
    GroupRecovery,
    duration,
    recovery_groups,
    replica_groups,
    unprotected_dependencies,
)
from planner.engine.core.plan import Plan, at_least
from planner.engine.core.text.formatting import join_names
from planner.engine.core.workload.applications import applications_of
from planner.engine.documents.build_steps.model import ARRAY, Step, once, run
from planner.engine.documents.build_steps.name_lists import vm_list
from planner.engine.documents.build_steps.workload.replica_steps import (
    prepare_replica,
    start_replication,
)
from planner.engine.documents.build_steps.workload.vm_data import has_tpm, vm_names
from planner.engine.documents.content.steps import Caution, Instruction

OTHER_SITE = "the recovery site"
# The methods that start a copy of the same VM on a Hyper-V host outside the cluster.
ON_OTHER_HOSTS = ("hyper_v_replica", "storage_replica", "array", "backup")


def _manual_methods(plan: Plan) -> list[str]:
    """Return the recovery methods that have no script and exist on the plan's Windows version."""
    methods = ["application", "array", "azure", "backup"]
    if at_least(plan.oldest_version, "2016"):
        methods.append("storage_replica")
    return methods


def other_site(plan: Plan) -> Iterator[Step]:
    """Yield the steps that copy each recovery group to the recovery site, and test the copies."""
    if not replica_groups(plan):
        yield from finish_recovery(plan)
        return
    for step in (prepare_replica(plan), start_replication(plan), *finish_recovery(plan)):
        is_for_one_group = step.key != step.action  # That group has another method.
        yield step if is_for_one_group else replace(step, sold_as="recovery_setup")


def finish_recovery(plan: Plan) -> Iterator[Step]:
    """Yield the steps for the methods other than Hyper-V Replica, and the test of all groups."""
    protected_groups = []
    for recovery in recovery_groups(plan):
        is_manual = recovery.key in _manual_methods(plan)
        if is_manual:
            yield _manual_step(plan, recovery)
        if is_manual or recovery in replica_groups(plan):
            protected_groups.append(recovery)
    if not protected_groups:
        return
    tpm_vms = list(_vms_needing_certificates(plan, protected_groups))
    if tpm_vms:
        yield _copy_certificates(tpm_vms)
    yield once(
        "Test disaster recovery",
        OTHER_SITE,
        key="test-recovery",
        how=_test_instructions(plan, tpm_vms),
        expected=_test_result(protected_groups),
    )


def _vms_needing_certificates(plan: Plan, groups: Sequence[GroupRecovery]) -> Iterator[str]:
    for recovery in groups:
        for vm in recovery.vms:
            if recovery.key in ON_OTHER_HOSTS and has_tpm(plan, vm):
                yield from vm_names(vm)


def _test_result(groups: Sequence[GroupRecovery]) -> str:
    objectives = [
        f"{recovery.group.name} within {duration(recovery.group.down_hours * 60)}"
        for recovery in groups
        if recovery.group.down_hours
    ]
    if not objectives:
        return "The VMs are running at the recovery site, and the recovery time is recorded."
    return (
        "The VMs are running within each group's recovery time objective: "
        f"{join_names(objectives, len(objectives))}."
    )


def _copy_certificates(names: Sequence[str]) -> Step:
    return once(
        "Import the virtual TPM certificates at the recovery site",
        OTHER_SITE,
        key="copy-tpm-certificates",
        how=(
            "A VM with a virtual TPM starts only on hosts that have its certificates. This applies "
            f"to {vm_list(names)}. Export the certificates in the nodes' Shielded VM Local "
            "Certificates store with their private keys, and import them into the same store on "
            "every host at the recovery site."
        ),
        expected="Every host at the recovery site has the certificates and their private keys.",
    )


def _test_instructions(plan: Plan, tpm_vms: Sequence[str]) -> Iterator[Instruction]:
    if replica_groups(plan):
        yield run(
            "Connect-VMNetworkAdapter -VMName <replica VM> -SwitchName <recovery switch>",
            "Set-VMNetworkAdapterVlan -VMName <replica VM> -Access -VlanId <VLAN>",
            lead="Connect each replica to the network that it needs in a real failover, and set "
            "its VLAN unless that is untagged. A test copy does not use this connection.",
        )
    yield Caution(
        "Connect the recovered VMs to an isolated network before you start them, and leave the "
        "production VMs running."
    )
    yield (
        "Recover one VM from each group at the recovery site, together with any VMs that it "
        "depends on."
    )
    if tpm_vms:
        yield f"Include {tpm_vms[0]}, which has a virtual TPM."
    if needed := unprotected_dependencies(plan):
        yield f"Restore {join_names(vm.name for vm in needed)} from a backup."
    if replica_groups(plan):
        yield run(
            "Start-VMFailover -VMName <replica VM> -AsTest", lead="Create a test copy of a replica."
        )
        yield run(
            "Stop-VMFailover -VMName <replica VM>",
            lead="Connect, start and check the copy. Then end the test, which deletes it.",
        )
    yield "Record how long the recovery takes, and delete any temporary copies."


def _manual_step(plan: Plan, recovery: GroupRecovery) -> Step:
    """Return the manual build step that sets up disaster recovery for one group of VMs.

    This covers every method other than Hyper-V Replica, such as Storage Replica or an off-site
    backup.
    """
    group = recovery.group.name
    names = join_names(vm.name for vm in recovery.vms)
    if recovery.key == "application":
        members = dict.fromkeys(
            application.own_copy for vm in recovery.vms for application in applications_of(plan, vm)
        )
        return once(
            f"Configure application-level replication for {group}",
            OTHER_SITE,
            key=f"replicate-applications:{group}",
            how=(
                f"Set up {join_names(filter(None, members)) or 'another application instance'} at "
                "the recovery site."
            ),
            expected="The application is running at the recovery site, and its data is up to date.",
        )
    if recovery.key == "storage_replica":
        return once(
            f"Replicate the volumes for {group}",
            key=f"replicate-volumes:{group}",
            how=(
                "Both sites need the Storage Replica feature and a log volume on flash storage. "
                "Run Test-SRTopology under load for 30 minutes, and then run New-SRPartnership."
            ),
            expected="Get-SRGroup reports that the volumes are replicating continuously.",
        )
    if recovery.key == "array":
        return once(
            f"Replicate the volumes for {group}",
            ARRAY,
            key=f"replicate-volumes:{group}",
            how="Follow the array vendor's replication procedure.",
            expected="The replica is up to date.",
        )
    if recovery.key == "azure":
        return once(
            f"Replicate {group} to Azure",
            key=f"replicate-to-azure:{group}",
            how=(
                f"Register the hosts with Azure Site Recovery, and enable replication for {names}. "
                "The Azure Backup agent must not be installed on the hosts."
            ),
            expected="Every VM reports a replication health of Healthy.",
        )
    return once(
        f"Configure a backup copy for {group}",
        OTHER_SITE,
        key=f"copy-backup:{group}",
        how=(
            "Configure the backup software to copy the backups to immutable storage at the "
            "recovery site."
        ),
        expected="The copy at the recovery site includes the latest backup.",
    )
