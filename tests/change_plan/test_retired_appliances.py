"""vCenter is retired with VMware, whether the hosts are kept or replaced."""

from dataclasses import replace

import pytest

import clusterwright
from planner.change_plan import change_plan
from planner.designer.answering import answers_of, change_answers
from planner.designer.stages.vms import vm_row
from planner.vm_moves.appliances import with_migrated
from tests.change_plan.migrations import warnings, waves
from tests.change_plan.test_even_waves import as_stored, kept, to_new_servers

WORKLOAD = "Web: 6 x 2/8/100; DNSX01: 1 x 2/4/60"
WITH_VCENTER = f"{WORKLOAD}; VCSA: 1 x 4/21/600"
VCENTER = vm_row(name="VCSA", count=1, vcpus=4, memory_gib=21, disk_gib=600)
each_route = pytest.mark.parametrize("route", [to_new_servers, kept])


def moved(plan):
    return {name for wave in waves(plan) for name in wave.vms}


def retired(plan):
    return [name for task in change_plan(plan).tasks for name in task.retired_vms]


def listing_vcenter(plan):
    return replace(plan, vms=(*plan.vms, VCENTER))


@each_route
def test_vcenter_is_retired_and_neither_sized_nor_moved(route):
    plan, without = route(WITH_VCENTER), route(WORKLOAD)

    assert (plan.vms, plan.nodes, plan.storage) == (without.vms, without.nodes, without.storage)
    assert moved(plan) == moved(without) > {"DNSX01"}
    assert retired(plan) == ["VCSA"]
    assert not warnings(plan)


@each_route
def test_vcenter_in_a_plan_file_is_in_no_wave(route):
    plan = listing_vcenter(route(WORKLOAD))

    assert "VCSA" not in moved(plan)
    assert retired(plan) == ["VCSA"]


def test_vm_that_is_only_named_like_an_appliance_keeps_its_values_until_it_is_migrated():
    plan = to_new_servers(f"{WORKLOAD}; SAP-SRM01: 1 x 4/16/200")

    migrated = with_migrated(plan, "SAP-SRM01")

    assert moved(migrated) - moved(plan) == {"SAP-SRM01"}
    assert migrated.vms == plan.vms


def test_retired_vcenter_still_needs_memory_on_the_kept_hosts():
    nearly_full = "Web: 40 x 2/16/60"

    assert not change_plan(kept(nearly_full)).is_blocked
    assert change_plan(kept(f"{nearly_full}; vCenter: 1 x 4/150/600")).is_blocked


def test_older_plan_still_converts_vcenter_but_gets_a_warning():
    plan = as_stored(listing_vcenter(to_new_servers(WORKLOAD)))

    assert "VCSA" in moved(plan)
    assert ["VCSA" in warning for warning in warnings(plan)] == [True]


def test_vcenter_returns_to_the_workload_of_another_kind_of_job():
    plan = to_new_servers(WITH_VCENTER)

    other = change_answers(plan, answers_of(plan).given(scenario="new_cluster"))

    assert other.vms == clusterwright.quick_start({"vms": WITH_VCENTER}).vms
    assert other.migration is None
    assert retired(change_answers(other, answers_of(other).given(scenario=plan.scenario)))
