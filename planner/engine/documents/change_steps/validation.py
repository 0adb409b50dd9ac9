"""Steps that validate and test a cluster in production."""

from collections.abc import Iterator

from planner.engine.analysis.spare_lun import unused_lun
from planner.engine.change_plan.work import FullValidation, Validate
from planner.engine.core.plan import Plan
from planner.engine.core.text.formatting import and_list
from planner.engine.documents.build_steps.command_line import command, placeholder
from planner.engine.documents.build_steps.guesses import Guess, derived
from planner.engine.documents.build_steps.model import DESK, NETWORK_TEAM, Step, as_unit, once, run
from planner.engine.documents.build_steps.networks.temporary_vlans import remove_temporary_vlans
from planner.engine.documents.build_steps.nodes.cluster import validation_commands
from planner.engine.documents.build_steps.nodes.joining import online_validation
from planner.engine.documents.build_steps.plan_terms import BLOCK, disk_name, is_2008r2
from planner.engine.documents.change_steps.load_balancing import RESTORE, pausing_task
from planner.engine.documents.change_steps.transition import ALL_VMS, Transition, on
from planner.engine.documents.change_steps.volumes import REQUIRE_UNUSED_DISK, TEST_DISK
from planner.engine.documents.content.steps import Caution, Instruction

ONLINE_TESTS = "Run the tests that leave the disks online."
REPORT = "No test fails, every warning is explained, and the report is saved outside the cluster."


def validate(change: Transition, work: Validate) -> Iterator[Step]:
    plan = change.after
    yield from remove_temporary_vlans(change.overview.temporary_vlans)
    how = [ONLINE_TESTS, online_validation(plan)]
    if work.tests_storage:
        how += spare_disk_test(change)
    yield on(change.peer, "Validate the cluster", *how, key="validate-cluster", expected=REPORT)
    if work.tested_switches:
        yield _test_switches(plan, work.tested_switches)
    yield once(
        "Return to normal operation",
        DESK,
        key="hand-over",
        how=(
            "Delete any test VM, spread the VMs across the nodes, and resume updates.",
            RESTORE if pausing_task(change.overview) else "",
            "Have the client check the applications.",
            "Give operations the validation report and the values that you filled in.",
        ),
        expected="The next backup succeeds, and monitoring covers every device.",
    )


def _test_switches(plan: Plan, switches: tuple[str, ...]) -> Step:
    expected = "The VMs keep responding, and all nodes and volumes stay online."
    if plan.has_storage(*BLOCK):  # CSV redirection hides the loss of a node's last path.
        expected += " While a switch is off, MPIO still shows a path to each LUN on every node."
    return once(
        "Test a switch failure",
        NETWORK_TEAM,
        key="test-switches",
        how=(
            Caution(
                "A cabling mistake stops VMs here, and other devices on the switch lose their link."
            ),
            f"Spread the VMs across the nodes, and save the configuration of {and_list(switches)}.",
            "Power off one switch while you ping a VM on each node.",
            "Power it on, and wait for every cluster network and storage path before the next.",
        ),
        expected=expected,
    )


def spare_disk_test(change: Transition, *, names_nodes: bool = False) -> Iterator[Instruction]:
    """Yield how to run the storage tests without downtime, if the cluster has LUNs.

    With ``names_nodes``, the tests include a node that has not joined yet.
    """
    plan = change.after
    if not plan.volumes_on(*BLOCK):
        return
    spare = unused_lun(plan)
    name = disk_name(plan, spare) if spare else None
    if name is None or isinstance(name, Guess):
        yield (
            "Unless there is a spare cluster disk, present a small empty LUN, format it and add "
            "it to Available Storage."
        )
    if is_2008r2(plan):
        yield "Take the spare disk offline, and validate the storage with all services left online."
        return
    stop, test, start = TEST_DISK
    if names_nodes:
        test = command(test, Node=[node.name for node in plan.nodes])
    yield as_unit(
        command(
            "$disk = Get-ClusterResource",
            Name=derived(name, name, "name of the spare disk")
            if name
            else placeholder("spare disk"),
        ),
        REQUIRE_UNUSED_DISK,
        stop,
        test,
        start,
        lead="Run the storage tests on the spare disk only.",
    )


def validate_fully(change: Transition, _work: FullValidation) -> Iterator[Step]:
    plan = change.after
    guard = (
        f"$running = {ALL_VMS} | Where-Object {{ $_.State -eq 'Running' }}",
        "if ($running.HardDrives.Path -like '*\\ClusterStorage\\*') { throw 'VMs running.' }",
    )
    yield on(
        change.peer,
        "Run all validation tests",
        Caution(
            "The volumes go offline. Every VM on them must be off, and a domain controller must "
            "stay reachable."
        ),
        as_unit(
            *(() if is_2008r2(plan) else guard),
            "Get-ClusterSharedVolume | Stop-ClusterResource",
            *validation_commands(plan, cluster_exists=True),
            lead="Take the CSVs offline, and validate.",
        ),
        run(
            "Get-ClusterSharedVolume | Start-ClusterResource",
            lead="Bring them online, even if a test has failed.",
        ),
        key="validate-storage",
        expected=REPORT,
    )
