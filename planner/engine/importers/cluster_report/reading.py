"""Shared state and helper functions for reading a cluster report into a plan."""

from collections import Counter
from collections.abc import Callable, Collection, Iterable
from dataclasses import dataclass
from enum import StrEnum
from typing import Any

from planner.engine import plan_json
from planner.engine.core.plan import Plan
from planner.engine.core.sections import TITLES
from planner.engine.importers.cluster_report.health.results import HealthResults
from planner.engine.importers.cluster_report.report import Answers, ClusterReport

GIB = 1 << 30
Part = dict[str, Any]  # an object in the plan's JSON document


class RemarkKind(StrEnum):
    """The category of an observation from a cluster report, such as a fault or a rename."""

    FAULT = "fault"  # a planned component does not work
    MISCONFIGURED = "misconfigured"  # a setting that plans have no field for is wrong
    RENAMED = "renamed"  # a component's name differs from the plan
    NORMAL = "normal"  # differs from the plan, but does not count as a deviation
    UNREAD = "unread"  # could not be read


@dataclass(frozen=True, slots=True)
class Remark:
    """An observation from a cluster report that cannot be stored in any plan field.

    ``subject`` is the path of the plan object that it concerns. ``topic`` is a key by which the
    same observation is recognized in other reports of the cluster. ``planned`` is what the plan
    specifies instead, and ``advice`` says what to do.
    """

    kind: RemarkKind
    subject: str
    topic: str
    text: str
    planned: str = ""
    advice: str = ""


@dataclass(frozen=True, slots=True)
class UnevenValue:
    """A setting that has a single value in the plan but differs between the nodes.

    ``reported_values`` pairs each reported value with the names of the nodes that have it.
    """

    subject: str
    part: str
    field: str
    planned: Any
    reported_values: tuple[tuple[Any, tuple[str, ...]], ...]


class Reading:
    """The working state while a cluster report is read into a plan.

    It holds a mutable copy of the plan and the remarks collected so far. Values that Windows does
    not report stay as planned.
    """

    def __init__(self, report: ClusterReport, plan: Plan, *, is_new: bool) -> None:
        self.report = report
        self.cluster = report.cluster
        self.is_new = is_new
        self.planned = plan
        self.plan: Part = plan_json.document(plan)
        self.answers = {answers.name.casefold(): answers for answers in report.nodes}
        self.remarks: list[Remark] = []
        self.notes: list[str] = []  # for a new plan
        self.health = HealthResults(report.read_at.date().isoformat())
        self.uneven: list[UnevenValue] = []
        self.majority_fields: list[tuple[Part, str]] = []  # set to the most common value
        self.counts = Counter[str](dict.fromkeys(TITLES, 0))
        self.section = ""  # the key in ``counts`` for the values that are being read
        self.planned_vms: list[Part] = self.plan["vms"]
        self.vms_by_file: dict[str, set[str]] = {}  # empty if the report hides the file names
        # These map casefolded Windows names (IDs for networks) to names in the plan. NICs are also
        # keyed by node.
        self.networks: dict[str, str] = {}
        self.switches: dict[str, str] = {}
        self.volumes: dict[str, str] = {}
        self.vms: dict[str, str] = {}
        self.nics: dict[tuple[str, str], str] = {}

    @property
    def nodes(self) -> list[tuple[Part, Answers]]:
        """Return a (node, command output) pair for each of the plan's nodes that responded."""
        pairs = ((node, self.answers.get(node["name"].casefold())) for node in self.plan["nodes"])
        return [(node, answers) for node, answers in pairs if answers is not None]

    def remark(
        self,
        kind: RemarkKind,
        subject: str,
        topic: str,
        text: str,
        planned: str = "",
        advice: str = "",
    ) -> None:
        self.remarks.append(Remark(kind, subject, topic, text, planned, advice))

    def count_value(self) -> None:
        """Count one more value as read in the current section."""
        self.counts[self.section] += 1

    def put(self, part: Part, field: str, value: Any) -> None:
        """Set ``field`` of the plan object ``part`` to a value from the cluster report.

        Do nothing if the value is None, which means that it could not be read.
        """
        if value is None:
            return
        self.count_value()
        if not _same_text(part.get(field), value):
            part[field] = value

    def put_from_nodes(
        self,
        part: Part,
        field: str,
        read: Callable[[Answers], Any],
        *,
        subject: str,
        kind: str,
    ) -> None:
        """Set ``field`` of the plan object ``part`` to a setting that all nodes should share.

        ``read`` extracts the setting from one node's command output. See ``put_common`` for the
        other arguments and for nodes that disagree.
        """
        values = [(answers.name, read(answers)) for answers in self.report.nodes]
        self.put_common(part, field, values, subject=subject, kind=kind)

    def put_common(
        self,
        part: Part,
        field: str,
        values: Iterable[tuple[str, Any]],
        *,
        subject: str,
        kind: str,
    ) -> None:
        """Set ``field`` of the plan object ``part`` to the value that the nodes agree on.

        ``values`` holds (node name, value) pairs. If the nodes disagree, keep the planned value, or
        use the most common one if none is planned. Also record an ``UnevenValue`` with the object's
        path, ``subject``, and its class name, ``kind``.
        """
        nodes_by_value: dict[Any, list[str]] = {}
        for name, value in values:
            if value is not None:
                hashable_value = tuple(value) if isinstance(value, list) else value
                nodes_by_value.setdefault(hashable_value, []).append(name)
        if len(nodes_by_value) == 1:
            value = next(iter(nodes_by_value))
            self.put(part, field, list(value) if isinstance(value, tuple) else value)
        elif nodes_by_value:
            self.count_value()
            planned = part.get(field)
            by_value = tuple((value, tuple(names)) for value, names in nodes_by_value.items())
            self.uneven.append(UnevenValue(subject, kind, field, planned, by_value))
            if planned is None:
                part[field] = _most_common(nodes_by_value)
                self.majority_fields.append((part, field))


def _same_text(planned: object, value: object) -> bool:
    """Return whether both values are strings that are equal ignoring case, as in Windows."""
    are_texts = isinstance(planned, str) and isinstance(value, str)
    return are_texts and str(planned).casefold() == str(value).casefold()


def _most_common(nodes_by_value: dict[Any, list[str]]) -> Any:
    value = max(nodes_by_value, key=lambda candidate: len(nodes_by_value[candidate]))
    return list(value) if isinstance(value, tuple) else value


def find_by_name(parts: Iterable[Part], name: str | None) -> Part | None:
    """Return the object with the given name, ignoring case as Windows does, or None."""
    folded_name = (name or "").casefold()
    return next((part for part in parts if part["name"].casefold() == folded_name), None)


def free_name(name: str, parts: Collection[Part]) -> str:
    """Return a name that is unique among ``parts``, appending a number to ``name`` if needed."""
    used_names = {part["name"].casefold() for part in parts}
    number = 1
    candidate = name
    while candidate.casefold() in used_names:
        number += 1
        candidate = f"{name} ({number})"
    return candidate


def gib(size: float | None) -> float | None:
    """Convert bytes to GiB, as an integer if exact and otherwise rounded to two decimals."""
    if size is None:
        return None
    return int(size) // GIB if int(size) % GIB == 0 else round(size / GIB, 2)


def identifier(text: object) -> str:
    """Normalize a GUID for comparison by removing its braces and casefolding it."""
    return text.strip("{} ").casefold() if isinstance(text, str) else ""
