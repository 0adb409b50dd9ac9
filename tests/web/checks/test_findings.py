"""Tests for the Findings page: level filters, open questions and accepting findings."""

from dataclasses import replace
from uuid import uuid4

import pytest
from django.urls import reverse

from planner.engine import rules
from planner.engine.rules import Level
from planner.engine.rules.causes import group_by_cause
from planner.engine.schema import AcceptedFinding
from planner.models import Membership, Plan as PlanRow
from planner.services.plans.saving import create_plan, save_plan
from planner.services.plans.stored_plan import snapshot
from planner.web.parts.findings.findings import fold_findings
from planner.web.parts.findings.fix_buttons import fix_buttons_for
from planner.web.parts.findings.fix_links import PlanLinks
from planner.web.parts.findings.question_list import form_topics
from tests.support.builders import a_nic, a_node, a_plan, example
from tests.support.pages import form_data, forms_of, texts

pytestmark = pytest.mark.django_db


@pytest.fixture
def stored(team, alice):
    def store(name="broken-everything", **values):
        plan = example(name)
        return create_plan(team=team, plan=replace(plan, **values), by=alice)

    return store


def url(name, row, query=""):
    return reverse(name, args=[row.code]) + query


def findings_of(row):
    return [each for each in rules.check(snapshot(row)).findings if not each.missing]


def shown(answer):
    """Return every finding that the page lists."""
    entries = [*answer.context["entries"], *answer.context["accepted"]]
    folds = [fold for each in entries for fold in each.folds]
    return [each.finding for fold in folds for each in fold.findings]


def keys(findings):
    return sorted((str(f.level), f.rule.id, f.subject, f.message) for f in findings)


@pytest.mark.parametrize("level", [each for each in Level if each is not Level.UNKNOWN])
def test_level_filter_shows_only_problems_of_that_level(web, stored, level):
    row = stored()

    answer = web.get(url("plan-findings", row, f"?level={level}"))

    findings = findings_of(row)
    groups = group_by_cause(snapshot(row), findings).values()
    assert keys(shown(answer)) == keys(f for e in groups for f in e if e[0].level is level)


@pytest.mark.parametrize("query", ["", "?level=nothing", "?level="])
def test_missing_or_invalid_level_filter_shows_all_findings(web, stored, query):
    row = stored()

    answer = web.get(url("plan-findings", row, query))

    assert keys(shown(answer)) == keys(findings_of(row))


def test_level_filter_without_matches_shows_empty_state(web, stored):
    answer = web.get(url("plan-findings", stored("fc-8node-2025"), "?level=blocker"))

    assert "There are no findings at this level." in answer.content.decode()


def test_filter_for_accepted_findings_shows_who_accepted_each_and_why(web, stored):
    row = stored()
    finding = next(f for f in findings_of(row) if f.level == "risk")
    given = AcceptedFinding(
        rule=finding.rule.id, subject=finding.subject, reason="Agreed.", by="Eve", on="2026-01-31"
    )
    row = save_plan(
        row=row, plan=replace(snapshot(row), accepted=(given,)), version=1, by=row.changed_by
    )

    answer = web.get(url("plan-findings", row, "?level=accepted"))

    assert {(f.rule.id, f.subject) for f in shown(answer)} == {(finding.rule.id, finding.subject)}
    assert "Accepted by Eve on 31 January 2026: Agreed." in answer.content.decode()


@pytest.mark.parametrize("name", ["", "half-done-2019", "broken-everything", "article-fc"])
def test_every_missing_value_belongs_to_a_topic_of_the_questions_page(name):
    plan = example(name) if name else a_plan(a_node())
    missing = [each for each in rules.check(plan).all_findings if each.level is Level.UNKNOWN]

    topics = form_topics(plan, missing, PlanLinks(plan, uuid4()))

    assert keys(each for topic in topics for each in topic.findings) == keys(missing)


def test_fix_for_an_open_question_is_previewed_and_stays_selected(web, stored):
    row = stored("half-done-2019")
    plan = snapshot(row)
    topics = form_topics(plan, rules.check(plan).all_findings, PlanLinks(plan, row.code))
    topic = next(each for each in topics if fix_buttons_for(each.findings, plan))
    question = web.get(url("plan-questions", row), {"q": topic.slug})
    token = question.context["offers"][0].token

    preview = web.get(url("plan-findings", row), {"fix": token})

    assert reverse("rule", args=[topic.rules[0].id]) in question.text
    assert preview.context["result"].done
    assert form_data(preview, "fixes")["fix"] == [token]


