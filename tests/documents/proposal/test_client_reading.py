"""The client reads nothing that was meant for the engineer, and gets the consultant's questions."""

import json
from dataclasses import replace

import pytest

import clusterwright
from planner.engine.change_plan.guesses import open_guesses
from planner.engine.change_plan.guesses.headroom import with_headroom
from planner.engine.documents.open_questions import due_questions
from planner.engine.documents.proposal.english.basis import exclusions, plan_questions
from planner.engine.documents.proposal.english.offered_work import tests_left_out as boxes_of
from planner.engine.documents.proposal.english.publishing import offer_to_publish
from planner.engine.documents.proposal.english.work_exclusions import USUAL_OMISSION
from planner.engine.documents.proposal.preparation import gather_facts
from planner.engine.documents.proposal.proposal import Proposal
from planner.engine.offers import offer_json
from planner.engine.offers.schema import Question
from planner.engine.rules import check
from planner.engine.schema import TaskEdit
from tests.recommendation.running_clusters import printed, running
from tests.support.guessed_jobs import INFO, proposal_of
from tests.support.kept_hosts import one_kept_host

pytestmark = pytest.mark.slow


def repair():
    today = running("2 x 10 cores, 192 GB", "21 x 3/11/300", witness="none")
    return clusterwright.changes(today, recommended=True).plan


def test_terms_name_no_port_layout_or_guessed_demand():
    conditions = " ".join(proposal_of(repair()).offer.conditions)

    assert conditions
    assert not any(word in conditions for word in ("NIC1", "growth", "vCPUs."))


def test_only_a_removed_test_gets_a_box_above_the_signature():
    plan = one_kept_host()
    edit = TaskEdit(name="full_validation", omitted_because="The client refuses the outage.")

    usual = proposal_of(plan)
    removed = proposal_of(replace(plan, work=replace(plan.work, edits=(edit,))))

    assert (len(boxes_of(usual)), exclusions(usual).count(USUAL_OMISSION)) == (0, 1)
    assert (len(boxes_of(removed)), exclusions(removed).count(USUAL_OMISSION)) == (1, 0)


@pytest.mark.parametrize("make_plan", [one_kept_host, repair])
def test_proposal_asks_the_plans_questions_unless_a_user_wrote_some(make_plan):
    plan = make_plan()
    due = [question.text for question in due_questions(check(plan), "order") if question.owner]

    assert "How much will the VMs grow?" in due
    assert [asked.question for asked in plan_questions(proposal_of(plan))] == due
    own = printed(plan, questions=(Question(question="Who has the keys?"),))
    assert "Who has the keys?" in own
    assert "How much will the VMs grow?" not in own


def test_published_proposal_keeps_its_questions_and_a_former_one_its_figures():
    plans = {"A": repair()}
    proposal = proposal_of(plans["A"])
    data = json.loads(offer_json.dumps(offer_to_publish(proposal)))

    published = Proposal(offer_json.loads(json.dumps(data)), {}, is_published=True)
    former = gather_facts(plans, INFO, proposal.best.done_on, eases=False)["A"]

    assert plan_questions(published) == plan_questions(proposal)
    assert data["published"]["eases_guesses"]
    assert proposal.best.growth_percent < former.growth_percent == 33


def test_points_to_confirm_state_the_same_headroom_as_the_proposal():
    plan = repair()
    guesses = with_headroom(open_guesses(plan), plan, check(plan).eased)
    statements = {guess.fact.key: guess.statement for guess in guesses}

    assert f" {proposal_of(plan).best.growth_percent:g}%" in statements["growth"]
