"""Decides whether a change can be made in the running cluster, in a new one, or not at all."""

from planner.engine.change_plan.starting_point import StartingPoint
from planner.engine.core.grouping import by_key
from planner.engine.core.plan import Plan
from planner.engine.rules.base import Level
from planner.engine.rules.engine import check
from planner.engine.rules.report import Finding


def introduced_blockers(today: Plan, plan: Plan) -> tuple[Finding, ...]:
    """Return the blockers that are new, rather than left over from a faulty cluster."""
    planned = _blockers_by_rule(plan)
    existing = _blockers_by_rule(today) if planned else {}
    introduced: list[Finding] = []
    for rule, findings in planned.items():
        old_subjects = {finding.subject for finding in existing.get(rule, ())}
        # A partial repair can shift a fault to another subject without adding one.
        if len({finding.subject for finding in findings}) > len(old_subjects):
            introduced += [finding for finding in findings if finding.subject not in old_subjects]
    return tuple(introduced)


def _blockers_by_rule(plan: Plan) -> dict[str, list[Finding]]:
    findings = check(plan).findings
    return by_key(
        (finding.rule.id, finding) for finding in findings if finding.level is Level.BLOCKER
    )


def kept_servers(start: StartingPoint, target: Plan) -> list[str]:
    return [node.name for key, node in target.node_by_name.items() if key not in start.new_servers]


def replaces_everything(start: StartingPoint, target: Plan) -> bool:
    """Return whether no server and no array stays."""
    kept_arrays = start.cluster.array_by_name.keys() & target.array_by_name.keys()
    return not kept_arrays and not kept_servers(start, target)
