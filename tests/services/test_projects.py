"""Tests that a project's cached status follows its records, and that it ends with its plans."""

import json
from dataclasses import replace
from io import BytesIO
from zipfile import ZipFile

import pytest
from django.db import connection
from django.test.utils import CaptureQueriesContext
from django.utils import timezone

from planner.engine.schema import Client
from planner.models import (
    Guest,
    Offer,
    Order,
    Plan as PlanRow,
    Project,
    Release,
    ShareLink,
)
from planner.models.status_sources import StatusSource
from planner.services.clients.archive import client_archive
from planner.services.clients.clients import client_named
from planner.services.clients.redaction import client_pattern, redact_team
from planner.services.offers.first_offer import create_first_offer
from planner.services.offers.storing import current_offer
from planner.services.plans.saving import delete_plans, save_plan
from planner.services.projects.history import compute_statuses
from tests.support.projects import a_bare_project, accept, current_status, plans_of, release
from tests.support.tenancy import tenant_models

pytestmark = pytest.mark.django_db


@pytest.fixture
def rows(team, alice):
    return a_bare_project(team, alice, options=3, client=Client(name="Contoso"))


@pytest.fixture
def accepted(rows, alice):
    """Return the option that the client accepted, with its project's status cached."""
    accept(release(rows["A"], alice), alice, "B")
    assert current_status(rows["B"]).stage == "accepted"
    return rows["B"]


def test_every_record_that_status_reads_expires_it(accepted):
    with CaptureQueriesContext(connection) as queries:
        list(compute_statuses([accepted.project]))

    sql = " ".join(each["sql"] for each in queries)
    read = {model for model in tenant_models() if f'FROM "{model._meta.db_table}"' in sql}
    assert Release in read
    assert [model for model in read if not issubclass(model, StatusSource)] == []


@pytest.mark.parametrize(
    ("write", "stage"),
    [
        (lambda: Order.objects.update(ended_at=timezone.now()), "draft"),
        (lambda: Order.objects.filter(ended_at=None).update(ended_at=timezone.now()), "draft"),
        (lambda: Order.objects.all().delete(), "sent"),
        (lambda: Order.objects.get().delete(), "sent"),
        (lambda: Project.objects.update(ordered_at=timezone.now()), "ordered"),
    ],
    ids=["update", "update out of filter", "bulk delete", "delete", "project"],
)
def test_status_follows_direct_write(accepted, write, stage):
    write()

    assert current_status(accepted).stage == stage


def test_link_visit_and_new_verdict_keep_cached_status(accepted):
    ShareLink.objects.update(views=1)
    PlanRow.objects.update(verdict="blocked")

    assert Project.objects.get().waiting_on == Project.WaitingOn.TEAM


def test_proposal_plan_shares_loaded_project(rows, django_assert_num_queries):
    option = PlanRow.objects.select_related("project__first_plan").get(letter="B")

    with django_assert_num_queries(0):
        assert option.proposal_plan.is_first


def test_status_drops_redacted_name(accepted, team):
    list(redact_team(team, client_pattern(["Jane Doe"])))

    assert current_status(accepted).who == "XXX (CFO)"


def test_guest_does_not_see_when_other_option_was_saved(rows, alice, mallory):
    for letter in "AC":
        Guest.objects.create(plan=rows[letter], user=mallory)
    plan = replace(rows["B"].document, notes="New")
    saved = save_plan(row=rows["B"], plan=plan, version=1, by=alice)

    member, guest = (
        PlanRow.objects.visible_to(e).one_per_project().get() for e in (alice, mallory)
    )

    assert member.project_changed_at == saved.changed_at
    assert guest.project_changed_at == rows["C"].changed_at
    assert guest.changed_at == rows["A"].changed_at


def test_guest_of_rejected_option_is_not_led_to_accepted_one(accepted, rows, mallory):
    Guest.objects.create(plan=rows["C"], user=mallory)

    assert PlanRow.objects.visible_to(mallory).one_per_project().get().chosen_option == rows["C"]


def test_client_archive_lists_offer_once_under_first_plan(rows, team):
    archive = ZipFile(BytesIO(b"".join(client_archive(team, client_named("Contoso"), day=""))))

    (name,) = (each for each in archive.namelist() if each.endswith("/offer.json"))
    assert [each["project_id"] for each in json.loads(archive.read(name))] == [rows["A"].project_id]


def test_option_gets_own_proposal_while_first_plan_is_in_recycle_bin(rows, alice):
    PlanRow.objects.exclude(letter="B").update(deleted_at=timezone.now())
    option = PlanRow.objects.get(letter="B")
    assert current_offer(option) is None

    stored = create_first_offer(row=option, by=alice)

    assert (stored.plan, plans_of(option)) == (option, {"B": option})
    assert plans_of(rows["A"]).keys() == {"A", "C"}


def test_project_is_deleted_with_its_plans(accepted, rows):
    delete_plans(rows=rows.values())

    assert (Project.objects.count(), Offer.objects.count()) == (0, 0)
