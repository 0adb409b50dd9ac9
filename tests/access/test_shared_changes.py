"""Tests that a change that affects all plans of a project requires permission to edit each plan.

A project groups the alternative plans, called options, that are offered to one client.
"""

import json
from dataclasses import replace

import pytest
from django.core.files.uploadedfile import SimpleUploadedFile
from django.urls import reverse

from planner.engine import plan_json
from planner.engine.schema import Client, Requirement
from planner.models import Guest, Membership, Plan as PlanRow
from planner.services.accounts.api_tokens import create_token
from planner.services.offers.storing import current_offer
from planner.services.plans.saving import create_plan, save_plan
from planner.services.plans.stored_plan import snapshot
from tests.support.builders import a_plan
from tests.support.pages import form_data
from tests.support.projects import a_bare_project, accept, plans_of, release
from tests.web.design.pages import open_step

pytestmark = [pytest.mark.django_db, pytest.mark.everyday]

CLIENT = Client(name="Nordsee Logistics", contact="Jane Doe")
NIGHT = Requirement(name="It runs at night", met=True, evidence="Tested")
REFUSED = "apply to the whole project"


@pytest.fixture
def project(team, alice, mallory):
    """Return two alternative plans for one client, keyed by option letter (A and B).

    Mallory is a guest editor of option B only.
    """
    project = a_bare_project(team, alice, client=CLIENT, requirements=(NIGHT,))
    Guest.objects.create(plan=project["B"], user=mallory, role="editor")
    return project


@pytest.fixture
def rest(client):
    def send(user, method, row, body=None, path=""):
        _, token = create_token(user=user, name="Test", scope="write", days=1)
        headers = {"Authorization": f"Bearer {token}", "If-Match": f'"{row.version}"'}
        address = f"/api/plans/{row.code}/{path}"
        return client.generic(
            method, address, json.dumps(body), content_type="application/json", headers=headers
        )

    return send


def stored():
    return list(
        PlanRow.objects.order_by("pk").values_list("version", "project__accepted", "deleted_at")
    )


def change(row, by, **values):
    return save_plan(row=row, plan=replace(snapshot(row), **values), version=row.version, by=by)


def test_guest_of_rejected_option_cannot_change_client(project, alice, mallory, rest):
    accept(release(project["A"], alice), alice, "A")
    before = stored()

    answer = rest(mallory, "PATCH", project["B"], {"client": {"name": "Globex"}})

    assert (answer.status_code, stored()) == (403, before)
    assert current_offer(plans_of(project["A"])["A"]) is not None


@pytest.mark.parametrize("patch", [{"requirements": []}, {"client": {"contact": "Me"}}])
def test_guest_cannot_change_other_options_through_api(project, mallory, rest, patch):
    before = stored()

    answer = rest(mallory, "PATCH", project["B"], {**patch, "notes": "Mine"})

    assert (answer.status_code, stored()) == (403, before)
    assert REFUSED in answer.json()["detail"]
    assert str(project["A"].code) not in answer.text


def test_guest_cannot_change_option_in_recycle_bin(project, mallory, rest):
    PlanRow.objects.filter(pk=project["A"].pk).update(deleted_at=project["A"].created_at)

    assert rest(mallory, "PATCH", project["B"], {"requirements": []}).status_code == 403


def test_form_keeps_input_when_guest_is_denied_change_that_affects_all_project_options(
    project, mallory, sign_in
):
    web, before = sign_in(mallory), stored()
    address = reverse("plan-workload-tab", args=[project["B"].code, "engagement"])
    data = form_data(web.get(address))
    contact = next(name for name in data if name.endswith("contact"))

    page = web.post(address, {**data, contact: "Hank Scorpio"})

    assert stored() == before
    assert REFUSED in page.text
    assert 'value="Hank Scorpio"' in page.text


