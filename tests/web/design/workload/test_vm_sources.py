"""Tests that pages neither lose nor publish what an import stored about the VMs' source."""

from functools import cache

import pytest

from clusterwright import quick_start
from planner.engine.core.paths import change_part
from planner.engine.importers.vms.physical_servers import read_physical_servers
from planner.engine.schema import VmSource
from planner.services.links.sharing import create_link
from planner.services.plans.saving import create_plan
from planner.services.workload.import_vms import add_physical_servers
from tests.second_week.person import Person
from tests.support.pages import tab_url
from tests.support.stored import now
from tests.web.design.pages import open_step

SOURCE = VmSource(inventory="RVTools", host="oldhost7", folder="Takeover", used_gib=20)


@cache
def imported_plan():
    hosts = [{"name": SOURCE.host}]
    plan = quick_start({"scenario": "vmware_migration", "vms": "2 x 2/4/100", "hosts": hosts})
    return change_part(plan, "vms/VM-A", source=SOURCE)


@pytest.fixture
def row(team, alice):
    return create_plan(team=team, plan=imported_plan(), by=alice)


def test_grid_keeps_the_source_of_a_renamed_vm(row, alice):
    person = Person(alice)
    form = person.open(tab_url(row.code, "vms")).get_element_by_id("answers")

    person.submit(form, {"vms-0-name": "ERP", "vms-0-vcpus": 4})

    assert [(vm.name, vm.source) for vm in now(row).vms] == [("ERP", SOURCE)]
    assert now(row).migration == imported_plan().migration


def test_wizard_keeps_the_source_of_a_renamed_vm(row, web):
    page = open_step(web, row, "workload")

    page.save(**{page.name_of("VM-A: name"): "ERP", page.name_of("VM-A: quantity"): "3"})

    assert [(vm.name, vm.source) for vm in now(row).vms] == [("ERP", SOURCE)]
    assert now(row).migration == imported_plan().migration


def test_physical_server_has_a_source_without_a_host(row, alice):
    servers, _ = read_physical_servers(b"Name,Cores,Memory (GiB),Disks in use (GiB)\nFax,2,4,30\n")

    add_physical_servers(row=row, plan=now(row), version=1, by=alice, summary="", servers=servers)

    assert now(row).vms[-1].source == VmSource(used_gib=30, traits=("physical",))
    assert now(row).migration == imported_plan().migration


def test_shared_page_names_no_folder_or_host(row, alice, client):
    _, token = create_link(row=row, by=alice, label="Client", days=1, shows="design")

    text = client.get(f"/s/{token}/", follow=True).text

    assert now(row).nodes[0].name in text
    assert SOURCE.folder not in text
    assert SOURCE.host not in text.casefold()
