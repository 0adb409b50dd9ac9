"""Tests of what guests, viewers and strangers can do in the wizard, and of closed options."""

import pytest
from django.urls import reverse

from planner.models import Guest, Membership
from planner.services.offers.options import add_option
from tests.support.projects import a_bare_project, accept, plans_of, release
from tests.support.stored import now
from tests.web.design.pages import browser_of, open_step

OPEN_DETAIL = "//nav[@aria-label='Details']//a[@aria-current]"


@pytest.mark.parametrize("headers", [{}, {"HX-Request": "true"}])
def test_stranger_gets_404(row, mallory, headers):
    url, stranger = reverse("plan-wizard", args=[row.code, "nodes"]), browser_of(mallory)

    assert stranger.get(url, headers=headers).status_code == 404
    assert stranger.post(url, {"version": 1, "nodes": 4}, headers=headers).status_code == 404


def test_unknown_step_gets_404(web, row):
    assert web.get(reverse("plan-wizard", args=[row.code, "cooling"])).status_code == 404


def test_viewer_sees_build_plan_but_cannot_save(row, bob):
    page = open_step(browser_of(bob), row, "nodes")
    Membership.objects.filter(user=bob).update(role="viewer")

    assert page.send(nodes="4").status_code == 404
    assert page.row.version == 1
    assert open_step(page.client, row, "nodes").texts(OPEN_DETAIL) == ["Each node"]
    result = open_step(page.client, row, "build-plan")
    assert "Download build plan" in result.texts("//main")[0]
    assert not result.tree.xpath("//*[contains(@class, 'design-summary')]//a")


def test_guest_changes_only_their_plan_and_cannot_add_option(row, alice, mallory):
    option = add_option(row=row, by=alice)
    Guest.objects.create(plan=row, user=mallory, role="editor")
    page = open_step(browser_of(mallory), row, "workload")
    typed = {page.name_of("Small: quantity"): "35"}

    refused = page.client.post(page.path, page.values | typed | {"as_option": ""})
    saved = page.apply(**typed)

    assert "option" not in (page.text + saved.text).replace("More options", "").replace(
        "optional", ""
    )
    assert (refused.status_code, len(plans_of(row))) == (404, 2)
    assert (now(row).vms[0].count, now(option).vms[0].count) == (35, 30)
    assert "proposal" not in open_step(page.client, row, "build-plan").text


def test_closed_option_is_read_only(web, team, alice):
    plans = a_bare_project(team, alice)
    page = open_step(web, plans["B"], "nodes")
    accept(release(plans["A"], alice), alice, "A")

    refused = page.send(nodes_other="4")

    assert refused.status_code == 404
    assert refused.context["is_closed"]
    assert open_step(web, plans["B"], "nodes").texts(OPEN_DETAIL) == ["Each node"]
