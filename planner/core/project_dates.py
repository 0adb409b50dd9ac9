"""The few dates of an offer that the tasks depend on. Guests may see them."""

from collections.abc import Mapping
from dataclasses import asdict, dataclass
from datetime import date


@dataclass(frozen=True, slots=True)
class ProjectDates:
    """No task begins before ``start``, and one that needs a purchase begins after ``delivery``.

    Only the preparation and repairs precede ``work_from``, and no wave precedes ``waves_from``.
    Old hosts that several clusters may share are kept until ``retire_from``.
    """

    start: date
    delivery: date | None = None
    work_from: date | None = None
    waves_from: date | None = None
    retire_from: date | None = None

    def as_json(self) -> dict[str, str]:
        return {name: day.isoformat() for name, day in asdict(self).items() if day}

    @classmethod
    def from_json(cls, data: Mapping[str, str]) -> "ProjectDates":
        return cls(**{name: date.fromisoformat(text) for name, text in data.items()})
