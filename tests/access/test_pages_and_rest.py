"""Tests that the web pages and the REST API allow the same roles to make each change.

A new REST write operation needs a row in ``WRITES`` or a reason in ``WITHOUT_PAGE``.
"""

import re
from collections.abc import Callable
from dataclasses import dataclass

import pytest
from django.urls import reverse

from planner.web.api.api import api
from tests.support.cluster_reports import report_bytes
from tests.support.world import undone
from tests.support.write_scenes import (
    ACCEPTED,
    CLOSED,
    LATE,
    OPTION,
    ROLES,
    SINGLE,
    Request,
    Scene,
    a_file,
    build_scenes,
    stored_rows,
)

pytestmark = [
    pytest.mark.django_db,
    pytest.mark.usefixtures("cluster_reports_here"),
    pytest.mark.everyday,
]

NOBODY = set()
TEAM_EDITORS = {"owner", "editor"}
EDITORS = TEAM_EDITORS | {"guest editor"}
TEAM = TEAM_EDITORS | {"reviewer", "viewer"}
COMMENTERS = EDITORS | {"reviewer", "guest reviewer"}
READERS = set(ROLES) - {"stranger"}


@dataclass(frozen=True)
class Write:
    """A change that can be made through both a web form and the REST API, and who may make it.

    ``model`` names the model that is changed. ``allowed`` maps the name of each test situation to
    the roles that may make the change in it. ``page`` builds the web form request and ``rest``
    builds the REST API request. Both take the test data (a ``Scene``) and the sender's role.
    """

    name: str
    model: str
    allowed: dict[str, set[str]]
    page: Callable[[Scene, str], Request]
    rest: Callable[[Scene, str], Request]


def in_any_option(roles):
    return {OPTION: roles, CLOSED: roles}


def details_page(scene, changes):
    return scene.page("plan-wizard", "project", reviewed="yes", **{**scene.details_form, **changes})


def client_page(scene, meaning):
    return details_page(
        scene, {"client": "Globex", "client-asked": "Globex", "client-change": meaning}
    )


