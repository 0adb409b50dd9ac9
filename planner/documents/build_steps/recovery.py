"""Build phase B-23: VM replication to a disaster recovery site, and the recovery test."""

from collections.abc import Iterator

from planner.analysis.recovery import GroupRecovery, duration, recovery_groups
from planner.core.applications import applications_of
from planner.core.formatting import join_names
from planner.core.plan import Plan
from planner.documents.build_steps.model import ARRAY, Phase, Step, once
from planner.documents.build_steps.plan_terms import is_2008r2
from planner.documents.build_steps.psd1 import Data, is_usable, omit_empty
from planner.documents.build_steps.vm_data import vm_names

OTHER_SITE = "the recovery site"


def other_site(plan: Plan) -> Phase:
    return Phase(
        id="B-23",
        title="Replicate VMs to the recovery site",
        about=(
            "Replication is not a substitute for backups, because deletions and maliciously "
            "encrypted files are replicated too."
        ),
        steps=tuple(_steps(plan)),
        facts=("REC-03", "REC-05", "REC-10", "REC-12", "REC-15"),
    )


def replica_data(plan: Plan) -> dict[str, Data]:
    """Return the Hyper-V Replica settings for the build scripts' data file.

    The key ``Replicas`` lists the VM names and the replication interval of each recovery group (a
    set of VMs that are protected the same way). Return {} if no group uses Hyper-V Replica.
    """
    groups: list[Data] = [
        {
            "Names": [name for vm in each.vms for name in vm_names(vm) if is_usable(name)],
            "Seconds": round((each.minutes or 0) * 60),
            # SQL Server needs a consistent write order across its disks.
            **omit_empty(
                KeepWriteOrder=[
                    name
                    for vm in each.vms
                    if any(a.write_order for a in applications_of(plan, vm))
                    for name in vm_names(vm)
                ]
            ),
        }
        for each in _by_replica(plan)
    ]
    return omit_empty(Replicas=groups)


def _by_replica(plan: Plan) -> list[GroupRecovery]:
    groups = () if is_2008r2(plan) else recovery_groups(plan)
    return [each for each in groups if each.key == "hyper_v_replica"]


def _steps(plan: Plan) -> Iterator[Step]:
    if _by_replica(plan):
        yield from _replica_steps(plan)
    for each in recovery_groups(plan):
        if each.key in ("application", "storage_replica", "array", "azure", "backup"):
            yield _step(plan, each)
    copied = [each for each in recovery_groups(plan) if each.key not in (None, "stretched_cluster")]
    if copied:
        demands = [
            f"{each.group.name} within {duration(each.group.down_hours * 60)}"
            for each in copied
            if each.group.down_hours
        ]
        yield once(
            "Test disaster recovery",
            OTHER_SITE,
            key="test-recovery",
            how=(
                "At the recovery site, start one VM from each group on an isolated network. Start "
                "domain controllers first, then databases and then applications. Connect the VMs' "
                "virtual NICs. Record how long the recovery takes, and repeat the test twice a "
                "year."
            ),
            expected=(
                "The VMs are running within each group's recovery time objective: "
                f"{join_names(demands, len(demands))}."
            )
            if demands
            else "The VMs are running at the recovery site, and the recovery time is recorded.",
        )


def _replica_steps(plan: Plan) -> Iterator[Step]:
    workgroup = plan.directory.mode == "workgroup"
    rule = "HTTPS" if workgroup else "HTTP"
    yield once(
        "Prepare both sites for Hyper-V Replica",
        OTHER_SITE,
        key="prepare-replica",
        how=(
            "In each cluster, add the Hyper-V Replica Broker role, and assign it an IP address "
            "and a name of up to 15 characters. Configure the broker to accept replication, and "
            f"enable the Hyper-V Replica {rule} Listener firewall rule on every node. The sites "
            "must either use a trusted domain or authenticate with certificates."
        ),
        expected="Test-VMReplicationConnection can reach the other site from every node.",
    )
    slow = max((each.copy_hours or 0 for each in _by_replica(plan)), default=0)
    takes = f" The initial replication takes about {duration(slow * 60)}." if slow else ""
    yield once(
        "Replicate the VMs with Hyper-V Replica",
        key="replicate-vms",
        script="Copy-VMs-to-other-site.ps1",
        how=f"Run the script outside business hours.{takes}",
        expected="Every VM reports a replication health of Normal.",
    )


def _step(plan: Plan, each: GroupRecovery) -> Step:
    """Return the manual build step that sets up disaster recovery for one group of VMs.

    This covers every method other than Hyper-V Replica, such as Storage Replica or an off-site
    backup.
    """
    group, names = each.group.name, join_names(vm.name for vm in each.vms)
    if each.key == "application":
        members = dict.fromkeys(a.own_copy for vm in each.vms for a in applications_of(plan, vm))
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
    if each.key == "storage_replica":
        return once(
            f"Replicate the volumes for {group}",
            key=f"replicate-volumes:{group}",
            how=(
                "Run Test-SRTopology under load for 30 minutes, and then run New-SRPartnership. "
                "Each volume requires a log volume on flash storage at both sites."
            ),
            expected="Get-SRGroup reports that the volumes are replicating continuously.",
        )
    if each.key == "array":
        return once(
            f"Replicate the volumes for {group}",
            ARRAY,
            key=f"replicate-volumes:{group}",
            how="Follow the array vendor's replication procedure.",
            expected="The replica is up to date.",
        )
    if each.key == "azure":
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
            "Configure the backup software to copy the backups to storage at the recovery site "
            "that cannot be overwritten."
        ),
        expected="The copy at the recovery site includes the latest backup.",
    )
