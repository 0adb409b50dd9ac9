"""Tests for the hardware questions, where one answer applies to all devices of a model."""

from dataclasses import replace

import pytest
from django.urls import reverse
from django.utils import timezone

from planner.engine.core.hardware.components import model_of
from planner.engine.designer.answering import derive
from planner.engine.schema import Certification, Processor
from planner.services.plans.saving import create_plan, save_plan
from planner.services.teams import library
from planner.web.parts.findings.question_list import hardware_questions
from tests.sizing.answer_sets import THREE_NODES
from tests.support.builders import a_nic, a_node, a_plan
from tests.support.pages import form_data

pytestmark = pytest.mark.django_db

FOUND = Certification(status="certified", windows_server="2022", checked_on="2026-01-31")


@pytest.fixture
def row(team, alice):
    return create_plan(team=team, plan=derive(replace(THREE_NODES, nodes=4)), by=alice)


@pytest.fixture
def send(sign_in, alice):
    """Return a function that submits a hardware question, with values keyed by field label."""

    def sent(row, question, page=None, **values):
        web, address = sign_in(alice), reverse("plan-questions", args=[row.code])
        page = page or web.get(address, {"q": question})
        form = page.context["form"]
        names = {info.label: inputs[0].field.html_name for info, inputs in form.inputs_by_field}
        data = {names.get(name.replace("_", " "), name): each for name, each in values.items()}
        return web.post(address, {**form_data(page), **data}, follow=True)

    return sent


def stored(row):
    row.refresh_from_db()
    return row.document


def test_devices_without_model_yield_one_question_per_device_type(row):
    questions = [(each.slug, each.about) for each in hardware_questions(stored(row))]

    assert questions == [
        ("server", "HV01 to HV04"),
        ("nic", "16 NICs on HV01 to HV04"),
        ("storage-system", "SAN01"),
    ]


def test_manually_entered_model_is_saved_to_all_devices(row, send):
    send(row, "server", Vendor="Dell", Model="PowerEdge R760", status="certified")
    page = send(row, "nic", Model="Intel E810", Driver="1.17", status="not_certified")

    plan = stored(row)
    assert row.version == 3
    for node in plan.nodes:
        assert (node.vendor, node.model) == ("Dell", "PowerEdge R760")
        assert node.certification == replace(FOUND, checked_on=timezone.localdate().isoformat())
        assert {(nic.model, nic.driver) for nic in node.nics} == {("Intel E810", "1.17")}
        assert node.nics[0].certification.status == "not_certified"
    assert plan.storage.arrays[0].certification is None
    assert page.redirect_chain == [(reverse("plan-questions", args=[row.code]), 302)]


@pytest.mark.parametrize(
    ("values", "message"),
    [
        ({"status": "certified"}, "Enter the model that you looked up."),
        ({"checked_on": "2026-01-31"}, "Select a certification result, or clear the date and URL."),
        (
            {"Model": "R760", "status": "certified", "checked_on": "2999-01-01"},
            "or an earlier date",
        ),
        ({"Model": "x" * 501}, "at most 500 characters"),
    ],
)
def test_invalid_input_shows_field_error_and_stays_in_form(row, send, values, message):
    page = send(row, "server", **values)

    assert page.text.count(message) == 2, "above the form and at the field"
    assert list(values.values())[-1] in page.text
    assert stored(row).nodes[0].model is None


def test_saving_one_nic_model_leads_to_the_form_for_the_next(team, alice, send):
    nics = (a_nic("NIC1", model="E810"), a_nic("NIC2", model="X710"))
    row = create_plan(team=team, plan=a_plan(a_node("N1", nics=nics)), by=alice)

    page = send(row, "nic", status="certified")

    assert page.context["question"].slug == "nic-2"


def test_values_that_differ_between_devices_are_kept_unless_user_enters_new_value(
    team, alice, send
):
    nics = [a_nic("NIC1", model="E810", driver=each, firmware=each) for each in ("1.0", "1.1")]
    nodes = [a_node(f"N{index}", nics=(nic,)) for index, nic in enumerate(nics)]
    row = create_plan(team=team, plan=a_plan(*nodes), by=alice)

    send(row, "nic", Firmware="4.2")

    found = [node.nics[0] for node in stored(row).nodes]
    assert [(each.driver, each.firmware) for each in found] == [("1.0", "4.2"), ("1.1", "4.2")]


def test_certification_for_other_windows_server_version_is_kept_until_new_status_is_entered(
    team, alice, send
):
    old = replace(FOUND, windows_server="2019")
    node = a_node("N1", model="R740", certification=old)
    row = create_plan(team=team, plan=a_plan(node, windows_server="2025"), by=alice)

    send(row, "server")
    assert stored(row).nodes[0].certification == old

    send(row, "server", status="not_certified")
    assert stored(row).nodes[0].certification == Certification(
        status="not_certified", windows_server="2025", checked_on=timezone.localdate().isoformat()
    )


