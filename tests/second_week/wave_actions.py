"""Editing waves, changing a migration's settings and importing its VMs again."""

from django.utils import timezone

from planner.services.workload.vm_uploads import hold_inventory
from tests.second_week.person import main_form
from tests.second_week.projects import export


def move_vm(week, person):
    """Move a VM to another wave. The texts of both waves stay with those waves."""
    task = week.random.choice(week.board.waves)
    page = person.open(week.tasks_url(task=task.number))
    selects = page.xpath("//*[@id='task-wave']//select[not(@disabled)]")
    if not selects:  # The wave has started.
        return
    select = week.random.choice(selects)
    targets = [value for value in select.value_options if value != select.value]
    yield
    before = {wave.work for wave in week.board.waves}
    person.submit(next(select.iterancestors("form")), {select.name: week.choose(targets)})
    week.look()
    after = {wave.work for wave in week.board.waves}
    assert len(before - after) <= 2, "Other waves were regrouped"
    _move_texts(week, before - after, after - before)


def _move_texts(week, old_waves, new_waves):
    for text, writing in week.texts.items():
        for old in old_waves:
            if writing.work & old:
                shown_with = [task.work for task in week.board.tasks if text in task.text]
                work = shown_with[0] if shown_with else frozenset()
                assert len(work ^ old) == 1, f"{text} has left its wave"
                assert not work or work in new_waves
                week.texts[text] = writing._replace(work=work)


def regroup(week, person):
    buttons = person.open(week.tasks_url()).xpath("//button[@value='waves']")
    if buttons:
        yield
        person.submit(next(buttons[0].iterancestors("form")), {"reset": "waves"})


def change_settings(week, person):
    form = main_form(person.open(week.url("plan-tasks-migration")))
    yield
    method = week.choose(form.inputs["method"].value_options)
    person.submit(form, {"method": method, "max_vms_per_wave": week.choose([1, 2, 3, 5])})


def import_again(week, person):
    """Import an export with other sizes, and perhaps with further VMs."""
    sizes = [week.random.randrange(20, 400) for _ in range(week.choose([6, 7, 8]))]
    upload = hold_inventory(
        row=week.option, by=person.user, inventory=export(sizes), file_name="vms.xlsx"
    )
    url = week.url("plan-workload-import-review", upload.code)
    version = person.open(url).xpath("//input[@name='version']/@value")[0]
    uploaded_on = timezone.localdate()
    yield
    if timezone.localdate() == uploaded_on:  # An upload expires after a day.
        assert person.post(url, {"version": version}).page is None
