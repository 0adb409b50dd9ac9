import pytest

from planner.engine.rules import RULES, Problem, Unknown
from planner.engine.rules.checks.capacity.processors import (
    too_many_vcpus_after_failures,
    too_many_vcpus_per_logical_processor,
)
from planner.engine.schema import CapacityPolicy
from tests.support.builders import a_node, a_plan, a_vm


def a_cluster(*cores, vms=(), version="2019", **policy):
    """Return a plan with one node for each value in ``cores``, which is the node's core count.

    Each node has one socket and two threads per core.
    """
    nodes = (
        a_node(f"HV{number:02}", sockets=1, cores_per_socket=each, threads_per_core=2)
        for number, each in enumerate(cores, 1)
    )
    return a_plan(*nodes, windows_server=version, vms=vms, capacity=CapacityPolicy(**policy))


def test_rule_for_vm_with_more_vcpus_than_any_node_applies_only_if_cores_and_vms_are_set():
    applies = RULES["processors.more-vcpus-than-any-node"].applies

    assert applies(a_cluster(None, None, vms=(a_vm(),))) is False
    assert applies(a_cluster(4, None, vms=(a_vm(),))) is True
    assert applies(a_cluster(4)) is False


@pytest.mark.parametrize(
    ("vcpus", "policy", "expected"),
    [
        (16, {}, []),
        (
            17,
            {},
            [
                Problem(
                    "capacity",
                    "With 1 node down, 17 vCPUs must share 4 cores, which exceeds the plan's "
                    "vCPU-to-core limit of 4:1.",
                )
            ],
        ),
        (
            16,
            {"growth_percent": 50},
            [
                Problem(
                    "capacity",
                    "With 1 node down, 24 vCPUs (including 50% growth) must share 4 cores, which "
                    "exceeds the plan's vCPU-to-core limit of 4:1.",
                )
            ],
        ),
        (48, {"node_failures_to_tolerate": 0}, []),
    ],
    ids=["just fits", "too many", "with growth", "none may fail"],
)
def test_vcpus_above_per_core_limit_after_failures_are_reported(vcpus, policy, expected):
    vms = (a_vm(vcpus=vcpus), a_vm("X", vcpus=99, highly_available=False))
    plan = a_cluster(4, 8, vms=vms, vcpus_per_core_limit=4, **policy)

    assert list(too_many_vcpus_after_failures(plan)) == expected


def test_vcpus_after_failures_rule_reports_open_question_if_vcpu_limit_or_cores_are_not_set():
    vms = (a_vm(vcpus=1),)

    assert list(too_many_vcpus_after_failures(a_cluster(4, vms=vms))) == [
        Unknown("capacity", "vcpus_per_core_limit")
    ]
    assert list(
        too_many_vcpus_after_failures(a_cluster(4, None, vms=vms, vcpus_per_core_limit=4))
    ) == [Unknown("nodes/HV02", "processor/cores_per_socket")]


@pytest.mark.parametrize(
    ("vcpus", "guest", "limit"),
    [
        (64, None, None),
        (65, None, 8),
        (65, "Windows Server 2008 R2", 8),
        (96, "Windows 7", None),
        (97, "Windows 7 Enterprise", 12),
    ],
)
def test_vcpus_per_logical_processor_above_2008r2_limit_are_reported(vcpus, guest, limit):
    vms = (a_vm(count=vcpus, vcpus=1, guest_os=guest),)
    message = (
        f"With 1 node down, {vcpus} vCPUs must share 8 logical processors, but "
        f"Windows Server 2008 R2 supports only {limit} vCPUs per logical processor."
    )
    plan = a_cluster(4, 4, vms=vms, version="2008r2")

    found = list(too_many_vcpus_per_logical_processor(plan))

    assert found == ([Problem("capacity", message, "2008r2", names_version=True)] if limit else [])


def test_vcpu_ratio_rule_skips_single_node_plans_and_plans_with_unknown_core_count():
    vms = (a_vm(vcpus=99),)
    applies = RULES["processors.too-many-vcpus-per-logical-processor"].applies

    assert list(too_many_vcpus_per_logical_processor(a_cluster(4, None, vms=vms))) == []
    assert applies(a_cluster(4, vms=vms)) is False
    assert applies(a_cluster(4, 4, vms=vms)) is True
