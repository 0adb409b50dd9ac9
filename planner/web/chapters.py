"""The chapter selection next to a document's download button, which is stored with the plan."""

from collections.abc import Mapping
from dataclasses import dataclass

from django.http import QueryDict

from planner.models import Plan as PlanRow
from planner.services.documents.exports import leave_out

FIELD = "chapters"  # sent even if no chapter is selected


@dataclass(frozen=True, slots=True)
class ChapterChoice:
    """The selection of optional chapters in a plan's documents, shown by ``_chapters.html``.

    ``chapters`` maps the key of each optional chapter to its title.
    """

    row: PlanRow
    chapters: Mapping[str, str]

    @property
    def left_out(self) -> list[str]:
        return [each for each in self.chapters if each in (self.row.left_out or ())]

    @property
    def summary(self) -> str:
        return (
            f"Chapters: {len(self.left_out)} excluded"
            if self.left_out
            else "Chapters: all included"
        )

    def take(self, sent: QueryDict) -> bool:
        """Save the chapter selection in the POST data ``sent``, and return whether it changed.

        Return False if the data contains no selection.
        """
        return FIELD in sent and leave_out(self.row, self.chapters, sent.getlist(FIELD))
