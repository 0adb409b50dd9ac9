"""What it takes to install or reinstall a node and add it to a running cluster."""

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import replace

from planner.engine.analysis.fault_domains import fault_domains
from planner.engine.analysis.placement.live_migration import can_live_migrate
from planner.engine.core.hardware.hosted_arrays import hosted_arrays
from planner.engine.core.plan import Plan
from planner.engine.documents.build_steps.command_line import (
    OMIT,
    ON,
    Code,
    command,
    literal,
    placeholder,
)
from planner.engine.documents.build_steps.data_file import POOL_TESTS
from planner.engine.documents.build_steps.model import Step, each_node, run
from planner.engine.documents.build_steps.nodes.cluster import has_workgroup_cmdlets
from planner.engine.documents.build_steps.nodes.features import COMPARE_NODES
from planner.engine.documents.build_steps.nodes.hosts import QUORUM_BUG
from planner.engine.documents.build_steps.nodes.identity import DOMAIN_CONTROLLER
from planner.engine.documents.build_steps.nodes.leaving import health_check
from planner.engine.documents.build_steps.nodes.upgrade_preparation import LIST_POOL_HEALTH
from planner.engine.documents.build_steps.plan_terms import is_2008r2, is_rolling_upgrade, uses_s2d
from planner.engine.documents.build_steps.repetition import for_each
from planner.engine.documents.build_steps.stages import install_stage
from planner.engine.documents.build_steps.storage.storage_maintenance import (
    END_MAINTENANCE,
    find_drives,
)
from planner.engine.documents.content.steps import Caution, Instruction, instructions

ALL_OFFLINE = Caution(
    "These LUNs hold the running VMs. Never bring them online, initialize or format them here."
)
# What the build plan says about all nodes, but must not be done to those that run VMs.
ACTIONS = {
    "install-drivers": (
        "Install the vendor's drivers, in the versions that the other nodes use where the "
        "hardware and Windows version are the same."
    ),
    "install-updates": (
        "Install the same updates as on the other nodes with this Windows version, or all "
        "updates if there are none."
    ),
    "install-dsm": "Install the DSM version and the settings that all nodes will use.",
    "start-iscsi-initiator": "Note the node's IQN for the storage team.",
}
MATCH_SWITCHES = "Verify that the node's virtual switch names match those on the other nodes."


def node_install_steps(plan: Plan) -> tuple[Step, ...]:
    """Return the Install stage without the CNO, and without comparing nodes that still differ."""
    return tuple(
        step
        for step in install_stage(plan).steps
        if step.where != DOMAIN_CONTROLLER and step.key != COMPARE_NODES
    )


def reworded(step: Step) -> Step:
    body = step.body
    if step.key in ACTIONS:
        body = (*(part for part in body if not isinstance(part, str)), ACTIONS[step.key])
    return replace(step, body=body)


def installation_notes(plan: Plan, *, is_new: bool) -> dict[str, Instruction]:
    """Return what to say first in a build step, by its action."""
    notes: dict[str, Instruction] = {
        "install": "Use the same edition, installation option and language as on the other nodes.",
    }
    if plan.windows_server == "2025":
        notes["install-updates"] = QUORUM_BUG
    if any(team.mode in ("lacp", "static") for team in plan.teams):
        notes["rename-nics"] = "Have this node's port channels turned off until its teams exist."
    if not is_new:
        notes["join-domain"] = "Use an account that may reuse the node's computer account."
    return notes


def adapted(step: Step, notes: Mapping[str, Instruction]) -> Step:
    """Return a build step as it applies to a node beside a running cluster."""
    note = notes.get(step.action, "")
    body = (part for part in reworded(step).body if part != note)
    return replace(step, body=instructions((note, *body)))


