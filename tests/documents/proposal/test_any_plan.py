"""Tests that a proposal can be generated even for incomplete or invalid plans."""

import pytest

from planner.engine.documents.content.document_info import DocumentInfo
from planner.engine.documents.html import document_html
from planner.engine.documents.proposal.preparation import document, prepare
from tests.documents.proposal.reading import Html
from tests.support.any_plan import BENT, INVENTED, SOUND, for_any
from tests.support.offers import offer_for

pytestmark = pytest.mark.slow

INFO = DocumentInfo(made_on="2026-12-22")


def written(plan):
    """Return the text of a proposal that offers the plan as both option A and option B.

    The text is generated even if the plan has problems that would normally prevent a proposal.
    """
    plans = {"A": plan, "B": plan}
    return Html(document_html(document(prepare(offer_for(plans), plans, INFO), INFO))).text


@for_any(INVENTED.filter(lambda plan: plan.nodes), few=20, many=500, sample=10)
def test_proposal_renders_for_any_generated_plan(plan):
    assert "Total excluding VAT" in written(plan)


@for_any(BENT.filter(lambda plan: plan.nodes), few=20, many=500, sample=12)
def test_proposal_renders_for_realistic_plans_modified_with_unusual_values(plan):
    assert "Total excluding VAT" in written(plan)


@pytest.mark.parametrize("plan", SOUND, ids=lambda plan: plan.title)
def test_valid_design_has_no_issues_blocking_its_proposal(plan):
    assert prepare(offer_for({"A": plan}), {"A": plan}, INFO).obstacles == ()
