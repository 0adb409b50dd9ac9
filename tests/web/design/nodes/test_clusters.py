"""Tests for comparing single-cluster and multi-cluster designs and creating a plan per cluster."""

from dataclasses import replace

import pytest
from django.urls import reverse

from planner.engine.change_plan import change_plan
from planner.engine.core.plan import Plan
from planner.engine.core.running.kept_hosts import existing_hosts, kept_hosts
from planner.engine.core.running.ownership import existing_server
from planner.engine.importers.server_list import ServerOffer
from planner.engine.importers.vms.inventory import Inventory
from planner.engine.schema import Client
from planner.engine.vmware.existing_vms import CountRules
from planner.models import Plan as PlanRow
from planner.services.plans.saving import create_plan
from planner.services.plans.stored_plan import snapshot
from planner.services.workload.import_vms import count_vms
from planner.services.workload.moves import change_settings, stored_move
from tests.support.kept_hosts import three_esxi_hosts, with_ordered_memory
from tests.support.vm_imports import add_export
from tests.web.design.nodes.hardware import EXPORT, a_vm

pytestmark = pytest.mark.django_db
SERVER = ServerOffer(name="R760", cores=32, memory_gib=512, price=14_000)


@pytest.fixture
def row(team, alice):
    plan = Plan(
        title="Cluster for Contoso",
        client=Client(name="Contoso"),
        environment="production",
        windows_server="2025",
    )
    row = create_plan(team=team, plan=plan, by=alice)
    row = add_export(row=row, by=alice, inventory=EXPORT, file_name="a.xlsx")
    change_settings(row, lambda now: replace(now, servers=(SERVER,)))
    return row


def address(row, name="plan-servers-clusters"):
    return reverse(name, args=[row.code])


def test_vm_groups_with_same_cluster_name_share_one_cluster(sign_in, alice, row):
    web = sign_in(alice)
    page = web.get(address(row))
    assert "2 clusters need 4 servers; a single cluster needs 2" in page.text

    page = web.post(address(row), {"by": "cluster", "name_0": "All", "name_1": "All"}, follow=True)

    assert "All VMs are in one cluster" in page.text
    page = web.post(address(row, "plan-servers-clusters-create"), follow=True)
    assert "No plans were created" in page.text
    assert PlanRow.objects.count() == 1


def test_plan_created_for_each_cluster_gets_only_that_clusters_imported_vms_and_hosts(
    sign_in, alice, row
):
    sign_in(alice).post(address(row, "plan-servers-clusters-create"))

    production, dmz = PlanRow.objects.exclude(pk=row.pk).order_by("pk")
    assert (dmz.title, dmz.client_name) == ("Cluster for Contoso, DMZ", "Contoso")
    assert len(snapshot(row).vms) == 6
    assert [vm.name for vm in snapshot(dmz).vms] == ["web6", "web7"]
    move = stored_move(dmz)
    assert [each.name for each in move.inventory.hosts] == ["esx2"]
    assert move.settings.servers == stored_move(production).settings.servers == (SERVER,)
    count_vms(row=dmz, plan=snapshot(dmz), version=1, by=alice, rules=CountRules(with_off=True))
    assert len(snapshot(PlanRow.objects.get(pk=dmz.pk)).vms) == 3


@pytest.mark.parametrize("shares_host", [False, True])
def test_split_keeps_hosts_as_nodes_or_says_why_not(sign_in, team, alice, shares_host):
    whole = three_esxi_hosts(cards=["Slot 1: 2 x 10", "Slot 2: 2 x 10"], switch_speed=10)
    whole = with_ordered_memory(whole, 128)
    places = [("A", "ESX1"), ("A", "ESX2"), ("B", "ESX3"), ("C", "ESX3" if shares_host else "ESX4")]
    vms = tuple(
        replace(a_vm(number, f"app{number}", cluster), host=host)
        for number, (cluster, host) in enumerate(places, 2)
    )
    row = create_plan(team=team, plan=replace(whole, vms=()), by=alice)
    row = add_export(row=row, by=alice, inventory=Inventory("RVTools", vms), file_name="a.xlsx")

    page = sign_in(alice).post(address(row, "plan-servers-clusters-create"), follow=True)

    first, second, third = map(snapshot, PlanRow.objects.exclude(pk=row.pk).order_by("pk"))
    assert [host.name for host, _ in kept_hosts(first)] == ["ESX1", "ESX2"]
    assert [(node.owned_memory_gib, node.memory_gib) for node in first.nodes] == [(384, 512)] * 2
    assert {nic.speed_gbps for node in first.nodes for nic in existing_server(node).nics} == {10}
    assert change_plan(first).keeps_hosts
    assert first.node_by_name.keys().isdisjoint(second.node_by_name)
    (host,) = existing_hosts(second)
    assert (host.memory_gib, host.becomes_node is None) == (384, shares_host)
    assert ("was cleared for ESX3" in page.text) == shares_host
    (array,) = whole.storage.arrays
    shares = [cluster.storage.arrays[0] for cluster in (first, second, third)]
    assert {(share.owned, share.usable_gib) for share in shares} == {(True, array.usable_gib)}
    assert sum(share.free_gib for share in shares) == pytest.approx(array.free_gib, abs=3)
    assert {(switch.owned, switch.port_speed_gbps) for switch in third.switches} == {(True, 10)}
    assert not any(node.owned for node in third.nodes)
