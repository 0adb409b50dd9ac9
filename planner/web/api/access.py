"""What every request of the API does first: find the plan, count, and record what was read."""

from typing import cast
from uuid import UUID

from django.forms import BaseForm
from django.http import Http404, HttpRequest
from django.urls import reverse
from ninja.errors import Throttled, ValidationError

from planner.models import Action, ApiToken, Plan as PlanRow, Team, User
from planner.services.api_tokens import record_token_download
from planner.services.permissions import (
    NotAllowedError,
    allowed_actions,
    authorize,
    is_member as is_member,
)
from planner.services.plans.stored_plan import kept_snapshot
from planner.web.http import PageRequest, public_url
from planner.web.plan_access import OpenedPlan
from planner.web.rate_limits import longest_wait, within_limit


def user_of(request: HttpRequest) -> User:
    """The owner of the token."""
    return cast(User, request.user)


def check_limit(request: HttpRequest, action: str) -> None:
    """Answer 429 to a person who does this too often; pages count too."""
    if not within_limit(request, action):
        raise Throttled(wait=longest_wait(action))


def find_plan(
    request: HttpRequest, code: UUID, action: Action = Action.READ, *, for_team: bool = False
) -> PlanRow:
    """The plan, if the owner of the token may do this with it; else 404. See ``authorize``."""
    try:
        return authorize(user_of(request), code, action, for_team=for_team)
    except (PlanRow.DoesNotExist, NotAllowedError):
        raise Http404 from None


def open_plan(
    request: HttpRequest, code: UUID, action: Action = Action.READ, *, for_team: bool = False
) -> OpenedPlan:
    """The same with its content, as pages have it."""
    row = find_plan(request, code, action, for_team=for_team)
    may = allowed_actions(row, for_team=for_team)
    return OpenedPlan(row, kept_snapshot(row), may, is_closed=row.is_closed)


def deal_of_team(request: HttpRequest, code: UUID, action: Action = Action.READ) -> PlanRow:
    """The plan that has the offer: the first of its deal. Guests see no prices."""
    return find_plan(request, code, action, for_team=True).first_of_deal


def tell_download(request: HttpRequest, name: str, team: Team, plan: PlanRow | None = None) -> None:
    """Record in the activity what a program got."""
    token: ApiToken = vars(request)["auth"]
    record_token_download(token=token, team=team, name=name, plan=plan)


def may_write(request: HttpRequest) -> bool:
    """Whether the token may change anything."""
    token: ApiToken = vars(request)["auth"]
    return token.scope == ApiToken.Scope.WRITE


def as_page(request: HttpRequest) -> PageRequest:
    """The request for functions that pages call, which need a person and no browser."""
    return cast(PageRequest, request)


def approval_page(request: HttpRequest, code: UUID) -> str:
    """The address of the page with approval and releases, for e-mails."""
    return public_url(request, reverse("plan-proposal-send", args=[code]))


def refuse(place: str, message: str) -> ValidationError:
    """A refusal of one value: 422."""
    return ValidationError([{"loc": (place,), "msg": message}])


def check_form(form: BaseForm) -> None:
    """Refuse what a page would refuse, with each field and its fault."""
    if not form.is_valid():
        raise ValidationError(
            [
                {"loc": ("" if name == "__all__" else name,), "msg": message}
                for name, messages in form.errors.items()
                for message in messages
            ]
        )
