"""A Test-Cluster report starts a plan on the page that also takes cluster reports."""

import pytest
from django.core.files.uploadedfile import SimpleUploadedFile
from django.urls import reverse
from lxml import html

from planner.engine.offers.purchases import purchases
from planner.models import Plan as PlanRow
from tests.support.validation_reports import SYSTEM, by_node, items, report

URL = "/plans/new/cluster/"
NETWORK_TEST = "Validate Network Communication"


def failed_report(category="Network"):
    servers = by_node(*[items(System_Model="F200")] * 2)
    data = report(**{NETWORK_TEST: "", SYSTEM: servers}).decode()
    data = data.replace(">All<", f">{category}<")
    result = f"{NETWORK_TEST}</a></td><td></td><td>"
    return data.replace(f"{result}Success", f"{result}Failed").encode()


def upload(web, team, data, name="Report.htm"):
    return web.post(URL, {"team": team.pk, "file": SimpleUploadedFile(name, data)})


def question_in(page):
    (form,) = html.fromstring(page.text).xpath("//main//form")
    return dict(form.form_values())


@pytest.mark.parametrize(
    ("category", "preselected", "answer"),
    [("Cluster Configuration", "yes", "no"), ("Network", "no", "yes")],
)
@pytest.mark.usefixtures("uploads_read_here")
def test_report_becomes_a_plan_with_the_clients_hardware_and_its_failures(
    web, team, category, preselected, answer
):
    values = question_in(upload(web, team, failed_report(category)))
    assert values["is_running"] == preselected
    assert not PlanRow.objects.exists()

    last_step = web.post(URL, values | {"is_running": answer}, follow=True)

    row = PlanRow.objects.get()
    assert row.is_today == row.document.is_existing == (answer == "yes")
    assert not [line for line in purchases(row.document) if "F200" in line.item]
    assert NETWORK_TEST in last_step.text
    validation = web.get(reverse("plan-validation", args=[row.code]))
    assert html.fromstring(validation.text).xpath("string(//h1)") == "1 test failed"
    assert not validation.context["doubts"]


def test_first_step_takes_the_report_of_a_running_cluster(web, team):
    page = web.get(reverse("wizard"), follow=True)
    values = question_in(page)
    file = SimpleUploadedFile("Report.htm", failed_report())

    web.post(page.redirect_chain[-1][0], values | {"scenario": "existing_cluster", "report": file})

    row = PlanRow.objects.get()
    assert row.is_today
    assert row.validation_files.get().counts == {"failed": 1, "success": 2}


@pytest.mark.parametrize(
    ("data", "name", "cause"),
    [
        (failed_report()[:-200], "Report.htm", "incomplete"),
        (b"", "Report.htm", "empty"),
        (b"\x1f\x8b\x08", "Report.htm.gz", "archive"),
        (b"%PDF-1.7", "Report.pdf", "PDF"),
        (failed_report(), "Report.exe", ".htm"),
        (b'{"format": "cluster-plan/1"}', "plan.json", "is a plan"),
    ],
    ids=lambda value: value if isinstance(value, str) else "",
)
@pytest.mark.usefixtures("uploads_read_here")
def test_unsuitable_file_is_refused_with_the_cause(web, team, data, name, cause):
    (message,) = upload(web, team, data, name).context["form"].errors["file"]

    assert cause in message
    assert not PlanRow.objects.exists()


@pytest.mark.usefixtures("uploads_read_here")
def test_altered_copy_of_the_report_is_refused(web, team):
    values = question_in(upload(web, team, failed_report()))

    page = web.post(URL, values | {"copy": values["copy"][1:]})

    assert "file" in page.context["form"].errors
    assert not PlanRow.objects.exists()
