"""No step of a migration keeps a guest from starting, or endangers the domain or a replica."""

from dataclasses import replace

import pytest

from planner.engine.change_plan import change_plan, dated_tasks
from planner.engine.change_plan.kept_hosts.work import EnableCompatibility
from planner.engine.core.dates.project_dates import FinishedTask
from planner.engine.core.paths import with_value
from planner.engine.core.running.baseline import start_change
from planner.engine.documents.build_progress import all_tasks
from planner.engine.documents.content.document_info import DocumentInfo
from planner.engine.documents.proposal.english.offered_work import offered_work
from planner.engine.documents.proposal.preparation import prepare
from planner.engine.rules import check
from tests.change_plan.schedule.dated_work import MARCH
from tests.support.kept_hosts import (
    HOST,
    one_kept_host,
    standalone_hosts,
    three_esxi_hosts,
    with_whole_rollback_period,
)
from tests.support.offers import offer_for
from tests.support.running import running_cluster

pytestmark = pytest.mark.slow

DYNAMIC_MODE = "-CompatibilityForMigrationMode CommonClusterFeatureSet"


def with_guests(new_guest="Windows 11", **answers):
    plan = one_kept_host(vms="New: 1 x 2/8/100; Old: 1 x 2/8/100", **answers)
    new, old = plan.vms
    vms = (replace(new, guest_os=new_guest), replace(old, guest_os="Windows Server 2019"))
    return replace(plan, vms=vms)


def restarts(plan):
    """Return the VMs that get the mode while they run on a host, and those on the cluster."""
    on_hosts, on_cluster = set(), set()
    for task in change_plan(plan).tasks:
        if isinstance(task.work, EnableCompatibility):
            on_hosts |= set(task.work.vms) & set(task.sides.existing.vms)
            on_cluster |= set(task.work.vms) & set(task.sides.cluster.vms)
    return on_hosts, on_cluster


def steps(plan):
    return [task.step for task in all_tasks(plan) if task.step]


def step_of(plan, action):
    return next(step for step in steps(plan) if step.action == action)


@pytest.mark.parametrize("guest", ["Windows Server 2025", "Windows 11", "Rocky Linux 9", "SLES 16"])
def test_new_guests_get_the_mode_only_on_a_2025_cluster(guest):
    on_2022 = with_guests(guest, windows_server="2022")

    assert restarts(with_guests(guest)) == (set(), {"New", "Old"})
    assert restarts(on_2022) == ({"Old"}, set())
    assert any("with-processor-compatibility" in found.rule.id for found in check(on_2022).findings)


def test_older_guest_that_the_nodes_would_refuse_still_gets_the_mode_first():
    plan = with_guests(server="2 x Xeon Gold 6130, 256 GB")

    assert restarts(plan) == ({"Old"}, {"New"})
    downtimes = {wave.work.vms: wave.downtime for wave in change_plan(plan).waves}
    assert downtimes == {("Old",): "none", ("New",): "unknown"}
    keys = [step.key for step in steps(plan)]
    assert len(keys) == len(set(keys))


@pytest.mark.parametrize("guest", ["SLES 15 SP6", "openSUSE Leap 42.3", "Windows 10", "RHEL 8"])
def test_older_guests_get_the_mode_on_their_host(guest):
    assert restarts(with_guests(guest, windows_server="2022")) == ({"New", "Old"}, set())


@pytest.mark.parametrize("even_waves", [True, None])
@pytest.mark.parametrize(("version", "days"), [("2019", 8), ("2022", 0)])
def test_typed_vms_restart_once_between_the_join_and_its_tests(version, days, even_waves):
    plan = one_kept_host(hosts=[HOST | {"windows_server": version}])
    plan = with_value(with_whole_rollback_period(plan), "work/even_waves", even_waves)
    change = dated_tasks(plan, MARCH)
    wave = change.waves[-1]
    join, restart, tests = change.tasks[wave.number :]
    commands = step_of(plan, "enable-compatibility").commands

    assert (restart.key, join.kind) == ("change_settings.compatibility", "add_node")
    assert not any(move.needs_shutdown for move in change.vm_moves)
    assert change.processor_caveat
    assert DYNAMIC_MODE in "".join(commands)
    assert ("Update-VMVersion" in "".join(commands)) == bool(days)
    assert (restart.starts_on - wave.starts_on).days >= days
    assert change.rollback_end(wave) is join
    assert restart.starts_on == tests.starts_on
    assert "late-processors" not in [check.key for check in change.confirmations]


@pytest.mark.parametrize("version", ["2022", "2025"])
def test_running_cluster_gets_the_dynamic_mode_where_it_exists(version):
    setting = "live_migration/processor_compatibility"
    today = with_value(running_cluster(windows_server=version), setting, False)

    plan = with_value(start_change(today), setting, True)

    commands = "".join(step_of(plan, "change-settings").commands)
    is_dynamic = version == "2025"
    assert (DYNAMIC_MODE in commands) is is_dynamic
    assert ("-notin $exempt" in commands) is not is_dynamic
    assert all(task.is_reversible for task in change_plan(plan).tasks) is not is_dynamic


@pytest.mark.parametrize(("version", "advice"), [("2025", DYNAMIC_MODE), ("2022", "Windows 11")])
def test_vm_that_a_joining_host_refuses_gets_no_mode_in_which_it_cannot_start(version, advice):
    plan = one_kept_host(hosts=[HOST | {"in_domain": False}], windows_server=version)

    assert advice in step_of(plan, "restart-test-vm").how


def test_temporary_controller_is_added_after_the_power_tests():
    plan = three_esxi_hosts(vms="DC01: 1 x 2/8/80; App: 6 x 2/12/100", domain_controllers="inside")

    kinds = [task.kind for task in change_plan(plan).tasks]

    first_wave = kinds.index("move_vms")
    assert kinds[first_wave - 2 : first_wave] == ["validate", "add_domain_controller"]


@pytest.mark.parametrize("is_kept", [True, False])
def test_replication_is_checked_once_before_any_vm_moves(is_kept):
    plan = standalone_hosts(2) if is_kept else one_kept_host(hosts=[HOST | {"becomes_node": False}])
    plans = {"A": plan}
    proposal = prepare(offer_for(plans), plans, DocumentInfo(made_on="2027-01-01")).proposal

    (step,) = (step for step in steps(plan) if "Get-VMReplication" in step.how)

    assert step.task_key == "prepare"
    assert any("replicas" in text for text in offered_work(proposal, "A").confirmations)


def test_restart_that_was_done_before_the_waves_ends_no_rollback():
    done = FinishedTask("change_settings.compatibility", MARCH.delivery, is_window_over=True)

    change = dated_tasks(one_kept_host(), MARCH.with_progress((done,)))

    assert (
        change.rollback_end(change.waves[0]) is change.point_of_no_return is change.last_host_task
    )
