"""Rows, drawings, buttons and fields do what they seem to do."""

import io
import zipfile

import pytest
from django.urls import reverse

from planner.engine.designer.quick_start import quick_start
from planner.engine.documents.build_progress import step_progress
from planner.engine.documents.build_zip import pack
from planner.engine.documents.content.document_info import DocumentInfo
from planner.services.plans.saving import create_plan
from tests.support.jobs import complete_steps, editing_guest, job_at, open_page
from tests.support.orders import Order
from tests.support.printed_jobs import migration
from tests.support.projects import a_running_project
from tests.web.design.pages import browser_of, visit

pytestmark = [pytest.mark.django_db, pytest.mark.usefixtures("stub_proposal_pdf")]

CERTIFIED = {"certification": "server certified, NIC certified, array certified"}


@pytest.fixture
def web(alice):
    return browser_of(alice)


def listed_stages(web):
    return visit(web, reverse("plans")).texts("//*[@class='line-state']")


@pytest.mark.parametrize(
    ("stage", "name"),
    [
        ("design", "Design"),
        ("sent", "Sent"),
        ("accepted", "Accepted"),
        ("ordered", "Ordered"),
        ("operation", "In operation"),
    ],
)
def test_every_row_of_plans_names_its_stage(team, alice, web, stage, name):
    job_at(stage, team, alice)

    assert listed_stages(web) == [name]


def test_rows_name_a_draft_a_build_and_an_assessment(team, alice, web):
    Order(job_at("design", team, alice), alice)
    complete_steps(job_at("design", team, alice), alice, slice(12))
    a_running_project(team, alice)

    assert sorted(listed_stages(web)) == ["Assessment", "Building", "Draft proposal"]


def test_guest_reads_no_stage_of_the_sale(team, alice):
    assert listed_stages(editing_guest(job_at("accepted", team, alice))) == ["Design"]


def test_problem_is_listed_beside_the_next_step(team, alice, web):
    job_at("design", team, alice)

    page = visit(web, reverse("plans"))

    assert "Verdict" not in page.texts("//table//th[@scope='col']")
    assert "risk" in page.texts("//td[@class='line-stage']//*[@class='line-verdict']")[0]


def test_part_on_the_overview_fails_it_and_leads_on_to_its_step(team, alice, web):
    row = job_at("design", team, alice)
    (url, *_) = open_page(web, "plan", row).tree.xpath("//a[contains(@href, 'switch:LAN-A')]/@href")

    failed = visit(web, url)

    assert failed.path == reverse("plan-failures", args=[row.code])
    assert [str(part) for part in failed.response.context["selection"].parts] == ["switch:LAN-A"]
    assert failed.tree.xpath("//*[@id='change-part']//a/@href") == [
        reverse("plan-wizard", args=[row.code, "networking"])
    ]


@pytest.mark.parametrize(
    ("answers", "open_points"),
    [
        (CERTIFIED, []),
        ({}, ["Certification: Not checked"]),
        (CERTIFIED | {"switches": 1}, ["Findings: 1 risk"]),
    ],
)
def test_marking_as_ordered_asks_once_if_something_is_open(team, alice, web, answers, open_points):
    row = create_plan(team=team, plan=quick_start(answers), by=alice)

    page = open_page(web, "plan-order", row)

    assert page.texts("//main//*[contains(@class, 'btn-primary')]") == ["Download Excel file"]
    assert page.texts("//*[@id='confirm-order']//li") == open_points
    marks_at_once = page.tree.xpath("//button[@value='ordered'][not(ancestor::*[@popover])]")
    assert bool(marks_at_once) != bool(open_points)


@pytest.mark.parametrize("plan", [quick_start({}), migration()], ids=["new", "migration"])
def test_name_of_a_script_downloads_the_file_of_the_kit(team, alice, web, plan):
    row = create_plan(team=team, plan=plan, by=alice)
    kit = zipfile.ZipFile(io.BytesIO(pack(plan, DocumentInfo(made_on="2027-01-04"), b"")))
    in_kit = {name.rpartition("/")[2]: kit.read(name) for name in kit.namelist()}
    scripted = [step for group in step_progress(plan, []) for step in group.tasks if step.script]

    for step in (scripted[0], scripted[-1]):
        page = open_page(web, "plan-steps", row, at=step.number)
        (link,) = page.tree.xpath("//*[@class='step-script']/a")

        assert web.get(link.get("href")).content == in_kit[link.text]
    assert "Scripts and build kit" in open_page(web, "plan-documents", row).text


def test_unknown_script_is_not_found(team, alice, web):
    row = job_at("design", team, alice)

    assert web.get(reverse("plan-script", args=[row.code, "Other.ps1"])).status_code == 404


@pytest.mark.parametrize(
    ("query", "clients"),
    [
        ("10.77.1.", ["Zebrafish Logistics"]),
        ("cluster zebrafish", ["Zebrafish Logistics"]),
        ("Zebrafish cluster", ["Zebrafish Logistics"]),
        ("Zebrafish Dental", []),
        ("HV01", []),
    ],
)
def test_search_field_of_plans_finds_what_its_label_names(team, alice, web, query, clients):
    for client, lan in (("Zebrafish Logistics", "10.77.1.0/24"), ("Okapi Dental", "10.8.1.0/24")):
        create_plan(team=team, plan=quick_start({"client": client, "lan": lan}), by=alice)

    assert visit(web, reverse("plans"), q=query).texts("//th[@scope='row']/a") == clients
