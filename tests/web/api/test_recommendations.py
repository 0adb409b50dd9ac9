"""Recommended changes over REST."""

import json

from planner.engine import plan_json
from planner.engine.recommendation import recommend
from tests.recommendation.designs import drawn_design


def test_sent_plan_comes_back_with_the_selected_changes(ask, alice):
    path, plan = "tools/recommend/?change=switch&change=memory", drawn_design()

    result = ask(alice, "POST", path, plan_json.dumps(plan), scope="read").json()

    assert (
        plan_json.loads(json.dumps(result["plan"]))
        == recommend(plan).select(["switch", "memory"]).plan
    )
    assert len(result["remaining"]) == 1


def test_unknown_change_is_refused(ask, alice):
    response = ask(alice, "POST", "tools/recommend/?change=hba", plan_json.dumps(drawn_design()))

    assert response.status_code == 422
