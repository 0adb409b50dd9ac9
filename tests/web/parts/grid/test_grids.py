"""Tests for editing, pasting, copying, removing and paginating rows in a section's grids."""

from dataclasses import replace

import pytest
from django.urls import reverse

from planner.engine.analysis.connections.direct_cables import direct_partners
from planner.engine.designer.design import design
from planner.engine.designer.quick_start import quick_start
from planner.engine.importers.text_tables import parse_pasted_cells
from planner.engine.schema import Nic, Site, Storage, Vm, VmDisk, Volume
from planner.services.plans.saving import create_plan
from planner.web.parts.grid.grid import MAX_ROWS
from planner.web.parts.grid.grid_cells import find_usual_value
from planner.web.parts.grid.list_actions import copy_network_layout, with_copies
from planner.web.parts.grid.lists import NODES
from planner.web.parts.grid.sections import PLAN_SECTIONS
from tests.support.builders import (
    a_network,
    a_nic,
    a_node,
    a_plan,
    an_hba,
    an_interface,
    example,
)
from tests.support.pages import form_data, markup, tab_url
from tests.support.stored import now

pytestmark = pytest.mark.django_db


@pytest.fixture
def stored(team, alice):
    def store(plan):
        if isinstance(plan, str):
            plan = example(plan)
        return create_plan(team=team, plan=plan, by=alice)

    return store


def url(row, slug, query=""):
    return tab_url(row.code, slug) + query


def sent(web, address, button="stay", **values):
    """Submit the form at the URL ``address`` with changed ``values`` and return the response.

    ``button`` is the name of the submit button to press. In the keys of ``values``, ``__`` stands
    for a hyphen in the field name.
    """
    data = form_data(web.get(address))
    data.update({key.replace("__", "-"): value for key, value in values.items()})
    return web.post(address, {**data, button: "1"})


def test_cell_edits_change_only_edited_fields(web, stored):
    row = stored("iscsi-6node-2022")
    before = now(row)

    answer = sent(web, url(row, "nodes"), nodes__1__memory_gib="768", nodes__2__model="R760")

    assert answer.status_code == 302
    nodes = list(before.nodes)
    nodes[1] = replace(nodes[1], memory_gib=768)
    nodes[2] = replace(nodes[2], model="R760", certification=None)
    assert now(row) == replace(before, nodes=tuple(nodes))


def test_filled_new_row_creates_exactly_one_network(web, stored):
    row = stored(a_plan())
    answer = sent(
        web,
        url(row, "networks"),
        networks__0__name="LAN",
        networks__0__subnet="10.0.0.0 255.255.255.0",
        networks__0__purposes=["management", "vm"],
    )

    assert answer.status_code == 302
    (lan,) = now(row).networks
    assert (lan.name, lan.subnet, lan.purposes) == ("LAN", "10.0.0.0/24", ("management", "vm"))


@pytest.mark.parametrize(("edited", "taken"), [(0, "chv-n02"), (1, "chv-n01")])
def test_duplicate_name_is_reported_at_the_edited_row_along_with_other_errors(
    web, stored, edited, taken
):
    typed = {f"nodes__{edited}__name": taken, "nodes__3__management_address": "10.20.10.999"}

    answer = sent(web, url(stored("iscsi-6node-2022"), "nodes"), **typed)

    anchors = [each.anchor for each in answer.context["errors"]]
    assert anchors == [f"id_nodes-{edited}-name", "id_nodes-3-management_address"]


def test_rows_can_swap_their_names(web, stored):
    row = stored("iscsi-6node-2022")

    sent(web, url(row, "nodes"), nodes__0__name="CHV-N02", nodes__1__name="CHV-N01")

    assert [node.name for node in now(row).nodes[:2]] == ["CHV-N02", "CHV-N01"]


def test_new_row_without_name_is_rejected_and_input_is_kept(web, stored):
    row = stored(a_plan())

    answer = sent(web, url(row, "networks"), networks__0__vlan="12")

    assert answer.status_code == 200
    assert "Network name is required." in answer.content.decode()
    assert form_data(answer)["networks-0-vlan"] == ["12"]
    assert now(row).networks == ()


def test_names_differing_only_in_invisible_characters_are_duplicates(web, stored):
    row = stored("iscsi-6node-2022")
    sent(web, url(row, "nodes"), nodes__0__name="HV\u00a001")

    answer = sent(web, url(row, "nodes"), nodes__1__name="HV\u200b 01")

    assert "is already in use" in answer.content.decode()
    assert [node.name for node in now(row).nodes[:2]] == ["HV 01", "CHV-N02"]


