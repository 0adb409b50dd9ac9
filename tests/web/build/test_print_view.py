"""Tests for the print view, which shows the build plan as a web page."""

import re
from dataclasses import replace

import pytest
from django.contrib.messages import get_messages
from django.urls import reverse

from planner.engine.core.limits import MAX_PRINT_VIEW_VMS, MAX_PRINT_VIEW_VOLUMES
from planner.engine.documents.html import document_html
from planner.engine.documents.optional_chapters import CHAPTERS
from planner.engine.documents.printing import build_plan_document
from planner.engine.schema import Storage, Vm, Volume
from planner.models import Export
from planner.services.documents.production import revision_content
from planner.services.plans.saving import create_plan
from tests.support.builders import a_plan, example

pytestmark = pytest.mark.django_db

PLAN = example("article-3nic-iscsi")


@pytest.fixture
def row(team, alice):
    return create_plan(team=team, plan=PLAN, by=alice)


def content(html):
    return re.search("<main>.*</main>", html, re.DOTALL)[0]


def test_print_view_matches_pdf_content_without_export_job(web, row):
    response = web.get(reverse("plan-documents-print", args=[row.code]))

    printed = document_html(build_plan_document(PLAN, revision_content(row, 1)[1]))
    assert content(response.text) == content(printed)
    assert "no-store" in response["Cache-Control"]
    assert not Export.objects.exists()


def test_print_view_omits_deselected_chapters(web, row):
    address = reverse("plan-documents-print", args=[row.code])
    assert ">Virtual machines</h2>" in web.get(address).text

    chosen = [each for each in CHAPTERS if each != "vms"]

    assert ">Virtual machines</h2>" not in web.post(address, {"chapters": chosen}, follow=True).text
    assert ">Virtual machines</h2>" not in web.get(address).text


@pytest.mark.parametrize(
    ("vms", "volumes"), [(MAX_PRINT_VIEW_VMS + 1, 1), (1, MAX_PRINT_VIEW_VOLUMES + 1)]
)
def test_print_view_of_a_huge_plan_leads_to_the_pdf(web, team, alice, vms, volumes):
    shared = tuple(Volume(name=f"CSV{number}", purpose="csv") for number in range(volumes))
    plan = replace(a_plan(), vms=(Vm(name="App", count=vms),), storage=Storage(volumes=shared))
    row = create_plan(team=team, plan=plan, by=alice)

    response = web.get(reverse("plan-documents-print", args=[row.code]))

    assert response.get("Location") == reverse("plan-documents", args=[row.code])
    assert len(get_messages(response.wsgi_request)) == 1
