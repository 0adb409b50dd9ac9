"""Tests for downloading the build workbook and importing the completed copy after a preview."""

import io
import zipfile
from dataclasses import replace

import openpyxl
import pytest
from django.core.files.uploadedfile import SimpleUploadedFile
from django.urls import reverse

from planner.engine.documents.build_workbook.workbook import register_workbook
from planner.engine.schema import Client
from planner.services.accounts.api_tokens import create_token
from planner.services.background.jobs import claim_job
from planner.services.clients.client_periods import confirm_same_client
from planner.services.documents import production
from planner.services.documents.exports import BUILD_KIT, ExportOptions, request_document
from planner.services.plans.saving import create_plan, save_plan
from planner.services.plans.split import split_plan
from planner.services.plans.stored_plan import snapshot
from tests.support.builders import example

pytestmark = pytest.mark.django_db


@pytest.fixture
def row(team, alice):
    plan = example("half-done-2019")
    return create_plan(team=team, plan=plan, by=alice)


@pytest.fixture
def web(sign_in, alice, uploads_read_here):
    return sign_in(alice)


def filled_in(web, row, header, value):
    """Download the workbook and return it with ``value`` set in a column of the first node."""
    answer = web.get(reverse("plan-build-workbook", args=[row.code]))
    book = openpyxl.load_workbook(io.BytesIO(answer.content))
    sheet = book["Nodes"]
    sheet.cell(2, [each.value for each in sheet[1]].index(header) + 1).value = value
    data = io.BytesIO()
    book.save(data)
    return data.getvalue()


def upload(web, row, data, name="registers.xlsx"):
    address = reverse("plan-build-workbook-import", args=[row.code])
    return web.post(address, {"file": SimpleUploadedFile(name, data)})


def test_imported_serial_number_is_previewed_before_saving(row, sign_in, alice):
    web = sign_in(alice)  # Unlike the fixture, this leaves the upload to a real subprocess.
    shown = upload(web, row, filled_in(web, row, "Serial number", "7XK2"))

    assert "7XK2" in shown.text
    assert snapshot(row).nodes[0].serial is None
    address = reverse("plan-build-workbook-import", args=[row.code])
    web.post(address, {"version": row.version, "held": shown.context["held"]})

    row.refresh_from_db()
    assert snapshot(row).nodes[0].serial == "7XK2"
    assert row.revisions.first().summary == "Build workbook imported from registers.xlsx"


def test_import_keeps_plan_value_changed_since_download(row, alice, web):
    data = filled_in(web, row, "Serial number", "on site")
    plan = snapshot(row)
    newer = replace(plan, nodes=(replace(plan.nodes[0], serial="ordered"), *plan.nodes[1:]))
    row = save_plan(row=row, plan=newer, version=row.version, by=alice)

    shown = upload(web, row, data)

    assert "was skipped because this value was changed to “ordered” in the plan" in shown.text
    assert "There is nothing to import" in shown.text


def test_non_workbook_upload_is_rejected_with_hint(row, web):
    answer = upload(web, row, b"Node,Serial number", "list.csv")

    assert "Select the build workbook (registers.xlsx) from the build kit" in answer.text


def test_import_with_forged_preview_data_gets_400(row, web):
    address = reverse("plan-build-workbook-import", args=[row.code])

    assert web.post(address, {"version": row.version, "held": "forged"}).status_code == 400


def a_plan_for(client, row, **changes):
    """Create a copy of the plan for ``client`` in the same team, with ``changes`` applied."""
    plan = replace(snapshot(row), client=Client(name=client), **changes)
    return create_plan(team=row.team, plan=plan, by=row.changed_by)


def changed(row, **changes):
    plan = replace(snapshot(row), **changes)
    return save_plan(row=row, plan=plan, version=row.version, by=row.changed_by)


def kit_workbook(row):
    """Return the plan's workbook without a plan ID, like those in older build kits."""
    return register_workbook(snapshot(row), "2026-12-23", row.version)


def edited(data, edit):
    book = openpyxl.load_workbook(io.BytesIO(data))
    edit(book)
    result = io.BytesIO()
    book.save(result)
    return result.getvalue()


def as_released(data):
    """Convert the build workbook bytes ``data`` to the format of Clusterwright 1.0.0.

    That format has no Client and Plan ID rows on the About sheet.
    """

    def remove_new_rows(book):
        for cell in reversed(book["About"]["A"]):
            if cell.value in ("Client", "Plan ID"):
                book["About"].delete_rows(cell.row)

    return edited(data, remove_new_rows)


def warns(web, row, data):
    page = upload(web, row, data)
    assert page.context["held"]
    return "This workbook was created for a different plan or client." in page.text


def test_importing_other_clients_workbook_shows_warning_and_requires_confirmation(row, web):
    other = a_plan_for("Globex", row, title="Globex cluster")

    shown = upload(web, row, filled_in(web, other, "Serial number", "7XK2"))

    assert "It refers to revision 1 of “Globex cluster” for Globex." in shown.text
    assert "Import changes anyway" in shown.text
    assert snapshot(row).nodes[0].serial is None
    address = reverse("plan-build-workbook-import", args=[row.code])
    web.post(address, {"version": row.version, "held": shown.context["held"]})
    assert snapshot(row).nodes[0].serial == "7XK2"


