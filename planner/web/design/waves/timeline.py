"""The timeline on the Waves page."""

import datetime
from collections.abc import Iterator, Mapping
from dataclasses import dataclass
from typing import Literal, NamedTuple

from planner.engine.change_plan import ChangePlan
from planner.engine.offers.schedule import Calendar

Span = tuple[datetime.date, datetime.date]
UNPROTECTED = {"existing": "No failover on the hosts", "cluster": "No failover in the cluster"}


class Bar(NamedTuple):
    """A row of the timeline, with the first and the last day of each of its parts."""

    name: str
    style: Literal["phase", "cutover", "kept", "unprotected"]
    spans: list[Span]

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
    if change.keeps_hosts:
        bars += [bar for bar in _kept_host_bars(change, spans) if bar.spans]
    elif change.rollback_until:
        bars.append(Bar("Rollback possible", "kept", [(waves.start, change.rollback_until)]))
    return Timeline(bars, min(bar.start for bar in bars), max(bar.end for bar in bars))


def _kept_host_bars(change: ChangePlan, spans: Mapping[int, Span]) -> Iterator[Bar]:
    joins = [spans[task.number] for task in change.tasks if task.kind == "add_node"]
    yield Bar("Hosts become nodes", "cutover", joins)
    first_day, _ = spans[change.waves[0].number]
    if (end := change.point_of_no_return) and end.starts_on and end.starts_on >= first_day:
        yield Bar("All VMs can return", "kept", [(first_day, end.starts_on)])
    for side, name in UNPROTECTED.items():
        periods = [
            (period.starts_on, period.ends_on)
            for period in change.periods_without_failover
            if period.side == side and period.starts_on and period.ends_on
        ]
        yield Bar(name, "unprotected", periods)
