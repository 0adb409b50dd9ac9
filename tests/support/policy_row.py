"""Builders for the rows of the route permission table, which the permission matrix checks.

A new route needs only one line in the table. The ``world`` module creates a database row for every
model related to a plan or team, and fills in the IDs in a URL from the names of its arguments.

``plan(READ)`` means that GET needs READ and returns 200, and POST returns 405.

``plan(None, SHARE)`` means that GET is not accepted, and POST needs SHARE and returns 302.

``plan(EDIT, EDIT, posted=200)`` means that GET and POST need EDIT, and that an almost empty POST
returns 200.
"""

from collections.abc import Mapping
from dataclasses import dataclass, field, replace
from typing import Any

from planner.models import Action
from planner.models.access import Role

OWNER, EDITOR, REVIEWER, VIEWER = Role.OWNER, Role.EDITOR, Role.REVIEWER, Role.VIEWER
READ, COMMENT, APPROVE, EDIT = Action.READ, Action.COMMENT, Action.APPROVE, Action.EDIT
SHARE, RELEASE, MANAGE = Action.SHARE, Action.RELEASE, Action.MANAGE

# The permissions of each role on a plan are repeated here on purpose, so that tests catch a mistake
# in ``planner.models.access``.
MAY = {
    OWNER: {READ, COMMENT, APPROVE, EDIT, SHARE, RELEASE, MANAGE},
    EDITOR: {READ, COMMENT, APPROVE, EDIT, SHARE, RELEASE},
    REVIEWER: {READ, COMMENT, APPROVE},
    VIEWER: {READ},
}
ACCEPTED = {"rule": "host.antivirus", "subject": "host"}  # a finding that ``world`` accepts
MEMBERS = frozenset(Role)  # every role in a team
OWNERS = frozenset({OWNER})
WRITERS = frozenset({OWNER, EDITOR})
SHARES, ASKS = "share link", "question link"  # links that work without an account
GUESTS = "guests"  # only the guests of a plan


@dataclass(frozen=True, kw_only=True)
class Row:
    """A route's entry in the permission table: who may call it and the expected status codes.

    ``get`` and ``post`` hold the permission that each method requires, or ``None`` if the route
    does not accept the method. ``shown`` and ``posted`` are the status codes of an allowed GET and
    POST. ``below`` is the type of object in the URL: "plan", "team", "link", "bin" or empty.
    ``sends`` is form data to post along with the plan's version. ``mine`` marks a route to an
    object that only its creator may see. ``read_only`` is the status code of a GET by somebody who
    may not edit, if that differs.
    """

    below: str
    get: Action | frozenset[Role] | str | None
    post: Action | frozenset[Role] | str | None
    shown: int = 200
    posted: int = 302
    sends: Mapping[str, str] = field(default_factory=dict)
    mine: bool = False
    read_only: int | None = None
    guests: bool = True  # whether guests have access according to their role
    guests_post: bool = True  # false if guests may open the page, but only the team may submit it
    strangers: tuple[int, int] | None = None  # GET and POST status when signed out
    otherwise: int = 405  # the response to other methods


def anyone(shown: int = 200, posted: int = 405, *, known: tuple[int, int] | None = None) -> Row:
    """Return the permission table entry for a route that needs no sign-in.

    ``shown`` and ``posted`` are the expected status codes of GET and POST. ``known`` gives the two
    status codes for signed-in users if they differ.
    """
    shown_known, posted_known = known or (shown, posted)
    return replace(signed_in(shown_known, posted_known), strangers=(shown, posted))


def by_link(kind: str, shown: int = 200, posted: int = 405) -> Row:
    """Return the permission table entry for a route opened by a share link or question link.

    ``kind`` says which of the two the route needs; without that link, it returns 404. ``shown`` and
    ``posted`` are the expected status codes of GET and POST with the link.
    """
    return Row(below="link", get=kind, post=kind, shown=shown, posted=posted)


def by_token() -> Row:
    """Return the permission table entry for a route that needs a secret token.

    Without a valid token, the route returns 404 for every HTTP method.
    """
    return replace(anyone(404, 404), otherwise=404)


def signed_in(shown: int = 200, posted: int = 405) -> Row:
    """Return the permission table entry for a route that any signed-in user may call.

    ``shown`` and ``posted`` are the expected status codes of GET and POST.
    """
    return Row(below="", get="anyone", post="anyone", shown=shown, posted=posted)


def team(get: frozenset[Role] | None, post: frozenset[Role] | None = None, **more: Any) -> Row:
    """Return the permission table entry for a route that belongs to a team.

    ``get`` and ``post`` are the roles that may use each method, or ``None`` if the route does not
    accept the method. ``more`` sets further fields of ``Row``.
    """
    return Row(below="team", get=get, post=post, **more)


def plan(get: Action | None, post: Action | None = None, **more: Any) -> Row:
    """Return the permission table entry for a route that belongs to a plan.

    ``get`` and ``post`` are the permission that each method needs, or ``None`` if the route does
    not accept the method. ``more`` sets further fields of ``Row``.
    """
    return Row(below="plan", get=get, post=post, **more)


def in_bin(get: Action | None, post: Action | None = None, **more: Any) -> Row:
    """Return the permission table entry for a route to a plan in the recycle bin.

    ``get`` and ``post`` are the permission that each method needs, or ``None`` if the route does
    not accept the method. ``more`` sets further fields of ``Row``.
    """
    return Row(below="bin", get=get, post=post, **more)
