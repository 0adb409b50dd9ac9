"""Tests for migrations 0050 and 0052, which group a proposal's plans and move its releases.

A proposal offers the client one or more options, each of which is a plan. Before migration 0050,
these plans were independent. Afterward, they form a group called a project. Before migration 0052,
the releases of a proposal had their own table, ``ProposalRelease``.
"""

import uuid
from contextlib import ExitStack, contextmanager
from datetime import timedelta
from functools import partial

import pytest
from django.db.models import QuerySet
from django.utils import timezone

from planner.engine.offers import offer_json
from planner.engine.offers.schema import Offer as Document, Option
from planner.engine.plan_json import fingerprint_of
from planner.engine.schema import Client
from planner.models import Guest, Offer, Plan as PlanRow, Release, Review
from planner.services.backup.integrity_check import find_integrity_problems
from planner.services.links.link_visits import link_by_token
from planner.services.links.proposal_links import proposal_for_link
from planner.services.offers.drafts import draft
from planner.services.offers.storing import current_offer, read_offer
from planner.services.plans.recycle_bin import move_to_recycle_bin
from planner.services.plans.saving import create_plan, save_plan
from planner.services.plans.split import split_plan
from planner.services.releases import proposal_fingerprint, release_plan
from planner.services.teams.audit_verification import first_broken_revision
from planner.services.teams.teams import create_team
from planner.services.tokens import token_digest
from tests.support.builders import a_nic, a_node, a_plan
from tests.support.migrating import migrate
from tests.support.projects import current_status, plans_of
from tests.support.world import a_person

pytestmark = pytest.mark.django_db(transaction=True)
BEFORE = ("planner", "0049_indexes_for_many_plans")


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


@contextmanager
def release_keeps_its_share_link_client_reply_pdf_and_accepted_option(team, alice, bob):
    """Yield a function that stores a proposal's release in the former tables."""
    team.unapproved_since = timezone.now()
    team.save()
    one, two, three = (
        create_plan(team=team, plan=a_plan(a_node(f"{name}1"), title=name), by=alice)
        for name in ("one", "two", "three")
    )
    # gets the same number as the proposal release
    release_plan(row=one, by=alice, status="construction")
    released_options, current_options = {"A": one, "B": two}, {"A": one, "B": three, "C": two}
    options = tuple(Option(key=key, plan=str(row.code)) for key, row in current_options.items())
    text, now, code = offer_json.dumps(Document(options=options)), timezone.now(), uuid.uuid4()
    offer = Offer.objects.create(project=one.project, document=text, made_at=now, changed_at=now)
    revision = offer.revisions.create(number=1, made_at=now, summary="", document=text)
    plans = {
        key: {"code": str(row.code), "revision": 1, "fingerprint": fingerprint_of(row.digests)}
        for key, row in released_options.items()
    }

    def store_release(old):
        release = old.get_model("planner", "ProposalRelease").objects.create(
            offer_id=offer.pk,
            revision_id=revision.pk,
            code=code,
            number=1,
            issued_at=now,
            issued_by_id=alice.pk,
            document=text,
            plans=plans,
            pdf=b"%PDF of then",
            sha256="f" * 64,
            frozen={"made_on": "2026-12-01"},
        )
        for answer in ("", "approved"):
            old.get_model("planner", "ProposalReview").objects.create(
                revision_id=revision.pk,
                plans={"A": 1, "B": 1},
                reviewer_id=bob.pk,
                asked_at=now,
                answer=answer,
                answered_at=now,
                comment="Fine",
            )
        link = old.get_model("planner", "ShareLink").objects.create(
            plan_id=one.pk,
            proposal=release,
            shows="proposal",
            made_by_id=alice.pk,
            made_at=now,
            expires_at=now + timedelta(days=9),
            token_sha256=token_digest("t"),
        )
        link.replies.create(
            proposal=release, kind="accepted", option="B: Way B", name="Jane", at=now
        )

    yield store_release

    found = Release.objects.get(code=code)
    assert (found.plan, found.offer_revision, found.revision) == (one, revision, None)
    assert (found.number, bytes(found.pdf), found.plans) == (1, b"%PDF of then", plans)
    assert found.fingerprint == proposal_fingerprint(text, plans)
    assert proposal_for_link(link_by_token("t")) == found
    assert [each.option for each in found.replies.all()] == ["B: Way B"]
    assert {(each.answer, each.plan, each.revision) for each in Review.objects.all()} == {
        ("", one, None),
        ("approved", one, None),
    }
    assert plans_of(one)["A"].project.accepted == two  # option B at the time of the release
    assert current_status(PlanRow.objects.get(pk=one.pk)).option == "B"


def test_migration_groups_the_plans_of_each_proposal_and_keeps_its_releases(
    latest, team, alice, bob
):
    """The cases share one trip through the migrations, which takes nearly all of the time."""
    with ExitStack() as cases:
        store_release = cases.enter_context(
            release_keeps_its_share_link_client_reply_pdf_and_accepted_option(team, alice, bob)
        )
        for number, case in enumerate(CASES):
            owner = a_person(f"owner {number}")
            own_team = create_team(name=f"Team {number}", by=owner)
            cases.enter_context(case(partial(stored_plan, own_team, owner), owner))
        try:
            store_release(migrate(BEFORE))
        finally:
            migrate(*latest)
