"""Finds the tasks, steps and nodes of one revision of a plan in another one.

Keys contain the names or positions of devices, and count similar tasks. The same key can therefore
stand for other work after a rename, or once Today includes the work that is already done.
"""

import re
from collections.abc import Iterable, Iterator, Mapping, Sequence
from itertools import product

from planner.engine.change_plan import work as kinds
from planner.engine.change_plan.edits.keys import is_repair_key
from planner.engine.change_plan.edits.outline import Outline, TaskOutline
from planner.engine.change_plan.operations.node_operations import DERIVED_FIELDS
from planner.engine.change_plan.work import CableArray
from planner.engine.core.grouping import by_key
from planner.engine.core.running.device_ids import DevicePath, with_ids

# The steps of a build that set up all parts of a kind at once
BUILD_STEPS = {
    "array": ("rack-storage",),
    "switch": ("connect-switches",),
    "volume": ("check-luns", "check-disks", "format-disks", "add-cluster-disks", "create-csvs"),
    "nic": ("rename-nics",),
    "witness": ("configure-quorum", "fail-witness"),
}


class WorkMap:
    """Translates keys and names from the revision ``old`` to ``new``.

    ``successors`` pairs the devices that both have. The methods return None for what ``new`` lacks,
    and leave unchanged what ``old`` does not list, such as an own task.
    """

    def __init__(
        self, old: Outline, new: Outline, successors: Mapping[DevicePath, DevicePath]
    ) -> None:
        self._old, self._new = old, new
        self._devices = {path: new.devices[successor] for path, successor in successors.items()}
        gains = _gains(old, new, new.devices.keys() - successors.values())
        self._steps_with_more_work = {key for kind in gains for key in BUILD_STEPS[kind]}
        self._tasks: dict[str, TaskOutline | None] = dict.fromkeys(task.key for task in old.tasks)
        ids = {device.id: "removed" for device in old.devices.values()}
        ids |= {old.devices[path].id: device.id for path, device in self._devices.items()}
        old_tasks = by_key((with_ids(_stem(task.key), ids), task) for task in old.tasks)
        new_tasks = by_key((_stem(task.key), task) for task in new.tasks)
        for stem, similar_tasks in old_tasks.items():
            self._tasks.update(self._pair_tasks(similar_tasks, new_tasks.get(stem, ())))

    def task_key(self, key: str) -> str | None:
        if key not in self._tasks:  # A stray edit's key may belong to another task by now.
            return None if any(task.key == key for task in self._new.tasks) else key
        task = self._tasks[key]
        return task.key if task else None

    def anchor(self, anchor: str) -> str | None:
        """Translate a task's key, or a ``Step.anchor``, which may end with one."""
        action, colon, task_key = anchor.rpartition(":")
        new_key = self.task_key(task_key)
        return None if new_key is None else f"{action}{colon}{new_key}"

    def step_key(self, key: str) -> str | None:
        """Translate the key under which the progress of a step or test is recorded.

        Progress does not carry over to a task that has gained work, whose steps are due again.
        """
        if old := self._task_of_step(key):
            new = self._tasks[old.key]
            if new is None or self._has_more_work(old, new):
                return None
            return key.removesuffix(old.recorded_name) + new.recorded_name
        if key in self._steps_with_more_work:
            return None
        # A build names devices in keys such as "expand-array:SAN01" and "fail-port:hv01/nic1".
        action, _, subject = key.partition(":")
        name, slash, part = subject.partition("/")
        paths = self._paths_named(name, prefers_new=True) if name and action != "own" else []
        if not paths:
            return key
        device = self._devices.get(paths[0])
        if device is None:
            return None
        is_renamed = device.name.casefold() != name.casefold()
        return f"{action}:{device.name}{slash}{part}" if is_renamed else key

    def node(self, name: str, step_key: str) -> str | None:
        """Translate the name of the node on which a step of the old revision is done."""
        task = self._task_of_step(step_key)
        is_today = task is not None and (task.key == kinds.Prepare.kind or is_repair_key(task.key))
        prefers_new = task is None or name in task.new_nodes
        paths = self._paths_named(name, prefers_new=prefers_new, is_today=is_today)
        if not paths:
            return name
        device = self._devices.get(paths[0])
        if device is None:
            return None
        return device.name_today if is_today else device.name

    def _task_of_step(self, key: str) -> TaskOutline | None:
        tasks = (task for task in self._old.tasks if key.endswith(f":{task.recorded_name}"))
        return next(tasks, None)

    def _paths_named(
        self, name: str, *, prefers_new: bool, is_today: bool = False
    ) -> list[DevicePath]:
        """Return the old revision's devices with a name, which a replacement may take over."""
        paths = []
        for path, device in self._old.devices.items():
            device_name = device.name_today if is_today else device.name
            if device_name.casefold() == name.casefold():
                paths.append(path)
        return sorted(paths, key=lambda path: path.is_new != prefers_new)

    def _pair_tasks(
        self, old_tasks: Sequence[TaskOutline], new_tasks: Sequence[TaskOutline]
    ) -> Iterator[tuple[str, TaskOutline]]:
        """Pair the tasks of one kind on one device, starting with those that are most alike."""
        pairs = list(product(old_tasks, new_tasks))
        if len(new_tasks) < len(old_tasks):  # The first tasks are the first to be finished.
            pairs.reverse()
        paired_old: set[TaskOutline] = set()
        paired_new: set[TaskOutline] = set()
        for old, new in sorted(pairs, key=lambda pair: len(pair[0].scope ^ pair[1].scope)):
            if old not in paired_old and new not in paired_new and self._is_same_work(old, new):
                paired_old.add(old)
                paired_new.add(new)
                yield old.key, new

    def _has_more_work(self, old: TaskOutline, new: TaskOutline) -> bool:
        if any(after > before for before, after in zip(old.amounts, new.amounts, strict=False)):
            return True
        renamed = old.scope - new.scope
        if not old.key.startswith(CableArray.kind):
            renamed &= self._old.volumes - self._new.volumes
        return len(new.scope.difference(old.scope, DERIVED_FIELDS)) > len(renamed)

    def _is_same_work(self, old: TaskOutline, new: TaskOutline) -> bool:
        former_volumes = self._old.volumes - self._new.volumes
        added_volumes = self._new.volumes - self._old.volumes
        has_renamed_volumes = old.scope <= former_volumes and new.scope <= added_volumes
        return old.scope == new.scope or bool(old.scope & new.scope) or has_renamed_volumes


def _gains(old: Outline, new: Outline, added_devices: Iterable[DevicePath]) -> Iterator[str]:
    """Yield the kinds of parts that a build has gained."""
    added_ids = " ".join(new.devices[path].id for path in added_devices if path.is_new)
    yield from (noun for noun in ("array", "switch") if noun in added_ids)
    if len(new.volumes) > len(old.volumes):
        yield "volume"
    if new.nics > old.nics:
        yield "nic"
    if old.witness and new.witness != old.witness:
        yield "witness"


def _stem(key: str) -> str:
    """Return a key without the count of similar tasks, which is shorter than a Windows version."""
    return re.sub(r"\.\d{1,3}$", "", key)


_NOTHING = Outline(devices={}, tasks=(), volumes=frozenset())
SAME_WORK = WorkMap(_NOTHING, _NOTHING, {})
