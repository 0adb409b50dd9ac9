"""Tests for build progress: uploading the scripts' build logs and completing steps manually."""

from dataclasses import replace

import pytest
from django.core.files.uploadedfile import SimpleUploadedFile
from django.urls import reverse
from django.utils import timezone

from planner import models
from planner.engine.documents.content.document_info import DocumentInfo
from planner.services.build import build_records
from planner.services.documents.exports import export_key
from planner.services.plans.saving import create_plan, save_plan
from planner.services.releases import release_plan
from tests.support.jobs import open_page
from tests.support.previews import confirm
from tests.support.progress import ProgressPage, open_progress
from tests.support.projects import a_running_project, with_node
from tests.support.stages import submit, summaries
from tests.web.build.logs import NODE, OTHER, PLAN, STEPS, a_line, a_record, a_step, upload
from tests.web.design.pages import Page

pytestmark = pytest.mark.django_db


@pytest.fixture
def row(alice, team):
    return create_plan(team=team, plan=PLAN, by=alice)


def open_step(web, row, number=""):
    return open_page(web, "plan-steps", row, at=number)


def results_of(page):
    return page.texts("//*[@id='node-ticks']//*[@class='validation-line']")


def open_nodes(page):
    return page.texts("//*[@id='node-ticks']//button[@aria-pressed='false']")


def selected_number(page):
    (number,) = page.texts("//*[@id='ticks']//a[@aria-current]/span[1]")
    return number


def test_per_node_step_is_done_once_logs_cover_all_nodes(sign_in, alice, row):
    web, step = sign_in(alice), a_step()

    form = open_step(web, row).tree.get_element_by_id("records")
    (field,) = form.xpath(".//input[@type='file']/@name")
    assert form.get("enctype") == "multipart/form-data"

    page = web.post(form.action, {field: a_record(a_line(row, step))}, follow=True)

    assert "Imported 1 new line from" in page.text
    assert f"0 of {len(STEPS)} steps done" in page.text
    shown = open_step(web, row, step.number)
    assert results_of(shown) == [f"Done 23 December 2026: {NODE} (CONTOSO\\ann)"]
    assert open_nodes(shown) == [OTHER]

    page = upload(web, row, a_record(a_line(row, step, OTHER), name=f"record-{OTHER}.csv"))

    assert f"1 of {len(STEPS)} steps done" in page.text
    assert selected_number(Page(web, page)) == STEPS[0].number


def test_reuploaded_build_log_adds_only_new_lines(sign_in, alice, row):
    """Imported log lines are recognized even if a spreadsheet cut the seconds off their times.

    Two attempts at a build step within the same minute still remain two separate records.
    """
    web, step = sign_in(alice), a_step()
    failed = a_line(row, step, Result="failed", Message="No such adapter")
    upload(web, row, a_record(failed, failed))
    saved = {**failed, "Started": "2026-12-23T14:05+01:00", "Ended": "2026-12-23T14:06+01:00"}

    page = upload(web, row, a_record(saved, saved, a_line(row, step)))

    assert "Imported 1 new line from" in page.text
    assert [each.result for each in row.step_records.all()] == ["failed", "failed", "done"]
    assert (
        "contains no new lines."
        in upload(web, row, a_record(failed, failed, a_line(row, step))).text
    )


def test_failed_step_shows_escaped_error_and_is_listed_as_next(sign_in, alice, row):
    web, step = sign_in(alice), STEPS[0]
    failed = a_line(row, step, Result="failed", Message="<b>Access</b> denied")

    page = Page(web, upload(web, row, a_record(failed)))

    assert selected_number(page) == step.number
    assert results_of(page)[0].startswith("Failed 23 December 2026")
    assert "&lt;b&gt;Access&lt;/b&gt; denied" in page.response.text
    assert page.texts("//*[@id='step-1-1']//small") == ["Failed"]


def test_step_that_runs_once_per_cluster_is_done_when_it_succeeds_on_any_node(sign_in, alice, row):
    step = a_step(each_node=False)
    late = {"Started": "2026-12-24T08:00:00Z", "Ended": "2026-12-24T08:00:00Z"}
    failed = a_line(row, step, OTHER, Result="failed", Message="Exists already", **late)

    page = upload(sign_in(alice), row, a_record(a_line(row, step), failed))

    assert f"1 of {len(STEPS)} steps done" in page.text