@pytest.mark.parametrize(
    ("cell", "text", "message"),
    [
        ("nodes-0-site", "Attic", "CHV-N01: Site “Attic” does not exist in this"),
        ("nodes-3-management_address", "10.20.10.999", "is not a valid IPv4 or IPv6 address"),
    ],
)
def test_invalid_cell_shows_error_at_cell_and_in_summary(web, stored, cell, text, message):
    plan = example("iscsi-6node-2022")
    row = stored(replace(plan, sites=(Site(name="Cellar"),)))
    data = form_data(web.get(url(row, "nodes")))

    answer = web.post(url(row, "nodes"), {**data, cell: text, "stay": "1"})

    page = answer.content.decode()
    assert f'<a href="#id_{cell}">' in page
    assert message in page
    assert f'aria-describedby="id_{cell}-e"' in page
    assert "<title>Error: Each node" in page
    assert form_data(answer)[cell] == [text]


def test_swapping_two_volume_names_keeps_vm_disks_on_their_original_volumes(web, stored):
    row = stored("fc-8node-2025")
    before = now(row)
    one, two = (volume.name for volume in before.storage.volumes[:2])
    users = [[disk.volume for disk in vm.disks].count(one) for vm in before.vms]

    answer = sent(web, url(row, "storage/volumes"), volumes__0__name=two, volumes__1__name=one)

    assert answer.status_code == 302
    after = now(row)
    assert [volume.name for volume in after.storage.volumes[:2]] == [two, one]
    assert [[disk.volume for disk in vm.disks].count(two) for vm in after.vms] == users


def test_renaming_nic_in_grid_updates_interfaces_that_use_it(web, stored):
    row = stored("article-3nic-iscsi")
    before = now(row)
    nic = before.nodes[0].nics[2].name
    used = [each.network for each in before.nodes[0].interfaces if each.via == nic]

    answer = sent(web, url(row, "adapters"), nics__2__name="SAN port")

    assert answer.status_code == 302
    after = now(row).nodes[0]
    assert after.nics[2].name == "SAN port"
    assert [each.network for each in after.interfaces if each.via == "SAN port"] == used


def test_renamed_array_port_keeps_its_direct_cable(web, stored):
    plan = quick_start({"nodes": 2, "storage": "sas", "storage_cabling": "direct"})
    row = stored(replace(plan, assumed=()))

    sent(web, url(row, "storage/ports"), ports__0__name="Left 1")

    assert now(row).nodes[0].hbas[0].switch_port == "SAN01 Left 1"
    assert len(direct_partners(now(row))) == len(direct_partners(plan))


def test_renamed_switch_keeps_its_link_and_gets_the_uplink_entered_with_it(web, stored):
    row = stored("iscsi-2node-2025")

    sent(web, url(row, "networks/switches"), switches__1__name="B", switches__1__uplink_cables="2")

    first, second = now(row).switches[:2]
    assert (first.connected_to, second.connected_to) == (("B",), ("SW-LAN-A",))
    assert (first.uplink_cables, second.uplink_cables) == (1, 2)


def test_removing_a_switch_removes_its_link(web, stored):
    row = stored("iscsi-2node-2025")

    asked = sent(web, url(row, "networks/switches"), switches__1__gone="1")
    web.post(
        url(row, "networks/switches"), {**form_data(asked), "take-references": "1", "stay": "1"}
    )

    assert [each.connected_to for each in now(row).switches] == [(), (), ()]


def test_new_nic_is_added_to_node_named_in_row(web, stored):
    row = stored(a_plan(a_node("HV01", nics=(a_nic("NIC1"),))))
    address = url(row, "adapters")
    more = sent(web, address, "add-nics")
    data = form_data(more) | {"nics-1-owner": ["hv01"], "nics-1-name": ["NIC2"]}

    answer = web.post(address, {**data, "stay": "1"})

    assert answer.status_code == 302
    (node,) = now(row).nodes
    assert [nic.name for nic in node.nics] == ["NIC1", "NIC2"]


