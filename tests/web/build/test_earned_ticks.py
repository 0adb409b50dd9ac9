"""Validation, the acceptance tests and the handover get a tick only from a record that earns it."""

from dataclasses import replace

import pytest

from clusterwright import quick_start
from planner.core.baseline import start_change
from planner.core.paths import with_value
from planner.documents.build_progress import all_tasks
from planner.documents.chapters.build_record import build_record
from planner.documents.content.document_info import DocumentInfo
from planner.services.build_records import attempts
from planner.services.documents.metadata import document_info
from planner.services.plans.today import create_project
from planner.services.projects.plan_stage import plan_stage
from planner.services.projects.stages import set_closed
from planner.services.validation import coverage_of
from planner.validation.report import ReportedNode, ReportedOutcome
from tests.orders.deal import two_options
from tests.second_week.projects import small_cluster
from tests.support.jobs import client_link, complete_steps, job_at, main_text, open_link, open_page
from tests.support.progress import open_progress
from tests.support.projects import current_status, reloaded, save
from tests.support.stages import (
    go_live,
    list_group,
    list_row,
    marks,
    pass_tests,
    passed_report,
    publish_plan,
    store_report,
    submit,
    summaries,
    upload_report,
)
from tests.web.wizard.pages import text_of

pytestmark = [pytest.mark.django_db, pytest.mark.usefixtures("stub_proposal_pdf")]

NOTE = "The test VM stopped for <b>40 seconds"


@pytest.fixture
def built(team, alice):
    """Every step is done, and every acceptance test has passed."""
    row = job_at("built", team, alice, quick_start({"client": "Fabrikam", "storage": "iscsi"}))
    pass_tests(row, alice)
    return row


def state_of(web, row, title):
    """Return the state of a row of the checklist on Sign-off."""
    page = open_page(web, "plan-handover", row)
    (link,) = (link for link in page.response.context["rows"] if link.title == title)
    return link.mark.state


def with_outcome(report, category, outcome):
    """Give the tests of a category another outcome, or leave them out if that is None."""
    results = []
    for result in report.results:
        if result.category != category:
            results.append(result)
        elif outcome:
            results.append(replace(result, outcome=outcome))
    return replace(report, results=tuple(results))


def on_nodes(report, *names):
    return replace(report, machines=tuple(map(ReportedNode, names)))


FLAWS = {
    "another cluster": lambda report: on_nodes(report, "LAB1", "LAB2"),
    "one node missing": lambda report: replace(report, machines=report.machines[1:]),
    "no nodes listed": on_nodes,
    "another version": lambda report: replace(
        report, machines=tuple(replace(node, build="14393") for node in report.machines)
    ),
    "no storage tests": lambda report: with_outcome(report, "Storage", None),
    "no disks to test": lambda report: with_outcome(
        report, "Storage", ReportedOutcome.NOT_APPLICABLE
    ),
    "canceled": lambda report: with_outcome(report, "Network", ReportedOutcome.CANCELLED),
    "unreadable result": lambda report: with_outcome(report, "Network", ReportedOutcome.OTHER),
}


@pytest.mark.parametrize("flaw", FLAWS)
def test_only_a_report_that_covers_the_plan_earns_the_tick(web, built, alice, flaw):
    report = passed_report(built.document)

    store_report(built, alice, FLAWS[flaw](report))
    assert state_of(web, built, "Validation") == "attention"

    store_report(built, alice, with_outcome(report, "Network", ReportedOutcome.WARNING))
    assert state_of(web, built, "Validation") == "done"


def test_failed_test_counts_until_it_has_been_run_again(web, built, alice):
    report = passed_report(built.document)
    store_report(built, alice, with_outcome(report, "Storage", ReportedOutcome.FAILED))

    store_report(built, alice, with_outcome(report, "Storage", ReportedOutcome.CANCELLED))
    go_live(web, built)
    assert marks(web, built)["handover"] == "passed"
    assert "failed validation test" in summaries(web, built)["handover"]

    storage_tests = tuple(test for test in report.results if test.category == "Storage")
    store_report(built, alice, replace(report, results=storage_tests))
    assert marks(web, built)["handover"] == "done"


