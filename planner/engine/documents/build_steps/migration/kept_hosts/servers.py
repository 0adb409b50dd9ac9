"""The steps that turn an existing host into an empty server, ready for Windows Setup."""

from collections.abc import Iterable, Iterator, Sequence
from dataclasses import replace

from planner.engine.change_plan import ChangePlan, Task
from planner.engine.change_plan.kept_hosts.work import EmptyHost, ReuseHost
from planner.engine.core.plan import Plan
from planner.engine.core.running.kept_hosts import keeps_name, needs_boot_drives
from planner.engine.documents.build_steps.migration.hyper_v_migration import (
    OUTSIDE_CONTROLLER,
    keeps_controller_outside,
)
from planner.engine.documents.build_steps.migration.kept_hosts.esxi import empty_esxi_host
from planner.engine.documents.build_steps.migration.kept_hosts.standalone import (
    disconnect_host,
    empty_standalone_host,
)
from planner.engine.documents.build_steps.migration.kept_hosts.states import with_hosts
from planner.engine.documents.build_steps.migration.move import needs_delegation
from planner.engine.documents.build_steps.migration.waves import access
from planner.engine.documents.build_steps.model import DESK, Step, each_node, once
from planner.engine.documents.build_steps.nodes.hosts import install_server_parts
from planner.engine.documents.change_steps.cabling import new_cables
from planner.engine.documents.change_steps.transition import RACK, only_node
from planner.engine.documents.content.steps import Caution, Instruction
from planner.engine.schema import OldHost
from planner.engine.vm_moves.choices import source_platform

RELABEL = "prepare-server"


def free_host(
    plan: Plan, change: ChangePlan, task: Task, work: EmptyHost | ReuseHost
) -> Iterator[Step]:
    """Yield the steps from the client's approval until the host is empty, masked and off."""
    approval = once(
        f"Get the approval to erase {work.host.name}",
        DESK,
        key="approve-erasure",
        how=_approval_actions(plan, change, task, work),
        expected="The restore has succeeded, and you have the client's written approval.",
    )
    yield replace(approval, facts=(("Rollback", task.way_back),))
    if source_platform(plan) == "vmware":
        yield from empty_esxi_host(plan, task)
        return
    yield from empty_standalone_host(plan, task, work)
    if (
        isinstance(work, ReuseHost)
        and work.host.in_domain is not False
        and is_delegated(change, task)
    ):
        yield access.remove_delegation(
            with_hosts(plan, work.cluster_before, [work.host.name]), is_last=work.is_last_host
        )
    yield disconnect_host(work.host, work.node.name)


def is_delegated(change: ChangePlan, task: Task) -> bool:
    """Return whether live migration from the existing hosts has been set up before a task."""
    has_begun = any(wave.number < task.number for wave in change.waves)
    return has_begun and needs_delegation(change)


def _approval_actions(
    plan: Plan, change: ChangePlan, task: Task, work: EmptyHost | ReuseHost
) -> Iterator[Instruction]:
    yield Caution(f"Everything on {work.host.name} will be lost. {task.risk}".rstrip())
    if isinstance(work, ReuseHost) and work.ends_rollback_of:
        wait = "Wait until the client has accepted every VM that has been migrated"
        if work.wait:
            last = [wave for wave in change.waves if wave.key in work.ends_rollback_of][-1]
            wait += f", and for at least {work.wait} after “{last.title}”"
        yield f"{wait}."
    yield (
        f"Check that every VM that has run on {work.host.name} has a backup from where it runs "
        "now. Restore one without a network, from a repository that does not depend on this host."
    )
    if keeps_controller_outside(plan):
        yield OUTSIDE_CONTROLLER
    yield "Check that the parts, cables, drivers, installation media and licenses are on site."
    yield f"Explain the risk and the rollback to the client, and ask to erase {work.host.name}."


def refit_server(plan: Plan, work: EmptyHost | ReuseHost) -> Iterator[Step]:
    """Yield the work on the hardware. Its cables are those of the finished cluster."""
    host, node = work.host, work.node
    is_renamed = not keeps_name(host.name, node.name)
    new_name = f" The following steps call it {node.name}." if is_renamed else ""
    yield once(
        f"Relabel {host.name} as {node.name}"
        if is_renamed
        else f"Identify {host.name} in the rack",
        RACK,
        key=RELABEL,
        how=(
            f"Find {host.name} by its serial number, and check that it is off.{new_name}",
            _boot_action(host),
            f"Give the BMC the address {node.management_address}."
            if node.management_address
            else "",
        ),
        expected="The remote console opens, and shows the same serial number.",
    )
    yield from install_server_parts(only_node(plan, node))
    yield once(
        f"Cable {node.name}",
        RACK,
        key="rack-server",
        how=(
            "Connect and label these cables. Leave those that carry only storage traffic unplugged "
            "until Windows is installed.",
            new_cables(plan, node.name),
            "Unplug the host's other network cables except the BMC's, so that no spare port gets "
            "an address.",
            "Connect its power supplies to different power feeds."
            if len(node.power_feeds) > 1
            else "",
        ),
        expected="Every connected port has a link once the server is on.",
    )


def _boot_action(host: OldHost) -> str:
    if needs_boot_drives(host):
        return "Install the new boot drives, mirror them, and put them first in the boot order."
    if host.boot_device == "san":
        return "Have a new, empty boot LUN presented to it, and connect one path to it for Setup."
    return "Note which drive it boots from, so that you can delete its partitions in Setup."


def with_storage_cables(plan: Plan, steps: Iterable[Step], nodes: Sequence[str]) -> Iterator[Step]:
    """Yield the installation, with the kept ``nodes`` plugged into their storage after Setup."""
    for step in steps:
        if nodes and step.key == "install-drivers":
            yield each_node(
                plan,
                "Connect the storage cables",
                key="connect-storage-cables",
                nodes=nodes,
                how="Plug in any planned cables that you left out for Setup.",
                expected="Windows lists no shared LUN yet. If it does, leave that offline, and "
                "have it masked.",
            )
        yield step
