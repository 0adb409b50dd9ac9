"""A missing value is never good news: it keeps a downtime, or becomes an assumption to confirm."""

from dataclasses import fields, is_dataclass, replace

import pytest

from planner.engine.change_plan import change_plan
from planner.engine.core.paths import with_value
from planner.engine.designer.changes.planned_changes import replace_array, replace_servers
from tests.change_plan.random_changes import random_change
from tests.change_plan.running_clusters import (
    answered,
    more_memory,
    sound,
    today_with,
    with_moved_array_cable,
    with_unlike_node,
)
from tests.support.clusters import for_any_cluster, seeded
from tests.support.generated import count_cases

pytestmark = pytest.mark.slow

VALUES_PER_CHANGE = count_cases(40)
# The keys of the assumptions that can stand in for a value
ASSUMPTIONS = {
    "capacity/host_reserve_gib": {"host-reserve"},
    "nodes/*/nics/*/switch": {"cabling"},
    "nodes/*/processor/cores_per_socket": {"same-processors"},
    "nodes/*/processor/model": {"processors", "same-processors"},
    "nodes/*/processor/vendor": {"processors", "same-processors"},
    "storage/type": {"cabling"},
    "vms/*/disks/*/format": {"pass-through"},
    "vms/*/local_device": {"local-devices"},
}


def with_older_servers():
    plan = replace_servers(today_with(sound(), "nodes/*/processor/model", "Xeon Gold 6430"))
    plan = with_value(plan, "live_migration/processor_compatibility", False)
    return with_value(plan, "nodes/*/processor/model", "Xeon E5-2680 v4")


def with_single_path():
    ports = sound().storage.arrays[0].ports[:1]
    return with_moved_array_cable(today_with(sound(), "storage/arrays/*/ports", ports))


def with_pool_moved_to_switches():
    today = sound(3, storage="S2D", storage_cabling="direct", witness="cloud", certification=None)
    return answered(today, storage_cabling="switches")


def drained_with(pattern, value, **answers):
    return lambda: more_memory(today_with(sound(**answers), pattern, value))


def moved_with(pattern, value):
    return lambda: replace_array(today_with(sound(), pattern, value))


# Changes that stop VMs, by the value that is the reason
REASONS = {
    "nodes/*/memory_gib": drained_with("nodes/*/memory_gib", 128),
    "capacity/host_reserve_gib": drained_with("capacity/host_reserve_gib", 240),
    "vms/*/local_device": drained_with("vms/*/local_device", "USB dongle"),
    "quorum/witness/type": drained_with(
        "quorum/witness/type", "none", storage="S2D", witness="cloud", certification=None
    ),
    "nodes/*/processor/vendor": lambda: with_unlike_node(vendor="amd"),
    "nodes/*/processor/model": lambda: with_unlike_node(model="Xeon E5-2680 v4"),
    "live_migration/processor_compatibility": with_older_servers,
    "vms/*/disks/*/format": moved_with("vms/*/disks/*/format", "pass_through"),
    "storage/mpio/enabled": lambda: with_moved_array_cable(
        today_with(sound(), "storage/mpio/enabled", False)
    ),
    "storage/arrays/*/ports/*/network": with_single_path,
    "nodes/*/nics/*/switch": with_pool_moved_to_switches,
}


def set_values(part, prefix=""):
    """Yield the pattern of every value that is set and can be cleared."""
    for field in fields(part):
        value, pattern = getattr(part, field.name), prefix + field.name
        if field.name in ("assumed", "baseline") or value is None:
            continue
        if is_dataclass(value):
            yield from set_values(value, f"{pattern}/")
        elif isinstance(value, tuple):
            for item in filter(is_dataclass, value):
                yield from set_values(item, f"{pattern}/*/")
        elif field.default is None:
            yield pattern


def stopping_tasks(plan):
    tasks = change_plan(plan).without_full_validation.tasks
    return [task for task in tasks if task.downtime in ("some", "all")]


def hides_downtime(plan, pattern):
    """Clear a value in Today, in the option and in both. Work that disappears hides nothing."""
    today, option = with_value(plan.baseline, pattern, None), with_value(plan, pattern, None)
    for cleared in (replace(plan, baseline=today), option, replace(option, baseline=today)):
        change = change_plan(cleared).without_full_validation
        is_listed = ASSUMPTIONS.get(pattern, set()) & {check.key for check in change.confirmations}
        work = {(task.kind, task.subject) for task in change.tasks}
        has_same_work = any(
            (task.kind, task.subject) in work or task.kind in ("manual", "move_vms")
            for task in stopping_tasks(plan)
        )
        if change.tasks and change.downtime == "none" and has_same_work and not is_listed:
            return True
    return False


@pytest.mark.parametrize("pattern", REASONS)
def test_clearing_the_reason_for_a_downtime_does_not_hide_it(pattern):
    plan = REASONS[pattern]()

    assert stopping_tasks(plan)
    assert not hides_downtime(plan, pattern)


def stopping_change(random):
    while True:
        plan, _ = random_change(random.randrange(100_000))
        if stopping_tasks(plan):
            return plan


@for_any_cluster(80, everyday=1, sample=3)
def test_clearing_any_value_does_not_hide_a_downtime(seed):
    random = seeded(seed)
    plan = stopping_change(random) if seed % 2 else random.choice(list(REASONS.values()))()

    # New hardware has no certification whose values could be cleared.
    candidates = {
        pattern for pattern in set_values(plan.baseline) if "certification/" not in pattern
    }
    patterns = random.sample(sorted(candidates), VALUES_PER_CHANGE)

    assert [pattern for pattern in patterns if hides_downtime(plan, pattern)] == []
