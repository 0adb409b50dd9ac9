"""Keeps a converted migration if a file or a program for version 1.4.0 replaces its plan.

That version stored the migration outside the plan, so its documents say nothing about one.
"""

from dataclasses import replace

from planner.engine.core.editing.renaming import without_broken_references
from planner.engine.core.plan import Plan
from planner.engine.vm_moves.former_migration import has_sources, lacks_migration
from planner.models import Plan as PlanRow


def with_migration_kept(row: PlanRow, sent: Plan) -> Plan:
    if not (_was_converted(row) and lacks_migration(sent)):
        return sent
    stored = row.document
    if not stored.moves_from_hosts:
        return sent
    work = replace(
        sent.work,
        window=sent.work.window or stored.work.window,
        copy_gb_per_hour=sent.work.copy_gb_per_hour or stored.work.copy_gb_per_hour,
        waves=stored.work.waves,
        brought_forward=stored.work.brought_forward,
    )
    plan = replace(with_sources_kept(row, sent), migration=stored.migration, work=work)
    return without_broken_references(plan, stored)  # A kept host's node may be gone.


def with_sources_kept(row: PlanRow, sent: Plan) -> Plan:
    if not _was_converted(row) or has_sources(sent):
        return sent
    sources = {vm.name: vm.source for vm in row.document.vms}
    return replace(sent, vms=tuple(replace(vm, source=sources.get(vm.name)) for vm in sent.vms))


def _was_converted(row: PlanRow) -> bool:
    return row.separate_move_until >= row.client_since
