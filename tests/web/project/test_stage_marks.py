"""The header, the home page and Plans show the same marks, and every tick is earned."""

import datetime
from dataclasses import replace

import pytest
import time_machine
from django.urls import reverse
from django.utils import timezone

from planner.engine.designer.quick_start import quick_start
from planner.engine.documents.build_progress import step_progress
from planner.engine.rules import Level
from planner.engine.schema import AcceptedFinding
from planner.models import Plan as PlanRow, StepRecord
from planner.services.offers.options import add_option
from planner.services.plans.saving import create_plan
from planner.services.projects.stages import set_closed
from tests.support.builders import example
from tests.support.jobs import (
    STAGES,
    complete_steps,
    editing_guest,
    job_at,
    main_text,
    open_page,
    three_nic_plan,
)
from tests.support.orders import Order
from tests.support.projects import a_running_project, reloaded, save, with_node
from tests.support.stages import (
    go_live,
    header_marks,
    list_group,
    list_row,
    mark_as_ordered,
    marks,
    pass_tests,
    publish_plan,
    submit,
    summaries,
    two_clusters,
    upload_report,
)
from tests.web.design.pages import text_of, visit

pytestmark = pytest.mark.usefixtures("stub_proposal_pdf")


@pytest.fixture
def sound(team, alice):
    """A design without a fault, whose questions before the proposal are answered."""
    plan = replace(quick_start({"client": "Northwind", "nodes": 2}), assumed=())
    return create_plan(team=team, plan=plan, by=alice)


@pytest.mark.parametrize(
    ("stage", "expected"),
    [
        ("design", ["ahead", "ahead", "ahead", "ahead"]),
        ("sent", ["current", "ahead", "ahead", "ahead"]),
        ("accepted", ["done", "current", "ahead", "ahead"]),
        ("ordered", ["done", "done", "ahead", "ahead"]),
        ("built", ["done", "done", "done", "current"]),
        ("operation", ["done", "done", "done", "passed"]),
    ],
)
def test_header_lists_six_stages_with_their_marks(web, team, alice, stage, expected):
    shown = marks(web, job_at(stage, team, alice))

    assert list(shown) == ["design", "checks", "proposal", "order", "build", "handover"]
    assert list(shown.values()) == ["done", "risk", *expected]


def test_design_has_no_tick_during_the_first_run_and_neither_has_checks(web, alice, sound):
    assert [marks(web, sound)[stage] for stage in ("design", "checks")] == ["done", "done"]

    PlanRow.objects.filter(pk=sound.pk).update(unvisited_steps=["addresses"])
    assert [marks(web, sound)[stage] for stage in ("design", "checks")] == ["current", "ahead"]

    complete_steps(sound, alice, slice(1))
    assert marks(web, sound)["design"] == "passed"


def test_blocked_design_has_no_tick(web, team, alice):
    shown = marks(web, job_at("design", team, alice, example("broken-everything")))

    assert (shown["design"], shown["checks"]) == ("blocker", "blocker")


def test_due_questions_get_a_question_mark_and_the_count_of_their_page(web, team, alice):
    row = job_at("design", team, alice, quick_start({"client": "Northwind"}))

    assert marks(web, row)["checks"] == "unknown"
    assert summaries(web, row)["checks"].startswith("3 questions")
    assert open_page(web, "plan-questions", row).texts("//h1")[0].startswith("3 questions")


def test_accepted_risk_is_not_open_until_its_acceptance_lapses(web, team, alice):
    row = job_at("design", team, alice, replace(three_nic_plan(), assumed=()))
    until = timezone.localdate().isoformat()
    accepted = tuple(
        AcceptedFinding(
            rule=risk.rule.id, subject=risk.subject, by="Jo", reason="Cost", until=until
        )
        for risk in row.run_rules().at(Level.RISK)
    )
    save(row, alice, lambda plan: replace(plan, accepted=accepted))
    assert marks(web, row)["checks"] == "done"

    with time_machine.travel(timezone.now() + datetime.timedelta(days=2)):
        web.force_login(alice)
        assert marks(web, row)["checks"] == "risk"


