"""The facts from which the marks of a job's stages follow, as far as a user may know them."""

from dataclasses import dataclass
from functools import cached_property

from planner.engine.rules.stages import STAGES, Stage
from planner.models import Plan as PlanRow
from planner.services.plans.design_state import (
    DesignState,
    describes_cluster,
    design_state,
    question_counts,
)
from planner.services.projects.plan_stage import (
    NEXT_MILESTONE,
    PlanStage,
    is_published_as_built,
    plan_stage,
    public_stage,
)
from planner.services.projects.progress import Progress
from planner.services.projects.status import ProjectStatus
from planner.services.projects.status_cache import status_of


@dataclass(frozen=True)
class Job:
    """The work on one plan. Every page shows its marks, so all that it reads is cached."""

    row: PlanRow
    is_guest: bool

    @cached_property
    def stage(self) -> PlanStage:
        return public_stage(self.row) if self.is_guest else plan_stage(self.row)

    @cached_property
    def design(self) -> DesignState:
        return design_state(self.row)

    @property
    def is_description(self) -> bool:
        return describes_cluster(self.row)

    @cached_property
    def _status(self) -> ProjectStatus:
        return status_of(self.row.project)

    @cached_property
    def sale(self) -> ProjectStatus | None:
        """Return the project's status, unless the user is a guest or the option was not chosen."""
        return None if self.is_guest or self.stage.is_not_chosen else self._status

    @property
    def is_closed(self) -> bool:
        return self.sale is not None and self.sale.closed_at is not None

    @cached_property
    def progress(self) -> Progress | None:
        """Return the plan's own results, which guests see too, or None until there are any."""
        progress = self._status.progress.get(self.row.pk)
        has_results = progress and (progress.has_begun or progress.validation)
        return progress if has_results or self.stage.is_in_operation else None

    @property
    def has_begun(self) -> bool:
        return self.progress is not None and self.progress.has_begun

    @property
    def is_being_built(self) -> bool:
        has_open_steps = self.progress is not None and self.progress.open_steps > 0
        return self.has_begun and has_open_steps and not self.is_past_build

    @property
    def clusters(self) -> dict[int, Progress]:
        """Return the progress of all that goes into operation together, by plan ID."""
        if self.sale and self.sale.cluster_ids and self.sale.progress:
            return {plan_id: self.sale.progress[plan_id] for plan_id in self.sale.cluster_ids}
        return {self.row.pk: self.progress} if self.progress else {}

    @cached_property
    def is_past_build(self) -> bool:
        """Return whether the cluster is built, whether or not its steps were recorded."""
        return self.stage.is_built or is_published_as_built(self.row)

    @cached_property
    def questions(self) -> dict[str, int]:
        """Return the number of open questions by the milestone at which they are due."""
        sale = self.sale
        acceptance = ""
        if sale and sale.option:
            acceptance = f"{sale.proposal_id} {sale.dates['accepted']}"
        return question_counts(self.row, acceptance, is_bought=self.stage.is_bought)

    @property
    def milestone(self) -> Stage | None:
        return NEXT_MILESTONE.get(self.stage)

    @cached_property
    def due_count(self) -> int:
        """Return how many questions need an answer before the next milestone."""
        if self.milestone is None:
            return 0
        return sum(self.questions.get(due, 0) for due in STAGES[: STAGES.index(self.milestone) + 1])