def online_validation(
    plan: Plan, *, names_nodes: bool = False, tests_pool: bool = True
) -> Instruction:
    """Return how to validate without the storage tests, which take disks offline."""
    if has_workgroup_cmdlets(plan):
        return "Run Test-WorkgroupCluster for all nodes, with -Ignore Storage."
    nodes = [node.name for node in plan.nodes] if names_nodes else OMIT
    if uses_s2d(plan) and tests_pool:
        return run(command("Test-Cluster", Node=nodes, Include=POOL_TESTS))
    return run(command("Test-Cluster", Node=nodes, Ignore="Storage"))


def validate_upgraded_node(plan: Plan, nodes: Sequence[str]) -> Step:
    return each_node(
        plan,
        "Validate the node with the others",
        nodes=nodes,
        key="validate-configuration",
        how=online_validation(plan, names_nodes=True, tests_pool=False),
        expected="The report objects to nothing but different Windows versions and updates.",
    )


def join_cluster(plan: Plan, nodes: Sequence[str], *, pauses_drives: bool) -> Step:
    preparation = [MATCH_SWITCHES]
    if domains := fault_domains(plan):
        preparation.append(
            "Unless Get-ClusterFaultDomain on another node lists this one, declare it there with "
            f"New-ClusterFaultDomain -Type Node. Place it in its {domains.kind} with "
            "Set-ClusterFaultDomain."
        )
    return each_node(
        plan,
        "Add the node to the cluster",
        nodes=nodes,
        key="add-node",
        script="Add-node.ps1",
        before_script=" ".join(preparation),
        how=(*preparation, *_join_actions(plan, pauses_drives=pauses_drives)),
        expected="The node and all of its cluster network interfaces are Up.",
    )


def _join_actions(plan: Plan, *, pauses_drives: bool) -> Iterator[Instruction]:
    add_node = command(
        "Add-ClusterNode -Name $env:COMPUTERNAME",
        Cluster=plan.cluster.name,
        NoStorage=OMIT if uses_s2d(plan) or is_2008r2(plan) else ON,
    )
    if has_workgroup_cmdlets(plan) and not is_rolling_upgrade(plan):
        yield "Add the node with Add-WorkgroupClusterNode, using the nodes' administrator account."
    else:
        yield run(add_node, lead="Add the node.")
    if pauses_drives:
        yield run(
            *find_drives("$env:COMPUTERNAME"), END_MAINTENANCE, lead="End storage maintenance mode."
        )
    if uses_s2d(plan):
        yield (
            "Wait until Get-StorageJob shows no running jobs and every volume is Healthy before "
            "you work on another node."
        )
        yield run(*LIST_POOL_HEALTH)
    elif hosted_arrays(plan):
        yield (
            "Install the storage software, and wait until all volumes are synchronized before "
            "you work on another node."
        )


def migration_test(
    plan: Plan, node: str | Code, peer: str | Code, test_vm: str = ""
) -> Iterator[Instruction]:
    name = "the node" if isinstance(node, Code) else node
    kind = "Live" if can_live_migrate(plan) else "Quick"
    move = command(
        "Move-ClusterVirtualMachineRole",
        Name=test_vm or placeholder("test VM"),
        Node=Code("$node"),
        MigrationType=OMIT if is_2008r2(plan) else kind,
    )
    yield (
        f"Ping the test VM while it moves to {name} and back, once for each VM VLAN. "
        "If it stops responding, pause the node and move its VMs away."
    )
    route = Code(f"{literal(node, 'node')}, {literal(peer, 'node')}")
    yield run(*for_each("node", route, move, "Start-Sleep -Seconds 20"))


def put_into_service(plan: Plan, nodes: Sequence[str], *first_actions: Instruction) -> Step:
    return each_node(
        plan,
        "Put the node into service",
        nodes=nodes,
        key="put-into-service",
        how=(
            *first_actions,
            "Install the backup and monitoring agents. Add the node to any possible owner lists "
            "and Kerberos delegations that name the other nodes.",
        ),
        expected=f"Continue only when {health_check(plan)}.",
    )
