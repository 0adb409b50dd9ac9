"""Stores cluster validation reports with a plan, as evidence for the acceptance of the cluster."""

import hashlib
import zlib

from django.db import transaction
from django.db.models import Count, QuerySet, Sum
from django.utils import timezone

from planner.engine import plan_json
from planner.engine.change_plan import change_plan
from planner.engine.change_plan.operations.validation import tests_storage
from planner.engine.core.running.kept_hosts import kept_hosts
from planner.engine.documents.build_progress import build_state, step_progress
from planner.engine.documents.build_steps.migration.beside_cluster import has_only_tasks
from planner.engine.validation.coverage import Coverage, coverage
from planner.engine.validation.forecast.tests import STORAGE
from planner.engine.validation.report import COUNTED, WORST_RESULTS, ValidationReport
from planner.engine.validation.report_mismatches import is_for_other_nodes, ran_surely_before
from planner.models import ClusterReport, Plan as PlanRow, User, ValidationFile
from planner.services.build.build_records import attempts, records_of
from planner.services.clients.client_change import since_client_change
from planner.services.comments import is_guest
from planner.services.teams.audit import record_removed_evidence

MAX_FILES = 20  # per plan, for its current client
MAX_BYTES = 20 * 1024 * 1024  # per plan, compressed

FULL = (
    f"A plan can store up to {MAX_FILES} reports with a total size of {MAX_BYTES // 1024 // 1024} "
    "MiB. Remove an existing report, then upload this report again."
)
ONLY_FOR_TEAM = (
    "This file has already been uploaded, and only team members can open it. Generate a new "
    "report on the cluster and upload it instead."
)


class NoRoomError(Exception):
    """Raised when a plan has no room for another validation report. The message says what to do."""


class HiddenReportError(Exception):
    """Raised when a guest uploads a report that is already stored for a former client."""


def store_validation_report(
    *, row: PlanRow, data: bytes, file_name: str, report: ValidationReport, by: User
) -> tuple[ValidationFile, bool]:
    """Store a validation report with the plan, and return ``(file, is_new)``.

    The same file is only stored once. Raise ``NoRoomError`` if the plan has reached its limit, and
    ``HiddenReportError`` if the file is already stored but hidden from this user.
    """
    packed = zlib.compress(data, 9)
    digest = hashlib.sha256(data).hexdigest()
    with transaction.atomic():
        version = PlanRow.objects.select_for_update().values_list("version", flat=True)
        plan_version = version.get(pk=row.pk)
        duplicate = files_of(row).filter(sha256=digest).first()
        if duplicate is not None:
            check_visible(duplicate, row, by)
            return duplicate, False
        totals = since_client_change(ValidationFile.objects.filter(plan=row), row).aggregate(
            files=Count("pk"), size=Sum("stored_bytes", default=0)
        )
        if totals["files"] >= MAX_FILES or totals["size"] + len(packed) > MAX_BYTES:
            raise NoRoomError(FULL)
        file = ValidationFile.objects.create(
            plan=row,
            plan_version=plan_version,
            uploaded_by=by,
            uploaded_at=timezone.now(),
            file_name=file_name[-200:],
            sha256=digest,
            original=packed,
            stored_bytes=len(packed),
            completed=report.completed[:200],
            counts=report.counts,
            content=plan_json.document(report),
        )
    return file, True


def check_visible(file: ValidationFile | ClusterReport, row: PlanRow, user: User) -> None:
    """Raise ``HiddenReportError`` if the report is for a former client and the user is a guest."""
    if file.plan_version < row.client_since and is_guest(row, user):
        raise HiddenReportError(ONLY_FOR_TEAM)


def files_of(row: PlanRow) -> QuerySet[ValidationFile]:
    """Return a plan's validation reports, newest first, with the large columns deferred."""
    files = row.validation_files.select_related("uploaded_by")
    return files.defer("original", "content")


def report_digests(row: PlanRow) -> list[str]:
    """Return the ``code`` of each of a plan's validation reports, as strings.

    Document cache keys include these IDs.
    """
    return [str(code) for code in files_of(row).values_list("code", flat=True)]


def coverage_of(row: PlanRow) -> Coverage | None:
    """Return what the current client's reports show about a plan, or None if it has none."""
    if not since_client_change(row.validation_files.all(), row).exists():
        return None
    plan = row.document
    # The storage tests take the disks offline, so a cluster with VMs runs them only if it must.
    has_vms = has_only_tasks(plan) or kept_hosts(plan)
    omits_storage = has_vms and not tests_storage(change_plan(plan).tasks)
    reports = reversed(own_reports(row).values())
    return coverage(plan, reports, (STORAGE,) if omits_storage else ())


def own_reports(row: PlanRow) -> dict[ValidationFile, ValidationReport]:
    """Return the current client's reports that can show the planned cluster, newest first."""
    reports = {}
    for file in since_client_change(files_of(row).defer(None).defer("original"), row):
        report = load_validation_report(file)
        if not (is_for_other_nodes(row.document, report) or _precedes_change(row, file, report)):
            reports[file] = report
    return reports


def _precedes_change(row: PlanRow, file: ValidationFile, report: ValidationReport) -> bool:
    """Return whether a report shows a running cluster as it was before its planned change."""
    if not has_only_tasks(row.document):
        return False
    if ran_surely_before(report, row.created_at):
        return True
    if records_of(row).filter(ended_at__lte=file.uploaded_at).exists():
        return False
    # The whole work may have been recorded only afterward.
    return build_state(step_progress(row.document, attempts(row))).open > 0


@transaction.atomic
def remove_report(*, file: ValidationFile | ClusterReport, by: User, reason: str = "") -> None:
    """Delete a report and log that in the activity log, with ``reason`` appended to the entry."""
    file.delete()
    kind = "cluster" if isinstance(file, ClusterReport) else "validation"
    description = f"the {kind} report \u201c{file.file_name}\u201d {reason}".rstrip()
    record_removed_evidence(plan=file.plan, what=description, by=by, sha256=file.sha256)


def load_validation_report(file: ValidationFile) -> ValidationReport:
    return plan_json.part_from_document(ValidationReport, file.content)


def read_original_file(file: ValidationFile | ClusterReport) -> bytes:
    return zlib.decompress(file.original)


def report_state(counts: dict[str, int] | None) -> str:
    """Return a short label that counts the tests with a validation report's worst result.

    ``counts`` holds the number of tests for each result, or is None for "no report yet". A report
    without faults gets "no problems found".
    """
    if counts is None:
        return "no report yet"
    worst = next((outcome for outcome in WORST_RESULTS if counts.get(outcome)), None)
    return f"{counts[worst]} {COUNTED[worst]}" if worst else "no problems found"
