"""Baselines in the REST API."""

import json

import pytest

from planner.engine import plan_json
from planner.engine.core.running.baseline import start_change
from planner.models import Plan as PlanRow
from planner.services.plans.stored_plan import snapshot
from tests.support.projects import a_running_project, reloaded
from tests.support.purchases import ordered

FIRST = {"If-Match": '"1"'}


@pytest.fixture
def project(team, alice):
    return a_running_project(team, alice, start_change)


@pytest.fixture
def document(project):
    return json.loads(plan_json.dumps(project[1].document))


def test_post_with_baseline_creates_both_plans(ask, alice, team, document):
    document["baseline"]["notes"] = "Rack key at reception"
    created = ask(alice, "POST", f"plans/?team={team.pk}", document).json()

    today = PlanRow.objects.get(code=created["option_of"], is_today=True)
    assert today.document.notes == "Rack key at reception"
    assert "Rack key" not in ask(alice, "GET", f"plans/{created['code']}/").text
    options = ask(alice, "GET", f"plans/{today.code}/options/").json()
    assert [(option["letter"], option["plan"]) for option in options] == [("A", created["code"])]


@pytest.mark.parametrize("method", ["PUT", "PATCH"])
def test_write_without_baseline_keeps_it(ask, alice, project, document, method):
    today, option = project
    del document["baseline"]
    document["nodes"][1]["memory_gib"] = 384
    body = document if method == "PUT" else {"nodes": {"HD-HV2": {"memory_gib": 384}}}

    assert ask(alice, method, f"plans/{option.code}/", body, **FIRST).status_code == 200
    assert snapshot(option).nodes[1].memory_gib == 384
    assert snapshot(option).baseline == snapshot(today) == today.document


@pytest.mark.parametrize("target", [0, 1], ids=["Today", "option"])
def test_baseline_cannot_be_written(ask, alice, project, document, target):
    document["baseline"]["nodes"][0]["memory_gib"] = 1
    response = ask(alice, "PUT", f"plans/{project[target].code}/", document, **FIRST)

    assert response.status_code == 422
    assert '"baseline"' in response.text
    assert [snapshot(row) for row in project] == [row.document for row in project]


def test_correction_reaches_option(ask, alice, project):
    today, option = project
    ask(alice, "PATCH", f"plans/{today.code}/", {"nodes": {"HD-HV1": {"serial": "CZ1"}}}, **FIRST)

    assert snapshot(option).baseline.nodes[0].serial == "CZ1"


def test_nested_baseline_is_refused_with_its_place(ask, alice, team, document):
    response = ask(alice, "POST", f"plans/?team={team.pk}", {**document, "baseline": document})

    assert response.status_code == 422
    assert "baseline.baseline" in response.text
    assert PlanRow.objects.count() == 2


def test_rename_in_option_is_recorded(ask, alice, project, document):
    document["nodes"][1] |= {"name": "BIG", "memory_gib": 512}
    ask(alice, "PUT", f"plans/{project[1].code}/", document, **FIRST)

    assert snapshot(project[1]).nodes[1].former_name == "HD-HV2"


@pytest.mark.parametrize("options", [(), (start_change,)])
def test_recommendation_is_not_saved_to_today(ask, alice, team, options):
    today, *_ = a_running_project(team, alice, *options)
    url = f"plans/{today.code}/"
    improved = ask(alice, "GET", f"{url}recommendation/").json()["plan"]

    assert ask(alice, "PUT", url, improved, **FIRST).status_code == 422
    assert reloaded(today).is_today
    assert ordered(reloaded(today).document)["Network adapter"] == 0


@pytest.mark.parametrize("in_browser", [True, False])
def test_proposal_contains_the_option_that_it_was_created_from(ask, web, alice, team, in_browser):
    *_, last = a_running_project(team, alice, *[start_change] * 4)
    if in_browser:
        web.post(f"/plans/{last.code}/proposal/new/")
    else:
        ask(alice, "POST", f"plans/{last.code}/offer/")

    offer = ask(alice, "GET", f"plans/{last.code}/offer/").json()
    assert [option["key"] for option in offer["options"]] == ["A", "B", "D"]


def test_put_reports_the_own_work_that_it_removes(ask, alice, project, document):
    path = f"plans/{project[1].code}/"
    backup, call = {"name": "Back up"}, {"name": 'Call "Zoë"'}

    def put(version, work):
        return ask(alice, "PUT", path, document | {"work": work}, **{"If-Match": f'"{version}"'})

    added = put(1, {"additions": [backup, call], "copy_gb_per_hour": 60})
    edited = put(2, {"additions": [backup | {"minutes": 5}, call], "copy_gb_per_hour": 80})
    reduced = put(3, {"additions": [backup]})
    cleared = put(4, {})

    assert "Warning" not in added
    assert "Warning" not in edited
    assert "1 item of work.additions and work.copy_gb_per_hour" in reduced["Warning"]
    assert "revision 3" in reduced["Warning"]
    assert "revision 4" in cleared["Warning"]
    assert snapshot(project[1]).work.additions == ()


def test_put_reports_the_migration_data_that_it_removes(ask, alice, project, document):
    path = f"plans/{project[1].code}/"
    vms = [vm | {"source": {"used_gib": 20}} for vm in document["vms"]]
    imported = document | {"vms": vms, "migration": {"rollback_days": 3}}

    added = ask(alice, "PUT", path, imported, **{"If-Match": '"1"'})
    removed = ask(alice, "PUT", path, document, **{"If-Match": '"2"'})

    assert "Warning" not in added
    assert "migration and vms[].source" in removed["Warning"]
