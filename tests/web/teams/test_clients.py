"""Tests for the client pages and for grouping and filtering plans by client."""

import pytest

from planner.engine.core.text.client_names import normalize_client_name
from planner.models import Guest, Plan as PlanRow
from planner.services.clients import clients
from planner.services.plans import recycle_bin
from planner.services.teams.teams import create_team
from tests.web.teams.forms import place, plan_for


@pytest.fixture
def acme(team, alice):
    """Two plans for the client Acme. A third plan, for Globex, is created but not returned."""
    plan_for(team, alice, "Globex", "Elbow")
    return [plan_for(team, alice, "Acme Ltd", "Heart"), plan_for(team, alice, "ACME  ltd", "Liver")]


@pytest.mark.parametrize("other", ["acme ltd", " ACME\u00a0 Ltd ", "\uff21cme Ltd"])
def test_client_name_normalization_ignores_case_spacing_and_fullwidth_characters(other):
    assert normalize_client_name("Acme Ltd") == normalize_client_name(other)


def test_client_list_shows_plan_count_and_worst_verdict(sign_in, team, bob, acme):
    PlanRow.objects.filter(title="Heart").update(verdict="not_buildable")

    page = sign_in(bob).get(f"/teams/{team.pk}/clients/")

    found = [(each.client.name, each.plans, each.verdict) for each, _ in page.context["folders"]]
    assert found == [("ACME ltd", 2, "not_buildable"), ("Globex", 1, "incomplete")]


def test_client_page_lists_active_plans_and_counts_deleted_ones(sign_in, team, alice, acme):
    recycle_bin.move_to_recycle_bin(row=acme[0], by=alice)

    page = sign_in(alice).get(place(team, "Acme Ltd"))

    assert [line.row.title for line in page.context["groups"][0][2]] == ["Liver"]
    assert "This client also has 1 plan in the" in page.text


def test_client_page_lists_only_this_teams_plans_even_if_user_is_in_other_teams(
    sign_in, team, alice, acme
):
    plan_for(create_team(name="Other", by=alice), alice, "Acme Ltd", "Kidney")

    page = sign_in(alice).get(place(team, "Acme Ltd"))

    assert {line.row.title for line in page.context["groups"][0][2]} == {"Heart", "Liver"}


@pytest.mark.parametrize(("name", "may"), [("alice", True), ("bob", False)])
def test_only_owners_see_data_retention_section(request, sign_in, team, acme, bob, name, may):
    page = sign_in(request.getfixturevalue(name)).get(place(team, "Acme Ltd"))

    assert ("Data retention" in page.text) == may


@pytest.mark.parametrize("more", [0, 3])
def test_client_list_query_count_is_constant(
    sign_in, team, alice, acme, django_assert_num_queries, more
):
    for index in range(more):
        plan_for(team, alice, f"Client {index}")
    web = sign_in(alice)

    with django_assert_num_queries(7):
        web.get(f"/teams/{team.pk}/clients/")


def test_guest_gets_404_for_client_page(sign_in, team, mallory, acme):
    Guest.objects.create(plan=acme[0], user=mallory, role="editor")

    assert sign_in(mallory).get(place(team, "Acme Ltd")).status_code == 404


# The list of plans


def titles(page):
    return [row.title for row in page.context["page"]]


def test_plan_list_filters_by_client_and_team(sign_in, team, alice, acme):
    other = create_team(name="Storage", by=alice)
    plan_for(other, alice, "Acme Ltd", "Kidney")
    web, key = sign_in(alice), clients.client_key("Acme Ltd")

    found = {
        query: titles(web.get(f"/plans/?{query}"))
        for query in (f"client={key}", f"client={key}&team={team.pk}", "client=none&team=0")
    }

    assert list(found.values()) == [
        ["Kidney", "Liver", "Heart"],
        ["Liver", "Heart"],
        ["Kidney", "Liver", "Heart", "Elbow"],
    ]


def test_grouping_by_client_puts_plans_without_client_last(sign_in, team, alice, acme):
    plan_for(team, alice, None, "Nobody's")

    page = sign_in(alice).get("/plans/?by=client")

    found = [(client, len(lines)) for client, _, lines in page.context["groups"]]
    assert found == [("ACME ltd", 2), ("Globex", 1), ("No client", 1)]


def test_plan_list_guest_filter_shows_only_plans_where_user_is_guest(sign_in, mallory, acme):
    plan_for(mallory.teams.get(), mallory, "Hers", "Own")
    Guest.objects.create(plan=acme[0], user=mallory, role="viewer")

    page = sign_in(mallory).get("/plans/?team=guest")

    assert titles(page) == ["Heart"]
    assert "Platform (guest access)" in page.text
