"""Tests for the findings panel on the page of a plan section.

They cover finding counts, capacity meters, the network diagram, open questions and accepting
findings.
"""

import json
from dataclasses import replace

import pytest
from django.urls import reverse
from django.utils.html import escape

from planner.engine import rules
from planner.engine.schema import AcceptedFinding, CapacityPolicy
from planner.models import Membership, Plan as PlanRow
from planner.services.plans.saving import create_plan, save_plan
from planner.services.plans.stored_plan import snapshot
from planner.web.parts.grid.section_page import MEMORY_RULES, QUESTIONS_SHOWN
from tests.support.builders import a_node, a_plan, a_vm, example
from tests.support.edits import edited
from tests.support.pages import form_data, markup, tab_url

LIVE = {"hx-request": "true"}
pytestmark = pytest.mark.django_db


@pytest.fixture
def stored(team, alice):
    def store(plan="broken-everything"):
        if isinstance(plan, str):
            plan = example(plan)
        return create_plan(team=team, plan=plan, by=alice)

    return store


def step_url(row, slug):
    return tab_url(row.code, slug)


def now():
    return snapshot(PlanRow.objects.get())


def panel_of(web, row, slug):
    return web.get(step_url(row, slug)).context


def acceptable(context):
    return next(fold for fold in context["folds"] if fold.to_accept)


def acceptance(row, fold, **values):
    subjects = [each.finding.subject for each in fold.to_accept]
    data = {"rule": fold.rule.id, "subject": subjects, "version": row.version}
    return {**data, "reason": "Known.", "by": "Eve", **values}


def test_panel_counts_findings_but_not_missing_values(web, stored):
    context = panel_of(web, stored(), "platform")

    counts = dict(context["counts"])
    assert context["questions"]
    assert rules.Level.UNKNOWN not in counts
    for level in rules.Level:
        of_level = [f for f in context["folds"] if f.level is level]
        number = sum(len(f.findings) for f in of_level)
        assert counts.get(level, 0) == number
    assert list(counts) == [level for level in rules.Level if level in counts]


def test_panel_lists_open_questions_apart_from_findings_and_collapses_those_over_the_limit(
    web, stored
):
    context = panel_of(web, stored("half-done-2019"), "nodes")

    assert all(fold.level is not rules.Level.UNKNOWN for fold in context["folds"])
    assert len(context["questions"]) == QUESTIONS_SHOWN
    assert len(context["more_questions"]) > 0


@pytest.mark.parametrize(("name", "said"), [("half-done-2019", False), ("fc-8node-2025", True)])
def test_panel_is_left_out_when_there_are_no_findings_or_questions(web, stored, name, said):
    page = web.get(step_url(stored(name), "networks")).content.decode()

    assert ('class="findings-list"' not in page) is said


def test_questions_due_at_later_project_stage_are_listed_separately_and_name_that_stage(
    web, stored
):
    plan = example("iscsi-2node-2025")
    nodes = tuple(replace(node, certification=None) for node in plan.nodes)

    page = web.get(step_url(stored(replace(plan, nodes=nodes)), "nodes"))

    assert page.context["questions"] == []
    assert "Values for later stages</summary>" in page.text
    where = " and ".join(node.name for node in plan.nodes).replace(" and ", ", ")
    assert f'certified?</a> <span class="muted">{where}</span>' in markup(page)
    assert '<span class="muted">(order)</span>' in markup(page)


@pytest.fixture
def sized(stored):
    """Return a stored plan with one 50 GiB VM and two nodes that each have 100 GiB for VMs."""
    nodes = [a_node(name, memory_gib=104) for name in ("HV01", "HV02")]
    capacity = CapacityPolicy(host_reserve_gib=4)
    vms = (a_vm(memory_gib=50, vcpus=2),)
    return stored(a_plan(*nodes, windows_server="2008r2", vms=vms, capacity=capacity))


def test_memory_meter_reflects_unsaved_input_without_saving(web, sized):
    url = reverse("plan-item", args=[sized.code, "requirements", "vms", 1])
    data = form_data(web.get(url))

    answer = web.post(url, {**data, "item-memory_gib": "101"}, headers=LIVE)

    page = answer.content.decode().replace("\u202f", " ")
    assert "101 GiB required, 100 GiB usable (1 GiB shortfall)" in page
    assert 'class="memory-over"' in page
    assert now().vms[0].memory_gib == 50


@pytest.mark.parametrize(
    ("slug", "metered"), [("nodes", True), ("vms", True), ("operation", True), ("quorum", False)]
)
def test_memory_meter_appears_only_in_sections_that_affect_memory(web, sized, slug, metered):
    page = web.get(step_url(sized, slug)).content.decode()

    assert ("memory-bar" in page) is metered


def test_finding_counts_are_announced_to_screen_readers_only_in_htmx_response(web, stored):
    row = stored()
    url = step_url(row, "platform")
    first = web.get(url)

    answer = web.post(url, form_data(first), headers=LIVE)

    said = '<p id="findings-said" hx-swap-oob="innerHTML">Findings: 3 blockers'
    assert said in answer.content.decode()
    assert first.content.decode().count('id="findings-said"') == 1
    assert "hx-swap-oob" not in first.content.decode()


def test_item_page_shows_only_findings_about_that_item(web, stored):
    row = stored()
    url = reverse("plan-item", args=[row.code, "requirements", "vms", 1])

    context = web.get(url).context

    name = snapshot(row).vms[0].name
    folds = [each for each in context["folds"] if each.rule.id not in MEMORY_RULES]
    subjects = {each.finding.subject for fold in folds for each in fold.findings}
    assert subjects
    assert all(f"{each}/".startswith(f"vms/{name}/") for each in subjects)
    assert context["elsewhere"] > 0


