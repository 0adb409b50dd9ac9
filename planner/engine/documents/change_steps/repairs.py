"""The step that repairs one kind of fault, with the commands that show whether it is gone."""

from collections.abc import Iterable, Iterator
from typing import NamedTuple

from planner.engine.change_plan import Task, change_plan
from planner.engine.change_plan.work import Repair
from planner.engine.core.paths import names_in
from planner.engine.core.plan import Plan, at_least
from planner.engine.core.running.health import describe_fault, remedy_for
from planner.engine.documents.build_steps.model import Step, run
from planner.engine.documents.build_steps.plan_terms import is_2008r2, uses_mpio
from planner.engine.documents.build_steps.storage.storage_connections import list_paths
from planner.engine.documents.build_steps.storage.storage_data import claims_disks
from planner.engine.documents.change_steps.transition import ALL_VMS, Transition, on
from planner.engine.schema import Node, Observation
from planner.engine.schema.health import FaultKind

ACTION = "repair-faults"
# Up to version 1.4.0, one step of the preparation covered all repairs.
FORMER_ANCHOR = f"{ACTION}:prepare"


class Check(NamedTuple):
    command: str
    expected: str
    is_local: bool = False  # It has to run on the node with the fault.


NODES = Check("Get-ClusterNode | Format-Table Name, State", "Every node is Up.")
RESOURCES = "Get-ClusterResource | Format-Table Name, State"
CSV_ACCESS = Check(
    "Get-ClusterSharedVolume | ForEach-Object { $_.SharedVolumeInfo } | Format-List",
    "RedirectedAccess is False for every volume.",
)
CSV_STATE = Check(
    "Get-ClusterSharedVolumeState | Format-List Name, Node, *Reason",
    "No volume is redirected, unless ReFS or Storage Spaces Direct causes it by design.",
)
DISKS = Check("'list disk' | diskpart", "The node lists each LUN once.", is_local=True)
HBA_LINKS = Check(
    "Get-InitiatorPort | Format-Table PortAddress, OperationalStatus",
    "The HBA port is Operational, and the device at its other end shows a link.",
    is_local=True,
)
CHECKS: dict[FaultKind, Check] = {
    "volume_offline": Check(
        "Get-ClusterSharedVolume | Format-Table Name, State", "Every volume is Online."
    ),
    "node_down": NODES,
    "node_paused": NODES,
    "storage_disconnected": DISKS,
    "witness_offline": Check(
        "(Get-ClusterQuorum).QuorumResource | Format-Table Name, State", "The witness is Online."
    ),
    "pool_unhealthy": Check(
        "Get-StoragePool | Format-Table; Get-VirtualDisk | Format-Table; Get-StorageJob",
        "The pool and every virtual disk are Healthy, and no repair job is running.",
    ),
    "vm_failed": Check(
        f"{ALL_VMS} | Format-Table Name, State, Status", "The affected VMs are running normally."
    ),
    "network_down": Check(
        "Get-ClusterNetworkInterface | Format-Table Name, State", "Every interface is Up."
    ),
    "path_lost": DISKS._replace(
        expected="The node lists each LUN once, and the storage vendor's tool shows every path."
    ),
    "link_down": Check(
        "Get-NetAdapter -Physical | Format-Table Name, Status, LinkSpeed",
        "Every cabled NIC is Up at its usual speed.",
        is_local=True,
    ),
    "drive_unhealthy": Check(
        "Get-PhysicalDisk | Format-Table SerialNumber, HealthStatus, Usage; Get-StorageJob",
        "Every drive is Healthy, none is Retired, and no repair job is running.",
        is_local=True,
    ),
    "cluster_name_offline": Check(RESOURCES, "The cluster name and its IP address are Online."),
    "volume_redirected": CSV_STATE,
    "session_not_persistent": Check(
        "iscsicli ListPersistentTargets", "Each of the node's paths is listed.", is_local=True
    ),
    "other": Check(
        f"{NODES.command}; {RESOURCES}",
        "The affected device no longer reports the fault, every node is Up, and no resource has "
        "failed.",
    ),
    "system_drive_full": Check(
        "(Get-PSDrive $env:SystemDrive.TrimEnd(':')).Free / 1GB",
        "At least 10 GiB are free.",
        is_local=True,
    ),
    "replica_unhealthy": Check(
        "Get-VMReplication -ComputerName (Get-ClusterNode).Name", "Every VM's health is Normal."
    ),
    "old_checkpoints": Check(
        f"{ALL_VMS} | Get-VMSnapshot", "Only the checkpoints that are still needed are listed."
    ),
}
# Windows Server 2008 R2 has no cmdlets for Hyper-V, NICs or storage.
CHECKS_ON_2008_R2: dict[FaultKind, Check] = {
    "vm_failed": Check(RESOURCES, "The affected VMs are Online."),
    "link_down": Check(
        "netsh interface show interface",
        "Every cabled NIC is Connected, and the vendor's tool shows a link on any HBA port.",
        is_local=True,
    ),
    "drive_unhealthy": Check(
        "wmic diskdrive get Model,Status", "Every drive is OK, also in the BMC.", is_local=True
    ),
    "old_checkpoints": Check(
        'Get-ChildItem "$env:SystemDrive\\ClusterStorage" -Recurse -Filter *.avhd',
        "Only the files of checkpoints that are still needed are listed.",
    ),
}


