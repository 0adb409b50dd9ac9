"""Tests for completing the network layout of a plan that was entered by hand."""

from dataclasses import replace

import pytest
from django.urls import reverse

from planner.engine.analysis.several_clusters import addresses_used_twice
from planner.engine.core.editing.value_changes import changes
from planner.engine.designer.networks.layout_completion import complete_layout
from planner.engine.designer.quick_start import quick_start
from planner.engine.rules import Level, check
from planner.engine.schema import Directory
from planner.models import Membership, Plan as PlanRow
from planner.services.plans.saving import create_plan, save_edit, save_plan
from planner.services.plans.stored_plan import snapshot
from tests.support.builders import (
    a_network,
    a_nic,
    a_node,
    a_plan,
    a_switch,
    an_interface,
    example,
    storage,
)
from tests.support.pages import form_data
from tests.support.stored import now

pytestmark = [pytest.mark.django_db, pytest.mark.everyday]


@pytest.fixture
def stored(team, alice):
    def store(plan):
        return create_plan(team=team, plan=plan, by=alice)

    return store


def cluster(number=3, nodes=2, kind="iscsi", **values):
    """Return a plan with two switches and identical nodes that each have ``number`` NICs.

    ``kind`` is the storage type.
    """
    nics = tuple(a_nic(f"NIC{index + 1}", speed_gbps=10) for index in range(number))
    made = tuple(a_node(f"HV{index + 1:02}", nics=nics) for index in range(nodes))
    switches = (a_switch("SW1"), a_switch("SW2"))
    return storage(a_plan(*made, **{"switches": switches, **values}), type=kind)


def url(row):
    return reverse("plan-networks-layout", args=[row.code])


def text(answer):
    return answer.content.decode()


def offered(web, row):
    """Return the data of the form that the Networks page offers."""
    return form_data(web.get(reverse("plan-networks", args=[row.code])), "layout")


def test_networks_page_completes_layout(web, stored):
    row = stored(cluster())

    answer = web.post(url(row), offered(web, row), follow=True)

    assert now(row) == complete_layout(snapshot(row))
    assert "The layout was applied." in text(answer)
    assert "Undo" in text(answer)
    assert "Complete the layout" not in text(answer)


def test_layout_url_leads_to_wizard_unless_nodes_are_unconnected(web, stored):
    wired, unwired = stored(example("iscsi-2node-2025")), stored(cluster())

    assert web.get(url(wired)).url == reverse("plan-wizard", args=[wired.code, "networking"])
    assert web.get(url(unwired)).url == reverse("plan-networks", args=[unwired.code])


def test_complete_layout_is_not_saved_again(web, stored):
    row = stored(complete_layout(cluster()))

    answer = web.post(url(row), follow=True)

    assert "The layout is already complete." in text(answer)
    assert PlanRow.objects.get(pk=row.pk).version == 1


def test_empty_plan_is_told_what_the_layout_needs(web, stored):
    row = stored(a_plan())

    answer = web.post(url(row), follow=True)

    assert "The layout was not applied. Select the storage type" in text(answer)
    assert PlanRow.objects.get(pk=row.pk).version == 1


def test_existing_lan_subnet_is_kept(web, stored):
    lan = a_network("LAN", "management", "vm", subnet="192.168.1.0/24")
    row = stored(cluster(networks=(lan,)))
    data = offered(web, row)

    web.post(url(row), data)

    assert now(row).networks[0].subnet == "192.168.1.0/24"


def test_applying_layout_follows_concurrent_network_change(web, stored, bob):
    row = stored(cluster())
    data = offered(web, row)
    theirs = replace(
        snapshot(row), networks=(a_network("LAN", "management", "vm", subnet="10.1.0.0/24"),)
    )
    save_plan(row=row, plan=theirs, version=1, by=bob)

    web.post(url(row), data)

    assert now(row).networks[0].subnet == "10.1.0.0/24"
    assert [node.interfaces[0].address for node in now(row).nodes] == ["10.1.0.11", "10.1.0.12"]


def test_applying_layout_keeps_unrelated_concurrent_change(web, stored, bob):
    row = stored(cluster())
    data = offered(web, row)
    save_plan(row=row, plan=replace(snapshot(row), notes="Ring first"), version=1, by=bob)

    web.post(url(row), data)

    assert now(row).notes == "Ring first"
    assert len(now(row).networks) == 4


