"""Views that publish an accepted order's new dates, and download them as a PDF."""

from uuid import UUID

from django.contrib import messages
from django.http import HttpResponse
from django.shortcuts import redirect
from django.views.decorators.http import require_POST

from planner.models import Action
from planner.services.links.proposal_links import versions_of
from planner.services.links.sharing import TooManyLinksError
from planner.services.offers.documents import NO_LINK, request_new_dates
from planner.services.offers.new_dates import OutdatedDatesError, send_dates, unsent_dates
from planner.web.http.rate_limits import limits_documents
from planner.web.http.requests import PageRequest
from planner.web.order.dates import NewDatesForm
from planner.web.order.order import render_page
from planner.web.parts.downloads import start_download
from planner.web.parts.plan_access import OpenedPlan, open_plan, plan_page, recoverable_text_page
from planner.web.proposal.send import proposal_or_404

CHANGED = "The dates have changed since you opened this page. Review them, then publish them."


@recoverable_text_page
@require_POST
def publish_dates(request: PageRequest, code: UUID) -> HttpResponse:
    opened = open_plan(request, code, Action.RELEASE, for_team=True)
    if form := _publish_shown_dates(request, opened):
        return render_page(request, opened, dates_form=form)
    return redirect("plan-order", code)


def _publish_shown_dates(request: PageRequest, opened: OpenedPlan) -> NewDatesForm | None:
    """Publish the dates that the page has shown, or else return the form with its errors.

    No price or term changes, so nobody approves them.
    """
    proposal = proposal_or_404(request, opened)
    unsent = unsent_dates(proposal.first, proposal.draft)
    if unsent is None:  # as after a second click
        messages.info(request, "There are no new dates to publish.")
        return None
    form = NewDatesForm(request.POST)
    if form.is_valid() and request.POST.get("shown") != unsent.digest:
        form.add_error(None, CHANGED)
    if form.is_valid():
        try:
            send_dates(unsent, by=request.user, note=form.cleaned_data["note"])
        except OutdatedDatesError:
            form.add_error(None, CHANGED)
        except TooManyLinksError:
            form.add_error(None, NO_LINK)
        else:
            messages.success(request, "The new dates now apply. No email was sent to the client.")
            return None
    return form


@plan_page
@require_POST
@limits_documents
def download_dates(request: PageRequest, code: UUID) -> HttpResponse:
    opened = open_plan(request, code, Action.READ, for_team=True)
    version = versions_of(opened.row).ordered
    sent = version.sent_dates.first() if version else None
    if not (version and version.offer and sent):
        messages.info(request, "No new dates have been published for this order.")
        return redirect("plan-order", code)
    return start_download(request, opened.row, request_new_dates(version.offer, sent, request.user))
