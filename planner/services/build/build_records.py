"""Build progress records: log lines from Build-node.ps1, and steps marked complete by hand."""

import datetime
from collections import Counter, defaultdict
from collections.abc import Collection, Iterable, Iterator
from copy import copy
from dataclasses import dataclass

from django.db import transaction
from django.db.models import Count, Max, QuerySet
from django.utils import timezone

from planner.engine.change_plan.new_cluster.fixed_waves import vms_by_wave, wave_in_key
from planner.engine.core.plan import Plan
from planner.engine.core.text.formatting import pluralize
from planner.engine.documents.build_progress import Task, TaskIndex, all_tasks, plain_title
from planner.engine.documents.build_steps.added_steps import EDITION
from planner.engine.documents.change_steps import task_steps
from planner.engine.documents.change_steps.repairs import FORMER_ANCHOR, successors_of_former_step
from planner.engine.documents.content.document_info import Attempt
from planner.engine.importers.build_record import BuildRecord, StepLine, lines_text
from planner.models import Plan as PlanRow, Project, StepRecord, User
from planner.services.clients.client_change import since_client_change
from planner.services.plans.revisions import digests_of, plan_as_of, revision_fingerprints
from planner.services.plans.stored_plan import plan_with
from planner.services.plans.work_history import work_maps
from planner.services.teams.audit import record_removed_evidence

MAX_LINES = 20_000  # per plan, for its current client
FULL = (
    f"A plan can store up to {MAX_LINES:,} build log lines. Remove the earlier build log for a "
    "node that has been rebuilt, then upload this log again."
)
OTHER_PLAN = (
    "This content was logged for a different plan. Upload the log to that plan, or run this "
    "plan's build kit."
)


class NoRoomError(Exception):
    """Raised when an upload would exceed a plan's limit on build log lines.

    The message is a sentence fragment that is displayed after the file name.
    """


@dataclass(frozen=True, slots=True)
class KeptRecord:
    """The result of importing a build log file.

    ``new`` counts the lines that were stored, and ``known`` counts those that had been imported
    before. ``faults`` holds messages about rejected lines. ``revision`` is the number of the oldest
    plan revision that the log refers to, or 0 if no line belongs to this plan.
    """

    new: int
    known: int
    faults: tuple[str, ...]
    revision: int


def records_of(row: PlanRow) -> QuerySet[StepRecord]:
    """Return a plan's build step records for its current client, in chronological order."""
    return since_client_change(StepRecord.objects.filter(plan=row), row)


def record_state(row: PlanRow) -> list[int]:
    """Return [count, highest ID] of a plan's build step records, for use in a cache key.

    The key changes with the records, so that documents that list them are regenerated.
    """
    totals = StepRecord.objects.filter(plan=row).aggregate(lines=Count("pk"), last=Max("pk"))
    return [totals["lines"], totals["last"] or 0]


def attempts(row: PlanRow, revision: int | None = None) -> list[Attempt]:
    """Return a plan's build step records as they apply to a revision, by default the current."""
    records = _with_repairs_divided(row, records_of(row))
    return list(_as_attempts(row, records, revision or row.version))


def _with_repairs_divided(row: PlanRow, records: Iterable[StepRecord]) -> list[StepRecord]:
    """Replace a record of the former step for all repairs with an unsaved copy for each repair."""
    divided = []
    for record in records:
        copies = []
        if record.key.startswith(f"{FORMER_ANCHOR} "):
            plan = plan_with(digests_of(row, record.plan_version))
            for task in successors_of_former_step(plan):
                step = task_steps(plan, task)[0]
                for node in step.nodes:
                    duplicate = copy(record)
                    duplicate.step, duplicate.key, duplicate.node = step.number, step.key, node
                    copies.append(duplicate)
        divided += copies or [record]
    return divided


def _as_attempts(row: PlanRow, records: list[StepRecord], revision: int) -> Iterator[Attempt]:
    """Translate each record's key and node from the revision for which it was recorded."""
    maps = work_maps(row, {record.plan_version for record in records}, revision)
    for record in records:
        work_map = maps[record.plan_version]
        key = work_map.step_key(record.key)
        node = work_map.node(record.node, record.key)
        if revision == row.version and is_for_other_vms(record, row.document):
            key = None
        yield Attempt(
            step=record.step,
            title=record.title,
            script=record.script,
            node=node or record.node,
            started=_local_time_text(record.started_at),
            ended=_local_time_text(record.ended_at),
            result=record.result,
            message=record.message,
            account=record.account,
            key=key or record.key,
            is_task_gone=key is None,
            is_node_gone=node is None,
            edition=record.edition,
        )


