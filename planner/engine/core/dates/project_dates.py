"""The few dates and facts of an offer that the tasks depend on. Guests may see them."""

from collections.abc import Iterable, Mapping
from dataclasses import dataclass, fields
from datetime import date
from typing import Any, NamedTuple

# The titles are fixed, because guests must not learn what the proposal calls its phases.
MILESTONES = {
    "order": "Hardware order deadline",
    "delivery": "Delivery due",
    "build": "Build and test",
    "migration": "Migration of the VMs",
    "deployment": "Creation of the VMs",
    "handover": "Handover",
    "end": "End of the project",
}
CLIENT_VMS = "client_vms"  # in ``sold`` if the client creates a new cluster's VMs


class FinishedTask(NamedTuple):
    """A task that was recorded as done on ``day``."""

    key: str
    day: date
    is_window_over: bool


class Underway(NamedTuple):
    """Steps are being recorded, so open work cannot precede ``today``. ``begun`` has task keys."""

    today: date
    begun: tuple[str, ...]


class RecordedWork(NamedTuple):
    finished: tuple[FinishedTask, ...] = ()
    underway: Underway | None = None


OptionProgress = Mapping[str, tuple[FinishedTask, ...]]  # by cluster name, or "" for the only one
OfferProgress = Mapping[str, OptionProgress]  # by option key


def read_progress(data: Mapping[str, Mapping[str, Any]]) -> OfferProgress:
    """Return the finished tasks from their JSON, or from themselves."""
    progress = {}
    for key, clusters in data.items():
        progress[key] = {name: _read_finished(tasks) for name, tasks in clusters.items()}
    return progress


def progress_as_json(progress: OfferProgress) -> dict[str, Any]:
    data = {}
    for key, clusters in progress.items():
        data[key] = {name: _finished_as_json(tasks) for name, tasks in clusters.items()}
    return data


def _read_finished(tasks: Iterable[Any]) -> tuple[FinishedTask, ...]:
    return tuple(
        FinishedTask(key, date.fromisoformat(str(day)), is_over) for key, day, is_over in tasks
    )


def _finished_as_json(tasks: Iterable[FinishedTask]) -> list[list[object]]:
    return [[key, str(day), is_over] for key, day, is_over in tasks]


class Milestone(NamedTuple):
    """A date of the project that is not a task's. ``key`` is one of the ``MILESTONES``."""

    key: str
    first: date
    last: date

    @property
    def title(self) -> str:
        return MILESTONES[self.key]


@dataclass(frozen=True, slots=True)
class ProjectDates:
    """No task begins before ``start``, and one that needs a purchase begins after ``delivery``.

    Only the preparation and repairs precede ``work_from``, and no wave precedes ``waves_from``.
    Old hosts that several clusters may share are kept until ``retire_from``. Older proposals dated
    all work on a node after the delivery, and ``drains_from`` keeps it there.
    """

    start: date
    delivery: date | None = None
    work_from: date | None = None
    waves_from: date | None = None
    retire_from: date | None = None
    drains_from: date | None = None

    @property
    def finished(self) -> tuple[FinishedTask, ...]:
        return ()

    @property
    def milestones(self) -> tuple[Milestone, ...]:
        return ()

    @property
    def sold(self) -> tuple[str, ...] | None:
        """Return the optional parts of the work that are ours, or None if no offer says so."""
        return None

    @property
    def underway(self) -> Underway | None:
        return None

    def with_sold(self, sold: tuple[str, ...]) -> ProjectDates:
        return _CurrentDates(
            **self._days(), **self._progress(), all_milestones=self.milestones, all_sold=sold
        )

    def with_milestones(self, milestones: tuple[Milestone, ...]) -> ProjectDates:
        if not milestones:
            return ProjectDates(**self._days()).with_progress(self.finished, self.underway)
        return _CurrentDates(**self._days(), **self._progress(), all_milestones=milestones)

    def with_progress(
        self, finished: tuple[FinishedTask, ...], underway: Underway | None = None
    ) -> ProjectDates:
        if not (finished or underway):
            return self
        return _CurrentDates(**self._days(), progress=finished, open_work=underway)

    def _progress(self) -> dict[str, Any]:
        return {"progress": self.finished, "open_work": self.underway}

    def _days(self) -> dict[str, Any]:
        days = {field.name: getattr(self, field.name) for field in fields(ProjectDates)}
        return {name: day for name, day in days.items() if day}

    def as_json(self) -> dict[str, Any]:
        data: dict[str, Any] = {name: day.isoformat() for name, day in self._days().items()}
        if self.finished:
            data["finished"] = _finished_as_json(self.finished)
        if self.underway:
            data["underway"] = [str(self.underway.today), list(self.underway.begun)]
        if self.milestones:
            data["milestones"] = [list(map(str, milestone)) for milestone in self.milestones]
        if self.sold is not None:
            data["sold"] = list(self.sold)
        return data

    @classmethod
    def from_json(cls, data: Mapping[str, Any]) -> ProjectDates:
        names = data.keys() - {"finished", "underway", "milestones", "sold"}
        days = {name: date.fromisoformat(data[name]) for name in names}
        milestones = tuple(
            Milestone(key, date.fromisoformat(first), date.fromisoformat(last))
            for key, first, last in data.get("milestones", ())
        )
        finished = _read_finished(data.get("finished", ()))
        underway = None
        if "underway" in data:
            today, begun = data["underway"]
            underway = Underway(date.fromisoformat(today), tuple(begun))
        dates = cls(**days).with_progress(finished, underway).with_milestones(milestones)
        return dates.with_sold(tuple(data["sold"])) if "sold" in data else dates


@dataclass(frozen=True, slots=True)
class _CurrentDates(ProjectDates):
    """This is a class of its own, because offers store the fields of ``ProjectDates``."""

    progress: tuple[FinishedTask, ...] = ()
    open_work: Underway | None = None
    all_milestones: tuple[Milestone, ...] = ()
    all_sold: tuple[str, ...] | None = None

    @property
    def sold(self) -> tuple[str, ...] | None:
        return self.all_sold

    @property
    def milestones(self) -> tuple[Milestone, ...]:
        return self.all_milestones

    @property
    def finished(self) -> tuple[FinishedTask, ...]:
        return self.progress

    @property
    def underway(self) -> Underway | None:
        return self.open_work
