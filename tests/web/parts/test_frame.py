"""Every page of a plan has the same frame, for each job and each kind of user."""

import pytest
from django.urls import reverse

from planner.engine.core.plan import Plan
from planner.engine.designer.quick_start import quick_start
from planner.models import Membership
from planner.services.plans.saving import create_plan
from tests.support.kept_hosts import one_kept_host, three_esxi_hosts
from tests.support.pages import form_data
from tests.support.stored import now
from tests.web.design.pages import open_step, visit

pytestmark = pytest.mark.django_db

STAGES = "//nav[@aria-label='Stages']//a"
STEPS = "//nav[@aria-label='Steps']//a"
DETAILS = "//nav[@aria-label='Details']//a"


@pytest.fixture
def row(team, alice):
    return create_plan(team=team, plan=quick_start({}), by=alice)


@pytest.fixture
def migration(team, alice):
    return create_plan(team=team, plan=one_kept_host(), by=alice)


def open_path(web, row, path, **query):
    return visit(web, row.get_absolute_url() + path, **query)


def place(page):
    """Return the marked stage, step and detail."""
    stage = "".join(page.tree.xpath(f"{STAGES}[@aria-current]/text()")).split()
    return stage + page.texts(f"{STEPS}[@aria-current]/b|{DETAILS}[@aria-current]")


@pytest.mark.parametrize(
    ("path", "expected"),
    [
        ("cluster/", ["Design", "Project", "Domain and cluster"]),
        ("cluster/windows/", ["Design", "Nodes", "Windows settings"]),
        ("networks/switches/1/", ["Design", "Networking", "Switches"]),
        ("networks/nodes/1/", ["Design", "Networking", "NICs and HBAs"]),
        ("requirements/import-vms/", ["Design", "Workload", "Each VM"]),
        ("tasks/window/", ["Design", "Migration", "Dates"]),
        ("tasks/own/", ["Design", "Migration"]),
        ("tasks/rate/?from=move", ["Design", "Migration", "Waves"]),
        ("questions/", ["Checks"]),
        ("documents/order/", ["Order"]),
        ("documents/tests/", ["Handover"]),
        ("access/", []),
    ],
)
def test_page_marks_its_place(web, migration, path, expected):
    assert place(open_path(web, migration, path)) == expected


def test_dates_belong_to_the_last_step_without_a_migration(web, row):
    assert place(open_path(web, row, "tasks/window/")) == ["Design", "Build plan", "Dates"]
    assert open_path(web, row, "wizard/migration/").step == "build-plan"


def test_migration_has_its_tasks_on_a_step_before_the_last(web, migration):
    tasks = open_step(web, migration, "certification").submit()
    last = tasks.follow("Next")

    assert (tasks.step, last.step) == ("migration", "build-plan")
    assert [len(page.tree.xpath("//*[@id='tasks']")) for page in (tasks, last)] == [1, 0]
    assert last.texts("//table[@aria-label='Design summary']//th")[-1] == "Migration"


def test_refused_migration_says_so_on_both_steps(web, team, alice):
    row = create_plan(team=team, plan=three_esxi_hosts(array_free="1 TB"), by=alice)

    for step in ("migration", "build-plan"):
        page = open_step(web, row, step)
        assert page.texts("//h1") == ["This migration cannot be done as planned"]
        assert page.follow("Open the Storage step").step == "storage"


def test_incomplete_verdict_links_to_the_missing_answer(web, migration):
    page = open_step(web, migration, "build-plan")

    (url,) = page.tree.xpath("//*[@class='lede']//a/@href")
    assert web.get(url).url == reverse("plan-wizard", args=[migration.code, "networking"])
    assert "Open question" not in [level for level, _ in page.checks]


def test_viewer_gets_the_first_detail_of_a_step_with_a_form(sign_in, bob, row):
    Membership.objects.filter(user=bob).update(role="viewer")
    web = sign_in(bob)

    assert place(open_step(web, row, "nodes")) == ["Design", "Nodes", "Each node"]
    assert place(open_step(web, row, "certification")) == ["Design", "Build plan"]


def test_detail_neither_visits_its_step_nor_designs_a_blank_plan(web, team, alice):
    started = visit(web, reverse("wizard")).submit().row
    plan = Plan(title="Empty", environment="production", windows_server="2025")
    blank = create_plan(team=team, plan=plan, by=alice)

    for row in (started, blank):
        open_path(web, row, "storage/volumes/")

    assert open_step(web, started, "workload").texts(f"{STEPS}[@class='done']/b") == ["Project"]
    assert now(blank) == plan


@pytest.mark.parametrize(
    ("goto", "expected"),
    [
        ("/plans/", "/plans/"),
        ("wizard/project/#download", "{plan}wizard/project/#download"),
        ("//example.com/", "{plan}wizard/workload/"),
        ("/\\example.com/", "{plan}wizard/workload/"),
    ],
)
def test_leaving_a_step_saves_it_and_stays_on_this_site(web, row, goto, expected):
    page = open_step(web, row, "project")

    response = web.post(page.path, page.values | {"title": "Depot", "goto": goto})

    assert response.url == expected.format(plan=row.get_absolute_url())
    assert now(row).title == "Depot"


@pytest.mark.parametrize(
    ("path", "field"),
    [("networks/networks/", "networks-0-vlan"), ("networks/networks/1/", "item-vlan")],
)
@pytest.mark.parametrize(
    ("goto", "expected"),
    [
        ("/plans/", "/plans/"),
        ("questions/#assumptions", "{plan}questions/#assumptions"),
        ("//example.org/", None),
        ("/\\example.org/", None),
        ("https://example.org/", None),
    ],
)
def test_leaving_a_table_or_an_item_saves_it_and_stays_on_this_site(
    web, row, path, field, goto, expected
):
    plan_url = row.get_absolute_url()

    def save(values):
        return web.post(plan_url + path, form_data(web.get(plan_url + path)) | values)

    usual_url = save({field: "76"}).url

    response = save({field: "77", "goto": goto})

    assert response.url == (expected.format(plan=plan_url) if expected else usual_url)
    assert now(row).networks[0].vlan == 77


def test_detail_lists_no_questions_of_another_step(web, row):
    backup = open_path(web, row, "cluster/operation/")
    live_migration = open_path(web, row, "cluster/live-migration/")

    assert backup.response.context["later"]
    assert not live_migration.response.context["later"]
