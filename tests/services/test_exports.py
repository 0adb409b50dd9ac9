"""Tests of document exports, which are stored temporarily and reused for identical content."""

from dataclasses import replace
from datetime import UTC, datetime, timedelta

import pytest
from django.core.files.base import ContentFile
from django.db import IntegrityError, transaction

from planner.engine.validation.report import ValidationReport
from planner.models import Export, Plan as PlanRow
from planner.models.documents import document_storage
from planner.services.background import jobs
from planner.services.background.jobs import LostClaimError
from planner.services.build.validation import store_validation_report
from planner.services.documents import exports, kinds
from planner.services.documents.exports import ExportOptions
from planner.services.plans.saving import create_plan, delete_plans, save_plan
from planner.services.plans.stored_plan import snapshot
from planner.services.releases import release_plan
from planner.services.teams import teams
from tests.support.builders import a_plan

pytestmark = [pytest.mark.django_db, pytest.mark.everyday]

NOW = datetime(2026, 3, 1, 12, tzinfo=UTC)
LEASE = timedelta(minutes=10)  # as configured in conftest.py


@pytest.fixture
def row(team, alice):
    return create_plan(team=team, plan=a_plan(), by=alice)


@pytest.fixture
def asked(row, alice):
    return exports.request_document(row=row, by=alice, now=NOW)


@pytest.fixture
def claim(asked):
    return jobs.claim_job(asked, now=NOW)


@pytest.fixture
def committed(django_capture_on_commit_callbacks):
    """Return a factory for a context manager that runs ``on_commit`` callbacks on exit."""
    return lambda: django_capture_on_commit_callbacks(execute=True)


def stored(export):
    return Export.objects.get(pk=export.pk)


def changed(row, by, title):
    """Save the plan with a new title, which creates the next revision."""
    return save_plan(row=row, plan=replace(snapshot(row), title=title), version=row.version, by=by)


def files(row):
    folder = document_storage().path(str(row.code))
    try:
        return sorted(document_storage().listdir(folder)[1])
    except FileNotFoundError:
        return []


def content(export):
    with export.file.open() as file:
        return file.read()


def made(row, by, data=b"%PDF-", now=NOW, **options):
    """Create and return a finished document export of the plan's current revision.

    ``by`` is the requesting user, ``data`` is the file content, and ``options`` go to
    ``ExportOptions``.
    """
    export = exports.request_document(row=row, by=by, options=ExportOptions(**options), now=now)
    exports.store_document(jobs.claim_job(export, now=now), data, now=now)
    exports.prune_exports(row)
    return stored(export)


def test_requesting_document_creates_waiting_job(row, alice):
    export = exports.request_document(row=row, by=alice, now=NOW)

    assert (export.state, export.revision, export.attempts) == ("waiting", 1, 0)
    assert (export.requested_by, export.asked_at) == (alice, NOW)


def test_repeated_document_request_reuses_existing_export(row, alice, bob, asked):
    assert exports.request_document(row=row, by=bob, now=NOW) == asked
    exports.store_document(jobs.claim_job(asked), b"%PDF-")
    again = exports.request_document(row=row, by=bob, now=NOW)

    assert (again, again.state, again.requested_by) == (asked, "done", asked.requested_by)


def test_different_revision_release_or_branding_creates_new_export(row, alice, asked):
    release = release_plan(row=row, by=alice, status="approval")
    issued = exports.request_document(row=row, by=alice, options=ExportOptions(release=release))
    teams.save_branding(team=row.team, name="Platform", accent="#084b49")
    rebranded = exports.request_document(row=row, by=alice)
    revision = exports.request_document(row=changed(row, alice, "Other"), by=alice)

    assert len({asked.pk, issued.pk, rebranded.pk, revision.pk}) == 4


def test_uploading_validation_report_makes_next_document_request_create_new_export(
    row, alice, asked
):
    report = ValidationReport((), "", "", ())
    store_validation_report(row=row, data=b"x", file_name="r.htm", report=report, by=alice)

    assert exports.request_document(row=row, by=alice) != asked


