"""Tests that compare quorum results with an independent model for every set of failures.

The model gives each node a vote weight and tries every choice that the cluster can make.
"""

from itertools import product

import pytest

from planner.engine.analysis.quorum.dynamic_quorum import initial_votes
from planner.engine.analysis.quorum.fault_tolerance import (
    ClusterFate,
    simultaneous_failures,
    successive_failures,
)
from planner.engine.schema import Quorum, Witness
from tests.support.builders import a_node, a_plan
from tests.support.fates import fate_of_each_set

WITNESS = "witness"


def a_counting(nodes, witness, version, **values):
    quorum = Quorum(witness=Witness(type=witness), **values)
    names = (f"HV{number:02}" for number in range(1, nodes + 1))
    return initial_votes(
        a_plan(*map(a_node, names), windows_server=version, quorum=quorum)
    ).counting


def weights(up, members, version):
    """Return every way the cluster may assign quorum votes, as dicts from member to 0 or 1.

    ``members`` lists the nodes and any witness, and ``up`` holds those that are running.
    ``version`` is the Windows Server version.
    """
    nodes = [member for member in members if member != WITNESS]
    live = [node for node in nodes if node in up]
    if version == "2008r2":
        return [dict.fromkeys(members, 1)]
    base = dict.fromkeys(live, 1)
    if version == "2012":
        if WITNESS in members:
            return [{**base, WITNESS: 1}]
        return [{**base, node: 0} for node in live] if len(live) == 2 else [base]
    if len(live) == 1 and len(nodes) > 1 and WITNESS in up:
        return [{**base, WITNESS: 1, "the node that left last": 1}]
    if len(live) % 2:
        return [base]
    if WITNESS in up:
        return [{**base, WITNESS: 1}]
    return [{**base, node: 0} for node in live]


def runs(up, weight):
    present = sum(value for member, value in weight.items() if member in up)
    return bool(up - {WITNESS}) and 2 * present > sum(weight.values())


def fates_in_a_row(members, version):
    """Return whether the cluster keeps running as its nodes and witness fail one at a time.

    The result is a dict that maps each set of surviving ``members`` to ``{True}``, ``{False}`` or
    ``{True, False}``. Both outcomes can occur because every failure order and every assignment of
    votes is tried.
    """
    ends = {frozenset(members): {True}}
    for size in range(len(members), 0, -1):
        for up in [each for each in ends if len(each) == size]:
            for gone in up:
                left = up - {gone}
                found = ends.setdefault(left, set())
                if True in ends[up]:
                    found |= {runs(left, weight) for weight in weights(up, members, version)}
                if False in ends[up]:
                    found.add(False)
    return ends


def fates_at_once(members, version):
    everybody = frozenset(members)
    ends = {}
    for chosen in product((False, True), repeat=len(members)):
        up = frozenset(m for m, here in zip(members, chosen, strict=True) if here)
        ends[up] = {runs(up, weight) for weight in weights(everybody, members, version)}
    return ends


def checked(ends, members):
    """Convert ``ends``, a result of ``fates_in_a_row``, to one ``ClusterFate`` byte per failure.

    Each byte says whether the cluster runs, stops or may do either. Its index is the bitmask of the
    ``members`` that failed.
    """
    fate = {
        (True,): ClusterFate.RUNS,
        (False,): ClusterFate.STOPS,
        (False, True): ClusterFate.CHANCE,
    }
    numbers = range(2 ** len(members))
    left = (frozenset(m for bit, m in enumerate(members) if not n >> bit & 1) for n in numbers)
    return bytes(fate[tuple(sorted(ends[up]))] for up in left)


@pytest.mark.parametrize("version", ["2008r2", "2012", "2012r2", "2025"])
@pytest.mark.parametrize("witness", ["none", "file_share"])
@pytest.mark.parametrize("nodes", [1, 2, 3, 4, 5, 6, 7])
def test_every_failure_set_matches_independent_quorum_model(nodes, witness, version):
    counting = a_counting(nodes, witness, version)
    members = [*sorted(counting.may_vote), *([WITNESS] if witness != "none" else [])]

    assert fate_of_each_set(counting, simultaneous_failures) == checked(
        fates_at_once(members, version), members
    )
    assert fate_of_each_set(counting, successive_failures) == checked(
        fates_in_a_row(members, version), members
    )


def test_15_nodes_with_witness_survive_up_to_7_node_failures():
    fates = fate_of_each_set(a_counting(15, "disk", "2022"), simultaneous_failures)

    lost = [number & 0x7FFF for number in range(2**16)]
    assert fates == bytes(2 * (nodes.bit_count() <= 7) for nodes in lost)


def test_node_without_vote_is_excluded_from_failure_sets():
    counting = a_counting(4, "none", "2019", no_vote=("HV04",))

    assert len(fate_of_each_set(counting, simultaneous_failures)) == 2**3


def test_disk_only_cluster_runs_while_disk_and_one_node_are_up():
    fates = fate_of_each_set(a_counting(3, "disk_only", "2008r2"), successive_failures)

    assert list(fates) == [2, 2, 2, 2, 2, 2, 2, 0] + [0] * 8
