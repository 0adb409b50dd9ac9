"""Results that depend on values that are not set, and the prerequisites of all results."""

from dataclasses import replace

import pytest

from planner.cli.failures import matrix_lines
from planner.engine.analysis.failures import failure_matrix
from planner.engine.analysis.failures.prerequisites import failure_prerequisites
from planner.engine.documents.prerequisites import prerequisites
from planner.engine.schema import Mpio, Quorum, Site, Witness
from tests.analysis.failures.designs import POOL, fail, pool, with_arrays
from tests.rules.sound_designs import PLANS
from tests.support.builders import a_vm, example, storage

TWO_ROOMS, ISCSI = example("fc-8node-2025"), example("iscsi-2node-2025")
NODE = ISCSI.nodes[0].name
ARRAY = ISCSI.storage.arrays[0].name
NO_MPIO = storage(ISCSI, mpio=Mpio())
NO_WITNESS = replace(ISCSI, quorum=Quorum())
NO_WITNESS_SITE = replace(TWO_ROOMS, quorum=Quorum(witness=Witness(type="file_share")))
WITH_RECOVERY_SITE = replace(
    ISCSI,
    sites=(Site(name="HQ"), Site(name="DR")),
    nodes=tuple(replace(node, site="HQ") for node in ISCSI.nodes),
    quorum=Quorum(witness=Witness(type="cloud")),
)
FAR_APART = replace(
    with_arrays(TWO_ROOMS, replicated_by="storage_replica", automatic_failover=None),
    site_links=tuple(replace(link, round_trip_ms=30) for link in TWO_ROOMS.site_links),
)


@pytest.mark.slow
@pytest.mark.parametrize(
    ("plan", "lost", "best", "worst", "field"),
    [
        (
            with_arrays(TWO_ROOMS, automatic_failover=None),
            "site:Room A",
            "failover",
            "degraded",
            "automatic_failover",
        ),
        (with_arrays(TWO_ROOMS, site=None), "site:Room A", "failover", "outage", "site"),
        (with_arrays(TWO_ROOMS, rack=None), "rack:A1", "failover", "failover", None),
        (with_arrays(ISCSI, power_feeds=()), "feed:A", "unnoticed", "outage", "power_feeds"),
        (NO_WITNESS_SITE, "site:Room A", "failover", "outage", "witness/site"),
        (replace(TWO_ROOMS, quorum=Quorum()), "site:Room A", "failover", "outage", "witness/type"),
        (FAR_APART, "site:Room A", "failover", "degraded", "automatic_failover"),
        (NO_MPIO, f"controller:{ARRAY}/A", "unnoticed", "outage", "mpio/enabled"),
        (NO_WITNESS, f"node:{NODE}", "failover", "outage", "witness/type"),
        (pool("AAAAA", None), "node:N1,node:N2", "failover", "outage", "resiliency"),
        (pool((None, None, "A"), "two_way_mirror"), "rack:A", "failover", "outage", "rack"),
        (replace(POOL, vms=(a_vm(),)), "node:EHV-S01", "failover", "degraded", "memory_gib"),
    ],
    ids=lambda value: value if isinstance(value, str) else "",
)
def test_result_is_unknown_if_a_value_that_decides_it_is_not_set(plan, lost, best, worst, field):
    failure = fail(plan, lost)

    assert (failure.as_json()["best_effect"], failure.effect) == (best, worst)
    assert failure.label == ("unknown" if field else worst)
    assert (failure.rests_on[0][1] if failure.is_undecided else None) == field


def test_unknown_result_names_only_the_value_that_decides_it():
    plan = replace(NO_MPIO, quorum=Quorum())

    assert fail(plan, f"node:{NODE}").why == (
        "The plan does not specify the quorum witness. At best, the failure causes a failover, "
        "and at worst it causes an outage."
    )


@pytest.mark.parametrize(
    ("plan", "lost", "expected"),
    [
        (NO_MPIO, f"array:{ARRAY}", "outage"),
        (NO_MPIO, f"node:{NODE}", "failover"),
        (pool("AAAAA", None), "node:N1", "failover"),
        (with_arrays(TWO_ROOMS, site=None), "site:Room W", "unnoticed"),
        (WITH_RECOVERY_SITE, "site:DR", "unnoticed"),
    ],
    ids=lambda value: value if isinstance(value, str) else "",
)
def test_result_is_known_if_the_unset_value_makes_no_difference(plan, lost, expected):
    failure = fail(plan, lost)

    assert (failure.label, failure.rests_on) == (expected, ())


def test_port_without_a_switch_still_connects_its_node():
    first, other = ISCSI.nodes
    team = [nic.name for nic in first.nics if nic.team]
    open_end = {"switch": None, "switch_port": None}
    nics = tuple(replace(nic, **open_end) if nic.name == team[1] else nic for nic in first.nics)
    plan = replace(ISCSI, nodes=(replace(first, nics=nics), other))

    assert fail(plan, f"nic:{NODE}/{team[0]}").label == "unnoticed"


def test_matrix_labels_an_unknown_result_as_unknown():
    lines = list(matrix_lines(failure_matrix(NO_WITNESS)))

    assert f"  {NODE} or {ISCSI.nodes[1].name}: unknown" in lines
    assert not any(line.startswith("Unknown:") for line in matrix_lines(failure_matrix(POOL)))


def texts(plan):
    return [each.text for each in failure_prerequisites(plan)]


def test_links_and_uplinks_are_prerequisites_only_if_the_plan_omits_them():
    linked = tuple(replace(s, connected_to=("TOR-1",), uplink_cables=2) for s in POOL.switches)
    bare = tuple(replace(s, connected_to=(), uplink_cables=None) for s in POOL.switches)

    omitted = set(texts(replace(POOL, switches=bare))) - set(texts(replace(POOL, switches=linked)))

    assert omitted == {
        "TOR-1 and TOR-2 are linked to each other",
        "TOR-1 and TOR-2 each have an uplink to the client's network",
    }


@pytest.mark.parametrize(
    ("plan", "start"),
    [
        (TWO_ROOMS, "The mediator of ALT-A and ALT-B runs at a third site"),
        (replace(TWO_ROOMS, site_links=()), "A site link connects Room A and Room B"),
        (with_arrays(TWO_ROOMS, replicated_by="storage_replica"), "Storage Replica replicates"),
        (with_arrays(ISCSI, ports=()), f"{ARRAY} has redundant controllers"),
        (pool("ABC", "three_way_mirror"), "A, B and C are defined as rack fault domains"),
        (
            replace(POOL, switches=tuple(replace(s, uplink_cables=0) for s in POOL.switches)),
            "TOR-1 and TOR-2 are the client's core switches",
        ),
        (POOL, "Power feeds A and B are independent"),
    ],
    ids=lambda value: value if isinstance(value, str) else "",
)
def test_what_the_analysis_takes_for_granted_is_printed_with_its_results(plan, start):
    assert any(line.startswith(f"  {start}") for line in matrix_lines(failure_matrix(plan)))


@pytest.mark.parametrize("name", ["fc-8node-2025", "switchless_2022", "iscsi-6node-2022"])
def test_build_plan_asks_the_owner_of_each_prerequisite(name):
    asked = {(who, e.what) for who, rows in prerequisites(PLANS[name]).items() for e in rows}
    needed = {(each.owner, each.text) for each in failure_prerequisites(PLANS[name]) if each.owner}

    assert needed
    assert needed <= asked
