"""Estimates how long each task takes. The user guide prints the table ``MINUTES``."""

from collections.abc import Iterator, Sequence

from planner.engine.change_plan import work as kinds
from planner.engine.change_plan.effects.effect import Effect
from planner.engine.change_plan.effects.vm_files import recreated_volumes, vm_volumes
from planner.engine.change_plan.kept_hosts.work import (
    EmptyHost,
    EnableCompatibility,
    FailoverTests,
    HostMove,
    ReuseHost,
)
from planner.engine.change_plan.new_cluster.copying import (
    copy_rate,
    data_gib,
    storage_rate,
)
from planner.engine.change_plan.new_cluster.move_vms import MoveVms
from planner.engine.change_plan.new_cluster.wave_timing import (
    WAVE_MINUTES,
    copy_minutes,
    minutes_per_vm,
    rounded_minutes,
)
from planner.engine.change_plan.operations.replication import SetUpReplica
from planner.engine.change_plan.operations.routines import MoveDomain, Routine, SetUpBackup
from planner.engine.change_plan.operations.upgrade_methods import teams_to_remove
from planner.engine.core.plan import Plan
from planner.engine.core.running.kept_hosts import needs_boot_drives
from planner.engine.core.running.ownership import added_cards, added_memory_gib
from planner.engine.core.workload.backup import protection_of, sells_backup
from planner.engine.core.workload.vm_origins import migrated_rows
from planner.engine.core.workload.vms import disks_by_volume
from planner.engine.vm_moves.choices import choices_of

MINUTES = {
    "Prepare": 60,
    "Set the witness": 30,
    "Add a domain controller": 120,
    "Install a switch": 90,
    "Install an array": 240,
    "Remove a device": 30,
    "Change an array cable": 15,
    "Drain and resume a node": 20,
    "Install memory": 30,
    "Install processors": 60,
    "Install or remove cards": 20,
    "Change a node's cables and settings": 20,
    "Create a virtual switch again": 30,
    "Enable MPIO": 30,
    "Install a new node": 240,
    "Reinstall a node": 180,
    "Upgrade a node in place": 120,
    "Wait for the storage pool": 60,
    "Insert a drive": 5,
    "Replace a drive": 120,
    "Expand an array": 120,
    "Mirror an array": 240,
    "Set up and test Hyper-V Replica": 240,
    "Set up backups and test a restore": 360,
    "Copy the backups to a second server": 240,
    "Make the backups immutable": 180,
    "Split a switch stack": 120,
    "Move links to another route": 60,
    "Move a node to another domain": 45,
    "Add or extend a volume": 15,
    "Shut down and start a VM": WAVE_MINUTES["Shut down and start a VM"],
    "Change settings": 30,
    "Do a manual task": 60,
    "Create a new cluster": 480,
    "Test a new node": 60,
    "Update a node in a test run": 30,
    "Check a VM before its move": 2,
    **WAVE_MINUTES,
    "Take an existing host out of service": 60,
    "Move a VM with vMotion": 2,
    "Convert a test VM": 120,
    "Retire a cluster": 120,
    "Erase a server or an array": 60,
    "Validate": 60,
    "Test a switch failure": 15,
}
Activities = dict[str, float]  # how often each entry of ``MINUTES`` applies

BASE_ACTIVITIES: dict[kinds.Kind, str] = {
    "prepare": "Prepare",
    "set_witness": "Set the witness",
    "add_domain_controller": "Add a domain controller",
    "add_switch": "Install a switch",
    "add_array": "Install an array",
    "add_node": "Install a new node",
    "remove_switch": "Remove a device",
    "remove_array": "Remove a device",
    "remove_node": "Remove a device",
    "raise_functional_level": "Validate",
    "update_vm_versions": "Change settings",
    "change_settings": "Change settings",
    "manual": "Do a manual task",
    "install_array": "Install an array",
    "build_cluster": "Create a new cluster",
    "retire_cluster": "Retire a cluster",
    "full_validation": "Validate",
    "validate": "Validate",
}
MAX_TIMED_SHUTDOWNS = 24  # Any more VMs are shut down in parallel.


def estimate_minutes(work: kinds.Work, effect: Effect, cluster: Plan) -> int:
    """Return a task's duration. ``cluster`` is the state after it."""
    if isinstance(work, MoveVms):
        return work.minutes
    return rounded_minutes(_work_minutes(work, effect, cluster) + unattended_minutes(work, cluster))


def attended_minutes(work: kinds.Work, effect: Effect, cluster: Plan) -> int:
    """Return the time that an engineer spends on a task, however much data it copies."""
    if isinstance(work, MoveVms):
        return work.attended_minutes
    return rounded_minutes(_work_minutes(work, effect, cluster))


