"""Data classes for the result of comparing a running cluster with its plan.

Pages, documents and the JSON output all use them.
"""

from collections.abc import Iterable, Mapping
from dataclasses import dataclass, field, fields
from typing import Any

from planner.engine.importers.cluster_report.hardware import HardwareItem
from planner.engine.rules import Level

FORMAT = "cluster-deviations/1"
NOT_VISIBLE = (
    "Windows does not report cabling, switch ports, racks, power, storage array internals, NIC "
    "firmware or certification status. Verify these items separately."
)


@dataclass(frozen=True, slots=True)
class ChangedValue:
    """A reference to a plan value that is different on the running cluster.

    ``subject`` is the path of an object, and ``field`` is one of its fields. ``field`` is "" if the
    whole object is missing from the plan or from the cluster. ``new_name`` is set if the object was
    renamed.
    """

    subject: str
    field: str = ""
    new_name: str = ""


@dataclass(frozen=True, slots=True)
class Deviation:
    """A difference between cluster and plan that must be fixed or copied into the plan.

    ``key`` identifies the deviation across reports, regardless of the values. ``planned`` is the
    value in the plan, or "" if it has none. ``values`` are the values to copy into the plan, and
    are empty if plans have no field for the deviation. Either ``command`` or the build script
    ``script`` corrects the cluster. ``since`` is the time of the first of the consecutive reports
    that contain the deviation.
    """

    key: str
    level: Level
    text: str
    planned: str
    consequence: str
    subject: str
    values: tuple[ChangedValue, ...] = ()
    rules: tuple[str, ...] = ()
    script: str = ""
    command: str = ""
    since: str = ""

    @property
    def needs_action(self) -> bool:
        return self.level is not Level.ADVICE


@dataclass(frozen=True, slots=True)
class Note:
    """An informational line in a cluster comparison, with optional ``advice`` on what to do."""

    key: str
    text: str
    advice: str = ""


@dataclass(frozen=True, slots=True)
class AsBuilt:
    """The result of comparing a running cluster with its plan.

    ``deviations`` start with the current faults, and are then sorted by severity. ``found`` lists
    findings about values that the plan left unset, and ``better`` lists findings of the plan that
    do not apply to the cluster.
    ``equal`` counts the values that match the plan, by section, and ``new_values`` counts those
    that only the cluster has. ``doubts`` are reasons why the report may describe a different
    cluster. ``solved`` lists the deviations resolved since the previous report, which was collected
    at ``previous``.
    """

    cluster: str
    read_at: str
    deviations: tuple[Deviation, ...] = ()
    found: tuple[Note, ...] = ()
    better: tuple[Note, ...] = ()
    normal: tuple[Note, ...] = ()
    not_read: tuple[Note, ...] = ()
    equal: Mapping[str, int] = field(default_factory=dict)
    new_values: int = 0
    doubts: tuple[str, ...] = ()
    previous: str = ""
    solved: tuple[Note, ...] = ()
    hardware: tuple[HardwareItem, ...] = ()

    @property
    def counts(self) -> dict[str, int]:
        """Return the number of deviations at each level, worst level first."""
        levels = [deviation.level for deviation in self.deviations]
        return {str(level): levels.count(level) for level in Level if level in levels}

    def is_new(self, deviation: Deviation) -> bool:
        """Return whether there is a previous report and it did not contain ``deviation``."""
        return bool(self.previous) and deviation.since == self.read_at

    def as_json(self) -> dict[str, Any]:
        """Return the comparison as a JSON object in the ``cluster-deviations/1`` format."""
        return {
            "format": FORMAT,
            "cluster": self.cluster,
            "read_at": self.read_at,
            "counts": self.counts,
            "deviations": _objects(self.deviations),
            "found": _objects(self.found),
            "better": _objects(self.better),
            "normal": _objects(self.normal),
            "not_read": _objects(self.not_read),
            "not_visible": NOT_VISIBLE,
            "equal": dict(self.equal),
            "doubts": list(self.doubts),
            "previous": self.previous,
            "solved": _objects(self.solved),
        }


def _objects(items: Iterable[Deviation | Note]) -> list[dict[str, Any]]:
    return [
        {
            attribute.name: _plain(getattr(item, attribute.name))
            for attribute in fields(item)
            if attribute.name != "values"
        }
        for item in items
    ]


def _plain(value: Any) -> Any:
    return list(value) if isinstance(value, tuple) else str(value)
