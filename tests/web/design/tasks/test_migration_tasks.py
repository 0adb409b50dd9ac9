"""The Migration step: its tasks, a wave's VMs, and its settings."""

from dataclasses import replace
from datetime import date

import pytest
from django.urls import reverse

from planner.engine.change_plan import change_plan
from planner.engine.core.paths import with_value
from planner.engine.core.text.formatting import hours
from planner.engine.designer.quick_start import quick_start
from planner.engine.diagrams.cluster.old_hosts import draw_old_hosts
from planner.engine.schema import (
    FixedWave,
)
from planner.models import Membership
from planner.services.plans.saving import save_plan
from planner.services.plans.today import create_project
from tests.change_plan.replacements import offline_move, waves_of
from tests.support.progress import open_progress
from tests.web.design.pages import browser_of, open_step
from tests.web.design.tasks.editing import (
    TASK_CONTROLS,
    WAVES,
    messages,
    migration,
    open_form,
    press,
    save,
    select,
    stored,
)

PILOT, SECOND, THIRD = (f"move_vms.{name}" for name in WAVES)
UPDATE = "Update the waves"


@pytest.fixture
def row(store):
    return store(migration())


def move(page, targets, **typed):
    return press(page, UPDATE, **{f"vm:{vm}": key for vm, key in targets.items()}, **typed)


def entered(page):
    (form,) = page.tree.xpath("//form[contains(@action, 'tasks/wave')]")
    return dict(form.form_values())


def test_step_has_dated_tasks_and_a_deadline_and_leads_to_the_recommendations(web, store):
    plan = with_value(migration(vmware_ends_on="2031-03-20"), "quorum/witness/type", "none")

    page = select(web, store(plan), SECOND)

    assert page.texts("//h1") == ["6 VMs move in three waves, by 15 March 2031"]
    assert "Saturday 8 March 2031" in " ".join(page.texts("//*[@class='task-period']"))
    assert "20 March 2031" in page.texts("//*[contains(@class, 'alert-warning')]")[0]
    assert page.texts("//*[@id='task-drawing']//h3") == [
        "VMware runs 2 VMs",
        f"{plan.cluster.name} runs 4 VMs",
    ]
    assert page.texts("//*[@class='wave-vms']/tbody/tr[3]/*")[:3] == [
        "Mail",
        "100 GiB",
        "Restore from backup",
    ]
    assert stored(press(page.follow("Next"), "Apply the changes").row).quorum.witness.type != "none"


def test_each_vm_of_a_mixed_wave_shows_its_own_method_and_the_wave_its_downtime(web, store):
    plan = migration(method="instant_recovery")

    page = select(web, store(plan), SECOND)

    database, _, mail = page.texts("//*[@class='wave-method']")
    assert database.startswith("Restore from backup")
    assert mail == "Veeam Instant Recovery"
    duration = hours(change_plan(plan).find(SECOND).downtime_minutes / 60)
    (downtime,) = page.texts("//*[@aria-current]/*[contains(@class, 'downtime')]")
    assert downtime.split() == f"3 VMs stop for {duration}".split()


def test_old_hosts_keep_the_vms_that_have_not_moved():
    drawing = draw_old_hosts(migration(), {"Wiki", "Db1"})

    assert "ESX1 (3 VMs) and 10.0.0.2 (1 VM)" in drawing.description
    assert not drawing.key


@pytest.mark.parametrize(("path", "value"), [("nodes", ()), ("vms/*/memory_gib", None)])
def test_incomplete_plan_shows_its_tasks_without_passing_them(web, store, path, value):
    row = store(with_value(migration(), path, value))

    assert "Passed" not in select(web, row, PILOT).texts("//*[@id='task-checks']")[0]
    retired = select(web, row, "retire_cluster")
    assert retired.texts("//*[@id='task-drawing']//h3")[0] == "VMware is retired"


def test_vms_move_to_another_and_a_new_wave_and_the_rest_gets_a_date(web, row):
    move(select(web, row, THIRD), {"Web-1": PILOT})
    move(select(web, row, SECOND), {"Db1": "new", "Db2": "new"}, not_before="2031-04-01")

    waves = list(waves_of(stored(row)).values())
    assert waves == [("Web-1", "Wiki"), ("Mail",), ("Web-2",), ("Db1", "Db2")]
    assert change_plan(stored(row)).find(SECOND).starts_on == date(2031, 4, 5)


def test_vm_of_a_replacement_moves_and_its_new_wave_is_shown(web, team, alice):
    row = create_project(team=team, plan=offline_move(), by=alice)
    whole_wave = dict.fromkeys(waves_of(stored(row))["vendor-4"], "move_vms.vendor-1")

    page = move(select(web, row, "move_vms.vendor-4"), whole_wave)

    assert "Ledger" in waves_of(stored(row))["vendor-1"]
    assert entered(page)["key"] == "move_vms.vendor-1"


def test_separating_a_shared_disk_is_refused_and_keeps_the_choices(web, row):
    page = move(select(web, row, SECOND), {"Db1": THIRD, "Mail": PILOT}, not_before="2031-04-01")

    assert "Db1 and Db2" in page.summary[0]
    assert waves_of(stored(row)) == WAVES
    values = entered(page)
    assert [values["vm:Db1"], values["vm:Mail"], values["not_before"]] == [
        THIRD,
        PILOT,
        "2031-04-01",
    ]