def test_importing_other_plans_workbook_shows_warning_even_with_same_title_and_client(row, web):
    twin = a_plan_for(snapshot(row).client.name, row)

    assert warns(web, row, filled_in(web, twin, "Serial number", "7XK2"))


def test_importing_other_clients_build_kit_workbook_shows_warning_even_with_same_plan_title(
    row, web
):
    assert warns(web, row, kit_workbook(a_plan_for("Globex", row)))


def test_build_kit_workbook_triggers_wrong_plan_warning_only_when_imported_into_other_plan(
    row, web, alice, monkeypatch
):
    monkeypatch.setattr(production, "build_plan", lambda claim: b"%PDF-")
    twin = a_plan_for(snapshot(row).client.name, row)
    job = request_document(row=twin, by=alice, options=ExportOptions(kind=BUILD_KIT))

    with zipfile.ZipFile(io.BytesIO(production.build_kit(claim_job(job)))) as kit:
        data = kit.read("registers.xlsx")

    assert (warns(web, row, data), warns(web, twin, data)) == (True, False)


def test_importing_other_plans_legacy_format_workbook_shows_wrong_plan_warning(row, web):
    other = a_plan_for("Globex", row, title="Globex cluster")

    assert warns(web, row, as_released(kit_workbook(other)))


def test_workbook_with_old_client_name_triggers_warning_until_user_confirms_same_client(
    row, web, alice
):
    row = a_plan_for("Contoso", row)
    workbooks = (filled_in(web, row, "Serial number", "7XK2"), as_released(kit_workbook(row)))
    row = changed(row, client=Client(name="Globex"))

    assert [warns(web, row, data) for data in workbooks] == [True, True]
    confirm_same_client(row=row, by=alice)
    assert [warns(web, row, data) for data in workbooks] == [False, False]


def test_workbook_downloaded_after_client_change_triggers_warning_once_change_is_undone(row, web):
    row = a_plan_for("Contoso", row)
    own = kit_workbook(row)
    row = changed(row, client=Client(name="Globex"))
    other = filled_in(web, row, "Serial number", "7XK2")

    web.post(reverse("plan-undo", args=[row.code]), {"version": row.version})

    assert (warns(web, row, own), warns(web, row, other)) == (False, True)


def test_after_split_by_client_old_workbook_imports_without_warning_only_for_former_client(
    row, web, alice
):
    row = a_plan_for("Contoso", row)
    data = filled_in(web, row, "Serial number", "7XK2")
    row = changed(row, client=Client(name="Globex"))

    former = split_plan(row=row, by=alice)

    assert (warns(web, row, data), warns(web, former, data)) == (True, False)


@pytest.mark.parametrize(
    ("title", "name"), [("Main cluster", None), ("'=1+1 " + "long " * 38 + "name", "Contoso")]
)
def test_uploading_plans_workbook_after_renaming_plan_gives_no_wrong_plan_warning(
    row, web, title, name
):
    row = a_plan_for(name, row, title=title)
    workbooks = {
        "download": filled_in(web, row, "Serial number", "7XK2"),
        "build kit": kit_workbook(row),
        "released": as_released(kit_workbook(row)),
        "without a revision": register_workbook(snapshot(row), "2026-12-23"),
        "without About": edited(kit_workbook(row), lambda book: book.remove(book["About"])),
    }

    row = changed(row, title="Another title", client=Client(name="Contoso Ltd"))

    assert [kind for kind, data in workbooks.items() if warns(web, row, data)] == []


def test_workbook_import_keeps_value_changed_since_download_even_if_plan_was_renamed(row, web):
    data = filled_in(web, row, "Serial number", "on site")
    first, *others = snapshot(row).nodes
    row = changed(row, title="Another title", nodes=(replace(first, serial="ordered"), *others))

    assert (
        "was skipped because this value was changed to “ordered” in the plan"
        in upload(web, row, data).text
    )


def test_api_import_of_other_plans_workbook_requires_confirmation(row, web, alice):
    data = filled_in(web, a_plan_for("Globex", row), "Serial number", "7XK2")
    _, token = create_token(user=alice, name="Test", scope="write", days=1)

    def send(query):
        return web.post(
            f"/api/plans/{row.code}/registers/{query}",
            {"file": SimpleUploadedFile("registers.xlsx", data)},
            headers={"Authorization": f"Bearer {token}"},
        )

    preview, refused = send("?preview=true"), send("")

    assert "for Globex" in preview.json()["warning"]
    (fault,) = refused.json()["faults"]
    assert (refused.status_code, fault["place"]) == (422, "confirmed")
    assert "for Globex" in fault["message"]
    assert snapshot(row).nodes[0].serial is None
    assert send("?confirmed=true").json()["saved"]
    assert snapshot(row).nodes[0].serial == "7XK2"
