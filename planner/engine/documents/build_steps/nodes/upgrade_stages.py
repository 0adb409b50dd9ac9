"""Lays out the upgrade of a plan with ``upgrade_from`` and no baseline for the build kit.

The order of the nodes and the downtime come from ``change_plan``, and the instructions are those of
its tasks. Each step is listed once for all nodes, because Build-node.ps1 finds a log's steps by
title. With a copy for each node, it would ask to erase a node that an earlier kit has upgraded.
"""

from collections.abc import Iterator, Sequence
from dataclasses import replace

from planner.engine.analysis.unnamed_vms import describe_vms
from planner.engine.change_plan import Task, change_plan
from planner.engine.change_plan.work import UpgradeWindows
from planner.engine.core.plan import Plan, at_least
from planner.engine.core.text.labels import version_name
from planner.engine.documents.build_steps.command_line import Code, literal, placeholder
from planner.engine.documents.build_steps.handover import hand_over, prove_cluster
from planner.engine.documents.build_steps.model import BuildStage, Step, each_node
from planner.engine.documents.build_steps.nodes.features import initiators
from planner.engine.documents.build_steps.nodes.hyper_v_settings import host_settings
from planner.engine.documents.build_steps.nodes.joining import (
    ALL_OFFLINE,
    adapted,
    installation_notes,
    join_cluster,
    migration_test,
    node_install_steps,
    put_into_service,
    validate_upgraded_node,
)
from planner.engine.documents.build_steps.nodes.leaving import (
    NODE,
    drain_actions,
    eviction_actions,
    health_check,
    move_local_vms,
)
from planner.engine.documents.build_steps.nodes.tpm_certificates import (
    restore_certificates,
    share_certificates,
)
from planner.engine.documents.build_steps.nodes.upgrade_preparation import prepare_upgrade
from planner.engine.documents.build_steps.plan_terms import upgrade_needs_maintenance_mode
from planner.engine.documents.build_steps.stages import network_stage
from planner.engine.documents.build_steps.storage.storage_connections import (
    connect_storage,
)
from planner.engine.documents.content.steps import Caution, Commands, Instruction
from planner.engine.schema import Node


def _reinstall_plan(plan: Plan) -> Plan:
    """Return a plan for a new cluster that has only the nodes to upgrade, on the new version.

    This lets an upgrade reuse the installation, network and storage steps of a new build.
    """
    old_nodes = _nodes_to_upgrade(plan)
    nodes = tuple(replace(node, windows_server=None, owned=True) for node in old_nodes)
    cluster = replace(plan.cluster, upgrade_from=None)
    # The remaining nodes have virtual switches that Network ATC did not create.
    setup = None if plan.network_setup == "network_atc" else plan.network_setup
    return replace(plan, nodes=nodes, cluster=cluster, network_setup=setup)


def upgrade_stages(plan: Plan) -> Iterator[BuildStage]:
    """Yield the stages of the rolling upgrade in order."""
    reinstall_plan = _reinstall_plan(plan)
    names = [node.name for node in reinstall_plan.nodes]
    yield BuildStage(
        "Prepare",
        "one node has left the cluster",
        (*prepare_upgrade(plan), _remove_node(plan, names)),
    )
    notes = installation_notes(reinstall_plan, is_new=False) | {"check-disks": ALL_OFFLINE}
    for stage in _installation_stages(reinstall_plan):
        yield replace(stage, steps=tuple(adapted(step, notes) for step in stage.steps))
    settings = host_settings(
        reinstall_plan, keeps_cluster_settings=not at_least(plan.oldest_version, "2022")
    )
    yield BuildStage(
        "Cluster",
        "the node is back in service, and you can remove the next one",
        (
            *restore_certificates(plan, names),
            validate_upgraded_node(plan, names),
            join_cluster(plan, names, pauses_drives=upgrade_needs_maintenance_mode(plan)),
            *settings,
            put_into_service(plan, names, *_return_actions(plan)),
        ),
    )
    yield BuildStage(
        "Test",
        "the upgrade is complete",
        (*share_certificates(plan), *prove_cluster(plan), hand_over(plan)),
        "every node back in the cluster",
    )


