"""A cloud witness for two rooms depends on their internet lines."""

import pytest

from clusterwright import quick_start
from planner.engine.core.paths import with_value
from planner.engine.documents.chapters.reasoning.room_failures import room_conditions, room_outcomes
from planner.engine.documents.proposal.english.risks import CONSEQUENCE_OF, risks
from planner.engine.recommendation import recommend
from planner.engine.rules import Level, check
from tests.documents.proposal.terms import prepared


def two_rooms(has_two_lines, **answers):
    plan = quick_start({"rooms": ["North", "South"], "witness": "cloud", **answers})
    return with_value(plan, "quorum/witness/internet_at_each_site", has_two_lines)


@pytest.mark.parametrize("has_two_lines", [True, False, None])
def test_single_line_is_a_risk_and_an_open_answer_is_a_condition(has_two_lines):
    plan = two_rooms(has_two_lines)

    found = [finding.rule.id for finding in check(plan).findings if finding.level is Level.RISK]

    assert found == (["witness_place.single-internet-line"] if has_two_lines is False else [])
    assert ("its own internet" in " ".join(room_conditions(plan))) == (has_two_lines is None)


@pytest.mark.parametrize(("site", "room"), [(None, "North"), ("South", "South")])
def test_room_with_the_only_line_takes_the_cluster_down(site, room):
    plan = with_value(two_rooms(False), "quorum/witness/site", site)

    outages = [outcome for outcome in room_outcomes(plan) if "loses quorum" in outcome]

    assert outages == [f"If {room} fails, the cluster loses quorum, and all VMs stop."]


def test_proposal_names_each_remaining_risk():
    plan = with_value(two_rooms(False, routes=1), "host/domain_controller_role", True)
    plan = with_value(plan, "networks/*/gateway", None)
    facts = prepared({"A": plan}).proposal.best
    titles = [rule.title for rule in facts.rules(Level.RISK) if rule.id not in CONSEQUENCE_OF]

    text = risks(facts).lower()

    assert titles
    for name in ("internet line", "cable route", *titles):
        assert name.lower() in text


def test_second_line_is_recommended():
    advice = recommend(two_rooms(False))

    assert [change.key for change in advice.changes] == ["internet-line"]
    assert not advice.remaining
