"""How VMs are grouped into waves, and how the consultant overrules that."""

import datetime
import random
from dataclasses import replace
from functools import cache

import pytest

import clusterwright
from planner.engine.change_plan.new_cluster.fixed_waves import waves_in_keys, with_waves_kept
from planner.engine.change_plan.new_cluster.wave_editing import (
    WaveEditError,
    with_earliest_date,
    with_vms_moved,
)
from planner.engine.schema import Application, FixedWave
from tests.change_plan.migrations import (
    contents,
    migration,
    servers,
    vm,
    warnings,
    wave_with,
    waves,
    with_window,
    with_work,
)

SHARING = [
    vm(name, together=("disk quorum",), traits=("shared_disk",)) for name in ("LEFT", "RIGHT")
]
KINDS = ("vmware_migration", "hyper_v_migration", "replacement")


@cache
def job(kind):
    if kind != "replacement":
        return migration(scenario=kind)
    today = clusterwright.quick_start(
        {
            "scenario": "existing_cluster",
            "windows_server": "2016",
            "nodes": 2,
            "vms": "30 x 2/8/200",
        }
    )
    return clusterwright.changes(today, replace=["servers", "array"]).plan


def test_waves_go_from_simple_vms_to_those_that_the_migration_needs():
    vms = [vm("VEEAM"), vm("LEGACY", guest_os="Windows 2000"), vm("FILES", 1900), *servers(4)]
    assert [wave.vms for wave in waves(migration(vms))] == [
        ("SRV001",),
        ("SRV002", "SRV003", "SRV004"),
        ("FILES",),
        ("LEGACY",),
        ("VEEAM",),
    ]


def test_entered_application_stays_whole_and_can_be_the_pilot():
    applications = (
        Application(name="ERP", vms=("erp*",)),
        Application(name="Trial", vms=("SRV002",), pilot=True),
    )
    plan = migration(
        [vm("ERP-APP", 1500), vm("ERP-SQL", 1500), *servers(3)], applications=applications
    )
    assert contents(plan)["pilot"] == {"SRV002"}
    wave = wave_with(plan, "ERP-APP")
    assert (wave.vms, wave.title, len(wave.remarks)) == (("ERP-APP", "ERP-SQL"), "Wave 3: ERP", 1)


@pytest.mark.parametrize("priorities", [("low", "high"), ("high", "low")])
def test_application_moves_as_late_as_its_most_critical_vm(priorities):
    application = [
        replace(vm(name, 400), priority=priority)
        for name, priority in zip(("SHOP-APP", "SHOP-WEB"), priorities, strict=True)
    ]
    plan = migration([*application, vm("FILES", 1900), *servers(1)])

    assert [wave.vms for wave in waves(plan)] == [("SRV001",), ("FILES",), ("SHOP-APP", "SHOP-WEB")]


def test_very_many_windows_get_a_warning():
    plan = with_window(migration(servers(120, 600)), 4, ("tuesday", "thursday"))
    assert max(wave.minutes for wave in waves(plan)) <= 180
    (warning,) = warnings(plan)
    assert "120 maintenance windows" in warning
    assert "14 months" in warning
    assert not warnings(with_window(migration(), 4))


@pytest.mark.parametrize("kind", KINDS)
def test_moving_a_vm_changes_no_other_wave_even_at_a_new_rate(kind):
    plan = job(kind)
    expected = contents(plan)
    _, second, third, *_ = waves(plan)
    name = second.vms[0]
    expected[second.name].remove(name)
    expected[third.name].add(name)
    moved = with_vms_moved(plan, {name: third.name})
    assert contents(with_work(moved, copy_gb_per_hour=40)) == expected
    assert wave_with(with_vms_moved(moved, {name: None}), name).vms == (name,)


@pytest.mark.parametrize("kind", KINDS)
def test_regrouping_keeps_the_started_pilot_and_chooses_no_other(kind):
    plan = job(kind)
    pilot, second, *_ = waves(plan)
    moved = with_vms_moved(plan, {second.vms[0]: pilot.name})
    started = waves_in_keys([pilot.key if plan.is_change else pilot.step_key])
    regrouped = with_waves_kept(moved, with_work(moved, waves=()), started)
    first, following, *_ = waves(regrouped)
    assert set(first.vms) == {*pilot.vms, second.vms[0]}
    assert len(following.vms) > 2


@pytest.mark.parametrize(
    ("targets", "message"),
    [
        ({"NOBODY": "wave-2"}, "No wave moves NOBODY"),
        ({"SRV002": "wave-9"}, "no longer exists"),
        ({"SRV002": "pilot"}, "has started"),
        ({"SRV001": None}, "has started"),
        ({"LEFT": "wave-2"}, "LEFT and RIGHT use a shared disk"),
    ],
)
def test_impossible_move_is_refused(targets, message):
    with pytest.raises(WaveEditError, match=message):
        with_vms_moved(migration([*servers(4), *SHARING]), targets, started={"pilot"})


