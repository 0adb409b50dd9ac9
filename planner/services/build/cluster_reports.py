"""Stores reports from a running cluster, compares them with the plan and announces deviations."""

import datetime
import hashlib
import zlib
from collections.abc import Iterable

from django.db import transaction
from django.db.models import Q, QuerySet
from django.utils import timezone

from planner.engine import plan_json
from planner.engine.as_built import AsBuilt, ChangedValue
from planner.engine.as_built.process import (
    RefusedReportError,
    compare,
    plan_as_read,
    plan_with_values,
)
from planner.engine.core.plan import Plan
from planner.engine.core.text.formatting import date, pluralize
from planner.engine.importers.cluster_report import NotAClusterReportError, check_size_and_format
from planner.engine.rules import Level, pack_version
from planner.models import (
    ClusterReport,
    CommentEmailFrequency,
    Membership,
    Plan as PlanRow,
    Release,
    User,
)
from planner.services.background import mail, webhooks
from planner.services.background.comment_notifications import absolute_url
from planner.services.background.jobs import Claim, JobError, claim_job, run_job
from planner.services.build.validation import check_visible, remove_report
from planner.services.clients.client_change import of_present_client, since_client_change
from planner.services.plans.revisions import plan_as_of

MAX_REPORTS = 60  # per plan and current client: five years of monthly reports
MAX_INLINE_BYTES = 100 * 1024  # compressed; larger reports are compared by the worker
FOR_BUILD = (Release.Status.CONSTRUCTION, Release.Status.AS_BUILT)
MAX_REPORT_AGE = datetime.timedelta(days=14)  # maximum age of a report for an as-built release
# A report keeps its last result while it waits for another comparison.
HAS_RESULT = Q(compared_with__isnull=False) & ~Q(state=ClusterReport.State.FAILED)
SERIOUS_LEVELS = (Level.BLOCKER, Level.UNSUPPORTED, Level.RISK)


def latest_build_release(row: PlanRow) -> Release | None:
    """Return the plan's newest release with the status "for construction" or "as built".

    Return None if there is none. Withdrawn releases and those for a former client are ignored.
    """
    releases = row.releases.without_prices().filter(status__in=FOR_BUILD, withdrawn_at=None)
    return since_client_change(releases.select_related("revision"), row).first()


def reports_of(row: PlanRow) -> QuerySet[ClusterReport]:
    """Return a plan's cluster reports, newest first, with the large columns deferred."""
    reports = row.cluster_reports.select_related("requested_by")
    return reports.defer("original", "result")


def store_cluster_report(
    *, row: PlanRow, data: bytes, file_name: str, by: User
) -> tuple[ClusterReport, bool]:
    """Store a cluster report, compare it with the plan and return ``(report, is_new)``.

    The same file is only stored once. A large report is queued for the worker. Raise
    ``NotAClusterReportError`` if the file is unreadable or describes other servers, and
    ``HiddenReportError`` if it is already stored but hidden from this user.
    """
    check_size_and_format(data)
    if any(character < " " for character in file_name):
        raise NotAClusterReportError("The file name contains a control character. Rename the file.")
    digest = hashlib.sha256(data).hexdigest()
    now = timezone.now()
    packed = zlib.compress(data, 6)
    report, is_new = ClusterReport.objects.get_or_create(
        plan=row,
        sha256=digest,
        defaults={
            "plan_version": row.version,
            "requested_by": by,
            "asked_at": now,
            "read_at": now,
            "file_name": file_name[-200:],
            "original": packed,
            "stored_bytes": len(packed),
        },
    )
    if is_new:
        _compare_at_once(report)
        if report.state == report.State.FAILED:
            report.delete()
            raise NotAClusterReportError(report.reason)
        _delete_old(row, report, by)
    else:
        check_visible(report, row, by)
    return report, is_new


def _compare_at_once(report: ClusterReport) -> None:
    """Compare a report immediately, unless it is large enough to be left to the worker."""
    if report.stored_bytes <= MAX_INLINE_BYTES:
        claim = claim_job(report)
        if claim is not None:
            run_job(claim, compare_report)
        report.refresh_from_db()


def _delete_old(row: PlanRow, new: ClusterReport, by: User) -> None:
    """Delete the current client's oldest reports to stay within the ``MAX_REPORTS`` limit.

    Reports of a former client are never deleted here.
    """
    others = since_client_change(reports_of(row), row).exclude(pk=new.pk)
    for old in others[MAX_REPORTS - 1 :]:
        remove_report(file=old, by=by, reason="because a new upload exceeded the report limit")


def compare_report(claim: Claim[ClusterReport]) -> None:
    """Compare a report from the running cluster with its plan, and store the result.

    ``claim`` is the claimed background job that holds the report. The plan's newest release for
    construction or as built is used, or else the current plan. After the report's first comparison,
    the team is notified of new deviations.
    """
    report = claim.job
    row = PlanRow.objects.select_related("team").get(pk=report.plan_id)
    release = latest_build_release(row)
    current = row.document
    number = release.revision.number if release else row.version
    plan = plan_as_of(row, number, current) if release else current
    previous_report = _report_before(report)
    previous_result = result_of(previous_report) if previous_report else None
    today = timezone.localdate().isoformat()
    try:
        data = zlib.decompress(report.original)
        result = compare(plan, data, before=previous_result, today=today)
    except RefusedReportError as error:
        raise JobError(str(error)) from None
    is_first_time = report.compared_with is None
    claim.finish(
        read_at=datetime.datetime.fromisoformat(result.read_at),
        compared_with=number,
        rule_pack=pack_version(),
        counts=result.counts,
        result=plan_json.document(result),
    )
    if is_first_time:
        _announce(row, report, result)


