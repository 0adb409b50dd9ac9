"""A result that revisions share is the one that each of them would have calculated."""

from dataclasses import replace

import pytest

from planner.engine.change_plan import change_plan
from planner.engine.change_plan.new_cluster.fixed_waves import planned_waves
from planner.engine.change_plan.new_cluster.host_moves import host_moves
from planner.engine.core import caching
from planner.engine.core.editing.assumptions import confirm
from planner.engine.core.paths import with_value
from planner.engine.core.same_work import same_work
from planner.engine.documents.build_progress import all_tasks
from planner.engine.schema import Client, FixedWave, MaintenanceWindow, OldHost, Processor
from tests.change_plan.migrations import migration, with_work
from tests.change_plan.new_cluster.moves import with_new_array
from tests.support.builders import example
from tests.support.kept_hosts import one_kept_host, three_esxi_hosts

HOST = OldHost(name="OLD1", processor=Processor(model="Xeon Gold 6430"))
JOBS = {
    "new cluster": lambda: example("iscsi-2node-2025"),
    "file share witness": lambda: example("fc-8node-2025"),
    "migration": migration,
    "kept host": one_kept_host,
    "kept ESXi hosts": three_esxi_hosts,
    "replacement": with_new_array,
}
EDITS = {
    "VM": lambda plan: with_value(plan, "vms/*/disks/*/size_gib", 900),
    "processor": lambda plan: with_value(plan, "nodes/*/processor/model", "EPYC 9334"),
    "workgroup": lambda plan: with_value(plan, "directory/mode", "workgroup"),
    "used space": lambda plan: with_value(plan, "storage/volumes/*/used_gib", 100),
    "link speed": lambda plan: with_value(plan, "nodes/*/nics/*/speed_gbps", 1),
    "version": lambda plan: replace(plan, windows_server="2012r2"),
    "platform": lambda plan: replace(plan, scenario="vmware_migration"),
    "wave size": lambda plan: with_value(plan, "migration/max_vms_per_wave", 3),
    "rate": lambda plan: with_work(plan, copy_gb_per_hour=40),
    "window": lambda plan: with_work(plan, window=MaintenanceWindow(days=("sunday",), hours=2)),
    "uneven": lambda plan: with_work(plan, even_waves=None),
    "method": lambda plan: with_work(
        plan, waves=(FixedWave(name="Own", vms=planned_waves(plan)[1].vms, method="backup"),)
    ),
}


def relabeled(plan):
    plan = replace(plan, title="Other", client=Client(name="Globex"), notes="Call first")
    plan = confirm(plan, ["title"], ["title"])
    if plan.is_change:
        return plan
    plan = confirm(plan, ["cluster/name"], ["cluster/name"])
    if unit := plan.cluster.organizational_unit:
        plan = with_value(plan, "cluster/organizational_unit", f"OU=Other,{unit}")
    if share := plan.quorum.witness.path:
        plan = with_value(plan, "quorum/witness/path", f"{share}-other")
    return with_value(plan, "cluster/name", "OTHER")


def outline(plan):
    steps = [
        (task.number, task.key, task.title, task.script, task.nodes) for task in all_tasks(plan)
    ]
    return steps, [task.key for task in change_plan(plan).tasks], planned_waves(plan)


def unshared(calculate, plan, monkeypatch):
    """Calculate for a copy of the plan, after a first run has discarded the shared results."""
    with monkeypatch.context() as patch:
        patch.setattr(caching, "MAX_SHARED_RESULTS", 0)
        calculate(replace(plan))
        return calculate(replace(plan))


@pytest.mark.parametrize("job", JOBS)
def test_labels_decide_no_step_task_or_wave(job, monkeypatch):
    plan = JOBS[job]()
    other = relabeled(plan)

    assert same_work(plan) is same_work(other)
    assert outline(plan) == unshared(outline, other, monkeypatch)


def test_new_name_of_a_running_cluster_is_other_work():
    change = with_new_array()

    assert same_work(change) is not same_work(with_value(change, "cluster/name", "OTHER"))


def test_missing_cluster_name_is_other_work():
    plan = example("iscsi-2node-2025")

    assert same_work(plan) is not same_work(with_value(plan, "cluster/name", None))


@pytest.mark.parametrize("edit", EDITS)
def test_waves_follow_every_value_that_they_depend_on(edit, monkeypatch):
    plan = migration(scenario="hyper_v_migration", hosts=(HOST,))
    edited = EDITS[edit](plan)

    def moves_and_waves(plan):
        return host_moves(plan), planned_waves(plan)

    moves_and_waves(plan)

    assert moves_and_waves(edited) == unshared(moves_and_waves, edited, monkeypatch)


def test_edit_of_other_hardware_keeps_the_waves():
    plan = migration()
    edited = with_value(with_value(plan, "nodes/*/memory_gib", 768), "networks/*/vlan", 77)

    assert planned_waves(plan) is planned_waves(edited)
