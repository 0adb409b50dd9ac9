"""Tests for rendering the user guide as a page and for the help links that point to it."""

import re

import pytest
from django.urls import get_resolver

from planner.web.guide.help_links import SECTIONS
from planner.web.guide.views import GUIDE, Heading, as_page, user_guide
from tests.project.test_repository import ROOT

MARKDOWN = """# Guide

## Look up

### Votes & witness

| Node | Votes |
| --- | --- |
| HV01 | <b>1</b> |
"""
# Anchors that people may have bookmarked. Never remove an entry.
PUBLISHED_ANCHORS = """

"""


def anchors():
    chapters = user_guide().chapters
    return {each.anchor for chapter in chapters for each in (chapter, *chapter.sections)}


def test_guide_is_loaded_from_docs_user_guide_md():
    assert GUIDE.resolve() == ROOT / "docs" / "user-guide.md"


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


def test_served_guide_keeps_every_published_anchor(client, db):
    ids = re.findall(r' id="([^"]+)"', client.get("/guide/").content.decode())

    assert [each for each in PUBLISHED_ANCHORS.split() if ids.count(each) != 1] == []


@pytest.mark.parametrize(
    ("anchor", "title"),
    [
        ("first-plan", "Get started"),
        ("the-plan", "Working with a plan"),
        ("plan", "Overview"),
        ("failures", "Failure analysis"),
        ("move", "Migration"),
        ("outside-a-plan", "Teams, accounts and integrations"),
    ],
)
def test_former_anchor_points_to_renamed_heading(anchor, title):
    assert f'<span id="{anchor}"></span>{title}</h' in user_guide().html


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
        ("/rules/", "/guide/#findings"),
        ("/rules/no.such-rule/", "/guide/"),  # all 404 pages are identical
    ],
)
def test_page_header_links_to_matching_guide_section(client, db, page, address):
    assert f'<a href="{address}"' in client.get(page).content.decode()