def test_log_lines_of_other_plans_or_nodes_are_rejected_with_errors(sign_in, alice, row):
    """Valid lines are still imported, even if other lines or files in the upload are rejected."""
    step = a_step()
    lines = (a_line(row, step), a_line(row, step, "HV77"), a_line(row, step, Plan="cd" * 32))
    readme = SimpleUploadedFile("README.txt", b"How to use these scripts")

    page = upload(sign_in(alice), row, readme, a_record(*lines))

    assert "<title>Error: " in page.text
    assert "line 3: HV77 is not a node in this plan." in page.text
    assert "line 4: This content was logged for a different plan." in page.text
    assert "README.txt was skipped because it is not a build log from Build-node.ps1." in page.text
    assert [each.node for each in row.step_records.all()] == [NODE]


@pytest.mark.parametrize(
    ("files", "message"),
    [
        ((), "Select at least one build log to upload."),
        ((SimpleUploadedFile("a.ps1", b"exit"),), "a.ps1 is not a build log."),
        (
            (SimpleUploadedFile("r.csv", b"Plan,Node,Step,Title\n"),),
            "r.csv: line 1: the Started, Ended and Result columns are missing.",
        ),
    ],
)
def test_missing_or_invalid_build_log_shows_error(sign_in, alice, row, files, message):
    page = upload(sign_in(alice), row, *files)

    assert message in page.text
    assert "<title>Error: " in page.text


def test_build_log_over_line_limit_is_rejected(sign_in, alice, row, monkeypatch):
    monkeypatch.setattr(build_records, "MAX_LINES", 1)
    line = a_line(row, a_step())

    page = upload(sign_in(alice), row, a_record(line, line))

    assert "A plan can store up to" in page.text
    assert not row.step_records.exists()


def test_build_log_of_older_revision_is_imported_with_notice(sign_in, alice, row):
    """The log is checked against that revision's nodes, and its steps are matched by title."""
    web, step = sign_in(alice), STEPS[-1]
    save_plan(row=row, plan=replace(PLAN, title="Another title"), version=1, by=alice)

    page = upload(web, row, a_record(a_line(row, step, Step="99.1", Script="")))

    assert "is based on revision 1, and the plan has changed since then." in page.text
    shown = open_step(web, row, step.number)
    assert "The build logs are based on revision 1" in shown.text
    assert results_of(shown)[0].startswith("Done 23 December 2026")
    assert row.step_records.get().step == step.number


def test_manual_steps_can_be_marked_complete_and_unmarked(sign_in, alice, row):
    web, step = sign_in(alice), a_step(script=False)
    address = reverse("plan-steps-tick", args=[row.code])

    web.post(address, {"version": 1, "done": ["99.9:unknown *", "x"]})
    page = submit(open_step(web, row, step.number), OTHER)

    tick = row.step_records.get()
    assert (tick.node, tick.account, tick.result) == (OTHER, "Alice", "done")
    assert results_of(page)[0].endswith(f": {OTHER} (Alice)")
    assert open_nodes(page) == [NODE]

    page = open_progress(web, row).tick(step.number).response

    assert f"1 of {len(STEPS)} steps done" in page.text
    assert open_nodes(submit(open_step(web, row, step.number), OTHER)) == [OTHER]

    submit(open_step(web, row, step.number), "Mark as not done")

    assert not row.step_records.exists()


def test_acceptance_test_can_be_marked_complete(web, row):
    page = submit(open_page(web, "plan-acceptance-tests", row), "Passed")

    assert page.texts("//h1")[0].startswith("1 of ")
    assert selected_number(page) == "A2"
    assert set(row.step_records.values_list("step", flat=True)) == {"A1"}


