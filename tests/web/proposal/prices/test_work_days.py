"""Tests that no work is sold by accident with missing days, or with those of another job."""

import re
from dataclasses import replace

import pytest
from django.urls import reverse

from planner.engine.documents.proposal.build_days import build_days, missing_days, with_estimates
from planner.engine.documents.proposal.change_days import with_edited_days_kept
from planner.engine.documents.proposal.corrected_quantities import corrected_quantities
from planner.engine.documents.proposal.preparation import (
    missing_days_remarks,
    unpriced_purchase_remarks,
)
from planner.engine.documents.proposal.proposal import with_schedule
from planner.engine.offers.phases import DEPLOYMENT, MIGRATION
from planner.engine.offers.schema import ESTIMATE, Offer
from planner.services.offers.first_offer import create_first_offer
from planner.services.offers.options import add_option, options_of
from planner.services.offers.storing import create_offer, current_offer, read_offer
from planner.services.offers.work_estimates import comparable_job
from planner.services.plans.saving import create_plan
from planner.services.projects.project_schedule import project_schedule
from tests.support.builders import a_plan, example
from tests.support.offers import TODAY, offer_for
from tests.support.pages import form_data
from tests.support.projects import save
from tests.web.proposal.changes import create, days_of, draft_of, edit
from tests.web.proposal.pricing import rows_of

pytestmark = pytest.mark.django_db

NEW = example("iscsi-2node-2025")
JOBS = {
    "new": NEW,
    "migration": replace(NEW, scenario="vmware_migration"),
    "existing": replace(NEW, scenario="existing_cluster"),
}


def offer_handover(team, by, job, days):
    """Store a priced offer in which only the handover has days, and return its plan row."""
    row = create_plan(team=team, plan=JOBS[job], by=by)
    offer = offer_for({"A": JOBS[job]}, options=options_of(row))
    *others, handover = offer.phases
    phases = (*(replace(phase, days={}) for phase in others), replace(handover, days={"A": days}))
    create_offer(row=row, offer=replace(offer, phases=phases), by=by)
    return row


def days_by_phase(offer):
    return {phase.name: phase.days["A"] for phase in offer.phases if phase.days}


@pytest.mark.parametrize("earlier_job", ["existing", "migration", "new"])
def test_days_are_compared_only_with_same_kind_of_job(team, alice, row, earlier_job):
    offer_handover(team, alice, earlier_job, days=1)

    jobs = [job for job, plan in JOBS.items() if comparable_job(row, Offer(), {"A": plan})]

    assert jobs == [earlier_job]


def test_days_of_an_earlier_migration_are_only_shown(web, team, alice, moving):
    offer_handover(team, alice, "migration", days=2)
    offer_handover(team, alice, "new", days=40)
    url = reverse("plan-proposal", args=[moving.code])

    page = web.post(f"{url}new/", follow=True)
    web.post(url, form_data(page) | {"use-estimates": ""})

    offer = read_offer(current_offer(moving))
    assert re.findall(r"(\S+)\sdays", rows_of(page)["Handover"].note) == ["0.5", "2"]
    assert days_by_phase(offer)["Handover"] == 0.5
    assert days_by_phase(offer)["Migration"] >= len(offer.migration.waves) > 1


@pytest.mark.parametrize("scenario", ["vmware_migration", "hyper_v_migration"])
def test_migration_without_an_inventory_takes_longer_than_creating_the_vms(scenario):
    plan = replace(NEW, scenario=scenario)

    assert missing_days(MIGRATION, {"A": plan})["A"] > build_days(DEPLOYMENT, plan) > 0


def test_working_phases_are_pointed_out_until_they_have_days_or_zero(web, team, alice):
    row = offer_handover(team, alice, "migration", days=1)
    prices = reverse("plan-proposal", args=[row.code])
    send = reverse("plan-proposal-send", args=[row.code])
    design, _delivery, build, migration, _handover = read_offer(current_offer(row)).phases

    page = web.get(prices)

    assert f"“{design.name}”, “{build.name}” and “{migration.name}”" in web.get(send).text
    (services,) = (group.rows for group in page.context["table"].groups if group.key == "services")
    assert [line.cells[0].lacks_days for line in services] == [True, False, True, True, False]

    entered = {"days-0-A": "0", "days-2-A": "4", "days-3-A": "6"}
    page = web.post(prices, form_data(page) | entered, follow=True)

    assert form_data(page)["days-0-A"] == ["0"]
    assert not web.get(send).context["missing_days"]


