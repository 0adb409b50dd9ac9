"""A migration's wave keeps its VMs once it has progress or edits."""

from dataclasses import replace

import pytest

from planner.engine.change_plan import change_plan
from planner.engine.change_plan.new_cluster.fixed_waves import planned_waves, wave_contents
from planner.engine.core.paths import with_value
from planner.engine.designer.questions.identity import with_renamed_nodes
from planner.engine.documents.build_steps import steps
from planner.engine.importers.vms.inventory import Inventory, SourceVm
from planner.engine.schema import FixedWave, MigrationChoices, OwnWork, StepNote
from planner.services.plans.saving import create_plan
from planner.services.plans.wave_records import started_waves
from tests.services.started_work import migration, tick
from tests.support.kept_hosts import three_esxi_hosts
from tests.support.projects import reloaded, save
from tests.support.stored import now
from tests.support.vm_imports import add_export

pytestmark = pytest.mark.everyday


@pytest.fixture
def row(team, alice):
    return create_plan(team=team, plan=migration(), by=alice)


def with_smaller_waves(plan):
    return replace(plan, migration=MigrationChoices(max_vms_per_wave=2))


def wave_of(row, name):
    return wave_contents(now(row))[name].vms


def test_smaller_waves_leave_a_started_one_alone(row, alice):
    tick(row, "migrate:wave-2", "prepare-migration")
    before = wave_of(row, "wave-2")

    save(row, alice, with_smaller_waves)

    assert started_waves(row) == {"wave-2"}
    assert (wave_of(row, "wave-2"), len(before), len(wave_of(row, "wave-3"))) == (before, 4, 2)


def test_note_on_a_step_keeps_its_wave(row, alice):
    work = OwnWork(step_notes=(StepNote(name="migrate:wave-3", note="Call the warehouse."),))
    save(row, alice, lambda plan: replace(plan, work=work))
    before = wave_of(row, "wave-3")

    save(row, alice, with_smaller_waves)

    assert wave_of(row, "wave-3") == before


def test_import_of_a_smaller_vm_chooses_no_other_pilot(row, alice):
    tick(row, "migrate:the pilot")
    before = wave_of(row, "pilot")
    tiny = SourceVm(
        2, "Tiny", vcpus=1, memory_gib=1, together_gib=5, guest_os="Windows Server 2025"
    )

    add_export(row=row, by=alice, inventory=Inventory("RVTools", (tiny,)), file_name="vms.xlsx")

    assert wave_of(row, "pilot") == before


def test_started_wave_outlasts_another_scenario(row, alice):
    tick(row, "migrate:wave-2")
    before = wave_of(row, "wave-2")

    save(row, alice, lambda plan: replace(with_smaller_waves(plan), scenario="new_cluster"))
    save(row, alice, lambda plan: replace(plan, scenario="vmware_migration"))

    assert wave_of(row, "wave-2") == before


@pytest.mark.parametrize("names", [["pilot", "Web", "Erp"], ["pilot"]])
def test_regrouping_keeps_the_order_and_dates_of_started_waves(row, alice, names):
    waves = []
    for day, (name, wave) in enumerate(zip(names, planned_waves(migration()), strict=False), 1):
        waves.append(
            FixedWave(name=name, vms=wave.vms, not_before=f"2027-03-0{day}", keeps_date=True)
        )
    save(row, alice, lambda plan: replace(plan, work=OwnWork(waves=tuple(waves))))
    tick(row, *(wave.step_key for wave in planned_waves(now(row)) if wave.name in names))

    save(row, alice, lambda plan: replace(plan, work=OwnWork()))

    assert reloaded(row).document.work.waves == tuple(waves)


def started_host(team, user, kind):
    """Return a stored plan in which the first task of a kind has progress, and that task."""
    plan = three_esxi_hosts(vms="4 x 2/8/150")
    row = create_plan(team=team, plan=plan, by=user)
    task = next(task for task in change_plan(plan).tasks if task.kind == kind)
    keys = [step.key for stage in steps(plan) for step in stage.steps if step.task_key == task.key]
    tick(row, keys[0])
    return row, task


@pytest.mark.parametrize("kind", ["empty_host", "add_node"])
def test_kept_host_with_progress_keeps_its_turn(team, alice, kind):
    row, task = started_host(team, alice, kind)

    save(row, alice, lambda plan: with_value(plan, "migration/hosts", plan.migration.hosts[::-1]))

    assert change_plan(now(row)).tasks[task.number - 1].work.host == task.work.host
    assert now(row).work.turns[-1].name == task.key


def test_started_turn_outlasts_new_node_names_and_a_refusal(team, alice):
    row, task = started_host(team, alice, "empty_host")

    save(row, alice, lambda plan: with_renamed_nodes(plan, ["NODE1", "NODE2", "NODE3"]))
    save(row, alice, lambda plan: with_value(plan, "storage/arrays/*/free_gib", 1))
    assert change_plan(now(row)).is_blocked
    save(row, alice, lambda plan: with_value(plan, "storage/arrays/*/free_gib", 8000))

    assert [turn.name for turn in now(row).work.turns] == [task.key]
