"""Tests for a plan's home page, its next step, the open questions and the memory chart."""

import re
from dataclasses import replace
from urllib.parse import urljoin
from uuid import UUID

import pytest
from django.urls import reverse

from planner.engine import rules
from planner.engine.core.text.formatting import pluralize
from planner.engine.designer.answering import derive
from planner.engine.designer.questions.answers import Answers
from planner.engine.designer.quick_start import quick_start
from planner.engine.designer.stages.vms import vm_row
from planner.engine.schema import CapacityPolicy, Certification, Storage
from planner.models import Guest, Membership
from planner.services.approval import request_review
from planner.services.comments import start_thread
from planner.services.plans.saving import create_plan
from planner.services.plans.verdicts import settle_verdicts
from planner.services.projects.stages import enter_stage
from planner.services.releases import release_plan
from planner.web.links.plan_overview import verdict_text
from planner.web.parts.findings.findings import verdict_sentence
from planner.web.parts.findings.fix_links import PlanLinks
from planner.web.parts.findings.open_questions import questions_of
from planner.web.parts.grid.memory_chart import chart_memory
from planner.web.project.next_step import next_step
from tests.support.builders import EXAMPLES, a_node, a_plan, a_vm, an_array, example
from tests.support.jobs import open_page
from tests.support.pages import texts
from tests.support.projects import current_status
from tests.web.design.pages import visit

NAMES = sorted(file.stem for file in EXAMPLES.glob("*.json"))
CODE = UUID(int=7)
pytestmark = pytest.mark.django_db


@pytest.fixture
def web(sign_in, alice, team):
    return sign_in(alice)


@pytest.fixture
def hub(web, team, alice):
    def show(plan):
        row = create_plan(team=team, plan=plan, by=alice)
        return web.get(reverse("plan", args=[row.code]))

    return show


def an_example(name):
    return example(name)


def asked_of(plan):
    return questions_of(rules.check(plan).findings, PlanLinks(plan, CODE))


@pytest.mark.parametrize("name", NAMES)
def test_question_count_matches_number_of_listed_questions(name):
    plan = an_example(name)

    assert rules.check(plan).question_count == len(asked_of(plan))


@pytest.mark.parametrize(
    ("number", "expected"), [(1, "1 switch"), (2, "2 switches"), (1000, "1,000 switches")]
)
def test_pluralize_formats_count_with_singular_or_plural_noun(number, expected):
    assert pluralize(number, "switch") == expected


def wizard_url(answer, step):
    return reverse("plan-wizard", args=[answer.context["row"].code, step])


def test_next_step_of_unbuildable_plan_is_to_resolve_findings(hub):
    answer = hub(an_example("broken-everything"))

    step = answer.context["next"]
    review = reverse("plan-findings", args=[answer.context["row"].code])
    assert (step.title, step.url) == ("Resolve 20 findings", f"{review}#findings")
    assert answer.context["marks"]["Checks"].level == rules.Level.BLOCKER


def test_verdict_ignores_open_questions_that_are_due_only_at_later_project_stages(hub):
    plan = an_example("iscsi-2node-2025")
    nodes = tuple(replace(node, certification=None) for node in plan.nodes)

    answer = hub(replace(plan, nodes=nodes))

    assert rules.check(replace(plan, nodes=nodes)).verdict == "incomplete"
    assert answer.context["marks"]["Checks"].is_done
    assert "Supported only if the hardware is certified" in answer.text
    assert answer.context["next"].title.startswith("Create a proposal for ")
    assert "certification still needs to be checked" in answer.context["next"].text
    assert answer.context["next"].alternative.url == wizard_url(answer, "certification")


@pytest.mark.parametrize(
    ("environment", "client", "titles"),
    [
        ("lab", "Lab", ["Build the lab", "Create a proposal for Lab"]),
        ("lab", None, ["Build the lab", "Enter the client's name"]),
        ("production", None, ["Review the build plan", "Enter the client's name"]),
        ("production", "Contoso", ["Create a proposal for Contoso"] * 2),
    ],
)
def test_next_step_is_to_send_proposal_only_to_named_production_client(
    team, alice, environment, client, titles
):
    plan = an_example("iscsi-2node-2025")
    plan = replace(plan, environment=environment, client=replace(plan.client, name=client))
    row = create_plan(team=team, plan=plan, by=alice)
    settle_verdicts([row])

    statuses = [replace(current_status(row), offer=offer) for offer in ("", "draft 1 1")]

    assert [next_step(row, status).title for status in statuses] == titles


