"""Parser for the JSON file in which Get-ClusterReport.ps1 saves a cluster's command output.

An uploaded file can contain anything, so a value of an unexpected type is treated as not read.
"""

from __future__ import annotations

import datetime
import json
from collections.abc import Iterable, Mapping
from dataclasses import dataclass
from functools import lru_cache
from typing import Any, TypeVar

from planner.engine.schema.fields import one_line

T = TypeVar("T")

FORMAT = "cluster-report/1"
MAX_BYTES = 50 * 1024 * 1024  # 64 nodes with 8,000 VMs take about 20 MiB
MAX_NODES = 64
LONGEST_TEXT = 1000
LARGEST = 1 << 62
YEARS = range(2000, 2200)
OLDEST_BUILD = 9600  # Windows Server 2012 R2
TOO_LARGE = (
    f"The file is larger than {MAX_BYTES // 1024 // 1024} MiB, which is too large for a cluster "
    "report."
)
OTHER_FILE = (
    "This file is not a cluster report. Run Get-ClusterReport.ps1 on a cluster node and upload "
    "the .json file that the script creates."
)
OTHER_FORMATS = {
    "cluster-plan/1": (
        "This file is a plan, not a cluster report. Import it from the New plan page."
    ),
    "cluster-offer/1": "This file is a client proposal, not a cluster report.",
}
UPLOAD_ORIGINAL = "Upload the original file that Get-ClusterReport.ps1 created."


class NotAClusterReportError(ValueError):
    """The file is not a usable cluster report. The message says why and what to do."""


class Values:
    """One object of Windows command output, with typed access by Windows property name."""

    def __init__(self, values: Mapping[str, Any]) -> None:
        self._values = values
        self._rows: dict[str, tuple[Values, ...] | None] = {}

    def __contains__(self, name: str) -> bool:
        return name in self._values

    def text(self, name: str) -> str | None:
        """Return a property as a single line of text, or None if it is missing or empty."""
        return _text(self._values.get(name))

    def folded(self, name: str) -> str:
        """Return a property as casefolded text for comparisons, or "" if it is missing."""
        return (self.text(name) or "").casefold()

    def number(self, name: str) -> int | float | None:
        return _number(self._values.get(name))

    def integer(self, name: str) -> int | None:
        value = self.number(name)
        return None if value is None else int(value)

    def day(self, name: str) -> datetime.date | None:
        """Return the date of a timestamp. Windows writes the year 1601 for an unknown one."""
        try:
            day = datetime.datetime.fromisoformat(self.text(name) or "").date()
        except ValueError:
            return None
        return day if day.year in YEARS else None

    def flag(self, name: str) -> bool | None:
        """Return a property as a bool, accepting booleans, numbers and words like "Enabled"."""
        value = self._values.get(name)
        if isinstance(value, str):
            return _FLAGS.get(value.strip().casefold())
        if isinstance(value, bool) or _number(value) is not None:
            return bool(value)
        return None

    def choice(self, name: str, meanings: Mapping[str | int, T]) -> T | None:
        """Return the value that ``meanings`` assigns to the enum property ``name``, or None.

        Windows may report an enum by name or by number, so ``meanings`` can have both as keys.
        """
        value = self._values.get(name)
        if isinstance(value, bool):
            return None
        if isinstance(value, str):
            value = value.strip().replace(" ", "").casefold()
            value = int(value) if value.isascii() and value.isdigit() and len(value) < 9 else value
        return meanings.get(value) if isinstance(value, str | int) else None

    def texts(self, name: str) -> tuple[str, ...]:
        return _texts(self._values.get(name)) or ()

    def rows(self, name: str) -> tuple[Values, ...] | None:
        """Return the objects that the command ``name`` returned, or None if they are unreadable.

        An empty tuple means that the command ran and returned nothing.
        """
        if name not in self._rows:
            value = self._values.get(name)
            rows = [value] if isinstance(value, dict) else value
            self._rows[name] = (
                tuple(Values(row) for row in rows if isinstance(row, dict))
                if isinstance(rows, list)
                else None
            )
        return self._rows[name]

    def find_row(self, command: str, name: str) -> Values | None:
        """Return the first object in a command's output whose Name is ``name``, in any case."""
        for row in self.rows(command) or ():
            if row.folded("Name") == name.casefold():
                return row
        return None

    def one(self, name: str) -> Values | None:
        """Return the single object that the command ``name`` returned, or None."""
        return next(iter(self.rows(name) or ()), None)


