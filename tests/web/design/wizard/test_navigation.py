"""Tests for the list of steps, which marks each finding on the step that can resolve it."""

from collections import Counter
from dataclasses import replace

import pytest

from planner.engine.designer.quick_start import quick_start
from planner.engine.rules import RULES, Level, check
from planner.engine.schema import AcceptedFinding
from planner.web.parts.wizard_steps import summaries
from planner.web.parts.wizard_steps.finding_steps import BY_RULE, step_of
from planner.web.parts.wizard_steps.step_marks import navigation
from planner.web.parts.wizard_steps.steps import BY_SLUG, FIRST, LAST, STEPS
from tests.support.builders import example
from tests.support.client_designs import client_design
from tests.web.design.pages import open_step


def marks(plan, step=FIRST):
    unvisited = STEPS[STEPS.index(step) :]
    stops = navigation(step, check(plan, stage="proposal"), unvisited)["stops"]
    marked = {stop.slug: stop.mark for stop in stops if stop.mark.level}
    assert not any(mark.is_done for mark in marked.values())
    return {slug: (mark.level, int(mark.summary.split()[0])) for slug, mark in marked.items()}


def test_released_steps_keep_their_slugs_and_order():
    released = [
        "project",
        "workload",
        "nodes",
        "storage",
        "networking",
        "addresses",
        "certification",
    ]

    assert [slug for slug in BY_SLUG if slug in released] == released
    assert (FIRST.slug, LAST.slug) == ("project", "build-plan")


def test_every_rule_has_a_step_and_every_exception_a_rule():
    plan = quick_start({})

    assert {step_of(rule, plan) for rule in RULES.values()} == set(BY_SLUG)
    assert set(BY_RULE) <= {*RULES, *(each.partition(".")[0] for each in RULES)}


@pytest.mark.parametrize(
    ("answers", "marked"),
    [
        ({}, []),
        ({"servers": ["Intel", "AMD"]}, ["nodes"]),
        ({"nodes": 3, "server": "256 GB"}, ["nodes"]),
        ({"nodes": 2, "witness": "none"}, ["storage"]),
        ({"switches": 1}, ["networking"]),
        ({"domain_controllers": "inside"}, ["addresses"]),
    ],
)
def test_fault_marks_only_its_own_step_whether_ahead_or_behind(answers, marked):
    plan = quick_start(answers)

    assert list(marks(plan, FIRST)) == list(marks(plan, LAST)) == marked


def test_steps_count_every_blocker_once():
    plan, counts = example("broken-everything"), Counter()

    for level, count in marks(plan).values():
        counts[level] += count

    assert counts[Level.BLOCKER] == check(plan).points[Level.BLOCKER]


def test_accepted_risk_leaves_no_mark():
    plan, rule = client_design(1), "capacity.too-little-memory-after-failures"
    accepted = AcceptedFinding(rule=rule, subject="capacity", reason="No growth is expected.")

    assert marks(plan) == {"nodes": ("risk", 1), "networking": ("risk", 2)}
    assert list(marks(replace(plan, accepted=(accepted,)))) == ["networking"]


def test_step_that_was_left_with_guessed_hardware_has_questions():
    plan = quick_start({"owned": "servers"})

    assert marks(plan, FIRST) == {}
    stops = navigation(LAST, check(plan, stage="proposal"), ())["stops"]
    assert [
        (stop.slug, stop.mark.level, stop.mark.summary) for stop in stops if stop.mark.level
    ] == [
        ("nodes", "unknown", "Needs answers"),
        ("networking", "unknown", "Needs answers"),
    ]


def test_live_update_marks_another_step(web, store):
    page = open_step(
        web, store(quick_start({"nodes": 3, "server": "384 GB", "growth": 10})), "workload"
    )

    update = page.type(**{page.name_of("Small: quantity"): "45"})

    level = "//*[@id='stops']//*[@id='stop-nodes']/@data-level"
    assert (page.tree.xpath(level), update.tree.xpath(level)) == ([], ["risk"])


@pytest.mark.parametrize(
    ("design", "summary", "values"),
    [
        (1, summaries.nodes, {"256", "384"}),
        (8, summaries.nodes, {"Intel", "AMD"}),
        (1, summaries.addresses, {"HD-CLUSTER", "harbor.example", "192.168.10.0/24"}),
    ],
)
def test_summary_names_what_was_entered(design, summary, values):
    assert values <= set(summary(client_design(design)).line.replace(",", "").split())
