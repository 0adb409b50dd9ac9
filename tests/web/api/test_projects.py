"""Tests for the sales workflow over the API, from pricing to the client's reply."""

from io import BytesIO

import openpyxl
import pytest
from django.core.files.uploadedfile import SimpleUploadedFile

from planner.engine import plan_json
from planner.models import Plan as PlanRow, Release
from planner.services.accounts.api_tokens import create_token
from planner.services.links.client_replies import NewReply, save_reply
from planner.services.plans.saving import create_plan
from planner.services.releases import release_plan
from tests.support.builders import EXAMPLES, a_plan

pytestmark = pytest.mark.django_db


@pytest.fixture
def row(team, alice):
    text = (EXAMPLES / "article-3nic-iscsi.json").read_bytes()
    return create_plan(team=team, plan=plan_json.loads(text), by=alice)


def test_patch_changes_plan_values_and_comparison_lists_changes(ask, alice, row):
    page = f"plans/{row.code}/"
    patch = {"title": "Bonn", "nodes": {"HV01": {"memory_gib": 512}}}

    blind = ask(alice, "PATCH", page, patch)
    saved = ask(alice, "PATCH", page, patch, **{"If-Match": '"1"'})
    late = ask(alice, "PATCH", page, patch, **{"If-Match": '"1"'})
    wrong = ask(alice, "PATCH", page, {"nodes": {"HV9": {"cores": 8}}}, **{"If-Match": '"2"'})
    found = ask(alice, "GET", f"{page}comparison/").json()

    assert [each.status_code for each in (blind, saved, late, wrong)] == [428, 200, 412, 422]
    assert (saved.json()["title"], saved["ETag"]) == ("Bonn", '"2"')
    assert wrong.json()["faults"][0]["place"] == "nodes.HV9"
    assert found["patch"] == patch
    assert [(each["label"], each["after"]) for each in found["changes"]] == [
        ("Title", "Bonn"),
        ("Memory", "512\u202fGiB"),
    ]


def test_api_patches_offer_price_by_item_name_and_adds_and_lists_project_options(ask, alice, row):
    page = f"plans/{row.code}/offer/"

    made = ask(alice, "POST", page)
    name = made.json()["prices"][0]["name"]
    patch = {"prices": {name: {"unit_price_cents": 1_500_000}}, "currency": "EUR"}
    saved = ask(alice, "PATCH", page, patch, **{"If-Match": made["ETag"]})
    added = ask(alice, "POST", f"plans/{row.code}/options/")
    options = ask(alice, "GET", f"plans/{row.code}/options/").json()

    assert (made.status_code, saved.status_code, saved["ETag"]) == (201, 204, '"2"')
    assert ask(alice, "GET", page).json()["prices"][0]["unit_price_cents"] == 1_500_000
    assert ask(alice, "POST", page).status_code == 409
    assert added["Location"].endswith(f"/api/plans/{added.json()['code']}/")
    assert [(each["letter"], each["currency"]) for each in options] == [("A", "EUR"), ("B", "EUR")]
    release = ask(alice, "POST", f"{page}release/", {}, **{"If-Match": '"3"'})
    assert release.json()["detail"] == "Not published: The proposal is not complete yet."


def test_release_can_be_published_shared_accepted_and_withdrawn(ask, alice, bob, row):
    page = f"plans/{row.code}/"
    row.team.memberships.filter(user=bob).update(role="reviewer")

    asked = ask(alice, "POST", f"{page}reviews/", {"reviewers": [bob.email]})
    early = ask(alice, "POST", f"{page}releases/", {})
    row.team.unapproved_since = row.created_at
    row.team.save()
    unknown = {"nodes": {"HV01": {"memory_gib": None}}}
    ask(alice, "PATCH", page, unknown, **{"If-Match": '"1"'})
    unsure = ask(alice, "POST", f"{page}releases/", {"status": "construction"})
    sure = {"status": "construction", "confirmed": True}
    made = ask(alice, "POST", f"{page}releases/", sure)
    code = made.json()["code"]
    link = ask(alice, "POST", f"{page}share-links/", {"label": "Fabrikam", "release": code})
    hidden = ask(alice, "GET", f"{page}share-links/", scope="read").json()["items"][0]
    reply = save_reply(
        link=row.links.get(),
        release=row.releases.get(),
        new=NewReply(kind="accepted", name="Cleo"),
        page="",
    )
    replies = ask(alice, "GET", f"{page}replies/?unread=true").json()
    read = ask(alice, "PATCH", f"{page}replies/{reply.pk}/", {})
    release_plan(row=row, by=alice, status=Release.Status.AS_BUILT)
    newest = ask(alice, "GET", f"{page}releases/?newest=true").json()
    withdrawn = ask(alice, "PATCH", f"{page}releases/{code}/", {"withdrawn_because": "Typo"})

    assert asked.json()[0]["answer"] == ""
    assert "A colleague must approve this revision first" in early.json()["detail"]
    assert unsure.json()["faults"][0]["place"] == "confirmed"
    assert (made.status_code, made.json()["newest"]) == (201, True)
    assert made["Location"].endswith(f"/api/plans/{row.code}/releases/{code}/")
    assert ask.client.get(link.json()["address"]).status_code == 200
    assert hidden["address"] == ""
    assert (replies["count"], replies["items"][0]["name"]) == (1, "Cleo")
    assert read.json()["read_at"]
    assert [each["number"] for each in newest["items"]] == [2]
    assert withdrawn.json()["standing"] == "withdrawn"
    assert withdrawn.json()["decision"] == "accepted"