def test_two_findings_about_same_object_are_both_shown(web, stored):
    plan = example("broken-everything")
    plan = edited(plan, "nodes/HV02", windows_server="2012")  # Both are out of support.
    plan = edited(plan, "nodes/HV04", windows_server="2012r2")
    answer = web.get(step_url(stored(plan), "nodes"))

    folds = answer.context["folds"]
    double = [each for each in folds if len(each.places) == 1 and len(each.findings) > 1]
    messages = [finding.finding.message for each in double for finding in each.findings]
    assert len(messages) >= 2
    assert [each for each in messages if escape(each) not in answer.content.decode()] == []


def test_accepting_from_panel_saves_acceptance_and_triggers_recheck(web, stored):
    row = stored()
    fold = acceptable(panel_of(web, row, "platform"))

    answer = web.post(
        reverse("plan-findings-accept", args=[row.code]), acceptance(row, fold), headers=LIVE
    )

    assert answer.status_code == 204
    assert json.loads(answer["HX-Trigger"]) == {"change": {"target": "#answers"}}
    assert {(each.rule, each.by) for each in now().accepted} == {(fold.rule.id, "Eve")}
    page = web.get(step_url(row, "platform")).content.decode()
    assert "Accepted by Eve on" in page
    assert "Finding accepted." not in page


@pytest.mark.parametrize("missing", ["reason", "by"])
def test_acceptance_without_reason_or_name_returns_plain_text_error(web, stored, missing):
    row = stored()
    fold = acceptable(panel_of(web, row, "platform"))
    data = acceptance(row, fold, **{missing: " "})

    answer = web.post(reverse("plan-findings-accept", args=[row.code]), data, headers=LIVE)

    assert answer.status_code == 200
    assert answer.content.decode()
    assert "<" not in answer.content.decode()
    assert now().accepted == ()


def test_finding_about_unsaved_changes_cannot_be_accepted(web, stored):
    row = stored()
    fold = acceptable(panel_of(web, row, "platform"))
    data = acceptance(row, fold, subject="nodes/NOBODY")

    answer = web.post(reverse("plan-findings-accept", args=[row.code]), data, headers=LIVE)

    message = (
        "The finding was not accepted because it relates to unsaved changes. Save the page, then "
        "try again."
    )
    assert answer.content.decode() == message
    assert now().accepted == ()


def test_accepting_finding_just_accepted_by_colleague_shows_error_and_keeps_first_acceptance(
    web, stored, bob
):
    row = stored()
    context = panel_of(web, row, "platform")
    fold = next(f for f in context["folds"] if len(f.to_accept) == 1)
    theirs = AcceptedFinding(
        rule=fold.rule.id,
        subject=fold.first.finding.subject,
        reason="Mine.",
        by="Bob",
        on="2026-01-31",
    )
    save_plan(row=row, plan=replace(now(), accepted=(theirs,)), version=1, by=bob)

    answer = web.post(
        reverse("plan-findings-accept", args=[row.code]), acceptance(row, fold), headers=LIVE
    )

    assert (
        "Bob updated the accepted findings after you opened this page." in answer.content.decode()
    )
    assert now().accepted == (theirs,)


def test_accepting_without_javascript_redirects_back_to_section(web, stored):
    row = stored()
    fold = acceptable(panel_of(web, row, "platform"))
    data = acceptance(row, fold, back=step_url(row, "platform"))

    answer = web.post(reverse("plan-findings-accept", args=[row.code]), data)

    assert answer.url == step_url(row, "platform")
    assert now().accepted


def test_panel_links_to_finding_anchor_on_findings_page(web, stored):
    row = stored()
    fold = acceptable(panel_of(web, row, "platform"))
    anchor = f"#f-{fold.key}"

    page = web.get(step_url(row, "platform")).content.decode()
    review = web.get(reverse("plan-findings", args=[row.code])).content.decode()

    assert reverse("plan-findings", args=[row.code]) + anchor in page
    assert f'id="{anchor[1:]}"' in review


def test_notice_that_replaces_accept_button_keeps_its_element_id_for_keyboard_focus(web, stored):
    row = stored()
    context = panel_of(web, row, "platform")
    fold = next(f for f in context["folds"] if f.to_accept and len(f.places) == 1)
    page = markup(web.get(step_url(row, "platform")))

    web.post(reverse("plan-findings-accept", args=[row.code]), acceptance(row, fold), headers=LIVE)

    after = markup(web.get(step_url(row, "platform")))
    assert f'id="accept-{fold.key}">Accept finding</button>' in page
    assert f'id="accept-{fold.key}" tabindex="-1">Accepted by Eve' in after


def test_viewer_sees_panel_without_accept_form(stored, bob, sign_in):
    row = stored()
    Membership.objects.filter(user=bob).update(role=Membership.Role.VIEWER)

    page = sign_in(bob).get(step_url(row, "platform")).content.decode()

    assert "<h2>Findings</h2>" in page
    assert reverse("plan-findings-accept", args=[row.code]) not in page


@pytest.mark.parametrize("memory_gib", [64, 200])
@pytest.mark.parametrize("path", ["servers/", "servers/nodes/1/", "cluster/operation/"])
def test_memory_shortfall_in_the_chart_is_listed_as_a_finding(web, stored, path, memory_gib):
    nodes = (a_node(name, memory_gib=memory_gib) for name in ("HV01", "HV02"))
    row = stored(a_plan(*nodes, vms=(a_vm("App", count=30, memory_gib=8),)))

    context = web.get(f"/plans/{row.code}/{path}").context

    assert not context["meter"].bars[-1].fits
    assert MEMORY_RULES & {each.rule.id for each in context["folds"]}
