"""Imports, edits and recorded waves in any order never change which VMs count as migrated.

For a longer run, which reports how often each action was taken:

    TEST_MIGRATIONS=60 .venv/bin/pytest -m '' -n auto tests/web/build/test_changing_migration.py
"""

import os
from collections import Counter
from dataclasses import replace
from random import Random

import pytest
from django.urls import reverse

from planner.engine.analysis.placement.model import vm_instances
from planner.engine.core.editing.renaming import without_broken_references
from planner.engine.core.paths import change_part
from planner.engine.designer.stages.vms import vm_row
from planner.services.plans.saving import create_plan, save_with_others
from tests.second_week.action_counts import PROPERTY
from tests.support.progress import open_progress
from tests.support.projects import reloaded, save
from tests.support.waves import (
    empty_migration,
    import_export,
    migrated,
    move_to,
    record_wave,
    wave_steps,
    waves,
)

SEQUENCES = int(os.environ.get("TEST_MIGRATIONS", "6"))
SEEDS = [0, *(pytest.param(seed, marks=pytest.mark.slow) for seed in range(1, SEQUENCES))]
NAMES = [f"App{letter}" for letter in "ABCDEFGHIJKLMNOP"]


class Migration:
    """``recorded`` is the model: the VMs that each wave held when it was recorded."""

    def __init__(self, random, web, row, user):
        self.random, self.web, self.row, self.user = random, web, row, user
        self.recorded = {}

    def _save(self, edit):
        save(self.row, self.user, lambda plan: without_broken_references(edit(plan), plan))

    def _any_vm(self):
        return self.random.choice(reloaded(self.row).document.vms).name

    def import_again(self):
        names = self.random.sample(NAMES, self.random.randint(9, len(NAMES)))
        import_export(self.web, self.row, names, powered_off=names[: self.random.randint(0, 4)])

    def record(self):
        if names := [name for name in waves(self.row) if name not in self.recorded]:
            name = self.random.choice(names[:2])
            self.recorded[name] = waves(self.row)[name]
            record_wave(self.web, self.row, name)

    def undo_record(self):
        if self.recorded:
            name = self.random.choice(list(self.recorded))
            for number in wave_steps(open_progress(self.web, self.row), name):
                open_progress(self.web, self.row).untick(number)
            del self.recorded[name]

    def remove_vm(self):
        name = self._any_vm()
        self._save(lambda plan: replace(plan, vms=tuple(vm for vm in plan.vms if vm.name != name)))

    def resize_vm(self):
        name, memory_gib = self._any_vm(), self.random.choice([2, 16, 64])
        self._save(lambda plan: change_part(plan, f"vms/{name}", memory_gib=memory_gib) or plan)

    def rename_vm(self):
        name, new_name = self._any_vm(), f"Renamed{reloaded(self.row).version}"
        before = list(vm_instances(reloaded(self.row).document))
        self._save(lambda plan: change_part(plan, f"vms/{name}", name=new_name))
        renames = dict(zip(before, vm_instances(reloaded(self.row).document), strict=True))
        for wave, vms in self.recorded.items():
            self.recorded[wave] = {renames[vm] for vm in vms}

    def add_row(self):
        name, count = f"Row{reloaded(self.row).version}", self.random.randint(2, 9)
        added = vm_row(name=name, count=count, vcpus=2, memory_gib=8, disk_gib=100)
        row = reloaded(self.row)
        plan = replace(row.document, vms=(*row.document.vms, added))
        save_with_others(row=row, plan=plan, version=row.version, by=self.user, designs=True)

    def resize_waves(self):
        size = self.random.randint(2, 6)
        self._save(
            lambda plan: replace(plan, migration=replace(plan.migration, max_vms_per_wave=size))
        )

    def move_vm(self):
        vm = self.random.choice(list(vm_instances(reloaded(self.row).document)))
        move_to(self.web, self.row, vm, self.random.choice(list(waves(self.row))))

    def restore_revision(self):
        row = reloaded(self.row)
        earlier = self.random.randint(2, row.version)
        old_names = {vm.name for vm in row.document.vms}
        # The model cannot know the name that an earlier revision gives to a renamed VM.
        if not any(name.startswith("Renamed") for name in old_names):
            url = reverse("plan-history-restore", args=[row.code, earlier])
            self.web.post(url, {"version": row.version})

    def check(self):
        names = sorted(vm_instances(reloaded(self.row).document))
        assert sorted(vm for vms in waves(self.row).values() for vm in vms) == names
        assert migrated(self.row) == set().union(*self.recorded.values())


EDITS = ("remove_vm", "resize_vm", "rename_vm", "resize_waves", "move_vm", "restore_revision")
ACTIONS = (*EDITS, "add_row", "undo_record", *["import_again", "record"] * 3)


@pytest.mark.django_db
@pytest.mark.parametrize("seed", SEEDS)
def test_migrated_vms_are_those_that_were_recorded(seed, web, team, alice, record_property):
    random = Random(seed)  # noqa: S311 - The sequence is not a secret.
    row = create_plan(team=team, plan=empty_migration(), by=alice)
    migration = Migration(random, web, row, alice)
    actions = ["import_again", *random.choices(ACTIONS, k=15)]

    for action in actions:
        print(action)  # noqa: T201 - Pytest shows the sequence if it fails.
        getattr(migration, action)()
        migration.check()

    record_property(PROPERTY, dict(Counter(actions)))
