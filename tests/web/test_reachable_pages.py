"""Crawls of a plan: every page is in the frame, its links open, and every field can be edited."""

import re
import tomllib
from dataclasses import replace
from itertools import product
from pathlib import Path
from urllib.parse import urldefrag, urljoin, urlsplit

import pytest
from django.urls import NoReverseMatch, get_resolver, resolve, reverse
from lxml import html

from planner.engine.core.plan import Plan
from planner.engine.designer.answering import answers_of, change_answers
from planner.engine.designer.changes.planned_changes import add_node
from planner.engine.designer.quick_start import quick_start
from planner.engine.schema import Site
from planner.models import Guest, Membership, Role
from planner.services.offers.first_offer import create_first_offer
from planner.services.plans.saving import create_plan
from planner.web.help.guide import user_guide
from planner.web.parts.forms.part_form import PartForm
from tests.support.builders import example
from tests.support.generated import select_cases
from tests.support.kept_hosts import one_kept_host
from tests.support.projects import a_bare_project, a_running_project, accept, release
from tests.support.stored import now
from tests.web.design.pages import IN_PROJECT_STEP, open_step

pytestmark = pytest.mark.django_db

EDITABLE_FIELDS = Path(__file__).with_name("editable_fields.toml")
TABLE_PATHS = "(requirements|servers|networks|storage|cluster)/(?!.*remove|choice|library|import).*"

HEADER = "//header[@class='plan-header']"
HOME = f"{HEADER}/a[@class='plan-name']"
STAGES = "//nav[@aria-label='Stages']//a"
PROJECT_ROW = "//nav[@aria-label='Project pages']"
PROJECT_LINKS = "//*[@class='plan-actions']/a"  # on the home page, which has no second row
SHARE = "//nav[@aria-label='Main']/a[.='Share']"
SECOND_ROW = (
    "//nav[@aria-label='Steps' or @aria-label='Proposal steps' or contains(@aria-label, ' pages')]"
    "//a"
)
DETAILS = "//nav[@aria-label='Details']//a"
FRAME_LINKS = f"{HEADER}//a|{SECOND_ROW}|{DETAILS}|{PROJECT_LINKS}"
OPTIONS = "//*[@id='option-menu']//a"
STATES = "//*[@class='state-switch']/*"
DECISION = "//*[@class='client-decision']"

SMALL = {"vms": "4 x 2/8/100", "nodes": 2}
INTEL_SERVER = "Intel, 2 x 16 cores, 256 GB"
COMMON_PATHS = {
    *("", "history/", "comments/", "access/", "wizard/build-plan/"),
    *("requirements/", "requirements/engagement/"),
    *("requirements/recovery/", "servers/", "servers/choice/"),
    *("storage/", "storage/ports/", "storage/volumes/"),
    *("networks/", "networks/switches/", "networks/nics/", "networks/interfaces/"),
    *("cluster/", "cluster/windows/", "cluster/quorum/", "cluster/operation/"),
    *("cluster/live-migration/", "findings/", "questions/", "failures/", "capacity/"),
    *("documents/", "validation/"),
}
EDITOR_PATHS = {
    *("wizard/project/", "wizard/workload/", "wizard/nodes/", "wizard/storage/"),
    *("wizard/networking/", "wizard/addresses/", "wizard/certification/", "servers/library/"),
}
WORK_PATHS = {
    *("tasks/window/", "documents/order/", "documents/progress/"),
    *("documents/tests/", "handover/"),
}
MIGRATION_PATHS = {
    *WORK_PATHS,
    *("requirements/existing/", "wizard/migration/", "tasks/migration/", "move/"),
}
NEW_CLUSTER_SUBPAGES = {"plan-item", "plan-workload-import", "plan-workload-existing"}
JOB_PATHS = {
    "new cluster": WORK_PATHS,
    "running cluster": set(),
    "planned change": WORK_PATHS - {"documents/tests/"},
    "replacement": WORK_PATHS | {"move/"},
    "VMware migration": MIGRATION_PATHS,
    "kept host": MIGRATION_PATHS,
}
# The routes of the subpages that a new cluster lacks, each under one job that links to it.
SUBPAGES = {
    "running cluster": {"plan-findings-fix"},
    "planned change": {"plan-today", "plan-tasks-edit"},
    "replacement": {"plan-tasks-own"},
    "VMware migration": {"plan-proposal-costs"},
    "kept host": {"plan-tasks-rate"},
}
# A viewer has a guest's read-only pages and an editor's proposal, so one job is enough.
CRAWLS = select_cases(
    product(["guest", "viewer", "editor"], JOB_PATHS),
    exhaustive_only=[("viewer", job) for job in JOB_PATHS if job != "replacement"],
)


def with_amd_servers(plan):
    """Replace the servers with ones that need a new cluster, to which the VMs move in waves."""
    return change_answers(plan, answers_of(plan).given(processor_vendor="amd"))