def test_proposal_stage_begins_once_a_proposal_exists(web, hub):
    before = hub(an_example("iscsi-2node-2025"))
    code = before.context["row"].code

    web.post(reverse("plan-proposal-create", args=[code]))

    after = web.get(reverse("plan", args=[code]))
    states = [page.context["marks"]["Proposal"].state for page in (before, after)]
    assert states == ["ahead", "current"]


def next_title(web, row):
    return web.get(reverse("plan", args=[row.code])).context["next"].title


def test_next_step_after_as_built_release_is_still_to_upload_validation_report(web, team, alice):
    row = create_plan(team=team, plan=an_example("iscsi-2node-2025"), by=alice)
    release_plan(row=row, by=alice, status="as_built")

    assert next_title(web, row) == "Upload the validation report"


def test_user_asked_to_review_plan_sees_approving_revision_as_next_step(team, alice, bob, sign_in):
    row = create_plan(team=team, plan=an_example("iscsi-2node-2025"), by=alice)
    Membership.objects.filter(user=bob).update(role="reviewer")
    request_review(row=row, by=alice, reviewers=[bob])

    assert next_title(sign_in(bob), row) == "Approve revision 1"


def test_next_step_names_uncertified_component(hub):
    plan = derive(
        Answers(
            client="Contoso",
            windows_server="2022",
            domain="contoso.com",
            subnet="10.20.10.0/24",
            nodes=2,
            nics=((25, "none"),) * 2,
            storage="iscsi",
            vms=(vm_row(count=20, vcpus=4, memory_gib=16, disk_gib=100),),
        )
    )
    refused = Certification(status="not_certified")
    nodes = tuple(replace(node, certification=refused) for node in plan.nodes)

    (step,) = texts(hub(replace(plan, nodes=nodes)), "//*[@class='home-next']")

    assert re.search(r"Server HV01 is not certified .* The same applies in 1 other place", step)


@pytest.mark.parametrize(
    ("nodes", "start"),
    [((), "The plan has no nodes yet"), ((a_node(),), "The plan is not complete")],
)
def test_unfinished_unsupported_plan_is_not_said_to_be_buildable(nodes, start):
    array = an_array(certification=Certification(status="not_certified"))
    report = rules.check(a_plan(*nodes, storage=Storage(arrays=(array,))), stage="proposal")

    assert report.verdict == "unsupported"
    assert verdict_sentence(report).startswith(start)
    assert "can be built" not in verdict_text(report)


def test_plan_list_links_to_examples(web, hub):
    hub(a_plan())

    assert f'href="{reverse("plan-new")}#examples"' in web.get(reverse("plans")).text


@pytest.mark.parametrize(("vms", "step"), [((), "workload"), ((a_vm(),), "nodes")])
def test_next_step_of_plan_without_nodes_leads_to_wizard(hub, vms, step):
    answer = hub(a_plan(vms=vms))

    assert answer.context["next"].url == wizard_url(answer, step)


@pytest.mark.parametrize(("memory_gib", "step"), [(None, "nodes"), (256, "storage")])
def test_next_step_of_incomplete_plan_leads_to_first_open_wizard_step(hub, memory_gib, step):
    answer = hub(a_plan(*(a_node(name, memory_gib=memory_gib) for name in ("HV01", "HV02"))))

    assert answer.context["next"].url == wizard_url(answer, step)
    assert answer.context["next"].alternative is not None


@pytest.mark.parametrize(
    ("guest", "name", "role"),
    [
        (False, "half-done-2019", "viewer"),
        (False, "broken-everything", "viewer"),
        (False, "iscsi-2node-2025", "viewer"),
        (False, "iscsi-2node-2025", "reviewer"),
        (True, "half-done-2019", "viewer"),
        (True, "broken-everything", "reviewer"),
        (True, "iscsi-2node-2025", "viewer"),
    ],
)
def test_read_only_user_gets_build_plan_button_and_no_delete_link(
    team, alice, mallory, bob, sign_in, role, name, guest
):
    row = create_plan(team=team, plan=an_example(name), by=alice)
    Membership.objects.filter(user=bob).update(role=role)
    Guest.objects.create(plan=row, user=mallory, role=role)
    web = sign_in(mallory if guest else bob)

    answer = web.get(reverse("plan", args=[row.code]))

    assert answer.context["next"].title == "Read the build plan"
    make = re.search(r'class="download-pdf" method="post" action="([^"]+)"', answer.text)[1]
    waiting = web.post(make, follow=True)
    assert waiting.context["download"].document.kind == "build_plan"
    assert answer.text.count("btn-primary") == 1
    assert reverse("plan-delete", args=[row.code]) not in answer.text