WRITES = (
    Write(
        "create a plan",
        "Plan",
        {SINGLE: TEAM_EDITORS},
        lambda s, _: Request(
            "POST", reverse("plan-from-file"), {"team": s.row.team_id, "file": a_file(s.document())}
        ),
        lambda s, _: Request(
            "POST", f"/api/plans/?team={s.row.team_id}", s.document(), "application/json"
        ),
    ),
    Write(
        "change the title",
        "Revision",
        {OPTION: EDITORS, CLOSED: NOBODY, ACCEPTED: EDITORS},
        lambda s, _: details_page(s, {"title": "New title"}),
        lambda s, _: s.rest("PATCH", title="New title"),
    ),
    Write(
        "change the client",
        "Revision",
        {SINGLE: TEAM_EDITORS, OPTION: TEAM_EDITORS, CLOSED: NOBODY},
        lambda s, _: client_page(s, "different"),
        lambda s, _: s.rest("PATCH", "?client_change=different", client={"name": "Globex"}),
    ),
    Write(
        "rename the client",
        "Revision",
        {ACCEPTED: TEAM_EDITORS},
        lambda s, _: client_page(s, "rename"),
        lambda s, _: s.rest("PATCH", "?client_change=rename", client={"name": "Globex"}),
    ),
    Write(
        "replace the plan",
        "Revision",
        {OPTION: EDITORS, CLOSED: NOBODY},
        lambda s, _: s.confirmation("plan-history-document", s.document(notes="New")),
        lambda s, _: s.rest("PUT", "", s.document(notes="New")),
    ),
    Write(
        "remove the requirements",
        "Revision",
        {SINGLE: EDITORS, OPTION: TEAM_EDITORS},
        lambda s, _: s.confirmation("plan-history-document", s.document(requirements=())),
        lambda s, _: s.rest("PATCH", requirements=[]),
    ),
    Write(
        "delete the plan",
        "Plan",
        {CLOSED: TEAM_EDITORS, ACCEPTED: TEAM_EDITORS},
        lambda s, _: s.page("plan-delete"),
        lambda s, _: s.rest("DELETE"),
    ),
    Write(
        "import the workbook",
        "Revision",
        {OPTION: EDITORS, CLOSED: NOBODY},
        lambda s, _: s.confirmation("plan-build-workbook-import", s.workbook),
        lambda s, _: s.rest("POST", "registers/", file=a_file(s.workbook)),
    ),
    Write(
        "upload a cluster report",
        "ClusterReport",
        in_any_option(EDITORS),
        lambda s, _: s.page("plan-validation-as-built", file=a_file(report_bytes(s.plan))),
        lambda s, _: s.rest("POST", "cluster-reports/", report_bytes(s.plan)),
    ),
    Write(
        "create a document",
        "Export",
        {OPTION: READERS},
        lambda s, _: s.page("plan-documents-make", kind="build_plan_word"),
        lambda s, _: s.rest("POST", "documents/", kind="build_plan_word"),
    ),
    Write(
        "add an option",
        "Plan",
        {OPTION: TEAM_EDITORS, CLOSED: NOBODY},
        lambda s, _: s.page("plan-option-add"),
        lambda s, _: s.rest("POST", "options/"),
    ),
    Write(
        "create the proposal",
        "Offer",
        {SINGLE: TEAM_EDITORS},
        lambda s, _: s.page("plan-proposal"),
        lambda s, _: s.rest("POST", "offer/"),
    ),
    Write(
        "edit the proposal",
        "OfferRevision",
        in_any_option(TEAM_EDITORS),
        lambda s, _: s.page("plan-proposal", **{**s.offer_form, "reference": "Q-3"}),
        lambda s, _: s.rest("PATCH", "offer/", reference="Q-3"),
    ),
    Write(
        "replace the proposal",
        "OfferRevision",
        {OPTION: TEAM_EDITORS},
        lambda s, _: s.page("plan-proposal-revision-restore", 1),
        lambda s, _: s.rest("PUT", "offer/", s.offer.revisions.get(number=1).document),
    ),
    Write(
        "create the proposal files",
        "OfferDocument",
        {OPTION: TEAM},
        lambda s, _: s.page("plan-proposal-files"),
        lambda s, _: s.rest("POST", "documents/", kind="proposal"),
    ),
    Write(
        "release the proposal",
        "OfferDocument",
        in_any_option(TEAM_EDITORS),
        lambda s, _: s.page("plan-proposal-send-release", seen=s.seen),
        lambda s, _: s.rest("POST", "offer/release/"),
    ),
    Write(
        "send new dates",
        "NewDates",
        {LATE: TEAM_EDITORS},
        lambda s, _: s.page("plan-order-dates", **s.dates_form),
        lambda s, _: s.rest("POST", "offer/dates/"),
    ),
    Write(
        "withdraw the proposal",
        "Release",
        {OPTION: TEAM_EDITORS},
        lambda s, _: s.page("plan-proposal-send-withdraw", s.proposal.number, because="Wrong"),
        lambda s, _: s.rest("PATCH", f"releases/{s.proposal.code}/", withdrawn_because="Wrong"),
    ),
    Write(
        "request an approval",
        "Review",
        in_any_option(EDITORS),
        lambda s, _: s.page("plan-proposal-send", reviewers=s.colleague.user.pk),
        lambda s, _: s.rest("POST", "reviews/", reviewers=[s.colleague.user.email]),
    ),
    Write(
        "release the plan",
        "Release",
        in_any_option(EDITORS),
        lambda s, _: s.page("plan-documents-release", 1, status="approval", confirmed="on"),
        lambda s, _: s.rest("POST", "releases/", status="approval", confirmed=True),
    ),
    Write(
        "withdraw a release",
        "Release",
        {OPTION: EDITORS},
        lambda s, _: s.page("plan-proposal-send-withdraw-plan", s.release.number, because="Wrong"),
        lambda s, _: s.rest("PATCH", f"releases/{s.release.code}/", withdrawn_because="Wrong"),
    ),
    Write(
        "share the plan",
        "ShareLink",
        in_any_option(EDITORS),
        lambda s, _: s.page("plan-access-links", label="A", days=7, shows="all", shown="newest"),
        lambda s, _: s.rest("POST", "share-links/", label="A", days=7),
    ),
    Write(
        "share the proposal",
        "ShareLink",
        {ACCEPTED: TEAM_EDITORS},
        lambda s, _: s.page(
            "plan-access-links", label="A", days=7, shows="proposal", shown="proposal-1"
        ),
        lambda s, _: s.rest(
            "POST", "share-links/", label="A", shows="proposal", release=str(s.proposal.code)
        ),
    ),
    Write(
        "revoke your own link",
        "ShareLink",
        {OPTION: EDITORS},
        lambda s, role: s.page("plan-access-link-revoke", s.own_links[role].pk),
        lambda s, role: s.rest("DELETE", f"share-links/{s.own_links[role].pk}/"),
    ),
    Write(
        "revoke the link of a colleague",
        "ShareLink",
        {OPTION: EDITORS & TEAM},
        lambda s, _: s.page("plan-access-link-revoke", s.link.pk),
        lambda s, _: s.rest("DELETE", f"share-links/{s.link.pk}/"),
    ),
    Write(
        "answer the client",
        "ClientReply",
        {ACCEPTED: TEAM_EDITORS},
        lambda s, _: s.page("plan-client-reply", s.question.pk, answer="In May"),
        lambda s, _: s.rest("PATCH", f"replies/{s.question.pk}/", answer="In May"),
    ),
    Write(
        "add a comment",
        "Comment",
        in_any_option(COMMENTERS),
        lambda s, _: s.page("plan-comments", text="Why?"),
        lambda s, _: s.rest("POST", "comments/", text="Why?"),
    ),
    Write(
        "reply to a comment",
        "Comment",
        {OPTION: COMMENTERS},
        lambda s, _: s.page("plan-comment", s.comment.pk, do="answer", text="Yes"),
        lambda s, _: s.rest("POST", f"comments/{s.comment.pk}/replies/", text="Yes"),
    ),
    Write(
        "resolve a comment",
        "Comment",
        {OPTION: COMMENTERS},
        lambda s, _: s.page("plan-comment", s.comment.pk, do="resolve"),
        lambda s, _: s.rest("PATCH", f"comments/{s.comment.pk}/", resolved=True),
    ),
    Write(
        "resolve a comment for the team",
        "Comment",
        {OPTION: COMMENTERS & TEAM},
        lambda s, _: s.page("plan-comment", s.team_comment.pk, do="resolve"),
        lambda s, _: s.rest("PATCH", f"comments/{s.team_comment.pk}/", resolved=True),
    ),
    Write(
        "resolve a comment with a reply for guests",
        "Comment",
        {OPTION: COMMENTERS},
        lambda s, _: s.page("plan-comment", s.partly_shared_comment.pk, do="resolve"),
        lambda s, _: s.rest("PATCH", f"comments/{s.partly_shared_comment.pk}/", resolved=True),
    ),
    Write(
        "edit your own comment",
        "Comment",
        {OPTION: COMMENTERS},
        lambda s, role: s.page("plan-comment", s.own_comments[role].pk, do="edit", text="New"),
        lambda s, role: s.rest("PATCH", f"comments/{s.own_comments[role].pk}/", text="New"),
    ),
    Write(
        "delete your own comment",
        "Comment",
        {OPTION: COMMENTERS},
        lambda s, role: s.page("plan-comment", s.own_comments[role].pk, do="delete"),
        lambda s, role: s.rest("DELETE", f"comments/{s.own_comments[role].pk}/"),
    ),
    Write(
        "delete the comment of a colleague",
        "Comment",
        {OPTION: NOBODY},
        lambda s, _: s.page("plan-comment", s.comment.pk, do="delete"),
        lambda s, _: s.rest("DELETE", f"comments/{s.comment.pk}/"),
    ),
)
WITHOUT_PAGE = {
    "POST /api/tools/changes/": "It orders the work of the plan that is sent and stores nothing.",
    "POST /api/tools/recommend/": "It improves the plan that is sent and stores nothing.",
    "POST /api/tools/check/": "It checks the plan that is sent and stores nothing.",
    "POST /api/tools/size/": "It sizes servers for an export and stores nothing.",
    "POST /api/tools/quick-start/": "It returns a plan without storing it.",
    "POST /api/tools/cluster-plan/": "It returns a plan without storing it.",
}


