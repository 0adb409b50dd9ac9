"""Build steps for VM replication to a disaster recovery site, and the recovery test."""

from collections.abc import Iterator, Sequence

from planner.analysis.recovery import (
    GroupRecovery,
    duration,
    recovery_groups,
    unprotected_dependencies,
)
from planner.core.applications import applications_of
from planner.core.formatting import and_list, join_names, mbps
from planner.core.grouping import by_key
from planner.core.plan import Plan, at_least
from planner.documents.build_steps.command_line import (
    OMIT,
    Code,
    Switch,
    command,
    placeholder,
)
from planner.documents.build_steps.data_values import entries, texts
from planner.documents.build_steps.model import ARRAY, Step, once, run
from planner.documents.build_steps.name_lists import vm_list
from planner.documents.build_steps.plan_terms import is_2008r2
from planner.documents.build_steps.psd1 import Data, is_usable, omit_empty
from planner.documents.build_steps.repetition import for_each
from planner.documents.build_steps.storage_data import encrypted_csvs
from planner.documents.build_steps.vm_data import has_tpm, vm_names
from planner.documents.content.steps import Caution, Instruction

OTHER_SITE = "the recovery site"
# The methods that start a copy of the same VM on a Hyper-V host outside the cluster.
ON_OTHER_HOSTS = ("hyper_v_replica", "storage_replica", "array", "backup")


def replica_data(plan: Plan) -> dict[str, Data]:
    """Return the Hyper-V Replica settings for the build scripts' data file.

    The key ``Replicas`` lists the VM names and the replication interval of each recovery group (a
    set of VMs that are protected the same way). Return {} if no group uses Hyper-V Replica.
    """
    groups: list[Data] = [
        {
            "Names": [name for vm in recovery.vms for name in vm_names(vm) if is_usable(name)],
            "Seconds": round((recovery.minutes or 0) * 60),
            # SQL Server needs a consistent write order across its disks.
            **omit_empty(
                KeepWriteOrder=[
                    name
                    for vm in recovery.vms
                    if any(application.write_order for application in applications_of(plan, vm))
                    for name in vm_names(vm)
                ]
            ),
        }
        for recovery in _by_replica(plan)
    ]
    return omit_empty(Replicas=groups)


def replica_link_speeds(plan: Plan) -> str:
    """Return the planned bandwidth of the links that Hyper-V Replica uses, or "" if not set."""
    speeds = {recovery.line_mbps for recovery in _by_replica(plan)}
    return and_list(map(mbps, sorted(filter(None, speeds))))


def _by_replica(plan: Plan) -> list[GroupRecovery]:
    groups = () if is_2008r2(plan) else recovery_groups(plan)
    return [recovery for recovery in groups if recovery.key == "hyper_v_replica"]


def _manual_methods(plan: Plan) -> tuple[str, ...]:
    """Return the recovery methods that have no script and exist on the plan's Windows version."""
    has_storage_replica = at_least(plan.oldest_version, "2016")
    return ("application", "array", "azure", "backup", *(["storage_replica"] * has_storage_replica))


