"""Checks what every recommendation promises."""

from dataclasses import replace

from planner.engine import plan_json
from planner.engine.core.editing.assumptions import is_assumed
from planner.engine.core.editing.value_changes import changes
from planner.engine.core.paths import PartIndex
from planner.engine.recommendation import recommend
from planner.engine.recommendation.goals import goals_for
from planner.engine.recommendation.remedies import CHANGE_KEYS
from planner.engine.recommendation.trial import REPLACEMENTS, UPGRADES
from planner.engine.rules import Level, check
from tests.recommendation.designs import faults_among


def certified_models(plan):
    parts = [*plan.nodes, *(port for node in plan.nodes for port in node.nics + node.hbas)]
    checked_parts = [part for part in parts if part.model and part.certification]
    return {part.model for part in checked_parts if part.certification.status == "certified"}


def open_rules(report):
    findings = report.for_stage("proposal").findings
    return {finding.rule.id for finding in findings if finding.missing}


def assert_keeps_promises(plan):
    found = recommend(plan)
    new = plan_json.loads(plan_json.dumps(found.plan))
    old_report, new_report = check(plan), check(new)
    goals = goals_for(old_report, plan.declined_changes)
    before = faults_among(old_report.findings, plan, goals)
    after = faults_among(new_report.findings, new, goals)
    open_anyway = open_rules(old_report) | open_rules(new_report)
    keys = {each.key for each in found.changes}

    assert after <= before
    assert keys <= set(CHANGE_KEYS)
    levels = {level for _, _, level in faults_among(new_report.findings, new)}
    assert bool(found.remaining) == bool(levels - {Level.ADVICE})
    for change in found.changes:
        claimed = {(each.rule.id, each.subject, each.level) for each in change.resolves}
        assert claimed
        assert claimed <= before - after
        without = found.select(keys - {change.key}).plan
        report = check(without)
        unresolved = faults_among(report.findings, without, goals) - after
        # Without the change, a fault may also turn into a question about an assumed limit.
        newly_open = open_rules(report) - open_anyway
        assert unresolved or newly_open & {rule for rule, _, _ in before}
    assert [(e.name, e.count, e.vcpus, e.memory_gib) for e in new.vms] == [
        (e.name, e.count, e.vcpus, e.memory_gib) for e in plan.vms
    ]
    assert (new.capacity, new.requirements, new.environment) == (
        plan.capacity,
        plan.requirements,
        plan.environment,
    )
    actions = " ".join(action for change in found.changes for action in change.actions)
    kept_nodes = tuple(node for node in plan.nodes if node.name.casefold() in new.node_by_name)
    for each in changes(replace(plan, nodes=kept_nodes), new):
        if each.new == "certified" and f"is renamed {each.names[3]} " not in actions:
            assert PartIndex(new)[each.names[:-2]].model in certified_models(plan)
        if each.old and each.names[-1] in ("name", "address", "subnet"):
            assert is_assumed(plan, *each.names) or f"The port {each.old} is renamed" in actions
    for replacement in (change for change in found.changes if change.key in REPLACEMENTS):
        upgrades = [
            change for change in found.changes if change.key in UPGRADES and change.objection
        ]
        for part in (part for change in upgrades for part in change.parts):
            assert not {part[:2], part[:3]}.intersection(replacement.parts)
    return found
