"""Arranges the steps in the order of the tasks, with a stage for each host that joins."""

from collections.abc import Iterator, Sequence
from dataclasses import replace

from planner.engine.change_plan import ChangePlan, Task, change_plan
from planner.engine.change_plan.kept_hosts.work import (
    EmptyHost,
    EnableCompatibility,
    FailoverTests,
    ReuseHost,
)
from planner.engine.change_plan.new_cluster.move_vms import MoveVms
from planner.engine.change_plan.work import AddTemporaryController, BuildCluster
from planner.engine.core.caching import once_per_plan
from planner.engine.core.plan import Plan
from planner.engine.core.running.kept_hosts import keeps_name
from planner.engine.documents.build_steps.migration.kept_hosts.closing import closing_stage
from planner.engine.documents.build_steps.migration.kept_hosts.compatibility import (
    enable_compatibility,
)
from planner.engine.documents.build_steps.migration.kept_hosts.first_nodes import first_stages
from planner.engine.documents.build_steps.migration.kept_hosts.joining import join_host
from planner.engine.documents.build_steps.migration.kept_hosts.proving import prove_node
from planner.engine.documents.build_steps.migration.kept_hosts.servers import (
    free_host,
    refit_server,
)
from planner.engine.documents.build_steps.migration.kept_hosts.states import (
    first_cluster,
    for_node,
    remaining_hosts,
    with_hosts,
)
from planner.engine.documents.build_steps.migration.migration_tasks import in_task, with_task_keys
from planner.engine.documents.build_steps.migration.move import prepare_waves, wave_procedures
from planner.engine.documents.build_steps.model import BuildStage, Step
from planner.engine.documents.build_steps.name_lists import all_names, every_node
from planner.engine.documents.build_steps.nodes.temporary_controller import add_temporary_controller


def kept_host_stages(plan: Plan, change: ChangePlan) -> Iterator[BuildStage]:
    build = next(task for task in change.tasks if isinstance(task.work, BuildCluster))
    earlier, later = change.tasks[: build.number], change.tasks[build.number :]
    emptying = [step for task in earlier for step in _task_steps(plan, change, task)]
    yield from with_task_keys(list(first_stages(plan, change, emptying)), change)
    yield from _turns(plan, change, later)
    yield closing_stage(plan, change)


def _turns(plan: Plan, change: ChangePlan, tasks: Sequence[Task]) -> Iterator[BuildStage]:
    """Yield a stage for each host that joins, and one for the waves between two of them."""
    cluster = first_cluster(change)
    pending: list[Step] = []
    waves: dict[str, Step] = {}
    for task in tasks:
        if isinstance(task.work, MoveVms):
            if not waves:
                migration = with_hosts(plan, cluster, remaining_hosts(task))
                procedures, wave_steps = wave_procedures(migration, change)
                pending = [*prepare_waves(migration, change), *pending, *procedures]
                waves = {step.task_key: step for step in wave_steps}
            pending.append(waves[task.key])
            continue
        steps = _task_steps(plan, change, task)
        if isinstance(task.work, ReuseHost):
            yield _migration_stage(cluster, pending, has_waves=bool(waves))
            pending = []
            cluster = replace(task.work.cluster_after, nodes=(*cluster.nodes, task.work.node))
            yield _host_stage(cluster, task.work, steps)
        elif isinstance(task.work, FailoverTests):
            steps = (*pending, *steps)
            pending = []
            yield BuildStage("Failover", "failover has been tested", steps, cluster=cluster)
        else:
            pending += steps
    yield _migration_stage(cluster, pending, has_waves=bool(waves))


def _migration_stage(cluster: Plan, steps: Sequence[Step], *, has_waves: bool) -> BuildStage:
    goal = f"the VMs of its waves run on {all_names(node.name for node in cluster.nodes)}"
    return BuildStage(
        "Migration" if has_waves else "Prepare",
        goal if has_waves else "the next host can be emptied",
        tuple(steps),
        needs="administrator access to the existing hosts",
        cluster=cluster,
    )


def _host_stage(cluster: Plan, work: ReuseHost, steps: tuple[Step, ...]) -> BuildStage:
    new_name = "" if keeps_name(work.host.name, work.node.name) else f" as {work.node.name}"
    return BuildStage(
        f"Add {work.node.name}",
        f"{work.host.name} has been erased, and has joined the cluster{new_name}",
        steps,
        needs="the client's approval, the installation media, and the network, storage and "
        "directory teams",
        cluster=cluster,
    )


def _task_steps(plan: Plan, change: ChangePlan, task: Task) -> tuple[Step, ...]:
    steps: list[Step] = []
    match task.work:
        case EnableCompatibility() as work:
            steps.append(enable_compatibility(plan, task, work))
        case AddTemporaryController():
            steps += add_temporary_controller(every_node(first_cluster(change), ""))
        case EmptyHost() | ReuseHost() as work:
            steps += for_node(free_host(plan, change, task, work), work.node, task)
    return tuple(in_task((*steps, *_node_steps(plan).get(task.key, ())), change, task))


@once_per_plan
def _node_steps(plan: Plan) -> dict[str, list[Step]]:
    """Return the steps that install and test the joining nodes, by the key of their task."""
    change = change_plan(plan)
    test_tasks = {
        task.work.node.name: task for task in change.tasks if isinstance(task.work, FailoverTests)
    }
    steps = {}
    for task in change.tasks:
        work = task.work
        if not isinstance(work, ReuseHost):
            continue
        installation = (*refit_server(plan, work), *join_host(plan, change, task, work))
        steps[task.key] = list(for_node(installation, work.node, task))
        testing = test_tasks.get(work.node.name, task)
        has_vms = bool(testing.sides and testing.sides.cluster.vms)
        tests = for_node(prove_node(plan, work, has_vms=has_vms), work.node, task)
        steps.setdefault(testing.key, []).extend(tests)
    return steps
