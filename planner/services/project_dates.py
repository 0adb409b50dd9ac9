"""Finds the dates that a project's tasks follow. They are all that guests learn of the offer."""

from django.utils import timezone

from planner.change_plan.dating import cluster_dates
from planner.core.project_dates import ProjectDates
from planner.documents.proposal.languages import LANGUAGES
from planner.documents.proposal.proposal import complete_offer
from planner.models import Plan as PlanRow
from planner.offers.schedule import Calendar, calendar
from planner.offers.task_dates import task_dates
from planner.services.offers.options import clusters_of_project, plan_for_offer
from planner.services.offers.released import released_calendar
from planner.services.offers.storing import current_offer, read_offer
from planner.services.plans.linked_options import codes_by_letter
from planner.services.plans.stored_plan import load_stored_plan


def project_dates(row: PlanRow) -> ProjectDates | None:
    """Return the dates of the published proposal or else the draft, or None without either.

    A project's later clusters get dates that leave time for the earlier ones.
    """
    if not load_stored_plan(row).has_tasks:
        return None
    schedule = released_calendar(row) or _draft_calendar(row.proposal_plan)
    dates = task_dates(schedule) if schedule else None
    clusters = list(clusters_of_project(row).values())
    if row not in clusters:
        return dates
    plans = [load_stored_plan(cluster) for cluster in clusters[: clusters.index(row) + 1]]
    return cluster_dates(plans, dates)[-1]


def _draft_calendar(first: PlanRow) -> Calendar | None:
    stored = current_offer(first)
    if stored is None:
        return None
    offer = read_offer(stored)
    codes = codes_by_letter(offer)
    offered = PlanRow.objects.filter(team=first.team_id, code__in=codes.values(), deleted_at=None)
    rows = {row.code: row for row in offered}
    plans = {key: plan_for_offer(rows[code]) for key, code in codes.items() if code in rows}
    if offer.best not in plans:
        return None
    return calendar(complete_offer(offer, plans, timezone.localdate(), LANGUAGES["en"].texts))