def test_viewer_cannot_complete_layout(web, stored, bob, sign_in, team):
    row = stored(cluster())
    Membership.objects.filter(user=bob, team=team).update(role=Membership.Role.VIEWER)
    reader = sign_in(bob)

    assert "Complete the layout" not in text(reader.get(reverse("plan-networks", args=[row.code])))
    assert reader.get(url(row)).status_code == 404
    assert reader.post(url(row)).status_code == 404
    assert PlanRow.objects.get(pk=row.pk).version == 1


@pytest.mark.parametrize("nic_count", [0, 1])
def test_nodes_with_fewer_than_two_nics_get_no_layout(web, stored, nic_count):
    row = stored(cluster(nic_count))

    answer = web.post(url(row), follow=True)

    assert "The layout was not applied. Give every node at least two NICs" in text(answer)
    assert PlanRow.objects.get(pk=row.pk).version == 1


def test_cluster_address_gives_way_to_a_dns_server_that_is_entered_later(web, stored, alice):
    row = stored(cluster())
    web.post(url(row), offered(web, row))
    plan = now(row)
    address = plan.cluster.addresses[0].address
    edited = replace(plan, directory=Directory(dns_servers=(address,)))

    save_edit(row=row, plan=edited, version=2, by=alice)

    assert now(row).cluster.addresses[0].address not in (address, None)


def test_layout_avoids_the_addresses_of_dns_servers():
    lan = a_network("LAN", "management", "vm", subnet="192.168.1.0/24")
    directory = Directory(dns_servers=("192.168.1.10", "192.168.1.11"))

    plan = complete_layout(cluster(networks=(lan,), directory=directory))

    assert [node.interfaces[0].address for node in plan.nodes] == ["192.168.1.12", "192.168.1.13"]
    assert plan.cluster.addresses[0].address == "192.168.1.14"


def test_lan_subnet_follows_from_an_entered_node_address():
    plan = cluster(networks=(a_network("LAN", "management", "vm"),))
    first, second = plan.nodes
    first = replace(first, interfaces=(an_interface("LAN", "NIC1", "172.16.4.21"),))

    completed = complete_layout(replace(plan, nodes=(first, second)))

    assert completed.networks[0].subnet == "172.16.4.0/24"
    assert completed.nodes[1].interfaces[0].address == "172.16.4.22"


def test_lan_with_dhcp_gets_no_subnet_or_gateway():
    plan = cluster(networks=(a_network("LAN", "management", "vm", dhcp=True),))

    lan = complete_layout(plan).networks[0]

    assert (lan.subnet, lan.gateway) == (None, None)


def test_second_cluster_shares_only_the_lan_with_the_first():
    first = complete_layout(cluster())

    second = complete_layout(cluster(), [first])

    subnets = {network.subnet for network in first.networks}
    assert [network.name for network in second.networks if network.subnet in subnets] == ["LAN"]
    assert addresses_used_twice([first, second]) == ()


def test_draft_with_one_switch_is_cabled_to_it_and_the_risk_is_reported(web, stored):
    row = stored(example("half-done-2019"))

    web.post(url(row))

    plan = now(row)
    assert [[nic.switch for nic in node.nics] for node in plan.nodes] == [["SW1", "SW1"]] * 3
    risks = [finding.rule.id for finding in check(plan).findings if finding.level is Level.RISK]
    assert "redundancy.shared-switch" in risks


@pytest.mark.parametrize("name", ["iscsi-2node-2025", "article-fc"])
def test_unconnected_node_is_connected_without_changing_entered_values(name):
    first, *others = example(name).nodes
    plan = replace(example(name), nodes=(*others, replace(first, interfaces=())))

    completed = complete_layout(plan)

    assert completed.nodes[-1].interfaces
    assert [change for change in changes(plan, completed) if change.old is not None] == []


def test_unconnected_node_is_connected_without_changing_assumed_values():
    designed = quick_start({"ports": {"NIC1, NIC2": "management, VMs, storage"}})
    *others, last = designed.nodes
    plan = replace(designed, nodes=(*others, replace(last, interfaces=())))

    completed = complete_layout(plan)

    assert completed.nodes[-1].interfaces
    assert [change for change in changes(plan, completed) if change.old is not None] == []
