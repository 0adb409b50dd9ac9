"""Views for a project's Share page, which covers team members, guests and share links."""

from functools import partial
from uuid import UUID

from django.contrib import messages
from django.http import HttpResponse
from django.shortcuts import get_object_or_404, redirect, render
from django.views.decorators.http import require_http_methods, require_POST

from planner.models import Action, Guest, Invitation, Plan as PlanRow, Role
from planner.models.releases import LARGE_OF_RELEASE
from planner.services.clients import client_change
from planner.services.clients.clients import client_named
from planner.services.links import sharing
from planner.services.offers.recovery import recover_renamed_client
from planner.services.permissions import role_of
from planner.services.plans.split import split_plan
from planner.services.projects import guests
from planner.services.teams import teams
from planner.web.http.requests import PageRequest
from planner.web.http.shown_once import take_shown
from planner.web.links.forms import ShareLinkForm
from planner.web.parts.invitations import InvitationForm, invite
from planner.web.parts.plan_access import OpenedPlan, open_plan, plan_page
from planner.web.parts.public_links import SHOWN, TOO_MANY, report_suspended
from planner.web.project.options import readable_options
from planner.web.project.project_owner import owner_context
from planner.web.project.share_links import project_links

ROLE_CARDS = (
    (Role.VIEWER, "View", "Read the plan and its documents"),
    (Role.REVIEWER, "Review", "Also comment and approve"),
    (Role.EDITOR, "Edit", "Change, share and publish it"),
)
_guest_form = partial(InvitationForm, initial={"role": Role.VIEWER}, roles=teams.GUEST_ROLE_WORDS)


@plan_page
@require_http_methods(["GET", "HEAD", "POST"])
def page(request: PageRequest, code: UUID) -> HttpResponse:
    """Show who has access to the project, and let an owner invite a guest to this plan.

    The link of a new invitation is shown only once.
    """
    posted = request.method == "POST"
    opened = open_plan(request, code, Action.MANAGE if posted else Action.READ)
    form = _guest_form(request.POST if posted else None)
    if response := invite(request, form, team=opened.row.team, plan=opened.row):
        return response
    link_form = ShareLinkForm(opened=opened, shown=request.GET.get("shown", ""))
    return _share_page(request, opened, form, link_form)


@plan_page
@require_POST
def create_link(request: PageRequest, code: UUID) -> HttpResponse:
    """Create a share link and redirect to its page."""
    opened = open_plan(request, code, Action.SHARE)
    link_form = ShareLinkForm(request.POST, opened=opened)
    if link_form.is_valid():
        try:
            link, _ = sharing.create_link(by=request.user, **link_form.chosen)
        except sharing.TooManyLinksError:
            link_form.add_error(None, TOO_MANY.format(most=sharing.MAX_OPEN))
        else:
            messages.success(request, "Share link created.")
            return redirect("plan-access-link", code, link.pk)
    return _share_page(request, opened, _guest_form(), link_form)


def _share_page(
    request: PageRequest, opened: OpenedPlan, form: InvitationForm, link_form: ShareLinkForm
) -> HttpResponse:
    """Render the Share page, with the active links first."""
    links = project_links(opened, request.user).select_related("made_by", "release", "plan")
    links_shown = sorted(
        links.defer(*LARGE_OF_RELEASE), key=lambda link: link.state not in ("open", "suspended")
    )[:SHOWN]
    context: dict[str, object] = {
        "row": opened.row,
        "is_guest": opened.is_guest,
        "manages": Action.MANAGE in opened.may,
        "may_share": Action.SHARE in opened.may,
        "may_publish": Action.RELEASE in opened.may and not opened.is_closed,
        "form": form,
        "link_form": link_form,
        "links": [link for link in links_shown if link.state in ("open", "suspended")],
        "former_links": [link for link in links_shown if link.state in ("expired", "ended")],
        **take_shown(request),
    }
    if opened.is_guest:
        context |= {"may": teams.GUEST_ROLE_WORDS[role_of(opened.row)], "sees": teams.GUEST_SEES}
    else:
        context |= _member_context(request, opened)
    return render(request, "project/share.html", context)