@pytest.mark.parametrize(
    ("owner", "message"),
    [
        ("", "Enter the node that this NIC belongs to."),
        ("HV09", "There is no node"),
    ],
)
def test_new_nic_with_missing_or_unknown_node_is_rejected(web, stored, owner, message):
    row = stored(a_plan(a_node("HV01")))
    address = url(row, "adapters")
    data = form_data(sent(web, address, "add-nics"))

    answer = web.post(address, {**data, "nics-0-name": "NIC1", "nics-0-owner": owner, "stay": "1"})

    assert answer.status_code == 200
    assert message in answer.content.decode()
    assert now(row).nodes[0].nics == ()


def test_clearing_adapter_and_address_removes_node_from_network(web, stored):
    plan = a_plan(
        a_node("HV01", nics=(a_nic(),), interfaces=(an_interface(address="10.0.0.1"),)),
        networks=(a_network(subnet="10.0.0.0/24"),),
    )
    row = stored(plan)

    sent(web, url(row, "adapters/interfaces"), meets__0__0__via="", meets__0__0__address="")

    assert now(row).nodes[0].interfaces == ()


@pytest.mark.parametrize(
    ("via", "address", "message"),
    [
        ("", "10.0.0.1", "HV01, LAN: Adapter is required."),
        ("NIC7", "", "HV01, LAN: Adapter “NIC7” does not exist in this plan."),
        ("NIC1", "10.0.0", "HV01, LAN: Address is not a valid IPv4 or IPv6 address."),
    ],
)
def test_invalid_interface_shows_error_naming_node_and_network(web, stored, via, address, message):
    row = stored(a_plan(a_node("HV01", nics=(a_nic(),)), networks=(a_network(),)))

    page = url(row, "adapters/interfaces")
    answer = sent(web, page, meets__0__0__via=via, meets__0__0__address=address)

    assert message in answer.content.decode()
    assert now(row).nodes[0].interfaces == ()


def test_two_adapters_in_one_network_survive_saving_page(web, stored):
    plan = a_plan(
        a_node(
            "HV01",
            nics=(a_nic("NIC1"), a_nic("NIC2")),
            interfaces=(an_interface("LAN", "NIC1"), an_interface("LAN", "NIC2")),
        ),
        networks=(a_network(),),
    )
    row = stored(plan)

    answer = web.get(url(row, "adapters/interfaces"))
    sent(web, url(row, "adapters/interfaces"))

    assert "2 adapters" in answer.content.decode()
    assert now(row).nodes[0].interfaces == plan.nodes[0].interfaces


def test_removing_referenced_volume_requires_confirmation(web, stored):
    row = stored("iscsi-6node-2022")
    volume = now(row).storage.volumes[0].name

    asked = sent(web, url(row, "storage/volumes"), volumes__0__gone="1")

    assert asked.status_code == 200
    assert "Still referenced in" in asked.content.decode()
    assert now(row).storage.volumes[0].name == volume
    data = form_data(asked)
    assert data["volumes-0-gone"] == ["1"]
    web.post(url(row, "storage/volumes"), {**data, "take-references": "1", "stay": "1"})
    names = [each.name for each in now(row).storage.volumes]
    assert volume not in names


def test_findings_panel_warns_that_object_in_removed_row_is_still_referenced(web, stored):
    node = a_node("HV01", nics=(a_nic("NIC1"),), interfaces=(an_interface("LAN"),))
    row = stored(a_plan(node, networks=(a_network("LAN", "management"),)))
    address = url(row, "networks")
    data = {**form_data(web.get(address)), "networks-0-gone": "1"}

    page = web.post(address, data, headers={"HX-Request": "true"}).content.decode()

    assert "The items that you are removing are still referenced in 1 location," in page
    assert "Some fields contain errors" not in page


def test_saving_second_page_of_grid_changes_only_edited_vm(web, stored):
    vms = tuple(Vm(name=f"VM{index:03d}", vcpus=2) for index in range(50))
    row = stored(a_plan(vms=vms))

    sent(web, url(row, "vms", "?page-vms=2"), vms__0__vcpus="8")

    after = now(row).vms
    assert [vm.name for vm in after] == [vm.name for vm in vms]
    assert [vm.name for vm in after if vm.vcpus == 8] == ["VM015"]


def test_disk_size_and_vlan_cells_create_vm_disk_and_nic(web, stored):
    row = stored(a_plan(vms=(Vm(name="DC01"),)))

    sent(web, url(row, "vms"), **{"vms-0-disks-size_gib": "80", "vms-0-nics-vlan": "20"})

    (vm,) = now(row).vms
    assert [(disk.name, disk.size_gib) for disk in vm.disks] == [("System", 80)]
    assert [(nic.name, nic.vlan) for nic in vm.nics] == [("NIC1", 20)]


