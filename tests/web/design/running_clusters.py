"""Enters a running cluster's faults and changes, and reads their review."""

from django.urls import reverse

from planner.engine.core.paths import with_value
from planner.engine.core.running.baseline import start_change
from planner.engine.importers.cluster_report import new_plan
from planner.engine.recommendation import recommend
from tests.support.builders import example
from tests.support.cluster_reports import parsed, report_of
from tests.support.faults import cluster_with
from tests.support.running import running_cluster
from tests.web.design.pages import Page, open_step

SMALL_SERVER = "Fabrikam R2, Intel, 2 x 16 cores, 128 GB"


def reported(name="iscsi-6node-2022"):
    """Return a report's plan, with the storage details that the generated report lacks."""
    plan = new_plan(parsed(report_of(example(name))))
    if plan.storage.arrays:
        plan = with_value(plan, "storage/volumes/*/file_system", "ntfs")
    else:
        plan = with_value(plan, "storage/volumes/*/resiliency", "three_way_mirror")
    return cluster_with(plan=plan)


def headline(page):
    assert page.is_review
    return page.texts("//*[@class='lede']")[0]


def effects(page):
    return page.texts("//*[@class='effects']//p")


def one_more_node(web, row):
    return open_step(web, row, "nodes", nodes=4).submit()


def last_step(web, row, **query):
    return open_step(web, row, "build-plan", **query)


def post_changes(web, row, **data):
    url = reverse("plan-changes", args=[row.code])
    return Page(web, web.post(url, {"version": row.version, **data}, follow=True))


def with_downtime():
    return recommend(running_cluster(servers=[SMALL_SERVER] * 2)).plan


def with_blocker():
    return with_value(start_change(running_cluster()), "nodes/*/processor/dep", False)
