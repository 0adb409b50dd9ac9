"""Tests for syncing plans to NetBox: first write, updates, and objects that others own."""

import threading
from dataclasses import replace

import pytest

from planner import cli
from planner.engine import plan_json
from planner.engine.documents.netbox.mapping import netbox_objects
from planner.engine.documents.netbox.objects import KINDS, slug
from planner.engine.documents.netbox.rest import NetBox, NetBoxError, error_messages
from planner.engine.schema import Client, Cluster, Site
from tests.support.builders import a_plan, example
from tests.support.netbox_api import LATER, TOKEN, StandIn

WHOLE = example("iscsi-2node-2025")
PLAN = replace(WHOLE, vms=(WHOLE.vms[0], WHOLE.vms[-1]))


@pytest.fixture
def netbox():
    server = StandIn()
    thread = threading.Thread(target=server.serve_forever, kwargs={"poll_interval": 0.01})
    thread.start()
    yield server
    server.shutdown()
    thread.join()
    server.server_close()


@pytest.fixture
def run(netbox, monkeypatch, capsys, tmp_path):
    """Return a function that runs the ``netbox`` command and returns its exit code and output."""
    monkeypatch.setenv("NETBOX_TOKEN", TOKEN)
    file = tmp_path / "plan.json"

    def run(plan, *arguments, url=netbox.url):
        file.write_text(plan_json.dumps(plan), "utf-8")
        netbox.asked.clear()
        code = cli.main(["netbox", str(file), "--url", url, *arguments])
        said = capsys.readouterr()
        return code, said.out + (said.err if code == 2 else "")

    return run


def counts(netbox):
    return {kind: len(netbox.rows[model.path]) for kind, model in KINDS.items()}


def tag_of(plan):
    return slug(netbox_objects(plan).tag)


def row(netbox, path, **values):
    """Return the single NetBox object under ``path`` that has these field values."""
    (found,) = (e for e in netbox.rows[path].values() if values.items() <= e.items())
    return found


def test_sync_is_idempotent_and_keeps_clients_separate(run, netbox):
    code, preview = run(PLAN)
    assert (code, counts(netbox)["devices"]) == (0, 0)
    assert "  7 devices: SW-LAN-A, SW-LAN-B, SW-SAN-A, SW-SAN-B and 3 more\n" in preview
    assert {each.split()[0] for each in netbox.asked} == {"GET"}

    assert run(PLAN, "--apply")[0] == 0
    first = counts(netbox)
    assert run(PLAN, "--apply")[1].endswith("There are no changes to apply.\n")
    assert {each.split()[0] for each in netbox.asked} == {"GET"}

    other = replace(PLAN, client=replace(PLAN.client, name="Contoso"))
    code, said = run(other, "--apply")
    assert (code, said.splitlines()[-1]) == (0, "Changes applied.")
    assert counts(netbox) == {
        kind: number * (1 if kind in list(KINDS)[:4] else 2) for kind, number in first.items()
    }
    for node in (e for e in netbox.rows["dcim/devices"].values() if e["name"] == "HV01"):
        address = netbox.rows["ipam/ip-addresses"][node["primary_ip4"]]
        port = netbox.rows["dcim/interfaces"][address["assigned_object_id"]]
        assert (port["device"], address["address"]) == (node["id"], "10.30.10.21/24")


def test_sync_changes_device_type_after_model_changes(run, netbox):
    run(PLAN, "--apply")
    one, two = PLAN.nodes

    code, output = run(replace(PLAN, nodes=(replace(one, model="R770"), two)), "--apply")

    assert code == 0
    new_type = row(netbox, "dcim/device-types", model="R770")
    assert f"→ {one.vendor} R770\n" in output
    assert row(netbox, "dcim/devices", name="HV01")["device_type"] == new_type["id"]


