"""Django's createsuperuser gives an ordinary account with a team of its own."""

from django.core.management import call_command
from django.urls import reverse

from planner.models import Plan as PlanRow, Team, User
from planner.services.plans.saving import create_plan
from tests.conftest import PASSWORD
from tests.support.builders import example


def test_account_can_sign_in_and_plan_but_sees_no_other_team(client, team, alice, monkeypatch):
    foreign = create_plan(team=team, plan=example("iscsi-2node-2025"), by=alice)
    monkeypatch.setenv("DJANGO_SUPERUSER_PASSWORD", PASSWORD)

    call_command("createsuperuser", "--noinput", "--email", "Root@Example.org")

    client.post(reverse("account_login"), {"login": "root@example.org", "password": PASSWORD})
    user = User.objects.get(email="root@example.org")
    own = create_plan(team=Team.objects.editable_by(user).get(), plan=foreign.document, by=user)
    assert client.get(reverse("plan-wizard", args=[own.code, "nodes"])).status_code == 200
    assert client.get(foreign.get_absolute_url()).status_code == 404
    assert list(PlanRow.objects.visible_to(user)) == [own]
