"""Tests that the models with a page return its URL."""

import pytest

from planner.models import (
    ClusterReport,
    Plan as PlanRow,
    QuestionLink,
    ShareLink,
    Team,
    ValidationFile,
    VmImport,
    VmImportJob,
)

PLAN = "6fc2f18c-d33f-4163-a2bf-c0fa37dc7951"
CODE = "0b1d6c0e-5a57-4f0c-9d53-7e2a4c8f1b36"


def test_plan_url_is_its_overview():
    assert PlanRow(code=PLAN).get_absolute_url() == f"/plans/{PLAN}/"


def test_team_url_is_its_page():
    assert Team(pk=7).get_absolute_url() == "/teams/7/"


@pytest.mark.parametrize(
    ("model", "key", "path"),
    [
        (ShareLink, {"pk": 7}, "access/links/7/"),
        (QuestionLink, {"pk": 7}, "questions/links/7/"),
        (ValidationFile, {"code": CODE}, f"validation/{CODE}/"),
        (ClusterReport, {"code": CODE}, f"validation/as-built/{CODE}/"),
        (VmImport, {"code": CODE}, f"requirements/import-vms/{CODE}/"),
        (VmImportJob, {"code": CODE}, f"requirements/import-vms/reading/{CODE}/"),
    ],
)
def test_record_url_is_below_its_plan(model, key, path):
    record = model(plan=PlanRow(code=PLAN), **key)

    assert record.get_absolute_url() == f"/plans/{PLAN}/{path}"