def other_site(plan: Plan) -> Iterator[Step]:
    if _by_replica(plan):
        yield from _replica_steps(plan)
    manual = [
        recovery for recovery in recovery_groups(plan) if recovery.key in _manual_methods(plan)
    ]
    yield from (_step(plan, recovery) for recovery in manual)
    if copied := [
        recovery for recovery in recovery_groups(plan) if recovery in (*manual, *_by_replica(plan))
    ]:
        with_tpm = [
            name
            for recovery in copied
            if recovery.key in ON_OTHER_HOSTS
            for vm in recovery.vms
            if has_tpm(plan, vm)
            for name in vm_names(vm)
        ]
        if with_tpm:
            yield _copy_certificates(with_tpm)
        demands = [
            f"{recovery.group.name} within {duration(recovery.group.down_hours * 60)}"
            for recovery in copied
            if recovery.group.down_hours
        ]
        yield once(
            "Test disaster recovery",
            OTHER_SITE,
            key="test-recovery",
            how=_test_instructions(plan, with_tpm),
            expected=(
                "The VMs are running within each group's recovery time objective: "
                f"{join_names(demands, len(demands))}."
            )
            if demands
            else "The VMs are running at the recovery site, and the recovery time is recorded.",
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


def _test_instructions(plan: Plan, with_tpm: Sequence[str]) -> Iterator[Instruction]:
    yield Caution(
        "Connect the recovered VMs to an isolated network before you start them, and leave the "
        "production VMs running."
    )
    yield (
        "Recover one VM from each group at the recovery site, together with any VMs that it "
        "depends on."
    )
    if with_tpm:
        yield f"Include {with_tpm[0]}, which has a virtual TPM."
    if needed := unprotected_dependencies(plan):
        yield f"Restore {join_names(vm.name for vm in needed)} from a backup."
    if _by_replica(plan):
        yield run(
            "Start-VMFailover -VMName <replica VM> -AsTest", lead="Create a test copy of a replica."
        )
        yield run(
            "Stop-VMFailover -VMName <replica VM>",
            lead="Connect, start and check the copy. Then end the test, which deletes it.",
        )
    yield "Record how long the recovery takes, and delete any temporary copies."


def _initial_copy_note(plan: Plan) -> str:
    """Return the duration of the initial replication, in which groups share the link to a site."""
    by_site = by_key((recovery.group.target, recovery.copy_hours) for recovery in _by_replica(plan))
    if any(None in hours for hours in by_site.values()):
        return ""
    longest = max(sum(filter(None, hours)) for hours in by_site.values())
    if not longest:
        return ""
    return f" At {replica_link_speeds(plan)}, it takes about {duration(longest * 60)}."


def _replica_steps(plan: Plan) -> Iterator[Step]:
    workgroup = plan.directory.mode == "workgroup"
    protocol = "HTTPS" if workgroup else "HTTP"
    rule = f"Hyper-V Replica {protocol} Listener"
    connection: dict[str, Data | Code | Switch] = {
        "ReplicaServerName": placeholder("broker at the recovery site"),
        "ReplicaServerPort": 443 if workgroup else 80,
        "AuthenticationType": "Certificate" if workgroup else "Kerberos",
        "CertificateThumbprint": placeholder("thumbprint") if workgroup else OMIT,
    }
    trust = (
        "Install a replication certificate on every node at both sites."
        if workgroup
        else "The two sites must be in the same domain or in domains that trust each other. With "
        "Kerberos, replication traffic is not encrypted, so use a private link or a VPN."
    )
    if encrypted_csvs(plan):
        trust += " BitLocker does not protect the replicas unless you encrypt their volumes, too."
    yield once(
        "Prepare both sites for Hyper-V Replica",
        "each node at both sites",
        key="prepare-replica",
        how=(
            (
                "In Failover Cluster Manager, add the Hyper-V Replica Broker role once to each "
                "cluster, with an IP address and a name of up to 15 characters.",
                "Configure the broker to accept replication from the other site and to store the "
                "replicas on cluster storage.",
                f"Enable the {rule} firewall rule on every node.",
                f"{trust}",
            )
        ),
        commands=(
            # Windows translates the display name of a rule, but not its name.
            command("Enable-NetFirewallRule", Name=f"VIRT-HVR{protocol}L-In-TCP-NoScope"),
            command("Test-VMReplicationConnection", **connection),
        ),
        expected="Test-VMReplicationConnection can reach the other site from every node.",
    )
    takes = _initial_copy_note(plan)
    groups = entries(replica_data(plan)["Replicas"])
    ordered = [name for group in groups for name in texts(group.get("KeepWriteOrder"))]
    has_interval = at_least(plan.oldest_version, "2012r2")
    commands: list[str] = []
    names_by_settings = by_key(
        ((group["Seconds"], vm in ordered), vm) for group in groups for vm in texts(group["Names"])
    )
    for (seconds, is_ordered), names in names_by_settings.items():
        enable = command(
            "Enable-VMReplication -VMName $name -ComputerName $node",
            **connection,
            ReplicationFrequencySec=seconds if has_interval else OMIT,
            EnableWriteOrderPreservationAcrossDisks=is_ordered or OMIT,
        )
        commands += for_each(
            "name",
            names,
            "$node = (Get-ClusterGroup -Name $name).OwnerNode.Name",
            enable,
            "Start-VMInitialReplication -VMName $name -ComputerName $node",
        )
    yield once(
        "Replicate the VMs with Hyper-V Replica",
        key="replicate-vms",
        before_script="Wait until after business hours, because the script starts the initial "
        "replication.",
        script="Copy-VMs-to-other-site.ps1",
        how=f"Start the initial replication outside business hours.{takes}",
        commands=commands,
        expected="Measure-VMReplication shows the health Normal for every replicated VM.",
    )


def _step(plan: Plan, recovery: GroupRecovery) -> Step:
    """Return the manual build step that sets up disaster recovery for one group of VMs.

    This covers every method other than Hyper-V Replica, such as Storage Replica or an off-site
    backup.
    """
    group, names = recovery.group.name, join_names(vm.name for vm in recovery.vms)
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
