"""The chapter selection next to a document's download button, which is stored with the plan."""

from collections.abc import Mapping
from dataclasses import dataclass

from django.http import QueryDict

from planner.engine.documents.optional_chapters import CHAPTERS
from planner.models import Plan as PlanRow
from planner.services.documents.exports import leave_out
from planner.services.plans.saving import ClosedOptionError

FIELD = "chapters"  # sent even if no chapter is selected


@dataclass(frozen=True, slots=True)
class ChapterChoice:
    """The selection of optional chapters in a plan's documents, shown by ``build/_chapters.html``.

    ``chapters`` maps the key of each optional chapter to its title.
    """

    row: PlanRow
    chapters: Mapping[str, str]

    @property
    def left_out(self) -> list[str]:
        return [chapter for chapter in self.chapters if chapter in (self.row.left_out or ())]

    def take(self, form_data: QueryDict) -> bool:
        """Save the posted chapter selection, if there is one, and return whether it changed."""
        if FIELD not in form_data:
            return False
        # A closed option may still hold the project's proposal, whose chapters remain editable.
        is_build_plan = self.chapters.items() <= CHAPTERS.items()
        if is_build_plan and self.row.is_closed:
            raise ClosedOptionError
        return leave_out(self.row, self.chapters, form_data.getlist(FIELD))