def _member_context(request: PageRequest, opened: OpenedPlan) -> dict[str, object]:
    row = opened.row
    plans = readable_options(request, opened)
    manages = Action.MANAGE in opened.may
    invitations = Invitation.objects.open().filter(plan__in=plans)
    return {
        **owner_context(opened),
        "client": client_named(row.client_name),
        "was_for": _find_former_client(row),
        "former_client": client_change.former_name(row),
        "members": row.team.memberships.select_related("user"),
        "has_parts": len(plans) > 1,
        "guests": Guest.objects.filter(plan__in=plans).select_related("user", "plan"),
        "role_cards": ROLE_CARDS,
        "guest_roles": teams.GUEST_ROLES,
        "invitations": invitations.select_related("plan", "invited_by") if manages else [],
    }


def _find_former_client(row: PlanRow) -> str | None:
    """Return the name of the plan's last client if that name was since cleared, or else None."""
    if row.client_name or row.version == 1:
        return None
    return client_change.last_client(row.revisions.all())


def _guest_or_404(request: PageRequest, code: UUID, guest: int) -> Guest:
    plans = readable_options(request, open_plan(request, code, Action.MANAGE))
    return get_object_or_404(Guest.objects.select_related("user"), plan__in=plans, pk=guest)


@plan_page
@require_POST
def change_guest(request: PageRequest, code: UUID, guest: int) -> HttpResponse:
    guest_row = _guest_or_404(request, code, guest)
    if (role := request.POST.get("role", "")) in teams.GUEST_ROLES:
        suspended = guests.change_guest(guest=guest_row, role=role, by=request.user)
        messages.success(request, f"{guest_row.user} now has the {role} role.")
        report_suspended(request, suspended)
    else:
        messages.error(request, "Select a role from the list.")
    return redirect("plan-access", code)


@plan_page
@require_POST
def remove_guest(request: PageRequest, code: UUID, guest: int) -> HttpResponse:
    guest_row = _guest_or_404(request, code, guest)
    suspended = guests.remove_guest(guest=guest_row, by=request.user)
    messages.success(request, f"{guest_row.user} was removed as a guest.")
    report_suspended(request, suspended)
    return redirect("plan-access", code)


@plan_page
@require_POST
def same_client(request: PageRequest, code: UUID) -> HttpResponse:
    """Resolve an earlier change of the plan's client name, which hid the former client's data.

    By default, the change is treated as a rename of the same client, which restores the earlier
    proposal, history, guests and links. With ``do=split``, the former client's history is moved to
    a separate plan instead.
    """
    row = open_plan(request, code, Action.MANAGE).row
    if request.POST.get("do") == "split":
        former = split_plan(row=row, by=request.user)
        if former is not None:
            messages.success(
                request, f"The former client's history was moved to the plan “{former.title}”."
            )
        return redirect("plan-access", code)
    # A repeated request must not go back to an even earlier client.
    posted_since = request.POST.get("since")
    is_outdated_form = posted_since is not None and posted_since != str(row.client_since)
    has_former_client = row.client_since_at is not None
    if has_former_client and not is_outdated_form:
        recover_renamed_client(row=row, by=request.user)
        messages.success(
            request, "The client's proposal, history, guests and share links have been restored."
        )
    else:
        messages.warning(
            request,
            "Nothing was restored because the plan's client has changed since you opened this "
            "page.",
        )
    return redirect(
        "plan-proposal" if request.POST.get("back") == "proposal" else "plan-access", code
    )


@plan_page
@require_POST
def leave_plan(request: PageRequest, code: UUID) -> HttpResponse:
    row = open_plan(request, code, Action.READ).row
    guest = get_object_or_404(row.guests.select_related("user"), user=request.user)
    guests.remove_guest(guest=guest, by=request.user)
    messages.success(request, f"You left “{row.title}”.")
    return redirect("plans")


@plan_page
@require_POST
def withdraw_invitation(request: PageRequest, code: UUID, invitation: int) -> HttpResponse:
    """Withdraw a pending invitation to one of the project's plans."""
    plans = readable_options(request, open_plan(request, code, Action.MANAGE))
    invitation_row = get_object_or_404(Invitation.objects.open(), plan__in=plans, pk=invitation)
    teams.withdraw_invitation(invitation=invitation_row, by=request.user)
    messages.success(request, f"The invitation for {invitation_row.email} was withdrawn.")
    return redirect("plan-access", code)
