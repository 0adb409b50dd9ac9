"""Tests for the Validation page: predicted Test-Cluster results and uploaded reports."""

import html
import re
from dataclasses import replace

import pytest
from django.core.files.uploadedfile import SimpleUploadedFile
from django.db import connection
from django.test.utils import CaptureQueriesContext
from django.urls import reverse

from planner import models
from planner.engine import plan_json
from planner.engine.rules import check
from planner.engine.validation.forecast import forecast
from planner.engine.validation.report import ReportedOutcome, ReportedTest, ValidationReport
from planner.engine.validation.report_files import reader
from planner.services.build import validation
from planner.services.build.validation import store_validation_report
from planner.services.plans.saving import create_plan, save_plan
from planner.web.build.validation import GROUPS
from tests.support.builders import EXAMPLES, a_node, a_plan
from tests.support.jobs import open_page
from tests.support.validation_reports import DATA

pytestmark = pytest.mark.django_db

NODES = [a_node(f"Compute{number}") for number in range(1, 5)]


@pytest.fixture
def row(alice, team):
    return create_plan(team=team, plan=a_plan(*NODES, windows_server="2016"), by=alice)


def upload(web, row, data, name="Validation Report.htm"):
    file = SimpleUploadedFile(name, data)
    return web.post(reverse("plan-validation", args=[row.code]), {"file": file}, follow=True)


def titles(page):
    groups = page.context["groups"]
    return {group.key: [each.test.name for each in group.tests] for group in groups}


@pytest.fixture
def example(team, alice):
    def store(name):
        plan = plan_json.loads((EXAMPLES / f"{name}.json").read_bytes())
        return create_plan(team=team, plan=plan, by=alice)

    return store


@pytest.mark.parametrize("name", ["article-fc", "half-done-2019", "s2d-4node-2022"])
def test_validation_page_lists_every_predicted_test_result_with_its_reasons(
    sign_in, alice, example, name
):
    row = example(name)
    plan = plan_json.loads((EXAMPLES / f"{name}.json").read_bytes())
    lines = forecast(plan, check(plan)).lines

    page = sign_in(alice).get(reverse("plan-validation", args=[row.code]))

    shown = [each for names in titles(page).values() for each in names]
    assert sorted(shown) == sorted(line.name for line in lines)
    text = html.unescape(page.text)
    assert [line.name for line in lines if not all(each in text for each in line.reasons)] == []


def test_validation_page_lists_predicted_failures_first_with_links_to_plan_fields(
    sign_in, alice, example
):
    """The failure and warning counts include tests that run only on the finished cluster."""
    row = example("broken-everything")

    page = sign_in(alice).get(reverse("plan-validation", args=[row.code]))

    assert (page.context["sizes"]["fail"], page.context["sizes"]["warn"]) == (7, 9)
    assert titles(page)["live"]
    assert [group.key for group in page.context["groups"]][:3] == ["fail", "warn", "undecided"]
    failures = page.text.partition('data-match="fail"')[2].partition("</section>")[0]
    assert f'<a href="{reverse("plan-cluster", args=[row.code])}' in failures


def test_validation_page_links_to_unset_values_that_predicted_results_depend_on(
    sign_in, alice, example
):
    row = example("half-done-2019")

    page = sign_in(alice).get(reverse("plan-validation", args=[row.code]))

    assert f"{GROUPS['undecided'][0]}: 16</h2>" in page.text
    assert f'Not set: <a href="{reverse("plan", args=[row.code])}' in page.text


def test_viewer_sees_validation_page_without_upload_form(sign_in, bob, example):
    row = example("article-fc")
    models.Membership.objects.filter(user=bob).update(role="viewer")

    page = sign_in(bob).get(reverse("plan-validation", args=[row.code]))

    assert "There is no validation report yet" in page.text
    assert 'type="file"' not in page.text


def test_report_with_wrong_file_extension_is_rejected(sign_in, alice, row):
    page = upload(sign_in(alice), row, DATA, "report.exe")

    assert "must be an .htm, .mht or .xml" in page.text
    assert not row.validation_files.exists()


def test_uploaded_validation_report_is_compared_with_predicted_results(sign_in, alice, row):
    page = upload(sign_in(alice), row, DATA)

    assert "Report uploaded." in page.text
    assert "No test failed or reported a warning" in page.text
    assert "54 tests: 10 not applicable, 44 passed." in page.text
    assert "The report is for different nodes" not in page.text
    found = titles(page)
    assert "Validate Same Processor Architecture" not in found["missing"]
    assert "Validate Disk Arbitration" in found["missing"]
    rows = open_page(sign_in(alice), "plan-handover", row).texts("//main//li")
    assert any("No test failed" in text for text in rows)


@pytest.mark.usefixtures("uploads_read_here")
def test_duplicate_report_upload_is_not_stored_again(sign_in, alice, row):
    web = sign_in(alice)
    upload(web, row, DATA)

    page = upload(web, row, DATA, "again.htm")

    assert "This report has already been uploaded." in page.text
    assert models.ValidationFile.objects.count() == 1


