"""Tests for the quick start form, which creates a plan from twelve answers."""

import re
from dataclasses import replace
from urllib.parse import parse_qs, urlsplit

import pytest
from django.core.files.uploadedfile import SimpleUploadedFile
from django.urls import reverse

from planner.core.hardware import model_of
from planner.models import Membership, Plan as PlanRow, Team
from planner.schema import Certification, Node, StorageArray
from planner.services.library import save_hardware_models
from planner.services.plans.saving import create_plan
from planner.services.plans.stored_plan import snapshot
from planner.sizing.answers import AnswersError, Server, VmKind
from planner.web.plans import quick_start
from tests.support.builders import a_plan

pytestmark = pytest.mark.django_db

SENT = {
    "client": "Contoso",
    "project": "",
    "windows_server": "2022",
    "environment": "production",
    "nodes": "3",
    "nics": "4",
    "speed": "25",
    "rdma": "none",
    "servers": "choose",
    "storage": "iscsi",
    "array": "Dell PowerStore 500T",
    "capacity": "40",
    "small_count": "30",
    "small_vcpus": "2",
    "small_memory_gib": "8",
    "small_disk_gib": "80",
    "subnet": "10.20.10.0/24",
    "gateway": "",
    "vlan": "",
    "domain": "corp.contoso.com",
    "dns_servers": "10.20.4.11, 10.20.4.12",
    "failures": "1",
    "growth": "10",
}
ROW = {name: "" for name in SENT if name.startswith("small_")}
EXPORT = b"""Name,vCPUs,Memory (GiB),Disks (GiB),Power
SQL01,8,64,1000,on
WEB01,2,8,80,on
OLD01,2,8,80,off
"""
PREFIX = "Enter a subnet with a prefix length from /8 to /30, such as 10.20.10.0/24"


@pytest.fixture
def send(web, team):
    def send(**changes):
        sent = {**SENT, "team": team.pk, **changes}
        return web.post(
            reverse("plan-quick-start"), {k: v for k, v in sent.items() if v is not None}
        )

    return send


@pytest.fixture
def answers(monkeypatch):
    """Stub out plan derivation and return the list of ``Answers`` that the form submits."""
    given = []

    def derive(answers):
        given.append(answers)
        return a_plan(title=answers.title or answers.client)

    monkeypatch.setattr(quick_start, "derive", derive)
    return given


def a_file(data=EXPORT, name="vms.csv"):
    return SimpleUploadedFile(name, data)


def errors(response):
    assert response.status_code == 200
    return {name: list(each) for name, each in response.context["form"].errors.items()}


def test_quick_start_creates_plan_from_answers(send, team):
    page = send()

    row = PlanRow.objects.get()
    plan = snapshot(row)
    assert page.url == reverse("plan", args=[row.code])
    assert (row.team, plan.client.name, len(plan.nodes)) == (team, "Contoso", 3)
    assert sum(vm.count for vm in plan.vms) == 30


def test_form_input_is_parsed_into_answers(send, answers):
    send(
        project="New cluster",
        nodes="2",
        nics="2",
        rdma="roce_v2",
        capacity="1.5 TB",
        gateway="10.20.10.254",
        vlan="10",
        failures="0",
        growth="12,5%",
    )

    (given,) = answers
    assert (given.title, given.nodes, given.nics) == ("New cluster", 2, ((25, "roce_v2"),) * 2)
    assert (given.array_vendor, given.array_model) == ("Dell", "PowerStore 500T")
    assert (given.gateway, given.vlan, given.failures) == ("10.20.10.254", 10, 0)
    assert given.growth_percent == 12.5
    assert round(given.usable_gib) == 1397  # storage vendors use decimal TB
    assert given.vms == (VmKind(name="Small", count=30, vcpus=2, memory_gib=8, disk_gib=80),)
    assert given.dns_servers == ("10.20.4.11", "10.20.4.12")
    assert given.server == Server()


def test_quick_start_accepts_several_nic_types(send, answers):
    page = send(nics="2", nics_2="2", speed_2="100", rdma_2="roce_v2", nodes="")
    assert '<details class="more all" open>' in page.text
    assert '<option value="100" selected>' in page.text

    send(nics="2", nics_2="2", speed_2="100", rdma_2="roce_v2", nics_3="1", speed_3="1")

    slow = ((1, "none"),)
    assert answers[0].nics == ((25, "none"),) * 2 + ((100, "roce_v2"),) * 2 + slow


def test_server_input_is_split_into_vendor_model_cpu_and_memory(send, answers):
    send(
        servers="known",
        server="HPE ProLiant DL380",
        processors="2 \u00d7 16 cores, Xeon Gold 6526Y",
        memory="512 GB",
    )

    assert answers[0].server == Server(
        vendor="HPE",
        model="ProLiant DL380",
        processor="Xeon Gold 6526Y",
        sockets=2,
        cores_per_socket=16,
        memory_gib=512,
    )


