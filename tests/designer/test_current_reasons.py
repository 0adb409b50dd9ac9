"""Tests that the reason for an assumed value is shown only while it is true."""

from dataclasses import replace

import pytest

from planner.engine import plan_json
from planner.engine.designer.answering import derive
from planner.engine.designer.assumptions import with_current_reasons
from planner.engine.designer.current_reasons import CONDITIONS, current_reason
from planner.engine.designer.decision_reasons import DECISION_TEXTS
from planner.engine.designer.reasons import REASONS, SAN_KEPT
from planner.engine.designer.topics import assumed_topics
from planner.engine.former_wording.reasons import SENTENCES
from planner.engine.schema import Assumption
from tests.sizing.answer_sets import THREE_NODES


@pytest.fixture(scope="module")
def plan():
    return derive(THREE_NODES)


def test_every_reason_of_an_unedited_plan_still_applies(plan):
    assert CONDITIONS.keys() <= REASONS.keys()
    assert [current_reason(plan, e) for e in plan.assumed] == [e.reason for e in plan.assumed]


def test_topic_drops_a_reason_that_an_edit_made_false(plan):
    stored = Assumption(field="nodes/*/power_feeds", reason="One feed can fail.", sort="order")
    before = replace(plan, assumed=(stored,))
    after = replace(before, nodes=tuple(replace(e, power_feeds=("A",)) for e in plan.nodes))

    assert assumed_topics(before)[0].reason == REASONS[stored.field].text
    assert assumed_topics(after)[0].reason == ""


@pytest.mark.parametrize(("text", "key"), [("Reworded", "san_kept"), (SENTENCES["san_kept"], None)])
def test_reason_that_says_where_a_value_came_from_is_kept(plan, text, key):
    stored = Assumption(field="storage/type", reason=text, reason_key=key, sort="client")

    assert current_reason(plan, stored) == SAN_KEPT.text


def test_plan_without_keys_shows_a_reworded_reason_and_stays_unchanged(plan, monkeypatch):
    stored = Assumption(field="edition", reason=SENTENCES["standard_costs_less"], sort="order")
    text = plan_json.dumps(replace(plan, edition="standard", assumed=(stored,)))
    monkeypatch.setitem(DECISION_TEXTS, "standard_costs_less", "Reworded")

    old = plan_json.loads(text)

    assert "reason_key" not in text
    assert plan_json.dumps(with_current_reasons(old)) == text
    assert current_reason(old, stored) == "Reworded"


def test_reason_in_other_words_follows_a_new_decision(plan):
    stored = Assumption(
        field="edition", reason="Reworded", reason_key="datacenter_costs_less", sort="order"
    )

    after = with_current_reasons(replace(plan, edition="standard", assumed=(stored,)))

    assert [each.reason_key for each in after.assumed] == ["standard_costs_less"]