def test_release_reuses_its_export_after_changes_to_branding_rendering_code_and_plan(
    row, alice, monkeypatch
):
    release = release_plan(row=row, by=alice, status="approval")
    first = made(row, alice, release=release)
    teams.save_branding(team=row.team, name="Platform", accent="#084b49")
    monkeypatch.setattr(exports, "document_format", lambda: "next")
    changed(row, alice, "Other")

    again = exports.request_document(row=row, by=alice, options=ExportOptions(release=release))
    assert (again, again.state) == (first, "done")


def test_changed_document_format_leads_to_new_export(row, alice, asked, monkeypatch):
    monkeypatch.setattr(exports, "document_format", lambda: "next")

    assert exports.current_export(row) is None
    assert exports.request_document(row=row, by=alice) != asked


def test_database_rejects_second_export_with_same_key(asked):
    twin = Export(plan=asked.plan, revision=1, key=asked.key, asked_at=NOW)

    with pytest.raises(IntegrityError), transaction.atomic():
        twin.save()


def test_finished_document_is_stored_with_size_and_sha256(claim, row):
    exports.store_document(claim, b"abc", now=NOW)

    export = stored(claim.job)
    assert (export.state, export.claim, export.lease_until) == ("done", "", None)
    assert (export.bytes, export.ended_at) == (3, NOW)
    assert export.sha256 == "ba7816bf8f01cfea414140de5dae2223b00361a396177a9cb410ff61f20015ad"
    assert content(export) == b"abc"


def test_document_from_worker_that_lost_its_claim_on_job_is_not_stored(claim, row):
    jobs.reclaim_expired(Export, now=NOW + LEASE)
    second = jobs.claim_job(claim.job)
    exports.store_document(second, b"second")

    with pytest.raises(LostClaimError):
        exports.store_document(claim, b"first")

    export = stored(claim.job)
    assert content(export) == b"second"
    assert [f"{row.code}/{name}" for name in files(row)] == [export.file.name]


def test_result_after_lease_expiry_is_stored_if_job_was_not_reclaimed(claim):
    exports.store_document(claim, b"abc", now=NOW + 2 * LEASE)

    assert stored(claim.job).state == "done"


def test_document_rendered_for_deleted_plan_leaves_no_file(claim, row, committed):
    with committed():
        delete_plans(rows=[row])

    assert jobs.run_job(claim, lambda claim: exports.store_document(claim, b"abc")) == "lost"
    assert files(row) == []


def test_reclaiming_expired_job_deletes_file_of_dead_worker(claim, row, committed):
    name = claim.job.file_name(claim.token)
    document_storage().save(name, ContentFile(b"%PDF-"))

    with committed():
        jobs.reclaim_expired(Export, now=NOW + LEASE)

    assert files(row) == []


def test_failed_export_records_reason_and_can_be_retried(claim, row, bob):
    claim.fail("It was stopped after 120 seconds.", now=NOW)
    failed = stored(claim.job)

    again = exports.request_document(row=row, by=bob, now=NOW + LEASE)

    assert (failed.state, failed.reason) == ("failed", "It was stopped after 120 seconds.")
    assert (failed.ended_at, failed.claim) == (NOW, "")
    assert (again.pk, again.state, again.reason, again.attempts) == (failed.pk, "waiting", "", 0)
    assert (again.requested_by, again.ended_at) == (bob, None)


def test_export_with_missing_file_is_queued_again(row, alice):
    export = made(row, alice)
    document_storage().delete(export.file.name)

    assert not exports.file_is_there(export)
    again = exports.request_document(row=row, by=alice)
    assert (again.pk, again.state, again.file.name) == (export.pk, "waiting", "")


def test_running_export_job_picks_up_changed_team_branding(claim, row):
    teams.save_branding(team=row.team, name="Platform", accent="#084b49")

    exports.update_branding(claim)

    assert exports.current_export(row) == claim.job


