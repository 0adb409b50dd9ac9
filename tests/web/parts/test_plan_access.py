"""Tests for the access checks that all plan and team pages share."""

from types import SimpleNamespace

import pytest
from django.http import HttpResponse
from django.urls import reverse

from planner.models import Guest, Team, User
from planner.services.permissions import allowed_actions
from planner.services.plans.saving import create_plan
from planner.web.parts.plan_access import SIGNED_OUT, OpenedPlan, plan_page
from tests.support.builders import a_plan

pytestmark = pytest.mark.everyday


def test_plan_page_decorator_blocks_download_of_other_teams_file(rf, team, mallory):
    request = rf.get("/")
    request.user = mallory
    view = plan_page(
        lambda request, pk: HttpResponse("x", headers={"Content-Disposition": "a; filename=a.csv"})
    )

    with pytest.raises(Team.DoesNotExist):
        view(request, pk=team.pk)


@pytest.mark.parametrize(
    ("lose_access", "sees"),
    [
        (lambda row: None, True),
        (lambda row: row.guests.update(former_client="zebrafinch"), False),
        (lambda row: row.guests.all().delete(), False),
        (lambda row: User.objects.filter(name="Mallory").update(is_active=False), False),
    ],
    ids=["still a guest", "guest of a former client", "removed", "suspended"],
)
def test_user_who_lost_access_is_not_listed_as_viewing(
    team, alice, mallory, sign_in, lose_access, sees
):
    row = create_plan(team=team, plan=a_plan(), by=alice)
    Guest.objects.create(plan=row, user=mallory, role="viewer")
    page = f"/plans/{row.code}/"
    sign_in(mallory).get(page)

    lose_access(row)

    assert ("Also viewing: Mallory" in sign_in(alice).get(f"{page}findings/").text) is sees


@pytest.mark.parametrize(
    ("role", "is_member", "is_closed", "editable", "edits_for_team"),
    [
        ("editor", True, False, True, True),
        ("editor", True, True, False, False),
        ("viewer", True, False, False, False),
        ("editor", False, False, True, False),
    ],
)
def test_only_editors_may_edit_an_open_plan(role, is_member, is_closed, editable, edits_for_team):
    row = SimpleNamespace(role=role, is_member=is_member)

    opened = OpenedPlan(row, a_plan(), allowed_actions(row), is_closed=is_closed)

    assert (opened.editable, opened.edits_for_team) == (editable, edits_for_team)


@pytest.mark.parametrize(
    ("role", "is_change", "completed_in", "expected"),
    [
        ("editor", True, None, True),
        ("viewer", True, None, False),
        ("editor", False, None, False),
        ("editor", True, 4, False),
    ],
)
def test_only_an_editor_may_complete_an_unfinished_change(role, is_change, completed_in, expected):
    row = SimpleNamespace(
        role=role, is_member=True, is_planned_change=is_change, completed_in=completed_in
    )

    assert OpenedPlan(row, a_plan(), allowed_actions(row)).may_complete is expected


@pytest.mark.parametrize(("page", "can_restore"), [("plan-proposal", True), ("plan", False)])
def test_signed_out_user_is_promised_the_input_only_if_it_can_be_restored(
    client, team, alice, page, can_restore
):
    row = create_plan(team=team, plan=a_plan(), by=alice)

    answer = client.post(reverse(page, args=[row.code]), headers={"HX-Request": "true"})

    assert (SIGNED_OUT in answer.text) is can_restore
