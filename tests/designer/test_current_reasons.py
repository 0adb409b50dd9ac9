"""Tests that the reason for an assumed value is shown only while it is true."""

from dataclasses import replace

import pytest

from planner.designer.answering import derive
from planner.designer.current_reasons import CONDITIONS, current_reason
from planner.designer.reasons import REASONS, SAN_KEPT
from planner.designer.topics import assumed_topics
from planner.schema import Assumption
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


def test_reason_that_says_where_a_value_came_from_is_kept(plan):
    stored = Assumption(field="storage/type", reason=SAN_KEPT, sort="client")

    assert current_reason(plan, stored) == SAN_KEPT