def is_for_other_vms(record: StepRecord, plan: Plan) -> bool:
    """Return whether a wave's step was recorded for other VMs than the wave has in ``plan``."""
    if record.vms is None:
        return False
    return vms_by_wave(plan).get(wave_in_key(record.key)) != frozenset(record.vms)


def vms_of_step(plan: Plan, key: str) -> list[str] | None:
    """Return the VMs that a step moves, or None unless it belongs to a wave."""
    name = wave_in_key(key)
    return sorted(vms_by_wave(plan).get(name, ())) if name else None


def _local_time_text(moment: datetime.datetime) -> str:
    return timezone.localtime(moment).replace(tzinfo=None).isoformat(timespec="seconds")


@transaction.atomic
def import_build_record(
    *, row: PlanRow, plan: Plan, record: BuildRecord, file_name: str, by: User
) -> KeptRecord:
    """Store the new lines of an uploaded build log, and return a summary of the import.

    ``record`` is the parsed log, ``row`` is the plan's database row and ``plan`` is its current
    content. Lines that were imported before are skipped. Raise ``NoRoomError`` if the plan would
    have more than ``MAX_LINES`` stored lines.
    """
    PlanRow.objects.select_for_update().only("pk").get(pk=row.pk)
    revisions = _revisions_by_fingerprint(row, {line.plan for line in record.lines})
    uploaded_records, faults = _match_lines(row, plan, record.lines, revisions)
    stored_records = list(records_of(row))
    new_records = _without_stored(uploaded_records, stored_records)
    if len(stored_records) + len(new_records) > MAX_LINES:
        raise NoRoomError(FULL)

    now = timezone.now()
    for new_record in new_records:
        new_record.added_by = by
        new_record.added_at = now
        new_record.file_name = file_name[-200:]
    _store_records(row, new_records)
    return KeptRecord(
        new=len(new_records),
        known=len(uploaded_records) - len(new_records),
        faults=(*record.faults, *faults),
        revision=min(revisions.values(), default=0),
    )


def _match_lines(
    row: PlanRow, plan: Plan, lines: Iterable[StepLine], revisions: dict[str, int]
) -> tuple[list[StepRecord], list[str]]:
    """Return unsaved records for the lines that belong to the plan, and messages for the rest."""
    built_plans = {
        number: _BuiltPlan(plan_as_of(row, number, plan)) for number in set(revisions.values())
    }
    records = []
    rejected_lines: dict[str, list[int]] = defaultdict(list)  # line numbers by reason
    for line in lines:
        number = revisions.get(line.plan)
        if number is None:
            rejected_lines[OTHER_PLAN].append(line.line)
            continue
        node = built_plans[number].nodes.get(line.node.casefold())
        if node is None:
            reason = (
                f"{line.node} is not a node in this plan. Upload the build log to the plan that "
                "contains this node."
            )
            rejected_lines[reason].append(line.line)
            continue
        record = _step_record(line, node, built_plans[number].task_of(line))
        record.plan = row
        record.plan_version = number
        record.vms = vms_of_step(built_plans[number].plan, record.key)
        records.append(record)
    faults = [f"{lines_text(numbers)}: {reason}" for reason, numbers in rejected_lines.items()]
    return records, faults


def _without_stored(uploaded: list[StepRecord], stored: list[StepRecord]) -> list[StepRecord]:
    """Skip one uploaded record for each equal stored one, because a log repeats earlier uploads."""
    stored_counts = Counter(map(_identity, stored))
    new_records = []
    for record in uploaded:
        identity = _identity(record)
        if stored_counts[identity] > 0:
            stored_counts[identity] -= 1
        else:
            new_records.append(record)
    return new_records


def _revisions_by_fingerprint(row: PlanRow, fingerprints: set[str]) -> dict[str, int]:
    """Map each fingerprint to the number of the newest plan revision that has it.

    A fingerprint is the hash of a plan's content that each build log line carries. Fingerprints
    without a matching revision are left out.
    """
    revisions: dict[str, int] = {}
    saves = since_client_change(row.revisions.order_by("-number"), row)
    for number, fingerprint in revision_fingerprints(row, saves):
        if revisions.keys() == fingerprints:
            break
        if fingerprint in fingerprints:
            revisions.setdefault(fingerprint, number)
    return revisions


class _BuiltPlan:
    """Looks up node names and steps in the plan revision that the build scripts used."""

    def __init__(self, plan: Plan) -> None:
        self.plan = plan
        self.nodes = {node.name.casefold(): node.name for node in plan.nodes}
        self._tasks = TaskIndex(all_tasks(plan))

    def task_of(self, line: StepLine) -> Task | None:
        return self._tasks.task_of(step=line.step, title=line.title, script=line.script)


