"""Arranges the steps that build a new cluster in seven stages."""

from collections.abc import Iterator

from planner.analysis.network_atc import uses_network_atc
from planner.core.formatting import and_list
from planner.core.hosted_arrays import physical_arrays
from planner.core.plan import Plan
from planner.documents.acceptance.conditions import has_cno
from planner.documents.build_steps.address_steps import management_access, nic_addresses
from planner.documents.build_steps.cluster import create, networks, validation
from planner.documents.build_steps.cluster_quorum import quorum
from planner.documents.build_steps.features import initiators, roles_and_features
from planner.documents.build_steps.handover import hand_over, prove_cluster
from planner.documents.build_steps.hosts import (
    install_windows,
    protect_existing_data,
    updates_and_activation,
)
from planner.documents.build_steps.hyper_v_settings import host_settings
from planner.documents.build_steps.identity import finish_directory, join_domain
from planner.documents.build_steps.model import BuildStage, Moves
from planner.documents.build_steps.move import move
from planner.documents.build_steps.preparation import paper_check, rack_and_cables
from planner.documents.build_steps.rdma_steps import rdma_steps
from planner.documents.build_steps.recovery import other_site
from planner.documents.build_steps.shared_disks import disks
from planner.documents.build_steps.storage import storage_side
from planner.documents.build_steps.storage_connections import connect_storage
from planner.documents.build_steps.switch_steps import switch_steps
from planner.documents.build_steps.tpm_certificates import share_certificates
from planner.documents.build_steps.vms import create_test_vm, virtual_machines
from planner.documents.build_steps.volumes import cluster_volumes


def new_cluster(plan: Plan, moves: Moves) -> Iterator[BuildStage]:
    yield BuildStage(
        "Cable",
        "the hardware is cabled and powered on",
        (*paper_check(plan), *protect_existing_data(plan), *rack_and_cables(plan)),
        "the teams' “Before the build” items",
    )
    yield install_stage(plan)
    yield network_stage(plan)
    has_chap = any(array.chap in ("one_way", "mutual") for array in plan.arrays_of("iscsi"))
    needs = ["the storage team's completed sheet"] * bool(physical_arrays(plan)) + [
        "the CHAP credentials"
    ] * has_chap
    storage = (*initiators(plan), *storage_side(plan), *connect_storage(plan), *disks(plan))
    yield BuildStage("Storage", "the storage is ready for the cluster", storage, and_list(needs))
    parts = (validation, create, finish_directory, networks, quorum, cluster_volumes, host_settings)
    yield BuildStage(
        "Cluster",
        "the cluster can run VMs",
        tuple(step for part in parts for step in part(plan)),
        "a domain administrator" * has_cno(plan),
    )
    migration = tuple(move(plan, moves))
    tests = (*create_test_vm(plan), *prove_cluster(plan))
    yield BuildStage(
        "Test",
        "the cluster is ready for its workload",
        tests,
        "a Windows ISO file on cluster storage",
    )
    # VMs can be replicated only after they have arrived, and a migration takes weeks.
    last = (
        (hand_over(plan), *migration, *other_site(plan))
        if migration
        else (*virtual_machines(plan), *other_site(plan), hand_over(plan))
    )
    yield BuildStage("VMs", "the cluster is in service", (*share_certificates(plan), *last))


def install_stage(plan: Plan) -> BuildStage:
    parts = (
        install_windows,
        management_access,
        join_domain,
        updates_and_activation,
        roles_and_features,
    )
    sheet = (
        "" if plan.directory.mode == "workgroup" else " and the directory team's completed sheet"
    )
    return BuildStage(
        "Install",
        "every node runs Hyper-V",
        tuple(step for part in parts for step in part(plan)),
        f"the installation media{sheet}",
    )


def network_stage(plan: Plan) -> BuildStage:
    goal = (
        "the nodes are ready for Network ATC"
        if uses_network_atc(plan)
        else "every node is on its networks"
    )
    return BuildStage(
        "Networks",
        goal,
        (*nic_addresses(plan, before_domain=False), *switch_steps(plan), *rdma_steps(plan)),
    )