@pytest.fixture(scope="module")
def scenes(django_db_setup, django_db_blocker):
    """Create the test data (``Scene`` objects) once, and roll it back after the last test."""
    with django_db_blocker.unblock(), undone():
        yield build_scenes()


@pytest.mark.sampled(1)
@pytest.mark.parametrize(
    ("write", "situation"),
    [
        pytest.param(write, situation, id=f"{write.name}, {situation}")
        for write in WRITES
        for situation in write.allowed
    ],
)
def test_page_and_rest_api_allow_same_roles_to_write(scenes, write, situation):
    scene, before, faults = scenes[situation], stored_rows(), []

    for role, person in scene.people.items():
        page = person.attempt(write.page(scene, role), before)
        rest = person.attempt(write.rest(scene, role), before)
        if role in write.allowed[situation]:
            expected = f"both to change {write.model} and the same other models"
            is_right = write.model in page.changed and page.changed == rest.changed
            is_right &= page.status == 302 and rest.status < 300
        else:
            expected = "both to refuse"
            is_right = not (page.changed or rest.changed) and rest.status in (403, 404, 409, 422)
            is_right &= role != "stranger" or rest.status == 404
        if not is_right:
            faults.append(f"{role}: expected {expected}; page: {page}, REST: {rest}")

    assert not faults, "\n".join(faults)


def test_every_rest_write_is_covered_or_listed_as_having_no_page(scenes):
    requests = [each.rest(scenes[next(iter(each.allowed))], "owner") for each in WRITES]
    sent = [f"{each.method} {each.path.partition('?')[0]}" for each in requests]
    operations = {
        f"{method.upper()} {path}"
        for path, methods in api.get_openapi_schema()["paths"].items()
        for method in methods
        if method != "get"
    }

    def is_sent(operation):
        pattern = re.sub(r"{\w+}", "[^/]+", operation)
        return any(re.fullmatch(pattern, each) for each in sent)

    assert {each for each in operations if not is_sent(each)} == set(WITHOUT_PAGE)
