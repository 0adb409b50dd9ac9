"""Tests for plan, network, node and VM templates in the team library."""

from dataclasses import replace

import pytest
from django.urls import reverse

from planner.engine import plan_json
from planner.engine.core.editing.plan_templates import remove_client
from planner.engine.schema import Cable, Cluster, Interface, NicTeam, Vm, VmNic
from planner.models import LibraryEntry, Membership, Plan as PlanRow
from planner.services.plans.saving import create_plan
from tests.support.builders import EXAMPLES, a_network, a_nic, a_node, a_plan
from tests.web.design.pages import visit
from tests.web.teams.forms import keep, web_of

pytestmark = pytest.mark.django_db

LAN = a_network("LAN", "management", vlan=10, subnet="10.0.0.0/24", gateway="10.0.0.1")
NODE = a_node(
    "HV01",
    memory_gib=512,
    serial="S-1",
    nics=(a_nic("NIC1", team="Uplink", switch_port="Gi1/0/1", cable=Cable(label="ACME-017")),),
    interfaces=(Interface(network="LAN", via="Uplink", address="10.0.0.11"),),
)
VM = Vm(name="SQL", count=3, memory_gib=64, nics=(VmNic(name="a", address="10.0.0.50"),))
PLAN = a_plan(
    NODE,
    title="Cluster of ACME",
    networks=(LAN,),
    teams=(NicTeam(name="Uplink", kind="set"),),
    vms=(VM,),
    cluster=Cluster(name="ACME-CL1"),
)


def add(user, row, entry, count=1):
    address = reverse("plan-servers-library-add", args=[row.code])
    sent = {"version": row.version, "entry": entry.pk, "count": count}
    return web_of(user).post(address, sent, follow=True)


def plan_of(row):
    return PlanRow.objects.get(pk=row.pk).document


@pytest.fixture
def row(team, alice):
    return create_plan(team=team, plan=PLAN, by=alice)


@pytest.fixture
def empty(team, alice):
    return create_plan(team=team, plan=a_plan(title="Next"), by=alice)


@pytest.mark.parametrize("name", sorted(each.name for each in EXAMPLES.glob("*.json")))
def test_removing_client_data_leaves_every_example_plan_valid(name):
    plan = plan_json.loads((EXAMPLES / name).read_bytes())

    bare = remove_client(plan)

    assert plan_json.loads(plan_json.dumps(bare)) == bare
    assert [each.name for each in bare.nodes] == [each.name for each in plan.nodes]
    assert (bare.client.name, bare.notes, bare.directory.domain) == (None, None, None)
    assert not [each.address for each in bare.addresses]


def test_removing_client_data_from_plan_drops_cable_labels():
    assert [nic.cable for nic in remove_client(PLAN).nodes[0].nics] == [None]


def test_plan_template_can_be_used_only_by_editors_of_team_that_saved_it(alice, bob, mallory, row):
    keep(alice, row, "plan", "Small office")

    assert "Small office" in web_of(alice).get(reverse("plan-new")).text
    assert "Small office" not in web_of(mallory).get(reverse("plan-new")).text
    Membership.objects.filter(user=bob).update(role="viewer")
    entry = LibraryEntry.objects.get()
    for user in (bob, mallory):
        answer = web_of(user).post(reverse("team-library-plan", args=[entry.team_id, entry.pk]))
        assert answer.status_code == 404


def test_network_template_adds_only_objects_that_plan_does_not_have_yet(alice, row, team):
    keep(alice, row, "networks")
    other = a_network("lan", "vm", vlan=99)
    next_one = create_plan(team=team, plan=a_plan(networks=(other,)), by=alice)

    add(alice, next_one, LibraryEntry.objects.get())

    assert plan_of(next_one).networks == (other,)
    assert plan_of(next_one).teams == PLAN.teams


def test_nodes_added_from_template_get_numbered_names_and_no_dangling_references(alice, row, empty):
    keep(alice, row, "node/HV01")

    add(alice, empty, LibraryEntry.objects.get(), 2)

    first, second = plan_of(empty).nodes
    assert (first.name, second.name) == ("HV01", "HV02")
    assert (first.memory_gib, first.serial, first.interfaces) == (512, None, ())
    assert first.nics == (a_nic("NIC1"),)


def test_vm_from_template_gets_unique_name(alice, row):
    keep(alice, row, "vm/SQL")

    add(alice, row, LibraryEntry.objects.get())

    assert [each.name for each in plan_of(row).vms] == ["SQL", "SQL 2"]
    assert plan_of(row).vms[1] == replace(VM, name="SQL 2", count=1, nics=(VmNic(name="a"),))


def test_duplicate_template_name_is_rejected_and_input_is_kept(alice, row):
    keep(alice, row, "vm/SQL", "Database")

    page = keep(alice, row, "vm/SQL", "DATABASE")

    assert "“DATABASE” already exists in the library. Enter a different name." in page.text
    assert 'value="DATABASE"' in page.text
    assert LibraryEntry.objects.count() == 1


def test_template_from_other_team_cannot_be_added(alice, mallory, row):
    keep(alice, row, "node/HV01")
    hers = create_plan(team=mallory.teams.get(), plan=a_plan(), by=mallory)

    page = add(mallory, hers, LibraryEntry.objects.get())

    assert page.status_code == 200
    assert plan_of(hers).nodes == ()


def test_node_and_vm_pages_lead_to_save_as_template_form(alice, row):
    web = web_of(alice)
    node = visit(web, reverse("plan-item", args=[row.code, "servers", "nodes", 1]))
    vm = visit(web, reverse("plan-item", args=[row.code, "requirements", "vms", 1]))

    pages = [node.follow("Open hardware library").follow("Save as"), vm.follow("Save as")]

    selected = [page.tree.xpath("//select[@name='what']")[0].value for page in pages]
    assert selected == ["node/HV01", "vm/SQL"]
