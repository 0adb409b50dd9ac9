"""Declining a recommended change through REST."""

import pytest

from planner.engine import plan_json
from planner.services.plans.saving import create_plan
from tests.support.running import running_cluster


@pytest.mark.django_db
@pytest.mark.parametrize(
    ("method", "page"), [("GET", "plans/{}/recommendation/"), ("POST", "tools/recommend/")]
)
def test_declined_change_is_replaced_and_an_unknown_one_is_refused(ask, team, alice, method, page):
    today = running_cluster()
    page = page.format(create_plan(team=team, plan=today, by=alice).code)

    result = ask(alice, method, f"{page}?decline=memory", plan_json.dumps(today)).json()
    refusal = ask(alice, method, f"{page}?decline=ram", plan_json.dumps(today))

    assert {change["key"] for change in result["changes"]} == {"switch", "ports", "nodes"}
    assert len(result["plan"]["baseline"]["nodes"]) == 2
    assert (refusal.status_code, "decline" in refusal.text) == (422, True)
