"""Tests that every refused upload writes one line to the server log, whichever page received it."""

import pytest
from django.core.files.uploadedfile import SimpleUploadedFile

from planner.services import uploads
from planner.services.plans.saving import create_plan
from planner.services.workload.vm_uploads import request_reading
from tests.support import world
from tests.support.builders import a_plan

CONTENT = b"Contoso\x00Contoso"
PAGES = {  # route name -> name of its file field
    "plan-from-file": "file",
    "plan-history-document": "file",
    "plan-build-workbook-import": "file",
    "plan-steps": "file",
    "plan-validation": "file",
    "plan-servers-choice": "file",
    "team-branding": "logo",
    "team-library-import": "file",
    "team-prices": "prices-file",
    "verify-release": "file",
}


def refusals(caplog):
    return [each.getMessage() for each in caplog.records if each.name == uploads.log.name]


@pytest.mark.parametrize(("page", "field"), PAGES.items())
def test_refused_file_is_logged_without_name_or_content(page, field, alice, team, sign_in, caplog):
    row = create_plan(team=team, plan=a_plan(), by=alice)
    file = SimpleUploadedFile("Contoso.htm", CONTENT)

    sign_in(alice).post(world.address(page, row), {field: file, "paste-prices": "1"})

    (line,) = refusals(caplog)
    assert line.startswith("Upload refused: ")
    assert line.endswith(", 15 bytes")
    assert "Contoso" not in line


def test_unreadable_vm_export_is_logged_and_content_discarded(alice, team, caplog):
    row = create_plan(team=team, plan=a_plan(), by=alice)
    job = request_reading(row=row, by=alice, files=[CONTENT], name="Contoso.xlsx")

    job.refresh_from_db()
    assert refusals(caplog) == [f"Upload refused: VM import by account {alice.pk}, 15 bytes"]
    assert (job.state, bytes(job.content)) == (job.State.FAILED, b"")


def test_accepted_upload_is_not_logged_as_refused(alice, team, sign_in, caplog):
    row = create_plan(team=team, plan=a_plan(), by=alice)
    web = sign_in(alice)
    plan = web.get(world.address("plan-json", row)).content

    answer = web.post(
        world.address("plan-from-file", row),
        {"file": SimpleUploadedFile("plan.json", plan), "team": team.pk},
    )

    assert answer.status_code == 302
    assert refusals(caplog) == []