def create_job(job, team, by):
    match job:
        case "running cluster":
            return a_running_project(team, by, add_node)[0]
        case "planned change":
            return a_running_project(team, by, add_node)[1]
        case "replacement":
            today = quick_start(SMALL | {"scenario": "existing_cluster", "server": INTEL_SERVER})
            return a_running_project(team, by, with_amd_servers, today=today)[1]
        case "VMware migration":
            plan = quick_start(SMALL | {"scenario": "vmware_migration"})
        case "kept host":
            plan = one_kept_host(**SMALL)
        case _:
            plan = quick_start(SMALL)
    return create_plan(team=team, plan=plan, by=by)


class Crawler:
    """Opens pages as one user, and fetches each URL only once."""

    def __init__(self, web):
        self.web = web
        self.pages = {}

    def open(self, url):
        """Return the page to which a URL leads, or None for a download."""
        if url not in self.pages:
            response = self.web.get(url)
            assert response.status_code in (200, 302), url
            if response.status_code == 302:
                self.pages[url] = self.open(urldefrag(response.url).url)
            elif "html" in response["Content-Type"]:
                self.pages[url] = html.fromstring(response.text, base_url=url)
            else:
                self.pages[url] = None
        return self.pages[url]

    def crawl(self, root, next_urls):
        """Yield each page below ``root`` once. ``next_urls`` returns where a page leads."""
        pages = [self.open(root)]
        yield pages[0]
        for page in pages:
            for found in map(self.open, next_urls(page)):
                if found is not None and found not in pages and found.base_url.startswith(root):
                    pages.append(found)
                    yield found


def links(page, xpath):
    hrefs = page.xpath(f"({xpath})/@href")
    return [urldefrag(urljoin(page.base_url, href)).url for href in hrefs]


def texts(page, xpath):
    return [" ".join(each.text_content().split()) for each in page.xpath(xpath)]


def route_of(url):
    return resolve(urlsplit(url).path).url_name


def assert_is_in_frame(page):
    url = page.base_url
    assert len(page.xpath("//h1")) == 1, url
    assert len(page.xpath(f"({HOME}|{STAGES}|{SHARE})[@aria-current]|{PROJECT_ROW}")) == 1, url
    if page.xpath(SECOND_ROW):
        assert len(page.xpath(f"({SECOND_ROW}|{SHARE})[@aria-current]")) == 1, url
    assert len(page.xpath(f"{DETAILS}[@aria-current]")) <= 1, url
    assert len(page.xpath(f"{HEADER}//form[@class='download-pdf']")) == 1, url
    (help_url,) = set(page.xpath(f"{HEADER}//a[.='Help']/@href"))
    assert f' id="{urldefrag(help_url).fragment}"' in user_guide().html, url


def subpages(crawler, root, pages, routes):
    """Follow one link from ``pages`` to each of the routes. None stands for all other routes."""
    seen = {route_of(page.base_url) for page in pages}
    found, pages = {}, list(pages)
    for page in pages:
        for url in links(page, "//main//a"):
            if not (url.startswith(root) and urlsplit(url).path.endswith("/")):
                continue
            route = route_of(url)
            if route in seen or (routes is not None and route not in routes):
                continue
            seen.add(route)
            # The print view is a document rather than a page of the application.
            if (subpage := crawler.open(url)) is not None and route != "plan-documents-print":
                found[route] = subpage
                pages.append(subpage)
    return found


@pytest.mark.everyday
@pytest.mark.sampled(1)
@pytest.mark.parametrize(("role", "job"), CRAWLS)
def test_every_page_is_in_the_frame_and_its_links_open(sign_in, team, bob, mallory, job, role):
    row = create_job(job, team, bob)
    if role == "guest":
        Guest.objects.create(plan=row, user=mallory, role=Role.VIEWER)
    else:
        create_first_offer(row=row.proposal_plan, by=bob)
        Membership.objects.filter(user=bob).update(role=role)
    crawler, root = Crawler(sign_in(mallory if role == "guest" else bob)), row.get_absolute_url()
    stages = ["Design", "Checks", "Proposal", "Order", "Build", "Handover"]
    states = []
    if row.is_today:  # The proposal belongs to the planned change.
        stages = ["Design", "Checks", "Documents"]
    if role == "guest":
        stages = [stage for stage in stages if stage != "Proposal"]
    elif row.is_today:
        states = ["Today is open", "Planned"]
    elif row.is_planned_change:
        states = ["Today", "Planned is open"]

    pages = list(crawler.crawl(root, lambda page: links(page, FRAME_LINKS)))

    for page in pages:
        url = page.base_url
        assert_is_in_frame(page)
        *_, marked = links(page, f"({HOME}|{STAGES}|{SHARE}|{SECOND_ROW}|{DETAILS})[@aria-current]")
        assert marked == (f"{url}prices/" if route_of(url) == "plan-proposal" else url)
        assert " ".join(page.xpath(f"{STAGES}/text()")).split() == stages, url
        assert texts(page, STATES) == states, url
        assert not any(each.startswith(root) for each in links(page, STATES)), url
        assert role != "guest" or not any("/proposal/" in each for each in links(page, "//a")), url
    paths = {page.base_url.removeprefix(root) for page in pages}
    expected = COMMON_PATHS | JOB_PATHS[job] | (EDITOR_PATHS if role == "editor" else set())
    assert {path for path in paths if not path.startswith("proposal/")} == expected
    if role == "editor":
        found = subpages(crawler, root, pages, SUBPAGES.get(job))
        assert found.keys() >= SUBPAGES.get(job, NEW_CLUSTER_SUBPAGES)
        for page in found.values():
            assert_is_in_frame(page)
            for url in links(page, FRAME_LINKS):
                crawler.open(url)


