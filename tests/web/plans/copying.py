"""Copies a plan for another client, directly or through a template."""

from django.urls import reverse

from planner.models import LibraryEntry
from tests.web.design.pages import Page


def copy_of(web, row, **fields):
    data = {"whom": "other", "name": "Globex", **fields}
    return Page(web, web.post(reverse("plan-duplicate", args=[row.code]), data, follow=True))


def save_template(web, row, **fields):
    data = {"what": "plan", "name": "Small office", **fields}
    web.post(reverse("plan-template", args=[row.code]), data)
    return LibraryEntry.objects.get(kind="plan")


def use(web, entry):
    url = reverse("team-library-plan", args=[entry.team_id, entry.pk])
    return Page(web, web.post(url, follow=True))


def from_template(web, row, **fields):
    return use(web, save_template(web, row, **fields))
