"""Serves the user guide by rendering ``docs/user-guide.md``."""

from __future__ import annotations

import re
from collections.abc import Sequence
from dataclasses import dataclass
from functools import cache
from itertools import pairwise
from typing import TYPE_CHECKING

from django.http import HttpResponse
from django.shortcuts import render
from django.utils.safestring import SafeString
from django.views.decorators.gzip import gzip_page
from django.views.decorators.http import require_safe

from planner.paths import ROOT
from planner.web.http.requests import PublicRequest

if TYPE_CHECKING:
    from markdown_it.token import Token

GUIDE = ROOT / "docs" / "user-guide.md"


@dataclass(frozen=True, slots=True)
class Heading:
    """An entry in the user guide's table of contents, with its subheadings."""

    title: str
    anchor: str
    sections: tuple[Heading, ...] = ()


@dataclass(frozen=True, slots=True)
class Guide:
    chapters: tuple[Heading, ...]
    html: SafeString


@require_safe
@gzip_page
def page(request: PublicRequest) -> HttpResponse:
    return render(request, "help/guide.html", {"guide": user_guide()})


@cache
def user_guide() -> Guide:
    return as_page(GUIDE.read_text("utf-8"))


def as_page(text: str) -> Guide:
    """Render Markdown as a guide, adding anchors to headings and CSS classes to tables.

    Raw HTML in the text is escaped.
    """
    from markdown_it import MarkdownIt  # imported late to save 60 ms at startup

    markdown = MarkdownIt("commonmark", {"html": False}).enable("table")
    tokens = markdown.parse(text)
    _mark_tables(tokens)
    chapters = _mark_headings(tokens)
    html = markdown.renderer.render(tokens, markdown.options, {})
    return Guide(chapters, SafeString(html))


def anchor_of(title: str) -> str:
    """Return a heading's anchor in GitHub's format, so the same links work there and here."""
    return re.sub(r"[^\w\- ]", "", title.lower()).replace(" ", "-")


def _mark_headings(tokens: Sequence[Token]) -> tuple[Heading, ...]:
    """Add anchors to all headings, and return the h2 headings with their h3 subheadings."""
    headings: list[tuple[str, list[Heading]]] = []
    for token, inline in pairwise(tokens):
        if token.type != "heading_open":
            continue
        token.attrSet("id", anchor_of(inline.content))
        if token.tag == "h2":
            headings.append((inline.content, []))
        elif token.tag == "h3":
            _, sections = headings[-1]
            sections.append(Heading(inline.content, anchor_of(inline.content)))
    return tuple(Heading(title, anchor_of(title), tuple(sections)) for title, sections in headings)


def _mark_tables(tokens: Sequence[Token]) -> None:
    """Add CSS classes to tables and turn the first cell of each row into a row header.

    On phones, the second cell is then shown below the first.
    """
    is_first_cell = False
    for token in tokens:
        if token.type == "table_open":
            token.attrSet("class", "register folds")
        elif token.type == "th_open":
            token.attrSet("scope", "col")
        elif token.type == "tr_open":
            is_first_cell = True
        elif is_first_cell and token.type in ("td_open", "td_close"):
            token.tag = "th"
            if token.type == "td_open":
                token.attrSet("scope", "row")
            else:
                is_first_cell = False
