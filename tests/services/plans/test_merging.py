"""Tests of concurrent saves to one plan: merging, conflict resolution and undo."""

from dataclasses import replace

import pytest
from django.db import connection
from django.test.utils import CaptureQueriesContext

from planner.engine.core.editing.renaming import rename_references
from planner.engine.plan_json import InvalidPlanError
from planner.engine.schema import LiveMigration, Quorum
from planner.models import Plan as PlanRow, SectionDocument
from planner.services.plans.merging import ConflictChoices, FaultyPlanError, StaleSaveError
from planner.services.plans.revisions import Meanwhile, plan_as_of, revision_plan
from planner.services.plans.saving import create_plan, delete_plans, save_plan, save_with_others
from planner.services.plans.stored_plan import snapshot
from planner.services.plans.undo import CannotUndoError, undo_save
from tests.support.builders import a_network, a_node, a_plan, a_vm

pytestmark = [pytest.mark.django_db, pytest.mark.everyday]

BASE = a_plan(
    a_node("HV01"),
    networks=(a_network("LAN", vlan=10, mtu=1500), a_network("SAN", vlan=20)),
    vms=(a_vm("VM1"),),
)


def lan(plan=BASE, **values):
    first, *others = plan.networks
    return replace(plan, networks=(replace(first, **values), *others))


@pytest.fixture
def row(team, alice, bob):
    return create_plan(team=team, plan=BASE, by=alice)


def stored():
    return snapshot(PlanRow.objects.get())


def test_concurrent_edits_to_different_fields_are_both_kept(row, alice, bob):
    save_plan(row=row, plan=lan(vlan=11), version=1, by=bob)

    saved = save_with_others(row=row, plan=lan(mtu=9000), version=1, by=alice)

    assert stored() == saved.plan == lan(vlan=11, mtu=9000)
    assert saved.others == Meanwhile((bob,), ("Networks and switches",))
    assert revision_plan(saved.row.revisions.get(number=2)) == lan(vlan=11)
    assert saved.row.version == 3


def test_save_based_on_latest_revision_reports_no_concurrent_editors(row, alice):
    saved = save_with_others(row=row, plan=lan(mtu=9000), version=1, by=alice)

    assert (saved.others, saved.made_revision) == (None, True)


def test_saving_unedited_outdated_copy_of_plan_creates_no_revision(row, alice, bob):
    save_plan(row=row, plan=lan(vlan=11), version=1, by=bob)

    saved = save_with_others(row=row, plan=BASE, version=1, by=alice)

    assert stored() == lan(vlan=11)
    assert (saved.row.version, saved.made_revision) == (2, False)


def test_conflict_reports_values_author_and_time_and_saves_nothing(row, alice, bob):
    theirs = save_plan(row=row, plan=lan(vlan=11, mtu=1), version=1, by=bob)
    save_plan(row=row, plan=replace(stored(), title="Later"), version=2, by=alice)

    with pytest.raises(StaleSaveError) as caught:
        save_plan(row=row, plan=lan(vlan=12), version=1, by=alice)

    error = caught.value
    assert [(e.description, e.base, e.mine, e.theirs) for e in error.open] == [
        ("Network LAN: VLAN", 10, 12, 11)
    ]
    assert (error.by, error.version) == (bob, 3)
    assert error.changed_at == theirs.revisions.get(number=2).made_at
    assert stored() == replace(lan(vlan=11, mtu=1), title="Later")


@pytest.mark.parametrize(("side", "vlan"), [("mine", 12), ("theirs", 11)])
def test_users_choice_in_merge_conflict_is_saved_together_with_other_changes(
    row, alice, bob, side, vlan
):
    save_plan(row=row, plan=lan(vlan=11), version=1, by=bob)
    choices = ConflictChoices(2, {"networks/lan/vlan": side})

    save_with_others(row=row, plan=lan(vlan=12, mtu=9000), version=1, by=alice, choices=choices)

    assert stored() == lan(vlan=vlan, mtu=9000)


def test_users_choice_in_merge_conflict_is_asked_again_if_same_field_changes_again(row, alice, bob):
    save_plan(row=row, plan=lan(vlan=11, mtu=1), version=1, by=bob)
    choices = ConflictChoices(2, {"networks/lan/vlan": "mine", "networks/lan/mtu": "mine"})
    save_plan(row=row, plan=lan(vlan=13, mtu=1), version=2, by=bob)

    with pytest.raises(StaleSaveError) as caught:
        save_with_others(row=row, plan=lan(vlan=12, mtu=2), version=1, by=alice, choices=choices)

    assert [each.field for each in caught.value.open] == ["vlan"]
    assert [each.field for each in caught.value.clashes] == ["vlan", "mtu"]


@pytest.mark.parametrize("seen", [0, 3, 99])
def test_conflict_resolution_that_refers_to_nonexistent_revision_is_ignored(row, alice, bob, seen):
    save_plan(row=row, plan=lan(vlan=11), version=1, by=bob)
    choices = ConflictChoices(seen, {"networks/lan/vlan": "mine"})

    with pytest.raises(StaleSaveError):
        save_with_others(row=row, plan=lan(vlan=12), version=1, by=alice, choices=choices)


def test_rename_updates_references_added_concurrently(row, alice, bob):
    uses = replace(BASE, live_migration=LiveMigration(networks=("SAN",)))
    new_name = replace(BASE, networks=(BASE.networks[0], replace(BASE.networks[1], name="iSCSI")))
    save_plan(row=row, plan=uses, version=1, by=bob)

    save_plan(
        row=row, plan=rename_references(new_name, "networks", "SAN", "iSCSI"), version=1, by=alice
    )

    assert stored().live_migration.networks == ("iSCSI",)


