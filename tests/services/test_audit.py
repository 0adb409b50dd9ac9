"""Tests that the audit log detects every modification but still allows text to be erased."""

from dataclasses import replace
from io import StringIO

import pytest
from django.core.management import call_command

from planner.models import Event, EventChain, Revision
from planner.services.plans.revisions import chain_digest
from planner.services.plans.saving import create_plan, save_plan
from planner.services.teams.audit import BLANK, erase_events, record
from planner.services.teams.audit_verification import (
    BrokenLink,
    first_broken_event,
    first_broken_revision,
)
from tests.support.builders import example

pytestmark = [pytest.mark.django_db, pytest.mark.everyday]


@pytest.fixture
def row(team, alice):
    plan = example("article-fc")
    return create_plan(team=team, plan=plan, by=alice)


@pytest.fixture
def events(row, team, alice, bob):
    """Record five events for the team, of which numbers 2 and 4 are about the plan."""
    record(team=team, kind="member.joined", text="joined", by=bob)
    record(team=team, kind="link.made", text="made a link", by=alice, plan=row, days=30)
    record(team=team, kind="team.renamed", text="renamed the team", by=alice)
    record(team=team, kind="link.opened", text="opened a link", who="Client Ltd", plan=row)
    record(team=team, kind="member.left", text="left", by=bob)
    return Event.objects.filter(team=team)


CHANGES = {
    "at": "2020-01-01T00:00:00Z",
    "by_id": None,
    "kind": "link.ended",
    "plan_code": None,
    "plan_history": "0" * 64,
    "who": "Mallory",
    "words": "did nothing",
    "plan_title": "Another plan",
    "detail": {"days": 31},
    "salt": "0" * 32,
    "words_sha256": "0" * 64,
    "sha256": "0" * 64,
}


def test_untouched_event_chain_passes_verification(events, team):
    assert first_broken_event(team) is None


@pytest.mark.sampled(1)
@pytest.mark.parametrize("column", CHANGES)
def test_changed_event_column_is_detected(events, team, column):
    events.filter(number=2).update(**{column: CHANGES[column]})

    found = first_broken_event(team)

    assert found is not None
    assert found.number == 2


def test_tampering_cases_cover_every_event_column():
    known = {field.attname for field in Event._meta.fields}

    assert known - set(CHANGES) == {"id", "team_id", "number"}


@pytest.mark.parametrize("number", [1, 3, 5])
def test_deleted_event_is_detected_as_missing(events, team, number):
    events.filter(number=number).delete()

    assert first_broken_event(team) == BrokenLink(number, "is missing")


def test_deleted_event_is_detected_despite_renumbering(events, team):
    events.filter(number=3).delete()
    events.filter(number=4).update(number=3)
    events.filter(number=5).update(number=4)

    assert first_broken_event(team) == BrokenLink(3, "or an earlier entry has been altered")


def test_two_swapped_events_are_detected(events, team):
    events.filter(number=2).update(number=99)
    events.filter(number=3).update(number=2)
    events.filter(number=99).update(number=3)

    assert first_broken_event(team) == BrokenLink(2, "or an earlier entry has been altered")


@pytest.mark.parametrize("number", [3, 6])
def test_inserted_forged_event_is_detected(events, team, number):
    for each in events.filter(number__gte=number):
        Event.objects.filter(pk=each.pk).update(number=each.number + 1)
    forged = events.get(number=2)
    forged.pk, forged.number = None, number
    forged.save()

    assert first_broken_event(team) == BrokenLink(number, "or an earlier entry has been altered")


def test_deleting_record_that_tracks_last_audit_event_of_team_is_detected(events, team):
    EventChain.objects.filter(team=team).delete()

    assert first_broken_event(team) == BrokenLink(
        1, "does not match the last event that was recorded"
    )


def test_erasing_event_text_keeps_chain_valid(events, team, row, alice):
    count = erase_events(events=events.filter(plan_code=row.code), by=alice)

    assert count == 2
    assert first_broken_event(team) is None
    found = events.get(number=4)
    assert found.erased
    assert (found.who, found.words, found.plan_title, found.detail) == ("", "", "", {})
    assert events.first().kind == "words.erased"