class Answers(Values):
    """The output of all commands that were run on one node, or for the cluster as a whole."""

    def __init__(self, values: Mapping[str, Any]) -> None:
        super().__init__(values)
        self.name = self.text("name") or ""
        self.problems = tuple(
            (problem.text("reading") or "", problem.text("message") or "")
            for problem in self.rows("problems") or ()
        )
        self.failed = frozenset(reading for reading, _ in self.problems)

    def has_read(self, name: str) -> bool:
        """Return whether a command ran successfully, even if its output was empty."""
        return name in self and name not in self.failed

    def all_texts(self, name: str) -> tuple[str, ...] | None:
        """Return the strings that the command ``name`` returned, or None if they are unreadable."""
        return _texts(self._values.get(name))


@dataclass(frozen=True, slots=True)
class ClusterReport:
    """A snapshot of a running cluster, taken at ``read_at`` (UTC).

    ``unreachable`` maps each node that did not respond to the Windows error message. If
    ``has_vm_names`` is false, the VM names are placeholders.
    """

    read_at: datetime.datetime
    has_vm_names: bool
    cluster: Answers
    nodes: tuple[Answers, ...]
    unreachable: Mapping[str, str]

    @property
    def name(self) -> str:
        cluster = self.cluster.one("Get-Cluster")
        return (cluster and cluster.text("Name")) or ""

    @property
    def node_names(self) -> tuple[str, ...]:
        """Return the names of all cluster nodes, including those that did not respond."""
        members = [node.text("Name") or "" for node in self.cluster.rows("Get-ClusterNode") or ()]
        names = (*members, *(answers.name for answers in self.nodes), *self.unreachable)
        # A repeated name keeps its first spelling and its last position.
        spellings = {name.casefold(): name for name in reversed(names) if name}
        return tuple(reversed(spellings.values()))


def read_cluster_report(data: bytes) -> ClusterReport:
    """Parse a cluster report, or raise ``NotAClusterReportError`` if it is not usable."""
    if len(data) > MAX_BYTES:
        raise NotAClusterReportError(TOO_LARGE)
    content = _parse_json(data)
    cluster = _answers(content.get("cluster"))
    collected = _answers(content.get("collected"))
    nodes = [answers for answers in map(_answers, _list(content.get("nodes"))) if answers.name]
    report = ClusterReport(
        read_at=_parse_timestamp(collected.text("at")),
        has_vm_names=collected.flag("vm_names") is not False,  # true if the report does not say
        cluster=cluster,
        nodes=tuple(answers for answers in nodes if "unreachable" not in answers),
        unreachable={
            answers.name: answers.text("unreachable") or "no reason was given"
            for answers in nodes
            if "unreachable" in answers
        },
    )
    if not report.name or not report.node_names:
        raise NotAClusterReportError(
            f"The report is missing the cluster name or the list of nodes. {UPLOAD_ORIGINAL}"
        )
    if len(report.node_names) > MAX_NODES:
        raise NotAClusterReportError(
            f"The report lists {len(report.node_names)} nodes, but a cluster can have no more "
            f"than {MAX_NODES}."
        )
    builds = [node.integer("BuildNumber") for node in cluster.rows("Get-ClusterNode") or ()]
    if any(build and build < OLDEST_BUILD for build in builds):
        raise NotAClusterReportError(
            f"{report.name} cannot be imported because it runs a version earlier than Windows "
            "Server 2012 R2. Enter the plan manually, or import a Test-Cluster report instead."
        )
    return report


def check_size_and_format(data: bytes) -> None:
    """Raise ``NotAClusterReportError`` if a file is too large or is not a cluster report.

    This is a quick check that does not parse the content.
    """
    if len(data) > MAX_BYTES:
        raise NotAClusterReportError(TOO_LARGE)
    if looks_like_report(data):
        return
    for format_name, message in OTHER_FORMATS.items():
        if _mentions_format(data, format_name):
            raise NotAClusterReportError(message)
    raise NotAClusterReportError(OTHER_FILE)


