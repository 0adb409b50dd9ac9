"""Words the dated tasks of a migration for a buyer."""

from collections import Counter
from collections.abc import Iterator, Sequence
from itertools import groupby

from planner.engine.analysis.unnamed_vms import describe_vms
from planner.engine.change_plan import ChangePlan, Task
from planner.engine.change_plan.kept_hosts.work import EnableCompatibility
from planner.engine.change_plan.model import DOWNTIME_LABELS, task_numbers
from planner.engine.change_plan.new_cluster.controllers import copied_controllers
from planner.engine.change_plan.new_cluster.move_vms import MoveVms
from planner.engine.change_plan.new_cluster.old_hosts import may_have_replicas
from planner.engine.change_plan.schedule.scheduler import needs_weekend
from planner.engine.core.dates.working_days import FRIDAY
from planner.engine.core.text.formatting import and_list, date, hours
from planner.engine.core.workload.vm_origins import has_only_physical, source_servers
from planner.engine.documents.build_steps.migration.conversion.tools import rehearsed_waves
from planner.engine.documents.proposal.dated_work import ClusterWork, OptionWork, deadlines_of
from planner.engine.documents.proposal.english import kept_hosts
from planner.engine.documents.proposal.english.deadlines import describe_renewal
from planner.engine.documents.proposal.english.remediation import CLIENT_DUTY, offered_issues
from planner.engine.documents.proposal.english.scope import for_options
from planner.engine.documents.proposal.english.task_phrases import (
    OVERRUN,
    describe_dates,
    describe_overrun,
    with_done_mark,
)
from planner.engine.documents.proposal.english.words import count_with_noun, sentence, vms
from planner.engine.documents.proposal.proposal import Proposal
from planner.engine.documents.proposal.wave_summary import waves_of
from planner.engine.documents.proposal.work_periods import outage_minutes, outages
from planner.engine.offers.published import OfferedTask, OfferedWork
from planner.engine.offers.schema import Offer
from planner.engine.vm_moves.choices import source_platform

MAX_DESCRIBED_WAVES = 16  # With more, the table does not name each wave's VMs.
MAX_NAMES_PER_WAVE = 50  # names and ranges
MAX_LISTED_WAVES = 120  # With more, the table summarizes them by month.
OFFLINE = "A VM is offline while its data is transferred."
# How each method works and what it means for users.
APPROACHES = {
    "hyper_v": "We will move the VMs with Hyper-V's own tools, so they need no conversion.",
    "backup": "We will back up each VM and restore it to Hyper-V. A VM is offline during its "
    "final backup and restore.",
    "instant_recovery": "We will start each VM on Hyper-V directly from its backup, with Veeam "
    "Instant Recovery. A VM is offline for its final backup and conversion, and then runs more "
    "slowly until its data has been copied.",
    "scvmm": f"We will convert the VMs with System Center Virtual Machine Manager. {OFFLINE}",
    "starwind": f"We will convert the VMs with StarWind V2V Converter. {OFFLINE}",
    "wac": "We will convert the VMs with a preview feature of Windows Admin Center. Most of the "
    "data is copied while a VM is running, so it is offline only for the final cutover.",
    "guest": "We will migrate each application to a new VM on Hyper-V, together with its "
    "owner. An application is offline only while it is switched over.",
}
PHYSICAL_APPROACH = (
    "We will back up each server and restore it as a VM. A server is offline during its final "
    "backup and restore."
)
REFUSED = "The migration cannot be carried out as planned, so the price and dates do not apply."
PILOT_PURPOSE = "The first wave is a pilot that confirms the procedure and the downtime."
NEW_BACKUPS = (
    "Backup jobs that rely on VMware will no longer protect a VM after its cutover, so backups "
    "for Hyper-V must be working beforehand."
)
REPLICAS_STOP = (
    "Any existing Hyper-V replicas end with the migration, so your backups must be sufficient."
)
# The plan's own statements name the hosts, which a shared page must not reveal.
HOST_CONFIRMATIONS = {
    "host-versions": "Your hosts run a Windows Server version from which the VMs can be moved.",
    "host-domain": "Your hosts are in the new cluster's domain, or in a trusted one.",
    "processors": "The new processors are from the same vendor as your current ones, and of the "
    "same or a newer generation.",
    **kept_hosts.SITE_CHECKS,
}
REHEARSAL_DUTY = "Rehearses the recovery of each VM on the new cluster before its wave"
# Any other task needs no more than its title.
SUMMARIES = {
    "prepare": "Check every VM for the migration, and check the backups.",
    "add_domain_controller": "It keeps your domain available while the existing ones move.",
    "retire_cluster": "After a tested restore, turn off and erase the {servers}.",
}


