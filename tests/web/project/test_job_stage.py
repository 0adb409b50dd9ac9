"""Tests that every page, and every way to a fix, follows how far the job has come."""

from dataclasses import replace

import pytest
from django.urls import reverse

from planner.models import Plan as PlanRow, Project
from planner.services.offers.first_offer import create_first_offer
from planner.services.offers.options import add_option
from planner.services.plans.today import become_today
from planner.services.projects.plan_stage import plan_stage
from tests.second_week.person import Person
from tests.support.jobs import (
    RISK,
    STAGES,
    client_link,
    complete_steps,
    editing_guest,
    job_at,
    main_text,
    open_link,
    open_page,
    three_nic_plan,
)
from tests.support.projects import a_running_project, current_status, reloaded, with_node
from tests.support.stages import go_live, list_row, summaries
from tests.web.design.pages import Page, open_step, press, text_of

pytestmark = [pytest.mark.django_db, pytest.mark.usefixtures("module_cluster")]

NOTHING_BOUGHT = "Nothing has been bought"
PAGES = ("plan", "plan-findings", "plan-questions", "plan-wizard-result", "plan-documents")


@pytest.fixture(scope="module")
def module_cluster(module_team, module_stub_proposal_pdf):
    return job_at("operation", *module_team)


@pytest.fixture
def built(module_cluster, db):
    """A cluster in operation."""
    return reloaded(module_cluster)


def problem_titles(web, row):
    return open_page(web, "plan-findings", row).texts("//ul[@aria-label='Findings']/li/h2")


def warnings(page):
    return " ".join(page.texts("//main//*[contains(@class, 'alert-warning')]"))


def open_step_fix(web, row):
    return open_step(web, row, "networking").submit("Find a fix")


def with_setting_to_fix():
    plan = three_nic_plan()
    return replace(
        plan, storage=replace(plan.storage, mpio=replace(plan.storage.mpio, enabled=False))
    )


@pytest.mark.everyday
def test_fix_for_a_cluster_in_operation_is_a_change_and_the_risk_stays(web, built, alice):
    choices = open_page(web, "plan-findings", built).follow("Plan the fix")
    assert PlanRow.objects.count() == 1
    option = press(choices, "Plan these changes").row

    assert reloaded(built).version == built.version
    assert len(option.document.nodes[0].nics) > len(option.document.baseline.nodes[0].nics) == 3
    today = option.project.first_plan
    assert RISK in problem_titles(web, built)
    assert RISK in problem_titles(web, today)
    become_today(row=option, version=option.version, by=alice)
    assert RISK not in problem_titles(web, today)


def test_fixes_from_pages_that_stayed_open_do_not_rewrite_the_record(web, team, alice):
    row = job_at("built", team, alice)
    with_setting = job_at("built", team, alice, with_setting_to_fix())
    last_step = open_page(web, "plan-wizard-result", row)
    preview = open_page(web, "plan-findings", with_setting).follow("Fix")
    step = open_step_fix(web, row)
    step_review = step.submit("Apply the fix")
    for built in (row, with_setting):
        go_live(web, built)

    press(last_step, "Review the changes")
    press(preview, "Apply the fix")
    step.submit("Apply the fix")
    step_review.submit("Apply with the fix")

    assert [reloaded(built).version for built in (row, with_setting)] == [1, 1]


@pytest.mark.parametrize(
    ("stage", "warning"),
    [("accepted", "already accepted"), ("ordered", "already been ordered"), ("built", "has begun")],
)
def test_fix_after_an_acceptance_gets_a_review_on_every_route(web, team, alice, stage, warning):
    row = job_at(stage, team, alice)
    last_step, step = open_page(web, "plan-wizard-result", row), open_step_fix(web, row)

    reviews = [
        open_page(web, "plan-findings", row).follow("Fix"),
        press(last_step, "Review the changes"),
        step.submit("Apply the fix"),
    ]

    assert reloaded(row).version == row.version
    assert all(warning in warnings(review) for review in reviews)
    assert NOTHING_BOUGHT not in last_step.text + step.text
    assert not Person(alice).call("GET", f"plans/{row.code}/recommendation/").json()["notes"]
    press(reviews[0], "Apply the fix")
    assert RISK not in problem_titles(web, row)


def test_fix_in_the_wizard_applies_at_once_until_the_acceptance(web, team, alice):
    row = job_at("sent", team, alice)
    step = open_step_fix(web, row)

    assert NOTHING_BOUGHT in step.text
    assert not step.submit("Apply the fix").is_review
    assert RISK not in problem_titles(web, row)


