"""Compares the measured times of tests with their limits in ``time-limits.toml``."""

import tomllib
from itertools import accumulate
from pathlib import Path

GROUPS = tomllib.loads((Path(__file__).parents[1] / "time-limits.toml").read_text("utf-8"))
TOLERANCE = 2  # Times vary by this factor between runs and computers.
MIN_SWEEP_CASES = 10
MAX_SAMPLE_SECONDS = 1


def limit_of(test):
    """Return how many seconds the everyday cases of a test may take together."""
    path = test.removeprefix("tests/")
    matching = (group for group in GROUPS.values() if path.startswith(tuple(group["paths"])))
    return max(group["seconds"] for group in matching)


def count_within(times, limit):
    """Return how many of a test's first cases fit the limit. A sweep keeps one as a sample."""
    count = sum(total <= limit for total in accumulate(times))
    has_sample = len(times) >= MIN_SWEEP_CASES and times[0] <= MAX_SAMPLE_SECONDS
    return max(count, 1) if has_sample else count


def corrected_count(times, limit, everyday_count):
    """Return how many cases should run every day, which changes only if it is clearly wrong."""
    fewest, most = count_within(times, limit / TOLERANCE), count_within(times, limit * TOLERANCE)
    return everyday_count if fewest <= everyday_count <= most else count_within(times, limit)