def migration_work(proposal: Proposal, key: str) -> OfferedWork:
    """Return the work in option ``key``, or none if any of its clusters cannot be planned yet."""
    work = proposal.work[key]
    if any(cluster.change.obstacles for cluster in work):  # Only the author's preview shows this.
        return OfferedWork(statement=REFUSED, warnings=(("This plan cannot be offered", REFUSED),))
    if not all(cluster.change.waves for cluster in work):
        return OfferedWork()
    issues = tuple(offered_issues(proposal.plans[key]))
    terms = kept_hosts.kept_host_terms(work)
    duties = [CLIENT_DUTY] if any(issue.is_client_duty for issue in issues) else []
    if any(rehearsed_waves(cluster.plan, cluster.change) for cluster in work):
        duties.append(REHEARSAL_DUTY)
    renewals = [
        describe_renewal(deadline, proposal.best.today)
        for deadline in deadlines_of(proposal.offer, work)
        if deadline.kind == "vmware"
    ]
    confirmations = [
        confirmation.client_statement
        or HOST_CONFIRMATIONS.get(confirmation.key, confirmation.statement)
        for cluster in work
        for confirmation in cluster.change.confirmations
    ]
    if any(may_have_replicas(cluster.plan) for cluster in work):
        confirmations.append(REPLICAS_STOP)
    downtimes = [cluster.change.downtime for cluster in work]
    warnings = list(_warnings(work, renewals))
    if terms:
        title = for_options(kept_hosts.TITLE, [key], proposal.offer)
        warnings.insert(0, (title, terms.risks))
        duties.append(kept_hosts.APPROVAL_DUTY)
    return OfferedWork(
        downtime=max(downtimes, key=list(DOWNTIME_LABELS).index),
        statement=f"{_overview(work)} {_downtime(work)}",
        warnings=tuple(warnings),
        introduction=" ".join(dict.fromkeys(_introduction(work, proposal.offer))),
        shortfalls=(*(renewals if len(proposal.work) > 1 else ()), *_window_warnings(work)),
        confirmations=tuple(dict.fromkeys(filter(None, confirmations))),
        tasks=tuple(task for cluster in work for task in _tasks(cluster, proposal.offer)),
        client_duties=tuple(duties),
        issues=issues,
        rollback_deadline=_rollback_deadline(work),
        rollback=" ".join(_rollback(proposal, work)),
        is_provisional=not proposal.has_confirmed_waves,
        kept_hosts=terms,
    )


def with_arrangements(summary: str, task: Task) -> str:
    done_by = f"Done by {task.done_by}, and not included in our price." if task.done_by else ""
    note = f"Note: {task.client_note}" if task.client_note else ""
    return "\n".join(filter(None, (summary, done_by, note)))


def _is_physical(work: OptionWork) -> bool:
    return all(has_only_physical(cluster.plan) for cluster in work)


def _overview(work: OptionWork) -> str:
    tasks = [task for _, task, _ in waves_of(work)]
    vm_count = sum(len(wave.vms) for _, _, wave in waves_of(work))
    workload = vms(vm_count) if vm_count else "your VMs"
    waves = count_with_noun(len(tasks), "wave")
    return f"We plan to migrate {workload} in {waves} ({describe_dates(tasks)})."


def _downtime(work: OptionWork) -> str:
    tasks = [task for _, task, _ in waves_of(work)]
    stopping = outages(tasks)
    caveat = _other_downtime(work)
    if not stopping:
        if any(task.downtime == "unknown" for task in tasks):
            return f"We expect the VMs to keep running, but must check your hosts first.{caveat}"
        if any(cluster.change.processor_caveat for cluster in work):
            return f"We expect the VMs to keep running while they move.{caveat}"
        return f"We plan no downtime for the waves.{caveat}"
    subject = "Each VM is" if len(stopping) == len(tasks) else "Some VMs are"
    if longest := _longest_downtime(stopping):
        return f"{subject} offline once. We estimate {longest} for the longest wave.{caveat}"
    return f"{subject} offline once, for a time that we cannot estimate yet.{caveat}"


