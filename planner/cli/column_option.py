"""The --column option, which says what a column of a VM list means."""

import argparse
from collections.abc import Sequence

from planner.cli.files import UnusableError
from planner.core.units import conversion_factor
from planner.importers.vms.column_meanings import (
    MEANINGS,
    UNITS,
    WITH_UNIT,
    AssignedColumn,
)
from planner.importers.vms.inventory import Inventory

KEYS = {label.lower().removesuffix(" %").replace(" ", "-"): key for key, label in MEANINGS.items()}
KEYS["ignore"] = ""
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
    meaning, _, unit = (each.strip() for each in choice.partition(":"))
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
    columns = [column for each in inventory.lists for column in each.columns]
    if assigned and not columns:
        raise UnusableError(
            f"--column does not apply to the columns of {inventory.source} exports."
        )
    for each in assigned:
        keys = [e.key for e in columns if e.header.casefold() == each.header.casefold()]
        if not keys:
            headers = ", ".join(f"“{column.header}”" for column in columns)
            raise UnusableError(f"--column names “{each.header}”, but the headers are {headers}.")
        if each.key not in keys and not each.key.endswith("_percent"):
            raise UnusableError(
                f"--column could not be applied to “{each.header}”. Assign each meaning once, and "
                "either vcpus or both processors and cores-per-processor."
            )


def advice_lines(inventory: Inventory) -> list[str]:
    """Return advice on the option if an ignored column could hold a size that is missing."""
    return [ADVICE] if any(each.may_hide_sizes for each in inventory.lists) else []
