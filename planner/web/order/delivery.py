"""Saves the supplier's date in the proposal."""

from dataclasses import replace
from uuid import UUID

from django.contrib import messages
from django.http import HttpResponse
from django.shortcuts import redirect
from django.views.decorators.http import require_POST

from planner.engine.offers.offer_json import InvalidOfferError
from planner.services.offers.accepted import is_accepted
from planner.services.offers.storing import (
    OfferConflictError,
    current_offer,
    offer_at,
    read_offer,
    save_offer,
)
from planner.web.http.requests import PageRequest
from planner.web.order.dates import DeliveryForm
from planner.web.order.order import render_page
from planner.web.parts.forms.delivery_day import check_delivery
from planner.web.parts.plan_access import open_plan, plan_page

NO_ORDER = "The date was not saved, because the proposal is no longer accepted."
CONFLICT = (
    "Someone else changed the proposal's dates after you opened this page. Check the schedule, "
    "then save your date again if it still applies."
)


@plan_page
@require_POST
def save(request: PageRequest, code: UUID) -> HttpResponse:
    opened = open_plan(request, code, for_team=True)
    stored = current_offer(opened.row.proposal_plan)
    if stored is None or not is_accepted(opened.row):
        messages.warning(request, NO_ORDER)
        return redirect("plan-order", code)
    form = DeliveryForm(request.POST)
    check_delivery(form, opened.row, read_offer(stored).delivery_on)
    if form.is_valid():
        version = min(form.cleaned_data["version"], stored.version)
        day = form.cleaned_data["delivery_on"]
        try:
            offer = replace(offer_at(stored, version), delivery_on=day and day.isoformat())
            save_offer(stored=stored, offer=offer, version=version, by=request.user)
        except OfferConflictError:
            form = DeliveryForm({"delivery_on": day, "version": stored.version})
            form.add_error(None, CONFLICT)
        except InvalidOfferError as error:
            form.add_error("delivery_on", str(error))
        else:
            messages.success(request, f"Delivery date {'saved' if day else 'removed'}.")
            return redirect("plan-order", code)
    return render_page(request, opened, delivery_form=form)
