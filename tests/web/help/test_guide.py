"""Tests for rendering the user guide as a page and for the help links that point to it."""

import re
from uuid import UUID

import pytest
from django.urls import get_resolver, resolve, reverse
from django.utils.html import strip_tags

from planner.paths import ROOT
from planner.services.plans.today import create_project
from planner.web.help.guide import Heading, as_page, user_guide
from planner.web.help.help_links import SECTIONS, help_url
from planner.web.parts.navigation import areas_of, trail_to
from tests.support.builders import a_plan, example
from tests.support.pages import markup

MARKDOWN = """# Guide

## Look up

### Votes & witness

| Node | Votes |
| --- | --- |
| HV01 | <b>1</b> |
"""
# The section that Help opens from each page of a plan.
PAGE_SECTIONS = {
    "": "Finding your way around a plan",
    "history/": "Undoing changes",
    "comments/": "Commenting on a plan",
    "access/": "Sharing a plan",
    "requirements/": "Describing special VMs",
    "servers/": "Sizing servers",
    "networks/": "Planning networks and switches",
    "storage/": "Planning storage",
    "cluster/": "Setting up the cluster and hosts",
    "findings/": "Resolving findings",
    "failures/": "Simulating failures",
    "capacity/": "Checking capacity and licenses",
    "proposal/": "Pricing a proposal",
    "questions/": "Answering open questions",
    "documents/": "Downloading and publishing the build plan",
    "move/": "Planning migration waves",
    "validation/": "Validating the cluster",
}


def anchors():
    chapters = user_guide().chapters
    return {each.anchor for chapter in chapters for each in (chapter, *chapter.sections)}


def heading_at(anchor):
    (heading,) = (
        each
        for each in re.findall(r"<h[23] .*?</h[23]>", user_guide().html)
        if f' id="{anchor}"' in each
    )
    return strip_tags(heading)


def test_markdown_renders_with_anchors_row_headers_and_escaped_html():
    page = as_page(MARKDOWN)

    section = Heading("Votes & witness", "votes--witness")
    assert page.chapters == (Heading("Look up", "look-up", (section,)),)
    assert '<h3 id="votes--witness">Votes &amp; witness</h3>' in page.html
    assert '<th scope="row">HV01</th>\n<td>&lt;b&gt;1&lt;/b&gt;</td>' in page.html


def test_guide_anchors_are_unique_and_all_links_resolve():
    html = user_guide().html

    ids = re.findall(r' id="([^"]+)"', html)
    assert sorted(ids) == sorted(set(ids))
    assert {each for each in re.findall(r'href="([^"]+)"', html) if each[1:] not in ids} == set()


@pytest.mark.parametrize(("path", "title"), PAGE_SECTIONS.items())
def test_help_link_follows_from_the_place_of_a_page(path, title):
    route = resolve(f"/plans/{UUID(int=1)}/{path}").url_name
    page = trail_to(path, areas_of(a_plan()))[-1]

    assert heading_at(help_url(route, page.help).partition("#")[2]) == title


@pytest.mark.parametrize(
    ("route", "title"),
    [
        ("plan-from-cluster", "Documenting an existing cluster"),
        ("plan-workload-import", "Importing VMs"),
        ("plan-proposal-send", "Sending a proposal"),
        ("plan-proposal-quote", "Importing a quote"),
        ("plan-change", "Changing a cluster that you built"),
        ("team-library-entry", "Setting up a team"),
        ("mfa_activate_totp", "Securing your account"),
        ("plan-validation-as-built", "Finding configuration drift"),
    ],
)
def test_help_link_of_page_leads_to_section_about_its_task(route, title):
    assert heading_at(help_url(route).partition("#")[2]) == title


def test_table_of_contents_links_to_every_chapter_and_section(client, db):
    contents = re.search(r'aria-label="Contents">.*?</nav>', client.get("/guide/").text, re.DOTALL)

    assert set(re.findall(r'href="#([^"]+)"', contents[0])) == anchors()


def test_guide_tables_have_two_columns():
    """On a phone, the second cell appears below the first without its column header."""
    rows = re.findall(r"<tr>(.*?)</tr>", user_guide().html, re.DOTALL)

    assert {len(re.findall(r"<t[hd]", row)) for row in rows} == {2}


def test_help_link_mapping_names_only_existing_routes_and_guide_sections():
    assert set(SECTIONS) <= anchors()
    assert {route for routes in SECTIONS.values() for route in routes} <= set(
        filter(None, map(str, get_resolver().reverse_dict))
    )


@pytest.mark.parametrize(
    ("page", "address"),
    [
        ("/guide/", "/guide/"),
        ("/rules/", "/guide/#resolving-findings"),
        ("/rules/no.such-rule/", "/guide/"),  # all 404 pages are identical
    ],
)
def test_page_header_links_to_matching_guide_section(client, db, page, address):
    assert f'<a href="{address}"' in markup(client.get(page))


@pytest.mark.parametrize(
    ("name", "anchor"),
    [
        ("iscsi-2node-2025", "designing-a-new-cluster"),
        ("running-2node-2022", "improving-a-running-cluster"),
        ("kept-host-2025", "migrating-from-standalone-hyper-v-hosts"),
    ],
)
def test_wizard_links_to_the_help_for_its_job(web, team, alice, name, anchor):
    row = create_project(team=team, plan=example(name), by=alice)

    page = web.get(reverse("plan-wizard", args=[row.code, "nodes"]))

    assert f'class="help-link" href="/guide/#{anchor}"' in page.text


def test_templates_link_only_to_headings_that_exist():
    pages = "".join(path.read_text("utf-8") for path in (ROOT / "templates").rglob("*.html"))

    linked = set(re.findall(r"{% url 'guide' %}#([\w-]+)", pages))

    assert linked
    assert linked - anchors() == set()
