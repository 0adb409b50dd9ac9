"""The client's licenses belong to the project, wherever they are entered."""

import pytest

from planner.engine.analysis.capacity.owned_licenses import divide_licenses, licenses_afterward
from planner.engine.core.running.baseline import start_change
from planner.engine.schema import Vm
from planner.services.plans.today import is_outdated
from planner.services.plans.undo import undo_save
from tests.support.licenses import ASSURED, changed, cluster, owning, running
from tests.support.projects import a_running_project, reloaded, save, with_node
from tests.support.stored import now


@pytest.mark.parametrize("edited", [0, 1])
def test_answers_reach_today_and_every_option(team, alice, edited):
    rows = a_running_project(team, alice, with_node("HD-HV2", memory_gib=384), start_change)

    save(rows[edited], alice, lambda plan: owning(plan, ASSURED, cores=40))

    assert [now(row).licenses.cores for row in rows] == [40, 40, 40]
    today, *options = map(reloaded, rows)
    assert not any(is_outdated(option, today) for option in options)
    row = reloaded(rows[edited])
    undo_save(row=row, number=row.version, by=alice)
    assert [now(row).licenses for row in rows] == [None, None, None]


def test_answers_outlast_a_change_only_if_it_buys_no_licenses():
    upgrade = changed(running("2019 datacenter"), version="2025")

    assert licenses_afterward(owning(upgrade, ASSURED)).kind == ASSURED
    assert licenses_afterward(owning(upgrade, "volume", "2019")) is None


def test_split_deducts_each_core_once():
    clusters = [[Vm(name="App", count=count, vcpus=2)] for count in (10, 5, 6)]

    shares = divide_licenses(owning(cluster(), ASSURED, cores=100), clusters)

    assert [share.cores for share in shares] == [46, 24, 30]
