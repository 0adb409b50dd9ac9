"""Settings that fix the number of generated test cases and make them deterministic."""

import os
import pkgutil
from importlib import import_module

from hypothesis import HealthCheck, settings

import clusterwright
import planner

EXHAUSTIVE = os.environ.get("TEST_EXHAUSTIVE") == "1"
REDUCTION_FACTOR = 10
ENTRY_POINTS = {"planner.cli.__main__", "planner.wsgi"}  # Importing these starts a program.


def count_cases(exhaustive):
    """Return how many cases a slow test should run.

    This is ``exhaustive`` if ``TEST_EXHAUSTIVE=1`` is set, and a tenth of it otherwise.
    """
    return exhaustive if EXHAUSTIVE else exhaustive // REDUCTION_FACTOR


def make_hypothesis_deterministic():
    """Make Hypothesis try the same cases in every run, however busy the machine is.

    A fixed seed is not enough. Hypothesis also draws from the constants in those of our modules
    that the process has imported, which would depend on the tests that ran before.
    """
    settings.register_profile(
        "deterministic",
        derandomize=True,
        database=None,
        deadline=None,
        suppress_health_check=[HealthCheck.too_slow],
    )
    settings.load_profile("deterministic")
    for package in (planner, clusterwright):
        for module in pkgutil.walk_packages(package.__path__, f"{package.__name__}."):
            if module.name not in ENTRY_POINTS:
                import_module(module.name)
