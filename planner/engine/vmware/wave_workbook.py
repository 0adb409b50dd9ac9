"""Writes the waves of a plan's dated tasks as a workbook."""

import datetime
from collections.abc import Iterator, Mapping

from planner.engine.analysis.placement.model import vm_instances
from planner.engine.analysis.unnamed_vms import describe_vms, unnamed_vms
from planner.engine.change_plan import ChangePlan, Task
from planner.engine.change_plan.new_cluster.move_vms import MoveVms
from planner.engine.change_plan.new_cluster.wave_members import WaveMember
from planner.engine.core.editing.assumptions import is_assumed
from planner.engine.core.plan import Plan
from planner.engine.core.text.formatting import hours
from planner.engine.importers.table_export import ExportTable, write_workbook
from planner.engine.vm_moves.methods import METHODS
from planner.engine.vm_moves.obstacles import OBSTACLES, ObstacleLevel
from planner.engine.vmware.listed_waves import (
    ListedWave,
    kept_host_notes,
    listed_waves,
    used_methods,
)

Row = tuple[str | float, ...]
Done = Mapping[str, datetime.date]  # the days of the finished tasks, by key
WAVE_HEADS = (
    *("Wave", "Name", "Date", "Start", "End", "Applications", "VMs", "Data GiB"),
    *("Copying, hours", "Longest downtime, hours", "Before the wave", "Room left GiB"),
    *("Old VMs kept until", "Go or no-go", "Tested by", "Method", "Downtime", "Rollback"),
)
VM_HEADS = (
    *("Wave", "Date", "Application", "Criticality", "VM", "Guest OS", "vCPUs", "Memory GiB"),
    *("Data GiB", "Downtime, hours", "Blocked by", "Work before", "Done", "Method", "Note"),
)
STEP_HEADS = ("Wave", "Date", "Time", "Step", "By", "Done")
TASK_HEADS = ("Task", "Name", "First day", "Last day", "Downtime", "Failover and rollback", "Done")
GO_OR_NO_GO = (
    "Make the go/no-go decision: confirm that the latest backup is valid and the testers are "
    "available."
)
PLACEHOLDER = "This name is a placeholder. Agree with the client on which VM it stands for."
CHECK_COPY = (
    "Check that Migrate to production has finished for every VM. Never select Stop publishing "
    "before then, because that deletes the VM."
)


def wave_workbook(plan: Plan, change: ChangePlan, done: Done) -> bytes:
    """Return waves.xlsx. A date, size or downtime that is not known leaves its cell empty."""
    waves = listed_waves(change)
    vm_rows = (row for wave in waves for row in _vm_rows(change, wave, done))
    step_rows = (row for wave in waves for row in _step_rows(plan, wave, done))
    tables = [
        ExportTable("Waves", WAVE_HEADS, (_wave_row(change, wave) for wave in waves)),
        ExportTable("VMs", VM_HEADS, vm_rows),
        ExportTable("Steps", STEP_HEADS, step_rows),
        ExportTable("Method", ("", ""), _method_rows(plan, change)),
    ]
    if change.keeps_hosts:  # A wave then depends on the nodes that join before it.
        tables.append(ExportTable("Tasks", TASK_HEADS, _task_rows(change, done)))
    return write_workbook(*tables)


def _task_rows(change: ChangePlan, done: Done) -> Iterator[Row]:
    notes = kept_host_notes(change)
    for task in change.tasks:
        days = (_day(task.starts_on), _day(task.ends_on))
        note = " ".join(notes.get(task.number, ()))
        yield (task.number, task.title, *days, task.downtime_label, note, _day(done.get(task.key)))


def _wave_row(change: ChangePlan, wave: ListedWave) -> Row:
    task, work = wave.task, wave.work
    return (
        wave.number,
        task.title,
        _day(task.starts_on),
        _time(task.starts_at),
        _time(task.ends_at),
        _applications(change.tasks[0].before, work),
        len(work.vms),
        round(work.data_gib, 1) if work.is_size_known else "",
        round(wave.copy_hours, 2) if work.is_size_known else "",
        _downtime_hours(task),
        " ".join(wave.remarks),
        "" if work.room_gib is None else round(work.room_gib, 1),
        _day(wave.kept_until),
        "",
        "",
        work.method_label,
        task.downtime_label,
        task.way_back,
    )


def _applications(source: Plan, work: MoveVms) -> str:
    """Name a wave's applications and its other VMs, but only count those without a real name."""
    names, unnamed = [], []
    for member in work.members:
        if member.application or member.name not in unnamed_vms(source):
            names.append(member.application or member.name)
        else:
            unnamed.append(member.name)
    if unnamed:
        names.append(describe_vms(source, unnamed))
    return ", ".join(dict.fromkeys(names))