def _other_downtime(work: OptionWork) -> str:
    """Return a sentence to append about the downtime outside the waves, if there is any."""
    others = [task for cluster in work for task in cluster.change.tasks if task.kind != "move_vms"]
    affected = [task for task in others if task.downtime != "none"]
    if not affected:
        return ""
    if len(work) == 1 and work[0].change.keeps_hosts and len(outages(affected)) == len(affected):
        return f" Outside the waves, VMs stop during {task_numbers(affected)}."
    return " Other tasks may stop VMs."


def _longest_downtime(tasks: Sequence[Task]) -> str:
    """Return the longest downtime of tasks that stop VMs, or "" if any is unknown."""
    minutes = [outage_minutes(task) for task in tasks]
    return hours(max(minutes) / 60) if all(minutes) else ""


def _introduction(work: OptionWork, offer: Offer) -> Iterator[str]:
    waves = [wave for _, _, wave in waves_of(work)]
    counts = Counter(member.method for wave in waves for member in wave.members)
    method = max(counts, key=counts.__getitem__, default=waves[0].method)
    yield PHYSICAL_APPROACH if method == "backup" and _is_physical(work) else APPROACHES[method]
    if minutes := max(wave.background_copy_minutes for wave in waves):
        duration = hours(minutes / 60)
        yield f"We estimate that VMs run from the backup for up to {duration} after their cutover."
    if other_count := counts.total() - counts[method]:
        yield f"We will use another method for {vms(other_count)}, as the table shows."
    if len(waves) > 1 and waves[0].is_pilot:
        yield PILOT_PURPOSE
    for cluster in work:
        change = cluster.change
        if change.keeps_hosts:
            yield kept_hosts.APPROACH
        if change.processor_caveat:
            yield change.processor_caveat
        yield from _hours(change, offer)


def _hours(change: ChangePlan, offer: Offer) -> Iterator[str]:
    subject = "Tasks that stop VMs" if change.keeps_hosts else "The cutovers"
    if change.timetable and change.timetable.windows:
        times = change.timetable.times(has_am_pm=offer.has_month_first)
        yield f"{subject} take place in your maintenance window ({times})."
    elif change.window_tasks:
        if any(wave not in change.window_tasks for wave in change.waves):
            subject = "Tasks that stop VMs"
        yield f"{subject} start outside business hours, at times agreed with you."
        if any(map(_takes_weekend, change.waves)):
            yield "A wave that may not finish overnight starts on a Friday."


def _takes_weekend(wave: Task) -> bool:
    return needs_weekend(wave) and wave.starts_on is not None and wave.starts_on.weekday() == FRIDAY


def _rollback_deadline(work: OptionWork) -> str:
    days = [day for cluster in work if (day := cluster.change.rollback_until)]
    if not days or any(cluster.change.keeps_hosts for cluster in work):  # Each wave has its own.
        return ""
    servers = "physical servers" if _is_physical(work) else "existing hosts"
    return f"A wave can be rolled back until we retire the {servers} on {date(min(days))}."


def _rollback(proposal: Proposal, work: OptionWork) -> Iterator[str]:
    keeps_hosts = any(cluster.change.keeps_hosts for cluster in work)
    if keeps_hosts:
        works = [task.work for cluster in work for task in cluster.change.tasks]
        updates = any(
            isinstance(other, EnableCompatibility) and other.updates_versions for other in works
        )
        yield "A wave can be rolled back only until the host that it would return to is erased."
        if updates:
            yield "Upgrading a VM's virtual hardware also rules out its rollback."
    if waves := [wave for _, _, wave in waves_of(work) if wave.keeps_source]:
        are_physical = [member.is_physical for wave in waves for member in wave.members]
        original = "original VM"
        if any(are_physical):
            original = "physical server" if all(are_physical) else "original VM or server"
        rollback = "A rollback"
        if not all(wave.keeps_source for _, _, wave in waves_of(work)):
            rollback = "VMs that Hyper-V has moved are moved back. For the others, a rollback"
        yield f"{rollback} starts the {original}, which lacks any data written since its cutover."
    if any(copied_controllers(cluster.plan, wave) for cluster, _, wave in waves_of(work)):
        yield "A domain controller is never rolled back, but replaced with a new one."
    is_vmware = any(source_platform(cluster.plan) == "vmware" for cluster in work)
    if is_vmware or (proposal.offer.migration and proposal.offer.migration.platform == "VMware"):
        end = "the last VMware host is erased" if keeps_hosts else "the hosts are retired"
        yield f"Keep your VMware licenses active until {end}."
        yield NEW_BACKUPS


