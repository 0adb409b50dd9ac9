"""Pages, lists, marks and links appear where they mean something."""

from dataclasses import replace

import pytest
from django.urls import reverse
from lxml import html

from clusterwright import quick_start
from planner.models import Plan as PlanRow
from planner.services.plans.copying import duplicate_plan
from planner.services.plans.saving import create_plan
from planner.services.workload.moves import store_vm_export
from tests.support.kept_hosts import one_kept_host
from tests.support.released_proposals import release_offer
from tests.web.design.pages import browser_of, visit


@pytest.fixture
def store(team, alice):
    return lambda plan: create_plan(team=team, plan=plan, by=alice)


def page_of(web, row, path):
    return html.fromstring(web.get(row.get_absolute_url() + path).text)


def links_of(web, row, path, within="//main"):
    links = page_of(web, row, path).xpath(f"{within}//a/@href")
    return {link.removeprefix(row.get_absolute_url()) for link in links}


def test_current_environment_is_listed_for_a_migration_or_an_inventory(web, store):
    def is_listed(row):
        return "requirements/existing/" in links_of(web, row, "wizard/workload/")

    new_cluster = store(quick_start({}))

    assert is_listed(store(one_kept_host()))
    assert not is_listed(new_cluster)
    assert "requirements/existing/#physical" in links_of(web, new_cluster, "requirements/")
    store_vm_export(new_cluster, b"", "vms.csv")
    assert is_listed(new_cluster)


def test_teams_are_folded_unless_they_have_a_finding(web, store):
    def open_lists(plan):
        page = page_of(web, store(plan), "networks/nics/")
        return page.xpath("//details[@class='tab-part'][@open]/@id")

    plan = quick_start({})
    teams = tuple(replace(team, mode="lacp") for team in plan.teams)

    assert open_lists(plan) == ["list-nics"]
    assert open_lists(replace(plan, teams=teams)) == ["list-nics", "list-teams"]


def test_colleague_does_not_see_a_skipped_step_as_done(web, bob):
    visit(web, reverse("wizard")).submit()
    row = PlanRow.objects.get()
    page_of(web, row, "wizard/storage/")

    done = page_of(browser_of(bob), row, "wizard/build-plan/").xpath("//a[@class='done']/@id")

    assert done == ["stop-project", "stop-workload", "stop-storage"]
    row.refresh_from_db()
    assert duplicate_plan(row=row, by=bob).unvisited_steps == row.unvisited_steps


def test_home_page_links_to_the_findings(web, store):
    row = store(one_kept_host(witness="none"))

    assert "findings/" in links_of(web, row, "")


def test_progress_links_to_the_schedule_and_prices_to_the_order_list(web, store, alice):
    migration, new_cluster = store(one_kept_host()), store(quick_start({}))
    release_offer({"A": migration}, {"A": migration.document}, alice)

    assert {"tasks/window/", "move/"} <= links_of(web, migration, "documents/progress/")
    assert "move/" not in links_of(web, new_cluster, "documents/progress/")
    assert "documents/order/" in links_of(web, migration, "proposal/", "//section[@id='prices']")
