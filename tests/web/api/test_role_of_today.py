"""Tests that a running cluster becomes Today over REST, and then keeps that role."""

from functools import cache

import pytest

from planner.engine.core.running.pending_purchases import has_pending_purchases
from planner.services.plans.saving import create_plan
from planner.web.api.plans import MARKS_IN_TODAY, WORK_RECORDED
from tests.support.projects import plans_of, reloaded
from tests.support.purchases import ordered
from tests.support.running import running_cluster

RUNNING = {"scenario": "existing_cluster"}
MEMORY = {"nodes": {"HD-HV2": {"memory_gib": 512, "owned_memory_gib": 128}}}


@cache
def owned_hardware():
    return running_cluster(scenario=None, owned="servers, storage, switches")


@pytest.fixture
def send(ask, alice):
    def request(row, method, path="", body=None):
        url = f"plans/{row.code}/{path}"
        tag = ask(alice, "GET", url).headers.get("ETag", "") if body else ""
        return ask(alice, method, url, body, **{"If-Match": tag})

    return request


@pytest.fixture
def row(team, alice, send):
    row = create_plan(team=team, plan=owned_hardware(), by=alice)
    assert send(row, "PATCH", body=RUNNING).json()["is_today"]
    return reloaded(row)


def refused_places(response):
    assert response.status_code == 422
    return [fault["place"] for fault in response.json()["faults"]]


@pytest.mark.parametrize("query", ["", "?design=true"])
@pytest.mark.parametrize("earlier", [[], ["offer/"], ["options/", "offer/"]], ids=str)
def test_today_keeps_its_role_and_refuses_purchase_marks(row, send, earlier, query):
    for path in earlier:
        send(row, "POST", path)
    plans = plans_of(row)

    response = send(row, "PATCH", query, MEMORY)

    assert response.status_code == 422
    assert MARKS_IN_TODAY in response.text
    assert (reloaded(row).is_today, reloaded(row).version) == (True, row.version)
    assert plans_of(row) == plans


def test_recommendation_is_refused_by_today_and_offered_through_an_option(row, send):
    improved = send(row, "GET", "recommendation/").json()["plan"]

    assert refused_places(send(row, "PUT", body=improved)) == ["baseline"]
    assert (reloaded(row).is_today, reloaded(row).version) == (True, row.version)

    send(row, "POST", "options/")
    assert send(plans_of(row)["A"], "PUT", body=improved).status_code == 200
    prices = send(row, "POST", "offer/").json()["prices"]
    assert [line["quantity"] for line in prices if "Memory" in line["name"]] == [{"A": 1}]


@pytest.mark.parametrize("path", ["offer/", "options/"])
def test_today_with_an_offer_or_options_refuses_another_scenario(row, send, path):
    send(row, "POST", path)

    assert refused_places(send(row, "PATCH", body={"scenario": None})) == ["scenario"]
    assert reloaded(row).is_today


def test_another_scenario_makes_a_lone_today_an_ordinary_plan(row, send):
    response = send(row, "PATCH", body={"scenario": None})

    assert response.json()["is_today"] is False
    assert "no longer Today" in response["Warning"]


def test_offer_cannot_make_today_an_option(row, send):
    code = send(row, "POST", "options/").json()["code"]
    offer = send(row, "POST", "offer/").json()
    options = [{"key": "A", "plan": str(row.code)}, {"key": "B", "plan": code}]

    assert refused_places(send(row, "PUT", "offer/", offer | {"options": options})) == ["options"]
    assert send(row, "PATCH", "offer/", {"recommended": "B"}).status_code == 422
    assert send(row, "PATCH", "offer/", {"recommended": "A"}).status_code == 204
    assert (reloaded(row).is_today, str(plans_of(row)["A"].code)) == (True, code)


@pytest.mark.parametrize("query", ["", "?design=true"])
@pytest.mark.parametrize("patches", [[MEMORY, RUNNING], [MEMORY | RUNNING]])
def test_setting_the_scenario_keeps_marked_purchases(team, alice, send, patches, query):
    row = create_plan(team=team, plan=owned_hardware(), by=alice)
    for patch in patches:
        send(row, "PATCH", query, patch)

    assert ordered(reloaded(row).document)["Memory upgrade"] == 1


def test_server_marked_as_new_in_an_option_is_ordered(row, send):
    send(row, "POST", "options/")
    send(plans_of(row)["A"], "PATCH", body={"nodes": {"HD-HV2": {"owned": False}}})

    assert ordered(plans_of(row)["A"].document)["Server"] == 1


def test_guest_cannot_change_the_teams_proposal(row, send, ask, mallory):
    row.guests.create(user=mallory, role="editor")
    offer = send(row, "POST", "offer/").json()
    correction = {"nodes": {"HD-HV2": {"memory_gib": 512}}}

    response = ask(mallory, "PATCH", f"plans/{row.code}/", correction, **{"If-Match": '"2"'})

    assert response.status_code == 200
    assert send(row, "GET", "offer/").json() == offer


def test_becoming_today_is_reported_but_a_correction_is_not(team, alice, send):
    row = create_plan(team=team, plan=owned_hardware(), by=alice)

    assert "is now Today" in send(row, "PATCH", body=RUNNING)["Warning"]
    assert "Warning" not in send(row, "PATCH", body={"notes": "Rack 4"})


@pytest.mark.parametrize("path", ["recommendation/", "changes/?windows_server=2025&add_nodes=1"])
def test_finished_option_can_be_recorded_in_today(row, send, path):
    send(row, "PATCH", body={"windows_server": "2019"})
    send(row, "POST", "options/")
    option = plans_of(row)["A"]
    send(option, "PUT", body=send(row, "GET", path).json()["plan"])
    finished = send(option, "GET").json()
    del finished["baseline"]
    finished["nodes"][0]["serial"] = "CZ4711"

    response = send(row, "PUT", body=finished)

    assert response.json()["is_today"]
    assert plans_of(row)["A"] == option
    today = reloaded(row).document
    assert [node.memory_gib for node in today.nodes] == [
        node["memory_gib"] for node in finished["nodes"]
    ]
    assert not has_pending_purchases(today)


@pytest.mark.parametrize(
    ("patch", "is_recorded"),
    [
        (MEMORY, True),
        ({"cluster": {"upgrade_from": "2022"}, "windows_server": "2025"}, True),
        ({"nodes": {"HD-HV2": {"memory_gib": 768, "owned_memory_gib": 128}}}, False),
        ({"nodes": {"HD-HV1": {"memory_gib": 768, "owned_memory_gib": 384}}}, False),
    ],
    ids=["same memory", "same upgrade", "more memory", "other node"],
)
def test_only_the_purchases_of_an_option_count_as_finished_work(row, send, patch, is_recorded):
    send(row, "POST", "options/")
    send(plans_of(row)["A"], "PATCH", body=MEMORY | {"windows_server": "2025"})

    response = send(row, "PATCH", body=patch)

    if is_recorded:
        assert WORK_RECORDED in response["Warning"]
    else:
        assert (response.status_code, reloaded(row).version) == (422, row.version)
        assert MARKS_IN_TODAY in response.text
    assert reloaded(row).is_today
    assert not has_pending_purchases(reloaded(row).document)
