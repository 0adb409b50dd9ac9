"""Loads a plan for a view, checks the user's permissions and handles expired sessions."""

from collections.abc import Callable
from dataclasses import dataclass
from functools import cached_property, wraps
from typing import Any, Concatenate, ParamSpec, TypeVar, cast
from urllib.parse import urlencode
from uuid import UUID

from django.contrib.auth.views import redirect_to_login
from django.core.exceptions import SuspiciousOperation
from django.db.models import QuerySet
from django.http import Http404, HttpRequest, HttpResponse, QueryDict
from django.shortcuts import redirect, render
from django.urls import reverse
from django.utils.cache import add_never_cache_headers, patch_vary_headers
from django.utils.http import parse_header_parameters, url_has_allowed_host_and_scheme

from planner.engine.core.plan import Plan
from planner.engine.documents.open_questions import (
    OpenQuestion,
    after_ordering,
    due_questions,
    open_questions,
)
from planner.engine.rules import Report, check
from planner.models import Action, Plan as PlanRow, Revision, Team
from planner.services.clients.client_change import since_client_change
from planner.services.comments import open_for_guests
from planner.services.links.client_confirmations import without_confirmed
from planner.services.permissions import NotAllowedError, allowed_actions, authorize, is_member
from planner.services.plans.presence import other_viewers
from planner.services.plans.saving import ClosedOptionError
from planner.services.plans.shared_changes import SharedChangeError
from planner.services.plans.today import UnconfirmedWorkError
from planner.services.plans.verdicts import Terms, report_of, verdict_terms
from planner.services.projects.plan_stage import PlanStage, is_visibly_in_operation, visible_stage
from planner.services.teams.audit import record_download
from planner.web.http.rate_limits import may_upload, too_many
from planner.web.http.recovered_input import store_input, typed_texts
from planner.web.http.requests import PageRequest, banner_response, read_integer
from planner.web.parts.stages.job import Job

SESSION_ENDED = "You have been signed out. Reload the page to sign in again."
SIGNED_OUT = "You have been signed out. Save the page to sign in again. Your changes will be kept."
DELETED = "This plan is in the recycle bin. Restore it in another tab before you save your changes."

P = ParamSpec("P")
Rows = TypeVar("Rows", bound="QuerySet[Any]")
View = Callable[Concatenate[PageRequest, P], HttpResponse]


@dataclass
class OpenedPlan:
    """A plan loaded for a request, together with the user's permissions (``may``).

    ``is_closed`` means that another option was chosen, so this design is read-only.
    ``others`` names the other users who have the plan open. The same names are stored in
    ``row.viewers``, so that the navigation can show them on every page.
    """

    row: PlanRow
    plan: Plan
    may: frozenset[Action]
    others: tuple[str, ...] = ()
    is_closed: bool = False

    @property
    def editable(self) -> bool:
        return Action.EDIT in self.may and not self.is_closed

    @property
    def is_guest(self) -> bool:
        """Return whether the user is a guest, who can see nothing else of the team."""
        return not is_member(self.row)

    @property
    def team_may(self) -> frozenset[Action]:
        """Return the user's permissions on data that belongs to the team, such as the proposal."""
        return allowed_actions(self.row, for_team=True)

    @property
    def edits_for_team(self) -> bool:
        """Return whether the user may edit both the plan and the team's data for it."""
        return Action.EDIT in self.team_may and not self.is_closed

    @property
    def may_complete(self) -> bool:
        """Return whether the plan is a change that the user may mark as in operation."""
        return self.edits_for_team and self.row.is_planned_change and not self.row.completed_in

    @property
    def stage(self) -> PlanStage:
        return visible_stage(self.row)

    @cached_property
    def job(self) -> Job:
        return Job(self.row, self.is_guest)

    @property
    def may_fix(self) -> bool:
        """Return whether the user gets fixes. For a running cluster, they are a new option."""
        return self.edits_for_team if self.stage.is_running else self.editable

    @property
    def may_apply_settings(self) -> bool:
        """Return whether the user gets automatic fixes, with which a guest may correct Today."""
        return self.edits_for_team if is_visibly_in_operation(self.row) else self.editable

    @property
    def questions(self) -> list[OpenQuestion]:
        return self.unanswered(open_questions(self.report))

    @property
    def due_questions(self) -> list[OpenQuestion]:
        """Return those that need an answer before the next milestone, as the marks count them."""
        milestone = self.job.milestone
        return self.unanswered(due_questions(self.report, milestone)) if milestone else []

    def unanswered(self, questions: list[OpenQuestion]) -> list[OpenQuestion]:
        """Leave out what the sale has settled, of which guests must not learn."""
        if self.is_guest:
            return questions
        if self.stage.is_bought:
            questions = after_ordering(questions)
        return without_confirmed(self.row, questions)

    def filter_visible(self, rows: Rows) -> Rows:
        """Filter a queryset of the plan's related records to those that the user may see.

        Guests do not see records from the time when the plan belonged to a former client.
        """
        return since_client_change(rows, self.row) if self.is_guest else rows

    @property
    def report(self) -> Report:
        return report_of(self.row, self.row.document)

    @property
    def terms(self) -> Terms:
        """Return the team policy, date and project stage that ``rules.check`` needs."""
        return verdict_terms(self.row, self.plan)

    def check(self, plan: Plan) -> Report:
        """Run the rules on any revision or draft of this plan."""
        policy, today, stage = self.terms
        return check(plan, policy, today, stage)


