"""Locks a team before a change that also saves its plans or proposals."""

from planner.models import Plan as PlanRow, Team


def lock_team(team: Team) -> Team:
    """Lock a team and then its plans, and return the team as it is stored.

    Whoever holds one of the plans can still finish, because new rows may refer to the team.
    """
    team = Team.objects.select_for_update(no_key=True).get(pk=team.pk)
    PlanRow.objects.filter(team=team).lock()
    return team
