"""Tests for storing cluster validation reports with a plan."""

import hashlib

import pytest

from planner import models
from planner.engine.validation.report_files.reader import report_from_file
from planner.services.build import validation
from planner.services.build.validation import NoRoomError, store_validation_report
from planner.services.plans.saving import create_plan, delete_plans
from tests.support.builders import a_plan
from tests.support.validation_reports import DATA, REPORT

pytestmark = pytest.mark.django_db


@pytest.fixture
def row(alice, team):
    return create_plan(team=team, plan=a_plan(), by=alice)


def keep(row, by, data=b"<html>", report=REPORT):
    return store_validation_report(row=row, data=data, file_name="report.htm", report=report, by=by)


def test_stored_validation_report_round_trips_with_metadata(row, alice):
    report = report_from_file(DATA)

    kept, is_new = keep(row, alice, DATA, report)

    kept = models.ValidationFile.objects.get(pk=kept.pk)
    assert is_new
    assert validation.read_original_file(kept) == DATA
    assert validation.load_validation_report(kept) == report
    assert kept.sha256 == hashlib.sha256(DATA).hexdigest()
    assert kept.counts == {"not_applicable": 10, "success": 44}
    assert (kept.plan_version, kept.uploaded_by) == (1, alice)
    assert kept.stored_bytes < len(DATA) / 5


def test_duplicate_report_upload_returns_existing_file(row, alice, bob):
    first, _ = keep(row, alice)

    again, is_new = keep(row, bob)

    assert (again, is_new) == (first, False)


def test_report_beyond_per_plan_file_limit_is_refused(row, alice, monkeypatch):
    monkeypatch.setattr(validation, "MAX_FILES", 2)
    other = create_plan(team=row.team, plan=a_plan(), by=alice)
    for data in (b"1", b"2"):
        keep(row, alice, data)

    with pytest.raises(NoRoomError, match="Remove an existing report"):
        keep(row, alice, b"3")

    assert keep(row, alice, b"2")[1] is False
    assert keep(other, alice, b"3")[1] is True


@pytest.mark.parametrize(("room", "fits"), [(18, True), (17, False)])
def test_report_beyond_per_plan_size_limit_is_refused(row, alice, monkeypatch, room, fits):
    monkeypatch.setattr(validation, "MAX_BYTES", room)  # one byte compresses to nine bytes
    keep(row, alice, b"1")

    if fits:
        assert keep(row, alice, b"2")[1]
    else:
        with pytest.raises(NoRoomError):
            keep(row, alice, b"2")


def test_deleting_plan_deletes_validation_reports(row, alice):
    keep(row, alice)

    delete_plans(rows=[row])

    assert not models.ValidationFile.objects.exists()