def open_plan(
    request: PageRequest, code: UUID, action: Action | None = None, *, for_team: bool = False
) -> OpenedPlan:
    """Load a plan on which the user may perform ``action``. See ``authorize``.

    By default, GET needs read permission and POST needs edit permission. Pass ``Action.READ`` for a
    POST that does not change the plan. ``plan_page`` turns a refusal into a 404 response, which
    tells a member why nothing was saved.
    """
    is_post = request.method == "POST"
    required_action = action or (Action.EDIT if is_post else Action.READ)
    try:
        row = authorize(request.user, code, required_action, for_team=for_team)
    except NotAllowedError as error:
        is_hidden_from_user = for_team and error.is_guest
        if is_post and not is_hidden_from_user:
            raise
        raise Http404 from None
    if not is_member(row):
        row.comment_counts = open_for_guests(row)
    viewers = other_viewers(row, request.user)
    vars(row)["viewers"] = viewers
    may = allowed_actions(row, for_team=for_team)
    return OpenedPlan(row, row.document, may, viewers, row.is_closed)


def reopen_plan(request: PageRequest, opened: OpenedPlan) -> OpenedPlan:
    """Reload the plan after a conflict with another user's change."""
    return open_plan(request, opened.row.code, Action.READ)


def read_version(request: HttpRequest, row: PlanRow) -> int:
    """Return the number of the plan revision that the posted form was rendered from.

    Raise ``SuspiciousOperation`` if the posted ``version`` is missing, invalid or not visible to
    the user.
    """
    version = read_integer(request.POST.get("version", ""))
    if not may_see_revision(row, version):
        raise SuspiciousOperation("the form does not name a revision of the plan")
    return version


def version_seen(request: HttpRequest, row: PlanRow, text: str) -> int:
    """Return the revision that the input was entered for. Recovered input names it in ``text``."""
    if request.method == "POST":
        return read_version(request, row)
    number = read_integer(text)
    return number if may_see_revision(row, number) else row.version


def first_revision(row: PlanRow) -> int:
    """Return the number of the oldest revision that the user may see.

    Guests cannot see revisions that were made for a former client.
    """
    return row.history_from if is_member(row) else row.client_since


def visible_revisions(row: PlanRow) -> QuerySet[Revision]:
    """Return the revisions that the user may see. Guests see none made for another client."""
    revisions = row.revisions.all()
    return revisions if is_member(row) else since_client_change(revisions, row)


