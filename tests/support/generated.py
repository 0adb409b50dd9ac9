"""Settings that fix the number of generated test cases and make them deterministic."""

import math
import os

from hypothesis import HealthCheck, settings

EXHAUSTIVE = os.environ.get("TEST_EXHAUSTIVE") == "1"
REDUCTION_FACTOR = 20
ENTRY_POINTS = {"planner.cli.__main__", "planner.wsgi"}  # Importing these starts a program.


def count_cases(exhaustive, sample=None):
    """Return how many cases a slow test should run.

    This is ``exhaustive`` if ``TEST_EXHAUSTIVE=1`` is set, and a twentieth of it otherwise. A test
    whose cases are expensive can set a smaller ``sample``.
    """
    return exhaustive if EXHAUSTIVE else sample or math.ceil(exhaustive / REDUCTION_FACTOR)


def select_cases(cases, *, exhaustive_only):
    """Return the cases to run, including ``exhaustive_only`` if ``TEST_EXHAUSTIVE=1`` is set."""
    return [case for case in cases if EXHAUSTIVE or case not in exhaustive_only]


def make_hypothesis_deterministic():
    """Make Hypothesis try the same cases in every run, however busy the machine is.

    A fixed seed is enough only up to Hypothesis 6.131.0, which ``pyproject.toml`` pins. Later
    versions also draw from the constants in our source code, and have no setting to turn that off.
    """
    settings.register_profile(
        "deterministic",
        derandomize=True,
        database=None,
        deadline=None,
        suppress_health_check=[HealthCheck.too_slow],
    )
    settings.load_profile("deterministic")
