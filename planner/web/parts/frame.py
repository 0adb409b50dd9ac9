"""The frame around every page of a plan: its header, its second row and a step's details."""

from collections.abc import Iterable
from functools import cached_property
from typing import NamedTuple

from django.urls import ResolverMatch
from django.utils.text import slugify

from planner.models import Action, Plan as PlanRow
from planner.services.offers.storing import current_offer
from planner.services.permissions import allowed_actions, is_member
from planner.services.plans.verdicts import report_of
from planner.services.workload.moves import has_export
from planner.web.http.requests import PageRequest
from planner.web.parts.navigation import (
    BUILD,
    COMMENTS,
    ENVIRONMENT,
    HANDOVER,
    HOME,
    ORDER,
    PROJECT,
    PROPOSAL,
    SCHEDULE,
    SHARE,
    STEPS,
    TESTS,
    Page,
    areas_of,
    trail_to,
)
from planner.web.parts.project_options import ProjectOption, project_options
from planner.web.parts.stages.job import Job
from planner.web.parts.stages.mark import Mark
from planner.web.parts.stages.page_marks import page_mark
from planner.web.parts.stages.stage_marks import stage_marks
from planner.web.parts.step_bar import Stop
from planner.web.parts.wizard_steps import first_run
from planner.web.parts.wizard_steps.step_marks import step_bar

# URL arguments that name a page that every plan has, as opposed to a record of one plan.
PAGE_ARGUMENTS = {"code", "page", "slug", "tab"}
# The routes that a read-only option does not have.
EDIT_ONLY = ("plan-workload-import", "plan-servers-library")
MAX_UNFOLDED_LETTERS = 24  # in the titles of the details that fit on a phone


class Link(NamedTuple):
    title: str
    url: str
    current: str  # the value of aria-current, or "" for the other pages
    comment_count: int = 0
    mark: Mark | None = None  # of a stage


