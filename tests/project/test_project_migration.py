"""Tests the migrations that move what all options share from the first plan to a ``Project``."""

import json
import re
from dataclasses import replace
from io import BytesIO
from zipfile import ZipFile

import pytest
from django.utils import timezone

from planner.engine.schema import Client
from planner.models import Action, Event, Guest, Move, Plan as PlanRow, Project, Release
from planner.services.backup.backup import write_backup
from planner.services.backup.integrity_check import find_integrity_problems
from planner.services.backup.restore import restore_backup
from planner.services.clients.archive import client_archive
from planner.services.clients.client_choice import ClientChange
from planner.services.clients.clients import client_named
from planner.services.offers.storing import current_offer
from planner.services.plans.recycle_bin import move_to_recycle_bin
from planner.services.plans.saving import create_plan, save_plan
from planner.services.projects.stages import enter_stage
from planner.services.projects.status_cache import status_of
from planner.services.teams.teams import create_team
from tests.support.builders import a_plan
from tests.support.migrating import BEFORE_PROJECTS, migrate
from tests.support.projects import a_bare_project, accept, plans_of, release
from tests.support.world import a_person

pytestmark = pytest.mark.django_db(transaction=True)
CLIENT = Client(name="Contoso")
WRITTEN_BY_UPGRADE = re.compile(r"records/(order|convertedmove)\.")


def comparable(name, content):
    """Ignore the order of JSON keys, which a restore sorts, and the ID of an offer's project.

    Migrating forward creates the projects anew.
    """
    if not name.endswith(".json"):
        return content
    return json.loads(re.sub(rb'"project_id": \d+', b'"project_id": 0', content))


def stored_data(team, member, guest):
    """Return everything that must be the same before and after the migrations."""
    archive = ZipFile(BytesIO(b"".join(client_archive(team, client_named(CLIENT.name), day=""))))
    # Migrating forward writes the orders anew, so the statuses are compared instead. It also adds
    # a conversion to each published plan.
    names = [name for name in archive.namelist() if not WRITTEN_BY_UPGRADE.search(name)]
    return {
        "plans": {
            row: (
                *(plans_of(row), row.project.first_plan, row.project.owner, row.is_closed),
                *(status_of(row.project), current_offer(row), list(row.project.offers.all())),
            )
            for row in PlanRow.objects.filter(team=team)
        },
        "shared": set(PlanRow.objects.visible_to(guest)),
        "recycle bin": set(PlanRow.objects.in_bin(member, Action.READ)),
        "releases": list(Release.objects.values()),
        "audit log": list(Event.objects.values()),
        "archive": {name: comparable(name, archive.read(name)) for name in names},
    }


def store_what_only_the_old_tables_allowed(old_plans, rows, editor):
    now = timezone.now()
    old_plans.filter(pk=rows["A"].pk).update(letter="B", changed_at=now, changed_by=editor.pk)
    old_plans.get(pk=rows["C"].pk).offers.create(document="{}", made_at=now, changed_at=now)


def assert_irregular_project_was_repaired(team, author):
    first, second, third = PlanRow.objects.filter(team=team).order_by("pk")
    assert plans_of(first) == {"": first, "B": second}
    assert (first.changed_at, first.changed_by) == (first.revisions.get().made_at, author)
    assert (plans_of(third), current_offer(third).document) == ({"C": third}, "{}")


def test_projects_survive_migrating_back_and_forth(latest, team, alice, bob, mallory, tmp_path):
    """An irregular project and a migration of VMs share the trip, which takes most of the time.

    A restore migrates forward in one transaction, in which PostgreSQL alters no table whose foreign
    keys are still to be checked.
    """
    sold, binned, reassigned = (a_bare_project(team, by, client=CLIENT) for by in (bob, alice, bob))
    for each in (sold, binned, reassigned):
        Guest.objects.create(plan=each["B"], user=mallory)
    accept(release(sold["A"], alice), alice, "B")
    enter_stage(row=sold["B"], stage="ordered", by=alice)
    ordered_at = Project.objects.get(plans=sold["A"]).ordered_at
    move_to_recycle_bin(row=binned["B"], by=alice)
    row = reassigned["A"]
    plan = replace(row.document, client=Client(name="Fabrikam"))
    save_plan(row=row, plan=plan, version=1, by=alice, client_change=ClientChange.DIFFERENT)
    carol = a_person("carol")
    other_team = create_team(name="Irregular", by=carol)
    irregular = a_bare_project(other_team, carol, options=3)
    with_move = create_plan(team=create_team(name="Moving", by=carol), plan=a_plan(), by=carol)
    Move.objects.create(plan=with_move)
    before = stored_data(team, alice, mallory)

    try:
        old_plans = migrate(BEFORE_PROJECTS).get_model("planner", "Plan").objects
        store_what_only_the_old_tables_allowed(old_plans, irregular, bob)
        old = old_plans.get(pk=sold["A"].pk)
        assert (old.owner_id, old.ordered_at, old.offers.count()) == (bob.pk, ordered_at, 1)
        assert old.accepted_id == old.options.get().pk == sold["B"].pk
        write_backup(tmp_path / "backup.zip")
        restore_backup(tmp_path / "backup.zip", replace=True)
    finally:
        migrate(*latest)

    assert stored_data(team, alice, mallory) == before
    assert (before["shared"], before["recycle bin"]) == ({sold["B"]}, {binned["A"]})
    assert_irregular_project_was_repaired(other_team, carol)
    assert Project.objects.count() == 6  # The irregular project became two.
    restored = PlanRow.objects.get(pk=with_move.pk)
    assert restored.separate_move_until == restored.converted_move.version == with_move.version
    assert not list(find_integrity_problems())
