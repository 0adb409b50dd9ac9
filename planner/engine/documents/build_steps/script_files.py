"""Loads the build scripts, which are static and read all plan values from a data file.

Scripts can contain version-specific blocks. ``#since 2016`` starts a block for Windows Server 2016
and later, ``#before 2016`` starts one for earlier versions, and ``#end`` closes either.
"""

import re
from functools import cache
from pathlib import Path

from planner.engine.core.plan import VERSIONS, at_least
from planner.engine.schema.fields import Version

FOLDER = Path(__file__).parent / "scripts"
COMMON = "Common.ps1"
BUILD_NODE = "Build-node.ps1"
PROTECT_HOSTS = "Protect-hosts.ps1"  # only in the kit of a plan with kept hosts
# The scripts that are in every kit and belong to no step.
SHARED = (BUILD_NODE, "Check-prerequisites.ps1", COMMON)
CONDITION = re.compile(r"#(?P<word>since|before) (?P<version>\w+)")


@cache
def script_text(name: str, version: Version) -> str:
    """Return a script's text with only the blocks that apply to a Windows Server version."""
    lines: list[str] = []
    open_blocks: list[bool] = []  # whether each of the enclosing blocks applies
    for line in (FOLDER / name).read_text(encoding="utf-8").splitlines():
        if condition := CONDITION.fullmatch(line):
            open_blocks.append(_applies(condition, version))
        elif line == "#end":
            open_blocks.pop()
        elif all(open_blocks):
            lines.append(line)
    if open_blocks:
        raise ValueError(f"{name} has a #since or #before block without a matching #end")
    return "\n".join([*lines, ""])


def _applies(condition: re.Match[str], version: Version) -> bool:
    boundary = next(candidate for candidate in VERSIONS if candidate == condition["version"])
    if condition["word"] == "since":
        return at_least(version, boundary)
    return not at_least(version, boundary)


def as_file(text: str) -> bytes:
    """Encode text with CRLF line endings for old editors and a UTF-8 BOM for Windows PowerShell."""
    return text.replace("\n", "\r\n").encode("utf-8-sig")
