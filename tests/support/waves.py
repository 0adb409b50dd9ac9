"""Imports exports into a migration, and records its waves, through the pages."""

from dataclasses import replace
from functools import cache

from django.urls import reverse

from clusterwright import quick_start
from planner.engine.change_plan import change_plan
from planner.engine.importers.vms.inventory import Inventory, SourceVm
from planner.engine.schema import MigrationChoices
from planner.models.import_vms import ImportOrigin
from planner.services.build.done_tasks import done_tasks
from planner.services.workload.vm_uploads import hold_inventory
from tests.support.jobs import open_page
from tests.support.pages import form_data
from tests.support.progress import open_progress
from tests.support.projects import reloaded


@cache
def empty_migration():
    plan = quick_start({"scenario": "vmware_migration", "nodes": 2})
    return replace(plan, migration=MigrationChoices(max_vms_per_wave=4))


def import_export(web, row, names, *, powered_off=(), clusters=None, choices=None):
    """Import these VMs from the Workload step, which replaces those of the plan by default."""
    machines = []
    for number, name in enumerate(names, start=2):
        machine = SourceVm(number, name, key=f"id:{name}", vcpus=2, memory_gib=4, together_gib=80)
        power = "off" if name in powered_off else "on"
        machines.append(replace(machine, power=power, cluster=(clusters or {}).get(name, "Main")))
    row = reloaded(row)
    upload = hold_inventory(
        row=row,
        by=row.project.owner,
        inventory=Inventory("RVTools", tuple(machines)),
        file_name="export.xlsx",
        origin=ImportOrigin.WORKLOAD,
    )
    url = reverse("plan-workload-import-review", args=[row.code, upload.code])
    return web.post(url, form_data(web.get(url), "apply") | (choices or {}), follow=True)


def waves(row):
    return {wave.name: set(wave.vms) for wave in change_plan(reloaded(row).document).vm_moves}


def wave_steps(progress, name):
    key = f"move_vms.{name}"
    return [
        task.number
        for task in progress.steps
        if task.key.endswith(key) or task.step.task_key == key
    ]


def record_wave(web, row, name):
    progress = open_progress(web, row)
    return progress.tick(*wave_steps(progress, name))


def migrated(row):
    """Return the VMs of the waves that Waves shows as done."""
    row = reloaded(row)
    change = change_plan(row.document)
    done = done_tasks(row, row.document, change)
    return {vm for wave in change.vm_moves if wave.key in done for vm in wave.vms}


def move_to(web, row, vm, wave, **answer):
    source = next(name for name, vms in waves(row).items() if vm in vms)
    data = {"key": f"move_vms.{source}", f"vm:{vm}": f"move_vms.{wave}", **answer}
    url = reverse("plan-tasks-wave", args=[row.code])
    return web.post(url, {"version": reloaded(row).version, **data})


def edit_sizes(web, row, typed, added=None):
    page = open_page(web, "plan-wizard", row, "workload")
    values = {page.name_of(label): text for label, text in typed.items()}
    if added:
        page = page.submit("Add a size")
        sizes = {"vcpus": "2", "memory_gib": "8", "disk_gib": "100"}
        values |= {f"vm_new0_{column}": text for column, text in (sizes | added).items()}
    page = page.submit("Next", **values)
    return page.submit("Save") if page.is_review else page
