"""Tests for listing, creating, importing, copying and deleting plans, and for their findings.

These tests also check who may open the plan pages.
"""

import json
import re
from dataclasses import replace
from pathlib import Path

import pytest
from django.core.files.uploadedfile import SimpleUploadedFile
from django.urls import reverse

from planner.engine import rules
from planner.engine.offers.schema import Offer, Option
from planner.models import Guest, Membership, Plan as PlanRow, Team, User
from planner.services.offers.storing import create_offer
from planner.services.plans.saving import create_plan, save_plan
from planner.services.plans.stored_plan import snapshot
from planner.web.parts.findings.findings import fold_findings
from planner.web.parts.findings.fix_links import PlanLinks
from planner.web.parts.forms import plan_file
from tests.conftest import PASSWORD
from tests.support.builders import EXAMPLES, a_node, a_plan, example

VALIDATION_REPORT = Path(__file__).parents[2] / "data" / "validation-report" / "windows-2016.htm"
NAMES = sorted(file.stem for file in EXAMPLES.glob("*.json"))
pytestmark = pytest.mark.django_db


@pytest.fixture
def stored(team, alice):
    def store(name="half-done-2019", **values):
        plan = example(name)
        return create_plan(team=team, plan=replace(plan, **values), by=alice)

    return store


def url(name, row, *more):
    return reverse(name, args=[row.code, *more])


def text(response):
    return response.content.decode()


def a_file(data, name="plan.json"):
    return SimpleUploadedFile(name, data)


def upload(web, team, data, name="plan.json"):
    return web.post(reverse("plan-from-file"), {"file": a_file(data, name), "team": team.pk})


def test_viewer_without_plans_sees_empty_state(web, alice):
    Membership.objects.filter(user=alice).update(role="viewer")

    page = text(web.get(reverse("plans")))

    assert "No plans yet" in page
    assert "<table" not in page


def test_plan_list_shows_verdict_and_next_step_of_plans_without_proposal(web, stored):
    half, broken = stored(), stored("broken-everything")

    page = web.get(reverse("plans"))

    ((group, number, lines),) = page.context["groups"]
    assert (group, number) == ("Action required", 2)
    steps = [(each.row.title, each.status.stage, each.step.title) for each in lines]
    assert steps == [
        (broken.title, "draft", "Resolve 20 findings"),
        (half.title, "draft", "Answer the open questions"),
    ]
    assert re.findall(r'data-verdict="(\w+)"', page.text) == ["not_buildable", "incomplete"]
    assert [line.stage for line in lines] == ["Design", "Design"]
    assert half.client_name in page.text


def test_plan_list_shows_both_project_stage_and_verdict(web, stored, alice):
    for row in (stored(), stored("broken-everything")):
        create_offer(row=row, offer=Offer(options=(Option(key="A", plan=str(row.code)),)), by=alice)

    page = web.get(reverse("plans"))

    ((_, _, lines),) = page.context["groups"]
    assert [line.stage for line in lines] == ["Draft proposal", "Draft proposal"]
    assert re.findall(r'data-verdict="(\w+)"', page.text) == ["not_buildable", "incomplete"]


def test_guest_sees_neither_project_stage_nor_price(web, sign_in, stored, mallory, alice):
    row = stored()
    create_offer(row=row, offer=Offer(options=(Option(key="A", plan=str(row.code)),)), by=alice)
    assert web.get(reverse("plans")).context["shows_prices"]
    assert "Proposal" in web.get(url("plan", row)).context["marks"]
    Guest.objects.create(plan=row, user=mallory, role="editor")
    Membership.objects.filter(user=mallory).delete()

    page = sign_in(mallory).get(reverse("plans"))

    ((group, _, (line,)),) = page.context["groups"]
    assert (group, line.status, line.price) == ("Other projects", None, "")
    assert not page.context["shows_prices"]
    assert "Proposal" not in sign_in(mallory).get(url("plan", row)).context["marks"]


