import math

import pytest

from planner.engine.analysis.capacity.growth import runway
from planner.engine.schema import CapacityPolicy
from tests.support.builders import a_node, a_plan, a_vm, a_vm_disk, a_volume, storage


def cluster(percent, memory_gib=32, disk_gib=68, **policy):
    nodes = [a_node(n, memory_gib=72, sockets=2, cores_per_socket=8) for n in ("HV01", "HV02")]
    vm = a_vm(memory_gib=memory_gib, vcpus=8, disks=(a_vm_disk(size_gib=disk_gib, volume="CSV01"),))
    policy = {"host_reserve_gib": 8, "vcpus_per_core_limit": 4, **policy}
    plan = a_plan(
        *nodes,
        windows_server="2016",
        vms=(vm,),
        capacity=CapacityPolicy(growth_percent_per_year=percent, **policy),
    )
    return storage(plan, volumes=(a_volume(size_gib=1000),))


def test_capacity_runway_gives_years_until_memory_vcpus_and_volumes_run_out():
    found = runway(cluster(100))

    assert [(end.resource, end.name) for end in found.ends] == [
        ("memory", ""),
        ("vcpus", ""),
        ("volume", "CSV01"),
    ]
    assert [end.years for end in found.ends] == pytest.approx([1, 3, math.log2(8.5)])
    assert found.ends[0].after(3) == pytest.approx(256)
    assert found.undecided == ()


def test_capacity_forecast_flags_existing_shortfall_and_never_runs_out_at_zero_growth():
    assert runway(cluster(10, memory_gib=65)).ends[0].is_short
    assert {end.years for end in runway(cluster(0)).ends} == {None}


def test_capacity_runway_reports_missing_growth_rate_and_vcpu_limit():
    no_growth = runway(cluster(None))
    no_limit = runway(cluster(10, vcpus_per_core_limit=None))

    assert (no_growth.ends, no_growth.undecided) == ((), (("capacity", "growth_percent_per_year"),))
    assert no_limit.open_resources == ("vcpus",)
    assert no_limit.undecided == (("capacity", "vcpus_per_core_limit"),)


@pytest.mark.parametrize("percent", [1e-320, 1e300])
def test_runway_handles_extreme_growth_rates(percent):
    ends = runway(cluster(percent)).ends

    assert all(end.after(5) >= end.today for end in ends)
