"""Tests the migrations that rename models and fill in step keys, hardware, owners and stages."""

from contextlib import contextmanager

import pytest
from django.apps import apps
from django.core.management import call_command
from django.db import connection

from planner.engine.documents.build_progress import ONCE, Task
from planner.engine.schema import Certification
from planner.models import (
    Hba,
    Membership,
    Nic,
    NicRole,
    Node,
    OutgoingEmail,
    Plan as PlanRow,
    SectionDocument,
    Storage,
)
from planner.services.build.build_records import mark_tasks_complete
from planner.services.plans.saving import create_plan, save_plan
from planner.services.releases import release_plan
from planner.services.teams.teams import create_team
from tests.project.renamed_models import BEFORE_RENAMES, read_renamed_rows
from tests.support import world
from tests.support.builders import a_nic, a_node, a_plan, certified, example
from tests.support.migrating import migrate
from tests.support.projects import current_status

KEYS = {
    "Unplug one cable of each team while a ping runs": "test-team-failover",
    "Unplug the cable of NIC1 of HV01 (SW1, port 7).\nRepeat this on HV02.": "fail-port:hv01/nic1",
    "A title that no version had": "",
}
WAYS_TO_PLAN = {
    Node: "plan",
    Nic: "node__plan",
    NicRole: "nic__node__plan",
    Hba: "node__plan",
    Storage: "plan",
}


def read_rows(plans):
    """Return the hardware rows of some plans by model, each with its plan instead of its IDs."""
    rows = {}
    for model, way in WAYS_TO_PLAN.items():
        columns = [e.name for e in model._meta.fields if not (e.is_relation or e.primary_key)]
        stored = model.objects.filter(**{f"{way}__in": plans}).order_by(way, "pk")
        rows[model] = list(stored.values_list(way, *columns))
    return rows


@contextmanager
def records_get_the_key_of_their_title(team, alice):
    row = create_plan(team=team, plan=a_plan(), by=alice)
    done = [(Task("1.1", "dropped", title, "", ()), ONCE) for title in KEYS]
    mark_tasks_complete(row=row, done=done, by=alice)
    yield
    assert dict(row.step_records.values_list("title", "key")) == KEYS


@contextmanager
def plans_get_the_rows_that_a_save_writes_despite_a_damaged_plan(team, alice, caplog):
    damaged = create_plan(team=team, plan=a_plan(a_node("KEPT")), by=alice)
    SectionDocument.objects.filter(pk=damaged.digests["nodes"]).update(data=b"damaged")
    names = ("article-fc", "s2d-4node-2022", "half-done-2019")
    plans = [create_plan(team=team, plan=example(name), by=alice) for name in names]
    saved = read_rows(plans)
    yield
    assert all(saved.values())
    assert read_rows(plans) == saved
    assert damaged.nodes.get().name == "KEPT"
    assert f"Plan {damaged.code} is damaged" in caplog.text


@contextmanager
def plan_is_owned_by_first_author_who_may_still_edit(team, alice, bob, mallory):
    Membership.objects.create(team=team, user=mallory, role="viewer")  # an owner elsewhere
    authors = {"Created": (bob, alice), "Taken over": (mallory, alice, bob), "Left": (mallory,)}
    for title, (creator, *editors) in authors.items():
        row = create_plan(team=team, plan=a_plan(title=title), by=creator)
        for editor in editors:
            plan = a_plan(title=title, notes=editor.name)
            row = save_plan(row=row, plan=plan, version=row.version, by=editor)
    rows = PlanRow.objects.filter(title__in=authors)
    changed = list(rows.values_list("changed_at"))
    yield
    owners = dict(rows.values_list("title", "project__owner__name"))
    assert owners == {"Created": "Bob", "Taken over": "Alice", "Left": None}
    assert list(rows.values_list("changed_at")) == changed


@contextmanager
def published_project_without_link_stays_sent(team, alice):
    row = create_plan(team=team, plan=a_plan(), by=alice)
    release_plan(row=row, by=alice, status="approval")
    assert current_status(row).stage == "draft"
    yield
    assert current_status(PlanRow.objects.get(pk=row.pk)).stage == "sent"


@contextmanager
def hardware_certified_for_another_version_becomes_unchecked(team, alice):
    nics = (
        a_nic("Current", certification=certified("2019")),
        a_nic("Earlier", certification=certified("2016")),
        a_nic("Unlisted", certification=Certification(status="not_certified")),
    )
    row = create_plan(team=team, plan=a_plan(a_node(nics=nics), windows_server="2019"), by=alice)
    yield
    results = dict(Nic.objects.filter(node__plan=row).values_list("name", "is_certified"))
    assert results == {"Current": True, "Earlier": None, "Unlisted": False}


@pytest.mark.django_db(transaction=True)
def test_stored_plans_get_what_later_versions_store_and_renames_keep_every_row(latest, caplog):
    """The cases share one trip through the migrations, which takes nearly all of the time."""
    there = world.build([each for each in world.ACTORS if each.name == "owner"])
    OutgoingEmail.objects.create(to="jo@example.org", sealed="An email")
    alice, bob, mallory = there.ours.owner, world.a_person("bob"), there.theirs.owner
    team = create_team(name="Migrated", by=alice)
    Membership.objects.create(team=team, user=bob, role="editor")

    with (
        records_get_the_key_of_their_title(team, alice),
        plans_get_the_rows_that_a_save_writes_despite_a_damaged_plan(team, alice, caplog),
        plan_is_owned_by_first_author_who_may_still_edit(team, alice, bob, mallory),
        published_project_without_link_stays_sent(team, alice),
        hardware_certified_for_another_version_becomes_unchecked(team, alice),
    ):
        before = read_renamed_rows(apps)
        try:
            old = migrate(BEFORE_RENAMES)
            reverted = read_renamed_rows(old, old=True)
            tables = connection.introspection.table_names()
            arrays = old.get_model("planner", "StorageArray").objects.filter(plan__team=team.pk)
            array_names = list(arrays.order_by("pk").values_list("name", flat=True))

            old = migrate(("planner", "0084_drop_project_fields_of_plans"))
            nics = old.get_model("planner", "Nic").objects
            assert nics.filter(name="Earlier").update(is_certified=False) == 1
        finally:
            call_command("migrate", verbosity=0)

    assert array_names == ["MSA01", "SAN"]
    assert [name for name, rows in before.items() if not rows] == []
    assert ("planner_issue" in tables, "planner_release" in tables) == (True, False)
    assert reverted == before
    assert read_renamed_rows(apps) == before