@pytest.mark.parametrize(
    ("data", "message"),
    [
        (b"", "The file is empty."),
        (b"%PDF-1.7", "PDF files are not supported."),
        (b"<html><input type=password></html>", "The file is a saved sign-in page"),
        (DATA[:50_000], "The report is incomplete"),
    ],
    ids=["empty", "pdf", "sign-in page", "half"],
)
@pytest.mark.usefixtures("uploads_read_here")
def test_invalid_report_file_is_rejected_with_specific_error(sign_in, alice, row, data, message):
    page = upload(sign_in(alice), row, data)

    assert message in page.text
    assert "<title>Error: " in page.text
    assert not models.ValidationFile.objects.exists()


@pytest.mark.parametrize(("spare_bytes", "is_stored"), [(0, True), (-1, False)])
@pytest.mark.usefixtures("uploads_read_here")
def test_report_above_the_size_limit_is_refused_instead_of_cut_off(
    sign_in, alice, row, monkeypatch, spare_bytes, is_stored
):
    monkeypatch.setattr(reader, "MAX_BYTES", len(DATA) + spare_bytes)

    upload(sign_in(alice), row, DATA)

    assert models.ValidationFile.objects.exists() is is_stored


@pytest.mark.usefixtures("uploads_read_here")
def test_upload_asks_user_to_remove_a_report_when_plan_has_maximum_number_of_reports(
    sign_in, alice, row, monkeypatch
):
    monkeypatch.setattr(validation, "MAX_FILES", 0)

    page = upload(sign_in(alice), row, DATA)

    assert "Remove an existing report, then upload this report again" in page.text


@pytest.mark.usefixtures("uploads_read_here")
def test_validation_page_warns_when_plan_changed_since_report(sign_in, alice, row):
    web = sign_in(alice)
    upload(web, row, DATA)
    plan = a_plan(*NODES[:1], windows_server="2016", title="Another")

    save_plan(row=row, plan=plan, version=1, by=alice)

    page = web.get(reverse("plan-validation", args=[row.code]))
    assert (
        "The report includes Compute2, Compute3 and Compute4, which are not in the plan."
        in page.text
    )
    assert "The plan has changed since this report was created." in page.text


def test_report_content_and_file_name_are_html_escaped(sign_in, alice, row):
    evil = "<script>alert(1)</script>"
    result = ReportedTest(evil, evil, ReportedOutcome.OTHER, evil)
    report = ValidationReport((), "", evil, (result,))
    store_validation_report(row=row, data=b"x", file_name=evil, report=report, by=alice)

    page = sign_in(alice).get(reverse("plan-validation", args=[row.code]))

    assert evil not in page.text
    assert "&lt;script&gt;alert(1)" in page.text


@pytest.mark.usefixtures("uploads_read_here")
def test_report_is_served_as_attachment_with_nosniff(sign_in, alice, row):
    web = sign_in(alice)
    upload(web, row, DATA, 'a "report".htm')
    file = models.ValidationFile.objects.get()

    answer = web.get(reverse("plan-validation-file", args=[row.code, file.code]))

    assert answer.content == DATA
    assert answer["Content-Type"] == "application/octet-stream"
    assert answer["X-Content-Type-Options"] == "nosniff"
    assert re.match(r"attachment; filename=", answer["Content-Disposition"])


@pytest.mark.usefixtures("uploads_read_here")
def test_report_is_removed_only_after_confirmation(sign_in, alice, row):
    web = sign_in(alice)
    upload(web, row, DATA)
    address = reverse(
        "plan-validation-remove", args=[row.code, models.ValidationFile.objects.get().code]
    )

    asked = web.get(address)
    assert models.ValidationFile.objects.exists()
    page = web.post(address, follow=True)

    assert "Remove report" in asked.text
    assert "Validation Report.htm removed." in page.text
    assert not models.ValidationFile.objects.exists()


@pytest.mark.usefixtures("uploads_read_here")
def test_report_returns_404_under_url_of_other_plan(sign_in, alice, row, team):
    other = create_plan(team=team, plan=replace(a_plan(), title="Other"), by=alice)
    web = sign_in(alice)
    upload(web, other, DATA)
    file = models.ValidationFile.objects.get()

    for name in ("plan-validation-report", "plan-validation-file", "plan-validation-remove"):
        assert web.get(reverse(name, args=[row.code, file.code])).status_code == 404


@pytest.mark.usefixtures("uploads_read_here")
def test_viewer_sees_reports_without_upload_or_remove_controls(sign_in, alice, bob, row):
    upload(sign_in(alice), row, DATA)
    models.Membership.objects.filter(user=bob).update(role="viewer")

    page = sign_in(bob).get(reverse("plan-validation", args=[row.code]))

    assert "Validation Report.htm" in page.text
    assert 'type="file"' not in page.text
    assert "/remove/" not in page.text


def test_query_count_does_not_grow_with_number_of_reports(sign_in, alice, row):
    web, address = sign_in(alice), reverse("plan-validation", args=[row.code])
    report = ValidationReport((), "", "", ())
    found = []
    for number in range(4):
        store_validation_report(
            row=row, data=b"%d" % number, file_name="r", report=report, by=alice
        )
        if number in (0, 3):
            web.get(address)
            with CaptureQueriesContext(connection) as queries:
                web.get(address)
            found.append(len(queries))

    assert found[0] == found[1]
