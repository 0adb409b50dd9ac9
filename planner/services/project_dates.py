"""Finds the dates that a project's tasks follow. They are all that guests learn of the offer."""

from planner.change_plan.dating import cluster_dates
from planner.core.project_dates import ProjectDates
from planner.models import Plan as PlanRow
from planner.services.offers.options import clusters_of_project
from planner.services.offers.schedule import offered_dates
from planner.services.plans.stored_plan import load_stored_plan


def project_dates(row: PlanRow) -> ProjectDates | None:
    """Return the dates of the published proposal or else the draft, or None without either.

    A project's later clusters get dates that leave time for the earlier ones.
    """
    if not load_stored_plan(row).has_tasks:
        return None
    dates = offered_dates(row)
    clusters = list(clusters_of_project(row).values())
    if row not in clusters:
        return dates
    plans = [load_stored_plan(cluster) for cluster in clusters]
    return cluster_dates(plans, dates)[clusters.index(row)]
