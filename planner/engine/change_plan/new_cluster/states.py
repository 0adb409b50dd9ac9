"""The old and the new cluster at each point of the move, each with the VMs that it runs."""

from collections.abc import Collection, Iterable, Set
from dataclasses import replace
from typing import NamedTuple

from planner.engine.analysis.placement.model import instance_names, vm_instances
from planner.engine.change_plan.model import ChangePlan, Task
from planner.engine.change_plan.new_cluster.move_vms import MoveVms
from planner.engine.change_plan.starting_point import StartingPoint
from planner.engine.change_plan.work import BuildCluster
from planner.engine.core.caching import once_per_plan
from planner.engine.core.editing.rename_detection import apply_renames
from planner.engine.core.plan import Plan
from planner.engine.schema import Switch, Vm, Volume

OWN_LISTS = (("storage", "volumes"), ("virtual_switches",))


class Clusters(NamedTuple):
    old: Plan | None  # None once it is retired
    new: Plan | None  # None until it is built


def clusters_after(change: ChangePlan, task: Task) -> Clusters:
    """Return both clusters after a task of a change that has a ``new_cluster``."""
    done = [earlier.work for earlier in change.tasks[: task.number]]
    if any(work.kind == "retire_cluster" for work in done):
        return Clusters(None, task.after)
    built = next((work.cluster for work in done if isinstance(work, BuildCluster)), None)
    if built is None:
        return Clusters(task.after, None)
    waves = [work for work in done if isinstance(work, MoveVms)]
    received = [volume for wave in waves for _, volume in wave.volumes]
    storage = replace(built.storage, volumes=(*received, *built.storage.volumes))
    new = running_only(built, {wave.planned_name(name) for wave in waves for name in wave.vms})
    return Clusters(task.after, replace(new, storage=storage))


def old_cluster(start: StartingPoint) -> Plan:
    """Return the running cluster. What looks like a renamed part of it is the new cluster's own."""
    cluster = start.cluster
    for names in OWN_LISTS:
        old_names = {
            rename.new: rename.old for rename in start.renames if rename.names[:-2] == names
        }
        cluster = apply_renames(cluster, names, names[-1], old_names)
    return cluster


def with_switches(cluster: Plan, switches: Iterable[Switch]) -> Plan:
    return replace(cluster, switches=(*cluster.switches, *switches))


def without_volumes(cluster: Plan, volumes: Collection[Volume]) -> Plan:
    if not volumes:
        return cluster
    remaining = tuple(volume for volume in cluster.storage.volumes if volume not in volumes)
    return replace(cluster, storage=replace(cluster.storage, volumes=remaining))


def running_only(cluster: Plan, names: Set[str]) -> Plan:
    """Return a cluster with only some VMs. A row that is divided becomes one row for each VM."""
    single_rows = _single_rows(cluster)
    rows = []
    for row in cluster.vms:
        present = [name for name in instance_names(row) if name in names]
        if len(present) == row.count:
            rows.append(row)
        else:
            rows += [single_rows[name] for name in present]
    row_names = {row.name for row in rows}
    for index, row in enumerate(rows):
        if not row_names.issuperset(row.depends_on):
            needed = tuple(name for name in row.depends_on if name in row_names)
            rows[index] = replace(row, depends_on=needed)
    return replace(cluster, vms=tuple(rows))


@once_per_plan
def _single_rows(cluster: Plan) -> dict[str, Vm]:
    """Return a row of its own for each VM. The states of all waves share these."""
    rows = {}
    for name, instance in vm_instances(cluster).items():
        rows[name] = replace(instance.vm, name=name, count=1)
    return rows
