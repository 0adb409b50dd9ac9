"""Updates the rows of the hardware models in place, so that they match a saved plan.

A row keeps its ID while its hardware is edited or renamed. The IDs also give the order of each
list, so the rows after an inserted or moved item are replaced.
"""

from collections import defaultdict
from collections.abc import Iterable
from typing import Any, TypeVar

from django.db.models import QuerySet

from planner.engine.core.editing.rename_detection import Moves, moved_paths
from planner.engine.core.grouping import by_key
from planner.engine.core.paths import Names, names_in, path
from planner.engine.core.plan import Plan
from planner.models import Hba, Nic, NicRole, Node, Plan as PlanRow, Storage
from planner.models.hardware import Component
from planner.services.plans.hardware_rows import Columns, NodeRows, hardware_rows, may_change_rows

BATCH_SIZE = 500
Row = TypeVar("Row", bound=Component)
Table = type[Component | NicRole]
NewValues = tuple[tuple[str, Any], ...]


def write_hardware(*, row: PlanRow, old: Plan | None, new: Plan) -> None:
    """Update a plan's hardware rows if a save changes any value that they record.

    If ``old`` is None, they are checked in any case. Call this inside a transaction.
    """
    if old is not None and not may_change_rows(old, new):
        return
    before = None if old is None else hardware_rows(old)
    after = hardware_rows(new)
    if before == after:
        return
    changes = _RowChanges({} if old is None else moved_paths(old, new))
    if before is None or before.nodes != after.nodes:
        _compare_nodes(changes, row, after.nodes)
    if before is None or before.storage != after.storage:
        stored = Storage.objects.filter(plan=row)
        changes.compare(Storage, stored, after.storage, ("storage", "arrays"), plan=row)
    changes.write()


class _RowChanges:
    """Collects the rows to delete, update and insert, in order to write them in bulk."""

    def __init__(self, moves: Moves) -> None:
        self.moves = moves
        self.deleted: dict[Table, list[int]] = defaultdict(list)
        self.updated: dict[tuple[Table, NewValues], list[int]] = defaultdict(list)
        self.inserted: dict[Table, list[Any]] = defaultdict(list)

    def compare(
        self,
        model: type[Row],
        stored: Iterable[Row],
        wanted: list[Columns],
        old_list: Names,
        **parent: PlanRow | Node,
    ) -> list[Row]:
        """Note the changes to one list, and return a stored or new row for each wanted one.

        ``old_list`` led to the list before the save. The stored instances keep their old values.
        """
        remaining = iter(stored)
        rows = []
        for columns in wanted:
            for row in remaining:
                if self._new_name(row, old_list).casefold() == columns["name"].casefold():
                    self._update(row, columns)
                    break
                self.deleted[model].append(row.pk)
            else:
                row = model(**parent, **columns)
                self.inserted[model].append(row)
            rows.append(row)
        self.deleted[model].extend(row.pk for row in remaining)
        return rows

    def _new_name(self, row: Component, old_list: Names) -> str:
        new_path = self.moves.get(path(*old_list, row.name).casefold())
        return names_in(new_path)[-1] if new_path else row.name

    def _update(self, row: Component, columns: Columns) -> None:
        values = []
        for field in row._meta.fields:
            if field.primary_key or field.is_relation:
                continue
            value = columns.get(field.name, field.get_default())
            if value != getattr(row, field.name):
                values.append((field.name, value))
        if values:
            self.updated[type(row), tuple(values)].append(row.pk)

    def compare_roles(self, nic: Nic, stored: list[NicRole], wanted: tuple[str, ...]) -> None:
        if tuple(role.traffic for role in stored) != wanted:
            self.deleted[NicRole].extend(role.pk for role in stored)
            self.inserted[NicRole].extend(NicRole(nic=nic, traffic=traffic) for traffic in wanted)

    def write(self) -> None:
        for model, ids in self.deleted.items():
            if ids:
                QuerySet(model).filter(pk__in=ids).delete()
        for (model, values), ids in self.updated.items():
            QuerySet(model).filter(pk__in=ids).update(**dict(values))
        for model in (Storage, Node, Hba, Nic, NicRole):  # A row needs the ID of its parent.
            QuerySet(model).bulk_create(self.inserted[model], BATCH_SIZE)


def _compare_nodes(changes: _RowChanges, row: PlanRow, wanted: list[NodeRows]) -> None:
    hbas_by_node = by_key((hba.node_id, hba) for hba in Hba.objects.filter(node__plan=row))
    nics_by_node = by_key((nic.node_id, nic) for nic in Nic.objects.filter(node__plan=row))
    roles = NicRole.objects.filter(nic__node__plan=row)
    roles_by_nic = by_key((role.nic_id, role) for role in roles)

    node_columns = [node_rows.columns for node_rows in wanted]
    nodes = changes.compare(Node, Node.objects.filter(plan=row), node_columns, ("nodes",), plan=row)
    for node, node_rows in zip(nodes, wanted, strict=True):
        old_node = ("nodes", node.name)
        stored_hbas = hbas_by_node.get(node.pk, [])
        changes.compare(Hba, stored_hbas, node_rows.hbas, (*old_node, "hbas"), node=node)
        stored_nics = nics_by_node.get(node.pk, [])
        nic_columns = [nic_rows.columns for nic_rows in node_rows.nics]
        nics = changes.compare(Nic, stored_nics, nic_columns, (*old_node, "nics"), node=node)
        for nic, nic_rows in zip(nics, node_rows.nics, strict=True):
            changes.compare_roles(nic, roles_by_nic.get(nic.pk, []), nic_rows.roles)
