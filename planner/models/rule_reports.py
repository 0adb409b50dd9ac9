"""Runs the rules on stored plans, with a per-process cache of the reports.

The rules are imported on first use, because every management command loads the models.
"""

from __future__ import annotations

from functools import lru_cache
from typing import TYPE_CHECKING, cast

from django.utils import timezone

from planner.core.lifecycle import last_lifecycle_change
from planner.core.plan import Plan
from planner.models.sections import ContentKey, plan_of

if TYPE_CHECKING:
    from planner.models.plans import Plan as PlanRow
    from planner.rules import Report, TeamPolicy
    from planner.rules.stages import Stage

KEPT = 8  # cached reports per process
Terms = tuple["TeamPolicy", str, "Stage"]  # the arguments of ``rules.check`` after the plan


def verdict_terms(row: PlanRow, plan: Plan) -> Terms:
    """Return the team policy, date and project stage with which to check a plan.

    The date is today if the acceptance of any finding has an expiry date. Otherwise it is the last
    date on which a Windows Server version's support status changed, because findings have been the
    same since then.
    """
    from planner.rules import TeamPolicy

    today = timezone.localdate().isoformat()
    ends = any(each.until for each in plan.accepted)
    day = today if ends else last_lifecycle_change(today)
    return TeamPolicy.from_json(row.team.policy or {}), day, cast("Stage", row.stage)


@lru_cache(maxsize=KEPT)
def report_on(content: ContentKey, terms: Terms) -> Report:
    """Run the rules on a stored plan, and return the report, which is cached.

    ``content`` is the tuple of section digests that identifies the plan. ``terms`` holds the team
    policy, date and project stage to check it with.
    """
    from planner import rules

    return rules.check(plan_of(content), *terms)
