"""Tests for tabs that save several related lists in one form."""

import pytest

from planner.engine.designer.quick_start import quick_start
from planner.services.plans.saving import create_plan
from tests.support.pages import form_data, tab_url
from tests.support.stored import now

pytestmark = pytest.mark.django_db


@pytest.fixture
def row(team, alice):
    return create_plan(team=team, plan=quick_start({}), by=alice)


def save_host_ports(web, row, values):
    url = tab_url(row.code, "adapters")
    return web.post(url, form_data(web.get(url)) | values)


def test_renamed_team_is_followed_by_the_grids_above_and_below_it(web, row):
    save_host_ports(web, row, {"teams-0-name": "Uplink", "virtual_switches-0-name": "Guests"})

    plan = now(row)
    assert [(each.name, each.via) for each in plan.virtual_switches] == [("Guests", "Uplink")]
    assert {nic.team for node in plan.nodes for nic in node.nics} == {"Uplink", None}


def test_nic_can_join_a_team_that_is_added_in_the_same_save(web, row):
    save_host_ports(web, row, {"teams-total": "2", "teams-1-name": "New", "nics-0-team": "New"})

    assert now(row).nodes[0].nics[0].team == "New"


def test_removing_a_team_asks_about_the_references_in_the_other_grids(web, row):
    before = now(row)

    page = save_host_ports(web, row, {"teams-0-gone": "on"})

    assert page.context["form"].dangling_references
    assert now(row) == before


def test_form_without_a_block_keeps_the_values_of_that_block(web, row):
    url, before = tab_url(row.code, "storage"), now(row).storage
    values = {k: v for k, v in form_data(web.get(url)).items() if not k.startswith("storage-")}

    web.post(url, values | {"arrays-0-model": "ME5024"}, follow=True)

    after = now(row).storage
    assert (after.arrays[0].model, after.type, after.mpio) == ("ME5024", before.type, before.mpio)
