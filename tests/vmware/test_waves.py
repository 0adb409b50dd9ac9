"""Tests for planning migration waves, with a worked example of 60 VMs and with invariants."""

from dataclasses import replace
from random import Random

import pytest

from planner.engine.analysis.waves import MoveGroup, MoveRules
from planner.services.former_moves.packing import plan_waves

RULES = MoveRules(mib_per_second=200, window_hours=2.5, most_vms=20)


def group(name, vms, data_gib, criticality="medium", **given):
    return MoveGroup(name=name, vms=vms, data_gib=data_gib, criticality=criticality, **given)


SMALL = (
    group("sql", 5, 1250, "high", memory_gib=160, blockers=("Replace the raw disk",)),
    group("erp", 10, 1000, memory_gib=160, changes_only=True),
    group("shop", 5, 500, memory_gib=80),
    group("web", 15, 750, "low", memory_gib=120),
    group("files", 15, 750, "low", memory_gib=120),
    group("test", 10, 500, "low", memory_gib=80, is_pilot=True),
)


def names(waves):
    return [tuple(each.name for each in wave.groups) for wave in waves]


def test_60_vm_example_migrates_in_five_waves():
    waves = plan_waves(SMALL, RULES)

    assert names(waves) == [("test",), ("files",), ("web", "shop"), ("erp",), ("sql",)]
    assert [wave.vms for wave in waves] == [10, 15, 20, 10, 5]
    assert [wave.is_blocked for wave in waves] == [False] * 4 + [True]


def test_downtime_is_final_copy_time_plus_half_hour():
    erp = SMALL[1]

    assert RULES.cutover_hours([erp]) * 60 == pytest.approx(4.267 + 30, rel=0.001)
    full_copy = replace(erp, changes_only=False)
    assert RULES.cutover_hours([full_copy]) == pytest.approx(1.422 + 0.5, rel=0.001)


def test_only_changed_data_counts_toward_cutover_window_if_disks_are_copied_in_advance():
    """Copying 5% of 2,000 GiB takes 22 minutes, so 20 such applications fit in 8 hours."""
    groups = [group(f"App {index:02}", 1, 2000, changes_only=True) for index in range(22)]

    waves = plan_waves(groups, MoveRules())

    assert [len(wave.groups) for wave in waves] == [1, 20, 1]


def test_pilot_wave_uses_most_common_guest_os():
    def one(name, system, data_gib):
        return group(name, 1, data_gib, systems=frozenset({system}))

    usual = [one(f"Web {index}", "Windows Server", 100) for index in range(20)]
    rare = [one("Old A", "Debian", 10), one("Old B", "Red Hat", 10)]

    assert names(plan_waves([*usual, *rare], RULES))[0] == ("Web 0",)


def test_pilot_and_wave_sizes_scale_with_vm_count():
    groups = [group(f"App {index:03}", 1, 100) for index in range(140)]

    pilot, second, *_ = plan_waves(groups, MoveRules().for_vms(140))

    assert (pilot.vms, second.vms) == (7, 20)
    assert MoveRules().for_vms(763).most_vms == 39  # about 20 cutovers
    assert MoveRules(most_vms=25).for_vms(763).most_vms == 25


def test_pilot_wave_is_small_and_covers_each_guest_os():
    windows, linux = frozenset({"Windows"}), frozenset({"Linux"})
    groups = [
        group("a", 3, 50, "low", systems=windows),
        group("b", 4, 60, "low", systems=windows),
        group("c", 5, 70, "low", systems=linux),
        group("d", 2, 10, "high", systems=linux),
        group("e", 1, 5, "low", systems=linux, blockers=("Shared disk",)),
    ]

    assert names(plan_waves(groups, RULES))[0] == ("a", "c")
    assert names(plan_waves(groups[:2], RULES)) == [("a",), ("b",)]
    assert names(plan_waves([group("large", 11, 5)], RULES)) == [("large",)]
    assert plan_waves([], RULES) == ()


def test_every_group_migrates_exactly_once_within_wave_limits():
    random = Random(3)  # noqa: S311 - sizes, no secrets
    for _ in range(100):
        groups = [
            group(
                f"G{index}",
                random.randint(1, 25),
                random.randint(1, 3000),
                random.choice(("low", "medium", "high")),
                blockers=("Blocked",) if random.random() < 0.2 else (),
            )
            for index in range(random.randint(1, 30))
        ]
        waves = plan_waves(groups, RULES)

        moved = [each for wave in waves for each in wave.groups]
        assert sorted(moved, key=groups.index) == groups
        for wave in waves:
            assert len(wave.groups) == 1 or (wave.vms <= 20 and wave.cutover_hours <= 2.5)