def test_reference_to_concurrently_removed_network_is_rejected_with_path(row, alice, bob):
    uses = replace(BASE, live_migration=LiveMigration(networks=("SAN",)))
    save_plan(row=row, plan=replace(BASE, networks=BASE.networks[:1]), version=1, by=bob)

    with pytest.raises(InvalidPlanError) as caught:
        save_plan(row=row, plan=uses, version=1, by=alice)

    assert [str(each) for each in caught.value.errors] == [
        "live_migration.networks[0]: refers to “SAN”, but there is no network with that name"
    ]


def test_merging_disjoint_sections_loads_no_old_section_data(row, alice, bob):
    save_plan(row=row, plan=lan(vlan=11), version=1, by=bob)

    quorum = replace(BASE, quorum=Quorum(dynamic_quorum=True))
    stored()  # a page has read the current plan

    with CaptureQueriesContext(connection) as queries:
        save_plan(row=row, plan=quorum, version=1, by=bob)

    texts = [q["sql"] for q in queries if q["sql"].startswith("SELECT") and '."data"' in q["sql"]]
    assert texts == []


def test_rebuilding_plan_at_old_revision_loads_only_sections_changed_since_then(row, bob):
    row = save_plan(row=row, plan=lan(vlan=11), version=1, by=bob)
    current = stored()
    SectionDocument.objects.exclude(digest=row.revisions.get(number=1).digests["networks"]).delete()

    assert plan_as_of(row, 1, current) == BASE


def test_undo_reverts_save_and_undoing_undo_redoes_it(row, alice):
    row = save_plan(row=row, plan=lan(vlan=11), version=1, by=alice)

    undone = undo_save(row=row, by=alice, number=2)

    assert (undone.summary, undone.again, stored()) == (
        "Undone: VLAN for network LAN: 10 → 11",
        False,
        BASE,
    )
    again = undo_save(row=row, by=alice, number=3)
    assert (again.summary, again.again, stored()) == (
        "Redone: VLAN for network LAN: 10 → 11",
        True,
        lan(vlan=11),
    )
    third = undo_save(row=row, by=alice, number=4)
    assert third.summary == "Undone: VLAN for network LAN: 10 → 11"
    assert [each.number for each in row.revisions.all()] == [5, 4, 3, 2, 1]


def test_undo_keeps_earlier_changes_by_other_users(row, alice, bob):
    save_plan(row=row, plan=lan(vlan=11), version=1, by=bob)
    save_plan(row=row, plan=lan(mtu=9000), version=1, by=alice)

    undo_save(row=row, by=alice, number=3)

    assert stored() == lan(vlan=11)


def test_first_revision_cannot_be_undone(row, alice):
    with pytest.raises(CannotUndoError):
        undo_save(row=row, by=alice, number=1)


def test_undo_of_older_save_keeps_later_changes(row, alice, bob):
    save_plan(row=row, plan=lan(vlan=11), version=1, by=bob)
    save_plan(row=row, plan=lan(vlan=11, mtu=9000), version=2, by=bob)

    undone = undo_save(row=row, by=alice, number=2)

    assert (undone.row.version, stored()) == (4, lan(mtu=9000))


def test_undo_is_rejected_if_value_was_changed_again(row, alice, bob):
    save_plan(row=row, plan=lan(vlan=11), version=1, by=alice)
    save_plan(row=row, plan=lan(vlan=12), version=2, by=bob)

    with pytest.raises(StaleSaveError, match="Network LAN: VLAN"):
        undo_save(row=row, by=alice, number=2)

    assert stored() == lan(vlan=12)


def test_undo_is_rejected_if_later_save_refers_to_added_object(row, alice, bob):
    more = replace(BASE, vms=(*BASE.vms, a_vm("VM2")))
    save_plan(row=row, plan=more, version=1, by=alice)
    used = replace(more, vms=(a_vm("VM1", depends_on=("VM2",)), a_vm("VM2")))
    save_plan(row=row, plan=used, version=2, by=bob)

    with pytest.raises(FaultyPlanError, match=r"refers to .VM2., but there is no"):
        undo_save(row=row, by=alice, number=2)

    assert stored() == used


def test_same_save_cannot_be_undone_twice(row, alice):
    save_plan(row=row, plan=lan(vlan=11), version=1, by=alice)
    undo_save(row=row, by=alice, number=2)

    with pytest.raises(CannotUndoError, match="nothing to undo"):
        undo_save(row=row, by=alice, number=2)


def test_concurrently_deleted_section_document_is_stored_again(row, team, alice, monkeypatch):
    """Cover a race that PostgreSQL allows.

    The section document is deleted after the check that it exists, but before the revision is
    written.
    """

    from planner.services.plans import revision_storage

    lock = revision_storage._lock_documents
    calls = []

    def lock_late(digests):
        if not calls:
            calls.append(SectionDocument.objects.filter(digest__in=digests).delete()[0])
        return lock(digests)

    monkeypatch.setattr(revision_storage, "_lock_documents", lock_late)

    copy = create_plan(team=team, plan=BASE, by=alice)

    assert calls == [10]
    assert revision_plan(copy.revisions.get()) == BASE


def test_deleting_plan_keeps_section_documents_shared_with_other_plans(row, team, alice):
    copy = create_plan(team=team, plan=BASE, by=alice)

    delete_plans(rows=[row])

    assert revision_plan(copy.revisions.get()) == BASE
