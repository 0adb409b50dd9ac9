"""Tests for pricing a change to a running cluster through the REST API."""

import pytest

from tests.support.projects import a_running_project, with_node

pytestmark = pytest.mark.django_db


def test_patched_days_replace_the_suggested_ones(ask, team, alice):
    _, option = a_running_project(team, alice, with_node("HD-HV2", memory_gib=384))
    url = f"plans/{option.code}/offer/"
    created = ask(alice, "POST", url)
    (memory,) = created.json()["prices"]
    patch = {
        "day_rate_cents": 1000,
        "prices": {memory["name"]: {"unit_price_cents": 7}},
        "phases": {"Implementation": {"days": {"A": 9}}},
    }

    ask(alice, "PATCH", url, patch, **{"If-Match": created["ETag"]})

    (summary,) = ask(alice, "GET", f"plans/{option.code}/options/").json()
    assert summary["price_cents"] == (0.5 + 9 + 0.5) * 1000 + 7


@pytest.mark.everyday
def test_lone_today_is_listed_with_the_price_of_its_assessment(ask, team, alice):
    (today,) = a_running_project(team, alice)
    url = f"plans/{today.code}/offer/"
    created = ask(alice, "POST", url)
    offer = created.json() | {"day_rate_cents": 1000}
    offer["phases"][0]["days"] = {"A": 3}

    ask(alice, "PUT", url, offer, **{"If-Match": created["ETag"]})

    (summary,) = ask(alice, "GET", f"plans/{today.code}/options/").json()
    assert (summary["plan"], summary["price_cents"]) == (str(today.code), 3000)


def test_options_list_the_lines_and_days_behind_the_current_total(ask, team, alice, mallory):
    _, option = a_running_project(team, alice, with_node("HD-HV2", memory_gib=384))
    option.guests.create(user=mallory, role="editor")
    path = f"plans/{option.code}/"
    offer = ask(alice, "POST", f"{path}offer/").json()
    offer |= {"day_rate_cents": 1000, "discount_percent": 10}
    offer["prices"][0]["unit_price_cents"] = 700
    support = {"group": "yearly", "name": "Support", "unit_price_cents": 9, "quantity": {"A": 1}}
    offer["prices"].append(support)
    ask(alice, "PUT", f"{path}offer/", offer, **{"If-Match": '"1"'})
    stored = ask(alice, "GET", f"{path}offer/").json()
    work = {"additions": [{"name": "Test the ERP", "minutes": 720}]}

    ask(alice, "PATCH", path, {"work": work}, **{"If-Match": '"1"'})

    (summary,) = ask(alice, "GET", f"{path}options/").json()
    assert summary["days"] == 1.5 + 2.5  # The validation becomes a visit of its own.
    assert sum(line["total_cents"] for line in summary["lines"]) == 4000 + 700
    assert (summary["discount_cents"], summary["price_cents"]) == (470, 4230)
    assert ask(alice, "GET", f"{path}offer/").json() == stored
    (for_guest,) = ask(mallory, "GET", f"{path}options/").json()
    assert for_guest["lines"] is for_guest["days"] is for_guest["discount_cents"] is None