def may_see_revision(row: PlanRow, number: int) -> bool:
    """Return whether the plan has a revision with this number that the user may see."""
    if not first_revision(row) <= number <= row.version:
        return False
    is_always_visible = is_member(row) or number == row.version
    return is_always_visible or visible_revisions(row).filter(number=number).exists()


def read_requested_revision(
    request: HttpRequest, name: str, row: PlanRow, otherwise: int, *, or_earlier: bool = False
) -> int:
    """Return the revision number that the query parameter ``name`` requests.

    ``otherwise`` is used if the parameter is missing or invalid. A revision that the user may not
    see is replaced by the next later one, or by the previous one if ``or_earlier`` is true.
    """
    text = request.GET.get(name, "")
    number = int(text[:9]) if text.isascii() and text.isdigit() else otherwise
    return nearest_revision(row, number, or_earlier=or_earlier)


def nearest_revision(row: PlanRow, wanted: int, *, or_earlier: bool = False) -> int:
    """Return ``wanted`` if the user may see that revision, or else the nearest visible one.

    A hidden revision is replaced by the next later one, or by the previous one if ``or_earlier`` is
    set.
    """
    wanted = min(max(wanted, first_revision(row)), row.version)
    if may_see_revision(row, wanted):
        return wanted
    numbers = visible_revisions(row).values_list("number", flat=True)
    earlier = numbers.filter(number__lt=wanted).first() if or_earlier else None
    return earlier or min(numbers.filter(number__gt=wanted))


def read_back_url(sent: QueryDict, code: UUID) -> str:
    """Return the posted ``back`` URL if it belongs to this plan, or else the Findings page URL."""
    back = sent.get("back", "")
    is_plan_url = back.startswith(reverse("plan", args=[code]))
    if is_plan_url and url_has_allowed_host_and_scheme(back, allowed_hosts=None):
        return back
    return reverse("plan-findings", args=[code])


def plan_page[**P](view: View[P]) -> Callable[Concatenate[HttpRequest, P], HttpResponse]:
    """Decorate a view to require a signed-in user and to keep its response from being cached."""
    return _guard_view(view)


def recoverable_form_page[**P](
    view: View[P],
) -> Callable[Concatenate[HttpRequest, P], HttpResponse]:
    """Decorate a view to require sign-in and to restore a form posted after the session expired."""
    return _guard_view(view, lambda request: request.path)


def recoverable_text_page[**P](
    view: View[P],
) -> Callable[Concatenate[HttpRequest, P], HttpResponse]:
    """Decorate a view to require sign-in and to keep text posted after the session expired.

    After signing in again, the user can copy the text from a separate page.
    """
    return _guard_view(view, lambda request: reverse("unsent"))


def _guard_view[**P](
    view: View[P], recovery_page_of: Callable[[HttpRequest], str] | None = None
) -> Callable[Concatenate[HttpRequest, P], HttpResponse]:
    """Wrap a view with the sign-in check, upload rate limit and permission error handling.

    ``recovery_page_of`` is an optional callback that takes the request and returns the URL where
    the user can recover input that could not be saved.
    """

    @wraps(view)
    def wrapper(request: HttpRequest, /, *args: P.args, **kwargs: P.kwargs) -> HttpResponse:
        if not request.user.is_authenticated:
            recovery_page = recovery_page_of(request) if recovery_page_of else None
            response = _sign_in_first(request, recovery_page)
        elif not may_upload(request):
            response = too_many(request)
        else:
            try:
                response = view(cast(PageRequest, request), *args, **kwargs)
                _audit_download(cast(PageRequest, request), kwargs, response)
            except PlanRow.DoesNotExist:
                response = _render_deleted(request, kwargs.get("code"), recovery_page_of)
            except UnconfirmedWorkError as error:
                response = redirect("plan-change", error.option.running_plan.code)
            except (NotAllowedError, ClosedOptionError, SharedChangeError) as error:
                recovery_url = ""
                if recovery_page_of:
                    recovery_url = _store_input_for_recovery(request, recovery_page_of(request))
                code = cast(UUID, kwargs["code"])
                response = _render_not_saved(request, error, code, recovery_url)
        add_never_cache_headers(response)
        patch_vary_headers(response, ["HX-Request"])
        return response

    return wrapper


