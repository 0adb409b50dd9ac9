"""Tests for the NetBox export, whose CSV files may refer only to objects in earlier files."""

import csv
import io
from dataclasses import replace
from zipfile import ZipFile

import pytest

from planner.engine import plan_json
from planner.engine.documents.netbox.files import FILES, few_netbox_files, netbox_files, netbox_zip
from planner.engine.schema import Cable
from tests.support.builders import EXAMPLES, example

DEVICE, VM = "device.description", "virtual_machine.description"
SIDE_A, SIDE_B = ("side_a_device.description side_a_name", "side_b_device.description side_b_name")
VLANS = ("vlans", "description")
REFERENCES = {  # each file's columns, and the columns of an earlier file that they refer to
    "device-types": [("manufacturer", "manufacturers", "name")],
    "sites": [("tenant", "tenants", "name")],
    "racks": [("site", "sites", "name")],
    "vlan-groups": [("scope_name", "sites", "name")],
    "vlans": [("group", "vlan-groups", "name")],
    "prefixes": [("vrf", "vrfs", "name"), ("vlan_group vlan", "vlans", "group vid")],
    "clusters": [("type", "cluster-types", "name"), ("scope_name", "sites", "name")],
    "devices": [
        ("role", "device-roles", "name"),
        ("site", "sites", "name"),
        ("site rack", "racks", "site name"),
        ("manufacturer device_type", "device-types", "manufacturer model"),
        ("cluster.description", "clusters", "description"),
    ],
    "interfaces": [
        (DEVICE, "devices", "description"),
        (f"{DEVICE} lag", "interfaces", f"{DEVICE} name"),
        ("untagged_vlan.description", *VLANS),
    ],
    "cables": [
        (SIDE_A, "interfaces", f"{DEVICE} name"),
        (SIDE_B, "interfaces", f"{DEVICE} name"),
    ],
    "virtual-machines": [("cluster.description", "clusters", "description")],
    "vm-interfaces": [(VM, "virtual-machines", "description")],
    "virtual-disks": [(VM, "virtual-machines", "description")],
}


def values(row, columns):
    return tuple(row.get(column, "") for column in columns.split())


@pytest.mark.parametrize("file", sorted(EXAMPLES.glob("*.json")), ids=lambda file: file.stem)
def test_netbox_references_resolve_to_earlier_files(file):
    with ZipFile(io.BytesIO(netbox_zip(plan_json.loads(file.read_bytes()), every=True))) as archive:
        found = {
            name.removesuffix(".csv"): list(
                csv.DictReader(io.StringIO(archive.read(name).decode()))
            )
            for name in archive.namelist()
        }

    assert list(found) == [name for name in FILES.values() if name in found]
    rows = {kind: found.get(name, []) for kind, name in FILES.items()}
    for kind, references in REFERENCES.items():
        for columns, earlier, named in references:
            there = {values(row, named) for row in rows[earlier]}
            asked = {values(row, columns) for row in rows[kind]}
            assert {each for each in asked if each[-1]} <= there
    for row in rows["ip-addresses"]:
        ports = "interfaces" if row.get(DEVICE) else "vm-interfaces"
        owner = DEVICE if row.get(DEVICE) else VM
        there = {values(row, f"{owner} name") for row in rows[ports]}
        assert row.get("role") == "vip" or values(row, f"{owner} interface") in there
    for kind in ("clusters", "devices", "vlans", "virtual-machines"):
        assert len({row["description"] for row in rows[kind]}) == len(rows[kind])
    ends = [values(row, side) for row in rows["cables"] for side in (SIDE_A, SIDE_B)]
    assert len(ends) == len(set(ends))


def test_netbox_identifiers_of_two_clients_do_not_collide():
    """Two clients with similar names must get different slugs and descriptions in NetBox.

    Objects that clients share, such as manufacturers and device roles, must instead be exported
    identically. Otherwise, NetBox would reject them as duplicates.
    """
    plan = example("iscsi-2node-2025")
    first, second = (
        netbox_files(replace(plan, client=replace(plan.client, name=name)))
        for name in ("Müller, Söhne & Co.", "Muller, Sohne & Co")
    )

    for kind, name in FILES.items():
        for column in ("slug", "description"):
            one, other = ({row.get(column) for row in files[name]} for files in (first, second))
            if kind in ("manufacturers", "device-types", "device-roles", "cluster-types"):
                assert one == other
            elif kind not in ("prefixes", "ip-addresses") and one != {None}:
                assert one.isdisjoint(other)


def test_netbox_export_of_iscsi_cluster_has_expected_row_counts():
    found = netbox_files(example("iscsi-6node-2022"))

    assert {name[3:]: len(rows) for name, rows in found.items()} == {
        "tags": 1,
        "manufacturers": 1,
        "device-types": 4,
        "device-roles": 3,
        "cluster-types": 1,
        "tenants": 1,
        "sites": 1,
        "racks": 2,
        "vlan-groups": 1,
        "vrfs": 1,
        "vlans": 7,
        "prefixes": 7,
        "clusters": 1,
        "devices": 11,
        "interfaces": 76,
        "cables": 24,
        "virtual-machines": 60,
        "vm-interfaces": 60,
        "virtual-disks": 84,
        "ip-addresses": 101,
    }
    assert found[FILES["devices"]][0]["device_type"] == "PowerSwitch S5248F-ON"


def test_netbox_cable_includes_entered_label_color_and_length():
    plan = example("iscsi-2node-2025")
    port = replace(
        plan.storage.arrays[0].ports[0],
        switch_port="1/1/48",
        cable=Cable(colour="violet", length_metres=1.5, label="C-017"),
    )
    array = replace(plan.storage.arrays[0], ports=(port,))

    found = netbox_files(replace(plan, storage=replace(plan.storage, arrays=(array,))))

    columns = "side_a_device.description side_b_name label color length length_unit"
    *others, last = [values(row, columns) for row in found[FILES["cables"]]]
    assert last[0].startswith("PST01 of ")
    assert last[1:] == ("1/1/48", "C-017", "9c27b0", "1.5", "m")
    assert {row[2:] for row in others} == {("", "", "", "")}


def test_compact_netbox_export_refers_to_devices_by_name_and_vlans_by_id():
    found = few_netbox_files(example("iscsi-2node-2025"))

    devices = {row["name"] for row in found["05-devices"]}
    ports = {(row["device"], row["name"]) for row in found["06-interfaces"]}
    vlans = {(row["site"], row["vid"]) for row in found["08-vlans"]}
    assert {"HV01", "HV02", "PST01"} < devices
    assert {device for device, _ in ports} == devices
    for side in ("side_a", "side_b"):
        assert {(e[f"{side}_device"], e[f"{side}_name"]) for e in found["07-cables"]} <= ports
    assert {(row["vlan_site"], row["vlan"]) for row in found["09-prefixes"]} <= vlans
    assert all(site for site, _ in vlans)
    assert {(row["device"], row["interface"]) for row in found["10-ip-addresses"]} <= ports