def test_copying_node_saves_pending_edits_and_gives_copies_next_names_and_ip_addresses(web, stored):
    node = a_node(
        "HV01",
        memory_gib=256,
        iscsi_initiator="iqn.1991-05.com.microsoft:hv01.corp.example",
        management_address="10.0.0.11",
        nics=(a_nic(switch_port="1/1"),),
        interfaces=(an_interface(address="10.0.0.11"),),
    )
    row = stored(a_plan(node, networks=(a_network(subnet="10.0.0.0/24"),)))
    address = url(row, "nodes")

    answer = sent(
        web,
        address,
        nodes__0__memory_gib="512",
        like="nodes",
        **{"like-nodes-of": "HV01", "like-nodes-count": "3"},
    )

    assert answer.status_code == 302
    nodes = now(row).nodes
    assert [each.name for each in nodes] == ["HV01", "HV02", "HV03", "HV04"]
    assert {each.memory_gib for each in nodes} == {512}
    assert [each.interfaces[0].address for each in nodes[1:]] == [
        "10.0.0.12",
        "10.0.0.13",
        "10.0.0.14",
    ]
    assert nodes[3].iscsi_initiator == "iqn.1991-05.com.microsoft:hv04.corp.example"
    assert nodes[1].nics[0].switch_port is None
    page = web.get(address).content.decode()
    assert "HV02 to HV04 were added as copies of HV01." in page


@pytest.mark.parametrize("count", ["", "0", "64", "-1", "three", "9" * 40])
def test_copying_node_rejects_invalid_count(web, stored, count):
    row = stored(a_plan(a_node("HV01")))

    answer = sent(
        web, url(row, "nodes"), like="nodes", **{"like-nodes-of": "HV01", "like-nodes-count": count}
    )

    assert "Enter the number of copies to add, from 1 to 63." in answer.content.decode()
    assert len(now(row).nodes) == 1


def test_copying_network_layout_to_other_nodes_keeps_their_switch_ports_and_wwpns():
    model = a_node(
        "HV01",
        nics=(a_nic("A", card="Slot 1", switch_port="1/1"), a_nic("B")),
        hbas=(an_hba("H", model="Q", wwpn="50:00:00:00:00:00:00:01"),),
        interfaces=(an_interface("LAN", "A", "10.0.0.1"),),
    )
    other = a_node(
        "HV02",
        nics=(a_nic("A", switch_port="1/2"), a_nic("X")),
        hbas=(an_hba("H", wwpn="50:00:00:00:00:00:00:02"),),
    )
    plan = a_plan(model, other, networks=(a_network(subnet="10.0.0.0/24"),))

    first, second = copy_network_layout(plan, 0).nodes

    assert first == model
    assert second.nics == (
        Nic(name="A", card="Slot 1", switch_port="1/2"),
        Nic(name="B"),
    )
    assert (second.hbas[0].model, second.hbas[0].wwpn) == ("Q", "50:00:00:00:00:00:00:02")
    assert second.interfaces == (an_interface("LAN", "A", "10.0.0.2"),)


def test_copy_layout_button_gives_all_nodes_same_nics(web, stored):
    plan = a_plan(a_node("HV01", nics=(a_nic("A"),)), a_node("HV02"), networks=(a_network(),))
    row = stored(plan)

    sent(web, url(row, "adapters/interfaces"), "alike", **{"alike-of": "HV01"})

    assert [[nic.name for nic in node.nics] for node in now(row).nodes] == [["A"], ["A"]]


def test_node_copies_use_every_free_address_except_router_address():
    plan = a_plan(
        a_node("HV01", nics=(a_nic(),), interfaces=(an_interface(address="10.0.0.5"),)),
        networks=(a_network(subnet="10.0.0.0/29"),),
    )

    nodes = design(plan, with_copies(plan, NODES, 0, 5)).nodes

    addresses = [each.interfaces[0].address for each in nodes]
    assert addresses == [*(f"10.0.0.{octet}" for octet in (5, 6, 2, 3, 4)), None]


