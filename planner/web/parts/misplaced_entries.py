"""The consultant's notes and own steps whose place in the build plan is gone."""

from collections.abc import Iterator
from typing import NamedTuple

from django.urls import reverse

from planner.engine.documents.build_steps.own_steps import misplaced
from planner.engine.documents.work import work_stages
from planner.engine.schema import StepNote
from planner.web.parts.plan_access import OpenedPlan


class MisplacedEntry(NamedTuple):
    title: str
    text: str
    url: str


def misplaced_entries(opened: OpenedPlan) -> Iterator[MisplacedEntry]:
    """Yield the notes and own steps that wait for the user to move or delete them."""
    work = opened.plan.work
    if not work.step_notes and not work.steps:
        return
    steps = [step for stage in work_stages(opened.plan) for step in stage.steps]
    for entry in misplaced(opened.plan, steps):
        title = entry.title or entry.name
        if isinstance(entry, StepNote):
            title, text, route = f"Note on “{title}”", entry.note, "plan-steps-note"
        else:
            text, route = entry.text, "plan-steps-own"
        url = reverse(route, args=[opened.row.code], query={"name": entry.name})
        yield MisplacedEntry(title, text or "", url)
