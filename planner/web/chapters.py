"""The chapter selection next to a document's download button, which is stored with the plan."""

from collections.abc import Mapping
from dataclasses import dataclass

from django.http import QueryDict

from planner.documents.optional_chapters import CHAPTERS
from planner.models import Plan as PlanRow
from planner.services.documents.exports import leave_out
from planner.services.plans.saving import ClosedOptionError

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
        return [chapter for chapter in self.chapters if chapter in (self.row.left_out or ())]

    def take(self, sent: QueryDict) -> bool:
        """Save the chapter selection in ``sent``, if it has one, and return whether it changed."""
        # A closed option may still hold the project's proposal, whose chapters remain editable.
        if FIELD in sent and self.row.is_closed and self.chapters == CHAPTERS:
            raise ClosedOptionError
        return FIELD in sent and leave_out(self.row, self.chapters, sent.getlist(FIELD))
