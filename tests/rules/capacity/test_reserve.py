import pytest

from planner.engine.rules import Problem
from planner.engine.rules.checks.capacity.reserve import (
    idle_memory,
    none_for_a_site,
)
from planner.engine.schema import CapacityPolicy, DynamicMemory, Site, Storage, Volume
from tests.support.builders import a_node, a_plan, a_vm, a_vm_disk


def over_two_sites(memory_gib, failures=1, sites=("A", "A", "B", "B"), **values):
    """Return a two-site plan with 96 GiB for VMs per node, and four VMs of ``memory_gib`` each.

    ``sites`` gives the site of each node, and ``failures`` is the number of node failures to
    tolerate.
    """
    nodes = (
        a_node(f"HV{index}", site=site, memory_gib=101)  # less 4 for the host, 1 for the CSV cache
        for index, site in enumerate(sites)
    )
    return a_plan(
        *nodes,
        sites=(Site(name="A"), Site(name="B")),
        vms=(a_vm("APP", count=4, memory_gib=memory_gib, **values),),
        capacity=CapacityPolicy(node_failures_to_tolerate=failures, host_reserve_gib=4),
    )


WITHOUT = (
    "If site {} fails, the remaining nodes are 4 GiB short of the 196 GiB of memory that the VMs "
    "need."
)
SHORT = [Problem(f"sites/{site}", WITHOUT.format(site)) for site in "AB"]


@pytest.mark.parametrize(
    ("plan", "expected"),
    [
        (over_two_sites(48), []),
        (over_two_sites(49), SHORT),
        (over_two_sites(20, owners=("HV0", "HV1")), []),
        (over_two_sites(49, highly_available=False), []),
        (over_two_sites(49, failures=2), []),
        (over_two_sites(49, sites=("A", "A", "B", None)), []),
    ],
    ids=["fits", "short", "tied to a site", "not clustered", "told of before", "a site open"],
)
def test_memory_shortfall_after_site_failure_is_reported(plan, expected):
    assert list(none_for_a_site(plan)) == expected


def with_memory(gib, *, disk=600, size=1000, nodes=3, growth=10, **vm):
    """Return an N+1 plan with ``gib`` of memory per node and, by default, ten VMs on one volume.

    ``disk`` is the total size of the VMs' disks and ``size`` is the size of the volume, both in
    GiB. ``growth`` is the growth reserve in percent.
    """
    vm = {"count": 10, "memory_gib": 8, **vm}
    return a_plan(
        *(a_node(f"HV{number:02}", memory_gib=gib) for number in range(nodes)),
        capacity=CapacityPolicy(node_failures_to_tolerate=1, growth_percent=growth),
        storage=Storage(type="iscsi", volumes=(Volume(name="CSV01", size_gib=size),)),
        vms=(a_vm(disks=(a_vm_disk(size_gib=disk / vm["count"], volume="CSV01"),), **vm),),
    )


def test_idle_memory_rule_reports_nodes_with_far_more_memory_than_vms_need():
    message = (
        "Even with 1 node down, 919.6 GiB of memory is available, but the VMs need only 88 GiB, "
        "including 10% growth."
    )

    assert list(idle_memory(with_memory(512))) == [Problem("capacity", message)]


@pytest.mark.parametrize(
    "plan",
    [
        with_memory(256),
        with_memory(192, memory_gib=1),
        with_memory(512, disk=400),
        with_memory(512, size=None),
        with_memory(512, count=1, memory_gib=80),
        with_memory(512, memory_gib=None),
        with_memory(None),
        with_memory(512, dynamic_memory=DynamicMemory(minimum_gib=4, maximum_gib=64)),
        with_memory(512, dynamic_memory=DynamicMemory(minimum_gib=4)),
    ],
    ids=[
        "less than eight times",
        "small servers",
        "VMs still missing",
        "volume without a size",
        "one large VM",
        "VM not decided",
        "nodes not decided",
        "VMs that may grow",
        "growth of VMs not decided",
    ],
)
def test_idle_memory_rule_is_not_raised_if_spare_memory_may_be_needed_or_sizes_are_not_set(plan):
    assert list(idle_memory(plan)) == []
