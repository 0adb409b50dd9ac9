"""Finds a volume's name in the paths and resource names that Windows shows for it."""

import re

SPELLINGS = tuple(
    re.compile(pattern, re.IGNORECASE)
    for pattern in (
        r"(?:^|\\)ClusterStorage\\+([^\\]+)",
        r"^\\\\[^\\]+\\([^\\]+)",  # a share
        r"^[a-z]:.*\\([^\\]+)\\?$",  # any other folder
        r"^Cluster Virtual Disk \(([^\\]+)\)$",
    )
)


def plain_volume_name(text: str) -> str:
    r"""Return "Volume1" for ``C:\ClusterStorage\Volume1``, and an ordinary name as it is."""
    unquoted = text.strip('" ').replace("/", "\\")
    for spelling in SPELLINGS:
        if match := spelling.search(unquoted):
            return match[1].strip() or text
    return text
