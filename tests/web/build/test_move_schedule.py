"""Tests that the proposal's schedule drives the migration waves of every option."""

import datetime
from dataclasses import replace

import pytest
from django.utils import timezone

from planner.importers.vms.files import read_inventory
from planner.offers.schema import Offer, Phase
from planner.schema import CapacityPolicy, Vm, VmDisk
from planner.services.documents.exports import export_key
from planner.services.move_overview import migration_waves
from planner.services.moves import stored_move
from planner.services.offers.drafts import draft
from planner.services.offers.migration import calendar_of_draft
from planner.services.offers.options import add_option, options_of
from planner.services.offers.released import released_calendar
from planner.services.offers.storing import create_offer, current_offer, read_offer, save_offer
from planner.services.plans.saving import create_plan, save_plan
from planner.services.plans.stored_plan import snapshot
from tests.support.builders import a_plan
from tests.support.exports import rvtools, vm_row
from tests.support.pages import form_data
from tests.support.projects import a_bare_project, release
from tests.support.vm_imports import add_export

pytestmark = pytest.mark.django_db
VMS = tuple(
    Vm(name=name, count=count, vcpus=2, memory_gib=4, disks=(VmDisk(name="C", size_gib=gib),))
    for name, count, gib in (("Small", 40, 100), ("Medium", 16, 300), ("Large", 4, 1000))
)


@pytest.fixture
def web(sign_in, alice):
    return sign_in(alice)


@pytest.fixture
def options(team, alice):
    first = create_plan(team=team, plan=replace(a_plan(), vms=VMS), by=alice)
    create_offer(row=first, offer=Offer(options=options_of(first)), by=alice)
    return first, add_option(row=first, by=alice)


def open_page(web, row, **changes):
    url = f"/plans/{row.code}/move/"
    if changes:
        web.post(url, form_data(web.get(url), "inputs") | changes)
    return web.get(url)


def days_of(page):
    return [each.wave.day for each in page.context["waves"]]


def test_waves_of_every_option_fall_within_migration_phase(web, options):
    phase = next(e for e in calendar_of_draft(options[0]).phases if e.phase.name == "Migration")

    first, second = (days_of(open_page(web, row)) for row in options)

    assert first == second == sorted(set(first))
    assert phase.start <= first[0] < first[-1] <= phase.end


@pytest.mark.slow
def test_option_migrates_imported_vms_on_dates_that_client_was_promised(team, alice):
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
    release(first, alice)
    promised = [each.day for each in released_calendar(first).waves]
    assert len(promised) > 1
    stored = current_offer(first)
    later = replace(read_offer(stored), start_on="2031-01-06")
    save_offer(stored=stored, offer=later, version=stored.version, by=alice)

    for row in (first, second):
        assert [each.starts[:10] for each in migration_waves(row, snapshot(row))] == promised


def test_build_documents_are_created_again_when_schedule_changes(options, alice):
    export = read_inventory(rvtools([vm_row("web")]))
    row = add_export(row=options[0], by=alice, inventory=export, file_name="a.xlsx")
    before, stored = export_key(row, row.version), current_offer(row)

    later = replace(read_offer(stored), start_on="2031-01-06")
    save_offer(stored=stored, offer=later, version=stored.version, by=alice)

    assert export_key(row, row.version) != before


def test_early_cutover_date_is_kept_and_flagged_in_every_option(web, options):
    early = timezone.localdate() + datetime.timedelta(days=3)

    open_page(web, options[1], first_day=early.isoformat())

    for row in options:
        page = open_page(web, row)
        assert stored_move(row).settings.waves.first_day == early
        assert days_of(page)[0] >= calendar_of_draft(options[0]).move_from
        assert "is before the cluster is ready" in page.text


def test_late_cutover_date_is_kept_and_flagged(web, options):
    late = calendar_of_draft(options[0]).end + datetime.timedelta(days=10)

    page = open_page(web, options[0], first_day=late.isoformat())

    assert days_of(page)[0] == late
    assert "after the completion date in the proposal" in page.text


def test_vm_rows_are_split_into_small_pilot_and_waves_that_fit_window(web, options):
    page = open_page(web, options[0])

    pilot, *others = (each.wave.wave for each in page.context["waves"])
    assert (pilot.vms, pilot.data_gib) == (3, 300)
    assert sum(each.vms for each in others) == 57
    assert not any(each.remarks for each in others)
    assert "Every wave fits the 8-hour cutover window." in page.text
    assert "VMware" not in page.text
    assert "vCenter" not in page.text


def test_headline_counts_waves_that_exceed_window(web, options):
    page = open_page(web, options[0], window_hours="3")

    assert "4 waves exceed the 3-hour cutover window." in page.text


@pytest.mark.parametrize("name", ["Migration", "Deployment"])
def test_waves_that_overrun_their_phase_are_flagged(web, options, alice, name):
    stored = current_offer(options[0])
    phases = (Phase(name="Testing", weeks=1), Phase(name=name, weeks=1), Phase(name="End", weeks=4))
    offer = replace(read_offer(stored), phases=phases)
    save_offer(stored=stored, offer=offer, version=stored.version, by=alice)

    page = open_page(web, options[0], most_vms="6")

    assert days_of(page)[-1] > calendar_of_draft(options[0]).move_until
    assert f"s {name} phase, which ends on" in page.text
    assert "the shortest interval between waves is 1 day instead of 7" in page.text
    assert ("has no phase for the migration" in page.text) == (name == "Deployment")
    assert len([each for each in page.context["conflicts"] if " phase" in each[:90]]) == 1


def test_waves_name_the_pilot_group_and_the_growth_in_the_headroom(web, team, alice):
    plan = replace(a_plan(), vms=VMS, capacity=CapacityPolicy(growth_percent=30))

    page = open_page(web, create_plan(team=team, plan=plan, by=alice))

    assert "after a failure, with 30% growth included" in page.text
    assert "1. Pilot<small>Small (1 of" in page.text


@pytest.mark.parametrize("weeks_after", [1, 4])
def test_waves_that_are_squeezed_into_a_phase_avoid_weekends(web, options, alice, weeks_after):
    stored = current_offer(options[0])
    phases = (
        *(Phase(name="Testing", weeks=1), Phase(name="Migration", weeks=1)),
        Phase(name="End", weeks=weeks_after),
    )
    offer = replace(read_offer(stored), phases=phases)
    save_offer(stored=stored, offer=offer, version=stored.version, by=alice)

    days = days_of(open_page(web, options[0], most_vms="5"))

    assert len(days) > 10
    assert {day.weekday() for day in days} == {0, 1, 2, 3, 4}
    assert days[-1] <= calendar_of_draft(options[0]).end