def test_publishing_for_the_build_is_no_acceptance_by_the_client(web, team, alice):
    row = job_at("sent", team, alice)

    publish_plan(row, alice)

    assert marks(web, row)["proposal"] == "current"


@pytest.mark.everyday
def test_build_has_a_tick_only_while_no_step_is_open(web, alice, sound):
    complete_steps(sound, alice, slice(-1))
    shown = marks(web, sound)
    assert [shown[stage] for stage in ("proposal", "order", "build")] == [
        "passed",
        "passed",
        "current",
    ]

    complete_steps(sound, alice, slice(-1, None))
    last = step_progress(sound.document, [])[-1].tasks[-1]
    sound.step_records.filter(key=last.key).update(result=StepRecord.Result.SKIPPED)
    assert marks(web, sound)["build"] == "done"

    node = sound.document.nodes[0].name
    save(sound, alice, with_node(node, serial="CZ1"))
    sound.step_records.filter(node=node).delete()
    assert marks(web, sound)["build"] == "current"


def test_first_validation_report_does_not_end_the_build(web, team, alice):
    row = job_at("ordered", team, alice)
    complete_steps(row, alice, slice(30))

    upload_report(row, alice)

    assert marks(web, row)["build"] == "current"
    assert open_page(web, "plan", row).follow("Continue with the steps").step == "progress"


def test_handover_needs_operation_a_passed_report_and_every_test(web, team, alice):
    row = job_at("operation", team, alice)
    assert "validation report" in summaries(web, row)["handover"]

    upload_report(row, alice)
    pass_tests(row, alice, slice(-1))
    assert marks(web, row)["handover"] == "passed"
    assert "1 open test" in summaries(web, row)["handover"]

    pass_tests(row, alice)
    assert marks(web, row)["handover"] == "done"

    upload_report(row, alice, failed=True)
    assert marks(web, row)["handover"] == "passed"


def test_half_built_cluster_in_operation_has_no_tick_for_its_build(web, alice, sound):
    complete_steps(sound, alice, slice(3))

    go_live(web, sound)

    assert marks(web, sound)["build"] == "passed"
    assert summaries(web, sound)["build"].startswith("3 of ")


def test_option_that_was_not_built_has_no_marks_of_the_work(web, alice, sound):
    other = add_option(row=sound, by=alice)
    complete_steps(other, alice)
    mark_as_ordered(open_page(web, "plan-order", other))

    shown = header_marks(open_page(web, "plan", sound))

    assert {shown[stage] for stage in ("proposal", "order", "build", "handover")} == {"passed"}
    assert marks(web, other)["order"] == marks(web, other)["build"] == "done"


def test_today_has_no_stages_of_work_and_its_change_has_all(web, team, alice):
    running = example("running-2node-2022")
    today, change = a_running_project(
        team, alice, with_node("NW-HV1", memory_gib=768), today=running
    )
    Order(change, alice).publish()

    assert list(header_marks(open_page(web, "plan", today))) == ["design", "checks", "documents"]
    assert header_marks(open_page(web, "plan-proposal-send", change)) == marks(web, change)


@pytest.mark.everyday
def test_guest_learns_nothing_about_the_sale(team, alice):
    seen = []
    for stage in STAGES[:4]:
        row = job_at(stage, team, alice)
        guest = editing_guest(row)
        pages = ("plan", "plan-order", "plan-handover", "plan-steps")
        texts = [main_text(open_page(guest, route, row)) for route in pages[:3]]
        seen.append((marks(guest, row), text_of(list_row(guest, row)), texts))

    assert "proposal" not in seen[0][0]
    assert all(later == seen[0] for later in seen[1:])


