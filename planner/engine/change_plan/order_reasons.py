"""Says why one task cannot overtake another, where the prerequisite has no reason of its own."""

from planner.engine.change_plan.kept_hosts.work import EnableCompatibility, FailoverTests
from planner.engine.change_plan.new_cluster.move_vms import MoveVms
from planner.engine.change_plan.operations.from_differences import VM_PLACEMENT
from planner.engine.change_plan.work import (
    AddNode,
    ChangeSettings,
    Kind,
    Reconnect,
    RemoveNode,
    Work,
)

UNCHECKED = "The effect of a manual task is unknown, so no other order around it can be checked."
VM_VERSIONS = "The VMs are updated just before newer nodes need it, since the update is final."
ONE_AT_A_TIME = (
    "Nested volumes need exactly two servers, so the servers are replaced one at a time."
)
PILOT_FIRST = "The pilot proves the method before any other VMs move."
ONE_ROUND = "Each task is planned for the functional level that the cluster has at that point."

# Kinds that keep their place: why nothing overtakes them, and why they overtake nothing
STAYS_AHEAD: dict[Kind, str] = {
    "repair": "Repairs come first, starting with the most urgent.",
    "prepare": "All work relies on its checks and on the tested backup.",
    "add_domain_controller": "The nodes need a domain controller that keeps running throughout.",
    "manual": UNCHECKED,
    "update_vm_versions": VM_VERSIONS,
    "raise_functional_level": ONE_ROUND,
    "build_cluster": "The new cluster must exist first.",
    "install_switches": "The new cluster's equipment is cabled to these switches.",
    "install_array": "All new storage is installed, one array at a time, before it is used.",
}
STAYS_BEHIND: dict[Kind, str] = {
    "validate": "The tests must cover the finished cluster.",
    "full_validation": "It stops VMs, so the tests that need no downtime must pass first.",
    "manual": UNCHECKED,
    "update_vm_versions": VM_VERSIONS,
    "raise_functional_level": "This step is final, and every node must run the new version first.",
    "remove_switch": "Old switches leave last, in turn, because a rollback would need them.",
    "remove_array": "The old array stays until nothing uses it and no rollback needs it.",
    "build_cluster": "The new cluster needs its switches and its storage connections.",
    "empty_host": "A host stays in service until the equipment for the build is ready.",
    "retire_cluster": "The existing hosts must stay until all VMs have left them.",
}
# What the earlier task provides
PROVIDES: dict[Kind, str] = {
    "set_witness": "The witness protects quorum during the later work.",
    "add_switch": "New switches are installed and linked in turn, before anything is cabled.",
    "add_array": "The array must be connected before the nodes can use it.",
    "add_drives": "The pool needs the capacity of the new drives first.",
    "add_node": "The new node must provide its capacity first.",
    "add_volumes": "The volumes must exist before disks move to them.",
    "extend_volumes": "The volumes need their new size before disks move to them.",
    "move_storage": "The disks must first leave the storage that they use today.",
    "visit_node": "It is planned for nodes that already have their new hardware and connections.",
    "remove_node": "The old node must leave first, because its successor takes its place.",
    "remove_array": "The old array must first free its ports and paths.",
}


def reason_to_wait(later: Work, earlier: Work) -> str:
    if isinstance(later, Reconnect) or isinstance(earlier, Reconnect):
        return "The earlier tasks prepare the outage, and the later ones use its new connections."
    if isinstance(later, FailoverTests) or isinstance(earlier, FailoverTests):
        return "Failover is tested as soon as a node has joined."
    if isinstance(later, EnableCompatibility) and isinstance(earlier, MoveVms):
        return "These VMs can get the setting only once they run on the cluster."
    if isinstance(later, EnableCompatibility) and earlier.kind == "add_node":
        return "A VM keeps the processor features of the nodes that existed when it started."
    if earlier.kind == "empty_host":
        return "The build erases that host, so its VMs must leave first."
    return _reason_by_kind(later, earlier)


def _reason_by_kind(later: Work, earlier: Work) -> str:
    if earlier.kind != "prepare" and later.kind in STAYS_BEHIND:
        return STAYS_BEHIND[later.kind]
    if earlier.kind in STAYS_AHEAD:
        return STAYS_AHEAD[earlier.kind]
    if isinstance(earlier, MoveVms):
        if earlier.is_pilot:
            return PILOT_FIRST
        return "Volumes are handed over last, because the old cluster loses access to them."
    if hands_over_drives(later) or hands_over_drives(earlier):
        return ONE_AT_A_TIME
    if places_vms(later) and earlier.kind == "add_node":
        return "A node must join the cluster before it can become an owner of VMs."
    if earlier.kind == "change_settings":
        return "The later tasks are planned for a cluster that already has these settings."
    if later.kind == "change_settings":
        return "These settings are planned for the cluster as the earlier tasks leave it."
    return PROVIDES.get(earlier.kind, "Its steps start from the result of that task.")


def hands_over_drives(work: Work) -> bool:
    if isinstance(work, RemoveNode):
        return work.has_retired_drives
    return isinstance(work, AddNode) and bool(work.predecessor)


def places_vms(work: Work) -> bool:
    return isinstance(work, ChangeSettings) and work.differences[0].is_in(*VM_PLACEMENT)