def test_progress_stored_by_version_1_8_still_counts(web, alice, row):
    by_hand = {"account": "Alice"}
    logged = {"account": "CONTOSO\\ann", "file_name": "record-HV01.csv"}
    renamed = logged | {"script": "02.04-Rename-computer.ps1"}
    failed = logged | {"script": "02.05-Set-host-settings.ps1", "result": "failed"}
    now = timezone.now()
    common = {"plan_version": 1, "edition": 1, "added_by": alice, "result": "done"}
    common |= dict.fromkeys(("added_at", "started_at", "ended_at"), now)
    for number, key, title, node, values in (
        ("1.1", "resolve-findings", "Resolve outstanding findings", "", by_hand),
        ("1.6", "rack-servers", "Rack and cable the servers", "HV02", by_hand),
        ("A1", "dns", "Name resolution", "HV01", by_hand),
        ("A1", "dns", "Name resolution", "HV02", by_hand),
        ("2.4", "rename-computers", "Rename the computers", "HV01", renamed),
        ("2.4", "rename-computers", "Rename the computers", "HV02", renamed),
        ("2.5", "configure-hosts", "Configure the host settings", "HV01", failed),
    ):
        row.step_records.create(step=number, key=key, title=title, node=node, **common | values)

    page = open_step(web, row, "1.6")

    assert ProgressPage(page.response).done == ["1.1", "2.4"]
    assert open_nodes(page) == ["HV01"]
    assert page.texts("//*[@id='step-2-5']//small") == ["Failed"]
    assert "record-HV01.csv: 3 lines" in page.text
    assert ProgressPage(open_page(web, "plan-acceptance-tests", row).response).done == ["A1"]
    assert summaries(web, row)["build"] == f"2 of {len(STEPS)} steps done"


def test_page_opened_in_version_1_8_still_saves_its_steps_and_tests(web, row):
    done = ["1.2:check-certifications *", "1.6:rack-servers HV01", "A1:dns HV02"]

    web.post(reverse("plan-steps-tick", args=[row.code]), {"version": 1, "done": done})

    records = row.step_records.values_list("step", "node")
    assert set(records) == {("1.2", ""), ("1.6", "HV01"), ("A1", "HV02")}


def test_removing_build_log_deletes_its_step_records(sign_in, alice, row):
    """The log of a trial build in the lab must not count as progress at the client's site."""
    web, step = sign_in(alice), a_step()
    page = upload(web, row, a_record(a_line(row, step)))
    assert f"record-{NODE}.csv: 1 line," in page.text

    web.post(reverse("plan-steps-tick", args=[row.code]), {"remove_file": f"record-{NODE}.csv"})

    assert not row.step_records.exists()


def test_as_built_release_excludes_build_log_lines_uploaded_after_the_release(sign_in, alice, row):
    web, step = sign_in(alice), a_step()
    before = export_key(row, 1)
    upload(web, row, a_record(a_line(row, step, Result="failed", Message="No such adapter")))
    assert export_key(row, 1) != before  # the build plan is out of date

    release = release_plan(row=row, by=alice, status="as_built")
    upload(web, row, a_record(a_line(row, step)))

    release.refresh_from_db()
    (attempt,) = DocumentInfo(**release.frozen).attempts
    assert (attempt.title, attempt.node, attempt.result) == (step.title, NODE, "failed")
    assert (attempt.message, attempt.account) == ("No such adapter", "CONTOSO\\ann")


def test_viewer_sees_build_progress_but_cannot_edit(sign_in, bob, row):
    models.Membership.objects.filter(user=bob).update(role="viewer")
    web = sign_in(bob)

    page = open_step(web, row, a_step().number).response

    assert f"0 of {len(STEPS)} steps done" in page.text
    assert 'name="done"' not in page.text
    assert 'type="file"' not in page.text
    assert upload(web, row, a_record(a_line(row, a_step()))).status_code == 404
    assert not row.step_records.exists()


def test_log_with_an_added_column_is_previewed_before_it_is_stored(sign_in, alice, row):
    web = sign_in(alice)
    header, rest = a_record(a_line(row, a_step())).read().split(b"\r\n", 1)
    file = SimpleUploadedFile("record.csv", header + b",Ticket\r\n" + rest)

    preview = upload(web, row, file)

    assert preview.context["preview"].report.ignored == ("Ticket",)
    assert "Imported 1 new line from record.csv." in confirm(web, preview).text


def test_step_of_a_change_is_marked_as_done_and_printed_that_way(sign_in, alice, team):
    _, option = a_running_project(team, alice, with_node("HD-HV2", memory_gib=384))
    web = sign_in(alice)

    page = open_progress(web, option).tick("2.1").response
    printed = web.get(reverse("plan-documents-print", args=[option.code]))
    documents = web.get(reverse("plan-documents", args=[option.code]))

    assert page.context["state"].done == 1
    assert printed.text.count("step-box checked") == 1
    assert "Change plan (Word)" in documents.text
    assert "Upload build logs" not in page.text + documents.text
