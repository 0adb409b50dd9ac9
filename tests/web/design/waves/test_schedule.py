"""Tests that the proposal's schedule drives the migration waves of every option."""

import datetime
from dataclasses import replace

import pytest

from planner.engine.importers.vms.files import read_inventory
from planner.engine.offers.schedule import calendar
from planner.engine.offers.schema import Offer
from planner.engine.schema import MaintenanceWindow, MigrationChoices, OwnWork, Vm, VmDisk
from planner.services.documents.exports import export_key
from planner.services.offers.drafts import draft
from planner.services.offers.options import add_option, options_of
from planner.services.offers.released import released_offer
from planner.services.offers.storing import create_offer, current_offer, read_offer, save_offer
from planner.services.plans.saving import create_plan, save_plan
from planner.services.plans.stored_plan import snapshot
from planner.services.projects.project_schedule import project_schedule
from planner.web.design.waves.waves import WAVES_PER_PAGE
from tests.support.builders import a_plan
from tests.support.exports import rvtools, vm_row
from tests.support.projects import a_bare_project, release
from tests.support.vm_imports import add_export

pytestmark = [pytest.mark.django_db, pytest.mark.usefixtures("vm_lists_here")]
VMS = tuple(
    Vm(name=name, count=count, vcpus=2, memory_gib=4, disks=(VmDisk(name="C", size_gib=gib),))
    for name, count, gib in (("Small", 40, 100), ("Medium", 16, 300), ("Large", 4, 1000))
)


@pytest.fixture
def web(sign_in, alice):
    return sign_in(alice)


@pytest.fixture
def options(team, alice):
    plan = replace(a_plan(), vms=VMS, scenario="vmware_migration")
    first = create_plan(team=team, plan=plan, by=alice)
    create_offer(row=first, offer=Offer(options=options_of(first)), by=alice)
    return first, add_option(row=first, by=alice)


def open_page(web, row):
    return web.get(f"/plans/{row.code}/move/")


def days_of(page):
    return [wave.task.starts_on for wave in page.context["waves"]]


def test_waves_of_every_option_fall_within_migration_phase(web, options):
    phase = next(
        e for e in project_schedule(options[0]).phases.phases if e.phase.name == "Migration"
    )

    first, second = (days_of(open_page(web, row)) for row in options)

    assert first == second == sorted(set(first))
    assert phase.start <= first[0] < first[-1] <= phase.end


def test_option_migrates_imported_vms_on_dates_that_client_was_promised(web, team, alice):
    first = a_bare_project(team, alice)["A"]
    export = read_inventory(rvtools([vm_row(f"web{index:02}") for index in range(30)]))
    first = add_export(row=first, by=alice, inventory=export, file_name="a.xlsx")
    second = first.other_plans.get()
    save_plan(
        row=second,
        plan=replace(snapshot(second), vms=snapshot(first).vms),
        version=second.version,
        by=alice,
    )
    second.refresh_from_db()
    stored = current_offer(first)
    complete = draft(first, read_offer(stored), alice).prepared.proposal.offer
    save_offer(stored=stored, offer=complete, version=stored.version, by=alice)
    promised = {row: days_of(open_page(web, row)) for row in (first, second)}
    assert len(set(promised[first])) > 1
    release(first, alice)
    stored = current_offer(first)
    later = replace(read_offer(stored), start_on="2031-01-06")
    save_offer(stored=stored, offer=later, version=stored.version, by=alice)

    for row in (first, second):
        page = open_page(web, row)
        assert (days_of(page), page.context["warnings"]) == (promised[row], [])

    late = calendar(released_offer(first)).end + datetime.timedelta(days=1)
    window = MaintenanceWindow(days=("saturday",), hours=8, first_day=late.isoformat())
    first.refresh_from_db()
    delayed = replace(snapshot(first), work=OwnWork(window=window))
    save_plan(row=first, plan=delayed, version=first.version, by=alice)
    assert "The project now ends on" in open_page(web, first).text


def test_build_documents_are_created_again_when_schedule_changes(options, alice):
    export = read_inventory(rvtools([vm_row("web")]))
    row = add_export(row=options[0], by=alice, inventory=export, file_name="a.xlsx")
    before, stored = export_key(row, row.version), current_offer(row)

    later = replace(read_offer(stored), start_on="2031-01-06")
    save_offer(stored=stored, offer=later, version=stored.version, by=alice)

    assert export_key(row, row.version) != before


def test_page_warns_of_a_missed_subscription_end_and_lists_waves_in_pages(web, options, alice):
    choices = MigrationChoices(vmware_ends_on="2020-01-31", max_vms_per_wave=2)
    plan = replace(snapshot(options[0]), migration=choices)
    row = save_plan(row=options[0], plan=plan, version=options[0].version, by=alice)

    page = web.get(f"/plans/{row.code}/move/?page=2")

    assert "31 January 2020" in page.context["warnings"][0]
    assert page.context["waves"][0].number == WAVES_PER_PAGE + 1
