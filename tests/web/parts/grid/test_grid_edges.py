"""Tests for edge cases in grids: swapped names, unusual names and tampered forms."""

from dataclasses import replace

import pytest

from planner.engine.core.running.kept_hosts import existing_hosts
from planner.engine.schema import (
    AcceptedFinding,
    ArrayPort,
    Certification,
    Interface,
    NicTeam,
    Site,
    Storage,
    StorageArray,
    Switch,
    VirtualSwitch,
    Vm,
    VmDisk,
    VmNic,
    Volume,
)
from planner.models import Plan as PlanRow
from planner.services.plans.saving import create_plan
from planner.web.parts.grid import grid, page_grid
from planner.web.parts.grid.list_actions import copy_network_layout, fill_down, with_copies
from planner.web.parts.grid.lists import NICS, VMS, VMS as VM_GRID
from tests.support.builders import a_network, a_nic, a_node, a_plan, a_vm, an_interface
from tests.support.kept_hosts import three_esxi_hosts
from tests.support.pages import form_data, tab_url
from tests.support.stored import now

pytestmark = pytest.mark.django_db


@pytest.fixture
def stored(team, alice):
    return lambda plan: create_plan(team=team, plan=plan, by=alice)


def url(row, slug):
    return tab_url(row.code, slug)


def sent(web, address, button="stay", **values):
    """Submit the form at the URL ``address`` with changed ``values`` and return the response.

    ``button`` is the name of the submit button to press. In the keys of ``values``, ``__`` stands
    for a hyphen in the field name.
    """
    data = form_data(web.get(address))
    data.update({key.replace("__", "-"): value for key, value in values.items()})
    return web.post(address, {**data, button: "1"})


def accepted(subject):
    return AcceptedFinding(rule="some-rule", subject=subject, reason="-", by="-", on="2026-01-31")


@pytest.mark.parametrize("total", ["999999999999", "9" * 5000, "-1", "x", "401"])
@pytest.mark.parametrize("button", ["stay", "add-vms", "paste-vms", "like"])
def test_invalid_or_excessive_row_count_gets_400(web, stored, total, button):
    row = stored(a_plan())

    answer = web.post(url(row, "vms"), {"version": "1", "vms-total": total, button: "1"})

    assert answer.status_code == 400


def test_swapping_two_nic_names_keeps_each_interface_on_its_original_nic(web, stored):
    meets = (an_interface("LAN", "NIC1"), an_interface("SAN", "NIC2"))
    node = a_node("HV01", nics=(a_nic("NIC1"), a_nic("NIC2")), interfaces=meets)
    row = stored(a_plan(node, networks=(a_network("LAN"), a_network("SAN"))))

    answer = sent(web, url(row, "adapters"), nics__0__name="NIC2", nics__1__name="NIC1")

    assert answer.status_code == 302
    after = now(row).nodes[0]
    assert [nic.name for nic in after.nics] == ["NIC2", "NIC1"]
    assert [(e.network, e.via) for e in after.interfaces] == [("LAN", "NIC2"), ("SAN", "NIC1")]


@pytest.mark.parametrize("owner", ["SAN1", "san1"])
def test_new_port_goes_to_array_that_now_has_the_typed_name_if_arrays_were_renamed_meanwhile(
    web, stored, owner
):
    storage = Storage(type="iscsi", arrays=(StorageArray(name="SAN1"),))
    row = stored(a_plan(storage=storage))
    address = url(row, "storage/ports")
    data = form_data(web.get(address))
    sent(
        web,
        url(row, "storage/arrays"),
        arrays__0__name="SAN0",
        arrays__total="2",
        arrays__1__name="SAN1",
    )

    new = {"ports-total": "1", "ports-0-owner": owner, "ports-0-name": "P1", "stay": "1"}
    answer = web.post(address, {**data, **new})

    assert answer.status_code == 302
    ports = {array.name: [port.name for port in array.ports] for array in now(row).storage.arrays}
    assert ports == {"SAN0": [], "SAN1": ["P1"]}


