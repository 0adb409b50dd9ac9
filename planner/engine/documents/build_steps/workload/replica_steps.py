"""The steps that prepare and start Hyper-V Replica, and their values for the scripts."""

from collections.abc import Iterator
from dataclasses import replace

from planner.engine.analysis.recovery import (
    GroupRecovery,
    duration,
    first_copy_hours,
    replica_groups,
    replicated_vms,
)
from planner.engine.core.plan import Plan, at_least
from planner.engine.core.text.formatting import and_list, mbps, pluralize
from planner.engine.core.workload.applications import applications_of
from planner.engine.documents.build_steps.command_line import (
    OMIT,
    Code,
    Switch,
    command,
    placeholder,
)
from planner.engine.documents.build_steps.data_values import texts
from planner.engine.documents.build_steps.guesses import blank_label, guess
from planner.engine.documents.build_steps.model import Step, once, run
from planner.engine.documents.build_steps.name_lists import vm_list
from planner.engine.documents.build_steps.psd1 import Data, is_usable, omit_empty
from planner.engine.documents.build_steps.repetition import for_each
from planner.engine.documents.build_steps.storage.storage_data import encrypted_csvs
from planner.engine.documents.build_steps.workload.vm_data import vm_names
from planner.engine.documents.deal.recovery_host import required_system

PREPARE_STEP = "prepare-replica"
REPLICATE_STEP = "replicate-vms"
CERTIFICATES = (
    "Each node and recovery host needs its own certificate. The nodes also share one for the "
    "broker's full name.",
    "All must be valid for client and server authentication, have a private key, and be trusted "
    "at the other site.",
)


def replica_data(plan: Plan) -> dict[str, Data]:
    """Return the Hyper-V Replica settings for the build scripts' data file.

    The key ``Replicas`` lists the VM names and the replication interval of each recovery group (a
    set of VMs that are protected the same way). A group that only counts its VMs is left out.
    """
    named = (recovery for recovery in replica_groups(plan) if not recovery.group.vm_count)
    return omit_empty(Replicas=[_group_data(plan, recovery) for recovery in named])


def _group_data(plan: Plan, recovery: GroupRecovery) -> dict[str, Data]:
    names: list[str] = []
    write_order_names: list[str] = []
    for vm in recovery.vms:
        names += filter(is_usable, vm_names(vm))
        # SQL Server needs a consistent write order across its disks.
        if any(application.write_order for application in applications_of(plan, vm)):
            write_order_names += vm_names(vm)
    return {
        "Names": names,
        "Seconds": round((recovery.minutes or 0) * 60),
        **omit_empty(KeepWriteOrder=write_order_names),
    }


def replica_link_speeds(plan: Plan) -> str:
    """Return the planned bandwidth of the links that Hyper-V Replica uses, or "" if not set."""
    speeds = {recovery.line_mbps for recovery in replica_groups(plan)}
    return and_list(map(mbps, sorted(filter(None, speeds))))


def replica_vlans(plan: Plan) -> list[int]:
    return sorted({nic.vlan for vm in replicated_vms(plan) for nic in vm.nics if nic.vlan})


def _initial_copy_note(plan: Plan) -> str:
    longest = first_copy_hours(plan)
    if not longest:
        return ""
    return f" At {replica_link_speeds(plan)}, it takes about {duration(longest * 60)}."


def _connection_parameters(plan: Plan) -> dict[str, Data | Code | Switch]:
    is_workgroup = plan.directory.mode == "workgroup"
    return {
        "ReplicaServerName": placeholder("broker or host at the recovery site"),
        "ReplicaServerPort": 443 if is_workgroup else 80,
        "AuthenticationType": "Certificate" if is_workgroup else "Kerberos",
        "CertificateThumbprint": placeholder("broker certificate thumbprint")
        if is_workgroup
        else OMIT,
    }


