"""The timeline on the Migration page."""

import datetime
from dataclasses import dataclass
from typing import Literal, NamedTuple

from planner.change_plan import ChangePlan
from planner.offers.schedule import Calendar


class Bar(NamedTuple):
    """A row of the timeline, with the first and the last day of each of its parts."""

    name: str
    style: Literal["phase", "cutover", "kept"]
    spans: list[tuple[datetime.date, datetime.date]]

    @property
    def start(self) -> datetime.date:
        return self.spans[0][0]

    @property
    def end(self) -> datetime.date:
        return self.spans[-1][1]


@dataclass(frozen=True, slots=True)
class Timeline:
    bars: list[Bar]
    start: datetime.date
    end: datetime.date

    @property
    def days(self) -> int:
        return (self.end - self.start).days + 1

    @property
    def rows(self) -> list[tuple[Bar, list[tuple[int, int]]]]:
        """Return each bar with the offset and the length of its parts, in days."""
        return [(bar, [self._place(*span) for span in bar.spans]) for bar in self.bars]

    def _place(self, first: datetime.date, last: datetime.date) -> tuple[int, int]:
        return (first - self.start).days, (last - first).days + 1


def timeline(change: ChangePlan, proposal: Calendar | None) -> Timeline | None:
    """Return the waves below the proposal's phases, or None if the tasks have no dates."""
    spans = {
        task.number: (task.starts_on, task.ends_on)
        for task in change.tasks
        if task.starts_on and task.ends_on
    }
    if not spans:
        return None
    if proposal:
        bars = [Bar(item.phase.name, "phase", [(item.start, item.end)]) for item in proposal.phases]
    else:
        first_day, _ = spans[1]
        _, last_day = spans[change.waves[0].number - 1]
        bars = [Bar("Preparation and build", "phase", [(first_day, last_day)])]
    waves = Bar(
        "Waves", "cutover", list(dict.fromkeys(spans[task.number] for task in change.waves))
    )
    bars.append(waves)
    if change.rollback_until:
        bars.append(Bar("Rollback possible", "kept", [(waves.start, change.rollback_until)]))
    return Timeline(bars, min(bar.start for bar in bars), max(bar.end for bar in bars))
