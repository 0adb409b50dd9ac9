"""A cluster with one risk that stops all VMs, and helpers that take its job to each stage."""

from functools import cache

from django.test import Client
from django.urls import reverse

from planner.engine.designer.quick_start import quick_start
from planner.engine.documents.build_progress import step_progress
from planner.models import Guest, Membership, User
from planner.services.build.build_records import mark_tasks_complete
from planner.services.links import sharing
from planner.services.plans.saving import create_plan
from planner.services.projects.stages import enter_stage
from tests.support.orders import Order
from tests.support.projects import reloaded
from tests.web.design.pages import browser_of, visit

RISK = "If LAN-A fails, all VMs stop"
STAGES = ("design", "sent", "accepted", "ordered", "built", "operation")


@cache
def three_nic_plan():
    return quick_start({"client": "Fabrikam Dental", "cards": {"Card 1": "3 x 10"}})


def job_at(stage, team, by, plan=None):
    """Return a plan whose proposal and build have come as far as one of the ``STAGES``."""
    row = create_plan(team=team, plan=plan or three_nic_plan(), by=by)
    reached = STAGES[: STAGES.index(stage) + 1]
    if "accepted" in reached:
        Order(row, by).accept()
    elif "sent" in reached:
        client_link(Order(row, by).publish().first, by)
    if "ordered" in reached:
        enter_stage(row=reloaded(row), stage="ordered", by=by)
    if "built" in reached:
        complete_steps(row, by)
    if "operation" in reached:
        enter_stage(row=reloaded(row), stage="operation", by=by)
    return reloaded(row)


def complete_steps(row, by, part=slice(None)):
    row = reloaded(row)
    steps = [step for group in step_progress(row.document, []) for step in group.tasks]
    done = [(step, node) for step in steps[part] for node in step.nodes or ("",)]
    mark_tasks_complete(row=row, done=done, by=by)


def client_link(row, by, shows="proposal"):
    """Create a link that needs no sign-in, and return its URL."""
    follows_releases = shows == "proposal"
    _, token = sharing.create_link(
        row=reloaded(row),
        by=by,
        label="Client",
        days=30,
        shows=shows,
        follows_releases=follows_releases,
    )
    return f"/s/{token}/"


def open_link(url):
    return visit(Client(), url)


def editing_guest(row):
    """Return the browser of a new guest who may edit the plan."""
    user = User.objects.create_user(f"guest{row.pk}@example.org", "unused", name="Gus")
    Guest.objects.create(plan=row, user=user, role=Membership.Role.EDITOR)
    return browser_of(user)


def open_page(web, route, row, *args, **query):
    return visit(web, reverse(route, args=[row.code, *args]), **query)


def main_text(page):
    (text,) = page.texts("//main")
    return text
