"""Settings for all generated tests: how many cases they try, and that the cases never vary."""

import os
from unittest import mock

from hypothesis import HealthCheck, settings
from hypothesis.internal.conjecture import providers

EXHAUSTIVE = os.environ.get("TEST_EXHAUSTIVE") == "1"
REDUCTION_FACTOR = 10


def count_cases(exhaustive):
    """Return how many cases a slow test tries: all with TEST_EXHAUSTIVE=1, otherwise a tenth."""
    return exhaustive if EXHAUSTIVE else exhaustive // REDUCTION_FACTOR


def make_hypothesis_deterministic():
    """Make Hypothesis try the same cases in every run, however busy the machine is.

    A fixed seed is not enough. Hypothesis also draws from the constants in those of our modules
    that the process has imported so far, which depends on the tests that ran before. It has no
    setting for this, so the function that collects the constants is replaced.
    """
    settings.register_profile(
        "deterministic",
        derandomize=True,
        database=None,
        deadline=None,
        suppress_health_check=[HealthCheck.too_slow],
    )
    settings.load_profile("deterministic")
    mock.patch.object(providers, "_get_local_constants", providers.Constants).start()