def _report_before(report: ClusterReport) -> ClusterReport | None:
    """Return the completed cluster report that precedes this one, or None.

    Until its first comparison, it is not known when a report was created, so it counts as newest.
    """
    reports = since_client_change(ClusterReport.objects.filter(plan=report.plan_id), report.plan)
    reports = reports.filter(HAS_RESULT).exclude(pk=report.pk)
    if report.compared_with is not None:
        reports = reports.filter(read_at__lt=report.read_at)
    return reports.defer("original").first()


def result_of(report: ClusterReport) -> AsBuilt:
    return plan_json.part_from_document(AsBuilt, report.result)


def is_outdated(report: ClusterReport, row: PlanRow) -> bool:
    """Return whether the plan or the rules have changed since a report was compared."""
    release = latest_build_release(row)
    number = release.revision.number if release else row.version
    return report.compared_with != number or report.rule_pack != pack_version()


def compare_again(report: ClusterReport, *, at_once: bool = False) -> None:
    """Queue a report for another comparison, or run it immediately if ``at_once`` is set."""
    reports = ClusterReport.objects.filter(pk=report.pk, state=ClusterReport.State.DONE)
    if reports.update(state=ClusterReport.State.WAITING, attempts=0):
        report.refresh_from_db(fields=["state"])
        if at_once:
            _compare_at_once(report)


def plan_after(
    plan: Plan, report: ClusterReport, values: Iterable[ChangedValue] | None = None
) -> Plan:
    """Return the plan updated with values that a report read from the running cluster.

    ``values`` selects which values to copy. If it is None, copy every value that Windows reports.
    Raise ``RefusedReportError`` if the report is rejected.
    """
    data = zlib.decompress(report.original)
    return plan_as_read(data, plan) if values is None else plan_with_values(plan, data, values)


def newest_result(row: PlanRow) -> AsBuilt | None:
    """Return the comparison result of the plan's newest cluster report, or None."""
    reports = since_client_change(ClusterReport.objects.filter(plan=row), row)
    report = reports.filter(HAS_RESULT).defer("original").first()
    return result_of(report) if report else None


def recent_result(row: PlanRow) -> AsBuilt | None:
    """Return the result of comparing the plan with its newest cluster report, if that is recent.

    Return None if there is no result or the report is more than two weeks old. Only a recent result
    can be the basis of an as-built release.
    """
    result = newest_result(row)
    if result is None:
        return None
    age = timezone.now() - datetime.datetime.fromisoformat(result.read_at)
    return result if age <= MAX_REPORT_AGE else None


def running_cluster_state(row: PlanRow) -> str:
    """Return a phrase that summarizes the newest cluster report, or "" if there is none."""
    report = newest_reports([row]).get(row.pk)
    if report is None:
        return ""
    count = sum(report.counts.values())
    summary = pluralize(count, "difference") if count else "matches the plan"
    return f"{summary} as of {date(timezone.localdate(report.read_at))}"


@transaction.atomic
def _announce(row: PlanRow, report: ClusterReport, result: AsBuilt) -> None:
    """Send a webhook about a compared cluster report, and email any serious new deviations.

    A deviation from the plan is serious if it is a Blocker, Unsupported or a Risk. The email goes
    to the team members who can edit plans.
    """
    new = [
        deviation
        for deviation in result.deviations
        if result.is_new(deviation) and deviation.level in SERIOUS_LEVELS
    ]
    facts = {"deviations": len(result.deviations), "new": len(new)}
    webhooks.announce(webhooks.CLUSTER_READ, row, **facts)
    if not new:
        return
    count = pluralize(len(new), "new difference")
    context = {
        "title": row.title,
        "count": count,
        "url": absolute_url("plan-validation-as-built", row.code),
    }
    members = Membership.objects.filter(team=row.team, role__in=Membership.WRITERS)
    for member in members.select_related("user"):
        user = member.user
        if (
            user.is_active
            and user.comment_emails != CommentEmailFrequency.NEVER
            and user != report.requested_by
        ):
            mail.send(
                to=user.email,
                subject=f"Configuration drift in {row.title}: {count}",
                template="cluster_report.txt",
                context={**context, "user": user, "setting": absolute_url("account-notifications")},
            )


def newest_reports(rows: Iterable[PlanRow]) -> dict[int, ClusterReport]:
    """Return the newest completed cluster report for each plan's current client, by plan ID."""
    report_by_plan: dict[int, ClusterReport] = {}
    reports = ClusterReport.objects.filter(HAS_RESULT, plan__in=list(rows))
    reports = of_present_client(reports, "plan")
    for report in reports.defer("original", "result").order_by("read_at", "pk"):
        report_by_plan[report.plan_id] = report
    return report_by_plan