def test_overview_links_to_every_place_and_action(hub):
    answer = hub(an_example("iscsi-2node-2025"))

    code = answer.context["row"].code
    design = reverse("plan-wizard", args=[code, "project"])
    areas = ("findings", "proposal", "order", "documents", "handover")
    more = ("history", "access", "comments", "duplicate", "delete", "json", "wizard-all")
    for url in (design, *(reverse(f"plan-{name}", args=[code]) for name in areas + more)):
        assert f'href="{url}"' in answer.text, url


def test_overview_offers_every_diagram_as_svg_file(web, hub):
    answer = hub(an_example("article-fc"))

    files = re.findall(r'href="([^"]+\.svg)">([^<]+) \(SVG\)<', answer.text)

    assert [title for _, title in files] == [
        "Cluster overview",
        "Networks, nodes and storage",
        "Ethernet cabling",
        "Storage paths",
        "Volumes",
        "Memory after node failures",
        "Quorum votes",
        "Host networking: FHV01 and FHV02",
        "Rack R4",
    ]
    for url, _ in files:
        assert web.get(url).text.startswith("<svg ")


def test_history_lists_revisions_releases_and_visible_comments(sign_in, team, alice, bob, mallory):
    row = create_plan(team=team, plan=an_example("iscsi-2node-2025"), by=alice)
    start_thread(row=row, text="Who orders?", by=bob, section="nodes", for_guests=False)
    start_thread(row=row, text="Which rack?", by=bob, section="nodes", for_guests=True)
    release_plan(row=row, by=alice, status="approval")
    Guest.objects.create(plan=row, user=mallory, role="viewer")

    def events(visitor):
        return open_page(sign_in(visitor), "plan-history", row).texts("//tr[@data-kind]/td[1]")

    release, revision = "Published: for approval", "Created"
    which, who = "On Nodes “Which rack?”", "On Nodes “Who orders?”"
    assert events(alice) == [release, which, who, revision]
    assert events(mallory) == [release, which, revision]


@pytest.mark.parametrize("name", NAMES)
def test_missing_field_yields_one_question_across_all_rules(name):
    plan = an_example(name)

    asked = asked_of(plan)

    missing = [f for f in rules.check(plan).findings if f.missing is not None]
    assert sum(len(each.findings) for each in asked) == len(missing)
    kinds = [(each.section.slug, each.label, each.rank) for each in asked]
    assert len(kinds) == len(set(kinds))
    for each in asked:
        assert len({(place.label, place.url) for place in each.places}) == len(each.places)


def test_field_missing_on_two_nodes_yields_one_question_naming_both():
    plan = a_plan(a_node("HV01"), a_node("HV02"))

    (memory,) = [q for q in asked_of(plan) if q.label == "Memory" and q.section.slug == "nodes"]

    assert [place.label for place in memory.places] == ["HV01", "HV02"]
    assert memory.where == "HV01, HV02"


def test_questions_that_can_affect_verdict_come_first_and_are_otherwise_in_form_order():
    asked = asked_of(a_plan(a_node()))

    grave = [each.grave for each in asked]
    assert grave == sorted(grave, reverse=True)
    assert len(set(grave)) == 2
    for kind in (True, False):
        ranks = [each.rank for each in asked if each.grave is kind]
        assert ranks == sorted(ranks)


def a_sized_plan(vm_gib, *, failures=1, growth=0):
    """Return a plan with one VM of ``vm_gib`` and two nodes that each have 100 GiB for VMs.

    Each node has 104 GiB, of which the host reserves 4. ``failures`` is the number of node failures
    to tolerate, and ``growth`` is the growth in percent.
    """
    nodes = [a_node(name, memory_gib=104) for name in ("HV01", "HV02")]
    capacity = CapacityPolicy(
        host_reserve_gib=4, node_failures_to_tolerate=failures, growth_percent=growth
    )
    return a_plan(
        *nodes, windows_server="2008r2", vms=(a_vm(memory_gib=vm_gib),), capacity=capacity
    )


def bars(plan):
    return chart_memory(plan, PlanLinks(plan, CODE)).bars


def plain(text):
    return text.replace("\u202f", " ")