def test_findings_stay_accepted_after_their_array_and_port_are_renamed(web, stored):
    array = StorageArray(name="SAN1", ports=(ArrayPort(name="P1"),))
    about = [accepted("storage/arrays/SAN1/ports/P1"), accepted("storage/arrays/SAN1")]
    storage = Storage(type="iscsi", arrays=(array,))
    row = stored(a_plan(storage=storage, accepted=tuple(about)))

    sent(web, url(row, "storage/arrays"), arrays__0__name="SAN9")
    sent(web, url(row, "storage/ports"), ports__0__name="A1")

    subjects = [each.subject for each in now(row).accepted]
    assert subjects == ["storage/arrays/SAN9/ports/A1", "storage/arrays/SAN9"]


def test_accepted_finding_of_removed_node_does_not_pass_to_node_that_takes_its_name(web, stored):
    nodes = (a_node("HV01"), a_node("HV02"))
    about = (accepted("nodes/HV01"), replace(accepted("nodes/HV02"), rule="other-rule"))
    row = stored(a_plan(*nodes, accepted=about))

    answer = sent(web, url(row, "nodes"), nodes__0__gone="1", nodes__1__name="HV01")

    assert answer.status_code == 302
    assert [(e.rule, e.subject) for e in now(row).accepted] == [("other-rule", "nodes/HV01")]


def test_copying_network_layout_keeps_both_ip_addresses_of_node_with_two_in_one_network():
    def node(name, first, second):
        meets = (an_interface("SAN", "NIC1", first), an_interface("SAN", "NIC2", second))
        return a_node(name, nics=(a_nic("NIC1"), a_nic("NIC2")), interfaces=meets)

    plan = a_plan(
        node("HV01", "10.0.0.11", "10.0.0.12"),
        node("HV02", "10.0.0.21", "10.0.0.22"),
        networks=(a_network("SAN", subnet="10.0.0.0/24"),),
    )

    assert copy_network_layout(plan, 0) == plan


def test_copying_network_layout_keeps_nodes_ip_address_when_interface_moves_to_other_nic():
    plan = a_plan(
        a_node("HV01", nics=(a_nic("A"),), interfaces=(an_interface("LAN", "A", "10.0.0.1"),)),
        a_node("HV02", nics=(a_nic("B"),), interfaces=(an_interface("LAN", "B", "10.0.0.9"),)),
        networks=(a_network("LAN", subnet="10.0.0.0/24"),),
    )

    node = copy_network_layout(plan, 0).nodes[1]

    assert node.interfaces == (Interface(network="LAN", via="A", address="10.0.0.9"),)


def test_virtual_switch_uplink_name_changes_only_when_nic_names_are_swapped_on_all_nodes(
    web, stored
):
    nics = (a_nic("NIC1"), a_nic("NIC2"))
    switch = VirtualSwitch(name="VMs", via="NIC1")
    nodes = (a_node("HV01", nics=nics), a_node("HV02", nics=nics))
    row = stored(a_plan(*nodes, virtual_switches=(switch,)))
    swapped = {f"nics__{index}__name": "NIC2" if index % 2 == 0 else "NIC1" for index in range(4)}

    sent(web, url(row, "adapters"), nics__0__name="NIC2", nics__1__name="NIC1")
    on_one_node = now(row).virtual_switches[0].via
    sent(web, url(row, "adapters"), nics__0__name="NIC1", nics__1__name="NIC2")
    sent(web, url(row, "adapters"), **swapped)

    assert on_one_node == "NIC1"
    assert now(row).virtual_switches[0].via == "NIC2"


def forms_made(web, row, monkeypatch, address, data):
    made = []
    make = grid.PartForm
    monkeypatch.setattr(
        grid, "PartForm", lambda *values, **named: made.append(1) or make(*values, **named)
    )
    answer = web.post(address, data)
    assert answer.status_code == 200
    return len(made)