def test_document_is_made_again_if_the_branding_changes_meanwhile(claim, row, monkeypatch):
    def make(claim):
        accent = teams.document_branding(row.team)["accent"]
        teams.save_branding(team=row.team, name="Platform", accent="#084b49")
        return accent.encode()

    monkeypatch.setitem(kinds.KINDS, exports.BUILD_PLAN, kinds.DocumentKind(make))

    kinds.make_export(claim)

    with exports.current_export(row).file.open() as file:
        assert file.read() == b"#084b49"


def test_job_picks_up_branding_that_changes_while_it_is_requested(row, alice, monkeypatch):
    digests = iter(["old"])
    monkeypatch.setattr(exports, "document_branding_digest", lambda team: next(digests, "new"))
    export = exports.request_document(row=row, by=alice)

    exports.update_branding(jobs.claim_job(export))

    assert exports.current_export(row) == export


def test_running_export_job_picks_up_changed_chapter_selection(claim, row):
    exports.leave_out(row, ["storage", "vms"], ["vms"])

    exports.update_branding(claim)

    row.refresh_from_db()
    assert row.left_out == ["storage"]
    assert exports.current_export(row) == claim.job


def test_omitting_chapter_changes_export_cache_keys_of_build_plan_but_not_of_annex(row):
    def keys():
        kinds = (exports.BUILD_PLAN, exports.BUILD_PLAN_WORD, exports.BUILD_KIT, exports.ANNEX)
        return [exports.export_key(row, 1, ExportOptions(kind=each)) for each in kinds]

    original_keys = keys()
    assert exports.leave_out(row, ["storage"], [])
    assert [a == b for a, b in zip(original_keys, keys(), strict=True)] == [
        False,
        False,
        False,
        True,
    ]
    assert not exports.leave_out(row, ["storage"], [])
    assert exports.leave_out(row, ["storage"], ["storage"])
    assert keys() == original_keys


def test_outdated_job_is_dropped_if_export_with_new_branding_exists(asked, row, alice):
    teams.save_branding(team=row.team, name="Platform", accent="#084b49")
    second = exports.request_document(row=row, by=alice)

    assert jobs.run_job(jobs.claim_job(asked), kinds.make_export) == "lost"
    assert list(Export.objects.all()) == [second]


def test_pruning_keeps_newest_exports_and_all_released_ones(row, alice, committed):
    issued = made(row, alice, release=release_plan(row=row, by=alice, status="approval"))
    numbers = range(exports.MAX_DRAFTS + 1)
    with committed():
        done = []
        for index in numbers:
            row = changed(row, alice, f"Title {index}")
            done.append(made(row, alice, now=NOW + index * LEASE))

    kept = [*reversed(done[1:]), issued]
    assert list(row.exports.all()) == kept
    assert files(row) == sorted(each.file.name.partition("/")[2] for each in kept)


def test_pruning_never_deletes_unfinished_jobs(row, alice, asked):
    for index in range(exports.MAX_DRAFTS + 1):
        row = changed(row, alice, f"Title {index}")
        made(row, alice, now=NOW + index * LEASE)

    assert stored(asked).state == "waiting"


def test_deleting_plan_deletes_its_export_files(row, alice, committed):
    made(row, alice)
    assert len(files(row)) == 1

    with committed():
        delete_plans(rows=[row])

    assert files(row) == []


def test_document_request_rejects_release_of_another_plan(row, team, alice):
    other = create_plan(team=team, plan=a_plan(), by=alice)
    release = release_plan(row=other, by=alice, status="approval")

    with pytest.raises(ValueError, match="does not belong to this plan"):
        exports.request_document(row=row, by=alice, options=ExportOptions(release=release))


@pytest.mark.django_db(transaction=True)
def test_request_for_a_plan_that_has_just_been_deleted_finds_no_plan(row, alice):
    delete_plans(rows=PlanRow.objects.all())

    with pytest.raises(PlanRow.DoesNotExist):
        exports.request_document(row=row, by=alice)
