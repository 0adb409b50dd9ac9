"""The printed steps and the proposal of a migration say what its schedule has decided."""

import datetime
from collections import Counter
from dataclasses import replace
from functools import cache

import pytest

import clusterwright
from planner.cli import main
from planner.engine.change_plan import change_plan
from planner.engine.core.paths import with_value
from planner.engine.documents.acceptance.rounds import acceptance_rounds
from planner.engine.documents.build_plan import DocumentInfo, build_plan
from planner.engine.documents.build_steps.migration.waves.transfer import BUSY_LINKS
from planner.engine.documents.change_chapters.folding.procedures import fold_tasks
from planner.engine.documents.content.blocks import Table
from planner.engine.documents.html import document_html
from planner.engine.documents.prerequisites import prerequisites
from planner.engine.rules import check
from planner.engine.vmware.task_calendar import task_calendar
from tests.change_plan.migrations import migration, vm, with_work
from tests.change_plan.new_cluster.moves import (
    LARGE_FIRST,
    SATURDAYS,
    as_stored,
    replacement,
    with_backup_server,
)
from tests.documents.build_steps.kept_sites import text_of
from tests.documents.build_steps.plans import listed
from tests.documents.chapters.work.reading import steps_of
from tests.documents.proposal.jobs import esxi, standalone, work_of
from tests.support.kept_hosts import one_kept_host, three_esxi_hosts, with_ordered_memory


@cache
def replaced():
    return replacement(LARGE_FIRST)


@cache
def printed(site):
    return build_plan(site(), check(site()), DocumentInfo(made_on="2027-01-04"))


def needs_of(plan, team):
    return " ".join(need.what for need in prerequisites(plan)[team])


def test_one_host_becomes_a_cluster_without_stopping_all_vms():
    change = change_plan(standalone())

    assert "all" not in {task.downtime for task in change.tasks}
    (omission,) = change.omissions
    assert "Microsoft asks" in omission.consequence
    assert omission.consequence in document_html(printed(standalone))
    assert change_plan(as_stored(standalone())).full_validation
    assert not one_kept_host(storage="SMB").work.edits


def test_rollback_promise_excludes_a_domain_controller_that_has_been_converted():
    converted = three_esxi_hosts(vms="DC: 2 x 2/4/60; App: 30 x 2/16/60", array_free="12 TB")

    assert "all VMs except domain controllers" in repr(work_of(converted))
    assert "return all VMs to" in repr(work_of(standalone()))


def test_memory_upgrade_of_a_kept_host_is_named_in_its_task_and_on_the_first_page():
    plan = with_ordered_memory(standalone(), 128)

    assert "128" in change_plan(plan).find("add_node.host-1").summary
    assert "memory" in work_of(plan).kept_hosts.servers


def test_selected_validation_is_agreed_first_has_a_controller_and_precedes_the_handover():
    omitting = one_kept_host(vms="DC: 2 x 2/4/60; App: 6 x 2/8/90", domain_controllers="inside")
    plan = with_work(omitting, edits=())
    steps = {step.key: step for step in listed(plan)}

    assert steps["schedule-full-validation"].task_key == "prepare"
    older_steps = {step.key: step for step in listed(as_stored(plan))}
    assert older_steps["schedule-full-validation"].task_key == "full_validation"
    assert list(steps)[-1] == "hand-over"
    for site, is_needed in ((plan, True), (omitting, False)):
        assert ("domain controller" in " ".join(work_of(site).client_duties)) == is_needed
        assert ("outside" in needs_of(site, "directory")) == is_needed


def test_switches_are_turned_off_only_before_the_vms_arrive():
    rounds = acceptance_rounds(standalone()).values()

    tested = [
        due.has_vms for due in rounds for test in due.tests if test.key.startswith("power-off")
    ]

    assert tested == [False]


def test_failover_tests_have_time_for_both_nodes_and_the_buyer_reads_their_risk():
    task = change_plan(standalone()).find("validate")

    assert (task.minutes, change_plan(as_stored(standalone())).find("validate").minutes) == (
        240,
        120,
    )
    assert "may stop" in work_of(standalone()).tasks[task.number - 1].summary


