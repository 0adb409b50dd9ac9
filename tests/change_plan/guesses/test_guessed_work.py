"""A guess alone causes neither a task nor a purchase."""

import pytest

import clusterwright
from planner.engine.core.editing.assumptions import confirm
from planner.engine.core.paths import values_at
from planner.engine.recommendation import recommend
from tests.support.running import running_cluster

pytestmark = pytest.mark.slow

SERVERS = ["Intel, 2 x 16 cores, 384 GB"] * 3


def on_version(version):
    return running_cluster(windows_server=version, servers=SERVERS, teaming="LBFO")


def manual_fields(plan, today):
    tasks = [task for task in clusterwright.changes(plan, today).tasks if task.kind == "manual"]
    return {difference.field for task in tasks for difference in task.work.differences}


@pytest.mark.parametrize(("old", "new"), [("2016", "2019"), ("2012 R2", "2016")])
def test_only_an_entered_guest_os_is_work(old, new):
    today, plan = on_version(old), on_version(new)
    entered = confirm(plan, values_at(plan, "vms/*/guest_os"))

    assert manual_fields(plan, today) == set()
    assert manual_fields(entered, today) == {"vms/*/guest_os"}


def test_free_live_migration_setting_comes_before_new_cards():
    today = running_cluster(
        servers=SERVERS,
        storage="FC, 13 TB",
        networks=None,
        switches=2,
        cards={"Onboard": "2 x 1", "Riser": "2 x 25"},
        ports={"NIC1, NIC2": "management", "NIC3, NIC4": "VMs, heartbeat, live migration"},
    )

    advice = recommend(today)

    assert [(change.key, change.purchases) for change in advice.changes] == [("live-migration", ())]
    assert advice.plan.live_migration.networks == (*today.live_migration.networks, "LAN")
    assert not advice.remaining