def accept(web, row, fold, subjects, **values):
    data = {"rule": fold.rule.id, "subject": subjects, "version": row.version}
    return web.post(
        url("plan-findings-accept", row), {**data, "reason": "Known.", "by": "Eve", **values}
    )


def a_fold(row, level, places):
    found = fold_findings(findings_of(row), PlanLinks(snapshot(row), row.code))
    return next(f for f in found if f.level == level and len(f.to_accept) >= places)


@pytest.fixture
def alike(team, alice):
    """Return a stored plan in which one rule reports a finding for each of three nodes."""
    nics = (a_nic("NIC1", speed_gbps=0.1),)
    nodes = [a_node(f"HV0{number}", nics=nics) for number in (1, 2, 3)]
    return create_plan(team=team, plan=a_plan(*nodes), by=alice)


def test_selected_findings_of_one_rule_are_accepted_together(web, alike):
    fold = next(
        f
        for f in fold_findings(findings_of(alike), PlanLinks(snapshot(alike), alike.code))
        if len(f.to_accept) == 3
    )
    first, second, third = (each.finding.subject for each in fold.to_accept)

    answer = accept(web, alike, fold, [first, third])

    assert answer.url == url("plan-findings", alike)
    accepted = snapshot(PlanRow.objects.get()).accepted
    assert [each.subject for each in accepted] == [first, third]
    assert {(each.reason, each.by) for each in accepted} == {("Known.", "Eve")}
    left = a_fold(PlanRow.objects.get(), str(fold.level), 1)
    assert second in [each.finding.subject for each in left.to_accept]


def test_blocker_cannot_be_accepted(web, stored):
    row = stored()
    blocker = next(f for f in findings_of(row) if f.level == "blocker")
    data = {"rule": blocker.rule.id, "subject": blocker.subject, "version": 1}

    answer = web.post(
        url("plan-findings-accept", row), {**data, "reason": "x", "by": "Eve"}, follow=True
    )

    assert "Blockers cannot be accepted" in answer.content.decode()
    assert snapshot(PlanRow.objects.get()).accepted == ()


def test_accept_form_is_hidden_for_blockers(web, stored):
    row = stored()

    blockers = web.get(url("plan-findings", row, "?level=blocker")).content.decode()
    risks = web.get(url("plan-findings", row, "?level=risk")).content.decode()

    address = url("plan-findings-accept", row)
    assert (address in blockers, address in risks) == (False, True)


def test_accepting_finding_redirects_back_to_filtered_list(web, stored):
    row = stored()
    fold = a_fold(row, "risk", 1)
    page = url("plan-findings", row, "?level=risk")
    forms = forms_of(web.get(page))
    (back,) = next(data["back"] for _, action, data, _ in forms if action.endswith("/accept/"))

    answer = accept(web, row, fold, fold.first.finding.subject, back=back)

    assert back.partition("#")[0] == page
    assert answer.url == back


@pytest.mark.parametrize("back", ["https://example.com/", "//example.com/", "/plans/", "x", ""])
def test_accepting_finding_ignores_back_url_outside_plan(web, stored, back):
    row = stored()
    fold = a_fold(row, "risk", 1)

    answer = accept(web, row, fold, fold.first.finding.subject, back=back)

    assert answer.url == url("plan-findings", row)


def test_accepting_finding_ignores_back_url_of_other_plan(web, stored):
    row, other = stored(), stored("article-fc")
    fold = a_fold(row, "risk", 1)

    answer = accept(web, row, fold, fold.first.finding.subject, back=url("plan", other))

    assert answer.url == url("plan-findings", row)


def test_viewer_cannot_accept_findings(stored, bob, sign_in):
    row = stored()
    Membership.objects.filter(user=bob).update(role=Membership.Role.VIEWER)
    web = sign_in(bob)
    fold = a_fold(row, "risk", 1)

    page = web.get(url("plan-findings", row)).content.decode()

    assert url("plan-findings-accept", row) not in page
    assert accept(web, row, fold, fold.first.finding.subject).status_code == 404


def test_page_opens_with_the_verdict_and_a_count_that_matches_the_list(stored, sign_in, alice):
    page = sign_in(alice).get(url("plan-findings", stored()))

    blockers = texts(page, "//ul[@aria-label='Findings']/li[@data-level='blocker']")
    assert texts(page, "//h1") == [f"{len(blockers)} blockers prevent the build"]
    assert page.text.count('class="badge-verdict"') == 1
    assert page.text.index('class="badge-verdict"') < page.text.index('class="entries"')
