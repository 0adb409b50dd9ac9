"""Every way of moving VMs orders and balances its waves alike, and stored plans keep theirs."""

from dataclasses import replace

import pytest

import clusterwright
from planner.engine.analysis.spare_lun import unused_lun
from planner.engine.change_plan import change_plan
from planner.engine.change_plan.new_cluster.copying import FAST_GB_PER_HOUR, SLOW_GB_PER_HOUR
from planner.engine.core.paths import with_value
from planner.engine.designer.answering import answers_of, change_answers
from planner.engine.designer.changes.move_defaults import with_usual_validation
from planner.engine.designer.shared_workload import follow_workload
from planner.engine.schema import FixedWave, MigrationChoices
from tests.change_plan.migrations import wave_with, waves, with_work
from tests.change_plan.new_cluster.moves import (
    LARGE_FIRST,
    SATURDAYS,
    as_stored,
    kept,
    replacement,
    to_new_servers,
    with_backup_server,
)
from tests.support.kept_hosts import ESXI_HOSTS, one_kept_host, three_esxi_hosts

pytestmark = pytest.mark.slow


def sizes(plan):
    return [len(wave.vms) for wave in waves(plan)]


@pytest.mark.parametrize("route", [replacement, to_new_servers, kept])
def test_every_route_moves_small_vms_first_in_even_waves(route):
    _, *later = waves(route(LARGE_FIRST))
    data = [gib for wave in later for gib in sorted(vm.data_gib for vm in wave.members)]
    assert len(later) > 1
    assert data == sorted(data)

    _, *counts = sizes(route("24 x 2/8/100"))
    assert max(counts) - min(counts) == 1


def test_waves_are_balanced_without_another_window_unless_the_plan_is_older():
    plan = to_new_servers("13 x 2/8/100")

    assert sizes(as_stored(plan)) == [1, 11, 1]
    assert sizes(plan) == [1, 6, 6]


def test_imported_row_with_a_quantity_is_balanced(tmp_path):
    (tmp_path / "vms.csv").write_text("Name,Count,vCPUs,RAM GB,Disk GB\nweb,13,2,8,100")
    answers = {"scenario": "vmware_migration", "vms": "file:vms.csv"}

    assert sizes(clusterwright.quick_start(answers, folder=tmp_path)) == [1, 6, 6]


def test_option_that_follows_into_a_migration_gets_the_same_waves():
    plan = clusterwright.quick_start({"vms": "13 x 2/8/100"})
    migration = change_answers(plan, answers_of(plan).given(scenario="vmware_migration"))

    assert sizes(follow_workload(plan, plan, migration)) == sizes(migration) == [1, 6, 6]


def test_validation_with_a_note_returns_when_the_spare_lun_is_removed():
    plan = one_kept_host()
    plan = with_work(plan, edits=(replace(plan.work.edits[0], note="Ask the client."),))
    volumes = tuple(volume for volume in plan.storage.volumes if volume != unused_lun(plan))

    edited = with_usual_validation(plan, with_value(plan, "storage/volumes", volumes))

    assert change_plan(edited).full_validation.note == "Ask the client."


def test_older_replacement_keeps_its_order_through_an_edit():
    plan = as_stored(replacement(LARGE_FIRST))

    edited = change_answers(plan, answers_of(plan).given(nodes=len(plan.nodes) + 1))

    assert {"Archive", "Mail"} <= set(waves(plan)[1].vms)
    assert [wave.vms for wave in waves(edited)] == [wave.vms for wave in waves(plan)]


@pytest.mark.parametrize(
    ("answers", "rate"),
    [
        ({"switch_speed": 25}, FAST_GB_PER_HOUR),
        ({}, SLOW_GB_PER_HOUR),
        ({"switch_speed": 25, "cards": None}, SLOW_GB_PER_HOUR),
        ({"owned": "servers, storage"}, SLOW_GB_PER_HOUR),
        (
            {
                "switch_speed": 25,
                "hosts": [*ESXI_HOSTS["hosts"], {"name": "ESX4", "server": "256 GB"}],
            },
            SLOW_GB_PER_HOUR,
        ),
    ],
)
def test_kept_hosts_copy_fast_only_over_links_that_are_known_to_be_fast(answers, rate):
    plan = three_esxi_hosts(**answers)

    assert waves(plan)[0].gb_per_hour == rate
    assert waves(as_stored(plan))[0].gb_per_hour == SLOW_GB_PER_HOUR


def test_remark_on_a_long_wave_names_instant_recovery():
    plan = to_new_servers("Web: 4 x 2/8/60; Archive: 1 x 2/8/4000")

    assert "Instant Recovery" in " ".join(wave_with(plan, "Archive").remarks)


def tasks_that_strand_vms(plan):
    """Return the tasks in which the VMs on the hosts depend on the domain of a single node."""
    return [
        task
        for task in change_plan(plan).tasks
        if len(task.sides.cluster.servers) == 1
        and task.sides.existing.vms
        and not any(vm.startswith("DC") for vm in task.sides.existing.vms)
    ]


@pytest.mark.parametrize("count", [1, 2])
def test_domain_controller_stays_with_the_other_vms_until_a_second_node_has_joined(count):
    vms = f"DC: {count} x 2/6/70; Web: 36 x 2/15/120"
    plan = three_esxi_hosts(vms=vms, domain_controllers="inside")

    assert not tasks_that_strand_vms(plan)
    assert sum(sizes(plan)) == 36 + count
    exposed = tasks_that_strand_vms(as_stored(plan))
    assert exposed
    assert all("domain" in task.risk for task in exposed)


def test_last_domain_controller_of_a_single_host_moves_with_the_last_vms():
    plan = one_kept_host(vms="DC: 2 x 2/4/60; App: 11 x 2/8/90", domain_controllers="inside")

    assert sizes(plan) == [1, 6, 6]
    assert not tasks_that_strand_vms(plan)


def shares_window(plan):
    *_, previous, last = change_plan(plan).waves
    assert last.work.vms == ("Backup1",)
    return last.starts_at == previous.ends_at


def test_backup_server_follows_the_last_wave_in_its_window_if_there_is_room():
    plan = with_backup_server()
    confirmed = tuple(
        FixedWave(
            name=task.work.name, vms=task.work.vms, not_before=str(task.window), keeps_date=True
        )
        for task in change_plan(plan).waves
    )

    assert shares_window(plan)
    assert shares_window(with_work(plan, waves=confirmed))
    assert not shares_window(with_backup_server(disk_gib=1500))
    assert not shares_window(with_work(as_stored(plan), window=SATURDAYS))


@pytest.mark.parametrize("choice", [{"method": "instant_recovery"}, {"max_vms_per_wave": 4}])
def test_backup_server_waits_while_vms_run_from_it_or_the_window_has_its_vms(choice):
    assert not shares_window(replace(with_backup_server(), migration=MigrationChoices(**choice)))
