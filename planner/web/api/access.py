"""Shared helpers for API endpoints: plan lookup, permissions, rate limits and audit logging."""

from typing import Annotated, cast
from uuid import UUID

from django.core.exceptions import NON_FIELD_ERRORS
from django.forms import BaseForm
from django.http import Http404, HttpRequest
from django.urls import reverse
from ninja import Query
from ninja.errors import Throttled, ValidationError

from planner.models import Action, ApiToken, Plan as PlanRow, Team, User
from planner.services.accounts.api_tokens import record_token_download
from planner.services.permissions import (
    NotAllowedError,
    allowed_actions,
    authorize,
    is_member as is_member,
)
from planner.web.http.rate_limits import longest_wait, within_limit
from planner.web.http.requests import PageRequest, public_url
from planner.web.parts.plan_access import OpenedPlan

Design = Annotated[
    bool,
    Query(
        description=(
            "Whether the plan's assumed values follow the change, as they do in the browser. They "
            "stay as they are in a plan that is published, accepted or being built."
        )
    ),
]
AllOptions = Annotated[
    bool | None,
    Query(
        description=(
            "Whether changes to the title or workload also apply to the project's other open "
            "options. The default is `true`."
        )
    ),
]


def user_of(request: HttpRequest) -> User:
    """Return the user who owns the request's API token."""
    return cast(User, request.user)


def check_limit(request: HttpRequest, action: str) -> None:
    """Respond with 429 if the user has exceeded the action's rate limit.

    Requests to the web pages count toward the same limit.
    """
    if not within_limit(request, action):
        raise Throttled(wait=longest_wait(action))


def find_plan(
    request: HttpRequest, code: UUID, action: Action = Action.READ, *, for_team: bool = False
) -> PlanRow:
    """Return the plan row if the token's owner may perform ``action`` on it, or raise 404.

    See ``authorize`` for the permission rules.
    """
    try:
        return authorize(user_of(request), code, action, for_team=for_team)
    except PlanRow.DoesNotExist, NotAllowedError:
        raise Http404 from None


def open_plan(
    request: HttpRequest, code: UUID, action: Action = Action.READ, *, for_team: bool = False
) -> OpenedPlan:
    """Authorize like ``find_plan``, and return the plan with its content as an ``OpenedPlan``."""
    row = find_plan(request, code, action, for_team=for_team)
    may = allowed_actions(row, for_team=for_team)
    return OpenedPlan(row, row.document, may, is_closed=row.is_closed)


def find_proposal_plan(request: HttpRequest, code: UUID, action: Action = Action.READ) -> PlanRow:
    """Return the ``proposal_plan`` of the plan ``code``, for team members only.

    Anybody outside the team gets a 404, because guests must not see prices.
    """
    return find_plan(request, code, action, for_team=True).proposal_plan


def log_api_download(
    request: HttpRequest, name: str, team: Team, plan: PlanRow | None = None
) -> None:
    """Record in the team's activity log that a file was downloaded with an API token."""
    token: ApiToken = vars(request)["auth"]
    record_token_download(token=token, team=team, name=name, plan=plan)


def may_write(request: HttpRequest) -> bool:
    """Return whether the request's API token has write access."""
    token: ApiToken = vars(request)["auth"]
    return token.scope == ApiToken.Scope.WRITE


def as_page(request: HttpRequest) -> PageRequest:
    """Cast an API request to ``PageRequest``, for page helpers that need only the user."""
    return cast(PageRequest, request)


def approval_page(request: HttpRequest, code: UUID) -> str:
    """Return the public URL of the approval and release page, for use in emails."""
    return public_url(request, reverse("plan-proposal-send", args=[code]))


def refuse(place: str, message: str) -> ValidationError:
    """Return a ``ValidationError`` for the request field named ``place``.

    When it is raised, the API responds with 422.
    """
    return ValidationError([{"loc": (place,), "msg": message}])


def check_form(form: BaseForm) -> None:
    """Raise ``ValidationError`` with all field errors if the Django form is invalid."""
    if form.is_valid():
        return
    errors = []
    for name, messages in form.errors.items():
        place = "" if name == NON_FIELD_ERRORS else name
        errors += [{"loc": (place,), "msg": message} for message in messages]
    raise ValidationError(errors)