def _warnings(work: OptionWork, renewals: Sequence[str]) -> Iterator[tuple[str, str]]:
    """Yield at most one warning, because the first page has no room for more."""
    texts = {"VMware renewal": renewals[-1]} if renewals else {}
    count = 0
    for cluster in work:
        count += len(_overruns(cluster) & {task.number for task in cluster.change.waves})
    if count:
        waves = sentence(count_with_noun(count, "wave does", "waves do"))
        texts["longer maintenance window"] = f"{waves} not fit in your maintenance window."
    if texts:
        yield f"{sentence(and_list(texts))} needed", " ".join(texts.values())


def _window_warnings(work: OptionWork) -> Iterator[str]:
    for cluster in work:
        timetable = cluster.change.timetable
        if timetable and timetable.warnings:
            text = " ".join(timetable.warnings)
            yield f"{cluster.name}: {text}" if cluster.name else text


def _overruns(cluster: ClusterWork) -> set[int]:
    """Return the numbers of the tasks that outlast their maintenance window."""
    timetable = cluster.change.timetable
    numbers: set[int] = set()
    for period in timetable.windows if timetable else ():
        if period.minutes > period.window_minutes:
            numbers.update(period.task_numbers)
    return numbers


def _tasks(cluster: ClusterWork, offer: Offer) -> Iterator[OfferedTask]:
    wave_count = len(cluster.change.waves)
    overruns = _overruns(cluster)

    def row_key(task: Task) -> int | str:
        stands_out = task.kind != "move_vms" or task.client_note or task.done_by
        if wave_count <= MAX_LISTED_WAVES or stands_out:
            return task.number
        return f"{task.starts_on:%Y-%m}"

    for _, group in groupby(cluster.change.tasks, row_key):
        tasks = list(group)
        first = tasks[0]
        waves = [task.work for task in tasks if isinstance(task.work, MoveVms)]
        overrun_count = sum(task.number in overruns for task in tasks)
        title = f"{first.number}. {kept_hosts.client_title(first)}"
        overrun = describe_overrun(cluster.change, first, offer) or OVERRUN
        if len(tasks) > 1:
            title = f"{first.number} to {tasks[-1].number}: {len(tasks)} waves"
            overrun = f"{OVERRUN} in {count_with_noun(overrun_count, 'wave')}"
        summary = SUMMARIES.get(first.kind, "").format(servers=source_servers(cluster.plan))
        if waves and wave_count <= MAX_DESCRIBED_WAVES:
            names = describe_vms(first.after, waves[0].vms, MAX_NAMES_PER_WAVE)
            summary = f"Migrate {names}." if names else ""
        deadline = None
        if cluster.change.keeps_hosts:
            deadline = cluster.change.rollback_deadline(first) if waves else None
            usual = "" if first.kind == "retire_cluster" else summary
            summary = " ".join((usual, *kept_hosts.task_notes(cluster.change, first))).strip()
        yield OfferedTask(
            title=title,
            summary=with_arrangements(summary, first),
            effect=_effect(tasks),
            may_stop_vms=any(task.downtime != "none" for task in tasks),
            period=cluster.name,
            when=with_done_mark(describe_dates(tasks), tasks),
            vm_count=sum(len(wave.vms) for wave in waves),
            method="; ".join(dict.fromkeys(wave.method_label for wave in waves)),
            overrun=overrun if overrun_count else "",
            rollback_deadline=f"Rollback until {date(deadline)}" if deadline else "",
        )


def _effect(tasks: Sequence[Task]) -> str:
    if tasks[0].kind != "move_vms":
        task = tasks[0]
        if task.sides and (minutes := outage_minutes(task)):
            each = " each" if isinstance(task.work, EnableCompatibility) else ""
            return f"{task.downtime_label} for about {hours(minutes / 60)}{each}"
        if task.downtime != "none":
            return task.downtime_label
        return "None planned" if task.is_failure_test else "None"
    if stopping := outages(tasks):
        longest = _longest_downtime(stopping)
        return f"About {longest}" if longest else "Length not known yet"
    return "None" if all(task.downtime == "none" for task in tasks) else "None expected"
