"""Tests what a row on the Plans page starts with, and the order of the Share page."""

from dataclasses import replace

import pytest
from django.urls import reverse

from planner.engine.designer.quick_start import quick_start
from planner.models import Guest
from planner.services.links import sharing
from planner.services.plans.today import create_project
from tests.support.projects import a_running_project, with_node
from tests.web.design.pages import Page, visit

pytestmark = pytest.mark.django_db


def row_texts(web):
    page = visit(web, reverse("plans"))
    return page.texts("//tbody//th[@scope='row']/*")


@pytest.mark.parametrize(
    ("answers", "expected"),
    [
        ({"client": "Elm"}, ["Elm", "New cluster: 2 nodes, iSCSI"]),
        ({}, ["Hyper-V cluster", "New cluster: 2 nodes, iSCSI"]),
        (
            {"client": "Elm", "scenario": "vmware_migration"},
            ["Elm", "Migration from VMware: 2 nodes, iSCSI"],
        ),
        (
            {"client": "Elm", "scenario": "existing_cluster"},
            ["Elm", "Running cluster: 2 nodes, iSCSI"],
        ),
    ],
)
def test_row_starts_with_the_client_and_names_the_job(web, team, alice, answers, expected):
    create_project(team=team, plan=quick_start({"nodes": 2, **answers}), by=alice)

    assert row_texts(web) == expected


def test_row_of_a_change_says_so(web, team, alice):
    a_running_project(team, alice, with_node("HD-HV2", memory_gib=512))

    assert row_texts(web) == ["Harbor Dental", "Change: 2 nodes, iSCSI"]


def test_typed_title_shows_below_the_client(web, team, alice):
    plan = replace(quick_start({"client": "Elm"}), title="Harbor")
    create_project(team=team, plan=plan, by=alice)

    assert row_texts(web)[:2] == ["Elm", "Harbor"]


@pytest.fixture
def row(team, alice):
    return create_project(team=team, plan=quick_start({"client": "Elm"}), by=alice)


def folded(page):
    """Return the names of the fields that are hidden until the user opens their section."""
    return set(page.tree.xpath("//details[not(@open)]//*[self::input or self::select]/@name"))


def test_share_shows_everybody_who_has_access_now(web, row, alice, bob, mallory):
    Guest.objects.create(plan=row, user=mallory, role="viewer")
    sharing.create_link(row=row, by=alice, label="Jane", days=3)
    revoked, _ = sharing.create_link(row=row, by=alice, label="Hank", days=3)
    sharing.revoke_link(link=revoked, by=alice)

    page = visit(web, reverse("plan-access", args=[row.code]))

    names = page.texts("//*[@id='links']//b[not(ancestor::details)]")
    assert sorted(names) == ["Alice", "Bob", "Jane", "Mallory"]
    assert page.texts("//*[@id='links']//details//b") == ["Hank"]
    assert folded(page) >= {"label", "shows", "shown", "days", "password"}
    assert "email" not in folded(page)
    more_options = page.tree.xpath("//*[@id='new-link']//details//details//@name")
    assert set(more_options) >= {"shown", "days", "password"}
    assert set(more_options).isdisjoint({"label", "shows"})


def test_share_opens_the_sections_that_have_errors_or_a_preselected_version(web, row):
    url = reverse("plan-access", args=[row.code])
    link = {"label": "Jane", "shows": "all", "shown": "newest", "days": "0"}

    assert "days" not in folded(Page(web, web.post(f"{url}links/", link)))
    assert "email" not in folded(Page(web, web.post(url, {"email": "x", "role": "viewer"})))
    assert "shown" not in folded(visit(web, url, shown="1"))
