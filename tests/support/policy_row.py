"""The row of a route in the table of permissions, which the permission matrix checks.

A new route needs one line in the table and nothing else: ``world`` creates one row of every model
related to a plan or a team, and finds the ids in an address by the names of its arguments.

    "plan-thing": plan(READ),  # GET needs READ and answers 200; POST is not offered: 405
    "plan-thing-end": plan(None, SHARE),  # no GET; POST needs SHARE and answers 302
    "plan-thing-edit": plan(EDIT, EDIT, posted=200),  # what an almost empty POST answers
"""

from collections.abc import Mapping
from dataclasses import dataclass, field, replace
from typing import Any

from planner.models import Action
from planner.models.access import Role

OWNER, EDITOR, REVIEWER, VIEWER = Role.OWNER, Role.EDITOR, Role.REVIEWER, Role.VIEWER
READ, COMMENT, APPROVE, EDIT = Action.READ, Action.COMMENT, Action.APPROVE, Action.EDIT
SHARE, RELEASE, MANAGE = Action.SHARE, Action.RELEASE, Action.MANAGE

# Permissions of roles on a plan: repeated here, so that a mistake in ``planner.models.access``
# shows.
MAY = {
    OWNER: {READ, COMMENT, APPROVE, EDIT, SHARE, RELEASE, MANAGE},
    EDITOR: {READ, COMMENT, EDIT, SHARE, RELEASE},
    REVIEWER: {READ, COMMENT, APPROVE},
    VIEWER: {READ},
}
ACCEPTED = {"rule": "host.antivirus", "subject": "host"}  # a finding that ``world`` accepts
MEMBERS = frozenset(Role)  # of a team: all of them, or those who manage it
OWNERS = frozenset({OWNER})
WRITERS = frozenset({OWNER, EDITOR})
SHARES, ASKS = "share link", "question link"  # links that work without an account
GUESTS = "guests"  # of a plan, and nobody else


@dataclass(frozen=True, kw_only=True)
class Row:
    """The permission for a route, None where it does not accept the method, and its response.

    ``below`` is the object in its address: "plan", "team", "link" or nothing. ``sends`` is posted
    besides the version of the plan. ``mine`` is a route to an object that only its creator may see.
    """

    below: str
    get: Action | frozenset[Role] | str | None
    post: Action | frozenset[Role] | str | None
    shown: int = 200
    posted: int = 302
    sends: Mapping[str, str] = field(default_factory=dict)
    mine: bool = False
    guests: bool = True  # whether guests may as well, by their role
    strangers: tuple[int, int] | None = None  # the response for people who are not signed in
    otherwise: int = 405  # the response to other methods


def anyone(shown: int = 200, posted: int = 405, *, known: tuple[int, int] | None = None) -> Row:
    """A page for everybody, by the response to GET and POST; ``known`` to signed-in users."""
    shown_known, posted_known = known or (shown, posted)
    return replace(signed_in(shown_known, posted_known), strangers=(shown, posted))


def by_link(kind: str, shown: int = 200, posted: int = 405) -> Row:
    """A page for everybody with a link of this kind; 404 for others."""
    return Row(below="link", get=kind, post=kind, shown=shown, posted=posted)


def by_token() -> Row:
    """A page that needs a link to open it: 404 without one, whatever the method."""
    return replace(anyone(404, 404), otherwise=404)


def signed_in(shown: int = 200, posted: int = 405) -> Row:
    """A page for every signed-in user, by the response to GET and POST."""
    return Row(below="", get="anyone", post="anyone", shown=shown, posted=posted)


def team(get: frozenset[Role] | None, post: frozenset[Role] | None = None, **more: Any) -> Row:
    """A page of a team: who may GET, and who may POST: MEMBERS or OWNERS."""
    return Row(below="team", get=get, post=post, **more)


def plan(get: Action | None, post: Action | None = None, **more: Any) -> Row:
    """A page of a plan: the permission on it for GET, and for POST."""
    return Row(below="plan", get=get, post=post, **more)


def in_bin(get: Action | None, post: Action | None = None, **more: Any) -> Row:
    """A page of a plan in the recycle bin of its team: the required permission on it."""
    return Row(below="bin", get=get, post=post, **more)
