"""Tests that no work is sold by accident with missing days, or with those of another job."""

import re
from dataclasses import replace

import pytest
from django.urls import reverse

from planner.offers.phases import PHASES
from planner.services.offer_defaults import new_offer
from planner.services.offers.first_offer import create_first_offer
from planner.services.offers.options import options_of
from planner.services.offers.storing import create_offer, current_offer, read_offer
from planner.services.plans.saving import create_plan
from tests.support.builders import example
from tests.support.offers import offer_for
from tests.support.pages import form_data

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


@pytest.mark.sampled(1)
@pytest.mark.parametrize("earlier_job", ["existing", "migration", "new"])
def test_days_are_inherited_only_from_same_kind_of_job(team, alice, earlier_job):
    offer_handover(team, alice, earlier_job, days=1)

    for job, plan in JOBS.items():
        inherited = days_by_phase(new_offer(team=team, plans={"A": plan}))

        assert list(inherited.values()) == ([1] if job == earlier_job else [])


@pytest.mark.slow
def test_imported_vms_inherit_days_of_migration_instead_of_newer_job(team, alice, moving):
    offer_handover(team, alice, "migration", days=2)
    offer_handover(team, alice, "new", days=40)

    offer = read_offer(create_first_offer(row=moving, by=alice))

    assert days_by_phase(offer) == {"Handover": 2}


@pytest.mark.slow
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


@pytest.mark.slow
def test_missing_days_name_their_option(web, project):
    url = reverse("plan-proposal", args=[project["A"].code])

    page = web.post(url, form_data(web.get(url)) | {"days-2-B": ""}, follow=True)

    (remark,) = (text for text in page.context["remarks"] if "Build and test" in text)
    assert "option B" in remark


def test_new_cluster_with_a_migration_phase_passes_on_only_its_other_days(team, alice):
    """Proposals from version 1.0.0 have that phase whatever the job was."""
    row = create_plan(team=team, plan=NEW, by=alice)
    phases = tuple(replace(phase, days={"A": 2}) for phase in PHASES)
    offer = replace(offer_for({"A": NEW}, options=options_of(row)), phases=phases)
    create_offer(row=row, offer=offer, by=alice)

    inherited = days_by_phase(new_offer(team=team, plans={"A": NEW}))

    assert (inherited.get("Build and test"), inherited.get("Deployment")) == (2, None)


@pytest.mark.slow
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
