"""Arranges the steps that build a new cluster in stages."""

from collections.abc import Iterator

from planner.engine.analysis.network_atc import uses_network_atc
from planner.engine.change_plan import dated_tasks
from planner.engine.core.dates.project_dates import ProjectDates
from planner.engine.core.hardware.hosted_arrays import physical_arrays
from planner.engine.core.plan import Plan
from planner.engine.core.text.formatting import and_list
from planner.engine.core.workload.vm_origins import source_servers
from planner.engine.documents.acceptance.conditions import has_cno
from planner.engine.documents.build_steps.handover import hand_over, prove_cluster
from planner.engine.documents.build_steps.migration.hyper_v_migration import (
    prepare_replacement,
)
from planner.engine.documents.build_steps.migration.move import migration_steps, review_vms
from planner.engine.documents.build_steps.model import BuildStage, Step
from planner.engine.documents.build_steps.name_lists import (
    awaits_nodes,
    every_node,
    sheet_for_build,
)
from planner.engine.documents.build_steps.networks.address_steps import (
    joins_with_temporary_addresses,
    management_access,
    nic_addresses,
)
from planner.engine.documents.build_steps.networks.rdma_steps import rdma_steps
from planner.engine.documents.build_steps.networks.switch_steps import switch_steps
from planner.engine.documents.build_steps.nodes.cluster import create, networks, validation
from planner.engine.documents.build_steps.nodes.cluster_quorum import quorum
from planner.engine.documents.build_steps.nodes.features import initiators, roles_and_features
from planner.engine.documents.build_steps.nodes.hosts import (
    expand_arrays,
    install_server_parts,
    install_windows,
    protect_existing_data,
    updates_and_activation,
)
from planner.engine.documents.build_steps.nodes.hyper_v_settings import host_settings
from planner.engine.documents.build_steps.nodes.identity import finish_directory, join_domain
from planner.engine.documents.build_steps.nodes.preparation import paper_check, rack_and_cables
from planner.engine.documents.build_steps.nodes.tpm_certificates import share_certificates
from planner.engine.documents.build_steps.storage.arrays import prepare_storage
from planner.engine.documents.build_steps.storage.shared_disks import disks
from planner.engine.documents.build_steps.storage.storage_connections import connect_storage
from planner.engine.documents.build_steps.storage.volumes import cluster_volumes
from planner.engine.documents.build_steps.workload.recovery import other_site
from planner.engine.documents.build_steps.workload.vms import create_test_vm, virtual_machines


def new_cluster(plan: Plan, dates: ProjectDates | None) -> Iterator[BuildStage]:
    yield cable_stage(tuple(_hardware_steps(plan)))
    yield from software_stages(plan)
    yield _last_stage(plan, dates)


def software_stages(plan: Plan) -> Iterator[BuildStage]:
    """Yield the stages that turn cabled servers into a tested cluster."""
    yield install_stage(plan)
    yield network_stage(plan)
    yield _storage_stage(plan)
    yield _cluster_stage(plan)
    yield _test_stage(plan)


def _hardware_steps(plan: Plan) -> Iterator[Step]:
    yield from paper_check(plan)
    if plan.moves_from_hosts:
        yield review_vms(plan)
    yield from protect_existing_data(plan)
    yield from install_server_parts(plan)
    yield from expand_arrays(plan)
    yield from rack_and_cables(plan)


def cable_stage(steps: tuple[Step, ...]) -> BuildStage:
    return BuildStage(
        "Cable",
        goal="the hardware is cabled and powered on",
        steps=steps,
        needs="the teams' “Before the build” items for the work on site",
    )


def install_stage(plan: Plan) -> BuildStage:
    needs = "the installation media"
    if plan.directory.mode != "workgroup":
        needs += f" and the directory team's completed {sheet_for_build(plan)}"
    return BuildStage(
        "Install",
        goal=f"Hyper-V runs on {every_node(plan)}"
        if awaits_nodes(plan)
        else "every node runs Hyper-V",
        steps=(
            *install_windows(plan),
            *management_access(plan),
            *join_domain(plan),
            *updates_and_activation(plan),
            *roles_and_features(plan),
        ),
        needs=needs,
    )


def network_stage(plan: Plan) -> BuildStage:
    goal = "every node is on its networks"
    if uses_network_atc(plan):
        goal = "the nodes are ready for Network ATC"
    elif awaits_nodes(plan):
        goal = f"the networks are set up on {every_node(plan)}"
    # Without temporary addresses, the Install stage has already given the NICs their own.
    address_steps = nic_addresses(plan) if joins_with_temporary_addresses(plan) else ()
    steps = (*address_steps, *switch_steps(plan), *rdma_steps(plan))
    # The documentation of an existing cluster has the drawing already, without assumed values.
    return BuildStage("Networks", goal, steps, drawing=None if plan.is_existing else "networks")


def _storage_stage(plan: Plan) -> BuildStage:
    needs = []
    if physical_arrays(plan):
        needs.append(f"the storage team's {sheet_for_build(plan)}")
    if any(array.chap in ("one_way", "mutual") for array in plan.arrays_of("iscsi")):
        needs.append("the CHAP credentials")
    return BuildStage(
        "Storage",
        goal="the storage is ready for the cluster",
        steps=(*initiators(plan), *prepare_storage(plan), *connect_storage(plan), *disks(plan)),
        needs=and_list(needs),
        drawing="storage" if physical_arrays(plan) else None,
    )


def _cluster_stage(plan: Plan) -> BuildStage:
    return BuildStage(
        "Cluster",
        goal="the cluster can run VMs",
        steps=(
            *validation(plan),
            *create(plan),
            *finish_directory(plan),
            *networks(plan),
            *quorum(plan),
            *cluster_volumes(plan),
            *host_settings(plan),
        ),
        needs="a domain administrator" if has_cno(plan) else "",
    )


def _test_stage(plan: Plan) -> BuildStage:
    return BuildStage(
        "Test",
        goal="the cluster is ready for its workload",
        steps=(*create_test_vm(plan), *prove_cluster(plan)),
        needs="a Windows ISO file on cluster storage",
    )


def _last_stage(plan: Plan, dates: ProjectDates | None) -> BuildStage:
    steps = tuple(share_certificates(plan))
    if plan.is_change:  # Its waves and its handover are tasks of their own.
        steps += tuple(prepare_replacement(plan))
        needs = "administrator access to the old nodes"
        return BuildStage("Connect", "VMs can move to the new cluster", steps, needs=needs)
    if plan.moves_from_hosts:
        steps += tuple(migration_steps(plan, dated_tasks(plan, dates)))
        needs = f"administrator access to the {source_servers(plan)}"
        return BuildStage("Migration", "the VMs run on the new cluster", steps, needs=needs)
    steps += (*virtual_machines(plan), *other_site(plan), hand_over(plan))
    return BuildStage("VMs", "the cluster is in service", steps)