def _work_minutes(work: kinds.Work, effect: Effect, cluster: Plan) -> float:
    if isinstance(work, EmptyHost | ReuseHost):
        return _host_minutes(work)
    activities = _activities(work, cluster) | _new_cluster_activities(work, cluster)
    if work.kind in BASE_ACTIVITIES:
        activities[BASE_ACTIVITIES[work.kind]] = 1
    activities["Shut down and start a VM"] = min(len(effect.stopped_vms), MAX_TIMED_SHUTDOWNS)
    if isinstance(work, EnableCompatibility):  # These VMs take turns, however many there are.
        activities["Shut down and start a VM"] = len(work.vms)
    activities["Drain and resume a node"] = bool(effect.down)
    if cluster.storage.type == "storage_spaces_direct":
        activities["Wait for the storage pool"] = bool(effect.down)
    minutes = sum(MINUTES[activity] * times for activity, times in activities.items())
    if isinstance(work, kinds.BuildCluster):
        minutes += 60 * work.setup_hours
    if isinstance(work, kinds.RetireHosts):
        minutes += 60 * (choices_of(cluster).erase_hours or 0) * len(work.hosts)
    if effect.drain:
        minutes += effect.drain.minutes or 0
    return minutes


def _host_minutes(work: EmptyHost | ReuseHost) -> float:
    """Return the work on a kept host. The build installs one that is only emptied."""
    activities: Activities = {
        "Take an existing host out of service": 1,
        "Install memory": bool(added_memory_gib(work.node)),
        "Install or remove cards": bool(added_cards(work.node)) + needs_boot_drives(work.host),
    }
    if isinstance(work, ReuseHost):
        activities["Reinstall a node"] = activities["Test a new node"] = 1
        activities["Set the witness"] = work.sets_witness
        activities["Validate"] = not work.has_test_task
    minutes = sum(MINUTES[activity] * times for activity, times in activities.items())
    return minutes + sum(map(_minutes_to_move, work.moves))


def _minutes_to_move(move: HostMove) -> int:
    copies_disks = move.data_gib or not move.is_size_known
    if move.cause or copies_disks:
        return minutes_per_vm(move.cause)
    return MINUTES["Move a VM with vMotion"]


def host_move_minutes(moves: Sequence[HostMove], cluster: Plan) -> float:
    return sum(map(_minutes_to_move, moves)) + _host_copy_minutes(moves, cluster)


def _host_copy_minutes(moves: Sequence[HostMove], cluster: Plan) -> float:
    size_gib = sum(move.data_gib for move in moves)
    return copy_minutes(size_gib, copy_rate(None, cluster)) if size_gib else 0


def unattended_minutes(work: kinds.Work, cluster: Plan) -> float:
    """Return the part of a task's duration in which data is only being copied."""
    if isinstance(work, MoveVms | SetUpReplica):
        return work.copy_minutes
    if isinstance(work, EmptyHost | ReuseHost):
        return _host_copy_minutes(work.moves, cluster)
    size_gib = sum(filter(None, _copied_gib(work, cluster)))
    if not size_gib:
        return 0
    return copy_minutes(size_gib, storage_rate(cluster))


def is_duration_known(work: kinds.Work, cluster: Plan) -> bool:
    """Return whether the plan has the size of every disk that a task copies."""
    return None not in _copied_gib(work, cluster)


def _activities(work: kinds.Work, cluster: Plan) -> Activities:
    activities: Activities = {}
    match work:
        case kinds.VisitNode() | kinds.UpgradeWindows():
            activities = _node_activities(work)
        case kinds.CableArray():
            activities["Change an array cable"] = len(work.ports)
        case kinds.AddDrives():
            activities["Insert a drive"] = sum(drives.quantity for drives in work.drives)
        case kinds.AddVolumes() | kinds.ExtendVolumes():
            activities["Add or extend a volume"] = len(work.volumes)
        case kinds.MoveStorage():
            activities["Add or extend a volume"] = len(work.new_volumes)
            activities["Prepare and check a wave"] = 1
        case kinds.Validate():
            activities["Test a switch failure"] = len(work.tested_switches)
        case kinds.Manual():
            activities |= _manual_activities(work, cluster)
    return activities