def _step_record(line: StepLine, node: str, task: Task | None) -> StepRecord:
    """Return the record for a build log line.

    The step number in the log file is only a fallback, because spreadsheets turn 05.10 into 5.1.
    """
    return StepRecord(
        edition=EDITION,
        node=node,
        step=task.number if task else line.step,
        key=task.key[:200] if task else "",
        title=line.title,
        script=line.script,
        started_at=_aware(line.started),
        ended_at=_aware(line.ended),
        result=line.result,
        message=line.message,
        account=line.account,
    )


def _aware(moment: datetime.datetime) -> datetime.datetime:
    return timezone.make_aware(moment) if timezone.is_naive(moment) else moment


def _identity(row: StepRecord) -> tuple[str, ...]:
    """Return a key for detecting duplicate build log lines.

    The key uses the start time only to the minute, because a spreadsheet drops the seconds when it
    saves the log.
    """
    minute = row.started_at.astimezone(datetime.UTC).isoformat()[:16]
    return row.node.casefold(), plain_title(row.title), row.result, minute


@transaction.atomic
def mark_tasks_complete(
    *,
    row: PlanRow,
    done: Iterable[tuple[Task, str]],
    by: User,
    result: str = StepRecord.Result.DONE,
    message: str = "",
) -> int:
    """Record that the user ``by`` carried out build steps or tests, and return how many.

    ``done`` holds a (build step, node name) pair for each record to create.
    """
    now = timezone.now()
    new = [
        StepRecord(
            edition=EDITION,
            plan=row,
            plan_version=row.version,
            added_by=by,
            added_at=now,
            node=node,
            step=task.number,
            key=task.key[:200],
            title=task.title[:1000],
            started_at=now,
            ended_at=now,
            result=result,
            message=message,
            account=str(by)[:200],
            vms=vms_of_step(row.document, task.key),
        )
        for task, node in done
    ]
    _store_records(row, new)
    return len(new)


def _store_records(row: PlanRow, records: list[StepRecord]) -> None:
    """Store new records. Unlike ``save``, ``bulk_create`` does not expire the project's status."""
    PlanRow.objects.filter(pk=row.pk).lock()  # before the project, as a save does
    StepRecord.objects.bulk_create(records)
    Project.objects.filter(pk=row.project_id).expire_status()


def ticks_of(
    row: PlanRow,
    tasks: Iterable[Task],
    nodes: Iterable[str] | None = None,
    results: Collection[str] = (StepRecord.Result.DONE,),
) -> dict[str, list[int]]:
    """Map each build step's number to the IDs of the records that mark it complete by hand.

    The records are ``StepRecord`` rows that come from no build log. Only the steps in ``tasks`` are
    included, and only the marks with one of the ``results``, for ``nodes`` if they are given.
    """
    task_index = TaskIndex(tasks)
    names = None if nodes is None else {node.casefold() for node in nodes}
    ticks: dict[str, list[int]] = defaultdict(list)
    records = _with_repairs_divided(row, records_of(row).filter(file_name="", result__in=results))
    for record, attempt in zip(records, _as_attempts(row, records, row.version), strict=True):
        if names is not None and attempt.node.casefold() not in names:
            continue
        task = task_index.task_of(
            step=attempt.step, key=attempt.key, title=attempt.title, script=attempt.script
        )
        if task is not None and not attempt.is_task_gone:
            ticks[task.number].append(record.pk)
    return ticks


@transaction.atomic
def remove_ticks(*, row: PlanRow, task: Task, keys: Iterable[int], by: User) -> None:
    """Delete the records that mark a build step as complete by hand, and log the removal.

    ``keys`` holds the records' IDs, as returned by ``ticks_of``.
    """
    records = records_of(row).filter(file_name="", pk__in=keys)
    if task.step is None:  # A test keeps its earlier results.
        newest = records.order_by().values("key", "node").annotate(newest=Max("pk"))
        records = records.filter(pk__in=newest.values("newest"))
    count, _ = records.delete()
    if count:
        mark = "completion mark" if task.step else "result"
        description = f"the {mark} from {task.number} \u201c{task.title}\u201d"
        record_removed_evidence(plan=row, what=description, by=by)


@transaction.atomic
def remove_record(*, row: PlanRow, file_name: str, by: User) -> int:
    """Delete the lines imported from a build log file, and return their count."""
    count, _ = records_of(row).filter(file_name=file_name).delete()
    if count:
        description = f"the build log \u201c{file_name}\u201d ({pluralize(count, 'line')})"
        record_removed_evidence(plan=row, what=description, by=by)
    return count
