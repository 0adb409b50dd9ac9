"""API functions that analyze a plan: findings, capacity, failures, differences and price."""

from __future__ import annotations

import datetime
from collections.abc import Iterable, Mapping
from typing import TYPE_CHECKING, Any

from clusterwright.arguments import require_mapping, require_number, require_plan, wrong_type
from clusterwright.dates import Date, day_of
from clusterwright.files import FilePath, read_content
from planner.engine import rules
from planner.engine.analysis.failures import (
    FailureMatrix,
    FailureResult,
    failure_matrix,
    parse_components,
    simulate_failure,
)
from planner.engine.analysis.placement.tolerance import placement_tolerance
from planner.engine.analysis.placement.tolerance_json import PlanCapacity
from planner.engine.comparison import PlanComparison, compare_plans
from planner.engine.core.plan import Plan
from planner.engine.core.running.baseline import with_baseline
from planner.engine.rules import Report, TeamPolicy
from planner.engine.rules.policy_file import policy_from_settings, read_policy
from planner.engine.rules.stages import Stage
from planner.engine.rules.team_policy import NO_POLICY

if TYPE_CHECKING:
    from planner.engine.change_plan.overview import ChangeOverview
    from planner.engine.documents.proposal.plan_price import PlanPrice
    from planner.engine.recommendation import Recommendation

Policy = TeamPolicy | Mapping[str, Any] | FilePath


def check(
    plan: Plan,
    *,
    stage: Stage | None = None,
    date: Date | None = None,
    policy: Policy | None = None,
) -> Report:
    """Check a plan and return a report with ``verdict``, ``acceptable`` and ``findings``.

    Findings are sorted with the most severe first. ``stage`` is the project stage to check for:
    ``proposal``, ``order``, ``build`` or ``handover``. If it is given, missing values that are only
    needed at a later stage do not count against the plan. ``date`` is the day to check against,
    such as ``2026-01-31``, and defaults to today. ``policy`` is a team policy, the path of a
    policy file or a dictionary with the content of one.
    """
    return rules.check(require_plan(plan), _policy(policy), today=day_of(date), stage=stage)


def recommend(
    plan: Plan,
    *,
    date: Date | None = None,
    policy: Policy | None = None,
    decline: Iterable[str] = (),
) -> Recommendation:
    """Return the ``changes`` that resolve a plan's problems, and the improved ``plan``.

    ``remaining`` lists the problems that no change resolves, and ``select(keys)`` applies only some
    of the changes. The changes whose keys are in ``decline`` give way to the next best ones. For a
    running cluster, the improved plan has a baseline. ``date`` and ``policy`` are as for ``check``.
    """
    from planner.engine import recommendation  # loads the designer

    keys = (decline,) if isinstance(decline, str) else tuple(decline)
    return recommendation.recommend(
        require_plan(plan), _policy(policy), day_of(date), "proposal", declined=keys
    )


def changes(
    plan: Plan,
    today: Plan | None = None,
    *,
    replace: str | Iterable[str] = (),
    windows_server: str | int | None = None,
    add_nodes: int = 0,
    recommended: bool = False,
    date: Date | None = None,
) -> ChangeOverview:
    """Return the ordered ``tasks`` and the ``purchases`` of a change, and its ``plan``.

    To design the change, pass a running cluster and what the client wants. ``replace`` takes
    "servers", "array" and "switches", and ``recommended`` adds the recommended changes.

    Otherwise, ``plan`` is the changed cluster, and ``today`` is the running one. That is needed
    only if ``plan`` has no baseline, or to replace that baseline. A migration from VMware or from
    standalone hosts needs neither.

    No task is scheduled before ``date`` (default: today), unless the plan's earliest date is.
    """
    # These load the designer, the prices and the analysis.
    from planner.engine.change_plan.overview import change_overview
    from planner.engine.designer.changes.change_request import read_request
    from planner.engine.recommendation.requested_change import plan_request

    plan = require_plan(plan)
    if today is not None:
        plan = with_baseline(plan, require_plan(today, "today"))
    request = read_request(replace, windows_server, add_nodes)
    planned_on = datetime.date.fromisoformat(day_of(date))
    if request or recommended:
        planned = plan_request(plan, request, recommend, keys=None if recommended else ())
        overview = change_overview(planned.plan, planned_on=planned_on)
        return overview.with_warnings(planned.warnings)
    return change_overview(plan, planned_on=planned_on)


def capacity(plan: Plan, failures: int | None = None) -> PlanCapacity:
    """Check whether all VMs fit on the remaining nodes when ``failures`` nodes are down.

    ``failures`` defaults to the number of node failures that the plan must tolerate. If the plan
    lacks required values, ``fits`` is None and ``undecided`` lists them.
    """
    if failures is not None:
        require_number("failures", failures, whole=True)
    plan = require_plan(plan)
    return PlanCapacity.of(plan, placement_tolerance(plan, failures))


def failures(plan: Plan) -> FailureMatrix:
    """Return the effects of single and double component failures on the cluster.

    A double failure is listed if it is worse than either of its two failures alone.
    """
    return failure_matrix(require_plan(plan))


def fail(plan: Plan, *components: str, in_order: bool = False) -> FailureResult:
    """Simulate the failure of components such as ``node:HV01`` and ``nic:HV02/NIC1``.

    The components fail simultaneously. With ``in_order``, they fail one at a time and the cluster
    recovers in between.
    """
    plan = require_plan(plan)
    for component in components:
        if not isinstance(component, str):
            raise wrong_type("components", component, "strings such as node:HV01")
    return simulate_failure(plan, parse_components(plan, ",".join(components)), in_order=in_order)


def diff(
    before: Plan,
    after: Plan,
    *,
    date: Date | None = None,
    policy: Policy | None = None,
) -> PlanComparison:
    """Compare two plans and return the changes in their values, findings and verdict."""
    before = require_plan(before, "before")
    after = require_plan(after, "after")
    policy = _policy(policy)
    return compare_plans(
        check(before, date=date, policy=policy), check(after, date=date, policy=policy)
    )


def price(plan: Plan, prices: Mapping[str, float | str]) -> PlanPrice:
    """Calculate the cost of a plan's hardware and licenses.

    ``prices`` maps item names to unit prices. In the result, ``lines`` lists the items that the
    plan needs, and ``open`` names the items that have no price. ``total`` is None until every item
    has a price.
    """
    from planner.engine.documents.proposal.plan_price import price_plan  # not needed for checks

    require_mapping("prices", prices)
    return price_plan(require_plan(plan), prices)


def _policy(policy: Policy | None) -> TeamPolicy:
    if policy is None or isinstance(policy, TeamPolicy):
        return policy or NO_POLICY
    if isinstance(policy, Mapping):
        return policy_from_settings(policy)
    return read_policy(read_content(policy, "policy"))
