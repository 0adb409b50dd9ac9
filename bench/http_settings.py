"""Django settings for ``bench.http``: the production settings plus the minimal views."""

from planner.settings import *  # noqa: F403 - all of them hold, one is changed

ROOT_URLCONF = "bench.http_urls"
