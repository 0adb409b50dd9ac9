"""Says in a buyer's words what some tasks do, when, and for how long they stop VMs."""

from collections.abc import Iterator
from datetime import datetime, time, timedelta

from planner.engine.change_plan import ChangePlan, Task
from planner.engine.change_plan.kept_hosts.work import (
    EmptyHost,
    EnableCompatibility,
    FailoverTests,
    ReuseHost,
)
from planner.engine.change_plan.new_cluster.move_vms import MoveVms
from planner.engine.change_plan.schedule.timetable import date_range
from planner.engine.change_plan.upgrade_summary import describe_rounds
from planner.engine.change_plan.work import BuildCluster, Kind, RetireHosts, VisitNode
from planner.engine.core.dates.maintenance_window import WEEKDAYS
from planner.engine.core.grouping import by_key
from planner.engine.core.text.formatting import MONTHS, and_list, clock_time, date, hours
from planner.engine.documents.content.document import NO_BREAK
from planner.engine.documents.proposal.english.words import count_with_noun, sentence, vms
from planner.engine.documents.proposal.work_periods import Tasks, outage_minutes, outages
from planner.engine.offers.schema import Offer

OVERRUN = "Exceeds the window"
MAX_PHRASES = 3
MAX_OUTAGE_DAYS = 8
PHRASES: dict[Kind, str] = {
    "repair": "Make the repairs",
    "prepare": "Check your setup and backups",
    "set_witness": "Set up the tiebreaker",
    "add_witness_site": "Set up the tiebreaker",
    "add_switch": "Install {switches}",
    "install_switches": "Install the hardware",
    "install_array": "Install the hardware",
    "remove_switch": "Remove {switches}",
    "split_stack": "Separate the switches",
    "add_route": "Add a link between the rooms",
    "cable_array": "Recable the storage",
    "visit_node": "Upgrade {servers}",
    "add_node": "Add {servers}",
    "remove_node": "Retire {servers}",
    "add_drives": "Add drives",
    "replace_drives": "Replace drives",
    "add_volumes": "Add storage space",
    "extend_volumes": "Add storage space",
    "expand_array": "Add storage space",
    "add_array": "Install the new storage",
    "mirror_array": "Mirror the storage",
    "move_storage": "Move your data",
    "remove_array": "Retire the existing storage",
    "upgrade_windows": "Upgrade {servers} to {versions}",
    "raise_functional_level": "Complete the upgrade",
    "update_vm_versions": "Update the VMs' format",
    "change_settings": "Change settings",
    "adjust_settings": "Change settings",
    "validate": "Test the cluster",
    "full_validation": "Run Microsoft's full validation",
    "build_cluster": "Build and test the new cluster",
    "add_domain_controller": "Add a domain controller",
    "retire_cluster": "Retire the existing servers",
}  # Any other task keeps its title.
KEPT_HOST_PHRASES: dict[type, str] = {
    EnableCompatibility: "Restart VMs so that they can move between the servers",
    EmptyHost: "Free up {servers}",
    BuildCluster: "Build the new cluster",
    ReuseHost: "Reinstall and add {servers}",
    FailoverTests: "Test failover",
}
MINOR_KINDS = ("prepare", "cable_array", "change_settings", "adjust_settings", "validate")


def describe_dates(tasks: Tasks) -> str:
    days = [day for task in tasks for day in (task.starts_on, task.ends_on) if day]
    return date_range(min(days), max(days)) if days else "to be agreed"


def with_done_mark(when: str, tasks: Tasks) -> str:
    """Say beside their date that tasks are done, which they can be in a revision of an order."""
    return f"{when} (done)" if all(task.is_done for task in tasks) else when


def describe_time(tasks: Tasks, *, has_am_pm: bool) -> str:
    """Return the dates, or the weekday and the start of tasks in one maintenance window."""
    first = tasks[0]
    if not first.window or any(task.window != first.window for task in tasks):
        return describe_dates(tasks)
    day = first.starts_at.date() if first.starts_at else first.window
    start = f", {clock_time(first.starts_at, has_am_pm=has_am_pm)}" if first.starts_at else ""
    return f"{WEEKDAYS[day.weekday()].capitalize()} {date(day)}{start}"


def describe_overrun(change: ChangePlan, task: Task, offer: Offer) -> str:
    """Say when an outage ends if that is after the client's window, or else return ""."""
    window = change.timetable.window if change.timetable else None
    ends_at = task.ends_at
    if not (window and window.starts and task.window and ends_at and outage_minutes(task)):
        return ""
    opens_at = datetime.combine(task.window, time.fromisoformat(window.starts))
    if ends_at <= opens_at + timedelta(hours=window.hours or 0):
        return ""
    day = f"{WEEKDAYS[ends_at.weekday()].capitalize()} {date(ends_at.date())}"
    return f"{OVERRUN}, and ends on {day} at {clock_time(ends_at, has_am_pm=offer.has_month_first)}"


