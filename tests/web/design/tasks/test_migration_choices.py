"""The Migration step offers the full validation, and decides what becomes of vCenter."""

import pytest
from django.urls import reverse

import clusterwright
from planner.engine.change_plan import change_plan
from planner.models import Plan as PlanRow
from planner.services.plans.saving import create_plan
from planner.web.parts.wizard_steps.steps import tasks_step
from tests.change_plan.migrations import warnings
from tests.change_plan.new_cluster.appliances import (
    PHOTON,
    WITH_VCENTER,
    WORKLOAD,
    is_questioned,
    listing_vcenter,
    moved,
    retired,
    with_vm,
)
from tests.change_plan.new_cluster.moves import as_stored, to_new_servers
from tests.support.kept_hosts import one_kept_host
from tests.support.pages import markup
from tests.support.running import running_cluster


class Step:
    def __init__(self, web, row):
        self.web, self.row = web, row

    def html(self, slug="migration"):
        return markup(self.web.get(reverse("plan-wizard", args=[self.row.code, slug])))

    def post(self, **data):
        url = reverse("plan-tasks-order", args=[self.row.code])
        self.web.post(url, {"version": self.row.version, **data})
        self.row = PlanRow.objects.get(pk=self.row.pk)
        return self.row.document


@pytest.fixture
def step_of(web, team, alice):
    return lambda plan: Step(web, create_plan(team=team, plan=plan, by=alice))


def test_validation_of_the_production_disks_can_be_selected_and_cleared(step_of):
    step = step_of(one_kept_host())
    default = step.row.document

    assert 'name="validates"' in step.html()
    assert 'name="reset"' not in step.html()
    assert change_plan(step.post(validation="", validates="on")).full_validation
    assert step.post(validation="") == default
    assert "cannot join as it is" in step.html("nodes")


def test_vcenter_can_be_migrated_after_all_and_retired_again(step_of):
    step = step_of(to_new_servers(WITH_VCENTER))
    default = step.row.document

    assert "VCSA" in step.html("workload")
    assert 'name="migrate" value="VCSA"' in step.html()
    plan = step.post(migrate="VCSA")
    assert "VCSA" in moved(plan)
    assert plan.vms[-1].disks[0].volume
    assert not warnings(plan)
    plan = step.post(retire="VCSA")
    assert retired(plan) == ["VCSA"]
    assert plan.storage == default.storage


def test_warning_in_an_older_plan_offers_to_retire_vcenter(step_of):
    step = step_of(as_stored(listing_vcenter(to_new_servers(WORKLOAD))))
    before = step.row.document

    assert 'name="retire" value="VCSA"' in step.html()
    assert step.post(retire="DNSX01") == before
    plan = step.post(retire="VCSA")
    assert moved(plan) == moved(before) - {"VCSA"}
    assert retired(plan) == ["VCSA"]


@pytest.mark.parametrize(
    ("answer", "retired_vms"), [({"retire": "VC01"}, ["VC01"]), ({"confirm_vms": "1"}, [])]
)
def test_question_about_a_possible_appliance_is_answered_on_the_migration_step(
    step_of, answer, retired_vms
):
    step = step_of(with_vm(to_new_servers(WORKLOAD), "VC01", PHOTON))
    questions_url = reverse("plan-questions", args=[step.row.code])

    page = step.web.get(questions_url, {"answer": "appliances"}, follow=True)
    assert 'name="retire" value="VC01"' in markup(page)
    plan = step.post(**answer)

    assert retired(plan) == retired_vms
    assert not is_questioned(plan)
    assert 'name="confirm_vms"' not in step.html()


def test_temporary_witness_can_be_cleared_and_selected(step_of):
    today = running_cluster(storage="iSCSI, 6 TB", array_free="2 TB", witness="none")
    step = step_of(clusterwright.changes(today, recommended=True, replace=["array"]).plan)
    default = step.row.document

    assert 'name="temporary_witness"' in step.html(tasks_step(default).slug)
    assert len(change_plan(step.post(witness="")).tasks) == len(change_plan(default).tasks) - 1
    assert step.post(witness="", temporary_witness="on") == default