def test_sync_after_plan_edit_writes_only_changed_values(run, netbox):
    run(PLAN, "--apply")
    one, two = PLAN.nodes
    swapped = [
        replace(port, switch=other.switch, switch_port=other.switch_port)
        for port, other in ((one.nics[0], two.nics[0]), (two.nics[0], one.nics[0]))
    ]
    changed = replace(
        PLAN,
        nodes=(
            replace(one, name="HV11", nics=(swapped[0], *one.nics[1:])),
            replace(two, nics=(swapped[1], *two.nics[1:])),
        ),
        networks=(replace(PLAN.networks[0], vlan=999), *PLAN.networks[1:]),
        vms=PLAN.vms[:-1],
    )
    before = counts(netbox)

    code, said = run(changed, "--apply")

    assert (code, "Create:" in said, said.count(" → ")) == (0, False, 4)
    assert "  VLAN 999 Management: vid 110 → 999\n  device HV11: name HV01 → HV11\n" in said
    assert "  1 VM: WSUS01\n" in said
    assert counts(netbox) == before
    assert run(changed, "--apply")[1].endswith("There are no changes to apply.\n")
    assert run(changed, "--apply", "--delete")[0] == 0
    gone = {kind: number - counts(netbox)[kind] for kind, number in before.items()}
    assert {kind: number for kind, number in gone.items() if number} == {
        "virtual-machines": 1,
        "vm-interfaces": 1,
        "virtual-disks": 2,
        "ip-addresses": 1,
    }


def test_sync_does_not_modify_objects_without_plan_tag(run, netbox):
    """Removing the plan's tag makes the objects look as if someone had created them by hand."""
    run(PLAN, "--apply")
    for mark in netbox.rows["extras/tags"].values():
        mark["slug"] = "by-hand"
    everything = [each for rows in netbox.rows.values() for each in rows.values()]
    for each in everything:
        each["tags"] = []
    switch = row(netbox, "dcim/devices", name="SW-LAN-A")
    switch["serial"] = "CORE-1"
    node = replace(PLAN.nodes[0], serial="NEW")

    code, said = run(replace(PLAN, nodes=(node, PLAN.nodes[1])), "--apply", "--delete")

    assert (code, said.splitlines()[-1]) == (0, "There are no changes to apply.")
    assert (
        "do not belong exclusively to this plan:\n  device HV01: serial FAB-HV-0001 → NEW\n"
    ) in said
    assert row(netbox, "dcim/devices", name="HV01")["serial"] == "FAB-HV-0001"


def test_plans_at_same_site_share_switches_and_report_conflicts(run, netbox):
    site = (Site(name="Berlin"),)
    one = replace(PLAN, sites=site)
    run(one, "--apply")
    nodes = [
        replace(node, name=f"X{node.name}", rack_unit=node.rack_unit + 20) for node in one.nodes
    ]
    two = replace(one, title="Second", nodes=tuple(nodes), vms=(), cluster=Cluster(name="CLU2"))

    code, said = run(two, "--apply")

    assert code == 1, said
    assert counts(netbox)["devices"] == 9
    assert (
        "cable XHV01 SET-1 to SW-LAN-A 1/1/1: the port is already connected to another cable "
        "in NetBox"
    ) in said
    assert (
        "IP address 10.30.10.21: already exists in NetBox and is assigned to "
        "HV01 vEthernet (Management)\n"
    ) in said
    assert run(one, "--apply")[1].endswith("There are no changes to apply.\n")
    empty = a_plan(title=PLAN.title, client=PLAN.client, sites=site)
    code, said = run(empty, "--apply", "--delete")
    assert code == 0, said
    assert row(netbox, "dcim/devices", name="SW-LAN-A")["tags"] == [{"slug": tag_of(two)}]


