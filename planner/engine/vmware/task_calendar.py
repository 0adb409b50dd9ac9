"""Writes a plan's tasks as an iCalendar file (RFC 5545)."""

import datetime
import re
from collections.abc import Iterable, Iterator

from planner.engine.change_plan import ChangePlan, Task
from planner.engine.core.dates.project_dates import Milestone
from planner.engine.core.dates.working_days import DAY
from planner.engine.core.text.formatting import date
from planner.engine.schema.fields import printable_text
from planner.engine.vmware.listed_waves import ListedWave, kept_host_notes, listed_waves

LONGEST_LINE = 75  # maximum bytes per iCalendar line
SEQUENCE_START = datetime.datetime(2026, 1, 1, tzinfo=datetime.UTC)  # keeps numbers within 32 bits
SPECIAL = re.compile(r"([\\;,])")


def task_calendar(
    change: ChangePlan,
    uid: str,
    stamp: datetime.datetime,
    milestones: Iterable[Milestone] = (),
    *,
    job: str = "",
) -> bytes:
    """Return an event for each milestone and task, or a to-do while the task has no date.

    Times have no time zone, so calendars show them as local time. ``uid`` is the prefix of the
    event IDs. It is the same for every export of a plan, so that calendars replace the earlier
    events. ``stamp`` is the time of the export. It also determines the events' ``SEQUENCE``,
    because calendars replace an event only with one that has a higher number. ``job`` names the
    calendar, and starts the title of each event.
    """
    waves = {wave.task.number: wave for wave in listed_waves(change)}
    notes = kept_host_notes(change)
    lines = ["BEGIN:VCALENDAR", "VERSION:2.0", "PRODID:-//Clusterwright//Waves//EN"]
    lead = f"{_escape_text(job)}: " if job else ""
    if job:
        lines.append(f"X-WR-CALNAME:{_escape_text(job)}")
    version = (
        f"DTSTAMP:{stamp.astimezone(datetime.UTC):%Y%m%dT%H%M%SZ}",
        f"SEQUENCE:{int((stamp - SEQUENCE_START).total_seconds())}",
    )
    for task in change.tasks:
        wave = waves.get(task.number)
        component, prefix = ("VEVENT", uid) if task.starts_on else ("VTODO", f"{uid}-undated")
        description = [*_describe_wave(wave)] if wave else [task.summary, task.outcome]
        description += notes.get(task.number, ())
        if task.starts_at:
            zone = f" ({task.after.host.time_zone})" if task.after.host.time_zone else ""
            description.append(
                f"The work starts at {task.starts_at:%H:%M} in the site's local time{zone}."
            )
        lines += [
            f"BEGIN:{component}",
            f"UID:{prefix}-{wave.number if wave else _escape_text(task.key)}@clusterwright",
            *version,
            *_times(task),
            f"SUMMARY:{lead}{_escape_text(task.title)}",
            "DESCRIPTION:" + _escape_text("\n".join(filter(None, description))),
            f"END:{component}",
        ]
    for milestone in milestones:
        lines += ["BEGIN:VEVENT", f"UID:{uid}-milestone-{milestone.key}@clusterwright", *version]
        lines += [*_whole_days(milestone.first, milestone.last), f"SUMMARY:{lead}{milestone.title}"]
        lines.append("END:VEVENT")
    lines.append("END:VCALENDAR")
    return b"".join(piece for line in lines for piece in _fold_line(line))


def _times(task: Task) -> Iterator[str]:
    """Yield a task's time in the client's window, or else whole days, whose end is exclusive."""
    if task.starts_at:
        yield f"DTSTART:{task.starts_at:%Y%m%dT%H%M%S}"
        if task.minutes:
            yield f"DTEND:{task.ends_at:%Y%m%dT%H%M%S}"
    elif task.starts_on and task.ends_on:
        yield from _whole_days(task.starts_on, task.ends_on)


def _whole_days(first: datetime.date, last: datetime.date) -> tuple[str, str]:
    return f"DTSTART;VALUE=DATE:{first:%Y%m%d}", f"DTEND;VALUE=DATE:{last + DAY:%Y%m%d}"


def _describe_wave(wave: ListedWave) -> Iterator[str]:
    if wave.vms:
        yield f"This wave migrates {wave.vms}."
    yield f"Method: {wave.work.method_label}"
    yield f"Downtime: {wave.downtime}" if wave.task.downtime_minutes else wave.downtime
    yield wave.task.outcome
    yield from wave.remarks
    yield f"Rollback: {wave.task.way_back}"
    if wave.kept_until:
        yield f"Keep the source VMs until {date(wave.kept_until)}."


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