def test_quick_start_accepts_ipv6_subnet_and_gateway(send, answers):
    send(subnet="2001:db8:10::/64", gateway="2001:db8:10::1")

    assert (answers[0].subnet, answers[0].gateway) == ("2001:db8:10::/64", "2001:db8:10::1")


def test_values_in_hidden_fields_are_ignored(send, answers):
    """A user can type a value into a field and then select a choice that hides that field."""
    send(server="Dell R660", memory="much", storage="storage_spaces_direct")

    assert answers[0].server == Server()
    assert (answers[0].array_vendor, answers[0].array_model) == (None, None)


@pytest.mark.sampled(5)
@pytest.mark.parametrize(
    ("changes", "field", "said"),
    [
        ({"client": " "}, "client", "Enter a name, such as Contoso"),
        ({"windows_server": ""}, "windows_server", "Select an option, such as Windows Server 2025"),
        ({"environment": None}, "environment", "Select “Production” or “Lab”"),
        ({"nodes": "three"}, "nodes", "Enter a value from 2 to 64, such as 3"),
        ({"nodes": "1"}, "nodes", "Enter a value from 2 to 64, such as 3"),
        ({"nics": ""}, "nics", "Enter a value from 1 to 16, such as 4"),
        ({"nics": "1"}, "nics", "Enter 2 to 16 NIC ports per node."),
        ({"nics_2": "2"}, "speed_2", "Select an option, such as 1 Gbit/s"),
        ({"speed_2": "25"}, "nics_2", "Enter a value from 1 to 16, such as 4"),
        ({"servers": "known"}, "server", "Enter the server model, or select “Recommend servers”"),
        (
            {"servers": "known", "processors": "Xeon"},
            "processors",
            "Enter the number of processors and cores, such as 2 \u00d7 16 cores, Xeon Gold 6526Y",
        ),
        ({"capacity": "0"}, "capacity", "Enter a value from 0.1 to 10,000 TB, such as 40"),
        ({"capacity": "1,500"}, "capacity", (
"1,500 could mean 1500 or 1.5. Enter the value that you intended"
)),
        ({"small_memory_gib": ""}, "small_memory_gib", (
"Enter a value from 1 to 245,760 GiB, such as 8"
)),
        ({"large_count": "2"}, "large_vcpus", "Enter a value from 1 to 2,048, such as 8"),
        (ROW, "small_count", "Fill in at least one row, or import an inventory file"),
        ({"subnet": "10.20.10.0/33"}, "subnet", PREFIX),
        ({"gateway": "fw01"}, "gateway", "Enter an IP address, such as 10.20.10.1"),
        ({"vlan": "4095"}, "vlan", "Enter a value from 0 to 4,094, such as 10"),
        ({"domain": "CONTOSO"}, "domain", "Enter the full DNS name, such as corp.contoso.com"),
        (
            {"dns_servers": "dc01"},
            "dns_servers",
            "Enter IP addresses separated by commas, such as 10.20.4.11, 10.20.4.12",
        ),
    ],
)  # fmt: skip
def test_invalid_answer_shows_error_at_field_and_in_summary(send, changes, field, said):
    page = send(**changes)

    assert errors(page)[field] == [said]
    assert f'<a href="#id_{field}' in page.text
    assert page.text.count(f'id="id_{field}_error"') == 1
    assert not PlanRow.objects.exists()


def test_form_keeps_input_after_validation_error(send):
    page = send(nodes="many", environment="lab", storage="smb", small_count="7")

    assert 'value="many"' in page.text
    assert 'value="Contoso"' in page.text
    assert re.search('value="lab"[^>]* checked', page.text)
    assert '<option value="smb" selected>' in page.text
    assert 'value="7"' in page.text


def test_error_raised_while_generating_plan_from_answers_is_shown_at_matching_form_field(
    send, monkeypatch
):
    def derive(answers):
        raise AnswersError("usable_gib", "The VMs need 60 TB")

    monkeypatch.setattr(quick_start, "derive", derive)

    page = send()

    assert errors(page) == {"capacity": ["The VMs need 60 TB"]}
    assert "Usable capacity: The VMs need 60 TB" in page.text


@pytest.mark.sampled(2)
@pytest.mark.parametrize(
    ("changes", "field"),
    [
        ({"gateway": "10.20.11.1"}, "gateway"),
        ({"subnet": "10.20.10.0/30"}, "subnet"),
        ({"failures": "3"}, "failures"),
        ({"windows_server": "2012", "storage": "storage_spaces_direct"}, "storage"),
        ({**ROW, "export": a_file(b"Name,vCPUs\nSQL01,8\n")}, "export"),
    ],
)
def test_conflicting_answers_report_error_on_one_field(send, changes, field):
    assert list(errors(send(**changes))) == [field]


