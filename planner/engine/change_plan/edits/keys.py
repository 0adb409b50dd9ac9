"""Gives each task a key that does not depend on its wording, its place or any device's name.

A key such as ``upgrade_windows.node-2.2022`` consists of the task's kind, its device and whatever
tells it from similar tasks. Plans store these keys, so their form must not change.
"""

from collections import Counter
from collections.abc import Iterator
from dataclasses import replace
from hashlib import sha256

from planner.engine.change_plan import work as kinds
from planner.engine.change_plan.model import Task
from planner.engine.change_plan.operations.lun_replacement import replacement_lun
from planner.engine.core.paths import names_in
from planner.engine.core.plan import Plan
from planner.engine.core.running.device_ids import new_ids, running_ids
from planner.engine.schema import OwnTask

RENAME = "rename"
TYPED_REPAIR = "repair.other"  # for the fault that a user has described


class TaskKeys:
    """Hands out keys to tasks in their usual order, and numbers those that would be the same."""

    def __init__(self, running: Plan, change: Plan) -> None:
        self._new_ids = _by_name(new_ids(change))
        self._ids = self._new_ids | _by_name(running_ids(running))
        self._counts: Counter[str] = Counter()

    def take(self, work: kinds.Work, subject: str) -> str:
        name = subject.casefold()
        if work.kind == "add_node":  # It may take over the name of a node that has left.
            self._ids[name] = self._new_ids.get(name, "")  # A name with a slash has no ID.
        # Stored plans know this task from before it had a procedure.
        kind = kinds.Manual.kind if work.kind == "set_up_replica" else work.kind
        stem = ".".join(filter(None, (kind, self._ids.get(name), *self._details(work))))
        self._counts[stem] += 1
        return stem if self._counts[stem] == 1 else f"{stem}.{self._counts[stem]}"

    def assign(self, task: Task) -> Task:
        return task if task.key else replace(task, key=self.take(task.work, task.subject))

    def _details(self, work: kinds.Work) -> Iterator[str]:
        match work:
            case kinds.UpgradeWindows() | kinds.RaiseFunctionalLevel() | kinds.UpdateVmVersions():
                yield work.new
            case kinds.CableArray():
                _, old, new = work.ports[0]
                if old and new:
                    yield self._ids.get((new.switch or "").casefold(), "")
                else:
                    yield "add" if new else "remove"
            case kinds.MoveStorage(is_last_batch=False):
                yield f"batch-{work.batch}"
            case kinds.MoveStorage() if replacement_lun(work):
                yield "new-lun"
            case kinds.SetTemporaryWitness():
                yield "temporary"
            case kinds.Reconnect():
                yield "reconnect"
            case kinds.ChangeSettings():
                yield work.differences[0].names[0]
                yield "offline" if work.needs_shutdown else ""
            case kinds.Manual():
                yield work.differences[0].names[0]


def _by_name(ids: dict[str, str]) -> dict[str, str]:
    return {names_in(device)[-1]: device_id for device, device_id in ids.items()}


def whole_task_key(task: Task) -> str:
    """Return a task's key or, for a batch of a storage move, that of the undivided move."""
    if isinstance(task.work, kinds.MoveStorage):
        return task.key.removesuffix(f".batch-{task.work.batch}")
    return task.key


def own_key(task: OwnTask) -> str:
    return f"own.{sha256(task.name.encode()).hexdigest()[:10]}"


def is_repair_key(key: str) -> bool:
    return key.startswith(f"{kinds.Repair.kind}.")


def is_own_key(key: str) -> bool:
    return key.startswith("own.")
