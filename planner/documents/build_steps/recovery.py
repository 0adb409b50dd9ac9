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

OTHER_SITE = "the other site"


def other_site(plan: Plan) -> Phase:
    return Phase(
        id="B-23",
        title="Copy VMs to the other site",
        about="Copies do not replace the backup: they also copy deletions and encrypted files.",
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
            "Test the recovery",
            OTHER_SITE,
            key="test-recovery",
            how="Start one VM of each group there, in a network without a way out: domain "
            "controllers first, then databases, then applications. Connect their NICs. Note how "
            "long it takes, and repeat the test twice a year.",
            expected=f"They run: {join_names(demands, len(demands))}."
            if demands
            else "They run, and the time is noted.",
        )


def _replica_steps(plan: Plan) -> Iterator[Step]:
    workgroup = plan.directory.mode == "workgroup"
    rule = "HTTPS" if workgroup else "HTTP"
    yield once(
        "Prepare both sites for Hyper-V Replica",
        OTHER_SITE,
        key="prepare-replica",
        how="In each cluster, add the role Hyper-V Replica Broker, with a name of up to 15 "
        "characters and an IP address. Let it accept replicas, and enable the firewall rule "
        f"Hyper-V Replica {rule} Listener on every node. The sites need a trusted domain, or "
        "certificates.",
        expected="Test-VMReplicationConnection finds the other site from every node.",
    )
    slow = max((each.copy_hours or 0 for each in _by_replica(plan)), default=0)
    takes = f" The first copy takes about {duration(slow * 60)}." if slow else ""
    yield once(
        "Copy the VMs by Hyper-V Replica",
        key="replicate-vms",
        script="Copy-VMs-to-other-site.ps1",
        how=f"Start it in the evening.{takes}",
        expected="The replication health of every VM is Normal.",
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
            f"Let the applications of {group} copy themselves",
            OTHER_SITE,
            key=f"replicate-applications:{group}",
            how=f"Install {join_names(filter(None, members)) or 'another member'} there.",
            expected="It runs, and its copy is current.",
        )
    if each.key == "storage_replica":
        return once(
            f"Replicate the volumes of {group}",
            key=f"replicate-volumes:{group}",
            how="Run Test-SRTopology for 30 minutes under load, then New-SRPartnership. Each "
            "volume needs a log volume on flash at both sites.",
            expected="Get-SRGroup shows continuous replication.",
        )
    if each.key == "array":
        return once(
            f"Replicate the volumes of {group}",
            ARRAY,
            key=f"replicate-volumes:{group}",
            how="Follow the vendor's procedure.",
            expected="The copy is current.",
        )
    if each.key == "azure":
        return once(
            f"Copy {group} to Azure",
            key=f"replicate-to-azure:{group}",
            how=f"Register the hosts with Azure Site Recovery, and enable replication for {names}. "
            "The hosts must not have the agent of Azure Backup.",
            expected="The replication health of every VM is Healthy.",
        )
    return once(
        f"Keep a copy of the backup of {group}",
        OTHER_SITE,
        key=f"copy-backup:{group}",
        how="Let the backup product copy it there, to a place where nobody can overwrite it.",
        expected="The copy is as new as the backup.",
    )
