"""The preview of a change to a plan that people already rely on, before the change is saved.

An *option* is an alternative plan in the same project, such as Option B. The options share one
workload, so a change to the VMs is carried over to the others.
"""

from dataclasses import dataclass
from functools import cached_property
from typing import Any

from planner.engine.comparison.changed_values import changed_values
from planner.engine.core.editing.assumptions import is_assumed
from planner.engine.core.editing.value_changes import changes
from planner.engine.core.plan import Plan
from planner.engine.designer.answering import replaces_entered_values
from planner.engine.designer.changes.running_cluster import is_description
from planner.engine.designer.questions.answers import Answers
from planner.engine.designer.shared_workload import follow_workload, has_same_workload
from planner.engine.rules import check
from planner.models import Plan as PlanRow
from planner.services.offers.options import letter_to_add
from planner.services.offers.storing import current_offer
from planner.services.plans.built_clusters import empty_change, is_built
from planner.services.plans.designing import is_committed
from planner.services.plans.later_projects import latest_today
from planner.services.plans.shared_changes import PlanChange, open_options
from planner.services.plans.verdicts import verdict_terms
from planner.web.design.review.change_phrases import describe_changes
from planner.web.design.review.change_summary import ChangeSummary, summarize_change
from planner.web.design.wizard.draft import Draft
from planner.web.http.requests import PageRequest
from planner.web.parts.findings.change_preview import ChangePreview, preview_changes
from planner.web.parts.plan_access import OpenedPlan

REDESIGNS = frozenset(
    {
        "nodes",
        "cards",
        "ports",
        "storage",
        "storage_cabling",
        "switches",
        "controllers",
        "hba_ports",
    }
)