class Frame:
    """Knows where in a project a request is, and where the user can go from there.

    ``row`` is the plan in the URL, and ``loaded_row`` is the plan that the view loaded. They differ
    on the proposal's pages, which load the project's first plan whichever option the user is in.
    A page that can be opened from several others keeps the frame of its ``origin_url``.
    """

    def __init__(
        self, request: PageRequest, match: ResolverMatch, loaded_row: PlanRow, origin_url: str
    ) -> None:
        self.request = request
        self.match = match
        self.route = match.url_name
        self.loaded_row = loaded_row
        self.is_guest = not is_member(loaded_row)
        self.viewers = vars(loaded_row).get("viewers", ())
        self.plan = self.row.document
        self.root = self.row.get_absolute_url()
        self.path = request.path.removeprefix(self.root)
        self.areas = tuple(filter(self._is_offered, areas_of(self.plan)))
        self.trail = trail_to((origin_url or request.path).removeprefix(self.root), self.areas)
        self.area = self.trail[0]
        self.page = self.trail[-1]
        self.step_page = next((page for page in self.trail if page.step), None)

    @cached_property
    def rows(self) -> list[PlanRow]:
        """Return the project's plans that the user may switch to. Guests get only their own."""
        row = self.loaded_row
        if self.is_guest or not (row.letter or row.cluster or row.is_today):
            return [row]
        rows = PlanRow.objects.visible_to(self.request.user).of_project(row)
        return list(rows.select_related("project").order_by("letter", "pk"))

    @cached_property
    def row(self) -> PlanRow:
        code = self.match.kwargs["code"]
        if code == self.loaded_row.code:
            return self.loaded_row
        return next((row for row in self.rows if row.code == code), self.loaded_row)

    @cached_property
    def is_editable(self) -> bool:
        return Action.EDIT in allowed_actions(self.loaded_row) and not self.row.is_closed

    @property
    def has_design_form(self) -> bool:
        """Return whether the user can edit the plan's values on this page."""
        is_result = self.page.step is not None and not self.page.step.has_form
        is_answer_form = self.route == "plan-questions" and "q" in self.request.GET
        is_design = any(page.step for page in self.area.pages) and not is_result
        return (is_design or is_answer_form) and self.is_editable

    def _is_offered(self, page: Page) -> bool:
        if (page.for_team and self.is_guest) or (page.for_editors and not self.is_editable):
            return False
        return page.when(self.plan) or (page is ENVIRONMENT and has_export(self.loaded_row))

    def _link(self, page: Page) -> Link:
        current = ""
        if page in self.trail:
            current = "page" if page is self.page and page.path == self.path else "true"
        comment_count = 0
        if page is COMMENTS:
            comment_count = sum(sum(row.open_comments.values()) for row in self.rows)
        return Link(page.title, self.root + page.path, current, comment_count)

    def _links(self, pages: Iterable[Page]) -> list[Link]:
        return [self._link(page) for page in pages if page is self.page or self._is_offered(page)]

    @cached_property
    def job(self) -> Job:
        return Job(self.row, self.is_guest)

    @cached_property
    def stages(self) -> list[Page]:
        """Return the header's stages. Today leaves the proposal to a change that is planned."""
        is_offered_elsewhere = self.row.is_today and self.state_links and self.area is not PROPOSAL
        hidden = (PROJECT, PROPOSAL) if is_offered_elsewhere else (PROJECT,)
        return [area for area in self.areas if area not in hidden]

    @cached_property
    def stage_links(self) -> list[Link]:
        marks = stage_marks(self.job)
        links = []
        for stage in self.stages:
            url = self.root + self._entrance(stage).path
            links.append(self._link(stage)._replace(url=url, mark=marks[stage.title]))
        return links

    def _entrance(self, stage: Page) -> Page:
        """Return the page on which a stage opens, which is where its work continues."""
        progress = self.job.progress
        if progress is None or self.job.stage.is_in_operation:
            return stage
        if stage is BUILD and self.job.is_being_built:
            return STEPS
        if stage is HANDOVER and progress.open_tests and not progress.open_steps:
            return TESTS
        return stage

    @property
    def is_home(self) -> bool:
        return self.page is HOME and not self.path

    @cached_property
    def stage_stops(self) -> list[Stop]:
        """Return the step bar of Checks, Build or Handover."""
        if self.area is PROJECT or any(page.step for page in self.area.pages):
            return []
        return [
            Stop(
                slugify(page.title),
                page.title,
                self.root + page.path,
                page_mark(page, self.job),
                page is self.page,
            )
            for page in self._pages_of(self.area)
        ]

    def _pages_of(self, stage: Page) -> list[Page]:
        pages = [page for page in stage.pages if page is self.page or self._is_offered(page)]
        return pages or [stage]

    @cached_property
    def _line(self) -> list[Page]:
        """Return the pages of all stages, in the order in which Back and Next lead through them."""
        return [page for stage in self.stages for page in self._pages_of(stage)]

    @property
    def back_link(self) -> Link | None:
        if self.page not in self._line:
            return None
        return self._link(self._line[self._line.index(self.page) - 1])

    @property
    def next_link(self) -> Link | None:
        """Return the next page, under the title of its stage if it begins one."""
        if self.page not in self._line[:-1]:
            return None
        page = self._line[self._line.index(self.page) + 1]
        stage = next(stage for stage in self.stages if page in self._pages_of(stage))
        return self._link(page)._replace(title=page.title if stage is self.area else stage.title)

    @property
    def share_link(self) -> Link:
        return self._link(SHARE)

    @cached_property
    def page_links(self) -> list[Link]:
        """Return the second row of History, Comments and Share, which leads back home."""
        if self.area is not PROJECT or self.is_home:
            return []
        return self._links(page for page in PROJECT.pages if page is not SHARE)

    @cached_property
    def detail_links(self) -> list[Link]:
        return self._links(self.step_page.pages) if self.step_page else []

    @cached_property
    def schedule_links(self) -> list[Link]:
        return self._links(SCHEDULE)

    @property
    def has_order_list(self) -> bool:
        return ORDER in self.areas

    @property
    def folds_details(self) -> bool:
        return sum(len(link.title) for link in self.detail_links) > MAX_UNFOLDED_LETTERS

    @property
    def stops(self) -> list[Stop]:
        """Return the step bar for the saved plan, whose report is cached."""
        step = self.step_page.step if self.step_page else None
        unvisited = first_run.unvisited(self.loaded_row)
        return step_bar(step, report_of(self.loaded_row, self.plan), unvisited)

    @property
    def downloads_proposal(self) -> bool:
        return self.area is PROPOSAL and current_offer(self.loaded_row) is not None

    @property
    def proposal_download_label(self) -> str:
        """After an acceptance, the draft is a revision and not what the client ordered."""
        is_accepted = self.job.sale is not None and "accepted" in self.job.sale.dates
        return "Download draft" if is_accepted else "Download proposal"

    def url_in(self, other: PlanRow) -> str:
        """Return the URL of this page in another option, or else of the nearest page it has."""
        is_shared = self.match.kwargs.keys() <= PAGE_ARGUMENTS and self.request.method != "POST"
        if other.is_closed and self.route in EDIT_ONLY:
            path = (self.step_page or self.area).path
        elif is_shared and self.page is not self.step_page:  # Tasks differ between the options.
            path = self.path
        else:
            path = self.page.path
        return other.get_absolute_url() + path

    @cached_property
    def option_links(self) -> list[tuple[ProjectOption, str]]:
        """Return this page of each option or cluster, if there are several to choose from."""
        if self.row.is_today:
            return []
        options = project_options(self.rows, is_guest=self.is_guest)
        if len(options) < 2:
            return []
        return [(option, self.url_in(option.row)) for option in options]

    @property
    def option(self) -> ProjectOption:
        return next(option for option, _ in self.option_links if option.row == self.row)

    @cached_property
    def state_links(self) -> list[Link]:
        """Return this page of Today and of a planned change, if the project has both."""
        today = next((row for row in self.rows if row.is_today), None)
        planned: PlanRow | None = self.row
        if self.row.is_today:
            planned = next((row for row in self.rows if not (row.is_today or row.is_closed)), None)
        if not (today and planned):
            return []
        return [
            Link(title, self.url_in(row), "true" if row == self.row else "")
            for title, row in (("Today", today), ("Planned", planned))
        ]