def test_guest_sees_that_the_cluster_is_in_operation_but_not_since_when(team, alice):
    row = job_at("operation", team, alice)
    guest = editing_guest(row)

    assert summaries(guest, row)["handover"].startswith("In operation,")
    assert open_page(guest, "plan-handover", row).texts("//h1") == ["The cluster is in operation"]
    assert marks(guest, row)["order"] == "neutral"


@pytest.mark.parametrize("stage", STAGES)
def test_home_page_is_short_and_starts_with_the_next_step(web, team, alice, stage):
    page = open_page(web, "plan", job_at(stage, team, alice, quick_start({"client": "Northwind"})))
    (main,) = page.tree.xpath("//main")
    assert main.xpath(".//*[@aria-label='Cluster']//svg")
    folded = ".//svg | .//*[@popover] | .//details/*[not(self::summary)]"
    for element in main.xpath(f"{folded} | .//*[@class='visually-hidden']"):
        element.drop_tree()

    controls = main.xpath(".//a | .//button | .//summary")

    assert len(text_of(main).split()) <= 130
    assert len(controls) <= 15
    assert "btn-primary" in controls[0].get("class")


def test_checks_has_a_bar_without_numbers_that_leads_on_to_the_proposal(web, sound):
    page = open_page(web, "plan-findings", sound)
    assert page.texts("//nav[contains(@class, 'is-unnumbered')]//b") == [
        "Findings",
        "Open questions",
        "Failures",
        "Capacity",
    ]

    for title in ("Open questions", "Failures", "Capacity", "Proposal"):
        page = page.follow(f"Next: {title}")

    assert "/proposal/" in page.path


def test_build_opens_on_steps_during_the_build(web, alice, sound):
    assert open_page(web, "plan", sound).follow("Build").step == "documents"

    complete_steps(sound, alice, slice(1))

    assert open_page(web, "plan", sound).follow("Build").step == "progress"


def test_plans_has_one_search_box_that_offers_the_search_in_the_plans(web, sound):
    page = visit(web, "/plans/", q="10.0.0.11")

    assert len(page.tree.xpath("//input[@type='search']")) == 1
    assert page.follow("Search the plans").url.endswith("q=10.0.0.11")


def test_plans_shows_a_verdict_unless_it_is_supported_without_a_risk(web, team, alice, sound):
    risky = job_at("design", team, alice)

    assert not list_row(web, sound).find_class("badge-verdict")
    assert list_row(web, risky).find_class("badge-verdict")


def test_plans_says_closed_instead_of_sent(web, team, alice):
    sent = job_at("sent", team, alice)
    assert text_of(list_row(web, sent).find_class("line-state")[0]) == "Sent"

    set_closed(row=reloaded(sent), is_closed=True, by=alice)

    assert text_of(list_row(web, sent).find_class("line-state")[0]) == "Closed"


def test_whoever_has_the_next_step_decides_the_group(web, team, alice):
    row = job_at("sent", team, alice)
    assert list_group(web, row) == "Waiting on others"

    Order(row, alice).revise(discount_percent=5)

    assert list_group(web, row) == "Action required"


def test_order_waits_on_the_supplier_until_the_delivery_date(web, team, alice):
    row = job_at("ordered", team, alice, example("iscsi-2node-2025"))
    assert list_group(web, row) == "Waiting on others"

    with time_machine.travel(timezone.now() + datetime.timedelta(days=200)):
        web.force_login(alice)
        assert list_group(web, row) == "Action required"


def mark_ordered(web, row):
    return mark_as_ordered(open_page(web, "plan-order", row))


def test_order_is_no_acceptance_and_guest_learns_only_that_an_option_was_chosen(web, alice, sound):
    other = add_option(row=sound, by=alice)
    guest = editing_guest(sound)

    mark_ordered(web, other)

    assert reloaded(sound).project.accepted is None
    text = main_text(open_page(guest, "plan", sound)).lower()
    assert "another option was chosen" in text
    assert not [word for word in ("option b", "ordered", "accepted") if word in text]


