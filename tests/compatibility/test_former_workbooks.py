"""Tests that a build workbook can still be imported into another option of its project."""

import io
from dataclasses import replace

import openpyxl
import pytest
from django.core.files.uploadedfile import SimpleUploadedFile

from planner.engine.schema import Client
from planner.models import Plan as PlanRow
from planner.services.accounts.api_tokens import create_token
from planner.services.plans.saving import save_plan
from tests.support.projects import a_bare_project, plans_of


@pytest.mark.parametrize(
    ("source", "status", "serial"),
    [("option", 200, "7XK2"), ("former client", 422, "CZ1"), ("cluster", 422, "CZ1")],
)
def test_only_workbook_of_same_clients_option_needs_no_confirmation(
    ask, client, alice, team, source, status, serial
):
    rows = a_bare_project(team, alice, client=Client(name="Contoso"))
    download = ask(alice, "GET", f"plans/{rows['A'].code}/registers.xlsx")
    book, data = openpyxl.load_workbook(io.BytesIO(download.content)), io.BytesIO()
    next(cell for cell in book["Nodes"][2] if cell.value == "CZ1").value = "7XK2"
    book.save(data)
    row = rows["B"]
    if source == "former client":
        plan = replace(row.document, client=Client(name="Globex"))
        save_plan(row=row, plan=plan, version=row.version, by=alice)
    elif source == "cluster":
        for letter in rows:
            PlanRow.objects.filter(letter=letter).update(cluster=f"Site {letter}")
    _, token = create_token(user=alice, name="Test", scope="write", days=1)

    response = client.post(
        f"/api/plans/{row.code}/registers/",
        {"file": SimpleUploadedFile("registers.xlsx", data.getvalue())},
        headers={"Authorization": f"Bearer {token}"},
    )

    assert response.status_code == status
    assert plans_of(row)["B"].document.nodes[0].serial == serial