@pytest.mark.parametrize(
    ("query", "shown"),
    [
        ("?q=branch", ["Branch office cluster (draft)"]),
        ("?q=acme", ["For Acme"]),
        ("?q=nothing+such", []),
        ("?verdict=supported", ["For Acme"]),
        ("?verdict=nonsense", ["For Acme", "Branch office cluster (draft)"]),
        ("?page=x", ["For Acme", "Branch office cluster (draft)"]),
    ],
)
def test_plan_list_filters_by_search_term_and_verdict(web, stored, query, shown):
    stored()
    client = example("fc-8node-2025").client
    stored("fc-8node-2025", title="For Acme", client=replace(client, name="Acme"))

    rows = web.get(reverse("plans") + query).context["page"].object_list

    assert [row.title for row in rows] == shown


def test_plan_list_shows_25_plans_per_page(web, team, alice):
    for number in range(26):
        create_plan(team=team, plan=a_plan(title=f"Plan {number}"), by=alice)

    first = web.get(reverse("plans")).context["page"].object_list
    second = web.get(reverse("plans") + "?page=2").context["page"].object_list

    assert (len(first), [row.title for row in second]) == (25, ["Plan 0"])


def test_plan_list_query_count_is_constant(
    web, stored, django_assert_num_queries, django_assert_max_num_queries
):
    stored()
    web.get(reverse("plans"))  # caches the values that the list shows
    with django_assert_max_num_queries(12) as queries:
        web.get(reverse("plans"))
    number = len(queries)
    stored()
    stored()
    web.get(reverse("plans"))
    with django_assert_num_queries(number):
        web.get(reverse("plans"))


def test_new_plan_form_creates_blank_plan(web, team):
    data = {"title": "New", "environment": "lab", "windows_server": "2022", "team": team.pk}

    answer = web.post(reverse("plan-new"), data)

    row = PlanRow.objects.get()
    assert answer.url == url("plan", row)
    assert snapshot(row) == a_plan(title="New", environment="lab", windows_server="2022")


def test_new_plan_form_rejects_blank_title(web, team):
    answer = web.post(reverse("plan-new"), {"title": " ", "team": team.pk})

    assert "<title>Error: New plan" in text(answer)
    assert '<a href="#id_title">Title: This field is required.</a>' in text(answer)
    assert not PlanRow.objects.exists()


def test_missing_file_error_links_to_file_field(web, team):
    page = text(web.post(reverse("plan-from-file"), {"team": team.pk}))

    assert '<a href="#id_file_file">Plan file: This field is required.</a>' in page
    assert page.count('id="id_file_file"') == 1


@pytest.mark.parametrize("name", NAMES)
def test_plan_created_from_example_equals_example(web, team, name):
    web.post(reverse("plan-from-example", args=[name]), {"team": team.pk})

    plan = example(name)
    assert snapshot(PlanRow.objects.get()) == plan


def test_creating_plan_from_unknown_example_returns_404(web, team):
    answer = web.post(reverse("plan-from-example", args=["nothing"]), {"team": team.pk})

    assert answer.status_code == 404


def test_user_cannot_create_plan_in_other_team(web, mallory):
    hers = Team.objects.get(name="Elsewhere")
    data = {"title": "N", "environment": "lab", "windows_server": "2022", "team": hers.pk}

    web.post(reverse("plan-new"), data)
    web.post(reverse("plan-from-example", args=[NAMES[0]]), {"team": hers.pk})
    upload(web, hers, (EXAMPLES / "article-fc.json").read_bytes())

    assert not PlanRow.objects.exists()


@pytest.mark.parametrize("name", NAMES)
def test_json_download_and_upload_round_trips_plan(web, team, stored, name):
    row = stored(name)
    answer = web.get(url("plan-json", row))

    made = upload(web, team, answer.content)

    assert answer["Content-Disposition"].startswith('attachment; filename="')
    assert made.status_code == 302
    copies = [snapshot(each) for each in PlanRow.objects.all()]
    assert len(copies) == 2
    assert copies[0] == copies[1]


