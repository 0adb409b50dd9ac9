"""Fills in a team's clients, policy and templates."""

from django.test import Client as Web
from django.urls import reverse

from planner.engine.schema import Client
from planner.services.clients import clients
from planner.services.plans.saving import create_plan
from tests.support.builders import a_plan


def plan_for(team, by, client, title="A plan"):
    return create_plan(team=team, plan=a_plan(title=title, client=Client(name=client)), by=by)


def place(team, name, more=""):
    return f"/teams/{team.pk}/clients/{clients.client_key(name)}/{more}"


def answers(page, *lines, **figures):
    return {
        "seen": page.context["seen"],
        "rule": [rule for rule, _ in lines],
        "choice": [choice for _, choice in lines],
        **figures,
    }


def web_of(user):
    web = Web()
    web.force_login(user)
    return web


def keep(user, row, what, name="Ours"):
    address = reverse("plan-template", args=[row.code])
    return web_of(user).post(address, {"what": what, "name": name}, follow=True)
