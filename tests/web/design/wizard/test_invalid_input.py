"""Tests that invalid input is explained next to its field, and that nothing typed is lost."""

from urllib.parse import parse_qs, urlsplit

import pytest

from planner.engine.designer.quick_start import quick_start
from planner.models import Plan as PlanRow
from tests.support.stored import now
from tests.web.design.pages import example, open_step, visit

SUBNET = "Enter a subnet with a prefix length from /8 to /30, such as 10.20.10.0/24"
POOL = {"storage": "storage_spaces_direct"}
KNOWN = {"servers": "known"}


@pytest.mark.parametrize(
    ("step", "typed", "field", "message"),
    [
        ("nodes", {"nodes_other": "three"}, "nodes_other", "from 2 to 64, such as 6"),
        ("addresses", {"gateway": "10.20.11.1"}, "gateway", "not a valid host address"),
        ("project", {"client": "x" * 201}, "client", "200 characters"),
        ("workload", {"growth_other": "101"}, "growth_other", "from 0 to 100%"),
        ("nodes", {"nodes_other": "1"}, "nodes_other", "from 2 to 64, such as 6"),
        ("nodes", KNOWN | {"server_1_memory": "2"}, "server_1_memory", "from 4 to 49,152 GiB"),
        ("nodes", KNOWN | {"server_1_count": "1"}, "server_1_count", "2 to 64"),
        ("storage", {"capacity": "0"}, "capacity", "from 0.1 to 10,000 TB, such as 40"),
        ("storage", {"capacity": "1,500"}, "capacity", "1,500 could mean 1500 or 1.5"),
        ("storage", POOL | {"drive_count": "8"}, "drive_size", "Enter both"),
        ("networking", {"card_2_ports": "16"}, "card_2_ports", "no more than 16 ports"),
        ("networking", {"card_1_speed": "fast"}, "card_1_speed", "from 0.1 to 800"),
        ("addresses", {"subnet": "10.20.10.0/33"}, "subnet", SUBNET),
        ("addresses", {"subnet": "10.20.10.0/30"}, "subnet", "too small"),
        ("addresses", {"gateway": "fw01"}, "gateway", "IPv4 or IPv6 address"),
        ("addresses", {"vlan": "4095"}, "vlan", "from 0 to 4,094, such as 10"),
        ("addresses", {"domain": "CONTOSO"}, "domain", "Enter the full DNS name"),
        ("addresses", {"dns_servers": "dc01"}, "dns_servers", "dc01 is not a valid IPv4"),
        ("addresses", {"domain": "10.0.0.5"}, "domain", "IP address"),
        ("addresses", {"dns_servers": "10.0.0.5, 0.0.0.0"}, "dns_servers", "0.0.0.0 cannot"),
        ("addresses", {"subnet": "10.1.0.0 255.0.255.0"}, "subnet", "subnet mask"),
        ("addresses", {"subnet": "10.1.2.21/24"}, "subnet", "10.1.2.0/24"),
        ("addresses", {"subnet": "10.1.2.254/24", "gateway": ".1"}, "subnet", "10.1.2.254"),
        ("workload", {"growth_other": "0.15"}, "growth_other", "15% or 0.15%"),
        ("nodes", KNOWN | {"server_1_product": "R660\tXeon\t2"}, "server_1_product", "cells"),
        ("certification", {"nic_1_model": "x" * 201}, "nic_1_model", "200 characters"),
    ],
)
def test_invalid_answer_is_explained_at_its_field_and_kept(web, row, step, typed, field, message):
    before = open_step(web, row, step)

    page = before.submit(**typed)

    assert list(page.errors) == [field]
    assert message in page.errors[field]
    (link,) = page.tree.xpath("//*[@class='error-summary']//a")
    assert page.tree.get_element_by_id(link.get("href")[1:]).name == field
    assert typed.items() <= page.answers.items()
    assert page.row.version == 1


def test_one_page_explains_every_error_and_keeps_all_input(one_page):
    cell = one_page.name_of("Small: memory")
    wrong = {cell: "", "nodes_other": "many", "vlan": "-1"}
    typed = wrong | {
        "client": "Contoso",
        "environment": "lab",
        "storage": "smb",
        "card_1_ports": "4",
    }

    page = one_page.submit(**typed)

    assert page.errors.keys() == wrong.keys()
    assert typed.items() <= page.answers.items()
    assert not PlanRow.objects.exists()


def test_conflicting_answers_on_one_page_report_one_field(one_page):
    assert list(one_page.submit(windows_server="2012", **POOL).errors) == ["storage"]
    assert list(one_page.submit(nodes="2", failures="2").errors) == ["failures"]


def test_conflict_with_answer_of_another_step_names_that_step(web, store):
    page = open_step(web, store(quick_start({"failures": 2})), "nodes").submit(nodes_other="2")

    assert page.errors["nodes_other"].startswith(
        "First change “Node failures to tolerate” on the Workload step. Enter a number from 0 to 1."
    )


def test_hidden_fields_are_ignored(web, row):
    """A user can type into a field, and then select a choice that hides it."""
    page = open_step(web, row, "nodes").submit(server_1_product="Dell R660", server_1_memory="much")
    page.leave(array="Dell ME5", capacity="lots", **POOL)

    assert now(row) == quick_start({"storage": "S2D"})


def test_invalid_value_that_plan_already_has_does_not_block_next(web, store):
    row = store(example("broken-everything"))

    page = open_step(web, row)

    page.save(title="Still broken")

    assert page.row.title == "Still broken"


def test_live_update_explains_invalid_input(web, row):
    update = open_step(web, row, "addresses").type(vlan="5000")

    assert update.checks == [("Invalid", "LAN VLAN: Enter a value from 0 to 4,094, such as 10")]


def after_session_expiry(page, user, **typed):
    """Submit a page after its session has ended, sign in again, and return the page shown then."""
    page.client.logout()
    response = page.client.post(page.form.action, page.values | typed)
    page.client.force_login(user)
    return visit(page.client, *parse_qs(urlsplit(response.url).query)["next"])


@pytest.mark.parametrize("start", ["first_step", "one_page"])
def test_input_for_new_plan_survives_session_expiry(request, alice, start):
    before, typed = request.getfixturevalue(start), {"client": "Kept", "environment": "lab"}

    page = after_session_expiry(before, alice, **typed)

    assert page.answers == before.answers | typed
    assert "Your input has been recovered" in page.text
    assert not PlanRow.objects.exists()


def test_recovered_input_is_explained_and_keeps_what_was_saved_meanwhile(web, row, alice):
    before = open_step(web, row, "addresses")
    before.leave(domain="corp.contoso.com")

    page = after_session_expiry(before, alice, vlan="ten", cluster_name="HVC")

    assert list(page.errors) == ["vlan"]
    assert page.answers == before.answers | {
        "vlan": "ten",
        "cluster_name": "HVC",
        "domain": "corp.contoso.com",
    }


def test_fields_take_units_and_their_own_words(one_page):
    typed = {"nodes_other": "4 nodes", "capacity": "40 TiB", "vlan": "VLAN 10"}

    row = one_page.apply(**typed).row

    assert now(row) == quick_start({"nodes": 4, "storage": "iSCSI, 40 TiB", "lan": "VLAN 10"})
