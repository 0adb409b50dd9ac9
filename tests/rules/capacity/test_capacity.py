from dataclasses import replace

import pytest

from planner.engine.rules import RULES, Problem, Unknown
from planner.engine.rules.checks.capacity.capacity import (
    anti_affinity_beyond_nodes,
    csv_cache_too_large,
    too_little_memory,
    too_little_memory_after_failures,
    too_little_memory_at_maximum,
    too_many_vms_per_host_after_failures,
    vm_fits_lost_nodes_only,
    vm_larger_than_any_node,
)
from planner.engine.schema import CapacityPolicy, Cluster, ClusterProperties, DynamicMemory
from tests.support.builders import a_node, a_plan, a_vm


def a_cluster(*memory_gib, vms=(), version="2016", **policy):
    """Return a plan with one node for each value in ``memory_gib``, and a host reserve of 8 GiB.

    ``policy`` sets fields of the plan's ``CapacityPolicy``.
    """
    nodes = (a_node(f"HV{number:02}", memory_gib=each) for number, each in enumerate(memory_gib, 1))
    capacity = CapacityPolicy(**{"host_reserve_gib": 8, **policy})
    return a_plan(*nodes, windows_server=version, vms=vms, capacity=capacity)


def test_vm_is_not_reported_as_too_large_for_node_just_because_csv_cache_is_oversized():
    cluster = Cluster(properties=ClusterProperties(csv_cache_mib=128 * 1024))
    plan = replace(a_cluster(64, vms=(a_vm(memory_gib=56),)), cluster=cluster)

    assert list(vm_larger_than_any_node(plan)) == []


def test_rule_for_vm_that_fits_only_on_failed_nodes_skips_single_owner_and_non_ha_vms():
    alone = a_vm(memory_gib=100, owners=("HV02",))
    apart = a_vm(memory_gib=100, highly_available=False)

    assert list(vm_fits_lost_nodes_only(a_cluster(64, 128, vms=(alone,)))) == []
    assert list(vm_fits_lost_nodes_only(a_cluster(64, 128, vms=(apart,)))) == []
    assert list(vm_fits_lost_nodes_only(a_cluster(64, 128, None, vms=(a_vm(memory_gib=99),)))) == []
    assert RULES["capacity.vm-fits-lost-nodes-only"].applies(a_cluster(64, vms=(alone,))) is False


@pytest.mark.parametrize(
    ("vms", "is_short"),
    [
        ((a_vm(count=2, memory_gib=56),), False),
        ((a_vm(count=2, memory_gib=57),), True),
        ((a_vm(memory_gib=56), a_vm("B", memory_gib=57, highly_available=False)), True),
        ((a_vm(count=2, memory_gib=57, dynamic_memory=DynamicMemory(minimum_gib=8)),), False),
    ],
    ids=["just fits", "too much", "one is not highly available", "dynamic memory"],
)
def test_too_little_memory_rule_reports_shortfall_that_exists_with_all_nodes_up(vms, is_short):
    plan = a_cluster(64, 64, vms=vms, growth_percent=50)

    assert [each.subject for each in too_little_memory(plan)] == ["capacity"] * is_short
    assert len(list(too_little_memory_after_failures(plan))) == (not is_short)


def test_memory_after_failures_rule_reports_open_question_if_node_memory_or_vms_are_not_set():
    nodes_open = a_cluster(64, None, vms=(a_vm(),))

    assert list(too_little_memory_after_failures(nodes_open)) == [
        Unknown("nodes/HV02", "memory_gib")
    ]
    assert list(too_little_memory_after_failures(a_cluster(64, 64))) == [Unknown("", "vms")]
    assert RULES["capacity.too-little-memory-after-failures"].applies(a_plan()) is False


def test_maximum_dynamic_memory_rule_skips_static_vms_and_cluster_already_short_of_memory():
    dynamic = DynamicMemory(maximum_gib=99)
    fixed = a_cluster(64, 64, vms=(a_vm(memory_gib=4),))
    full = a_cluster(64, 64, vms=(a_vm(memory_gib=57, dynamic_memory=dynamic),))

    assert RULES["capacity.too-little-memory-at-maximum"].applies(fixed) is False
    assert list(too_little_memory_at_maximum(full)) == []


@pytest.mark.parametrize(
    ("count", "messages"),
    [(384, []), (385, ["The plan includes 385 VMs, but 1 remaining node can run at most 384."])],
)
def test_vm_count_above_host_limit_after_failures_is_reported(count, messages):
    plan = a_cluster(64, 64, vms=(a_vm(count=count, vcpus=1),), version="2008r2")
    tolerant = replace(plan, capacity=CapacityPolicy(node_failures_to_tolerate=0))
    applies = RULES["capacity.too-many-vms-per-host-after-failures"].applies

    assert list(too_many_vms_per_host_after_failures(plan)) == [
        Problem("capacity", each, "2008r2") for each in messages
    ]
    assert (applies(plan), applies(tolerant)) == (True, False)


@pytest.mark.parametrize(
    ("counts", "expected"),
    [
        ((1, 1), []),
        (
            (1, 2),
            [
                Problem(
                    "vms/A",
                    "Anti-affinity group web contains 3 VMs, but the cluster has only 2 nodes.",
                )
            ],
        ),
    ],
)
def test_anti_affinity_group_larger_than_node_count_is_reported(counts, expected):
    vms = (
        a_vm("A", count=counts[0], anti_affinity="web"),
        a_vm("B", count=counts[1], anti_affinity="WEB"),
        a_vm("C", count=9),
    )

    assert list(anti_affinity_beyond_nodes(a_cluster(64, 64, vms=vms))) == expected


@pytest.mark.parametrize(
    ("version", "mib", "expected"),
    [
        ("2012", 20480, []),
        (
            "2012",
            20992,
            [
                Problem(
                    "cluster",
                    "The 20.5 GiB CSV cache exceeds 20% of the memory installed in HV02 (100 GiB).",
                )
            ],
        ),
        ("2016", 81920, []),
        (
            "2016",
            82432,
            [
                Problem(
                    "cluster",
                    "The 80.5 GiB CSV cache exceeds 80% of the memory installed in HV02 (100 GiB).",
                )
            ],
        ),
    ],
)
def test_csv_cache_above_allowed_percentage_of_node_memory_is_reported(version, mib, expected):
    cluster = Cluster(properties=ClusterProperties(csv_cache_mib=mib))
    plan = replace(a_cluster(200, 100, None, version=version), cluster=cluster)

    assert list(csv_cache_too_large(plan)) == expected
    assert RULES["capacity.csv-cache-too-large"].applies(plan) is True
    assert RULES["capacity.csv-cache-too-large"].applies(a_cluster(64)) is False
