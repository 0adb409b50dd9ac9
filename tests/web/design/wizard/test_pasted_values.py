"""Tests that the wizard reads all of a value from a quote, or asks about it at its field."""

import pytest

from planner.engine.designer.quick_start import quick_start
from tests.support.stored import now
from tests.web.design.pages import open_step

KNOWN = {"servers": "known"}


@pytest.mark.parametrize(
    ("field", "text"),
    [
        ("server_1_processor", "1 x AMD EPYC 9254 (24 cores)"),
        ("server_1_product", "HPE DL360 2x20 cores 16 x 32GB"),
    ],
)
def test_description_in_one_cell_gives_the_servers_of_an_answer_file(web, row, field, text):
    open_step(web, row, "nodes").save(**KNOWN, **{field: text})

    assert now(row).nodes == quick_start({"server": text}).nodes


@pytest.mark.parametrize(
    ("step", "others", "field", "text", "quote"),
    [
        ("nodes", KNOWN, "server_1_cores", "32 (total)", "“total”"),
        ("nodes", KNOWN, "server_1_product", "R660 2x480GB SSD", "“2x480GB SSD”"),
        ("nodes", KNOWN | {"server_1_sockets": "2"}, "server_1_processor", "1 x Xeon", "Sockets"),
        ("storage", {}, "array", "MSA 2060 (9 TB)", "“9 TB”"),
        ("networking", {}, "card_1_name", "OCP 10GbE", "“10GbE”"),
        ("addresses", {}, "vlan", "30 (native)", "“native”"),
        ("addresses", {}, "vm_vlan", "2,200", "VLANs 2 and 200"),
        ("addresses", {}, "node_names", "N01-05", "“N01-05”"),
        ("addresses", {"domain": "a.example"}, "node_names", "n1.b.example", "not in a.example"),
        ("addresses", {}, "organizational_unit", "Hosts", "OU="),
        ("addresses", {}, "network_lan_first_address", ".254", "too few free addresses"),
    ],
)
def test_unread_words_are_questioned_and_kept(web, row, step, others, field, text, quote):
    page = open_step(web, row, step).submit(**others, **{field: text})

    assert list(page.errors) == [field]
    assert quote in page.errors[field]
    assert page.answers[field] == text
    assert page.row.version == 1


def test_full_node_name_gives_the_domain_of_the_organizational_unit(web, row):
    open_step(web, row, "addresses").save(
        node_names="n1.fabrikam.com", organizational_unit="IT/Hosts"
    )

    plan = now(row)
    assert [node.name for node in plan.nodes] == ["n1", "n2", "n3"]
    assert plan.directory.domain == "fabrikam.com"
    assert plan.cluster.organizational_unit == "OU=Hosts,OU=IT,DC=fabrikam,DC=com"


def test_vlans_for_vms_can_be_listed_reordered_and_cleared(web, row):
    for text, vlans in (("40, 50, 60", [40, 50, 60]), ("50, 40", [50, 40]), ("", [0])):
        open_step(web, row, "addresses").save(vm_vlan=text)

        plan = now(row)
        assert [network.vlan for network in plan.networks_for("vm")] == vlans
        assert {nic.vlan for vm in plan.vms for nic in vm.nics} == {vlans[0]}
        assert open_step(web, row, "addresses").answers["vm_vlan"] == text


def test_naming_a_card_keeps_its_ports(web, row):
    open_step(web, row, "networking").save(card_2_name="X710-DA2")

    assert [nic.card for nic in now(row).nodes[0].nics] == ["Card 1", "X710-DA2"] * 2
