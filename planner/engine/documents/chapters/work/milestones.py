"""The dates of the project that are not those of a task."""

from collections.abc import Iterator

from planner.engine.change_plan.schedule.timetable import milestone_days
from planner.engine.documents.content.blocks import Strong, Text
from planner.engine.documents.content.document_info import DocumentInfo


def milestone_text(info: DocumentInfo) -> Iterator[Text]:
    if dates := " ".join(f"{title}: {days}." for title, days in milestone_days(info.dates).items()):
        yield Text((Strong("Project dates. "), dates))