@pytest.mark.parametrize(
    ("data", "name", "said"),
    [
        (b"", "plan.json", "empty"),
        (b"not json", "plan.json", "This file is not a plan."),
        (b"\xff\xfe", "plan.json", "The file is not valid UTF-8 text"),
        (b"%PDF-1.7 broken", "plan.pdf", "damaged"),
        (
            b'{"format": "cluster-plan/2"}',
            "plan.json",
            "“cluster-plan/1” for a plan, but is “cluster-plan/2”",
        ),
        (b"[" * 50 + b"]" * 50, "plan.json", "levels deep"),
    ],
)
def test_uploading_invalid_plan_file_shows_reason(web, team, data, name, said):
    answer = upload(web, team, data, name)

    assert "<title>Error: New plan" in text(answer)
    assert said in text(answer)
    assert not PlanRow.objects.exists()


def test_plan_file_errors_are_listed_with_json_paths(web, team):
    document = json.loads((EXAMPLES / "article-fc.json").read_text("utf-8"))
    document["nodes"][0]["memory_gib"] = "much"
    document["networks"][1]["vlan"] = 5000
    document["colour"] = "red"

    page = text(upload(web, team, json.dumps(document).encode()))

    assert "the file contains 3 errors" in page
    for place in ("nodes[0].memory_gib", "networks[1].vlan", "colour"):
        assert f"<code>{place}</code>" in page
    assert not PlanRow.objects.exists()


def test_oversized_plan_file_is_rejected_before_parsing(web, team, monkeypatch):
    monkeypatch.setattr(plan_file, "MAX_BYTES", 10)

    assert "larger than" in text(upload(web, team, b"x" * 11))
    assert "The file is not valid JSON" in text(upload(web, team, b"{" * 10))


def test_vm_list_uploaded_as_plan_is_recognized_and_rejected(web, team):
    page = text(upload(web, team, b"Name,vCPUs,Memory GB\nWEB01,2,8\n", "vms.csv"))

    assert "This file is a list of 1 VM, not a plan." in page
    assert not PlanRow.objects.exists()


def test_validation_report_uploaded_as_plan_is_recognized_and_rejected(web, team):
    page = text(upload(web, team, VALIDATION_REPORT.read_bytes(), "Report.htm"))

    assert "This file is a cluster validation report, not a plan." in page
    assert not PlanRow.objects.exists()


@pytest.mark.very_slow
@pytest.mark.parametrize("name", NAMES)
def test_every_finding_links_to_existing_field_anchor(web, stored, name):
    row = stored(name)
    plan = snapshot(row)
    pages = {}

    for fold in fold_findings(rules.check(plan).findings, PlanLinks(plan, row.code)):
        for each in fold.findings:
            page, _, anchor = each.url.partition("#")
            if page not in pages:
                pages[page] = text(web.get(page))
            assert not anchor or f'id="{anchor}"' in pages[page], (each.finding.subject, each.url)


def entries_of(findings_page):
    return [*findings_page.context["entries"], *findings_page.context["accepted"]]


@pytest.mark.parametrize("name", NAMES)
def test_findings_page_shows_every_finding(web, stored, name):
    row = stored(name)

    answer = web.get(url("plan-findings", row))

    folds = [fold for each in entries_of(answer) for fold in each.folds]
    findings = [each.finding for fold in folds for each in fold.findings]
    shown = [(str(each.level), each.rule.id, each.subject) for each in findings]
    found = [each for each in rules.check(snapshot(row)).findings if not each.missing]
    assert sorted(shown) == sorted((str(f.level), f.rule.id, f.subject) for f in found)


def acceptance(row, **values):
    finding = next(f for f in rules.check(snapshot(row)).findings if f.level == "risk")
    data = {"rule": finding.rule.id, "subject": finding.subject, "version": row.version}
    return {**data, "reason": "Known.\r\nAgreed.", "by": "Alice", **values}


def test_finding_can_be_accepted_and_acceptance_withdrawn(web, stored):
    row = stored()

    web.post(url("plan-findings-accept", row), acceptance(row))

    (accepted,) = snapshot(PlanRow.objects.get()).accepted
    assert (accepted.reason, accepted.by) == ("Known.\nAgreed.", "Alice")
    assert "Accepted by Alice" in text(web.get(url("plan-findings", row)))
    data = {"rule": accepted.rule, "subject": accepted.subject, "version": "2"}
    web.post(url("plan-findings-withdraw", row), data)
    assert snapshot(PlanRow.objects.get()).accepted == ()


