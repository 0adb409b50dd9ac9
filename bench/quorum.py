"""Benchmark of checking quorum for every failure set: ``.venv/bin/python -m bench.quorum``.

Measures the median CPU time to evaluate all 65,536 subsets of 16 voters, for both simultaneous and
successive failures. The baseline evaluates each subset separately with the same model.
"""

from __future__ import annotations

import time
from collections.abc import Callable
from statistics import median

from planner.analysis.quorum.dynamic_quorum import (
    Partition,
    VoteCounting,
    count_votes,
    surviving_partition,
)
from planner.analysis.quorum.fault_tolerance import (
    simultaneous_failures,
    successive_failures,
)
from tests.support.fates import fate_of_each_set

NODES = tuple(f"hv{number:02}" for number in range(1, 16))
ROUNDS = 20


def main() -> None:
    """Print the time to evaluate all failure sets together and one by one."""
    counting = VoteCounting(frozenset(NODES), witness=True)
    together_ms = _median_ms(
        lambda: (
            fate_of_each_set(counting, simultaneous_failures),
            fate_of_each_set(counting, successive_failures),
        ),
        ROUNDS,
    )
    apart_ms = _median_ms(lambda: _one_by_one(counting), 3)
    print(f"all sets of 16 voters, at once and in a row: {together_ms:.2f} ms")
    print(f"each set by itself, at once only: {apart_ms:.0f} ms")


def _one_by_one(counting: VoteCounting) -> list[int | None]:
    votes = count_votes(counting, Partition(counting.may_vote, witness=True))
    return [
        surviving_partition(
            votes, [Partition(_surviving_nodes(lost), witness=not lost >> len(NODES))]
        )
        for lost in range(2 ** (len(NODES) + 1))
    ]


def _surviving_nodes(lost: int) -> frozenset[str]:
    return frozenset(name for bit, name in enumerate(NODES) if not lost >> bit & 1)


def _median_ms(work: Callable[[], object], rounds: int) -> float:
    times = []
    for _ in range(rounds):
        start = time.process_time()
        work()
        times.append(1000 * (time.process_time() - start))
    return median(times)


if __name__ == "__main__":
    main()
