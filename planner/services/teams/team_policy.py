"""Reads and saves the team policy, which applies to every plan of the team."""

import hashlib
import json

from django.db import transaction

from planner.engine.rules import TeamPolicy
from planner.models import Plan as PlanRow, Team, User
from planner.services.plans.verdicts import CHECKED_BY_OLD_POLICY, NOT_CHECKED
from planner.services.teams import audit
from planner.services.teams.locks import lock_team


class StalePolicyError(Exception):
    """Raised when another owner saved the team policy after the form was loaded."""


def policy_of_team(team: Team) -> TeamPolicy:
    """Return a team's policy, or an empty policy if it has none."""
    return TeamPolicy.from_json(team.policy or {})


def policy_digest(team: Team) -> str:
    """Return a digest of a team's policy, which forms use to detect concurrent edits."""
    stored = json.dumps(policy_of_team(team).as_json(), sort_keys=True)
    return hashlib.sha256(stored.encode()).hexdigest()[:16]


@transaction.atomic
def save_policy(*, team: Team, policy: TeamPolicy, seen: str, by: User | None = None) -> None:
    """Save a team's policy, and mark the verdicts of its plans for rechecking.

    ``seen`` is the ``policy_digest`` from when the form was loaded. Raise ``StalePolicyError`` if
    the policy has changed since then.
    """
    team = lock_team(team)
    if policy_digest(team) != seen:
        raise StalePolicyError
    if policy == policy_of_team(team):
        return
    team.policy = policy.as_json() or None
    team.save(update_fields=["policy"])
    checked = PlanRow.objects.filter(team=team).exclude(rule_pack=NOT_CHECKED)
    checked.update(rule_pack=CHECKED_BY_OLD_POLICY)
    audit.record(team=team, kind="team.house", text="changed the team policy", by=by)
