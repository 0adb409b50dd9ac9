"""vCenter is retired with VMware, whether the hosts are kept or replaced."""

from collections import Counter
from dataclasses import replace
from random import Random

import pytest

import clusterwright
from planner.engine.change_plan import change_plan
from planner.engine.core.plan import with_migration
from planner.engine.designer.answering import answers_of, change_answers
from planner.engine.designer.design import design
from planner.engine.importers.vms.inventory import PLAIN_LIST, Inventory
from planner.engine.schema import Application, VmSource
from planner.engine.sizing.counted_vms import count_vms
from planner.engine.vm_moves.appliances import with_confirmed, with_migrated, with_retired
from planner.engine.vm_moves.choices import choices_of
from planner.engine.vm_moves.rows import entered_row
from tests.change_plan.migrations import contents, warnings, wave_with, waves
from tests.change_plan.new_cluster.appliances import (
    PHOTON,
    VCENTER,
    WINDOWS,
    WITH_VCENTER,
    WORKLOAD,
    is_questioned,
    listing_vcenter,
    moved,
    retired,
    row,
    with_vm,
)
from tests.change_plan.new_cluster.moves import as_stored, kept, replacement, to_new_servers
from tests.support.generated import count_cases
from tests.support.running import running_cluster

GUESTS = (WINDOWS, PHOTON, PHOTON, "Windows 11", "SUSE Linux Enterprise 15", None)
VCENTER_NAMES = ("vCenter", "VCSA-2")
APPLIANCE_NAMES = ("SAP-SRM01", "PSC-01", "Jump-vSphere", "vcenter-prod", "nsx01", "HCX")
AWKWARD_NAMES = (*VCENTER_NAMES, *APPLIANCE_NAMES, "SVCSAP01", "DEVCENTER", "VC01", "Veeam", "a $b")
each_route = pytest.mark.parametrize("route", [to_new_servers, kept])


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


@pytest.mark.sampled(1)
@each_route
@pytest.mark.parametrize(
    ("name", "guest_os", "is_retired", "is_asked"),
    [
        ("vcenter-02", WINDOWS, True, False),
        ("vcsa.corp.example", PHOTON, True, False),
        ("NSX-MGR", PHOTON, True, False),
        ("NSX-MGR", None, False, True),
        ("SAP-SRM01", WINDOWS, False, True),
        ("prd-srm1", "SUSE Linux Enterprise 15", False, True),
        ("SVCSAP01", WINDOWS, False, True),
        ("DEVCENTER", PHOTON, False, True),
        ("VC01", PHOTON, False, True),
        ("vSphere-Backup", PHOTON, False, True),
        ("DNSX02", WINDOWS, False, False),
        ("DNSX-vcsa", WINDOWS, False, False),
    ],
)
def test_vm_is_retired_only_with_evidence(route, name, guest_os, is_retired, is_asked):
    plan = with_vm(route(WORKLOAD), name, guest_os)

    assert retired(plan) == [name] * is_retired
    assert (name in moved(plan)) == (name in [vm.name for vm in plan.vms]) == (not is_retired)
    assert is_questioned(plan) == is_asked
    export = Inventory(
        "RVTools", tuple(map(entered_row, (VCENTER, plan.vms[0], row(name, guest_os))))
    )
    assert (name in [vm.name for vm in count_vms(export).vms]) == (not is_retired)


@each_route
def test_vm_with_an_appliances_name_gets_its_own_wave_before_the_backup_server(route):
    before = with_vm(route("Web: 12 x 2/8/100"), "VEEAM01", WINDOWS)
    application = Application(name="SAP", vms=("SAP-*", "Web-3", "Web-4"))
    before = with_migration(before, replace(choices_of(before), applications=(application,)))

    plan = replace(before, vms=(*before.vms, row("SAP-SRM01", WINDOWS)))

    assert [wave.vms for wave in waves(plan)[-2:]] == [("SAP-SRM01",), ("VEEAM01",)]
    assert contents(before).items() < contents(plan).items()
    assert contents(with_confirmed(plan, ["SAP-SRM01"])) == contents(plan)


@pytest.mark.parametrize(("traits", "is_together"), [((), False), (("shared_disk",), True)])
def test_possible_appliance_stays_only_with_the_vms_that_share_its_disk(traits, is_together):
    source = VmSource(together=("Rule",), traits=traits)
    tied = tuple(replace(row(name, WINDOWS), source=source) for name in ("PSC-01", "SQL01"))
    plan = to_new_servers(WORKLOAD)

    wave = wave_with(replace(plan, vms=plan.vms + tied), "PSC-01")

    assert ("SQL01" in wave.vms) == is_together


@pytest.mark.parametrize(("guest_os", "count"), [(PHOTON, 1), (WINDOWS, 0)])
def test_probable_vcenter_that_is_converted_gets_a_warning(guest_os, count):
    assert len(warnings(with_vm(to_new_servers(WORKLOAD), "PRODVCSA01", guest_os))) == count


def test_list_of_unknown_origin_is_sized_whole_like_its_plan():
    assert count_vms(Inventory(PLAIN_LIST, (entered_row(VCENTER),))).vmware_own == ("VCSA",)


def test_stored_retirement_without_evidence_is_questioned_until_somebody_decides():
    plan = with_retired(with_vm(to_new_servers(WORKLOAD), "SVCSAP01", WINDOWS), ["SVCSAP01"])

    assert retired(plan) == ["SVCSAP01"]
    assert is_questioned(plan)
    assert not is_questioned(with_confirmed(plan, ["SVCSAP01"]))
    migrated = with_migrated(plan, "SVCSAP01")
    assert wave_with(migrated, "SVCSAP01").vms == ("SVCSAP01",)
    assert not is_questioned(migrated)


@pytest.mark.sampled(1)
@pytest.mark.parametrize("seed", range(count_cases(60, 6)))
@pytest.mark.parametrize("route", [replacement, to_new_servers, kept])
def test_every_vm_is_in_one_wave_or_is_retired_with_evidence(route, seed):
    random = Random(seed)  # noqa: S311 -- plans to try, not a secret
    guests = {name: random.choice(GUESTS) for name in random.sample(AWKWARD_NAMES, 6)}
    rows = tuple(row(name, guest_os) for name, guest_os in guests.items())
    if route is replacement:
        today = running_cluster(vms=WORKLOAD, windows_server="2016")
        today = design(today, replace(today, vms=today.vms + rows))
        plan = clusterwright.changes(today, replace=["servers", "array"]).plan
        expected = set()
    else:
        before = route(WORKLOAD)
        plan = design(before, replace(before, vms=before.vms + rows))
        expected = {name for name in guests if guests[name] == PHOTON and name in APPLIANCE_NAMES}
        expected.update(guests.keys() & VCENTER_NAMES)

    in_waves = Counter(name for wave in waves(plan) for name in wave.vms)

    assert set(retired(plan)) == expected
    assert {name: in_waves[name] for name in guests} == {
        name: int(name not in expected) for name in guests
    }
    assert in_waves.total() == sum(vm.count for vm in plan.vms)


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
