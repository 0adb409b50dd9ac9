"""Users in every role, plans in every state, and helpers to detect what a request writes."""

import io
import json
from dataclasses import dataclass, replace
from functools import cache, cached_property
from typing import NamedTuple

import openpyxl
from django.conf import settings
from django.core.cache import cache as rate_limits
from django.core.files.uploadedfile import SimpleUploadedFile
from django.db import connection
from django.db.models import QuerySet
from django.test import Client
from django.test.client import MULTIPART_CONTENT
from django.urls import reverse
from django.utils import timezone

from planner import models
from planner.engine import plan_json, schema
from planner.engine.documents.build_workbook.workbook import register_workbook
from planner.engine.documents.proposal.english.publishing import offer_to_publish
from planner.engine.offers import offer_json
from planner.models import Guest, Membership, Plan as PlanRow, Project, Role, Team
from planner.services import comments
from planner.services.accounts.api_tokens import create_token
from planner.services.links.client_replies import NewReply, save_reply
from planner.services.links.sharing import create_link
from planner.services.offers.drafts import draft
from planner.services.offers.options import add_option, options_of
from planner.services.offers.storing import create_offer, current_offer, read_offer, save_offer
from planner.services.plans.saving import create_plan
from planner.services.releases import release_plan
from planner.web.proposal.send_page import Proposal
from tests.designs.windows_2025 import converged_direct_2025
from tests.support import projects
from tests.support.offers import offer_for
from tests.support.orders import Order
from tests.support.pages import form_data
from tests.support.tenancy import tenant_models
from tests.support.world import a_person, store_statuses, undone

ROLES = {  # the role in the team, and the role as a guest of the plan
    "owner": (Role.OWNER, None),
    "editor": (Role.EDITOR, None),
    "reviewer": (Role.REVIEWER, None),
    "viewer": (Role.VIEWER, None),
    "guest editor": (None, Role.EDITOR),
    "guest reviewer": (None, Role.REVIEWER),
    "guest viewer": (None, Role.VIEWER),
    "stranger": (None, None),
}
SINGLE, OPTION, CLOSED, ACCEPTED = "single plan", "open option", "closed option", "accepted option"
LATE = "order with a late delivery"
# Merely opening a plan may refresh these columns, which only cache what follows from other data.
CACHED_COLUMNS = {
    PlanRow: {"verdict", "acceptable", "counts", "rule_pack", "verdict_rules", "verdict_change"},
    Project: {"status", "status_valid_until", "waiting_on", "offer_value", "awaits_value"},
}


class Request(NamedTuple):
    method: str
    path: str
    data: object
    content_type: str = MULTIPART_CONTENT
    version: int = 0


class Outcome(NamedTuple):
    """A response's status code and the names of the models whose rows the request changed."""

    status: int
    changed: set[str]


class Person:
    """A user with one test client for web pages and another for the REST API."""

    def __init__(self, name):
        self.user = a_person(name)
        _, token = create_token(user=self.user, name="Test", scope="write", days=1)
        self.program = Client(headers={"Authorization": f"Bearer {token}"})
        self.browser = Client()
        self.browser.force_login(self.user)

    def send(self, request):
        client = self.program if request.path.startswith("/api/") else self.browser
        rate_limits.clear()
        return getattr(client, request.method.lower())(
            request.path,
            request.data,
            content_type=request.content_type,
            headers={"If-Match": f'"{request.version}"'},
        )

    def attempt(self, request, before):
        """Send a request, roll it back, and return its status and the models it changed.

        ``before`` is the result of ``stored_rows()`` to compare with.
        """
        with undone():
            status, after = self.send(request).status_code, stored_rows()
        for name in set(self.browser.cookies) - {settings.SESSION_COOKIE_NAME}:
            del self.browser.cookies[name]  # Messages would otherwise pile up.
        return Outcome(status, {name for name in before if before[name] != after[name]})


