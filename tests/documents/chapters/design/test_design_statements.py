"""Tests that the design chapters and the workbook state only what is true of the plan."""

from dataclasses import replace
from functools import cache

import pytest

from planner.engine.analysis.failures import failure_matrix
from planner.engine.designer.quick_start import quick_start
from planner.engine.designer.topic_values import guests
from planner.engine.documents.build_workbook.cable_sheet import cables
from planner.engine.documents.build_workbook.network_sheets import roce_ports
from planner.engine.documents.build_workbook.vm_sheets import vms_by_name
from planner.engine.documents.chapters.configuration.nodes import network_tables
from planner.engine.documents.chapters.configuration.storage import array_table
from planner.engine.documents.chapters.configuration.vms import vms
from planner.engine.documents.chapters.design.approval import approval
from planner.engine.documents.chapters.design.bill_of_materials import materials
from planner.engine.documents.chapters.design.decisions import decisions
from planner.engine.documents.chapters.design.storage_sizing import storage_sizing
from planner.engine.documents.chapters.design.verdict_reason import verdict_label
from planner.engine.documents.chapters.reasoning.failure_summary import (
    describe_result,
    failure_table,
)
from planner.engine.documents.deal.uncounted import may_also_need
from planner.engine.documents.prerequisites.assumed import assumed_statements
from planner.engine.documents.prerequisites.directory import directory
from planner.engine.documents.prerequisites.network import network
from planner.engine.documents.prerequisites.storage import storage
from planner.engine.offers.bill_of_materials import bill_of_materials
from planner.engine.rules import check
from tests.documents.chapters.reading import summary_of
from tests.documents.corpus import for_distinct_plans, plan_named, sheets_of, texts_of

TWO_SITES = "design:two_sites"
ANSWERS = {"nodes": 3, "storage": "FC", "nics": "4 x 10", "vms": "6 x 2/8/100"}
TODAY = "2026-12-27"


def text_of(part):
    return " ".join(texts_of(part))


@cache
def wizard_plan(**answers):
    return quick_start(ANSWERS | answers)


def test_vm_networks_and_guest_vlans_are_stretched_between_the_sites():
    plan = plan_named(TWO_SITES)
    first, *others = plan.vms
    nics = tuple(replace(nic, vlan=77) for nic in first.nics)
    plan = replace(plan, vms=(replace(first, nics=nics), *others))

    (sentence,) = (each for each in texts_of(tuple(network(plan))) if "stretched" in each)

    assert "Servers" in sentence
    assert "VM network 77" in sentence


@for_distinct_plans
def test_cables_sheet_is_called_complete_only_if_it_has_every_cable(name):
    plan = plan_named(name)
    ordered = [line.quantity for line in bill_of_materials(plan) if line.group == "Cables"]

    if "lists the individual cables." in text_of(materials(plan)):
        assert sum(ordered) <= len(cables(plan).rows)  # a converged port has several rows


def test_vm_names_sheet_gives_each_vm_its_own_volume():
    plan = plan_named(TWO_SITES)
    first = plan.vms[0]
    disks = tuple(replace(disk, volume="Volume1") for disk in first.disks)
    plan = replace(plan, vms=(replace(first, count=3, disks=disks, more_volumes=("Volume2",)),))

    assert [row[-1].value for row in vms_by_name(plan).rows] == ["Volume1", "Volume2", "Volume1"]


def test_heartbeat_network_lists_live_migration_if_it_is_the_fallback():
    plan = wizard_plan(windows_server="2019")
    rows = {row[0].text: row[1].text for row in network_tables(plan)[0].rows}

    assert "Live migration (fallback)" in rows["Heartbeat"]
    assert "fallback" not in rows["Live-Migration"]


@pytest.mark.parametrize(("storage", "is_calculated"), [("FC", True), ("FC, 12 TB", False)])
def test_calculated_array_capacity_is_a_minimum(storage, is_calculated):
    plan = wizard_plan(storage=storage)
    (array,) = (line for line in bill_of_materials(plan) if line.item == "Storage array")
    usable = next(each for each in array.specification.split(", ") if "usable" in each)

    assert usable.startswith("at least") is is_calculated
    assert ("at least" in text_of(array_table(plan))) is is_calculated
    assert ("is an estimate" in text_of(storage_sizing(plan))) is is_calculated


