"""The usual stages of a build, for only the servers that are free from the start."""

from collections.abc import Iterator, Sequence
from dataclasses import replace

from planner.engine.change_plan import ChangePlan
from planner.engine.change_plan.kept_hosts.work import EmptyHost
from planner.engine.core.plan import Plan
from planner.engine.core.running.kept_hosts import kept_node_names, other_nodes
from planner.engine.documents.build_steps.migration.conversion.procedure import trial_conversion
from planner.engine.documents.build_steps.migration.kept_hosts.closing import agree_on_validation
from planner.engine.documents.build_steps.migration.kept_hosts.esxi import check_esxi_hosts
from planner.engine.documents.build_steps.migration.kept_hosts.proving import first_tests
from planner.engine.documents.build_steps.migration.kept_hosts.servers import (
    refit_server,
    with_storage_cables,
)
from planner.engine.documents.build_steps.migration.kept_hosts.states import (
    first_cluster,
    for_node,
    without_script,
)
from planner.engine.documents.build_steps.migration.move import review_vms
from planner.engine.documents.build_steps.model import BuildStage, Step
from planner.engine.documents.build_steps.name_lists import all_names
from planner.engine.documents.build_steps.nodes.cluster import networks
from planner.engine.documents.build_steps.nodes.hosts import (
    expand_arrays,
    install_server_parts,
    protect_existing_data,
)
from planner.engine.documents.build_steps.nodes.preparation import (
    check_switch_ports,
    connect_switches,
    firmware_steps,
    paper_check,
    rack_arrays,
    rack_servers,
)
from planner.engine.documents.build_steps.nodes.tpm_certificates import share_certificates
from planner.engine.documents.build_steps.stages import cable_stage, software_stages
from planner.engine.documents.change_steps.node_links import awaits_partner
from planner.engine.vm_moves.choices import source_platform


def first_stages(plan: Plan, change: ChangePlan, emptying: Sequence[Step]) -> Iterator[BuildStage]:
    """Yield the stages up to the first tests. ``emptying`` frees the hosts that they erase."""
    first = first_cluster(change)
    kept = [node.name for node in first.nodes if node.name in kept_node_names(plan)]
    preparation, hardware = tuple(_preparation(plan, change)), tuple(_hardware(plan, change))
    stages = [cable_stage(preparation + hardware)]
    if emptying:
        goal = f"the hardware for {all_names(kept)} is empty and turned off"
        stages = [
            replace(stages[0], title="Prepare", goal=goal, steps=(*preparation, *emptying)),
            replace(stages[0], needs="", steps=hardware),
        ]
    for stage in software_stages(first):
        steps = with_storage_cables(first, stage.steps, kept)
        stages.append(replace(stage, steps=tuple(_adapted(plan, first, step) for step in steps)))
    methods = dict.fromkeys(method for wave in change.vm_moves for method in wave.methods)
    last_steps = (*share_certificates(first), *trial_conversion(list(methods)))
    stages[-1] = replace(stages[-1], steps=(*stages[-1].steps, *last_steps))
    return (replace(stage, cluster=first) for stage in stages)


def _preparation(plan: Plan, change: ChangePlan) -> Iterator[Step]:
    yield from paper_check(plan)
    yield review_vms(plan)
    if source_platform(plan) == "vmware":
        yield check_esxi_hosts(plan)
    if change.full_validation and plan.work.even_waves:
        yield agree_on_validation(plan, change.full_validation)
    yield from connect_switches(plan)
    yield from expand_arrays(plan)
    yield from rack_arrays(plan)


def _hardware(plan: Plan, change: ChangePlan) -> Iterator[Step]:
    first = first_cluster(change)
    if plan.networks:
        yield check_switch_ports(first)
    if other_nodes(plan):
        free_servers = replace(first, nodes=other_nodes(plan))
        yield from protect_existing_data(free_servers)
        yield from install_server_parts(free_servers)
        yield rack_servers(free_servers)
    for task in change.tasks:
        if isinstance(task.work, EmptyHost):
            yield from for_node(refit_server(plan, task.work), task.work.node, task)
    yield from firmware_steps(first)


def _adapted(plan: Plan, first: Plan, step: Step) -> Step:
    if step.key == "configure-cluster-networks":
        # The cluster does not list a direct cable's network until both ends are connected.
        waiting = {link.network.name for link in first.connections if awaits_partner(first, link)}
        if waiting:
            linked = tuple(network for network in first.networks if network.name not in waiting)
            migration = replace(first.live_migration, networks=())
            (step,) = networks(replace(first, networks=linked, live_migration=migration))
            return without_script(step)
    return first_tests(first, step) if len(first.nodes) < len(plan.nodes) else step
