"""Tests that ``__version__`` matches the newest release in the changelog."""

import datetime
import re

from planner import __version__
from tests.support.commands import ROOT

HEADING = re.compile(r"^## (\d+\.\d+\.\d+) \((\d{4}-\d\d-\d\d)\)$", re.MULTILINE)


def test_newest_changelog_release_matches_package_version():
    releases = HEADING.findall((ROOT / "CHANGELOG.md").read_text("utf-8"))
    days = [datetime.date.fromisoformat(day) for _, day in releases]

    assert releases[0][0] == __version__
    assert days == sorted(days, reverse=True)
