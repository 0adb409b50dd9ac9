"""Merges several VM exports, counting a VM once even if it appears in more than one.

Each export is in the JSON form of ``importers.vms.inventory.Inventory`` that the readers return.
"""

from collections import defaultdict
from collections.abc import Iterable, Sequence
from typing import Any, NamedTuple

from planner.engine.importers.vms.sheet_roles import Document, record_repeat

# Fields that a later export may add where the first one lacks them, and their names in remarks.
FILLABLE_FIELDS = {
    "vcpus": "vCPUs",
    "memory_gib": "Memory",
    "guest_os": "Guest OS",
    "generation": "Generation",
    "disks": "Disks",
    "nics": "NICs",
    "used_gib": "Used space",
    "use": "Measured utilization",
}


def join_exports(exports: Sequence[Document], labels: Sequence[str]) -> Document:
    """Merge VM exports into one. ``labels`` holds the names of their files.

    If a VM appears in several, its first row takes precedence, unless the user prefers another.
    """
    if len(exports) == 1:
        return exports[0]
    known_vms = _KnownVms()
    for number, export in enumerate(exports, 1):
        preferred = filter(_is_preferred, export["machines"])
        known_vms.index(_Row(number, export["source"], unique_key(vm), vm) for vm in preferred)
    for number, export in enumerate(exports, 1):
        known_vms.add(number, export)
    machines = sorted(_concatenate("machines", exports), key=_is_preferred, reverse=True)
    used_exports = [export for export in exports if export["machines"]]
    periods = [export["measured"] for export in exports if export.get("measured")]
    return {
        "source": " and ".join(dict.fromkeys(export["source"] for export in used_exports)),
        "machines": machines,
        "rules": _by_name("rules", exports),
        "hosts": _by_name("hosts", exports),
        "clusters": _by_name("clusters", exports),
        "datastores": _by_name("datastores", exports),
        "unknown_traits": list(dict.fromkeys(_concatenate("unknown_traits", exports))),
        "notes": _with_labels("notes", exports, labels),
        "utilization_notes": _with_labels("utilization_notes", exports, labels),
        "size_warnings": _with_labels("size_warnings", exports, labels),
        "used": _concatenate("used", exports),
        "ignored": _concatenate("ignored", exports),
        "lists": _concatenate("lists", exports),
        "by_hand": all(export.get("by_hand") for export in used_exports),
        "measured": periods[0] if periods else "",
    }


def _is_preferred(row: Document) -> bool:
    """Return whether the user chose to use all VMs of the row's sheet."""
    return "sheet" in row and row["sheet"].assigned == "vms" and not row.get("set_aside")


def _concatenate(key: str, exports: Sequence[Document]) -> list[Any]:
    return [value for export in exports for value in export.get(key, ())]


def _with_labels(key: str, exports: Sequence[Document], labels: Sequence[str]) -> list[str]:
    """Return the notes that all exports list under ``key``, each with the name of its file."""
    return [
        f"{label}: {note}"
        for label, export in zip(labels, exports, strict=True)
        for note in export.get(key, ())
    ]


def _by_name(key: str, exports: Sequence[Document]) -> list[Document]:
    """Return the items that all exports list under ``key``, such as "hosts", as one list.

    If several items have the same name, only the first is kept.
    """
    documents: dict[str, Document] = {}
    for export in exports:
        for part in export.get(key, ()):
            documents.setdefault(part["name"], part)
    return [*documents.values()]


class _Row(NamedTuple):
    """A VM row and the file it came from. ``identifier`` is "" if the VM has only a name."""

    file: int
    source: str
    identifier: str
    machine: Document


class _KnownVms:
    """An index of the VMs in the exports read so far, used to find duplicates.

    VMs are matched by ID if both exports come from the same tool and have IDs, and otherwise by
    name. When matching by name, an earlier VM matches at most one VM per export. For example, if
    one export has two VMs named "web" and another has three, three remain.
    """

    def __init__(self) -> None:
        self.by_identifier: dict[tuple[str, str], _Row] = {}
        self.by_name: defaultdict[str, list[_Row]] = defaultdict(list)

    def add(self, file: int, export: Document) -> None:
        """Mark an export's VMs as duplicates if an earlier export has them, and index the rest."""
        new: list[_Row] = []
        matched_ids: set[int] = set()  # earlier VMs that this export has already matched
        for vm in export["machines"]:
            if vm.get("left_out") or vm.get("set_aside") or _is_preferred(vm):
                continue
            row = _Row(file, export["source"], unique_key(vm), vm)
            original = self._find_original(row, matched_ids)
            if original is None:
                new.append(row)
                continue
            matched_ids.add(id(original.machine))
            place = f"row {original.machine['row']} in {original.machine['sheet'].name}"
            vm["left_out"] = f"Duplicate of {place}"
            record_repeat(vm, [original.machine], is_same_tool=row.source == original.source)
            fill_missing_values(original.machine, vm, vm["sheet"].name)
        self.index(new)

    def index(self, rows: Iterable[_Row]) -> None:
        for row in rows:
            self.by_name[row.machine["name"].casefold()].append(row)
            if row.identifier:
                self.by_identifier[row.source, row.identifier] = row

    def _find_original(self, row: _Row, matched_ids: set[int]) -> _Row | None:
        if row.identifier and (row.source, row.identifier) in self.by_identifier:
            return self.by_identifier[row.source, row.identifier]
        for other in self.by_name.get(row.machine["name"].casefold(), ()):
            has_other_id = row.identifier and other.identifier and row.source == other.source
            if not has_other_id and other.file != row.file and id(other.machine) not in matched_ids:
                return other
        return None


def unique_key(vm: Document) -> str:
    """Return a VM's globally unique ID, or "" if its key may repeat in another vCenter.

    A key such as "/vm-42" lacks the vCenter or datacenter that normally precedes the slash.
    """
    key: str = vm.get("key", "")
    return "" if key.startswith("/") else key


def mark_repeated_vms(vms: Iterable[Document], *fields: str) -> None:
    """Leave out each row that has the ID of an earlier one, and agrees with it in ``fields``."""
    first_rows: dict[tuple[str, ...], int] = {}
    for vm in vms:
        if (key := unique_key(vm)) and not vm.get("left_out"):
            first_row = first_rows.setdefault((key, *(vm[field] for field in fields)), vm["row"])
            if first_row != vm["row"]:
                vm["left_out"] = f"Duplicate of row {first_row}"


def fill_missing_values(vm: Document, duplicate: Document, source: str) -> None:
    """Fill in the values that ``vm`` lacks from ``duplicate``, the same VM in another list.

    For each value, the VM gets a remark that it was taken from that ``source``, such as "b.csv".
    """
    if duplicate.get("together_gib") and not (vm.get("disks") or vm.get("together_gib")):
        vm["together_gib"] = duplicate["together_gib"]
        vm["remarks"] = [*vm.get("remarks", ()), f"Total disk size imported from {source}"]
    for field, label in FILLABLE_FIELDS.items():
        if duplicate.get(field) and not vm.get(field):
            if field == "disks" and vm.get("together_gib"):
                continue
            vm[field] = duplicate[field]
            vm["remarks"] = [*vm.get("remarks", ()), f"{label} imported from {source}"]