def pages_by_route(web, row):
    """Return each page that needs no argument but the plan, even if nothing links to it."""
    pages = {}
    for route in sorted(each for each in get_resolver().reverse_dict if str(each)[:4] == "plan"):
        try:
            url = reverse(route, args=[row.code])
        except NoReverseMatch:
            continue
        response = web.get(url)
        if response.status_code == 200 and b'class="plan-header"' in response.content:
            pages[url] = html.fromstring(response.text, base_url=url)
    assert len(pages) > 15
    return pages


@pytest.mark.slow
@pytest.mark.parametrize("is_decided", [False, True])
def test_every_page_stays_in_its_option_and_switches_to_the_other(web, team, alice, is_decided):
    options = a_bare_project(team, alice)
    first, second = (options[letter].get_absolute_url() for letter in "AB")
    released = release(options["A"], alice)
    crawler = Crawler(web)
    if is_decided:
        accept(released, alice, "B")
        crawler.pages = pages_by_route(web, options["A"])
        for url, page in crawler.pages.items():
            assert any(each.startswith(second) for each in links(page, f"{DECISION}//a")), url

    for url, page in pages_by_route(web, options["B"]).items():
        values = page.xpath("//*[not(ancestor::*[@id='option-menu'])]/@*")
        assert [each for each in values if each.startswith(f"{first}proposal/")] == [], url
        assert not page.xpath(DECISION), url
        if is_decided:
            other, _ = links(page, OPTIONS)
            assert crawler.open(other).base_url.startswith(first), url


def design_links(page):
    """Return the links to steps, tables and items. The first item of a list stands for all."""
    paths = {re.sub(r"/\d+/", "/1/", urlsplit(url).path) for url in links(page, "//a")}
    pattern = rf"/plans/[^/]+/(wizard/(?!all)\w+/|{TABLE_PATHS})"
    return sorted(path for path in paths if re.fullmatch(pattern, path))


@pytest.mark.slow
def test_links_lead_to_an_input_for_every_editable_field(web, team, alice, monkeypatch):
    forms, create = [], PartForm.__init__

    def record(form, *args, **kwargs):
        create(form, *args, **kwargs)
        forms.append(form)

    monkeypatch.setattr(PartForm, "__init__", record)
    with_site = replace(example("article-fc"), sites=(Site(name="North"),))
    found = set(IN_PROJECT_STEP)

    for plan in (quick_start(SMALL), with_site, example("s2d-4node-2022")):
        root = create_plan(team=team, plan=plan, by=alice).get_absolute_url()
        for page in Crawler(web).crawl(root, design_links):
            inputs = set(page.xpath("//form//*[not(@disabled or @type='hidden')]/@name"))
            found |= {
                (leaf.part, leaf.name)
                for form in forms
                for key, leaf in form.leaves.items()
                if form.add_prefix(key) in inputs
            }
            forms.clear()

    recorded = tomllib.loads(EDITABLE_FIELDS.read_text())
    assert {(part, name) for part, names in recorded.items() for name in names} - found == set()


@pytest.mark.parametrize(
    "plan",
    [
        quick_start({}),
        example("half-done-2019"),
        Plan(title="Empty", environment="production", windows_server="2025"),
    ],
)
def test_project_step_edits_the_fields_that_no_details_page_has(web, team, alice, plan):
    plan = replace(plan, client=replace(plan.client, name=None))
    row = create_plan(team=team, plan=plan, by=alice)

    open_step(web, row, "project").apply(title="Depot", client="Globex")
    renamed = now(row)
    open_step(web, row, "project").apply(environment="lab")

    assert (renamed.title, renamed.client.name) == ("Depot", "Globex")
    assert (renamed.nodes, renamed.vms, renamed.storage) == (plan.nodes, plan.vms, plan.storage)
    assert now(row).environment == "lab"
