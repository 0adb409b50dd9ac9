"""Tests that empty IP address fields suggest a free address, which is filled in only on request."""

import pytest

from planner.engine.core.paths import part_at, replace_at
from planner.services.plans.saving import create_plan
from tests.support.builders import example
from tests.support.pages import form_data, tab_url
from tests.support.stored import now

pytestmark = pytest.mark.django_db
FIELDS = {
    "adapters/interfaces": ("nodes", 1, "interfaces", 0, "address"),
    "nodes": ("nodes", 1, "management_address"),
    "storage/ports": ("storage", "arrays", 0, "ports", 1, "address"),
    "platform": ("cluster", "addresses", 0, "address"),
}


@pytest.mark.parametrize("tab", FIELDS)
def test_button_fills_suggested_ip_addresses_into_empty_fields_on_current_page_only(
    web, team, alice, tab
):
    before = example("iscsi-2node-2025")
    plan = before
    for place in FIELDS.values():
        plan = replace_at(plan, place, None)
    row = create_plan(team=team, plan=plan, by=alice)
    url = tab_url(row.code, tab)

    page = web.get(url)
    web.post(url, {**form_data(page), "stay": "1"})
    saved = now(row)
    web.post(url, {**form_data(web.get(url)), "addresses": "1"})

    proposed = part_at(before, FIELDS[tab])
    assert f'placeholder="{proposed}"' in page.content.decode()
    assert saved == plan
    assert now(row) == replace_at(plan, FIELDS[tab], proposed)


def test_suggested_address_is_not_in_use_in_another_cluster(web, team, alice):
    plan, place = example("iscsi-2node-2025"), FIELDS["nodes"]
    row = create_plan(team=team, plan=replace_at(plan, place, None), by=alice)
    row.project.add_plan(row, cluster="North")
    row.project.add_plan(create_plan(team=team, plan=plan, by=alice), cluster="South")
    url = tab_url(row.code, "nodes")

    page = web.get(url)
    web.post(url, {**form_data(page), "addresses": "1"})

    assigned = part_at(now(row), place)
    assert assigned != part_at(plan, place)
    assert f'placeholder="{assigned}"' in page.text
