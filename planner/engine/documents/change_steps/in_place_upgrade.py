"""Steps that upgrade Windows on a node while it remains a member of the cluster."""

from collections.abc import Iterator
from dataclasses import replace

from planner.engine.change_plan.operations.upgrade_methods import teams_to_remove
from planner.engine.change_plan.work import UpgradeWindows
from planner.engine.core.dates.lifecycle import FUNCTIONAL_LEVELS
from planner.engine.core.plan import at_least
from planner.engine.core.text.formatting import and_list, choice
from planner.engine.core.text.labels import version_name
from planner.engine.documents.acceptance.conditions import needs_storage_maintenance_mode
from planner.engine.documents.build_steps.command_line import block
from planner.engine.documents.build_steps.model import Step, run
from planner.engine.documents.build_steps.nodes.hosts import QUORUM_BUG
from planner.engine.documents.build_steps.plan_terms import uses_mpio
from planner.engine.documents.change_steps.draining import drain, resume
from planner.engine.documents.change_steps.host_network import (
    apply_new_settings,
    isolates_node,
    remove_old_settings,
)
from planner.engine.documents.change_steps.node_visit import (
    check_node,
    start_cluster_service,
    stop_cluster_service,
    stop_cluster_service_again,
)
from planner.engine.documents.change_steps.transition import Transition, on, placed, when_drained
from planner.engine.documents.content.steps import Caution

REQUIRE_NO_LBFO = "if (Get-NetLbfoTeam) { throw 'Remove the LBFO teams first.' }"


def upgrade_in_place(change: Transition, work: UpgradeWindows) -> Iterator[Step]:
    yield drain(change, pauses_drives=needs_storage_maintenance_mode(change.before))
    preparation, setup = _prepare_node(change, work), _run_setup(change, work)
    if teams_to_remove(change.after, change.new_node):  # By Setup, it cannot reach the cluster.
        preparation = with_level_check(preparation, work)
    else:
        setup = with_level_check(setup, work)
    yield preparation
    yield from _without_teams(change, setup)
    yield _update_node(change, work)
    yield check_node(change, restarts=False)
    # The version at the time of the drain decides whether the drives are in maintenance mode.
    resumption = resume(replace(change, after=change.before), tests_migration=True)
    yield placed(resumption, change.new_node)  # Mixed versions are managed from the newer one.


def with_level_check(step: Step, work: UpgradeWindows) -> Step:
    """Start a step with a command that fails until the previous upgrade has been completed."""
    if not at_least(work.old, "2016"):  # Earlier versions do not report their level.
        return step
    check = run(
        *block(
            f"if ((Get-Cluster).ClusterFunctionalLevel -lt {FUNCTIONAL_LEVELS[work.old]})",
            ["throw 'Finish the previous upgrade, and raise the functional level first.'"],
        ),
        lead=f"Check that the cluster has the functional level of {version_name(work.old)}.",
    )
    return replace(step, body=(check, *step.body))


def _may_have_vendor_dsm(change: Transition) -> bool:
    return uses_mpio(change.before) and change.before.storage.mpio.dsm != "microsoft"


def _prepare_node(change: Transition, work: UpgradeWindows) -> Step:
    return on(
        change.old_node,
        "Prepare the node for Setup",
        "Save an image of its boot disk outside the cluster, because a rollback needs it.",
        f"Copy the {version_name(work.new)} media and drivers to the node. Use licensed media in "
        "the language of the present installation.",
        "If BitLocker protects the boot disk, suspend it with -RebootCount 0, and have the "
        "recovery password ready.",
        "Update the firmware. Update or uninstall any agent that does not support the new version.",
        "If the array's vendor requires you to uninstall its DSM, first disconnect this node from "
        "the array."
        if _may_have_vendor_dsm(change)
        else "",
        key="prepare-setup",
        expected="The image is readable, no restart is pending, and the boot disk has at least "
        "32 GB free.",
    )


def _without_teams(change: Transition, setup: Step) -> Iterator[Step]:
    """Yield the Setup step, between those that remove the node's teams and create them again."""
    plan, node = change.after, change.new_node
    teams = teams_to_remove(plan, node)
    if not teams:
        yield setup
        return
    # This is the first half of a conversion to SET, and then the second half of its rollback.
    converted = tuple(replace(team, kind="set") if team in teams else team for team in plan.teams)
    conversion = replace(change, before=plan, after=replace(plan, teams=converted))
    removal = next(remove_old_settings(conversion), None)
    creation = next(apply_new_settings(conversion.reversed()), None) if removal else None
    names = and_list(team.name for team in teams)
    by_hand = ("Use the tool that manages the node's network.",)
    is_isolated = isolates_node(conversion)

    if is_isolated:
        yield stop_cluster_service(change)
    yield on(
        node,
        f"Remove {names} for the upgrade",
        "Microsoft requires NIC teaming to be off during an in-place upgrade. Use a local "
        "administrator account until the network is back, and leave the switch ports as they are.",
        *(removal.body if removal else by_hand),
        key="remove-network-settings",
        verify="Get-NetLbfoTeam",
        expected="lists no team.",
    )
    yield setup
    if is_isolated:
        yield stop_cluster_service_again(change)
    yield on(
        node,
        f"Create {names} again",
        *(creation.body if creation else by_hand),
        "Reconnect any VM that stayed on the node to its virtual switch.",
        key="configure-network",
        verify="ipconfig",
        expected="shows each address on its adapter, and the node reaches its DNS servers.",
    )
    if is_isolated:
        yield start_cluster_service(change)


def _run_setup(change: Transition, work: UpgradeWindows) -> Step:
    plan, node = change.after, change.new_node
    edition = plan.edition_of(node)
    image = "the node's present edition and installation option"
    if edition and edition != change.before.edition_of(change.old_node):
        image = f"{choice(edition, 'edition')}, with the node's present installation option"
    return on(
        node,
        f"Upgrade to {version_name(work.new)}",
        when_drained(plan, REQUIRE_NO_LBFO, lead="At the console, check that the node is ready."),
        f"Run setup.exe from within Windows. Enter the product key, and select {image}.",
        Caution(
            "Select the option that keeps files and apps. If it is not available, cancel Setup, "
            "because the other option erases the node's configuration."
        ),
        "Wait while the node restarts several times. Do not evict it.",
        key="run-setup",
        verify="(Get-CimInstance Win32_OperatingSystem).Caption",
        expected=f"shows {version_name(work.new)}.",
    )


def _update_node(change: Transition, work: UpgradeWindows) -> Step:
    return on(
        change.new_node,
        "Update the node",
        QUORUM_BUG if work.new == "2025" else "",
        "Install the vendor's drivers, any agents that you removed, and the latest cumulative "
        "update. Use the same update on all upgraded nodes.",
        "If you uninstalled the DSM, install its new version before you reconnect the array."
        if _may_have_vendor_dsm(change)
        else "",
        "Activate Windows, restart the node, and resume BitLocker if you suspended it.",
        "Compare the node with its recorded settings, because a new driver can reset a NIC's name, "
        "VLAN, jumbo frames or RDMA.",
        key="update-node",
        verify="Get-ClusterNode",
        expected=f"shows {change.subject} as Paused.",
    )
