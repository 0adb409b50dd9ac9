"""Sets up an in-memory database with a team and a user for benchmarks."""

from __future__ import annotations

import os
from typing import Any

import django


def in_memory() -> tuple[Any, Any]:
    """Set up Django with an empty in-memory database, and return a new team and user."""
    os.environ.setdefault("DJANGO_SETTINGS_MODULE", "planner.settings")
    django.setup()
    from django.conf import settings
    from django.core.management import call_command
    from django.db import connections

    settings.DATABASES["default"]["NAME"] = ":memory:"
    connections["default"].settings_dict["NAME"] = ":memory:"
    call_command("migrate", verbosity=0)
    call_command("createcachetable")
    from planner import models

    team = models.Team.objects.create(name="Bench")
    return team, models.User.objects.create(email="bench@example.com")
