"""Helpers that read the API's input files and write its output files."""

from os import PathLike
from pathlib import Path

FilePath = str | PathLike[str]


def content(file: FilePath | bytes) -> bytes:
    """Return the bytes of the file at a path, or ``file`` itself if it is already bytes."""
    return file if isinstance(file, bytes) else Path(file).read_bytes()


def written(made: bytes, file: FilePath | None) -> bytes:
    """Write ``made`` to ``file`` if a path is given, and return ``made``."""
    if file is not None:
        Path(file).write_bytes(made)
    return made
