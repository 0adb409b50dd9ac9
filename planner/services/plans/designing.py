"""Runs the designer on stored plans, or holds its changes back where people rely on the design.

An edit normally updates the rest of the design. Once a plan is committed (``is_committed``), those
updates wait for a user's review. They are not stored. ``Plan.held_since`` is the first revision
whose updates are waiting, and they are recomputed as if everything since were a single edit.
Updates from before ``Plan.client_since``, the current client's first revision, no longer count.
"""

from django.db.models import Q

from planner.engine.core.editing.assumptions import follow_assumed
from planner.engine.core.plan import Plan
from planner.engine.designer.design import design, record_edit
from planner.models import Plan as PlanRow, Release, User
from planner.services.plans.revisions import plan_as_of


def other_clusters(row: PlanRow, user: User) -> tuple[Plan, ...]:
    """Return the other plans that resulted from splitting one plan into several clusters.

    ``row`` is the plan of one of these clusters. Plans that the user may not read are left out.
    """
    if not row.cluster:
        return ()
    rows = PlanRow.objects.visible_to(user).of_project(row).exclude(pk=row.pk)
    return tuple(cluster.document for cluster in rows.exclude(cluster=None).order_by("pk"))


def is_committed(row: PlanRow) -> bool:
    """Return whether a plan is published, accepted, being built or in operation."""
    project = row.project
    has_manual_stage = project.ordered_at or project.in_operation_at
    if row.stage != "proposal" or has_manual_stage:
        return True
    plan_or_proposal = Q(plan=row) | Q(plan=row.proposal_plan, offer__isnull=False)
    since = row.client_since_at or row.created_at
    published = Release.objects.filter(plan_or_proposal, withdrawn_at=None, released_at__gte=since)
    return published.exists() or row.step_records.exists()


def design_for_saving(row: PlanRow, before: Plan, after: Plan, user: User) -> tuple[Plan, bool]:
    """Return the plan to store for an edit, and whether anything was held back for review."""
    designed = design(before, after, other_clusters(row, user))
    is_unchanged = designed is after
    if is_unchanged or not is_committed(row):
        return designed, False
    # Suggested values such as names still follow the edit, but addresses and VLANs do not.
    partly_updated = follow_assumed(before, after, except_for=("/address", "/gateway", "/vlan"))
    partly_updated = record_edit(before, partly_updated)
    return partly_updated, partly_updated != designed


def note_held_back(row: PlanRow) -> None:
    """Record that the newest revision's design updates are waiting, unless earlier ones are too."""
    has_earlier_updates = row.held_since is not None and row.held_since > row.client_since
    if not has_earlier_updates:
        set_held_since(row, row.version)


def set_held_since(row: PlanRow, number: int | None) -> None:
    row.held_since = number
    PlanRow.objects.filter(pk=row.pk).update(held_since=number)


def held_back(row: PlanRow, user: User) -> Plan | None:
    """Return the plan with the waiting design updates applied, or None if there are none."""
    if row.held_since is None:
        return None
    if row.held_since <= row.client_since or row.held_since > row.version:
        return None
    current = row.document
    before = plan_as_of(row, row.held_since - 1, current)
    designed = design(before, current, other_clusters(row, user))
    return None if designed == current else designed
