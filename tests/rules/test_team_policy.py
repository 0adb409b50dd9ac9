from dataclasses import replace

from planner.rules import Level, TeamPolicy, check
from tests.support.builders import example

ADVICE, RISK = "lifecycle.in-extended-support", "hardware.single-power-feed"


def plan_with_both():
    plan = example("iscsi-6node-2022")
    first, *rest = plan.nodes
    return replace(plan, nodes=(replace(first, power_feeds=("A",)), *rest))


def levels(report, rule_id):
    return {(f.level, f.policy) for f in report.findings if f.rule.id == rule_id}


def test_without_team_policy_every_rule_counts_as_it_is():
    report = check(plan_with_both())

    assert levels(report, ADVICE) == {(Level.ADVICE, None)}
    assert levels(report, RISK) == {(Level.RISK, None)}
    assert report.acceptable


def test_policy_raises_advice_to_a_risk_and_nothing_above():
    report = check(plan_with_both(), TeamPolicy(raised=frozenset({ADVICE, RISK})))

    assert levels(report, ADVICE) == {(Level.RISK, "raised")}
    assert levels(report, RISK) == {(Level.RISK, None)}
    assert report.acceptable


def test_policy_silences_advice_and_nothing_above():
    report = check(plan_with_both(), TeamPolicy(silenced=frozenset({ADVICE, RISK})))

    assert levels(report, ADVICE) == set()
    assert levels(report, RISK) == {(Level.RISK, None)}
    assert ADVICE not in report.passed


def test_what_the_policy_refuses_is_supported_and_not_acceptable():
    report = check(plan_with_both(), TeamPolicy(refused=frozenset({RISK})))

    assert levels(report, RISK) == {(Level.RISK, "refused")}
    assert (report.verdict, report.acceptable) == ("supported", False)
    assert report.grounds == (RISK,)


def test_the_stricter_policy_counts():
    plan = plan_with_both()
    policy = replace(plan.capacity, node_failures_to_tolerate=2, volume_free_percent=10)
    plan = replace(plan, capacity=replace(policy, vcpus_per_core_limit=None))

    looser = TeamPolicy(node_failures_to_tolerate=1, volume_free_percent=5).held(plan)
    stricter = TeamPolicy(
        node_failures_to_tolerate=3, volume_free_percent=20, vcpus_per_core_limit=4
    ).held(plan)

    assert looser is plan
    assert stricter.capacity == replace(
        plan.capacity,
        node_failures_to_tolerate=3,
        volume_free_percent=20,
        vcpus_per_core_limit=4,
    )


def test_team_policy_is_read_as_it_was_written():
    policy = TeamPolicy(refused=frozenset({RISK}), vcpus_per_core_limit=6)

    assert TeamPolicy.from_json(policy.as_json()) == policy
    assert TeamPolicy.from_json({"raised": ["gone.rule"]}) == TeamPolicy()
