"""Determines what a host's turn does to the VMs, and what the order assumes."""

from collections.abc import Iterator

from planner.engine.change_plan.effects.effect import Effect, stopping
from planner.engine.change_plan.kept_hosts.site import Site
from planner.engine.change_plan.kept_hosts.work import EmptyHost, ReuseHost
from planner.engine.change_plan.model import Confirmation
from planner.engine.change_plan.new_cluster.wave_timing import StopCause
from planner.engine.change_plan.new_cluster.wording import STOP_REASONS
from planner.engine.core.text.formatting import join_names, pluralize
from planner.engine.schema import OldHost
from planner.engine.vm_moves.appliances import possible_appliances
from planner.engine.vm_moves.choices import source_platform

REASONS_BETWEEN_HOSTS: dict[StopCause, str] = STOP_REASONS | {
    "version": "The other host runs a version of Windows Server that may not import the VMs, so "
    "each is shut down and created again with its disks.",
    "domain": "Live migration needs both hosts in a domain, so each VM is shut down and exported.",
    "generation": "The other host's processors lack features, so a running VM cannot move there.",
}


def emptying_effect(site: Site, work: EmptyHost | ReuseHost) -> Effect:
    host = work.host
    if not work.moves:
        return Effect("none", f"No VM that the client keeps is left on {host.name}.")
    if causes := {move.vm: move.cause for move in work.moves if move.cause}:
        reasons = dict.fromkeys(REASONS_BETWEEN_HOSTS[cause] for cause in causes.values())
        return stopping(site.plan, causes, " ".join(reasons))
    targets = sorted({move.target for move in work.moves})
    room = f"The VMs of {host.name} fit on {join_names(targets)}"
    if site.is_clustered:
        return Effect("none", f"{room}, and vMotion moves them while they run.")
    if names := [name for name in (host.name, *targets) if not _is_described(site.hosts[name])]:
        return Effect(
            "unknown",
            f"{room}. To confirm that they move while they run, enter the Windows Server version, "
            f"domain membership and processor of {join_names(names)} on the Nodes step.",
        )
    return Effect("none", f"{room}, and move there with their disks while they run.")


def _is_described(host: OldHost) -> bool:
    return bool(host.windows_server and host.in_domain and host.processor and host.processor.model)


def order_assumptions(site: Site) -> Iterator[Confirmation]:
    if site.unlocated:
        yield Confirmation(
            "vm-locations",
            f"The VMs run on the hosts that the tasks show. The plan does not name the host of "
            f"{pluralize(len(site.unlocated), 'VM')}, so it assumes an even spread.",
            "List the VMs on each host. If they differ, import an inventory with each VM's host.",
        )
    has_appliances = site.appliances or possible_appliances(site.plan)
    if source_platform(site.plan) == "vmware" and not has_appliances:
        yield Confirmation(
            "vcenter-memory",
            "The existing hosts run only the plan's VMs, so any vCenter runs elsewhere.",
            "Otherwise, add a VM named vCenter to the plan, so that its memory is counted. Add any "
            "missing backup server or conversion tool too.",
        )