def _new_cluster_activities(work: kinds.Work, cluster: Plan) -> Activities:
    match work:
        case kinds.Prepare(checks_vms=True):
            return {"Check a VM before its move": sum(vm.count for vm in migrated_rows(cluster))}
        case kinds.InstallSwitches():
            return {"Install a switch": len(work.switches)}
        case kinds.BuildCluster(cluster=new):
            return {
                "Install a new node": len(new.nodes),
                "Add or extend a volume": len(new.storage.volumes) - len(work.kept_shares),
                "Test a new node": len(new.nodes),
                "Convert a test VM": work.converts_test_vm,
                **(_backup_activities(new) if work.sets_up_backup or sells_backup(new) else {}),
            }
        case FailoverTests():
            return _test_activities(work, cluster)
        case kinds.RetireCluster():
            return {
                "Erase a server or an array": len(work.nodes) + len(work.arrays),
                "Remove a device": len(work.switches),
            }
    return {}


def _backup_activities(cluster: Plan) -> Activities:
    protection = protection_of(cluster)
    return {
        SetUpBackup.activity: 1,
        "Copy the backups to a second server": bool(protection.copy_site),
        "Make the backups immutable": bool(protection.immutable_days),
    }


def _test_activities(work: FailoverTests, planned: Plan) -> Activities:
    """Test the first node's failure with the second node, and updating with the last one."""
    if not planned.work.even_waves:  # Longer tests could move an agreed outage to another window.
        return {"Test a new node": 1}
    is_complete = len(work.cluster.nodes) == len(planned.nodes)
    return {
        "Test a new node": 2 if work.is_for_second_node else 1,
        "Update a node in a test run": len(planned.nodes) if is_complete else 0,
    }


def _manual_activities(work: kinds.Manual, cluster: Plan) -> Activities:
    if isinstance(work, SetUpBackup):
        return _backup_activities(cluster)
    if isinstance(work, Routine):
        return {
            work.activity: work.repetitions,
            "Create a new cluster": isinstance(work, MoveDomain) and work.recreates_cluster,
        }
    if isinstance(work, kinds.Reconnect):
        return {
            "Change a node's cables and settings": len(cluster.nodes),
            "Install an array": len(work.converted_arrays),
        }
    return {"Add or extend a volume": len(recreated_volumes(work))}


def _copied_gib(work: kinds.Work, cluster: Plan) -> Iterator[float | None]:
    """Yield the sizes of the disks that a task copies, with None for each unknown size."""
    match work:
        case kinds.MoveStorage():
            yield from (move.size_gib for move in work.moves)
            kept = set(vm_volumes(cluster)) - {*work.new_volumes, *work.targets}
            yield from _unlocated_gib(cluster, len(work.successors), len(kept))
        case EmptyHost() | ReuseHost():
            yield from (move.data_gib if move.is_size_known else None for move in work.moves)
        case MoveVms():
            yield work.data_gib if work.is_size_known else None
        case kinds.Manual():
            names = recreated_volumes(work)
            for name in names:
                for vm, disk in disks_by_volume(cluster).get(name, ()):
                    yield disk.size_gib and vm.count * data_gib(cluster, vm, disk)
            kept = {volume for volume in vm_volumes(cluster) if volume.name.casefold() not in names}
            yield from _unlocated_gib(cluster, len(names), len(kept))


def _unlocated_gib(cluster: Plan, emptied_count: int, kept_count: int) -> Iterator[float | None]:
    """Yield the emptied volumes' share of the disks that have no volume, if spread evenly."""
    if not emptied_count:
        return
    share = emptied_count / (emptied_count + kept_count)
    for vm, disk in disks_by_volume(cluster).get(None, ()):
        yield disk.size_gib and share * vm.count * disk.size_gib
    if _lacks_disks(cluster):
        yield None


def _lacks_disks(cluster: Plan) -> bool:
    return not cluster.vms or not all(vm.disks for vm in cluster.vms)


def _visit_activities(work: kinds.VisitNode) -> Activities:
    reconnects = work.ports or work.settings or work.old.interfaces != work.new.interfaces
    return {
        "Install memory": work.changes_memory,
        "Install processors": work.changes_processors,
        "Install or remove cards": bool(work.installed_ports or work.removed_ports),
        "Change a node's cables and settings": bool(reconnects),
        "Create a virtual switch again": len(work.rebuilt_switches),
        "Enable MPIO": work.enables_mpio,
    }


def _node_activities(work: kinds.VisitNode | kinds.UpgradeWindows) -> Activities:
    if isinstance(work, kinds.VisitNode):
        return _visit_activities(work)
    if not work.is_in_place:
        return {"Reinstall a node": 1}
    return {
        "Upgrade a node in place": 1,
        "Create a virtual switch again": len(teams_to_remove(work.setup, work.node)),
    }