def test_number_of_django_forms_built_for_a_paste_does_not_grow_with_vm_count(
    web, stored, monkeypatch
):
    costs = []
    for number in (1, 300):
        row = stored(a_plan(vms=tuple(a_vm(f"VM{index:03}") for index in range(number))))
        text = "Name\tvCPUs\r\nVM000\t4\r\nVM900\t2"
        data = {"version": "1", "vms-total": "0", "vms-text": text, "paste-vms": "1"}
        costs.append(forms_made(web, row, monkeypatch, url(row, "vms"), data))

    assert costs[0] == costs[1]


def test_pasted_row_for_vm_on_other_page_changes_only_pasted_field(web, stored):
    disk = VmDisk(name="System", size_gib=60.0)
    vms = [a_vm(f"VM{index:03}", memory_gib=index + 1.0, disks=(disk,)) for index in range(40)]
    row = stored(a_plan(vms=tuple(vms)))
    address = url(row, "vms")

    shown = sent(web, address, "paste-vms", vms__text="Name\tvCPUs\nVM030\t4")
    web.post(address, {**form_data(shown), "stay": "1"})

    assert now(row).vms == (*vms[:30], replace(vms[30], vcpus=4), *vms[31:])


def test_removing_several_grid_rows_searches_plan_for_references_only_once(
    web, stored, monkeypatch
):
    row = stored(a_plan(vms=tuple(a_vm(f"VM{index}") for index in range(3))))
    asked = []
    find = page_grid.reference_faults
    monkeypatch.setattr(
        page_grid, "reference_faults", lambda *each: asked.append(each[1:]) or find(*each)
    )

    answer = sent(web, url(row, "vms"), vms__0__gone="1", vms__2__gone="1")

    assert answer.status_code == 302
    assert [vm.name for vm in now(row).vms] == ["VM1"]
    assert len(asked) == 1


@pytest.mark.parametrize(
    "forged",
    [
        {"nodes-0-gone": "1"},
        {"nodes-0-was": "HV09"},
        {"nodes-total": "2", "nodes-1-iscsi_initiator": "iqn.2026-01.example:x"},
    ],
)
def test_fixed_size_grid_ignores_forged_row_additions_and_removals(web, stored, forged):
    row = stored(a_plan(a_node("HV01"), storage=Storage(type="iscsi")))
    address = url(row, "storage")

    saved = web.post(address, {**form_data(web.get(address)), **forged, "stay": "1"})
    pressed = [
        web.post(address, {**form_data(web.get(address)), "nodes-text": "x", button: "1"})
        for button in ("add-nodes", "paste-nodes")
    ]

    assert [saved.status_code, *(each.status_code for each in pressed)] == [302, 302, 302]
    assert [node.name for node in now(row).nodes] == ["HV01"]


def test_vm_copies_do_not_inherit_dedicated_nic():
    vm = a_vm("VM1", dedicated_nic="NIC1", vcpus=4)
    plan = a_plan(a_node("HV01", nics=(a_nic("NIC1"),)), vms=(vm,))

    copies = with_copies(plan, VMS, 0, 2).vms

    assert copies == (vm, *(replace(vm, name=name, dedicated_nic=None) for name in ("VM2", "VM3")))


def test_copying_layout_is_rejected_if_vm_would_lose_dedicated_nic(web, stored):
    nodes = (a_node("HV01", nics=(a_nic("A"),)), a_node("HV02", nics=(a_nic("B"),)))
    vms = (a_vm("VM1", dedicated_nic="B"),)
    row = stored(a_plan(*nodes, vms=vms, networks=(a_network("LAN"),)))
    before = now(row)

    answer = sent(web, url(row, "adapters/interfaces"), "alike", alike__of="HV01")

    assert answer.status_code == 200
    errors = [error.message for error in answer.context["errors"]]
    assert errors == ["VM1, dedicated NIC, refers to “B”, but there is no NIC with that name."]
    assert now(row) == before


ODD = ("a/b", "100%", "%2F", 'say "so"', "<b>&amp;</b>", "two\nlines", " padded ", "n" * 200, "ß")


@pytest.mark.parametrize("slug", ["networks", "nodes", "adapters", "storage", "vms"])
def test_saving_unedited_page_with_unusual_names_changes_nothing(web, stored, slug, odd_plan):
    row = stored(odd_plan)
    before = now(row)

    answer = sent(web, url(row, slug))

    assert answer.status_code == 302
    assert now(row) == before
    assert PlanRow.objects.get(pk=row.pk).version == 1


