"""Puts the work on one existing node in order, between its drain and its return to service."""

from collections.abc import Iterator
from dataclasses import replace

from planner.engine.change_plan.work import VisitNode
from planner.engine.core.hardware.traffic_classes import roce_nics
from planner.engine.core.plan import Plan
from planner.engine.documents.acceptance.conditions import needs_storage_maintenance_mode
from planner.engine.documents.build_steps.command_line import command
from planner.engine.documents.build_steps.model import Step, run
from planner.engine.documents.build_steps.networks.rdma_steps import rdma_steps
from planner.engine.documents.build_steps.nodes.node_data import rdma_mappings, rdma_nics
from planner.engine.documents.build_steps.plan_terms import BLOCK, jumbo_mtu, uses_mpio
from planner.engine.documents.build_steps.storage.storage_data import lun_arrays, paths_per_lun
from planner.engine.documents.change_steps.cabling import recable_node
from planner.engine.documents.change_steps.draining import drain, resume
from planner.engine.documents.change_steps.host_network import (
    apply_new_settings,
    changed_connections,
    isolates_node,
    new_cluster_networks,
    peer_pings,
    remove_old_settings,
    sides,
)
from planner.engine.documents.change_steps.node_links import (
    with_link_exception,
)
from planner.engine.documents.change_steps.parts import fit_parts
from planner.engine.documents.change_steps.settings import host_setting_steps
from planner.engine.documents.change_steps.storage_paths import (
    add_hba_paths,
    close_sessions,
    enable_mpio,
    open_sessions,
    path_check,
    remove_hba_paths,
)
from planner.engine.documents.change_steps.transition import Transition, on, only_node
from planner.engine.documents.content.steps import Instruction, instructions


def visit_node(change: Transition, visit: VisitNode) -> Iterator[Step]:
    if change.is_rollback and visit.enables_mpio:  # A rollback leaves MPIO installed.
        storage = replace(change.after.storage, mpio=change.before.storage.mpio)
        change = replace(change, after=replace(change.after, storage=storage))
    has_peer = len(change.before.nodes) > 1
    work = [*_work(change), *host_setting_steps(change, visit)]
    if change.is_rollback and not work:
        return
    if has_peer:
        yield drain(change, pauses_drives=needs_storage_maintenance_mode(change.before))
    yield from work
    if _leaves_cluster(change):
        yield start_cluster_service(change)
    yield from new_cluster_networks(change)
    actions = {step.key for step in work}
    yield check_node(change, restarts=not actions.isdisjoint({"connect-iscsi", "zone"}))
    if has_peer:
        is_rewired = not actions.isdisjoint({"recable", "configure-network"})
        yield resume(change, tests_migration=is_rewired)


def _leaves_cluster(change: Transition) -> bool:
    return len(change.before.nodes) > 1 and isolates_node(change)


def _work(change: Transition) -> Iterator[Step]:
    node = change.new_node
    if _needs_mpio(change):
        yield from enable_mpio(change.after, node)
    removals = (
        *close_sessions(change, [node], is_drained=True),
        *remove_hba_paths(change),
        *([stop_cluster_service(change)] if _leaves_cluster(change) else []),
        *remove_old_settings(change),
    )
    # A card's settings must go before the card does. New parts go in while the network works.
    if change.visit.removed_ports:
        yield from (*removals, *fit_parts(change))
        if _leaves_cluster(change) and any(fit_parts(change)):
            yield stop_cluster_service_again(change)
    else:
        yield from (*fit_parts(change), *removals)
    yield from recable_node(change)
    yield from apply_new_settings(change)
    yield from _rdma(change)
    yield from add_hba_paths(change)
    yield from open_sessions(change, [node])


def _needs_mpio(change: Transition) -> bool:
    """Return whether MPIO is new to the node, or may be because it had only one path."""
    if change.is_rollback or not uses_mpio(change.after):
        return False
    # A node that divides its ports between two arrays has had several paths before.
    states = (change.overview.tasks[0].before, change.before)
    old = max(_most_paths(state, change.subject) for state in states)
    return change.visit.enables_mpio or old < 2 <= _most_paths(change.after, change.subject)


def _most_paths(plan: Plan, name: str) -> int:
    node = plan.node_by_name.get(name.casefold())
    return max((paths_per_lun(plan, node, array) for array in lun_arrays(plan) if node), default=0)


def _rdma(change: Transition) -> Iterator[Step]:
    old, new = sides(change)
    has_new_nics = not {nic.name for nic in rdma_nics(new.node)} <= {
        nic.name for nic in rdma_nics(old.node)
    }
    rebuilt = {connection.network.name for connection in changed_connections(new, old)}
    if not has_new_nics and all(mapping["Name"] not in rebuilt for mapping in rdma_mappings(*new)):
        return
    for step in rdma_steps(only_node(*new)):
        note: Instruction = ""
        if roce_nics(old.node):
            note = (
                "Skip the New-NetQos commands if Get-NetQosPolicy already lists these priorities."
            )
        elif roce_nics(new.node):
            note = run("Install-WindowsFeature -Name Data-Center-Bridging", lead="Install DCB.")
        yield replace(step, body=instructions((note, *step.body)))


def stop_cluster_service(change: Transition) -> Step:
    return on(
        change.peer,
        "Stop the node's Cluster service",
        "The work interrupts all of the node's cluster networks, which would count as a failure.",
        run(command("Stop-ClusterNode", Name=change.old_node.name)),
        key="stop-cluster-service",
        verify="Get-ClusterNode",
        expected=f"shows only {change.subject} as Down.",
    )


def stop_cluster_service_again(change: Transition) -> Step:
    return on(
        change.new_node,
        "Stop the Cluster service again",
        "The service has started with the server. Run Stop-Service ClusSvc at the console, "
        "because the other nodes may not reach this one.",
        key="stop-cluster-service-again",
        verify="Get-Service -Name ClusSvc",
        expected="shows Stopped.",
    )


def start_cluster_service(change: Transition) -> Step:
    return on(
        change.peer,
        "Start the node's Cluster service",
        run(command("Start-ClusterNode", Name=change.new_node.name)),
        key="start-cluster-service",
        verify="Get-ClusterNode",
        expected=f"shows {change.subject} as Paused.",
    )


def check_node(change: Transition, *, restarts: bool) -> Step:
    plan, node = change.after, change.new_node
    expected = with_link_exception(change, "shows every interface as Up.")
    jumbo_links = [link for link in plan.connections if jumbo_mtu(link.network)]
    pings = peer_pings(change, jumbo_links)
    if pings:
        expected += " Every ping gets a response."
    if plan.has_storage(*BLOCK):
        expected += f" {path_check(plan, [node])}"
    return on(
        node,
        "Check the node",
        f"Restart {node.name} to prove that it reconnects to its storage." if restarts else "",
        run(*pings, lead="Test the jumbo frames."),
        key="check-node",
        verify="Get-ClusterNetworkInterface",
        expected=expected,
    )