def test_event_text_blanked_without_recorded_erasure_is_detected(events, team, row, alice):
    erase_events(events=events.filter(plan_code=row.code), by=alice)
    events.filter(number=3).update(**BLANK)

    assert first_broken_event(team) == BrokenLink(
        3, "is missing its text, but no erasure was recorded"
    )


def test_verify_audit_log_command_names_first_broken_event(events, team):
    said = StringIO()
    call_command("verify_audit_log", stdout=said)
    assert f"Team {team.pk} (Platform): 5 events, latest hash " in said.getvalue()

    events.filter(number=3).update(words="did nothing")
    said = StringIO()
    with pytest.raises(SystemExit) as ended:
        call_command("verify_audit_log", stdout=said)

    assert ended.value.code == 1
    assert f"Team {team.pk} (Platform): event 3 no longer matches the text" in said.getvalue()


@pytest.fixture
def saved(row, alice, bob):
    """Return the plan row after three more saves, so that it has four revisions."""
    for version, title in enumerate(("Second", "Third", "Fourth"), start=1):
        plan = replace(row.document, title=title)
        row = save_plan(row=row, plan=plan, version=version, by=bob)
    return row


FORGED = {
    "made_at": "2020-01-01T00:00:00Z",
    "author_id": None,  # as for a deleted account
    "author_number": None,
    "summary": "Nothing",
    "digests": {},
    "rule_pack": "none",
    "verdict_before": "not_buildable",
    "stage_before": "handover",
    "sha256": "0" * 64,
}


def test_revision_chain_stays_valid_after_authors_are_removed(saved, alice):
    assert first_broken_revision(saved) is None

    saved.revisions.update(author=None)

    assert first_broken_revision(saved) is None


@pytest.mark.parametrize("column", sorted(set(FORGED) - {"author_id"}))
def test_changed_revision_column_is_detected(saved, column):
    saved.revisions.filter(number=2).update(**{column: FORGED[column]})

    assert first_broken_revision(saved) == BrokenLink(2, "or an earlier entry has been altered")


def test_reassigned_revision_author_is_detected(saved, alice):
    saved.revisions.filter(number=2).update(author=alice)

    assert first_broken_revision(saved) == BrokenLink(2, "or an earlier entry has been altered")


def test_tampering_cases_cover_every_protected_revision_column():
    known = {field.attname for field in Revision._meta.fields}

    told_by_the_summary = {"undoes", "restores"}
    # These columns control who may see a revision, and they change when a change of client is
    # reverted.
    visibility = {"starts_client", "is_withheld"}
    keys = {"id", "plan_id", "number", "batch"}  # a batch only links the revisions of one save
    lost_in_rollback = {"conditions_before"}
    assert known - set(FORGED) == {*keys, *told_by_the_summary, *visibility, *lost_in_rollback}


def test_revision_chain_stays_valid_when_a_rollback_drops_the_conditions(saved):
    revision = saved.revisions.get(number=2)
    revision.conditions_before = {"has_risks": True}
    digest = chain_digest(revision, None)

    revision.conditions_before = None

    assert chain_digest(revision, None) == digest


@pytest.mark.parametrize("number", [1, 3, 4])
def test_deleted_revision_is_detected_as_missing(saved, number):
    saved.revisions.filter(number=number).delete()

    assert first_broken_revision(saved) == BrokenLink(number, "is missing")


def test_audit_events_expose_revisions_that_were_altered_and_given_new_hashes(saved, team, alice):
    record(team=team, kind="plan.exported", text="exported", by=alice, plan=saved)
    saved.history_sha256 = None
    for revision in saved.revisions.order_by("number"):
        revision.summary = "Nothing to see"
        revision.sha256 = saved.history_sha256 = chain_digest(revision, saved.history_sha256)
        revision.save()
    saved.save()

    assert first_broken_revision(saved) is not None
    with pytest.raises(SystemExit):
        call_command("verify_audit_log", stdout=StringIO())