def looks_like_report(data: bytes) -> bool:
    """Return whether a file names the cluster report format, even if it is incomplete."""
    return _mentions_format(data, "cluster-report/")


def _mentions_format(data: bytes, format_name: str) -> bool:
    """Search the whole file, because other tools may have sorted its keys or escaped slashes."""
    plain_data = data.translate(None, delete=b"\0\\")  # UTF-16 has a NUL in every ASCII character
    return f'"{format_name}'.encode() in plain_data


def _parse_json(data: bytes) -> dict[str, Any]:
    try:
        content = json.loads(data, parse_constant=lambda _: None)
    except UnicodeDecodeError, RecursionError:
        raise NotAClusterReportError(OTHER_FILE) from None
    except json.JSONDecodeError as error:
        if not looks_like_report(data):
            raise NotAClusterReportError(OTHER_FILE) from None
        raise NotAClusterReportError(
            f"The report is incomplete or has been modified ({error.msg} at line {error.lineno}). "
            f"{UPLOAD_ORIGINAL}"
        ) from None
    except ValueError:  # a number with more digits than Python reads
        raise NotAClusterReportError(
            f"The report contains a number with too many digits. {UPLOAD_ORIGINAL}"
        ) from None
    if isinstance(content, list) and len(content) == 1:  # as ConvertTo-Json -AsArray saves it
        content = content[0]
    format_name = content.get("format") if isinstance(content, dict) else None
    if format_name != FORMAT:
        raise NotAClusterReportError(_wrong_format_message(format_name))
    return dict(content)


def _wrong_format_message(format_name: object) -> str:
    if not isinstance(format_name, str):
        return OTHER_FILE
    if format_name.startswith("cluster-report/"):
        return (
            f"The report uses the {one_line(format_name)[:40]} format, but this version of "
            f"Clusterwright supports only {FORMAT}."
        )
    return OTHER_FORMATS.get(format_name, OTHER_FILE)


def _answers(value: Any) -> Answers:
    return Answers(value if isinstance(value, dict) else {})


def _list(value: Any) -> list[Any]:
    return value if isinstance(value, list) else []


def _parse_timestamp(text: str | None) -> datetime.datetime:
    try:
        moment = datetime.datetime.fromisoformat(text or "")
    except ValueError:
        raise NotAClusterReportError(
            f"The report does not include a valid creation date. {UPLOAD_ORIGINAL}"
        ) from None
    if moment.year not in YEARS:
        raise NotAClusterReportError(
            f"The report is dated in the year {moment.year}, which cannot be right. Correct the "
            "computer's clock, then run Get-ClusterReport.ps1 again."
        )
    return moment.replace(tzinfo=moment.tzinfo or datetime.UTC).astimezone(datetime.UTC)


def _text(value: Any) -> str | None:
    if isinstance(value, str):
        return _one_line(value[:LONGEST_TEXT])
    is_number = isinstance(value, int | float) and not isinstance(value, bool)
    return str(value)[:LONGEST_TEXT] if is_number else None


@lru_cache(maxsize=1 << 14)  # large reports repeat the names of nodes and switches
def _one_line(text: str) -> str | None:
    return one_line(text) or None


def _texts(value: Any) -> tuple[str, ...] | None:
    if isinstance(value, str | int):
        value = [value]
    if not isinstance(value, list):
        return None
    texts: Iterable[str | None] = map(_text, value)
    return tuple(text for text in texts if text)


def _number(value: Any) -> int | float | None:
    if isinstance(value, str) and value.isascii() and value.isdigit() and len(value) < 19:
        value = int(value)
    if isinstance(value, bool) or not isinstance(value, int | float):
        return None
    return value if 0 <= value < LARGEST else None


_FLAGS = {
    **dict.fromkeys(("true", "1", "enabled", "yes", "on"), True),
    **dict.fromkeys(("false", "0", "disabled", "no", "off"), False),
}