@dataclass(frozen=True)
class Review:
    """A valid draft's ``answers`` and its resulting ``plan``, compared with the saved plan."""

    request: PageRequest
    opened: OpenedPlan
    draft: Draft
    answers: Answers
    plan: Plan
    is_only_a_fix: bool = False  # No answer has changed.

    @cached_property
    def is_relied_on(self) -> bool:
        return bool(current_offer(self.opened.row)) or is_committed(self.opened.row)

    @cached_property
    def has_nothing_to_lose(self) -> bool:
        """Return whether the change replaces no entered value, and nobody relies on the design."""
        return not (self.is_relied_on or replaces_entered_values(self.opened.plan, self.plan))

    @property
    def is_anything_at_stake(self) -> bool:
        """Return whether people rely on the design, or a value besides the edited ones is lost.

        A value is lost if typing the former answers again would not bring it back.
        """
        if self.is_relied_on or any(is_committed(option.row) for option in self.options):
            return True
        if self.has_nothing_to_lose:
            return False
        if _moves_entered_addresses(self.opened.plan, self.plan):
            return True
        restored = self.draft.retyped(self.plan)
        return restored is None or replaces_entered_values(self.opened.plan, restored)

    @cached_property
    def phrases(self) -> list[str]:
        if self.is_only_a_fix:
            return []
        is_unused_plan = self.has_nothing_to_lose and not self.opened.row.letter
        return describe_changes(self.draft, self.answers, is_unused_plan=is_unused_plan)

    @cached_property
    def preview(self) -> ChangePreview:
        before = self.opened.check(self.opened.plan)
        after = self.opened.check(self.plan)
        return preview_changes(before, after, self.opened.row.code)

    def _summarize(self, row: PlanRow, preview: ChangePreview) -> ChangeSummary:
        member = None if self.opened.is_guest else self.request.user
        return summarize_change(self.phrases, row, preview, priced_for=member)

    def _summarize_resizing(self) -> ChangeSummary | None:
        """Return the effects that the change would have if the hardware followed it."""
        if not self.draft.resized_plan:
            return None
        after = self.opened.check(self.draft.resized_plan)
        preview = preview_changes(self.preview.before, after, self.opened.row.code)
        return self._summarize(self.opened.row, preview)

    @property
    def has_other_client(self) -> bool:
        return self.plan.client.name != self.opened.plan.client.name

    @property
    def is_for_option(self) -> bool:
        """Return whether the user asked to save the change as another option."""
        return "as_option" in self.request.POST

    @property
    def is_for_later_change(self) -> bool:
        """Return whether the user asked to plan the edit of a built plan as a change."""
        return "as_change" in self.request.POST

    @cached_property
    def is_of_built_plan(self) -> bool:
        """Return whether a team member edits the design of a cluster that is in operation."""
        opened = self.opened
        return opened.edits_for_team and not self.has_other_client and is_built(opened.row)

    @cached_property
    def later_today(self) -> PlanRow | None:
        return latest_today(self.opened.row, self.request.user)

    @cached_property
    def later_change(self) -> PlanChange | None:
        """Return the edit as a change to the built cluster, or None if it cannot be one."""
        if not self.is_of_built_plan or self.later_today:
            return None
        before = empty_change(self.opened.plan)
        after = self.draft.repeated_on(before)
        if after is None or after == before:
            return None
        return PlanChange(self.opened.row, before, after)

    @cached_property
    def options(self) -> list[PlanChange]:
        """Return the existing options whose workload would change along with this plan's."""
        opened = self.opened
        if has_same_workload(opened.plan, self.plan):
            return []
        rows = [row for row in open_options(opened.row, self.request.user) if row != opened.row]
        if self.is_for_option:  # The opened plan then follows the new option, like the others.
            rows.insert(0, opened.row)
        followers = []
        for row in rows:
            old = row.document
            new = follow_workload(old, opened.plan, self.plan, resize=not is_committed(row))
            if new != old:
                followers.append(PlanChange(row, old, new))
        return followers

    def _effect_on(self, option: PlanChange) -> str:
        row = option.row
        before = check(option.old, *verdict_terms(row, option.old))
        after = check(option.new, *verdict_terms(row, option.new))
        preview = preview_changes(before, after, row.code)
        return self._summarize(row, preview).effect

    @property
    def is_needed(self) -> bool:
        """Return whether the change is a redesign, or affects the VMs, hardware, design or risks.

        A new option replaces nothing, so it needs a review only if it changes the workload too.
        """
        is_fresh_option = "new_option" in self.request.POST and self.opened.row.version == 1
        if self.is_for_option or is_fresh_option:
            return self.opened.edits_for_team and bool(self.options)
        if not self.is_anything_at_stake:
            return False
        changed = self.answers.changed_from(self.draft.before)
        summary = summarize_change((), self.opened.row, self.preview, priced_for=None)
        is_redesign = bool(changed & REDESIGNS) or ("vms" in changed and self.is_relied_on)
        is_worse = summary.findings.new_levels or summary.findings.spread
        has_effects = summary.hardware or summary.licenses or summary.design
        return bool(
            is_redesign or has_effects or is_worse or self.options or self.draft.resized_plan
        )

    def context(self) -> dict[str, Any]:
        opened = self.opened
        if change := self.later_change:
            return self._context_of(change)
        may_add = opened.edits_for_team and not self.has_other_client and not opened.row.is_today
        return {
            "summary": self._summarize(opened.row, self.preview),
            "resizing": None if self.is_of_built_plan else self._summarize_resizing(),
            "is_correction": is_description(self.plan),
            "outlook": self.preview,
            "differences": changed_values(opened.plan, self.plan),
            "options": [(option.row, self._effect_on(option)) for option in self.options],
            "is_for_option": self.is_for_option,
            "is_built": self.is_of_built_plan,
            "later_today": self.later_today,
            "letter": letter_to_add(opened.row) if may_add else "",
        }

    def _context_of(self, change: PlanChange) -> dict[str, Any]:
        """Describe what a later change would order. It has no proposal yet, and so no price."""
        before, after = self.opened.check(change.old), self.opened.check(change.new)
        preview = preview_changes(before, after, change.row.code)
        return {
            "summary": summarize_change(self.phrases, change.row, preview, priced_for=None),
            "outlook": preview,
            "differences": changed_values(change.old, change.new),
            "options": [],
            "letter": "",
            "is_built": True,
            "offers_change": True,
        }


def _moves_entered_addresses(before: Plan, after: Plan) -> bool:
    """Return whether a new subnet takes entered addresses along, which the step does not list."""
    replaced = [change.names for change in changes(before, after) if change.old is not None]
    if not any(names[-1] == "subnet" for names in replaced):
        return False
    return any(names[-1] == "address" and not is_assumed(before, *names) for names in replaced)