def test_report_no_longer_covers_a_plan_that_gains_a_node(web, built, alice):
    upload_report(built, alice)
    plan = reloaded(built).document

    save(
        built,
        alice,
        lambda _: replace(plan, nodes=(*plan.nodes, replace(plan.nodes[0], name="HV09"))),
    )

    assert state_of(web, built, "Validation") == "attention"


def test_change_needs_no_storage_tests_that_its_steps_leave_out(web, team, alice):
    upgrade = with_value(start_change(small_cluster()), "nodes/*/memory_gib", 512)
    option = create_project(team=team, plan=upgrade, by=alice)
    complete_steps(option, alice)

    store_report(option, alice, with_outcome(passed_report(upgrade), "Storage", None))

    assert state_of(web, option, "Validation") == "done"
    assert "to be run" not in main_text(open_page(web, "plan-validation", option))


def open_test(web, row, *, on_each_node=False):
    tests = (task for task in all_tasks(reloaded(row).document) if not task.step)
    test = next(task for task in tests if bool(task.nodes) == on_each_node)
    return open_page(web, "plan-documents-tests", row, at=test.number)


def printed_log(row):
    row = reloaded(row)
    return repr(build_record(row.document, DocumentInfo(made_on="", attempts=attempts(row))))


@pytest.mark.parametrize("on_each_node", [False, True])
def test_acceptance_test_can_fail_and_be_repeated(web, built, alice, on_each_node):
    upload_report(built, alice)

    page = submit(open_test(web, built, on_each_node=on_each_node), "Record the failure", note=NOTE)

    assert NOTE in main_text(page)
    assert NOTE in printed_log(built)
    assert state_of(web, built, "Acceptance tests") == "attention"
    assert marks(web, built)["handover"] == "blocker"

    submit(page, "Passed")
    assert state_of(web, built, "Acceptance tests") == "done"
    assert NOTE in printed_log(built)


def test_undoing_a_repeated_test_brings_back_its_failure(web, built):
    failed = submit(open_test(web, built), "Record the failure", note=NOTE)
    submit(failed, "Passed")

    page = submit(open_test(web, built), "Remove this result")

    assert NOTE in main_text(page)


def test_client_can_accept_a_failed_test_only_by_name(web, built, alice):
    upload_report(built, alice)
    assert not open_test(web, built).tree.xpath("//button[@name='accepted']")
    page = submit(open_test(web, built), "Record the failure", note=NOTE)

    page = submit(page, "Record the acceptance", accepted_by=" ")
    assert state_of(web, built, "Acceptance tests") == "attention"

    submit(page, "Record the acceptance", accepted_by="Jane Doe, CIO")
    assert state_of(web, built, "Acceptance tests") == "done"
    assert "Jane Doe, CIO" in printed_log(built)
    assert "1 accepted by the client" in main_text(open_page(web, "plan-handover", built))
    assert "have passed" not in main_text(open_page(web, "plan-documents-tests", built))


def test_failure_needs_a_note(web, built):
    submit(open_test(web, built), "Record the failure", note="")

    assert not built.step_records.filter(result="failed").exists()


def test_cluster_in_operation_with_open_work_stays_on_the_list(web, team, alice):
    row = job_at("ordered", team, alice)
    complete_steps(row, alice, slice(20))
    go_live(web, row)
    open_steps = current_status(row).progress[row.pk].open_steps

    assert list_group(web, row) != "No action required"
    assert f"{open_steps} open steps" in text_of(list_row(web, row))
    assert "no validation report" in text_of(list_row(web, row))
    assert "complete" not in open_link(client_link(row, alice)).texts("//main/h2")[0]

    set_closed(row=reloaded(row), is_closed=True, by=alice)
    assert list_group(web, row) == "No action required"

    set_closed(row=reloaded(row), is_closed=False, by=alice)
    pass_tests(row, alice)
    upload_report(row, alice)
    assert marks(web, row)["handover"] == "passed"

    complete_steps(row, alice)
    assert (list_group(web, row), marks(web, row)["handover"]) == ("No action required", "done")


