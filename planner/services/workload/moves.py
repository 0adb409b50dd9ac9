"""Stores a plan's migration data outside the plan: the VM export and the migration settings."""

import json
import zlib
from collections.abc import Callable
from dataclasses import dataclass, field
from datetime import datetime
from functools import lru_cache
from typing import Any

from django.db import transaction
from django.db.models import QuerySet
from django.utils import timezone

from planner.engine import plan_json
from planner.engine.core.text.client_names import same_client
from planner.engine.importers.vms.inventory import Inventory, with_separating_rules
from planner.engine.importers.vms.physical_servers import physical_servers, with_physical_servers
from planner.engine.vmware.move_settings import MoveSettings
from planner.models import Move, Plan as PlanRow, Project
from planner.services.clients.client_change import since_client_change

NO_EXPORT = Inventory("")


@dataclass(frozen=True, slots=True)
class StoredMove:
    """A plan's stored migration data: the VM export and the settings that users entered."""

    inventory: Inventory = NO_EXPORT
    settings: MoveSettings = field(default_factory=MoveSettings)
    file_name: str = ""
    read_at: datetime | None = None
    changed_at: datetime | None = None


def stored_move(row: PlanRow) -> StoredMove:
    """Return the migration data stored for a plan, or the defaults if there is none.

    An option uses the export and the settings of the project's first plan until it has its own.
    """
    moves = [move for source in _sources(row) for move in _moves_of(source)]
    if not moves:
        return StoredMove()
    # The plan's own record comes first. It may hold only settings, without an export.
    imported = next((move for move in moves if move.read_at), moves[0])
    return StoredMove(
        inventory=unpack_inventory(bytes(imported.export)) if imported.export else NO_EXPORT,
        settings=_settings(moves[0]),
        file_name=imported.file_name,
        read_at=imported.read_at,
        changed_at=max(move.changed_at for move in moves),
    )


def settings_document(row: PlanRow) -> dict[str, Any]:
    """Return the settings that apply to a plan as they are stored, including any former keys."""
    for source in _sources(row):
        if move := _moves_of(source).defer("export").first():
            return dict(move.settings)
    return {}


def has_export(row: PlanRow) -> bool:
    """Return whether a VM export from the source platform has been imported for the plan."""
    return any(_moves_of(source).filter(read_at__isnull=False).exists() for source in _sources(row))


def _sources(row: PlanRow) -> tuple[PlanRow, ...]:
    """Return the plan, followed by the project's first plan if it is an alternative to that one."""
    if row.cluster or row.is_first:
        return (row,)
    first = row.project.first_plan
    if first and same_client(first.client_name, row.client_name):
        return (row, first)
    return (row,)


def _moves_of(row: PlanRow) -> QuerySet[Move]:
    return since_client_change(Move.objects.filter(plan=row).order_by("-pk"), row)


def change_settings(row: PlanRow, change: Callable[[MoveSettings], MoveSettings]) -> None:
    """Apply ``change`` to the migration settings under a lock, preserving concurrent edits."""
    with transaction.atomic():
        locked_move = _lock_own_move(row)
        settings = change(_settings(locked_move))
        locked_move.settings = json.loads(plan_json.compact(MoveSettings, settings))
        locked_move.save(update_fields=["settings", "changed_at"])


@transaction.atomic
def store_vm_export(row: PlanRow, content: bytes, file_name: str) -> None:
    """Store a VM export, compressed by ``pack_inventory``, in place of any earlier export.

    Physical servers that were added to the earlier export by hand are kept.
    """
    move = _lock_own_move(row)
    move.export = with_entered_servers(row, content)
    move.file_name = file_name[:200]
    move.read_at = timezone.now()
    move.save()


def with_entered_servers(row: PlanRow, content: bytes) -> bytes:
    """Return a packed VM export with the stored export's manually entered servers added to it."""
    servers = physical_servers(stored_move(row).inventory)
    if not servers:
        return content
    inventory = unpack_inventory(content)
    names = {server.name.casefold() for server in physical_servers(inventory)}
    missing = [server for server in servers if server.name.casefold() not in names]
    return pack_inventory(with_physical_servers(inventory, missing)) if missing else content


def copy_move(row: PlanRow, stored: StoredMove) -> None:
    """Copy another plan's VM export and migration settings (``stored``) to the new plan ``row``.

    The copy keeps the date on which the export was imported.
    """
    Move.objects.create(
        plan=row,
        file_name=stored.file_name,
        read_at=stored.read_at,
        export=pack_inventory(stored.inventory) if stored.read_at else b"",
        settings=json.loads(plan_json.compact(MoveSettings, stored.settings)),
    )


def _lock_own_move(row: PlanRow) -> Move:
    """Lock the project's plans, and return this plan's migration record for its current client.

    A missing record is created with the settings that the plan has used so far.
    """
    PlanRow.objects.of_project(row).lock()
    Project.objects.filter(pk=row.project_id).expire_value()  # The proposal may change.
    if move := _moves_of(row).defer("export").first():
        return move
    return Move.objects.create(plan=row, settings=settings_document(row))


def pack_inventory(inventory: Inventory) -> bytes:
    """Serialize and compress a VM inventory for storage."""
    return zlib.compress(plan_json.compact(Inventory, inventory), 3)


@lru_cache(maxsize=4)  # every import page needs it, and 8,000 VMs are slow to parse
def unpack_inventory(content: bytes) -> Inventory:
    """Return the VM inventory from bytes produced by ``pack_inventory``."""
    return with_separating_rules(plan_json.part_from_text(Inventory, zlib.decompress(content)))


def _settings(move: Move) -> MoveSettings:
    return plan_json.part_from_document(MoveSettings, move.settings)
