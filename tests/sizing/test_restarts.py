"""Tests that every VM can restart after node failures, checked against node sizes only."""

from collections import Counter
from math import ceil

import pytest

from planner.engine.schema import Vm
from planner.engine.sizing.restarts import restarts, with_servers
from planner.engine.sizing.server_choice import compare_servers
from tests.sizing.servers import PRICES, a_cluster, a_server, workload
from tests.sizing.worked_examples import LARGE_WITH_OFF, SMALL, WITH_GIANT


def chosen(sizes, server, **policy):
    """Return a plan with these VMs on the number of servers that sizing chooses."""
    plan = a_cluster(**policy)
    (choice,) = compare_servers(plan, workload(sizes), [server], PRICES).choices
    vms = [
        Vm(name=f"VM{index}", vcpus=vcpus, memory_gib=ceil(mib / 128) / 8)
        for index, (vcpus, mib) in enumerate(sizes.elements())
    ]
    return with_servers(plan, choice, vms)


@pytest.mark.parametrize(
    ("sizes", "server", "policy", "usable_gib"),
    [
        (SMALL, a_server(32, 512), {"growth": 20}, 459.8),
        (LARGE_WITH_OFF, a_server(64, 1024), {"growth": 20}, 920.6),
        (LARGE_WITH_OFF, a_server(96, 1536), {"growth": 20, "failures": 2}, 1381.4),
    ],
)
def test_every_vm_restarts_whichever_nodes_fail(sizes, server, policy, usable_gib):
    plan = chosen(sizes, server, **policy)
    memory_gib = {vm.name: vm.memory_gib for vm in plan.vms}

    found = list(restarts(plan))

    assert [each.down[0] for each in found] == [node.name for node in plan.nodes]
    for each in found:
        assert len(each.down) == policy.get("failures", 1)
        assert (each.left_off, each.min_free_gib >= 0) == ((), True)
        assert not {*each.restarted.values()} & {*each.down}
        assert each.by_node.total() == len(each.restarted)
        load = Counter()
        for name, node in each.restarted.items():
            load[node] += memory_gib[name] * 1.2
        assert max(load.values()) <= usable_gib
    failures = policy.get("failures", 1)
    assert sum(len(each.restarted) for each in found) == failures * len(plan.vms)


def test_three_small_vms_are_moved_so_giant_vm_can_restart():
    """Each surviving node has only 991 GiB free, but the giant VM needs 1,024 GiB.

    Before any VM is moved, each of these two nodes runs ten 16 GiB VMs.
    """
    plan = chosen(WITH_GIANT, a_server(48, 1280))

    found = list(restarts(plan))

    assert [each.left_off for each in found] == [()] * 3
    assert sorted(len(each.moved) for each in found) == [0, 0, 3]
