"""Applies the country that a user selected while pricing a team's first proposal."""

from django.db import transaction

from planner.models import Plan as PlanRow, User
from planner.services.plans.saving import save_plan
from planner.services.teams.company import company_digest, company_of, save_company
from planner.services.teams.holidays import with_default_holidays
from planner.services.teams.locks import lock_team


@transaction.atomic
def adopt_country(*, row: PlanRow, code: str, by: User) -> None:
    """Store a team's country unless it has one, and give its holidays to this project's plans."""
    team = lock_team(row.team)
    company = company_of(team)
    if company.country:
        return
    save_company(team=team, seen=company_digest(company), by=by, country=code)
    rows = PlanRow.objects.of_project(row).filter(deleted_at=None)
    for pk in rows.values_list("pk", flat=True):
        plan_row = rows.get(pk=pk)  # Saving one option can update the others.
        plan = with_default_holidays(plan_row.document, team)
        if plan != plan_row.document and not plan_row.is_closed:
            save_plan(row=plan_row, plan=plan, version=plan_row.version, by=by)