def _render_deleted(
    request: HttpRequest, code: object, recovery_page_of: Callable[[HttpRequest], str] | None
) -> HttpResponse:
    """Tell a member that the plan is in the recycle bin, and raise 404 for everybody else."""
    rows = PlanRow.objects.filter(team__in=Team.objects.of(request.user), code=cast(UUID, code))
    row = rows.exclude(deleted_at=None).select_related("deleted_by").first()
    if row is None:
        raise Http404
    if request.headers.get("HX-Request"):
        return banner_response(DELETED, status=404)
    is_post = request.method == "POST"
    context: dict[str, object] = {"deleted": row, "is_post": is_post}
    if is_post and recovery_page_of:
        context["kept"] = _store_input_for_recovery(request, recovery_page_of(request))
    return render(request, "parts/deleted.html", context, status=404)


def _render_not_saved(
    request: HttpRequest, error: Exception, code: UUID, recovery_url: str
) -> HttpResponse:
    """Render the page that explains why the user's change to a plan was not saved.

    ``recovery_url`` is the URL where the user can recover their input, or "" if it was not stored.
    """
    reason = str(error) if isinstance(error, SharedChangeError) else ""
    is_closed = isinstance(error, ClosedOptionError)
    context = {"code": code, "kept": recovery_url, "is_closed": is_closed, "reason": reason}
    return render(request, "parts/read_only.html", context, status=403 if reason else 404)


def _audit_download(
    request: PageRequest, view_kwargs: dict[str, Any], response: HttpResponse
) -> None:
    """Record the response in the audit log if it is a file from a plan's or a team's page."""
    if request.method != "GET" or not response.has_header("Content-Disposition"):
        return
    _, parameters = parse_header_parameters(response["Content-Disposition"])
    if "code" in view_kwargs:
        visible_plans = PlanRow.objects.visible_to(request.user).select_related("team")
        plan = visible_plans.get(code=view_kwargs["code"])
        team = plan.team
    else:
        plan = None
        team = Team.objects.of(request.user).get(pk=view_kwargs["pk"])
    record_download(team=team, name=parameters["filename"], by=request.user, plan=plan)


def _sign_in_first(request: HttpRequest, recovery_page: str | None) -> HttpResponse:
    """Redirect a signed-out user to the sign-in page, or return a notice for an htmx request.

    A POST is not repeated after sign-in. Instead, the user is sent to the URL ``recovery_page``,
    where the input can be recovered, or to the plan list if there is no such URL.
    """
    if request.headers.get("HX-Request"):
        if not recovery_page:
            return banner_response(SESSION_ENDED, status=401)
        can_restore_form = recovery_page == request.path  # see ``recoverable_form_page``
        if can_restore_form:
            return banner_response(SIGNED_OUT, status=401)
        return render(request, "parts/_signed_out.html", {"words": typed_texts(request.POST)})
    if request.method in ("GET", "HEAD"):
        return redirect_to_login(request.get_full_path())
    if not recovery_page:
        return redirect_to_login(reverse("plans"))
    recovery_url = _store_input_for_recovery(request, recovery_page)
    return redirect_to_login(recovery_url or recovery_page)


def _store_input_for_recovery(request: HttpRequest, recovery_page: str) -> str:
    """Store the posted input in the session and return the URL that recovers it.

    ``recovery_page`` is the URL of the page that will show the input. Return "" if the input was
    not stored.
    """
    key = None if request.headers.get("HX-Request") else store_input(request)
    return f"{recovery_page}?{urlencode({'restore': key})}" if key else ""


SAVED_AGAIN = "Nothing was changed because a plan was saved again. Review the current values below."