@pytest.mark.parametrize("site", [standalone, replaced])
def test_live_waves_keep_their_hours_and_the_buyer_reads_that_vms_may_be_slower(site):
    work = work_of(site())
    live_steps = [text for text in map(text_of, steps_of(site())) if BUSY_LINKS in text]

    assert live_steps
    assert [text for text in live_steps if "business hours" in text] == []
    assert "slower" in work.overview.caveats


def test_only_the_schedule_says_when_the_backup_server_moves():
    check_hosts = next(step for step in listed(esxi()) if step.key == "check-esxi-hosts")

    assert "backup server" not in text_of(check_hosts)


def test_wave_of_the_backup_server_makes_up_for_missed_backups():
    plan = with_backup_server()

    keys = [step.task_key for step in listed(plan) if "first backups" in text_of(step)]

    assert keys == [change_plan(plan).waves[-1].key]


def test_live_waves_of_a_replacement_share_one_procedure_and_its_rollback():
    kinds = Counter(procedure.turns[0].task.kind for procedure in fold_tasks(replaced()).procedures)

    assert kinds["move_vms"] == 1


@pytest.mark.parametrize("site", [replaced, esxi])
def test_long_plan_has_a_table_of_contents(site):
    html = document_html(printed(site), printed=True)

    for section in printed(site).sections:
        assert bool(section.title) == (f'data-to="#{section.anchor}"' in html)


def test_site_sheet_asks_for_the_share_that_the_waves_need():
    assert "file share" in needs_of(standalone(), "facilities")
    assert "file share" not in needs_of(esxi(), "facilities")


def test_neighboring_steps_that_a_host_repeats_share_a_row():
    blocks = [block for section in printed(esxi).sections for block in section.body]
    cells = [
        row[2].text
        for table in blocks
        if isinstance(table, Table)
        for row in table.rows
        if len(row) == 4
    ]

    assert any(cell.startswith("Repeat steps") for cell in cells)


@pytest.mark.parametrize("scenario", ["vmware_migration", "hyper_v_migration"])
def test_migration_reports_guests_whose_support_has_ended(scenario):
    plan = migration([vm("Old1", guest_os="Windows Server 2012 R2")], scenario)

    findings = clusterwright.check(plan, date="2027-01-13").findings

    assert "Guest OS at the end of support" in {finding.rule.title for finding in findings}


@pytest.mark.parametrize("method", ["backup", "instant_recovery"])
def test_both_veeam_methods_rehearse_each_vm_and_check_its_generation(method):
    plan = migration([vm("Wiki", guest_os="Ubuntu Linux"), vm("App")], method=method)

    (rehearsal,) = (step for step in listed(plan) if step.key == "rehearse-instant-recovery")

    assert "helper appliance" in text_of(rehearsal)
    assert "generation" in text_of(rehearsal)


def test_windows_admin_center_is_offered_as_a_preview_that_needs_the_vddk():
    work = work_of(migration(method="wac"))

    assert "preview" in work.introduction
    assert "VDDK 8.0.3" in " ".join(work.confirmations)


@pytest.mark.parametrize("zone", [None, "GMT Standard Time"])
def test_calendar_gives_the_start_in_the_local_time_of_the_site(zone):
    plan = with_work(migration(), window=SATURDAYS)
    plan = replace(plan, host=replace(plan.host, time_zone=zone))

    data = task_calendar(change_plan(plan), "id", datetime.datetime.now(datetime.UTC))

    text = data.decode().replace("\r\n ", "")
    assert "starts at 18:00 in the site's local time" in text
    assert ("GMT Standard Time" in text) == bool(zone)


def test_check_command_says_that_a_migration_is_refused(tmp_path, capsys):
    path = tmp_path / "plan.json"
    clusterwright.write(with_value(esxi(), "storage/arrays/*/free_gib", 100), path)

    assert main(["check", str(path), "--stage", "proposal"]) == 0
    assert "migration cannot be done as planned" in capsys.readouterr().out
