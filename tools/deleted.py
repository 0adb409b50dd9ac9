"""Pytest plugin that runs tests with one permission check removed, for ``tools.permissions``."""

from __future__ import annotations

import os

from tools.permission_lines import permission_lines
from tools.permissions import ROOT, disable_check


def pytest_collection_finish() -> None:
    """Import all views, then remove the check named by the ``DELETED`` environment variable."""
    from django.urls import get_resolver

    get_resolver().reverse_dict  # noqa: B018 - imports all views
    for line in permission_lines(ROOT):
        if str(line) == os.environ["DELETED"]:
            disable_check(line)
