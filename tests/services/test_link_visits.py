"""Tests for the contact that a visitor is given when a link no longer works."""

from planner.models import Membership, Role
from planner.services.links.link_visits import contact_for
from planner.services.links.sharing import create_link
from planner.services.plans.saving import create_plan
from planner.services.teams.teams import create_team
from tests.support.builders import a_plan


def test_contact_is_an_owner_of_the_plans_team_after_the_creator_left(alice, team, bob, mallory):
    other_team = create_team(name="Storage", by=mallory)
    # Alice owns ``team``, but is only a viewer here.
    Membership.objects.create(team=other_team, user=alice, role=Role.VIEWER)
    creator_membership = Membership.objects.create(team=other_team, user=bob, role=Role.EDITOR)
    row = create_plan(team=other_team, plan=a_plan(), by=bob)
    _, token = create_link(row=row, by=bob, label="Client", days=1)
    assert contact_for(token) == bob

    creator_membership.delete()

    assert contact_for(token) == mallory
