"""Every page and the printed plan show the same open questions, and answering them reaches zero."""

import re

import pytest
from django.urls import reverse

from planner.engine.change_plan import change_plan
from planner.engine.designer.answering import derive
from planner.engine.designer.changes.change_request import ChangeRequest
from planner.engine.designer.questions.answers import default_answers
from planner.engine.documents.open_questions import open_questions
from planner.engine.recommendation import recommend
from planner.engine.recommendation.requested_change import plan_request
from planner.engine.rules import check
from planner.services.plans.today import create_project, plan_change
from tests.support.builders import example
from tests.support.jobs import open_page
from tests.support.pages import form_data, markup
from tests.support.projects import reloaded
from tests.support.running import running_cluster

PAGES = ("plan-questions", "plan-documents-print")
COUNTS = {"new": 11, "running": 8, "change": 10, "migration": 4}


@pytest.fixture
def create(team, alice):
    def create_job(job):
        if job == "new":
            plan = derive(default_answers())
        elif job == "invented":
            plan = derive(default_answers(scenario="existing_cluster"))
        else:
            plan = example("kept-host-2025") if job == "migration" else running_cluster()
        row = create_project(team=team, plan=plan, by=alice)
        if job != "change":
            return row
        change = plan_request(row.document, ChangeRequest(add_nodes=1), recommend, [], []).plan
        return plan_change(row=row, plan=change, by=alice, summary="Add a node")

    return create_job


def open_keys(row):
    return [question.key for question in open_questions(check(reloaded(row).document))]


def counts_on(page):
    """Return the totals that a page gives. Open questions counts those that can wait apart."""
    counts = re.findall(r"(\d+)\s(?:open )?(?:question|assumption)", page.text)
    later = sum(map(int, re.findall(r"(\d+) (?:more )?can wait", page.text)))
    return {int(count) + later for count in counts} or {later} - {0}


@pytest.mark.parametrize("job", COUNTS)
def test_pages_and_printed_plan_give_one_count(web, create, job):
    row = create(job)
    counts = {name: counts_on(web.get(reverse(name, args=[row.code]))) for name in PAGES}
    assert counts == {name: {COUNTS[job]} for name in PAGES}
    # The marks count only the questions that are due, as the heading of Open questions does.
    (heading,) = open_page(web, "plan-questions", row).texts("//h1")
    due = set(map(int, re.findall(r"\d+", heading)))
    for name in ("plan", "plan-findings", "plan-wizard-result"):
        assert counts_on(web.get(reverse(name, args=[row.code]))) <= due


def test_incomplete_verdict_leads_from_the_home_page_to_the_missing_answer(web, create):
    row = create("invented")
    rows = open_page(web, "plan", row).tree.xpath("//main//ul[@aria-label='Stages']/li/a")
    (checks,) = (link for link in rows if "The verdict needs answers" in link.text_content())
    page = web.get(checks.get("href"))
    link = re.search(r'href="([^"]+)">How many cores does each server have\?', page.text)
    assert web.get(link[1]).url == reverse("plan-wizard", args=[row.code, "nodes"])


@pytest.mark.parametrize(
    ("step", "answer", "key"),
    [
        ("workload", {"growth": "10"}, "guess-growth"),
        ("addresses", {"domain_controllers": "outside"}, "guess-domain-controller"),
    ],
)
def test_choosing_the_assumed_value_in_the_wizard_answers_it(web, create, step, answer, key):
    row = create("new")
    url = reverse("plan-wizard", args=[row.code, step])
    web.post(url, form_data(web.get(url)))
    assert key in open_keys(row)
    web.post(url, form_data(web.get(url)) | answer)
    assert key not in open_keys(row)


FORM_ANSWERS = {  # by label
    "Vendor": "Dell",
    "Model": "PowerEdge R650",  # For an unlisted server, the sockets would be a further question.
    "Driver": "3.1",
    "Firmware": "2.4",
    "Firmware (BIOS or UEFI)": "1.9",
    "Processor vendor": "intel",
    "Processor model": "Xeon Silver 4310",
    "Certification": "certified",
    "Update level": "2026-11",
    "Update source": "WSUS",
    "Backup product": "Veeam",
    "Monitoring product": "PRTG",
    "Vendor supports the design": "yes",
}
DOMAIN = {"domain": "harbor.example", "dns_servers": "192.168.10.5, 192.168.10.6"}


def table_rows(prefix, columns, rows):
    """Return the fields of a step's table, such as ``volume_1_size``."""
    return {
        f"{prefix}_{key}_{column}": value
        for key, values in rows.items()
        for column, value in zip(columns.split(), values, strict=True)
    }


VOLUMES = {"volume_rows": "1 2"} | table_rows(
    "volume", "name size free", {1: ("Data1", 4, 2), 2: ("Data2", 4, 2)}
)
STEP_ANSWERS = {"guess-domain-name": DOMAIN, "guess-volumes": VOLUMES}


def submit(web, page, answers):
    """Save a form, and return the URL that it leads to."""
    response = web.post(page.wsgi_request.path, form_data(page) | answers)
    assert response.status_code == 302, response.context["form"].errors
    return response.url


