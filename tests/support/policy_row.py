"""Builders for the rows of the route permission table, which the permission matrix checks.

A new route needs only one line in the table. ``world`` creates a row of every model related to a
plan or team, and fills in the IDs in a URL from the names of its arguments.

``plan(READ)`` means that GET needs READ and returns 200, and POST returns 405.

``plan(None, SHARE)`` means that GET is not accepted, and POST needs SHARE and returns 302.

``plan(EDIT, EDIT, posted=200)`` also gives the status of an almost empty POST.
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
    EDITOR: {READ, COMMENT, EDIT, SHARE, RELEASE},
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
    """A route's required permissions and expected status codes for GET and POST.

    ``get`` or ``post`` is ``None`` if the route does not accept that method. ``below`` is the
    object in the URL: "plan", "team", "link" or empty. ``sends`` is posted along with the plan's
    version. ``mine`` marks a route to an object that only its creator may see.
    """

    below: str
    get: Action | frozenset[Role] | str | None
    post: Action | frozenset[Role] | str | None
    shown: int = 200
    posted: int = 302
    sends: Mapping[str, str] = field(default_factory=dict)
    mine: bool = False
    guests: bool = True  # whether guests have access according to their role
    strangers: tuple[int, int] | None = None  # GET and POST status when signed out
    otherwise: int = 405  # the response to other methods


def anyone(shown: int = 200, posted: int = 405, *, known: tuple[int, int] | None = None) -> Row:
    """Return the row of a public route with these GET and POST status codes.

    ``known`` gives the two status codes for signed-in users if they differ.
    """
    shown_known, posted_known = known or (shown, posted)
    return replace(signed_in(shown_known, posted_known), strangers=(shown, posted))


def by_link(kind: str, shown: int = 200, posted: int = 405) -> Row:
    """Return the row of a route that needs a link of this kind and returns 404 without one."""
    return Row(below="link", get=kind, post=kind, shown=shown, posted=posted)


def by_token() -> Row:
    """Return the row of a route that returns 404 for every method without a valid token."""
    return replace(anyone(404, 404), otherwise=404)


def signed_in(shown: int = 200, posted: int = 405) -> Row:
    """Return the row of a route for any signed-in user, with its GET and POST status codes."""
    return Row(below="", get="anyone", post="anyone", shown=shown, posted=posted)


def team(get: frozenset[Role] | None, post: frozenset[Role] | None = None, **more: Any) -> Row:
    """Return the row of a team route, given the roles that may GET and that may POST."""
    return Row(below="team", get=get, post=post, **more)


def plan(get: Action | None, post: Action | None = None, **more: Any) -> Row:
    """Return the row of a plan route, given the permissions needed for GET and for POST."""
    return Row(below="plan", get=get, post=post, **more)


def in_bin(get: Action | None, post: Action | None = None, **more: Any) -> Row:
    """Return the row of a route to a plan in the recycle bin, given the permissions needed."""
    return Row(below="bin", get=get, post=post, **more)