def describe_work(tasks: Tasks) -> str:
    """Name the main work, always beginning the selection with whatever stops VMs."""
    groups = by_key((_template(task), task) for task in tasks)

    def importance(template: str) -> tuple[bool, bool]:
        return not outages(groups[template]), groups[template][0].kind in MINOR_KINDS

    selected = sorted(groups, key=importance)
    if len(selected) > MAX_PHRASES + 1:  # Counting a single one would save no room.
        selected = selected[:MAX_PHRASES]
    phrases = [_phrase(template, groups[template]) for template in groups if template in selected]
    text = ". ".join(phrase.removesuffix(".") for phrase in phrases)
    other_count = len(tasks) - sum(len(groups[template]) for template in selected)
    return (
        f"{text} (and {count_with_noun(other_count, 'more task')})." if other_count else f"{text}."
    )


def kept_host_phrase(task: Task) -> str:
    """Return the phrase for a task that differs because hosts are kept, or else ""."""
    if task.sides is None:
        return ""
    if isinstance(task.work, RetireHosts):
        if task.work.hosts:
            return "Retire the servers that are not reused"
        return "Free up the storage of the original VMs"
    return KEPT_HOST_PHRASES.get(type(task.work), "")


def _template(task: Task) -> str:
    if phrase := kept_host_phrase(task):
        return phrase
    if isinstance(task.work, VisitNode) and not task.work.powers_off:
        return "Reconfigure {servers}"
    return task.kind if task.kind == "move_vms" else PHRASES.get(task.kind, task.title)


def _phrase(template: str, tasks: Tasks) -> str:
    if waves := [task.work for task in tasks if isinstance(task.work, MoveVms)]:
        return _describe_waves(waves)
    if tasks[0].kind not in PHRASES and not kept_host_phrase(tasks[0]):
        return template
    count = len({task.subject for task in tasks})
    return template.format(
        servers=count_with_noun(count, "server"),
        switches=count_with_noun(count, "switch", "switches"),
        versions=describe_rounds(tasks),
    )


def _describe_waves(waves: list[MoveVms]) -> str:
    count = sum(len(wave.vms) for wave in waves)
    is_counted = count and not any(wave.has_guessed_vms for wave in waves)
    text = f"Move {vms(count) if is_counted else 'VMs'}"
    if len(waves) > 1:
        return f"{text} in {count_with_noun(len(waves), 'wave')}"
    return f"{text} as a pilot" if waves[0].is_pilot else text


def describe_effect(tasks: Tasks) -> str:
    """Return sentences on the downtime of some tasks, or "" if none is planned."""
    sentences = list(_describe_outages(outages(tasks)))
    if unknown := [task for task in tasks if task.downtime == "unknown"]:
        if all(task.kind == "move_vms" for task in unknown):
            sentences.append("We must first check whether the VMs can keep running.")
        else:
            sentences.append("The downtime of some of the work is not known yet.")
    return " ".join(sentences)


def _describe_outages(tasks: Tasks) -> Iterator[str]:
    if len(tasks) < 2:
        yield from (f"{sentence(_outage(task))}." for task in tasks)
        return
    count = f"There are {count_with_noun(len(tasks), 'outage')}"
    longest = max(tasks, key=outage_minutes)
    full_stops = [task for task in tasks if task.downtime == "all"]
    if not all(map(outage_minutes, tasks)):
        yield f"{count}, and we cannot estimate the longest yet."
    elif len({task.window or task.starts_on for task in tasks}) == 1:
        total = _duration(sum(map(outage_minutes, tasks)))
        yield f"{count}, totaling {total}. In the longest, {_outage(longest)}."
    else:
        yield f"{count}, {_outage_days(tasks)}."
        yield f"In the longest, on {_day(longest)}, {_outage(longest)}."
    is_named = longest.downtime == "all" and all(map(outage_minutes, tasks))
    if full_stops and not is_named:
        worst = max(full_stops, key=outage_minutes)
        yield f"On {_day(worst)}, {_outage(worst)}."


def _outage_days(tasks: Tasks) -> str:
    days = dict.fromkeys(map(_day, tasks))
    return (
        f"on {and_list(days)}" if len(days) <= MAX_OUTAGE_DAYS else f"from {describe_dates(tasks)}"
    )


def _day(task: Task) -> str:
    """Return a task's first day without the year, which the period around it gives."""
    day = task.starts_on
    return (
        with_done_mark(f"{day.day} {MONTHS[day.month - 1]}", [task])
        if day
        else "a day to be agreed"
    )


def _outage(task: Task) -> str:
    count = len(task.stopped_vms)
    if task.downtime == "all":
        subject = "all VMs stop"
    elif task.memory_to_free_gib:
        subject = "some VMs of your choice stop"
    elif task.is_estimate or task.has_guessed_vms or not count:
        subject = "some VMs stop"
    else:
        subject = f"{vms(count)} {'stops' if count == 1 else 'stop'}"
    if minutes := outage_minutes(task):
        return f"{subject} for about {_duration(minutes)}"
    return f"{subject} for a time that we cannot estimate yet"


def _duration(minutes: int) -> str:
    return hours(minutes / 60).replace(" ", NO_BREAK)