def test_memory_chart_shows_bars_for_all_nodes_up_and_one_down():
    up, down = bars(a_sized_plan(50))

    assert (up.label, down.label) == ("All nodes up", "1 node down")
    assert plain(up.text) == "50 GiB required, 200 GiB usable (150 GiB free)"
    assert plain(down.text) == "50 GiB required, 100 GiB usable (50 GiB free)"
    assert (up.supply, up.used, up.growth, up.over) == ("200.0", "50.0", "0.0", "0.0")
    assert (down.supply, down.used, down.over) == ("100.0", "50.0", "0.0")


@pytest.mark.parametrize(
    ("vm_gib", "fits", "label"),
    [(100, True, "(0 GiB free)"), (101, False, "(1 GiB shortfall)")],
)
def test_memory_bar_shows_shortfall_only_when_vms_need_more_memory_than_is_available(
    vm_gib, fits, label
):
    _, down = bars(a_sized_plan(vm_gib))

    assert (down.fits, plain(down.text).partition(" usable ")[2]) == (fits, label)
    assert (down.over == "0.0") is fits


def test_memory_bar_shows_growth_as_separate_segment():
    up, down = bars(a_sized_plan(80, growth=50))

    assert (up.used, up.growth, up.over) == ("80.0", "40.0", "0.0")
    assert (down.used, down.growth, down.over_from, down.over) == ("80.0", "20.0", "100.0", "20.0")


def test_memory_chart_has_one_bar_when_no_failure_is_tolerated():
    assert [each.label for each in bars(a_sized_plan(50, failures=0))] == ["All nodes up"]


def test_memory_chart_of_empty_plan_lists_missing_inputs():
    plan = a_plan()

    meter = chart_memory(plan, PlanLinks(plan, CODE))

    assert [each.label for each in meter.missing] == ["nodes", "virtual machines"]


def test_frequent_tasks_are_a_few_clicks_from_the_overview(web, team, alice):
    """Check four frequent tasks, starting each from the plan overview.

    They are looking up a VLAN or a serial number, simulating a switch failure and sending the
    client a question. Changing a VLAN or a serial number takes one more click.
    """
    row = create_plan(team=team, plan=an_example("iscsi-2node-2025"), by=alice)
    start = reverse("plan", args=[row.code])

    def follow(address, text):
        links = visit(web, address).tree.xpath(
            "//a[starts-with(normalize-space(), $text)]/@href", text=text
        )
        return urljoin(address, links[0])

    design, checks = follow(start, "Design"), follow(start, "Checks")
    servers = follow(follow(design, "Nodes"), "Each node")
    networks = follow(follow(design, "Networking"), "Networks and VLANs")
    failures, questions = follow(checks, "Failures"), follow(checks, "Open questions")
    assert 'data-label="VLAN"' in web.get(networks).text
    assert 'name="networks-0-vlan"' in web.get(networks).text
    assert "Restore SW-LAN-A" in web.get(follow(failures, "Fail SW-LAN-A")).text
    assert 'name="nodes-0-serial"' in web.get(servers).text
    assert "Create question link" in web.get(follow(questions, "Ask the client")).text


@pytest.mark.parametrize(
    ("is_ordered", "title"),
    [
        (False, "Answer the open questions, then order the hardware"),
        (True, "Answer the questions that were due before the order"),
    ],
)
def test_next_step_leads_to_the_questions_for_the_order(web, team, alice, is_ordered, title):
    plan = quick_start({"client": "Birch Dental"})
    processor = replace(plan.nodes[0].processor, vendor="intel", model="Xeon Gold 6526Y")
    nodes = (replace(each, vendor="Dell", model="R760", processor=processor) for each in plan.nodes)
    row = create_plan(team=team, plan=replace(plan, nodes=tuple(nodes)), by=alice)
    release_plan(row=row, by=alice, status="construction")
    if is_ordered:
        enter_stage(row=row, stage="ordered", by=alice)

    step = web.get(reverse("plan", args=[row.code])).context["next"]

    assert (step.title, step.url) == (title, reverse("plan-questions", args=[row.code]))
    assert step.asks == ("order",)


def test_design_with_risks_leads_to_the_findings(hub):
    plan = quick_start({"client": "Contoso", "growth": 10})
    nodes = tuple(replace(node, memory_gib=node.memory_gib * 0.75) for node in plan.nodes)

    context = hub(replace(plan, nodes=nodes)).context

    step, code = context["next"], context["row"].code
    assert context["row"].acceptable
    assert step.url == reverse("plan-findings", args=[code])
    assert step.alternative.url == reverse("plan-proposal", args=[code])