def test_pages_of_a_cluster_in_operation_ask_for_no_earlier_stage(web, built, alice):
    pages = [open_page(web, route, built) for route in (*PAGES, "plan-order")]
    pages.append(open_link(client_link(built, alice, shows="all")))

    for page in pages:
        for outdated in ("can be built", "before the proposal", "before you order", "are due now"):
            assert outdated not in main_text(page).lower(), page.url
    assert "open question" not in main_text(pages[0])
    assert "in operation" in main_text(pages[-1])


@pytest.mark.parametrize("stage", ["built", "operation"])
def test_forms_say_that_they_correct_the_record_only_in_operation(web, team, alice, built, stage):
    row = built if stage == "operation" else job_at(stage, team, alice)

    forms = [open_step(web, row, "nodes"), open_page(web, "plan-servers", row)]

    change_url = reverse("plan-change", args=[row.code])
    for page in forms:
        assert ("correct the record" in page.text) is (stage == "operation")
        assert (change_url in page.tree.xpath("//main//a/@href")) is (stage == "operation")


def test_clients_link_shows_the_result_once_the_cluster_is_in_operation(team, alice, built):
    rows = (job_at("built", team, alice), built)

    before, after = (open_link(client_link(row, alice)).texts("//h2") for row in rows)

    assert "What happens next" in before
    assert "What happens next" not in after


def test_recorded_work_advances_a_job_without_a_proposal(web, team, alice):
    row = job_at("design", team, alice)

    complete_steps(row, alice, slice(1))

    assert "has begun" in warnings(open_page(web, "plan-findings", row).follow("Fix"))
    assert "Finish the build" in text_of(list_row(web, row))
    assert "can be built" in open_page(web, "plan-wizard-result", row).text

    complete_steps(row, alice, slice(1, None))

    assert open_page(web, "plan-wizard-result", row).texts("//h1") == ["The cluster has been built"]
    assert "Create a proposal" not in text_of(list_row(web, row))
    go_live(web, row)
    assert current_status(row).stage == "operation"


def test_build_is_open_again_when_an_edit_adds_steps(web, team, alice):
    row = job_at("design", team, alice)
    complete_steps(row, alice)
    assert "has been built" in open_page(web, "plan-wizard-result", row).text

    open_step(web, row, "nodes").apply(nodes=4)

    assert "has been built" not in open_page(web, "plan-wizard-result", row).text


def test_draft_proposal_does_not_take_back_a_build(web, team, alice):
    row = job_at("design", team, alice)
    complete_steps(row, alice)

    create_first_offer(row=reloaded(row), by=alice)

    assert open_page(web, "plan-wizard-result", row).texts("//h1") == ["The cluster has been built"]


def test_desk_checks_leave_a_proposal_that_awaits_an_answer_at_its_stage(web, team, alice):
    row = job_at("sent", team, alice)

    complete_steps(row, alice, slice(2))

    assert not warnings(open_page(web, "plan-findings", row).follow("Fix"))
    assert "Decision from Fabrikam Dental" in text_of(list_row(web, row))


def test_option_that_was_never_built_needs_nothing(web, team, alice):
    edits = (with_node("HD-HV1", memory_gib=768), with_node("HD-HV2", memory_gib=768))
    _, chosen, other = a_running_project(team, alice, *edits)

    become_today(row=chosen, version=chosen.version, by=alice)

    for route in PAGES:
        text = main_text(open_page(web, route, other)).lower()
        assert "before the handover" not in text, route
        assert "to answer before" not in text, route
        assert "has been built" not in text, route
    assert open_page(web, "plan", other).texts("//h1") == ["Continue working in Today"]


def test_guests_pages_and_fixes_are_the_same_at_every_stage_of_the_sale(team, alice):
    seen = []
    for stage in STAGES[1:-1]:
        row = job_at(stage, team, alice)
        guest = editing_guest(row)
        pages = [open_page(guest, route, row) for route in PAGES[1:-1]]
        pages.append(pages[0].follow("Fix"))
        pages.append(press(pages[2], "Review the changes"))
        pages.append(open_step_fix(guest, row).submit("Apply the fix"))
        assert pages[-1].is_review
        assert reloaded(row).version == row.version
        checks = summaries(guest, row)["checks"]
        link = open_link(client_link(row, alice, shows="all"))
        seen.append([checks, link.texts("//p[@class='shared-verdict']"), *map(main_text, pages)])

    assert all(texts == seen[0] for texts in seen)


@pytest.mark.everyday
def test_guest_sees_a_cluster_in_operation_and_gets_no_fix(web, team, alice):
    built = job_at("operation", team, alice, with_setting_to_fix())
    guest = editing_guest(built)
    members_preview = open_page(web, "plan-findings", built).follow("Plan the fix")

    pages = [open_page(guest, route, built) for route in PAGES]
    pages += [open_step(guest, built, slug) for slug in ("storage", "networking")]
    correction = {"version": built.version, "correct": ""}
    guest.post(members_preview.url, correction)

    assert "In operation" in main_text(pages[0])
    for page in pages:
        labels = page.texts("//main//a | //main//button")
        assert not [label for label in labels if "fix" in label or "Enable MPIO" in label], page.url
        assert "Plan a change" not in labels
    assert reloaded(built).version == built.version


