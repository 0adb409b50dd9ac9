"""Lets a revision that only relabels a plan reuse the tasks and steps of the one before."""

from dataclasses import replace

from planner.engine.core.caching import shared_by_revisions
from planner.engine.core.plan import Plan
from planner.engine.schema import Client


def without_labels(plan: Plan) -> Plan:
    """Blank out the values that may be printed, but decide no wave, task, step or test."""
    plan = _without_project(plan)
    if plan.is_change or plan.is_existing:  # Renaming a running cluster is work.
        return plan
    cluster, witness = plan.cluster, plan.quorum.witness
    # By default, the organizational unit and the witness's share are named after the cluster.
    unit = cluster.organizational_unit
    cluster = replace(cluster, name=cluster.name and "-", organizational_unit=unit and "-")
    server = witness.path and witness.path.lstrip("\\").partition("\\")[0]
    quorum = replace(plan.quorum, witness=replace(witness, path=server))
    return _without_assumptions(replace(plan, cluster=cluster, quorum=quorum), "cluster/name")


def _without_project(plan: Plan) -> Plan:
    baseline = _without_project(plan.baseline) if plan.baseline else None
    plan = replace(plan, title="-", client=Client(), notes=None, requirements=(), baseline=baseline)
    return _without_assumptions(plan, "title")


def _without_assumptions(plan: Plan, field: str) -> Plan:
    """Leave out whether a field's value is assumed, because the first edit of it changes that."""
    others = tuple(assumption for assumption in plan.assumed if assumption.field != field)
    return replace(plan, assumed=others)


@shared_by_revisions(without_labels)
def same_work(plan: Plan) -> Plan:
    """Return a recent plan that differs only in its labels, or else ``plan`` itself.

    Its waves and steps may be calculated already. Use them for keys, counts and progress, and never
    for text that could contain a label, because the plan may be another team's.
    """
    return plan
