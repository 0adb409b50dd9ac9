"""Tests that ``placement_faults`` detects each kind of invalid VM placement."""

import pytest

from planner.engine.analysis.placement import Placement
from planner.engine.schema import CapacityPolicy, Cluster, ClusterProperties
from tests.support.builders import a_nic, a_node, a_plan, a_vm
from tests.support.placement_faults import placement_faults

HOSTS = {"A": "HV01", "B": "HV01", "C": "HV02"}


def plan_of(a=None, b=None, **values):
    """Return a plan with the VMs A, B and C, and two nodes that each have 36 GiB for VMs.

    ``a`` and ``b`` are dicts that override fields of the VMs A and B. The plan uses Windows Server
    2016, so that no memory goes to the CSV cache.
    """
    nodes = [
        a_node(f"HV0{index}", memory_gib=40, sockets=1, cores_per_socket=8) for index in (1, 2)
    ]
    vms = (
        a_vm("A", **{"memory_gib": 18, "vcpus": 4, **(a or {})}),
        a_vm("B", **{"memory_gib": 18, "vcpus": 4, **(b or {})}),
        a_vm("C", memory_gib=1, vcpus=1),
    )
    return a_plan(*nodes, vms=vms, windows_server="2016", **values)


def test_verifier_accepts_exactly_full_node():
    plan = plan_of(capacity=CapacityPolicy(vcpus_per_core_limit=1))

    assert placement_faults(plan, Placement(HOSTS)) == ()


ENFORCED = Cluster(properties=ClusterProperties(enforced_anti_affinity=True))
APART = {"anti_affinity": "one"}


@pytest.mark.parametrize(
    ("plan", "fault"),
    [
        (plan_of({"memory_gib": 18.5}), "HV01 has 36 GiB for VMs of 36.5 GiB"),
        (
            plan_of({"vcpus": 5}, capacity=CapacityPolicy(vcpus_per_core_limit=1)),
            "HV01 has 8 cores for 9 vCPUs",
        ),
        (plan_of({"owners": ("HV02",)}), "A runs on HV01, which may not own it"),
        (plan_of({"dedicated_nic": "NIC1"}), "1 VMs on HV01 have NIC nic1 for themselves"),
        (plan_of(APART, APART, cluster=ENFORCED), "2 VMs of group one are on HV01"),
        (plan_of({"count": 2}), "A-2 is listed 0 times"),
    ],
    ids=["memory", "vcpus", "owners", "dedicated nic", "anti-affinity", "left out"],
)
def test_verifier_reports_each_violated_constraint(plan, fault):
    assert fault in placement_faults(plan, Placement(HOSTS))


def test_verifier_includes_requested_growth_in_memory_check():
    assert placement_faults(plan_of(), Placement(HOSTS), growth_percent=10) == (
        "HV01 has 36 GiB for VMs of 39.6 GiB",
    )


def test_verifier_reports_vm_on_node_that_is_down():
    found = placement_faults(plan_of(), Placement(HOSTS), up={"hv01"})

    assert found == ("C runs on HV02, which is down",)


def test_verifier_reports_migrated_vm_with_local_device():
    plan = plan_of({"local_device": "a dongle"})
    moved = Placement({**HOSTS, "A": "HV02"})

    assert placement_faults(plan, moved, home=Placement(HOSTS)) == ("A left its node for HV02",)


def test_verifier_reports_two_vms_on_one_dedicated_nic():
    plan = plan_of({"dedicated_nic": "NIC1"}, {"dedicated_nic": "nic1"})
    nodes = tuple(a_node(node.name, memory_gib=40, nics=(a_nic(),)) for node in plan.nodes)
    plan = a_plan(*nodes, vms=plan.vms, windows_server="2016")

    assert placement_faults(plan, Placement(HOSTS)) == (
        "2 VMs on HV01 have NIC nic1 for themselves",
    )


def test_verifier_reports_vm_listed_twice():
    assert placement_faults(plan_of(), Placement(HOSTS, not_placed=("C",))) == (
        "C is listed 2 times",
    )
