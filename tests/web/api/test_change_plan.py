"""The tasks and purchases of a change over REST."""

import json

import clusterwright
from planner.engine import plan_json
from planner.engine.designer.changes.planned_changes import add_node
from planner.models import User
from tests.support.projects import a_running_project
from tests.support.stored import now


def test_stored_and_sent_changes_get_the_same_tasks(ask, team, alice):
    _, option = a_running_project(team, alice, add_node)

    stored = ask(alice, "GET", f"plans/{option.code}/changes/", scope="read").json()
    sent = ask(alice, "POST", "tools/changes/", plan_json.dumps(now(option)), scope="read").json()

    assert stored == sent == clusterwright.changes(now(option)).as_json()
    assert "HD-HV3" in [task["subject"] for task in stored["tasks"]]


def test_today_has_no_tasks_and_a_stranger_finds_no_plan(ask, team, alice):
    today, option = a_running_project(team, alice, add_node)
    stranger = User.objects.create(email="stranger@example.org")

    assert ask(alice, "GET", f"plans/{today.code}/changes/").status_code == 422
    assert ask(stranger, "GET", f"plans/{option.code}/changes/").status_code == 404


def test_parameters_plan_a_change_from_today(ask, team, alice):
    today, _ = a_running_project(team, alice, add_node)
    url, query = f"plans/{today.code}/changes/", "?replace=servers,array&recommended=true"

    stored = ask(alice, "GET", url + query).json()
    sent = ask(alice, "POST", f"tools/changes/{query}", plan_json.dumps(now(today))).json()

    expected = clusterwright.changes(now(today), replace=["servers", "array"], recommended=True)
    assert stored == sent
    assert plan_json.loads(json.dumps(stored["plan"])) == expected.plan
    for invalid in ("?replace=racks", "?windows_server=2016"):
        assert ask(alice, "GET", url + invalid).status_code == 422