@pytest.mark.slow
@pytest.mark.parametrize("way", ["undo", "restore", "file"])
def test_guest_cannot_change_other_project_options_by_undo_restore_or_file_upload(
    project, alice, mallory, sign_in, way
):
    row = change(project["B"], alice, requirements=(NIGHT, Requirement(name="It is quiet")))
    web, before, version = sign_in(mallory), stored(), {"version": row.version}

    if way == "undo":
        page = web.post(reverse("plan-undo", args=[row.code]), version, follow=True)
    elif way == "restore":
        page = web.post(reverse("plan-history-restore", args=[row.code, 1]), version)
    else:
        address = reverse("plan-history-document", args=[row.code])
        text = plan_json.dumps(replace(snapshot(row), requirements=()))
        held = web.post(address, {"file": SimpleUploadedFile("plan.json", text.encode())})
        page = web.post(address, {**version, "held": held.context["held"]})

    assert stored() == before
    assert REFUSED in page.text


def test_guest_can_edit_notes_and_requirement_evidence_in_project_option_shared_with_them(
    project, mallory
):
    change(project["B"], mallory, notes="Mine", requirements=(replace(NIGHT, evidence="Seen"),))

    assert {key: row.version for key, row in plans_of(project["A"]).items()} == {"A": 1, "B": 2}


def test_guest_editor_of_every_option_can_change_requirements(project, mallory):
    Guest.objects.create(plan=project["A"], user=mallory, role="editor")

    change(project["B"], mallory, requirements=())

    assert snapshot(plans_of(project["A"])["A"]).requirements == ()


def test_guest_can_correct_client_name_but_not_assign_plan_to_different_client(
    team, alice, mallory, rest
):
    row = create_plan(team=team, plan=a_plan(client=CLIENT), by=alice)
    Guest.objects.create(plan=row, user=mallory, role="editor")

    refused = rest(mallory, "PATCH", row, {"client": {"name": "Globex"}})
    corrected = rest(mallory, "PATCH", row, {"client": {"name": "Nordsee Logistics Ltd"}})

    assert (refused.status_code, corrected.status_code) == (403, 200)


def test_guest_cannot_delete_plan_through_api(project, mallory, rest):
    before = stored()

    assert (rest(mallory, "DELETE", project["B"]).status_code, stored()) == (404, before)


def test_team_viewer_who_is_guest_editor_of_one_option_cannot_change_project(
    project, team, alice, mallory, rest, sign_in
):
    Membership.objects.create(team=team, user=mallory, role="viewer")
    released, row, before = release(project["A"], alice), project["B"], stored()
    withdrawal = {"withdrawn_because": "No"}

    answers = [
        rest(mallory, "DELETE", row),
        rest(mallory, "POST", row, path="options/"),
        rest(mallory, "PATCH", row, {"title": "Mine"}, "offer/"),
        rest(mallory, "PATCH", row, withdrawal, f"releases/{released.code}/"),
        *(
            sign_in(mallory).post(reverse(name, args=[row.code]), {"stage": "accepted"})
            for name in ("plan-stage", "plan-option-add", "plan-delete", "plan-duplicate")
        ),
    ]

    assert [each.status_code for each in answers] == [404] * 8
    assert stored() == before


@pytest.mark.slow
@pytest.mark.parametrize(
    ("route", "slug"), [("plan-workload-tab", "engagement"), ("plan-wizard", "project")]
)
def test_guest_is_told_about_shared_values_before_typing(
    project, alice, mallory, sign_in, route, slug
):
    address = reverse(route, args=[project["B"].code, slug])

    assert 'id="shared-values"' in sign_in(mallory).get(address).text
    assert 'id="shared-values"' not in sign_in(alice).get(address).text


def test_project_step_keeps_input_when_guest_may_not_change_the_client(project, mallory, sign_in):
    before = stored()

    page = open_step(sign_in(mallory), project["B"], "project").send(client="Globex")

    assert stored() == before
    assert REFUSED in page.text
    assert 'value="Globex"' in page.text
