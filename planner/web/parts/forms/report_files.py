"""Tells an uploaded cluster report from a Test-Cluster report, and reads the latter."""

from pathlib import PurePath
from typing import Any

import webencodings

from planner.engine.validation.report import ValidationReport
from planner.engine.validation.report_files import reader

ENDINGS = (".htm", ".html", ".mht", ".mhtml", ".xml")  # of a validation report
REPORT_TYPES = ",".join((*ENDINGS, ".json"))
WRONG_ENDING = (
    "The report must be an .htm, .mht or .xml file created by Test-Cluster, or a .json file "
    "created by Get-ClusterReport.ps1."
)


def is_json(file: Any) -> bool:
    """Return whether a file is named like JSON or begins like it."""
    start, _ = webencodings.decode(file.read(64), "utf-8")
    file.seek(0)
    return bool(file.name.lower().endswith(".json") or start.lstrip().startswith("{"))


def read_validation_file(file: Any) -> tuple[bytes, ValidationReport]:
    """Return the file's bytes and its results, or raise ``NotAReportError``."""
    data = file.read(reader.MAX_BYTES + 1)
    is_packed = data.startswith((reader.PDF_START, *reader.ARCHIVE_STARTS))  # The reader says so.
    if PurePath(file.name).suffix.lower() not in ENDINGS and not is_packed:
        raise reader.NotAReportError(WRONG_ENDING)
    return data, reader.report_from_file(data)
