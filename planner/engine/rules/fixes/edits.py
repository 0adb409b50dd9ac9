"""Rechecks rules on a plan that a fix has edited."""

from dataclasses import replace

from planner.engine.core.paths import find_part, names_in, path
from planner.engine.core.plan import Plan
from planner.engine.rules.base import RULES, Problem, Unknown


def has_finding(plan: Plan, *rule_ids: str) -> bool:
    """Return whether any of the rules reports a problem or an open question for the plan."""
    for rule_id in rule_ids:
        rule = RULES[rule_id]
        applies = rule.applies(plan)
        if isinstance(applies, Unknown) or (applies and any(rule.check(plan))):
            return True
    return False


def adds_finding(before: Plan, after: Plan, subject: str, *rule_ids: str) -> bool:
    """Return whether a fix introduces a new problem under any of the rules in ``rule_ids``.

    ``before`` and ``after`` are the plan without and with the fix. ``subject`` is the path of the
    fixed object. If it is a node or VM, only that node or VM is checked, because a plan can have
    thousands of findings whose fixes all have to be evaluated.
    """
    old = _isolate_subject(before, subject)
    new = _isolate_subject(after, subject)
    return any(
        faulty_subjects(new, rule_id) - faulty_subjects(old, rule_id) for rule_id in rule_ids
    )


def _isolate_subject(plan: Plan, subject: str) -> Plan:
    """Return a smaller plan with only the node or VM that the path ``subject`` points to.

    For a VM, the other VMs are dropped but all nodes are kept. For a node, the other nodes and all
    VMs are dropped. For any other path, the plan is returned unchanged.
    """
    kind, *names = names_in(subject)
    if names and kind == "vms":
        return replace(plan, vms=(find_part(plan, path(kind, names[0])),))
    if names and kind == "nodes":
        return replace(plan, nodes=(find_part(plan, path(kind, names[0])),), vms=())
    return plan


def faulty_subjects(plan: Plan, rule_id: str) -> set[str]:
    """Return the paths of the plan objects for which the rule reports a problem.

    Open questions are ignored.
    """
    rule = RULES[rule_id]
    if rule.applies(plan) is not True:
        return set()
    return {
        finding.subject
        for finding in rule.findings(plan)
        if isinstance(finding, Problem) and rule.level_for(finding.version or plan.windows_server)
    }
