"""The --column option, which says what a column of a VM list means."""

import argparse
from collections.abc import Sequence

from planner.cli.files import UnusableError
from planner.engine.core.text.units import conversion_factor
from planner.engine.importers.vms.column_meanings import (
    DISK_COUNT,
    DISK_NAMES,
    SIZES,
    TOGETHER,
    UNITS,
    WITH_UNIT,
    AssignedColumn,
)
from planner.engine.importers.vms.inventory import Inventory

# The values of --column, each with its key in ``MEANINGS``.
KEYS = {
    "name": "name",
    "count": "count",
    "vcpus": "vcpus",
    "processors": "sockets",
    "cores-per-processor": "cores_per_socket",
    "memory": "memory_gib",
    "assigned-memory": "assigned_memory_gib",
    "generation": "generation",
    "configuration-version": "configuration_version",
    "startup-priority": "priority",
    "anti-affinity-group": "anti_affinity",
    "guest-os": "guest_os",
    "disks": SIZES,
    "number-of-disks": DISK_COUNT,
    "total-disk-size": TOGETHER,
    "disk-names": DISK_NAMES,
    "volumes": "disks.volume",
    "nic-names": "nics.name",
    "virtual-switches": "nics.virtual_switch",
    "vlans": "nics.vlan",
    "addresses": "nics.address",
    "cluster": "cluster",
    "current-host": "host",
    "application": "application",
    "power-state": "power",
    "is-running": "running",
    "template": "template",
    "datacenter": "datacenter",
    "firmware": "firmware",
    "physical-or-virtual": "kind",
    "disks-in-use": "used_gib",
    "cpu-average": "use.cpu_percent",
    "cpu-95th-percentile": "use.cpu_95_percent",
    "cpu-peak": "use.peak_cpu_percent",
    "memory-average": "use.memory_percent",
    "memory-95th-percentile": "use.memory_95_percent",
    "memory-peak": "use.peak_memory_percent",
    "iops": "use.iops",
    "vm-id": "instance_uuid",
    "vcenter-object-id": "mob_id",
    "ignore": "",
}
ADVICE = 'To assign a column, use --column, as in --column "HEADER=name" or "HEADER=memory:MiB".'


def add_column_option(command: argparse.ArgumentParser) -> None:
    command.add_argument(
        "--column",
        action="append",
        default=[],
        type=_parse,
        metavar="HEADER=MEANING[:UNIT]",
        help=(
            'assign a column of a VM list, as in "Mem=memory:MiB"; repeat the option for each '
            f"column (meanings: {', '.join(KEYS)})"
        ),
    )


def _parse(text: str) -> AssignedColumn:
    header, _, choice = text.rpartition("=")
    meaning, _, unit = (word.strip() for word in choice.partition(":"))
    key = KEYS.get(meaning.lower())
    if key is None or not header.strip():
        raise argparse.ArgumentTypeError(
            f"“{text}” must be HEADER=MEANING, with one of these meanings: {', '.join(KEYS)}"
        )
    if unit and key not in WITH_UNIT:
        raise argparse.ArgumentTypeError(f"{meaning} takes no unit, so remove “:{unit}”")
    if unit and not conversion_factor(unit, "GiB"):
        raise argparse.ArgumentTypeError(f"“{unit}” must be one of {', '.join(UNITS)}")
    return AssignedColumn(key, unit, " ".join(header.split()))


def check_columns(assigned: Sequence[AssignedColumn], inventory: Inventory) -> None:
    """Raise ``UnusableError`` if a --column option could not take effect."""
    columns = [column for vm_list in inventory.lists for column in vm_list.columns]
    if assigned and not columns:
        raise UnusableError(
            f"--column does not apply to the columns of {inventory.source} exports."
        )
    for assignment in assigned:
        keys = [
            column.key
            for column in columns
            if column.header.casefold() == assignment.header.casefold()
        ]
        if not keys:
            headers = ", ".join(f"“{column.header}”" for column in columns)
            raise UnusableError(
                f"--column names “{assignment.header}”, but the headers are {headers}."
            )
        # The importer may set a utilization column aside because its cells are not percentages.
        is_utilization = assignment.key.endswith("_percent")
        if assignment.key not in keys and not is_utilization:
            raise UnusableError(
                f"--column could not be applied to “{assignment.header}”. Assign each meaning "
                "once, and either vcpus or both processors and cores-per-processor."
            )


def advice_lines(inventory: Inventory) -> list[str]:
    """Return advice on the option if an ignored column could hold a size that is missing."""
    lacks_sizes = any(vm_list.may_hide_sizes for vm_list in inventory.lists)
    return [ADVICE] if lacks_sizes or (inventory.size_warnings and inventory.ignored) else []
