"""The tests of a cluster that grows. Each node is tested when it has joined and is still empty."""

from collections.abc import Iterator
from dataclasses import replace

from planner.engine.change_plan.kept_hosts.work import ReuseHost
from planner.engine.core.plan import Plan
from planner.engine.documents.acceptance.conditions import can_migrate, maintenance_limit
from planner.engine.documents.build_steps.command_line import literal
from planner.engine.documents.build_steps.handover import (
    ACCEPTANCE,
    ALL_ACCEPTED,
    drain_test,
    migration_round,
    rolling_restart,
    set_up_updates,
)
from planner.engine.documents.build_steps.model import Step, as_unit, once
from planner.engine.documents.build_steps.name_lists import all_names
from planner.engine.documents.build_steps.nodes.joining import online_validation
from planner.engine.documents.build_steps.plan_terms import is_2008r2
from planner.engine.documents.build_steps.storage.storage_data import shared_volumes
from planner.engine.documents.build_steps.storage.volumes import ownership_test
from planner.engine.documents.build_steps.workload.vm_data import TEST_VM
from planner.engine.documents.change_steps.validation import ONLINE_TESTS, REPORT
from planner.engine.documents.content.steps import Caution, Instruction

CSVS_IN_USE = Caution(
    "These volumes hold running VMs, whose I/O pauses briefly when the owner changes. Start only "
    "if no backup is running and the new node has all of its storage paths."
)


def first_tests(first: Plan, step: Step) -> Step:
    """Adapt a build step to a cluster that still waits for some of its nodes."""
    names = all_names(node.name for node in first.nodes)
    if step.key == ACCEPTANCE:
        action = f"Run the tests that need only {names}, in order. The others follow as nodes join."
        return replace(step, title=f"Run the acceptance tests on {names}", body=(action,))
    if step.key == "validate-cluster":
        step = replace(step, title="Validate the cluster")
    if len(first.nodes) == 1 and step.key in ("validate-configuration", "validate-cluster"):
        return replace(step, result=f"{step.result} The tests that need two nodes follow later.")
    if len(first.nodes) == 1 and step.key == "configure-quorum":
        return replace(step, result=f"{step.result} The cluster needs none until it has two nodes.")
    if step.key == set_up_updates(first).key:
        return once(
            "Prevent automatic restarts",
            key="prevent-restarts",
            how=(
                Caution("Until the cluster has a spare node, restarting a node stops VMs."),
                f"Install any pending updates on {names} now. Then turn off automatic updates "
                "there, and on the nodes that join later.",
            ),
            expected="No policy or tool restarts a node, and the operations team knows why.",
        )
    return step


def prove_node(plan: Plan, work: ReuseHost, *, has_vms: bool) -> Iterator[Step]:
    """Yield the tests after a join. The last node also brings those of the whole cluster."""
    # The drain takes the last node, which must be the one without production VMs.
    cluster = replace(work.cluster_after, nodes=(*work.cluster_before.nodes, work.node))
    if shared_volumes(cluster):
        for step in ownership_test(cluster):
            yield replace(step, body=(CSVS_IN_USE, *step.body)) if has_vms else step
    if len(cluster.nodes) == 2 and can_migrate(cluster):
        yield migration_round(cluster)
    if maintenance_limit(plan) is None:
        yield drain_test(cluster)
    is_complete = len(cluster.nodes) == len(plan.nodes)
    if is_complete:
        yield once(
            "Validate the completed cluster",
            key="validate-cluster",
            how=(ONLINE_TESTS, online_validation(plan)),
            expected=REPORT,
        )
        yield set_up_updates(plan)
    yield once(
        "Run the remaining acceptance tests"
        if is_complete
        else f"Run the acceptance tests with {work.node.name}",
        key=ACCEPTANCE,
        how=(
            *(_production_precautions(cluster) if has_vms else ["Run the tests in order."]),
            rolling_restart(plan) if is_complete else "",
        ),
        expected=ALL_ACCEPTED,
    )


def _production_precautions(cluster: Plan) -> Iterator[Instruction]:
    name = cluster.nodes[-1].name
    yield Caution(
        "The cluster runs production VMs, and a failed test can stop them. Test only in this "
        "task's maintenance window, with current backups and a healthy cluster."
    )
    yield f"Run the tests on {name} first, while it has only the test VM."
    yield (
        "Before you unplug or shut down a node, live migrate its production VMs and move any CSVs "
        "to a node that has passed its tests. If a VM cannot move, postpone that test until it can "
        "or until the client agrees to shut it down."
    )
    if not is_2008r2(cluster):
        yield as_unit(
            "$vms = Get-VM -ComputerName <node to test> | Where-Object { $_.State -ne 'Off' }",
            f"$left = @($vms | Where-Object {{ $_.Name -ne {literal(TEST_VM, 'VM')} }}).Name",
            "if ($left) { throw \"Move these VMs first: $($left -join ', ')\" }",
            lead="Check the node each time.",
        )