def test_cell_that_differs_from_most_other_values_in_its_column_is_marked(web, stored):
    nodes = tuple(a_node(f"HV0{number}", memory_gib=256) for number in (1, 2, 3))
    row = stored(a_plan(*nodes[:2], replace(nodes[2], memory_gib=128)))

    page = web.get(url(row, "nodes")).content.decode()

    assert page.count("data-differs") == 1
    assert 'title="Most common value: 256" data-differs' in page


@pytest.mark.parametrize(
    ("values", "expected"),
    [
        ((), None),
        ((1, 1, None), None),
        ((1, 2, 2), 2),
        ((1, 2), 1),
        ((None, 2, 1, 1), 1),
    ],
)
def test_find_usual_value_returns_most_frequent_value_only_if_values_differ(values, expected):
    assert find_usual_value(values) == expected


@pytest.mark.parametrize(
    ("text", "cells"),
    [
        ("a\tb\nc\td", [["a", "b"], ["c", "d"]]),
        ("a\tb\r\nc\td\r\n", [["a", "b"], ["c", "d"]]),
        ('"two\nlines"\tx', [["two\nlines", "x"]]),
        ('"a ""word"""\tx', [['a "word"', "x"]]),
        ("a\t\tb\n\n\t\n", [["a", "", "b"]]),
        ('5" disk\tx', [['5" disk', "x"]]),
        ("", []),
    ],
)
def test_pasted_text_is_parsed_with_spreadsheet_quoting(text, cells):
    assert parse_pasted_cells(text) == cells


def test_pasted_rows_are_mapped_by_header_and_stored_only_on_save(web, stored):
    row = stored(a_plan(a_node("HV01", model="R650")))
    address = url(row, "nodes")
    text = "Memory (GiB)\tNode\tProcessor maker\n512,5\tHV01\tAMD\n1024\tHV02\tintel\n"

    shown = sent(web, address, "paste-nodes", **{"nodes-text": text})

    assert "2 rows were pasted." in shown.content.decode()
    assert len(now(row).nodes) == 1
    data = form_data(shown)
    assert data["nodes-0-model"] == ["R650"]
    web.post(address, {**data, "stay": "1"})
    one, two = now(row).nodes
    assert (one.name, one.model, one.memory_gib, one.processor.vendor) == (
        "HV01",
        "R650",
        512.5,
        "amd",
    )
    assert (two.name, two.memory_gib, two.processor.vendor) == ("HV02", 1024, "intel")


def test_pasted_row_updates_existing_vm_on_other_page(web, stored):
    vms = tuple(Vm(name=f"VM{index:03d}", vcpus=2, priority="high") for index in range(50))
    row = stored(a_plan(vms=vms))
    address = url(row, "vms")

    shown = sent(web, address, "paste-vms", **{"vms-text": "Virtual machine\tvCPUs\nvm045\t16\n"})
    web.post(address, {**form_data(shown), "stay": "1"})

    after = now(row).vms
    assert len(after) == 50
    assert (after[45].vcpus, after[45].priority) == (16, "high")


def test_pasted_invalid_choice_stays_in_form_and_is_not_saved(web, stored):
    row = stored(a_plan())
    address = url(row, "nodes")

    shown = sent(
        web, address, "paste-nodes", **{"nodes-text": "Node\tProcessor maker\nHV01\tVIA\n"}
    )
    answer = web.post(address, {**form_data(shown), "stay": "1"})

    assert "VIA" in answer.content.decode()
    assert form_data(answer)["nodes-0-processor_vendor"] == ["VIA"]
    assert now(row).nodes == ()


def test_pasting_more_rows_than_limit_reports_how_many_rows_were_added(web, stored):
    row = stored(a_plan())
    text = "\n".join(f"VM{index}\t1\t2" for index in range(MAX_ROWS + 5))

    shown = sent(web, url(row, "vms"), "paste-vms", **{"vms-text": text})

    assert f"Only {MAX_ROWS} of {MAX_ROWS + 5} rows were pasted" in shown.content.decode()


def test_vm_grid_with_maximum_row_count_can_be_saved(web, stored):
    row = stored(a_plan())
    address = url(row, "vms")
    text = "\n".join(f"VM{index}\t1\t2\t4\t2\tHigh\tWindows\t60" for index in range(MAX_ROWS))
    data = form_data(sent(web, address, "paste-vms", **{"vms-text": text}))

    answer = web.post(address, {**data, "stay": "1"})

    assert answer.status_code == 302
    assert len(now(row).vms) == MAX_ROWS


