"""Success messages with an Undo button for saved changes, and the view that performs the undo.

A message's ``extra_tags`` describe its button: the action, the plan, the revision and the label.
"""

from collections.abc import Sequence
from uuid import UUID

from django.contrib import messages
from django.http import HttpResponse, HttpResponseRedirect
from django.shortcuts import redirect
from django.urls import Resolver404, resolve, reverse
from django.utils import timezone
from django.utils.text import capfirst
from django.views.decorators.http import require_POST

from planner.engine.core.plan import Plan
from planner.engine.core.text.formatting import and_list, join_names
from planner.engine.core.text.subject_labels import position_text
from planner.engine.designer.followed import describe_followed, sizes_made_up_for
from planner.models import Plan as PlanRow, User
from planner.services.clients.client_choice import ClientChange
from planner.services.plans.alignment import offered_renames
from planner.services.plans.designing import held_back
from planner.services.plans.merging import FaultyPlanError, StaleSaveError
from planner.services.plans.revisions import plan_as_of
from planner.services.plans.saving import Saved
from planner.services.plans.shared_changes import (
    SharedChangeError,
    changed_only_details,
    saved_together,
)
from planner.services.plans.started_waves import was_regrouped
from planner.services.plans.undo import CannotUndoError, Undone, undo_save
from planner.web.http.requests import PageRequest
from planner.web.parts.grid.sections import list_on_page
from planner.web.parts.plan_access import may_see_revision, open_plan, plan_page, read_version

RETURN_ROUTES = frozenset(
    {
        *("plan", "plan-findings", "plan-documents", "plan-item"),
        *("plan-servers", "plan-servers-tab"),
        *("plan-workload", "plan-workload-tab", "plan-networks", "plan-networks-tab"),
        *("plan-storage", "plan-storage-tab", "plan-cluster", "plan-cluster-tab"),
        *("plan-history", "plan-history-comparison", "plan-proposal", "plan-proposal-send"),
        *("plan-wizard", "plan-wizard-all", "plan-wizard-result", "plan-wizard-migration"),
        *("plan-tasks-window", "plan-waves"),
    }
)
CLIENT_CHANGED = {
    ClientChange.RENAME: "The client was renamed to {client}. Nothing else was changed.",
    ClientChange.DIFFERENT: (
        "This plan is now for {client}. Any proposal for the former client is hidden, and that "
        "client's guests and share links no longer have access. Before you share the plan, "
        "replace the former client's contact, notes and addresses."
    ),
    ClientChange.RETURN: (
        "This plan has been reassigned to {client}. The client's proposal, guests and share "
        "links have been restored."
    ),
}
REGROUPED = "Waves with progress or edits keep their VMs. Only the other VMs were regrouped."
KEPT_VMS = "VMs whose wave has started stay in the plan, so they were not removed."
UNLIKE_NODES = "The other nodes differ from the size that you entered."
MAX_REASONS = 3  # maximum number of listed reasons why an undo failed


def message_saved(request: PageRequest, saved: Saved) -> None:
    """Add a message that gives the time of a save and says whose changes were merged into it."""
    message = (
        f"Saved at {timezone.localtime():%H:%M}{_describe_merged_changes(saved, request.user)}"
    )
    if saved.made_revision:
        message_done(request, saved.row, message, plan=saved.plan)
    else:
        messages.success(request, message)
    if saved.keeps_moved_vms:
        messages.warning(request, KEPT_VMS)
    if saved.client_change:
        text = CLIENT_CHANGED[saved.client_change].format(client=saved.plan.client.name)
        is_different = saved.client_change is ClientChange.DIFFERENT
        if is_different and saved.plan.is_change:
            text += " Replace them in Today, because every option contains a copy of it."
        messages.add_message(request, messages.WARNING if is_different else messages.SUCCESS, text)


def message_done(
    request: PageRequest, row: PlanRow, message: str, plan: Plan | None = None
) -> None:
    """Add a success message with a button that undoes the newest revision of the plan ``row``.

    The message adds what the designer changed as a result, and which other options changed. Further
    messages offer to review changes that the designer held back, and to repeat any renames in the
    other options.
    """
    plan = plan or row.document
    has_earlier_revision = row.version > max(1, row.client_since)  # for the current client
    has_unlike_nodes = False
    if has_earlier_revision and plan.assumed:
        before = plan_as_of(row, row.version - 1, plan)
        has_unlike_nodes = bool(sizes_made_up_for(before, plan))
        if designer_changes := describe_followed(before, plan):
            message = f"{message.removesuffix('.')}. {designer_changes}"
    message_with_undo(request, row, with_changed_options(request, row, message), plan=plan)
    if has_unlike_nodes:
        messages.info(request, UNLIKE_NODES, extra_tags=f"resize {row.code} {row.version} Resize")
    if has_earlier_revision:
        for saved_row in (row, *saved_together(row, request.user)):
            _offer_held_back(request, saved_row)
    _offer_renames(request, row)


