"""Shows in the price table how the visits for a phase's tasks add up to its days."""

from collections.abc import Iterator, Sequence
from typing import NamedTuple

from django.forms import BoundField

from planner.engine.change_plan.model import task_numbers
from planner.engine.core.grouping import by_key
from planner.engine.core.text.formatting import hours, pluralize
from planner.engine.documents.proposal.visits import Visit, VisitKind, after_hours_days

MAX_LISTED_VISITS = 12
MAX_NUMBERED_TASKS = 6
TIMES: dict[VisitKind, str] = {
    "business_hours": "Business hours",
    "after_hours": "Night or weekend",
    "vm_preparation": "Business hours",
}


class VisitLine(NamedTuple):
    work: str
    when: str
    attended: str
    days: float


class DaySum(NamedTuple):
    """The visits of one option, in billed days or hours. ``field`` overrides the second rate's."""

    key: str
    visits: Sequence[Visit]
    field: BoundField
    units_per_day: int = 1

    @property
    def days(self) -> float:
        return sum(visit.days for visit in self.visits) * self.units_per_day

    @property
    def after_hours_days(self) -> float:
        return after_hours_days(self.visits) * self.units_per_day

    @property
    def lines(self) -> Iterator[VisitLine]:
        """Yield a line for each visit or, if there are many, for those that cost the same."""
        groups = [[visit] for visit in self.visits]
        if len(groups) > MAX_LISTED_VISITS:
            groups = [*by_key(((visit.kind, visit.days), visit) for visit in self.visits).values()]
        for group in groups:
            yield VisitLine(
                work=_describe(group[0]) if len(group) == 1 else pluralize(len(group), "visit"),
                when=TIMES[group[0].kind],
                attended=hours(sum(visit.minutes for visit in group) / 60),
                days=sum(visit.days for visit in group) * self.units_per_day,
            )


def _describe(visit: Visit) -> str:
    if visit.kind == "vm_preparation":
        return "Preparing the VMs for conversion"
    if len(visit.tasks) > MAX_NUMBERED_TASKS:
        return f"{pluralize(len(visit.tasks), 'task')}, starting with task {visit.tasks[0].number}"
    titles = "; ".join(task.title for task in visit.tasks)
    return f"{task_numbers(visit.tasks).capitalize()}: {titles}"
