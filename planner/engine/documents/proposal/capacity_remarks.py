"""Tells the consultant where a design exceeds a limit for vCPUs that no finding reports."""

from collections.abc import Iterator
from typing import NamedTuple

from planner.engine.analysis.capacity.processors import processors_with_nodes_down
from planner.engine.core.text.formatting import number
from planner.engine.documents.proposal.facts import Facts
from planner.engine.documents.proposal.proposal import Proposal


class LimitRemark(NamedTuple):
    text: str
    option: str
    cluster: str


def vcpu_limit_remarks(proposal: Proposal) -> Iterator[LimitRemark]:
    """Point out a design that meets neither the assumed limit nor that of another option."""
    if proposal.is_assessment:
        return
    for key, option in proposal.facts.items():
        for cluster, facts in option.clusters:
            subject = f"option {key}" if len(proposal.facts) > 1 else cluster or "the design"
            if excess := _excess(facts):
                yield LimitRemark(f"After a failure, {subject} has {excess}", key, cluster)


def _excess(facts: Facts) -> str:
    plans = (facts.plan, facts.eased, facts.report.eased)
    limits = {plan.capacity.vcpus_per_core_limit or 0 for plan in plans} - {0}
    if len(limits) < 2:
        return ""
    load = processors_with_nodes_down(facts.eased, facts.plan.capacity.node_failures_to_tolerate)
    ratio = (load.needed or 0) / load.cores_left if load.cores_left else 0
    if ratio <= min(limits):
        return ""
    return f"{number(round(ratio, 1))} vCPUs per core, which exceeds the limit of {min(limits):g}"
