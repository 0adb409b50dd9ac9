"""Tests for migration 0050, which links the alternative plans of each proposal to each other.

A proposal offers the client one or more options, each of which is a plan. Before this migration,
these plans were independent. Afterward, they form a group called a project.
"""

from contextlib import ExitStack, contextmanager
from functools import partial
from importlib import import_module
from types import SimpleNamespace

import pytest
from django.db import connection
from django.db.models import QuerySet
from django.utils import timezone

from planner.engine.offers import offer_json
from planner.engine.offers.schema import Offer as Document, Option
from planner.engine.schema import Client
from planner.models import Guest, Offer, Plan as PlanRow
from planner.services.backup.integrity_check import find_integrity_problems
from planner.services.offers.drafts import draft
from planner.services.offers.storing import current_offer, read_offer
from planner.services.plans.recycle_bin import move_to_recycle_bin
from planner.services.plans.saving import create_plan, save_plan
from planner.services.plans.split import split_plan
from planner.services.teams.audit_verification import first_broken_revision
from planner.services.teams.teams import create_team
from tests.support import migrating
from tests.support.builders import a_nic, a_node, a_plan
from tests.support.projects import plans_of
from tests.support.world import a_person

pytestmark = [pytest.mark.very_slow, pytest.mark.django_db(transaction=True)]
migration = import_module("planner.migrations.0050_options_of_plans")


@pytest.fixture(autouse=True)
def _without_releases(monkeypatch):
    """Skip the migration step that needs the former release table, which no longer exists.

    ``test_release_migration`` covers that step.
    """
    monkeypatch.setattr(migration, "accept", lambda *_: None)


@pytest.fixture(autouse=True)
def _renamed_storage_model(monkeypatch):
    monkeypatch.setattr(migration, "HARDWARE", {"Node": ("Nic", "Hba"), "Storage": ()})


def stored_plan(team, owner, title, **values):
    node = a_node(f"{title}1", nics=(a_nic(),))
    return create_plan(team=team, plan=a_plan(node, title=title, **values), by=owner)


def propose(row, **plans):
    """Store a proposal on the plan ``row`` in the format used before migration 0050.

    ``plans`` maps each option letter to the plan that the option refers to.
    """
    options = tuple(Option(key=key, plan=str(each.code)) for key, each in plans.items())
    text, now = offer_json.dumps(Document(options=options)), timezone.now()
    stored = Offer.objects.create(project=row.project, document=text, made_at=now, changed_at=now)
    stored.revisions.create(number=1, made_at=now, summary="Created", document=text)


def designs(row, user):
    """Map each option letter in the current proposal of ``row`` to that option's node names."""
    row.refresh_from_db()
    found = draft(row, read_offer(current_offer(row)), user)
    return {key: [node.name for node in plan.nodes] for key, plan in found.plans.items()}


@contextmanager
def links_plans_offered_in_proposal_to_plan_on_which_proposal_is_stored(plan, owner):
    one, two, three = plan("one"), plan("two"), plan("three")
    mallory = a_person("mallory")
    Guest.objects.create(plan=two, user=mallory)
    propose(one, A=one, C=two)
    yield
    assert plans_of(one) == {"A": one, "C": two}
    assert plans_of(three) == {"": three}
    assert PlanRow.objects.visible_to(mallory).get() == two
    assert current_offer(plans_of(one)["A"]).version == 1


@contextmanager
def plan_used_by_several_proposals_is_copied(plan, owner):
    one, two, shared = plan("one"), plan("two"), plan("shared")
    save_plan(row=shared, plan=a_plan(a_node("shared1")), version=1, by=owner)
    propose(one, A=one, B=shared, C=two)
    propose(two, A=two, B=shared)
    before = designs(one, owner), designs(two, owner)
    yield
    assert (designs(one, owner), designs(two, owner)) == before
    assert (
        PlanRow.objects.filter(team=one.team).count() == 6
    )  # two copies of "shared" and one of "two"
    assert plans_of(shared) == {"": PlanRow.objects.get(pk=shared.pk)}
    copy = plans_of(one)["B"]
    assert (copy.version, copy.guests.count()) == (2, 0)
    stored = current_offer(plans_of(one)["A"])
    assert stored.revisions.get().document == stored.document
    assert offer_json.dumps(read_offer(stored)) == stored.document
    assert not list(find_integrity_problems())
    assert not any(map(first_broken_revision, PlanRow.objects.all()))


@contextmanager
def plan_copied_by_migration_has_intact_revisions_even_if_its_history_was_split(plan, owner):
    one, two, split = plan("one"), plan("two"), plan("split", client=Client(name="Contoso"))
    other = a_plan(a_node("split1"), client=Client(name="Fabrikam"))
    split = save_plan(row=split, plan=other, version=1, by=owner)
    split_plan(row=split, by=owner)
    QuerySet(PlanRow).filter(team=one.team).update(client_name="Fabrikam")
    propose(one, A=one, B=split)
    propose(two, A=two, B=split)
    yield
    assert plans_of(one)["B"].history_from == 2
    assert not any(map(first_broken_revision, PlanRow.objects.all()))


@contextmanager
def plan_listed_twice_in_proposal_becomes_two_options(plan, owner):
    one, two = plan("one"), plan("two")
    three = plan("three")
    propose(one, A=one, B=one)
    propose(two, A=two, B=three, C=three)
    before = designs(one, owner), designs(two, owner)
    yield
    assert (designs(one, owner), designs(two, owner)) == before
    assert plans_of(one).keys() == {"A", "B"}
    assert plans_of(two).keys() == {"A", "B", "C"}


@contextmanager
def offered_plan_stays_visible_if_proposal_is_stored_on_plan_in_recycle_bin(plan, owner):
    one, two = plan("one"), plan("two")
    propose(one, A=one, B=two)
    move_to_recycle_bin(row=one, by=owner)
    yield
    assert PlanRow.objects.visible_to(owner).get() == two
    assert {each.deleted_at for each in plans_of(one).values()} == {
        PlanRow.objects.get(pk=one.pk).deleted_at
    }


@contextmanager
def puts_plan_that_stores_proposal_in_project_but_not_plan_of_another_client(plan, owner):
    one, two, foreign = plan("one"), plan("two"), plan("foreign", client=Client(name="Contoso"))
    QuerySet(PlanRow).filter(team=one.team).exclude(pk=foreign.pk).update(client_name="Fabrikam")
    propose(one, A=two, B=foreign)
    yield
    assert plans_of(one) == {"": one, "A": two}
    assert plans_of(foreign) == {"": foreign}


CASES = (
    links_plans_offered_in_proposal_to_plan_on_which_proposal_is_stored,
    plan_used_by_several_proposals_is_copied,
    plan_copied_by_migration_has_intact_revisions_even_if_its_history_was_split,
    plan_listed_twice_in_proposal_becomes_two_options,
    offered_plan_stays_visible_if_proposal_is_stored_on_plan_in_recycle_bin,
    puts_plan_that_stores_proposal_in_project_but_not_plan_of_another_client,
)


def test_migration_groups_the_plans_of_each_proposal(latest):
    """The cases share one trip to the last tables that the migration can work with."""
    with ExitStack() as cases:
        for number, case in enumerate(CASES):
            owner = a_person(f"owner {number}")
            team = create_team(name=f"Team {number}", by=owner)
            cases.enter_context(case(partial(stored_plan, team, owner), owner))
        try:
            old = migrating.migrate(migrating.BEFORE_PROJECTS)
            migration.fill(old, SimpleNamespace(connection=connection))
        finally:
            migrating.migrate(*latest)
