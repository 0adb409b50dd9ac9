"""Members learn that a plan is in the recycle bin, and nobody else learns that it exists."""

from uuid import uuid4

import pytest
from django.urls import reverse
from lxml import html

from clusterwright import quick_start
from planner.models import Guest
from planner.services.plans.saving import create_plan
from tests.access.office import User

pytestmark = pytest.mark.everyday


@pytest.fixture
def deleted(team, alice):
    row = create_plan(team=team, plan=quick_start({"client": "Fabrikam"}), by=alice)
    User(alice).post("plan-delete", row.code)
    return row


def test_member_keeps_the_input_for_a_plan_that_was_just_deleted(deleted, team, bob):
    editor = User(bob)

    response = editor.post("plan-wizard", deleted.code, "project", version=1, title="Typed late")

    page = html.fromstring(response.text)
    assert response.status_code == 404
    assert reverse("team-recycle-bin", args=[team.pk]) in page.xpath("//main//a/@href")
    (recovery_url,) = page.xpath("//main//a[contains(@href, 'restore=')]/@href")
    editor.post("team-recycle-bin-restore", team.pk, deleted.code)
    assert 'value="Typed late"' in editor.browser.get(recovery_url).text


def test_live_check_says_that_the_plan_is_in_the_recycle_bin(deleted, bob):
    url = reverse("plan-wizard", args=[deleted.code, "project"])

    response = User(bob).browser.post(url, {"version": 1}, headers={"HX-Request": "true"})

    assert response.headers.get("Clusterwright-Banner")
    assert "recycle bin" in response.text


@pytest.mark.parametrize("is_guest", [False, True])
def test_outsider_cannot_tell_a_deleted_plan_from_none(deleted, team, mallory, is_guest):
    if is_guest:
        Guest.objects.create(plan=deleted, user=mallory, role="editor")
    outsider = User(mallory)

    pages = [outsider.get("plan", code) for code in (deleted.code, uuid4())]

    assert [page.status_code for page in pages] == [404, 404]
    assert pages[0].content == pages[1].content


def test_second_restore_opens_the_plan_for_members_only(deleted, team, alice, bob, mallory):
    Guest.objects.create(plan=deleted, user=mallory, role="editor")
    User(alice).post("team-recycle-bin-restore", team.pk, deleted.code)

    second = User(bob).post("team-recycle-bin-restore", team.pk, deleted.code)

    assert second.headers.get("Location") == deleted.get_absolute_url()
    assert team.events.filter(kind="plan.restored").count() == 1
    assert User(mallory).post("team-recycle-bin-restore", team.pk, deleted.code).status_code == 404