def _message_undone(request: PageRequest, undone: Undone) -> None:
    """Report an undo or a redo, with a button that reverses it."""
    row = undone.row
    back = request.POST.get("back")
    is_on_other_option = back and row.letter and str(row.code) not in back
    text = f"{undone.summary} ({row.display_name})" if is_on_other_option else undone.summary
    button = "Undo" if undone.again else "Redo"
    message_with_undo(request, row, with_changed_options(request, row, text), button)
    _offer_renames(request, row)


def _offer_renames(request: PageRequest, row: PlanRow) -> None:
    if renames := offered_renames(row, row.version, request.user):
        options = and_list(rename.row.display_name for rename in renames)
        names = join_names(
            dict.fromkeys(name for rename in renames for name in rename.former_names)
        )
        verb = "uses" if len(renames) == 1 else "use"
        text = f"{capfirst(options)} still {verb} {names}."
        messages.info(request, text, extra_tags=f"rename {row.code} {row.version} Rename")


def _offer_held_back(request: PageRequest, row: PlanRow) -> None:
    if held_back(row, request.user):
        subject = capfirst(row.display_name) if row.letter else "This plan"
        text = f"{subject} is published, accepted or being built, so a redesign needs a review."
        messages.warning(request, text, extra_tags=f"review {row.code} {row.version} Review")


def message_with_undo(
    request: PageRequest,
    row: PlanRow,
    text: str,
    undo: str = "Undo",
    level: int = messages.SUCCESS,
    plan: Plan | None = None,
) -> None:
    messages.add_message(request, level, text, extra_tags=f"undo {row.code} {row.version} {undo}")
    if was_regrouped(row, plan) or any(map(was_regrouped, saved_together(row, request.user))):
        messages.info(request, REGROUPED)


def with_changed_options(request: PageRequest, row: PlanRow, message: str) -> str:
    """Return a save's message, followed by the project's other plans that the save changed."""
    rows = saved_together(row, request.user)
    others = and_list(plan.display_name for plan in rows)
    if rows and all(map(changed_only_details, rows)):
        others = f"the project details of {others}"
    return f"{message.removesuffix('.')}. This also changed {others}." if others else message


def _describe_merged_changes(saved: Saved, user: User) -> str:
    if saved.others is None or not saved.others.titles:
        return ""
    authors = [
        "your own" if author == user else f"{author or 'someone else'}'s"
        for author in saved.others.by
    ]
    return f" and merged with {' and '.join(authors)} changes to {', '.join(saved.others.titles)}"


@plan_page
@require_POST
def undo(request: PageRequest, code: UUID) -> HttpResponse:
    """Undo one save while keeping later changes. Undoing an undo redoes the original save."""
    row = open_plan(request, code).row
    version = read_version(request, row)
    try:
        if not may_see_revision(row, version - 1):
            raise CannotUndoError("There is no earlier revision to restore.")
        undone = undo_save(row=row, by=request.user, number=version)
    except (CannotUndoError, SharedChangeError) as error:
        messages.error(request, f"The change could not be undone. {error}")
    except StaleSaveError as error:
        author = "you" if error.by == request.user else error.by or "someone"
        conflicts = _join_reasons([clash.description for clash in error.open])
        messages.error(
            request,
            f"The change could not be undone because {author} later edited the same values: "
            f"{conflicts}.",
        )
    except FaultyPlanError as error:
        dependencies = _join_reasons(
            [
                f"{position_text(error.plan, reference.place)} {reference.message}"
                for reference in error.references
            ]
        )
        messages.error(
            request,
            f"The change could not be undone because later changes depend on it: {dependencies}.",
        )
    else:
        row = undone.row
        _message_undone(request, undone)
    return go_back(request, row)


def _join_reasons(reasons: Sequence[str]) -> str:
    text = "; ".join(reasons[:MAX_REASONS])
    if len(reasons) > MAX_REASONS:
        text += f" and {len(reasons) - MAX_REASONS:,} more"
    return text


def go_back(request: PageRequest, row: PlanRow) -> HttpResponse:
    """Redirect to the project's page where a button was clicked, or to the nearest that exists."""
    try:
        match = resolve(request.POST.get("back", ""))
    except Resolver404:
        return redirect(row)
    url_kwargs = match.kwargs
    rows = PlanRow.objects.visible_to(request.user).of_project(row)
    target_row = rows.filter(code=url_kwargs["code"]).first() if "code" in url_kwargs else None
    is_proposal_tab = (match.url_name or "").startswith("plan-proposal-edit-")
    if target_row is None or not (match.url_name in RETURN_ROUTES or is_proposal_tab):
        return redirect(target_row or row)
    code = target_row.code
    plan = target_row.document
    if match.url_name == "plan-item":
        place = list_on_page(url_kwargs["page"], url_kwargs["kind"])
        if place is None:
            return redirect(target_row)
        section, spec = place
        if not 1 <= url_kwargs["number"] <= len(spec.items(plan)):
            return redirect(section.list_url(code, spec))
    return HttpResponseRedirect(reverse(match.url_name, kwargs=url_kwargs))
