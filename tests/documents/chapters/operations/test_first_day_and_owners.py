"""The sheets ask for what the first day on site needs, and each piece of work has one owner."""

import pytest

from planner.engine.documents.chapters.configuration.values import values
from planner.engine.documents.content.blocks import Table
from planner.engine.documents.deal.uncounted import may_also_need
from tests.documents.proposal.texts import text_of
from tests.support.printed_jobs import (
    FC,
    changed,
    migration,
    new_cluster,
    replacement,
    sheet_items,
    step_text,
    steps_that,
)
from tests.support.requests import plan_text


def only(items, word):
    (item,) = (item for item in items if word in item)
    return item


@pytest.mark.parametrize(
    ("job", "ports", "cables"),
    [
        (new_cluster, 6, 4),
        (lambda: new_cluster(FC, nodes=4), 10, 6),
        (lambda: new_cluster("iSCSI, Synology DS1821+"), 5, 3),
        (lambda: new_cluster("SMB"), 5, 3),
        (lambda: migration(nodes=2, owned=["storage"]), 4, 2),
    ],
    ids=["iscsi", "fc", "one controller", "file server", "kept array"],
)
def test_management_ports_are_counted_and_each_device_has_a_line(job, ports, cables):
    plan = job()

    asked = only(sheet_items(plan, "network", during_build=False), "management")
    tables = [block for block in values(plan) if isinstance(block, Table)]
    (devices,) = (table for table in tables if "Management address" in text_of(table))

    assert f"{ports} ports and {ports} IP addresses" in asked
    assert len(devices.rows) == ports
    assert only(may_also_need(plan), "management ports").startswith(f"{cables} cables")


def test_change_asks_only_for_the_devices_that_it_adds():
    assert "2 ports and 2 IP addresses" in plan_text(changed("array"))
    assert "management network has 1 port and 1 IP address" in plan_text(changed(add_nodes=1))
    assert not [item for item in may_also_need(changed(add_nodes=1)) if "management ports" in item]
    assert "management network has" not in plan_text(changed(windows_server="2019"))


def test_client_is_asked_for_the_uplinks_ports_with_their_vlans_before_the_build():
    lan = "10.14.10.0/24, gateway 10.14.10.1, VLAN 110"
    plan = new_cluster(lan=lan)

    asked = only(sheet_items(plan, "network", during_build=False), "uplinks")

    assert asked.startswith("The client's network has 2 ports")
    assert "VLAN 110" in asked
    assert "Heartbeat" not in asked
    assert not [item for item in sheet_items(replacement(), "network") if "for the uplinks" in item]


@pytest.mark.parametrize(
    ("job", "client_zones", "client_array"),
    [
        (lambda: new_cluster(FC), False, False),
        (lambda: replacement(FC), True, False),
        (lambda: migration(storage=FC, owned=["storage", "switches"]), True, True),
    ],
    ids=["all new", "kept fabric", "all kept"],
)
def test_owner_of_a_device_decides_who_zones_it_and_presents_its_luns(
    job, client_zones, client_array
):
    plan = job()

    sheet = " ".join(sheet_items(plan, "storage"))
    zoning, presenting = (steps_that(plan, key)[0] for key in ("create-zones", "check-luns"))

    assert ("have them" in step_text(zoning)) == client_zones
    assert ("Ask the storage team for the WWPNs" in step_text(zoning)) == client_array
    assert ("have them" in step_text(presenting)) == client_array
    assert ("An administrator is available" in sheet) == client_array
