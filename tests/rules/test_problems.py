"""Tests for grouping findings by cause, and for the order of the resulting problems."""

from dataclasses import replace

import pytest

from planner.engine.designer.quick_start import quick_start
from planner.engine.diagrams.cluster.model import CLIENT_NETWORK
from planner.engine.rules import RULES, Level, TeamPolicy, check
from planner.engine.rules.causes import CAUSES
from planner.engine.rules.problems import HARMS, Harm, problems
from planner.engine.schema import AcceptedFinding
from tests.support.builders import example
from tests.support.client_designs import client_design


def faults(plan, *policy):
    return {each.key: each for each in problems(plan, check(plan, *policy)) if each.is_fault}


def rules_of(problem):
    return {each.rule.id for each in problem.findings}


def accepting(plan, findings):
    accepted = (AcceptedFinding(rule=e.rule.id, subject=e.subject) for e in findings)
    return replace(plan, accepted=tuple(accepted))


def test_one_switch_shared_cards_and_little_memory_are_three_problems_worst_first():
    found = faults(client_design(1)).values()

    assert [(each.harm, rules_of(each)) for each in found] == [
        (Harm.ALL_VMS_STOP, {"redundancy.shared-switch", "paths.one-switch"}),
        (Harm.ALL_VMS_UNREACHABLE, {"redundancy.shared-card", "paths.one-card"}),
        (Harm.SOME_VMS_STAY_DOWN, {"capacity.too-little-memory-after-failures"}),
    ]


def test_stack_is_one_problem_that_marks_both_members():
    plan = quick_start({"switches": "2, stacked"})

    (problem,) = faults(plan).values()

    assert problem.parts == tuple(f"switches/{each.name}" for each in plan.switches)


def test_lan_switch_and_fibre_channel_switch_are_separate_problems():
    plan = quick_start({"switches": 1, "storage": "Fibre Channel"})
    lan, fabric = plan.nodes[0].nics[0].switch, plan.nodes[0].hbas[0].switch
    nodes = (replace(n, hbas=tuple(replace(e, switch=fabric) for e in n.hbas)) for n in plan.nodes)

    found = faults(replace(plan, nodes=tuple(nodes))).values()

    assert {each.cause.switches for each in found} >= {(lan,), (fabric,)}


def test_missing_domain_controller_is_marked_outside_the_cluster():
    found = faults(quick_start({"windows_server": "2008r2", "domain_controllers": "inside"}))

    assert found["domain-controller"].parts == (CLIENT_NETWORK,)


def test_every_finding_is_in_exactly_one_problem():
    report = check(example("broken-everything"))

    found = problems(report.plan, report)

    grouped = sorted(id(each) for problem in found for each in problem.findings)
    assert grouped == sorted(id(e) for e in report.findings if not (e.missing or e.is_waived))
    assert len({each.key for each in found}) == len(found)


def test_problem_keeps_its_key_until_all_of_its_findings_are_accepted():
    plan = client_design(1)
    key, problem = next(iter(faults(plan).items()))

    assert key in faults(accepting(plan, problem.findings[:1]))
    assert key not in faults(accepting(plan, problem.findings))


@pytest.mark.parametrize(
    ("answers", "refused", "level"),
    [
        ({"nodes": 2, "server": "32 GB"}, (), Level.BLOCKER),
        ({"switches": 1}, ("redundancy.shared-switch",), Level.RISK),
    ],
)
def test_acceptance_hides_neither_blocker_nor_required_fix(answers, refused, level):
    plan = quick_start(answers)

    found = faults(accepting(plan, check(plan).findings), TeamPolicy(refused=frozenset(refused)))

    assert {each.level for each in found.values()} == {level}


def test_causes_and_harms_name_existing_rules():
    keys = {CAUSES[rule].key if rule in CAUSES else rule for rule in RULES}

    assert set(CAUSES) <= set(RULES)
    assert set(HARMS) - keys == {"paths.single-path", "paths.one-card"}  # their own keys for HBAs
