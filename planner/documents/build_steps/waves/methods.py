"""Selects the steps that carry a wave's VMs across, between their recording and their new roles."""

from collections.abc import Iterator
from dataclasses import replace

from planner.change_plan.new_cluster.move_vms import MoveVms
from planner.documents.build_steps.model import Step
from planner.documents.build_steps.waves import arrival, attached_disks, transfer
from planner.documents.build_steps.waves.route import Route


def uses_move_vm(wave: MoveVms) -> bool:
    return wave.cause not in ("version", "domain", "handover")


def transfer_steps(route: Route, wave: MoveVms, *, is_last: bool) -> Iterator[Step]:
    """Yield the steps. The last wave also takes any VMs with disks that the plan does not show."""
    if wave.needs_shutdown:
        yield transfer.shut_down(route)
    if wave.has_attachments or is_last:
        yield replace(attached_disks.detach(route), optional=not wave.has_attachments)
    if uses_move_vm(wave):
        yield transfer.migrate(route, is_live=not wave.needs_shutdown)
    elif wave.recreates:
        yield transfer.release(route) if route.keeps_files else transfer.copy_disks(route)
        yield arrival.recreate(route)
    else:
        yield transfer.export(route)
        yield arrival.register(route)
    if wave.has_attachments or is_last:
        yield replace(attached_disks.attach(route), optional=not wave.has_attachments)
