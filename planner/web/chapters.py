"""The choice of chapters beside the button that downloads a document, which the plan remembers."""

from collections.abc import Mapping
from dataclasses import dataclass

from django.http import QueryDict

from planner.models import Plan as PlanRow
from planner.services.documents.exports import leave_out

FIELD = "chapters"  # also sent without a selected chapter


@dataclass(frozen=True, slots=True)
class ChapterChoice:
    """The chapters that documents of a plan may do without, by key, for ``_chapters.html``."""

    row: PlanRow
    chapters: Mapping[str, str]

    @property
    def left_out(self) -> list[str]:
        return [each for each in self.chapters if each in (self.row.left_out or ())]

    @property
    def summary(self) -> str:
        return f"Chapters: {len(self.left_out)} left out" if self.left_out else "Chapters: all"

    def take(self, sent: QueryDict) -> bool:
        """Remember the sent choice, if there is one; return whether it is another than before."""
        return FIELD in sent and leave_out(self.row, self.chapters, sent.getlist(FIELD))
