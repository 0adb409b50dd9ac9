"""Plans for the wizard's tests."""

from dataclasses import replace

import pytest
from django.urls import reverse

from planner.engine.core.editing.assumptions import confirm_edited
from planner.engine.designer.quick_start import quick_start
from planner.engine.importers.vms import reader
from planner.services.plans.saving import create_plan
from planner.services.releases import release_plan
from tests.support.in_process import without_subprocess
from tests.web.design.pages import visit


@pytest.fixture
def store(team, alice):
    return lambda plan: create_plan(team=team, plan=plan, by=alice)


@pytest.fixture
def publish(store, alice):
    """Store a plan and publish it, so that its changes need a review."""

    def store_and_publish(plan):
        row = store(plan)
        release_plan(row=row, by=alice, status="approval")
        return row

    return store_and_publish


@pytest.fixture
def row(store):
    """Return a plan that holds only the default answers, whose changes need no review."""
    return store(quick_start({}))


@pytest.fixture
def edited(publish):
    """Return a published plan with entered answers and a manual edit."""
    plan = quick_start(
        {
            "client": "Fabrikam",
            "server": "2 x 16 cores, 512 GB",
            "nodes": 3,
            "storage": "iSCSI",
            "nics": "4 x 25",
            "vms": "Small: 30 x 2/8/100, Medium: 6 x 4/16/200, Large: 2 x 8/64/500",
        }
    )
    edited = replace(plan, host=replace(plan.host, time_source="ntp.fabrikam.com"))
    return publish(confirm_edited(plan, edited))


@pytest.fixture
def vm_lists_here():
    """Read VM lists in-process, because starting a subprocess takes longer than reading them."""
    with without_subprocess(reader.inventory_as_json):
        yield


@pytest.fixture
def first_step(web):
    return visit(web, reverse("wizard"))


@pytest.fixture
def one_page(web):
    return visit(web, reverse("wizard-all"))
