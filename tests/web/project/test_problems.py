"""Tests that the pages show the same problems, under a badge that tells the truth."""

from uuid import uuid4

import pytest
from django.urls import reverse
from lxml import html

from planner.engine import schema
from planner.engine.core.plan import Plan
from planner.engine.core.text.question_sentences import QUESTIONS
from planner.engine.designer.quick_start import quick_start
from planner.engine.documents.chapters.design.verdict_reason import supported_sentence
from planner.engine.rules import check
from planner.engine.rules.problems import problems
from planner.services.plans.saving import create_plan
from planner.web.parts.findings.fix_links import PlanLinks
from planner.web.parts.findings.open_questions import questions_of
from tests.support.client_designs import client_design

pytestmark = pytest.mark.django_db

CERTIFIED = {"certification": "server certified, NIC certified, array certified"}


def find(web, xpath, route, *args):
    return html.fromstring(web.get(reverse(route, args=args)).text).xpath(xpath)


@pytest.mark.parametrize(
    ("answers", "tone"),
    [
        ({}, "neutral"),
        (CERTIFIED | {"switches": 1}, "warning"),
        ({"switches": 1}, "warning"),
        (CERTIFIED, None),
    ],
)
def test_badge_is_green_only_if_certified_and_without_risks(web, team, alice, answers, tone):
    row = create_plan(team=team, plan=quick_start({"client": "Contoso", **answers}), by=alice)
    pages = [("team-clients", team.pk), ("plan-findings", row.code), ("plan-history", row.code)]
    if tone == "warning":  # Plans leaves out the verdict Supported unless there is a risk.
        pages.append(("plans",))

    for page in pages:
        (badge,) = find(web, "//*[@class='badge-verdict']", *page)
        assert (badge.get("data-verdict"), badge.get("data-tone")) == ("supported", tone), page


@pytest.mark.parametrize("answers", [{}, CERTIFIED])
def test_verdict_names_validation_and_any_open_certification(answers):
    sentence = supported_sentence(check(quick_start(answers), stage="proposal"))

    assert ("validation" in sentence, "certified" in sentence) == (True, not answers)


def test_page_shows_each_problem_with_its_remedy_in_view(web, team, alice):
    plan = client_design(1)
    report = check(plan)
    row = create_plan(team=team, plan=plan, by=alice)

    items = find(web, "//li[@data-level='risk']", "plan-findings", row.code)

    assert report.points["risk"] == 3
    for item, problem in zip(items, problems(plan, report)[:3], strict=True):
        visible = "".join(item.xpath(".//text()[not(ancestor::details)]"))
        assert problem.title in visible
        assert problem.remedy in item.text_content()
        # A fix that can be applied takes the place of the general remedy.
        assert problem.remedy in visible or "Fix …" in visible or "also resolves this" in visible


def test_each_question_of_the_default_plan_has_its_own_sentence():
    plan = quick_start({})

    asked = [e.sentence for e in questions_of(check(plan).findings, PlanLinks(plan, uuid4()))]

    assert len(set(asked)) == check(plan).question_count
    assert set(asked) <= set(QUESTIONS.values())


def test_questions_name_existing_fields():
    for part, name in (key.split(".") for key in QUESTIONS if "." in key):
        assert name in (Plan if part == "Plan" else getattr(schema, part)).__dataclass_fields__