@pytest.mark.parametrize(("side", "model"), [("mine", "PowerEdge R760"), ("theirs", "DL380")])
def test_concurrent_change_of_hardware_model_lets_user_choose_which_value_to_keep(
    team, alice, bob, send, sign_in, side, model
):
    plan = a_plan(a_node("N1"))
    row = create_plan(team=team, plan=plan, by=alice)
    page = sign_in(alice).get(reverse("plan-questions", args=[row.code]), {"q": "server"})
    theirs = replace(plan, nodes=(replace(plan.nodes[0], model="DL380"),), notes="Theirs")
    save_plan(row=row, plan=theirs, version=1, by=bob)

    page = send(row, "server", page, Model="PowerEdge R760")
    (question,) = page.context["chooser"].questions
    chosen = {question.name: side, "seen": page.context["chooser"].version}
    send(row, "server", page, **chosen)

    assert stored(row).nodes[0].model == model
    assert stored(row).notes == "Theirs"


def test_library_model_fills_vendor_model_and_certification(team, alice, row, send):
    server = a_node("N1", vendor="Dell", model="PowerEdge R760", tpm="2.0", certification=FOUND)
    library.save_hardware_models(team=team, models=[model_of(server)], by=alice)

    send(row, "server", known="Dell PowerEdge R760", Processor_model="Xeon Gold 6526Y")

    for node in stored(row).nodes:
        assert (node.vendor, node.model, node.certification) == ("Dell", "PowerEdge R760", FOUND)
        assert node.processor.model == "Xeon Gold 6526Y"


def test_choosing_server_model_from_other_plan_copies_its_cpu_nic_models_and_certification(
    team, alice, row, send
):
    speed = stored(row).nodes[0].nics[0].speed_gbps
    noted = replace(FOUND, note="As Northwind said")
    nic = a_nic("Slot 1", model="E810", speed_gbps=speed, certification=noted)
    server = a_node("N1", vendor="HPE", model="DL380", certification=noted, nics=(nic,))
    server = replace(server, processor=replace(server.processor, model="Xeon Gold 6526Y"))
    create_plan(team=team, plan=a_plan(server, windows_server="2022"), by=alice)

    send(row, "server", known="HPE DL380")

    for node in stored(row).nodes:
        assert (node.model, node.processor.model) == ("DL380", "Xeon Gold 6526Y")
        assert node.certification == FOUND, "without the note about another client"
        assert {(each.model, each.certification) for each in node.nics} == {("E810", FOUND)}


def test_model_choices_show_cores_and_certification(team, alice, row, sign_in):
    server = a_node("N1", vendor="HPE", model="DL380", certification=FOUND)
    cores = replace(server.processor, sockets=2, cores_per_socket=16)
    for number in range(2):
        plan = a_plan(replace(server, processor=cores), title=f"Plan {number}")
        create_plan(team=team, plan=plan, by=alice)
    other = a_node("N1", vendor="HPE", model="DL20", processor=Processor())
    library.save_hardware_models(team=team, models=[model_of(other)], by=alice)

    page = sign_in(alice).get(reverse("plan-questions", args=[row.code]), {"q": "server"})

    facts = {name: each.facts for name, each in page.context["form"].models.items()}
    assert facts == {
        "HPE DL380": "32 cores. Certified for Windows Server 2022. Used in 2 other plans.",
        "HPE DL20": "Not checked for Windows Server 2022.",
    }


def test_model_with_fewer_cores_than_the_design_is_marked_and_listed_last(team, alice, sign_in):
    def server(name, cores, **values):
        return a_node(name, processor=Processor(sockets=2, cores_per_socket=cores), **values)

    row = create_plan(team=team, plan=a_plan(server("N1", 16, vendor=None, model=None)), by=alice)
    known = [server("N1", cores, vendor="HPE", model=f"DL{cores}") for cores in (10, 16, 32)]
    library.save_hardware_models(team=team, models=map(model_of, known), by=alice)

    page = sign_in(alice).get(reverse("plan-questions", args=[row.code]), {"q": "server"})

    assert [(name, warning) for name, _, warning in page.context["form"].listed_models] == [
        ("HPE DL16", ""),
        ("HPE DL32", ""),
        ("HPE DL10", "Smaller than the design: 20 instead of 32 cores."),
    ]
    assert page.text.count("Smaller than the design") == 1


def test_models_of_other_teams_and_deleted_plans_are_not_offered(
    team, alice, mallory, row, sign_in
):
    server = a_node("N1", vendor="HPE", model="DL380")
    create_plan(team=mallory.teams.get(), plan=a_plan(server), by=mallory)
    gone = create_plan(team=team, plan=a_plan(replace(server, model="DL385")), by=alice)
    gone.deleted_at = timezone.now()
    gone.save()

    page = sign_in(alice).get(reverse("plan-questions", args=[row.code]), {"q": "server"})

    assert page.context["form"].models == {}


def test_large_hardware_library_lists_models_only_after_search(team, alice, row, sign_in):
    servers = [a_node("N1", vendor="Dell", model=f"Server {number}") for number in range(100)]
    library.save_hardware_models(team=team, models=map(model_of, servers), by=alice)
    web, address = sign_in(alice), reverse("plan-questions", args=[row.code])

    plain = web.get(address, {"q": "server"})
    found = web.get(address, {"q": "server", "library": "dell server 42"})

    assert "Search 100 models" in plain.text
    assert plain.context["form"].models == {}
    assert list(found.context["form"].models) == ["Dell Server 42"]


def test_another_model_does_not_inherit_the_certification(team, alice, send):
    node = a_node("N1", model="R740", certification=FOUND)
    row = create_plan(team=team, plan=a_plan(node, windows_server="2022"), by=alice)

    page = send(row, "server", Model="Whitebox")

    assert stored(row).nodes[0].certification is None
    assert "R740 no longer applies" in page.text
