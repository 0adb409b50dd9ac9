"""What Sign-off lists: the work on each cluster, and what else the handover needs."""

from collections.abc import Iterator

from django.urls import reverse

from planner.engine.documents.build_steps.migration.beside_cluster import has_only_tasks
from planner.models import Action, Plan as PlanRow, Release, User
from planner.web.build.published_steps import published_release
from planner.web.parts.frame import Link
from planner.web.parts.navigation import FINDINGS, QUESTIONS, STEPS, TESTS, VALIDATION
from planner.web.parts.plan_access import OpenedPlan
from planner.web.parts.stages.job import Job
from planner.web.parts.stages.mark import Mark
from planner.web.parts.stages.page_marks import findings_mark, page_mark, questions_mark


def clusters_of(opened: OpenedPlan, user: User) -> list[PlanRow]:
    """Return the plans that go into operation together. A guest gets only their own."""
    if opened.is_guest or not opened.row.cluster:
        return [opened.row]
    rows = PlanRow.objects.visible_to(user).of_project(opened.row).exclude(cluster=None)
    return list(rows.select_related("team", "project").order_by("pk"))


def work_rows(clusters: list[PlanRow], *, is_guest: bool) -> Iterator[Link]:
    for row in clusters:
        job = Job(row, is_guest)
        pages = (STEPS, VALIDATION) if has_only_tasks(row.document) else (STEPS, VALIDATION, TESTS)
        for page in pages:
            title = f"{row.cluster}: {page.title}" if len(clusters) > 1 else page.title
            yield Link(title, row.get_absolute_url() + page.path, "", mark=page_mark(page, job))


def is_open(link: Link) -> bool:
    return link.mark is not None and link.mark.state not in ("done", "neutral")


def other_rows(opened: OpenedPlan, job: Job) -> Iterator[Link]:
    """Yield what is worth settling before the handover, although it does not hold that up."""
    root = opened.row.get_absolute_url()
    if (findings := findings_mark(job)).level:
        yield Link(FINDINGS.title, root + FINDINGS.path, "", mark=findings)
    if job.is_past_build and job.due_count:
        yield Link(QUESTIONS.title, root + QUESTIONS.path, "", mark=questions_mark(job))
    if not opened.row.is_planned_change:  # The as-built documentation is that of Today.
        yield _documentation(opened)


def _documentation(opened: OpenedPlan) -> Link:
    row, title = opened.row, "As-built documentation"
    url = reverse("plan-documents", args=[row.code])
    release = published_release(opened)
    if release and release.status == Release.Status.AS_BUILT:
        mark = Mark("done", f"Published as version {release.number}")
        return Link(title, f"{url}#release-{release.number}", "", mark=mark)
    if Action.RELEASE in opened.team_may and not row.is_closed:
        query = {"purpose": Release.Status.AS_BUILT}
        url = reverse("plan-documents-release", args=[row.code, row.version], query=query)
    return Link(title, url, "", mark=Mark("ahead", "Not published"))