def _nodes_to_upgrade(plan: Plan) -> tuple[Node, ...]:
    """Return the nodes that still run the old Windows version, or all nodes if none matches it."""
    old_version = plan.cluster.upgrade_from
    return tuple(node for node in plan.nodes if plan.version_of(node) == old_version) or plan.nodes


def _installation_stages(plan: Plan) -> Iterator[BuildStage]:
    yield BuildStage(
        "Install",
        "the node runs the new version",
        node_install_steps(plan),
        "the installation media",
    )
    yield replace(network_stage(plan), goal="the node is on its networks")
    yield BuildStage(
        "Storage", "the node reaches its LUNs", (*initiators(plan), *connect_storage(plan))
    )


def _node_tasks(plan: Plan) -> Iterator[tuple[Task, UpgradeWindows]]:
    for task in change_plan(plan).tasks:
        if isinstance(task.work, UpgradeWindows):
            yield task, task.work


def _remove_node(plan: Plan, names: Sequence[str]) -> Step:
    return each_node(
        plan,
        "Remove the node from the cluster",
        nodes=names,
        key="remove-node",
        script="Remove-node.ps1",
        how=(*_downtime_warnings(plan), *_removal_actions(plan, names)),
        expected="The remaining nodes own all roles, and the node is no longer listed.",
    )


def _downtime_warnings(plan: Plan) -> Iterator[Caution]:
    if reasons := change_plan(plan).blocking_reasons:
        yield Caution(
            "The downtime could not be checked. Do not remove a node until the following is "
            f"resolved. {' '.join(reasons)}"
        )
    tasks = [task for task, _ in _node_tasks(plan)]
    for outcome in dict.fromkeys(task.outcome for task in tasks if task.downtime == "unknown"):
        yield Caution(f"The downtime is unknown. {outcome}")
    for task in tasks:
        if task.stopped_vms:
            vms = describe_vms(task.before, task.stopped_vms)
            if task.downtime == "all" and len(task.stopped_vms) > 1:
                vms = "all VMs"
            elif task.memory_to_free_gib:
                vms = f"the VMs that the client needs least (for example, {vms})"
            yield Caution(
                f"Schedule downtime for {vms}, to be shut down before you drain {task.subject}. "
                f"{task.outcome}"
            )


def _removal_actions(plan: Plan, names: Sequence[str]) -> Iterator[Instruction]:
    yield Caution(
        "Remove only one node. Reinstall it, add it back and put it into service before you "
        "remove the next node."
    )
    yield f"Pause the backup jobs. Start only if {health_check(plan)}."
    order = [task.subject for task, _ in _node_tasks(plan)] or names
    yield (
        f"Choose the first of these nodes that does not run {version_name(plan.windows_server)} "
        f"yet: {', '.join(order)}. Work from another node, and use an upgraded one as soon as "
        "there is one."
    )
    for name in order:
        yield Commands((f"$node = {literal(name, 'node')}",), name)
    for task, work in _node_tasks(plan):
        if work.local_vms:
            instruction = move_local_vms(task.before, task.subject, work.local_vms)
            yield f"Before you drain {task.subject}: {instruction}"
    version = plan.cluster.upgrade_from or plan.oldest_version
    yield "Drain the node."
    yield from drain_actions(
        plan, NODE, version, pauses_drives=upgrade_needs_maintenance_mode(plan)
    )
    yield from eviction_actions(plan, NODE, version, returns=True)
    yield (
        "If you use the scripts, check with Get-VM that no VM you need is left on the node. Copy "
        "their folder off it with the build log, and put it back after the installation."
    )


def _return_actions(plan: Plan) -> Iterator[Instruction]:
    yield "Choose a highly available test VM that can run on every node and responds to pings."
    yield from migration_test(plan, Code("$env:COMPUTERNAME"), placeholder("other node"))
    if change_plan(plan).downtime != "none":
        yield "Start any VMs that you shut down, with any domain controller first."
    yield "Resume the backup jobs until you remove another node."
