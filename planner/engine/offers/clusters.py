"""Support for a proposal option that consists of several clusters, each with its own plan."""

from collections.abc import Mapping
from dataclasses import dataclass, fields

from planner.engine import plan_json
from planner.engine.core.plan import Plan


@dataclass(frozen=True, kw_only=True)
class PlanOfClusters(Plan):
    """A combined plan for a proposal option that consists of several clusters.

    ``by_cluster`` lists each cluster's name and plan in order. The other fields come from the first
    plan, except that ``vms`` holds the VMs of all clusters.
    """

    by_cluster: tuple[tuple[str, Plan], ...]


def clusters_of(plan: Plan) -> tuple[tuple[str, Plan], ...]:
    """Return an option's (cluster name, plan) pairs. A single-cluster plan has the name ""."""
    return plan.by_cluster if isinstance(plan, PlanOfClusters) else (("", plan),)


def plan_of_clusters(plans: Mapping[str, Plan]) -> Plan:
    """Combine the plans of an option's clusters into one, or return the only plan unchanged."""
    first, *others = plans.values()
    if not others:
        return first
    values = {field.name: getattr(first, field.name) for field in fields(Plan)}
    values["vms"] = tuple(vm for plan in plans.values() for vm in plan.vms)
    return PlanOfClusters(**values, by_cluster=tuple(plans.items()))


def as_texts(plan: Plan) -> list[list[str]]:
    """Serialize a proposal option's plan as one [cluster name, plan JSON] pair per cluster.

    In this form, the plan can be passed to another process.
    """
    return [[name, plan_json.dumps(cluster)] for name, cluster in clusters_of(plan)]


def from_texts(texts: list[list[str]]) -> Plan:
    """Rebuild an option's plan from the output of ``as_texts``."""
    return plan_of_clusters({name: plan_json.loads(text) for name, text in texts})
