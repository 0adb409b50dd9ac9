"""Runs the rules on stored plans, with a per-process cache of the reports.

The rules are imported on first use, because every management command loads the models.
"""

from __future__ import annotations

from functools import lru_cache
from typing import TYPE_CHECKING

from planner.models.sections import ContentKey, plan_of

if TYPE_CHECKING:
    from planner.rules import Report, TeamPolicy
    from planner.rules.stages import Stage

MAX_CACHED_REPORTS = 8  # per process
Terms = tuple["TeamPolicy", str, "Stage"]  # the arguments of ``rules.check`` after the plan


@lru_cache(maxsize=MAX_CACHED_REPORTS)
def report_on(content: ContentKey, terms: Terms) -> Report:
    """Run the rules on a stored plan, and return the report, which is cached.

    ``content`` is the tuple of section digests that identifies the plan. ``terms`` holds the team
    policy, date and project stage to check it with.
    """
    from planner.rules.engine import shared_check

    policy, today, stage = terms
    return shared_check(plan_of(content), (policy, today)).for_stage(stage)
