"""Tests for the Cables sheet of the build workbook, which engineers use to cable the racks."""

from dataclasses import replace

from planner.engine.designer.quick_start import quick_start
from planner.engine.documents.build_workbook.cable_sheet import cables
from tests.designs import DESIGNS
from tests.support.builders import example


def rows(plan):
    register = cables(plan)
    return [
        dict(zip(register.headers, (cell.value for cell in row), strict=True))
        for row in register.rows
    ]


def test_cables_are_sorted_from_top_to_bottom_of_each_rack():
    found = rows(DESIGNS["sixteen_nodes_2022"]())

    devices = list(dict.fromkeys(row["Device"] for row in found))
    first = [f"FRA-HV{number:02}" for number in range(8, 0, -1)]
    second = [f"FRA-HV{number:02}" for number in range(16, 8, -1)]
    assert devices == ["LAN-1", *first, "LAN-2", "SAN-FRA", *second]
    assert [row["Port"] for row in found[4:9]] == ["LAN-1", "LAN-2", "iSCSI-1", "iSCSI-2", "BMC"]
    assert found[4]["Rack and unit"] == "R1 U16 > R1 U42"
    assert all(row["Length m"] for row in found if row["Switch"] != "Client network")


def test_each_cable_of_a_link_or_uplink_has_a_row_with_its_vlans_and_labels():
    found = [row for row in rows(example("iscsi-2node-2025")) if row["Device"].startswith("SW-")]

    shown = ("Networks", "Label at the port", "Label at the other end")
    linked, outward = "tagged: 110 to 112, 210, 220", "tagged: 110, 210, 220"
    assert [tuple(row[header] for header in shown) for row in found] == [
        (linked, "SW-LAN-A link 1 > SW-LAN-B link 1", "SW-LAN-B link 1 > SW-LAN-A link 1"),
        (linked, "SW-LAN-A link 2 > SW-LAN-B link 2", "SW-LAN-B link 2 > SW-LAN-A link 2"),
        (outward, "SW-LAN-A uplink > Client network", "Client network > SW-LAN-A uplink"),
        (outward, "SW-LAN-B uplink > Client network", "Client network > SW-LAN-B uplink"),
    ]


def test_trunk_port_row_lists_tagged_vlans_and_jumbo_mtu():
    plan = example("fc-8node-2025")
    jumbo = tuple(replace(n, mtu=9014 if n.vlan == 303 else 1500) for n in plan.networks)

    found, large = (
        [row for row in rows(each) if row["Port"] == "NIC1"]
        for each in (plan, replace(plan, networks=jumbo))
    )

    assert found[0]["Networks"] == "tagged: 301 to 303, 310, 320"
    assert large[0]["Networks"] == "tagged: 301 to 303, 310, 320 (MTU\u00a09014)"


def test_bmc_without_switch_gets_row_with_blank_switch_cell():
    plan = example("iscsi-2node-2025")
    without = replace(plan, nodes=tuple(replace(n, management_address=None) for n in plan.nodes))

    found = [row for row in rows(plan) if row["Port"] == "BMC"]

    assert [(row["Device"], row["Switch"]) for row in found] == [("HV02", None), ("HV01", None)]
    assert "BMC" not in {row["Port"] for row in rows(without)}


def test_direct_cable_has_one_row_naming_both_ends():
    found = rows(DESIGNS["switchless_2022"]())

    direct = [row["Label at the port"] for row in found if row["Networks"] == "direct cable"]
    assert direct == ["EDGE-N1 SMB-1 > EDGE-N2 SMB-1", "EDGE-N1 SMB-2 > EDGE-N2 SMB-2"]


def test_ports_that_the_build_plan_suggests_are_listed():
    found = rows(quick_start({"nodes": 2}))

    suggestions = {row["Label at the port"]: row["Suggested port"] for row in found}
    assert suggestions["SAN01 A0 > LAN-A"] == "LAN-A port 5"
    assert suggestions["LAN-A link 1 > LAN-B link 1"] == "LAN-A port 7\nLAN-B port 7"
    assert suggestions["LAN-A uplink > Client network"] == "LAN-A port 9"
    assert suggestions["HV01 NIC1 > LAN-A 1"] is None


def test_no_port_is_suggested_for_a_running_cluster():
    assert {row["Suggested port"] for row in rows(example("running-2node-2022"))} == {None}
