"""Provides Get-ClusterReport.ps1, which administrators download to read a running cluster."""

import re
from dataclasses import dataclass
from functools import cache
from hashlib import sha256

from planner.engine.documents.build_steps.script_files import as_file, script_text

NAME = "Get-ClusterReport.ps1"


@dataclass(frozen=True, slots=True)
class ReportScript:
    """The cluster report script, with the version and SHA-256 hash for verifying a download."""

    name: str
    data: bytes
    version: str
    sha256: str


@cache
def report_script() -> ReportScript:
    """Return the cluster report script, which is the same for all Windows Server versions."""
    text = script_text(NAME, "2025")
    version_match = re.search(r"^\$version = '([\d.]+)'$", text, re.MULTILINE)
    if version_match is None:
        raise ValueError(f"{NAME} does not contain a version number")
    data = as_file(text)
    return ReportScript(NAME, data, version_match[1], sha256(data).hexdigest())