def test_removed_vm_is_named_and_the_other_choices_can_be_saved(web, row, alice):
    page = select(web, row, SECOND)
    plan = stored(row)
    plan = replace(plan, vms=tuple(vm for vm in plan.vms if vm.name != "Mail"))
    save_plan(row=row, plan=plan, version=row.version, by=alice)

    page = move(page, {"Mail": PILOT, "Db1": THIRD, "Db2": THIRD})

    assert "Mail" in page.summary[0]
    save(page, UPDATE)
    assert waves_of(stored(row))["wave-3"] == ("Db1", "Db2", "Web-1", "Web-2")


def test_stale_form_asks_again_and_undoes_nothing(web, row):
    stale = select(web, row, SECOND)
    move(select(web, row, SECOND), {"Db1": THIRD, "Db2": THIRD}, not_before="2031-04-01")
    move(select(web, row, THIRD), {"Web-1": SECOND})

    page = move(stale, {"Mail": PILOT})

    assert page.summary
    assert waves_of(stored(row))["pilot"] == ("Wiki",)
    save(page, UPDATE)
    waves = list(waves_of(stored(row)).values())
    assert waves == [("Mail", "Wiki"), ("Web-1",), ("Db1", "Db2", "Web-2")]
    assert change_plan(stored(row)).find(SECOND).starts_on == date(2031, 4, 5)


def test_finished_wave_says_so_and_keeps_its_vms(web, row):
    leaving, joining = select(web, row, PILOT), select(web, row, SECOND)
    progress = open_progress(web, row)
    steps = [task for task in progress.steps if task.step and task.step.task_key == PILOT]
    progress.tick(progress.steps[0].number, *(task.number for task in steps))

    page = select(web, row, PILOT)

    assert page.texts("//b[*[contains(@class, 'is-done')]]") == ["Wave 1: pilot Done"]
    assert "vm:Wiki" not in entered(page)
    assert "has started" in move(leaving, {"Wiki": SECOND}).summary[0]
    assert "That wave is done" in press(move(joining, {"Mail": PILOT}), UPDATE).summary[0]
    assert waves_of(stored(row)) == WAVES


def test_finished_task_of_a_change_says_so(web, team, alice):
    row = create_project(team=team, plan=offline_move(), by=alice)
    open_progress(web, row).finish_tasks(2).tick("1.1")

    assert select(web, row, "").tree.xpath("//a[.//*[contains(@class, 'is-done')]]/@id") == [
        "task-2"
    ]


def test_hundred_waves_are_shortened_searched_and_listed_in_one_select(web, store):
    row = store(migration(web_count=100, max_vms_per_wave=1))

    page = open_step(web, row, "migration", find="web-57")

    assert len(page.tree.xpath("//*[@id='tasks']//li")) < 15
    assert len(page.tree.xpath("//*[@id='task-wave']//select")) == 1
    assert "Web-57" not in page.follow("Show later waves").texts("//*[@id='tasks']")[0]
    page = move(page, {"Web-57": "on"})
    assert list(page.errors) == ["target"]
    save(page, UPDATE, target=PILOT)
    assert waves_of(stored(row))["pilot"] == ("Web-57", "Wiki")


def test_viewer_sees_the_vms_without_controls(row, team, bob):
    Membership.objects.filter(team=team, user=bob).update(role="viewer")

    page = select(browser_of(bob), row, THIRD)

    assert page.texts("//*[@class='wave-vms']/tbody//th") == ["Web-1", "Web-2"]
    assert not page.tree.xpath("//*[@id='task-wave']//select")
    assert page.texts(TASK_CONTROLS) == ["Method", "Dates"]


def test_settings_are_checked_merged_and_lead_back(web, row):
    stale = open_form(web, row, "migration", **{"from": "move"})
    save(open_form(web, row, "migration"), "Save", method="instant_recovery", rollback_days="0")

    page = press(stale, "Save", max_vms_per_wave="0", vmware_ends_on="2031-06-30")
    assert list(page.errors) == ["max_vms_per_wave"]
    page = press(page, "Save", max_vms_per_wave="8 VMs")

    assert "Regroup" in messages(page, "warning")
    assert page.path == reverse("plan-waves", args=[row.code])
    assert stored(row).migration == replace(
        migration().migration,
        method="instant_recovery",
        rollback_days=0,
        max_vms_per_wave=8,
        vmware_ends_on="2031-06-30",
    )


def test_new_cluster_links_to_its_closed_dates(web, store):
    row = store(quick_start({}))

    save(select(web, row, "").follow("Dates"), "Save", holidays="DE", holiday_region="DE-BY")

    assert stored(row).work.holidays == "DE-BY"


def test_unknown_vm_in_a_wave_is_named(web, store):
    waves = (FixedWave(name="pilot", vms=("Wiki", "Fax")),)

    page = select(web, store(with_value(migration(), "work/waves", waves)), PILOT)

    assert page.tree.xpath("//*[contains(@class, 'alert-warning')][contains(., 'Fax')]")
