import pytest
from django.urls import reverse

from planner.engine.schema import Switch
from planner.services.plans.saving import create_plan
from tests.designs.windows_2025 import converged_direct_2025
from tests.support.builders import a_network, a_nic, a_node, a_plan
from tests.support.pages import form_data, markup

pytestmark = pytest.mark.django_db


@pytest.fixture
def row(team, alice):
    networks = (a_network("LAN", vlan=10), a_network("Backup", vlan=20))
    nodes = [a_node(name, nics=(a_nic("NIC1", speed_gbps=25),)) for name in ("HV01", "HV02")]
    plan = a_plan(*nodes, networks=networks, switches=(Switch(name="SW-A"),))
    return create_plan(team=team, plan=plan, by=alice)


def test_vlan_edited_in_networks_grid_is_saved(sign_in, alice, row):
    web, address = sign_in(alice), reverse("plan-networks-tab", args=[row.code, "networks"])

    web.post(address, {**form_data(web.get(address)), "networks-1-vlan": "30", "stay": "1"})

    row.refresh_from_db()
    assert [network.vlan for network in row.document.networks] == [10, 30]


def test_networks_page_has_four_tabs_and_lists_shared_nic_values_once(sign_in, alice, row):
    page = sign_in(alice).get(reverse("plan-networks-tab", args=[row.code, "nics"]))

    tabs = [link.title for link in page.context["frame"].detail_links]
    assert tabs == ["NICs and HBAs", "Switches", "Networks and VLANs", "Live migration"]
    assert [str(value) for value in page.context["grids"][0][0].page.common.values]


def test_unknown_networks_tab_returns_404(sign_in, alice, row):
    assert sign_in(alice).get(f"/plans/{row.code}/networks/nothing/").status_code == 404


def test_free_ip_addresses_appear_on_networks_tab_but_not_switches_tab(sign_in, alice, team):
    plan = a_plan(networks=(a_network(subnet="10.0.0.0/24", gateway="10.0.0.1"),))
    row, web = create_plan(team=team, plan=plan, by=alice), sign_in(alice)

    free = "10.0.0.2 to 10.0.0.254"
    assert free in web.get(reverse("plan-networks-tab", args=[row.code, "networks"])).text
    assert free not in web.get(reverse("plan-networks-tab", args=[row.code, "switches"])).text


def test_choosing_network_atc_renames_virtual_switch(sign_in, alice, team):
    plan = converged_direct_2025()
    row = create_plan(team=team, plan=plan, by=alice)
    web, address = sign_in(alice), reverse("plan-networks-tab", args=[row.code, "nics"])
    page = web.get(address)

    answer = web.post(
        address, {**form_data(page), "item-network_setup": "network_atc"}, follow=True
    )

    row.refresh_from_db()
    now = row.document
    assert now.network_setup == "network_atc"
    (switch,) = now.virtual_switches
    assert switch.name == "ConvergedSwitch(VM_switch)"
    assert {nic.virtual_switch for vm in now.vms for nic in vm.nics} == {switch.name}
    assert "ConvergedSwitch(VM_switch) (previously VM switch)" in answer.text
    assert "this cluster does not meet its requirements" in markup(page)
    assert "this cluster meets its requirements" in markup(answer)


def test_network_setup_tab_is_hidden_for_windows_server_2019(sign_in, alice, row):
    page = sign_in(alice).get(reverse("plan-networks-tab", args=[row.code, "networks"]))

    assert "item-network_setup" not in page.text
