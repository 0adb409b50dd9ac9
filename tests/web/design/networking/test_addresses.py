"""Tests for the Addresses step."""

import pytest

from planner.engine.designer.quick_start import quick_start
from planner.services.plans.saving import create_plan
from tests.support.running import running_cluster
from tests.support.stored import now
from tests.web.design.pages import open_step

TYPED = {
    "cluster_name": "HD-CLUSTER",
    "node_names": "HD-HV1",
    "subnet": "192.168.10.0/24",
    "vlan": "10",
    "gateway": ".254",
    "network_lan_first_address": ".21",
    "network_iscsia_subnet": "10.9.1.0/24",
    "network_iscsia_vlan": "None",
    "domain": "harbor.example",
    "dns_servers": "192.168.10.5, 192.168.10.6",
    "vm_vlan": "30",
    "organizational_unit": "OU=Hosts,DC=harbor,DC=example",
}


def test_entered_values_reach_the_plan_and_only_they_are_shown_again(web, row):
    before = open_step(web, row, "addresses")

    before.save(**TYPED)

    plan = now(row)
    assert (plan.nodes[1].name, plan.nodes[1].interfaces[0].address) == ("HD-HV2", "192.168.10.22")
    assert [plan.networks_for(e)[0].vlan for e in ("management", "vm", "iscsi")] == [10, 30, 0]
    assert open_step(web, row, "addresses").answers == before.answers | TYPED


def test_cleared_fields_get_their_suggestions_back(web, row):
    before = open_step(web, row, "addresses")
    before.save(**TYPED)

    open_step(web, row, "addresses").save(**dict.fromkeys(TYPED, ""))

    after = open_step(web, row, "addresses")
    assert after.answers == before.answers
    assert [name for name in TYPED if not after.suggested[name]] == ["dns_servers"]


def test_suggestions_and_resulting_addresses_follow_the_input(web, row):
    update = open_step(web, row, "addresses").type(subnet="10.1.1.128/25", node_names="N7")

    assert update.suggested["gateway"] == ".129"
    assert update.texts("//*[@class='addresses']//tr[th='N8']/td")[0] == "10.1.1.140"


@pytest.mark.parametrize(
    "typed",
    [
        {"network_iscsia_first_address": "172.31.0.1"},
        {"network_iscsib_subnet": "10.9.1.0/30"},
        {"node_names": "A, a"},
    ],
)
def test_designers_error_is_shown_at_its_field(web, row, typed):
    page = open_step(web, row, "addresses").submit(cluster_name="HVC", **typed)

    assert page.errors.keys() == typed.keys()


def test_ipv6_subnet_and_gateway_are_accepted(web, row):
    open_step(web, row, "addresses").save(subnet="2001:db8:10::/64", gateway="2001:db8:10::9")

    assert now(row) == quick_start({"lan": "2001:db8:10::/64, gateway 2001:db8:10::9"})


def test_entered_gateway_moves_with_its_subnet(web, store):
    row = store(quick_start({"lan": "10.1.1.0/24, gateway 10.1.1.254"}))

    open_step(web, row, "addresses").save(subnet="10.2.2.0/24")

    assert now(row).networks_for("management")[0].gateway == "10.2.2.254"


def test_history_describes_the_new_answers(web, row):
    open_step(web, row, "addresses").save(domain_controllers="none", vm_vlan="30")

    summary = row.revisions.get(number=2).summary
    assert "“No domain”" in summary
    assert "VLAN for VMs set to “30”" in summary
    assert now(row).directory.mode == "workgroup"


def test_one_page_drops_the_networks_of_another_storage_type(one_page):
    page = one_page.submit("Check", storage="fibre_channel")

    assert "network_iscsia_subnet" in one_page.values.keys() - page.values.keys()


def test_one_page_takes_addresses_for_the_networks_of_a_new_storage_type(web, team, alice):
    row = create_plan(team=team, plan=quick_start({"storage": "FC"}), by=alice)
    page = open_step(web, row).submit("Check", storage="iscsi")

    refused = page.submit(network_iscsia_subnet="10.9.1.0/24", network_iscsia_vlan="5000")
    assert refused.errors.keys() == {"network_iscsia_vlan"}
    refused.save(network_iscsia_vlan="91")

    network = now(row).network_by_name["iscsi-a"]
    assert (network.subnet, network.vlan) == ("10.9.1.0/24", 91)


def test_one_page_drops_new_networks_when_the_storage_type_is_changed_back(web, team, alice):
    row = create_plan(team=team, plan=quick_start({"storage": "FC"}), by=alice)
    page = open_step(web, row).submit("Check", storage="iscsi")

    back = page.submit("Check", storage="fibre_channel")

    assert "network_iscsia_subnet" in page.values.keys() - back.values.keys()


@pytest.mark.parametrize(
    ("typed", "subnet", "gateway"),
    [
        ({"subnet": "10.1.0.0 255.255.255.0"}, "10.1.0.0/24", "10.1.0.1"),
        ({"subnet": "10.1.2.254/24"}, "10.1.2.0/24", "10.1.2.254"),
        ({"subnet": "10.1.2.99/24", "gateway": ".99"}, "10.1.2.0/24", "10.1.2.99"),
    ],
)
def test_subnet_is_read_from_a_mask_or_the_gateways_address(web, row, typed, subnet, gateway):
    open_step(web, row, "addresses").save(**typed)

    lan = now(row).networks_for("management")[0]
    assert (lan.subnet, lan.gateway) == (subnet, gateway)


def test_running_cluster_asks_for_every_node_name(web, row, team, alice):
    running = create_plan(team=team, plan=running_cluster(), by=alice)

    assert "Enter the first name" in open_step(web, row, "addresses").text
    assert "List them all. Commands" in open_step(web, running, "addresses").text
