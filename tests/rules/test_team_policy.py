from dataclasses import replace

from planner.engine.rules import Level, TeamPolicy, check
from tests.support.builders import example

ADVICE, RISK = "host.balanced-power-plan", "hardware.single-power-feed"


def plan_with_both():
    plan = example("iscsi-6node-2022")
    plan = replace(plan, host=replace(plan.host, power_plan="balanced"))
    first, *rest = plan.nodes
    return replace(plan, nodes=(replace(first, power_feeds=("A",)), *rest))


def levels(report, rule_id):
    return {(f.level, f.policy) for f in report.findings if f.rule.id == rule_id}


def test_findings_keep_default_level_without_team_policy():
    report = check(plan_with_both())

    assert levels(report, ADVICE) == {(Level.ADVICE, None)}
    assert levels(report, RISK) == {(Level.RISK, None)}
    assert report.acceptable


def test_policy_raises_advice_to_risk_but_leaves_risks_unchanged():
    report = check(plan_with_both(), TeamPolicy(raised=frozenset({ADVICE, RISK})))

    assert levels(report, ADVICE) == {(Level.RISK, "raised")}
    assert levels(report, RISK) == {(Level.RISK, None)}
    assert report.acceptable


def test_policy_silences_advice_but_not_risks():
    report = check(plan_with_both(), TeamPolicy(silenced=frozenset({ADVICE, RISK})))

    assert levels(report, ADVICE) == set()
    assert levels(report, RISK) == {(Level.RISK, None)}
    assert ADVICE not in report.passed


def test_finding_that_team_policy_forbids_makes_plan_unacceptable_but_still_supported():
    report = check(plan_with_both(), TeamPolicy(refused=frozenset({RISK})))

    assert levels(report, RISK) == {(Level.RISK, "refused")}
    assert (report.verdict, report.acceptable) == ("supported", False)
    assert report.grounds == (RISK,)


def test_stricter_of_team_and_plan_capacity_limits_applies():
    plan = plan_with_both()
    policy = replace(plan.capacity, node_failures_to_tolerate=2, volume_free_percent=10)
    plan = replace(plan, capacity=replace(policy, vcpus_per_core_limit=None))

    looser = TeamPolicy(node_failures_to_tolerate=1, volume_free_percent=5).apply_to(plan)
    stricter = TeamPolicy(
        node_failures_to_tolerate=3, volume_free_percent=20, vcpus_per_core_limit=4
    ).apply_to(plan)

    assert looser is plan
    assert stricter.capacity == replace(
        plan.capacity,
        node_failures_to_tolerate=3,
        volume_free_percent=20,
        vcpus_per_core_limit=4,
    )


def test_team_policy_round_trips_through_json_and_drops_unknown_rules():
    policy = TeamPolicy(refused=frozenset({RISK}), vcpus_per_core_limit=6)

    assert TeamPolicy.from_json(policy.as_json()) == policy
    assert TeamPolicy.from_json({"raised": ["gone.rule"]}) == TeamPolicy()
