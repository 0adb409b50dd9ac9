"""Tests for the values that a distributor needs in order to quote."""

from dataclasses import replace

import pytest

from planner.engine.core.paths import map_parts, with_value
from planner.engine.designer.quick_start import quick_start
from planner.engine.documents.build_workbook.cable_sheet import cables
from planner.engine.offers.bill_of_materials import bill_of_materials
from planner.engine.offers.materials import OWNED
from planner.engine.offers.purchases import purchases, with_cables_combined
from planner.engine.offers.server_materials import POOL_CONTROLLER
from planner.engine.schema import Cable
from tests.support.builders import example
from tests.support.kept_hosts import one_kept_host
from tests.support.purchases import client_hardware


def specifications(plan, item):
    return [
        (line.quantity, line.specification.replace("\u202f", " "))
        for line in bill_of_materials(plan)
        if line.item == item and line.group != OWNED
    ]


def test_every_cable_has_a_speed_connector_and_length_or_a_blank():
    assert specifications(quick_start({}), "Ethernet cable") == [
        (12, "25 Gbit/s, SFP28 DAC or AOC, ____ m, from a server to a switch"),
        (4, "25 Gbit/s, SFP28 DAC or AOC, ____ m, from the storage to a switch"),
        (2, "25 Gbit/s, SFP28 DAC or AOC, ____ m, between two switches"),
        (2, "____ Gbit/s, connector ____, ____ m, from a switch to the client's network"),
        (3, "1 Gbit/s, RJ45 Cat 6, ____ m, from a server's BMC to the client's management switch"),
    ]


@pytest.mark.parametrize(
    ("owns_cards", "expected"),
    [(False, [(8, "SFP28 DAC or AOC")]), (True, [(4, "SFP28 DAC or AOC"), (4, "connector ____")])],
)
def test_cable_for_an_owned_server_has_a_connector_only_if_the_card_is_new(owns_cards, expected):
    plan = with_value(one_kept_host(), "nodes/*/nics/*/owned", owns_cards)

    lines = specifications(plan, "Ethernet cable")

    found = [(count, text.split(", ")[1]) for count, text in lines if "from a server to" in text]
    assert found == expected


def test_entered_cable_lengths_get_their_own_line():
    def measure(_, nic):
        return replace(nic, cable=Cable(length_metres=1.5)) if nic.name == "NIC1" else nic

    plan = map_parts(quick_start({}), "nodes/*/nics/*", measure)

    lines = specifications(plan, "Ethernet cable")[:2]
    assert [(count, text.split(", ")[2]) for count, text in lines] == [(3, "1.5 m"), (9, "____ m")]


@pytest.mark.parametrize(
    ("storage", "item", "ports"),
    [
        ("iSCSI", "Storage array", "4 iSCSI ports at 25 Gbit/s, SFP28"),
        ("FC", "Storage array", "4 Fibre Channel ports at 32 Gbit/s, shortwave LC"),
        ("SAS", "Storage array", "4 SAS ports at 12 Gbit/s, Mini-SAS HD"),
        ("SMB", "File server", "4 Ethernet ports at 25 Gbit/s, SFP28"),
    ],
)
def test_new_storage_has_ports_that_match_the_nodes(storage, item, ports):
    ((_, text),) = specifications(quick_start({"storage": storage, "nodes": 2}), item)

    assert ports in text
    assert "usable on SSDs" in text


def test_ports_of_the_clients_array_are_not_guessed():
    plan = quick_start({"owned": "storage", "nics": "4 x 10"})

    blank_cables = (4, "____ Gbit/s, connector ____, ____ m, from the storage to a switch")
    assert blank_cables in specifications(plan, "Ethernet cable")
    assert "SFP+" not in str(bill_of_materials(plan))


@pytest.mark.parametrize(("model", "printed"), [(None, "model ____"), ("Intel E810", "Intel E810")])
def test_card_for_a_team_names_the_model_to_match(model, printed):
    def describe(_, nic):
        return replace(nic, model=model) if nic.card == "Card 1" else replace(nic, owned=False)

    plan = map_parts(client_hardware(False), "nodes/*/nics/*", describe)

    ((_, text),) = specifications(plan, "Network adapter")
    assert text.endswith(f"same model as the installed card ({printed}), for server model ____")


def test_summary_states_the_sizes_of_the_array_and_the_cables():
    lines = with_cables_combined(purchases(quick_start({})))

    assert {
        "Storage array (10 TB usable, 2 controllers, 4 iSCSI ports at 25 Gbit/s)",
        "Ethernet cable (18 at 25 Gbit/s, 3 at 1 Gbit/s and 2 at a speed to be confirmed)",
    } <= {line.item.replace("\u202f", " ") for line in lines}


def test_workbook_has_the_speeds_of_the_order_list():
    sheet = cables(quick_start({}))

    speeds = [row[sheet.headers.index("Gbit/s")].value for row in sheet.rows]
    assert (speeds.count(25), speeds.count(None)) == (18, 2)


@pytest.mark.parametrize(
    ("bus", "has_controller"), [("sas", True), ("sata", True), ("nvme", False)]
)
def test_pool_server_needs_a_pass_through_controller_except_for_nvme(bus, has_controller):
    plan = with_value(example("s2d-4node-2022"), "nodes/*/drives/*/bus", bus)

    ((_, specification),) = specifications(plan, "Server")

    assert (POOL_CONTROLLER in specification) is has_controller


@pytest.mark.parametrize(("model", "expected"), [("L4", "2 \xd7 L4"), (None, "2 \xd7 GPU")])
def test_server_is_ordered_with_its_gpus(model, expected):
    plan = with_value(quick_start({}), "nodes/*/gpu_count", 2)

    ((_, specification),) = specifications(with_value(plan, "nodes/*/gpu_model", model), "Server")

    assert expected in specification


@pytest.mark.parametrize(("teaming", "must_match"), [("NIC1, NIC3", True), ("NIC1, NIC2", False)])
def test_new_cards_must_match_only_if_they_share_a_team(teaming, must_match):
    others = "NIC2, NIC4" if must_match else "NIC3, NIC4"
    ports = {teaming: "management, VMs, live migration", others: "iSCSI"}
    plan = quick_start({"cards": {"Card 1": "2 x 25", "Card 2": "2 x 25"}, "ports": ports})

    remarks = " ".join(line.remark for line in bill_of_materials(plan))

    assert ("SET team" in remarks) is must_match


@pytest.mark.parametrize("chassis", [None, "Enclosure"])
def test_only_server_cables_may_be_needless_in_a_chassis(chassis):
    plan = with_value(quick_start({}), "nodes/*/chassis", chassis)

    cables = [line for line in bill_of_materials(plan) if line.group == "Cables"]

    assert ["chassis" in line.remark for line in cables] == [
        bool(chassis) and "from a server" in line.specification for line in cables
    ]


@pytest.mark.parametrize(("other_roles", "states_limit"), [((), True), (("File Server",), False)])
def test_standard_licenses_state_a_vm_limit_only_for_pure_hosts(other_roles, states_limit):
    plan = replace(quick_start({"vms": "4 x 2/4/60"}), edition="standard")

    lines = bill_of_materials(with_value(plan, "host/other_roles", other_roles))

    assert any("allow up to" in line.remark for line in lines) is states_limit
