"""Validation, the acceptance tests and the handover get a tick only from a record that earns it."""

from dataclasses import replace

import pytest

from clusterwright import quick_start
from planner.engine.core.paths import change_part, part_at, with_value
from planner.engine.core.running.baseline import start_change
from planner.engine.documents.acceptance.rounds import acceptance_rounds
from planner.engine.documents.build_progress import acceptance_progress, all_tasks
from planner.engine.documents.chapters.work.build_record import build_record
from planner.engine.documents.content.document_info import Attempt, DocumentInfo
from planner.engine.schema import Witness
from planner.engine.validation.report import ReportedNode, ReportedOutcome
from planner.services.build.build_records import attempts, mark_tasks_complete
from planner.services.build.validation import coverage_of
from planner.services.clients.client_choice import ClientChange
from planner.services.documents.metadata import document_info
from planner.services.plans.today import become_today, create_project
from planner.services.plans.undo import undo_save
from planner.services.projects.plan_stage import plan_stage
from planner.services.projects.stages import set_closed
from tests.orders.deal import two_options
from tests.second_week.projects import small_cluster
from tests.support.builders import a_plan
from tests.support.jobs import client_link, complete_steps, job_at, main_text, open_link, open_page
from tests.support.kept_hosts import one_kept_host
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
from tests.web.design.pages import text_of

pytestmark = [pytest.mark.django_db, pytest.mark.usefixtures("module_jobs")]

NOTE = "The test VM stopped for <b>40 seconds"


@pytest.fixture(scope="module")
def module_jobs(module_team, module_stub_proposal_pdf):
    team, alice = module_team
    answers = {"client": "Fabrikam", "storage": "iscsi"}
    built = job_at("built", team, alice, quick_start(answers))
    pass_tests(built, alice)
    in_domain = quick_start(answers | {"domain": "corp.example.com"})
    return {
        "built": built,
        "ordered": job_at("ordered", team, alice, in_domain),
        "kept host": job_at("ordered", team, alice, one_kept_host()),
    }


@pytest.fixture
def built(module_jobs, db):
    """Every step is done, and every acceptance test has passed."""
    return reloaded(module_jobs["built"])


@pytest.fixture
def ordered(module_jobs, db):
    """A new cluster in the domain corp.example.com."""
    return reloaded(module_jobs["ordered"])


@pytest.fixture
def migration(module_jobs, db):
    """An ordered migration, in which a kept host joins the cluster later."""
    return reloaded(module_jobs["kept host"])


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
    return open_page(web, "plan-acceptance-tests", row, at=test.number)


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
    assert "have passed" not in main_text(open_page(web, "plan-acceptance-tests", built))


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


def test_report_of_another_cluster_builds_nothing(ordered, alice):
    store_report(ordered, alice, on_nodes(passed_report(ordered.document), "LAB1", "LAB2"))
    assert current_status(ordered).stage == "ordered"
    row = reloaded(ordered)
    assert document_info(row, row.revisions.get(number=row.version))["evidence"] == []

    upload_report(ordered, alice)
    assert current_status(ordered).stage == "built"


def test_only_the_option_that_was_published_as_built_is_built(team, alice):
    first = two_options(team, alice)

    publish_plan(first, alice, "as_built")

    options = first.project.plans.order_by("pk")
    assert [plan_stage(reloaded(row)).is_built for row in options] == [True, False]


def test_step_does_not_earn_the_tick_of_one_that_was_split_off(web, ordered):
    progress = open_progress(web, ordered)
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


@pytest.mark.parametrize(
    ("suffix", "counts"),
    [
        (".lab.example.net", False),
        (".CORP.example.com", True),
        (".site.corp.example.com", True),
        (".corp.example.com.", True),
        ("", True),
    ],
)
def test_namesakes_in_another_domain_earn_no_validation(ordered, alice, suffix, counts):
    names = (f"{node.name}{suffix}" for node in ordered.document.nodes)

    store_report(ordered, alice, on_nodes(passed_report(ordered.document), *names))

    assert coverage_of(ordered).has_passed == counts
    assert (current_status(ordered).stage == "built") == counts


def results_by_number(row):
    row = reloaded(row)
    groups = acceptance_progress(row.document, attempts(row))
    return {test.number: test for group in groups for test in group.tasks}


def repeated_tests(plan):
    first, last = acceptance_rounds(plan).values()
    later = {test.number for test in last.tests}
    return [test for test in first.tests if test.number in later]


@pytest.mark.parametrize("has_trials", [False, True])
def test_test_of_the_first_round_is_due_again_for_a_host_that_joins(web, migration, has_trials):
    row, plan = migration, migration.document
    number = next(test.number for test in repeated_tests(plan) if bool(test.trials) == has_trials)

    submit(open_page(web, "plan-acceptance-tests", row, at=number), "Passed on HV01, next test")
    assert results_by_number(row)[number].is_pending

    submit(open_page(web, "plan-acceptance-tests", row, at=number), "Passed on HV02, next test")
    assert results_by_number(row)[number].is_done


