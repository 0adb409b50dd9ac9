"""Any combination of wishes gives a safe plan, or a reason with a way forward."""

import re
from collections import Counter
from itertools import product

import pytest

import clusterwright
from planner.engine import plan_json
from planner.engine.change_plan import change_plan
from planner.engine.designer.changes.change_request import REPLACEABLE
from planner.engine.designer.changes.planned_changes import ChangeError
from tests.change_plan.second_opinion import objections, single_vms
from tests.designer.changes.editing import users_of_resources
from tests.support.clusters import for_any_cluster, seeded

VERSIONS = ("2012 R2", "2016", "2019", "2022")
STORAGE = ("iSCSI", "FC", "SAS", "SMB", "S2D")
STARTS = [start for start in product(VERSIONS, STORAGE) if start != ("2012 R2", "S2D")]
WAY_FORWARD = re.compile(r"\. (First|Replace|Plan|Select|Add) ")


def any_cluster_on(version, storage, random):
    capacity = "" if storage == "S2D" else random.choice(["", ", 5 TB", ", 40 TB"])
    return clusterwright.quick_start(
        {
            "scenario": "existing_cluster",
            "windows_server": version,
            "storage": storage + capacity,
            "nodes": random.randint(2, 4),
            "server": f"{random.choice(['Intel', 'AMD'])}, 2 x 12 cores, 384 GB",
            "vms": f"{random.randint(3, 12)} x 2/8/120; 2 x 4/24/600",
            "switches": random.choice(["1", "2", "2, stacked"]),
            "domain": "harbor.example, DNS 10.0.0.5",
        }
    )


def any_wishes(storage, random):
    kinds = [kind for kind in REPLACEABLE if (kind, storage) != ("array", "S2D")]
    return {
        "replace": [kind for kind in kinds if random.random() < 0.6],
        "windows_server": random.choice([None, 2022, 2025]),
        "add_nodes": random.choice([0, 0, 1]),
        "recommended": random.random() < 0.25,
    }


def assert_nothing_serves_both(old, new):
    assert old.cluster.name != new.cluster.name
    assert old.node_by_name.keys().isdisjoint(new.node_by_name)
    old_users, new_users = users_of_resources(old), users_of_resources(new)
    for resource in old_users.keys() & new_users.keys():
        assert old_users[resource] == new_users[resource], resource
        assert not new_users[resource].startswith(("cluster", "nodes")), resource
    old_luns = {(volume.array, volume.lun_id): volume.name for volume in old.storage.volumes}
    for volume in new.storage.volumes:
        if volume.lun_id is not None and (name := old_luns.get((volume.array, volume.lun_id))):
            # It is handed over, and the second opinion checks that the old cluster lets go first.
            assert (volume.name, volume.purpose) == (name, "csv")


def assert_every_vm_moves_once(today, tasks):
    moves = Counter()
    for task in tasks[:-1]:
        moves += Counter(vm.name for vm in single_vms(task.before)) - Counter(
            vm.name for vm in single_vms(task.after)
        )
    assert moves == Counter(vm.name for vm in single_vms(today))


@pytest.mark.parametrize(("version", "storage"), STARTS)
@for_any_cluster(20)
def test_request_is_planned_safely_or_refused_with_a_way_forward(version, storage, seed):
    random = seeded(f"{version} {storage} {seed}")
    today, wishes = any_cluster_on(version, storage, random), any_wishes(storage, random)

    try:
        result = clusterwright.changes(today, today, **wishes)
        reasons = result.blocked_by
    except ChangeError as error:
        reasons = (str(error),)

    assert all(map(WAY_FORWARD.search, reasons)), (wishes, reasons)
    if reasons:
        return
    change = change_plan(result.plan)
    assert plan_json.loads(plan_json.dumps(result.plan)) == result.plan
    assert not objections(change), wishes
    assert [task.title for task in change.tasks if task.downtime == "unknown"] == [], wishes
    if change.new_cluster:
        assert change.new_cluster.conflicts + change.new_cluster.shortfalls == (), wishes
        assert_nothing_serves_both(today, result.plan)
        assert_every_vm_moves_once(today, change.tasks)