def test_removing_a_result_keeps_the_earlier_failure(web, built):
    for note in ("first", "second"):
        submit(open_test(web, built), "Record the failure", note=note)

    submit(open_test(web, built), "Remove this result")

    failures = built.step_records.filter(result="failed")
    assert [record.message for record in failures] == ["first"]


def test_report_from_before_a_change_does_not_validate_it(web, team, alice):
    upgrade = with_value(start_change(small_cluster()), "nodes/*/memory_gib", 512)
    option = create_project(team=team, plan=upgrade, by=alice)
    report = passed_report(upgrade)

    store_report(option, alice, replace(report, completed="1/13/2020 9:00:00 AM"))
    complete_steps(option, alice)
    assert state_of(web, option, "Validation") != "done"

    store_report(option, alice, report)
    assert state_of(web, option, "Validation") == "done"


def test_report_that_was_uploaded_before_the_work_counts_only_once_that_is_done(team, alice):
    upgrade = with_value(start_change(small_cluster()), "nodes/*/memory_gib", 512)
    option = job_at("ordered", team, alice, upgrade)

    upload_report(option, alice)
    assert current_status(option).stage == "ordered"
    complete_steps(option, alice, slice(1))
    assert not coverage_of(reloaded(option)).has_passed

    complete_steps(option, alice)  # They may all be recorded afterward.
    assert coverage_of(reloaded(option)).has_passed


def test_failure_is_cleared_only_on_all_of_the_nodes_that_had_it(built, alice):
    report = passed_report(built.document)
    two_nodes, one_node = (replace(report, machines=report.machines[:count]) for count in (2, 1))
    store_report(built, alice, with_outcome(two_nodes, "Network", ReportedOutcome.FAILED))

    store_report(built, alice, one_node)
    assert coverage_of(built).failed

    store_report(built, alice, two_nodes)
    assert not coverage_of(built).failed


def test_report_of_another_cluster_builds_nothing(team, alice):
    row = job_at("ordered", team, alice, quick_start({"client": "Fabrikam", "storage": "iscsi"}))

    store_report(row, alice, on_nodes(passed_report(row.document), "LAB1", "LAB2"))
    assert current_status(row).stage == "ordered"
    row = reloaded(row)
    assert document_info(row, row.revisions.get(number=row.version))["evidence"] == []

    upload_report(row, alice)
    assert current_status(row).stage == "built"


def test_only_the_option_that_was_published_as_built_is_built(team, alice):
    first = two_options(team, alice)

    publish_plan(first, alice, "as_built")

    options = first.project.plans.order_by("pk")
    assert [plan_stage(reloaded(row)).is_built for row in options] == [True, False]


def test_step_does_not_earn_the_tick_of_one_that_was_split_off(web, team, alice):
    row = job_at("ordered", team, alice, quick_start({"client": "Fabrikam", "storage": "iscsi"}))
    progress = open_progress(web, row)
    numbers = {step.key: step.number for step in progress.steps}

    done = progress.tick(numbers["run-acceptance-tests"]).done

    assert numbers["create-test-vm"] not in done


def test_headline_does_not_hide_a_failure_that_was_not_tested_again(web, built, alice):
    report = passed_report(built.document)
    store_report(built, alice, with_outcome(report, "Storage", ReportedOutcome.FAILED))

    store_report(built, alice, with_outcome(report, "Storage", None))

    assert open_page(web, "plan-validation", built).texts("//h1") == [
        "The validation is not complete"
    ]


def test_validation_does_not_open_on_a_former_clients_report(web, built, alice):
    upload_report(built, alice)

    save(
        built,
        alice,
        lambda plan: with_value(plan, "client/name", "Wingtip"),
        client_change="different",
    )

    assert open_page(web, "plan-validation", built).response.context["shown"] is None
