"""What to do when a step fails in one of the ways that many builds meet."""

from collections.abc import Iterator
from typing import NamedTuple

from planner.engine.analysis.placement.live_migration import can_live_migrate
from planner.engine.core.plan import Plan
from planner.engine.documents.acceptance.conditions import has_cno
from planner.engine.documents.build_steps.data_file import validation_data
from planner.engine.documents.build_steps.handover import ACCEPTANCE
from planner.engine.documents.build_steps.model import run
from planner.engine.documents.build_steps.networks.connections import is_tagged, temporary_interface
from planner.engine.documents.build_steps.plan_terms import BLOCK, is_2008r2, is_rolling_upgrade
from planner.engine.documents.content.steps import Caution, Instruction, Instructions


class Remedy(NamedTuple):
    key: str  # of the step
    symptom: str
    how: Instructions


def remedies(plan: Plan) -> Iterator[Remedy]:
    """Yield the remedies that apply to a plan, provided that it has their steps."""
    yield Remedy(
        "rename-computers",
        "A node refuses to restart",
        "Have other users sign out, and run Restart-Computer.",
    )
    temporary_connections = [temporary_interface(plan, node) for node in plan.nodes]
    if any(is_tagged(plan, connection) for connection in temporary_connections if connection):
        yield Remedy(
            "assign-temporary-address",
            "The driver has no VLAN setting",
            "Have the VLAN untagged on the switch port until the team or virtual switch exists, "
            "and then tagged again.",
        )
    yield Remedy(
        "join-domain",
        "Access is denied after joining",
        run(
            "net localgroup Administrators <domain account> /add",
            lead="As the local administrator, add your account to this group, whose name may be "
            "localized.",
        ),
    )
    if not is_2008r2(plan):
        yield Remedy(
            "assign-nic-addresses",
            "New-NetIPAddress fails",
            "The NIC needs a link. Check its cable and switch port.",
        )
    yield Remedy(
        "enable-rdma",
        "NetworkDirectTechnology is not found",
        "Continue, because the driver offers only one protocol.",
    )
    yield from _storage(plan)
    yield from _validation(plan)
    yield Remedy("create-cluster", "The cluster is not created", tuple(_creation_actions(plan)))
    if plan.quorum.witness.type == "cloud" and plan.oldest_version == "2016":
        yield Remedy(
            "configure-quorum",
            "The command cannot reach Azure",
            "PowerShell may default to an older TLS version. Set the DWORD value "
            "SchUseStrongCrypto to 1 under "
            r"HKLM:\SOFTWARE\Microsoft\.NETFramework\v4.0.30319 on every node, "
            "and try again in a new session.",
        )
    yield Remedy(
        "configure-vm-settings",
        "MAC address ranges overlap",
        "Change one node's range in Hyper-V Manager.",
    )
    yield Remedy("test-vm-migration", "The VM does not migrate", tuple(_migration_actions(plan)))
    if not is_rolling_upgrade(plan):
        yield Remedy(
            ACCEPTANCE,
            "A role or disk stays Failed",
            "Repeated tests can exceed its failover limit. Bring it online manually.",
        )


def _validation(plan: Plan) -> Iterator[Remedy]:
    reservations = (
        "If a storage test fails, check that no node lists a LUN twice, and "
        "that the array's host type supports SCSI-3 persistent reservations."
    )
    yield Remedy(
        "validate-cluster" if is_rolling_upgrade(plan) else "validate-configuration",
        "Validation fails",
        (
            "If a network test fails, check the VLAN, MTU and firewall (UDP 3343) on the path that "
            "it names.",
            reservations if plan.has_storage(*BLOCK) else "",
            "Correct what the report lists, and repeat the whole validation before you continue.",
        ),
    )
    if validation_data(plan):
        yield Remedy(
            "validate-configuration",
            "A test name is not found",
            "On a non-English installation, use the names from Test-Cluster -List.",
        )


def _creation_actions(plan: Plan) -> Iterator[Instruction]:
    cno = ", and never disable that cluster's CNO" if has_cno(plan) else ""
    yield Caution(f"Never clear a node of a working cluster{cno}.")
    if has_cno(plan):
        yield (
            "If access is denied or the name exists, check that a prestaged CNO is disabled and "
            "that you have Full Control of it. Without one, you need the right to create computer "
            "objects in the OU."
        )
    else:
        yield "If access is denied, check that your account is an administrator on every node."
    yield "After a timeout, check name resolution and port 3343 between the nodes."
    yield "If the failed attempt left a node joined, run Clear-ClusterNode on it and try again."


def _migration_actions(plan: Plan) -> Iterator[str]:
    yield "Read the cause in the VM's critical events, or in the Hyper-V-VMMS log of both nodes."
    yield "Check that the virtual switch names match and that the VM has no local disk or ISO file."
    if can_live_migrate(plan):
        yield "If the connection fails, check the live migration network and TCP port 6600."
    yield (
        "If the processors are incompatible, match the firmware versions and settings, or move the "
        "VM while it is off."
    )


def _storage(plan: Plan) -> Iterator[Remedy]:
    if any(volume.lun_id == 0 for volume in plan.volumes_on(*BLOCK)):
        yield Remedy("check-luns", "The array reserves LUN 0", "Use the next free ID.")
    if not is_2008r2(plan):
        has_chap = any(array.chap in ("one_way", "mutual") for array in plan.arrays_of("iscsi"))
        cases = "CHAP for discovery and multiple targets" if has_chap else "multiple targets"
        yield Remedy(
            "connect-iscsi",
            "A session does not connect",
            f"Run the step's script, which handles {cases}.",
        )
        yield Remedy(
            "format-disks",
            "The disk is already initialized",
            "Stop. It may hold data. Check the index with the storage team.",
        )
    yield Remedy(
        "clear-drives",
        "A drive is not listed",
        (
            run("Get-StoragePool -IsPrimordial $false", lead="Look for an old pool."),
            Caution("Deleting a pool destroys all of its volumes."),
            run(
                "$pool = Get-StoragePool | Where-Object { $_.FriendlyName -eq <old pool> }",
                "$drives = $pool | Get-PhysicalDisk",
                "$pool | Set-StoragePool -IsReadOnly $false",
                "$pool | Get-VirtualDisk | Remove-VirtualDisk; $pool | Remove-StoragePool",
                lead="Delete it.",
            ),
            run("$drives | Reset-PhysicalDisk", lead="Reset its drives."),
        ),
    )