@pytest.mark.parametrize("missing", ["reason", "by"])
def test_accepting_finding_requires_reason_and_name(web, stored, missing):
    row = stored()

    answer = web.post(url("plan-findings-accept", row), acceptance(row, **{missing: " "}))

    assert "<title>Error: Findings" in text(answer)
    assert snapshot(PlanRow.objects.get()).accepted == ()


def test_nonexistent_finding_cannot_be_accepted(web, stored):
    row = stored()

    web.post(url("plan-findings-accept", row), acceptance(row, rule="nodes.nothing-such"))

    assert snapshot(PlanRow.objects.get()).accepted == ()


def test_withdrawing_nonexistent_acceptance_returns_404(web, stored):
    row = stored()

    answer = web.post(url("plan-findings-withdraw", row), acceptance(row))

    assert answer.status_code == 404


def test_download_file_name_falls_back_for_non_ascii_title(web, stored):
    row = stored(title='集群 "../..\r\n')

    answer = web.get(url("plan-json", row))

    assert answer["Content-Disposition"] == 'attachment; filename="plan-revision-1.json"'


def test_plan_is_duplicated_only_after_confirmation(web, stored):
    row = stored()

    assert web.get(url("plan-duplicate", row)).status_code == 200
    assert PlanRow.objects.count() == 1
    web.post(url("plan-duplicate", row), {"whom": "same"})

    titles = sorted(PlanRow.objects.values_list("title", flat=True))
    assert titles == [row.title, f"{row.title} (copy)"]


def test_plan_is_soft_deleted_only_after_confirmation(web, stored):
    row = stored()

    assert web.get(url("plan-delete", row)).status_code == 200
    assert PlanRow.objects.count() == 1
    web.post(url("plan-delete", row))

    assert PlanRow.objects.get().deleted_at
    assert web.get(url("plan", row)).status_code == 404


def plan_routes(row):
    item = [row.code, "servers", "nodes", 1]
    yield from (
        (name, [row.code], methods)
        for name, methods in [
            ("plan", "get"),
            ("plan-delete", "get post"),
            ("plan-duplicate", "get post"),
            ("plan-findings", "get"),
            ("plan-findings-accept", "post"),
            ("plan-findings-withdraw", "post"),
            ("plan-documents", "get"),
            ("plan-servers", "get post"),
            ("plan-json", "get"),
            ("plan-pdf", "get"),
        ]
    )
    yield "plan-cluster-tab", [row.code, "quorum"], "get post"
    yield "plan-item", item, "get post"
    yield "plan-item-new", item[:3], "get post"
    yield "plan-item-copy", item, "post"
    yield "plan-item-remove", item, "get post"


def test_user_of_other_team_gets_404_on_plan_routes(client, stored, mallory):
    row = stored()
    client.force_login(mallory)

    answers = {
        (name, method): getattr(client, method)(reverse(name, args=args), {"version": 1})
        for name, args, methods in plan_routes(row)
        for method in methods.split()
    }

    assert {key: each.status_code for key, each in answers.items()} == dict.fromkeys(answers, 404)
    assert snapshot(PlanRow.objects.get()) == snapshot(row)


def test_viewer_gets_404_when_posting_to_plan_routes(client, stored, team):
    vera = User.objects.create_user("vera@example.org", PASSWORD)
    Membership.objects.create(team=team, user=vera, role=Membership.Role.VIEWER)
    row = stored()
    client.force_login(vera)

    answers = {
        name: client.post(reverse(name, args=args), {"version": 1})
        for name, args, methods in plan_routes(row)
        if "post" in methods
    }

    assert {name: each.status_code for name, each in answers.items()} == dict.fromkeys(answers, 404)
    assert snapshot(PlanRow.objects.get()) == snapshot(row)