@pytest.fixture
def odd_plan():
    nics = tuple(a_nic(name, switch=name, team=name, model=name) for name in ODD)
    meets = tuple(an_interface(name, name) for name in ODD)
    return a_plan(
        *(a_node(name, nics=nics, interfaces=meets, site=name) for name in ODD[:3]),
        a_node("two\nlines"),
        sites=tuple(Site(name=name) for name in ODD),
        networks=tuple(a_network(name) for name in ODD),
        switches=tuple(Switch(name=name, model=name) for name in ODD),
        teams=tuple(NicTeam(name=name) for name in ODD),
        virtual_switches=tuple(VirtualSwitch(name=name, via=name) for name in ODD),
        storage=Storage(
            type="iscsi",
            arrays=tuple(
                StorageArray(name=name, ports=(ArrayPort(name=name, network=name),)) for name in ODD
            ),
            volumes=tuple(Volume(name=name, array=name) for name in ODD),
        ),
        vms=tuple(
            Vm(
                name=name,
                disks=(VmDisk(name=name, volume=name),),
                nics=(VmNic(name=name, virtual_switch=name),),
            )
            for name in ODD
        ),
    )


def test_fill_down_includes_vms_on_later_pages(web, stored):
    vms = tuple(a_vm(f"VM{index:02}", vcpus=2) for index in range(40))
    row = stored(a_plan(vms=vms))
    address = url(row, "vms")
    page = web.get(address)

    answer = sent(web, address, **{"vms-3-vcpus": "8", "fill": "vms-3-vcpus"})

    assert 'data-after="25"' in page.text
    assert answer.status_code == 302
    assert [vm.vcpus for vm in now(row).vms] == [2] * 3 + [8] * 37


@pytest.mark.parametrize(
    ("key", "values"),
    [("disks.volume", ["CSV2", "CSV2", "CSV2"]), ("disks.size_gib", [80, 80, 60])],
)
def test_fill_down_sets_volume_but_not_size_on_multi_disk_vms(key, values):
    one, two = (VmDisk(name=name, size_gib=60, volume="CSV1") for name in ("System", "Data"))
    full = VmDisk(name="System", size_gib=80, volume="CSV2")
    vms = (a_vm("A", disks=(full,)), a_vm("B", disks=(one,)), a_vm("C", disks=(one, two)))

    filled = fill_down(a_plan(vms=vms), VM_GRID, 0, key).vms

    found = [{getattr(disk, key.removeprefix("disks.")) for disk in vm.disks} for vm in filled]
    assert found == [{value} for value in values]


def test_fill_down_sets_missing_nic_certification_and_speed():
    certified = Certification(status="certified")
    nodes = [a_node(f"HV{number}", nics=(a_nic("A"), a_nic("B"))) for number in (1, 2)]
    first = replace(nodes[0].nics[1], certification=certified, speed_gbps=25)
    plan = a_plan(replace(nodes[0], nics=(nodes[0].nics[0], first)), nodes[1])

    plan = fill_down(plan, NICS, 1, "certification_status")
    plan = fill_down(plan, NICS, 1, "speed_gbps")

    a, b, c, d = (nic for node in plan.nodes for nic in node.nics)
    assert a == nodes[0].nics[0]
    assert [(each.certification, each.speed_gbps) for each in (b, c, d)] == [(certified, 25)] * 3


def test_kept_hosts_follow_renamed_and_removed_nodes(web, stored):
    row = stored(three_esxi_hosts())
    edits = {"nodes__0__name": "OAK", "nodes__2__gone": "1"}
    assert "ESX3" in sent(web, url(row, "nodes"), **edits).content.decode()

    sent(web, url(row, "nodes"), **edits, **{"take-references": "1"})

    hosts = [(host.becomes_node, host.memory_gib) for host in existing_hosts(now(row))]
    assert hosts == [("OAK", 384), ("HV02", 384), (None, 384)]
