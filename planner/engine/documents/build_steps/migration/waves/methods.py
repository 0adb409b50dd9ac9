"""Selects the steps that carry a wave's VMs across, between their recording and their new roles."""

from collections.abc import Iterator

from planner.engine.change_plan.new_cluster.move_vms import MoveVms
from planner.engine.documents.build_steps.migration.waves import arrival, attached_disks, transfer
from planner.engine.documents.build_steps.migration.waves.route import Route
from planner.engine.documents.build_steps.model import Step


def uses_move_vm(wave: MoveVms) -> bool:
    return wave.cause not in ("version", "domain", "handover")


def transfer_steps(route: Route, wave: MoveVms) -> Iterator[Step]:
    if wave.needs_shutdown:
        yield transfer.shut_down(route)
    if wave.has_attachments:
        yield attached_disks.detach(route)
    if uses_move_vm(wave):
        yield transfer.migrate(route, is_live=not wave.needs_shutdown)
    elif wave.recreates:
        yield transfer.release(route) if route.keeps_files else transfer.copy_disks(route)
        yield arrival.recreate(route)
    else:
        yield transfer.export(route)
        yield arrival.register(route)
    if wave.has_attachments:
        yield attached_disks.attach(route)