@pytest.mark.parametrize("spec", [spec for each in PLAN_SECTIONS for spec in each.grids])
def test_full_grid_stays_within_django_form_field_limit(spec, settings):
    """The worst case is ``MAX_ROWS`` rows with every checkbox of each multi-select cell checked."""
    cells = len(spec.columns) + 3 + 8 * any(c.key == "purposes" for c in spec.columns)

    assert MAX_ROWS * cells + 200 <= settings.DATA_UPLOAD_MAX_NUMBER_FIELDS


def test_row_count_above_maximum_gets_400(web, stored):
    row = stored(a_plan())

    answer = sent(web, url(row, "vms"), vms__total=str(MAX_ROWS + 1))

    assert answer.status_code == 400


@pytest.mark.parametrize("vms", [10, 200, 8000])
def test_vm_grid_page_stays_under_size_limit_for_any_vm_count(web, stored, vms):
    row = stored(
        a_plan(
            *(a_node(f"HV{index:02d}", memory_gib=512) for index in range(2)),
            vms=tuple(Vm(name=f"VM-{index:04d}", vcpus=2, memory_gib=8) for index in range(vms)),
        )
    )

    page = markup(web.get(url(row, "vms"))).encode()

    assert len(page) <= 68_000
    assert page.count(b"<") - page.count(b"</") <= 1_500


@pytest.mark.parametrize(
    ("page", "first"),
    [("nics", ("nics-0-of", "HV08")), ("interfaces", ("meets-0-was", "HV37"))],
)
def test_adapter_grids_of_64_nodes_are_paginated(web, stored, page, first):
    nics = tuple(a_nic(f"NIC{index}") for index in range(6))
    networks = tuple(a_network(f"N{index}") for index in range(8))
    row = stored(
        a_plan(*(a_node(f"HV{index:02d}", nics=nics) for index in range(64)), networks=networks)
    )

    data = form_data(web.get(url(row, f"adapters/{page}", f"?page-{page}=2")))

    assert len([key for key in data if not key.endswith(("-was", "-of", "-total"))]) <= 700
    assert data[first[0]] == [first[1]]


def test_viewer_sees_read_only_table_instead_of_grid(
    client, stored, alice, team, django_user_model
):
    from planner.models import Membership

    reader = django_user_model.objects.create_user("r@example.org", "x" * 12, name="R")
    Membership.objects.create(team=team, user=reader, role=Membership.Role.VIEWER)
    row = stored("article-fc")
    client.force_login(reader)

    page = client.get(url(row, "nodes")).content.decode()

    assert "HV01" in page
    assert "data-grid" not in page


def test_findings_about_unsaved_input_link_to_grid_row_or_cell(web, stored):
    row = stored("iscsi-6node-2022")
    address = url(row, "nodes")
    data = form_data(web.get(address))

    answer = web.post(
        address, {**data, "nodes-2-processor_hardware_virtualization": "no"}, HTTP_HX_REQUEST="true"
    )

    page = answer.content.decode()
    assert 'href="#row-nodes-2"' in page or 'href="#id_nodes-2-' in page
    assert now(row).nodes[2].processor.hardware_virtualization is True


@pytest.mark.parametrize(
    ("kind", "shown", "hidden"),
    [
        ("storage_spaces_direct", "Local drives", "Array ports"),
        ("fibre_channel", "Array ports", "Local drives"),
        ("iscsi", "Node storage", "Local drives"),
    ],
)
def test_storage_section_shows_only_grids_for_its_storage_type(web, stored, kind, shown, hidden):
    row = stored(a_plan(a_node("HV01"), storage=Storage(type=kind)))

    page = "".join(web.get(url(row, tab)).text for tab in ("storage", "storage/ports"))

    assert shown in page
    assert hidden not in page


def test_existing_iscsi_initiator_stays_visible_with_fibre_channel(web, stored):
    node = a_node("HV01", iscsi_initiator="iqn.1991-05.com.microsoft:hv01")
    row = stored(a_plan(node, storage=Storage(type="fibre_channel")))

    assert "iSCSI initiator" in web.get(url(row, "storage/nodes")).content.decode()


def test_filtered_grid_page_saves_edit_to_correct_vm(web, stored):
    vms = tuple(
        Vm(name=f"{'SQL' if index % 10 == 3 else 'APP'}{index:03d}") for index in range(200)
    )
    row = stored(a_plan(vms=vms))
    address = url(row, "vms", "?find-vms=sql&page-vms=2")

    page = web.get(address)

    data = form_data(page)
    assert data["vms-0-name"] == ["SQL153"]
    assert data["vms-total"] == ["5"]
    answer = web.post(address, {**data, "vms-1-vcpus": "32", "stay": "1"})
    assert answer.url == address
    assert [vm.name for vm in now(row).vms if vm.vcpus == 32] == ["SQL163"]


