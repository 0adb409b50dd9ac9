"""Tests for what surrounds an editor's values: its heading, its result, and the choices offered."""

import re
from dataclasses import replace

import pytest
from django.urls import reverse

from planner.engine.schema import Vm, Volume
from planner.services.plans.saving import create_plan
from planner.services.plans.stored_plan import snapshot
from planner.web.design.details.editor_results import MAX_VM_ROWS
from planner.web.parts.grid.introductions import INTRODUCTIONS
from planner.web.parts.grid.sections import PLAN_SECTIONS
from tests.support.builders import a_node, a_plan, a_switch, example, storage
from tests.support.pages import form_data, markup, tab_url

pytestmark = pytest.mark.django_db
LIVE = {"HX-Request": "true"}


@pytest.fixture
def store(team, alice):
    return lambda plan: create_plan(team=team, plan=plan, by=alice)


def item_url(row, page, kind):
    return reverse("plan-item", args=[row.code, page, kind, 1])


def offered(page, name):
    return re.findall(rf'name="{name}"\s+value="([^"]+)"', page.text)


def open_cards(page):
    return re.findall(r'class="row-card" id="row-([\w-]+)" open', markup(page))


def test_every_tab_has_a_heading_of_its_own():
    headings = [INTRODUCTIONS[tab.slug][0] for each in PLAN_SECTIONS for tab in each.tabs]

    assert len(set(headings)) == len(headings)


@pytest.mark.parametrize(
    ("tab", "result"),
    [
        ("adapters/teams", 'class="drawing'),
        ("storage/volumes", "design-usage"),
        ("quorum", "design-votes"),
    ],
)
def test_editor_shows_the_result_of_its_values(web, store, tab, result):
    page = web.get(tab_url(store(example("iscsi-2node-2025")).code, tab))

    assert result in page.text.partition('id="result"')[2]


def test_result_follows_values_that_are_not_saved_yet(web, store):
    row = store(example("iscsi-2node-2025"))
    url = tab_url(row.code, "storage/volumes")
    values = form_data(web.get(url))

    typed = web.post(url, {**values, "volumes-1-size_gib": "4321"}, headers=LIVE)
    wrong = web.post(url, {**values, "volumes-1-size_gib": "much"}, headers=LIVE)

    assert "4,321" in typed.text.partition('id="result" hx-swap-oob')[2]
    assert "This is the last saved revision" not in typed.text
    assert "This is the last saved revision" in wrong.text


def test_large_plan_is_not_drawn_in_editors(web, store):
    vms = tuple(Vm(name=f"VM{index}", memory_gib=1) for index in range(MAX_VM_ROWS + 1))

    page = web.get(tab_url(store(a_plan(a_node("HV01"), vms=vms)).code, "nodes"))

    assert 'id="result"></div>' in page.text


def test_cards_are_folded_unless_they_are_changed_wrong_or_new(web, store):
    url = item_url(store(example("iscsi-2node-2025")), "networks", "nodes")
    page = web.get(url)
    values = form_data(page)

    wrong = web.post(url, {**values, "nics-1-speed_gbps": "fast", "stay": "1"})
    added = web.post(url, {**values, "nics-0-model": "X710", "add-nics": "1"})

    assert open_cards(page) == []
    assert open_cards(wrong) == ["nics-1"]
    assert open_cards(added) == ["nics-0", "nics-4"]


def test_switch_is_not_offered_as_its_own_peer(web, store):
    row = store(a_plan(switches=(a_switch("SW1"), a_switch("SW2"))))

    page = web.get(item_url(row, "networks", "switches"))

    assert offered(page, "item-connected_to") == ["SW2"]
    assert '<option value="SW1"' not in markup(page)


@pytest.mark.parametrize("chosen", [(), ("Witness",)])
def test_witness_and_test_disk_are_offered_to_a_vm_only_if_it_uses_them(web, store, chosen):
    volumes = (
        Volume(name="CSV01", purpose="csv", size_gib=500),
        Volume(name="Data", purpose="disk", size_gib=500),
        Volume(name="Validation", purpose="disk", size_gib=1),
        Volume(name="Witness", purpose="witness", size_gib=1),
    )
    plan = storage(a_plan(), type="iscsi", volumes=volumes)
    row = store(replace(plan, vms=(Vm(name="Web", count=4, more_volumes=chosen),)))
    url = item_url(row, "requirements", "vms")

    page = web.get(url)
    web.post(url, {**form_data(page), "item-vcpus": "2", "stay": "1"})

    row.refresh_from_db()
    assert offered(page, "item-more_volumes") == ["CSV01", "Data", *chosen]
    assert (snapshot(row).vms[0].vcpus, snapshot(row).vms[0].more_volumes) == (2, chosen)


@pytest.mark.parametrize(
    ("name", "needed", "unneeded"),
    [
        ("iscsi-2node-2025", "item-iscsi_initiator", "add-drives"),
        ("s2d-4node-2022", "item-controller_mode", "item-iscsi_initiator"),
    ],
)
def test_settings_of_another_storage_type_are_folded(web, store, name, needed, unneeded):
    page = web.get(item_url(store(example(name)), "storage", "nodes")).text

    folded = "".join(re.findall(r'<details class="more [\w-]+">.*?</details>', page, re.DOTALL))

    assert f'name="{unneeded}"' in folded
    assert f'name="{needed}"' in page
    assert f'name="{needed}"' not in folded


@pytest.mark.parametrize("tab", ["vms/recovery", "engagement/requirements"])
def test_optional_list_opens_with_an_empty_state(web, store, tab):
    page = web.get(tab_url(store(a_plan(a_node("HV01"))).code, tab))

    assert '<p class="empty-state" data-none>' in page.text
    assert 'class="memory"' not in page.text


def test_more_link_of_a_nic_leads_to_its_own_card(web, store):
    row = store(example("iscsi-2node-2025"))
    node = item_url(row, "networks", "nodes")

    grid = web.get(tab_url(row.code, "adapters"))

    assert re.findall(rf'href="{node}#([\w-]+)"', grid.text) == [f"row-nics-{n}" for n in range(4)]


@pytest.mark.parametrize("tab", ["recovery", "engagement"])
def test_empty_requirements_list_gives_an_example_instead_of_a_drawing(web, store, tab):
    row = store(replace(example("iscsi-2node-2025"), recovery=(), requirements=()))

    page = web.get(reverse("plan-workload-tab", args=[row.code, tab])).text

    assert "Example: " in page.partition("data-none>")[2].partition("</p>")[0]
    assert 'class="drawing' not in page


def test_drives_tab_shows_the_entered_size_in_both_units(web, store):
    url = tab_url(store(example("s2d-4node-2022")).code, "storage")

    page = web.post(url, {**form_data(web.get(url)), "drives-0-size_gib": "7153"}, headers=LIVE)

    assert "7.68 TB (7,153 GiB)" in page.text.replace("\u202f", " ")
