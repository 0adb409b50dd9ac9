"""A guess may size hardware, but it never faults what the client has or has entered."""

import re
from dataclasses import replace

import pytest

import clusterwright
from planner.engine.analysis.placement.tolerance import placement_tolerance
from planner.engine.analysis.placement.unplaced_vms import certainly_lacks_room
from planner.engine.change_plan.guesses.headroom import headroom_statements
from planner.engine.documents.build_plan import build_plan
from planner.engine.documents.chapters.design.overview import overview
from planner.engine.documents.html import document_html
from planner.engine.documents.open_questions import open_questions
from planner.engine.offers.clauses import Clause
from planner.engine.rules import check
from planner.engine.rules.team_policy import TeamPolicy
from planner.web.links.plan_overview import plan_overview
from tests.recommendation.running_clusters import printed, running
from tests.support.generated import count_cases
from tests.support.guessed_jobs import (
    INFO,
    bought,
    entered,
    faults,
    held_against_client,
    job,
    proposal_of,
    proposal_warnings,
)

pytestmark = pytest.mark.everyday

MEMORY_RULE = "capacity.too-little-memory-after-failures"
CORES_RULE = "processors.too-many-vcpus-after-failures"


def questions(plan):
    return {question.key: question for question in open_questions(check(plan))}


@pytest.mark.sampled(1)
@pytest.mark.parametrize("seed", sorted({*range(count_cases(300, 8)), 36}))
def test_nothing_is_held_against_the_client_because_of_a_guess(seed):
    assert held_against_client(job(seed)) == []


def test_shortage_after_assumed_growth_is_a_question_and_no_pass():
    plan = running("2 x 16 cores, 256 GB", "24 x 2/8/100")

    assert MEMORY_RULE not in {*faults(plan), *check(plan).passed}
    assert "15%" in questions(plan)["guess-growth"].details
    assert not bought(plan)
    assert MEMORY_RULE in faults(replace(plan, assumed=()))
    assert MEMORY_RULE in faults(running("2 x 16 cores, 256 GB", "24 x 2/8/100", growth=10))
    assert MEMORY_RULE in faults(running("2 x 16 cores, 256 GB", "29 x 2/8/100"))


@pytest.mark.parametrize("answers", [{}, {"growth": "0%"}, {"growth": "5%"}])
def test_assumed_limit_is_a_question_up_to_six_vcpus_per_core(answers):
    plan = running("2 x 8 cores, 256 GB", "18 x 4/6/100", **answers)

    assert CORES_RULE not in {*faults(plan), *check(plan).passed}
    needed = check(plan).eased.capacity.vcpus_per_core_limit
    assert "At most 4 vCPUs" in questions(plan)["guess-vcpu-ratio"].details
    assert f"a limit of {needed:g}." in questions(plan)["guess-vcpu-ratio"].details
    assert not bought(plan)
    assert CORES_RULE in faults(entered(plan, vcpus_per_core_limit=4))


@pytest.mark.parametrize(
    ("vms", "team_limit", "is_risk"),
    [(24, None, False), (25, None, True), (18, 4, True), (18, 5, False), (21, 5, True)],
)
def test_ratio_above_six_or_the_teams_limit_is_a_risk(vms, team_limit, is_risk):
    plan = running("2 x 8 cores, 256 GB", f"{vms} x 4/4/100")

    report = check(plan, TeamPolicy(vcpus_per_core_limit=team_limit))

    assert any(found.rule.id == CORES_RULE and not found.missing for found in report.findings) == (
        is_risk
    )


def test_only_the_resource_that_is_short_today_is_bought_with_the_whole_growth():
    plan = running("2 x 10 cores, 192 GB", "18 x 4/12/100")

    after = clusterwright.recommend(plan).plan

    assert bought(plan) == {"memory"}
    assert MEMORY_RULE not in faults(replace(after, assumed=()))


def test_build_plan_and_proposal_state_the_same_headroom():
    plan = clusterwright.quick_start(
        {"nodes": 2, "server": "2 x 16 cores, 256 GB", "vms": "24 x 2/8/100"}
    )

    engineers = document_html(build_plan(plan, check(plan), INFO))

    assert "growth reserve of 15%" in engineers
    assert "too small" not in engineers
    assert "growth of 15%" in printed(plan)
    assert "33%" not in printed(plan)
    assert proposal_of(plan).plans["A"] is plan