def test_server_with_shared_storage_is_ordered_with_a_boot_drive():
    plan = wizard_plan()
    (server,) = (line for line in bill_of_materials(plan) if line.item == "Server")

    assert "boot SSDs of at least 480" in server.specification
    assert not [item for item in may_also_need(plan) if item.startswith("Boot drives")]


def test_omitted_powered_off_vms_are_disclosed():
    plan = replace(wizard_plan(), powered_off_vms=2)

    assert "The sizing excludes 2 powered-off VMs" in text_of(vms(plan))
    assert "two powered-off VMs are not included" in text_of(approval(plan, check(plan), ()))


def test_standard_licenses_state_how_many_vms_a_node_may_run():
    plan = replace(wizard_plan(windows_server="2012r2"), edition="standard")
    (line,) = (line for line in bill_of_materials(plan) if line.group == "Licenses")

    assert f"up to {2 * line.quantity // 3} Windows Server VMs on each node" in line.remark


@pytest.mark.parametrize(("version", "is_stated"), [("2019", True), ("2025", False)])
def test_summary_gives_the_end_of_support_once_mainstream_support_is_over(version, is_stated):
    assert ("Extended support for" in summary_of(wizard_plan(windows_server=version))) is is_stated


@pytest.mark.parametrize(("today", "has_ended"), [("2026-10-13", False), (TODAY, True)])
def test_end_of_extended_security_updates_is_stated(today, has_ended):
    text = text_of(decisions(wizard_plan(windows_server="2012r2"), today))

    assert ("Extended Security Updates ended on 13 October 2026" in text) is has_ended


@pytest.mark.parametrize(("count", "is_oversized"), [(2, True), (60, False)])
def test_workload_is_not_the_reason_for_nodes_that_it_does_not_need(count, is_oversized):
    text = text_of(decisions(wizard_plan(nodes=5, vms=f"{count} x 2/16/100"), TODAY))

    assert ("would fit on fewer nodes" in text) is is_oversized


def test_hardware_without_a_model_needs_confirmation():
    plan = wizard_plan(certification="server Dell R760 certified, NIC certified")
    statuses = {line.item: line.certification for line in bill_of_materials(plan)}

    assert statuses["Server"] == "Certified"
    assert statuses["Network adapter"] == "Certified (confirm the model)"


def test_volumes_are_not_called_sufficient_while_a_vm_has_no_disks():
    plan = wizard_plan()
    unread = replace(plan.vms[0], name="Unread", count=1, disks=())
    text = text_of(storage_sizing(replace(plan, vms=(*plan.vms, unread))))

    assert "enough space" in text_of(storage_sizing(plan))
    assert "enough space" not in text
    assert "excludes Unread" in text


def test_roce_sheet_lists_both_ends_of_the_link_between_the_switches():
    rows = roce_ports(wizard_plan(storage="S2D", nics="2 x 25 RoCE")).rows
    ends = [(row[0].value, row[2].value) for row in rows]

    assert ("LAN-A", "LAN-B (all link ports)") in ends
    assert ("LAN-B", "LAN-A (all link ports)") in ends
    assert not roce_ports(wizard_plan()).rows


def test_no_card_carries_both_live_migration_networks():
    plan = wizard_plan(windows_server="2012r2", storage="iSCSI", nics="6 x 1")
    cards = [row for row in failure_matrix(plan).singles if row.parts[0].kind == "card"]

    assert cards
    assert not any(row.loss.stops_live_migration for row in cards)


@pytest.mark.parametrize(
    ("answers", "stops"),
    [({"storage": "S2D"}, True), ({"storage": "S2D", "nodes": 4}, False), ({}, False)],
)
def test_summary_warns_if_a_node_failure_during_maintenance_stops_all_vms(answers, stops):
    assert ("down for maintenance" in summary_of(wizard_plan(**answers))) is stops