def answers_for_blanks(form):
    return {
        field.name: FORM_ANSWERS[field.label]
        for field in form
        if field.value() == "" and field.label in FORM_ANSWERS
    }


def answer_first_question(web, page):
    """Press the row's first button, or follow its link and fill in every form that it leads to."""
    key, row_html = re.search(r'id="question-([^"]+)"(.*?)</li>', markup(page), re.DOTALL).groups()
    if button := re.search(r'<button [^>]*name="(\w+)" value="([^"]+)"', row_html):
        action = re.search(r'action="([^"]+)"[^>]* id="open-questions"', page.text)[1]
        web.post(action, form_data(page, "open-questions") | {button[1]: button[2]})
        return
    page = web.get(re.search(r'href="([^"]+)"', row_html)[1], follow=True)
    if key in STEP_ANSWERS:
        submit(web, page, STEP_ANSWERS[key])
    while "q" in page.wsgi_request.GET:
        url = submit(web, page, answers_for_blanks(page.context["form"]))
        if "q=" not in url:
            return
        page = web.get(url, follow=True)


def task_titles(row):
    return [task.title for task in change_plan(reloaded(row).document).tasks]


@pytest.mark.parametrize("job", COUNTS)
def test_each_answer_lowers_the_count_until_zero(web, create, job):
    row = create(job)
    tasks = task_titles(row)
    url = reverse("plan-questions", args=[row.code])
    for count in range(COUNTS[job], 0, -1):
        page = web.get(url)
        assert counts_on(page) == {count}, open_keys(row)
        answer_first_question(web, page)
    assert "No questions are open" in web.get(url).text, open_keys(row)
    if job == "change":
        assert len(tasks) == 3
        assert task_titles(row) == tasks


NETWORKS = {
    name: (vlan, f"192.168.{vlan}.0/24", ".21")
    for vlan, name in enumerate(("heartbeat", "livemigration", "iscsia", "iscsib"), start=21)
}
WIZARD_ANSWERS = {
    "project": {
        "client": "Harbor Dental",
        "title": "Main cluster",
        "windows_server": "2025",
        "installation": "server_core",
    },
    "workload": {
        "entry": "totals",
        "total_vms": 14,
        "total_vcpus": 36,
        "total_memory": 176,
        "total_disk": 2800,
        "growth": 10,
        "vcpus_per_core_limit": 4,
    },
    "nodes": {
        "servers": "known",
        **table_rows(
            "server",
            "count product processor sockets cores memory",
            {1: (3, "Fabrikam R2", "Intel Xeon Gold 6426Y", 2, 16, 384)},
        ),
        **dict.fromkeys(("x64", "hardware_virtualization", "dep"), "yes"),
        "license_kind": "none",
        "node_edition": "datacenter",
    },
    "storage": {
        "storage": "iscsi",
        "array": "Northwind 200",
        "capacity": 20,
        "array_free": 10,
        "controllers": 2,
        "subnets": "separate",
        "mpio": "yes",
        "witness": "disk",
        **VOLUMES,
    },
    "networking": {
        **table_rows("card", "name ports speed", {1: ("Slot 1", 2, 25), 2: ("Slot 2", 2, 25)}),
        "switches": 2,
        "switch_model": "Contoso S48",
        "switch_speed": 25,
        "teaming": "set",
    },
    "addresses": {
        "cluster_name": "HD-CLUSTER",
        "node_names": "HD-HV1",
        "vlan": 20,
        "subnet": "192.168.10.0/24",
        "gateway": ".1",
        "network_lan_first_address": ".11",
        **table_rows("network", "vlan subnet first_address", NETWORKS),
        **DOMAIN,
        "domain_controllers": "outside",
        "vm_vlan": 30,
        "organizational_unit": "OU=Servers,DC=harbor,DC=example",
    },
    "certification": {
        **table_rows("nic", "model status", dict.fromkeys((1, 2), ("Fabrikam N25", "certified"))),
        "server_1_status": "certified",
        "array_1_status": "certified",
    },
}
NOT_IN_WIZARD = {
    "driver",
    "firmware",
    "update_level",
    "update_source",
    "backup_product",
    "monitoring",
}


@pytest.mark.parametrize(("job", "guesses"), [("new", []), ("invented", ["guess-power"])])
def test_nothing_answered_in_the_wizard_is_asked_again(web, create, job, guesses):
    """Some answers equal our guesses, as they often do at a real site."""
    row = create(job)
    for step, answers in WIZARD_ANSWERS.items():
        url = reverse("plan-wizard", args=[row.code, step])
        page = web.get(url)
        if step == "networking":  # Its port layout is confirmed with a button.
            page = web.post(url, form_data(page) | answers | {"check": "own-layout"})
        submit(web, page, answers)
    questions = web.get(reverse("plan-questions", args=[row.code])).context["questions"]
    topics = [question for question in questions if not question.guess]
    before_order = {"supports_design"} if job == "new" else set()
    assert {field for topic in topics for _, field in topic.missing} == NOT_IN_WIZARD | before_order
    assert [question.text for question in questions if "model" in question.text] == []
    assert [question.key for question in questions if question.guess] == guesses
