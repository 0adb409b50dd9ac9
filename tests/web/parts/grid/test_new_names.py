"""Tests for creating a missing object when a form refers to a name that is not in the plan."""

import re

import pytest
from django.urls import reverse
from lxml import html

from planner.engine.schema import Site, Switch, Vm
from planner.services.plans.saving import create_plan
from tests.support.builders import a_network, a_nic, a_node, a_plan, a_vm
from tests.support.pages import form_data, markup, tab_url
from tests.support.stored import now

pytestmark = pytest.mark.django_db


@pytest.fixture
def row(team, alice):
    nodes = (a_node("HV01", nics=(a_nic("NIC1"), a_nic("NIC2"))), a_node("HV02"))
    plan = a_plan(*nodes, networks=(a_network("LAN"),), vms=(a_vm("VM01"),))
    return create_plan(team=team, plan=plan, by=alice)


def section(row, slug):
    return tab_url(row.code, slug)


def item(row, *where):
    return reverse("plan-item", args=[row.code, *where])


def create_buttons(response):
    """Return the label and the value of each Create button."""
    buttons = html.fromstring(response.text).xpath("//button[@name='create']")
    return [(each.xpath("normalize-space()"), each.get("value")) for each in buttons]


def refused(web, address, typed):
    """Submit the form at ``address`` with the field values ``typed``, and expect a rejection.

    Return the data of the redisplayed form, and a dict that maps the label of each Create button
    (which adds a missing object) to the button's value.
    """
    answer = web.post(address, {**form_data(web.get(address)), **typed, "stay": "1"})
    assert answer.status_code == 200
    return form_data(answer), dict(create_buttons(answer))


def create(web, address, typed, label):
    """Submit the field values ``typed``, which name a missing object, then create that object.

    ``label`` is the label of the Create button to press on the rejected form. Return the redirect
    response.
    """
    data, offers = refused(web, address, typed)
    answer = web.post(address, {**data, "create": offers[label]})
    assert answer.status_code == 302, answer.text[:3000]
    return answer


@pytest.mark.parametrize(
    ("slug", "field", "label"),
    [
        ("adapters", "nics-0-switch", "Create switch “New 1”"),
        ("adapters/interfaces", "meets-0-0-via", "Create NIC “New 1”"),
        ("adapters/interfaces", "meets-0-0-via", "Create virtual switch “New 1”"),
        ("vms", "vms-0-nics-virtual_switch", "Create virtual switch “New 1”"),
        ("vms", "vms-0-disks-volume", "Create volume “New 1”"),
    ],
)
def test_create_button_adds_missing_object_named_in_cell_and_saves_the_cell(
    web, row, slug, field, label
):
    address = section(row, slug)

    answer = create(web, address, {field: "New 1"}, label)

    assert answer.url == address
    assert form_data(web.get(address))[field] == ["New 1"]


def test_unknown_node_of_new_nic_can_be_created_on_save(web, row):
    address = section(row, "adapters")
    data = form_data(web.post(address, {**form_data(web.get(address)), "add-nics": "1"}))
    typed = {**data, "nics-2-name": "NIC1", "nics-2-owner": "HV09"}

    create(web, address, typed, "Create node “HV09”")

    assert now(row).nodes[2] == a_node("HV09", nics=(a_nic("NIC1"),))


def test_two_missing_switches_can_be_created_by_clicking_their_create_buttons_in_turn(web, row):
    """The first click saves nothing because one switch is still missing.

    The second click must therefore create both switches.
    """
    address = section(row, "adapters")
    data, offers = refused(web, address, {"nics-0-switch": "SW-A", "nics-1-switch": "SW-B"})
    assert list(offers) == ["Create switch “SW-A”", "Create switch “SW-B”", "Create all 2"]

    again = web.post(address, {**data, "create": "switches:SW-A"})
    answer = web.post(address, {**form_data(again), "create": "switches:SW-B"})

    assert answer.status_code == 302
    assert [switch.name for switch in now(row).switches] == ["SW-A", "SW-B"]


def test_create_all_button_creates_every_unknown_object(web, row):
    typed = {"nics-0-switch": "SW-A", "nics-1-switch": "SW-B", "all-nics-team-new-teams": "SET-1"}

    answer = create(web, section(row, "adapters"), typed, "Create all 2")

    created = re.search("Created [^<]+", markup(web.get(answer.url)))[0]
    assert created == "Created switch “SW-A”, team “SET-1” and switch “SW-B”."


def test_name_with_ambiguous_type_gets_one_create_button_per_type(web, row):
    _, offers = refused(web, section(row, "adapters/interfaces"), {"meets-0-0-via": "X"})

    assert set(offers) == {"Create virtual switch “X”", "Create team “X”", "Create NIC “X”"}


def test_findings_panel_offers_create_button_before_saving(web, row):
    address = section(row, "adapters")
    data = {**form_data(web.get(address)), "nics-0-switch": "SW-A"}

    panel = web.post(address, data, headers={"HX-Request": "true"})

    assert create_buttons(panel) == [("Create switch “SW-A”", "switches:SW-A")]
    assert now(row).switches == ()


def test_typing_new_name_for_reference_on_item_page_creates_that_object_and_selects_it(web, row):
    node = item(row, "servers", "nodes", 1)
    adapters = item(row, "networks", "nodes", 1)
    vm = item(row, "requirements", "vms", 1)

    for address, field in (
        (node, "item-site-new-sites"),
        (adapters, "nics-0-switch-new-switches"),
        (vm, "item-depends_on-also-vms"),
    ):
        data = form_data(web.get(address))
        assert data[field] == [""]
        answer = web.post(address, {**data, field: "New", "stay": "1"}, follow=True)
        assert re.search("Created [A-Za-z]+ “New”", answer.text)

    plan = now(row)
    assert (plan.sites, plan.nodes[0].site) == ((Site(name="New"),), "New")
    assert plan.switches == (Switch(name="New", kind="ethernet"),)
    assert plan.nodes[0].nics[0].switch == "New"
    assert (plan.vms[0].depends_on, plan.vms[1]) == (("New",), Vm(name="New"))


def test_new_network_is_appended_to_live_migration_networks(web, row):
    address = section(row, "operation/live-migration")
    data = {**form_data(web.get(address)), "live_migration-networks_0": "LAN"}

    web.post(address, {**data, "live_migration-networks-also-networks": "LM", "stay": "1"})

    assert now(row).live_migration.networks == ("LAN", "LM")


@pytest.mark.parametrize("token", ["switches:", "nonsense:X", "switches", f"switches:{'x' * 201}"])
def test_invalid_create_button_value_creates_nothing(web, row, token):
    address = section(row, "adapters")

    answer = web.post(address, {**form_data(web.get(address)), "create": token})

    assert answer.status_code == 302
    assert now(row).switches == ()
