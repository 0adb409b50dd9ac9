"""Tests for suggested and entered cable values in the grids, and their effect on exports."""

import pytest

from planner.engine.analysis.failures import parse_components, simulate_failure
from planner.engine.diagrams.ethernet import ethernet_topology
from planner.engine.documents.build_steps.script_folder import script_folder
from planner.engine.documents.build_workbook.cable_sheet import cables
from planner.engine.documents.netbox.files import netbox_files
from planner.engine.plan_json import document, dumps, fingerprint
from planner.engine.schema import Cable
from planner.services.plans.saving import create_plan
from tests.support.builders import example
from tests.support.pages import form_data, tab_url
from tests.support.stored import now

pytestmark = pytest.mark.django_db
FIELDS = ("colour", "length_metres", "label", "far_label")


@pytest.fixture
def row(team, alice):
    return create_plan(team=team, plan=example("iscsi-2node-2025"), by=alice)


def with_all_columns(web, row):
    page = tab_url(row.code, "adapters/nics")
    return web.post(page, {**form_data(web.get(page)), "columns-nics": "more"})


def test_cable_columns_appear_only_when_more_columns_toggle_is_on(web, row):
    usual = form_data(web.get(tab_url(row.code, "adapters/nics")))
    every = form_data(with_all_columns(web, row))

    names = {f"nics-0-cable_{field}" for field in FIELDS}
    assert names.isdisjoint(usual)
    assert names <= every.keys()


def test_suggested_cable_values_are_shown_but_not_saved(web, row):
    page = tab_url(row.code, "adapters/nics")
    before = dumps(now(row))
    shown = with_all_columns(web, row)

    assert 'placeholder="HV01 SET-1 &gt; SW-LAN-A 1/1/1"' in shown.text
    assert '<option value="" selected>Blue (suggested)</option>' in shown.text
    web.post(page, {**form_data(shown), "stay": "1"})
    assert dumps(now(row)) == before


def test_cable_length_is_saved_and_can_be_cleared(web, row):
    page = tab_url(row.code, "adapters/nics")
    before = dumps(now(row))

    for text, expected in (("7 m", Cable(length_metres=7)), ("", None)):
        data = form_data(with_all_columns(web, row))
        web.post(page, {**data, "nics-0-cable_length_metres": text, "stay": "1"})
        assert now(row).nodes[0].nics[0].cable == expected

    assert dumps(now(row)) == before


def test_filling_down_empty_cable_color_stores_nothing_instead_of_the_suggested_color(web, row):
    page = tab_url(row.code, "adapters/nics")
    before = dumps(now(row))

    for text, expected in (("", None), ("yellow", Cable(colour="yellow")), ("", None)):
        data = form_data(with_all_columns(web, row))
        fill = {"nics-0-cable_colour": text, "fill": "nics-0-cable_colour"}
        web.post(page, {**data, **fill, "stay": "1"})
        assert {nic.cable for node in now(row).nodes for nic in node.nics} == {expected}

    assert dumps(now(row)) == before


def test_recabled_nic_updates_diagram_failure_analysis_and_exports(web, row):
    """HV01 reaches its storage over both SAN switches until both cables go to the same switch."""
    before = now(row)
    page = tab_url(row.code, "adapters/nics")
    index = next(index for index, nic in enumerate(before.nodes[0].nics) if nic.name == "iSCSI-A")

    web.post(
        page,
        {
            **form_data(web.get(page)),
            f"nics-{index}-switch": "SW-SAN-B",
            f"nics-{index}-switch_port": "1/1/9",
            "stay": "1",
        },
    )

    after = now(row)
    ports = [port for device in ethernet_topology(after).devices for port in device.ports]
    assert [port.rail for port in ports if port.mark == "1/1/9"] == ["switch sw-san-b"]
    lost = parse_components(after, "switch:SW-SAN-B")
    assert [simulate_failure(plan, lost).effect for plan in (before, after)] == [
        "unnoticed",
        "degraded",
    ]
    sheet = cables(after)
    line = next(r for r in sheet.rows if (r[0].value, r[1].value) == ("HV01", "iSCSI-A"))
    assert [cell.value for cell in line[4:6]] == ["SW-SAN-B", "1/1/9"]
    assert line[sheet.headers.index("Label at the port")].value == "HV01 iSCSI-A > SW-SAN-B 1/1/9"
    assert {
        (each["side_a_name"], each["side_b_device.description"].split()[0], each["side_b_name"])
        for each in netbox_files(after)["16-cables"]
        if each["side_a_device.description"].startswith("HV01 ")
    } >= {("iSCSI-A", "SW-SAN-B", "1/1/9")}
    scripts = b"".join(script_folder(after).values()).decode("utf-8-sig", "replace")
    assert fingerprint(document(after)) in scripts
    assert fingerprint(document(before)) not in scripts
    assert b"SW-SAN-A" not in next(
        text for name, text in script_folder(after).items() if name.endswith("cluster.psd1")
    )


def test_recabled_bmc_and_array_port_update_diagram_and_cable_list(web, row):
    bmc = {"management_switch": "SW-LAN-B", "management_switch_port": "1/1/40"}
    port = {"switch": "SW-LAN-B", "switch_port": "1/1/41"}
    for tab, values in (
        ("nodes", {f"nodes-0-{name}": value for name, value in bmc.items()}),
        ("storage/ports", {f"ports-0-{name}": value for name, value in port.items()}),
    ):
        page, grid = tab_url(row.code, tab), tab.rpartition("/")[2]
        shown = web.post(page, {**form_data(web.get(page)), f"columns-{grid}": "more"})
        assert values.keys() <= form_data(shown).keys()
        web.post(page, {**form_data(shown), **values, "stay": "1"})

    after = now(row)

    ports = [port for device in ethernet_topology(after).devices for port in device.ports]
    moved = [(each.rail, each.name) for each in ports if each.mark in ("1/1/40", "1/1/41")]
    assert moved == [("switch sw-lan-b", "BMC"), ("switch sw-lan-b", "A-P0")]
    lines = [[cell.value for cell in line] for line in cables(after).rows]
    listed = {(device, port): line for device, port, *line in lines}
    assert listed["HV01", "BMC"][2:4] == ["SW-LAN-B", "1/1/40"]
    assert listed["PST01", "A-P0"][2:4] == ["SW-LAN-B", "1/1/41"]
    assert listed["PST01", "A-P0"][-2] == "SW-LAN-B 1/1/41 > PST01 A-P0"
