"""Tests that the files and folders which the docs name exist."""

import re

import pytest

from tests.support.commands import ROOT

PAGES = [*ROOT.glob("*.md"), *(ROOT / "docs").rglob("*.md")]
PAGES.remove(ROOT / "CHANGELOG.md")  # It names what was removed.
SOURCE_PATH = re.compile(
    r"`((?:planner|templates|tests|bench|tools|static|engine|services|web|models|cli)/[\w/.-]*)`"
)
LINK = re.compile(r"\]\((?!https?:|mailto:)([^)#\s]+)")
CREATED_BY_EXAMPLES = re.compile(r"(operations|power)\.(py|html)$")


@pytest.mark.parametrize("page", PAGES, ids=lambda page: page.name)
def test_named_paths_and_links_exist(page):
    text = page.read_text("utf-8")
    missing = [link for link in LINK.findall(text) if not (page.parent / link).exists()]
    for path in SOURCE_PATH.findall(text):
        exists = (ROOT / path).exists() or (ROOT / "planner" / path).exists()
        if not exists and not CREATED_BY_EXAMPLES.search(path):
            missing.append(path)

    assert missing == []