def test_result_without_a_node_counts_for_the_rounds_that_were_run(migration, alice):
    """Version 1.9.0 stored one result for all trials."""
    row, plan = migration, migration.document
    number = next(test.number for test in repeated_tests(plan) if test.trials)
    mark_tasks_complete(row=row, done=[(results_by_number(row)[number], "")], by=alice)
    assert results_by_number(row)[number].places_with("done") == ["HV01"]

    complete_steps(row, alice)
    assert results_by_number(row)[number].is_pending

    row.step_records.update(edition=2)
    assert results_by_number(row)[number].is_done


def test_tests_page_finishes_a_round_before_it_starts_the_next(web, migration):
    first_round, _ = acceptance_rounds(migration.document).values()
    page, shown = open_page(web, "plan-acceptance-tests", migration), []

    for _ in first_round.tests:
        shown.append(page.response.context["selected"].task.number)
        page = submit(page, page.texts("//form[@id='step-done']//button")[0])

    assert shown == [test.number for test in first_round.tests]
    assert page.tree.xpath("string(//select[@name='failed']/option[@selected])") == "HV02"


def test_result_on_one_node_stays_there_if_the_hosts_are_no_longer_kept():
    plan = one_kept_host()
    test = next(test for test in repeated_tests(plan) if test.trials)
    day = "2027-01-08T09:00:00"
    result = Attempt(test.number, test.title, "", "HV01", day, day, "done", "", "", test.key)
    retired = with_value(plan, "migration/hosts/*/becomes_node", None)

    tests = [task for group in acceptance_progress(retired, [result]) for task in group.tasks]

    assert [task.places_with("done") for task in tests if task.last] == [["HV01"]]


def test_failure_stays_with_its_test_when_the_switches_are_sorted(web, built, alice):
    test = next(test for test in results_by_number(built).values() if test.key == "power-off:lan-a")
    page = open_page(web, "plan-acceptance-tests", built, at=test.number)
    submit(page, "Record the failure", note=NOTE)

    save(built, alice, lambda plan: replace(plan, switches=plan.switches[::-1]))

    assert state_of(web, built, "Acceptance tests") == "attention"


def with_another_volume(plan):
    volumes = plan.storage.volumes
    return with_value(plan, "storage/volumes", (*volumes, replace(volumes[-1], name="Extra")))


def with_another_nic(plan):
    nics = [replace(node.nics[0], name="Extra", switch=None, port=None) for node in plan.nodes]
    pairs = zip(plan.nodes, nics, strict=True)
    return replace(plan, nodes=tuple(replace(node, nics=(*node.nics, nic)) for node, nic in pairs))


@pytest.mark.parametrize(
    ("edit", "key"),
    [
        (with_another_volume, "format-disks"),
        (with_another_nic, "rename-nics"),
        (
            lambda plan: with_value(plan, "quorum/witness", Witness(type="cloud")),
            "configure-quorum",
        ),
    ],
)
def test_step_is_open_again_when_it_gains_work(web, built, alice, edit, key):
    save(built, alice, edit)

    is_done = {step.key: step.is_done for step in open_progress(web, built).steps}

    assert (is_done[key], is_done["rack-servers"]) == (False, True)


@pytest.mark.parametrize(
    ("key", "path"), [("rack-storage", "storage/arrays"), ("connect-switches", "switches")]
)
def test_device_that_is_added_afterward_is_not_installed(web, built, alice, key, path):
    def is_done():
        return next(step for step in open_progress(web, built).steps if step.key == key).is_done

    first, *others = part_at(reloaded(built).document, path.split("/"))
    save(built, alice, lambda plan: change_part(plan, f"{path}/{first.name}", model="Other"))
    assert is_done()

    devices = (first, *others, replace(first, name="Spare"))
    save(built, alice, lambda plan: with_value(plan, path, devices))
    assert not is_done()

    undo_last_save(built, alice)
    assert is_done()


def switch_client(row, by, name):
    def rename(plan):
        return with_value(plan, "client/name", name)

    save(row, by, rename, client_change=ClientChange.DIFFERENT)


def undo_last_save(row, by):
    row = reloaded(row)
    undo_save(row=row, number=row.version, by=by)


def test_change_for_a_former_client_keeps_no_tick(web, team, alice):
    upgrade = with_value(start_change(small_cluster()), "nodes/*/memory_gib", 512)
    option = create_project(
        team=team, plan=with_value(upgrade, "client/name", "Fabrikam"), by=alice
    )
    complete_steps(option, alice)
    upload_report(option, alice)
    today = become_today(row=reloaded(option), version=reloaded(option).version, by=alice)
    assert marks(web, option)["handover"] == "done"

    switch_client(today, alice, "Wingtip")

    assert "done" not in (marks(web, option)[stage] for stage in ("order", "build", "handover"))


def test_design_without_vms_is_not_ticked(web, team, alice):
    row = job_at("design", team, alice, quick_start({"client": "Fabrikam"}))
    assert marks(web, row)["design"] == "done"

    save(row, alice, lambda plan: replace(plan, vms=()))

    assert marks(web, row)["design"] == "current"


def test_wizard_ticks_no_step_that_is_not_set(web, team, alice):
    row = job_at("design", team, alice, a_plan())

    stops = open_page(web, "plan-wizard", row, "project").response.context["stops"]

    assert not [stop.slug for stop in stops if stop.mark.is_done]