def test_sync_with_delete_flag_keeps_netbox_objects_with_manually_added_ports_or_ips(run, netbox):
    run(PLAN, "--apply")
    node = row(netbox, "dcim/devices", name="HV02")["id"]
    port = row(netbox, "dcim/interfaces", name="BMC", device=node)["id"]
    switch = row(netbox, "dcim/devices", name="SW-LAN-A")["id"]
    assigned = {"assigned_object_type": "dcim.interface", "assigned_object_id": port}
    netbox.add("ipam/ip-addresses", address="192.0.2.1/24", vrf=None, **assigned)
    netbox.add("dcim/power-ports", device=switch, name="PSU 3", created=LATER)

    empty = a_plan(title=PLAN.title, client=PLAN.client)
    code, said = run(empty, "--apply", "--delete")

    assert code == 1, said
    assert said.partition("Not applied:\n")[2].splitlines() == [
        "  not deleted: interface BMC: still in use by 192.0.2.1/24",
        "  not deleted: device SW-LAN-A: someone added PSU 3 to this device in NetBox",
        "  not deleted: device HV02: its component BMC could not be deleted",
    ]
    assert [each["name"] for each in netbox.rows["dcim/devices"].values()] == ["SW-LAN-A", "HV02"]


def test_sync_adopts_ports_created_from_device_type_templates(run, netbox):
    netbox.templates = ["SET-1", "PCI 7"]

    assert run(PLAN, "--apply")[0] == 0

    assert row(
        netbox,
        "dcim/interfaces",
        name="SET-1",
        device=row(netbox, "dcim/devices", name="HV01")["id"],
    )["tags"]
    assert run(PLAN, "--apply")[1].endswith("There are no changes to apply.\n")


def test_sync_reports_rejected_objects_and_writes_remaining_ones(run, netbox):
    netbox.add("dcim/manufacturers", name="DELL Inc.", slug="dell")

    code, said = run(PLAN, "--apply")

    assert code == 1, said
    assert "manufacturer Dell: slug: dcim/manufacturers with this slug already exists." in said
    assert "device HV01: depends on device type" in said
    assert counts(netbox)["vlans"] == 7


def test_sync_with_former_title_flag_reuses_netbox_objects_of_renamed_plan(run, netbox):
    plan = replace(PLAN, client=Client())  # so the tenant, VRF and site use the title
    run(plan, "--apply")
    before = counts(netbox)
    renamed = replace(plan, title="New title")

    assert run(renamed, "--apply", "--former-title", plan.title)[0] == 0

    assert run(renamed)[1].endswith("There are no changes to apply.\n")
    assert counts(netbox) == before


def test_connection_token_and_url_errors_are_explained(run, netbox, monkeypatch):
    netbox.is_silent = True
    assert f"{netbox.url} did not respond: " in run(PLAN)[1]
    netbox.is_silent = False
    monkeypatch.setenv("NETBOX_TOKEN", "0123")
    assert f"{netbox.url} returned HTTP status 403: Invalid v1 token" in run(PLAN)[1]
    monkeypatch.setenv("NETBOX_TOKEN", "")
    assert "Set the NETBOX_TOKEN environment variable" in run(PLAN)[1]
    with pytest.raises(NetBoxError, match="must start with https://"):
        NetBox("http://netbox.example.com", TOKEN)  # sends nothing


def test_netbox_token_is_not_sent_to_redirect_target(run, netbox):
    with StandIn() as other:
        netbox.moved_to = other.url
        assert f"redirects to {other.url}/api/status/. Specify the direct URL" in run(PLAN)[1]
        other.socket.settimeout(0)
        with pytest.raises(BlockingIOError):  # no connection was made
            other.socket.accept()


@pytest.mark.parametrize(("arguments", "unit"), [((), 1000), (("--base-unit", "1024"), 1024)])
def test_vm_memory_is_written_in_base_unit_of_netbox(arguments, unit, run, netbox):
    vm = replace(PLAN.vms[0], count=1, memory_gib=16)

    run(replace(PLAN, vms=(vm,)), "--apply", *arguments)

    assert row(netbox, "virtualization/virtual-machines")["memory"] == 16 * unit


def test_errors_of_bulk_request_are_printed_without_index_of_object():
    answer = {
        "detail": "1 of 3 objects could not be created.",
        "errors": [{"index": 0, "errors": {"status": ["Not a valid choice."]}}],
    }

    assert list(error_messages(answer)) == ["status: Not a valid choice."]
