"""Tests that one problem never hides another in a verdict, a badge or a headline."""

import pytest
from django.template.loader import render_to_string
from django.urls import reverse
from lxml import html

from planner.engine.core.paths import with_value
from planner.engine.designer.quick_start import quick_start
from planner.engine.documents.chapters.design.cover import cover
from planner.engine.documents.chapters.design.summary_verdict import verdict_box
from planner.engine.recommendation import recommend
from planner.engine.rules import check
from planner.services.plans.saving import create_plan
from planner.web.parts.findings.findings import build_plan_heading
from tests.documents.conftest import INFO
from tests.support.running import running_cluster
from tests.support.stages import summaries

CERTIFIED = {"certification": "server certified, NIC certified, array certified"}
UNCERTIFIED = {"certification": "NIC not certified"}
LAB = {"environment": "lab"}


@pytest.mark.parametrize(
    ("answers", "label"),
    [({}, "Supported if certified, with risks"), (CERTIFIED, "Supported, with risks")],
)
def test_risk_does_not_hide_unchecked_certification(web, team, alice, answers, label):
    plan = quick_start({"client": "Contoso", "switches": 1, **answers})
    row = create_plan(team=team, plan=plan, by=alice)

    for url in (reverse("plans"), reverse("plan-history", args=[row.code])):
        page = html.fromstring(web.get(url).text)
        assert page.xpath("//*[@class='badge-verdict']/text()") == [label]
    is_conditional = "only if the hardware is certified" in summaries(web, row)["checks"]
    assert is_conditional == ("if certified" in label)
    assert cover(plan, check(plan), INFO).verdict_label == label


def test_announced_verdict_keeps_its_condition():
    report = check(quick_start({}), stage="proposal")
    context = {"request": {"htmx": True}, "outlook": {"after": report}}

    assert "if the hardware is certified" in render_to_string(
        "parts/findings/_change_said.html", context
    )


@pytest.mark.parametrize("is_running", [False, True])
def test_summary_leads_with_the_lack_of_support(is_running):
    answers = UNCERTIFIED | {"switches": 1}
    plan = running_cluster(**answers) if is_running else quick_start(answers)

    box = verdict_box(plan, check(plan), INFO, recommend(plan), alone=False)

    assert "is not supported, and one failed" in box.title
    assert "its NICs are not certified. We recommend" in box.text


@pytest.mark.parametrize(
    ("answers", "ending"),
    [
        ({}, "is ready"),
        ({"switches": 1}, "is ready, with risks"),
        (UNCERTIFIED, "needs attention"),
        (LAB | UNCERTIFIED, "is ready for a lab"),
        (LAB | UNCERTIFIED | {"switches": 1}, "is ready for a lab, with risks"),
    ],
)
def test_build_plan_heading_keeps_every_caveat(answers, ending):
    report = check(quick_start(answers), stage="proposal")

    assert build_plan_heading(report) == f"Your build plan {ending}"


@pytest.mark.parametrize("answers", [LAB, LAB | UNCERTIFIED])
def test_incomplete_lab_is_never_ready(answers):
    plan = with_value(quick_start(answers), "nodes/*/processor/hardware_virtualization", None)
    plan = with_value(plan, "nodes/*/memory_gib", None)
    report = check(plan, stage="proposal")

    assert build_plan_heading(report) == "Your build plan needs attention"
