"""Export the migration waves as workbook sheets and as an iCalendar file."""

import datetime
import re
from collections.abc import Iterable, Iterator, Mapping, Sequence

from planner.core.formatting import and_list, date, format_rounded, pluralize
from planner.importers.table_export import ExportTable
from planner.importers.vms.inventory import SourceVm
from planner.schema.fields import printable_text
from planner.vm_moves.methods import MoveMethod
from planner.vm_moves.obstacles import OBSTACLES, ObstacleLevel, obstacles_of
from planner.vm_moves.rows import used_gib
from planner.vmware.move_steps import wave_steps
from planner.vmware.schedule import ScheduledWave

WAVE_HEADS = (
    *("Wave", "Name", "Date", "Start", "End", "Applications", "VMs", "Data GiB"),
    *("Copying, hours", "Longest downtime, hours", "Before the wave", "Room left GiB"),
    *("Old VMs kept until", "Go or no-go", "Tested by"),
)
VM_HEADS = (
    *("Wave", "Date", "Application", "Criticality", "VM", "Guest OS", "vCPUs", "Memory GiB"),
    *("Data GiB", "Downtime, hours", "Blocked by", "Work before", "Done"),
)
STEP_HEADS = ("Wave", "Date", "Time", "Step", "By", "Done")
LONGEST_LINE = 75  # maximum bytes per iCalendar line
SEQUENCE_START = datetime.datetime(2026, 1, 1, tzinfo=datetime.UTC)  # keeps numbers within 32 bits
SPECIAL = re.compile(r"([\\;,])")


def wave_tables(
    waves: Sequence[ScheduledWave], vms: Iterable[SourceVm], method: MoveMethod
) -> tuple[ExportTable, ...]:
    by_name = {vm.name: vm for vm in vms}
    method_rows = (
        ("Method", method.title),
        ("Downtime", method.downtime),
        ("Limits", method.limits),
        ("Warning", method.warning),
    )
    return (
        ExportTable("Waves", WAVE_HEADS, map(_wave_row, waves)),
        ExportTable("VMs", VM_HEADS, _vm_rows(waves, by_name)),
        ExportTable("Steps", STEP_HEADS, _step_rows(waves, method)),
        ExportTable("Method", ("", ""), method_rows),
    )


def _wave_row(wave: ScheduledWave) -> tuple[str | float, ...]:
    groups = wave.wave.groups
    return (
        wave.number,
        wave.name,
        wave.day.isoformat(),
        f"{wave.starts:%H:%M}",
        f"{wave.ends:%H:%M}",
        ", ".join(group.name for group in groups),
        wave.wave.vms,
        round(wave.wave.data_gib, 1),
        round(wave.wave.copy_hours, 2),
        round(wave.wave.cutover_hours, 2),
        "; ".join(wave.wave.remarks),
        "" if wave.room_gib is None else round(wave.room_gib, 1),
        wave.kept_until.isoformat(),
        "",
        "",
    )


def _step_rows(
    waves: Sequence[ScheduledWave], method: MoveMethod
) -> Iterator[tuple[str | int, ...]]:
    for wave in waves:
        for step in wave_steps(wave, method):
            time = f"{step.starts:%H:%M}" if step.has_time else ""
            yield (wave.number, step.starts.date().isoformat(), time, step.text, "", "")


def _vm_rows(
    waves: Sequence[ScheduledWave], vms: Mapping[str, SourceVm]
) -> Iterator[tuple[str | float, ...]]:
    for wave in waves:
        for group in wave.wave.groups:
            for name in group.names:
                vm = vms[name]
                blockers, others = _describe_obstacles(vm)
                yield (
                    wave.number,
                    wave.day.isoformat(),
                    group.name,
                    group.criticality,
                    name,
                    vm.guest_os,
                    vm.vcpus or "",
                    vm.memory_gib or "",
                    round(used_gib(vm), 1),
                    round(wave.wave.cutover_hours, 2),
                    blockers,
                    others,
                    "",
                )


def _describe_obstacles(vm: SourceVm) -> tuple[str, str]:
    """Return one text with a VM's blockers, and one with its other migration issues."""
    blockers = []
    others = []
    for key in obstacles_of(vm):
        obstacle = OBSTACLES[key]
        text = f"{obstacle.title}: {obstacle.remedy}"
        if obstacle.level is ObstacleLevel.BLOCKED:
            blockers.append(text)
        else:
            others.append(text)
    return "; ".join(blockers), "; ".join(others)


def wave_calendar(waves: Sequence[ScheduledWave], uid: str, stamp: datetime.datetime) -> bytes:
    """Return the migration waves as an iCalendar file (RFC 5545), with one event per wave.

    Times have no time zone, so calendars show them as local time. ``uid`` is the prefix of the
    event IDs. It is the same for every export of a plan, so that calendars replace the earlier
    events. ``stamp`` is the time of the export. It also determines the events' ``SEQUENCE``,
    because calendars replace an event only with one that has a higher number.
    """
    lines = ["BEGIN:VCALENDAR", "VERSION:2.0", "PRODID:-//Clusterwright//Waves//EN"]
    for wave in waves:
        groups = [group.name for group in wave.wave.groups]
        description = [
            (
                f"This wave migrates {and_list(groups)} ({pluralize(wave.wave.vms, 'VM')}, "
                f"{format_rounded(wave.wave.data_gib)} GiB of data)."
            ),
            *wave.wave.remarks,
            f"Keep the source VMs until {date(wave.kept_until)}.",
        ]
        lines += [
            "BEGIN:VEVENT",
            f"UID:{uid}-{wave.number}@clusterwright",
            f"DTSTAMP:{stamp.astimezone(datetime.UTC):%Y%m%dT%H%M%SZ}",
            f"SEQUENCE:{int((stamp - SEQUENCE_START).total_seconds())}",
            f"DTSTART:{wave.starts:%Y%m%dT%H%M%S}",
            f"DTEND:{wave.ends:%Y%m%dT%H%M%S}",
            f"SUMMARY:{_escape_text(f'Wave {wave.number}: {wave.name}')}",
            "DESCRIPTION:" + _escape_text("\n".join(description)),
            "END:VEVENT",
        ]
    lines.append("END:VCALENDAR")
    return b"".join(piece for line in lines for piece in _fold_line(line))


def _escape_text(text: str) -> str:
    return SPECIAL.sub(r"\\\1", printable_text(text)).replace("\n", "\\n")


def _fold_line(line: str) -> Iterator[bytes]:
    """Fold an iCalendar line into pieces of at most 75 bytes, each continued after a space."""
    piece = b""
    for character in line:
        data = character.encode()
        if len(piece) + len(data) > LONGEST_LINE:
            yield piece + b"\r\n"
            piece = b" "
        piece += data
    yield piece + b"\r\n"