def test_plan_routes_redirect_anonymous_user_to_sign_in(client, stored):
    row = stored()

    answers = [client.get(reverse(name, args=args)) for name, args, _ in plan_routes(row)]

    assert {each.status_code for each in answers} == {302}
    assert {each.url.partition("?")[0] for each in answers} == {reverse("account_login")}


def test_plan_pages_send_cache_control_no_store(web, stored):
    row = stored()

    for name, args, methods in plan_routes(row):
        if "get" in methods and name != "plan-pdf":
            assert "no-store" in web.get(reverse(name, args=args))["Cache-Control"], name


def test_html_in_plan_title_and_node_name_is_escaped(web, team, alice):
    evil = "<script>alert(1)</script>\"'{{ 1 }}"
    row = create_plan(team=team, plan=a_plan(a_node(evil), title=evil), by=alice)

    for name, args, methods in plan_routes(row):
        if "get" in methods and name not in ("plan-pdf", "plan-json"):
            assert "<script>alert" not in text(web.get(reverse(name, args=args))), name
    assert "<script>alert" not in text(web.get(reverse("plans")))


def test_removing_vm_changed_by_colleague_reports_conflict(web, stored, bob):
    row = stored()
    plan = snapshot(row)
    changed = replace(plan.vms[1], vcpus=63)
    theirs = replace(plan, vms=(plan.vms[0], changed, *plan.vms[2:]))
    save_plan(row=row, plan=theirs, version=1, by=bob)
    data = {"version": "1", "was": plan.vms[1].name, "references": "1"}

    answer = web.post(url("plan-item-remove", row, "requirements", "vms", 2), data, follow=True)

    assert "Bob edited the same item in the meantime." in text(answer)
    assert snapshot(PlanRow.objects.get()).vms == theirs.vms


@pytest.mark.parametrize("is_last", [False, True])
def test_copying_vm_merges_with_concurrent_removal(web, stored, bob, is_last):
    row = stored()
    plan = snapshot(row)
    save_plan(row=row, plan=replace(plan, vms=plan.vms[1:]), version=1, by=bob)
    number = len(plan.vms) if is_last else 1
    data = {"version": "1", "was": plan.vms[-1 if is_last else 1].name}

    web.post(url("plan-item-copy", row, "requirements", "vms", number), data)

    now = snapshot(PlanRow.objects.get()).vms
    assert (now[:-1], len(now)) == (plan.vms[1:], len(plan.vms))


@pytest.mark.parametrize(("count", "shown"), [(100, 100), (101, 100)])
def test_findings_page_shows_at_most_100_findings_per_rule(web, team, alice, count, shown):
    nodes = [a_node(f"A-NAME-FAR-TOO-LONG-{number}") for number in range(count)]
    row = create_plan(team=team, plan=a_plan(*nodes), by=alice)

    answer = web.get(url("plan-findings", row))

    folds = (fold for each in entries_of(answer) for fold in each.folds)
    (fold,) = [each for each in folds if each.rule.id == "identity.name-too-long"]
    assert ("and 1 more location" in text(answer)) == (count > shown)
    assert sum(f'id="f-{each.key}"' in text(answer) for each in fold.findings) == shown


def test_new_plan_page_lists_typical_examples_first_and_2008_r2_article_examples_last(web):
    page = text(web.get(reverse("plan-new")))

    names = re.findall(r'/plans/new/example/([\w-]+)/"', page)
    assert names[:7] == [
        "iscsi-2node-2025",
        "kept-host-2025",
        "running-2node-2022",
        "s2d-4node-2022",
        "two-rooms-2025",
        "iscsi-6node-2022",
        "fc-8node-2025",
    ]
    assert [name.startswith("article-") for name in names] == [False] * (len(names) - 3) + [
        True
    ] * 3
    assert page.count('<span class="muted">Windows Server 2008 R2</span>') == 3


def test_result_warns_when_windows_server_support_has_ended(web, stored):
    old, new = stored("article-3nic-iscsi"), stored("iscsi-2node-2025")

    assert "support for Windows Server 2008 R2 has ended" in text(
        web.get(url("plan-wizard-result", old))
    )
    assert "passes validation." in text(web.get(url("plan-wizard-result", new)))
