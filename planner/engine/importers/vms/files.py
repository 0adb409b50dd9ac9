"""Reads uploaded VM exports in a subprocess with time and memory limits."""

import json
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import asdict

from planner.engine import plan_json, sandbox
from planner.engine.core.faults import InputError
from planner.engine.importers import error_messages
from planner.engine.importers.vms.column_meanings import (
    AssignedColumn,
)
from planner.engine.importers.vms.inventory import Inventory, with_separating_rules
from planner.engine.importers.vms.sheet_roles import SheetRole

MAX_BYTES = 24 * 1024 * 1024  # total for all files
LIMITS = sandbox.Limits(seconds=60, memory_mib=1024)
READER = (
    "planner.engine.importers.vms.reader"  # a separate module, so that the subprocess starts faster
)


class NotAnExportError(InputError):
    """The files contain no readable VM export. The message tells the user what to do."""


class MissingColumnsError(NotAnExportError):
    """A list can be read once its columns are assigned. ``inventory`` has them, but no VMs."""

    def __init__(self, inventory: Inventory) -> None:
        self.inventory = inventory
        (self.cause,) = inventory.notes
        super().__init__(f"{self.cause} {error_messages.RENAME}")


def read_inventory(
    *files: bytes,
    names: Sequence[str] = (),
    assigned: Iterable[AssignedColumn] = (),
    roles: Mapping[str, SheetRole] | None = None,
    limits: sandbox.Limits = LIMITS,
) -> Inventory:
    """Read a VM export from one or more files, or raise ``NotAnExportError``."""
    if sum(map(len, files)) > MAX_BYTES:
        raise NotAnExportError(size_error())
    request = {
        "sizes": [*map(len, files)],
        "names": names,
        "assigned": [*map(asdict, assigned)],
        "roles": roles,
    }
    head = json.dumps(request).encode()
    try:
        answer = sandbox.run(READER, b"".join((head, b"\n", *files)), limits)
    except sandbox.RefusedError as error:
        raise NotAnExportError(str(error)) from None
    except sandbox.OutOfMemoryError, sandbox.CrashedError:
        # The workbook library aborts its process when it runs out of memory.
        raise NotAnExportError(error_messages.OUT_OF_MEMORY) from None
    except sandbox.ChildError as error:
        raise NotAnExportError(
            f"The file could not be read. {error} {error_messages.AGAIN}"
        ) from error
    inventory = plan_json.part_from_text(Inventory, answer)
    if not inventory.machines:
        raise MissingColumnsError(inventory)
    return with_separating_rules(inventory)


def size_error() -> str:
    """Return the error message for an upload that exceeds the size limit."""
    return error_messages.TOO_LARGE.format(most=MAX_BYTES // 1024 // 1024)
