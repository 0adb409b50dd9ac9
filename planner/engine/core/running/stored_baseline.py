"""Decides what an option stores about Today, the project's description of the running cluster.

Whoever can open an option can read its baseline, in a file, a PDF or the REST API. What people
wrote in Today is therefore left out when the option is stored, instead of at each of those exits.
"""

from dataclasses import replace

from planner.engine.core.plan import Plan
from planner.engine.core.running.baseline import without_baseline
from planner.engine.core.running.health import without_typed_details
from planner.engine.core.running.ownership import as_today
from planner.engine.schema import Client, OwnWork


def with_shareable_baseline(plan: Plan) -> Plan:
    """Return a change whose baseline has no notes or people, and no other client or title."""
    if plan.baseline is None:
        return plan
    baseline = replace(
        plan.baseline,
        title=plan.title,
        client=replace(plan.client, contact=None),
        notes=None,
        licenses=plan.licenses,
        work=OwnWork(),
        observed=without_typed_details(plan.baseline.observed),
        requirements=tuple(
            replace(requirement, said_by=None, met=None, evidence=None)
            for requirement in plan.requirements
        ),
        accepted=tuple(
            replace(finding, reason=None, by=None) for finding in plan.baseline.accepted
        ),
    )
    return plan if baseline == plan.baseline else replace(plan, baseline=baseline)


def cluster_description(plan: Plan) -> Plan:
    """Return only what a plan says about the cluster, without the project's details."""
    return replace(
        as_today(without_baseline(plan)),
        scenario="existing_cluster",
        title="Today",
        client=Client(),
        notes=None,
        work=OwnWork(),
        requirements=(),
        accepted=(),
        observed=without_typed_details(plan.observed),
        declined_changes=(),
        licenses=None,
        assumed=tuple(assumption for assumption in plan.assumed if assumption.field != "title"),
    )


def starts_from(plan: Plan, today: Plan) -> bool:
    """Return whether the baseline of ``plan`` describes the same cluster as ``today``."""
    if plan.baseline is None:
        return False
    if plan.baseline is today:
        return True
    return cluster_description(plan.baseline) == cluster_description(today)