def stored_rows():
    """Return all team-owned rows by model name, using raw SQL for speed."""
    with connection.cursor() as cursor:
        rows = {}
        for name, query in _queries().items():
            cursor.execute(query)
            rows[name] = cursor.fetchall()
    return rows


@cache
def _queries():
    quote, queries = connection.ops.quote_name, {}
    for model in (Team, PlanRow, *tenant_models()):
        ignored = CACHED_COLUMNS.get(model, ())
        columns = [quote(each.column) for each in model._meta.fields if each.name not in ignored]
        table = quote(model._meta.db_table)
        queries[model.__name__] = f"SELECT {', '.join(columns)} FROM {table} ORDER BY 1"  # noqa: S608
    return queries


@dataclass
class Scene:
    """A test plan with the objects that write requests act on, such as comments and links.

    The plan is created by ``colleague``, who owns the team.
    """

    row: PlanRow
    colleague: Person
    people: dict[str, Person]

    def __post_init__(self):
        row, by = self.row, self.colleague.user
        self.plan = row.document
        self.release = release_plan(row=row, by=by, status="discussion")
        self.link, _ = create_link(row=row, by=by, label="Client", days=9)
        self.comment = comments.start_thread(row=row, text="Hello", by=by, for_guests=True)
        self.team_comment = comments.start_thread(row=row, text="Internal", by=by)
        self.partly_shared_comment = comments.start_thread(row=row, text="Internal", by=by)
        comments.reply(thread=self.partly_shared_comment, text="Hello", by=by, for_guests=True)
        self.own_comments, self.own_links = {}, {}
        for role, person in self.people.items():
            user = person.user
            if guest_role := ROLES[role][1]:
                Guest.objects.create(plan=row, user=user, role=guest_role)
            self.own_comments[role] = models.Comment.objects.create(
                plan=row, text="Mine", by=user, made_at=timezone.now(), for_guests=True
            )
            self.own_links[role], _ = create_link(row=row, by=user, label=role, days=9)
        self.offer = current_offer(row)
        if self.offer:
            self.proposal = self.offer.releases.get()
            self.question = _ask_question(self.proposal, by)
            revision = self.offer.revisions.get(number=self.offer.version)
            current_draft = draft(row.proposal_plan, read_offer(self.offer), by)
            self.seen = Proposal(row.proposal_plan, self.offer, revision, current_draft).seen
        self._previews = {}

    @cached_property
    def details_form(self):
        """Return the data of the form for the plan's title and client.

        The form is read as if the client had not accepted any option yet.
        """
        with undone():
            Project.objects.update(accepted=None, chosen=None)
            return self._form("plan-wizard", "project")

    @cached_property
    def offer_form(self):
        return self._form("plan-proposal-edit-prices")

    @cached_property
    def dates_form(self):
        with undone():
            page = self.colleague.browser.get(self.page("plan-order").path)
        return form_data(page, "new-dates")

    @cached_property
    def workbook(self):
        """Return the plan's build workbook with a serial number filled in."""
        book = openpyxl.load_workbook(io.BytesIO(register_workbook(self.plan, "2026-12-23")))
        sheet, data = book["Nodes"], io.BytesIO()
        sheet.cell(2, [each.value for each in sheet[1]].index("Serial number") + 1).value = "7XK2"
        book.save(data)
        return data.getvalue()

    def _form(self, route, *args):
        with undone():
            return form_data(self.colleague.browser.get(self.page(route, *args).path))

    def page(self, route, /, *args, **data):
        """Return a POST request that submits form data to a page of this plan."""
        path = reverse(route, args=[self.row.code, *args])
        return Request("POST", path, {"version": self.row.version, **data})

    def confirmation(self, route, content):
        """Return the POST request that confirms the upload of the file ``content`` to ``route``.

        The team owner (``colleague``) performs the preview step first, so that any user can attempt
        the confirmation.
        """
        if (route, content) not in self._previews:
            preview = self.colleague.send(self.page(route, file=a_file(content)))
            self._previews[route, content] = preview.context["held"]
        return self.page(route, held=self._previews[route, content])

    def rest(self, method, path="", body=None, /, **fields):
        """Return an unsent REST API request for ``path`` below this plan's URL.

        The request uploads a file if ``fields`` contains ``file``. Otherwise, it sends ``body``, or
        else ``fields`` as JSON.
        """
        version = self.offer.version if self.offer and "offer/" in path else self.row.version
        path = f"/api/plans/{self.row.code}/{path}"
        if "file" in fields:
            return Request(method, path, fields)
        return Request(method, path, body or json.dumps(fields), "application/json", version)

    def document(self, **changes):
        return plan_json.dumps(replace(self.plan, **changes)).encode()