def repair(change: Transition, work: Repair) -> Iterator[Step]:
    plan = change.before
    checks = list(dict.fromkeys(_check(plan, fault) for fault in work.faults))
    nodes = _nodes_with(plan, work.faults) or plan.nodes
    expected = [check.expected for check in checks]
    if work.holds_up_work:
        expected.append("Do not drain a node until then.")
    yield on(
        nodes if checks[0].is_local else _working_node(change),
        "Repair the fault" if len(work.faults) == 1 else "Repair the faults",
        "Make sure that the latest backup succeeded before you change anything.",
        " ".join((*map(describe_fault, work.faults), remedy_for(work.faults[0]))),
        run(
            "Import-Module FailoverClusters" if is_2008r2(plan) else "",
            *(check.command for check in checks),
            lead="Check the result.",
        ),
        key=ACTION,
        expected=" ".join(expected),
    )


def _check(plan: Plan, fault: Observation) -> Check:
    if fault.kind in ("path_lost", "storage_disconnected"):
        if uses_mpio(plan) and claims_disks(plan):
            expected = "Each LUN has all of its paths, and none of them has failed."
            return Check(list_paths(plan), expected, is_local=True)
        if plan.storage.type == "storage_spaces_direct":
            return CHECKS["pool_unhealthy"]
        if plan.storage.type == "smb":
            expected = "Each storage NIC is connected to the file server."
            return Check("Get-SmbMultichannelConnection", expected, is_local=True)
    if fault.kind == "volume_redirected" and not at_least(plan.oldest_version, "2012r2"):
        return CSV_ACCESS
    if is_2008r2(plan):
        return CHECKS_ON_2008_R2.get(fault.kind, CHECKS[fault.kind])
    match names_in(fault.subject):
        case ["nodes", _, "hbas", _]:
            return HBA_LINKS
    return CHECKS[fault.kind]


def _nodes_with(plan: Plan, faults: Iterable[Observation]) -> tuple[Node, ...]:
    names = set()
    for fault in faults:
        match names_in(fault.subject):
            case ["nodes", name, *_]:
                names.add(name.casefold())
    return tuple(node for node in plan.nodes if node.name.casefold() in names)


def _working_node(change: Transition) -> Node:
    faults = [fault for fault in change.overview.preparation.repairs if fault.kind == "node_down"]
    down = _nodes_with(change.before, faults)
    return next((node for node in change.before.nodes if node not in down), change.peer)


def successors_of_former_step(plan: Plan) -> list[Task]:
    """Return the tasks that do what the preparation's repair step used to do."""
    tasks = change_plan(plan).tasks
    return [task for task in tasks if isinstance(task.work, Repair) and task.work.holds_up_work]


def anchor_key(plan: Plan, task: Task) -> str:
    """Return the key that ends the anchor of a repair's step.

    The first repair without notes or own steps takes over any that the former step has.
    """
    anchors = {note.name for note in plan.work.step_notes} | {own.after for own in plan.work.steps}
    if FORMER_ANCHOR in anchors:
        for successor in successors_of_former_step(plan):
            if f"{ACTION}:{successor.key}" not in anchors:
                return "prepare" if successor.key == task.key else task.key
    return task.key