def test_search_without_matches_shows_empty_state_and_keeps_all_vms(web, stored):
    row = stored(a_plan(vms=tuple(Vm(name=f"APP{index:03d}") for index in range(40))))
    address = url(row, "vms", "?find-vms=oracle")

    page = web.get(address)

    assert "0 found" in page.content.decode()
    assert "No names match “oracle”." in page.content.decode()
    web.post(address, {**form_data(page), "stay": "1"})
    assert len(now(row).vms) == 40


def test_copying_rows_in_long_list_redirects_to_page_with_new_rows(web, stored):
    row = stored(a_plan(vms=tuple(Vm(name=f"APP{index:03d}", vcpus=2) for index in range(40))))

    answer = sent(
        web, url(row, "vms"), like="vms", **{"like-vms-of": "APP001", "like-vms-count": "2"}
    )

    page = web.get(answer.url)
    assert "APP041" in page.content.decode()


@pytest.mark.parametrize(("number", "page"), [(15, ""), (16, "?page-vms=2"), (40, "?page-vms=3")])
def test_back_button_on_item_page_returns_to_matching_grid_page(web, stored, number, page):
    row = stored(a_plan(vms=tuple(Vm(name=f"APP{index:03d}", vcpus=2) for index in range(40))))

    address = reverse("plan-item", args=[row.code, "requirements", "vms", number])
    answer = sent(web, address, "back")

    assert answer.url == url(row, "vms", page)


def test_interface_grid_links_to_adapter_page_of_node_without_nics(web, stored):
    row = stored(a_plan(a_node("HV01"), a_node("HV02"), networks=(a_network(),)))

    page = markup(web.get(url(row, "adapters/interfaces")))

    address = reverse("plan-item", args=[row.code, "networks", "nodes", 2])
    assert f'<th scope="row"><a href="{address}">HV02</a>' in page


def a_vm_with_disks(*volumes):
    disks = tuple(
        VmDisk(name=f"D{index}", size_gib=80, volume=volume) for index, volume in enumerate(volumes)
    )
    return Vm(name="SQL", disks=disks)


def two_volumes():
    return Storage(volumes=(Volume(name="CSV1"), Volume(name="CSV2")))


def test_editing_volume_cell_of_vm_with_all_disks_on_one_volume_moves_every_disk(web, stored):
    row = stored(a_plan(vms=(a_vm_with_disks("CSV1", "CSV1"),), storage=two_volumes()))
    address = url(row, "vms")

    page = web.get(address).content.decode()
    sent(web, address, **{"vms-0-disks-volume": "csv2"})

    assert "2 disks" in page
    assert [(disk.size_gib, disk.volume) for disk in now(row).vms[0].disks] == [
        (80, "CSV2"),
        (80, "CSV2"),
    ]


def test_vm_with_disks_on_different_volumes_has_no_volume_input(web, stored):
    row = stored(a_plan(vms=(a_vm_with_disks("CSV1", "CSV2"),), storage=two_volumes()))
    address = url(row, "vms")

    data = form_data(web.get(address))
    answer = web.post(
        address,
        {**data, "vms-text": "Virtual machine\tvCPUs\tDisk\nSQL\t8\t200\n", "paste-vms": "1"},
    )

    assert "vms-0-disks-volume" not in data
    assert "on their own pages: SQL." in answer.content.decode()
    assert form_data(answer)["vms-0-vcpus"] == ["8"]


def test_virtual_fibre_channel_defaults_to_false_for_new_vms(web, stored):
    row = stored(a_plan(storage=Storage(type="fibre_channel")))
    address = url(row, "vms")

    web.post(address, {**form_data(web.get(address)), "vms-0-name": "A", "stay": "1"})
    asked = {"vms-text": "Name\tVirtual Fibre Channel\nB\tYes\nC\t\n", "paste-vms": "1"}
    shown = web.post(address, {**form_data(web.get(address)), **asked})
    web.post(address, {**form_data(shown), "stay": "1"})

    assert [vm.virtual_fibre_channel for vm in now(row).vms] == [False, True, False]
