"""Obsolete hardware is renewed where a repair would cost money, and otherwise left alone."""

import pytest

from planner.engine import plan_json
from planner.engine.change_plan import change_plan
from planner.engine.core.paths import with_value
from planner.engine.core.running.ownership import with_ownership
from planner.engine.recommendation import recommend
from tests.recommendation.designs import ENTERED, client_cluster, faults, keys
from tests.support.clusters import any_cluster, for_any_cluster
from tests.support.running import running_cluster

TODAY = "2026-12-01"
OLD_SERVER = "HPE DL360 Gen9, Intel, 2 x 8 cores, 256 GB"
FULL = {"server": OLD_SERVER, "vms": "22 x 2/16/50"} | ENTERED
GIGABIT = {"cards": {"A": "2 x 1", "B": "2 x 1"}, "switches": 1}
OWNED = {"scenario": None, "owned": "servers, storage, switches"}


def speeds(plan):
    return {nic.speed_gbps for connection in plan.connections for nic in connection.nics}


@pytest.mark.parametrize(
    ("answers", "renewal", "repair"),
    [
        (FULL, "replace-servers", "memory"),
        (FULL | OWNED, "replace-servers", "memory"),
        (FULL | {"windows_server": "2016"}, "replace-cluster", "memory"),
        (GIGABIT, "network-speed", "switch"),
        (GIGABIT | OWNED, "network-speed", "switch"),
    ],
)
def test_renewal_is_one_change_and_the_repair_its_second_choice(answers, renewal, repair):
    plan = client_cluster(**answers)

    first = recommend(plan, today=TODAY)
    second = recommend(plan, today=TODAY, declined=[renewal])

    assert (keys(first), first.remaining, keys(second)) == ([renewal], (), [repair])
    assert first.changes[0].objection
    assert not any(point.is_decisive for point in first.considerations + second.considerations)


@pytest.mark.parametrize("servers", [{}, {"server": OLD_SERVER}], ids=["current", "old"])
def test_fast_network_carries_all_traffic_on_two_new_switches(servers):
    advice = recommend(client_cluster(**GIGABIT, **servers))

    assert keys(advice) == ["replace-servers" if servers else "network-speed"]
    assert speeds(advice.plan) == {25 if servers else 10}
    assert [switch.owned for switch in with_ownership(advice.plan).switches] == [False, False]


def test_fault_that_costs_nothing_renews_nothing():
    answers = GIGABIT | {"switches": 2, "server": OLD_SERVER, "witness": "none"}

    assert keys(recommend(client_cluster(**answers))) == ["witness"]


@pytest.mark.parametrize(("network", "keeps_array"), [({}, True), (GIGABIT, False)])
def test_new_cluster_can_run_beside_the_old_one(network, keeps_array):
    plan = recommend(client_cluster(**FULL, **network, windows_server="2012 R2")).plan

    assert (plan.windows_server, plan.nodes[0].memory_gib) == ("2025", 384)
    assert change_plan(plan).new_cluster.conflicts == ()
    assert with_ownership(plan).storage.arrays[0].owned is keeps_array


def test_new_pool_has_rdma_and_a_cache_for_its_final_size():
    storage = "S2D, 4 x 4 TB HDD, 2 x 0.8 TB NVMe cache"
    answers = {"server": OLD_SERVER, "vms": "16 x 2/8/950", "cards": {"A": "2 x 10", "B": "2 x 10"}}

    advice = recommend(
        client_cluster(**answers, storage=storage, windows_server="2016"), today=TODAY
    )

    assert (keys(advice), advice.considerations) == (["replace-cluster"], ())


def test_running_cluster_uses_its_new_fast_ports_for_live_migration():
    connections = recommend(running_cluster()).plan.connections_by_network["live-migration"]

    assert {nic.speed_gbps for connection in connections for nic in connection.nics} == {10}


@for_any_cluster(80)
def test_advice_for_old_servers_adds_no_fault_and_can_be_carried_out(seed):
    plan = with_value(any_cluster(seed, scenario="existing_cluster"), "nodes/*/model", "DL380 Gen9")

    advice = recommend(plan)

    new = plan_json.loads(plan_json.dumps(advice.plan))
    assert faults(new) <= faults(plan)
    assert all(change.resolves for change in advice.changes)
    assert not change_plan(new).is_blocked
