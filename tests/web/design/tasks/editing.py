"""Moves, edits and adds tasks on the wizard's last step."""

from dataclasses import replace
from functools import cache

from django.urls import reverse

from planner.engine.core.paths import replace_at, with_value
from planner.engine.designer.quick_start import quick_start
from planner.engine.schema import (
    FixedWave,
    MaintenanceWindow,
    MigrationChoices,
    OldHost,
    OwnWork,
    VmSource,
)
from planner.models import Plan as PlanRow
from planner.web.parts.wizard_steps.steps import tasks_step
from tests.web.design.pages import Page, open_step, skip_next_page, text_of, visit

TASK_CONTROLS = "//*[@*[contains(., '/tasks/')]]"
OWN_TASK = {"title": "Call the client", "minutes": "15", "downtime": "none"}
WAVES = {"pilot": ("Wiki",), "wave-2": ("Db1", "Db2", "Mail"), "wave-3": ("Web-1", "Web-2")}
SATURDAYS = MaintenanceWindow(days=("saturday",), starts="08:00", hours=10, first_day="2031-03-01")


def stored(row):
    return PlanRow.objects.get(pk=row.pk).document


def select(web, row, key):
    return open_step(web, row, tasks_step(row.document).slug, task=key)


def open_form(web, row, name, **query):
    return visit(web, reverse(f"plan-tasks-{name}", args=[row.code]), **query)


def _post(page, label, typed, *, follow=False):
    buttons = page.tree.xpath("//button[not(@aria-hidden)]")
    (button,) = (each for each in buttons if label in text_of(each))
    form = next(button.iterancestors("form"))
    assert typed.keys() <= set(form.inputs.keys())
    data = dict(form.form_values()) | typed | {button.get("name", "save"): button.get("value", "")}
    return page.client.post(form.action, data, follow=follow)


def press(page, label, **typed):
    return Page(page.client, _post(page, label, typed, follow=True))


def save(page, label, **typed):
    """Select a button that saves, and do not open the page that it leads to."""
    skip_next_page(page.client, _post(page, label, typed))


def messages(page, level):
    return " ".join(page.texts(f"//*[@class='messages']/*[@class='alert alert-{level}']"))


@cache
def migration(web_count=2, **choices):
    """Return three fixed waves. The two databases share a disk, and run on the second host."""
    singles = ", ".join(f"{name}: 1 x 2/8/100" for name in ("Wiki", "Db1", "Db2", "Mail"))
    vms = f"{singles}, Web: {web_count} x 1/2/40"
    plan = quick_start({"scenario": "vmware_migration", "vms": vms, "storage": "iSCSI"})
    plan = with_value(plan, "vms/*/source", VmSource(host="esx1.example.com"))
    for index in (1, 2):
        source = VmSource(host="10.0.0.2", together=("disk quorum.vmdk",), traits=("shared_disk",))
        plan = replace_at(plan, ("vms", index, "source"), source)
    hosts = (OldHost(name="ESX1.example.com", memory_gib=64), OldHost(name="10.0.0.2"))
    waves = tuple(FixedWave(name=name, vms=vms) for name, vms in WAVES.items())
    return replace(
        plan,
        migration=MigrationChoices(hosts=hosts, **choices),
        work=OwnWork(window=SATURDAYS, waves=waves),
    )