def test_plan_a_change_asks_first_and_then_shows_the_tasks(web, built):
    choices = open_page(web, "plan", built).follow("Plan a change")
    press(choices, "Plan these changes")

    assert choices.texts("//h1") == ["What should change?"]
    assert {"Replace the servers", "Add a node"} <= set(
        choices.texts("//label[@class='wish']/span")
    )
    assert PlanRow.objects.count() == Project.objects.count() == 1

    answer = {"version": built.version, "add_nodes": "1"}
    tasks = Page(web, web.post(choices.path, answer, follow=True))

    assert len(tasks.row.document.nodes) == 4
    assert tasks.response.context["work"].tasks
    with_advice = open_page(web, "plan-wizard-result", tasks.row, recommended=1)
    assert with_advice.response.context["lines"]
    assert with_advice.tree.xpath("//*[contains(@class, 'tasks')]//a")


@pytest.mark.parametrize("data", [{}, {"planned": "other"}])
def test_plan_a_change_opens_the_change_that_exists(web, built, data):
    url = reverse("plan-change", args=[built.code])
    first = {"version": built.version, "add_nodes": "1"}
    option = Page(web, web.post(url, first, follow=True)).row

    again = Page(web, web.post(url, data, follow=True))

    assert again.row == option
    assert option.project.plans.count() == 2


@pytest.mark.parametrize("desk_checks", [0, 1])
def test_option_that_was_not_built_never_goes_into_operation(web, team, alice, desk_checks):
    unbuilt = job_at("design", team, alice)
    built = add_option(row=unbuilt, by=alice)
    complete_steps(unbuilt, alice, slice(desk_checks))
    complete_steps(built, alice)
    project_count = Project.objects.count()

    go_live(web, built)
    web.post(reverse("plan-change", args=[unbuilt.code]), {"planned": "other"})

    assert plan_stage(reloaded(built)).is_in_operation
    assert plan_stage(reloaded(unbuilt)).is_not_chosen
    assert Project.objects.count() == project_count
    assert "in operation" not in main_text(open_link(client_link(unbuilt, alice, "design")))
    assert open_page(web, "plan", unbuilt).follow("Open option B").row == built
    change = open_page(web, "plan-proposal", unbuilt).follow("Plan a change")
    assert (change.row, change.texts("//h1")) == (built, ["What should change?"])


def test_next_change_starts_from_the_option_that_became_today(web, team, alice):
    edits = (with_node("HD-HV1", memory_gib=size) for size in (768, 1024))
    today, chosen, other = a_running_project(team, alice, *edits)
    complete_steps(other, alice, slice(1))

    become_today(row=chosen, version=chosen.version, by=alice)

    assert "Plan a change" in open_page(web, "plan", chosen).texts("//main//a")
    for row in (today, chosen, other):
        change = open_page(web, "plan-proposal", row).follow("Plan a change")
        assert (change.row, change.texts("//h1")) == (today, ["What should change?"])


def test_desk_check_leaves_the_way_to_send_a_draft(web, team, alice):
    row = job_at("design", team, alice)
    create_first_offer(row=row, by=alice)

    complete_steps(row, alice, slice(1))

    send = open_page(web, "plan", row).follow("Review and send")
    assert send.path == reverse("plan-proposal-send", args=[row.code])


def test_change_can_be_declined_and_reconsidered_in_operation(web, built):
    def object_with(page, name):
        (key,) = page.tree.xpath(f"//button[@name='{name}']/@value")
        form = page.tree.get_element_by_id("objections")
        return Page(web, web.post(form.action, dict(form.form_values()) | {name: key}, follow=True))

    def changes(page):
        return page.texts("//ol[@aria-label='Recommended changes']/li//b")

    first = open_page(web, "plan-change", built)

    declined = object_with(first, "decline")
    again = object_with(declined, "reconsider")

    assert declined.path == again.path == first.path
    assert changes(declined) != changes(first) == changes(again)


@pytest.mark.parametrize("stage", ["accepted", "ordered", "operation"])
def test_send_counts_the_questions_that_are_due_next(web, team, alice, built, stage):
    row = built if stage == "operation" else job_at(stage, team, alice)

    due = open_page(web, "plan-questions", row).response.context
    on_send = open_page(web, "plan-proposal-send", row).response.context["due_questions"]

    assert len(on_send) == due["due_count"]
