"""Rules about a rolling upgrade in progress: certification and nodes still to be upgraded."""

from collections.abc import Iterator

from planner.engine.core.dates.lifecycle import upgrade_declared
from planner.engine.core.plan import Plan, at_least
from planner.engine.core.text.formatting import join_names
from planner.engine.core.text.labels import version_name
from planner.engine.rules.base import Level, Problem, Unknown, rule, since
from planner.engine.rules.checks.nodes.certification import components
from planner.engine.rules.facts import source


@rule(
    since("2016", Level.ADVICE),
    title="Rolling upgrade in progress",
    why=(
        "Microsoft expects a rolling upgrade to be completed within four weeks. During that time, "
        "avoid creating or resizing storage, disable Cluster-Aware Updating, and stop backups "
        "while you add nodes."
    ),
    remedy="Upgrade the remaining nodes, and then raise the cluster functional level.",
    source=source("W-ROLL"),
    facts=("UPG-03", "UPG-06", "UPG-07"),
    applies=upgrade_declared,
)
def under_way(plan: Plan) -> Iterator[Problem | Unknown]:
    if plan.is_upgrading:
        old_version = plan.oldest_version
        pending_nodes = [node.name for node in plan.nodes if plan.version_of(node) == old_version]
        verb = "runs" if len(pending_nodes) == 1 else "run"
        yield Problem(
            "nodes", f"{join_names(pending_nodes)} still {verb} {version_name(old_version)}."
        )


@rule(
    since("2016", Level.RISK),
    title="Component certified for the previous Windows Server version",
    why=(
        "After the upgrade, the cluster is unsupported unless every component is certified for "
        "the new Windows Server version."
    ),
    remedy=(
        "Before you upgrade the node, look up the component's certification for the new Windows "
        "Server version and enter it in the plan."
    ),
    source=source("W-CREQ"),
    facts=("CERT-01",),
    applies=upgrade_declared,
)
def certified_for_the_old_version(plan: Plan) -> Iterator[Problem | Unknown]:
    if plan.is_upgrading:
        for component in components(plan):
            old_version, new_version = plan.node_versions
            if (
                component.status == "certified"
                and component.certification.windows_server == old_version
            ):
                status = f"{component.name} is certified for {version_name(old_version)}"
                yield Problem(
                    component.subject, f"{status} but not yet for {version_name(new_version)}."
                )


@rule(
    since("2019", Level.ADVICE),
    title="Upgraded VMs use only one thread per core",
    why=(
        "VMs from Windows Server 2016 or earlier keep their default of one thread per core. With "
        "the core scheduler, the default in Windows Server 2019 and later, each of their vCPUs can "
        "occupy an entire core, which reduces host capacity."
    ),
    remedy=(
        "After the upgrade, shut down each VM and run Set-VMProcessor -HwThreadCountPerCore 0 "
        "for that VM."
    ),
    source=source("W-SCHEDTYPE"),
    facts=("HVS-07",),
    applies=upgrade_declared,
)
def one_thread_per_core(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report that upgraded VMs will use only one thread per core on nodes with hyper-threading.

    This applies if the cluster is upgraded from Windows Server 2016 or earlier.
    """
    old_version = plan.cluster.upgrade_from
    nodes = [node.name for node in plan.nodes if (node.processor.threads_per_core or 0) > 1]
    if old_version and not at_least(old_version, "2019") and nodes and plan.vms:
        message = (
            f"VMs upgraded from {version_name(old_version)} will use only one thread per core on"
        )
        yield Problem("nodes", f"{message} {join_names(nodes)}.")