def test_tick_for_the_order_stays_with_the_option_that_was_ordered(web, alice, sound):
    other = add_option(row=sound, by=alice)

    def ticked():
        shown = {row: header_marks(open_page(web, "plan", row)) for row in (sound, other)}
        return [row for row in shown if shown[row]["order"] == "done"]

    page = mark_ordered(web, sound)
    assert ticked() == [sound]

    submit(page, "Undo")
    mark_ordered(web, other)
    assert ticked() == [other]


def test_closing_a_project_does_not_answer_its_questions(web, team, alice):
    row = job_at("ordered", team, alice, quick_start({"client": "Northwind"}))

    set_closed(row=row, is_closed=True, by=alice)

    assert marks(web, row)["checks"] == "passed"


def test_as_built_version_of_a_former_client_finishes_nothing(web, alice, sound):
    publish_plan(sound, alice, "as_built")
    assert marks(web, sound)["build"] == "passed"

    def for_wingtip(plan):
        return replace(plan, client=replace(plan.client, name="Wingtip"))

    save(sound, alice, for_wingtip, client_change="different")

    assert marks(web, sound)["build"] == "ahead"
    assert "Published as version" not in open_page(web, "plan-handover", sound).text


def test_proposal_that_follows_the_order_can_still_be_sent(web, alice, sound):
    mark_ordered(web, sound)
    Order(sound, alice).publish()

    submit(open_page(web, "plan", sound), "I sent the PDF myself")

    assert text_of(list_row(web, sound).find_class("line-state")[0]) == "Sent"


def test_plans_opens_the_cluster_that_has_a_problem(web, team, alice):
    _, dmz = two_clusters(team, alice)

    save(dmz, alice, with_node("HV02", windows_server="2016"))

    assert marks(web, dmz)["checks"] == "unsupported"
    assert list_row(web, dmz).find_class("badge-verdict")


@pytest.mark.everyday
def test_design_gets_its_tick_after_the_wizards_last_step(web):
    first = visit(web, reverse("wizard"))

    last = first.submit(client="Wingtip").continue_to("build-plan")

    assert header_marks(last)["design"] == "done"


def test_late_delivery_is_our_turn_until_its_dates_are_published(web, team, alice):
    order = Order(job_at("ordered", team, alice, example("iscsi-2node-2025")), alice)

    order.revise(delivery_on=(timezone.localdate() + datetime.timedelta(days=200)).isoformat())
    assert list_group(web, order.row) == "Action required"

    order.send()
    assert list_group(web, order.row) == "Waiting on others"


def test_sign_off_has_no_tick_while_work_is_open(web, sound):
    page = go_live(web, sound)

    assert page.tree.get_element_by_id("stop-sign-off").get("class") == "passed"


def test_going_live_does_not_answer_the_questions(web, team, alice):
    row = job_at("operation", team, alice, quick_start({"client": "Northwind"}))

    assert marks(web, row)["checks"] == "passed"


def test_planning_another_change_does_not_erase_the_order(web, team, alice):
    today, change = a_running_project(team, alice, with_node("HD-HV1", memory_gib=768))
    mark_ordered(web, change)

    for row in (today, change):
        web.post(reverse("plan-option-add", args=[row.code]))

    assert marks(web, change)["order"] == "done"


def test_plans_opens_the_cluster_that_is_being_built(web, team, alice):
    _, dmz = two_clusters(team, alice)

    complete_steps(dmz, alice, slice(5))

    assert marks(web, dmz)["build"] == "current"


def test_guest_on_site_is_led_to_the_steps(alice, sound):
    complete_steps(sound, alice, slice(1))

    home = open_page(editing_guest(sound), "plan", sound)

    assert home.follow("Open the steps").step == "progress"
