"""Reads values back from the scripts' data, so that printed commands use the same ones."""

from collections.abc import Mapping, Sequence

from planner.engine.documents.build_steps.command_line import Code, placeholder
from planner.engine.documents.build_steps.psd1 import Data, write

Entry = Mapping[str, Data]


def entries(value: Data) -> list[Entry]:
    """Return the tables in a list from the data file, or [] if the list is missing."""
    return [element for element in _items(value) if isinstance(element, Mapping)]


def texts(value: Data) -> list[str]:
    """Return the strings in a list from the data file, or [] if the list is missing."""
    return [element for element in _items(value) if isinstance(element, str)]


def gigabytes(value: Data) -> Code:
    """Return a size, or a list of sizes, with PowerShell's GB suffix."""
    if isinstance(value, list):
        return Code(", ".join(gigabytes(size).text for size in value))
    return placeholder("size") if value is None else Code(f"{write(value)}GB")


def _items(value: Data) -> Sequence[Data]:
    return value if isinstance(value, list | tuple) else ()