def _vm_rows(change: ChangePlan, wave: ListedWave, done: Done) -> Iterator[Row]:
    """Yield each VM under the plan's name for it, by which an upload of the sheet finds it."""
    source = change.tasks[0].before
    instances = vm_instances(source)
    for member in wave.work.members:
        vm = instances[member.name].vm
        guest_os = vm.guest_os or ""
        if guest_os and is_assumed(source, "vms", vm.name, "guest_os"):
            guest_os += " (assumed)"
        yield (
            wave.number,
            _day(wave.task.starts_on),
            member.application or member.name,
            member.criticality,
            member.name,
            guest_os,
            vm.vcpus or "",
            vm.memory_gib or "",
            round(member.data_gib, 1) if member.is_size_known else "",
            _downtime_hours(wave.task),
            *_describe_issues(member),
            _day(done.get(wave.task.key)),
            METHODS[member.method].title,
            PLACEHOLDER if member.name in unnamed_vms(source) else "",
        )


def _describe_issues(member: WaveMember) -> tuple[str, str]:
    """Return one text with a VM's blockers, and one with its other migration issues."""
    blockers = []
    others = []
    for key in member.issues:
        obstacle = OBSTACLES[key]
        text = f"{obstacle.title}: {obstacle.remedy}"
        if obstacle.level is ObstacleLevel.BLOCKED:
            blockers.append(text)
        else:
            others.append(text)
    return "; ".join(blockers), "; ".join(others)


def _step_rows(plan: Plan, wave: ListedWave, done: Done) -> Iterator[Row]:
    """Yield a wave's checklist. It has only the dates and times that the task has."""
    task = wave.task
    start = (_day(task.starts_on), _time(task.starts_at))
    end = (_day(task.ends_at.date() if task.ends_at else task.ends_on), _time(task.ends_at))
    steps = [("", "", f"Before the wave: {text}") for text in _preparations(wave)]
    steps.append((*start, GO_OR_NO_GO))
    steps += [(*start, text) for text in _cutover(plan, task, wave.work)]
    steps.append((*end, "Finish testing the applications on the cluster."))
    steps.append((*end, f"Rollback, if a test fails: {task.way_back}"))
    if minutes := wave.work.background_copy_minutes:
        text = f"Start Migrate to production, which takes about {hours(minutes / 60)}."
        steps.append((*end, text))
        copied_at = task.background_copy_ends_at
        end = (_day(copied_at.date() if copied_at else None), _time(copied_at))
        steps.append((*end, CHECK_COPY))
    steps.append((*end, "Add each VM to backup and monitoring, and run its first backup."))
    for step in steps:
        yield (wave.number, *step, "", _day(done.get(task.key)))
    if wave.work.keeps_source:
        end_of_rollback = "the rollback ends" if task.sides else "the existing hosts are retired"
        text = f"Keep the source VMs powered off and unchanged until {end_of_rollback}."
        yield (wave.number, _day(wave.kept_until), "", text, "", "")


def _preparations(wave: ListedWave) -> Iterator[str]:
    subject = "downtime" if wave.work.needs_shutdown else "date"
    yield f"Agree on the {subject}, and assign a tester to each application."
    yield from wave.remarks
    if minutes := wave.work.advance_copy_minutes:
        yield f"Copy the data while the VMs are running (about {hours(minutes / 60)})."


def _cutover(plan: Plan, task: Task, work: MoveVms) -> Iterator[str]:
    if plan.is_change:
        yield task.summary
        return
    for key, method in used_methods(plan, [work]).items():
        text = f"{method.last_step}."
        if key == "hyper_v" and work.needs_shutdown:
            text = f"{task.outcome} {text}"
        if len(work.methods) > 1:
            names = [member.name for member in work.members if member.method == key]
            text = f"For {describe_vms(plan, names)}: {text}"
        yield text


def _method_rows(plan: Plan, change: ChangePlan) -> Iterator[Row]:
    for method in used_methods(plan, change.vm_moves).values():
        yield "Method", method.title
        yield "Downtime", method.downtime
        yield "Limits", method.limits
        yield "Warning", method.warning


def _downtime_hours(task: Task) -> str | float:
    return "" if task.downtime_minutes is None else round(task.downtime_minutes / 60, 2)


def _day(day: datetime.date | None) -> str:
    return day.isoformat() if day else ""


def _time(moment: datetime.datetime | None) -> str:
    return f"{moment:%H:%M}" if moment else ""