def test_missing_days_name_their_option(web, project):
    url = reverse("plan-proposal", args=[project["A"].code])

    page = web.post(url, form_data(web.get(url)) | {"days-2-B": ""}, follow=True)

    (remark,) = (notice for notice in page.context["notices"] if "Build and test" in notice.text)
    assert "option B" in remark.text


def test_days_for_a_new_cluster_are_suggested_but_not_sold_until_entered(web, team, alice):
    row = create_plan(team=team, plan=example("two-rooms-2025"), by=alice)
    offer = read_offer(create_first_offer(row=row, by=alice))
    url = reverse("plan-proposal", args=[row.code])

    page = web.post(url, form_data(web.get(url)) | {"days-0-A": "3"}, follow=True)

    assert re.findall(r"Rough estimate: (\S+)\sdays", page.text) == ["7.5", "2.5", "0.5"]
    assert days_by_phase(offer) == {}
    assert "Use rough estimates" in page.text

    page = web.post(url, form_data(page) | {"days-3-A": "0", "use-estimates": ""}, follow=True)

    assert list(days_by_phase(read_offer(current_offer(row))).values()) == [3, 7.5, 0, 0.5]
    assert "Use rough estimates" not in page.text


def test_program_gets_this_projects_days_for_the_phases_billed_before(team, alice, moving):
    offer_handover(team, alice, "migration", days=2)

    create_first_offer(row=moving, by=alice)

    assert days_by_phase(read_offer(current_offer(moving))) == {"Handover": 0.5}


def with_vm_count(count):
    return lambda plan: replace(plan, vms=(replace(plan.vms[0], count=count, nics=()),))


@pytest.mark.everyday
def test_accepted_estimates_follow_the_design_until_they_are_edited(web, team, alice):
    row = create_plan(team=team, plan=with_vm_count(40)(NEW), by=alice)
    create(web, row)
    edit(web, row, {"use-estimates": ""})
    assert days_of(row, alice)["Deployment"] == {"A": 3.5}

    row = save(row, alice, with_vm_count(70))

    page = web.get(reverse("plan-proposal", args=[row.code]))
    assert "Deployment: 6 days instead of 3.5" in page.text
    assert form_data(page)["days-3-A"] == ["6"]
    assert project_schedule(row).phases.end == draft_of(row, alice).prepared.proposal.calendar.end

    edit(web, row, {"days-3-A": "4"})
    save(row, alice, with_vm_count(10))

    assert days_of(row, alice)["Deployment"] == {"A": 4}


def test_days_that_a_person_or_a_program_entered_do_not_follow():
    plans = {"A": NEW, "B": NEW}
    estimated = with_estimates(DEPLOYMENT, plans)
    sent = Offer(phases=(replace(estimated, days={"A": 9, "B": 9}),))
    phases = (
        with_estimates(replace(DEPLOYMENT, days={"A": 9}), plans),
        replace(DEPLOYMENT, days={"A": 9}, source="Rough estimate"),  # as 1.4.0 stored them
        *with_edited_days_kept(Offer(phases=(estimated,)), sent).phases,
    )

    current = with_schedule(Offer(phases=phases), plans, TODAY)

    assert [phase.days["A"] for phase in current.phases] == [9, 9, 9]


def test_options_that_lack_the_same_days_or_prices_share_one_remark(web, team, alice):
    row = offer_handover(team, alice, "new", days=1)
    add_option(row=row, by=alice)
    add_option(row=row, by=alice)
    edit(web, row, {"days-0-B": "2"})
    proposal = draft_of(row, alice).prepared.proposal

    (days,) = missing_days_remarks(proposal)
    (purchases,) = unpriced_purchase_remarks(proposal)

    assert re.findall(r"of options? (.+?) include", days) == ["A and C", "B"]
    assert re.findall(r"of options? (.+?) exclude", purchases) == ["A, B and C"]


def test_corrected_work_is_stated_in_the_billed_unit():
    earlier, current = (
        Offer(labor_unit="hour", phases=(replace(DEPLOYMENT, days={"A": days}, source=ESTIMATE),))
        for days in (3.5, 4)
    )

    assert list(corrected_quantities(earlier, current, {"A": a_plan()})) == [
        "Deployment: 32 hours instead of 28"
    ]
