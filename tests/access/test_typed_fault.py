"""The team's change plan names the fault that was typed in Today, but a guest's does not."""

import pytest
from django.test import Client
from django.urls import reverse

from planner.engine.core.paths import with_value
from planner.models import Guest, Role
from planner.services.documents.exports import request_document
from planner.services.documents.production import export_content
from tests.support.faults import TYPED, cluster_with
from tests.support.projects import a_running_project


@pytest.fixture
def option(team, alice):
    def add_memory(plan):
        return with_value(plan, "nodes/*/memory_gib", 1024)

    _, option = a_running_project(team, alice, add_memory, today=cluster_with(TYPED))
    return option


@pytest.fixture
def guest(option, mallory):
    Guest.objects.create(plan=option, user=mallory, role=Role.EDITOR)
    browser = Client()
    browser.force_login(mallory)
    return browser


def test_pages_name_the_fault_only_for_the_team(option, web, guest):
    for url in (
        reverse("plan-wizard-result", args=[option.code]),
        reverse("plan-steps", args=[option.code]),
        f"/plans/{option.code}/documents/build-plan/",
    ):
        for_guest = guest.get(url).text

        assert TYPED.detail in web.get(url).text
        assert "Repair the reported fault" in for_guest
        assert TYPED.detail not in for_guest


def test_guest_and_link_do_not_get_the_teams_document(option, web, guest, alice, mallory):
    for browser in (web, guest):
        browser.post(reverse("plan-documents-make", args=[option.code]))

    teams, guests = (option.exports.get(requested_by=user) for user in (alice, mallory))

    assert export_content(teams)[1].typed_fault == TYPED.detail
    assert TYPED.detail not in repr(export_content(guests))
    assert request_document(row=guests.plan, by=None) == guests
    url = reverse("plan-documents-download", args=[option.code, teams.code])
    assert (web.get(url).status_code, guest.get(url).status_code) == (200, 404)
