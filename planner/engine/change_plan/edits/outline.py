"""Reduces a plan to what identifies its devices and tasks, for comparing two of its revisions."""

from collections import Counter
from collections.abc import Iterator, Mapping
from dataclasses import dataclass, replace
from typing import NamedTuple

from planner.engine.change_plan import work as kinds
from planner.engine.change_plan.edits.keys import whole_task_key
from planner.engine.change_plan.edits.own_order import rearranged
from planner.engine.change_plan.operations.differences import differences
from planner.engine.change_plan.operations.routines import ExpandArray
from planner.engine.change_plan.planning import change_plan
from planner.engine.core.caching import once_per_plan
from planner.engine.core.plan import Plan
from planner.engine.core.running.baseline import devices, renamed_baseline
from planner.engine.core.running.device_ids import DevicePath, device_ids
from planner.engine.schema import OwnWork


class DeviceOutline(NamedTuple):
    """A device's ID in task keys, and its names before and after the change renames it."""

    id: str
    name_today: str
    name: str


class TaskOutline(NamedTuple):
    """A calculated task.

    ``scope`` names what it changes, which tells it from other tasks of its kind on its device.
    ``new_nodes`` are the names of the new servers that have joined the cluster by its end.
    ``amounts`` grow with the work within that scope, such as the memory that a node ends up with.
    """

    key: str
    recorded_name: str
    scope: frozenset[str]
    new_nodes: frozenset[str]
    amounts: tuple[float, ...] = ()


@dataclass(frozen=True)
class Outline:
    """Own tasks and waves are not among the ``tasks``, because their keys never change."""

    devices: Mapping[DevicePath, DeviceOutline]
    tasks: tuple[TaskOutline, ...]
    volumes: frozenset[str]
    nics: int = 0  # the most that any node has
    witness: str | None = None


def outline(plan: Plan) -> Outline:
    work = without_annotations(plan.work)
    if work != plan.work:
        plan = replace(plan, work=work)
    return Outline(
        devices=dict(_devices(plan)),
        tasks=tuple(_tasks(plan)) if plan.is_change else (),
        volumes=frozenset(volume.name for volume in plan.storage.volumes),
        nics=max((len(node.nics) for node in plan.nodes), default=0),
        witness=plan.quorum.witness.type,
    )


def without_annotations(work: OwnWork) -> OwnWork:
    """Return only those of the consultant's decisions that can affect an outline."""
    return replace(work, order=(), edits=(), additions=(), step_notes=(), steps=())


@once_per_plan
def recorded_names(plan: Plan) -> dict[str, str]:
    """Map each task's key to the name that ends the keys of its steps, such as ``add_node HV03``.

    Progress is stored under these names, so the consultant's order must not change them.
    """
    change = change_plan(plan)
    names = {}
    counts: Counter[str] = Counter()
    for task in rearranged({task.key: task for task in change.tasks}, change.suggested_order):
        is_temporary = isinstance(task.work, kinds.SetTemporaryWitness)
        if is_temporary or task.kind in ("own", "move_vms", "repair"):
            names[task.key] = task.key
            continue
        # Stored progress calls all work by hand "manual", whether or not it has a procedure.
        kind = kinds.Manual.kind if isinstance(task.work, kinds.Manual) else task.kind
        name = f"{kind} {task.subject}"
        names[task.key] = f"{name} {counts[name] + 1}" if counts[name] else name
        if whole_task_key(task) == task.key:  # The batches of a storage move share its name.
            counts[name] += 1
    return names


def _devices(plan: Plan) -> Iterator[tuple[DevicePath, DeviceOutline]]:
    ids = device_ids(plan)
    for device in devices(plan):
        path = DevicePath.of(device, is_new=True)
        if path in ids:
            yield path, DeviceOutline(ids[path], device.name, device.name)
    if plan.baseline:
        pairs = zip(devices(plan.baseline), devices(renamed_baseline(plan)), strict=True)
        for device, renamed in pairs:
            path = DevicePath.of(device, is_new=False)
            yield path, DeviceOutline(ids[path], device.name, renamed.name)


def _tasks(plan: Plan) -> Iterator[TaskOutline]:
    new_nodes: frozenset[str] = frozenset()
    for task in change_plan(plan).tasks:
        if task.kind == "add_node":
            new_nodes |= {task.subject}
        if task.kind != "move_vms" and whole_task_key(task) == task.key:
            scope = frozenset(_scope(task.work))
            name = recorded_names(plan)[task.key]
            yield TaskOutline(task.key, name, scope, new_nodes, _amounts(task.work))


def _amounts(work: kinds.Work) -> tuple[float, ...]:
    match work:
        case kinds.VisitNode():
            memory_gib = work.new.memory_gib if work.changes_memory else None
            return memory_gib or 0, work.added_gpus, len(work.installed_ports)
        case kinds.ExtendVolumes():
            return (sum(change.new.size_gib or 0 for change in work.volumes),)
        case kinds.AddDrives():
            return (sum(drives.quantity for drives in work.drives),)
        case kinds.Repair():
            return (len(work.faults),)
        case ExpandArray():
            return (float(work.differences[0].new),)
    return ()


def _scope(work: kinds.Work) -> list[str]:
    match work:
        case kinds.VisitNode():
            return [change.field for change in (*differences(work.old, work.new), *work.settings)]
        case kinds.ChangeSettings() | kinds.Manual():
            return [change.field for change in work.differences]
        case kinds.CableArray():
            return [port.name for port in work.ports]
        case kinds.SetTemporaryWitness():
            return ["temporary"]
        case kinds.SetWitness():
            return [work.new.type or ""]
        case kinds.AddVolumes():
            return [volume.name for volume in work.volumes]
        case kinds.ExtendVolumes():
            return [change.new.name for change in work.volumes]
        case kinds.MoveStorage():
            return [volume.name for volume in work.targets]
    return []
