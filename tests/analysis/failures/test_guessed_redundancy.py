"""Tests that assumed power feeds and controllers of the client's hardware promise nothing."""

import pytest

from planner.engine.analysis.failures import simulate_failure
from planner.engine.analysis.failures.components import components_of
from planner.engine.analysis.failures.effects import UNKNOWN, UNNOTICED
from planner.engine.core.editing.assumptions import assumed_places, confirm
from planner.engine.designer.answering import answers_of, change_answers
from planner.engine.designer.assumptions import with_entered
from planner.engine.designer.quick_start import quick_start
from planner.engine.rules import check
from tests.support.owned import ARRAYS, SERVERS, SWITCHES, owning


def label(plan, kind):
    return simulate_failure(plan, [next(e for e in components_of(plan) if e.kind == kind)]).label


@pytest.mark.parametrize(
    ("owned", "kind"),
    [(SERVERS, "feed"), (SWITCHES, "feed"), (ARRAYS, "feed"), (ARRAYS, "controller")],
)
def test_impact_on_owned_hardware_is_unknown_until_it_is_confirmed(owned, kind):
    new = quick_start({})
    guessed = owning(new, owned)
    confirmed = confirm(guessed, assumed_places(guessed))

    assert [label(e, kind) for e in (new, guessed, confirmed)] == [UNNOTICED, UNKNOWN, UNNOTICED]


def test_answered_controllers_stay_confirmed_when_their_ports_are_redesigned():
    plan = quick_start({"storage": "SAS, 2 controllers", "owned": "storage", "nodes": 2})

    larger = change_answers(plan, answers_of(plan).given(nodes=4))

    assert [label(each, "controller") for each in (plan, larger)] == [UNNOTICED] * 2
    assert len(larger.storage.arrays[0].ports) == 8


def test_guessed_feeds_do_not_hide_an_array_on_one_feed():
    plan = owning(quick_start({}), SERVERS)
    feeds = ("storage", "arrays", plan.storage.arrays[0].name, "power_feeds")

    risks = check(with_entered(plan, {feeds: ("A",)})).at("risk")

    assert "survival.one-feed" in {each.rule.id for each in risks}