def test_proposal_needs_no_growth():
    plan = clusterwright.quick_start({"vms": "10 x 2/8/100"})

    text = printed(
        entered(plan, growth_percent=0, growth_percent_per_year=0),
        assumptions=(Clause.SIZED.value,),
    )

    assert "current resource requirements of your 10 VMs." in text


def test_today_is_judged_with_the_growth_of_its_option():
    today = running("2 x 10 cores, 192 GB", "17 x 4/8/100", witness="none", growth=10)
    change = clusterwright.changes(today, replace=["switches"]).plan

    facts = proposal_of(entered(change, growth_percent=0, growth_percent_per_year=0)).best

    assert facts.before.loads == facts.loads
    assert CORES_RULE not in {found.rule.id for found in facts.before.report.findings}


@pytest.mark.parametrize(("failures", "count"), [(1, 0), (2, 1)])
def test_two_servers_down_are_charted_as_a_shortage_only_if_required(failures, count):
    answers = {"nodes": 4, "server": "2 x 16 cores, 256 GB", "vms": "48 x 2/8/100", "growth": 10}

    warnings = proposal_warnings(clusterwright.quick_start(answers | {"failures": failures}))

    assert sum(text.startswith("Failure during maintenance") for text in warnings) == count


def test_maintenance_is_a_benefit_if_todays_vms_fit():
    answers = {"nodes": 2, "server": "2 x 16 cores, 256 GB", "growth": 10}

    for vms, expected in (("24 x 2/8/100", True), ("30 x 2/8/100", False)):
        plan = clusterwright.quick_start(answers | {"vms": vms})
        assert proposal_of(plan).best.can_be_maintained is expected


def tight_design():
    return clusterwright.quick_start(
        {"nodes": 2, "server": "2 x 8 cores, 256 GB", "vms": "18 x 4/11/100"}
        | {"storage": "iSCSI, 3.2 TB"}
    )


def test_neither_build_plan_nor_shared_page_shows_a_shortage_from_a_guess():
    plan = tight_design()
    report = check(plan)

    texts = (
        document_html(build_plan(plan, report, INFO)),
        str(plan_overview(plan, report, with_findings=True)),
    )

    for text in texts:
        for alarm in ("too small", "shortfall", "already exceeded"):
            assert alarm not in text
        assert not re.search(r"\b263\b", text)  # The rules' version can contain these digits.


def test_headroom_allows_for_the_failures_that_a_team_tolerates():
    plan = clusterwright.quick_start(
        {"nodes": 4, "server": "2 x 16 cores, 256 GB", "vms": "50 x 2/8/100"}
    )

    eased = check(plan, policy=TeamPolicy(node_failures_to_tolerate=2)).eased.capacity

    assert check(plan).eased is plan
    assert 0 < eased.growth.memory < 33
    assert eased.node_failures_to_tolerate == plan.capacity.node_failures_to_tolerate


def test_growth_that_was_entered_for_one_resource_keeps_its_warning():
    plan = clusterwright.quick_start(
        {"nodes": 2, "server": "2 x 16 cores, 256 GB", "vms": "24 x 2/8/100"}
    )
    growing = replace(plan, capacity=replace(plan.capacity, memory_growth_percent=50))

    assert not proposal_of(plan).best.failure("server").is_outgrown
    assert proposal_of(growing).best.failure("server").is_outgrown


@pytest.mark.parametrize("vm_count", [20, 21, 22, 28, 29])
@pytest.mark.parametrize("size", ["2/8/100", "6/2/100"])
def test_totals_prove_a_shortage_exactly_where_equal_vms_do_not_fit(vm_count, size):
    plan = running("2 x 16 cores, 256 GB", f"{vm_count} x {size}")

    assert certainly_lacks_room(plan, 1) is not placement_tolerance(plan).fits


def test_summary_and_json_of_a_change_assume_only_what_fits_and_matters():
    today = running("2 x 8 cores, 128 GB", "24 x 4/8/100", switches=2)
    grown = clusterwright.changes(today, add_nodes=1)
    report = check(grown.plan)
    statements = headroom_statements(grown.plan, report.eased)

    stated = {guess["key"]: guess["statement"] for guess in assumptions(grown)}
    summary = repr(overview(grown.plan, report, INFO))

    assert statements.keys() == {"growth", "vcpu-ratio"}
    for key, statement in statements.items():
        assert statement in stated[key]
        assert statement in summary
    recabled = clusterwright.changes(today, replace=["switches"])
    assert statements.keys().isdisjoint(guess["key"] for guess in assumptions(recabled))


def assumptions(change):
    return [guess for guess in change.as_json()["assumptions"] if "key" in guess]
