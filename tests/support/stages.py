"""Reads the marks of a job's stages from its pages, and records the work that earns them."""

from dataclasses import replace
from itertools import count

from django.urls import reverse

from planner.engine.designer.quick_start import quick_start
from planner.engine.documents.build_progress import acceptance_progress
from planner.engine.rules import check
from planner.engine.validation.forecast import ExpectedOutcome, forecast
from planner.engine.validation.report import (
    ReportedNode,
    ReportedOutcome,
    ReportedTest,
    ValidationReport,
)
from planner.models import Plan as PlanRow
from planner.services.build.build_records import mark_tasks_complete
from planner.services.build.validation import store_validation_report
from planner.services.plans.saving import create_plan
from planner.services.releases import release_plan
from tests.support.jobs import open_page
from tests.support.projects import reloaded
from tests.web.design.pages import Page, text_of, visit

_report_numbers = count()


def marks_in(element):
    """Map each stage below an element to its state, or to the level that needs attention."""
    marks = element.xpath(".//*[@data-stage]")
    return {
        mark.get("data-stage"): mark.get("data-level") or mark.get("data-state") for mark in marks
    }


def header_marks(page):
    return marks_in(page.tree.get_element_by_id("area-menu"))


def home_marks(page):
    (rows,) = page.tree.xpath("//main//ul[@aria-label='Stages']")
    return marks_in(rows)


def list_row(web, row):
    """Return the row of Plans that opens this plan."""
    page = visit(web, reverse("plans"))
    (line,) = page.tree.xpath("//tbody/tr[th/a/@href=$url]", url=row.get_absolute_url())
    return line


def list_group(web, row):
    heading = list_row(web, row).getparent().xpath("tr[@class='group']")[0]
    return text_of(heading).partition(" (")[0]


def marks(web, row):
    """Return a plan's marks, after checking that the header and the home page agree."""
    home = open_page(web, "plan", row)
    assert header_marks(home) == home_marks(home)
    return header_marks(home)


def summaries(web, row):
    links = open_page(web, "plan", row).tree.xpath("//main//ul[@aria-label='Stages']/li/a")
    return {next(iter(marks_in(link))): text_of(link[-1]) for link in links}


def pass_tests(row, by, part=slice(None)):
    row = reloaded(row)
    tests = [test for group in acceptance_progress(row.document, []) for test in group.tasks]
    done = [(test, place) for test in tests[part] for place in test.places]
    mark_tasks_complete(row=row, done=done, by=by)


def passed_report(plan):
    """Return the validation report of a cluster that was built as planned."""
    results = []
    for line in forecast(plan, check(plan)).lines:
        if line.outcome is not ExpectedOutcome.NOT_RUN:
            results.append(ReportedTest(line.test.category, line.name, ReportedOutcome.SUCCESS, ""))
    names = (f"{node.name}.{plan.domain_of(node) or 'example.org'}" for node in plan.nodes)
    return ValidationReport(tuple(map(ReportedNode, names)), "", "", tuple(results))


def store_report(row, by, report):
    data = str(next(_report_numbers)).encode()
    store_validation_report(
        row=reloaded(row), data=data, file_name="report.htm", report=report, by=by
    )


def upload_report(row, by, *, failed=False):
    report = passed_report(reloaded(row).document)
    if failed:
        test = ReportedTest("Network", "Validate Network Communication", ReportedOutcome.FAILED, "")
        others = (result for result in report.results if result.name != test.name)
        report = replace(report, results=(test, *others))
    store_report(row, by, report)


def publish_plan(row, by, status="construction"):
    return release_plan(row=reloaded(row), status=status, by=by)


def two_clusters(team, by):
    """Return the plans of the clusters Production and DMZ of one project."""
    plan = quick_start({"client": "Tailspin Toys", "nodes": 2})
    first, other = (create_plan(team=team, plan=plan, by=by) for _ in range(2))
    PlanRow.objects.filter(pk=first.pk).update(cluster="Production")
    first.project.add_plan(other, cluster="DMZ")
    return reloaded(first), reloaded(other)


def submit(page, button, **typed):
    """Select a button, whose form may be elsewhere on the page, and return the next page."""
    pressed = next(found for found in page.tree.iter("button") if text_of(found).startswith(button))
    if pressed.get("form"):
        form = page.tree.get_element_by_id(pressed.get("form"))
    else:
        form = next(pressed.iterancestors("form"))
    data = {}
    for name, value in form.form_values():
        data.setdefault(name, []).append(value)
    if pressed.get("name"):
        data[pressed.get("name")] = pressed.get("value", "")
    return Page(page.client, page.client.post(form.action or page.url, data | typed, follow=True))


def mark_as_ordered(page):
    """Select "Mark as ordered" on Order, and confirm it if the page asks."""
    is_asked = page.tree.xpath("//*[@id='confirm-order']")
    return submit(page, "Yes, it is ordered" if is_asked else "Mark as ordered")


def go_live(web, row, **typed):
    """Select "Mark as in operation" on Sign-off, and confirm it if the page asks."""
    page = submit(open_page(web, "plan-handover", row), "Mark as in operation", **typed)
    is_asked = page.tree.xpath("//input[@name='confirmed']")
    return submit(page, "Mark as in operation") if is_asked else page