def a_file(content):
    return SimpleUploadedFile("upload", content)


def _ask_question(proposal, by):
    link, _ = create_link(
        row=proposal.plan, by=by, label="Buyer", days=9, shows="proposal", release=proposal
    )
    new = NewReply(kind="question", name="Jane Doe", text="When?")
    return save_reply(link=link, release=proposal, new=new, page="")


def build_scenes():
    """Create five test plans and return a ``Scene`` for each, keyed by the plan's situation.

    One plan stands alone. The others are options of a project: one still undecided, one that the
    client did not choose, and two that the client accepted, one of them with a late delivery. The
    plans belong to a team whose releases need no approval.
    """
    team = Team.objects.create(name="Platform", unapproved_since=timezone.now())
    colleague, people = Person("colleague"), {role: Person(role) for role in ROLES}
    Membership.objects.create(team=team, user=colleague.user, role=Role.OWNER)
    for role, (team_role, _) in ROLES.items():
        # Outsiders own a team of their own, which gives them no rights in this one.
        home = team if team_role else Team.objects.create(name=f"Team of {role}")
        Membership.objects.create(team=home, user=people[role].user, role=team_role or Role.OWNER)
    by = colleague.user
    rows = {
        SINGLE: _create_plan(team, by),
        OPTION: _create_project(team, by)["B"],
        CLOSED: _create_project(team, by, accepted="A")["B"],
        ACCEPTED: _create_project(team, by, accepted="A")["A"],
        LATE: _create_late_order(team, by),
    }
    scenes = {situation: Scene(row, colleague, people) for situation, row in rows.items()}
    store_statuses(team)
    return scenes


def _create_plan(team, by):
    plan = replace(
        converged_direct_2025(),
        client=schema.Client(name="Contoso"),
        requirements=(schema.Requirement(name="It runs at night", met=True),),
    )
    return create_plan(team=team, plan=plan, by=by)


def _create_project(team, by, accepted=""):
    """Create a project with two options and a released proposal that has two revisions."""
    first = _create_plan(team, by)
    add_option(row=first, by=by)
    first.refresh_from_db()
    plans = {key: each.document for key, each in projects.plans_of(first).items()}
    offer = replace(offer_for(plans), options=options_of(first), valid_until="2099-12-31")
    stored = create_offer(row=first, offer=offer, by=by)
    save_offer(stored=stored, offer=replace(offer, reference="Q-2"), version=1, by=by)
    proposal = projects.release(first, by)
    if accepted:
        projects.accept(proposal, by, accepted)
    return projects.plans_of(first)


def _create_late_order(team, by):
    row = _create_plan(team, by)
    order = Order(row, by, valid_until="2040-01-01")
    offer = offer_to_publish(draft(row, read_offer(current_offer(row)), by).prepared.proposal)
    version = projects.release(row, by)
    QuerySet(models.Release).filter(pk=version.pk).update(document=offer_json.dumps(offer))
    projects.accept(version, by, "A")
    order.revise(delivery_on="2040-06-01")
    return projects.reloaded(row)