def test_comments_can_be_created_replied_to_and_resolved(ask, alice, bob, row):
    page = f"plans/{row.code}/comments/"

    made = ask(alice, "POST", page, {"text": "Which switch?", "subject": "nodes/HV01"})
    mine = f"{page}{made.json()['id']}/"
    ask(bob, "POST", f"{mine}replies/", {"text": "SW1"})
    ask(bob, "PATCH", mine, {"resolved": True})
    late = ask(alice, "POST", f"{mine}replies/", {"text": "Thanks"})
    resolved = ask(alice, "GET", f"{page}?state=resolved").json()["items"]
    nowhere = ask(alice, "POST", page, {"text": "?", "subject": "nodes/HV99"})

    assert made.json()["section"] == "nodes"
    assert late.status_code == 409
    assert [each["text"] for each in resolved[0]["replies"]] == ["SW1"]
    assert nowhere.status_code == 422
    assert ask(bob, "DELETE", mine).status_code == 409


@pytest.mark.usefixtures("uploads_read_here")
def test_workbook_import_saves_same_changes_as_preview(ask, alice, row, client):
    page = f"plans/{row.code}/"
    book = openpyxl.load_workbook(BytesIO(ask(alice, "GET", f"{page}registers.xlsx").content))
    sheet = book["Nodes"]
    column = next(cell.column for cell in sheet[1] if cell.value == "Serial number")
    sheet.cell(2, column).value = "ABC123"
    data = BytesIO()
    book.save(data)
    _, token = create_token(user=alice, name="Test", scope="write", days=1)

    def send(query):
        file = SimpleUploadedFile("site.xlsx", data.getvalue())
        headers = {"Authorization": f"Bearer {token}"}
        answer = client.post(f"/api/{page}registers/{query}", {"file": file}, headers=headers)
        return answer.json()

    shown, saved = send("?preview=true"), send("")

    assert (shown["saved"], shown["version"]) == (False, 1)
    assert (saved["saved"], saved["version"]) == (True, 2)
    assert shown["changes"] == saved["changes"]
    assert shown["changes"][0]["after"] == "ABC123"


def test_document_can_be_requested_for_earlier_revision(ask, alice, row):
    page = f"plans/{row.code}/"
    ask(alice, "PATCH", page, {"title": "Bonn"}, **{"If-Match": '"1"'})

    made = ask(alice, "POST", f"{page}documents/", {"revision": 1})
    changes = ask(alice, "POST", f"{page}documents/", {"kind": "changes", "since": 1})
    never = ask(alice, "POST", f"{page}documents/", {"revision": 9})

    assert [(each.status_code, each.json().get("revision")) for each in (made, changes)] == [
        (202, 1),
        (202, 2),
    ]
    assert ask.client.get(made["Location"]).status_code == 401
    assert never.json()["faults"][0] == {
        "place": "revision",
        "message": "Specify a revision from 1 to 2.",
    }


def test_paginated_list_links_to_next_page_in_body_and_header(ask, alice, team, row):
    for title in ("Aachen", "Zwickau"):
        create_plan(team=team, plan=a_plan(title=title), by=alice)

    first = ask(alice, "GET", f"plans/?order=title&limit=2&team={team.pk}")
    path = first.json()["next"].partition("/api/")[2]
    second = ask(alice, "GET", path).json()
    revisions = ask(alice, "GET", f"plans/{row.code}/revisions/")

    assert first["Link"] == f'<{first.json()["next"]}>; rel="next"'
    assert first.json()["items"][0]["title"] == "Aachen"
    assert ([each["title"] for each in second["items"]], second["next"]) == (["Zwickau"], None)
    assert "Link" not in revisions


def test_errors_use_problem_json_unless_plain_json_is_requested(ask, alice):
    problem = ask(alice, "GET", "plans/?limit=many")
    earlier = ask(alice, "GET", "plans/?limit=many", Accept="application/json")

    assert problem["Content-Type"] == "application/problem+json"
    assert earlier["Content-Type"] == "application/json"
    assert problem.json() == earlier.json()
    assert (problem.json()["status"], problem.json()["title"]) == (422, "Unprocessable Content")


def test_project_with_several_clusters_has_one_option_with_worst_verdict(ask, alice, row, team):
    other = create_plan(team=team, plan=a_plan(), by=alice)
    PlanRow.objects.filter(pk=row.pk).update(cluster="Production")
    row.project.add_plan(other, cluster="DMZ")
    verdicts = {
        each["code"]: each["verdict"] for each in ask(alice, "GET", "plans/").json()["items"]
    }

    (option,) = ask(alice, "GET", f"plans/{other.code}/options/").json()

    assert option["plan"] == str(row.code)
    assert option["verdict"] == verdicts[str(other.code)] != verdicts[str(row.code)]
