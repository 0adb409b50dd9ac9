"""Changes who has access, through the pages that a user would use."""

from dataclasses import replace

from django.contrib.messages import get_messages
from django.test import Client
from django.urls import reverse
from lxml import html

from planner.models import Guest, Membership, Plan as PlanRow, ShareLink, Webhook
from planner.services.links.sharing import link_token
from planner.services.plans.saving import save_plan
from planner.web.links.forms import NEWEST
from tests.web.design.pages import browser_of, text_of

WEBHOOK_HOST = "hooks.invalid"


class User:
    """A signed-in user. Each action posts its form, whether or not the user may use it."""

    def __init__(self, account):
        self.account = account
        self.browser = browser_of(account)
        self.messages = []

    def post(self, route, *args, **data):
        response = self.browser.post(reverse(route, args=args), data)
        self.messages = [str(message) for message in get_messages(response.wsgi_request)]
        self.browser.cookies.pop("messages", None)
        return response

    def get(self, route, *args):
        return self.browser.get(reverse(route, args=args))

    def texts(self, xpath, route, *args):
        return [
            text_of(found) for found in html.fromstring(self.get(route, *args).text).xpath(xpath)
        ]

    def invite(self, other, role, *, team=None, plan=None):
        """Return the invitation's link, or None if it was refused."""
        place = ("plan-access", plan.code) if plan else ("team", team.pk)
        response = self.post(*place, email=other.account.email, role=role)
        page = self.browser.get(response.url) if response.status_code == 302 else response
        return next(
            iter(html.fromstring(page.text).xpath("//*[@id='invitation-link']/@value")), None
        )

    def join(self, link):
        return self.browser.post(link).status_code == 302

    def add(self, other, role, **place):
        assert other.join(self.invite(other, role, **place))

    def change_role(self, other, role, *, team=None, plan=None):
        if plan:
            return self.post("plan-access-guest", plan.code, other.guest_id(plan), role=role)
        return self.post("team-role", team.pk, other.member_id(team), role=role)

    def remove(self, other, *, team=None, plan=None, heir=None):
        if plan:
            return self.post("plan-access-guest-remove", plan.code, other.guest_id(plan))
        heir_id = heir.account.pk if heir else ""
        return self.post("team-remove", team.pk, other.member_id(team), heir=heir_id)

    def move(self, plan, team, *, keep_guests=True, keep_links=True):
        kept = {"keep_guests": keep_guests, "keep_links": keep_links}
        checked = {name: "on" for name, is_kept in kept.items() if is_kept}
        return self.post("plan-access-move", plan.code, to=team.pk, **checked)

    def create_link(self, plan, label="Client"):
        """Return the new link, or None if it was refused."""
        response = self.post(
            "plan-access-links", plan.code, label=label, days=30, shows="design", shown=NEWEST
        )
        return ShareLink.objects.latest("pk") if response.status_code == 302 else None

    def take_link(self, link):
        return self.post("plan-access-link-take-over", link.plan.code, link.pk)

    def add_webhook(self, team):
        """Return the new webhook, or None if it was refused."""
        known_ids = list(Webhook.objects.values_list("pk", flat=True))
        self.post("team-webhooks", team.pk, url=f"https://{WEBHOOK_HOST}/")
        return Webhook.objects.exclude(pk__in=known_ids).first()

    def take_webhook(self, webhook):
        return self.post("team-webhook-take-over", webhook.team_id, webhook.pk)

    def member_id(self, team):
        return Membership.objects.get(team=team, user=self.account).pk

    def guest_id(self, plan):
        return Guest.objects.get(plan=plan, user=self.account).pk


def works(link):
    """Return whether a visitor without an account can open a share link."""
    return Client().get(reverse("shared", args=[link_token(link)])).status_code == 200


def is_announced(webhook, row, by):
    count = webhook.deliveries.count()
    row = PlanRow.objects.get(pk=row.pk)
    plan = replace(row.document, notes=f"After revision {row.version}")
    save_plan(row=row, plan=plan, version=row.version, by=by.account)
    return webhook.deliveries.count() > count
