"""Tests that assumed values follow their sources on every path that saves a plan."""

from dataclasses import replace

import pytest
from django.urls import reverse

from planner.engine.core.editing.assumptions import assumed_places
from planner.engine.designer.answering import derive
from planner.engine.schema import Client
from planner.services.accounts.api_tokens import create_token
from planner.services.plans.saving import create_plan, save_plan
from tests.sizing.answer_sets import THREE_NODES
from tests.support.pages import form_data
from tests.support.stored import now

pytestmark = pytest.mark.django_db


@pytest.fixture
def row(team, alice):
    return create_plan(team=team, plan=derive(THREE_NODES), by=alice)


@pytest.mark.parametrize("field", ["nodes-0-name", "item-name"])
def test_renaming_a_node_in_the_grid_or_its_form_updates_its_assumed_iqn(web, row, field):
    item = reverse("plan-item", args=[row.code, "servers", "nodes", 1])
    url = item if field == "item-name" else reverse("plan-servers-tab", args=[row.code, "nodes"])

    web.post(url, {**form_data(web.get(url)), field: "Oslo"})

    assert now(row).nodes[0].iscsi_initiator.endswith(":oslo.corp.fabrikam.com")
    assert "nodes/Oslo/iscsi_initiator" in assumed_places(now(row))


def test_undoing_a_rename_also_restores_the_values_that_followed_it(web, alice, row):
    plan = now(row)
    renamed = replace(plan, cluster=replace(plan.cluster, name="PROD"))
    save_plan(row=row, plan=renamed, version=1, by=alice)

    web.post(reverse("plan-undo", args=[row.code]), {"version": 2, "number": 2})

    assert now(row) == plan


def test_renaming_the_cluster_by_rest_updates_its_assumed_organizational_unit(client, alice, row):
    _, token = create_token(user=alice, name="Test", scope="write", days=1)

    answer = client.patch(
        f"/api/plans/{row.code}/",
        {"cluster": {"name": "PROD"}},
        content_type="application/json",
        headers={"Authorization": f"Bearer {token}", "If-Match": '"1"'},
    )

    assert answer.status_code == 200
    assert now(row).cluster.organizational_unit.startswith("OU=PROD,")
    assert "cluster/organizational_unit" in assumed_places(now(row))


def test_value_that_a_colleague_entered_meanwhile_does_not_follow(alice, row):
    plan = now(row)
    for change in ({"organizational_unit": "OU=Own"}, {"name": "PROD"}):
        edited = replace(plan, cluster=replace(plan.cluster, **change))
        save_plan(row=row, plan=edited, version=1, by=alice)

    assert (now(row).cluster.name, now(row).cluster.organizational_unit) == ("PROD", "OU=Own")


def test_assumed_title_follows_the_client_in_the_other_plans_of_a_project(alice, team, row):
    other = create_plan(team=team, plan=now(row), by=alice)
    row.project.add_plan(other)

    renamed = replace(now(row), client=Client(name="Fabrikam AG"))
    save_plan(row=row, plan=renamed, version=1, by=alice)

    assert {now(row).title, now(other).title} == {"Hyper-V cluster for Fabrikam AG"}