def prepare_replica(plan: Plan) -> Step:
    if plan.directory.mode == "workgroup":
        protocol = "HTTPS"
        trust = " ".join(("Install the replication certificates.", *CERTIFICATES))
    else:
        protocol = "HTTP"
        trust = (
            "The two sites must be in the same domain or in domains that trust each other. With "
            "Kerberos, replication traffic is not encrypted, so use a private link or a VPN."
        )
    if encrypted_csvs(plan):
        trust += " BitLocker does not protect the replicas unless you encrypt their volumes, too."
    return once(
        "Prepare both sites for Hyper-V Replica",
        "each node at both sites",
        key=PREPARE_STEP,
        how=(
            "In Failover Cluster Manager, add the Hyper-V Replica Broker role to this cluster, "
            "with an IP address and a name of up to 15 characters. Have it accept replication from "
            "the recovery site, and store the replicas on cluster storage.",
            f"Install {required_system(plan)} and Hyper-V on the recovery host, unless it has "
            "them. An earlier version cannot start these VMs.",
            run(
                "New-VMSwitch -Name <recovery switch> -NetAdapterName <NIC> "
                "-AllowManagementOS $true",
                lead="On the recovery host, create a virtual switch for the VMs' networks.",
            ),
            "If the recovery site has a cluster, give it a broker too. If it has a single host, "
            "enable replication in that host's Hyper-V settings instead.",
            f"Enable the Hyper-V Replica {protocol} Listener firewall rule at both sites.",
            trust,
        ),
        commands=(
            # Windows translates the display name of a rule, but not its name.
            command("Enable-NetFirewallRule", Name=f"VIRT-HVR{protocol}L-In-TCP-NoScope"),
            command("Test-VMReplicationConnection", **_connection_parameters(plan)),
        ),
        expected="Test-VMReplicationConnection can reach the other site from every node.",
    )


def start_replication(plan: Plan) -> Step:
    step = once(
        "Replicate the VMs with Hyper-V Replica",
        key=REPLICATE_STEP,
        before_script="Wait until after business hours, because the script starts the initial "
        "replication.",
        script="Copy-VMs-to-other-site.ps1",
        how=(
            *_guessed_members(plan),
            f"Start the initial replication outside business hours.{_initial_copy_note(plan)}",
        ),
        commands=_replication_commands(plan),
        expected="Measure-VMReplication shows the health Normal for every replicated VM.",
    )
    has_all_names = not any(recovery.group.vm_count for recovery in replica_groups(plan))
    return step if has_all_names else replace(step, script="")


def _guessed_members(plan: Plan) -> Iterator[str]:
    for recovery in replica_groups(plan):
        interval = pluralize(round((recovery.minutes or 0) * 60), "second")
        if recovery.group.vm_count:
            yield (
                f"Ask the client which {pluralize(recovery.quantity, 'VM')} to put in "
                f"{recovery.group.name}, which replicates every {interval}."
            )
        elif any(blank_label(vm.name) for vm in recovery.vms):
            yield (
                f"Look up the real names of the VMs in {recovery.group.name} "
                f"({vm_list([vm.name for vm in recovery.vms])}), which replicate every {interval}."
            )


def _replication_commands(plan: Plan) -> Iterator[str]:
    """Yield one loop for each set of VMs that have the same interval and write order setting."""
    groups = [_group_data(plan, recovery) for recovery in replica_groups(plan)]
    write_order_names = {name for group in groups for name in texts(group.get("KeepWriteOrder"))}
    names_by_settings: dict[tuple[Data, bool], list[str]] = {}
    for group in groups:
        for name in texts(group["Names"]):
            settings = (group["Seconds"], name in write_order_names)
            names_by_settings.setdefault(settings, []).append(name)
    guessed = {name for vm in plan.vms if blank_label(vm.name) for name in vm_names(vm)}
    for recovery in replica_groups(plan):
        if recovery.group.vm_count:
            guessed.update(name for vm in recovery.vms for name in vm_names(vm))
    for (seconds, keeps_write_order), names in names_by_settings.items():
        label = "VMs to replicate"
        if len(names_by_settings) > 1:
            label += f" every {seconds} seconds{' in write order' if keeps_write_order else ''}"
        enable = command(
            "Enable-VMReplication -VMName $name -ComputerName $node",
            **_connection_parameters(plan),
            ReplicationFrequencySec=seconds if at_least(plan.oldest_version, "2012r2") else OMIT,
            EnableWriteOrderPreservationAcrossDisks=keeps_write_order or OMIT,
        )
        yield from for_each(
            "name",
            names if guessed.isdisjoint(names) else guess(", ".join(names), label),
            "$node = (Get-ClusterGroup -Name $name).OwnerNode.Name",
            enable,
            "Start-VMInitialReplication -VMName $name -ComputerName $node",
        )
