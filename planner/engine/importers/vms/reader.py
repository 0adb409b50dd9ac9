"""Reads the files of a VM import, and returns their combined content.

This module runs in the subprocess that ``files`` starts.
"""

import gc
import io
import json
from collections.abc import Mapping, Sequence
from dataclasses import asdict
from hashlib import sha256
from typing import Any

from planner.engine import sandbox
from planner.engine.importers import error_messages
from planner.engine.importers.vms.column_meanings import (
    AssignedColumn,
)
from planner.engine.importers.vms.exports import group_into_exports
from planner.engine.importers.vms.host_lists import detect_host_lists
from planner.engine.importers.vms.joining import join_exports
from planner.engine.importers.vms.no_list import (
    UnreadListError,
)
from planner.engine.importers.vms.shared_disks import mark_shared_disks
from planner.engine.importers.vms.sheet_report import describe_sheets
from planner.engine.importers.vms.sheet_roles import SheetRole
from planner.engine.importers.vms.source_files import (
    SourceFile,
)
from planner.engine.importers.vms.uploads import read_upload


def inventory_as_json(request: bytes) -> bytes:
    """Parse uploaded VM exports and return their merged content as JSON.

    This runs in the subprocess. ``request`` is a line of JSON with the files' sizes and names and
    the assigned columns and roles, followed by the concatenated files. A list that lacks columns is
    returned without VMs.
    """
    line, _, body = request.partition(b"\n")
    head = json.loads(line)
    content = io.BytesIO(body)
    assigned = [AssignedColumn(**fields) for fields in head["assigned"]]
    try:
        contents = [content.read(size) for size in head["sizes"]]
        files = read_upload(contents, head.get("names", ()), assigned)
        _assign_roles(files, head.get("roles") or {})
        inventory = _inventory(files)
    except UnreadListError as error:
        inventory = {"source": "A list", "notes": [str(error)], "lists": [asdict(error.preview)]}
    return json.dumps(inventory, separators=(",", ":")).encode()


def _assign_roles(files: Sequence[SourceFile], roles: Mapping[str, SheetRole]) -> None:
    """Name each sheet, and give it the role that the user selected for that name."""
    for file in files:
        for sheet_name, use in file.uses.items():
            use.name = file.label or sheet_name
            if file.label and len(file.uses) > 1:
                use.name = f"{file.label} / {sheet_name}"
            use.key = sha256(ascii(use.name).encode()).hexdigest()[:12]
            use.assigned = roles.get(use.key)


def _inventory(files: Sequence[SourceFile]) -> dict[str, Any]:
    exports = group_into_exports(files)
    detect_host_lists(exports)
    inventory = join_exports(
        [export.inventory() for export in exports], [export.label for export in exports]
    )
    if not inventory["machines"]:
        raise sandbox.Refusal(error_messages.NO_ROWS)
    mark_shared_disks(inventory["machines"])
    describe_sheets(inventory, files, exports)
    _remove_repeated_columns(inventory)
    return inventory


def _remove_repeated_columns(inventory: dict[str, Any]) -> None:
    columns = {(column["header"], column["meaning"]): column for column in inventory["used"]}
    inventory["used"] = list(columns.values())
    inventory["ignored"] = list(dict.fromkeys(inventory["ignored"]))
    previews: dict[str, Any] = {}
    for preview in inventory.get("lists", ()):
        previews.setdefault(preview["fingerprint"], preview)
    inventory["lists"] = list(previews.values())


if __name__ == "__main__":
    gc.disable()  # saves about 10% of the run time, and the process is short-lived
    sandbox.serve(inventory_as_json)