@pytest.mark.slow
def test_quick_start_imports_powered_on_vms_from_file(send, web):
    page = send(**ROW, export=a_file())

    plan = snapshot(PlanRow.objects.get())
    assert {vm.name for vm in plan.vms} == {"SQL01", "WEB01"}
    told = web.get(page.url).text
    assert (
        "2 VMs from vms.csv. Skipped 1 row for powered-off VMs or items that are not VMs." in told
    )


@pytest.mark.slow
def test_unreadable_vm_memory_is_imported_as_unset_and_reported(send, web):
    page = send(**ROW, export=a_file(EXPORT.replace(b"SQL01,8,64", b"SQL01,8,lots")))

    vms = {vm.name: vm.memory_gib for vm in snapshot(PlanRow.objects.get()).vms}
    assert vms == {"SQL01": None, "WEB01": 8}
    assert "memory for SQL01 (&quot;lots&quot; in the file)" in web.get(page.url).text


@pytest.mark.slow
def test_uploaded_vm_file_survives_errors_in_other_fields(send):
    page = send(**ROW, export=a_file(), nodes="")
    assert "Use 2 VMs from vms.csv" in page.text

    send(**ROW, held=page.context["form"].imported.as_text(), use_held="on")

    assert {vm.name for vm in snapshot(PlanRow.objects.get()).vms} == {"SQL01", "WEB01"}


@pytest.mark.slow
def test_previously_uploaded_vm_file_is_ignored_when_unchecked(send, answers):
    held = send(**ROW, export=a_file(), nodes="").context["form"].imported.as_text()

    send(held=held)

    assert answers[0].vms[0].name == "Small"


@pytest.mark.sampled(1)
@pytest.mark.parametrize(
    ("changes", "said"),
    [
        ({"export": a_file(b"")}, "empty"),
        ({"export": a_file(b"no list of anything")}, "No list of VMs was found"),
        (
            {"export": a_file(EXPORT.replace(b",on", b",off"))},
            "does not contain any powered-on VMs",
        ),
        ({"held": "made up", "use_held": "on"}, "Select the file again"),
    ],
)
def test_invalid_vm_file_shows_field_error(send, changes, said):
    (told,) = errors(send(**ROW, **changes))["export"]

    assert said in told


@pytest.mark.slow
def test_vm_rows_combined_with_vm_file_are_rejected(send):
    (told,) = errors(send(export=a_file()))["export"]

    assert "Remove the table entries, or clear the checkbox next to the file" in told


@pytest.mark.slow
def test_matching_certification_is_copied_from_hardware_library(send, team, alice):
    known = Certification(
        status="certified", windows_server="2022", checked_on="2026-03-01", note="With BIOS 2.1"
    )
    server = Node(name="R660", vendor="Dell", model="PowerEdge R660", certification=known)
    old = replace(known, windows_server="2019")
    array = StorageArray(name="A", vendor="Dell", model="PowerStore 500T", certification=old)
    save_hardware_models(team=team, models=map(model_of, (server, array)), by=alice)

    send(servers="known", server="Dell PowerEdge R660")

    plan = snapshot(PlanRow.objects.get())
    assert {node.certification for node in plan.nodes} == {known}
    assert plan.storage.arrays[0].certification is None


def test_quick_start_input_survives_session_expiry(client, alice, team):
    page = client.post(reverse("plan-quick-start"), {**SENT, "team": team.pk, "client": "Kept"})
    (back,) = parse_qs(urlsplit(page.url).query)["next"]
    client.force_login(alice)

    again = client.get(back)

    assert 'value="Kept"' in again.text
    assert not PlanRow.objects.exists()


def test_plan_is_created_in_selected_team(send, alice):
    other = Team.objects.create(name="Other")
    Membership.objects.create(team=other, user=alice, role="editor")

    send(team=other.pk)

    assert PlanRow.objects.get().team == other


def test_viewer_sees_read_only_notice_instead_of_quick_start_form(web, alice):
    Membership.objects.filter(user=alice).update(role="viewer")

    page = web.get(reverse("plan-quick-start"))

    assert '<form class="ask"' not in page.text
    assert "You have read-only access in all of your teams." in page.text


def test_plan_list_redirects_to_quick_start_when_user_has_no_plans(web, team, alice):
    first = web.get(reverse("plans"))
    create_plan(team=team, plan=a_plan(), by=alice)

    assert first.url == reverse("plan-quick-start")
    assert web.get(reverse("plans")).status_code == 200


def test_new_plan_page_lists_quick_start_before_blank_plan(web):
    page = web.get(reverse("plan-new")).text

    assert page.index(reverse("plan-quick-start")) < page.index("Blank plan")