@pytest.mark.parametrize(
    ("listed", "message"),
    [("NOBODY", "work.waves[1].vms"), ("srv002", "more than one wave"), ("LEFT", "shared disk")],
)
def test_fault_in_fixed_waves_is_reported_and_loses_no_vm(listed, message):
    fixed = (FixedWave(name="First", vms=("SRV002",)), FixedWave(name="Second", vms=(listed,)))
    plan = with_work(migration([*servers(4), *SHARING]), waves=fixed)
    (warning,) = warnings(plan)
    assert message in warning
    assert sum(len(wave.vms) for wave in waves(plan)) == 6


def test_renamed_vm_keeps_its_wave_its_date_and_its_application():
    day = datetime.date(2040, 3, 1)
    plan = migration(
        [vm("ERP", 70), *servers(4)],
        applications=(Application(name="Finance", vms=("erp", "FIN*")),),
    )
    plan = with_earliest_date(plan, wave_with(plan, "ERP").name, day)
    edited = replace(plan, vms=(replace(plan.vms[0], name="SAP"), *plan.vms[1:]))
    renamed = with_waves_kept(plan, edited, ())
    assert wave_with(renamed, "SAP").not_before == day
    assert renamed.migration.applications[0].vms == ("SAP", "FIN*")


def test_named_waves_keep_their_order_and_a_new_vm_precedes_the_backup_server():
    names = {"Web": "SRV002", "Accounts": "SRV001", "Backup": "VEEAM"}
    fixed = tuple(FixedWave(name=name, vms=(member,)) for name, member in names.items())
    plan = with_work(migration([*servers(3), vm("VEEAM")]), waves=fixed)
    assert list(contents(plan)) == ["Web", "Accounts", "wave-2", "Backup"]


@pytest.mark.sampled(1)
@pytest.mark.parametrize("seed", range(12))
def test_generated_migration_moves_each_vm_once_within_its_limits(seed):
    chance = random.Random(seed)  # noqa: S311 -- plans to try, not a secret
    vms = [vm("DC01"), vm("DC02"), *SHARING]
    for number in range(chance.randrange(40)):
        name = f"{chance.choice(['WEB', 'SQL', 'APP', 'BACKUP'])}{number}"
        guest_os = chance.choice([None, "FreeBSD", "Windows XP", "Ubuntu 22.04", "Windows 11"])
        vms.append(
            vm(
                name,
                chance.randrange(500),
                guest_os=guest_os,
                folder=chance.choice([None, "Sales"]),
            )
        )
    method, limit = chance.choice([None, "wac", "instant_recovery"]), chance.randint(2, 12)
    plan = with_window(migration(vms, KINDS[seed % 2], method=method, max_vms_per_wave=limit), 4)

    assert sorted(name for wave in waves(plan) for name in wave.vms) == sorted(
        row.name for row in vms
    )
    assert all(len(wave.vms) <= limit and wave.downtime_minutes <= 180 for wave in waves(plan))
    assert "RIGHT" in wave_with(plan, "LEFT").vms
    assert "DC02" not in wave_with(plan, "DC01").vms
    assert waves(with_work(plan, copy_gb_per_hour=50))[0].vms == waves(plan)[0].vms


def test_second_domain_controller_does_not_get_a_night_to_itself():
    names = ["WIKI", "DC01", "DC02", "ERP1", "ERP2", "WEB1", "WEB2", "RDS1", "RDS2"]
    assert sorted(len(wave.vms) for wave in waves(migration(map(vm, names)))) == [1, 3, 5]


@pytest.mark.parametrize(("kind", "fallback"), [(KINDS[0], "starwind"), (KINDS[1], "hyper_v")])
def test_backup_server_moves_last_and_does_not_restore_itself(kind, fallback):
    plan = migration([vm("VEEAM01"), *servers(4)], kind, method="instant_recovery")
    assert (waves(plan)[-1].vms, waves(plan)[-1].method) == (("VEEAM01",), fallback)
    mixed = wave_with(with_vms_moved(plan, {"VEEAM01": "wave-2"}), "VEEAM01")
    assert any("need VEEAM01" in remark for remark in mixed.remarks)


@pytest.mark.parametrize("names", [("pilot",), ("pilot", "Web", "Accounts")])
def test_regrouping_keeps_the_order_and_dates_of_started_waves(names):
    fixed = tuple(
        FixedWave(name=name, vms=(f"SRV00{number}",), not_before=f"2040-03-0{number}")
        for number, name in enumerate(names, start=1)
    )
    plan = with_work(migration(servers(5)), waves=fixed)
    assert with_waves_kept(plan, with_work(plan, waves=()), set(names)).work.waves == fixed


def test_pilot_is_a_small_vm_from_a_group_rather_than_a_large_one_without():
    plan = migration([*servers(12), vm("ERP", 2000)], method="instant_recovery")
    assert contents(plan)["pilot"] == {"SRV001"}


def test_title_that_counts_vms_accounts_for_all_of_them():
    applications = (Application(name="Shop", vms=("shop*",)),)
    vms = [vm("SHOP-WEB", 20), vm("SHOP-APP", 20), *map(vm, ("ASH", "ELM", "FIR", "OAK"))]

    wave = wave_with(migration(vms, applications=applications), "SHOP-WEB")

    assert len(wave.vms) == 5
    assert wave.title == "Wave 2: Shop (2 VMs), ELM and 2 more VMs"