def test_nodes_that_use_dhcp_need_a_dhcp_server():
    plan = wizard_plan()
    lan, *others = plan.networks
    leased = replace(plan, networks=(replace(lan, dhcp=True), *others))

    assert "DHCP server" in text_of(tuple(network(leased)))
    assert "DHCP server" not in text_of(tuple(network(plan)))


def test_file_server_on_storage_networks_needs_smb_multichannel():
    plan = wizard_plan(storage="SMB", nics="6 x 10")

    assert "SMB Multichannel is enabled on FS01" in text_of(tuple(storage(plan)))


def test_network_table_names_the_other_networks_that_carry_cluster_traffic():
    text = text_of(network_tables(wizard_plan()))

    assert "Cluster traffic can also use the LAN and Live-Migration networks." in text


def test_migrated_vms_are_not_said_to_need_new_addresses():
    def about_network(plan):
        texts = (text for text, _ in assumed_statements(plan))
        return [text for text in texts if "VLAN" in text or "address" in text]

    plan = plan_named("answers:2019-sas")

    assert about_network(replace(plan, scenario="vmware_migration")) == about_network(plan) != []


def test_wizard_picks_memory_that_two_processors_can_share_evenly():
    assert wizard_plan(vms="14 x 2/8/100").nodes[0].memory_gib == 128


def test_cables_sheet_names_the_untagged_network_of_a_port_for_vms_only():
    plan = wizard_plan(windows_server="2008r2", storage="iSCSI", nics="6 x 1", vms="6 x 1/4/60")
    sheet = cables(plan)
    column = sheet.headers.index("Networks")

    assert [row[column].value for row in sheet.rows].count("untagged: VM") == len(plan.nodes)


def test_summary_says_if_a_large_vm_restarts_only_after_others_make_room():
    tight = wizard_plan(nodes=4, vms="SQL: 3 x 4/48/100; App: 7 x 2/4/100; File: 1 x 2/16/100")
    tight = replace(tight, nodes=tuple(replace(node, memory_gib=96) for node in tight.nodes))

    assert "make room" in failure_table(tight).note
    assert "make room" not in failure_table(wizard_plan()).note


def test_guest_os_of_a_migrated_vm_is_marked_if_it_is_assumed():
    plan = replace(wizard_plan(), scenario="vmware_migration")

    assert f"{plan.vms[0].guest_os} (assumed)" in text_of(vms(plan))


def test_summary_does_not_assume_that_both_controllers_are_active():
    plan = wizard_plan()
    text = text_of(sheets_of(plan))

    assert "SAN01 has two controllers and" in text


def test_loss_of_all_ethernet_switches_has_no_better_case():
    plan = wizard_plan(nodes=2)
    row = next(e for e in failure_matrix(plan).pairs if e.title == "Both Ethernet switches")

    assert describe_result(plan, row) == "Users cannot reach any VM."


def test_appendix_does_not_list_known_vm_values_as_assumed():
    plan = wizard_plan()
    known = ("guest_os", "generation", "vlan")
    assumed = tuple(each for each in plan.assumed if not each.field.endswith(known))

    assert "Windows Server" in guests(plan)
    assert guests(replace(plan, assumed=assumed)) == "Default VM settings"


def test_certification_of_pool_drives_is_an_assumption_that_does_not_qualify_the_verdict():
    plan = wizard_plan(storage="S2D", certification="server Dell R760 certified, NIC certified")
    report = check(plan, stage="proposal")

    assert not report.is_certification_open
    assert verdict_label(report) == "Supported"
    assert "pool drives are certified" in text_of(sheets_of(plan))


def test_switch_with_mixed_server_speeds_needs_a_speed_setting_per_port():
    plan = wizard_plan(storage="S2D", nics="2 x 10, 2 x 25")
    (switch,) = (line for line in bill_of_materials(plan) if line.item == "Ethernet switch")

    assert "3 at 25\u202fGbit/s for servers" in switch.specification
    assert "speed configurable per port" in switch.specification


def test_workgroup_nodes_cannot_use_secure_dynamic_updates():
    plan = wizard_plan()
    workgroup = replace(plan.directory, mode="workgroup", dns_servers=("10.0.0.5",))
    plan = replace(plan, directory=workgroup)

    assert any("nonsecure dynamic updates" in each.what for each in directory(plan))
