"""The context for the list of steps or tests, and for the one that is selected."""

from collections.abc import Iterator, Sequence
from typing import Any

from django.urls import reverse
from django.utils import timezone

from planner.engine.core.dates.project_dates import ProjectDates
from planner.engine.documents.build_progress import (
    Task,
    TaskGroup,
    build_state,
)
from planner.engine.documents.content.document_info import DocumentInfo
from planner.engine.documents.content.steps import prose
from planner.engine.documents.guided_steps import Guide, due_in_later_rounds
from planner.engine.documents.step_route import Route
from planner.engine.documents.step_tables import lookups
from planner.models import Action
from planner.web.build.published_steps import PublishedSteps, published_release
from planner.web.build.shown_steps import (
    ShownTask,
    shown_groups,
)
from planner.web.build.ticks import ALL, PostedStep
from planner.web.http.requests import PageRequest
from planner.web.parts.findings.plan_pages import plan_page_context
from planner.web.parts.plan_access import OpenedPlan


def list_context(
    request: PageRequest, opened: OpenedPlan, groups: Sequence[TaskGroup], page_name: str
) -> tuple[dict[str, Any], Task | None]:
    """Return the context for the list, and the selected task unless all are done."""
    tasks = [task for group in groups for task in group.tasks]
    route = Route(
        tasks, due_in_later_rounds(opened.plan, (task for task in tasks if not task.step))
    )
    after = route.find(request.GET.get("after"))
    task = route.find(request.GET.get("at")) or route.next_open(after)
    checked = set(_whole_steps(route, request.POST.getlist("done")))
    published = None
    if task and (release := published_release(opened)):
        published = PublishedSteps(opened, release, are_tests=task.step is None)
    changed = published.changed_numbers if published else set()
    shown = list(shown_groups(groups, task, checked, changed))
    context = {
        **plan_page_context(opened, opened.report),
        "page_url": reverse(page_name, args=[opened.row.code]),
        "state": build_state(groups),
        "route": route,
        "groups": shown,
        "has_checked": bool(checked),
        "group": next((group for group in shown if group.is_selected), None),
        "published": published,
    }
    return context, task


def _whole_steps(route: Route, values: list[str]) -> Iterator[str]:
    """Yield the numbers of the posted steps. A checkbox cannot stand for one of several nodes."""
    for posted in map(PostedStep.parse, values):
        task = route.find(posted.number)
        if task and (posted.place == ALL or len(task.places) == 1):
            yield task.number


def guide_context(
    request: PageRequest,
    opened: OpenedPlan,
    listed: dict[str, Any],
    task: Task,
    guide: Guide,
    dates: ProjectDates | None,
) -> dict[str, Any]:
    """Return the context for the selected task. Only one table is written, and only if needed."""
    route: Route = listed["route"]
    published: PublishedSteps | None = listed["published"]
    offered = list(lookups(opened.plan))
    text = prose(task.step.body) if task.step else ""
    named = (table.key for table in offered if any(phrase in text for phrase in table.phrases))
    key = request.GET.get("table", next(named, ""))
    lookup = next((table for table in offered if table.key == key), None)
    info = DocumentInfo(made_on=timezone.localdate().isoformat(), dates=dates)
    blocks = tuple(lookup.write(opened.plan, info)) if lookup else ()
    context: dict[str, Any] = {
        "selected": ShownTask(task),
        "guide": guide,
        "previous": route.neighbor(task, -1),
        "following": route.neighbor(task, 1),
        "wave": route.wave_for(task),
        "also_done": [ShownTask(other) for other in route.finished_with(task)],
        "is_ticked": any(not attempt.script for attempt in task.last.values()),
        "lookups": offered,
        "lookup": lookup,
        "table": blocks,
        "may_release": Action.RELEASE in opened.may and not opened.is_closed,
    }
    if published and not published.is_current:
        differs = task.number in published.changed_numbers
        old_guide = published.guide_for(task) if differs else None
        context |= {
            "differs": differs,
            "published_number": published.number_of(task),
            "published_guide": old_guide,
            "published_folds": old_guide and old_guide.folds_unlike(guide),
            "table_differs": lookup and tuple(lookup.write(published.plan, info)) != blocks,
            "dropped": published.missing_from(route.tasks),
        }
    return context
